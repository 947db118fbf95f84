"""Determine how a script on a server tests the version that it has started."""

from __future__ import annotations

from msgspec.structs import replace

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


def starts_nothing(command: Command) -> bool:
    """Return whether a command cannot start or restore a version of the application."""
    return _STARTS_NOTHING.match(" ".join(command.words[:12])) is not None


def list_requests(commands: list[Command]) -> list[Command]:
    """Return the requests that can test a service, also from a container."""
    requests = []
    for index, command in enumerate(commands):
        request = nested.container_command(command) or command
        if request.name not in HTTP_CLIENTS or messages.is_message(request.words):
            continue
        if not smoke_tests.sends_data(request) and not smoke_tests.is_download(request):
            test = _find_test(request, commands[index + 1 : index + 20])
            requests.append(request if test is None else replace(test, words=request.words, is_output_tested=True))
    return requests


def _find_test(request: Command, later: list[Command]) -> Command | None:
    """Return the command that fails the job unless the response has an expected content. The evaluation shows the output
    of `$(REQUEST || true)` as that of `true`."""
    outputs, trues = {request.output}, [command for command in later if command.name == "true" and command.nested]
    for command in later:
        if command in trues:
            outputs = {command.output} if command is later[0] else outputs - {command.output}
        is_inverted = any(word.startswith("-") and "v" in word for word in command.words)
        if command.name == "grep" and command.fails and command.stdin in outputs - {""} and not is_inverted:
            return command
    return None


def proves_health(request: Command) -> bool:
    """Return whether the job fails unless the server itself responds without an error."""
    is_own = smoke_targets.is_own_host(smoke_targets.requested_host(request.words))
    fails = request.is_output_tested or (request.fails and not smoke_tests.ignores_errors(request.words))
    return is_own and fails and not (request.conditional or request.is_test_conditional)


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
        why = smoke_tests.NO_FAIL if smoke_tests.ignores_errors(request.words) and not request.nested else ""
        host = smoke_targets.requested_host(request.words)
        smoke_tests.record_probe(request, context, request.name, why, "" if smoke_targets.is_own_host(host) else host)
