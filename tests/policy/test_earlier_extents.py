"""A count accepts no finding with items. Only an upgrade and a comparison with an earlier run still know what it meant."""

import pytest

from auditor.model.configuration import WaiverSpec
from auditor.model.place import At
from auditor.model.report import Finding, Result
from auditor.policy import baseline, waivers
from auditor.policy.finding_changes import find_worsening
from auditor.policy.upgrade.extents import ADVICE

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
def test_a_count_can_be_upgraded_to_as_many_findings_as_it_stood_for(control, names, is_worse):
    result, known = failed(control, *([name] for name in names)), entry(control, 1, count=1)
    waiver = WaiverSpec(control=control, subject=JOB, count=1, reason="", requested_by="", approved_by="", expires="")
    row = waivers.SubjectResult(subject=JOB, container="", status="fail", failures=tuple(result.findings))

    assert bool(find_worsening(failed(control, []), result)) == is_worse
    assert baseline.was_known(known, result) != is_worse
    assert baseline.is_worse(entry(control, len(names), items=names), known) == is_worse
    [(applied, number)] = waivers.apply_waivers([row], "design", {0: waiver})
    assert (number, ADVICE in applied.failures[0].unaccepted) == (None, not is_worse)


def test_an_entry_with_items_accepts_only_these():
    assert baseline.is_worse(entry(WATCHED, 1, items=["cart"]), entry(WATCHED, 1, items=["api"]))
