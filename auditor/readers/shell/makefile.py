"""Convert the recipes that `make TARGET` runs to a script, including those of its prerequisites."""

from __future__ import annotations

from collections.abc import Callable

from auditor.readers.shell.state import Script
from auditor.readers.text.regex import compile_lazily

NAMES = ("GNUmakefile", "makefile", "Makefile")
MAX_LINES = 20_000
MAX_TARGETS = 200
_RULE = compile_lazily(r"([\w./%$(){} -]{1,200}?)\s*::?(?!=)\s*([^=#]{0,2000})(?:#.*)?")
_ASSIGN = compile_lazily(r"(?:export\s+|override\s+)?([\w.-]{1,100})\s*(\?|:{1,3}|\+)?=\s*(.*)")
_REFERENCE = compile_lazily(r"\$\(([\w.-]+)\)|\$\{([\w.-]+)\}|\$\$")
_FUNCTION = compile_lazily(
    r"\$\$|\$\((abspath|addprefix|addsuffix|and|basename|call|dir|error|eval|filter|filter-out|findstring|firstword|foreach"
    r"|if|info|join|lastword|notdir|or|origin|patsubst|realpath|shell|sort|strip|subst|suffix|value|warning|wildcard"
    r"|word|words)[ \t]"
)
_WITHOUT_TEXT = frozenset({"call", "error", "eval", "info", "warning"})
_EVAL = compile_lazily(r"\$\(eval\s+((?:[^()]|\([^()]*\))*)\)")
_VALUED = frozenset({"-C", "-f", "-j", "-o", "-W", "-I", "--directory", "--file", "--makefile", "-l", "-O"})


def read_recipes(words: list[str], find: Callable[[str], Script | None]) -> Script | None:
    """Return the script that `make` runs with these arguments, None if it is unknown."""
    folder, file, targets, variables = "", "", [], {}
    index = 1
    while index < len(words):
        word = words[index]
        value = words[index + 1] if index + 1 < len(words) else ""
        if word in {"-C", "--directory"}:
            folder = value
        elif word in {"-f", "--file", "--makefile"}:
            file = value
        elif word in {"-n", "--dry-run", "--just-print", "-q"}:
            return None
        elif (assign := _ASSIGN.fullmatch(word)) is not None and not word.startswith("-"):
            variables[assign[1]] = assign[3]
        elif not word.startswith("-"):
            targets.append(word)
        index += 2 if word in _VALUED else 1
    prefix = f"{folder.rstrip('/')}/" if folder else ""
    makefile = next(
        (
            script
            for name in ((file,) if file else NAMES)
            if "$" not in prefix + name and (script := find(prefix + name)) is not None
        ),
        None,
    )
    return None if makefile is None else _parse_makefile(makefile, targets, variables)


def _parse_makefile(script: Script, targets: list[str], variables: dict[str, str]) -> Script | None:
    lines = script.text.replace("\r\n", "\n").split("\n")
    if len(lines) > MAX_LINES:
        return None
    values = {"MAKE": "make"}
    rules: dict[str, tuple[list[str], list[tuple[str, int]]]] = {}
    current: list[str] = []
    for number, line in enumerate(lines):
        if line.startswith("\t"):
            for name in current:
                rules[name][1].append((line[1:], number))
            continue
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        assign = _ASSIGN.fullmatch(line.strip())
        rule = _RULE.fullmatch(line) if assign is None and len(line) < 4000 else None
        if assign is not None:
            values[assign[1]] = values.get(assign[1], "") + " " + assign[3] if assign[2] == "+" else assign[3]
        current = []
        if rule is not None:
            current = rule[1].split()
            for name in current:
                needs, _ = rules.setdefault(name, ([], []))
                needs += rule[2].split(";")[0].split()
    values |= variables
    selected = targets or [next((name for name in rules if not name.startswith(".")), "")]
    return _join_recipes(selected, rules, values, script)


def _join_recipes(
    targets: list[str],
    rules: dict[str, tuple[list[str], list[tuple[str, int]]]],
    values: dict[str, str],
    script: Script,
) -> Script | None:
    recipe_lines: list[tuple[str, int]] = []
    added: set[str] = set()

    def add_target(name: str, level: int) -> None:
        if name in added or name not in rules or len(added) > MAX_TARGETS or level > 20:
            return
        added.add(name)
        prerequisites, lines = rules[name]
        for prerequisite in prerequisites:
            add_target(prerequisite, level + 1)
        continued, after_failure, end = False, "", ""
        for text, number in lines:
            _set_variables(text, values)
            filled = _expand_references(text, values)
            bare = filled if continued else filled.lstrip("-@+ ")
            if not continued:
                after_failure = "true" if "-" in filled[: len(filled) - len(bare)] else "exit 1"
                end = ")" if bare.startswith("cd ") and "#" not in bare else ""  # each line starts in the same folder
                bare = f"({bare}" if end else bare
            continued = text.endswith("\\")
            bare += end if not continued else ""
            can_follow = bare.strip() and not continued and "#" not in bare and bare.rstrip()[-1] not in "&;"
            recipe_lines.append((f"{bare} || {after_failure}" if can_follow else bare, number))

    for name in targets:
        add_target(name, 0)
    if not recipe_lines:
        return None
    numbers = [number for _, number in recipe_lines]
    return Script(
        "\n".join(text for text, _ in recipe_lines), lambda line: script.locate(numbers[min(line, len(numbers) - 1)])
    )


def _set_variables(text: str, values: dict[str, str]) -> None:
    """Set the variables that `$(eval NAME=VALUE)` assigns for all later lines."""
    for match in _EVAL.finditer(text):
        if (assign := _ASSIGN.fullmatch(match[1].strip())) is not None:
            values[assign[1]] = assign[3]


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
        if match[1] == "shell":
            parts.append(f"$$({text[match.end() : end]}")
        elif match[1] not in _WITHOUT_TEXT:
            parts.append(f"${{{match[1].replace('-', '_')}}}" if match[1] else match[0])
        position = end
    return "".join(parts) + text[position:]


def _expand_references(text: str, values: dict[str, str]) -> str:
    for _ in range(4):
        filled = _REFERENCE.sub(
            lambda match: (
                match[0]
                if match[0] == "$$"
                else values.get(match[1] or match[2], "$" + "{" + (match[1] or match[2]) + "}")
            ),
            _expand_functions(text),
        )
        if filled == text or len(filled) > 8192:
            break
        text = filled
    return text.replace("$$", "$")
