"""A proposed change on one screen: the verdict, the paths before and after, one entry for each cause, and what is
fixed."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.comparison import Comparison
from auditor.model.place import At
from auditor.model.report import Report
from auditor.reports.common import change_answer, change_entries, changes, shared, unverified
from auditor.reports.common.change_entries import Entry, Summary
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.stages import stages
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text import quoting
from auditor.reports.text.lines import EMPTY, Line, elide, height, unbroken
from auditor.words import plural, shorten, shorten_list

ROWS = 45
"""Number of rows to fill. The first entry is always shown."""
_MOST_ENTRIES = 7
_MOST_EXAMPLE_LINES = 6
_LONGEST, _LONGEST_TITLE, _LONGEST_STAGE = 600, 200, 60
_LEVELS = {"fails": ("✕", "red"), "warns": ("!", "yellow"), "unknown": ("?", "yellow")}
_STYLES = {"person": "green", "open": "bold red", "automatic": "", "unknown": "yellow"}


def lines(report: Report, comparison: Comparison, entries: list[Entry], width: int) -> list[Line]:
    """Return the summary. Details give way to further entries."""
    if change_answer.is_harmless(comparison):
        sign = "? " if change_answer.describe_limits(report, comparison) else ""
        return [Line(Text.assemble((sign, "yellow"), change_answer.describe_in_one_line(report, comparison)), 0, 2)]
    start, end = list(opening(report, comparison, brief=True)), list(_closing(report, comparison))
    results = changes.results_by_key(report, comparison.differences)
    shown = [(entry, change_entries.summarize(report, entry, results)) for entry in entries[:_MOST_ENTRIES]]
    for count, detailed in change_entries.layouts(len(shown)):
        items = [
            line
            for number, (entry, summary) in enumerate(shown[:count], 1)
            for line in _entry(report, number, entry, summary, width, detailed=number <= detailed)
        ]
        more = [_title(number, summary) for number, (_, summary) in enumerate(shown, 1) if number > count]
        more += [Line(Text(f"and {plural(len(entries) - len(shown), 'more cause')}", "bold"))] * (
            len(entries) > len(shown)
        )
        more = [EMPTY, *more] if more else []
        if height([*start, *items, *more, *end], width) <= ROWS:
            break
    return [*start, *items, *more, *acceptances(comparison), *end]


def opening(report: Report, comparison: Comparison, *, brief: bool = False) -> Iterator[Line]:
    """Yield the verdict, the number of people, and the paths before and after. `brief` leaves out what did not change."""
    answer = change_answer.headline(report, comparison)
    if answer:
        color = "red" if comparison.exit_code else "yellow" if change_answer.needs_review(comparison) else "green"
        yield Line(Text(f"{answer}.", f"bold {color}"), 0, 2)
    counts = f"{changes.headlines(comparison)[0]}." if brief else changes.headline(comparison)
    yield Line(Text(counts, "" if answer else "bold"), 0, 2)
    for reason in change_answer.list_unknown(report, comparison):
        yield Line(Text.assemble(("? ", "yellow"), shorten(reason, _LONGEST)), 0, 2)
    if numbers := change_answer.numbers(report, comparison, brief=brief):
        yield Line(Text(numbers), 0, 2)
    if assumed := change_answer.assumptions(report, comparison, brief=brief):
        yield Line(Text(assumed), 0, 2)
    yield from (Line(Text(line), 0, 2) for line in change_marks.describe_marks(comparison))
    if rows := change_answer.rows(report, comparison):
        yield EMPTY
        yield from _paths(rows)
    if warning := unverified.describe_findings(report, comparison):
        yield EMPTY
        yield Line(Text.assemble(("NOT VERIFIED: ", "bold yellow"), warning), 0, 2)


def acceptances(comparison: Comparison) -> Iterator[Line]:
    """Yield each waiver and confirmation that the change adds or edits."""
    if texts := changes.list_acceptances(comparison):
        yield EMPTY
        yield Line(Text("Waivers and confirmations in this change", "bold"), 0, 2)
        yield from (Line(Text(f"- {text}"), 2, 2) for text in texts)


def _paths(rows: list[change_answer.Row]) -> Iterator[Line]:
    """Yield who makes the change on each path, and the review, job and approval that it passes."""
    for row in rows:
        found = stages(row.path, row.service)[:4] if row.path is not None else []
        words = [Text(elide(stage.phrase, _LONGEST_STAGE), _STYLES[stage.state]) for stage in found]
        yield Line(Text.assemble((f"{row.side.lower():<8}", "bold"), Text(", ").join(words) or row.number), 2, 8)


def _closing(report: Report, comparison: Comparison) -> Iterator[Line]:
    if fixed := change_answer.describe_fixed(report, comparison):
        yield EMPTY
        yield Line(Text.assemble(("✓ Fixed: ", "bold green"), f"{shorten(fixed, _LONGEST)}."), 0, 2)
    if harmless := [one for one in comparison.settings if not one.breaks and not one.switches_off]:
        yield EMPTY
        names = shorten_list([one_line(setting.file) for setting in harmless], 3)
        yield Line(Text.assemble((f"{names}  ", "bold"), changes.describe_setting(harmless[0])), 0, 2)
    has_details = bool(comparison.differences or comparison.settings or comparison.services or comparison.lost_evidence)
    yield from [EMPTY] * has_details
    yield Line(Text(changes.basis(report, comparison) + " For all details, add -v." * has_details, "dim"), 0, 2)


def _title(number: int, summary: Summary) -> Line:
    sign, color = _LEVELS[summary.level]
    severity = (f" ({summary.severity})" if summary.severity else "", color)
    title = (shorten(summary.title, _LONGEST_TITLE), "bold")
    return Line(Text.assemble((f"{number} {sign} ", f"bold {color}"), title, severity), 0, 4)


def _read_edited_lines(report: Report, summary: Summary) -> tuple[str, str]:
    """Return the removed and the added line of an entry. Each is "" if there is none, or if it cannot be read."""
    at, edit = summary.at, summary.edit
    if at is None or edit is None:
        return "", ""
    before = quoting.read_earlier_line(report, At(source=at.source, line=edit.removed_line), edit.old_blob)
    return before.strip(), quoting.read_line(report, at).strip() if edit.added else ""


def _entry(
    report: Report, number: int, entry: Entry, summary: Summary, width: int, *, detailed: bool
) -> Iterator[Line]:
    """Yield an entry with its title, its changed line and its fix."""
    yield from (EMPTY, _title(number, summary))
    if summary.at is not None and not summary.cause:
        yield Line(Text.assemble(("┌─ ", "dim"), (shared.evidence_location(report, summary.at), "cyan")), 4, 3)
    before, after = _read_edited_lines(report, summary)
    if (edit := summary.edit) is not None:
        for mark, style, source, count in (("-", "red", before, edit.removed), ("+", "green", after, edit.added)):
            others = f"   ({plural(count, 'line')})" if count > 1 or not source else ""
            if count and (source or mark == "+" or not edit.added):
                text = elide(one_line(source), width - 6 - len(others))
                yield Line(Text.assemble((f"{mark} {text}", style), (others, "dim")), 4)
    is_needed = detailed or not ((before or after) and summary.severity)
    texts = [
        summary.cause,
        summary.message if is_needed else "",
        summary.path if detailed or not summary.severity else "",
    ]
    yield from (Line(Text(shorten(text, _LONGEST)), 4, keeps_code=summary.level == "unknown") for text in texts if text)
    if summary.fix:
        yield Line(Text.assemble(("= ", "bold green"), shorten(summary.fix, _LONGEST)), 4, 2, keeps_code=True)
    example = escape_controls(summary.example).strip("\n").expandtabs(4).splitlines() if detailed else []
    yield from (unbroken(line, 8, "green") for line in (example if len(example) <= _MOST_EXAMPLE_LINES else ()))
    if entry.differences:
        first, *rest = sorted(entry.differences, key=lambda one: one.control != summary.control)
        others_found = ", ".join(changes.count_differences(rest))
        text = f"{one_line(first.control)}   {changes.describe_type(first)}" + f". Also: {others_found}" * bool(
            others_found
        )
        yield Line(Text(text, "dim"), 4, 2)
