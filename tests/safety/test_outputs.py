"""Other people cannot read the outputs of an audit, and each generated job names the servers of its tokens."""

import json
import os
import subprocess

import pytest
import yaml

from tests import real
from tests.safety.team import CONFIG

WORKFLOW = ".github/workflows/audit.yml"
GH = """#!/bin/sh
for last; do :; done
case "$1 $2" in
  "run list") case "$*" in *"--branch main "*) jq -r "$last" "$RUNS" ;; esac ;;
  "api "*/runs/9/*) echo 0 ;;
  "api "*/artifacts*) echo 1 ;;
  "api "*) jq -r ".[] | select(.databaseId == ${2##*/}) | $last" "$RUNS" ;;
  "run download") echo "run $3 to $last"; exit "$DOWNLOAD" ;;
esac
"""


def write_job(team, option, path):
    outcome = team.run("init", option)
    assert outcome.code == 0, outcome.err
    return list(yaml.safe_load_all(team.read(path)))[-1]


@pytest.mark.parametrize("store", ["{every: 24h}", "{place: s3://my-org/audits}"])
def test_workflow_first_stops_in_a_public_repository(team, store):
    team.append(CONFIG, f"store: {store}\n")
    first, *others = write_job(team, "--github-workflow", WORKFLOW)["jobs"]["audit"]["steps"]
    assert (first["if"], first["run"].split()[-2:]) == ("github.event.repository.private != true", ["exit", "1"])
    assert [step for step in others if "if" in step and "steps." not in step["if"]] == []


def test_earlier_workflow_does_not_audit_in_a_public_repository(team):
    team.keep_runs()
    job = team.start_job()
    (team.home / "event.json").write_text(json.dumps({"repository": {"default_branch": "main", "private": False}}))
    outcome = team.audit("--format", f"html={team.home}/report.html", **job)
    assert (outcome.code, team.github.log, list(team.home.glob("*.html"))) == (2, [], [])
    assert "Move the workflow and auditor.yaml to a private repository" in " ".join(outcome.err.split())


@pytest.mark.parametrize("code", [0, 1])
def test_workflow_restores_only_its_own_runs_on_the_default_branch(team, code):
    """Run 9 has no artifact. A download that fails ends the job, so that no empty store replaces the runs."""
    real.tool("jq")
    steps = write_job(team, "--github-workflow", WORKFLOW)["jobs"]["audit"]["steps"]
    [download] = [step for step in steps if step.get("id") == "runs"]
    merged = team.git("rev-parse", "main")
    team.commit("tagged-as-main")
    unmerged = team.git("rev-parse", "HEAD")
    runs = [(11, "pull_request", merged), (10, "workflow_dispatch", unmerged), (9, "schedule", merged)]
    runs += [(8, "workflow_dispatch", merged), (7, "schedule", merged)]
    listed = [dict(zip(("databaseId", "event", "head_sha"), run, strict=True)) for run in runs]
    (team.home / "runs.json").write_text(json.dumps(listed))
    (team.home / "gh").write_text(GH)
    (team.home / "gh").chmod(0o755)
    variables = {"PATH": f"{team.home}:{os.environ['PATH']}", "RUNS": team.home / "runs.json", "DOWNLOAD": str(code)}
    variables |= {"BRANCH": "main", "GITHUB_REF_NAME": "fix", "RUNNER_TEMP": "/t"}
    done = subprocess.run(["bash", "-ec", download["run"]], env=variables, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (code, "run 8 to /t/audit-runs\n")
    assert download["env"]["BRANCH"] == "${{ github.event.repository.default_branch }}"
    [upload] = [step for step in steps if step.get("with", {}).get("name") == "audit-runs"]
    assert "github.ref == format('refs/heads/{0}', github.event.repository.default_branch)" in upload["if"]


def test_only_the_owner_can_read_reports_evidence_and_bundles(team):
    outputs = [
        team.home / name for name in ("report.html", "report.json", "evidence.json", "access.csv", "evidence.zip")
    ]
    outputs[0].touch(mode=0o644)
    team.keep_runs()
    mask = os.umask(0o022)
    try:
        team.audit_in_job("--format", f"html={outputs[0]}", "--format", f"json={outputs[1]}")
        team.run("collect", "-o", outputs[2])
        team.run("access", "--format", f"csv={outputs[3]}")
        team.export("runs")
        team.run("init", "--github-check")
    finally:
        os.umask(mask)
    assert [path.stat().st_mode & 0o777 for path in (*outputs, team.store)] == [0o600] * 5 + [0o700]
    assert (team.folder / ".github/workflows/auditor.yml").stat().st_mode & 0o777 == 0o644


@pytest.mark.parametrize("option", ["--github-workflow", "--cronjob", "--gocdnext"])
def test_each_job_names_the_servers_of_its_tokens(team, option):
    team.append(CONFIG, "store: {place: s3://my-org/audits}\n")
    team.add_source("gocdnext: {url: https://ci.example.com, admin_url: https://proxy.example.com}")
    if option == "--github-workflow":
        steps = write_job(team, option, WORKFLOW)["jobs"]["audit"]["steps"]
        [audit] = [step for step in steps if step.get("id") == "auditor"]
        variables, github = audit["env"], "AUDITOR_API_URL"
    elif option == "--cronjob":
        pod = write_job(team, option, "audit-cronjob.yaml")["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        variables, github = {each["name"]: each["value"] for each in pod["containers"][0]["env"]}, "GITHUB_API_URL"
    else:
        job = write_job(team, option, ".gocdnext/audit.yaml")["jobs"]["auditor"]
        variables, github = job["variables"], "GITHUB_API_URL"
    assert [variables[name] for name in (github, "GOCDNEXT_SERVER_URL", "GOCDNEXT_ADMIN_URL")] == [
        team.github.url,
        "https://ci.example.com",
        "https://proxy.example.com",
    ]


@pytest.mark.parametrize(
    ("option", "path"), [("--github-workflow", WORKFLOW), ("--github-check", ".github/workflows/auditor.yml")]
)
def test_workflow_on_github_com_keeps_its_own_token_from_an_enterprise_server(team, option, path):
    team.replace(CONFIG, team.github.url, "https://git.example.com/api/v3")
    [job] = write_job(team, option, path)["jobs"].values()
    [step] = [step for step in job["steps"] if step.get("id") == "auditor"]
    assert step["env"]["AUDITOR_API_URL"] == "https://git.example.com/api/v3"
    assert (step["with"]["token"], "comment" in step["with"]) == ("${{ secrets.AUDITOR_TOKEN }}", False)
