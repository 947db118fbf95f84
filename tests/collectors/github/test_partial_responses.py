"""Responses of GitHub that are refused in part, or that mean something other than they seem to."""

import pytest

from auditor.collectors.github import Config
from auditor.collectors.github.credentials import preflight
from tests.servers.github import compliant
from tests.servers.github.world import Actors

PAY = "my-org/pay"
QUEUE = {
    "merge_method": "SQUASH",
    "grouping_strategy": "ALLGREEN",
    "check_response_timeout_minutes": 60,
    "max_entries_to_build": 5,
    "max_entries_to_merge": 5,
    "min_entries_to_merge": 1,
    "min_entries_to_merge_wait_minutes": 5,
}


@pytest.fixture
def pay(github):
    """The repository, with a commit status beside the check runs of each pull request."""
    repository = github.world.repositories[PAY]
    for pull in repository.pulls.values():
        status = {"context": "preview", "state": "success", "creator": "bo", "created_at": pull.created_at}
        repository.commits[pull.head].statuses.append(status)
    return repository


def find_gap(evidence, kind):
    return next(gap for gap in evidence.gaps if gap.kind == kind)


@pytest.mark.parametrize(
    ("missing", "named"),
    [
        (["statuses"], "permission Commit statuses: read"),
        (["checks"], "permission Checks: read"),
        (["checks", "statuses"], "permissions Checks: read and Commit statuses: read"),
        (["pull_requests"], "permission Pull requests: read"),
    ],
)
def test_the_hint_names_only_the_missing_permissions(github, pay, collect, missing, named):
    for permission in missing:
        github.world.tokens[compliant.AUDITOR].permissions.pop(permission)
    evidence = collect(github, compliant.AUDITOR, "1d", [PAY])
    assert find_gap(evidence, "branch.reports").hint == f"Grant the token the {named}."


def test_doctor_reports_the_permission_for_commit_statuses(github, pay, api, monkeypatch):
    github.world.tokens[compliant.AUDITOR].permissions.pop("statuses")
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    access = next(preflight.check_access(Config(repositories=[PAY], api_url=github.url, since="1d"), api().context))
    assert access.missing["Commit statuses: read"] == {"branch.reports"}
    assert "Checks: read" not in access.missing and "Commit statuses: read" in access.least


def test_other_events_do_not_count_as_a_use_of_the_merge_queue(github, pay, collect):
    pay.rulesets[0].rules.append({"type": "merge_queue", "parameters": QUEUE})
    evidence = collect(github, since="1d", repositories=[PAY])
    assert evidence.branch[f"{PAY}@main"].reports is None
    assert "merge queue" in find_gap(evidence, "branch.reports").reason


def test_a_team_that_can_force_push_needs_the_permission_for_members(github, pay, collect):
    pay.protections[0].force_pushers = Actors(teams=["dba"])
    github.world.tokens[compliant.AUDITOR].permissions.pop("members")
    evidence = collect(github, compliant.AUDITOR, "1d", [PAY])
    assert "Members: read" in find_gap(evidence, "branch_rule.force_pushers").hint


def test_disabled_classic_protection_is_no_rule_and_no_gap(github, pay, collect):
    pay.classic_disabled = True
    evidence = collect(github, since="1d", repositories=[PAY])
    assert f"{PAY}@main#classic protection" not in evidence.branch_rule
    assert not [gap for gap in evidence.gaps if gap.kind in {"branch_rule", "bypass"}]
