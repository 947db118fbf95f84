"""Each secret, App and runner that GitHub lists is a path, a question or an assumption, also if no workflow names it."""

import pytest

from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    PAGE,
    PAY,
    REVIEWED,
    WITH_ROLE,
    WRITERS,
    collect,
    environment,
    github,
    interval,
    trust,
    workflow,
)
from tests.collect.resolve.services.settings import listing, secrets

DEPLOY = workflow(WITH_ROLE, environment="production") | trust("environment:production")
APPS, RUNNERS = f"GET /orgs/my-org/installations?{PAGE}", f"GET /repos/{PAY}/actions/runners?{PAGE}"
GROUPS = f"GET /orgs/my-org/actions/runner-groups?{PAGE}"
BYPASSED = REVIEWED | {"bypass": "app"}
WITH_ROBOT, ROBOT = {"write": [*WRITERS, "robot"]}, {"machine_accounts": ["robot"]}
APP_STEP = {"uses": "actions/create-github-app-token@v2", "with": {"app-id": 7002, "private-key": "${{ secrets.KEY }}"}}


def lists(rules=REVIEWED, teams=None, *, app="", writes=("contents",), labels=(), **stored):
    """Return GitHub's responses with complete lists. Any branch can use the environment `preview`."""
    environments = {"production": environment(), "preview": environment(refs=None)}
    installed = {"app_id": 7002, "app_slug": app, "repository_selection": "all"}
    return (
        github(rules, teams, environments)
        | secrets(**{"preview": ()} | stored)
        | {
            APPS: listing("installations", [installed | {"permissions": dict.fromkeys(writes, "write")}] * bool(app)),
            RUNNERS: listing("runners", [{"name": "a", "labels": [{"name": each} for each in labels]}] * bool(labels)),
            GROUPS: listing("runner_groups", []),
        }
    )


def job(step, on="workflow_dispatch", **keys):
    content = {"runs-on": "ubuntu-24.04", "steps": step if isinstance(step, list) else [step], **keys}
    return {"pay/.github/workflows/other.yml": {"on": on, "permissions": {}, "jobs": {"other": content}}}


def with_token(command):
    return job({"run": command, "env": {"GH_TOKEN": "${{ secrets.HELPER }}"}})


def list_topics(evidence):
    return {gap.topic.id: gap.topic for gap in evidence.gaps if gap.kind == "service.exact"}


def list_assumed(evidence):
    return {each.topic.id: each for each in evidence.service[PAY].assumptions or ()}


SCRIPT = with_token("python scripts/updates.py")
QUESTIONS = {
    "a declared secret": (f"{PAY}#secret/PROD_OLD_KEY", {}, lists(repository=["PROD_OLD_KEY"]), {}),
    "a secret of the organization": ("my-org#secret/PROD_KEY", {}, lists(organization=["PROD_KEY"]), {}),
    "an open environment": (f"{PAY}#environment/preview/secret/PROD_KEY", {}, lists(preview=["PROD_KEY"]), {}),
    "a name": (f"{PAY}#secret/KUBECONFIG_PRODUCTION", {}, lists(repository=["KUBECONFIG_PRODUCTION"]), {}),
    "a token in a script": (f"{PAY}#secret/HELPER", SCRIPT, lists(teams=WITH_ROBOT, repository=["HELPER"]), ROBOT),
    "an App that pushes": ("my-org#app/pre-commit-ci", {}, lists(app="pre-commit-ci"), {}),
    "an App that bypasses": (f"{PAY}#bypass/app/release", {}, lists(BYPASSED, app="release"), {}),
    "a standard label": (f"{PAY}#runner/ubuntu-24.04", {}, lists(labels=["self-hosted", "Ubuntu-24.04"]), {}),
}
PASSES = {
    "a secret of production only": ({}, lists(production=["PROD_KEY"]), {}),
    "settings and chat": ({}, lists(repository=["PROD_SLACK_WEBHOOK", "PROD_ROLE_ARN", "PROD_SENTRY_TOKEN"]), {}),
    "a script without a machine user": (SCRIPT, lists(repository=["HELPER"]), {}),
    "a known command": (with_token("gh pr comment 1 --body ok"), lists(teams=WITH_ROBOT, repository=["HELPER"]), ROBOT),
    "a token of an account without access": (
        SCRIPT, lists(teams=WITH_ROBOT, repository=["HELPER"]), ROBOT | {"credentials": {"HELPER": "reader"}}
    ),
    "an App that pushes, and two approvals": ({}, lists(REVIEWED | {"approvals": 2}, app="pre-commit-ci"), {}),
    "an App that cannot push": ({}, lists(app="pre-commit-ci", writes=["checks"]), {}),
    "a bypass with a protected key": (
        job(APP_STEP, environment="production"), lists(BYPASSED, app="release", production=["KEY"]), {}
    ),
    "another label": ({}, lists(labels=["self-hosted", "gpu"]), {}),
}  # fmt: skip


