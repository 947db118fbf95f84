"""Convert the recipes that `make TARGET` runs to a script, including those of its prerequisites."""

from __future__ import annotations

import re
from collections import ChainMap
from collections.abc import Callable, Iterator
from itertools import pairwise, takewhile

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.place import At
from auditor.readers.shell.memo import Readers
from auditor.readers.shell.runners.make_macros import MAX_LENGTH, expand_macros
from auditor.readers.shell.runners.task import Call, Task, join, split_all_options, values_of
from auditor.readers.shell.state import Script
from auditor.readers.text.regex import compile_lazily

NAMES = ("GNUmakefile", "makefile", "Makefile")
MAX_LINES = 20_000
MAX_TARGETS = 200
MAX_INCLUDES = 3
MAX_EXPORTS = 200
_RULE = compile_lazily(r"([\w./%$(){} -]{1,200}?)\s*::?(?!=)\s*([^=#]{0,2000})(?:#.*)?")
_ASSIGN = compile_lazily(r"(?:export\s+|override\s+)?([\w.-]{1,100})\s*(\?|:{1,3}|\+)?=\s*(.*)")
_REFERENCE = compile_lazily(r"\$\(([\w.-]+)\)|\$\{([\w.-]+)\}|\$([@*])|\$\$")
_FUNCTION = compile_lazily(
    r"\$\$|\$\((abspath|addprefix|addsuffix|and|basename|dir|error|eval|filter|filter-out|findstring|firstword|foreach"
    r"|if|info|join|lastword|notdir|or|origin|patsubst|realpath|shell|sort|strip|subst|suffix|value|warning|wildcard"
    r"|word|words)[ \t]"
)
_WITHOUT_TEXT = frozenset({"error", "eval", "info", "warning"})
_GUARD = compile_lazily(r"\$\(if [^,]*,\s*,?\s*\$\((?:error|info|warning) .*\)\s*,?\s*\)")
"""A condition that only stops `make` or prints a message."""
_EVAL = compile_lazily(r"\$\(eval\s+((?:[^()]|\([^()]*\))*)\)")
_EXPORT = compile_lazily(r"(?:@?\$\(eval )?export +(\w+) *[:?]{0,2}=")
_DEFAULT = compile_lazily(r"\$\(if \$[({](\w+)[)}], *, *\$\(eval ")
"""The start of an assignment that applies only if a variable is empty."""
_UNKNOWN_VALUE = "${make}"
_PLAIN_VALUE = compile_lazily(r"(?:[\w./:@,=-]|\$\{\w+\})+")
_CONDITION = compile_lazily(r"(else\s+)?(ifeq|ifneq|ifdef|ifndef)\s*(.*)|(else|endif)\s*(?:#.*)?")
_DEFINE = compile_lazily(r"(?:export\s+|override\s+)?define\s+([\w.-]{1,100})\s*(?:[:?+]{0,3}=)?")
_INCLUDE = compile_lazily(r"[-s]?include\s+([^=:]+)")
_VALUED = frozenset({"-C", "-f", "-o", "-W", "-I", "--directory", "--file", "--makefile", "-l", "-O"})


class _Rule(Struct):
    prerequisites: list[str] = []
    lines: list[tuple[str, Script, int]] = []
    """The text, file and number of each line of the recipe."""
    values: dict[str, str] = {}
    """Variables of this target and its prerequisites."""


class _Makefile(Struct):
    call: Call
    folder: str
    given: dict[str, str]
    """The variables of the command line."""
    values: dict[str, str]
    rules: dict[str, _Rule] = {}
    exports: dict[str, tuple[Script, int]] = {}
    """Variable in `export NAME = VALUE` -> its file and line."""
    uncertain: set[str] = set()
    """The variables that are assigned under a condition with an unknown result."""
    line_count: int = 0


