"""What docs/guides/pull-requests.md says to paste: pipelines that pass our own controls, and a workflow with pinned actions
and no more rights than it needs."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests import auditing, real
from tests.api.publish.keys import pem
from tests.helpers.composite import environment
from tests.helpers.repositories import git
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.world import App

PAGE = (Path(__file__).parents[2] / "docs/guides/pull-requests.md").read_text(encoding="utf-8")
PAGE = PAGE.replace("@COMMIT", "@" + "1a" * 20).replace(":DIGEST", ":" + "1a" * 32)  # as a reader does
BLOCKS = {match[1]: match[0] for match in re.finditer(r"(?s)(?<=```yaml\n)# (\.[^\s:]+)[^\n]*\n.*?(?=```)", PAGE)}
"""Path -> what to paste there."""


def test_each_file_is_there():
    assert list(BLOCKS) == [
        *(".github/workflows/auditor.yml", ".github/workflows/evidence.yml"),
        *(".gocdnext/check.yaml", ".pre-commit-config.yaml"),
    ]


def test_a_pasted_pipeline_passes_our_own_controls(tmp_path):
    """Laid beside the pipelines of a compliant repository it makes nothing fail, and nothing unknown."""
    name, base = ".gocdnext/check.yaml", auditing.FIXTURES / "base/gocdnext-0.93"
    before = auditing.audit(auditing.lay(base, None, tmp_path / "before"))
    folder = auditing.lay(base, None, tmp_path / "after")
    (folder / name).write_text(BLOCKS[name])
    after = auditing.audit(folder)
    assert any(name in source.uri for source in after.sources.values())
    for status in ("fail", "unknown", "error"):
        new = auditing.controls_with(after, status) - auditing.controls_with(before, status)
        assert not new, auditing.describe(after, new)


def test_the_pasted_job_runs_as_gocdnext_runs_it(tmp_path):
    """In its partial clone, with its variables: the check run arrives at the commit of the pull request, with its annotation."""
    upstream, work = tmp_path / "upstream", tmp_path / "pay"
    shutil.copytree(auditing.FIXTURES / "demo/my-org/pay", upstream)
    git(upstream, "init", "-q", "-b", "main")
    git(upstream, "config", "uploadpack.allowFilter", "true")
    git(upstream, "config", "uploadpack.allowAnySHA1InWant", "true")
    git(upstream, "add", "-A")
    git(upstream, "commit", "-q", "-m", "begin")
    git(upstream, "switch", "-q", "-c", "weaker")
    gate = upstream / ".gocdnext/prod.yaml"
    gate.write_text(gate.read_text().replace("required: 3", "required: 1"))
    git(upstream, "commit", "-q", "-a", "-m", "weaker")
    sha = git(upstream, "rev-parse", "HEAD").strip()
    git(upstream, "switch", "-q", "main")
    git(tmp_path, "clone", "-q", "--filter=blob:none", "--no-checkout", f"file://{upstream}", str(work))
    git(work, "checkout", "-q", sha)
    world = compliant.world()
    world.apps["reporter"] = App("reporter", 7009, "my-org", {"metadata": "read", "checks": "write"})
    pay = world.repositories["my-org/pay"]
    pay.commits[sha] = pay.commits[pay.branches["main"]]
    script = yaml.safe_load(BLOCKS[".gocdnext/check.yaml"])["jobs"]["auditor"]["script"]
    with GitHub(world) as github:
        given = environment(
            GOCDNEXT="true",
            CI_COMMIT_SHA=sha,
            CI_PULL_REQUEST_KEY="7",
            CI_PULL_REQUEST_BASE="main",
            CI_PULL_REQUEST_URL="https://github.com/my-org/pay/pull/7",
            GITHUB_API_URL=github.url,
            GITHUB_APP_ID="7009",
            GITHUB_APP_PRIVATE_KEY=pem(),
        )
        given["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{given['PATH']}"
        got = subprocess.run(
            ["sh", "-ec", "\n".join(script)], cwd=work, env=given, capture_output=True, text=True, check=False
        )
    assert got.returncode == 1, got.stderr
    (check,) = pay.received["checks"]
    assert check["head_sha"] == sha
    assert [(annotation["path"], annotation["start_line"]) for annotation in check["output"]["annotations"]] == [
        (".gocdnext/prod.yaml", 22)
    ]
    assert (work / "report.html").exists()


def test_the_workflow_is_pinned_and_may_little():
    """Every action by its commit, no rights but those of the one job, and the whole history."""
    workflow = yaml.safe_load(BLOCKS[".github/workflows/auditor.yml"])
    (job,) = workflow["jobs"].values()
    assert workflow["permissions"] == {}
    assert job["permissions"] == {"contents": "read", "pull-requests": "write", "security-events": "write"}
    assert all(re.fullmatch(r"[\w./-]+@[0-9a-f]{40}", step["uses"]) for step in job["steps"])
    assert job["steps"][0]["with"]["fetch-depth"] == 0


@pytest.mark.parametrize("name", [name for name in BLOCKS if name.startswith(".github")])
def test_actionlint_accepts_the_workflow(name):
    command = [real.tool("actionlint"), "-"]
    linted = subprocess.run(command, input=BLOCKS[name], capture_output=True, text=True, check=False)
    assert linted.returncode == 0, linted.stdout


def test_the_scheduled_workflow_writes_evidence_that_a_check_takes(tmp_path):
    """Its own command does, with pinned actions and a token that may read the repository."""
    workflow = yaml.safe_load(BLOCKS[".github/workflows/evidence.yml"])
    steps = workflow["jobs"]["audit"]["steps"]
    assert workflow["permissions"] == {"contents": "read"}
    assert all(re.fullmatch(r"[\w./-]+@[0-9a-f]{40}", step["uses"]) for step in steps if "uses" in step)
    program, *arguments = next(step["run"] for step in steps if "collect" in step.get("run", "")).split()
    folder = auditing.lay(auditing.FIXTURES / "base/gocdnext-0.93", None, tmp_path / "app")
    git(folder, "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "-m", "begin")
    program = str(Path(sys.executable).with_name(program))
    for command in ([program, *arguments], [program, "check", "--evidence", steps[-1]["with"]["path"]]):
        subprocess.run(command, cwd=folder, check=True, capture_output=True)


@pytest.mark.parametrize("run", ["", "4711"])
def test_evidence_is_taken_from_a_scheduled_run_and_from_no_other(run, tmp_path):
    """`gh run download` without a number takes a file of that name from any run, those of pull requests too."""
    (step,) = yaml.safe_load(
        next(block for block in re.findall(r"(?s)```yaml\n(.*?)```", PAGE) if "gh run list" in block)
    )
    calls, gh = tmp_path / "calls", tmp_path / "gh"
    gh.write_text(f'#!/bin/sh\necho "$@" >>{calls}\n[ "$2" != list ] || echo "{run}"\n')
    gh.chmod(0o755)
    paths = {
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "RUNNER_TEMP": str(tmp_path),
        "GITHUB_ENV": str(tmp_path / "env"),
    }
    code = subprocess.run(["bash", "-e", "-c", step["run"]], env=paths, capture_output=True, check=False).returncode
    listed, *downloads = calls.read_text().splitlines()
    assert "--event schedule" in listed
    assert (code == 0, [download.split()[2] for download in downloads]) == (bool(run), [run] if run else [])
