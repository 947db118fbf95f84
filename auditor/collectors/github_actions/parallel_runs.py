"""Evaluate the condition of a job for many simulated runs at once, which differ in the results of earlier jobs.

A workflow needs one run for each job that can fail. Runs are evaluated together if the condition reads the same results
in them, so that the work grows with the length of the condition and not with the number of runs.
"""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.lookup import Lookup
from auditor.readers.github_expressions import Expression, Status
from auditor.readers.github_expressions.evaluate import get_result
from auditor.readers.github_expressions.parse import Logical

Runs = int
"""A set of simulated runs, with one bit for each."""


class ParallelRuns(Struct):
    """Runs in which the status functions have the same values."""

    lookup: Lookup
    status: Status
    failed: Mapping[str, Runs]
    """ID of a job -> the runs in which it fails."""
    skipped: Mapping[str, Runs] = {}
    _run: Runs = 0
    """The run that is being evaluated."""
    _alike: Runs = 0
    """The runs that agree with it in all results that were read."""

    def select(self, expression: Expression, runs: Runs) -> tuple[Runs, Runs]:
        """Return the runs in which an expression can be true, and those in which it may be false."""
        if not isinstance(expression, Logical):
            return self._evaluate(expression, runs)
        if expression.operator == "||":
            true = 0
            for operand in expression.operands:
                operand_true, runs = self.select(operand, runs)
                true |= operand_true
            return true, runs
        false = dependent = 0
        for operand in expression.operands:
            runs, operand_false = self.select(operand, runs)
            dependent |= false & operand_false  # two operands with unknown values can exclude each other
            false |= operand_false
        return runs & ~dependent | self._evaluate(expression, runs & dependent)[0], false

    def _evaluate(self, expression: Expression, runs: Runs) -> tuple[Runs, Runs]:
        true = false = 0
        while runs:
            self._run, self._alike = runs & -runs, runs
            truth = get_result(expression, replace(self.lookup, find_result=self._find_result), self.status).truth
            true |= self._alike if True in truth else 0
            false |= self._alike if False in truth else 0
            runs &= ~self._alike
        return true, false

    def _find_result(self, job: str) -> str:
        for result, runs in (("failure", self.failed.get(job, 0)), ("skipped", self.skipped.get(job, 0))):
            if runs & self._run:
                self._alike &= runs
                return result
            self._alike &= ~runs
        return "success"
