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


def push_to(target: str, key: str = "", command: str = "helm upgrade shop . -n {}") -> dict:
    """Return a job that deploys with the key of its target. `INPUT` stands for the chosen one."""
    secret = key or ("secrets[format('{0}_KEY', inputs.environment)]" if target == "INPUT" else f"secrets.{target}_KEY")
    script = command.replace("{}", target.replace("INPUT", "${{ inputs.environment }}"))
    return job({"run": script, "env": {"KUBE_TOKEN": f"${{{{ {secret} }}}}"}})


def misused(root) -> set[str]:
    found = (result for result in auditing.audit(root).results if result.control == "credentials.scoped")
    return {result.subject.rpartition("/")[2] for result in found if result.status == "fail"}


@pytest.mark.parametrize("command", ["cf push shop -s {}", "zork deploy {}", "helm upgrade shop . -n {}"])
def test_only_the_secret_of_the_production_option_is_a_production_credential(tmp_path, command):
    write(tmp_path, {"deploy": push_to("INPUT", command=command)}, choice("ann", "bob", "eve", "joe", "production"))
    tests = {name: job(step("npm test", f"{name}_KEY")) for name in ("ann", "production")}
    write(tmp_path, tests, ["pull_request"], "test")
    assert misused(tmp_path) == {"production#production_KEY"}


@pytest.mark.parametrize(
    ("release", "on", "options", "status"),
    [
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "bob"], "no"),
        ("production", MAIN, ["ann", "bob"], "no"),
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "public"], "assumed"),
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "all"], "assumed"),
        ("public", {"push": {"tags": ["v*"]}}, ["eu-west-1", "us"], "assumed"),
        ("edge", MAIN, ["ann", "bob"], "assumed"),  # each push can also go to staging
    ],
)
def test_a_choice_without_the_production_target_is_not_production(tmp_path, release, on, options, status):
    write(tmp_path, {"release": push_to(release)}, on)
    write(tmp_path, {"any": push_to("INPUT")}, choice(release, "ann", "bob"), "any")
    write(tmp_path, {"some": push_to("INPUT")}, choice(*options), "some")
    found = statuses(tmp_path)
    assert found["some"] == status
    assert "no" not in (found["release"], found["any"])


@pytest.mark.parametrize(
    ("name", "key", "status"),
    [("environment", "OWN", "no"), ("environment", "production", "named"), ("target", "OWN", "unknown")],
)
def test_unlisted_options_are_other_environments_only_with_their_own_key(tmp_path, name, key, status):
    write(tmp_path, {"release": push_to("production")})
    manual = push_to(f"${{{{ inputs.{name} }}}}", f"secrets.{key}_KEY")
    write(tmp_path, {"some": manual}, choice("bob", "ann", name=name), "some")
    assert statuses(tmp_path)["some"] == status


@pytest.mark.parametrize(("name", "target"), [("environment", "public"), ("source_env", "")])
def test_a_choice_of_the_source_does_not_hide_a_deployment(tmp_path, name, target):
    write(tmp_path, {"release": push_to("public")}, {"push": {"tags": ["v*"]}})
    write(tmp_path, {"any": push_to("INPUT")}, choice("public", "ann", "bob"), "any")
    command = f"echo ${{{{ inputs.{name} }}}} > from\nhelm upgrade shop ." + (" -n {}" if target else "")
    write(tmp_path, {"some": push_to(target, "secrets.public_KEY", command)}, choice("ann", "bob", name=name), "some")
    assert statuses(tmp_path)["some"] == "assumed"
