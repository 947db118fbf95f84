"""A setting cannot make a ✓."""

import pytest

from auditor import api
from tests.analysis.readiness.teams import Team, find_row, signs
from tests.auditing import audit

SHOP = "my-org/shop"
REPLACEMENT = """\
# METADATA
# title: The platform rejects images if verification fails
# description: An example.
# custom:
#   severity: high
#   aspects: [design]
#   subjects: [repository]
#   per: repository
#   prerequisite: 1
#   replaces: [signatures.fail_closed]
#   remediation: Turn on `verification`.
#   added_in: 1.0.0
package controls.team.closed

subjects contains id if some id, _ in input.repository

failures contains {"subject": id, "message": "It is off.", "at": each.at} if {
\tsome id, each in input.repository
\teach.path == "elsewhere"
}
"""


@pytest.fixture
def team(tmp_path):
    return Team(tmp_path)


def ignore(team, control):
    team.edit("auditor.yaml", "ignore: [", f"ignore: [{control}, ")


def set_parameter(team, line):
    team.edit("auditor.yaml", "controls:\n", f"controls:\n  parameters: {{{line}}}\n")


def test_an_ignored_critical_control_gives_no_pass_and_is_named(team):
    ignore(team, "signatures.fail_closed")
    report = audit(team.folder)
    cell = find_row(report).prerequisites["signatures"]
    assert signs(report) == {SHOP: "!✓✓✓✓"}
    assert cell.reason == "`controls.ignore` turns off `signatures.fail_closed`."
    assert "Remove `signatures.fail_closed`" in cell.next_step


@pytest.mark.parametrize("control", ["rollouts.deployments_forbidden", "attestations.sbom_complete"])
def test_an_ignored_safeguard_or_medium_control_keeps_the_pass(team, control):
    ignore(team, control)
    assert signs(audit(team.folder)) == {SHOP: "✓✓✓✓✓"}


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("rollouts.analysis_can_fail: {required: false}", "✓✓✓!✓"),
        ("rollouts.canary_steps: {first_weight: 90}", "✓✓✓!✓"),
        ("rollouts.canary_steps: {strategies: [canary, blue-green]}", "✓✓✓!✓"),
        ("rollouts.canary_steps: {first_weight: 20, strategies: [canary]}", "✓✓✓✓✓"),
        ("migrations.expand_contract: {releases: 2}", "✓✓✓✓✓"),
        ("attestations.provenance_true: {sources: [github.com/my-org/*]}", "✓✓✓✓✓"),
        ("rollouts.error_limit: {limit: 50}", "✓✓✓✓✓"),
    ],
)
def test_only_a_relaxed_parameter_takes_the_pass(team, line, expected):
    set_parameter(team, line)
    assert signs(audit(team.folder)) == {SHOP: expected}


def test_a_relaxed_part_is_not_called_proven(team):
    set_parameter(team, "rollouts.analysis_can_fail: {required: false}")
    team.edit("auditor.yaml", "rollouts.watched,", "")  # a missing safeguard, whose reason lists the proven parts
    cell = find_row(audit(team.folder)).prerequisites["rollouts"]
    assert cell.parts == {"rollout_analysis": "excluded", "rollout_steps": "pass"}
    assert "`required: false`" in cell.reason and "An analysis can stop" not in cell.reason


def test_a_question_mark_and_a_dash_stay(team):
    ignore(team, "signatures.fail_closed, migrations.before_deploy")
    team.edit("auditor.yaml", "  kubernetes: {manifests: [my-org/gitops/cluster/]}\n", "")
    (team.folder / SHOP / "migrations/001_carts.sql").unlink()
    team.edit(f"{SHOP}/.github/workflows/release.yml", "      - run: goose -dir migrations up\n", "")
    assert signs(audit(team.folder))[SHOP][:3] == "?✓–"


def test_a_replacement_gives_the_pass_unless_it_is_ignored_too(team):
    team.write("policies/controls/team/closed.rego", REPLACEMENT)
    team.configure("policies: [policies]")
    assert signs(api.audit(team.folder, api.Runtime(offline=True))) == {SHOP: "✓✓✓✓✓"}
    ignore(team, "team.closed")
    assert signs(api.audit(team.folder, api.Runtime(offline=True)))[SHOP] != "✓✓✓✓✓"
