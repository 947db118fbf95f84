"""Determine how a script on a server tests the version that it has started."""

import re
from collections.abc import Container, Iterable

from msgspec.structs import replace

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.checks import smoke_targets, smoke_tests
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects import messages
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.tools.hooks.ssh import server_effects
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.analysis.vocabulary.stages import names_production, names_stage
from auditor.readers.shell.state import Command

_SLOT = re.compile(r"(?i)(?<![a-z])(?:blue|green)(?![a-z])")
_EDITORS = frozenset({"cp", "install", "ln", "mv", "sed", "tee"})
_OWN_PROGRAM = re.compile(r"(?!.*(?:bin/|artisan|gradlew|mvnw))[.~]?/(?:\S*/)?[\w-]+")
_PROGRAM_NAME = re.compile(r"(?!(?:make|nginx|reboot)$)[\w-]+")
_STATE_FILE = re.compile(
    r"(?i)\.(?:log|state)$|(?:^|/)\.?(?:\w+[_-])?(?:deployed|deployment|revision|sha|slot|state|tag)(?:\.env)?$"
)
_MAX_CHECKS = 50
_OTHER_SCRIPT = re.compile(
    r"(?i)(?!.*[_-](?:and|no|skip|with|without)[_-])(?:(?:before|pre|prepare)[_-]?deploy|.*(?:backup|cleanup|notify))"
)
"""Scripts that only accompany a deployment."""


def list_requests(commands: list[Command]) -> list[Command]:
    """Return the requests that can test a service, also from a container."""
    requests = []
    for command in commands:
        request = nested.container_command(command) or command
        if request.name not in HTTP_CLIENTS or messages.is_message(request.words):
            continue
        saves = any(path.endswith((".env", ".sh", ".yaml", ".yml")) for path in request.writes)
        is_download = smoke_tests.is_download(request) and "http_code" not in " ".join(request.words)
        if not (saves or is_download or smoke_tests.sends_data(request)):
            requests += [] if smoke_targets.is_third_party(request.words) else [request]
    return requests


def proves_health(request: Command) -> bool:
    """Return whether the job fails unless the service responds without an error."""
    if request.is_output_tested:
        return not request.is_test_conditional
    return request.fails and not request.conditional and not smoke_tests.ignores_errors(request.words)


def _is_check(command: Command) -> bool:
    return bool(list_requests([command])) or (command.is_output_tested and ".Health" in " ".join(command.words))


def list_handlers(commands: list[Command]) -> set[Command]:
    """Return the commands that run only if a test of the started version fails."""
    first = next((index for index, each in enumerate(commands) if server_effects.starts_application(each)), 0)
    handlers = set[Command]()
    for check in filter(_is_check, commands[first:]):
        handlers |= {each for each in check.on_failure if each.guards != check.guards or not _is_check(each)}
    return handlers


def ignore_shared_conditions(commands: list[Command], handlers: Container[Command]) -> None:
    """Mark conditional tests as certain if one of them follows each start of the application."""
    checks, certain = list[tuple[Command, set[object]]](), set[Command]()
    for command in reversed(commands):
        guards = command.test_guards if command.is_output_tested else command.guards if command.fails else None
        if command in handlers:
            continue
        if guards is not None and _is_check(command):
            checks.append((command, set(guards)))
        elif server_effects.starts_application(command) and not server_effects.reloads_proxy(command):
            following = {check for check, own in checks[-_MAX_CHECKS:] if own <= set(command.guards)}
            if not following:
                return
            certain |= following
    for check in certain:
        check.conditional = check.is_test_conditional = False


def find_last_change(commands: list[Command], handlers: Container[Command]) -> int:
    """Return the position after the last command that can change which version responds to the preceding test."""
    last, behind_proxy = 0, False
    for number, command in enumerate(commands, 1):
        if command in handlers:
            continue
        if _is_check(command):
            behind_proxy = command.name not in HTTP_CLIENTS or server_effects.bypasses_proxy(command)
        elif not (server_effects.keeps_version(command, behind_proxy=behind_proxy) or _only_saves_state(command)):
            last, behind_proxy = number, False
    return last


