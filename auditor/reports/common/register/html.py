"""The register as one HTML file. It loads nothing and can be read and printed without JavaScript. With JavaScript, the
changes can be searched and filtered."""

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from markupsafe import Markup

from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.register import MarkedChange, Origin, Register, Row
from auditor.reports.common.register import marks, programs, summary, wording
from auditor.reports.common.register.values import Values, minute, values_by_origin, values_of
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import ORIGIN_SIGNS, encode_text, one_line
from auditor.reports.html import templates
from auditor.reports.html.pages import mark_code
from auditor.words import plural

MAX_NAMES = 12
"""Maximum number of changes that are named for one reason. The register states the reason for each change."""
MAX_TABLE_ROWS = 300
"""With more changes, a browser lays out only the visible ones. The page looks the same."""


class Entry(NamedTuple):
    """A change with what the page shows about it."""

    row: Row
    values: Values
    origins: dict[Origin, list[str]]
    filters: list[str]
    """The filters that match the change."""
    mark: MarkedChange | None


def render(register: Register, layout: Layout = THIS_BUILD) -> bytes:
    """Return the page in UTF-8."""
    style, script = (templates.read_file(__package__, name, layout) for name in ("page.css", "page.js"))
    style = style.replace('"RUNNING"', templates.css_string(one_line(wording.heading(register))))
    marked = marks.by_row(register)
    entries = [_entry(row, marked.get(row.id)) for row in register.rows]
    origins = [origin for entry in entries for origin in entry.origins if origin.how == "reconstructed"]
    sources = layout.sort_texts({origin.source for origin in origins})
    environment = templates.environment(__package__, layout)
    environment.filters.update(code=mark_code, minute=minute, plural=plural, url=web_url)
    page = environment.get_template("page.html.j2").render(
        register=register,
        layout=layout,
        style=Markup(style),  # noqa: S704 - ours, and a quoted text
        script=Markup(script),  # noqa: S704 - ours
        policy=templates.content_security_policy(style, script),
        summary=summary,
        marks=marks,
        programs=programs,
        wording=wording,
        entries=entries,
        anchors={row.id: f"change-{number}" for number, row in enumerate(register.rows, 1)},
        several_repositories=len({row.repository for row in register.rows}) > 1,
        source_numbers={source: number for number, source in enumerate(sources, 1)},
        contradictions=wording.contradictions_by_row(register),
        matches=Counter(name for entry in entries for name in entry.filters),
        tests=wording.tests_of(register),
        filters=list(_filters(register)),
        readings=_readings,
        ORIGIN_SIGNS=ORIGIN_SIGNS,
        MAX_NAMES=MAX_NAMES,
        MAX_TABLE_ROWS=MAX_TABLE_ROWS,
    )
    return encode_text(page)


def _entry(row: Row, mark: MarkedChange | None) -> Entry:
    values = values_of(row)
    statuses = {test.letter: wording.result_of(row, name).status for name, test in wording.TESTS.items()}
    conditions = {
        "deviation": row.status in wording.DEVIATIONS,
        "unknown": any(summary.unknown_values(row)),
        "passed": row.status == "pass",
        "sample": row.sampled,
        "bypass": mark is not None and bool(mark.bypass),
        "emergency": mark is not None and bool(mark.emergency),
        **{f"program-{role}": bool(programs.list_programs(row, role)) for role in programs.LABELS},
        row.origin.how: True,
        **{f"{letter}-deviation": status in wording.DEVIATIONS for letter, status in statuses.items()},
        **{f"{letter}-{status}": True for letter, status in statuses.items()},
    }
    filters = [name for name, applies in conditions.items() if applies]
    return Entry(row, values, values_by_origin(row, values), filters, mark)


def _filters(register: Register) -> Iterator[tuple[str, str]]:
    """Yield the name and the label of each filter."""
    tests = wording.tests_of(register).values()
    yield "deviation", "With a deviation, also waived"
    yield from ((f"{test.letter}-deviation", f"{test.failure} ({test.letter})") for test in tests)
    yield "unknown", "With an unknown result"
    yield from ((f"{test.letter}-unknown", test.question) for test in tests)
    yield "bypass", "With a bypass"
    yield "emergency", "Emergency changes"
    if any(map(programs.list_programs, register.rows)):
        yield from ((f"program-{role}", label.capitalize()) for role, label in programs.LABELS.items())
    yield "F-pending", "Not deployed yet"
    yield "passed", "Passed"
    yield "sample", "In the sample"
    yield "observed", "Observed"
    yield "reconstructed", "Reconstructed"


def _readings(entry: Entry) -> dict[tuple[str, str], list[str]]:
    """Return the names of the values of a change for each way and date of reading."""
    readings: dict[tuple[str, str], list[str]] = {}
    for origin, names in entry.origins.items():
        readings.setdefault((origin.how, origin.on), []).extend(names)
    return readings
