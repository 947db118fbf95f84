"""Determine how a script on a server tests the version that it has started."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.production.purposes import names_deployment
from auditor.analysis.steps import messages, smoke_targets
from auditor.analysis.steps.commands import nested, smoke_tests
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily

_STARTS_NOTHING = compile_lazily(
    r"(?:\[\[?|\(\(|:|break|cat|cd|continue|curl|date|echo|expr|false|grep|head|journalctl|jq|let|ls|printf|seq|sleep|tail"
    r"|test|true|wget|(?:docker|podman|docker[ -]compose|pm2|systemctl)(?: -f \S+){0,4} (?:is-active|logs|ps|status)"
    r"|docker (?:inspect|(?:image|system) prune))(?: |$)"
)
_OTHER_SCRIPT = compile_lazily(
    r"(?i)(?!.*[_-](?:and|no|skip|with|without)[_-])(?:(?:before|pre|prepare)[_-]?deploy|.*(?:backup|cleanup|notify))"
)
"""Scripts that only accompany a deployment."""


def starts_nothing(command: Command) -> bool:
    """Return whether a command cannot start or restore a version of the application."""
    return _STARTS_NOTHING.match(" ".join(command.words[:12])) is not None


def list_requests(commands: list[Command]) -> list[Command]:
    """Return the requests that can test a service, also from a container."""
    requests = []
    for command in commands:
        request = nested.container_command(command) or command
        if request.name not in HTTP_CLIENTS or messages.is_message(request.words):
            continue
        if not (smoke_tests.sends_data(request) or smoke_tests.is_download(request)):
            requests += [] if smoke_targets.is_third_party(request.words) else [request]
    return requests


def proves_health(request: Command) -> bool:
    """Return whether the job fails unless the service responds without an error."""
    if request.is_output_tested:
        return not request.is_test_conditional
    return request.fails and not request.conditional and not smoke_tests.ignores_errors(request.words)


def record_requests(commands: list[Command], end: int, context: JobContext) -> None:
    """Record the requests of a script as smoke tests. `end`: the position after its deployment, 0 if this is unknown."""
    handlers = {handler for request in list_requests(commands) for handler in request.on_failure}
    changes = [number for number, command in enumerate(commands, 1) if not starts_nothing(command)]
    changes = [number for number in changes if not list_requests([commands[number - 1]])]
    first = end or min(changes, default=0)
    last = end or max((number for number in changes if commands[number - 1] not in handlers), default=0)
    for request in list_requests(commands[first:last]):
        smoke_tests.mark_remote_script(request, context)
    is_unread = any(command.name == nested.UNREAD or command.name.endswith(".sh") for command in commands[last:])
    for request in list_requests(commands[last:]):
        is_clear = request.is_output_tested or request.fails or not (request.nested or request.is_polled)
        if is_unread or not is_clear or request.conditional or not all(map(starts_nothing, request.on_failure)):
            smoke_tests.mark_remote_script(request, context)
            continue
        host = smoke_targets.requested_host(request.words)
        smoke_tests.record_request(request, context, "" if smoke_targets.is_own_host(host) else host, can_wait=not end)


def record_unread_script(commands: list[Command], context: JobContext) -> None:
    """Record a script for deployments or tests that exists only on the server. It may test and roll back."""
    for command in reversed(commands):
        paths = command.words[: 2 if command.name == nested.UNREAD else 1]
        name = next((str(path).rpartition("/")[2] for path in paths if nested.names_script(path)), "")
        is_deployment = names_deployment(name) and not _OTHER_SCRIPT.match(name)
        if name and (is_deployment or smoke_tests.names_service_test(command, context)):
            smoke_tests.record_probe(command, context, name, can_wait=False, is_possible=True)
            context.actions.probes[-1] = replace(context.actions.probes[-1], rolls_back=True)
            return
