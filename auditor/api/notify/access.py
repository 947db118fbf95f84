"""Find the people who can change a service alone since this run."""

from collections import defaultdict
from collections.abc import Iterator

from auditor.api.notify.summary import AuditEvent
from auditor.api.store.runs import Runs
from auditor.errors import StoreError
from auditor.model.access import AccessRecord
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Report
from auditor.words import plural, shorten_list
lazy from auditor.runs.access.reading import read_timeline, select_runs

EARLIER_RUNS = 30
"""Number of earlier runs that are read if the previous run lacks evidence."""


def find_access_events(runs: Runs, report: Report, number: int) -> Iterator[AuditEvent]:
    """Yield an event for each set of services that further people can change alone. `number`: that of this run."""
    try:
        services = _find_newly_alone(runs, report, number)
    except StoreError as error:
        runs.runtime.warn(f"The notification does not include changes of access: {error}", error.hint)
        return
    people = defaultdict(list)
    for name, own in sorted(services.items()):
        people[tuple(sorted(own))].append(name)
    for names, same in people.items():
        who, what = (shorten_list([f"`{name}`" for name in texts], 3) for texts in (same, names))
        yield AuditEvent(
            "new access",
            f"{plural(len(services), 'more account')} can change production alone",
            f"{who} can now change {what} without another person",
            f"To see the settings, run `auditor access {names[0]} --report {number}`.",
        )


def _find_newly_alone(runs: Runs, report: Report, number: int) -> dict[str, set[str]]:
    """Return the services for the name of each person or account. Raises StoreError."""
    control, record = report.controls.get(PEOPLE_CONTROL), report.access
    if runs.last is None or record is None or control is None or not control.enforced:
        return {}
    if not any(service.alone for service in record.services.values()):
        return {}
    before = runs.store.report_without_results(runs.last).access or AccessRecord()
    if _list_alone(before) == _list_alone(record):
        return {}
    count = EARLIER_RUNS if _lacks_evidence(before, record) else 1
    earlier = select_runs(runs.store.runs()[: number - 1], "", report.as_of)[-count:]
    if not earlier or earlier[-1].number != number - 1:
        return {}  # one of the two runs was added for an earlier date
    timeline = read_timeline(runs.store, earlier, runs.settings.renamed)
    timeline.add(number, report)
    return timeline.find_newly_alone()


def _lacks_evidence(before: AccessRecord, now: AccessRecord) -> bool:
    """Return whether the previous run has no services, or could not read a list that this run has read."""
    services = before.services.keys() & now.services.keys()
    return not services or any({*before.services[name].unread} - {*now.services[name].unread} for name in services)


def _list_alone(record: AccessRecord) -> tuple[dict[str, str], dict[str, int]]:
    """Return the group of each service, and the numeric IDs, which change if another person takes a login."""
    groups = {name: service.alone for name, service in record.services.items()}
    return groups, {name: account.number for name, account in record.accounts.items()}
