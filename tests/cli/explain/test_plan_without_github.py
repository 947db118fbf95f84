"""The plan of `auditor explain --edits` and `--settings` is also safe if the audit reads only files."""

import re
import subprocess

import pytest

from auditor.cli import run
from tests.helpers import workflows

CONFIGURATION = """\
organization: acme
sources:
  repository: {path: acme/*}
  github_actions: {path: acme/*/.github/workflows}
controls: {select: [CONTROLS]}
"""
GATES = [
    "duties.only_production_pipeline_deploys",
    "duties.production_gated",
    "pipelines.main_never_releases",
    "pipelines.production_manual_only",
]
PEOPLE = "duties.two_people_at_least"
CALLED = "acme/shared/.github/workflows/deploy.yml"


@pytest.fixture
def explain(tmp_path, monkeypatch, capfd):
    """Return a function that prints a list for `shop`, which passes its secrets to a workflow of `shared`."""
    deploy = workflows.job(workflows.step("kubectl apply -n production -f k8s", "PROD_KUBECONFIG"))
    workflows.write(tmp_path / "acme/shared", {"deploy": deploy}, "workflow_call", "deploy")
    workflows.write(tmp_path / "acme/shop", {"call": {"uses": f"{CALLED}@main", "secrets": "inherit"}})
    for name in ("acme/shared", "acme/shop"):
        for arguments in (["init", "-qb", "main"], ["remote", "add", "origin", f"https://github.com/{name}.git"]):
            subprocess.run(["git", *arguments], cwd=tmp_path / name, check=True)
    monkeypatch.chdir(tmp_path)

    def print_list(option, controls):
        workflows.write_file(tmp_path, "auditor.yaml", CONFIGURATION.replace("CONTROLS", ", ".join(controls)))
        assert run(["explain", option, "-v", "--offline", "--no-progress"]) == 0
        return " ".join(capfd.readouterr().out.split())

    return print_list


def test_the_old_secret_stays_until_the_job_has_its_environment(explain):
    steps = re.split(r" \d\.\d\. ", explain("--settings", [PEOPLE]))
    _, addition, deletion = steps
    assert addition.startswith("Add `PROD_KUBECONFIG` to environment `production` of acme/shop.")
    for text in ("allow only `main`", "Add required reviewers", "keep the old secret until part 4", "Part 4:"):
        assert text in addition
    assert deletion.startswith("Delete the old `PROD_KUBECONFIG` of acme/shop")


def test_the_job_gets_its_environment_once_and_after_the_settings(explain):
    early, late = explain("--edits", [PEOPLE, *GATES]).split("Part 3:")
    assert "environment" not in early
    assert "Add environment" not in late
    assert late.count("environment: production") == 1


def test_an_edit_of_the_called_workflow_waits_for_the_secret_of_its_caller(explain):
    early, late = explain("--edits", [PEOPLE, "credentials.workload_identity"]).split("Part 3:")
    assert ("id-token: write" in early, "id-token: write" in late) == (False, True)


def test_only_the_job_of_the_called_workflow_gets_the_environment(explain):
    words = explain("--edits", ["pipelines.production_manual_only"])
    assert re.search(r"deploy\.yml 1\. Line \d+: Add environment `production`", words)
    assert "main.yml" not in words
