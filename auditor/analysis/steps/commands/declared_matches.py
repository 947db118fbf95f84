"""Find the row that a user wrote for a command or script, however it is started."""

import posixpath
from collections.abc import Iterator
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.declared import CHANGES, UserTool, skip_interpreter
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.analysis.tools.unread import find_target
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.state import Command

_MAX_CREDENTIALS = 3
_MAX_DEPTH = 5
"""Levels of described commands that run each other."""


class Match(Struct, frozen=True):
    """A command with the row that a user wrote for it."""

    name: str
    """The program with the listed subcommand."""
    location: str
    call: Call
    command: Command
    """The command without its launchers and interpreter."""


def find_match(command: Command, context: JobContext) -> Match | None:
    """Return the row for a command, also if a launcher or an interpreter starts it."""
    if not context.workspace.tools.names or len(context.actions.open_rows) >= _MAX_DEPTH:
        return None
    for words in _list_started(command.words):
        for program, tool in context.workspace.tools.list_programs(posixpath.basename(words[0])):
            if "/" not in program[0] or _is_same_file(words[0], program[0], context):
                match = _match_program(program, tool, replace(command, words=words), context)
                if match is not None:
                    return match if match.name not in context.actions.open_rows else None
    return None


def _list_started(words: list[str]) -> Iterator[list[str]]:
    """Yield a command, and those that its launchers and its interpreter start."""
    while words:
        yield words
        words = launchers.list_started_words(words) or skip_interpreter(words)


def _is_same_file(word: str, path: str, context: JobContext) -> bool:
    """Return whether a word names a script. If the current folder has no such file, this folder may be wrong."""
    resolved, expected = context.resolve_path(word), posixpath.normpath(path)
    if expected in {resolved, context.find_own_path(resolved)}:
        return True
    return posixpath.normpath(word) == expected and context.workspace.path(resolved) is None


def _match_program(program: list[str], tool: UserTool, command: Command, context: JobContext) -> Match | None:
    arguments, prefix = command.words[1:], dict(command.prefix)
    if command.name in RUNNERS:  # as in `make deploy ENV=x` and `npm run deploy -- --env x`
        assignments = [word for word in arguments if "=" in word and word.partition("=")[0].isidentifier()]
        prefix |= dict(word.split("=", 1) for word in assignments)
        arguments = [word for word in arguments if word != "--" and word not in assignments]
    for subcommand in program[1:]:
        if next((word for word in arguments if not word.startswith("-")), "") != subcommand:
            return None
        arguments.remove(subcommand)
    own = replace(command, words=[program[0], *arguments], prefix=prefix, is_expanded=False, started_count=0)
    call = match_command(tool, own, context)
    other = match_command(tool, own, context, frozenset(word for word in arguments if word.startswith("-")))
    if other.key not in {"", "*"} or other.key == call.key:  # an option that is not in `values` can have a value
        call = max(call, other, key=Call.rank_risk) if other.operands or other.key != call.key else call
    if not call.rule.is_described or (call.rule.effect not in CHANGES and _may_do_more(call, program)):
        return None
    rule = replace(call.rule, tool=call.rule.tool or " ".join(program))
    if find_tool(command.words) is not None and (waits := find_target(own.name, command.words[1:]).waits):
        rule = rule if waits == "unknown" else replace(rule, waits=waits)
    name = " ".join([*program, call.key]).removesuffix(" *")
    return Match(name, tool.locate(call.key), _add_credentials(replace(call, rule=rule), command, context), own)


def _add_credentials(call: Call, command: Command, context: JobContext) -> Call:
    """If a description names no credentials, select them from the secrets that the command receives."""
    if call.rule.credentials or call.tool.description.keys:
        return call
    texts = chain(command.words, command.prefix.values(), *context.variables.values(), *command.variables.values())
    received = context.secrets if context.exports_secrets else context.secrets_in(" ".join(texts))
    secrets = sorted(filter(context.may_deploy_with, received))
    likely = [] if context.login_credentials() else list(filter(context.is_for_infrastructure, secrets)) or secrets
    selected = [name for name in secrets if name in context.production_secrets] or likely
    context.uses_production_secrets = True
    return replace(
        call, rule=replace(call.rule, credentials=" ".join(f"${name}" for name in selected[:_MAX_CREDENTIALS]))
    )


def _may_do_more(call: Call, program: list[str]) -> bool:
    """Return whether an operand can be another target of `make`, or a subcommand that has its own row."""
    if RUNNERS.get(program[0]) == "makefile" and (call.key != "*" or program[1:]):
        return bool(call.operands)
    listed = {phrase[0] for phrase, _ in call.tool.commands} - {"*"} if call.key == "*" else set()
    is_variable = bool(listed and call.operands and "$" in call.operands[0])
    return is_variable or not listed.isdisjoint(call.operands)


def is_declared_rollback(command: Command, context: JobContext) -> bool:
    return (match := find_match(command, context)) is not None and match.call.rule.effect == "rollback"
