"""Assessments of a month and of several weeks with known events."""

import re

import pytest

from auditor.model.assessment import Sample
from auditor.runs.assessment import assessing, files, page
from auditor.runs.assessment.assessing import Options
from auditor.runs.history import Names
from auditor.runs.store import Store
from tests.runs.assessment import quarter
from tests.runs.history import thirty_days

pytestmark = pytest.mark.slow
SOC2 = "soc2-tsc-2017-2022"


@pytest.fixture(scope="module")
def month(tmp_path_factory):
    store = Store(str(thirty_days.create_organization(tmp_path_factory.mktemp("thirty")) / "runs"))
    asked = assessing.Options(
        framework=SOC2, period="2026-11-01..2026-11-30", names=Names({"my-org/shop": "my-org/store"})
    )
    return assessing.assess(store, store.runs(), asked)


@pytest.fixture(scope="module")
def weeks(tmp_path_factory):
    return quarter.create_store(tmp_path_factory.mktemp("quarter"))


def all_findings(told):
    return [
        (name, finding)
        for name, control in told.controls.items()
        for test in control.tests
        for finding in test.deviations
    ]


def test_findings_of_the_month(month):
    """They include the missing run and the incomplete run."""
    result = all_findings(month)
    assert sorted(
        (name, [subject.subject for subject in each.subjects], each.first.run, each.last.run, each.end)
        for name, each in result
    ) == [
        ("audit.ran_on_schedule", ["organization/schedule"], 14, 14, "in order"),
        ("audit.ran_on_schedule", ["organization/schedule"], 18, 18, "in order"),
        (
            "credentials.workload_identity",
            ["my-org/pay#prod/deploy-prod", "my-org/store#prod/deploy-prod"],
            1,
            29,
            "lasts",
        ),
        ("duties.gate_quorum", ["my-org/store#prod/deploy-prod", "my-org/store#prod/smoke-prod"], 6, 9, "in order"),
        ("pipelines.honoured_keys", ["my-org/pay/.gocdnext/prod.yaml"], 17, 17, "in order"),
    ]
    [waived] = [deviation for _, deviation in result if deviation.waivers]
    [waiver] = waived.waivers
    assert (waived.unwaived, waiver.first.run, waiver.requested_by, waiver.approved_by) == (11, 12, "sam", "ada")


def test_population_of_a_finding(month):
    """For one day, the results of a repository were unknown."""
    [test] = month.controls["duties.gate_quorum"].tests
    assert {item.subject: (item.outcome, bool(item.deviations)) for item in test.items} == {
        "my-org/pay#prod/deploy-prod": ("partly determined", False),
        "my-org/pay#prod/smoke-prod": ("partly determined", False),
        "my-org/store#prod/deploy-prod": ("deviated", True),
        "my-org/store#prod/smoke-prod": ("deviated", True),
    }


def test_page_lists_findings_once(month):
    """The limits include the day without a run and the incomplete run."""
    text = re.sub(r"<[^>]+>|\s+", " ", page.render(month))
    for once in ("requires 1 approval, not 2.", "OPS-311", "The file is rejected by gocdnext"):
        assert text.count(once) == 1, once
    top = text.partition("controls with evidence relevant")[0]
    assert "There was no run on 1 day: 2026-11-14." in top
    assert "run 17 is incomplete" in top
    assert "Past changes were not evaluated" in top
    assert not re.search(r"\bcompliant\b|\bcertified\b|\bmeets\b", text)


def test_events_are_listed_once(weeks):
    """Each event contains its authors, approvals and merge."""
    assessment = assessing.assess(
        weeks, weeks.runs(), assessing.Options(framework=SOC2, period="2026-11-10..2026-12-31", sample=Sample(size=5, seed=7))
    )  # fmt: skip
    [test] = assessment.controls["duties.changes_reviewed"].tests
    mine = [
        item for item in test.items if item.subject.startswith("my-org/pay@main/") and item.event.authors == ["dana"]
    ]
    assert len(mine) == len({item.subject for item in mine}) == 36  # one a day up to the last run
    assert {(deviation.event.approvers[0], deviation.event.merged_by, deviation.outcome) for deviation in mine} == {
        ("ben", "lee", "conformed")
    }
    assert all(item.event.when[:10] >= "2026-11-10" for item in test.items)
    assert test.outside == sum(change.when < "2026-11-10" for change in quarter.evidence(0).change.values()) > 0
    assert sum(item.sampled for item in test.items) == 5


def test_event_uses_results_of_other_runs(weeks):
    """An event does not change after it happened, so one run with a known result is enough."""
    assessment = assessing.assess(weeks, weeks.runs(), assessing.Options(framework=SOC2))
    [test] = assessment.controls["duties.changes_reviewed"].tests
    [item] = [item for item in test.items if item.subject == quarter.UNREAD]
    assert (item.outcome, item.event.approvers) == ("conformed", ["ben"])
    assert quarter.UNREAD not in {part.path for part in test.undetermined}
    [test] = (
        assessing.assess(weeks, weeks.runs()[1:2], assessing.Options(framework=SOC2))
        .controls["duties.changes_reviewed"]
        .tests
    )
    [item] = [item for item in test.items if item.subject == quarter.UNREAD]
    assert (item.outcome, item.event.approvers) == ("not determined", None)


def test_bypass_with_later_waiver(weeks):
    assessment = assessing.assess(weeks, weeks.runs(), assessing.Options(framework=SOC2))
    [deviation] = [
        deviation
        for _, deviation in all_findings(assessment)
        if deviation.waivers and deviation.subjects[0].subject == quarter.WAIVED
    ]
    assert (deviation.unwaived, deviation.waivers[0].requested_by, deviation.waivers[0].approved_by) == (
        2,
        "example-ada",
        "example-sam",
    )
    [test] = assessment.controls["duties.bypasses_explained"].tests
    assert {item.outcome for item in test.items if item.subject == quarter.WAIVED} == {"waived"}


def test_other_frameworks(weeks):
    for framework in ("slsa-1.2", "ssdf-1.1", "cis-sscs-1.0", "pci-4.0.1"):
        made = files(weeks, weeks.runs()[-1:], Options(framework=framework))
        assert {"index.html", "evidence.xlsx", "oscal.json"} < made.keys()
        assert any(name.startswith("csv/") for name in made)
