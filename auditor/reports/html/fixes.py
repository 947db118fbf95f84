"""The fixes at the top of the HTML report, each with its source lines and the findings that it resolves."""

from __future__ import annotations

from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.readers.text.regex import compile_lazily
from auditor.reports.common import priorities
from auditor.reports.html import pages

MOST_FIXES = 8
"""Number of fixes that the page lists. All but the first three are folded."""
MOST_LINES = 8
"""Number of lines of a text to paste above which it is folded."""
_SENTENCE_START = compile_lazily(r"(?<=\.) (?=[A-Z])")


class Fix(NamedTuple):
    """A cause with what the page shows of it."""

    priority: priorities.Priority
    instruction: str
    """The first sentence of the fix."""
    source: pages.FindingGroup
    example: str
    is_long: bool
    controls: list[tuple[str, int, str]]
    """Each control whose findings are resolved: ID, number of findings, and anchor of the first one."""


def first_fixes(report: Report) -> tuple[list[Fix], int]:
    """Return the most important fixes, and the number of the others. Critical ones take precedence over the rest.
    The fixes that complete the effect of the first three are always listed."""
    entries = priorities.rank(report)
    candidates = [*entries[: priorities.FIRST], *priorities.also_critical(entries), *entries]
    numbers = set(list(dict.fromkeys(entry.number for entry in candidates))[:MOST_FIXES])
    planned = {entry.result.container for entry in entries[: priorities.FIRST] if entry.effect}
    numbers.update(entry.number for entry in entries if entry.effect and entry.result.container in planned)
    return [_describe(report, entries[number - 1]) for number in sorted(numbers)], len(entries) - len(numbers)


def _describe(report: Report, priority: priorities.Priority) -> Fix:
    example = priority.example.strip("\n")
    by_control = group_by(priority.results, lambda result: result.control)
    source, line = pages.quote(report, priority.finding), priority.finding.at.line
    # The lines of a recorded response are not what the reader edits.
    lines = [entry for entry in source.lines if abs(entry[0] - line) <= 1 and entry[1].strip() and not source.live]
    return Fix(
        priority=priority,
        instruction=_SENTENCE_START.split(priority.fix)[0],
        source=replace(source, lines=lines),
        example=example,
        is_long=example.count("\n") >= MOST_LINES,
        controls=[(name, len(results), pages.anchor(results[0])) for name, results in by_control.items()],
    )
