"""A job saves its run only if its commit was the head of the default branch when it started."""

from contextlib import chdir
from dataclasses import replace
from datetime import timedelta

import pytest

from auditor.readers.http import client
from tests.safety.team import CONFIG
from tests.servers.github import first_run, history
from tests.servers.github.deployments import Run, later

CRON = {"AUDITOR_JOB_NAME": "nightly"}
NOT_LATEST = "the checkout is not at the latest commit of the default branch `main`"
BEHIND = "the last official run has audited a later commit"
DAY = 24 * 60


@pytest.fixture(autouse=True)
def pay(team):
    """The repository on GitHub. The clone is at its head, and few controls keep the audits short."""
    team.git("remote", "set-url", "origin", f"{team.github.host}/{first_run.REPOSITORY}")
    team.append(CONFIG, "controls: {select: [credentials.not_on_argv]}\n")
    team.keep_runs()
    push(team, minutes_ago=3 * DAY)
    return team.github.world.repositories[first_run.REPOSITORY]


def find_time(team, minutes_ago):
    return later(team.github.world.now, timedelta(minutes=-minutes_ago))


def push(team, minutes_ago):
    """Add a commit to `main`, in the clone and on GitHub."""
    team.merge()
    pay, commit = team.github.world.repositories[first_run.REPOSITORY], team.git("rev-parse", "HEAD")
    head = pay.commits[pay.branches["main"]]
    pay.commits[commit] = replace(head, sha=commit, parents=(head.sha,))
    history.push(pay, "main", commit, "bo", find_time(team, minutes_ago))


def go_back(team):
    """Make the clone one that has not fetched the last commit."""
    team.git("reset", "--hard", "HEAD^")
    team.git("update-ref", "refs/remotes/origin/main", "main")


def assert_saved(team, outcome, count=1):
    assert (team.count_runs(), outcome.code == 2) == (count, False), outcome.err


def assert_stopped(team, outcome, reason, count=0):
    assert (team.count_runs(), outcome.code, reason in " ".join(outcome.err.split())) == (count, 2, True), outcome.err


@pytest.mark.parametrize("host", ["", "https://git.my-org.example"], ids=["same address", "other address"])
def test_clone_that_was_not_pulled_is_not_saved(team, host):
    if host:
        team.git("remote", "set-url", "origin", f"{host}/{first_run.REPOSITORY}")
    push(team, minutes_ago=120)
    go_back(team)
    assert_stopped(team, team.audit(**CRON), NOT_LATEST)


def test_another_head_counts_although_github_does_not_show_the_earlier_ones(team):
    push(team, minutes_ago=120)
    go_back(team)
    team.github.order("/repos/*/activity", status=403)
    assert_stopped(team, team.audit(**CRON), NOT_LATEST)


def test_without_github_a_commit_between_two_runs_is_outdated(team):
    """The remote is a path, no run has audited this commit, and the clone lacks the later one."""
    team.git("remote", "set-url", "origin", "/srv/pay.git")
    team.audit("--offline", **CRON)
    team.merge()
    stale = team.home / "stale"
    team.git("clone", "--no-local", str(team.folder), str(stale))
    team.merge()
    assert_saved(team, team.audit("--offline", **CRON), count=2)
    with chdir(stale):
        outcome = team.audit("--offline", "--store", str(team.store), **CRON)
    assert_stopped(team, outcome, "Run `git pull --ff-only`", count=2)


def test_commit_that_was_never_pushed_is_not_saved_whatever_the_variables_state(team):
    team.merge()
    assert_stopped(team, team.audit_in_job(), NOT_LATEST)


def test_push_after_the_start_of_the_job_does_not_discard_its_run(team):
    push(team, minutes_ago=5)
    go_back(team)
    assert_saved(team, team.audit(**CRON))


def test_slow_job_does_not_follow_the_run_of_a_later_commit(team):
    push(team, minutes_ago=5)
    team.audit(**CRON)
    go_back(team)
    assert_stopped(team, team.audit(**CRON), BEHIND, count=1)


@pytest.mark.parametrize(
    ("created", "replaced", "is_saved"),
    [(300, 200, True), (10, 20, False), (2 * DAY + 10, 2 * DAY, False)],
    ids=["queued or repeated", "replaced before the start", "repeated after two days"],
)
def test_github_states_when_a_workflow_started(team, pay, created, replaced, is_saved):
    push(team, minutes_ago=replaced)
    go_back(team)
    job, time = team.start_job(), find_time(team, created)
    run = Run(int(job["GITHUB_RUN_ID"]), 2, job["GITHUB_SHA"], "ada", "ada", time, time, time)
    pay.runs[run.id] = run
    outcome = team.audit(**job)
    assert (team.count_runs() == 1, outcome.code != 2) == (is_saved, is_saved), outcome.err


def test_branch_that_was_reset_on_github_is_saved(team, pay):
    push(team, minutes_ago=DAY)
    team.audit(**CRON)
    go_back(team)
    history.push(pay, "main", team.git("rev-parse", "HEAD"), "ada", find_time(team, 120), kind="force_push")
    assert_saved(team, team.audit(**CRON), count=2)


def test_shallow_clone_needs_no_name_of_the_default_branch(team, monkeypatch):
    shallow = team.home / "shallow"
    team.git("init", str(shallow))
    for command in (
        f"remote add origin {team.git('remote', 'get-url', 'origin')}",
        f"fetch --depth 1 {team.folder.as_uri()} main",
        "checkout FETCH_HEAD",
    ):
        team.git("-C", str(shallow), *command.split())
    monkeypatch.chdir(shallow)
    assert_saved(team, team.audit(**CRON))


@pytest.mark.parametrize("status", [404, 502], ids=["token without access", "outage"])
def test_without_an_answer_the_store_shows_that_a_commit_is_outdated(team, monkeypatch, status):
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    team.audit(**CRON)
    push(team, minutes_ago=120)
    team.github.order("/repos/*/branches/main", status=status)
    assert_saved(team, team.audit(**CRON), count=2)
    go_back(team)
    assert_stopped(team, team.audit(**CRON), BEHIND, count=2)
