"""Checks count as they were at the merge, and deleted ones are never an empty list."""

import pytest

from auditor.collectors.github.register import checks as reader
from tests.collectors.github.register.reading import NOVEMBER, add
from tests.servers.github import checks, compliant, history
from tests.servers.github.server import GitHub

DAY = "2026-11-05T"


def states(change):
    return {check.name: check.state for check in change.checks}


def merge(short, date, *runs):
    """Merge a change at 15:00 that was pushed at 14:00, with runs of checks as name and time."""
    made = short.repository
    pull = history.propose(made, "bo", "feat: x", {"x": date.encode()}, f"{date}T14:00:00Z")
    for name, time in runs:
        checks.run(made.commits[pull.head], name, f"{date}T{time}:00Z")
    history.merge(made, pull, "bo", f"{date}T15:00:00Z")


def test_the_latest_result_before_the_merge_counts(short, read):
    add(short, "2026-11-03", "required check failed")
    add(short, "2026-11-04", "check failed after merge")
    head = short.repository.commits[add(short, "2026-11-05", "check passed on rerun").head]
    checks.run(head, "slow", f"{DAY}13:30:00Z", started_at=f"{DAY}12:00:00Z")
    checks.run(head, "late", f"{DAY}13:30:00Z")
    checks.run(head, "skipped", f"{DAY}10:00:00Z", "skipped")
    checks.status(head, "ci/build", f"{DAY}10:00:00Z", "error")
    changes = read(short.world, NOVEMBER).changes
    assert [states(change)["test"] for change in changes] == ["failed", "passed", "passed"]
    assert states(changes[2]) == {
        "ci/build": "failed", "lint": "passed", "skipped": "skipped", "slow": "pending", "test": "passed"
    }  # fmt: skip
    assert {check.app for check in changes[2].checks} == {0, compliant.ACTIONS}


def test_a_required_status_that_was_set_again_after_the_merge_is_read_from_its_history(short, read):
    short.repository.rulesets[0].rules[2]["parameters"]["required_status_checks"] = [{"context": "ci"}]
    head = short.repository.commits[add(short, "2026-11-05").head]
    checks.status(head, "ci", f"{DAY}10:00:00Z", "failure")
    checks.status(head, "ci", f"{DAY}14:00:00Z")
    with GitHub(short.world) as github:
        assert states(read(github, NOVEMBER).changes[0])["ci"] == "failed"
        github.order("*/statuses*", status=403)
        assert read(github, NOVEMBER).changes[0].checks is None


def test_with_a_merge_queue_its_commit_counts(short, read):
    made = short.repository
    pulls = [history.propose(made, "bo", f"feat: {name}", {name: b""}, f"{DAY}09:00:00Z") for name in "ab"]
    history.queue(made, pulls, f"{DAY}13:00:00Z")
    for pull in pulls:
        checks.run(made.commits[pull.head], "test", f"{DAY}10:00:00Z", "skipped")
        checks.run(made.commits[pull.merge_commit], "test", f"{DAY}12:50:00Z")
    changes = read(short.world, NOVEMBER).changes
    assert [(change.number, states(change)["test"]) for change in changes] == [(1, "passed"), (2, "passed")]


def test_all_pages_of_suites_and_runs_are_read(short, read):
    head = short.repository.commits[add(short, "2026-11-05").head]
    for number in range(25):
        checks.run(head, f"suite {number}", f"{DAY}10:00:00Z", suite=number + 1)
    for number in range(120):
        checks.run(head, f"job {number}", f"{DAY}10:00:00Z", suite=23)
    checks.status(head, "ci", f"{DAY}10:00:00Z")
    assert len(read(short.world, NOVEMBER).changes[0].checks) == 2 + 25 + 120 + 1


@pytest.mark.parametrize(
    ("runs", "expected"),
    [([("test", "14:10"), ("lint", "14:50")], None), ([("lint", "14:10"), ("test", "14:50")], ["test"]), ([], None)],
)
def test_partly_deleted_checks_count_only_if_the_required_ones_remain(short, read, runs, expected):
    """The retention begins at 14:30 on this day."""
    merge(short, "2026-08-26", *runs)
    (change,) = read(short.world, "2026-08-26T00:00:00Z").changes
    assert (change.checks and list(states(change))) == expected
    assert expected or change.unread["checks"].deleted


def test_no_checks_are_an_empty_list_only_within_the_retention(short, read):
    merge(short, "2026-08-03", ("test", "14:10"))
    merge(short, "2026-09-03")
    old, recent = read(short.world, "2026-08-01T00:00:00Z").changes
    assert (old.checks, recent.checks) == (None, [])
    assert old.unread["checks"].reason == "GitHub deleted the checks on 2026-11-01, after 90 days."


@pytest.mark.parametrize("can_read_setting", [True, False])
def test_older_checks_that_github_still_returns_count(short, read, can_read_setting):
    """The retention was raised between the two changes."""
    short.repository.retention, short.repository.retention_since = 400, "2026-07-01T00:00:00Z"
    merge(short, "2026-06-03", ("test", "14:10"))
    merge(short, "2026-07-03", ("test", "14:10"))
    if not can_read_setting:
        del short.world.tokens[compliant.AUDITOR].permissions["administration"]
    deleted, kept = read(short.world, "2026-06-01T00:00:00Z", token=compliant.AUDITOR).changes
    assert (deleted.checks, deleted.unread["checks"].deleted, states(kept)) == (None, True, {"test": "passed"})


def test_checks_are_not_requested_for_ever_beyond_the_retention(short, read, monkeypatch):
    monkeypatch.setattr(reader, "MAX_PROBES", 1)
    for month in (6, 7, 8):
        merge(short, f"2026-0{month}-03")
    assert len(read(short.world, "2026-06-01T00:00:00Z").requests) == len(
        read(short.world, "2026-08-01T00:00:00Z").requests
    )


def test_without_the_permission_checks_are_unread_but_not_deleted(short, read):
    add(short, "2026-10-05")
    add(short, "2026-11-05")
    del short.world.tokens[compliant.AUDITOR].permissions["checks"]
    parts = read(short.world, "2026-10-01T00:00:00Z", token=compliant.AUDITOR)
    assert [(change.checks, change.unread["checks"].deleted) for change in parts.changes] == [(None, False)] * 2
    assert "Checks: read" in parts.coverage("checks").unread.hint


def test_a_commit_status_has_the_app_that_set_it(short, read):
    head = short.repository.commits[add(short, "2026-11-05").head]
    for creator in ("renovate[bot]", "github-actions[bot]", "bo"):
        checks.status(head, creator, f"{DAY}10:00:00Z", creator=creator)
    apps = {check.name: check.app for check in read(short.world, NOVEMBER).changes[0].checks}
    assert (apps["renovate[bot]"], apps["github-actions[bot]"], apps["bo"]) == (2740, compliant.ACTIONS, 0)
