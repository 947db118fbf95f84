"""The findings to fix first: the most important ones with their source lines, and the next ones in one line each."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.analysis.plan_limits import add_limit, is_missing, remove_limit
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.readers.text.images import shorten_digests
from auditor.readers.text.regex import compile_lazily
from auditor.reports.common import services, shared, view
from auditor.reports.common.priorities import FIRST, Priority, also_critical, without_count
from auditor.reports.common.words import escape_controls, one_line, split_code
from auditor.reports.text import finding, snippet
from auditor.reports.text.fitting import SPACE, Need, Part, always, first_that_fits, height
from auditor.reports.text.lines import EMPTY, Line, lay_out, unbroken
from auditor.words import plural

MOST_LISTED = 8
"""Maximum number of further entries on the first screen."""
MOST_IN_FULL = 100
"""Maximum number of further entries at the beginning of the complete report."""
_SHORT_EXAMPLE = 6
"""Maximum number of lines to paste on the first screen."""
_ORDER = ", by access to production"
_SENTENCE = compile_lazily(r"(?<=\.)\s+(?=[A-Z])")


def parts(report: Report, entries: list[Priority], width: int) -> Iterator[Part]:
    """Yield the entries for the first screen, and the empty line after them."""
    if not entries:
        yield always(EMPTY)
        return
    hint = f"{_ORDER} (whole fix: `auditor explain NUMBER`)"
    yield always(EMPTY, Line(Text.assemble(("Fix first", "bold"), (hint, "dim")), 0, 2))
    for entry in entries[:FIRST]:
        yield SPACE if entry.number > 1 else [(Need.DETAIL, [EMPTY])]
        yield from _entry_parts(report, entry, width)
    if len(entries) > FIRST:
        yield from (always(EMPTY), _others_part(report, entries, width))
    yield [(Need.SPACE if len(entries) > FIRST else Need.ALWAYS, [EMPTY])]


def complete(report: Report, entries: Sequence[Priority], width: int) -> Iterator[Line]:
    """Yield the entries for the beginning of the complete report."""
    if entries:
        yield from (EMPTY, Line(Text.assemble(("Fix first", "bold"), (_ORDER, "dim"))))
    for entry in entries[:FIRST]:
        yield EMPTY
        yield from whole(report, entry, width)
    if others := entries[FIRST:]:
        yield from (EMPTY, Line(Text("Then", "bold")))
        yield from (
            _one_line(report, entry, f"{entry.number:>{len(str(len(entries)))}} ", one_line(entry.title), width)
            for entry in others[:MOST_IN_FULL]
        )
    if rest := others[MOST_IN_FULL:]:
        yield Line(Text(f"and {_count(rest)}. Their findings follow.", "dim"), 2, 2)


def whole(report: Report, entry: Priority, width: int) -> Iterator[Line]:
    """Yield an entry with its source line, its whole fix, and the text to paste."""
    yield _title(entry, one_line(entry.title))
    yield from snippet.location(report, entry.finding, width)
    yield from snippet.quote(report, entry.finding, width, _message(entry))
    yield from _fix(entry, entry.fix, width, entry.effect)
    yield from _example(entry)


def explanation(report: Report, entry: Priority, width: int) -> Iterator[Line]:
    """Yield an entry with all findings that it resolves. Each has its locations, and a fix that the entry lacks."""
    yield from whole(report, entry, width)
    control = report.controls[entry.result.control]
    yield EMPTY
    yield Line(Text.assemble(("Requirement: ", "bold"), one_line(control.summary or control.title)), 0, 2)
    yield EMPTY
    yield Line(Text(f"This fix resolves {plural(len(entry.results), 'finding')}:", "bold"))
    shown_excerpts: finding.ShownExcerpts = set()
    for name, results in group_by(entry.results, lambda result: result.control).items():
        label = (f"{finding.label(report, results[0])}  ", "bold red")
        title = view.headline(report, results)
        yield from (EMPTY, Line(Text.assemble(label, title, (f"  {name}", "dim")), 0, 2))
        for result in view.merge_duplicates(results):
            yield from finding.condition(report, [result], title)
            yield from finding.findings(report, result, shown_excerpts, width, [one_line(result.subject)])
    texts = shared.fixes(report, entry.result) if services.service_of(report, entry.result) is None else []
    if others := [text for text in texts if not _is_shown(text, entry)]:
        yield EMPTY
        yield from finding.fix(others)


def _is_shown(fix: str, entry: Priority) -> bool:
    """Return whether an entry contains all instructions of a fix, and all its text to paste."""
    shown = one_line(f"{without_count(entry.fix)} {entry.example}")
    return all(one_line(text).rstrip(".:") in shown for _, text in split_code(fix))


def _entry_parts(report: Report, entry: Priority, width: int) -> Iterator[Part]:
    """Yield the title, the location with its source line, and the fix."""
    title = _title(entry, one_line(entry.title))
    short = _short_title(entry, width - 2)
    first = _title(entry, short or f"A finding with severity {entry.severity}")
    is_needed = not short and height([title], width) <= 3
    yield [(Need.ALWAYS, [first]), (Need.FIXES if is_needed else Need.DETAIL, [title])]

    where = snippet.location(report, entry.finding, width)
    is_short = height(where, width) <= 2
    yield [
        (Need.FIXES if is_short else Need.DETAIL, where),
        (Need.SOURCE if is_short else Need.DETAIL, where + snippet.quote(report, entry.finding, width)),
        (Need.MESSAGE, where + snippet.quote(report, entry.finding, width, _message(entry))),
    ]

    fix, example = one_line(entry.fix), _example(entry)
    instruction, count = _SENTENCE.split(fix)[0], len(entry.results)
    last = _SENTENCE.split(remove_limit(fix, entry.plan_limit))[-1]
    if not is_missing(entry.plan_limit):
        instruction = add_limit(instruction, entry.plan_limit)
    resolves = f" Resolves {count:,} findings." if count > 1 else ""
    beginning, complete_fix = _fix(entry, instruction, width), _fix(entry, fix + resolves, width, entry.effect)
    is_short = height(beginning, width) <= 5
    versions = [
        (Need.FIXES, _fix(entry, f"The fix is in `explain {entry.number}`.", width)),
        (Need.FIXES if is_short else Need.WHOLE_FIX, beginning),
        (Need.EFFECT if is_short else Need.WHOLE_FIX, _fix(entry, instruction + resolves, width, entry.effect)),
        (Need.WHOLE_FIX, complete_fix),
    ]
    if "`process: reviewed`" in last and "`process: reviewed`" not in instruction:
        # The instruction may need GitHub Enterprise, so its alternative is shown with it.
        need = Need.EFFECT if is_short else Need.WHOLE_FIX
        versions.insert(3, (need, _fix(entry, f"{instruction} {last}{resolves}", width, entry.effect)))
    if 0 < len(example) <= _SHORT_EXAMPLE and height(example, width) == len(example):
        versions.append((Need.EXTRA, complete_fix + example))
    yield versions


def _title(entry: Priority, title: str) -> Line:
    number = f"{entry.number} "
    return Line(Text.assemble((number, "bold red"), (shorten_digests(title), "bold")), 0, len(number))


def _short_title(entry: Priority, room: int) -> str:
    """Return the title if it fits, or else the risk without the resource. Return "" if both are too long."""
    titles = (shorten_digests(one_line(entry.title)), entry.risk)
    return first_that_fits(titles, room)


def _message(entry: Priority) -> str:
    """Return the message of the finding, unless the title contains it."""
    message = one_line(entry.finding.message)
    return "" if message.removesuffix(".") in one_line(entry.title) else shorten_digests(message)


def _example(entry: Priority) -> list[Line]:
    """Return the text to paste."""
    source = escape_controls(entry.example).strip("\n").expandtabs(4)
    return [unbroken(line, snippet.gutter(entry.finding) + 5, "green") for line in source.split("\n") if source]


def _fix(entry: Priority, fix: str, width: int, effect: str = "") -> list[Line]:
    """Return a fix, and its effect below it. The ID of the control is added if the last row has room for it."""
    indent = snippet.gutter(entry.finding) + 1
    lines = [Line(Text.assemble(("= ", "bold green"), one_line(fix)), indent, 2, keeps_code=True)]
    *rows, last = lay_out(lines + [Line(Text(one_line(effect), "green"), indent + 2)] * bool(effect), width)
    if (space := width - last.cell_len - cell_len(control := one_line(entry.result.control))) >= 2:
        last.append(" " * space).append(control, "dim")
    return [Line(row) for row in (*rows, last)]


def _others_part(report: Report, entries: list[Priority], width: int) -> Part:
    """Return the further entries. The critical ones get their rows first, then one entry of each other control."""
    others, critical = entries[FIRST:], also_critical(entries)
    by_control = group_by(others, lambda entry: entry.result.control).values()
    candidates = [*critical, *(same[0] for same in by_control if same[0].severity != "critical")][:MOST_LISTED]
    rows = {
        entry.number: _one_line(report, entry, "  ", _short_title(entry, width - 2) or entry.title, width)
        for entry in candidates
    }
    part = always(Line(Text(f"Not shown: {_count(others)}.", "dim"), 0, 2))
    for count in range(1, len(candidates) + 1):
        shown, is_critical = candidates[:count], count <= len(critical)
        numbers = sorted(entry.number for entry in shown)
        total = len(critical if is_critical else others)
        severe = sum(entry.severity == "critical" for entry in shown)
        notes = [f"{count} of {total:,}"] * (count < total)
        notes += [f"{severe} critical"] * (bool(severe) and not is_critical)
        note = f" ({', '.join(notes)})" if notes else ""
        title = Line(Text.assemble(("Also critical" if is_critical else "Then", "bold"), (note, "dim")), 0, 2)
        is_next = count <= FIRST and all(entry.severity in ("critical", "high") for entry in shown)
        need = Need.CRITICAL if is_critical else Need.NEXT_FIXES if is_next else Need.OTHER_FINDINGS
        need = Need.LIMITS if is_critical and count == 1 else need
        part.append((need, [title, *(rows[number] for number in numbers)]))
    return part


def _count(entries: Sequence[Priority]) -> str:
    """Return `12 more fixes, 2 of them critical`."""
    critical = sum(entry.severity == "critical" for entry in entries)
    if critical == len(entries):
        return plural(critical, "more critical fix", "more critical fixes")
    return plural(len(entries), "more fix", "more fixes") + (f", {critical:,} of them critical" if critical else "")


def _one_line(report: Report, entry: Priority, prefix: str, title: str, width: int) -> Line:
    """Return the title of an entry after a prefix, with as much of its location as fits."""
    room, title = width - len(prefix), shorten_digests(title)
    where = shared.location(report, entry.finding)
    is_file = entry.finding.at.line and not shared.is_live(report, entry.finding.at)
    where = first_that_fits([where, where.rpartition("/")[2] if is_file else ""], room - cell_len(title) - 2)
    text = Text.assemble((prefix, "bold red" if entry.severity == "critical" else "bold"), title)
    text.append(" " * (room - cell_len(title + where)) + where if where else "", "cyan")
    return Line(text, 0, len(prefix) + 2 * prefix.isspace())
