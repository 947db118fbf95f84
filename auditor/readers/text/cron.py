"""Read cron expressions with five fields."""

import re
from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from itertools import pairwise

NEVER = 4 * 365 + 1
"""The pause of a schedule that starts no run, or only one in four years."""
_FIRST_DAY = datetime(2024, 1, 1, tzinfo=UTC)
_MAX_EXPRESSIONS = 100
_EXTENSION = re.compile(r"#|(?<!ju)l", re.IGNORECASE)
"""`#` and `L`, which `cronsim` supports, but the schedulers of CI systems do not."""


def count_longest_pause(expressions: Iterable[str]) -> int:
    """Return the largest number of days from one run to the next: 1 if there is a run on each day. An invalid expression
    starts no run."""
    days = set[int]()
    for expression in [*expressions][:_MAX_EXPRESSIONS]:
        days.update(_list_days(expression))
    return max((later - earlier for earlier, later in pairwise(sorted(days))), default=NEVER)


def _list_days(expression: str) -> list[int]:
    """Return the days of four years with a run."""
    from cronsim import CronSim, CronSimError

    if len(expression.split()) != 5 or _EXTENSION.search(expression):
        return []
    try:
        schedule = CronSim(expression.replace("?", "*"), _FIRST_DAY)
    except CronSimError, ValueError:
        return []
    # iterating over the schedule would return up to two million runs
    dates = enumerate(_FIRST_DAY + timedelta(days=number) for number in range(NEVER))
    return [number for number, each in dates if each.month in schedule.months and schedule.match_day(each)]
