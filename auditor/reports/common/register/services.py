"""Statements about the declared processes and the other systems of a register."""

from collections.abc import Iterator, Sequence

from msgspec import UNSET

from auditor.analysis.scope.services import describe_assumption
from auditor.model.facts.services import OtherSystem
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.register import Register, RegisterService
from auditor.reports.common.words import sentences
from auditor.words import inflect, join_words, plural, shorten_list

OTHER_SYSTEMS = "Other systems"
MAX_NAMES = 4
"""Maximum number of repositories that one statement names."""


def facts(register: Register) -> Iterator[tuple[str, str]]:
    """Yield the statements for the beginning of the register, each with its label."""
    services = register.services or []
    if processes := sentences([*describe_processes(services), *describe_switches(register)]):
        yield "Process", processes
    if systems := group_by([service for service in services if service.entry], _describe_system):
        yield OTHER_SYSTEMS, " ".join(f"{text.removesuffix('.')} ({_name(group)})." for text, group in systems.items())
    if omitted := [service for service in services if service.omitted_changes is not UNSET]:
        count = sum(service.omitted_changes or 0 for service in omitted)
        declared = f"auditor.yaml declares `production: false` for {join_words([each.repository for each in omitted])}."
        yield "Not production", f"{declared} {plural(count, 'change')} there {inflect(count, 'is', 'are')} not tested."


def describe_processes(services: Sequence[RegisterService]) -> Iterator[str]:
    """Yield each declared process with its repositories and its date."""
    declared = [service for service in services if service.process]
    for (process, since), group in group_by(declared, lambda service: (service.process, service.since)).items():
        when = f"first recorded on {since}" if since else "declared after the last reading"
        yield f"`{process}` for {_name(group)}, {when}"


def describe_switches(register: Register) -> Iterator[str]:
    """Yield how the changes from before the current declarations are tested, as sentences."""
    services = register.services or []
    if count := sum(service.earlier_changes for service in services):
        yield (
            f"{plural(count, 'change')} from before the declaration of `reviewed` {inflect(count, 'has', 'have')} no "
            f"recorded approval of the deployment, and {inflect(count, 'is', 'are')} tested as `reviewed` too."
        )
    by_process = group_by(services, lambda service: "gated" if service.process == "reviewed" else "reviewed")
    for process, group in by_process.items():
        if count := sum(service.other_changes for service in group):
            verb = inflect(count, "is", "are")
            yield f"{plural(count, 'change')} {verb} tested as `{process}`, which was declared at the merge."


def _describe_system(service: RegisterService) -> str:
    entry = service.entry
    assert entry
    system = OtherSystem(
        name=entry.deployed_by, basis="declared", branch=entry.branch, tags=entry.tag_patterns, at=At(source="")
    )
    limit = ""
    if not service.has_records:
        limit = f"GitHub has no records of the deployments by {system.name}, so test F does not cover them."
    elif service.process != "reviewed":
        limit = (
            f"Test F does not cover approvals in {system.name}. If the review of the pull request is the approval, set "
            "`process: reviewed`."
        )
    return sentences([limit, f"Assumed: {describe_assumption(system)}"])


def _name(services: Sequence[RegisterService]) -> str:
    return shorten_list([service.repository for service in services], MAX_NAMES)
