"""Run the commands of the guides for coding agents and for custom policies."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests import auditing, real
from tests.helpers.repositories import git


def read(page):
    return (auditing.ROOT / "docs/guides" / page).read_text(encoding="utf-8")


def blocks(text, language):
    return re.findall(rf"(?s)```{language}\n(.*?)```", text)


def shell(script, folder):
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    command = ["sh", "-ec", script]
    return subprocess.run(
        command, cwd=folder, env=os.environ | {"PATH": path}, capture_output=True, text=True, check=False
    )


def test_an_agent_finds_the_cause_and_the_fix(tmp_path):
    """The fields that the page names exist, and the check passes after the fix."""
    real.tool("jq")
    page, folder = read("coding-agents.md").replace("/tmp/", f"{tmp_path}/"), tmp_path / "pay"
    check, query = blocks(page, "sh")
    shutil.copytree(auditing.FIXTURES / "demo/my-org/pay", folder)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "-m", "begin")
    gate = folder / ".gocdnext/prod.yaml"
    gate.write_text(gate.read_text().replace("required: 3", "required: 1"))
    assert shell(check, folder).returncode == 1
    comparison = json.loads((tmp_path / "check.json").read_text())["comparison"]
    assert set(re.findall(r"`comparison\.(\w+)`", page)) <= comparison.keys()
    findings = json.loads("[" + shell(query, folder).stdout.replace("}\n{", "},{") + "]")
    finding = next(finding for finding in findings if finding["control"] == "duties.gate_quorum")
    assert None not in finding.values()
    assert (finding["file"], finding["line"]) == (".gocdnext/prod.yaml", 17)
    assert "`required: 2`" in finding["fix"]
    gate.write_text(gate.read_text().replace("required: 1", "required: 3"))
    assert shell(check, folder).returncode == 0
    assert shell(query, folder).stdout == ""


def write_first_policy(folder):
    """Write the files of the guide's example, and return the page and the policy."""
    page = read("custom-policies.md")
    names = (".github/workflows/ci.yml", "auditor.yaml", "policies/team/registry.rego")
    for name, text in zip(names, blocks(page, "yaml") + blocks(page, "rego")[:1], strict=True):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return page, folder / names[-1]


@pytest.mark.slow
def test_the_first_custom_policy_gives_the_output_of_the_guide(tmp_path):
    """The policy has no `added_in` and no tests, and imports `rego.v1`."""
    page, policy = write_first_policy(tmp_path)
    finding, mistake = blocks(page, "text")[:2]
    evaluated = shell(blocks(page, "sh")[0], tmp_path)
    assert evaluated.returncode == 1, evaluated.stderr
    assert finding.strip() in evaluated.stdout
    checked = shell("auditor policy check", tmp_path)
    assert (checked.returncode, checked.stdout) == (0, mistake.splitlines(keepends=True)[1])
    policy.write_text(policy.read_text().replace("(image.reference", "(image.referense"))
    checked = shell("auditor policy check", tmp_path)
    assert (checked.returncode, checked.stdout + checked.stderr) == (1, mistake)


@pytest.mark.slow
def test_the_example_test_for_the_first_custom_policy_passes(tmp_path):
    page, policy = write_first_policy(tmp_path)
    policy.with_name("registry_test.rego").write_text(blocks(page, "rego")[-1])
    tested = shell("auditor policy check && auditor policy test", tmp_path)
    assert (tested.returncode, tested.stderr.splitlines()[-1]) == (0, "1 passed, 0 failed")


@pytest.mark.slow
def test_the_steps_for_a_custom_policy_lead_to_a_finding(tmp_path):
    page, _ = write_first_policy(tmp_path)
    _, template, facts = blocks(page, "sh")
    workflow = tmp_path / ".github/workflows/ci.yml"
    workflow.write_text(workflow.read_text().replace("node:22", "node:latest"))
    evaluated = shell(template, tmp_path)
    assert evaluated.returncode == 1, evaluated.stderr
    assert "node:latest" in evaluated.stdout
    assert "node:latest" in shell(facts, tmp_path).stdout
