"""A custom control can call the functions of `data.lib.settings` that the manual shows."""

import json

from auditor.cli import run
from tests.helpers.repositories import git
from tests.helpers.workflows import MAIN, job, step, write, write_file

CONTROL = """\
# METADATA
# title: Fixes of the library are available
# description: Each function returns a command.
# custom:
#   severity: low
#   aspects: [design]
#   subjects: [job.name]
#   looks_up: [branch, branch_rule, repository, hosted_repository]
#   per: repository
#   remediation: Follow the example.
package controls.team.fixes

subjects contains id if some id, _ in input.job

failures contains {"subject": id, "message": name, "at": job.at, "fix": "Paste it.", "example": text} if {
	some id, job in input.job
	some name, text in {
		"checks": data.lib.settings.checks("my-org/pay@main", "main", ["unit"]),
		"reviews": data.lib.settings.reviews("my-org/pay@main", "main", "it", "reviews", {"approvals": 2}).example,
		"rule": data.lib.settings.rule("my-org/pay@main", "main", "it", "deletion", `{"type": "deletion"}`).example,
	}
}
"""


def test_a_custom_control_builds_commands_for_rulesets(tmp_path, capsys, monkeypatch):
    git(tmp_path, "init", "-q", "-b", "main")
    write(tmp_path, {"unit": job(step("npm test"))}, MAIN)
    write_file(tmp_path, "policies/controls/team/fixes.rego", CONTROL)
    write_file(tmp_path, "auditor.yaml", "policies: [policies]\n")
    monkeypatch.chdir(tmp_path)
    run(["audit", "--offline", "--control", "team.fixes", "--format", "json"])
    [result] = (each for each in json.loads(capsys.readouterr().out)["results"] if each["control"] == "team.fixes")
    examples = {finding["message"]: finding["example"] for finding in result["findings"]}
    assert '"context": "unit"' in examples["checks"]
    assert '"required_approving_review_count": 2' in examples["reviews"]
    assert '{"type": "deletion"}' in examples["rule"]
