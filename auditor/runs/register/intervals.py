"""Times in RFC 3339, and intervals from a start to before an end."""

from collections.abc import Iterable
from datetime import timedelta

from auditor.readers.text.times import format_time, parse_time

type Interval = tuple[str, str]
DAY = 86400


def shift(time: str, seconds: int) -> str:
    """Return a later time, or an earlier one for negative seconds."""
    return format_time(parse_time(time) + timedelta(seconds=seconds))


def midnight(time: str) -> str:
    """Return the beginning of the day of a date or time."""
    return f"{time[:10]}T00:00:00Z"


def of_dates(first: str, last: str) -> Interval:
    """Return the interval that contains both dates completely."""
    return midnight(first), shift(midnight(min(last, "9999-12-30")), DAY)


def merge(intervals: Iterable[Interval]) -> list[Interval]:
    """Return the same times as sorted intervals that do not touch each other."""
    merged: list[Interval] = []
    for start, end in sorted(intervals):
        if merged and start <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        elif start < end:
            merged.append((start, end))
    return merged


def subtract(whole: Interval, parts: Iterable[Interval]) -> list[Interval]:
    """Return the times of an interval that none of the parts contains."""
    position, end = whole
    rest = []
    for part_start, part_end in merge(parts):
        if position < min(part_start, end):
            rest.append((position, min(part_start, end)))
        position = max(position, part_end)
    return [*rest, (position, end)] if position < end else rest
