"""The people who have left, from `--leaver` or from an answer in a terminal."""

from collections.abc import Iterable

from auditor.config.baseline import is_date
from auditor.errors import UsageError
from auditor.words import clip


def parse_leavers(values: Iterable[str]) -> dict[str, str]:
    """Parse `NAME=YYYY-MM-DD` into name -> last day. A value can have several, separated by commas. Raises UsageError."""
    leavers: dict[str, str] = {}
    for entry in (part.strip() for value in values for part in value.split(",")):
        written, _, day = entry.rpartition("=")
        name, day = written.strip().removeprefix("@"), day.strip()
        if not (name and name.isprintable() and "=" not in name and is_date(day)):
            hint = "Write the login and the last day, such as `leo=2026-11-20`. Separate several people with commas."
            raise UsageError(f"`{clip(entry)}` is not a leaver with a date.", hint)
        if leavers.setdefault(name, day) != day:
            raise UsageError(f"`{clip(name)}` has two last days.", "Keep the later one.")
    return leavers
