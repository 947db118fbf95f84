"""The definitions on the server are compared with the default branch."""

import subprocess

import pytest

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.gocdnext.decode import decode
from auditor.collectors.gocdnext.server import drift
from auditor.collectors.gocdnext.server.definitions import Definition
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text.document import Document
from tests.servers.gocdnext.accounts import VIEWER
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import PROD

MAIN = ".gocdnext/main.yaml"
ONE_APPROVAL = {PROD: {"jobs": {"approve-prod": {"approval": {"required": 1}}}}}
SECRET_JOB = {"stage": "build", "image": "alpine", "secrets": ["PROD_KUBECONFIG"], "script": ["env"]}


def git(team, *arguments):
    subprocess.run(["git", "-C", team.folder, *arguments], check=True, capture_output=True)


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        (ONE_APPROVAL, "Approval gate `approve-prod` of pipeline `prod` has `required` 1 on the server, but 2 in Git."),
        ({PROD: {"when": {"event": ["manual", "tag"]}}}, "starts on `tag` on the server, but not in Git"),
        ({PROD: {"jobs": {"approve-prod": {"approval": {"approver_groups": None}}}}}, "`approver_groups` unset"),
        ({PROD: {"jobs": {"approve-prod": None, "preflight": {"needs": None}}}}, "is in Git, but not on the server"),
        ({PROD: {"jobs": {"deploy-prod": {"deploy": None}}}}, "`deploy.environment` unset on the server"),
        ({PROD: {"jobs": {"check-stage": {"script": ["true"]}}}}, "has a different `script`"),
        ({PROD: {"variables": {"TAG": "hunter2"}}}, "Variable `TAG` of pipeline `prod` has another value"),
        ({PROD: {"stages": ["gate", "evidence", "preflight", "deploy", "verify"]}}, "have another order"),
        ({MAIN: {"jobs": {"leak": SECRET_JOB}}}, "Job `leak` of pipeline `main` is on the server, but not in Git."),
    ],
)
def test_a_definition_that_was_applied_past_git_is_drift(team, changes, text):
    team.apply(changes)

    found = audit(team, VIEWER)

    assert [name for name in found.having("fail") if "drift" in name] == [
        f"definition_drift {'main' if MAIN in changes else 'prod'}"
    ]
    assert text in found.text("definition_drift")
    assert "hunter2" not in found.text("definition_drift")


def test_pipelines_on_only_one_side_are_drift(team):
    files = team.pipeline_files()
    team.server.apply({**files, "main.yaml": files["main.yaml"].replace("name: main", "name: other")})

    assert audit(team, VIEWER).having("fail") == ["definition_drift main", "definition_drift other"]


def test_a_difference_in_a_test_job_is_not_drift(team):
    team.apply({MAIN: {"jobs": {"lint": {"stage": "build", "image": "alpine", "script": ["echo ok"]}}}})

    assert audit(team, VIEWER).having("fail") == []


def test_on_another_branch_the_files_of_the_default_branch_are_compared(team):
    head = team.commits[-1]
    git(team, "checkout", "-b", "feature")
    team.merge("alice", ONE_APPROVAL, webhook=False)
    git(team, "update-ref", "refs/remotes/origin/main", head)
    assert "definition_drift prod" in audit(team, VIEWER).having("pass")

    team.apply()

    assert audit(team, VIEWER).having("fail") == ["definition_drift prod"]


def test_a_checkout_that_is_behind_the_server_is_unknown(team):
    team.server.push("f" * 40, team.pipeline_files())
    team.apply(ONE_APPROVAL)

    found = audit(team, VIEWER)

    assert found.having("fail") == []
    assert "lacks commit fffffff" in found.text("definition_drift")


def pipeline(job="image: alpine, script: [./ship]", top="", other_job=""):
    """Return a file with a job that deploys."""
    jobs = f"ship: {{stage: a, deploy: {{environment: production}}, {job}}}, {other_job}"
    return f"name: p\nstages: [a]\n{top}\njobs: {{{jobs}}}"


def script_job(keys):
    return pipeline(f"image: alpine, script: [./ship], {keys}")


def materials(entry, top=""):
    return pipeline(top=f"materials: [{{{entry}}}]\n{top}")


