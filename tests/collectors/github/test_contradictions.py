"""Controls for the same rule of GitHub must not contradict each other.

Sixty repositories have random but reproducible rules (generated.py): classic protection, rulesets of the repository and
of the organization, and bypasses.
"""

import random

import pytest

from auditor import collect, config
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.github import generated, history
from tests.servers.github.compliant import ADMINISTRATOR
from tests.servers.github.server import GitHub
from tests.servers.github.world import App, Key, Organization, Team, Token, World

pytestmark = pytest.mark.slow
REPOSITORIES, LINEAR = 60, "required_linear_history"
ASKED = {
    "pull request": "branches.pull_request_required",
    "approvals": "branches.approvals_required",
    "code owner review": "duties.code_owner_review_required",
    "fresh approvals": "branches.stale_approvals_dismissed",
    "last push approved": "branches.last_push_approved",
    "checks": "branches.required_checks",
    "linear history": "branches.linear_history",
    "no force push": "branches.no_force_push",
    "no deletion": "branches.no_deletion",
}
"""Requirement -> the control that checks whether any rule has it."""
IMPLIED = {
    "branches.approvals_required": {"branches.pull_request_required"},
    "branches.last_push_approved": {"branches.pull_request_required", "branches.approvals_required"},
    "branches.stale_approvals_dismissed": {"branches.pull_request_required"},
    "duties.code_owner_review_required": {"branches.pull_request_required"},
    "duties.dismissal_restricted": {"branches.pull_request_required"},
    "branches.squash_only": {"branches.linear_history"},
}
"""Control that passes -> controls that then cannot fail. Squash merging keeps the history linear only if pull requests
are required."""


def organisation():
    """Return an organization whose repositories have different rules, some of them inherited."""
    made, chance = World(), random.Random(7)
    history.people(made, "ada", "mia", "wes", "cleo")
    teams = {"leads": Team("leads", 31, {"wes", "mia"})}
    made.organizations["o"] = Organization("o", 1, {"ada"}, {"cleo"}, teams)
    made.apps["bot"] = App("bot", 71, "o", {"contents": "write"})
    made.tokens[ADMINISTRATOR] = Token(ADMINISTRATOR, "ada")
    for number in range(REPOSITORIES):
        one = history.repository(made, f"o/r{number}", {"CODEOWNERS": b"* @o/leads\n"})
        one.collaborators, one.teams = {"mia": "maintain", "wes": "write"}, {"leads": "write"}
        one.keys = [Key("deploy", 1, read_only=chance.random() < 0.5)]
        methods = [f"allow_{name}" for name in ("merge_commit", "rebase_merge") if chance.random() < 0.5]
        one.settings = dict.fromkeys(methods, False) | {"squash_merge_commit_title": "PR_TITLE"}
        if chance.random() < 0.6:
            one.protections.append(generated.classic(chance, "main"))
            one.protections[0].linear = chance.random() < 0.5
            one.protections[0].enforce_admins = chance.random() < 0.5
        for place in chance.choices(["own", "company"], k=chance.choice([0, 1, 1, 2])):
            ruleset = generated.ruleset(chance, 10 * number + len(one.rulesets) + 5 * (place == "company"))
            ruleset.rules = [rule for rule in ruleset.rules if rule["type"] != LINEAR or chance.random() < 0.5]
            if chance.random() < 0.3:
                method = chance.choice(["SQUASH", "MERGE"])
                ruleset.rules.append({"type": "merge_queue", "parameters": {"merge_method": method}})
            if chance.random() < 0.3:
                ruleset.bypass_actors.append({"actor_type": "RepositoryRole", "actor_id": 5, "bypass_mode": "always"})
            ruleset.conditions = {"ref_name": ruleset.conditions["ref_name"]}
            if place == "company":
                ruleset.conditions["repository_name"] = {"include": [one.name], "exclude": []}
            (one.rulesets if place == "own" else made.organizations["o"].rulesets).append(ruleset)
    return made


@pytest.fixture(scope="module")
def audited(tmp_path_factory):
    """Return the evidence, and the results by control and resource."""
    folder = tmp_path_factory.mktemp("organisation")
    with GitHub(organisation(), checked=False) as github, pytest.MonkeyPatch.context() as patch:
        patch.setenv("GITHUB_TOKEN", ADMINISTRATOR)
        text = f"organization: o\nsources: {{github: {{repositories: ['o/*'], api_url: '{github.url}', since: 1d}}}}\n"
        (folder / config.NAME).write_text(text)
        evidence = collect.collect(
            config.load(folder / config.NAME),
            auditing.library(),
            as_of=auditing.AS_OF,
            answers=ResponseStore(folder / "answers"),
        )
    return evidence, {(one.control, one.subject): one for one in auditing.judge(evidence).results}


def none_asks(result):
    """Return whether no rule has the requirement."""
    return any(finding.message.startswith("no rule in force") for finding in result.findings)


def test_what_somebody_is_let_off_is_asked_of_the_others(audited):
    """If `branches.no_bypass` reports a bypass of a requirement, a rule must have this requirement."""
    evidence, results = audited
    opposite = {
        (bypass.target, what)
        for bypass in evidence.bypass.values()
        for what in bypass.lets_off
        if what in ASKED and none_asks(results[ASKED[what], bypass.target])
    }
    assert len(evidence.bypass) > REPOSITORIES / 4
    assert opposite == set()


def test_what_follows_from_a_control_that_passes(audited):
    """No control fails if another one implies that it passes."""
    _, results = audited
    opposite = {
        (subject, passing, failing)
        for (passing, subject), result in results.items()
        for failing in IMPLIED.get(passing, ())
        if result.status == "pass"
        and results[failing, subject].status == "fail"
        and (passing != "branches.squash_only" or results["branches.pull_request_required", subject].status == "pass")
    }
    assert opposite == set()
