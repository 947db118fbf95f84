"""Read the rules and variables of a Makefile and of the files that it includes."""

import re
from collections.abc import Callable, Iterator

from msgspec import Struct

from auditor.readers.shell.conditions import SELECTING
from auditor.readers.shell.runners.make_variables import (
    ASSIGNMENT,
    UNKNOWN,
    TooComplexError,
    Value,
    Variables,
    find_end,
    literal,
    split_arguments,
)
from auditor.readers.shell.runners.task import list_settings
from auditor.readers.shell.state import Script

MAX_INCLUDES = 5
MAX_LINE_LENGTH = 128 * 1024
_LINE_WORK = 100
_CONDITION = re.compile(r"(else\s+)?(ifeq|ifneq|ifdef|ifndef)\b\s*(.*)|(else|endif)")
_DEFINE = re.compile(r"((?:export\s+|override\s+)?)define\s+([\w.-]{1,100})\s*(?:([:?+]{0,3})=)?")
_DIRECTIVE = re.compile(r"([-s]?include|export|unexport|undefine|vpath)(?:\s+|$)(?![\s:])(.*)")
_QUOTED = re.compile(r"""(["'])([^"']*)\1\s+(["'])([^"']*)\3""")
_SPECIAL = re.compile(r"\\[#:]|\$[$({]|[#:;=]")
_FILE_NAME = re.compile(r"[./]|^[A-Z]\w*file$|^\$(?:\{wildcard\}|\(find |\(git ls-files)")
_NAME = re.compile(r"[\w-]+")
_SETTINGS = re.compile(r"(?:^|/)\.env(?!.*\.mk$)|\.env$")


class Line(Struct, frozen=True):
    """A line with its continuations."""

    text: str
    file: Script
    number: int
    block: _Block | None = None
    """The innermost condition with an unknown result around the line."""
    branch: int = 0


class Rule(Struct):
    """What a Makefile declares for one target or pattern."""

    line: Line
    prerequisites: list[str] = []
    recipe: list[Line] = []
    stem: str = ""
    """The text for which `%` stands in a static pattern rule."""
    origins: dict[str, list[Line]] = {}
    """Prerequisite -> the lines that name it."""

    def is_optional(self, prerequisite: str) -> bool:
        """Return whether a condition with an unknown result can remove a prerequisite."""
        branches: dict[_Block | None, set[int]] = {}
        for line in self.origins.get(prerequisite, ()):
            branches.setdefault(line.block, set()).add(line.branch)
        return bool(branches) and all(block and len(each) < block.count_branches() for block, each in branches.items())


class _Block(Struct, eq=False):
    """An `ifeq` or a similar condition that is not closed yet."""

    condition: str
    results: list[bool | None]
    is_nested: bool
    """Whether an outer condition with an unknown result can skip all branches."""
    before: dict[str, Value] | None = None
    """The variables before the first condition with an unknown result."""
    branches: list[dict[str, Value]] = []
    """The variables at the end of each possible branch."""

    @property
    def is_skipped(self) -> bool:
        return self.results[-1] is False or True in self.results[:-1]

    def count_branches(self) -> int:
        """Return the number of possible branches, including an `else` that is not written and one for outer conditions."""
        return self.results[: [*self.results, True].index(True)].count(None) + 1 + self.is_nested


