"""Read cron expressions with five fields."""

from collections.abc import Iterable
from contextlib import suppress
from datetime import date, timedelta
from itertools import pairwise

NEVER = 4 * 365 + 1
"""The pause of a schedule that starts no run, or only one in four years."""
_FIRST_DAY = date(2024, 1, 1)
_MAX_EXPRESSIONS = 100
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")


def count_longest_pause(expressions: Iterable[str]) -> int:
    """Return the largest number of days from one run to the next: 1 if there is a run on each day. An invalid expression
    starts no run."""
    days = set[int]()
    for expression in [*expressions][:_MAX_EXPRESSIONS]:
        with suppress(ValueError):
            days.update(_list_days(expression))
    return max((later - earlier for earlier, later in pairwise(sorted(days))), default=NEVER)


def _list_days(expression: str) -> list[int]:
    """Return the days of four years with a run. Raises ValueError."""
    minute, hour, day, month, weekday = expression.lower().replace("?", "*").split()
    _expand(minute, 0, 59)
    _expand(hour, 0, 23)
    days, months = _expand(day, 1, 31), _expand(month, 1, 12, _MONTHS)
    weekdays = {each % 7 for each in _expand(weekday, 0, 7, _WEEKDAYS)}
    combine = all if day.startswith("*") or weekday.startswith("*") else any  # as POSIX requires
    dates = enumerate(_FIRST_DAY + timedelta(days=number) for number in range(NEVER))
    return [
        number
        for number, each in dates
        if each.month in months and combine((each.day in days, each.isoweekday() % 7 in weekdays))
    ]


def _expand(field: str, lowest: int, highest: int, names: tuple[str, ...] = ()) -> set[int]:
    """Return the values of a field such as `1,10-20/2`. Raises ValueError."""
    values = set[int]()
    for part in field.split(","):
        span, has_step, step = part.partition("/")
        words = [str(lowest), str(highest)] if span == "*" else span.split("-", 1)
        ends = [lowest + names.index(word) if word in names else int(word) for word in words]
        first, last = ends[0], highest if has_step and len(ends) == 1 else ends[-1]
        if not lowest <= first <= last <= highest or (has_step and int(step) < 1):
            raise ValueError(part)
        values.update(range(first, last + 1, int(step or 1)))
    return values
