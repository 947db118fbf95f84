"""The register as an Excel workbook. The highlighted columns are empty, for the assessor."""

from collections.abc import Iterator, Sequence
from datetime import date, datetime

from msgspec.structs import replace

from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.register import MarkedChange, Register, Row, TestResult
from auditor.reports.common.register import marks, programs, summary, wording
from auditor.reports.common.register.values import Value, values_by_origin, values_of
from auditor.reports.common.words import ORIGIN_SIGNS
from auditor.reports.xlsx import BLANK, Cell, Link, Sheet, workbook

_ASSESSOR = tuple((title, 20) for title in wording.ASSESSOR_COLUMNS)
_BLANKS = (BLANK,) * len(_ASSESSOR)
_CHANGE = (("Title", 40), ("Merged at", 17))
"""The columns after the ID of a change."""
_REGISTER = (
    *_CHANGE, ("Result", 12), ("Repository", 24), ("Branch", 10), ("Ticket", 14), ("Written or pushed by", 24),
    ("Approved by", 34), ("First approved at", 17), ("Merged by", 16), ("Required checks", 36),
    ("Branch rule at the merge", 44), ("Release", 16), ("Image digest", 38), ("Deployment", 30), ("First deployed at", 17),
    ("Deployment approved by", 48),
)  # fmt: skip
_AFTER_TESTS = (
    ("Deviations and unknown results", 130), ("Observed or reconstructed", 16), ("How each value is known", 110),
    ("In the sample", 10), ("Commit", 43), ("Marked as", 18), ("Later review", 22), ("Reason and review", 90),
    *_ASSESSOR,
)  # fmt: skip
_DEVIATIONS = (
    *_CHANGE, ("Test", 28), ("Result", 12), ("What was found", 60), ("Waiver", 40), ("How it is known", 40),
    ("Management's response", 30), *_ASSESSOR,
)  # fmt: skip
_UNKNOWN = (("Date", 17), ("Topic", 46), ("Reason", 100))
_GUIDE = (
    ("Who approved a change", "See the column Approved by in the sheet Register."),
    ("Which changes failed a test", "Filter the column Test in the sheet Deviations, for example by D Tested."),
    (marks.TITLE, "Filter the columns Marked as and Later review in the sheet Register."),
    ("What is unknown, and why", "See the sheet Unknown and mismatches. An unknown result is not in Deviations."),
    ("For the assessor", "The yellow columns are for your conclusions."),
    ("To print the register", "Use the HTML version of the register, because the sheet Register is too wide."),
)


def render(register: Register, layout: Layout = THIS_BUILD) -> bytes:
    """Return the workbook, without the rows of the first sheet and the columns that a layout lacks."""
    first, *tables = sheets(register)
    shown = [replace(first, rows=[row for row in first.rows if layout.has_label(str(row[0]))])]
    for table in tables:
        positions = [position for position, (heading, _) in enumerate(table.columns) if layout.has_label(heading)]
        shown.append(table.with_columns(positions))
    return workbook(wording.heading(register), register.last_read_on or register.end, shown)


def sheets(register: Register) -> Sequence[Sheet]:
    """Return the sheets. The rows of each can be read once."""
    contradictions = wording.contradictions_by_row(register)
    marked = marks.by_row(register)
    width = max([26, *(len(row.id) for row in register.rows)]) + 2  # LibreOffice does not wrap links
    change = ("Change", width)
    tests = [test.heading for test in wording.tests_of(register).values()]
    return (
        Sheet(name="Read first", columns=((wording.TITLE, 36), ("", 120)), rows=_read_first(register), filters=False),
        Sheet(
            name="Register",
            columns=(change, *_REGISTER, *((test, 15) for test in tests), *_AFTER_TESTS),
            rows=(_register_row(row, contradictions.get(row.id, []), marked.get(row.id)) for row in register.rows),
            frozen_columns=1,
        ),
        Sheet(
            name="Sample",
            columns=(change, *_CHANGE, *((test, 34) for test in tests), *_ASSESSOR),
            rows=(_sample_row(row) for row in register.rows if row.sampled),
            notes=[summary.describe_sample(register)],
            frozen_columns=1,
        ),
        Sheet(name="Deviations", columns=(change, *_DEVIATIONS), rows=_deviations(register), frozen_columns=1),
        Sheet(
            name="Unknown and mismatches",
            columns=(("Type", 16), ("Change or repository", width + 4), *_UNKNOWN),
            rows=_unknown(register),
        ),
    )


