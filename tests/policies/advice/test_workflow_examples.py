"""Text to paste for GitHub Actions: actionlint accepts each example of METADATA, completed to a workflow."""

import re
import subprocess
from typing import Any

import pytest
import yaml

from auditor.policy.parameters import with_defaults
from tests import auditing, real

EXAMPLES = {
    control.id: with_defaults(control).remediation_examples["GitHub Actions"]
    for control in auditing.library().controls.values()
    if "GitHub Actions" in control.remediation_examples
}
COMMANDS = {"branches.required_checks"}
"""Controls whose example is a command for the terminal."""
PINNED = re.compile(r"[\w./-]+@([0-9a-f]{40}|<40 hexadecimal digits>)")


def workflow(example: str) -> dict[str, Any]:
    """Return the example as a workflow: with a start, and with the jobs and steps to which it refers."""
    parsed = yaml.load(example, Loader=yaml.BaseLoader)
    complete = {"jobs": {"job": {"steps": parsed}}} if isinstance(parsed, list) else parsed
    jobs = {name: dict(job) for name, job in complete.get("jobs", {"job": {}}).items()}
    for job in list(jobs.values()):
        if "uses" not in job:
            job.setdefault("runs-on", "ubuntu-latest")
            job.setdefault("steps", [{"run": "true"}])
            if "steps.push." in str(job) and not any(step.get("id") == "push" for step in job["steps"]):
                job["steps"] = [{"id": "push", "uses": f"docker/build-push-action@{'0' * 40}"}, *job["steps"]]
        needs = sorted({*job.get("needs", []), *re.findall(r"needs\.([\w-]+)\.", str(job))})
        if needs:
            job["needs"] = needs
        for name in needs:
            jobs.setdefault(
                name, {"runs-on": "ubuntu-latest", "outputs": {"digest": "none"}, "steps": [{"run": "true"}]}
            )
    return {"on": "push", **complete, "jobs": jobs}


@pytest.mark.parametrize("control", sorted(EXAMPLES.keys() - COMMANDS))
def test_actionlint_accepts_the_example(control):
    text = yaml.safe_dump(workflow(EXAMPLES[control]), sort_keys=False)
    linted = subprocess.run(
        [str(real.tool("actionlint")), "-"], input=text, capture_output=True, text=True, check=False
    )
    assert linted.returncode == 0, f"{linted.stdout}\n{text}"


@pytest.mark.parametrize("control", sorted(EXAMPLES))
def test_actions_are_pinned_by_commit(control):
    """An example of ours passes `digests.plugins_pinned`."""
    for reference in re.findall(r"uses: (.+)", EXAMPLES[control]):
        assert PINNED.match(reference), reference
