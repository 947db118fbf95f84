"""A company with Argo CD and eight repositories follows the tutorial for an organization, by printed advice."""

import html
import json
import re
import zipfile

import pytest

from tests.journeys import adoption, journey, nights, printed
from tests.journeys.company import steps as common
from tests.journeys.larkspur import company, pull_requests, roles, steps
from tests.runs.assessment.stories import rows

INIT = "auditor init --github 'larkspur/*' --process reviewed --prerequisites later --github-workflow"

REASONS = {
    "duties.two_people_at_least": "Owners can merge in an outage",
    "credentials.trust_condition": "The role for plans can only read",
    "pipelines.pr_validates|branches.required_checks": "LRK-510 adds scans and required checks",
}


def count_runs(team):
    """Return the number of commands that people have run, and of nightly audits. Checks run without a person."""
    return len(team.commands) + team.night_count


def see_and_record(team, quarter):
    """Stage 1 needs only the engineer. The first register has one deviation, because `init` proposes the App."""
    team.log_in(company.ENGINEER)
    created = team.run(f"{INIT} --leaver {company.LEAVER}={quarter.last_day}", 0)
    assert f'standard: ["{company.DEPLOYER}", "{company.RENOVATE}"]' in team.clone.read("auditor.yaml")
    common.complete_workflows(team, created)
    steps.decide_services(team.clone)

    team.run(f"{printed.find_command(created, 'auditor changes')} --format json=../register.json", 1)
    rows = json.loads((team.folder / "register.json").read_text())["rows"]
    failed = [row["title"] for row in rows if any(test["status"] == "fail" for test in row["tests"].values())]
    assert failed == [quarter.hotfix.title]
    assert "✕" in team.run(printed.find_command(created, "auditor audit"), 1).people.values()
    steps.exclude_upload(team.clone)

    adoption.store_token(team, created, company.ENGINEER)
    steps.merge(team, team.clone, "LRK-500 Audit every night")
    assert "· no regression ·" in nights.run_night(team, 0, by_hand=True)
    nights.export_and_verify(team)
    assert f"{company.LEAVER} left on {quarter.last_day}, and kept access" in nights.read_cover(team)


def edit_files(team, quarter):
    """The engineer's part of stage 2. Return the list, whose last edits wait for the owner."""
    edits = team.run("auditor explain --edits", 0)
    assert not re.search("notifies your team|runs the missing checks", edits.words)
    steps.edit_files(edits, quarter.clones)
    for clone in quarter.clones.values():
        if clone.has_changes:
            steps.merge(team, clone, "LRK-501 Make the edits of the audit")
    return edits


def change_settings(team, quarter, edits):
    """The owner's part of stage 2. The owners keep their bypass, and the leaver stays listed."""
    team.log_in(company.OWNER, "admin:org")
    steps.keep_bypasses(team.run("auditor explain --settings", 0), team.clone)
    steps.merge(team, team.clone, "LRK-502 Keep the bypass for emergencies")
    nights.remove_account(team, company.LEAVER)

    settings = team.run("auditor explain --settings", 0)
    assert "only squash merging" not in settings
    steps.apply_settings(team, settings)
    assert "Create the read-only App for the nightly audit" in settings
    del team.remote.stored["secrets", "repository"]["AUDITOR_TOKEN"]
    steps.add_environments(edits, quarter.clones)
    for name in company.SERVICES:
        steps.merge(team, quarter.clones[name], "LRK-503 Promote from an environment")
        company.promote(quarter.clones, name, company.ENGINEER)
    steps.delete_old_secrets(settings, quarter.clones)


def require_check(team):
    """The end of stage 2. The ruleset gets its last edit before anyone confirms its bypass list."""
    path = team.check_workflow = team.run("auditor init --github-check", 0).find(r"Wrote (\S+\.yml)\.")
    team.clone.edit({path: adoption.pin_action(team.clone.read(path))})
    assert steps.merge(team, team.clone, "LRK-504 Check pull requests").code == 0
    steps.apply_settings(team, team.run("auditor explain --settings", 0))