def _read_first(register: Register) -> Iterator[Sequence[Cell]]:
    yield from summary.facts(register)
    yield from (("Changes in each source", summary.describe_counts(branch)) for branch in register.completeness)
    yield "", ""
    yield from _GUIDE
    yield "", ""
    for name, test in wording.tests_of(register).items():
        yield test.heading, f"Passes if: {test.condition}\nChanges by result: {summary.describe_test(register, name)}"
    yield "Settings", summary.describe_settings(register)
    yield "What is marked", marks.describe_method(register)
    yield "", ""
    yield from (
        (f"{ORIGIN_SIGNS[how]} {how}", f"The value was {text}.") for how, text in wording.ORIGIN_MEANINGS.items()
    )
    yield "unknown", "The value was deleted or could not be read. It counts neither as passed nor as a deviation."
    yield "", ""
    yield "Sample", summary.describe_sample(register)
    if register.sample is not None:
        yield "How to draw it again", "\n".join(summary.sample_method(register))
    yield "", ""
    for source in register.sources:
        reach = f"data from {source.start}" if source.start else "no data"
        yield f"Source of {source.topic}", f"{source.repository}: {source.source}, {reach}. {source.missing}".rstrip()


def _change(row: Row) -> tuple[Cell, Cell, Cell]:
    return Link(row.id, row.page), "unknown" if row.title is None else row.title, _time(row.merged_at)


def _time(text: str) -> Cell:
    """Return a date or a time as a cell that can be sorted and filtered. Other text is returned unchanged."""
    try:
        return datetime.fromisoformat(text) if "T" in text else date.fromisoformat(text)
    except ValueError:
        return text


def _first_time(times: Sequence[str], value: Value) -> Cell:
    """Return the earliest time, or why there is none."""
    return _time(min(times)) if times else value.text if value.lines else "unknown"


def _register_row(row: Row, contradictions: Sequence[str], mark: MarkedChange | None) -> Sequence[Cell]:
    values = values_of(row)
    notes = [
        f"{wording.STATUS_SIGNS[status]} {topic}: {text}" for status, topic, text in summary.notes(row, contradictions)
    ]
    origins = values_by_origin(row, values)
    return (
        *_change(row),
        wording.STATUS_NAMES[row.status],
        row.repository,
        row.branch,
        values.ticket.text,
        values.authors.text,
        values.approvers.text,
        _first_time([review.when for review in row.reviews or []], values.approvers),
        values.merger.text,
        values.checks.text,
        values.rule.text,
        Link(values.release.text, values.release.page),
        values.digest.text,
        Link(values.deployment.text, values.deployment.page),
        _first_time([deployment.when for deployment in row.deployments], values.deployment),
        values.deployment_approvers.text,
        *(wording.STATUS_NAMES[wording.result_of(row, name).status] for name in wording.TESTS),
        "\n".join(notes) or "none",
        f"{ORIGIN_SIGNS[row.origin.how]} {row.origin.how}",
        "\n".join(f"{wording.describe_origin(origin)}: {', '.join(names)}" for origin, names in origins.items()),
        "yes" if row.sampled else "no",
        row.commit,
        ", ".join(filter(None, [marks.label(mark) if mark else "", *programs.list_labels(row)])),
        marks.REVIEW_NAMES[mark.review] if mark else "",
        " ".join(filter(None, [programs.describe(row), marks.describe(mark) if mark else ""])),
        *_BLANKS,
    )


def _sample_row(row: Row) -> Sequence[Cell]:
    return (*_change(row), *(_describe_result(wording.result_of(row, name)) for name in wording.TESTS), *_BLANKS)


def _describe_result(result: TestResult) -> str:
    origin = f"\n{wording.describe_origin(result.origin)}" if result.origin else ""
    return f"{wording.STATUS_NAMES[result.status]}: {wording.explain_result(result)}{origin}"


def _deviations(register: Register) -> Iterator[Sequence[Cell]]:
    for row, test, result in summary.deviations(register):
        origin = wording.describe_origin(result.origin or row.origin)
        status = wording.STATUS_NAMES[result.status]
        yield (*_change(row), test.heading, status, result.detail, result.waiver or "none", origin, BLANK, *_BLANKS)
    rows = {row.id: row for row in register.rows}
    for entry in register.contradictions:
        change = _change(rows[entry.row]) if entry.row in rows else (entry.row, "", "")
        found = f"found on {entry.found_on}"
        yield (*change, "Contradiction", "deviation", entry.message, "none", found, BLANK, *_BLANKS)


def _unknown(register: Register) -> Iterator[Sequence[Cell]]:
    for branch in register.completeness:
        topic = f"Changes to {branch.branch}"
        for first, last in branch.not_read:
            yield "not read yet", branch.repository, _time(first), topic, f"{first} to {last} is not read yet."
        for mismatch in branch.mismatches:
            name = Link(f"{branch.repository} {mismatch.commit[:12]}", mismatch.page)
            yield "mismatch", name, _time(mismatch.when), topic, mismatch.message
        yield from (("not compared", branch.repository, "", topic, reason) for reason in branch.unread)
    yield from (("not read yet", "", "", "Reading stopped", notice) for notice in register.notices)
    for row in register.rows:
        for topic, reason in summary.unknown_values(row):
            yield "unknown", Link(row.id, row.page), _time(row.merged_at), topic, reason