class Makefile(Struct):
    """The rules and variables of the files that one run of `make` reads."""

    variables: Variables
    read_file: Callable[[str], Script | None]
    rules: dict[str, Rule] = {}
    assignments: dict[str, list[str]] = {}
    """Target or pattern -> the assignments for it and its prerequisites."""
    exports: dict[str, None] = {}
    """The names of the exported variables, or "" for all."""
    is_complete: bool = True
    """False if an included file or the name of a target is unknown."""
    _blocks: list[_Block] = []
    _current: list[Rule] = []
    """The rules to which the next line of a recipe belongs."""
    _replaces_recipe: bool = False
    _depth: int = 0

    def add_file(self, path: str, file: Script) -> None:
        """Add the variables and rules of a file. Raises TooComplexError."""
        self.variables.assign("MAKEFILE_LIST", "+", path, self.variables.values)
        self._add_lines(_join_lines(file.text, file))

    def evaluate(self, code: str, origin: Line) -> None:
        """Add the text of `$(eval …)`."""
        self._add_lines(Line(each.text, origin.file, origin.number) for each in _join_lines(code, origin.file))

    def assign(self, text: str, into: dict[str, Value] | None = None) -> bool:
        """Set a variable. Return False if the text is no assignment."""
        if (match := ASSIGNMENT.fullmatch(text)) is None:
            return False
        kind, name, operator, value = match.groups()
        into = self.variables.values if into is None else into
        self.variables.assign(name, operator, value, into, overrides="override" in kind)
        if "export" in kind:
            self.exports[name] = None
        return True

    def _add_lines(self, lines: Iterator[Line]) -> None:
        for line in lines:
            self.variables.spend(_LINE_WORK + len(self._blocks) + len(self._current))
            is_skipped = bool(self._blocks) and any(block.is_skipped for block in self._blocks)
            prefix = self.variables.values.get(".RECIPEPREFIX")
            if self._current and line.text.startswith((prefix and prefix.texts[0][:1]) or "\t"):
                if not is_skipped:
                    self._add_command(Line(line.text[1:], line.file, line.number))
                continue
            if line.text[:1] in {"", "#"}:
                continue
            written = " ".join(map(str.strip, line.text.split("\\\n")))
            text = written[: _find(written, "#")].replace("\\#", "#").strip()
            if (define := _DEFINE.fullmatch(text)) is not None:
                body = _read_definition(lines)
                if not is_skipped:
                    self.assign(f"{define[1]}{define[2]} {define[3] or ''}= {body}")
            elif (condition := _CONDITION.fullmatch(text)) is not None:
                self._add_condition(
                    condition[4] or condition[1] or "", condition[2], condition[3], is_skipped=is_skipped
                )
            elif text and not is_skipped:
                self._add_statement(text, Line(written, line.file, line.number))

    def _add_branch(self, line: Line) -> Line:
        """Return a line with the innermost condition whose result is unknown."""
        for block in reversed(self._blocks):
            if block.before is not None:
                return Line(line.text, line.file, line.number, block, len(block.results))
        return line

    def _add_command(self, line: Line) -> None:
        line = self._add_branch(line)
        for rule in self._current:
            if self._replaces_recipe:
                rule.recipe = []
            rule.recipe.append(line)
        self._replaces_recipe = False

    def _add_condition(self, keyword: str, kind: str | None, text: str, *, is_skipped: bool) -> None:
        """Begin or end a branch. `keyword`: `else`, `endif` or ""."""
        variables = self.variables
        if not keyword:
            self._blocks.append(_Block(text, [], any(each.before is not None for each in self._blocks)))
        elif not self._blocks:
            return
        block = self._blocks[-1]
        if block.before is not None:
            block.branches += [] if block.is_skipped else [variables.values]
            variables.values = dict(block.before)
            variables.spend(len(block.before))
        if keyword == "endif":
            if self._blocks.pop().before is not None:
                variables.merge(block.branches + [variables.values] * (True not in block.results), block.condition)
            return
        result = _evaluate_condition(kind, text, variables) if kind and (keyword or not is_skipped) else True
        if result is None and block.before is None and True not in block.results:
            block.before = dict(variables.values)
        block.results.append(result)
        variables.spend(len(block.results))

    def _add_statement(self, text: str, line: Line) -> None:
        """Add an assignment, a directive, a rule, or the result of a function."""
        self._current = []
        self.variables.evaluate = lambda code: self.evaluate(code, line)
        if self.assign(text):
            return
        position = _find(text, ":=")
        if (directive := _DIRECTIVE.fullmatch(text)) is not None and position == len(text):
            names = self.variables.list_words(directive[2])
            if directive[1] == "export":
                self.exports |= dict.fromkeys(names if directive[2] else [""])
            for path in names if directive[1].endswith("include") else ():
                self._include(path, is_optional=directive[1] != "include")
        elif "=" in text[position : position + 2]:  # the name of the variable contains references
            name = text[:position].rstrip("?+!")
            self.assign(" ".join(self.variables.list_words(name)) + text[len(name) :])
        elif position < len(text):
            self._add_rule(text[:position], text[position + 1 :], line)
        elif self.variables.list_words(text):
            self.is_complete = False

    def _include(self, path: str, *, is_optional: bool) -> None:
        file = self.read_file(path) if self._depth < MAX_INCLUDES else None
        if _SETTINGS.search(path):
            for name, value in list_settings(file).items():
                self.assign(f"{name} = ${value}")
        elif file is None:
            self.is_complete = False
            if not is_optional or (set(path) & set("$*") and not path.endswith(".d")):
                self._doubt_targets()
        else:
            self._depth += 1
            self.add_file(path, file)
            self._depth, self._current = self._depth - 1, []

    def _doubt_targets(self) -> None:
        """Add an unknown value to the variables that name an environment, because an unread file can replace them."""
        values = self.variables.values
        for name, value in values.items():
            self.variables.spend(1 + sum(map(len, value.texts)))
            if not value.is_fixed and any(_NAME.fullmatch(text) and SELECTING.search(text) for text in value.texts):
                values[name] = Value(tuple(dict.fromkeys((*value.texts, f"${UNKNOWN}"))), value.is_simple)

    def _add_rule(self, head: str, rest: str, line: Line) -> None:
        names = [name.replace("\\:", ":").removeprefix("./") for name in self.variables.list_words(head.rstrip("&"))]
        if (assignment := ASSIGNMENT.fullmatch(rest.strip())) is not None:
            kind, variable, operator, value = assignment.groups()
            if operator.startswith(":") and len(values := self.variables.expand_all(value)) == 1:
                value = literal(values[0]).texts[0]
            for name in names:
                self.assignments.setdefault(name, []).append(f"{kind}{variable} {operator}= {value}")
            return
        line = self._add_branch(line)
        self._replaces_recipe, rest = line.block is None and not rest.startswith(":"), rest.removeprefix(":")
        needs = rest[: _find(rest, ";")]
        pattern, needs = (
            (needs[:end].strip(), needs[end + 1 :]) if (end := _find(needs, ":")) < len(needs) else ("", needs)
        )
        words = [
            each for word in self.variables.list_words(needs) for each in word.replace("|", " | ").split(" | ") if each
        ]
        self.variables.spend(len(names) * len(words))
        start, _, suffix = pattern.partition("%")
        for name in names:
            self.is_complete &= "$" not in name or is_file_name(name)
            rule = self.rules.setdefault(name, Rule(line))
            rule.stem = name.removeprefix(start).removesuffix(suffix) if pattern else rule.stem
            own = (word.replace("%", rule.stem, 1) if pattern else word for word in words)
            for word in (each.replace("\\:", ":").removeprefix("./") for each in own):
                rule.prerequisites.append(word)
                rule.origins.setdefault(word, []).append(line)
            self._current.append(rule)
        self._current = self._current or [Rule(line)]
        if _find(rest, ";") < len(rest):
            self._add_command(Line(line.text[_find(line.text, ";") + 1 :], line.file, line.number))


