"""Estimate the work for the remaining steps of a workflow from the evaluated ones."""

from msgspec import Struct

MIN_SAMPLE = 100
"""Fewer evaluated steps give a lower estimate for different steps, because they can be unusual."""


class _SimilarSteps(Struct):
    """The amounts of the steps with one name."""

    remaining: int = 0
    remaining_weight: int = 0
    count: int = 0
    total: int = 0
    highest: int = 0


class Forecast(Struct):
    """Estimates an amount, such as the operations, for the steps that are still to be evaluated.

    If two steps with the same name are evaluated, they decide. Otherwise, the estimate for a step is a share of its
    weight, which is the highest usual amount for its size.
    """

    _similar: dict[str, _SimilarSteps] = {}
    _repeated: int = 0
    """The amount for the remaining steps of which two similar ones are evaluated."""
    _other_weight: int = 0
    """The weight of the other remaining steps."""
    _count: int = 0
    _weight: int = 0
    _used_weight: int = 0

    def plan(self, name: str, count: int, weight: int = 0) -> None:
        """Record how often a step is to be evaluated."""
        steps = self._similar.setdefault(name, _SimilarSteps())
        steps.remaining += count
        steps.remaining_weight += count * weight
        self._other_weight += count * weight

    def add(self, name: str, amount: int, weight: int = 0) -> int:
        """Record the amount of an evaluated step. Returns the estimate for the remaining steps."""
        steps = self._similar.setdefault(name, _SimilarSteps())
        self._include(steps, -1)
        steps.remaining, steps.remaining_weight = max(steps.remaining - 1, 0), max(steps.remaining_weight - weight, 0)
        steps.count, steps.total, steps.highest = steps.count + 1, steps.total + amount, max(steps.highest, amount)
        self._include(steps, 1)
        self._count += 1
        self._weight += weight
        self._used_weight += min(amount, weight)
        others = self._other_weight * self._used_weight // max(self._weight, 1)
        return self._repeated + others * min(self._count, MIN_SAMPLE) // MIN_SAMPLE

    def _include(self, steps: _SimilarSteps, sign: int) -> None:
        if steps.count > 1:  # the highest amount is omitted, because later steps can reuse its results
            self._repeated += sign * (steps.remaining * (steps.total - steps.highest) // (steps.count - 1))
        else:
            self._other_weight += sign * steps.remaining_weight
