"""`auditor changes` on the command line, with the test year on a mock of GitHub."""

import copy
import csv
import io
import zipfile
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import msgspec
import pytest

from auditor.api.register import updates as updating
from auditor.model.register import Register
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.year import (
    YEAR,
    serve,  # noqa: F401 (fixtures)
    statuses,
)
from tests.servers.github import checks, compliant, history, rulesets, year

# ruff: noqa: F811

REQUESTS_FOR_SOME_MONTHS = 33


def find_row(register, change):
    (row,) = (row for row in register.rows if (row.commit, row.number) == (change.commit, change.number))
    return row


def list_wrong_results(register, changes, *, allowed=frozenset()):
    """Return the results that are neither expected nor in `allowed`."""
    return [
        f"{change.date} ({change.case}): {name} is {result.status}: {result.detail}"
        for change in changes
        for name, expected in change.expected.items()
        if (result := find_row(register, change).tests[name]).status not in expected | allowed
    ]


def test_each_change_has_the_expected_row(serve):
    team = serve()
    register, changes = team.register(), team.year.changes
    assert [row.commit for row in register.rows] == [change.commit for change in changes]
    assert list_wrong_results(register, changes) == []
    for change, row in zip(changes, register.rows, strict=True):
        assert (row.number, row.merged_at) == (change.number, change.at("13:00"))
        assert row.merged_by == (team.year.repository.pulls[row.number].merged_by if row.number else year.OWNER)
        assert row.tickets == ([change.ticket] if change.ticket else [])
        assert change.author in {contributor.name for contributor in row.contributors}
        assert change.approver in ({review.by for review in row.reviews} or {"-"})
        assert (row.release.tag if row.release else "-") == change.release
        deployed = [team.year.deployed[change.release][:10]] if row.release else []
        assert [deployment.when[:10] for deployment in row.deployments] == deployed
        assert (row.origin.how, row.origin.on) == ("reconstructed", "2026-11-24")
    for case in ("approver is co-author", "approver's commit squashed away"):
        change = team.year.find(case)
        assert {one.name for one in find_row(register, change).contributors} == {change.author, change.approver}
    disabled = find_row(register, team.year.find("ruleset disabled")).tests["under_rule"].detail
    assert all(part in disabled for part in ("ada", "2026-08-10", "2026-08-13")), disabled
    deleted = register.rows[0].tests
    assert "2026-03-03" in deleted["tested"].detail  # 90 days after the check
    assert "2026-03-27" in deleted["deployed_with_approval"].detail
    (sources,) = register.completeness
    assert (sources.in_commits, sources.in_activity, sources.in_pull_requests, sources.pushes) == (60, 60, 59, 1)
    assert (sources.mismatches, sources.unread, sources.not_read, register.contradictions) == ([], [], [], [])


@pytest.mark.slow
def test_without_the_ruleset_history_results_become_unknown_but_not_wrong(serve):
    """A token with read permissions shows only that the ruleset has not changed since 2026-10-12."""
    team = serve(token=compliant.AUDITOR)
    register, changes = team.register(), team.year.changes
    assert list_wrong_results(register, changes, allowed={"unknown"}) == []
    assert list_wrong_results(register, [change for change in changes if change.date > "2026-10-12"]) == []
    assert find_row(register, changes[-9]).tests["under_rule"].status == "unknown"


@pytest.mark.slow
def test_the_first_day_and_the_register_for_an_assessor(serve, tmp_path):
    team = serve()
    first = team.run("changes", *YEAR)
    assert "60 changes" in first.out, first.err
    period = ("--period", "2026-07-01..2026-12-31", "--sample", "8", "--seed", "4")
    files = ("--format", "html=register.html", "--format", "xlsx=register.xlsx", "--format", "csv=register.csv")
    assert team.run("changes", *period, *files).code == first.code
    register = team.register(*period)
    in_period = [change for change in team.year.changes if change.date >= "2026-07-01"]
    assert [row.commit for row in register.rows] == [change.commit for change in in_period]
    assert sum(row.sampled for row in register.rows) == 8
    page = (tmp_path / "register.html").read_text()
    with zipfile.ZipFile(tmp_path / "register.xlsx") as workbook:
        cells = "".join(workbook.read(name).decode() for name in workbook.namelist() if name.endswith(".xml"))
    for change in team.year.changes:
        if change.ticket:
            assert (change.ticket in page, change.ticket in cells) == (change in in_period,) * 2
    assert len(list(csv.DictReader(io.StringIO((tmp_path / "register.csv").read_text("utf-8-sig"))))) == len(in_period)


@pytest.mark.slow
def test_2000_changes_take_300_requests_and_one_for_each_recent_deployment(serve):
    team = serve(year.busy(2000))
    register = team.register()
    recent = [time for time in team.year.deployed.values() if team.year.repository.keeps(time, year.NOW)]
    assert len(team.github.log) <= 300 + len(recent)
    assert len(register.rows) == 2000
    assert {row.tests[name].status for row in register.rows for name in year.TESTS[:3]} == {"pass"}
    assert {row.status for row in register.rows if row.merged_at > "2026-08-27"} == {"pass"}