def is_file_name(name: str) -> bool:
    """Return whether a target looks like a file or a list of files."""
    return _FILE_NAME.search(name) is not None


def _join_lines(text: str, file: Script) -> Iterator[Line]:
    parts = list[str]()
    for number, line in enumerate([*text.replace("\r\n", "\n").split("\n"), ""]):
        if len(line) > MAX_LINE_LENGTH:
            raise TooComplexError
        parts.append(line)
        if not line.endswith("\\"):
            yield Line("\n".join(parts), file, number - len(parts) + 1)
            parts = []


def _read_definition(lines: Iterator[Line]) -> str:
    """Return the lines before `endef`."""
    body, depth = list[str](), 1
    for line in lines:
        depth += {"define": 1, "endef": -1}.get("".join(line.text.split()[:1]), 0)
        if not depth:
            break
        body.append(line.text)
    return "\n".join(body).strip()


def _find(text: str, characters: str) -> int:
    """Return the position of the first of these characters outside of references, or the length of the text."""
    if len(characters) == 1 and characters not in text:
        return len(text)
    position = 0
    while (match := _SPECIAL.search(text, position)) is not None:
        if len(match[0]) == 1 and match[0] in characters:
            return match.start()
        position = find_end(text, match.end() - 1) if match[0] in {"$(", "${"} else match.end()
    return len(text)


def _evaluate_condition(kind: str, text: str, variables: Variables) -> bool | None:
    """Return the result of `ifeq` or a similar line, None if it is unknown."""
    if kind.endswith("def"):
        sides = [f"$({text})", ""]
    elif (quoted := _QUOTED.fullmatch(text)) is not None:
        sides = [quoted[2], quoted[4]]
    elif text.startswith("("):
        sides = split_arguments(text[1:-1], 2)
    else:
        return None
    pairs = variables.expand_all("\0".join(sides))
    results = set[bool | None]()
    for pair in pairs:
        left, _, right = (side.strip() for side in variables.resolve(pair).partition("\0"))
        is_known = "$" not in left + right or {left, right} == {"${OS}", "Windows_NT"}
        results.add((left == right) == (kind in {"ifeq", "ifndef"}) if is_known else None)
    return results.pop() if len(results) == 1 else None
