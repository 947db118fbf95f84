"""Data for the table of services in the HTML report."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from auditor.model.control import Key
from auditor.model.readiness import MARKS, Mark, ReadinessCell
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import headings, questions, readiness, services, shared
from auditor.reports.common.problems import Problem
from auditor.reports.common.readiness import layout as readiness_layout
from auditor.reports.common.readiness.running import Statements
from auditor.reports.html.pages import LISTED_BY_NAME, anchor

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


class ReadinessTable:
    """The rows, with their totals and the links of their cells. `problems` has the problem of each finding."""

    def __init__(self, report: Report, rows: list[services.Row], problems: Mapping[Key, Problem]) -> None:
        self._report, self._problems = report, problems
        table = readiness.readiness_of(report)
        self.statements = Statements(report)
        self.columns = list(zip(readiness_layout.HEADINGS, _HINTS, strict=True))
        self.has_prerequisites = bool(readiness.list_columns(table))
        self.columns = self.columns if self.has_prerequisites else self.columns[:3:2]
        # The label is also the link of a view, which must stay the same when a row is no longer assumed.
        self.lines = [
            each._replace(label=each.label.removesuffix(readiness.ASSUMED))
            for each in readiness_layout.list_lines(table, readiness_layout.count_people(rows))
        ]
        self.title = f"Services: {headings.describe_services(report)}"
        self.legend = readiness_layout.list_legend(self.lines)
        self.assumptions = questions.count_basis(report, [row.name for row in rows if row.is_met])[0]
        self.postponed = readiness.describe_postponed(table)
        self.custom_controls = readiness.describe_custom_controls(report)

    def count_marks(self) -> Iterator[list[tuple[Mark, int]]]:
        """Yield for each column the number of rows with each mark, the worst first."""
        for counts in map(Counter, zip(*(line.marks for line in self.lines), strict=True)):
            yield [(mark, counts[mark]) for mark in MARKS if counts[mark]]

    def list_results(self, cell: ReadinessCell) -> list[Result]:
        """Return the results of a cell that did not pass, the most important first."""
        results = (self._report.results[index] for index in cell.results)
        return [result for result in results if result.status not in LISTED_BY_NAME]

    def list_problems(self, results: list[Result]) -> list[Problem]:
        """Return the problems of some results, by number."""
        found = {problem.number: problem for result in results if (problem := self._problems.get(result.key))}
        return [found[number] for number in sorted(found)]

    def list_links(self, results: list[Result]) -> list[Link]:
        """Return links to the results that belong to no problem, such as unknown and waived ones."""
        others = (result for result in results if result.key not in self._problems)
        return [
            Link(anchor(same[0]), status, shared.headline(self._report, same[0]), len(same))
            for (_, status), same in group_by(others, lambda result: (result.control, result.status)).items()
        ]
