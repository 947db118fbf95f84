"""Add the months of the register of changes to a history or a report."""

from msgspec.structs import replace

from auditor.model.history import History, Past, RegisterMonth
from auditor.model.register import RegisterSettings
from auditor.model.report import Report
from auditor.reports.common.register.months import count_months
from auditor.runs.register import build_register, load_readings
from auditor.runs.register.imports import select_own
from auditor.runs.register.waiver_people import with_valid_people
from auditor.runs.store import Store


def load_months(store: Store, settings: RegisterSettings, until: str, since: str = "") -> list[RegisterMonth]:
    """Return the months of the register as it was known at the time `until`, from the date `since` on. Empty if there
    was no register. Raises StoreError."""
    readings = [reading for reading in load_readings(store) if reading.read_at <= until]
    if not select_own(readings):
        return []
    first = min((span.start[:10] for reading in readings for span in reading.spans), default="")
    settings = with_valid_people(settings, store)
    register = build_register(readings, settings, organization=store.organization, start=max(first, since), end="")
    return count_months(register)


def history_without_runs(organization: str, months: list[RegisterMonth], today: str) -> History:
    """Return the history of a store that contains only a register."""
    first = f"{months[0].month}-01"
    return History(
        organization=organization, first=first, last=today, runs=0, latest=None, controls={}, register=months
    )


def add_to_report(report: Report, store: Store, settings: RegisterSettings) -> Report:
    """Return the report with the months of the register, if the store has one. Raises StoreError."""
    months = load_months(store, settings, report.as_of)
    if not months:
        return report
    past = report.history or Past(first=report.as_of[:10], runs=1, controls={})
    return replace(report, history=replace(past, register=months))