def read_tasks(call: Call) -> list[Task] | None:
    """Return the script that `make` runs with these arguments, None if it is unknown."""
    options, words, more = split_all_options(call.arguments, _VALUED)
    if not options.keys().isdisjoint({"-n", "--dry-run", "--just-print", "-q"}):
        return None
    folder = join(call.folder, "/".join(values_of(options, "-C", "--directory")))
    file = call.read(folder, values_of(options, "-f", "--file", "--makefile")[-1:] or NAMES)
    given = {assign[1]: assign[3] for assign in map(_ASSIGN.fullmatch, words + more) if assign is not None}
    makefile = _read_makefile(file, call, folder, given) if file is not None else None
    if makefile is None:
        return None
    first = makefile.values.get(".DEFAULT_GOAL") or next((name for name in makefile.rules if name[0] != "."), "")
    targets = [word for word in words + more if not _ASSIGN.fullmatch(word) and not word.isdigit()]
    script = _join_recipes(targets or [first], makefile)
    shell = f" {makefile.values.get('SHELL', '')} {makefile.values.get('.SHELLFLAGS', '')}"
    return None if script is None else [Task(script, folder, given, pipefail="pipefail" in shell)]


def _read_makefile(file: Script, call: Call, folder: str, given: dict[str, str]) -> _Makefile | None:
    """Return the variables and rules of a file and of those that it includes, None if they are too long."""

    def parse(readers: Readers) -> tuple[_Makefile, int]:
        own = replace(call, read_file=readers["file"], find_variable=readers["variable"])
        makefile = _Makefile(own, folder, given, {"MAKE": "make"} | given)
        _parse_makefile(file, makefile)
        return makefile, len(file.text) + 400 * makefile.line_count

    sources: Readers = {"file": call.read_file, "variable": call.find_variable}
    parsed = call.repository.memo.evaluate((file, folder, *given.items()), sources, parse)
    return replace(parsed, call=call, values=dict(parsed.values)) if parsed.line_count <= MAX_LINES else None


def _parse_makefile(file: Script, makefile: _Makefile, depth: int = 0) -> None:
    """Add the variables and rules of a file."""
    lines = file.text.replace("\r\n", "\n").split("\n")
    makefile.line_count += len(lines)
    current: list[_Rule] = []
    blocks: list[list[bool | None]] = []  # for each `ifeq`: the results of its conditions so far
    continues_recipe = False
    numbered = enumerate(lines if makefile.line_count <= MAX_LINES else ())
    for number, written in numbered:
        line = f"\t{written}" if continues_recipe and not written.startswith("\t") else written
        text, continues_recipe = line.strip(), line.startswith("\t") and line.endswith("\\")
        if not line.startswith("\t") and (define := _DEFINE.fullmatch(text)) is not None:
            body = "\n".join(takewhile(lambda each: each.split()[:1] != ["endef"], (each for _, each in numbered)))
            if not _is_skipped(blocks) and define[1] not in makefile.given:
                makefile.values[define[1]], current = body.strip(), []
        elif not line.startswith("\t") and (condition := _CONDITION.fullmatch(text)) is not None:
            result = _evaluate_condition(condition[2], condition[3], makefile) if condition[2] else True
            if condition[2] and not condition[1]:
                blocks.append([result])
            elif blocks:
                blocks[-1:] = [] if condition[4] == "endif" else [[*blocks[-1], result]]
        elif _is_skipped(blocks):
            continue
        elif line.startswith("\t"):
            for rule in current:
                rule.lines.append((line[1:], file, number))
        elif (include := _INCLUDE.fullmatch(text)) is not None and depth < MAX_INCLUDES:
            for path in _expand_references(include[1], makefile.values.get).split():
                if path.endswith((".mk", "akefile")) and (other := makefile.call.read(makefile.folder, [path])):
                    _parse_makefile(other, makefile, depth + 1)
        elif text and not text.startswith("#"):
            current = _parse_line(line, makefile) if len(line) < 4000 else []
            if (export := _EXPORT.match(text)) and len(makefile.exports) < MAX_EXPORTS:
                makefile.exports[export[1]] = file, number
            if any(None in block for block in blocks) and (assign := _ASSIGN.match(text)):
                makefile.uncertain.add(assign[1])


def _is_skipped(blocks: list[list[bool | None]]) -> bool:
    """Return whether a line is in a branch of a condition that does not apply."""
    return any(block[-1] is False or True in block[:-1] for block in blocks)


