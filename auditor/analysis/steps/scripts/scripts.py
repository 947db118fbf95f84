"""Evaluate the script of a job: the effects of its commands, and the origins of the job's outputs."""

import itertools
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import chain
from operator import attrgetter

from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.steps.commands import declared_steps
from auditor.analysis.steps.commands.checks import time_limits, waiting
from auditor.analysis.steps.commands.declared_matches import Match
from auditor.analysis.steps.commands.described import record_declared
from auditor.analysis.steps.commands.interpreting import interpret as interpret_command
from auditor.analysis.steps.commands.interpreting import list_launched_words
from auditor.analysis.steps.context import UNRESOLVED, JobContext
from auditor.analysis.steps.credentials.leaked_secrets import mentions_secret, record_disclosures
from auditor.analysis.steps.effects import sboms
from auditor.analysis.steps.effects.clues import note_arguments, note_invocation
from auditor.analysis.steps.files import written_files
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.images.digest_origin import (
    ANY_OUTPUT,
    NOTHING,
    UNKNOWN,
    file_origin,
    locate_file,
    output_origin,
)
from auditor.analysis.steps.inputs.downloads import record_downloads
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.steps.scripts import origins, possible_effects, tasks, unread_scripts
from auditor.analysis.steps.scripts.origins import Origin
from auditor.model.facts.actions import Trace
from auditor.model.place import At
from auditor.readers.shell.run import run_once
from auditor.readers.shell.state import Command, Constants, Repository, Script, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable
from auditor.words import clip

_DIGEST = re.compile(r"digest|sha|image", re.IGNORECASE)
_BLOCK = re.compile(r"([\w-]+)<<(.+)")


def run_script(
    text: str,
    locate: Callable[[int], At],
    context: JobContext,
    *,
    find_script: Callable[[str], Script | None] | None = None,
    errexit: bool = True,
    pipefail: bool = False,
    constants: Constants | None = None,
    note_work: Callable[[int], None] = lambda _: None,
    may_repeat: bool = True,
) -> State:
    """Evaluate a script and add its effects to `context.actions`. If the script cannot be parsed, all actions become
    unknown.

    `locate` returns the location of a line, counted from 0. `find_script` returns a script of the repository that this
    script calls. `errexit`, `pipefail`: the shell is started with these options. Files that earlier scripts of the job
    wrote still exist. `constants`: the values that select the branches of `if` and `case`. `note_work`,
    `may_repeat`: as in `run_once`. Returns the state at the end of the script.
    """
    known_variables = dict(context.variables)
    if not (all(map(any, known_variables.values())) and known_variables.keys().isdisjoint(context.secrets)):
        known_variables = {
            name: values for name, values in known_variables.items() if any(values) and name not in context.secrets
        }

    called: dict[str, str] = {}

    def read_script(path: str) -> Script | None:
        context.actions.unreadable_script = path
        try:
            script = (find_script or context.find_script)(path)
        except Unreadable:
            if path.rpartition("/")[2] not in context.workspace.tools.names:
                raise
            script = None  # it is an unknown program, to which the description of the user can apply
        context.actions.unreadable_script = ""
        if script is not None:
            called[path] = script.text
        return script

    state = State(
        locate=locate,
        find_script=read_script,
        resolve_expression=context.resolve_expression,
        variables=known_variables,
        files=dict(context.actions.files),
        folder=context.folder if context.folder != "." else "",
        errexit=errexit,
        pipefail=pipefail,
        repository=describe_repository(context.workspace, context.find_own_path),
        constants=constants or Constants(),
    )
    state, error = run_once(text, state, needs_all_variables=True, note_work=note_work, may_repeat=may_repeat)
    context.actions.called_scripts += called.items()
    if isinstance(error, ShellError):
        failed = (f"the script {path}" for path, content in called.items() if state.in_files[-1:] == [content])
        context.actions.unreadable_reason = f"{next(failed, 'the script')} cannot be parsed: {error.reason}"
        context.actions.unreadable_at = locate(error.line)
    elif error is not None:
        context.actions.unreadable_reason, context.actions.unreadable_at = error.reason, locate(0)
    if error is not None or state.unparsed_task:
        context.actions.unparsed_hash = hash_content("\n".join([text, *called.values()]))
        _doubt_arguments(text, state, context)
    context.actions.evaluated_commands = state.steps
    context.actions.uses_response |= any(each.nested and each.name in HTTP_CLIENTS for each in state.commands)
    unknown_count = len(context.actions.unknown_effects)
    _record_script(state, context)
    if context.secrets:
        unread_scripts.doubt_missing_scripts(state, context, text, unknown_count, locate(0))
    nested_count, context.actions.evaluated_commands = context.actions.evaluated_commands - state.steps, 0
    if nested_count > 0:
        note_work(nested_count)
    return state


