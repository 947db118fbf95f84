"""A failed job must block a merge, although GitHub counts the required job that it skips as passed."""

import json
import subprocess

import pytest
import yaml

from tests import auditing, real

TESTS = {"steps": [{"run": "go test ./..."}]}
GUARD = {"if": "always()", "steps": [{"if": "contains(needs.*.result, 'failure')", "run": "exit 1"}]}
CHAIN = {"build": TESTS, "unit": TESTS | {"needs": "build"}}
MATRIX = {"strategy": {"matrix": {"go": [1]}}}
CALL = {"uses": "./.github/workflows/called.yml"}
AFTER = {"needs": "unit"}
ONLY_UNIT = {"if": "always()", "steps": [{"run": "test ${{ needs.unit.result }} = success"}]}


def list_examples(folder, jobs, required):
    """Return the examples of the findings in a workflow that actionlint accepts."""
    auditing.lay(auditing.FIXTURES / "base/github-actions", None, folder)
    answers = yaml.safe_load((folder / "answers.yaml").read_text())
    rule = answers["GET /repos/my-org/pay/rules/branches/main?per_page=100"][4]
    rule["parameters"]["required_status_checks"] = [{"context": name, "integration_id": 15368} for name in required]
    (folder / "answers.yaml").write_text(yaml.safe_dump(answers))
    plain = {"runs-on": "ubuntu-latest", "steps": [{"run": "echo ok"}]}
    jobs = {name: job if "uses" in job else plain | job for name, job in jobs.items()}
    path = folder / "my-org/pay/.github/workflows/checks.yml"
    path.write_text(json.dumps({"on": ["pull_request", "merge_group"], "jobs": jobs}, indent=1))
    path.with_name("called.yml").write_text(yaml.safe_dump({"on": "workflow_call", "jobs": {"go": plain | TESTS}}))
    subprocess.run([real.tool("actionlint"), "-"], input=path.read_bytes(), check=True)
    (result,) = auditing.audit_control(folder, "branches.required_checks")
    return [finding.example for finding in result.findings if "always()" in finding.example]


@pytest.mark.parametrize(
    "jobs",
    [
        CHAIN | {"test": AFTER},
        CHAIN | {"test": AFTER | {"if": "always()"}},
        CHAIN | {"test": AFTER | GUARD},
        {"unit": CALL, "test": AFTER},
        {"unit": TESTS, "race": TESTS, "test": {"needs": ["unit", "race"]} | ONLY_UNIT},
    ],
)
def test_the_printed_job_ends_the_finding(tmp_path, jobs):
    pasted = yaml.safe_load(list_examples(tmp_path / "before", jobs, ["test"])[0])["jobs"]
    assert pasted["test"]["needs"] == sorted(jobs.keys() - {"test"})
    assert not list_examples(tmp_path / "after", jobs | pasted, ["test"])


@pytest.mark.parametrize(
    ("jobs", "required"),
    [
        (CHAIN | {"test": AFTER}, ["build", "unit", "test"]),
        (CHAIN | {"test": AFTER | GUARD}, ["build", "test"]),
        (CHAIN | {"test": AFTER | {"if": "failure()", "steps": [{"run": "exit 1"}]}}, ["test"]),
        (CHAIN | {"test": AFTER | ONLY_UNIT}, ["test"]),
        ({"unit": CALL, "test": AFTER | ONLY_UNIT}, ["test"]),
        ({"unit": TESTS, "test": AFTER | {"if": "always()"}, "all": AFTER | GUARD}, ["test", "all"]),
        ({"unit": CALL, "test": AFTER, "all": AFTER | GUARD}, ["test", "all"]),
        ({"unit": TESTS, "test": AFTER | MATRIX}, ["test (1)"]),
        ({"unit": TESTS, "test": AFTER | CALL}, ["test / go"]),
        ({"unit": TESTS | MATRIX | {"name": "Go ${{ matrix.go }}"}, "test": AFTER}, ["Go 1", "test"]),
    ],
)
def test_another_check_blocks_the_merge(tmp_path, jobs, required):
    assert not list_examples(tmp_path / "my-org", jobs, required)
