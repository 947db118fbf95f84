"""Actions policies, subject templates, Apps as gates, and the credentials of private forks."""

import pytest

from auditor.collect.resolve.oidc_tokens import PULL_REQUEST, Template, Token, _Comparison
from auditor.model.facts.federation import ClaimPatterns
from tests import auditing
from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    PAGE,
    PAY,
    WITH_ROLE,
    WITH_SECRET,
    collect,
    environment,
    github,
    interval,
    trust,
    workflow,
)

GET = f"GET /repos/{PAY}"
TITLE = {"run": "echo ${{ github.event.pull_request.title }} ${{ github.event.issue.title }}"}
EVENTS = {"type": "restrict_action_events", "parameters": {"allowed_events": ["push", "issues"]}}


def protected():
    return github(environments={"production": environment()})


def on_paths(include=(), exclude=()):
    return {"conditions": {"workflow_path": {"include": include, "exclude": exclude}}}


def with_policy(changes):
    policy = {"id": 9, "enforcement": "active"}
    return protected() | {
        f"{GET}/actions/policies?{PAGE}": {"total_count": 1, "policies": [policy]},
        f"{GET}/actions/policies/9": FORBIDDEN if changes is None else policy | {"rules": [EVENTS]} | changes,
    }


@pytest.mark.parametrize(
    ("changes", "people"),
    [
        ({}, 2),
        (on_paths(["~ALL"], [".github/workflows/other.yml"]), 2),
        (on_paths([".github/workflows/*.yml"]), 2),
        (on_paths([".github/workflows/other.yml"]), 1),
        (on_paths(exclude=["Deploy.yml"]), 1),
        (on_paths(exclude=["**/{deploy,other}.yml"]), 1),
        ({"enforcement": "evaluate"}, 1),
        ({"conditions": {"ref_name": {}}}, 1),
        ({"bypass_actors": [{"actor_id": 1}]}, 1),
        ({"rules": [{"type": "restrict_action_events"}]}, 1),
        ({"rules": [EVENTS | {"parameters": {"allowed_events": "all"}}]}, 1),
        (None, 1),
    ],
)
def test_only_a_policy_that_certainly_applies_closes_a_path(tmp_path, changes, people):
    files = workflow([TITLE, *WITH_SECRET], "pull_request_target", environment="production")

    evidence = collect(tmp_path, files, with_policy(changes))

    assert interval(evidence) == (people, people)
    assert not [gap for gap in evidence.gaps if gap.kind == "actions_setting"]


def test_an_allowed_event_keeps_its_path(tmp_path):
    files = workflow([TITLE, *WITH_SECRET], ["issue_comment", "issues"], environment="production")

    assert interval(collect(tmp_path, files, with_policy({}))) == (1, 1)


@pytest.mark.parametrize(
    ("claims", "pattern", "result"),
    [
        ("repo", f"repo:{PAY}", True),
        ("repo context", f"repo:{PAY}", False),
        ("repo", f"repo:{PAY}:pull_request", False),
        ("repo context actor", "repo:my-org/*:pull_request", False),
        ("repo context actor", f"repo:{PAY}:pull_request:*", True),
        ("repo context actor", f"repo:{PAY}:pull_request:actor:ana", None),
        ("repo ref", f"repo:{PAY}:ref:refs/*", True),
        ("repo context", f"repo:{PAY}:ref:refs/*", False),
        ("repo context", "repo:my-org@1/pay@2:pull_request", None),
    ],
)
def test_a_subject_has_the_format_of_its_template(claims, pattern, result):
    template = Template(PAY, tuple(claims.split()), f"repo:{PAY}")
    token = Token(repository=PAY, ref=PULL_REQUEST, environment="", workflow="", job_workflow="", template=template)

    assert _Comparison(token, token).meets([ClaimPatterns(claim="sub", patterns=[pattern])]) is result