def test_the_rate_limit_keeps_complete_months_and_the_next_run_continues(serve):
    team = serve()
    reset = datetime.now(UTC).replace(second=20) + timedelta(minutes=50)  # the `Date` header has the real time
    team.github.exhaust(REQUESTS_FOR_SOME_MONTHS, reset=int(reset.timestamp()))
    partial = team.register()
    message = team.outcome.err
    assert 0 < len(partial.rows) < 60
    first_month = partial.rows[0].merged_at[:7]
    kept = [change for change in team.year.changes if change.date >= first_month]
    assert [row.commit for row in partial.rows] == [change.commit for change in kept]
    assert list_wrong_results(partial, kept, allowed={"unknown"}) == []
    assert f"read back to {first_month}-01, continues at {reset:%H:%M}" in message
    ((unread_from, unread_to),) = partial.completeness[0].not_read
    assert unread_from == partial.start
    assert team.year.changes[-len(kept) - 1].date <= unread_to < f"{first_month}-01"
    assert "not read yet" in team.run("changes", *YEAR, "--no-wait").out.lower()
    team.github.refill()
    complete = team.register()
    assert list_wrong_results(complete, team.year.changes) == []
    assert (complete.completeness[0].not_read, complete.contradictions, complete.notices) == ([], [], [])


@pytest.mark.slow
def test_the_command_waits_for_the_end_of_the_rate_limit(serve, monkeypatch):
    team = serve()
    team.github.exhaust(REQUESTS_FOR_SOME_MONTHS)
    monkeypatch.setattr(updating, "time", SimpleNamespace(sleep=lambda _: team.github.refill()))
    outcome = team.run("changes", *YEAR, "--format", "json")
    assert "continues at" in outcome.err
    assert list_wrong_results(msgspec.json.decode(outcome.out, type=Register), team.year.changes) == []


@pytest.mark.slow
def test_a_nightly_audit_adds_observed_changes(serve, monkeypatch):
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    team = serve()
    team.register()
    team.audit("2026-11-25T02:00:00Z")
    added = team.year.add(year.Change("2026-11-25", "cleo", "eli", "+++++-"))
    team.audit("2026-11-26T02:00:00Z")
    team.year.release("v1.13.0", "2026-11-26T08:00:00Z")
    team.audit("2026-11-27T02:00:00Z")
    team.github.world.now = "2026-12-20T09:00:00Z"
    register = team.register("--period", "2026-11-01..2026-11-30")
    row, earlier = find_row(register, added), find_row(register, team.year.changes[-2])
    assert str(row.origin) == "observed on 2026-11-26"
    assert {result.status for result in row.tests.values()} == {"pass"}
    assert (earlier.origin.how, earlier.origin.on) == ("reconstructed", "2026-11-24")
    assert [str(one.deployments[0].origin) for one in (row, earlier)] == ["observed on 2026-11-27"] * 2


@pytest.mark.slow
def test_stored_values_remain_after_github_has_deleted_them(serve):
    team = serve()
    period = ("--period", "2025-12-01..2026-11-24")
    first = team.register(*period)
    team.github.world.now = "2027-06-01T09:00:00Z"
    later = team.register(*period)
    assert statuses(later) == statuses(first)
    assert [(row.checks, row.deployments) for row in later.rows] == [
        (row.checks, row.deployments) for row in first.rows
    ]
    assert later.contradictions == []


def test_a_different_response_is_a_contradiction_and_the_first_value_remains(serve):
    team = serve()
    team.register()
    change = team.year.changes[-1]
    team.year.repository.pulls[change.number].reviews[0].author = "eli"
    team.github.world.now = "2026-11-25T02:00:00Z"
    register = team.register()
    row = find_row(register, change)
    (contradiction,) = register.contradictions
    assert (contradiction.row, contradiction.found_on) == (row.id, "2026-11-25")
    assert all(login in contradiction.message for login in (change.approver, "eli"))
    assert ([review.by for review in row.reviews], row.status) == ([change.approver], "fail")


@pytest.mark.slow
def test_ordinary_events_after_a_reading_are_no_contradictions(serve):
    """A rerun, a late approval, a reviewer who leaves and an edit of the ruleset do not change what was true."""
    team = serve()
    first, repository = team.register(), team.year.repository
    pull, time = repository.pulls[team.year.changes[-1].number], "2026-11-24T16:00:00Z"
    checks.run(repository.commits[pull.head], "test", time, "failure")
    history.review(repository, pull, "eli", time)
    rulesets.edit(repository.rulesets[0], year.OWNER, time, enforcement="disabled")
    team.github.world.organizations["my-org"].teams["developers"].members.remove("sam")
    team.github.world.now = "2026-11-25T02:00:00Z"
    later = team.register()
    assert (statuses(later), later.contradictions) == (statuses(first), [])


