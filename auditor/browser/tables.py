"""The tables that the page shows after a verification. They are derived from the runs and the register, and are never
read from the pages and tables in the bundle."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import date, datetime
from functools import cached_property, partial

from msgspec import Struct

from auditor.model.assessment import Assessment
from auditor.model.register import Register
from auditor.reports.common.register import programs, summary, wording
from auditor.reports.common.register import xlsx as register_sheets
from auditor.reports.common.shared import escape_url
from auditor.reports.common.words import escape_controls
from auditor.reports.xlsx import Cell, Link, Sheet
from auditor.runs.assessment import columns, company, findings, rule_text, tables
from auditor.runs.assessment.access import columns as access

PAGE_SIZE = 50
"""Number of rows that the page shows at a time."""
_LONGEST = 20_000
"""Maximum number of characters that the page shows of a cell."""
_URL_COLUMNS = ("Page", "Job")
_ABOUT_FILES = ("Where to look", "Format version", "Register of changes")
"""Rows of the overview that describe the files in the bundle."""
_ABOUT_CONTROLS = ("Controls", "Populations", "Unknown results", "Not observed")
_DAY = re.compile(r"(?<!\S)\d{4}-\d\d-\d\d(?!\S)")
_DAY_HINT = (
    "To see who could change production on a day, search for it as YYYY-MM-DD. A row whose `First seen` to `Last seen` "
    "does not include this day may have applied on it. Permissions in a cloud are not evaluated."
)
_EVENT = ("Control", "Event", "Result", "Finding, or reason for an unknown result")


class Text(Struct, frozen=True, omit_defaults=True):
    """A part of a cell."""

    text: str
    url: str = ""
    """An `https:` URL, or empty if the text is no link."""


class Table:
    """A table whose rows are derived when they are first needed."""

    def __init__(
        self,
        title: str,
        description: str,
        headings: Sequence[str],
        rows: Callable[[], Iterable[Sequence[Cell]]],
        main: Sequence[str] = (),
        *,
        takes_conclusions: bool = False,
    ) -> None:
        """`main` contains the headings of the columns that are always visible. The default is all columns."""
        self.title, self.description, self.headings, self._rows = title, description, headings, rows
        self.main = [headings.index(heading) for heading in main or headings]
        self.takes_conclusions = takes_conclusions

    @cached_property
    def rows(self) -> list[Sequence[Cell]]:
        return [row[: len(self.headings)] for row in self._rows()]

    @cached_property
    def _searchable(self) -> list[str]:
        return ["\n".join(map(_cell_text, row)).casefold() for row in self.rows]

    def search(self, query: str) -> Sequence[int]:
        """Return the numbers of the rows that contain all words of the query, regardless of case."""
        if not (words := query.casefold().split()):
            return range(len(self.rows))
        return [number for number, text in enumerate(self._searchable) if all(word in text for word in words)]

    def describe(self) -> dict[str, object]:
        """Return what the page needs to show the table, without its rows."""
        return {
            "title": self.title,
            "description": escape_controls(self.description),
            "headings": self.headings,
            "main": self.main,
            "conclusions": self.takes_conclusions,
            "count": len(self.rows) if self.takes_conclusions else None,
        }

    def page(self, query: str, start: int) -> dict[str, object]:
        """Return the matching rows from `start` on, at most PAGE_SIZE, and how many rows match."""
        matches = self.search(query)
        rows = [
            {"number": number, "cells": list(map(_cell_parts, self.headings, self.rows[number]))}
            for number in matches[start : start + PAGE_SIZE]
        ]
        return {"rows": rows, "matches": len(matches), "total": len(self.rows), "size": PAGE_SIZE}


class AccessPeriodTable(Table):
    """The table of who could change production. A date in a query finds the rows whose period can contain it."""

    def search(self, query: str) -> Sequence[int]:
        """See Table."""
        days = _DAY.findall(query)
        first, last = self.headings.index("Possibly from"), self.headings.index("Possibly until")
        return [
            number
            for number in super().search(_DAY.sub(" ", query))
            if all(str(self.rows[number][first]) <= day <= str(self.rows[number][last]) for day in days)
        ]


def create_tables(assessment: Assessment, register: Register | None) -> list[Table]:
    """Return the tables of a bundle, in the order in which the page shows them."""
    changes = _register_tables(register) if register is not None else {}
    population = ["Control", *(column.title for column in columns.POPULATION)]
    sampled = population.index("In the sample")
    populations = Table(
        "Populations",
        "Every resource and event that a control evaluated. To see one population, search for the ID of its control.",
        population,
        partial(_population_rows, assessment),
        ("Control", "Resource", *_EVENT[2:]),
    )
    events = Table(
        "Sampled events",
        "The events that the sample of each control contains, such as merges and deployments.",
        population,
        lambda: (row for row in populations.rows if row[sampled]),
        ("Control", "Resource", *_EVENT[1:]),
        takes_conclusions=True,
    )
    has_sample = any(test.sample for control in assessment.controls.values() for test in control.tests)
    optional = _optional_tables(assessment)
    own = ["Company controls"] if assessment.company_controls else []
    advised = ["Advised"] if any(control.advised for control in assessment.controls.values()) else []
    found = [
        Table(
            "Deviations",
            "Each deviation with its duration, cause and correction. To see those for a criterion, search for its ID. "
            + " ".join(rule_text.describe_rule(assessment))
            if assessment.controls
            else "Each deviation in the register of changes. The bundle contains no results of controls.",
            ["Criteria", *_headings("Findings")],
            partial(_deviation_rows, assessment),
            ("Finding no.", *own, "Control", "Aspect", "Resource", "Finding", "Dates"),
            takes_conclusions=True,
        ),
        optional.get(columns.COMPANY),
        optional.get(columns.OBSERVATIONS),
        optional.get(columns.UPKEEP),
        changes.get("Sample"),
        events if has_sample else None,
        changes.get("Register"),
        *_access_tables(assessment),
        Table(
            "Controls",
            "The result of each control, and how its population is determined.",
            _headings("Controls"),
            partial(tables.control_rows, assessment, {}),
            (*own, "Control", "Requirement", "Criteria", "Result", *advised, "Resources"),
        ),
        Table(
            "Services",
            "How many people it took to change each service, and what this number does not cover.",
            _headings("Services"),
            partial(tables.service_rows, assessment),
            (
                "Service",
                "People needed",
                "By evidence alone",
                "Cheapest path",
                "Not evaluated",
                "Not modeled",
                "Administrators",
            ),
        )
        if assessment.services
        else None,
        populations,
        Table(
            "Unknown results",
            "Resources for which missing evidence prevents a result. They count neither as passed nor as failed.",
            _headings("Unknown"),
            partial(tables.unknown_rows, assessment),
            ("Control", "Resource", "Reason"),
        ),
        changes.get("Unknown and mismatches"),
        optional.get(columns.CONFIRMATIONS),
        optional.get(columns.QUESTIONS),
        optional.get(columns.READINESS),
        optional.get(columns.CONTAINERS),
        Table(
            "Not observed",
            "The times in the period without reliable evidence.",
            _headings("Not observed"),
            partial(tables.unobserved_rows, assessment),
            ("First day", "Last day", "Days", "Meaning"),
        ),
        Table(
            "Scope and limits",
            "What the evidence covers, and what it does not.",
            ("Topic", "Statement"),
            lambda: (row for row in tables.overview_rows(assessment) if row[0] not in _ABOUT_FILES),
        ),
    ]
    # without evaluated controls, an empty table would look like a result without deviations
    omitted = () if assessment.controls else (*_ABOUT_CONTROLS, *([] if register else ["Deviations"]))
    return [table for table in found if table is not None and table.title not in omitted]


def _optional_tables(assessment: Assessment) -> dict[str, Table]:
    """Return the optional tables that have rows, by their titles."""
    descriptions = {
        columns.CONFIRMATIONS: "Statements of management. They were not tested, and no result passes because of them.",
        columns.QUESTIONS: "The open questions and the assumptions of the last run.",
        columns.READINESS: "Whether each service was ready for production in the last run, with the reason for each mark.",
        columns.CONTAINERS: "The containers that ran in production in the last run, and whether they were reviewed.",
        columns.COMPANY: company.MEANING,
        columns.OBSERVATIONS: rule_text.OBSERVATIONS,
        columns.UPKEEP: rule_text.UPKEEP,
    }
    main = {
        columns.COMPANY: (),
        columns.OBSERVATIONS: ("Finding no.", "Control", "Resource", "Finding", "Why no deviation"),
        columns.UPKEEP: ("Finding no.", "Resource", "Finding", "Dates"),
    }
    found = {}
    for name, rows in tables.optional_tables(assessment, each_resource=False).items():
        headings = [column.title for column in columns.OPTIONAL_SHEETS[name]]
        found[name] = Table(
            name,
            descriptions[name],
            headings,
            partial(iter, rows),
            main.get(name, headings[:3]),
            takes_conclusions=name in main,
        )
    return found


def _access_tables(assessment: Assessment) -> Iterator[Table]:
    """Yield the tables about access, or one that states why there are none."""
    if assessment.access and not assessment.access_tables:
        yield Table(access.ACCESS, "The bundle has no access list.", ("Topic", "Statement"), lambda: assessment.access)
    statements = dict(assessment.access)
    for name, rows in assessment.access_tables.items():
        table, is_list = access.TABLES[name], name == access.ACCESS
        description = f"{table.description} {_DAY_HINT if is_list else statements.get(name, '')}".rstrip()
        kind = AccessPeriodTable if is_list else Table
        yield kind(name, description, table.headings, partial(iter, rows), table.main)


def _headings(sheet: str) -> list[str]:
    return [column.title for column in columns.SHEETS[sheet]]


def _deviation_rows(assessment: Assessment) -> Iterator[Sequence[Cell]]:
    rows = tables.finding_rows(assessment, each_resource=False)
    for case, row in zip(findings.list_cases(assessment), rows, strict=True):
        criteria = (name for finding in case.findings for name in findings.list_criteria(assessment, finding))
        yield (", ".join(dict.fromkeys(criteria)), *row)


def _population_rows(assessment: Assessment) -> Iterator[Sequence[Cell]]:
    for name, control in assessment.controls.items():
        yield from ((name, *row) for row in tables.population_rows(assessment, control))


def _register_tables(register: Register) -> dict[str, Table]:
    """Return a table for each sheet of the register's workbook, by the name of the sheet."""
    sheets = {sheet.name: sheet for sheet in register_sheets.sheets(register)}
    tests = [test.heading for test in wording.tests_of(register).values()]
    population = f"{summary.describe_population(register)} {summary.describe_completeness(register)} Times are in UTC."
    for _, counts in programs.facts(register):
        population += f' {counts} To see these changes, search for "by a program".'
    found = {
        "Register": (
            "Register of changes",
            population,
            ("Change", "Title", "Merged at", "Result", "Approved by", "Marked as"),
        ),
        "Unknown and mismatches": ("Unknown in the register", "What could not be read or does not match.", ()),
    }
    result = {
        name: _from_sheet(sheets[name], title, description, main) for name, (title, description, main) in found.items()
    }
    if register.sample is not None:
        changes = result["Register"]
        sample = _from_sheet(sheets["Sample"], "", "", ())
        result["Sample"] = Table(
            "Sampled changes",
            summary.describe_sample(register),
            changes.headings,
            partial(_sample_rows, changes, sample, tests),
            ("Change", "Title", "Result", "Deviations and unknown results"),
            takes_conclusions=True,
        )
    return result


