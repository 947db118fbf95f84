"""A company with Helm and a shared workflow follows one plan to an enforced night, and keeps its bypass."""

import json
import re

import pytest

from tests.journeys import adoption, journey, nights, printed
from tests.journeys.company import steps as common
from tests.journeys.tidewren import company, steps

INIT = "auditor init --github 'tidewren/*' --process reviewed --prerequisites later --github-workflow --github-check"
SIGNERS = f"--requested-by {company.ENGINEER} --approved-by {company.OWNER}"


def see_and_record(team):
    """Stage 1. The register names once why it cannot decide the changes."""
    team.log_in(company.ENGINEER)
    last_day = team.clone.wait(days=1)[:10]
    team.clone.wait(days=2)
    created = team.run(f"{INIT} --leaver {company.LEAVER}={last_day}", 0)
    common.complete_workflows(team, created)
    register = team.run(printed.find_command(created, "auditor changes"), 1)
    assert "Missing evidence Unknown whether deployed as reviewed (F), 13 changes: No source lists" in register
    assert register.words.count("nothing proves their write access") == 1
    team.run(printed.find_command(created, "auditor audit"), 1)
    adoption.store_token(team, created, company.ENGINEER)
    steps.merge(team, team.clone, "TW-500 Audit every night")
    nights.run_night(team, 0, by_hand=True)
    nights.export_and_verify(team)


def follow_the_plan(team, clones):
    """Stage 2. The engineer and the owner each print their list once."""
    edits = team.run("auditor explain --edits", 0)
    steps.merge_part(team, clones, edits, 1)
    bypass = edits.find(r"(bypass_actors: \[.*?\])")
    team.clone.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  {bypass}\n")})
    steps.merge(team, team.clone, "TW-502 Keep the bypass for emergencies")

    team.log_in(company.OWNER, "admin:org")
    nights.remove_account(team, company.LEAVER)
    settings = team.run("auditor explain --settings", 0)
    assert re.findall(r"(?m)^Part [234]: .*", settings.text) == re.findall(r"(?m)^Part [234]: .*", edits.text)
    steps.apply_part(team, clones, settings, 2)
    del team.remote.stored["secrets", "repository"]["AUDITOR_TOKEN"]
    steps.merge_part(team, clones, edits, 3)
    steps.apply_part(team, clones, settings, 4)
    assert "helm.yml@main" not in clones["ledger"].read(".github/workflows/deploy.yml")
    assert "ARM_CLIENT_SECRET" not in clones["infra"].remote.stored["secrets", "repository"]
    assert '"context": "check"' in json.dumps([each.rules for each in team.remote.rulesets])


def find_ruleset(team, page):
    """Return the ruleset that a page on GitHub shows."""
    name, number = re.fullmatch(r"https://github.com/(?:organizations/)?(\S+)/settings/rules/(\d+)", page).groups()
    owner = team.world.repositories.get(name) or team.world.organizations[name]
    return next(each for each in owner.rulesets if each.id == int(number))


def accept_and_enforce(team):
    """Stages 3 and 4. Each statement is true for the ruleset that its link shows."""
    nights.run_night(team, None, by_hand=True)
    del team.terminal.variables["GITHUB_TOKEN"]
    report = team.runner.reports / "report.json"
    problems = json.loads(report.read_text())["problems"]
    serious = " ".join(each["id"] for each in problems if each["severity"] == "high" and each["enforced"])
    team.run(f"auditor waive {serious} --report {report} --reason 'TW-510 adds the scans' {SIGNERS}", 0)
    confirmed = common.run_confirm(team, f"--report {report} {SIGNERS}")
    statements = re.findall(
        r"Check: (\S+) .*?We have checked on GitHub that (no person|no actor other)", confirmed.words
    )
    assert len(statements) == confirmed.words.count("We have checked") > 0
    for page, claim in statements:
        actors = [(each["actor_type"], each["bypass_mode"]) for each in find_ruleset(team, page).bypass_actors]
        assert actors == ([] if claim == "no person" else [("OrganizationAdmin", "pull_request")])

    team.clone.edit({"auditor.yaml": re.sub(r"fail_for: .*", "fail_for: problems", team.clone.read("auditor.yaml"))})
    steps.merge(team, team.clone, "TW-507 Enforce the audit")
    assert set(nights.run_night(team, 0).people.values()) == {"!"}
    assert nights.read_answer(team).endswith("needs 2 people, except for the accepted bypass of organization owners")


@pytest.mark.slow
def test_one_plan_leads_to_an_enforced_night(tmp_path):
    with journey.start(company.PORTAL, tmp_path) as team:
        clones = company.work_for_a_quarter(team)
        see_and_record(team)
        follow_the_plan(team, clones)
        accept_and_enforce(team)
        assert len(team.commands) + team.night_count <= 12

        company.merge_hotfix(clones["ledger"])
        company.merge_hotfix(clones["infra"])
