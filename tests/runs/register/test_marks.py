"""Bypasses and emergency changes in the register, with their later review."""

import pytest

from auditor import config
from auditor.errors import ConfigurationError
from auditor.model.configuration import WaiverSpec
from auditor.model.readings import BypassRecord, Request
from auditor.model.register import RegisterSettings
from auditor.reports.common import register as formats
from auditor.runs.register import build_register, register_settings
from tests.runs.register.samples import (
    FORBIDDEN,
    approvals,
    at,
    build,
    change,
    check,
    commit,
    current,
    deployment,
    history,
    reading,
    review,
    rule,
)

FAILED = {"checks": [check("failed")]}
HOTFIX = {"request": Request(title="Fix PAY-1", head_branch="hotfix/login")}
PUSH = {"number": 0, "entered": "push", "approvals": approvals()}


@pytest.mark.parametrize(
    ("fields", "read", "text"),
    [
        ({}, {"bypasses": [BypassRecord(branch="main", commit=commit(10), actor="olga", when=at(10))]}, "by olga"),
        (PUSH, {}, "pushed although"),
        (FAILED, {}, "`test` had not passed"),
        ({"approvals": approvals()}, {"rules": history((1, rule(approvals=1)))}, "with 0 approvals"),
        ({}, {"rules": history((1, rule()), (9, rule(active=False)), (12, rule()))}, "switched off"),
        ({}, {"deployments": [deployment(bypass="started although ben had rejected it")]}, "ben had rejected"),
    ],
)
def test_a_bypass_is_marked(fields, read, text):
    (mark,) = build(reading(change(**fields), **read)).marked
    assert (text in mark.bypass, mark.emergency, mark.review) == (True, "", "none")


@pytest.mark.parametrize(
    ("fields", "read"),
    [
        ({}, {}),
        ({"approvals": approvals()}, {}),
        (FAILED, {"rules": history((1, rule(checks=[])))}),
        (PUSH, {"rules": current(rule())}),
    ],
)
def test_without_a_known_rule_nothing_was_bypassed(fields, read):
    assert build(reading(change(**fields), **read)).marked == []


@pytest.mark.parametrize(
    ("title", "pattern", "expected"),
    [
        ("hotfix(pay): retry", "", True),
        ("[Emergency] Retry", "", True),
        ("Emergency contacts for customers", "", False),
        ("Document the hotfix process", "", False),
        ("Retry (INC-12)", r"INC-\d+", True),
        ("hotfix: retry", r"INC-\d+", False),
    ],
)
def test_an_emergency_change_is_marked(title, pattern, expected):
    assert bool(build(reading(change(request=Request(title=title))), emergency=pattern).marked) == expected


def test_an_invalid_pattern_is_an_error():
    with pytest.raises(ConfigurationError, match=r"changes\.emergency"):
        build(reading(change()), emergency="(")


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({**FAILED, "late_reviews": [review("cleo", at(11))]}, "approved"),
        ({**FAILED, "late_reviews": [review("ann", at(11))]}, "none"),
        ({**FAILED, "late_reviews": [review("helper[bot]", at(11))]}, "none"),
        ({**FAILED, "late_reviews": [review("cleo", at(11), current=False)]}, "none"),
        ({**FAILED, "late_reviews": [review("cleo", at(11), authorized=None)]}, "unknown"),
        ({**FAILED, "approvals": None, "unread": {"approvals": FORBIDDEN}}, "unknown"),
        ({**FAILED, "late_comments": [review("cleo", at(11))]}, "commented"),
        ({**FAILED, "late_comments": [review("cleo", at(11))], "merged_by": "cleo"}, "none"),
        ({**FAILED, "late_comments": [review("ann", at(11))], "merged_by": "olga"}, "none"),
        ({**FAILED, "late_comments": [review("helper[bot]", at(11))]}, "none"),
        ({**FAILED, "late_comments": [review("cleo", at(11), authorized=None)]}, "unknown"),
        ({**FAILED, "late_comments": [review("cleo", at(11))], "approvals": None}, "unknown"),
        ({**HOTFIX, "late_comments": [review("cleo", at(11))]}, "approved before"),
        (HOTFIX, "approved before"),
        ({**HOTFIX, "approvals": approvals()}, "none"),
    ],
)
def test_later_review(fields, expected):
    assert build(reading(change(**fields))).marked[0].review == expected


