"""A company with a monorepo and two bots goes through the four stages of the tutorial, by printed advice."""

import re

import pytest

from auditor.readers.http import client
from tests.journeys import actions, adoption, journey, nights, printed
from tests.journeys.company import steps as common
from tests.journeys.terminal import Output
from tests.journeys.tidewell import company, pull_requests, roles, steps

INIT = "auditor init --github 'tidewell/*' --process reviewed --prerequisites later --github-workflow"
REASONS = {
    "duties.two_people_at_least": "Owners can merge in an outage",
    "credentials.trust_condition|pipelines.(pr_validates|main_green_before_tag|scan_before_publish)": "TW-510 adds scans and tests",
}
STATEMENTS = {
    r"tidewell/mono#input/.*",  # only the reviewed job `build` can write to the registry
    r"tidewell#app/renovate-approve/updates-only",
    r"tidewell/\w+#ruleset/\d+/bypass",
    r"(tidewell/\w+|organization)#hidden-settings(/app/renovate-approve)?",
}
"""The statements that are true for Tidewell. None says that updates need a person, or that approvals are off."""
ANSWER = (
    "A change to production needs 2 people, with 2 exceptions: organization owners can bypass the rules, and "
    "renovate[bot] merges updates in 4 of 4 services"
)


def see_and_record(team, quarter):
    """Stage 1 needs only the engineer."""
    team.log_in(company.ENGINEER)
    created = team.run(f"{INIT} --leaver {company.LEAVER}={quarter.last_day}", 0)
    common.complete_workflows(team, created)
    team.run(printed.find_command(created, "auditor changes"), 1)
    team.run(printed.find_command(created, "auditor audit"), 1)
    adoption.store_token(team, created, company.ENGINEER)
    steps.merge(team, team.clone, "ci: audit every night (TW-500)")
    night = nights.run_night(team, 0, by_hand=True)
    assert "· no regression ·" in night
    nights.export_and_verify(team)
    assert len(team.commands) + team.runner.count <= 6
    assert not re.search(r"(?m)^(confirmations:|  - )", team.clone.read("auditor.yaml"))
    cover = nights.read_cover(team)
    assert f"mono#{quarter.hotfix.number} (“{quarter.hotfix.title}”) by cora was merged without" in cover
    assert "(“raise the quota”) was pushed directly to main of infra" in cover
    assert f"leo left on {quarter.last_day}, and kept access" in cover


def live_through_nights(team):
    """A regression fails each night until it is fixed, and an outage hides nothing. An automatic update is none."""
    environment = team.remote.environments[0]
    environment.refs = None
    assert "Any branch or tag can deploy to production" in nights.run_night(team, 1)
    outage = team.github.order("/repos/tidewell/mono/environments", status=502)
    night = nights.run_night(team, None)
    assert (night.code in {1, 3}, "no regression" in night, "(failed)" in night) == (True, False, True)
    team.github.faults.remove(outage)
    assert "Any branch or tag can deploy to production" in nights.run_night(team, 1)
    environment.refs = ["main"]
    nights.remove_account(team, company.LEAVER)
    team.clone.merge(company.propose_update(team.clone), company.APPROVER)
    nights.run_night(team, 0)


def edit_files(team, quarter):
    """The engineer's part of stage 2."""
    mono = team.clone
    steps.edit_files(team.run("auditor explain --edits", 0), {"tidewell/mono": mono, "tidewell/infra": quarter.infra})
    assert "principalSet" not in quarter.infra.read("prod/ci.tf")
    steps.merge(team, quarter.infra, "fix: narrow the trust (TW-501)")
    path = team.check_workflow = team.run("auditor init --github-check", 0).find(r"Wrote (\S+\.yml)\.")
    mono.edit({path: adoption.pin_action(mono.read(path))})
    steps.merge(team, mono, "ci: check pull requests (TW-502)")


def change_settings(team):
    """The owner's part of stage 2. The company keeps its bypass, its automatic updates and its release App."""
    team.log_in(company.OWNER, "admin:org")
    bypass = team.run("auditor explain --settings", 0).find(r'(bypass_actors: \["organization owners"\])')
    team.clone.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  {bypass}\n")})
    common.apply_settings(team, team.run("auditor explain --settings", 0))
    nights.run_night(team, 0)  # the App proves that the leaver is gone, so that he cannot know the new key
    steps.answer_questions(team, team.run("auditor explain mono", 0))
    *before, deletion = re.findall(printed.STEP, team.run("auditor explain --settings", 0).text)
    common.apply_settings(team, Output(0, "".join(before)))
    steps.add_environments(team.run("auditor explain --edits", 0), team.clone)
    assert steps.merge(team, team.clone, "ci: move the release key (TW-503)").code == 0
    assert "Delete the old `RELEASE_APP_KEY`" in deletion
    common.apply_settings(team, Output(0, deletion))


def accept_and_enforce(team):
    """Stages 3 and 4."""
    signers = f"--requested-by {company.ENGINEER} --approved-by {company.OWNER}"
    common.waive(team, team.run("auditor audit -v", 1), REASONS, signers)
    statements = common.confirm(team, signers)
    assert statements
    assert not [each for each in statements if not any(re.fullmatch(true, each) for true in STATEMENTS)]
    team.clone.edit({"auditor.yaml": re.sub(r"fail_for: .*", "fail_for: problems", team.clone.read("auditor.yaml"))})
    assert steps.merge(team, team.clone, "ci: enforce the audit (TW-504)").code == 0
    assert set(nights.run_night(team, 0).people.values()) == {"!"}
    assert nights.read_answer(team) == ANSWER


def check_pull_requests(team):
    mono, quiet = team.clone, 0
    for pull in pull_requests.propose_ordinary(mono):
        actions.publish_used(mono)
        output = team.runner.run(team.check_workflow, pull)
        lines = [each for each in output.text.splitlines() if not each.startswith(("Wrote ", "No comment", "Posted "))]
        quiet += len(lines) == 1 and lines[0].startswith("This change makes nothing worse")
        if output.code == 0:
            mono.merge(pull, company.REVIEWER, by=company.REVIEWER)
        else:
            mono.close(pull)
    assert quiet >= 8
    for name, text in pull_requests.DANGEROUS.items():
        mono.edit({f".github/workflows/{name}": text})
        pull = mono.propose(f"ci: add {name} (TW-607)", "milo")
        output = team.runner.run(team.check_workflow, pull)
        assert output.code in {1, 3}
        assert f"file=.github/workflows/{name}" in output.text.splitlines()[0]
        mono.close(pull)


@pytest.mark.slow
def test_four_stages(tmp_path, monkeypatch):
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    with journey.start(company.MONO, tmp_path) as team:
        quarter = company.work_for_a_quarter(team)
        see_and_record(team, quarter)
        live_through_nights(team)
        edit_files(team, quarter)
        change_settings(team)
        accept_and_enforce(team)
        runs = len(team.commands) + 2  # the nights that end stages 1 and 4
        lines = len(team.clone.read("auditor.yaml").splitlines())
        print(f"{runs} runs, {lines} lines of auditor.yaml")
        assert (runs <= 20, lines <= 100) == (True, True)
        assert roles.list_rejected(quarter.infra, team.clone) == []

        mono = team.clone
        update = company.propose_update(mono)
        assert team.runner.run(team.check_workflow, update).code == 0
        mono.merge(update, company.APPROVER)
        nights.run_night(team, 0)
        check_pull_requests(team)
        mono.append("services/api/main.go", "// hotfix\n")
        mono.merge(mono.propose("fix: stop an outage (TW-700)", company.OWNER), is_bypass=True)
