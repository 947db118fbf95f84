"""A company with five repositories gets from its first audit to a bundle. It keeps its bypass, its agents and its bots."""

import csv
import io
import json
import re
import zipfile

import pytest

from tests.helpers import screen
from tests.journeys import journey, nights, printed, pull_requests
from tests.journeys.company import fernbill, steps
from tests.journeys.team import Change

INIT = "auditor init --github 'fernbill/*' --process reviewed --prerequisites later --github-check --github-workflow"
ANSWER = "needs 2 people, except for the accepted bypass of organization owners in 1 service"
REASONS = {
    "duties.two_people_at_least": "Owners can merge in an outage",
    "duties.changes_reviewed": "Reviewed afterward by nora",
    "pipelines.pr_validates|credentials.trust_condition": "ENG-120 adds scans, and an environment for plans",
}
STATEMENTS = [
    "fernbill#app/claude/approvals-off",
    "fernbill/infra#app/claude/not-installed",
    "fernbill/infra#app/devin-ai-integration/not-installed",
    "fernbill/infra#branch/main/protection",
    "fernbill/infra#ruleset/1001/bypass",
    "fernbill/platform#ruleset/41/bypass",
    "fernbill/infra#hidden-settings",
    "fernbill/platform#hidden-settings",
    "organization#hidden-settings",
    "fernbill/platform#hidden-settings/app/claude",
    "fernbill/platform#hidden-settings/app/devin-ai-integration",
]
"""Each of them is true for Fernbill. For example, none says that no one can direct an agent."""
CHECKOUT = "    needs: migrate\n    runs-on: ubuntu-latest\n    environment: production\n    steps:\n      - uses: actions/checkout@v4\n"
CHOSEN_REF = {
    ".github/workflows/deploy-api.yml": [
        ("  workflow_dispatch:\n", "  workflow_dispatch:\n    inputs: {ref: {type: string}}\n"),
        (CHECKOUT, CHECKOUT + "        with: {ref: '${{ inputs.ref }}'}\n"),
    ]
}
FLY = b"""\
on: {push: {branches: [main]}}
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps: [{uses: actions/checkout@v4}, {run: flyctl deploy, env: {FLY_API_TOKEN: "${{ secrets.FLY_API_TOKEN }}"}}]
"""


def adopt(team, quarter):
    """The engineer edits files. Return the register from before the first fix."""
    team.log_in("nora")
    steps.complete_workflows(team, team.run(INIT, 0))
    report = team.run("auditor audit -v", 1)
    problems = screen.read_problems(report.text)
    assert problems
    assert not [each for each in problems if re.match(r"[^·]*(handbook|data-scripts|sdk-js)", each)]
    command = printed.find_command(team.run("auditor explain platform", 0), "auditor changes")
    team.run(f"{command} --format json=../before.json", 1)
    steps.edit_files(report, team.clone, quarter.infra)
    quarter.infra.merge(quarter.infra.propose("ENG-110 Narrow the deploy role", "nora"), "omar")
    pull = team.clone.propose("ENG-111 Add auditor", "nora")
    team.runner.run(team.check_workflow, pull)
    team.clone.merge(pull, "omar")
    return json.loads((team.folder / "before.json").read_text())


def change_settings(team):
    """The owner's first visit. The company keeps the bypass of its owners, but not that of `infra`."""
    team.log_in("ada", "admin:org")
    offers = team.run("auditor explain --settings", 0)
    line = offers.find(r'print this list again: scope: (bypass_actors: \["organization owners"\])')
    team.clone.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  {line}\n")})
    steps.apply_settings(team, team.run("auditor explain --settings -v", 0))


def settle(team):
    """The owner's second visit. Return the IDs of the confirmed statements."""
    steps.waive(team, team.run("auditor audit -v", 1), REASONS)
    statements = steps.confirm(team)
    team.merge("ENG-112 Settle the audit")
    return statements


