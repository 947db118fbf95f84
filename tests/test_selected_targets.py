"""Inputs, outputs and conditions select the target and the secrets of a run."""

from __future__ import annotations

import json

import pytest

from tests import auditing
from tests.test_production_jobs import MAIN, job, statuses, step, write


def choice(*options: str, name: str = "environment") -> dict:
    return {"workflow_dispatch": {"inputs": {name: {"type": "choice", "options": list(options)}}}}


def call(**inputs: str) -> dict:
    return {"uses": "./.github/workflows/called.yml", "with": inputs, "secrets": "inherit"}


def write_called(root, command: str, *names: str) -> None:
    on = {"workflow_call": {"inputs": {name: {"type": "string"} for name in names}}}
    write(root, {"go": job(step(command, "SSH_KEY"))}, on, "called")


@pytest.mark.parametrize(
    ("passed", "read", "status"),
    [
        ({"environment": "${{ vars.TARGET }}"}, "inputs.environment", "no"),
        ({"environment": "${{ vars.TARGET }}"}, "github.event.inputs.environment", "named"),
        ({"site": "shop-${{ inputs.environment }}"}, "inputs.site", "named"),
    ],
)
def test_an_option_applies_only_to_the_jobs_that_its_value_reaches(tmp_path, passed, read, status):
    write(tmp_path, {"qa": call(**passed)}, choice("qa", "prod"))
    write_called(tmp_path, f"echo ${{{{ {read} }}}} > target\nscp target app@shop.example:/srv", *passed)
    assert statuses(tmp_path)["qa/go"] == status


@pytest.mark.parametrize(("secrets", "status"), [({}, "no"), ({"key": "${{ secrets.KUBECONFIG }}"}, "unknown")])
def test_a_call_does_not_inherit_the_variables_of_the_workflow(tmp_path, secrets, status):
    write(tmp_path, {})
    jobs = {"first": {"uses": "other/ci/.github/workflows/first.yml@v1", **({"secrets": secrets} if secrets else {})}}
    workflow = {"on": MAIN, "env": {"KUBECONFIG": "${{ secrets.KUBECONFIG }}"}, "jobs": jobs}
    (tmp_path / ".github/workflows/main.yml").write_text(json.dumps(workflow))
    assert statuses(tmp_path) == {"first": status}