def test_a_comment_from_a_later_reading_is_the_later_review_and_no_approval():
    unapproved = {**HOTFIX, "approvals": approvals()}
    commented = change(**unapproved, late_comments=[review("cleo", at(21))])
    register = build(reading(change(**unapproved)), reading(commented, day=25), reading(change(**unapproved), day=26))
    (row,), (mark,) = register.rows, register.marked
    assert (row.tests["approved"].detail, row.reviews) == ("Merged without an approval.", [])
    assert mark.review_detail.startswith("Reviewed by cleo on 2026-06-21")
    assert not register.contradictions


@pytest.mark.parametrize(
    ("control", "fields", "expected"),
    [
        ("duties.bypasses_explained", FAILED, "waiver"),
        ("duties.bypasses_explained", HOTFIX, "none"),
        ("duties.changes_reviewed", FAILED, "none"),
        ("duties.changes_reviewed", HOTFIX, "waiver"),
    ],
)
def test_a_waiver_counts_only_for_what_it_covers(control, fields, expected):
    people = {"requested_by": "olga", "approved_by": "ben"}
    waiver = WaiverSpec(
        control=control, subjects=["my-org/pay@main/*"], reason="Outage", expires="2026-09-01", **people
    )
    assert build(reading(change(approvals=approvals(), **fields)), waivers=[waiver]).marked[0].review == expected


@pytest.mark.parametrize(
    ("fields", "item", "expected"), [(HOTFIX, "requested", "approved before"), (FAILED, "tested", "waiver")]
)
def test_a_waiver_for_a_row_counts_only_if_it_accepts_a_skipped_rule(fields, item, expected):
    read = reading(change(**fields))
    people = {"requested_by": "olga", "approved_by": "ben", "expires": "2026-09-01"}
    waiver = WaiverSpec(control="register", subject=build(read).rows[0].id, items=[item], reason="Outage", **people)
    assert build(read, waivers=[waiver]).marked[0].review == expected


@pytest.mark.parametrize("name", ["text", "html", "csv", "json"])
def test_formats_show_the_later_review(name):
    register = build(reading(change(**FAILED, **HOTFIX, late_reviews=[review("cleo", at(11))])))
    text = " ".join(formats.render(register, name).decode().split())
    assert "The branch name contains" in text
    assert "Approved by cleo on 2026-06-11" in text


def test_a_pending_approver_waives_no_change():
    people = {"requested_by": "olga", "approved_by": "pending", "expires": "2026-09-01"}
    settings = RegisterSettings(waivers=[WaiverSpec(control="duties.changes_reviewed", reason="Outage", **people)])
    readings = [reading(change(approvals=approvals()))]
    register = build_register(readings, settings, organization="my-org", start="", end="")
    assert register.rows[0].tests["approved"].status == "fail"


@pytest.mark.parametrize(
    ("scope", "status"),
    [
        ('subjects: ["my-org/*"]', "fail"),
        ('subjects: ["my-org/*"], items: [no-approval]', "waived"),
        (f"subject: my-org/pay@main/{change().commit[:12]}", "waived"),
    ],
)
def test_a_pattern_waives_a_change_only_with_bounds(tmp_path, scope, status):
    terms = "reason: Outage, requested_by: olga, approved_by: cleo, expires: 2026-09-01"
    waiver = f"{{control: duties.changes_reviewed, {scope}, {terms}}}"
    (tmp_path / "auditor.yaml").write_text(
        f"organization: my-org\nsources: {{repository: {{}}}}\nwaivers: [{waiver}]\n"
    )
    settings = register_settings(config.load(tmp_path / "auditor.yaml"))
    readings = [reading(change(approvals=approvals()))]
    register = build_register(readings, settings, organization="my-org", start="", end="")
    assert register.rows[0].tests["approved"].status == status