def _only_saves_state(command: Command) -> bool:
    """Return whether a command edits no files except those that describe the deployment, such as `.deployed`."""
    operands = [word for word in command.words[1:] if not word.startswith("-") or "=" in word]
    has_file = len(operands) == 2 and "." in operands[1].rpartition("/")[2]  # other targets can be folders
    if command.name == "touch":
        targets = operands
    elif command.name == "sed" or (command.name in {"cp", "mv"} and has_file):
        targets = operands[1:]
    else:
        return False
    return all(map(_STATE_FILE.search, {*targets, *command.writes} - {"/dev/null"}))


def record_requests(commands: list[Command], end: int, context: JobContext) -> None:
    """Record the requests of a script as smoke tests. `end`: the position after its deployment, 0 if this is unknown."""
    handlers = list_handlers(commands)
    own = [(number, each) for number, each in enumerate(commands, 1) if each not in handlers and not _is_check(each)]
    starts = [
        number
        for number, each in own
        if server_effects.starts_application(each) and not server_effects.reloads_proxy(each)
    ]
    last = find_last_change(commands, handlers)
    first = end or min(starts, default=last)
    if not (end or starts):  # any of the changes can be the deployment
        changes = (number for number, each in own if not server_effects.starts_nothing(each))
        for request in list_requests(commands[min(changes, default=0) : last]):
            if request.fails or request.is_output_tested or request.on_failure or _is_unclear(request):
                smoke_tests.mark_remote_script(request, context)
    is_unread = any(command.name == nested.UNREAD or command.name.endswith(".sh") for command in commands[first:])
    changed = max((index for index, each in enumerate(commands) if _may_restore(each)), default=0)
    start = max(starts, default=0)
    switch, is_saved = _find_switch(commands, start, handlers), server_effects.saves_version(commands)
    deployment = [each for _, each in own if not server_effects.starts_nothing(each)]
    # With a certain test and no possible rollback, other requests cannot change a result.
    is_decided = any(map(proves_health, list_requests(commands[first:]))) and all(
        map(server_effects.keeps_version, {*commands[first:], *handlers})
    )
    for index, command in enumerate(commands[first:], first):
        for request in list_requests([command]) if command not in handlers else ():
            is_last = index >= start
            restores = index < switch or server_effects.rolls_back(request, is_saved=is_saved, deployment=deployment)
            is_proven = is_decided or (restores and is_last and proves_health(request))
            is_decided |= is_proven and index < switch  # a broken version receives no traffic
            if not is_proven and (is_unread or _is_unclear(request)):
                if index < changed or any(map(_may_restore, nested.follow_logins([*request.on_failure], context))):
                    smoke_tests.mark_remote_script(request, context)
                    continue
                if not proves_health(request):  # the script has no rollback, whatever the request tests
                    decisive = replace(request, fails=True, conditional=False, is_test_conditional=False)
                    smoke_tests.record_probe(decisive, context, request.name, is_possible=True)
                    continue
            host, probes = smoke_targets.requested_host(request.words), context.actions.probes
            host, count = "" if smoke_targets.is_own_host(host) else host, len(probes)
            smoke_tests.record_request(request, context, host, can_wait=not end and index >= last)
            if restores and is_last:
                probes[count:] = [replace(probe, rolls_back=True) for probe in probes[count:]]


def _may_restore(command: Command) -> bool:
    """Return whether a command can be part of a rollback."""
    writes = any(not path.startswith("/dev/") for path in command.writes)
    return not _is_check(command) and (writes or not server_effects.keeps_version(command))


def _is_unclear(request: Command) -> bool:
    """Return whether the failure of a request may fail the job or restore a version in a way that is not recognized."""
    may_fail = request.precedes_failure and (request.nested or request.is_polled)
    if not (request.is_output_tested or request.fails):
        return may_fail
    others = [each for each in request.on_failure if not (server_effects.keeps_version(each) or _is_check(each))]
    only_restarts = all("restart" in each.words for each in others) and not any(
        each.writes for each in request.on_failure
    )
    return bool(others) and not only_restarts


