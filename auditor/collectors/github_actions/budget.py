"""Limit the work for one workflow. Calls, matrices, events and scripts multiply each other, so a short file can need hours.

The work is counted and not timed, so that every machine gives the same report.
"""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct

from auditor.collectors.github_actions.workflow import Step

MAX_OPERATIONS = 500_000
STEP, COMMAND = 50, 4
"""The operations for a step, and for the first evaluation of a command. Reading a value in an expression, or tracing the
values of a command, is one operation."""
CHANGING_JOB = 600
"""The operations for a job that changes an environment or publishes. They stand for the controls that evaluate it later."""
MAX_RUN_JOBS = 1200
"""Jobs of one workflow, with those of the workflows that it calls."""
MAX_DEPLOYMENTS = 1200
"""Deployments of one workflow for all events and matrix values. Each costs as much as several steps."""
MAX_PAIRS = 125_000
"""Pairs of jobs of which one waits for the other, also through further jobs."""
MAX_TEST_PAIRS = 30_000
"""Pairs of a deployment and a migration, or a test or wait that can follow it. The controls evaluate each pair."""
MAX_IMAGE_PAIRS = 30_000
"""Pairs of a deployment and a push in the same or an earlier job. Each image can be an input of each deployment."""
MAX_RUN_STEPS = MAX_OPERATIONS // STEP
"""Steps of one workflow for all events and matrix values. They are counted before the work begins."""


class TooLargeError(Exception):
    """A workflow exceeds a limit. The message names the limit."""


class Budget(Struct, eq=False):
    """The work for one workflow so far."""

    operations: int = 0
    is_limited: bool = False
    _deployments: int = 0
    _image_pairs: int = 0
    _remaining: dict[str, int] = {}
    """Name of similar steps -> how often they are still to be evaluated."""
    _lowest: dict[str, int] = {}
    """Name of similar steps -> the fewest operations that one of them has needed."""
    _expected: dict[str, int] = {}
    """Name of similar steps -> the operations for the remaining ones, as soon as two are evaluated."""
    _expected_sum: int = 0

    def plan(self, steps: Iterable[Step], count: int) -> None:
        """Record how often the steps of a job are to be evaluated."""
        for name in map(_name_step, steps):
            self._remaining[name] = self._remaining.get(name, 0) + count

    def finish_step(self, step: Step, operations: int) -> None:
        """Estimate the remaining work from that for a step. Raises TooLargeError if the total exceeds the limit. Early
        estimates do not count, because they are too high if results can be reused."""
        name = _name_step(step)
        is_repeated, lowest = name in self._lowest, min(operations, self._lowest.get(name, operations))
        self._lowest[name], self._remaining[name] = lowest, max(self._remaining.get(name, 0) - 1, 0)
        expected = lowest * self._remaining[name] if is_repeated else 0
        self._expected_sum += expected - self._expected.get(name, 0)
        self._expected[name] = expected
        if self.operations > MAX_OPERATIONS // 10 and self.operations + self._expected_sum > MAX_OPERATIONS:
            self._refuse()

    def evaluate(self, commands: int) -> None:
        """Count the first evaluation of commands. Raises TooLargeError."""
        self.spend(COMMAND * commands)

    def spend(self, operations: int) -> None:
        """Count work. Raises TooLargeError."""
        self.operations += operations
        if self.operations > MAX_OPERATIONS:
            self._refuse()

    def add_deployments(self, count: int) -> None:
        """Count deployments. Raises TooLargeError."""
        self._deployments += count
        if self.is_limited and self._deployments > MAX_DEPLOYMENTS:
            raise TooLargeError(f"it has more than {MAX_DEPLOYMENTS:,} deployments for all events and matrix values")

    def add_image_pairs(self, count: int) -> None:
        """Count pairs of a deployment and a push. Raises TooLargeError."""
        self._image_pairs += count
        if self.is_limited and self._image_pairs > MAX_IMAGE_PAIRS:
            raise TooLargeError(f"it has more than {MAX_IMAGE_PAIRS:,} pairs of a deployment and a pushed image")

    def _refuse(self) -> None:
        if self.is_limited:
            raise TooLargeError(
                f"its jobs, commands and expressions need more than {MAX_OPERATIONS:,} operations "
                "for all events and matrix values"
            )


def _name_step(step: Step) -> str:
    """Return a name that is equal for steps with the same action or script, regardless of the arguments of a command."""
    if step.run is None:
        return step.uses.text if step.uses is not None else ""
    text = step.run.text.strip()
    return text if "\n" in text else " ".join(text.split()[:2])
