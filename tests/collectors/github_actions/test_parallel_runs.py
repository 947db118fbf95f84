"""Conditions that read the results of all needed jobs, evaluated for many runs at once."""

from itertools import product
from unittest.mock import patch

import pytest

from auditor.collectors.github_actions.jobs.parallel_runs import ParallelRuns
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import Status, parse
from tests.collectors.github_actions.values.contexts import lookup_of


def after_jobs(names: list[str]) -> Lookup:
    """Return the contexts of a job that needs these jobs."""
    jobs = dict.fromkeys(names, "") | {"last": f"needs: {names}, "}
    lines = (f"  {name}: {{{needs}runs-on: x, steps: [{{run: make}}]}}\n" for name, needs in jobs.items())
    return lookup_of("on: workflow_dispatch\njobs:\n" + "".join(lines), "last")


@pytest.mark.parametrize(
    "condition",
    [
        "contains(needs.*.result, 'failure')",
        "contains(toJSON(needs.*.result), 'success') == false",
        "!(needs.a.result == 'skipped' || contains(needs.*.result, 'failure') || needs.b.result == 'success')",
        "contains(join(needs.*.result, ' '), 'skipped')",
        "contains(toJSON(needs), 'failure') == (needs.a.result == 'success')",
        "contains(join(needs.*.result), 'failure,success')",
        "contains(join(needs.*.result, ''), 'failuresuccess')",
        "contains(needs.*.result, 'skipped') == startsWith(join(needs.*.result), 'failure')",
    ],
)
def test_runs_have_the_same_result_together_and_alone(condition):
    runs = [dict(zip("abc", each, strict=True)) for each in product(("success", "failure", "skipped"), repeat=3)]
    failed, skipped = (
        {job: sum(1 << number for number, run in enumerate(runs) if run[job] == result) for job in "abc"}
        for result in ("failure", "skipped")
    )
    parallel = ParallelRuns(after_jobs(["a", "b", "c"]), Status(), failed, skipped)
    true, false = zip(*(parallel.select(parse(condition), 1 << number) for number in range(len(runs))), strict=True)
    assert parallel.select(parse(condition), 2 ** len(runs) - 1) == (sum(true), sum(false))


@pytest.mark.parametrize(
    ("results", "is_decided"),
    [
        ("needs.*.result", True),
        ("join(needs.*.result, ',')", True),
        ("toJSON(needs.*.result)", True),
        ("toJSON(needs)", False),
    ],
)
def test_work_is_linear_in_the_number_of_needed_jobs(results, is_decided):
    failed = {f"job{number}": 1 << number for number in range(50)}
    lookup, runs = after_jobs(list(failed)), sum(failed.values())
    with patch.object(ParallelRuns, "_find_result", autospec=True, side_effect=ParallelRuns._find_result) as find:
        selected = ParallelRuns(lookup, Status(), failed).select(parse(f"!contains({results}, 'failure')"), runs)
    assert selected == (0 if is_decided else runs, runs)
    assert find.call_count == len(failed)
