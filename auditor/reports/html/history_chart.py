"""A chart that shows the status of a control on each day, with the same information as text."""

from collections import Counter

from auditor.model.history import IN_FORCE, Line, Past, State
from auditor.model.record import Record
from auditor.reports.common.words import CONFIRMED
from auditor.words import plural

HEIGHTS: dict[State, int] = {
    "fail": 10, "error": 10, "unknown": 7, "waived": 5, CONFIRMED: 4, "pass": 2, "not_applicable": 2,
}  # fmt: skip
"""Status -> height of the bar, at most 10. Other states are gaps: a missing run, or a control that was not
evaluated."""
WIDTH = 120
"""Maximum width of the chart. A day is 3 wide if there is enough space."""
_STATE_TEXTS: dict[State, str] = {
    "fail": "failed on {}", "error": "error on {}", "unknown": "unknown on {}", "waived": "waived on {}",
    "not asked": "not evaluated on {}", "no longer kept": "no longer stored for {}", "not observed": "no run on {}",
    CONFIRMED: "confirmed on {}",
}  # fmt: skip
"""State -> text for the number of days."""
CURRENT_STATE: dict[State, str] = {
    "fail": "failed", "error": "error", "unknown": "unknown", "waived": "waived", "not_applicable": "not applicable",
    CONFIRMED: "confirmed",
}  # fmt: skip


_RUNS = {"missed": "missing", "could not judge": "with errors", "still to come": "dated in the future"}


class Chart(Record, frozen=True, kw_only=True):
    """The chart of a control."""

    number: int
    """Number of days."""
    width: int
    paths: list[tuple[str, str]]
    """CSS class and SVG path of each status."""
    description: str
    """The chart as text."""
    since: str
    """Current status and its first day."""


def charts(past: Past | None) -> dict[str, Chart]:
    """Return the chart of each control."""
    return {name: _chart(line) for name, line in past.controls.items() if line.days} if past is not None else {}


def _chart(line: Line) -> Chart:
    """Return the chart of a control. Passed and not applicable count as the same status."""
    paths: dict[str, str] = {}
    counts: Counter[State] = Counter()
    number = 0
    days = [(CONFIRMED if index in (line.confirmed or ()) else state, n) for index, (state, n) in enumerate(line.days)]
    for state, count in days:
        if height := HEIGHTS.get(state):
            name = "pass" if state in IN_FORCE else state
            paths[name] = f"{paths.get(name, '')}M{number} {10 - height}h{count}v{height}h-{count}z"
        counts["pass" if state in IN_FORCE else state] += count
        number += count
    texts = [text.format(plural(counts[state], "day")) for state, text in _STATE_TEXTS.items() if counts[state]]
    current = days[-1][0]
    return Chart(
        number=number,
        width=min(3 * number, WIDTH),
        paths=list(paths.items()),
        description=f"{plural(number, 'day')}: {', '.join(texts) or 'passed on each'}",
        since=f"{CURRENT_STATE.get(current, 'passed')} since {line.since}",
    )


def describe_runs(past: Past) -> str:
    """Return the number of stored runs and of irregular ones: `29 stored; 1 missing, 1 incomplete since 2026-11-01`."""
    counts: Counter[str] = Counter()
    for period in past.irregular:
        counts[period.what] += period.count if period.what == "missed" else 1
    problems = ", ".join(f"{count} {_RUNS.get(problem, problem)}" for problem, count in counts.items())
    return f"{past.runs:,} stored" + (f"; {problems} since {past.first}" if problems else "")
