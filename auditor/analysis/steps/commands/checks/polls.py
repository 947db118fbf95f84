"""Recognize loops that read the state of a deployment, and fail the job unless the deployment has succeeded."""

import re
from itertools import pairwise, takewhile

from msgspec.structs import replace

from auditor.analysis.steps.commands import triggers
from auditor.analysis.steps.commands.checks import smoke_tests
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.vocabulary.purposes import mentions
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.shell.tested_output import SUCCESS

_COMPARISONS = frozenset({"!=", "-eq", "-ne", "=", "=="})
_COUNTS_DEPLOYMENTS = re.compile(r"length\(services\[0\]\.deployments\)|\.deployments ?\| ?length")
_ONE = re.compile("1")
_SELECTION = re.compile(r"select\([^()]*\)")
_LENIENT_FILTER = re.compile(r"\b(?:any|if|not|or|select)\b")
_FILTER_VALUE = re.compile(r'== ?"([^"]*)"')
_OTHER_WORK = re.compile(
    r"(?i)\b(?:(?:backup|build|certificate|change-set|check|domain|env(?= )|execution|image|invalidation"
    r"|(?<!get-)job|migration|pipeline|scan|snapshot|task|test|upload|workflow)s?|runs)\b"
)
_HOST = re.compile(r"https?://[^/ ]*")
_READS = re.compile(r"\b(?:describe|get|info|inspect|list|show|status|view)\b")
_CLIENTS_WITH_SERVICES = frozenset({"aws", "az", "gcloud"})


def requires_state(read: Command, state: re.Pattern[str] = SUCCESS) -> bool:
    """Return whether a loop repeats a command, and the script succeeds only if the command prints this state. The
    default is a state that only a finished operation has, unlike `running` or `active`."""
    if not (read.is_polled and read.is_output_tested) or read.has_several_exits:
        return False
    values = {test: _list_values(test) for test in read.output_tests}
    tests = [test for test in values if any(map(state.fullmatch, values[test]))]
    for test, accepted in values.items():
        is_count = all(test.words[:2] != other.words[:2] for other in tests)  # it reads another part of the output
        if not all(state.fullmatch(each) or (is_count and (each.isdigit() or each[:1] == "$")) for each in accepted):
            return False
    return any(_always_follows(test, read) for test in tests)


def _list_values(test: Command) -> list[str]:
    """Return the values that a test accepts, also through a condition of `jq`. An empty one stands for any value."""
    if "=~" in test.words:  # `COMPLETE` also matches `UPDATE_ROLLBACK_COMPLETE`
        return [""]
    values = [value for operator, value in pairwise(test.words) if operator in _COMPARISONS]
    if values and values != ["true"]:
        return values
    filters = [each for each in (test.sources if values else [test]) if each.name == "jq"]
    text = _SELECTION.sub("", " ".join(filters[-1].words)) if filters else ""
    return [""] if not text or _LENIENT_FILTER.search(text) else _FILTER_VALUE.findall(text)


def _always_follows(test: Command, read: Command) -> bool:
    is_attempt = test.ends_loop or test.ends_script or test.ends_function
    return not test.conditional or (not read.conditional and (is_attempt or test.guards == read.guards))


def _name_resource(read: Command) -> str:
    """Return the subcommands of a client, or the addresses of a request."""
    if read.name in HTTP_CLIENTS:
        return " ".join(triggers.list_urls(read))
    return " ".join(takewhile(lambda word: not word.startswith("-"), read.words[1:4]))


def awaits_success(read: Command) -> bool:
    """Return whether a loop requires the success of an operation that can be a deployment."""
    if not read.is_polled or _OTHER_WORK.search(_name_resource(read)):
        return False
    text = " ".join(word for each in (read, *read.output_tests) for word in each.words)
    is_counted = read.words[1:3] == ["ecs", "describe-services"] and _COUNTS_DEPLOYMENTS.search(text)
    return requires_state(read) or bool(is_counted and requires_state(read, _ONE))  # as `wait services-stable` does


def awaits_cloud_deployment(read: Command, context: JobContext) -> bool:
    """Return whether a loop with a cloud client waits for a service that the run has changed."""
    if not (awaits_success(read) and _READS.search(" ".join(read.words[1:6]))):
        return False
    if read.name not in _CLIENTS_WITH_SERVICES:
        return True
    service, jobs = read.words[1], [context.actions]
    deployments = [touch for touch in context.actions.touches if touch.verb == "deploy"]
    jobs += [] if deployments else context.earlier_jobs.values()
    name = "codedeploy" if service == "deploy" else service
    return any(f"{read.name} {service}" in job.changed_services for job in jobs) or any(
        name in (touch.program or touch.tool) for touch in deployments
    )


def record_poll(read: Command, context: JobContext) -> bool:
    """Record a request or unknown program that waits for an earlier change with the same client or secret. Return False
    for other commands."""
    if not awaits_success(read):
        return False
    actions, resource = context.actions, _name_resource(read)
    secrets = context.secrets_in(" ".join(read.words))
    if read.name in HTTP_CLIENTS:
        is_read = bool(secrets and mentions(resource, "deployment", "release")) and not smoke_tests.sends_data(read)
    else:
        is_read = resource == "status" or bool(_READS.search(resource) and mentions(resource, "deployment", "release"))
    if not is_read or names_other_environment(_HOST.sub("", resource)):
        return False
    changes = [(each.tool, each.at) for each in actions.touches if each.verb in {"change", "deploy"}]
    changes += [(each.command.partition(" ")[0], each.at) for each in actions.unknown_effects]
    client = None if read.name in HTTP_CLIENTS else read.name  # requests can go to any service
    awaited = {at for tool, at in changes if tool == client or not _list_secrets(tool, at, context).isdisjoint(secrets)}
    if not awaited:
        return False
    secrets += [each.credential for each in actions.touches if each.at in awaited and each.tool in HTTP_CLIENTS]
    record_touch(context, read.at, "observe", read.name, credentials=secrets, command="poll", waits="deployment")
    return True


def _list_secrets(tool: str, at: At, context: JobContext) -> set[str]:
    """Return the secrets of the command or action at a location. A request uses only those in its arguments."""
    clues = context.actions.clues.get(at, Clues())
    return set(context.secrets_in(" ".join(clues.arguments)) if tool in HTTP_CLIENTS else clues.credentials)


def note_polling(command: Command, context: JobContext) -> None:
    """Mark it as unknown whether the earlier deployments with a client wait, because a loop reads a state with it."""
    touches = context.actions.touches
    for index, touch in enumerate(touches):
        if touch.verb == "deploy" and not touch.waits and touch.tool.partition(" ")[0] == command.name:
            touches[index] = replace(touch, waits="unknown")
