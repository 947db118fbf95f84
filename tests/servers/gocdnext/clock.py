"""The simulated clock, and times as gocdnext writes them."""

import itertools
from datetime import datetime, timedelta

_FRACTIONS = (500_000, 123_456, 0, 250_000, 736_300, 694_000, 40)
"""Microseconds that give fractions of different lengths."""


class Clock:
    """A clock in UTC that moves only forward, and only if a test or an action moves it."""

    def __init__(self, now: datetime) -> None:
        self.now = now
        self._fractions = itertools.cycle(_FRACTIONS)

    def advance(self, **duration: float) -> datetime:
        """Move the clock by the arguments of `timedelta`, such as `days=2`."""
        return self.move_to(self.now + timedelta(**duration))

    def move_to(self, time: datetime) -> datetime:
        if time < self.now:
            raise ValueError(f"The clock cannot go back from {self.now} to {time}.")
        self.now = time
        return time

    def tick(self) -> datetime:
        """Move the clock into the next second, for a new action."""
        return self.move_to(self.now.replace(microsecond=next(self._fractions)) + timedelta(seconds=1))


def format_time(time: datetime) -> str:
    """Format a time like Go's JSON encoder, which drops trailing zeros from the fraction."""
    fraction = f".{time.microsecond:06}".rstrip("0").rstrip(".")
    return f"{time.replace(microsecond=0, tzinfo=None).isoformat()}{fraction}Z"


def format_seconds(time: datetime) -> str:
    """Format a time without its fraction."""
    return format_time(time.replace(microsecond=0))
