"""The scripts of the starter, with substitutes for Helm and kubectl. `tests/controllers/starter` runs the real ones."""

import json
import os
import subprocess

import pytest
import yaml

from auditor.collect.starter.templating import fill
from tests import real

HELM = """\
case $1 in
  history) echo "$HISTORY" ;;
  get) if [ "$7" -ge "$FIRST_ROLLOUT" ]; then echo "kind: Rollout"; fi ;;
  rollback) echo "rollback $3" ;;
esac"""
KUBECTL = """\
case $1 in
  get) printf %s "$RECORDED" ;;
  annotate) echo "$7" ;;
  argo) exit "$ROLLOUT_CODE" ;;
esac"""


def run(folder, script, programs, **variables):
    """Run a script with substitutes for some programs, and return its exit code and its lines."""
    for name, text in programs.items():
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    variables["PATH"] = f"{folder}:{real.tool('jq').parent}:{os.defpath}"
    command = ["bash", "-ec", script, "script", "web", "prod", "web"]
    done = subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, check=False)
    return done.returncode, (done.stdout + done.stderr).splitlines()


@pytest.mark.parametrize("system", ["GitHub Actions", "gocdnext"])
@pytest.mark.parametrize(
    ("statuses", "first_rollout", "recorded", "rollout_code", "expected"),
    [
        pytest.param("superseded deployed", 1, "1", 0, (0, ["working-revision=2"]), id="success"),
        pytest.param("deployed failed", 1, "1", 0, (1, ["rollback 1", "working-revision=2"]), id="failed upgrade"),
        pytest.param(
            "superseded superseded deployed", 1, "1", 1, (1, ["rollback 1", "working-revision=3"]), id="no watch ran"
        ),
        pytest.param("superseded failed superseded deployed", 3, "", 1, (1, ["rollback 1"]), id="no watch passed"),
        pytest.param(
            "deployed",
            1,
            "",
            1,
            (1, ["The release failed. No earlier release worked, so nothing is rolled back."]),
            id="first release",
        ),
    ],
)
def test_the_watch_returns_only_to_a_revision_that_worked(
    tmp_path, system, statuses, first_rollout, recorded, rollout_code, expected
):
    history = [{"revision": number, "status": it, "description": ""} for number, it in enumerate(statuses.split(), 1)]
    if system == "gocdnext":
        script = fill("watch-rollout.sh", KUBECONFIG="CONFIG")
    else:
        script = yaml.safe_load(fill("watch-rollout.yml"))["runs"]["steps"][-1]["run"]
    variables = {"RELEASE": "web", "NAMESPACE": "prod", "ROLLOUTS": "web", "CONFIG": "", "RECORDED": recorded}
    variables |= {
        "HISTORY": json.dumps(history),
        "FIRST_ROLLOUT": str(first_rollout),
        "ROLLOUT_CODE": str(rollout_code),
    }
    assert run(tmp_path, script, {"helm": HELM, "kubectl": KUBECTL}, **variables) == expected


def test_the_secret_with_the_kubeconfig_can_have_this_name(tmp_path):
    script, helm = fill("watch-rollout.sh", KUBECONFIG="KUBECONFIG"), 'cat "$KUBECONFIG" >&2; exit 7'
    assert run(tmp_path, script, {"helm": helm}, KUBECONFIG="kind: Config") == (7, ["kind: Config"])


@pytest.mark.parametrize(("commit", "code"), [("", 128), ("FILL_IN_COMMIT", 1), ("main", 1), ("a" * 40, 9)])
def test_nothing_is_signed_without_the_hash_of_a_commit(tmp_path, commit, code):
    [script] = (each["run"] for each in yaml.safe_load(fill("sign-and-attest.yml"))["runs"]["steps"] if "run" in each)
    assert run(tmp_path, script, {"git": "exit 128", "cosign": "exit 9"}, COMMIT=commit)[0] == code


@pytest.mark.parametrize(
    ("error", "result"),
    [
        ("Warning: The image is not signed.", "Would be rejected"),
        ("Error from server: admission webhook denied the request", "Would be rejected"),
        ("Error from server (Forbidden): User cannot update pods", "Could not test"),
        ("Error from server (Conflict): the object has been modified", "Could not test"),
    ],
)
def test_the_dry_run_tells_a_rejection_from_an_error(tmp_path, error, result):
    kubectl = 'if [ "$1" = get ]; then echo pod/web; else cat >/dev/null; echo "$ERROR" >&2; exit 1; fi'
    script = fill("dry-run.sh", NAMESPACE="prod")
    assert run(tmp_path, script, {"kubectl": kubectl}, ERROR=error) == (0, [f"{result}: pod/web", error])


@pytest.mark.parametrize("template", ["download-digests.yml", "read-digest.yml"])
def test_each_step_names_its_shell(template):
    """The default of a job can be another shell."""
    steps = yaml.safe_load(fill(template, NAMES="a,b", ID="push", CONDITION="", IMAGE="a"))
    assert [each.get("shell") for each in steps if "run" in each] == ["bash"]
