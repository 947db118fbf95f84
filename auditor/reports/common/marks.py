"""The marks of the five prerequisites, which all formats show."""

from __future__ import annotations

from typing import Literal, NamedTuple

from auditor.model.control import Status
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import assumptions
from auditor.reports.common.words import KNOWN, SIGNS

TITLE = "Safe releases"
POSTPONED = "postponed in auditor.yaml"
_NAMES = {"1": "signatures", "2": "digests", "3": "migrations", "4": "rollouts", "5": "SBOM"}

State = Status | Literal["minor"]
"""`fail`: an enforced finding is critical or high. `minor`: there are other findings."""


class Mark(NamedTuple):
    """The state of a prerequisite."""

    name: str
    state: State
    is_postponed: bool
    """Whether all its controls are only advice."""
    is_assumed: bool
    """Whether it passes only for jobs that are assumed to deploy production."""

    @property
    def sign(self) -> str:
        """Return the sign of the state."""
        return "!" if self.state == "minor" else SIGNS[self.state]

    @property
    def tone(self) -> Status:
        """Return the status whose color the sign has."""
        return "unknown" if self.state == "minor" else self.state

    @property
    def note(self) -> str:
        """Return the text after the name, such as ` (postponed)`."""
        return " (postponed)" if self.is_postponed else " (assumed job)" * self.is_assumed


def list_marks(report: Report) -> dict[str, Mark]:
    """Return the mark of each prerequisite by its number. An error is marked as unknown."""
    members = group_by(report.controls.values(), lambda control: str(control.prerequisite))
    failed = {result.control for result in report.results if result.status == "fail" and result.enforced}
    controls = (report.controls[name] for name in failed)
    severe = {str(control.prerequisite) for control in controls if control.severity in ("critical", "high")}
    return {
        number: Mark(
            name=name,
            state="fail" if number in severe else _find_state(report, number),
            is_postponed=number in members and not any(control.enforced for control in members[number]),
            is_assumed=assumptions.rests_on_assumed_jobs(report, number),
        )
        for number, name in _NAMES.items()
    }


def _find_state(report: Report, number: str) -> State:
    """Return the state of a prerequisite that has no severe finding."""
    summary = report.prerequisites.get(number)
    if summary is None:
        return "not_applicable"
    if summary.counts.get("fail"):
        return "minor"
    if summary.status == "error":
        return "unknown"
    return KNOWN if summary.counts.get(KNOWN) else summary.status or "not_applicable"
