"""Evaluate the condition of a job for many simulated runs at once, which differ in the results of earlier jobs.

A workflow needs one run for each job that can fail. Runs are evaluated together if the condition reads the same results
in them, so that the work grows with the length of the condition and not with the number of runs.
"""

from collections.abc import Mapping
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.values.lookup import Lookup, Path
from auditor.readers.github_expressions import Expression, Status, Values
from auditor.readers.github_expressions.evaluate import get_result
from auditor.readers.github_expressions.parse import Access, Call, Comparison, Literal, Logical, Not

_RESULTS = Access("needs", (None, "result"))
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
        lookup = replace(self.lookup, find_result=self._find_result)
        read_context = partial(self._read_unordered, lookup) if runs and _ignores_order(expression) else lookup
        while runs:
            self._run, self._alike = runs & -runs, runs
            truth = get_result(expression, read_context, self.status).truth
            true |= self._alike if True in truth else 0
            false |= self._alike if False in truth else 0
            runs &= ~self._alike
        return true, false

    def _read_unordered(self, lookup: Lookup, path: Path) -> Values:
        """Return a context value. Runs agree in `needs.*.result` if the same results occur, regardless of the job."""
        alike, values = self._alike, lookup(path)
        if len(path) == 1 and path[0].lower() == "needs":
            failed = skipped = succeeded = 0
            for job in (lookup.prefix + need.text for need in lookup.node.job.needs):
                failures, skips = self.failed.get(job, 0), self.skipped.get(job, 0)
                failed |= failures
                skipped |= skips & ~failures
                succeeded |= ~(failures | skips)
            for runs in (failed, skipped, succeeded):
                alike &= runs if runs & self._run else ~runs
            self._alike = alike
        return values

    def _find_result(self, job: str) -> str:
        for result, runs in (("failure", self.failed.get(job, 0)), ("skipped", self.skipped.get(job, 0))):
            if runs & self._run:
                self._alike &= runs
                return result
            self._alike &= ~runs
        return "success"


def _ignores_order(expression: Expression) -> bool:
    """Return whether an expression reads the whole context `needs` only to search its results for a word."""
    match expression:
        case Call("contains", (results, Literal(str(word)))) if word.isalpha() and _lists_results(results):
            return True
        case Call("tojson", (Access("needs", ()),)):  # the text is unknown in each run, because it contains outputs
            return True
        case Call(arguments=parts) | Logical(operands=parts):
            return all(map(_ignores_order, parts))
        case Comparison(left=left, right=right):
            return _ignores_order(left) and _ignores_order(right)
        case Not(operand=operand):
            return _ignores_order(operand)
        case Access(str(), keys):
            return bool(keys) and all(isinstance(key, str) for key in keys)
    return isinstance(expression, Literal)


def _lists_results(expression: Expression) -> bool:
    """Return whether an expression is `needs.*.result`, also as a text with separators."""
    match expression:
        case Call("join" | "tojson", (results,)) | Call("join", (results, Literal("," | ", " | " "))):
            return results == _RESULTS
    return expression == _RESULTS
