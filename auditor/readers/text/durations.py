"""Parse durations such as `30m`, `24h`, `400d` and `2w`, and count missing runs."""

import re

_UNITS = {"m": 60, "h": 3600, "d": 86400, "w": 7 * 86400}


def parse_duration(duration: str) -> int:
    """Return a duration in seconds, or 0 if the text is not a duration."""
    match = re.fullmatch(r"([0-9]{1,6})([mhdw])", duration.strip())
    return int(match[1]) * _UNITS[match[2]] if match else 0


def grace_period(interval: int) -> int:
    """Return how many seconds late a scheduled run may be: one twelfth of its interval, but at least half an hour."""
    return max(interval // 12, 1800)


def count_overdue(passed: int, interval: int) -> int:
    """Return the number of missing runs after `passed` seconds without a run. 0 without an interval, because there is
    no schedule."""
    return max(0, -(-(passed - grace_period(interval)) // interval) - 1) if interval else 0
