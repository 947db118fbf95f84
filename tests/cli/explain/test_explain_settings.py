"""`auditor explain --settings`: an owner runs one list with the real `gh`, and no setting remains."""

import copy
import json
import re
from textwrap import dedent

import pytest

from auditor.cli import run
from tests.cli.teams import open_team
from tests.helpers.workflows import write_file
from tests.servers.github import first_run, shell
from tests.servers.github.environments import Environment
from tests.servers.github.world import Protection

OWNERS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "pull_request"}
WORKFLOW = """\
on: {pull_request: {}, schedule: [{cron: "0 3 * * *"}]}
permissions: {contents: read}
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - run: auditor check
        env: {GITHUB_APP_PRIVATE_KEY: "${{ secrets.AUDITOR_APP_PRIVATE_KEY }}"}
"""


@pytest.fixture
def team(request, tmp_path, monkeypatch, capfd):
    for each in open_team(getattr(request, "param", "ruleset"), tmp_path, monkeypatch, capfd):
        settings = each.root / "auditor.yaml"
        added = "'branches.*', 'duties.code_owner_review_required', duties.environments_guarded, audit.check_required, "
        settings.write_text(settings.read_text().replace("select: [", f"select: [{added}"))
        yield each


def print_list(team, role="owner", *options):
    code, output = team.run(role, "explain", "--settings", *options)
    assert code == 0, output
    return output, " ".join(output.split())


def apply(team, command):
    assert not re.search(r"gh api (-X \w+ |--paginate )?repos/", command), "the command names no server"
    local = re.sub(r"(http://)?127\.0\.0\.1:\d+/", "", command)
    result = shell.run(f"echo key > app.pem && {dedent(local)}", team.github, first_run.TOKENS["owner"])
    assert not result.returncode, result.stderr


def apply_list(team, *options):
    """Run the commands, except those that need GitHub Enterprise or a release App."""
    output, words = print_list(team, "owner", *options)
    for block in re.findall(r"(?m)(?:^ {5}.*\n)+", output):
        if re.search(r"\bgh ", block) and not re.search("can_admins_bypass = false|To find APP_ID", block):
            apply(team, block)
    return words


def add_check(team, *, has_reported):
    write_file(team.root, ".github/workflows/auditor.yml", WORKFLOW)
    checks = team.pay.commits[team.pay.pulls[1].head].checks
    checks += [checks[0] | {"name": "check"}] * has_reported


@pytest.mark.parametrize("team", ["none", "classic", "ruleset"], indirect=True)
def test_one_list_leaves_no_command_and_one_ruleset(team):
    add_check(team, has_reported=True)
    team.pay.environments = [Environment("production", 71)]
    team.pay.stored = {("secrets", "repository"): {"PROD_KUBECONFIG": ""}}

    words = apply_list(team)

    titles = ("Change environment", "Change the rules of `main`", "Create the read-only App", "Delete the old")
    assert re.findall("|".join(titles), words) == list(titles)
    [ruleset] = team.pay.rulesets
    assert '"context": "check"' in json.dumps(ruleset.rules)
    assert not re.search("|".join(titles), print_list(team)[1])


@pytest.mark.parametrize("team", ["classic"], indirect=True)
def test_single_fixes_share_one_ruleset(team):
    team.pay.protections = [Protection("main", approvals=1, force_pushes=True, deletions=True)]
    team.configure("scope: {bypass_actors: [role admin]}")
    report = json.loads(team.run("owner", "audit", "--format", "json", "--no-progress")[1])
    findings = [each for result in report["results"] for each in result["findings"] if each.get("settings")]
    own = [each for each in findings if each["settings"][0].get("rule") == "new ruleset"]
    for each in own:
        assert "keeps the bypass of `role admin`" in each["fix"]
        apply(team, each["example"])
    [ruleset] = team.pay.rulesets
    assert len(ruleset.rules) == len(own) > 2


def test_a_declared_bypass_stays_and_another_one_is_offered(team):
    team.pay.rulesets[0].bypass_actors = [OWNERS]
    output, words = print_list(team)
    assert "OrganizationAdmin" in words
    assert "steps can be missing" in print_list(team, "writer")[1]
    team.configure(dedent(re.search(r"(?m)^ *scope:\n.*bypass_actors.*", output)[0]))

    words = apply_list(team)

    assert [each.bypass_actors for each in team.pay.rulesets] == [[OWNERS]]
    assert "keeps the bypass of `organization owners`" in words
    assert "auditor waive P-" in words