def _find_switch(commands: list[Command], start: int, handlers: Container[Command]) -> int:
    """Return the position at which a blue-green deployment routes requests to the new version, otherwise 0. If a test
    ends the script earlier, the previous version stays in production. `start`: the position after the last start."""
    later = [(index, each) for index, each in enumerate(commands[start:], start) if each not in handlers]
    edits = (index for index, each in later if _edits_file(each))
    edit = next(edits, len(commands))
    switch = next((index for index, each in later if index > edit and server_effects.reloads_proxy(each)), 0)
    if not (start and switch):
        return 0
    before, after = [each for index, each in later if index < switch], [each for index, each in later if index > switch]
    checks = set(filter(_is_check, before))
    has_slots = any(map(server_effects.stops_service, after)) or _SLOT.search(" ".join(commands[start - 1].words))
    is_late = any(
        checks.intersection([*each.tested_commands, *each.sources]) for each in after if each.stops or each.fails
    )
    is_direct = all(each.name not in HTTP_CLIENTS or server_effects.bypasses_proxy(each) for each in checks)
    stops_all = any(each.words[-1] == "down" and not _SLOT.search(" ".join(each.words)) for each in commands[:start])
    stops_all |= not _list_slots(filter(server_effects.stops_service, commands[:start])) <= _list_slots(
        filter(server_effects.starts_application, commands[:start])
    )
    return switch if has_slots and is_direct and not (is_late or stops_all) else 0


def _edits_file(command: Command) -> bool:
    creates_folder = command.name == "install" and "-d" in command.words
    return (command.name in _EDITORS and not creates_folder) or bool(set(command.writes) - {"/dev/null"})


def _list_slots(commands: Iterable[Command]) -> set[str]:
    return {slot for command in commands for slot in _SLOT.findall(" ".join(command.words).lower())}


def _is_unknown_program(command: Command, commands: list[Command]) -> bool:
    """Return whether the only change of a script is a program of the server: one that is named like a deployment, or a
    single word or a stage with its arguments, as for a forced command."""
    commands = [each for each in commands if each is command or not each.nested]
    is_alone = all(each is command or server_effects.starts_nothing(each) for each in commands)
    is_word = len(commands) == len(command.words) == 1 and _PROGRAM_NAME.fullmatch(command.words[0]) is not None
    is_stage = "${{" in command.name or names_production(command.name) or names_stage(command.name)
    is_word = is_word or (len(commands) == 1 and is_stage)
    return is_alone and (is_word or names_deployment(command.name)) and not server_effects.only_writes_files(command)


def record_unread_script(commands: list[Command], context: JobContext, *, is_deployed: bool = True) -> None:
    """Record a script for deployments or tests that exists only on the server. It may test and roll back. Unless another
    command deploys (`is_deployed`), a script that makes the last change is the deployment, whatever its name is."""
    last = next((each for each in reversed(commands) if not server_effects.keeps_version(each)), None)
    downloads = {path.rpartition("/")[2] for each in commands if each.name in HTTP_CLIENTS for path in each.writes}
    for command in reversed(commands):
        paths = command.words[: 2 if command.name == nested.UNREAD else 1]
        name = next((str(path).rpartition("/")[2] for path in paths if nested.names_script(path)), "")
        is_last = command is last and not is_deployed
        if is_last and (_OWN_PROGRAM.fullmatch(paths[-1]) or _is_unknown_program(command, commands)):
            name = str(paths[-1]).rpartition("/")[2]
        is_deployment = (is_last or names_deployment(name) or name in downloads) and not _OTHER_SCRIPT.match(name)
        if command is last and paths == command.words and nested.STORED_SCRIPT.fullmatch(paths[-1]):
            name, is_deployment = str(paths[-1]), not _OTHER_SCRIPT.match(paths[-1])
        if name and (is_deployment or smoke_tests.names_service_test(command, context)):
            smoke_tests.record_probe(command, context, name, can_wait=False, is_possible=True)
            context.actions.probes[-1] = replace(context.actions.probes[-1], rolls_back=True)
            return
