"""Two teams reach five ✓ with the starter, `check` passes each step, and the real programs accept the files."""

import itertools
import json
import shutil
import subprocess

import pytest
import yaml

from tests import real
from tests.helpers.repositories import git
from tests.journeys.starter import teams
from tests.journeys.starter.following import run_auditor

pytestmark = pytest.mark.slow
TAGS = ("s0", "s1", "r1", "s2", "s3", "s4")


@pytest.fixture(scope="module")
def billing(tmp_path_factory):
    real.needs_helm()
    return teams.follow_billing(tmp_path_factory.mktemp("billing"))


@pytest.fixture(scope="module")
def fernhill(tmp_path_factory):
    return teams.follow_fernhill(tmp_path_factory.mktemp("fernhill"))


def run(program, *arguments, cwd=None):
    done = subprocess.run([real.tool(program), *arguments], cwd=cwd, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def list_objects(text):
    return {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text) if each}


@pytest.mark.parametrize(("name", "count"), [("billing", 2), ("fernhill", 3)])
def test_each_service_ends_with_five_check_marks(name, count, request, tmp_path):
    """Of the services of `fernhill`, only `api` has migrations."""
    run_auditor(request.getfixturevalue(name).folder, "audit", "--format", f"json={tmp_path / 'report.json'}")
    rows = json.loads((tmp_path / "report.json").read_text())["readiness"]["services"]
    marks = [[cell["mark"] for cell in row["prerequisites"].values()] for row in rows if row.get("images")]
    others = ["pass", "pass", "not_applicable" if name == "fernhill" else "pass", "pass", "pass"]
    assert marks == [["pass"] * 5] + [others] * (count - 1)


@pytest.mark.parametrize("name", ["billing", "fernhill"])
def test_check_passes_each_step(name, request, tmp_path):
    for original in request.getfixturevalue(name).clones:
        clone = shutil.copytree(original, tmp_path / original.name)
        for base, tag in itertools.pairwise(TAGS):
            if git(clone, "diff", "--name-only", base, tag):
                git(clone, "checkout", "-q", tag)
                # No server is read, so the approvals of the edited production jobs are unknown.
                output = run_auditor(clone, "check", "--base", base, "--allow-unknown", "duties.*")
                assert output.code == 0, (clone.name, tag)


def test_check_fails_a_policy_that_enforces_before_the_release_signs(billing, tmp_path):
    clone = shutil.copytree(billing.folder, tmp_path / "billing")
    git(clone, "checkout", "-q", "s0")
    git(clone, "checkout", "s3", "--", "cluster/billing-images.yaml", "auditor.yaml", "keys")
    git(clone, "commit", "-qm", "ci: enforce")
    output = run_auditor(clone, "check", "--base", "s0")
    assert (output.code, "would reject your releases" in output) == (1, True)


def test_the_last_step_names_the_edits_that_remain(billing, fernhill):
    expected = {
        billing: (
            "`stages`",
            "destructive migrations",
            "production environment",
            "deployment to staging",
            "db-migrations.md",
        ),
        fernhill: ("db push --accept-data-loss", "run more replicas", "staging"),
    }
    for team, texts in expected.items():
        assert [text for text in texts if text not in team.outputs[3]] == []
        assert "the setting that the finding names" not in team.outputs[3]


def test_kustomize_builds_rollouts_only_for_production(fernhill):
    overlays = fernhill.folder / "deploy/apps/shop/overlays"
    production, staging = (
        list_objects(run("kustomize", "build", overlays / each)) for each in ("production", "staging")
    )
    replicas = {
        key: each["spec"].get("replicas") for key, each in production.items() if key[0] in {"Rollout", "Deployment"}
    }
    assert replicas == {
        **{("Deployment", name): 0 for name in ("api", "web", "worker")},
        ("Rollout", "api"): 4,
        ("Rollout", "web"): None,
        ("Rollout", "worker"): 3,
        ("Deployment", "redis"): 1,
    }
    assert production["HorizontalPodAutoscaler", "web"]["spec"]["scaleTargetRef"]["kind"] == "Rollout"
    assert production["AnalysisTemplate", "worker"]["spec"]["metrics"][0]["name"] == "restarts"
    assert {kind for kind, _ in staging} == {"Deployment", "Service"}


def test_helm_renders_rollouts_only_for_production(billing):
    chart, digest = billing.folder / "charts/ledger", "sha256:" + "a" * 64
    run("helm", "lint", "--strict", chart, "-f", chart / "values-prod.yaml")
    production, staging = (
        list_objects(run("helm", "template", "ledger", chart, "-f", chart / values, "--set", f"image.digest={digest}"))
        for values in ("values-prod.yaml", "values-stage.yaml")
    )
    deployment = production["Deployment", "ledger"]["spec"]
    assert deployment["template"]["spec"]["containers"][0]["image"] == f"ghcr.io/quaymark/ledger@{digest}"
    assert (deployment["replicas"], staging["Deployment", "ledger"]["spec"]["replicas"]) == (0, 1)
    assert production["HorizontalPodAutoscaler", "ledger"]["spec"]["scaleTargetRef"]["kind"] == "Rollout"
    assert "{{args.hash}}" in json.dumps(production["AnalysisTemplate", "ledger"])
    assert ("Rollout", "ledger") not in staging


def test_actionlint_accepts_the_workflow(fernhill):
    """It also checks the inputs of the local action, and the scripts with ShellCheck."""
    assert (
        run("actionlint", "-shellcheck", real.tool("shellcheck"), "-ignore", "SC2034", cwd=fernhill.folder / "shop")
        == ""
    )


def test_shellcheck_accepts_the_scripts(billing):
    scripts = sorted((billing.folder / "ci").glob("*.sh"))
    assert len(scripts) == 4
    assert run("shellcheck", *scripts) == ""