@pytest.mark.parametrize(("subject", "people"), [("ref:refs/heads/main", 2), ("ref:refs/heads/*", 1)])
def test_a_template_connects_a_job_with_its_role(tmp_path, subject, people):
    files = workflow(WITH_ROLE, environment="production") | trust(subject)
    template = {f"{GET}/actions/oidc/customization/sub": {"use_default": False, "include_claim_keys": ["repo", "ref"]}}

    assert interval(collect(tmp_path / "unread", files, protected())) == (1, 2)
    assert interval(collect(tmp_path / "read", files, protected() | template)) == (people, people)


def test_the_fix_for_a_rejected_job_names_the_template(tmp_path):
    template = {f"{GET}/actions/oidc/customization/sub": {"use_default": False, "include_claim_keys": ["repo"]}}

    evidence = collect(tmp_path, workflow(WITH_ROLE) | trust("ref:refs/heads/main"), protected() | template)

    result = next(each for each in auditing.judge(evidence).results if each.control == "credentials.trust_condition")
    assert any(each.fix.endswith("template: repo.") for each in result.findings)


def test_the_subject_in_a_fix_has_the_prefix_of_the_repository(tmp_path):
    template = {"use_default": True, "sub_claim_prefix": "repo:my-org@1/pay@2"}
    answers = protected() | {f"{GET}/actions/oidc/customization/sub": template}

    evidence = collect(tmp_path, workflow(WITH_ROLE, environment="production") | trust("*"), answers)

    assert [each.job_subjects for each in evidence.federation_trust.values()] == [
        ["repo:my-org@1/pay@2:environment:production"]
    ]


@pytest.mark.parametrize("enabled", [True, False])
def test_an_app_is_named_but_is_no_person(tmp_path, enabled):
    rules = {"total_count": 1, "custom_deployment_protection_rules": [{"enabled": enabled, "app": {"slug": "monitor"}}]}
    answers = protected() | {f"{GET}/environments/production/deployment_protection_rules": rules}

    evidence = collect(tmp_path, workflow(environment="Production"), answers)

    controls = {"duties.production_gated", "duties.environments_guarded"}
    results = [each for each in auditing.judge(evidence).results if each.control in controls]
    assert [(each.status, "monitor" in each.findings[0].message) for each in results] == [("fail", enabled)] * 2
    assert interval(evidence) == (2, 2)


def forks(*, secrets=False, tokens=False, approval=False):
    setting = {
        "run_workflows_from_fork_pull_requests": True,
        "send_secrets_and_variables": secrets,
        "send_write_tokens_to_workflows": tokens,
        "require_approval_for_fork_pr_workflows": approval,
    }
    return {f"{GET}/actions/permissions/fork-pr-workflows-private-repos": setting}


@pytest.mark.parametrize(
    ("setting", "job", "has_path"),
    [
        (forks(secrets=True), {}, True),
        (forks(secrets=True, approval=True), {}, False),
        (forks(), {}, False),
        (forks(secrets=True), {"environment": "production"}, False),
        (forks(tokens=True), {"environment": "production"}, True),
    ],
)
def test_readers_get_what_private_forks_receive(tmp_path, setting, job, has_path):
    answers = github(None, environments={"production": environment()}) | setting

    evidence = collect(tmp_path, workflow([{"uses": "actions/checkout@v4"}, *WITH_SECRET], **job), answers)

    assert any(path.actor == "outsider" for path in evidence.service[PAY].paths) == has_path


@pytest.mark.parametrize("setting", [{}, forks(), forks(secrets=True, tokens=True)])
def test_only_an_unread_setting_for_forks_is_assumed(tmp_path, setting):
    evidence = collect(tmp_path, workflow(environment="production"), protected() | setting)

    assert interval(evidence) == (2, 2)
    assert any(each.topic.id == f"{PAY}#forks" for each in evidence.service[PAY].assumptions) == (not setting)


def test_a_template_without_claims_is_not_the_default(tmp_path):
    path = "actions/oidc/customization/sub"
    template = {f"{GET}/{path}": {"use_default": False}, f"GET /orgs/my-org/{path}": {"include_claim_keys": []}}
    files = workflow(WITH_ROLE, environment="production") | trust("ref:refs/heads/*")

    evidence = collect(tmp_path, files, protected() | template)

    assert f"{PAY}#actions/subject" not in evidence.actions_setting
    assert interval(evidence) == (1, 2)
