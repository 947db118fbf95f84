"""Find the changes of the register that `auditor waive` names."""

import difflib
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.change_waivers import CHANGE_CONTROLS
from auditor.api.runtime import Runtime
from auditor.errors import UsageError
from auditor.model.configuration import REGISTER, WaiverSpec
from auditor.model.register import Register, Row
from auditor.model.report import Report, Result
from auditor.reports.common.words import one_line
lazy from auditor.api.register.changes import read_changes


class Event(NamedTuple):
    """A row of the register with a deviation."""

    row: Row
    waiver: WaiverSpec
    """The waiver for its failed tests, without an approval."""

    def list_findings(self, report: Report) -> list[Result]:
        """Return the findings of an audit about the same missing review or bypass."""
        row = self.row
        subject = row.id if row.is_deployment else f"{row.repository}@{row.branch}/{row.commit[:12]}"
        failed = (each for each in report.results if each.status == "fail" and each.subject == subject)
        return [each for each in failed if each.control in CHANGE_CONTROLS or row.is_deployment]

    def describe(self, findings: Sequence[Result]) -> list[str]:
        """Return the lines that name the change and what is accepted."""
        row = self.row
        details = dict.fromkeys(row.tests[name].detail for name in row.tests if name in (self.waiver.items or ()))
        lines = [*details, *dict.fromkeys(f"{each.control}  {each.subject}" for each in findings)]
        heading = f"Change {row.id} of {row.merged_at[:10]}" + (f": {row.title}" if row.title else "")
        return [one_line(heading), *(f"  {one_line(line)}" for line in lines)]


def find_events(
    folder: Path | None, names: Sequence[str], runtime: Runtime, store: str | None, *, only_stored: bool
) -> list[Event]:
    """Return the rows with these IDs. Without `only_stored`, first read what the store lacks. Raises UsageError and
    StoreError."""
    if not names:
        return []
    register = read_changes(runtime, store, folder=folder, only_stored=only_stored)
    rows = {row.id: row for name in names for row in [_find_row(register, name)]}
    return [_create_event(row) for row in rows.values()]


def _find_row(register: Register, name: str) -> Row:
    """Return the row with this ID. The owner of its repository can be omitted."""
    rows = [row for row in register.rows if name.lower() in {row.id.lower(), row.id.lower().partition("/")[2]}]
    if len(rows) == 1:
        return rows[0]
    failed = [row.id for row in rows or register.rows if row.status == "fail"]
    closest = "".join(f"Did you mean `{one_line(it)}`? " for it in difflib.get_close_matches(name, failed, n=1))
    found = "several changes" if rows else "no change"
    raise UsageError(
        f"The register has {found} `{one_line(name)}` from {register.start} to {register.end}.",
        f"{closest}To list the changes, run `auditor changes`. For earlier ones, add --since.",
    )


def _create_event(row: Row) -> Event:
    if all(test.status != "fail" for test in row.tests.values()):
        is_waived = any(test.status == "waived" for test in row.tests.values())
        raise UsageError(
            f"{one_line(row.id)} {'is already waived' if is_waived else 'has failed no test'}, so no waiver was added.",
            "To list the deviations, run `auditor changes`.",
        )
    tests = [str(name) for name, test in row.tests.items() if test.status in {"fail", "waived"}]
    return Event(row, WaiverSpec(control=REGISTER, subject=row.id, items=tests))
