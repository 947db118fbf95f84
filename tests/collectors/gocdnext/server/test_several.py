"""Several deploy jobs, gates and environments in a run, and several projects for a repository."""

import subprocess

import pytest
import yaml

from auditor.readers.http.response_store import ResponseStore
from tests.servers.gocdnext.accounts import ADMIN
from tests.servers.gocdnext.auditing import CONTROLS, audit, audit_file
from tests.servers.gocdnext.team import PROD, REMOTE


def deploy_job(stage, environment="production", **keys):
    marker = {"environment": environment, "version": "v1"}
    return {"stage": stage, "image": "alpine", "script": ["echo deploy"], "deploy": marker} | keys


@pytest.fixture
def two_jobs(team):
    """The jobs `deploy-api` and `deploy-web` deploy to production in this order, and neither needs the other."""
    jobs = {"deploy-api": deploy_job("verify"), "deploy-web": deploy_job("verify")}
    team.merge("alice", {PROD: {"jobs": jobs}})
    return team


def outcomes(found):
    return [deployment.outcome for deployment in found.evidence.deployment.values()]


@pytest.mark.parametrize("failed", [["deploy-api"], ["deploy-web"], ["deploy-api", "deploy-web"]])
def test_each_failed_job_of_a_run_can_be_retried(two_jobs, failed):
    run = two_jobs.deploy(fail=failed)
    for name in failed:
        two_jobs.rerun_job(run, name)

    found = audit(two_jobs)

    assert (found.having("fail"), found.having("unknown"), outcomes(found)) == ([], [], ["succeeded"])


def test_a_deployment_failed_if_one_of_its_jobs_failed(two_jobs):
    two_jobs.deploy(fail=["deploy-api"])

    assert outcomes(audit(two_jobs)) == ["failed"]


@pytest.mark.parametrize(("failed", "repeated"), [("deploy-web", "deploy-api"), ("deploy-api", "deploy-web")])
def test_the_failure_of_one_job_does_not_allow_a_rerun_of_another(two_jobs, failed, repeated):
    two_jobs.rerun_job(two_jobs.deploy(fail=[failed]), repeated)

    assert audit(two_jobs).having("fail") == ["no_gate_bypass prod-1.2"]


def test_the_gate_of_one_job_does_not_cover_another_job(team):
    jobs = {"deploy-api": deploy_job("gate", needs=["approve-prod"]), "deploy-web": deploy_job("gate")}
    team.merge("alice", {PROD: {"jobs": jobs}})
    team.deploy()

    found = audit(team)

    assert "no_gate_bypass prod-1" in found.having("fail")
    assert "started without an approval gate" in found.text("no_gate_bypass")


def test_two_environments_with_a_gate_each_pass(team):
    gate = {"stage": "second-gate", "approval": {"approver_groups": ["release-approvers", "sre"], "required": 2}}
    jobs = {"approve-us": gate, "deploy-us": deploy_job("us", "production-us")}
    stages = ["evidence", "gate", "preflight", "deploy", "verify", "second-gate", "us"]
    team.merge("alice", {PROD: {"stages": stages, "jobs": jobs}})
    run = team.server.run_jobs(team.start_deploy())
    for name, voters in (("approve-prod", ["carol", "dave"]), ("approve-us", ["erin", "frank"])):
        for voter in voters:
            team.server.vote(run.job(name), team.account(voter))
        team.server.run_jobs(run)

    found = audit(team, production={"environments": ["production*"]})

    assert (found.having("fail"), found.having("unknown"), outcomes(found)) == ([], [], ["succeeded"] * 2)


@pytest.mark.parametrize(("author", "status"), [("erin", "unknown"), ("bob", "pass")])
def test_the_deployment_of_another_pipeline_may_not_have_shipped_a_commit(team, author, status):
    gate = {"stage": "gate", "approval": {"approver_groups": ["release-approvers", "sre"], "required": 2}}
    jobs = {"approve": gate, "deploy": deploy_job("deploy")}
    worker = {"name": "worker", "when": {"event": ["manual"]}, "stages": ["gate", "deploy"], "jobs": jobs}
    (team.folder / ".gocdnext/worker.yaml").write_text(yaml.safe_dump(worker))
    team.deploy()
    team.merge(author)
    run = team.server.trigger("worker", team.account("alice"))
    team.vote(run, "carol", "dave")
    team.server.run_jobs(run)
    team.deploy(voters=["carol", "erin"])

    assert "author_exclusion_in_force prod-2" in audit(team).having(status)


def test_a_second_project_for_the_same_files_is_a_gap_until_one_is_chosen(team):
    team.deploy()
    copy = team.server.add_project("copy", REMOTE)
    copy.head = team.commits[-1]
    team.server.apply(team.pipeline_files(), project=copy)
    team.server.start_run("prod", "manual", copy)

    found = audit(team)

    assert "no_gate_bypass" not in found.controls("pass")
    assert "The projects `copy` and `my-app` in gocdnext both read `.gocdnext`" in found.text("no_gate_bypass")
    assert audit(team, gocdnext={"project": "my-app"}).having("unknown") == []


def test_two_entries_can_name_the_same_server(team, tmp_path):
    team.deploy()
    (tmp_path / "other/.gocdnext").mkdir(parents=True)
    for arguments in (["init", "--quiet"], ["remote", "add", "origin", "https://github.com/my-org/other.git"]):
        subprocess.run(["git", *arguments], cwd=tmp_path / "other", check=True)
    (tmp_path / "other/.gocdnext/prod.yaml").write_text(team.pipeline_files()["prod.yaml"])
    path = team.write_config(controls={"select": CONTROLS})
    config = yaml.safe_load(path.read_text())
    entry = config["sources"]["gocdnext"]
    config["sources"]["gocdnext"] = [entry, entry | {"path": "../other/.gocdnext"}]
    path.write_text(yaml.safe_dump(config))

    found = audit_file(path, f"{team.now:%Y-%m-%dT%H:%M:%SZ}", ADMIN, ResponseStore(tmp_path / "responses"))

    assert "no_gate_bypass prod-1" in found.having("pass")
    assert len(found.evidence.deployment) == len(found.evidence.ci_server) == 1
    assert "no_gate_bypass other" in found.having("unknown")
