"""The settings on which workflows depend, as the fake server returns them."""

import pytest

from auditor import collect as pipeline
from auditor import evidence as documents
from auditor.collect.baseline_evidence import BaselineEvidence
from auditor.collectors.github import Config
from auditor.collectors.github.credentials import preflight
from auditor.collectors.github.response_texts import without_values
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.response_store import ResponseStore
from auditor.runs.bundle import replay
from tests import auditing
from tests.collect.resolve.services.organization import PAY, WITH_ROLE, WITH_SECRET, trust, workflow
from tests.collectors.github.job_settings import PLAIN, VALUE, github, read  # noqa: F401 (fixtures)
from tests.helpers import workflows
from tests.servers.github.wire import Fault

# ruff: noqa: F811

APP = {"uses": "actions/create-github-app-token@v2", "with": {"app-id": "7002", "private-key": "${{ secrets.KEY }}"}}
SSH = {"uses": "actions/checkout@v4", "with": {"ssh-key": "${{ secrets.PUSH_KEY }}"}}
EVERYTHING = workflow(
    [APP, SSH, {"run": "echo ${{ vars.FLAGS }}"}, *WITH_SECRET], environment="production", **{"runs-on": "self-hosted"}
)
NEW = ("secrets", "variables", "runners", "runner-groups")


def requested(github):
    return [entry.path for entry in github.log if entry.path.partition("?")[0].endswith(NEW)]


def test_only_secrets_and_runners_are_listed_if_no_job_depends_on_settings(read, github):
    read(PLAIN)

    paths = requested(github)
    assert len(paths) == len(set(paths))
    assert f"/repos/{PAY}/actions/secrets?per_page=100" in paths
    assert not [path for path in paths if "variables" in path or "/environments/production/" in path]


def test_the_lists_of_the_repository_with_such_jobs_are_read(read, github):
    evidence = read(EVERYTHING)

    assert not [path for path in requested(github) if "shop" in path]
    assert [entry.name for entry in evidence.stored_names[f"{PAY}#secrets/organization"].names] == ["PROD_KUBECONFIG"]
    assert [key.title for key in evidence.deploy_keys[f"{PAY}#deploy-keys"].keys] == ["release"]
    assert evidence.installed_apps["organization/apps/my-org"].apps
    assert [
        (group.name, group.restricted, [(runner.labels, runner.hosted) for runner in group.runners])
        for fact in evidence.available_runners.values()
        for group in fact.groups
        if group.name
    ] == [("Default", False, [(["big"], True)]), ("pay", True, [(["prod"], False)])]
    assert evidence.service[PAY].most == 1


def test_values_of_variables_are_not_stored(read, tmp_path):
    evidence = read(EVERYTHING)

    assert len(evidence.stored_names[f"{PAY}#variables/environment/production"].names) == 31
    stored = [path.read_bytes() for path in (tmp_path / "answers").rglob("*") if path.is_file()]
    assert not [data for data in (*stored, documents.encode(evidence)) if VALUE.encode() in data]


def test_nothing_remains_of_an_invalid_list_of_variables():
    assert without_values("/repositories/7/actions/variables?page=2", b'{"variables": [{"value": "x"') == b""
    assert without_values(f"/repos/{PAY}/branches/variables", b'{"name": "variables"}') == b'{"name": "variables"}'


def test_an_environment_that_does_not_exist_has_no_secrets(read):
    evidence = read(workflow(environment="production-eu"))

    assert evidence.stored_names[f"{PAY}#secrets/environment/production-eu"].names == []


def test_the_rate_limit_gives_gaps_and_keeps_the_checkpoint(read, github, tmp_path):
    headers = {"retry-after": "3600"}
    github.faults.append(Fault("*/actions/secrets*", status=429, message="rate limit exceeded", headers=headers))

    evidence = read(workflow(environment="production"))

    assert "rate limit" in next(gap.reason for gap in evidence.gaps if gap.kind == "stored_names")
    assert PAY.encode() in ResponseStore(tmp_path / "answers").find(f"CHECKPOINT {github.url}/my-org").body


def test_the_replay_of_a_bundle_has_the_same_facts(read, tmp_path):
    evidence = read(EVERYTHING)
    (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(evidence))

    result = replay.replay(tmp_path)

    assert (result.error, result.examples) == ("", [])


