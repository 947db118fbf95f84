"""Print the days of a control in one line, with a sign for each day or for several days."""

from collections import Counter
from collections.abc import Iterable

from rich.text import Text

from auditor.model.history import ControlHistory, Days, State
from auditor.reports.common.words import CONFIRMED
from auditor.reports.text.lines import Line
from auditor.runs.history.days import SEVERITY_ORDER

SPANS = (1, 7, 14, 28, 91, 364)
"""Supported numbers of days per sign."""
SIGNS: dict[State, str] = {
    "pass": "·", "fail": "✕", "error": "!", "unknown": "?", CONFIRMED: "≈", "waived": "◇", "not observed": "_",
    "no longer kept": ":",
}  # fmt: skip
"""State -> sign. Days without a sign were not evaluated, or had no resource to evaluate."""
STATE_NAMES: dict[State, str] = {
    "pass": "passed", "fail": "failed", "error": "error", "unknown": "unknown", "waived": "waived",
    "not observed": "no run", "no longer kept": "evidence deleted", "not asked": "not evaluated",
    "not_applicable": "not applicable", CONFIRMED: "confirmed",
}  # fmt: skip
COLORS: dict[State, str] = {"fail": "red", "error": "red", "unknown": "yellow", "waived": "magenta", "pass": "green"}


def show_state(period: Days | ControlHistory) -> State:
    """Return the state for people, which can be `confirmed`."""
    return CONFIRMED if period.confirmed else period.state


def count_days(control: ControlHistory) -> int:
    """Return the number of days."""
    return sum(period.count for period in control.days)


def days_per_sign(total: int, width: int) -> int:
    """Return the number of days per sign with which the line fits."""
    return next((span for span in SPANS if total <= span * width), SPANS[-1])


def format_span(span: int) -> str:
    """Return a number of days as text, such as `1 day` or `2 weeks`."""
    return "1 day" if span == 1 else "1 week" if span == 7 else f"{span // 7} weeks"


def states_by_sign(days: list[Days], span: int) -> list[State]:
    """Return the state of each sign, the most severe of its days. Spans are counted back from the latest day."""
    single: list[State] = [show_state(period) for period in days for _ in range(period.count)]
    start = len(single) % span
    parts = [single[:start]] * bool(start) + [single[at : at + span] for at in range(start, len(single), span)]
    return [min(part, key=SEVERITY_ORDER.index) for part in parts]


def draw(days: list[Days], span: int) -> Text:
    """Return the line with colors."""
    line = Text(no_wrap=True)
    for state in states_by_sign(days, span):
        line.append(SIGNS.get(state, " "), COLORS.get(state, "dim"))
    return line


def legend(days: Iterable[Days], *, counted: bool = False) -> Line:
    """Return the legend of the signs, optionally with the number of days."""
    counts: Counter[State] = Counter()
    for period in days:
        counts[show_state(period)] += period.count
    entries = [
        f"{SIGNS[state]} {STATE_NAMES[state]}{f': {counts[state]:,}' * counted}" for state in SIGNS if counts[state]
    ]
    return Line(Text("   ".join(entries), "dim"), 2, 2)


def format_state(control: ControlHistory) -> str:
    """Return the current state, such as `passed since 2026-11-24`."""
    return f"{STATE_NAMES[show_state(control)]} since {control.since}"
