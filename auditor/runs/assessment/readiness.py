"""The table of services of the last run, for the page and the workbook."""

from collections.abc import Iterator, Mapping

from auditor.compare.facts import rename_id
from auditor.compare.marks import rename_row
from auditor.model.assessment import Assessment, RunReadiness
from auditor.model.history import Seen
from auditor.model.report import Report
from auditor.reports.common import readiness, services
from auditor.reports.common.baseline import mark_existing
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
