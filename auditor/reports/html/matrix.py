"""The overview in the HTML report. With few repositories and clusters, it shows controls by container, otherwise
containers by control family. The prerequisites are left to the table of services, because their results for one service
are in several containers."""

from collections import Counter
from collections.abc import Mapping

from auditor.model.control import SEVERITIES, Status, worst_status
from auditor.model.record import ORGANIZATION, Record, group_by
from auditor.model.report import AskedControl, Report, Result
from auditor.reports.common import shared, view
from auditor.reports.common.words import CONFIRMED, one_line
from auditor.reports.html.pages import LISTED_BY_NAME, anchor, container_index

COLUMNS = 12
"""Maximum number of containers that are columns. If there are more, they are rows."""


class Cell(Record, frozen=True, kw_only=True):
    """Several results in one cell."""

    status: Status | None = None
    """Worst status."""
    number: int = 0
    """Number of results with this status."""
    of: int = 0
    """Number of all results."""
    link: str = ""
    """Anchor of the first result with this status."""


class Row(Record, frozen=True, kw_only=True):
    """A control with a cell for each container."""

    id: str
    title: str
    """Risk if the control failed and no cell passes, otherwise its title."""
    control: AskedControl
    cells: list[Cell]


class Matrix(Record, frozen=True, kw_only=True):
    """Controls by container."""

    columns: list[str]
    groups: list[tuple[view.Section, list[Row]]]


class ContainerRow(Record, frozen=True, kw_only=True):
    """A container with a cell for each section."""

    name: str
    number: int
    cells: list[Cell]
    critical: int
    failed: int
    unknown: int


class Containers(Record, frozen=True, kw_only=True):
    """Containers by section."""

    sections: list[view.Section]
    lines: list[ContainerRow]
    """Containers with findings or unknown results, worst first."""
    clean: list[tuple[str, int, int]]
    """Name, number and number of results of the other containers."""


def _cell(control: str, results: list[Result]) -> Cell:
    """Return the cell for some results of a control. Its link leads to the first result with the worst status, or to
    the control if all passed."""
    status = worst_status(r.status for r in results)
    worst_results = [r for r in results if r.status == status]
    detailed = bool(status) and status not in LISTED_BY_NAME
    return Cell(
        status=status,
        number=len(worst_results),
        of=len(results),
        link=(anchor(worst_results[0]) if detailed else f"c-{control}") if status else "",
    )


def by_control(report: Report, titles: Mapping[str, str]) -> Matrix:
    """Return the controls in the order of the sections, including those that were not evaluated. `titles` contains the
    risk or title of each evaluated control."""
    ranked = sorted(report.results, key=lambda result: shared.rank(report, result))
    results = group_by(ranked, lambda result: (result.control, result.container))
    columns = [
        name for name in container_index(report) if name != ORGANIZATION or any(c == ORGANIZATION for _, c in results)
    ]
    groups = []
    for section in view.other_families(report):
        names = [name for name, control in report.controls.items() if view.section_of(report, control) == section.key]
        rows = []
        for name in names:
            control = report.controls[name]
            cells = [_cell(name, results.get((name, column), [])) for column in columns]
            has_pass = any(cell.status in ("pass", CONFIRMED) for cell in cells)
            title = one_line(control.title) if has_pass or name not in titles else titles[name]
            rows.append(Row(id=name, title=title, control=control, cells=cells))
        groups.append((section, rows))
    return Matrix(columns=columns, groups=groups)


def by_container(report: Report) -> Containers:
    """Return the containers, worst first: by findings of each severity, then by unknown results."""
    results = group_by(report.results, lambda result: result.container)
    sections = view.other_families(report)
    lines, clean = [], []
    order: dict[str, tuple[int, ...]] = {}
    for name, number in container_index(report).items():
        container_results = results.get(name, [])
        if any(r.status not in LISTED_BY_NAME for r in container_results):
            by_section = group_by(container_results, lambda r: view.section_of(report, report.controls[r.control]))
            failed = Counter(
                report.controls[r.control].severity
                for r in container_results
                if r.status in ("fail", "error") and r.enforced
            )
            unknown = sum(r.status == "unknown" for r in container_results)
            order[name] = (*(-failed[severity] for severity in reversed(SEVERITIES)), -unknown, number)
            cells = [_cell("", by_section.get(section.key, [])) for section in sections]
            lines.append(
                ContainerRow(
                    name=name,
                    number=number,
                    cells=cells,
                    critical=failed["critical"],
                    failed=sum(failed.values()),
                    unknown=unknown,
                )
            )
        elif container_results:
            clean.append((name, number, len(container_results)))
    return Containers(sections=sections, lines=sorted(lines, key=lambda line: order[line.name]), clean=clean)