def _parse_line(line: str, makefile: _Makefile) -> list[_Rule]:
    """Add a variable or a rule. Return the rules to which the next lines belong."""
    if _assign(line.strip(), makefile.values, makefile):
        return []
    targets, colon, rest = line.partition(":")
    if colon and "$" not in targets and _ASSIGN.fullmatch(rest.strip()):
        for name in targets.split():
            _assign(rest.strip(), makefile.rules.setdefault(name, _Rule()).values, makefile)
        return []
    match = _RULE.fullmatch(line)
    if match is None:
        return []
    rules = [makefile.rules.setdefault(name, _Rule()) for name in match[1].split()]
    for rule in rules:
        rule.prerequisites += match[2].split(";")[0].split()
    return rules


def _assign(text: str, values: dict[str, str], makefile: _Makefile) -> bool:
    """Set a variable, unless the command line or, for `?=`, the environment or an earlier line sets it. Return False
    for other texts."""
    assign = _ASSIGN.fullmatch(text)
    if assign is None:
        return False
    name, operator, value = assign.groups()
    is_set = operator == "?" and (name in values or makefile.call.find_variable(name) is not None)
    if name not in makefile.given and not is_set:
        values[name] = f"{values.get(name, '')} {value}" if operator == "+" else value
    return True


def _evaluate_condition(kind: str, text: str, makefile: _Makefile) -> bool | None:
    """Return the result of `ifeq` or a similar line, None if it is unknown."""

    def find_value(name: str) -> str | None:
        values = (makefile.values[name],) if name in makefile.values else makefile.call.find_variable(name) or ()
        return values[0] if len(values) == 1 else None

    filled = _expand_references(f"$({text})" if kind.endswith("def") else text, find_value)
    if "$" in filled:
        return None
    if kind.endswith("def"):
        return bool(filled) == (kind == "ifdef")
    sides = filled[1:-1].split(",") if filled.startswith("(") else filled.split()
    return (sides[0].strip() == sides[1].strip()) == (kind == "ifeq") if len(sides) == 2 else None


def _find_rule(name: str, rules: dict[str, _Rule]) -> tuple[_Rule, str] | None:
    """Return the rule for a target, and the text for which `%` stands in it."""
    if name in rules:
        return rules[name], ""
    for pattern, rule in rules.items():
        start, mark, end = pattern.partition("%")
        if mark and (start or end) and name.startswith(start) and name.endswith(end):
            return rule, name.removeprefix(start).removesuffix(end)
    return None


def _join_recipes(targets: list[str], makefile: _Makefile) -> Script | None:
    recipe_lines: list[tuple[str, Script, int]] = []
    added: set[str] = set()
    exported: dict[str, str] = {}
    varying = makefile.uncertain | {name for rule in makefile.rules.values() for name in rule.values}

    def add_export(name: str, file: Script, number: int) -> None:
        """Pass a variable to later commands. It is unknown if a function, a condition or a target determines it."""
        value = _expand_references(f"$({name})", lambda key: None if key in varying else makefile.values.get(key))
        value = value if name not in varying and _PLAIN_VALUE.fullmatch(value) else _UNKNOWN_VALUE
        if exported.get(name, _UNKNOWN_VALUE) != value:
            recipe_lines.append((f'export {name}="{value}"', file, number))
        exported[name] = value

    def add_target(name: str, outer: dict[str, str], level: int) -> None:
        found = _find_rule(name, makefile.rules)
        if name in added or found is None or len(added) > MAX_TARGETS or level > 20:
            return
        added.add(name)
        rule, stem = found
        own = outer | rule.values
        for prerequisite in rule.prerequisites:
            for target in _expand_references(prerequisite.replace("%", stem), (makefile.values | own).get).split():
                add_target(target, own, level + 1)
        continued, after_failure, end = False, "", ""
        for text, file, number in _list_lines(rule, ChainMap(own, makefile.values).get):
            _set_variables(text, makefile)
            if not continued and "$(eval " in text:  # it can also change the values of earlier exports
                for variable in [*exported, *_EXPORT.findall(text.partition("$(if ")[0])][:MAX_EXPORTS]:
                    add_export(variable, file, number)
            filled = _expand_references(text, (makefile.values | own | {"@": name, "*": stem}).get)
            bare = filled if continued else filled.lstrip("-@+ ")
            if not continued:
                after_failure = "true" if "-" in filled[: len(filled) - len(bare)] else "exit 1"
                end = ")" if bare.startswith("cd ") and "#" not in bare else ""  # each line starts in the same folder
                bare = f"({bare}" if end else bare
            continued = text.endswith("\\")
            bare += end if not continued else ""
            can_follow = bare.strip() and not continued and "#" not in bare and bare.rstrip()[-1] not in "&;"
            recipe_lines.append((f"{bare} || {after_failure}" if can_follow else bare, file, number))

    def locate(line: int) -> At:
        _, file, number = recipe_lines[min(line, len(recipe_lines) - 1)]
        return file.locate(number)

    for name, place in makefile.exports.items():
        add_export(name, *place)
    export_count = len(recipe_lines)
    for name in targets:
        add_target(name, {}, 0)
    return Script("\n".join(text for text, _, _ in recipe_lines), locate) if recipe_lines[export_count:] else None


