"""The tables about access as CSV files, as sheets, and for `index.html`."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from auditor.model.assessment import AccessRow, Assessment
from auditor.reports import xlsx
from auditor.runs.assessment.access.columns import TABLES, UNKNOWN_NAME, AccessTable
from auditor.runs.assessment.columns import TABLES_VERSION

MAX_ROWS = 30
"""Maximum number of rows of each table on the page."""
GUIDE = (
    "The five sheets after Services are about access. To see who could change production on a day, filter the sheet Access: "
    "`Possibly from` on or before the day, and `Possibly until` on or after it. Between `First seen` and `Last seen`, "
    f"runs show the access. A row with the name {UNKNOWN_NAME} means that accounts can be missing."
)


class Excerpt(NamedTuple):
    """The first rows of a table, with its main columns."""

    name: str
    table: AccessTable
    rows: Sequence[Sequence[str]]
    total: int


def csv_tables(assessment: Assessment) -> Iterator[tuple[str, list[list[str]]]]:
    """Yield the path and the lines of each CSV file."""
    for name, rows in assessment.access_tables.items():
        header = [*TABLES[name].headings, "Format version"]
        yield TABLES[name].path, [header, *([*map(str, row), TABLES_VERSION] for row in rows)]


def sheets(assessment: Assessment) -> Iterator[xlsx.Sheet]:
    """Yield the sheets. Days are dates, so that a spreadsheet can filter them."""
    for name, rows in assessment.access_tables.items():
        columns = [(column.name, column.width) for column in TABLES[name].columns]
        yield xlsx.Sheet(name=name, columns=columns, rows=rows, frozen_columns=1)


def excerpts(assessment: Assessment) -> Iterator[Excerpt]:
    """Yield the tables that have rows."""
    for name, rows in assessment.access_tables.items():
        table = TABLES[name]
        shown = [_main_cells(table, row) for row in rows[:MAX_ROWS]]
        if shown:
            yield Excerpt(name, table, shown, len(rows))


def _main_cells(table: AccessTable, row: AccessRow) -> list[str]:
    cells = dict(zip(table.headings, map(str, row), strict=True))
    if cells.get("Type", "") not in {"", "person"}:
        cells["Name"] += f" ({cells['Type']})"
    if cells.get("Can also use"):
        cells["Name"] += f"\n{'also' if cells['Accounts'] else 'only'} through {cells['Can also use']}"
    if cells.get("Still holds"):
        cells["Name"] += f"\nstill holds {cells['Still holds']}"
    return [cells[heading] for heading in table.main]