def open_pull(made, day, title="feat: more (PAY-1)", *, check="success"):
    """Return a pull request of that day in October that is approved, and has a run of the required check."""
    pull = history.propose(made.repository, "bo", title, {day: b""}, f"2026-10-{day}T09:00:00Z")
    if check:
        checks.run(made.repository.commits[pull.head], "test", f"2026-10-{day}T10:00:00Z", check)
    history.review(made.repository, pull, "cleo", f"2026-10-{day}T11:00:00Z")
    return pull


def merge(made, pull):
    history.merge(made.repository, pull, "bo", pull.created_at.replace("T09", "T13"))


def results(register, test):
    return [row.tests[test].status for row in register.rows]


def test_checks_from_before_a_longer_retention_are_unknown_and_not_missing(serve):
    made = year.start()
    made.repository.retention, made.repository.retention_since = 400, "2026-06-01T00:00:00Z"
    for date in ("2026-05-05", "2026-06-05"):
        made.add(year.Change(date, "bo", "cleo"))
    assert results(serve(made).register(), "tested") == ["unknown", "pass"]


def test_a_commit_status_counts_as_it_was_at_the_merge(serve):
    """The required app reports it, and reports the opposite after the merge."""
    made = year.start()
    for day, states in {"05": ["success"], "06": ["success", "failure"], "07": ["failure", "success"]}.items():
        pull = open_pull(made, day, check="")
        merge(made, pull)
        for hour, state in zip((10, 15), states, strict=False):
            time = f"2026-10-{day}T{hour}:00:00Z"
            checks.status(made.repository.commits[pull.head], "test", time, state, creator="github-actions[bot]")
    assert results(serve(made).register(), "tested") == ["pass", "pass", "fail"]


def test_a_change_whose_only_required_check_was_skipped_does_not_pass(serve):
    made = year.start()
    merge(made, open_pull(made, "05", check="skipped"))
    assert results(serve(made).register(), "tested") == ["unknown"]


def test_changes_that_a_merge_queue_merged_together_are_deployed_together(serve):
    made = year.start()
    pulls = [open_pull(made, day) for day in ("01", "02", "03", "04")]
    history.queue(made.repository, pulls, "2026-10-05T13:00:00Z")
    made.release("v2.0.0", "2026-10-06T08:00:00Z")
    register = serve(made).register()
    assert [row.number for row in register.rows] == [1, 2, 3, 4]
    assert results(register, "deployed_with_approval") == ["pass"] * 4


def test_a_change_that_a_force_push_removed_is_not_in_the_next_release(serve):
    made = year.start()
    kept, removed = (made.add(year.Change(f"2026-10-0{day}", "bo", "cleo")) for day in (1, 2))
    history.push(made.repository, "main", kept.commit, "ada", "2026-10-03T08:00:00Z", kind="force_push")
    made.add(year.Change("2026-10-05", "bo", "cleo"))
    made.release("v2.0.0", "2026-10-06T08:00:00Z")
    register = serve(made).register()
    assert find_row(register, kept).release.tag == "v2.0.0"
    assert (find_row(register, removed).release, find_row(register, removed).deployments) == (None, [])


def test_a_ticket_counts_if_it_was_there_at_the_merge(serve):
    """It is in a title whose description was edited, at the end of a long description, or was added later."""
    made = year.start()
    pulls = [open_pull(made, "05"), open_pull(made, "06", "feat: more"), open_pull(made, "07", "feat: more")]
    for pull in pulls:
        merge(made, pull)
    history.describe(pulls[0], "Corrected", "2026-11-20T09:00:00Z")
    pulls[1].body = "A long explanation. " * 400 + "Closes PAY-2."
    history.retitle(pulls[2], "feat: more (PAY-3)", "bo", "2026-11-20T09:00:00Z")
    assert results(serve(made).register(), "requested") == ["pass", "pass", "unknown"]


@pytest.mark.slow
def test_a_required_check_is_no_finding_when_github_has_deleted_all_its_results(serve):
    team = serve()
    team.github.world.now = "2027-06-01T09:00:00Z"
    report = team.run("audit", "-v", "--control", "branches.required_checks")
    assert "did not report" not in report.out
    assert "merged on 2026-11-23, and GitHub deletes check results" in " ".join(report.out.split())


@pytest.mark.parametrize("removed", ["approvals", "checks"])
def test_requirements_that_were_removed_for_some_days_are_a_deviation(serve, removed):
    """A removal that is not undone is a new rule, and no deviation."""
    made = year.start()
    ruleset = made.repository.rulesets[0]
    strict, weak = ruleset.rules, copy.deepcopy(ruleset.rules[: 2 if removed == "checks" else 3])
    weak[1]["parameters"]["required_approving_review_count"] = int(removed == "checks")
    for day, rules in enumerate((strict, weak, strict, weak), 1):
        rulesets.edit(ruleset, year.OWNER, f"2026-10-0{day}T08:00:00Z", rules=rules)
        made.add(year.Change(f"2026-10-0{day}", "bo", "cleo"))
    register = serve(made).register()
    assert results(register, "under_rule") == ["pass", "fail", "pass", "pass"]
    assert (
        f"no {removed} by ada on 2026-10-02 08:00 UTC, until 2026-10-03" in register.rows[1].tests["under_rule"].detail
    )
