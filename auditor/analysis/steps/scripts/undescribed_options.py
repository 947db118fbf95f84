"""Record the chosen values that reach a tool of `tools` in an argument that its description does not mention.

Such an argument can select what the tool deploys, as `--branch` does, or be harmless, as `--message` is.
"""

import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import astuple, replace

from auditor.analysis.steps.commands.declared_matches import Match, find_match
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.scripts.traced_values import FORK_ONLY, Traced
from auditor.analysis.tools import templates
from auditor.analysis.tools.declared import CHANGES
from auditor.analysis.tools.schema import Rule
from auditor.model.place import At
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.state import Command

_EFFECTS = CHANGES | {"build", "copy", "upload", "upload_chart"}
"""The effects for which it matters what a tool receives."""
_OPTION = re.compile(r"--[A-Za-z][\w.-]{0,60}|-[A-Za-z][A-Za-z-]{0,60}")
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w{0,60})=")


def record_command_options(words: Sequence[Traced], at: At, context: JobContext) -> None:
    """Record the values in the undescribed options and operands of a command."""
    if not (context.workspace.tools.names and any(word.origins for word in words)):
        return
    texts = [next((text for text in word.texts if word.part(text).origins), word.text) for word in words]
    match = find_match(Command(texts, at), context)
    if match is None or match.call.rule.effect not in _EFFECTS:
        return
    traced = dict(zip(texts, words, strict=True))
    for option, text in _list_undescribed(match, texts):
        if text in traced:
            _record(traced[text], match.name, option, at, context)


def record_action_inputs(name: str, inputs: Iterable[tuple[str, Traced, At]], context: JobContext) -> None:
    """Record the values in the undescribed inputs of an action, called workflow or plugin. `inputs`: the name, value
    and location of each."""
    found = context.workspace.tools.find_action(name)
    rows = found[0].actions[found[1]] if found else []
    if any(row.effect in _EFFECTS for row in rows):
        described = {each.lower() for each in _list_names(rows)}
        for key, value, at in inputs:
            if key.lower() not in described:
                _record(value, name, key, at, context)


def _list_undescribed(match: Match, words: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the name and the word of each argument that the description does not mention. The name is an option, `$NAME`
    for a variable of a task runner, or `{1}` for an operand. `words`: the command with its launchers."""
    call, arguments = match.call, match.command.words[1:]
    rows = [row for _, own in call.tool.commands for row in own]
    described = {*_list_names(rows), *(each for sources in call.tool.values.values() for each in sources)}
    used = [name for name in _list_names([call.rule]) if name[:1].isdecimal() or name == "last"]
    operands = " ".join(call.fill(f"{{{name}}}") for name in used)
    for before, word in zip(["", *arguments], arguments, strict=False):
        if own := _OPTION.match(word):
            option = word[:2] if word[:2] in described and word[1] != "-" else own[0]
        elif _OPTION.fullmatch(before) and (before in described or word not in operands):
            option = before
        elif word not in operands:
            option = f"{{{call.operands.index(word) + 1 if word in call.operands else 'last'}}}"
        else:
            continue
        if option not in described or option.startswith("{"):
            yield option, word
    for word in words if match.command.name in RUNNERS else ():
        if (assigned := _ASSIGNMENT.match(word)) and f"${assigned[1]}" not in described:
            yield f"${assigned[1]}", word


def _list_names(rows: Iterable[Rule]) -> Iterator[str]:
    """Yield the names in the templates and conditions of rows."""
    for text in (value for row in rows for value in astuple(row) if isinstance(value, str)):
        yield from templates.list_names(text)
        if text.startswith(("with ", "unless ")):
            yield from (test.partition("=")[0] for test in text.split()[1:])


def _record(value: Traced, tool: str, option: str, at: At, context: JobContext) -> None:
    origins = (origin for origin in value.origins if origin.ref != FORK_ONLY)
    context.actions.inputs += [replace(each.as_input("option", at), tool=tool, option=option) for each in origins]
