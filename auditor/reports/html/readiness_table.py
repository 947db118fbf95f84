"""Data for the table of services in the HTML report."""

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from auditor.model.readiness import MARKS, Mark, ReadinessCell
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import questions, readiness, services, shared
from auditor.reports.common.readiness import layout as readiness_layout
from auditor.reports.common.readiness.running import Statements
from auditor.reports.html.fixes import first_sentence
from auditor.reports.html.pages import LISTED_BY_NAME, anchor
from auditor.reports.html.service_paths import ServicePaths

_HINTS = (
    "",
    "for production",
    "needed for a change",
    "signed and verified",
    "images are pinned",
    "safe, only forward",
    "in steps, with analysis",
    "and provenance",
)


class Link(NamedTuple):
    """The results of a cell that have the same control and status."""

    target: str
    status: str
    title: str
    results: int
    fix: str
    """First sentence of the fix of the first result. Empty if it has no finding."""


class ReadinessTable:
    """The rows, with their totals and the links of their cells."""

    def __init__(self, report: Report, rows: list[services.Row]) -> None:
        self._report = report
        table = readiness.readiness_of(report)
        self.statements = Statements(report)
        self.columns = list(zip(readiness_layout.HEADINGS, _HINTS, strict=True))
        self.has_prerequisites = bool(readiness.list_columns(table))
        self.columns = self.columns if self.has_prerequisites else self.columns[:3:2]
        self.lines = readiness_layout.list_lines(table, readiness_layout.count_people(rows))
        self.paths = ServicePaths(rows, self.lines)
        self.services = {row.name: row for row in self.paths.rows}
        self.title = readiness.summarize(table).removesuffix(".") or (
            readiness.TITLE if self.has_prerequisites else "Services"
        )
        self.legend = readiness_layout.list_legend(self.lines)
        self.assumptions = questions.count_basis(report, [row.name for row in rows if row.is_met])[0]
        self.postponed = readiness.describe_postponed(table)
        self.custom_controls = readiness.describe_custom_controls(report)
        self.unlisted = readiness.describe_unlisted(table, 3)

    def count_marks(self) -> Iterator[list[tuple[Mark, int]]]:
        """Yield for each column the number of rows with each mark, the worst first."""
        for counts in map(Counter, zip(*(line.marks for line in self.lines), strict=True)):
            yield [(mark, counts[mark]) for mark in MARKS if counts[mark]]

    def list_links(self, cell: ReadinessCell) -> list[Link]:
        """Return a link to the worst results of each control of a cell, the most important first."""
        groups = group_by(map(self._report.results.__getitem__, cell.results), lambda result: result.control)
        return [self.link(same[0], sum(each.status == same[0].status for each in same)) for same in groups.values()]

    def link(self, result: Result, count: int = 1) -> Link:
        """Return the link to a result. A passed result has no anchor, so the link leads to its control."""
        target = f"c-{result.control}" if result.status in LISTED_BY_NAME else anchor(result)
        fix = (result.findings[0].fix or self._report.controls[result.control].fix) if result.findings else ""
        return Link(target, result.status, shared.headline(self._report, result), count, fix and first_sentence(fix))
