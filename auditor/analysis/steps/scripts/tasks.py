"""Record the effects of task runners, such as `make test` or `npm run deploy`.

The commands of a task determine its effects. Its name only counts for commands whose effect is unknown.
"""

import re
from collections.abc import Callable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.commands.declared_matches import Match, find_match
from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.steps.context import Clues, JobContext, remove_marks
from auditor.analysis.steps.effects.unknown_effects import may_deploy
from auditor.analysis.vocabulary.purposes import mentions
from auditor.analysis.vocabulary.secrets import is_confidential, is_for_infrastructure, may_deploy_with
from auditor.model.facts.actions import Check
from auditor.readers.shell.state import SOMETIMES, Command, TaskShell
from auditor.words import clip

_IDLE = frozenset({":", "echo", "printf", "true"})
_INSTALLS = re.compile(r"(?:p?npm|yarn) (?:ci|i|install)|yarn")
_FORMATTING_TASK = re.compile(r"(?:[\w-]+:)?(?:fmt|format)(?::(?:fix|write))?")
_CHECKING = re.compile(r"(?i)check|diff|dry-?run|exit|lint|verify|^-l$")
_SETS_UP = re.compile(
    r"\b(?:build|codegen|generate|git-hooks|husky|install|is-ci|ngcc|only-allow|patch-package|prepare|svelte-kit)\b"
)
_RUNS_SCRIPT = re.compile(
    r"(?:(?:python[\d.]*|node|tsx|ts-node(?:-esm)?|bun|deno)(?: (?:run|-[AuB]|-r dotenv/config|--(?:allow|env-file|experimental-strip)\S*))* )?"
    r"(?!-)([\w./-]+\.(?:py|[cm]?[jt]s))(?: |$)"
)
_RUNS_MODULE = re.compile(r"(?:node|tsx|ts-node|bun(?: run)?) (?!-)([\w.-]+/[\w./-]*)(?: |$)")


def find_script_path(command: Command) -> str:
    """Return the script in Python, JavaScript or TypeScript that a command runs without loading other code, or ""."""
    match = _RUNS_SCRIPT.match(" ".join(command.words[:8]))
    return match[1] if match else ""


def resolve_entry_point(command: Command, context: JobContext) -> Command:
    """Return a command of Node.js, Bun or tsx with the file that a folder or a path without a suffix stands for."""
    match = _RUNS_MODULE.match(" ".join(command.words[:4]))
    if match is None or match[1] not in command.words or find_script_path(command):
        return command
    paths = (match[1].rstrip("/") + stem + suffix for stem in ("", "/index") for suffix in (".ts", ".js"))
    path = next((each for each in paths if context.workspace.path(context.resolve_path(each))), match[1])
    return replace(command, words=[path if word == match[1] else word for word in command.words])


class Interpreter(Struct, frozen=True):
    """The functions that record the commands of a script."""

    interpret: Callable[[Command], None]
    record_row: Callable[[Command, Match, DeclaredStep], None]
    """Records the row that a user wrote for a script or task."""
    add_unread: Callable[[Command], None]
    """Records the commands in `Command.unread` as unknown."""


def interpret_commands(
    commands: Sequence[Command], context: JobContext, interpreter: Interpreter, shell: TaskShell | None = None
) -> None:
    """Record each command of one shell or task runner, in the folder in which it runs. A task runner comes after its
    commands. `shell`: the shell that has started them."""
    current, index = context.actions.current, 0
    while index < len(commands):
        command = commands[index]
        if command.shell is not shell and command.shell is not None:
            shell, current["folder"] = command.shell, command.shell.folder
        checks, count = context.actions.checks, len(context.actions.checks)
        previous = commands[max(index - 2, 0) : index]
        index += 1 + command.started_count
        if command.is_expanded:
            _interpret_call(command, commands[index - command.started_count : index], context, interpreter)
        else:
            interpreter.interpret(command)
        if checks[count:] and previous and _only_requires_input(previous, command, context):
            checks[count:] = [
                replace(each, blocks=True, why="") if each.why == SOMETIMES else each for each in checks[count:]
            ]
    for command in commands:  # the summary of a script does not apply to other commands in its line
        clues = context.actions.clues.get(command.at)
        if clues and clues.waits is not None and (clues.waits or find_script_path(command)):
            is_alone = sum(effect.at == command.at for effect in context.actions.unknown_effects) <= 1
            clues.waits = clues.waits if is_alone else None


def _interpret_call(call: Command, started: Sequence[Command], context: JobContext, interpreter: Interpreter) -> None:
    """Record the commands of a script or task runner, and then the row that a user wrote for it."""

    def read(inner: Interpreter) -> None:
        inner.add_unread(call)
        if call.is_script:
            interpret_commands(started, context, inner, call.shell)
        else:
            _interpret_runner(call, started, context, inner)

    def interpret(command: Command) -> None:
        interpreter.interpret(command)
        if command.at != call.at:
            step.note_position(command)

    if (match := find_match(call, context)) is None:
        read(interpreter)
        return
    with DeclaredStep(match.name, match.location, context) as step:
        read(replace(interpreter, interpret=interpret))
    interpreter.record_row(call, match, step)


