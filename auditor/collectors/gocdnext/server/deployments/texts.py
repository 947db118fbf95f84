"""Format the times in sentences about deployments."""

from datetime import UTC, datetime


def moment(time: datetime) -> str:
    """Return `2026-12-13 18:00:08 UTC`."""
    return f"{time.astimezone(UTC):%Y-%m-%d %H:%M:%S} UTC"


def time_of_day(time: datetime, day: datetime) -> str:
    """Return `18:00:08 UTC`, with the date if it is not that of `day`."""
    text = moment(time)
    return text[11:] if text[:10] == moment(day)[:10] else text
