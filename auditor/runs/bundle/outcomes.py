"""Compare the outcomes in files that another build wrote. Its texts and its selection of controls can differ.

This finds careless edits. It does not prove that a file is correct, because the rest of the file can show anything.
"""

import csv
import io
import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import dropwhile

from auditor.runs.bundle import workbook

type Outcomes = dict[str, dict[str, str]]
"""Control or table -> resource -> outcome."""

_RESULTS = {
    "deviated": "failed",
    "could not be determined": "unknown",
    "without deviation where it could be determined": "partly unknown",
    "deviated, with a waiver": "waived",
    "without deviation": "passed",
    "what lies here could not be listed": "could not be listed",
}
"""Result in the tables of earlier builds -> its current name."""
_ACCESS_OUTCOMES = {
    "tables/access.csv": (("Accounts",), "Type"),
    "tables/access-reviews.csv": (("Review",), "Result"),
    "tables/review-decisions.csv": (("Review", "Name"), "Removal"),
    "tables/leavers.csv": (("Name",), "Removal"),
}
"""Table about access -> the columns that identify a row, and the column with its outcome."""
_PAGE_ROW = re.compile(r'<tr><td><a href="#([\w.-]+)">[^<]*</a></td><td class="([a-z-]+)">([^<]*)</td>')
"""A control in the list of criteria, with its result and the text for it."""
_COUNT = re.compile(r"\d[\d,]* of \d[\d,]*")


def compare(path: str, packed: bytes, derived: bytes, renamed: set[str]) -> tuple[int, list[str]]:
    """Return the number of outcomes that were compared in a file, and those that differ. Resources in `renamed` are
    skipped."""
    read = _reader(path, derived)
    if read is None:
        return 0, []
    expected = read(derived)
    try:
        actual = read(packed)
    except (*workbook.MALFORMED, csv.Error, TypeError, AttributeError):
        return 0, []
    count, differences = 0, []
    for group in sorted(actual.keys() & expected.keys()):
        for name in sorted(actual[group].keys() | expected[group].keys()):
            if name.partition(": ")[2] in renamed:
                continue
            count += 1
            shown, correct = actual[group].get(name, "missing"), expected[group].get(name, "missing")
            if shown != correct:
                place = ", ".join(filter(None, (path, group, name)))
                differences.append(f"{place}: {shown} in the file, {correct} according to the runs")
    return count, differences


def renamed_resources(tables: Iterable[bytes]) -> set[str]:
    """Return the current and former names of the resources that CSV tables show as renamed."""
    names = set()
    for data in tables:
        try:
            rows = _csv_rows(data)
        except ValueError, csv.Error:
            continue
        names |= {name for row in rows[1:] if len(row) > 3 and row[3] for name in (row[2], *row[3].split("\n"))}
    return names


def _reader(path: str, derived: bytes) -> Callable[[bytes], Outcomes] | None:
    if path.startswith("csv/"):
        return lambda data: _populations({"": _csv_rows(data)})
    readers: dict[str, Callable[[bytes], Outcomes]] = {
        "index.html": _read_page,
        "oscal.json": _read_oscal,
        **{path: partial(_read_access, *columns) for path, columns in _ACCESS_OUTCOMES.items()},
        "evidence.xlsx": lambda data: _read_workbook(workbook.Workbook(data, workbook.Workbook(derived))),
    }
    return readers.get(path)


def _csv_rows(data: bytes) -> list[list[str]]:
    return list(csv.reader(io.StringIO(data.decode(), newline="")))


def _read_access(keys: Sequence[str], outcome: str, data: bytes) -> Outcomes:
    headings, *rows = _csv_rows(data)
    cells = (dict(zip(headings, row, strict=False)) for row in rows)
    return {"": _group((", ".join(row[key] for key in keys), row[outcome]) for row in cells if row[keys[0]])}


def _read_workbook(book: workbook.Workbook) -> Outcomes:
    return _populations(
        {
            name: [[workbook.cell_text(cell) for cell in row[:3]] for row in book.rows(part)]
            for name, part in book.sheets.items()
            if "." in name and "~" not in name  # the number in a shortened ID depends on the other sheets
        }
    )


def _populations(tables: Mapping[str, Sequence[Sequence[str]]]) -> Outcomes:
    """Return the outcomes in tables that start with the columns for result, aspect and resource."""
    outcomes: Outcomes = {}
    for name, rows in tables.items():
        if table := list(dropwhile(lambda row: len(row) < 3 or row[0] != "Result", rows)):
            outcomes[name] = _group(
                (f"{row[1]}: {row[2]}", _RESULTS.get(row[0], row[0])) for row in table[1:] if row[2:]
            )
    return outcomes


def _read_page(data: bytes) -> Outcomes:
    """Return the result of each control, and for failed controls the number of resources that failed."""
    results = (
        (control, " ".join([*(_COUNT.findall(text)[:1] if result == "deviated" else []), result.replace("-", " ")]))
        for control, result, text in _PAGE_ROW.findall(data.decode())
    )
    return {control: {"": result} for control, result in _group(results).items()}


def _read_oscal(data: bytes) -> Outcomes:
    def states() -> Iterator[tuple[str, str]]:
        for result in json.loads(data)["assessment-results"]["results"]:
            for finding in result.get("findings", []):
                aspect = "".join(entry["value"] for entry in finding["props"] if entry["name"] == "aspect")
                yield f"{finding['target']['target-id']} ({aspect})", str(finding["target"]["status"]["state"])

    return {"": _group(states())}


def _group(pairs: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return the distinct outcomes of each name, so that a second row cannot hide the first."""
    groups: dict[str, set[str]] = {}
    for name, outcome in pairs:
        groups.setdefault(name, set()).add(outcome)
    return {name: " and ".join(sorted(outcomes)) for name, outcomes in groups.items()}
