"""Estimate the work for the remaining steps of a workflow from the evaluated ones."""

from __future__ import annotations

from msgspec import Struct

MIN_SAMPLE = 100
"""Fewer evaluated steps give a lower estimate for different steps, because they can be unusual."""


class _SimilarSteps(Struct):
    """The amounts of the steps with one name."""

    remaining: int = 0
    count: int = 0
    total: int = 0
    highest: int = 0


class Forecast(Struct):
    """Estimates an amount, such as the operations, for the steps that are still to be evaluated."""

    usual: int
    """The highest amount of a usual step. A higher amount is only expected of similar steps."""
    _similar: dict[str, _SimilarSteps] = {}
    _repeated: int = 0
    """The amount for the remaining steps of which two similar ones are evaluated."""
    _others: int = 0
    """The number of the other remaining steps."""
    _count: int = 0
    _usual_total: int = 0

    def plan(self, name: str, count: int) -> None:
        """Record how often a step is to be evaluated."""
        self._similar.setdefault(name, _SimilarSteps()).remaining += count
        self._others += count

    def add(self, name: str, amount: int) -> int:
        """Record the amount of an evaluated step. Returns the estimate for the remaining steps."""
        steps = self._similar.setdefault(name, _SimilarSteps())
        self._include(steps, -1)
        steps.remaining, steps.highest = max(steps.remaining - 1, 0), max(steps.highest, amount)
        steps.count += 1
        steps.total += amount
        self._include(steps, 1)
        self._count += 1
        self._usual_total += min(amount, self.usual)
        return self._repeated + self._others * self._usual_total // max(self._count, MIN_SAMPLE)

    def _include(self, steps: _SimilarSteps, sign: int) -> None:
        if steps.count > 1:  # the highest amount is omitted, because later steps can reuse its results
            self._repeated += sign * (steps.remaining * (steps.total - steps.highest) // (steps.count - 1))
        else:
            self._others += sign * steps.remaining