def _list_lines(rule: _Rule, find_value: Callable[[str], str | None]) -> Iterator[tuple[str, Script, int]]:
    """Yield the lines of a recipe. Those of a macro have the location and the prefix of the line that uses it."""
    for text, file, number in _join_calls(rule.lines):
        first, *others = expand_macros(text, find_value).split("\n")
        yield first, file, number
        for previous, line in pairwise([first, *others]):
            ignores_failure = text.lstrip("@+ ").startswith("-") and not previous.endswith("\\")
            yield "-" * ignores_failure + line.lstrip(), file, number


def _join_calls(lines: list[tuple[str, Script, int]]) -> Iterator[tuple[str, Script, int]]:
    """Join the lines of a `$(call` whose arguments continue in the next line."""
    remaining = iter(lines)
    for start, file, number in remaining:
        text = start
        while "$(call" in text and text.endswith("\\") and text.count("(") > text.count(")") and len(text) < MAX_LENGTH:
            text = f"{text[:-1]} {next(remaining, ('',))[0].lstrip()}"
        yield text, file, number


def _set_variables(text: str, makefile: _Makefile) -> None:
    """Set the variables that `$(eval NAME=VALUE)` assigns for all later lines."""
    if (default := _DEFAULT.match(text)) and _has_value(default[1], makefile):
        return
    for match in _EVAL.finditer(text):
        if (assign := _ASSIGN.fullmatch(match[1].strip())) is not None:
            makefile.values[assign[1]] = assign[3]


def _has_value(name: str, makefile: _Makefile) -> bool:
    return bool(makefile.values.get(name)) or any(makefile.call.find_variable(name) or ())


def _expand_functions(text: str) -> str:
    """Replace function calls: `$(shell COMMAND)` by the command, checks and messages by nothing, and others by an unknown
    variable."""
    parts, position = list[str](), 0
    while (match := _FUNCTION.search(text, position)) is not None:
        parts.append(text[position : match.start()])
        end, depth = match.end(), 1 if match[1] else 0
        while depth and end < len(text):
            depth += {"(": 1, ")": -1}.get(text[end], 0)
            end += 1
        if text.startswith("$(shell pwd)/", match.start()):
            parts.append(".")
        elif match[1] == "shell":
            parts.append(f"$$({text[match.end() : end]}")
        elif match[1] not in _WITHOUT_TEXT and not _GUARD.fullmatch(text, match.start(), end):
            parts.append(f"${{{match[1].replace('-', '_')}}}" if match[1] else match[0])
        position = end
    return "".join(parts) + text[position:]


def _expand_references(text: str, find_value: Callable[[str], str | None]) -> str:
    def expand(match: re.Match[str]) -> str:
        name = match[1] or match[2] or match[3]
        value = find_value(name) if name else match[0]
        return f"${{{name}}}" if value is None or "\n" in value else value

    for _ in range(4):
        called = expand_macros(text, find_value) if "$(call" in text else text
        filled = _REFERENCE.sub(expand, _expand_functions(called.replace("\\\n", " ").replace("\n", "; ")))
        if filled == text or len(filled) > MAX_LENGTH:
            break
        text = filled
    return text.replace("$$", "$")