@pytest.mark.parametrize("name", QUESTIONS)
def test_entry_is_one_question_with_answers(tmp_path, name):
    identity, files, answers, scope = QUESTIONS[name]
    evidence = collect(tmp_path, DEPLOY | files, answers, **scope)
    assert interval(evidence) == (1, 2)
    assert list(list_topics(evidence)) == [identity]
    assert list_topics(evidence)[identity].answers


@pytest.mark.parametrize("name", PASSES)
def test_harmless_entry_keeps_the_number(tmp_path, name):
    files, answers, scope = PASSES[name]
    assert interval(collect(tmp_path, DEPLOY | files, answers, **scope))[0] >= 2


def test_declared_account_in_an_open_environment_is_a_path(tmp_path):
    answers = lists(teams=WITH_ROBOT, preview=["HELPER"])
    assert interval(collect(tmp_path, DEPLOY, answers, **ROBOT, credentials={"HELPER": "robot"})) == (1, 1)


def test_other_entries_are_named_in_assumptions(tmp_path):
    assumed = list_assumed(collect(tmp_path, DEPLOY, lists(app="release", repository=["STAGE_KEY"], preview=["TOKEN"])))
    assert "(`STAGE_KEY`, `TOKEN`)" in assumed[f"{PAY}#secrets"].text
    assert "(`release`)" in assumed["my-org#apps"].text
    assert not [identity for identity in assumed if identity.endswith("/unread")]


@pytest.mark.parametrize("is_recorded", [True, False])
def test_unread_list_is_an_assumption_without_a_gap(tmp_path, is_recorded):
    answers = {key: value for key, value in lists().items() if key not in {APPS, RUNNERS} and "secrets" not in key}
    answers |= secrets(FORBIDDEN, FORBIDDEN) | {APPS: FORBIDDEN, RUNNERS: FORBIDDEN} if is_recorded else {}
    evidence = collect(tmp_path, DEPLOY, answers)
    assert interval(evidence) == (2, 2)
    assert not [gap for gap in evidence.gaps if gap.kind in {"stored_names", "installed_apps", "available_runners"}]
    for name in ("secrets", "apps", "runners"):
        assert {each.type for each in list_assumed(evidence)[f"my-org#{name}/unread"].topic.answers} == {"permission"}


def test_unread_secrets_of_an_open_environment_are_an_assumption(tmp_path):
    assert "my-org#secrets/unread" in list_assumed(collect(tmp_path, DEPLOY, lists(preview=FORBIDDEN)))


def test_new_value_of_a_secret_changes_what_is_known(tmp_path):
    entry = {"name": "PROD_KEY", "updated_at": "2026-03-01T09:00:00Z"}
    answers = lists() | {f"GET /repos/{PAY}/actions/secrets?{PAGE}": listing("secrets", [entry])}
    assert entry["updated_at"] in list_topics(collect(tmp_path, DEPLOY, answers))[f"{PAY}#secret/PROD_KEY"].known


def test_unread_runner_group_that_pull_requests_use_is_a_question(tmp_path):
    group = {"runs-on": {"group": "builders"}}
    files = workflow(WITH_ROLE, environment="production", **group) | trust("environment:production")
    answers = github(environments={"production": environment()})
    assert interval(collect(tmp_path, files | job({"run": "make"}, "pull_request", **group), answers)) == (1, 2)
