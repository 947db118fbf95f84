"""Record a command with the description of its tool."""

from collections.abc import Callable

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.declared_matches import Match
from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.steps.commands.migrations.indirect_migrations import record_server_migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.effects import record_effect
from auditor.analysis.tools.hooks.docker.build_inputs import record_described_build
from auditor.analysis.tools.loading import Tool, load_hook
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.readers.shell.state import Command

type Interpret = Callable[[Command, JobContext], None]
_GROUP_OPTIONS = frozenset(
    {"--app", "--backend", "--config", "--cwd", "--namespace", "--stack", "-C", "-a", "-b", "-c", "-n", "-s"}
)
"""Options with a value that can precede the verb of a subcommand."""
_INFORMATION = (["--version"], ["-h"], ["help"], ["version"])
_TARGET = ("cluster", "environment", "namespace")


def record_command(command: Command, context: JobContext, interpret: Interpret) -> bool:
    """Record a command of a built-in tool. Return False if the catalog does not describe the effects of its program."""
    if (tool := find_tool(command.words)) is None:
        return False
    if tool.has_dockerfiles:
        record_described_build(match_command(tool, command, context, tool.input_options), command.at, context)
    if tool.description.hook:
        before = count_effects(context)
        load_hook(tool.description.hook)(command, context)
        is_unknown = count_effects(context) == before and _has_unlisted_subcommand(tool, command)
    else:
        call = match_command(tool, command, context)
        if call.rule.hook and load_hook(call.rule.hook)(command, context):
            return True
        if not tool.is_evaluated:
            return False
        is_unknown = not record_call(call, command, context, interpret)
    if is_unknown:
        context.add_unknown_call(command)
    return True


def record_call(call: Call, command: Command, context: JobContext, interpret: Interpret, shown: int = 0) -> bool:
    """Record the effect of a row, and the command that it runs. Return False if the effect is unknown. `shown`: the number
    of migrations that were just recorded for the arguments of the command."""
    if "--help" in command.words[1:3] or (command.words[1:] in _INFORMATION and call.key != command.words[1]):
        return True
    words, first = call.fill_words(call.rule.runs), len(context.actions.touches) - shown
    is_script = len(words) == 1 or " " in "".join(words[:1])  # options of the tool can follow a quoted command
    started = nested.unwrap_command(
        replace(command, is_expanded=False), ["sh", "-c", words[0]] if is_script else words, context
    )
    if words and call.rule.effect in {"", "none"}:
        for each in started:
            interpret(each, context)
    elif words and not shown:
        record_server_migrations(started, context)
    touches = context.actions.touches
    end = len(touches)
    record_effect(call, command, context)
    if words and call.rule.effect not in {"", "none"} and touches[end:]:  # the migrations run at the target of the row
        target = {name: value for name in _TARGET if (value := getattr(touches[end], name))}
        touches[first:end] = [replace(each, **target) for each in touches[first:end]]
    return call.rule.is_described


def record_declared(match: Match, step: DeclaredStep, interpret: Interpret) -> None:
    """Record the row that a user wrote for a command, after the command has been evaluated without it."""
    context, command = step.context, match.command

    def record(call: Call) -> None:
        words = call.fill_words(call.rule.runs)
        if len(words) > 1 and call.rule.effect in {"", "none"}:  # the path of a script selects its description
            interpret(replace(command, words=words), context)
        else:
            shown = [each.verb == "migrate" and each.at == command.at for each in step.list_changes()]
            record_call(call, command, context, interpret, len(shown) if all(shown) else 0)

    record_described_build(match.call, command.at, context)
    is_built_in = (tool := find_tool(command.words)) is not None and tool.is_evaluated
    step.apply([match.call], record, may_add=not is_built_in)


def count_effects(context: JobContext) -> int:
    actions = context.actions
    return len(actions.touches) + len(actions.unknown_effects) + len(actions.checks)


def _has_unlisted_subcommand(tool: Tool, command: Command) -> bool:
    """Return whether a hook does not know a subcommand. After an option, each word can be the subcommand."""
    listed, arguments = tool.words("subcommands"), command.words[1:]
    if group := tool.words(" ".join(["subcommands of", *arguments[:1]])):
        listed, arguments = group, options.parse(arguments[1:], _GROUP_OPTIONS).positional
    if not listed or {"--dry-run", "--export", "--help", "-h"}.intersection(command.words):
        return False
    words = [word.partition(":")[0] for word in arguments if word not in {"", "run", "run-all"}]
    words = [word for word in words if word[:1] != "-"] if words and words[0][:1] == "-" else words[:1]
    return bool(words) and {"help", "version", *listed}.isdisjoint(words)