def check_pull_requests(team):
    team.clone.edit({"apps/web/package.json": ("15.1.0", "15.1.1")})
    pull = team.clone.propose("Bump next to 15.1.1", fernbill.DEPENDABOT)
    lines = team.runner.run(team.check_workflow, pull).text.splitlines()
    [line] = [each for each in lines if not each.startswith(("Wrote ", "No comment was posted"))]
    assert line.startswith("This change makes nothing worse")
    team.clone.merge(pull, "nora", "omar", by="nora")
    pull_requests.check_changes(team, [Change("ENG-113 Deploy a chosen branch", CHOSEN_REF, "inputs.ref")])


def check_bundle(bundle, quarter, before, answer):
    cover = " ".join(re.sub(r"<[^>]+>", "", bundle.read("index.html").decode()).split())
    assert answer in cover
    headlines = cover.partition("Separation of duties")[2].partition("Coverage")[0]
    assert (headlines.count("dependabot"), "INC-7" in headlines) == (1, True)
    assert "Scope: fernbill/infra, fernbill/platform" in cover
    assert "The App claude has no access to fernbill/infra. Checked on GitHub" in cover.replace("`", "")
    register = json.loads(bundle.read("register/register.json"))
    assert len(register["rows"]) > len(before["rows"])
    assert list_unknown(register) <= list_unknown(before)
    assert {(row["Control"], row["Resource"]) for row in read_table(bundle, "deviations")} == {
        *(("", f"fernbill/platform#{each.number}") for each in quarter.automatic_updates),
        ("duties.changes_reviewed", f"fernbill/platform@main/{quarter.hotfix.merge_commit[:12]}"),
        ("duties.bypasses_explained", f"fernbill/platform@main/{quarter.hotfix.merge_commit[:12]}"),
        ("duties.changes_reviewed", f"fernbill/platform@main/{quarter.self_approved.merge_commit[:12]}"),
        ("credentials.trust_condition", "fernbill/infra/envs/prod/github.tf#aws_iam_role.plan"),
        ("pipelines.pr_validates", "fernbill/infra"),
        ("pipelines.pr_validates", "fernbill/platform"),
    }
    alone = {row["Name"]: row["Alone"] for row in read_table(bundle, "access") if row["Alone"]}
    assert alone == dict.fromkeys(("ada", "ben"), "confirmed: fernbill/platform")


def list_unknown(register):
    return {
        (row["id"], name) for row in register["rows"] for name, it in row["tests"].items() if it["status"] == "unknown"
    }


def read_table(bundle, name):
    return csv.DictReader(io.StringIO(bundle.read(f"tables/{name}.csv").decode("utf-8-sig")))


@pytest.mark.slow
def test_company_with_five_repositories(tmp_path):
    with journey.start(fernbill.PLATFORM, tmp_path) as team:
        quarter = fernbill.work_for_a_quarter(team)
        before = adopt(team, quarter)
        change_settings(team)
        assert [each.bypass_actors for each in team.remote.rulesets] == [[fernbill.BYPASS]]
        assert len(quarter.infra.remote.rulesets) == 1
        assert settle(team) == STATEMENTS
        assert nights.run_night(team, by_hand=True).people == {"platform": "!"}
        assert ANSWER in nights.read_answer(team)
        assert len(team.commands) + team.runner.count <= 15
        assert not (team.clone.folder / "auditor-baseline.yaml").exists()

        check_pull_requests(team)
        nights.run_night(team)
        answer = nights.read_answer(team)
        verified = nights.export_and_verify(team, f"{quarter.start}..{team.world.now[:10]}")
        with zipfile.ZipFile(team.clone.folder / verified.find(r"(\S+\.zip): valid")) as bundle:
            check_bundle(bundle, quarter, before, answer)

        fernbill.create_repository(team.world, "pdf", files={".github/workflows/deploy.yml": FLY})
        assert nights.run_night(team, 1).people == {"pdf": "✕", "platform": "!"}