def _only_requires_input(previous: Sequence[Command], command: Command, context: JobContext) -> bool:
    """Return whether the only condition of a command is that a folder in its arguments exists, and it does."""
    *earlier, test = previous
    if not all(each.aborts for each in earlier):  # they can belong to the condition
        return False
    match test.words:
        case ["[" | "[[" | "test", "-d", path, *end] if len(end) <= 1 and path in command.words:
            is_only = len(command.guards) == 1 and not (
                test.conditional or command.is_expanded or command in test.on_failure
            )
            return is_only and context.workspace.path(context.resolve_path(path)) is not None
    return False


def _has_deployment_key(context: JobContext) -> bool:
    """Return whether a variable of the step contains a secret that may deploy."""
    return any(
        is_for_infrastructure(name) or (may_deploy_with(name) and is_confidential(name) and is_confidential(variable))
        for variable, values in context.variables.items()
        for name in context.secrets_in(" ".join(values))
    )


def _may_deliver(command: str) -> bool:
    """Return whether the words of a command suggest that something leaves the job. `release` is also a build mode."""
    return mentions(command, "deployment", "publication", "push", "upload")


def _interpret_runner(
    runner: Command, started: Sequence[Command], context: JobContext, interpreter: Interpreter
) -> None:
    actions, folder = context.actions, context.actions.current.get("folder", "")
    earlier, actions.unknown_effects = actions.unknown_effects, []
    first, earlier_formatters = len(actions.checks), actions.formatter_runs
    interpret_commands(started, context, interpreter)
    actions.current["folder"] = folder
    unknown, actions.unknown_effects = actions.unknown_effects, []
    if _INSTALLS.fullmatch(" ".join(runner.words[:2])):  # its hooks set up tools, like those of the dependencies
        unknown = [
            effect
            for effect in unknown
            if _may_deliver(effect.command) or (_has_deployment_key(context) and not _SETS_UP.search(effect.command))
        ]
    places, count = {command.at for command in started}, len(actions.checks)
    own_checks = [check for check in actions.checks if check.at in places]
    working = [command for command in started if command.name not in _IDLE and not command.is_script]
    if not working:
        runner = replace(runner, fails=False, why=f"`{context.outline(clip(' '.join(runner.words)))}` checks nothing")
    elif runner.fails and not any(command.fails or command.stops for command in working):
        runner = replace(runner, fails=False, why=working[-1].why)
    elif own_checks and not unknown and not any(check.blocks or check.why == SOMETIMES for check in own_checks):
        runner = replace(runner, fails=False, why=own_checks[0].why)
    actions.is_migration_task = any(touch.verb == "migrate" and touch.at in places for touch in actions.touches)
    interpreter.interpret(replace(runner, is_expanded=not unknown))
    actions.is_migration_task = False
    named = actions.checks[count:]
    programs = sum(not command.is_expanded for command in working)
    formatters = actions.formatter_runs - earlier_formatters
    kinds = [check.of for check in actions.checks[first:count]] + ["lint"] * formatters
    if programs and not unknown and kinds == ["lint"] * programs:
        named = [check for check in named if check.of != "tests"]
    may_check = any(command.fails and command.at == effect.at for command in working for effect in unknown)
    needed = [check for check in named if _is_needed(check, own_checks, may_check=may_check)]
    is_formatting = _only_formats(runner, working)
    actions.formatter_runs += is_formatting  # a later test of the changed files is a check
    if (is_formatting or (formatters and not may_check)) and all(check.of != "lint" for check in own_checks):
        needed = [check for check in needed if check.of != "lint"]  # the name refers to the formatter
    actions.checks[count:] = needed
    if named and not _may_deliver(" ".join(runner.words)):  # the unknown commands are tools for this check
        unknown = [effect for effect in unknown if effect.runs or _may_deliver(effect.command)]
    effect_places = {effect.at for effect in unknown} | {touch.at for touch in actions.touches}
    for at in places & effect_places:  # `deploy:staging` names their target
        actions.clues.setdefault(at, Clues()).titles.append(remove_marks(" ".join(runner.words[1:])))
    if len(unknown) == 1 and actions.clues.get(unknown[0].at, Clues()).waits is not None:
        actions.unknown_effects = []  # the script that was read stands for the task
    task, separator, arguments = " ".join(runner.words).partition(" -- ")
    if separator and not _may_deliver(task) and any(effect.command.endswith(arguments) for effect in unknown):
        actions.unknown_effects = []  # the command that gets the arguments stands for the task
    if unknown and "deploy" in unknown[-1].command.split()[1:]:  # so does its last command, as in `TOOL deploy`
        actions.unknown_effects = []
    effects = dict.fromkeys([*earlier, *filter(may_deploy, actions.unknown_effects), *unknown])
    actions.unknown_effects = list(effects)[:100]


def _only_formats(runner: Command, started: Sequence[Command]) -> bool:
    """Return whether a task such as `format` has no sign of a checking mode. Its name alone then proves no linter."""
    words = (word for command in (runner, *started) for word in command.words)
    return any(map(_FORMATTING_TASK.fullmatch, runner.words[1:])) and not any(map(_CHECKING.search, words))


def _is_needed(named: Check, own_checks: Sequence[Check], *, may_check: bool) -> bool:
    """Return whether the check that the name of a task suggests adds something to those of its commands. `may_check`:
    whether an unknown command can fail the task."""
    same = [check for check in own_checks if check.of == named.of]
    if any(check.blocks for check in same):
        return False
    return not same or any(check.why == SOMETIMES for check in same) or (may_check and named.of == "lint")