@pytest.fixture
def differences(tmp_path):
    context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope())

    def parse(text):
        document = Document("", "p.yaml", text.encode())
        file = decode(document.data, "p.yaml", version="0.93", repositories={"example.com/app"})
        return Definition(file.pipeline, document, "0.93", Workspace((tmp_path,), context), context)

    return lambda in_git, on_server: [each.message for each in drift.compare(parse(on_server), parse(in_git), "main")]


@pytest.mark.parametrize(
    ("in_git", "on_server"),
    [
        (pipeline("uses: helm@v1, settings: {a: b}"), pipeline("uses: 'helm:v1'")),
        (pipeline("image: helm, settings: {a: b}, with: {c: d}"), pipeline("uses: helm, with: {a: b}")),
        (pipeline("agent: {profile: large}, script: [./ship]"), script_job("agent: {profile: large}")),
        (pipeline('image: alpine, script: ["a\\n  b\\n", c]'), pipeline("image: alpine, script: [a, '  b', '', c]")),
        (pipeline(top="variables: {A: 'NULL'}"), pipeline(top="variables: {A: NULL}")),
        (materials("git: {url: example.com/a}"), materials("git: {url: example.com/a, branch: main, on: [push]}")),
        (
            materials("upstream: {pipeline: a, stage: b}"),
            materials("upstream: {pipeline: a, stage: b, status: success}"),
        ),
        (pipeline(), pipeline(other_job="_compliance_gate: {stage: a, approval: {required: 1}}")),
    ],
)
def test_what_the_server_rewrites_is_not_drift(differences, in_git, on_server):
    assert differences(in_git, on_server) == []


@pytest.mark.parametrize(
    ("in_git", "on_server", "text"),
    [
        (pipeline(), materials("git: {url: 'https://u:hunter2@example.com/fork'}"), "another `git` material"),
        (materials("git: {url: example.com/a}"), materials("git: {url: example.com/b}"), "another `git` material"),
        (
            materials("upstream: {pipeline: a, stage: b, status: failed}"),
            materials("upstream: {pipeline: a, stage: b}"),
            "another `upstream` material",
        ),
        (
            pipeline(top="when: {event: [cron]}"),
            materials("cron: {expression: '0 1 * * *'}", "when: {event: [cron]}"),
            "another schedule",
        ),
        (
            pipeline(top="when: {paths: [src]}"),
            pipeline(other_job="_compliance_scan: {stage: a, image: alpine, script: [scan]}"),
            "with the paths `src` in Git",
        ),
        (pipeline(), pipeline(other_job="_compliance-x: {stage: a, cluster: c, uses: helm}"), "Job `_compliance-x`"),
        (pipeline(top="concurrency: serial"), pipeline(), "`concurrency`"),
        (pipeline(top="supersede: branch"), pipeline(), "`supersede`"),
        (pipeline(), pipeline(top="services: [{image: proxy}]"), "`services`"),
        (pipeline(), script_job("variables: {DRY_RUN: ''}"), "`variables`"),
        (pipeline(), script_job("docker: true"), "`docker`"),
        (pipeline(), script_job("agent: {profile: admin}"), "`agent.profile`"),
        (pipeline(), script_job("needs_artifacts: [{from_pipeline: pr, from_job: build}]"), "`needs_artifacts`"),
        (pipeline("uses: helm, settings: {a: b}"), pipeline("uses: helm, with: {a: b}"), "`with`"),
        (
            pipeline("script: ['./ship \\', --dry-run]"),
            pipeline("script: ['./ship \\', '', --dry-run]"),
            "`script`",
        ),
    ],
)
def test_a_changed_trigger_or_deployment_is_drift(differences, in_git, on_server, text):
    found = " ".join(differences(in_git, on_server))

    assert text in found
    assert "hunter2" not in found


def test_a_job_that_may_deploy_with_an_id_token_is_unknown(team):
    job = {"stage": "build", "image": "alpine", "id_tokens": {"TOKEN": {"aud": "cloud"}}, "script": ["./deploy.sh"]}
    team.merge("alice", {MAIN: {"jobs": {"ship": job}}})

    assert "whether `./deploy.sh` changes production" in audit(team).text("production_manual_only")


def test_a_notification_that_changes_production_makes_a_production_pipeline(team):
    inputs = {"command": "rollout undo deployment/my-app", "namespace": "prod"}
    notification = {"on": "failure", "uses": "ghcr.io/klinux/gocdnext-plugin-kubectl@v1", "with": inputs}
    team.merge("alice", {MAIN: {"notifications": [notification]}})

    assert "production_manual_only main" in audit(team).having("fail")