def name_app_of_key(team):
    """Give the true answer about the deploy key, which the report of the night asks for."""
    assert "larkspur/website" in nights.run_night(team, 1)  # the App shows findings that the token could not read
    page = html.unescape(re.sub(r"<[^>]+>", "", (team.runner.reports / "report.html").read_text()))
    [entry] = set(re.findall(r'Add (\w+: "APP\[bot\]") to scope.credentials', page))
    credentials = entry.replace("APP[bot]", company.DEPLOYER)
    team.clone.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  credentials: {{{credentials}}}\n")})
    assert steps.merge(team, team.clone, "LRK-505 Name the App of the deploy key").code == 0


def pin_the_library(team, quarter):
    """Give the true answer about the library, which one person can upload: two services install it by its hash."""
    questions = json.loads((team.runner.reports / "report.json").read_text())["questions"]
    answers = {each["id"]: each["answers"] for each in questions}
    for name in ("api", "worker"):
        assert "with its hash" in answers[f"larkspur/{name}#package/larkspur-common"][0]["text"]
        clone = quarter.clones[name]
        pinned = re.sub(r"(?m)^\S+==\S+", rf"\g<0> --hash=sha256:{'a' * 64}", clone.read("requirements.txt"))
        clone.edit({"requirements.txt": pinned})
        steps.merge(team, clone, "LRK-509 Pin the packages by hash")


def accept_the_rest(team):
    """Stage 3 needs no token. The team confirms only the bypass lists, which GitHub hides from the night."""
    night = nights.run_night(team, 1)
    assert "--name audit-runs" in night
    del team.terminal.variables["GITHUB_TOKEN"]
    report = team.runner.reports / "report.json"
    options = f"--report {report} --requested-by {company.ENGINEER} --approved-by {company.OWNER}"
    listed = team.run(f"auditor report {report} -v")
    common.waive(team, listed, REASONS, options)
    statements = common.confirm(team, options)
    assert sorted(statements) == sorted(steps.list_bypass_lists(team))
    assert steps.merge(team, team.clone, "LRK-506 Accept the remaining results").code == 0


def enforce(team):
    """Stage 4."""
    team.clone.edit({"auditor.yaml": re.sub(r"fail_for: .*", "fail_for: problems", team.clone.read("auditor.yaml"))})
    assert steps.merge(team, team.clone, "LRK-507 Enforce the audit").code == 0
    assert set(nights.run_night(team, 0).people.values()) == {"!"}
    answer = nights.read_answer(team)
    assert answer.endswith("needs 2 people, except for the accepted bypass of organization owners and role admin")


def assert_nothing_is_given_up(team, quarter):
    """The owners can still merge in an outage, each job can still log in, and auditor.yaml still lists the leaver."""
    assert [each.bypass_actors for each in team.remote.rulesets] == [[company.BYPASS]]
    assert not any(each.enforce_admins for clone in quarter.clones.values() for each in clone.remote.protections)
    assert roles.list_rejected(quarter.clones) == []
    assert f"{company.LEAVER}: {quarter.last_day}" in team.clone.read("auditor.yaml")


def assert_bundle_shows_corrections(team):
    """Each deviation in the settings was corrected or has a waiver. None has ended only because a rule changed."""
    nights.export_and_verify(team)
    with zipfile.ZipFile(team.folder / "evidence.zip") as bundle:
        deviations = rows(bundle.read("tables/deviations.csv"))
    endings = {(row["Ending"], "no waiver" not in row["Waivers"]) for row in deviations}
    assert endings == {("corrected", False), ("not corrected", True), ("past event", False)}
    assert [row["Ending"] for row in deviations if row["Control"] == "access.leavers_removed"] == ["corrected"]
    assert "1 has a deviation" in nights.read_cover(team)


@pytest.mark.slow
def test_tutorial_for_an_organization(tmp_path):
    with journey.start(company.GITOPS, tmp_path) as team:
        quarter = company.work_for_a_quarter(team)
        see_and_record(team, quarter)
        assert count_runs(team) == 6

        edits = edit_files(team, quarter)
        change_settings(team, quarter, edits)
        require_check(team)
        name_app_of_key(team)
        pin_the_library(team, quarter)
        accept_the_rest(team)
        enforce(team)
        assert count_runs(team) <= 20
        assert_nothing_is_given_up(team, quarter)

        pull_requests.send_all(team)
        nights.run_night(team, 0)
        assert_bundle_shows_corrections(team)
