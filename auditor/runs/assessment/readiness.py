"""The services and containers of the last run, for the page and the workbook."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.compare.facts import rename_id
from auditor.compare.marks import rename_row
from auditor.model.assessment import Assessment, RunReadiness
from auditor.model.history import Seen
from auditor.model.report import Report
from auditor.reports.common import readiness, services
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.readiness import containers
from auditor.reports.common.readiness import layout as readiness_layout
from auditor.reports.common.words import one_line


def find_readiness(report: Report, run: Seen, names: Mapping[str, str]) -> RunReadiness | None:
    """Return the table that a run recorded, with the current names. None if it recorded none."""
    if report.readiness is None or not report.readiness.rows:
        return None
    people = readiness_layout.count_people(services.rows(mark_existing(report)))
    return RunReadiness(
        run=run,
        table=report.readiness.with_rows(lambda row: rename_row(row, names)),
        people={rename_id(name, names): number for name, number in people.items()},
        containers=[
            replace(row, services=[rename_id(name, names) for name in row.services])
            for row in report.containers_running or ()
        ],
    )


def list_lines(assessment: Assessment) -> list[readiness_layout.Line]:
    """Return the rows with their texts."""
    found = assessment.readiness
    return readiness_layout.list_lines(found.table, found.people) if found else []


def sheet_rows(assessment: Assessment) -> Iterator[list[str | int]]:
    """Yield the rows of the sheet and the CSV file."""
    if assessment.readiness is None:
        return
    run = assessment.readiness.run
    for line in list_lines(assessment):
        cells = (line.row.prerequisites[family] for family in readiness.COLUMNS)
        reasons = (one_line(f"{readiness.describe_cell(cell)} {cell.next_step}".strip()) for cell in cells)
        marks = (readiness.MEANINGS[mark] for mark in line.row.marks)
        yield [one_line(line.row.name), line.verdict, line.people, *marks, *reasons, run.run, run.as_of]


def container_rows(assessment: Assessment) -> Iterator[list[str | int]]:
    """Yield the rows of the inventory of running containers."""
    if assessment.readiness is None:
        return
    run = assessment.readiness.run
    for row in assessment.readiness.containers:
        state = (row.workload, row.container, containers.STATES[row.state], row.reason, row.cluster, row.namespace)
        owners, approvers = ("\n".join(map(one_line, names)) for names in (row.services, row.approvers))
        image = (row.role, row.pods, one_line(row.image), one_line(row.digest), owners)
        review = (one_line(row.repository), row.commit, row.pull_request or "", approvers, one_line(row.location))
        yield [*map(one_line, state), *image, *review, run.run, run.as_of]
