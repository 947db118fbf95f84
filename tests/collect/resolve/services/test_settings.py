"""The number of people depends on where GitHub stores secrets, and on who can use a runner."""

import pytest

from auditor.collect.resolve.services.settings import ENVIRONMENT_SECRETS, RUNNERS
from tests.collect.resolve.services.laws import check_lost_facts
from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    HELM,
    PAGE,
    PAY,
    WITH_ROLE,
    WITH_SECRET,
    collect,
    environment,
    github,
    interval,
    workflow,
)
from tests.collect.resolve.services.settings import listing, secrets

ONE, TWO, OPEN = (1, 1), (2, 2), (1, 2)
KEY = "PROD_KUBECONFIG"
NEUTRAL = "CLUSTER_KEY"
SCOPE = {"production": {"namespaces": ["prod"], "environments": ["production"]}}
GROUPS = "GET /orgs/my-org/actions/runner-groups"
DEPLOY = f"{PAY}/.github/workflows/deploy.yml"


def with_env(run, *names, **variables):
    variables |= {name: name for name in names}
    return [{"run": run, "env": {variable: f"${{{{ secrets.{name} }}}}" for variable, name in variables.items()}}]


def audit(folder, files, answers, **scope):
    return collect(folder, files, github(environments={"production": environment()}) | answers, **SCOPE | scope)


AWS = with_env(f"aws eks update-kubeconfig --name prod && {HELM}", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
SSH = [
    {
        "uses": "appleboy/ssh-action@" + "a" * 40,
        "with": {name: f"${{{{ secrets.SSH_{name.upper()} }}}}" for name in ("host", "username", "key")}
        | {"script": "docker compose up -d"},
    }
]
SCRIPT = with_env("./deploy.sh production", "DEPLOY_TOKEN", "SLACK_WEBHOOK_URL")
MIGRATION = [*WITH_ROLE, *with_env('migrate -path db -database "$DATABASE_URL" up', "DATABASE_URL")]
SELECTED = [{**WITH_SECRET[0], "env": {"CONFIG": "${{ secrets[format('{0}_CONFIG', vars.TARGET)] }}"}}]
SECRETS = {
    "in the environment": (WITH_SECRET, secrets(production=[KEY]), TWO),
    "in the repository": (WITH_SECRET, secrets([KEY]), ONE),
    "in the organization": (WITH_SECRET, secrets(organization=[KEY]), ONE),
    "a second copy": (WITH_SECRET, secrets([KEY], production=[KEY]), ONE),
    "in lower case": (with_env(HELM, KUBECONFIG=KEY.lower()), secrets([KEY]), ONE),
    "other secrets are shared": (WITH_SECRET, secrets(["CODECOV_TOKEN"], ["NPM_TOKEN"], [KEY]), TWO),
    "the organization is unreadable": (WITH_SECRET, secrets((), FORBIDDEN, [KEY]), OPEN),
    "only the environment is unreadable": (WITH_SECRET, secrets(production=FORBIDDEN), TWO),
    "found despite an unreadable list": (WITH_SECRET, secrets(FORBIDDEN, [KEY]), ONE),
    "only the ID of a key is shared": (AWS, secrets(["AWS_ACCESS_KEY_ID"], (), ["AWS_SECRET_ACCESS_KEY"]), TWO),
    "a key of AWS": (AWS, secrets(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]), ONE),
    "only host and user are shared": (SSH, secrets(["SSH_HOST", "SSH_USERNAME"], (), ["SSH_KEY"]), TWO),
    "a key for SSH": (SSH, secrets(["SSH_KEY"], (), ["SSH_HOST", "SSH_USERNAME"]), ONE),
    "a script with a shared webhook": (SCRIPT, secrets(["SLACK_WEBHOOK_URL"], (), ["DEPLOY_TOKEN"]), TWO),
    "a script with a shared token": (SCRIPT, secrets(["DEPLOY_TOKEN"]), ONE),
    "the database beside a role": (MIGRATION, secrets(["DATABASE_URL"]), ONE),
    "a role beside a token for packages": ([*with_env("npm ci", "NPM_TOKEN"), *WITH_ROLE], secrets(["NPM_TOKEN"]), TWO),
    "a computed name": (SELECTED, secrets(["PROD_CONFIG"]), OPEN),
    "a computed name without shared secrets": (SELECTED, secrets(["CODECOV_TOKEN"], (), ["PROD_CONFIG"]), TWO),
}