def test_the_settings_that_decide_paths_are_read_and_replayed(read, github, tmp_path):
    rule = {"type": "restrict_action_events", "parameters": {"allowed_events": ["push"]}}
    github.world.repositories[PAY].actions_settings = {
        "policies": [{"enforcement": state, "rules": [rule]} for state in ("active", "evaluate")],
        "subject": {"use_default": False},
        "gates": {"production": ["monitor"]},
        "forks": {"run_workflows_from_fork_pull_requests": True, "send_secrets_and_variables": True},
    }
    unsafe = workflow([{"run": "echo ${{ github.event.issue.title }}"}, *WITH_SECRET], "issues", name="note.yml")

    evidence = read(PLAIN | unsafe | trust("*"))

    found = {name.removeprefix(f"{PAY}#actions/"): fact for name, fact in evidence.actions_setting.items()}
    assert [policy.events for policy in found["policies"].policies] == [["push"]]
    assert found["subject"].subject.claims == ["repo", "context"]
    assert (found["gates/production"].apps, found["forks"].sends) == (["monitor"], ["secrets"])
    (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(evidence))
    result = replay.replay(tmp_path)
    assert (result.error, result.examples) == ("", [])


def test_settings_that_cannot_change_a_result_are_not_requested(read, github):
    github.world.repositories[PAY].environments[0].reviewers = ["ada"]

    read(PLAIN | trust("environment:production"))

    parts = ("/actions/policies", "/oidc/", "/deployment_protection_rules")
    assert not [entry.path for entry in github.log if any(part in entry.path for part in parts)]


def test_a_change_that_needs_a_list_that_the_earlier_evidence_lacks_has_a_gap(read):
    reader = pipeline.Reader(earlier_evidence=BaselineEvidence("evidence.json", read(PLAIN), auditing.AS_OF, 7))

    evidence = read(workflow(WITH_ROLE, environment="production", **{"runs-on": "self-hosted"}), reader=reader)

    assert [gap.path for gap in evidence.gaps if gap.kind == "available_runners"] == [f"{PAY}#runners"]


def test_doctor_names_the_missing_permissions(github, tmp_path, monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", "limited")
    options = Config(repositories=[PAY], api_url=github.url, since="1d")
    scope, answers = Scope(organization="my-org"), ResponseStore(tmp_path)
    context = CollectContext(tmp_path, auditing.AS_OF, scope, answers=answers, period=options.period(auditing.AS_OF))

    notes = [getattr(item, "text", "") for item in preflight.check_access(options, context)]

    missing = next(note for note in notes if "for some workflows" in note).partition("Missing: ")[2]
    assert all(name in missing for name in ("Secrets: read", "Variables: read", "Self-hosted runners: read"))


@pytest.mark.parametrize(("context", "store"), [("secrets", "secrets"), ("vars", "variables")])
@pytest.mark.parametrize(("levels", "expected"), [(["repository"], [True]), (["repository", "production"], [])])
def test_environments_share_a_role_that_only_the_repository_stores(read, world, context, store, levels, expected):
    world.repositories[PAY].stored = {(store, level): {"AWS_ROLE_ARN": ""} for level in levels}
    login = {**WITH_ROLE[0], "with": {"role-to-assume": f"${{{{ {context}.AWS_ROLE_ARN }}}}"}}
    stage = {"environment": "staging", "steps": [login, {"run": "helm upgrade pay chart -n staging"}]}
    evidence = read(workflow([login, WITH_ROLE[1]], before={"stage": stage}, environment="production"))

    assert [each.same for each in evidence.job[f"{PAY}#deploy.yml/stage"].production_credentials or ()] == expected
    results = [result for result in auditing.judge(evidence).results if result.control == "credentials.scoped"]
    assert any(result.status == "fail" for result in results) == bool(expected)
    assert not any("AWS_ROLE_ARN" in each.value for each in evidence.assumed)


@pytest.mark.parametrize(("name", "expected"), [("ROLE", ["assumed"]), ("OTHER", [])])
def test_separate_roles_are_an_assumption_without_the_lists(tmp_path, name, expected):
    def deploy(environment, secret):
        login = {**WITH_ROLE[0], "with": {"role-to-assume": f"${{{{ secrets.{secret} }}}}"}}
        upgrade = {"run": f"helm upgrade pay chart -n {environment}"}
        return workflows.job(login, upgrade, environment=environment, permissions={"id-token": "write"})

    workflows.write(tmp_path, {"first": deploy("staging", name), "second": deploy("production", "ROLE")})
    assert [each.state for each in auditing.audit(tmp_path).questions if "`ROLE`" in each.text] == expected
