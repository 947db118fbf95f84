"""A count in a waiver or baseline also accepts findings that have items, except those of some controls."""

import pytest

from auditor.analysis.extents import Extent
from auditor.model.configuration import WaiverSpec
from auditor.model.place import At
from auditor.model.report import Finding, Result
from auditor.policy import baseline, waivers
from auditor.policy.finding_changes import find_worsening, is_widened

WATCHED, JOB = "rollouts.watched", "my-org/shop#release.yml/release"


def failed(control, *items):
    findings = [Finding(message="No job waits.", at=At(source=""), items=each) for each in items]
    return Result(control=control, aspect="design", subject=JOB, container="", status="fail", findings=findings)


def entry(control, size, **fields):
    messages = ["No job waits."] * size
    return baseline.Known(
        control=control, aspect="design", subject=JOB, since="2026-01-01", findings=messages, **fields
    )


@pytest.mark.parametrize(
    ("control", "names", "is_worse"),
    [
        (WATCHED, ["api"], False),
        (WATCHED, ["api", "cart"], True),
        ("migrations.forward_only", ["command: a"], False),
        ("branches.no_bypass", ["team a"], True),
        ("custom.mine", ["api"], True),
        ("rollouts.deployments_forbidden", ["weak-policy: a"], False),
        ("rollouts.deployments_forbidden", ["UPDATE"], True),
    ],
)
def test_a_count_accepts_as_many_findings_as_before(control, names, is_worse):
    result, known = failed(control, *([name] for name in names)), entry(control, 1, count=1)
    waiver = WaiverSpec(control=control, subject=JOB, count=1, reason="", requested_by="", approved_by="", expires="")
    row = waivers.SubjectResult(subject=JOB, container="", status="fail", failures=tuple(result.findings))

    assert bool(find_worsening(failed(control, []), result)) == is_worse
    assert bool(baseline._find_excess(known, result)) == is_worse
    assert baseline.is_worse(entry(control, len(names), items=names), known) == is_worse
    assert is_worse or waivers.apply_waivers([row], {0: waiver})[0][1] == 0


def test_an_entry_with_items_accepts_only_these():
    assert baseline.is_worse(entry(WATCHED, 1, items=["cart"]), entry(WATCHED, 1, items=["api"]))


@pytest.mark.parametrize(
    ("items", "others", "found", "expected"),
    [("ab", 0, "ab", False), ("ab", 0, "a", True), ("a", 1, "a", True), ("a", 0, "", False), ("ab", 0, "", True)],
)
def test_items_that_replace_a_count_widen_it_only_if_they_name_further_findings(items, others, found, expected):
    results = [failed(WATCHED, list(found))] if found else []
    assert is_widened(WATCHED, Extent(frozenset(items), others), Extent(others=1), results) == expected