def _sample_rows(changes: Table, sample: Table, tests: Sequence[str]) -> Iterator[Sequence[Cell]]:
    """Yield the sampled rows of the register, with the explanation of each test instead of only its result."""
    sampled = changes.headings.index("In the sample")
    for row, explained in zip((row for row in changes.rows if row[sampled] == "yes"), sample.rows, strict=True):
        yield [
            explained[sample.headings.index(heading)] if heading in tests else cell
            for heading, cell in zip(changes.headings, row, strict=True)
        ]


def _from_sheet(sheet: Sheet, title: str, description: str, main: Sequence[str]) -> Table:
    headings = [heading for heading, _ in sheet.columns if heading not in wording.ASSESSOR_COLUMNS]
    return Table(title, description, headings, lambda: sheet.rows, main)


def _cell_text(cell: Cell) -> str:
    if isinstance(cell, Link):
        return cell.text
    if isinstance(cell, datetime):
        return f"{cell:%Y-%m-%d %H:%M}"
    return cell.isoformat() if isinstance(cell, date) else "" if cell is None else str(cell)


def _cell_parts(heading: str, cell: Cell) -> list[Text]:
    """Return the text of a cell, or its links. The list is empty for an empty cell."""
    text = _cell_text(cell)
    if len(text) > _LONGEST:
        text = f"{text[:_LONGEST]}… ({len(text) - _LONGEST:,} more characters)"
    elif heading in _URL_COLUMNS:
        return [_link(line, line) for line in text.split("\n") if line]
    return [_link(text, cell.url if isinstance(cell, Link) else "")] if text else []


def _link(text: str, url: str) -> Text:
    return Text(escape_controls(text), escape_url(url) if url.startswith("https://") else "")
