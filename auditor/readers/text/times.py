"""Format and parse the times in evidence, records and reports: RFC 3339 in UTC, in whole seconds."""

from datetime import UTC, datetime, timedelta


def now() -> str:
    """Return the current time."""
    return format_time(datetime.now(UTC))


def format_time(time: datetime) -> str:
    """Format a time, which must be in UTC."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ")


def parse_time(text: str) -> datetime:
    """Parse a time. Without an offset, it is in UTC. Raises ValueError."""
    time = datetime.fromisoformat(text)
    return time if time.tzinfo is not None else time.replace(tzinfo=UTC)


def days_before(time: str, days: int) -> str:
    """Return the time in UTC that is some days earlier. Raises ValueError."""
    return format_time(parse_time(time).astimezone(UTC) - timedelta(days=days))


def seconds_between(start: str, end: str) -> int:
    """Return the seconds from one time to another. Raises ValueError."""
    return int((parse_time(end) - parse_time(start)).total_seconds())
