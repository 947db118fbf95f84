"""The six tests of a change."""

import hashlib

import pytest
from msgspec.structs import replace

from auditor.model.assessment import Sample
from auditor.model.configuration import WaiverSpec
from auditor.model.readings import (
    Base,
    BypassRecord,
    Contributor,
    Coverage,
    DeploymentApprover,
    ReleaseRecord,
    Request,
    RequiredCheck,
    Unread,
)
from tests.runs.register.samples import (
    DELETED,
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

PUSH = {"number": 0, "entered": "push", "approvals": approvals()}
OFF = history((1, rule()), (9, rule(active=False)), (12, rule()))
OLGA = DeploymentApprover(by="olga", gate="a")


def gocdnext(*approvers, **fields):
    return deployment(product="gocdnext", approvers=list(approvers), **fields)


def assert_result(register, test, status, text):
    result = register.rows[0].tests[test]
    assert (result.status, text in result.detail) == (status, True), result.detail


def test_an_ordinary_change_passes_all_tests():
    (row,) = build(reading(change())).rows
    assert [result.status for result in row.tests.values()] == ["pass"] * 6
    assert (row.id, row.status, row.tickets) == ("my-org/pay#10", "pass", ["PAY-1"])
    assert row.rule == "`main`: pull request, check `test`"


@pytest.mark.parametrize(
    ("fields", "status", "text"),
    [
        ({"request": Request(title="Fix")}, "fail", "No ticket"),
        ({"request": Request(title="Fix", text="See PAY-2")}, "pass", "description refers to PAY-2"),
        ({"request": Request(title="Fix", text="PAY-2", edited=at(12))}, "unknown", "edited on 2026-06-12"),
        ({"request": Request(title="PAY-2", edited=at(12))}, "unknown", "edited on 2026-06-12"),
        ({"request": Request(title="PAY-2", edited=at(12), title_kept=True)}, "pass", "title"),
        ({"request": Request(title="Fix", head_branch="PAY-3", edited=at(12))}, "pass", "branch name"),
        ({"request": Request(title="Bump"), "approvals": approvals(authors=["renovate[bot]"])}, "pass", "standard"),
        ({"request": Request(title="Bump"), "approvals": approvals(authors=["renovate[bot]", "ann"])}, "fail", ""),
        ({"request": Request(title="Bump"), "approvals": None}, "unknown", "standard change"),
        ({"request": None, "unread": {"request": DELETED}}, "unknown", "2026-09-01"),
    ],
)
def test_requested(fields, status, text):
    assert_result(build(reading(change(**fields)), standard=["renovate[bot]"]), "requested", status, text)


def test_without_a_pattern_no_ticket_is_required():
    assert_result(build(reading(change()), ticket=""), "requested", "not_applicable", "changes: {ticket:")


@pytest.mark.parametrize(
    ("reviews", "approved", "as_merged", "text"),
    [
        ([], "fail", "not_applicable", "without an approval"),
        ([review(machine=True)], "fail", "not_applicable", "is a bot"),
        ([review("deploy-user")], "fail", "not_applicable", "is a bot"),
        ([review(contributor=True)], "fail", "not_applicable", "contributed"),
        ([review("Ann-2")], "fail", "not_applicable", "opened the pull request as ann"),
        ([review(authorized=False)], "fail", "not_applicable", "no write access"),
        ([review(when=at(12))], "fail", "not_applicable", "approved after the merge on 2026-06-12"),
        ([review(authorized=None)], "unknown", "unknown", "write access"),
        ([review(current=False)], "pass", "fail", "ben"),
        ([review(current=False), review("app", machine=True)], "pass", "fail", "ben"),
        ([review(current=False), review("cy", authorized=None)], "pass", "unknown", "ben"),
    ],
)
def test_approved(reviews, approved, as_merged, text):
    record = change(approvals=approvals(*reviews))
    register = build(reading(record), people={"Ann": ["ann", "ann-2"]}, machine_accounts=["deploy-user"])
    assert_result(register, "approved", approved, text)
    assert_result(register, "approved_as_merged", as_merged, "")


def test_a_force_push_to_the_commit_of_another_change_has_its_own_row():
    reset = change(12, **PUSH | {"entered": "force push", "commit": commit(10), "commits": [commit(10)]})
    register = build(reading(change(), reset))
    assert [(row.number, row.tests["approved"].status) for row in register.rows] == [(10, "pass"), (0, "fail")]
    assert (register.contradictions, len(register.rows[0].deployments)) == ([], 1)


@pytest.mark.parametrize(
    ("checks", "rules", "status", "text"),
    [
        ([check("failed")], None, "fail", "had failed"),
        ([check("pending")], None, "fail", "had not finished"),
        ([], None, "fail", "had no result"),
        ([check(), check("failed", app=3)], None, "fail", "had failed"),
        ([check(), check("failed", "lint")], None, "pass", "`test` had passed"),
        ([check("skipped")], None, "unknown", "skipped"),
        ([check()], history((1, rule(checks=[RequiredCheck(name="test", app=1)]))), "unknown", "commit status"),
        ([check(app=2)], history((1, rule(checks=[RequiredCheck(name="test", app=1)]))), "fail", "required app"),
        ([check()], history((1, rule()), (15, rule(checks=[RequiredCheck(name="new")]))), "pass", "`test`"),
        ([], OFF, "unknown", "switched off"),
        ([check("failed")], OFF, "fail", "switched off"),
        ([], current(rule("classic")), "unknown", "nearest known"),
        ([check()], current(rule("classic")), "pass", "nearest known"),
        ([], history((1, rule(checks=[]))), "fail", "No check had passed"),
        ([check("skipped")], history((1, rule(checks=[]))), "fail", "No check had passed"),
        ([check(), check("failed", "lint")], history((1, rule(checks=[]))), "fail", "`lint` had failed"),
        ([], current(), "unknown", "No required check is known"),
        (None, None, "unknown", "2026-09-01"),
    ],
)
def test_tested(checks, rules, status, text):
    record = change(checks=checks, unread={"checks": DELETED} if checks is None else {})
    assert_result(build(reading(record, rules=rules)), "tested", status, text)


@pytest.mark.parametrize(
    ("rules", "status", "text"),
    [
        (OFF, "fail", "switched off by olga on 2026-06-09 00:00 UTC, until 2026-06-12"),
        (history((1, rule()), (9, rule(pull_request=False))), "fail", "require no pull request"),
        (replace(OFF, current=[rule(), rule("classic")]), "unknown", "classic branch protection"),
        (history((15, rule())), "unknown", "known only from 2026-06-15"),
        (history((15, rule()), created={"ruleset/1": at(15, "00:00")}), "unknown", "deleted rules"),
        (history((1, rule(active=False)), (15, rule()), created={"ruleset/1": at(1, "00:00")}), "unknown", "deleted"),
        (current(rule("classic")), "unknown", "first read on 2026-06-20"),
        (current(), "unknown", "deleted rules"),
    ],
)
def test_under_rule_on_the_first_day(rules, status, text):
    assert_result(build(reading(change(), rules=rules)), "under_rule", status, text)


@pytest.mark.parametrize(
    ("first_day", "before", "after", "status"),
    [
        (9, current(rule("classic")), current(rule("classic")), "pass"),
        (1, current(rule("classic")), current(rule("classic")), "unknown"),
        (9, current(), current(rule("classic")), "unknown"),
        (9, current(rule("classic")), current(), "unknown"),
        (9, current(), current(), "fail"),
        (9, history((1, rule())), history((11, rule())), "unknown"),  # it was saved in between
    ],
)
def test_under_rule_between_two_readings(first_day, before, after, status):
    register = build(reading(day=first_day, rules=before), reading(change(), day=11, rules=after))
    assert_result(register, "under_rule", status, "")


def test_a_recorded_bypass_is_mentioned():
    bypass = BypassRecord(branch="main", commit=commit(10), actor="olga", when=at(10))
    assert_result(build(reading(change(), bypasses=[bypass])), "under_rule", "pass", "bypass by olga")


@pytest.mark.parametrize(
    ("deployments", "status", "text"),
    [
        ([deployment(by=["ann"])], "fail", "ann, who contributed"),
        ([deployment(by=["ci[bot]"])], "fail", "is a bot"),
        ([deployment(by=[], required=0)], "fail", "had no approval"),
        ([deployment(by=["olga", "olga"], required=2)], "fail", "1 independent approval, not 2"),
        ([deployment(bypass="started although ben had rejected it")], "fail", "rejected"),
        ([deployment(by=None, unread=DELETED)], "unknown", "2026-09-01"),
        ([deployment(unread=FORBIDDEN)], "unknown", "bypass"),
        ([deployment(by=["ann", "olga"], one_of=True)], "unknown", "may have been approved by ann"),
        ([deployment(by=[], outcome="failed"), deployment(12)], "fail", "failed deployment"),
        ([deployment(), deployment(12, by=[])], "pass", "olga"),
        ([deployment(), deployment(12, by=[], environment="prod-us")], "fail", "prod-us"),
        ([deployment(outcome="failed")], "pending", "not deployed yet"),
        ([deployment(9, of=99)], "pending", "not deployed yet"),
        ([deployment(9, of=99), deployment(11, of=99)], "pending", "not deployed yet"),
        ([deployment(of=99)], "unknown", "may contain"),
        ([deployment(of=99, by=[]), deployment(12)], "unknown", "may contain"),
        ([deployment(of=99), deployment(12)], "pass", "2026-06-12"),
        ([deployment(approvers=[DeploymentApprover(by="olga", author=True)])], "fail", "wrote a deployed commit"),
        ([deployment(approvers=[DeploymentApprover(by="olga", started=True)])], "fail", "olga, who started the run"),
        (
            [deployment(approvers=[DeploymentApprover(by="olga", started=True), DeploymentApprover(by="cy")])],
            "pass",
            "approved by cy. It was also approved by olga, who started the run.",
        ),
        ([deployment(product="gocdnext", approvers=[DeploymentApprover(by="a@b.c", started=True)])], "pass", "a@b.c"),
        ([deployment(product="gocdnext", approvers=[DeploymentApprover(by="a@b.c", author=True)])], "fail", "wrote"),
        (
            [deployment(product="gocdnext", approvers=[DeploymentApprover(by="a@b.c", author=None)])],
            "unknown",
            "people",
        ),
        ([deployment(approvers=[DeploymentApprover(by="olga", author=None)])], "unknown", "may have written"),
        ([gocdnext(OLGA, DeploymentApprover(by="cy", author=True))], "fail", "cy, who wrote a deployed commit"),
        ([gocdnext(OLGA, DeploymentApprover(by="ann"))], "fail", "ann, who contributed"),
        ([gocdnext(OLGA, DeploymentApprover(by="cy", author=None))], "unknown", "cy, who may have written"),
        ([gocdnext(OLGA, DeploymentApprover(by="cy", gate="b"), gates={"a": 2, "b": 1})], "fail", "not 2, at gate `a`"),
        ([gocdnext(OLGA, DeploymentApprover(by="cy", gate="b"), gates={"a": 1, "b": 1})], "pass", "olga and cy"),
        ([], "unknown", "No source lists"),
    ],
)
def test_deployed_with_approval(deployments, status, text):
    assert_result(build(reading(change(), deployments=deployments)), "deployed_with_approval", status, text)


def test_a_deployment_is_not_the_first_if_earlier_ones_were_not_read():
    coverage = [Coverage(topic="deployments", source="GitHub", start=at(11, "00:00"), unread=DELETED)]
    assert_result(build(reading(change(), coverage=coverage)), "deployed_with_approval", "unknown", "2026-09-01")


def test_each_change_has_its_first_release_and_deployment():
    releases = [
        ReleaseRecord(tag=f"v{of}", commit=commit(of), published=at(of + 1), digest=f"sha256:{of}") for of in (5, 10)
    ]
    deployments = [deployment(6, of=5), deployment(), deployment(12, of=5), deployment(13)]
    rows = build(reading(*map(change, (3, 5, 8, 10, 15)), releases=releases, deployments=deployments)).rows
    assert [row.release and row.release.tag for row in rows] == ["v5", "v5", "v10", "v10", None]
    assert [[one.when for one in row.deployments] for row in rows] == [[at(6)], [at(6)], [at(11)], [at(11)], []]
    assert (rows[0].digest, rows[-1].unknown) == ("sha256:5", {})


def test_a_deployment_does_not_contain_a_change_that_was_removed_from_the_branch():
    rows = build(reading(change(5), change(), span={"missing_from": {commit(5): ["commits"]}})).rows
    assert [len(row.deployments) for row in rows] == [0, 1]


@pytest.mark.parametrize(
    ("fields", "status"),
    [
        ({}, "waived"),
        ({"expires": "2026-06-11"}, "waived"),
        ({"expires": "2026-06-09"}, "fail"),
        ({"expires": "2028-01-01"}, "fail"),
        ({"approved_by": "ann"}, "fail"),
        ({"reason": "tbd"}, "fail"),
        ({"control": "duties.no_direct_pushes"}, "fail"),
        ({"subject": "my-org/pay@main/other"}, "fail"),
        ({"subject": "", "authors": ["ann"]}, "waived"),
        ({"subject": "", "authors": ["renovate[bot]"]}, "fail"),
    ],
)
def test_a_valid_waiver_covers_changes_until_its_expiry(fields, status):
    register = build(reading(change(approvals=approvals())), waivers=[waiver(**fields)])
    assert register.rows[0].status == status
    assert ("Incident" in register.rows[0].tests["approved"].waiver) == (status == "waived")
    assert ("as approver" in register.rows[0].tests["approved"].waiver) == (status == "waived")


def waiver(**fields):
    defaults = {
        "control": "duties.changes_reviewed",
        "subject": f"my-org/pay@main/{commit(10)[:12]}",
        "reason": "Incident 7",
        "requested_by": "ann",
        "approved_by": "olga",
        "expires": "2026-12-31",
    }
    return WaiverSpec(**defaults | fields)


@pytest.mark.parametrize(
    ("control", "record", "deployed"),
    [
        ("no_direct_pushes", change(**PUSH), None),
        ("bypasses_explained", change(checks=[check("failed")]), None),
        ("deployments_approved", change(), deployment(by=["ann"])),
        ("no_gate_bypass", change(), deployment(bypass="started without an approval")),
        ("author_exclusion_in_force", change(), deployment(product="gocdnext", by=["ann"])),
    ],
)
def test_each_deviation_is_waived_for_its_own_control(control, record, deployed):
    read = reading(record, deployments=[deployed or deployment()])
    subject = {"subject": deployed.id} if deployed else {}
    assert build(read, waivers=[waiver(control=f"duties.{control}", **subject)]).rows[0].status == "waived"
    assert build(read, waivers=[waiver(**subject)]).rows[0].status == "fail"


def test_each_deviation_of_a_deployment_needs_its_own_waiver():
    deployed = gocdnext(DeploymentApprover(by="ann"), required=2)
    controls = ("duties.deployments_approved", "duties.author_exclusion_in_force")
    both = [waiver(control=control, subject=deployed.id) for control in controls]
    read = reading(change(), deployments=[deployed])
    assert [build(read, waivers=some).rows[0].status for some in (both[:1], both[1:], both)] == [
        "fail",
        "fail",
        "waived",
    ]


@pytest.mark.parametrize(
    ("base", "fields", "span", "status"),
    [
        (Base(commit=commit(10)), {}, {}, "pass"),
        (Base(commit=commit(98)), {}, {}, "pending"),
        (Base(commit=commit(98)), {}, {"end": at(11, "00:00")}, "unknown"),  # it may have been merged later
        (Base(commit=commit(98)), {"entered": "force push"}, {}, "unknown"),  # it may be a part of the push
        (Base(commit=commit(98)), {}, {"missing_from": {commit(10): ["commits"]}}, "unknown"),
        (Base(commit="", since=at(9)), {}, {}, "pending"),
        (Base(commit="", since=at(11)), {}, {}, "unknown"),
    ],
)
def test_a_deployment_of_another_commit_contains_the_changes_up_to_its_base(base, fields, span, status):
    read = reading(change(**fields), span=span, deployments=[deployment(of=99, bases={"main": base})])
    assert_result(build(read), "deployed_with_approval", status, "")


def test_a_commit_that_only_names_a_bot_is_no_standard_change():
    people = replace(approvals(), contributors=[Contributor(name="renovate[bot]", roles=["commit author"])])
    record = change(**PUSH | {"approvals": people, "request": Request(title="Bump")})
    assert_result(build(reading(record), standard=["renovate[bot]"]), "requested", "fail", "commit message")


def test_the_sample_can_be_drawn_with_sha256():
    rows = build(reading(*map(change, range(2, 19))), sample=Sample(size=3, seed=4)).rows
    order = sorted(rows, key=lambda row: hashlib.sha256(f"4\nchanges\n{row.id}".encode()).hexdigest())
    assert [row.sampled for row in order] == [True] * 3 + [False] * 14


@pytest.mark.slow
def test_20000_changes_give_20000_rows():
    def moment(number):
        return at(2 + number // 1200, f"{number % 1200 // 60:02}:{number % 60:02}")

    changes = [
        change(1, number=n + 1, commit=commit(n), commits=[commit(n)], merged_at=moment(n)) for n in range(20000)
    ]
    deployments = [deployment(id=str(n), of=n, when=moment(n + 1)) for n in range(9, 20000, 10)]
    rows = build(reading(*changes, deployments=deployments), reading(*changes, day=21, deployments=deployments)).rows
    assert (len(rows), {row.status for row in rows}) == (20000, {"pass"})


@pytest.mark.parametrize(("entered", "bypass"), [("push", "a direct push"), ("force push", "a force push")])
def test_a_push_that_bypassed_an_active_rule_is_named(entered, bypass):
    register = build(reading(change(number=0, entered=entered)))
    assert_result(register, "under_rule", "pass", f"but {bypass} bypassed it: see test B")
    assert register.rows[0].rule.endswith(f"; bypassed by {bypass}")


def test_the_rule_names_a_bypass_only_for_the_change_that_used_it():
    bypass = BypassRecord(branch="main", commit=commit(8), actor="olga", when=at(8))
    push = change(9, number=0, entered="push", merged_at=at(10))
    rows = build(reading(change(7), change(8), push, change(), bypasses=[bypass])).rows
    bypasses = {row.number: row.rule.partition("bypassed by ")[2] for row in rows if row.number}
    assert bypasses == {7: "", 8: "olga", 10: ""}


@pytest.mark.parametrize(
    ("reason", "prefix"),
    [
        ("Ruleset main is unknown before 2026-06-15.", ""),
        (
            "Ruleset other is unknown before 2026-06-15.",
            "The state of ruleset `main` is known only from 2026-06-15 on. ",
        ),
        ("The history of ruleset main is forbidden.", "The state of ruleset `main` is known only from 2026-06-15 on. "),
    ],
)
def test_the_reason_for_an_unknown_rule_names_it_and_does_not_repeat_itself(reason, prefix):
    (row,) = build(reading(change(), rules=history((15, rule()), unread=Unread(reason=reason)))).rows
    assert (row.tests["under_rule"].status, row.tests["under_rule"].detail) == ("unknown", prefix + reason)