def describe_repository(workspace: Workspace, find_own_path: Callable[[str], str | None]) -> Repository:
    """Return the files for task runners. Those of other repositories are not read."""

    def read_file(name: str) -> Script | None:
        path = find_own_path(name)
        return None if path is None else workspace.task_file(path)

    def list_folders(name: str) -> list[str] | None:
        path = find_own_path(name)
        return None if path is None else workspace.list_folders(path)

    return Repository(read_file, list_folders, list_launched_words, workspace.memo, workspace.tools.names)


def _interpret_commands(state: State, context: JobContext) -> None:
    """Record the effects of all commands."""
    added: dict[Command, Mapping[str, Sequence[int]]] = {}
    actions = context.actions
    earlier = chain(actions.touches, chain.from_iterable(map(attrgetter("touches"), context.earlier_jobs.values())))
    has_deployed = any(
        each.verb == "deploy" and (not context.environment or each.environment in {"", context.environment})
        for each in earlier
    )
    shared = set[object]() if has_deployed else None  # the guards of all deployments that still need a wait
    is_awaited = False

    def interpret(
        command: Command, record: Callable[[Command, JobContext], None] = written_files.interpret_with_files
    ) -> None:
        nonlocal shared, is_awaited
        if not command.writes and command.name in {"echo", "printf"}:  # most commands of long scripts
            added[command] = possible_effects.NO_EFFECTS
            return
        counts = possible_effects.count_effects(actions)
        if shared and not is_awaited and command.name in {"break", "continue"}:
            shared = set()
        first, is_certain = len(actions.touches), shared and waiting.shares_condition(command, shared)
        work, unknown = time_limits.count_work(actions), len(actions.unknown_effects)
        record(replace(command, conditional=False) if is_certain else command, context)
        has_effect = len(actions.touches) > first or len(actions.unknown_effects) > unknown
        note_invocation(command, context, has_effect=has_effect)
        time_limits.note_delay(command, actions, work)
        if command.follows_error and first < len(actions.touches):
            from auditor.analysis.tools.hooks.ssh.server_rollbacks import convert_trap_rollback

            convert_trap_rollback(actions, first, {each.at for each in state.commands if command in each.on_failure})
        for touch in actions.touches[first:]:
            if touch.verb == "deploy":
                shared = set(command.guards) if shared is None or is_awaited else shared.intersection(command.guards)
            is_awaited = touch.verb != "deploy" and bool(is_awaited or (is_certain and touch.waits and touch.fails))
        added[command] = possible_effects.list_added(command, counts, actions)

    def record_row(call: Command, match: Match, step: declared_steps.DeclaredStep) -> None:
        interpret(call, lambda *_: record_declared(match, step, interpret_command))

    interpreter = tasks.Interpreter(interpret, record_row, lambda call: _add_unread(call.unread, state, context))
    tasks.interpret_commands(state.commands, context, interpreter)
    possible_effects.mark_possible_effects(state.choices, added, context)
    possible_effects.mark_certain_checks(state.alternatives, actions)
    declared_steps.restore_order(context)


def _add_unread(indexes: Iterable[int], state: State, context: JobContext) -> None:
    for message, at, text, is_hidden in map(state.unread.__getitem__, indexes):
        context.add_unknown_effect(message, at, text, "hidden" if is_hidden else "")
        if (message, at) == state.unparsed_task:
            context.note_unparsed_script(message.replace(f"`{text}`", f"`{context.outline(text)}`"), at)


def _doubt_arguments(text: str, state: State, context: JobContext) -> None:
    """Record a gap if a script that was not evaluated to its end has a secret. A called file can use all variables."""
    actions = context.actions
    is_in_file = state.in_files or state.unparsed_task or actions.unreadable_script
    values = (value for name, values in context.variables.items() if is_in_file or name in text for value in values)
    reason, at = state.unparsed_task or (actions.unreadable_reason, actions.unreadable_at)
    if at and mentions_secret([text, *values], context):
        hint = (
            "Correct the called script, or do not pass secrets to it."
            if is_in_file
            else "Correct the script, or set `shell`."
        )
        context.mark_unknown(("disclosures",), reason, at, hint)


