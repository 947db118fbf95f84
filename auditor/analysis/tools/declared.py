"""Find the descriptions that users list under `tools` in `auditor.yaml`, and record how a job uses them."""

import posixpath
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from functools import partial
from typing import Literal

import msgspec
from msgspec import Struct

from auditor.analysis.tools.loading import Tool
from auditor.analysis.tools.schema import Description, Rule
from auditor.model.configuration import DeclaredTool
from auditor.model.evidence import DECLARED_EFFECT, Assumed
from auditor.readers.shell.simple import SHELLS

CHANGES = frozenset({"change", "deploy", "migrate", "rollback"})
"""The effects that change an external system."""
_LANGUAGES = ("bun", "deno", "node", "perl", "php", "powershell", "pwsh", "python", "ruby", "ts-node", "tsx")
_INTERPRETERS = SHELLS.union(_LANGUAGES)
_INTERPRETER_WORDS = frozenset({"--", "-B", "-File", "-NoProfile", "-e", "-eu", "-eux", "-ex", "-u", "-x", "run"})
"""Arguments before a script that do not change which code runs."""


class UserTool(Tool):
    """A description of a user. `name`: its file."""

    def __init__(self, declared: DeclaredTool) -> None:
        super().__init__(declared.file, msgspec.json.decode(declared.description, type=Description))
        self._lines, self.line = dict(declared.lines), declared.line

    def locate(self, key: str) -> str:
        """Return `FILE:LINE` of a subcommand or action. A description without a line has only its file."""
        line = self._lines.get(key, self.line)
        return f"{self.name}:{line}" if line else self.name


class Use(Struct, frozen=True):
    """A row of a user's description that matches a step."""

    name: str
    """The program with the listed subcommand, or the action."""
    location: str
    rule: Rule
    outcome: Literal["recorded", "assumed", "ignored"]
    """`recorded`: the row adds a change; `assumed`: it removes a doubt about production; `ignored`: a built-in description
    applies, or the files show all effects."""
    note: str = ""
    """Why a row with a change is an assumption."""
    target: str = ""
    """The target that `note` names, if any."""


class DeclaredTools:
    """The descriptions of an audit."""

    def __init__(self, declared: Iterable[DeclaredTool] = ()) -> None:
        self.tools = list(map(UserTool, declared))
        programs = [(program.split(), tool) for tool in self.tools for program in tool.description.programs]
        self._programs = sorted(programs, key=lambda each: (-len(each[0]), "/" not in each[0][0]))
        self.names = frozenset(posixpath.basename(words[0]) for words, _ in programs)
        """The programs and scripts without their folders."""
        self.subcommands = frozenset(word for tool in self.tools for phrase, _ in tool.commands for word in phrase)
        """The words in their subcommands."""
        self.deploying = frozenset(posixpath.basename(words[0]) for words, tool in programs if tool.may_deploy)
        """Those of them that can deploy."""

    def list_programs(self, name: str) -> Iterator[tuple[list[str], UserTool]]:
        """Yield the words of each program with this name or file name, the most specific first."""
        return (each for each in self._programs if posixpath.basename(each[0][0]) == name)

    def find_action(self, name: str) -> tuple[UserTool, str] | None:
        """Return the description of `OWNER/NAME[/PATH]` or `./PATH`, and its key. The most specific key applies."""
        name = name.lower().rstrip("/")
        matching = [
            (tool, key)
            for tool in self.tools
            for key in tool.actions
            if fnmatchcase(name, key.rstrip("/")) and name.startswith(".") == key.startswith(".")
        ]
        return min(matching, key=lambda each: ("*" in each[1], -len(each[1])), default=None)


def is_interpreter(program: str) -> bool:
    return program.rpartition("/")[2].rstrip("0123456789.") in _INTERPRETERS


def skip_interpreter(words: Sequence[str]) -> list[str]:
    """Return the script that an interpreter starts with its arguments, [] for other commands."""
    if not is_interpreter(words[0]):
        return []
    rest = words[1:]
    while rest and (rest[0] in _INTERPRETER_WORDS or rest[0].startswith(("--allow-", "--env-file="))):
        rest = rest[1:]
    return list(rest) if rest and not rest[0].startswith("-") and {".", "/"} & set(rest[0]) else []


def list_assumptions(uses: Iterable[Use]) -> list[Assumed]:
    """Return an assumption for each row that removes a doubt about production, and for each ignored row."""
    return list(dict.fromkeys(_to_assumption(use) for use in uses if use.outcome != "recorded"))


def _to_assumption(use: Use) -> Assumed:
    values = (use.location.partition(":")[0], use.rule.effect or "", str(use.target))
    assume = partial(Assumed, subject=use.name, values=values, line_type="edit")
    if use.outcome == "ignored":
        value = f"{use.location} is ignored, because `auditor` determines the effects itself"
        what, line = f"description of `{use.name}`", f"remove the row in {use.location}"
        return assume(code="tool.ignored-description", what=what, value=value, line=line)
    effect = f"`{use.rule.effect}`" if use.rule.effect else "only the command that it runs"
    value = f"{effect}, as declared in {use.location}" + (f". {use.note}" if use.note else "")
    line = f"edit the row in {use.location}"
    return assume(code=DECLARED_EFFECT, what=f"effect of `{use.name}`", value=value, line=line)