@pytest.mark.parametrize("team", ["classic"], indirect=True)
def test_a_new_ruleset_keeps_a_declared_bypass(team):
    team.pay.protections = [Protection("main", approvals=1)]
    team.configure("scope: {bypass_actors: [role admin, app other]}")
    words = apply_list(team)
    assert "keeps the bypass of `role admin`. Its rules stop `app other`" in words
    assert 'The mode of `role admin` is "Always"' in words
    [ruleset] = team.pay.rulesets
    assert [(each["actor_type"], each["actor_id"]) for each in ruleset.bypass_actors] == [("RepositoryRole", 5)]


def test_a_command_removes_the_bypass_of_a_ruleset_without_reviews(team):
    [ruleset] = team.pay.rulesets
    other = copy.deepcopy(ruleset)
    other.id, other.rules, other.bypass_actors = ruleset.id + 1, [{"type": "required_linear_history"}], [OWNERS]
    ruleset.rules = [each for each in ruleset.rules if each not in other.rules]
    team.pay.rulesets.append(other)
    apply_list(team, "-v")
    assert not other.bypass_actors


@pytest.mark.parametrize("key", ["paths", "paths-ignore"])
def test_a_check_with_a_path_filter_is_not_required_yet(team, key):
    add_check(team, has_reported=True)
    filtered = WORKFLOW.replace("pull_request: {}", f"pull_request: {{{key}: ['docs/**']}}")
    write_file(team.root, ".github/workflows/auditor.yml", filtered)
    apply_list(team)
    assert '"context": "check"' not in json.dumps(team.pay.rulesets[0].rules)
    assert "Remove `paths`" in " ".join(team.run("owner", "explain", "--edits")[1].split())


def test_a_check_is_required_only_after_it_has_reported(team):
    assert "No workflow runs `auditor check`" in print_list(team)[1]
    add_check(team, has_reported=False)
    assert "does not require the check yet" in apply_list(team)
    assert '"context": "check"' not in json.dumps(team.pay.rulesets[0].rules)


def test_the_short_list_adds_a_second_person_and_counts_the_other_settings(team):
    team.pay.rulesets[0].bypass_actors = [OWNERS]
    team.pay.settings["allow_merge_commit"] = True
    short, whole = print_list(team)[1], print_list(team, "owner", "-v")[1]
    assert "To keep this bypass for emergencies" in short
    assert ("only squash merging" in short, "only squash merging" in whole) == (False, True)
    assert re.search(r"This list leaves out \d less urgent settings?\. For the whole list, add `-v`\.", short)
    assert "leaves out" not in whole


def test_the_plan_names_the_list(team):
    team.pay.rulesets[0].bypass_actors = [OWNERS]
    assert re.search("an owner: .*explain.* --settings", team.run("owner", "explain", "pay")[1])


def test_the_list_takes_no_argument(capfd):
    assert run(["explain", "pay", "--settings"]) == 2
    assert "covers all services" in capfd.readouterr().err


@pytest.mark.parametrize(
    ("role", "arguments", "mode"),
    [
        ("owner", ["--settings"], "pull_request"),
        ("owner", ["pay"], "pull_request"),
        ("owner", ["branches.last_push_approved", "pay@main"], "pull_request"),
        ("app", ["pay"], "always"),  # it cannot read the mode
    ],
)
def test_each_command_for_a_new_ruleset_contains_the_declared_bypass(team, role, arguments, mode):
    team.owner_token.scopes += ("admin:org",)
    [ruleset] = team.pay.rulesets
    [reviews] = [rule["parameters"] for rule in ruleset.rules if rule["type"] == "pull_request"]
    reviews["require_last_push_approval"], ruleset.bypass_actors = False, [OWNERS]
    ruleset.conditions = {**ruleset.conditions, "repository_name": {"include": ["~ALL"], "exclude": []}}
    team.pay.rulesets, team.organization.rulesets = [], [ruleset]
    team.configure("scope: {bypass_actors: [organization owners]}")

    output = team.run(role, "explain", *arguments)[1]

    assert f'actor_type: "OrganizationAdmin", actor_id: null, bypass_mode: "{mode}"' in output, output
    assert "del(.bypass_actors" not in output