def _record_script(state: State, context: JobContext) -> None:
    """Record the effects of all commands, then the outputs of the job."""
    if state.unread:  # the others are recorded with the script or task that a user describes
        described = {index for command in state.commands for index in command.unread}
        _add_unread((index for index in range(len(state.unread)) if index not in described), state, context)
    if state.sourced_files:
        origin = next(filter(None, (file_origin(path, context, state.files) for path in state.sourced_files)), None)
        is_unknown = context.actions.storage.may_be_downloaded(locate_file(state.sourced_files[0], context))
        context.actions.sourced_origin = origin or (UNKNOWN if is_unknown else Trace(kind="other"))
    context.actions.storage.outside_folder = ""
    if context.actions.storage.scan_reports:
        from auditor.analysis.tools.hooks.scanners.scan_reports import record_searches

        record_searches(state.commands, context)
    _interpret_commands(state, context)
    if context.actions.storage.scan_reports:
        from auditor.analysis.tools.hooks.scanners.scan_reports import drop_changed_reports

        drop_changed_reports(state.commands, context)
    record_downloads(state, context)
    note_arguments(state.commands, context)
    record_disclosures(state, context)
    unknown = {remark.at for remark in context.actions.unread_code}
    context.actions.storage.ran_unknown_program = bool(state.unread or context.actions.unreadable_reason) or any(
        command.at in unknown for command in state.commands
    )
    context.actions.files = written_files.finish_script(context, state.files)
    sboms.update_written_sboms(context, state.files)
    values = read_outputs(context, context.output_file) if context.outputs else {}
    for alias, variable in context.outputs.items():
        if variable in values:
            trace = context.actions.outputs[alias] = values[variable][1]
            name_output(alias, trace, context)
        elif context.actions.unread_code and _DIGEST.search(f"{alias} {variable}"):
            # The unknown command may build the image and set this output.
            context.actions.outputs[alias] = Trace(kind="artifact", job=context.identity, text=variable)
            if not context.actions.builds:
                context.mark_unknown(
                    ("builds",),
                    f"{context.actions.unread_code[0].message}, and the job outputs {clip(variable)}",
                    context.actions.unread_code[0].at,
                    "Run the build tool directly in the pipeline.",
                )


def read_outputs(context: JobContext, path: str) -> dict[str, tuple[str, Trace]]:
    """Return the values that the last script wrote to a file as `NAME=VALUE`, with the origin of each. Of several values
    for a name, such as in both branches of an `if`, the least reliable one counts."""
    outputs = {
        name: (values[-1], origins.weakest(_value_origin(value, context, context.actions.files) for value in values))
        for name, values in read_variables(context, path).items()
    }
    files, text = context.actions.storage, context.actions.files.get(path, "")
    if files.ran_unknown_program or (files.unknown_folders and "$(cat " in text):
        outputs[ANY_OUTPUT] = ("", UNKNOWN)
    return outputs


def read_variables(context: JobContext, path: str) -> dict[str, tuple[str, ...]]:
    """Return the variables that the last script wrote to a file as `NAME=VALUE`. A variable has several values if the
    script writes it several times, such as in both branches of an `if`."""
    variables: dict[str, tuple[str, ...]] = {}
    for name, value in _parse_assignments(context.actions.files.get(path, "")):
        if not name.startswith("$"):
            variables[name] = tuple(dict.fromkeys((*variables.get(name, ()), value)))
    return variables


def has_unnamed_values(context: JobContext, path: str) -> bool:
    """Return whether the last script wrote text to a file that can set any variable, such as the output of `cat`."""
    return any(name.startswith("$") for name, _ in _parse_assignments(context.actions.files.get(path, "")))


def _parse_assignments(text: str) -> list[tuple[str, str]]:
    """Return name and value of each line `NAME=VALUE`, and of the lines between `NAME<<END` and `END`. The name starts
    with `$` if a variable or command determines it."""
    assignments, lines = [], iter(text.splitlines())
    for line in lines:
        name, equals, value = line.partition("=")
        if block := _BLOCK.fullmatch(line):
            assignments.append((block[1], "\n".join(itertools.takewhile(block[2].__ne__, lines))))
        elif equals or line.startswith("$"):
            assignments.append((name.strip().removeprefix("export "), value.strip().strip("'\"")))
    return assignments


def _value_origin(value: str, context: JobContext, files: Mapping[str, str]) -> Trace:
    """Return the origin of a value. A digest that the job compared successfully comes from the comparison."""
    if value in context.actions.compared_digests:
        return Trace(kind="check", job=context.identity, text=value.replace(UNRESOLVED, "")[:300])
    return output_origin(value, context, files) if value else NOTHING


def name_output(alias: str, trace: Trace, context: JobContext) -> None:
    """Add the name of a job output to the comparison or build whose digest it contains."""
    actions = context.actions
    if trace.kind == "check":
        for index, check in enumerate(actions.digest_checks):
            if check.honoured and not check.output:
                actions.digest_checks[index] = replace(check, output=alias)
    for index in (index for leaf in origins.leaves(trace) for index in list_builds(leaf, context)):
        if not actions.builds[index].digest_output:
            actions.builds[index] = replace(actions.builds[index], digest_output=alias)


def list_builds(origin: Trace, context: JobContext) -> list[int]:
    """Return the indexes of the builds of the job whose digest has this origin."""
    if origin.kind != "build" or origin.job != context.identity:
        return []
    image, builds = origin.image if isinstance(origin, Origin) else "", context.actions.builds
    return [index for index, build in enumerate(builds) if build.image == image] or list(range(len(builds)))


def note_missing_outputs(context: JobContext) -> None:
    """Add outputs that seem to be for a digest, but that the script never sets, to the builds of the job."""
    for alias, variable in context.outputs.items():
        if alias not in context.actions.outputs and "digest" in (alias + variable).lower():
            for index, build in enumerate(context.actions.builds):
                if not build.digest_output and not build.declared_output:
                    context.actions.builds[index] = replace(build, declared_output=alias)
