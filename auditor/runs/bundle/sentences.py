"""Find the sentences that pages can contain in the source code, and the earlier wording of each.

A *pattern* is a text of the code with named placeholders, such as `Valid until {expires}.` A *catalog* lists the
patterns of each function in their order. A pattern that takes the place of another one in a function is its
rewording. The earlier wording has numbers instead of names, such as `It expires on {0}.`
"""

import ast
import re
from collections.abc import Iterator, Mapping, Sequence
from difflib import SequenceMatcher, get_close_matches
from itertools import count
from pathlib import Path

type Catalog = dict[str, list[str]]
"""`MODULE:NAME` of each function or constant -> its patterns."""
type Wordings = dict[str, list[str]]
"""Pattern -> its earlier wordings. An empty one means that the pattern is new."""

SOURCES = (
    "analysis/*.py",
    "analysis/questions/**/*.py",
    "analysis/readiness/**/*.py",
    "analysis/scope/*.py",
    "compare/*.py",
    "evidence/upgrade/*.py",
    "model/**/*.py",
    "policy/texts/*.py",
    "policy/waivers.py",
    "reports/access/*.py",
    "reports/common/**/*.py",
    "reports/oscal.py",
    "runs/access/*.py",
    "runs/assessment/**/*.py",
    "runs/history/*.py",
    "runs/provenance.py",
    "runs/register/*.py",
    "words.py",
)
"""The modules whose texts can reach the pages of a bundle."""
PLACEHOLDER = re.compile(r"\{(\w+)\}")
_UNNAMED = re.compile(r"\{\}")
_LETTER = re.compile(r"[^\W\d_]")


def read_catalog(package: Path) -> Catalog:
    """Return the patterns of the package `auditor` in a folder."""
    catalog: Catalog = {}
    for file in sorted(file for source in SOURCES for file in package.glob(source)):
        for name, definition in _list_definitions(ast.parse(file.read_bytes()).body):
            patterns = [each for each in _find_patterns(definition) if _LETTER.search(PLACEHOLDER.sub("", each))]
            if patterns:
                catalog.setdefault(f"{file.relative_to(package).as_posix()}:{name}", []).extend(patterns)
    return catalog


def _list_definitions(statements: Sequence[ast.stmt]) -> Iterator[tuple[str, ast.stmt]]:
    """Yield the functions, methods and constants with their names."""
    for statement in statements:
        match statement:
            case ast.ClassDef():
                yield from _list_definitions(statement.body)
            case ast.FunctionDef():
                yield statement.name, statement
            case ast.Assign(targets=[target, *_]) | ast.AnnAssign(target=target):
                yield ast.unparse(target), statement


def _find_patterns(node: ast.AST) -> Iterator[str]:
    match node:
        case ast.Expr(value=ast.Constant()):  # a docstring
            return
        case ast.Constant(value=str(text)):
            yield _number_each(_UNNAMED, text)  # for `str.format`
        case ast.JoinedStr(values=parts):
            yield _join_parts(parts)
            for part in parts:
                if isinstance(part, ast.FormattedValue):  # such as the noun in `{plural(count, 'run')}`
                    yield from _find_patterns(part.value)
        case _:
            for child in ast.iter_child_nodes(node):
                yield from _find_patterns(child)


def _join_parts(parts: Sequence[ast.expr]) -> str:
    """Return the pattern of an f-string. Each placeholder is named after the variables in its expression."""
    pattern = ""
    for part in parts:
        if isinstance(part, ast.Constant):
            pattern += str(part.value)
            continue
        names = [getattr(node, "attr", "") or getattr(node, "id", "") for node in ast.walk(part)]
        name = "_".join(filter(None, names)) or "value"
        while f"{{{name}}}" in pattern:
            name += "_"
        pattern += f"{{{name}}}"
    return pattern


def compare_catalogs(earlier: Catalog, current: Catalog) -> dict[str, list[str]]:
    """Return each pattern that only `current` has -> the patterns of `earlier` whose place it takes, if any."""
    known = {pattern for patterns in earlier.values() for pattern in patterns}
    replaced: dict[str, list[str]] = {}
    for place, patterns in current.items():
        if known.issuperset(patterns):
            continue
        replaced |= {pattern: [] for pattern in patterns if pattern not in known and pattern not in replaced}
        for old, new in _pair_patterns(_find_earlier_patterns(place, earlier, current), patterns):
            # If one known text replaces another, such as `yes` and `no`, the logic has changed, and not the wording.
            if new not in known and old not in replaced[new] and _number_placeholders(old, new) is not None:
                replaced[new].append(old)
    return replaced


def _find_earlier_patterns(place: str, earlier: Catalog, current: Catalog) -> list[str]:
    """Return the earlier patterns of a function, also if it has moved to another module."""
    if place in earlier:
        return earlier[place]
    name = place[place.index(":") :]
    moved = [patterns for other, patterns in earlier.items() if other.endswith(name) and other not in current]
    return moved[0] if len(moved) == 1 else []


def _pair_patterns(earlier: Sequence[str], current: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the earlier and the current pattern of each place in a function where they differ."""
    for tag, *limits in SequenceMatcher(None, earlier, current, autojunk=False).get_opcodes():
        old = [pattern for pattern in earlier[limits[0] : limits[1]] if pattern not in current]
        new = [pattern for pattern in current[limits[2] : limits[3]] if pattern not in earlier]
        if tag == "replace" and len(old) == len(new):
            yield from zip(old, new, strict=True)
        elif tag == "replace":  # patterns were also added or removed here
            yield from ((each, similar) for each in old for similar in get_close_matches(each, new, 1))


def _number_placeholders(old: str, new: str) -> list[str] | None:
    """Return for each placeholder of `old` its number in `new`, such as `{1}`. None if `new` lacks one of the values."""
    old_names, new_names = PLACEHOLDER.findall(old), PLACEHOLDER.findall(new)
    if set(old_names) <= set(new_names):
        return [f"{{{new_names.index(name)}}}" for name in old_names]
    if len(old_names) == len(new_names):  # a variable was renamed
        return [f"{{{number}}}" for number in range(len(old_names))]
    return None


def update_wordings(wordings: Mapping[str, Sequence[str]], replaced: Mapping[str, Sequence[str]]) -> Wordings:
    """Return the wordings of a release for the patterns of a later catalog. `replaced`: see `compare_catalogs`."""
    updated = {pattern: list(earlier) for pattern, earlier in wordings.items()}
    for new, predecessors in replaced.items():
        updated[new] = [] if predecessors else [""]
        for old in predecessors:
            numbers = _number_placeholders(old, new) or []
            # The release can have had the replaced pattern in one place, and its recorded wording in another.
            updated[new] += [fill(each, numbers) for each in (*wordings.get(old, ()), number_in_order(old))]
    return updated


def number_in_order(pattern: str) -> str:
    """Return a pattern with numbers instead of the names of its placeholders."""
    return _number_each(PLACEHOLDER, pattern)


def _number_each(placeholder: re.Pattern[str], text: str) -> str:
    numbers = count()
    return placeholder.sub(lambda _: f"{{{next(numbers)}}}", text)


def fill(wording: str, values: Sequence[str]) -> str:
    """Return a wording with the values for its numbered placeholders."""
    return PLACEHOLDER.sub(lambda match: values[int(match[1])], wording)
