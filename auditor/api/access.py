"""List who can change production."""

from msgspec.structs import replace

from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.projects import load_project
from auditor.api.runtime import Runtime
from auditor.errors import UsageError
from auditor.model.access import AccessList, AccessRecord
from auditor.model.report import Report
from auditor.readers.text.decode import did_you_mean
from auditor.reports import access as formats
from auditor.reports import check_format
from auditor.reports.access import listing
from auditor.words import clip, join_quoted
lazy from auditor.reports.access.pseudonyms import replace_names


def audit_for_access(runtime: Runtime) -> Report:
    """Return the report of a new audit of the current folder. It is neither saved nor sent. Raises AuditorError."""
    project = load_project(None, runtime)
    return run_policies(collect_project(project, runtime), project.library, runtime)


def list_access(report: Report, name: str = "", *, pseudonyms: bool = False) -> AccessList:
    """Return who can change production according to a report, like `auditor access`.

    `name`: the only person, account or service to list. `pseudonyms`: replace the names of people. Raises UsageError
    if the name is ambiguous, or if it matches nothing.
    """
    access = select_access(report, name)
    return finish_access(report, access, pseudonyms=pseudonyms)


def select_access(report: Report, name: str) -> AccessList:
    """Return the list for everyone, or for a name. A name that is no service is taken as a person. Raises UsageError if
    it is ambiguous."""
    if not name:
        return listing.list_access(report)
    record, wanted = report.access or AccessRecord(), name.lower()
    known = sorted({*record.services, *report.services})
    if exact := [service for service in known if service.lower() == wanted]:
        return listing.list_access(report, service=name if name in exact else exact[0])
    services = [service for service in known if service.lower().endswith(f"/{wanted}")]
    accounts = [(*holder.accounts, *holder.holds)[0] for holder in listing.find_holders(record, name)]
    if services and len(services) + len(accounts) > 1:
        raise UsageError(f"`{clip(name)}` is ambiguous.", f"Use one of {join_quoted([*services, *accounts][:10])}.")
    return listing.list_access(report, service=services[0]) if services else listing.list_access(report, person=name)


def finish_access(report: Report, access: AccessList, *, pseudonyms: bool) -> AccessList:
    """Return the list as it is written. Raises UsageError if it is for a person who has no entry and no change, so that
    a misspelled name does not look like a person without access."""
    record = report.access or AccessRecord()
    if access.person and record.services and not (access.entries or access.changes):
        names = [*(holder.name for holder in listing.list_holders(record)), *record.services]
        limit = " The list is incomplete, so this does not prove that the person has no access."
        raise UsageError(
            f"The list has no person, account or service `{clip(access.person)}`.{limit * bool(access.incomplete)}",
            did_you_mean(access.person, [] if pseudonyms else names)
            or "To list all names, run the command without this name.",
        )
    if access.entries and report.scope.has_leavers is not True:
        access = replace(access, lists_leavers=False)
    if not pseudonyms:
        return listing.add_questions(access, report)
    return replace_names(access, report)


def render_access(access: AccessList, format: str) -> bytes:  # noqa: A002 - the name of the option
    """Return the bytes that `auditor access --format FORMAT=FILE` writes. Raises UsageError for an unknown format."""
    check_format(format, formats.FORMATS, format)
    return formats.render(access, format)
