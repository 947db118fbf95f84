"""A finding whose list of names grows is worse, although other words of its message change too."""

import pytest

from auditor.policy.finding_changes import changed_findings, compare_failures
from tests.reports import minimal


@pytest.mark.parametrize(
    ("before", "after", "change"),
    [
        ("1 action is not pinned: `a`.", "2 actions are not pinned: `a`, `b`.", "worse"),
        ("Job `x` gets `a` and `b`.", "Job `x` gets `a`, `c` and `b`.", "worse"),
        ("3 are loose: `a`, `b` and 1 more.", "4 are loose: `a`, `b` and 2 more.", "worse"),
        ("3 are loose: `a`, `b`, `c`.", "2 are loose: `a`, `b`.", "fails otherwise"),
        ("2 are loose: `a@v1`, `b`.", "2 are loose: `a@v2`, `b`.", "fails otherwise"),
        ("Job `x` uses `a`.", "In `prod`, job `x` runs `a`.", "fails otherwise"),
    ],
)
def test_a_longer_list_is_worse(before, after, change):
    previous, current = (minimal.result("a.b", "fail", findings=[minimal.finding(text)]) for text in (before, after))
    assert compare_failures(previous, current, *changed_findings(previous, current)) == change
