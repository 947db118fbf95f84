"""Limit the work for one workflow. Calls, matrices, events and scripts multiply each other, so a short file can need hours.

The work is counted and not timed, so that every machine gives the same report.
"""

from __future__ import annotations

from msgspec import Struct

MAX_OPERATIONS = 500_000
STEP, COMMAND = 50, 2
"""The operations for a step and for a command. Reading a value in an expression is one operation."""
MAX_RUN_JOBS = 1200
"""Jobs of one workflow, with those of the workflows that it calls."""
MAX_PAIRS = 125_000
"""Pairs of jobs of which one waits for the other, also through further jobs."""
MAX_RUN_STEPS = MAX_OPERATIONS // STEP
"""Steps of one workflow for all events and matrix values. They are counted before the work begins."""


class TooLargeError(Exception):
    """A workflow exceeds a limit. The message names the limit."""


class Budget(Struct, eq=False):
    """The work for one workflow so far."""

    operations: int = 0
    is_limited: bool = False

    def spend(self, operations: int) -> None:
        """Count work. Raises TooLargeError."""
        self.operations += operations
        if self.operations > MAX_OPERATIONS and self.is_limited:
            raise TooLargeError(
                f"its steps, commands and expressions need more than {MAX_OPERATIONS:,} operations "
                "for all events and matrix values"
            )