@pytest.mark.parametrize("name", SECRETS)
def test_an_environment_protects_only_its_own_secrets(tmp_path, name):
    steps, answers, expected = SECRETS[name]

    evidence = audit(tmp_path, workflow(steps, environment="production"), answers)

    assert interval(evidence) == expected
    assert ENVIRONMENT_SECRETS not in evidence.service[PAY].not_evaluated


def test_the_fix_moves_the_secret(tmp_path):
    evidence = audit(tmp_path, workflow(environment="production"), secrets([KEY]))

    (fix,) = evidence.service[PAY].fixes
    assert f"Remove `{KEY}` from the secrets of the repository" in fix.text
    assert fix.at.pointer == "/secrets/0/name"
    check_lost_facts(audit(tmp_path / "fixed", workflow(environment="production"), secrets(production=[KEY])))


def test_required_reviewers_protect_the_secret_after_the_fix(tmp_path):
    answers = github(None, {"sre": ["ana", "ben"]}, {"production": environment(["sre"], self_review=False)})

    service = audit(tmp_path, workflow(environment="production"), answers | secrets([KEY])).service[PAY]

    assert (service.most, len(service.fixes)) == (1, 1)
    assert KEY in service.paths[0].summary


def test_a_missing_permission_is_named(tmp_path):
    evidence = audit(tmp_path, workflow(environment="production"), secrets(FORBIDDEN, FORBIDDEN))

    assert {gap.hint for gap in evidence.gaps if gap.kind == "service.exact"} == {
        "Grant the token the permission Secrets: read."
    }


def test_a_recording_without_the_lists_keeps_its_result(tmp_path):
    evidence = audit(tmp_path, workflow(environment="production", **{"runs-on": "self-hosted"}), {})

    assert interval(evidence) == TWO
    assert {ENVIRONMENT_SECRETS, RUNNERS} <= set(evidence.service[PAY].not_evaluated)
    assert not [gap for gap in evidence.gaps if gap.kind in {"stored_names", "available_runners"}]


@pytest.mark.parametrize(
    ("answers", "expected", "same"),
    [
        (secrets(production=[NEUTRAL], staging=[NEUTRAL]), TWO, []),
        (secrets([NEUTRAL], staging=[NEUTRAL]), ONE, [True]),
        ({}, OPEN, [None]),
    ],
)
def test_the_lists_show_whether_another_job_gets_the_production_secret(tmp_path, answers, expected, same):
    steps = with_env("make test", NEUTRAL)
    others = {"test": {"steps": steps}, "stage": {"steps": steps, "environment": "staging"}}

    evidence = audit(
        tmp_path, workflow(with_env(HELM, KUBECONFIG=NEUTRAL), before=others, environment="production"), answers
    )

    assert interval(evidence) == expected
    assert [item.same for item in evidence.job[f"{PAY}#deploy.yml/test"].production_credentials or ()] == same


def runner(*labels, ephemeral=False):
    return {"name": "one", "ephemeral": ephemeral, "labels": [{"name": label} for label in labels]}


def runners(own=(), shared=(), *, hosted=(), workflows=None, repositories=None):
    group = {"id": 3, "name": "Deploy", "visibility": "all" if repositories is None else "selected"}
    group |= {"restricted_to_workflows": workflows is not None, "selected_workflows": workflows or []}
    return {
        f"GET /repos/{PAY}/actions/runners?{PAGE}": listing("runners", own),
        f"{GROUPS}?{PAGE}": listing("runner_groups", [group | {"hosted_runners_url": ""}]),
        f"{GROUPS}/3/runners?{PAGE}": listing("runners", shared),
        f"{GROUPS}/3/hosted-runners?{PAGE}": listing("runners", [{"name": name} for name in hosted]),
        f"{GROUPS}/3/repositories?{PAGE}": listing(
            "repositories", [{"full_name": name} for name in repositories or ()]
        ),
    }


