"""Find the row of a description that applies to a command or action."""

import re
from collections.abc import Iterable, Sequence
from functools import partial
from itertools import dropwhile
from operator import is_not
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools import templates
from auditor.analysis.tools.declared import UserTool
from auditor.analysis.tools.loading import Tool, find_program
from auditor.analysis.tools.schema import Rule
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.readers.shell.state import Command

_VERSION = re.compile(r"[-_]?v?\d[\d.]*$")
RELEASE_TRACKS = frozenset({"alpha", "beta"})
_WITHOUT_CHANGE = frozenset({"check", "none", "observe", "scan"})
type Waiting = Literal["", "deployment", "unknown"]
WAITING: dict[bool | None, Waiting] = {True: "deployment", False: "", None: "unknown"}
"""Whether the condition `waits` holds -> the value of `Touch.waits`."""


class Call(Struct, frozen=True):
    """A command or action with the row that applies to it."""

    tool: Tool
    key: str
    """The subcommand or action under which the row is listed, "" if none matches."""
    rule: Rule
    words: Sequence[str]
    """The words of the command, [] for an action."""
    read: templates.ReadValue
    operands: Sequence[str] = ()
    """The positional arguments after the subcommand."""

    def fill(self, template: str) -> str:
        return templates.fill(template, self.read)

    def fill_words(self, template: str) -> list[str]:
        """Return the words of a template. A whole word `{2..}` stands for all words from this operand, also options."""
        words = list[str]()
        for word in template.split():
            if not (number := word.removeprefix("{").removesuffix("..}")).isdecimal() or number == word:
                words += templates.fill_words(word, self.read)
            elif 0 < int(number) <= len(self.operands):
                first = self.operands[int(number) - 1]
                words += dropwhile(partial(is_not, first), self.words)
        return words

    def holds(self, condition: str, default: str = "never") -> bool | None:
        """Return whether a condition holds, None if this is unknown."""
        return templates.holds(condition or default, self.words, self.read)

    def list_targets(self) -> list[str]:
        """Return the environment, namespace and cluster that the row has templates for."""
        return [self.fill(each) for each in (self.rule.environment, self.rule.namespace, self.rule.cluster) if each]

    def rank_risk(self) -> tuple[bool, bool, int]:
        """Return a key that sorts rows by what an audit misses without them."""
        effect, target = self.rule.effect, " ".join(self.list_targets())
        stage = 1 if names_production(target) else -names_other_environment(target)
        return effect not in _WITHOUT_CHANGE, effect not in {"build", "copy", "upload", "upload_chart"}, stage

    def name_program(self, command: Command) -> str:
        """Return the program of a command, with its subcommand if the description lists both as its name."""
        name = " ".join([command.name, *command.words[1:2]])
        return name if name in self.tool.description.programs else command.name

    def waiting(self) -> Waiting:
        """Return what the call waits for, as in `Touch.waits`."""
        return WAITING[self.holds(self.rule.waits, "never" if self.rule.effect in {"change", "observe"} else "unknown")]


def find_tool(words: Sequence[str]) -> Tool | None:
    """Return the built-in tool of a command. The name of an evaluated program can end with a version: `kubectl-1.29`."""
    name = words[0].rpartition("/")[2]
    tool = find_program(" ".join([name, *words[1:2]])) or find_program(name)
    if tool is None and name[-1:].isdigit() and (tool := find_program(_VERSION.sub("", name))) is not None:
        return tool if tool.is_evaluated else None
    return tool


def require_tool(command: Command) -> Tool:
    """Return the built-in tool of a command that a hook has received."""
    tool = find_tool(command.words)
    assert tool is not None, command.name
    return tool


def match_command(tool: Tool, command: Command, context: JobContext, valued: frozenset[str] = frozenset()) -> Call:
    """Return the row for a command. `valued`: options with a value besides those of the description."""
    has_subcommand = " ".join([command.name, *command.words[1:2]]) in tool.description.programs and command.words[1:]
    arguments = options.parse(command.words[2 if has_subcommand else 1 :], tool.options | valued)

    def read_variable(name: str) -> str:
        return command.variable(name[1:]) or (name if name[1:] in context.secrets else "")

    def read(name: str) -> str:
        if name.startswith("-"):
            return arguments.last(name)
        sources = tool.values.get(name, [name])
        given = arguments.all(*sources)
        variables = (read_variable(each) for each in sources if each.startswith("$"))
        return given[0] if len(given) == 1 else " ".join(given) or next(filter(None, variables), "")

    call = match_words(tool, arguments.positional, command.words, read)
    # A user lists all options with a value. The catalog cannot list those of later releases.
    if call.key and not call.rule.runs and arguments.possible_values and not isinstance(tool, UserTool):
        operands = 2 if call.rule.stores or call.rule.pulls_to else 1
        arguments.drop_unknown_values(verbs=len(arguments.positional) - len(call.operands), operands=operands)
        return match_words(tool, arguments.positional, command.words, read)
    return call


def match_words(
    tool: Tool, positional: Sequence[str], words: Sequence[str], read: templates.ReadValue = lambda _: ""
) -> Call:
    """Return the row for the longest subcommand with which the positional arguments of a command begin."""
    if tool.has("verbs"):
        positional = [word for word in positional if word not in RELEASE_TRACKS]
    for phrase, rules in tool.commands:
        length = 0 if phrase == ["*"] else len(phrase)
        if length <= len(positional) and all(
            one in {"*", other} for one, other in zip(phrase, positional, strict=False)
        ):
            call = select_row(tool, " ".join(phrase), rules, words, _with_operands(read, positional[length:]))
            if call is not None:
                return replace(call, operands=positional[length:])
    return Call(tool, "", tool.unlisted, words, _with_operands(read, positional))


def select_row(
    tool: Tool, key: str, rules: Iterable[Rule], words: Sequence[str], read: templates.ReadValue
) -> Call | None:
    """Return the first row whose condition holds. If unknown values decide, return the change with the most risk."""
    possible = []
    for rule in rules:
        applies = templates.holds(rule.when or "always", words, read)
        if applies or (applies is None and rule.effect not in _WITHOUT_CHANGE):
            possible.append(Call(tool, key, rule, words, read))
        if applies:
            break
    return max(possible, key=Call.rank_risk) if possible[1:] else next(iter(possible), None)


def _with_operands(read: templates.ReadValue, operands: Sequence[str]) -> templates.ReadValue:
    """Add the names `1`, `2..` and `last` to a function that reads values."""

    def read_operands(name: str) -> str:
        if name == "last":
            return operands[-1] if operands else ""
        if not (number := name.removesuffix("..")).isdecimal():
            return read(name)
        selected = operands[int(number) - 1 : int(number) if number == name else None]
        return selected[0] if len(selected) == 1 else " ".join(selected)

    return read_operands
