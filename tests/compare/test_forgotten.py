"""Number of results that are unknown or missing since the previous run."""

import pytest

from auditor.compare import Sides, compare
from auditor.compare.removed_results import count_losses
from tests.reports import minimal
from tests.runs.history.keeping import gate

OLD, NEW = "my-org/app#prod/a", "my-org/app#new/b"


@pytest.mark.parametrize(
    ("before", "after", "number"),
    [
        ([gate("pass", OLD)], [gate("unknown", OLD)], 1),
        ([gate("fail", OLD)], [gate("pass", OLD), gate("unknown", NEW)], 0),
        ([], [gate("unknown", NEW)], 0),
        ([minimal.result("duties.gate_quorum", "not_applicable", "*")], [gate("unknown", NEW)], 0),
        ([gate("pass", OLD)], [gate("unknown", "my-org/app/.gocdnext/prod.yaml")], 1),
        ([gate("pass", "my-org/old#prod/a")], [gate("pass", OLD), gate("unknown", NEW)], 0),
    ],
    ids=["unknown now", "a new job", "a new source", "the first job", "a file that cannot be read", "another name"],
)
def test_only_lost_results_are_counted(before, after, number):
    """New unknown results for a new job or source do not count."""
    old, new = minimal.make(before), minimal.make(after)
    renames = {"my-org/old": "my-org/app"}
    result = compare(Sides(old, new, "run 1", renames)).differences
    assert any(difference.change == "newly unknown" for difference in result)
    assert count_losses(result, old, new, renames) == number