LABELS, PROD, ON_MAIN = ["self-hosted", "prod"], [runner("self-hosted", "Prod", "linux")], [f"{DEPLOY}@refs/heads/main"]
RUNNER_CASES = {
    "of the repository": (LABELS, runners(PROD), ONE),
    "of the organization": (LABELS, runners(shared=PROD), ONE),
    "for selected repositories": (LABELS, runners(shared=PROD, repositories=[PAY]), ONE),
    "for the workflow on main": (LABELS, runners(shared=PROD, workflows=ON_MAIN), TWO),
    "a second runner with the labels": (LABELS, runners(PROD, PROD, workflows=ON_MAIN), ONE),
    "the group excludes the second runner": ({"group": "deploy"}, runners(PROD, PROD, workflows=ON_MAIN), TWO),
    "an open runner with other labels": (LABELS, runners([runner("self-hosted")], PROD, workflows=ON_MAIN), TWO),
    "also for unprotected tags": (
        LABELS,
        runners(shared=PROD, workflows=[*ON_MAIN, f"{DEPLOY}@refs/tags/v1.0.0"]),
        ONE,
    ),
    "also for an unread repository": (
        LABELS,
        runners(shared=PROD, workflows=[*ON_MAIN, "my-org/lab/.github/workflows/try.yml@main"]),
        OPEN,
    ),
    "a larger runner": ("big-linux", runners(hosted=["big-linux"]), TWO),
    "a group of larger runners": ({"group": "Deploy"}, runners(hosted=["big-linux"]), TWO),
    "an empty scale set in a restricted group": ({"group": "Deploy"}, runners(workflows=ON_MAIN), TWO),
    "not registered": ("arc-prod", runners(), OPEN),
    "ephemeral": (LABELS, runners([runner(*LABELS, ephemeral=True)]), OPEN),
    "unreadable": (LABELS, runners(shared=FORBIDDEN), OPEN),
    "of a service": ("depot-ubuntu-24.04", runners(), OPEN),
}


@pytest.mark.parametrize("name", RUNNER_CASES)
def test_a_runner_is_open_to_the_workflows_that_can_select_it(tmp_path, name):
    runs_on, answers, expected = RUNNER_CASES[name]

    evidence = audit(tmp_path, workflow(WITH_ROLE, environment="production", **{"runs-on": runs_on}), answers)

    assert interval(evidence) == expected
    assert bool(evidence.service[PAY].fixes) or expected != ONE


def test_a_trusted_service_for_runners_passes(tmp_path):
    files = workflow(WITH_ROLE, environment="production", **{"runs-on": "depot-ubuntu-24.04"})

    assert interval(audit(tmp_path, files, runners(), trusted_owners=["depot", "aws-actions"])) == TWO


def test_a_runner_that_only_tests_does_not_count(tmp_path):
    files = workflow(WITH_ROLE, before={"test": {"runs-on": LABELS}}, environment="production")

    assert interval(audit(tmp_path, files, runners(PROD))) == TWO


def test_the_runner_of_the_build_counts(tmp_path):
    build = {"runs-on": LABELS, "outputs": {"digest": "${{ steps.push.outputs.digest }}"}}
    build["steps"] = [
        {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "ghcr.io/my-org/pay"}}
    ]
    steps = [WITH_ROLE[0], {"run": HELM + " --set image.digest=${{ needs.build.outputs.digest }}"}]
    files = workflow(steps, before={"build": build}, needs="build", environment="production")

    assert interval(audit(tmp_path, files, runners(PROD))) == ONE


@pytest.mark.parametrize(("command", "expected"), [("make clean", TWO), ("${{ inputs.command }}", ONE)])
def test_the_inputs_of_another_selected_workflow_count(tmp_path, command, expected):
    on = {"workflow_dispatch": {"inputs": {"command": {}}}}
    files = workflow(WITH_ROLE, environment="production", **{"runs-on": LABELS})
    files |= workflow([{"run": command}], on, name="tools.yml", **{"runs-on": LABELS})
    answers = runners(shared=PROD, workflows=[*ON_MAIN, f"{PAY}/.github/workflows/tools.yml@refs/heads/main"])

    assert interval(audit(tmp_path, files, answers)) == expected


@pytest.mark.parametrize(("called", "expected"), [({"environment": "production"}, TWO), ({}, OPEN)])
def test_any_branch_can_call_a_selected_workflow(tmp_path, called, expected):
    files = workflow(WITH_ROLE, "workflow_call", **called, **{"runs-on": LABELS})
    caller = {"on": {"push": {"branches": ["main"]}}, "permissions": {"id-token": "write", "contents": "read"}}
    files["pay/.github/workflows/main.yml"] = caller | {"jobs": {"ship": {"uses": "./.github/workflows/deploy.yml"}}}

    assert interval(audit(tmp_path, files, runners(shared=PROD, workflows=ON_MAIN))) == expected
