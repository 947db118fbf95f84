"""The commands for settings, run with the real `gh`: each changes only what it names."""

from collections.abc import Iterator
from copy import deepcopy
from dataclasses import replace
from functools import partial

import pytest

from auditor.analysis.settings.commands import Instruction, build_instructions, name_server
from auditor.model.place import Source
from auditor.model.setting_change import GithubSetting
from tests.servers.github import shell
from tests.servers.github.environments import Environment
from tests.servers.github.first_run import OWNER, REPOSITORY, TOKENS, build_world
from tests.servers.github.server import GitHub
from tests.servers.github.world import Actors, App, Protection, Repository

change = partial(GithubSetting, repository=REPOSITORY)
classic, ruleset = partial(change, name="main", rule="classic"), partial(change, rule="ruleset", ruleset=42)
BRANCHES = change(type="environment_branches", name="production", values=("main",))
UPDATES = [classic(type="last_push"), ruleset(type="last_push"), BRANCHES, change(type="workflow_approvals")]


@pytest.fixture
def github() -> Iterator[GitHub]:
    with GitHub(build_world("enterprise", "ruleset")) as server:
        yield server


@pytest.fixture
def pay(github: GitHub) -> Repository:
    repository = github.world.repositories[REPOSITORY]
    lists = {"dismissers": Actors(["bo"]), "allowances": Actors(["sam", "eli"], ["payments"], ["auditor"])}
    repository.protections = [Protection("main", 3, code_owners=True, last_push=True, checks=[("test", 1)], **lists)]
    return repository


def build(*changes: GithubSetting, api: str = "https://api.github.com") -> list[Instruction]:
    return build_instructions(changes, {"s": Source(uri=f"{api}/repos/{REPOSITORY}", kind="live", collector="github")})


def run(github: GitHub, *changes: GithubSetting, role: str = "administrator") -> str:
    """Run the only command of the changes, and return its error."""
    [instruction] = build(*changes, api=github.url) if github.ghes else build(*changes)
    result = shell.run(instruction.command, github, TOKENS[role])
    assert bool(result.returncode) == bool(result.stderr)
    return result.stderr


def test_a_classic_rule_keeps_its_other_settings_and_a_higher_number(github, pay):
    expected = replace(deepcopy(pay.protections[0]), dismiss_stale=True, enforce_admins=True)
    expected.allowances.users.remove("sam")
    removals = [classic(type="bypass", values=(actor,)) for actor in ("user sam", "role admin")]
    assert not run(github, classic(type="dismisses_stale"), classic(type="approvals", values=("2",)), *removals)
    assert pay.protections == [expected]


def test_a_ruleset_keeps_its_other_rules_and_actors(github, pay):
    actors = [("Team", 301), ("Integration", 300), ("Team", 300), ("Integration", 7003), ("DeployKey", None)]
    pay.rulesets[0].bypass_actors = [{"actor_type": name, "actor_id": number} for name, number in actors]
    expected = deepcopy(pay.rulesets[0])
    del expected.bypass_actors[2:]
    expected.rules[-1]["parameters"]["required_approving_review_count"] = 2
    removals = [
        ruleset(type="bypass", values=(actor,)) for actor in ("team my-org/payments", "app auditor", "deploy keys")
    ]
    assert not run(github, ruleset(type="approvals", values=("2",)), *removals)
    assert replace(pay.rulesets[0], edits=[]) == expected


def test_an_environment_keeps_its_other_rules(github, pay):
    before = Environment("Production", 71, ["payments", "sam"], True, ["*", "main", "x"], False, wait_timer=5)
    pay.environments = [deepcopy(before)]
    assert not run(github, change(type="self_review", name="production"))
    assert pay.environments == [replace(before, self_review=False)]
    assert not run(github, BRANCHES)
    assert pay.environments == [replace(before, self_review=False, refs=["main"])]


def test_actions_keep_their_other_settings(github, pay):
    pay.workflow = {"default_workflow_permissions": "write", "can_approve_pull_request_reviews": True}
    pay.actions_settings["forks"] = {"send_secrets_and_variables": True, "send_write_tokens_to_workflows": True}
    assert not run(github, change(type="workflow_approvals"))
    assert not run(github, change(type="private_forks", values=("secrets",)))
    assert list(pay.workflow.values()) == ["write", False]
    assert [key for key, is_on in pay.actions_settings["forks"].items() if is_on] == ["send_write_tokens_to_workflows"]


@pytest.mark.parametrize("update", UPDATES)
def test_a_failed_read_writes_nothing(github, update):
    github.order("*", status=502, times=1)
    assert "502" in run(github, update)
    assert [request.method for request in github.log] == ["GET"]


@pytest.mark.parametrize("update", [*UPDATES, change(type="pull_request", name="main", rule="new ruleset")])
def test_a_second_run_changes_nothing(github, pay, update):
    def read():
        rulesets = [replace(each, edits=[]) for each in pay.rulesets]
        return deepcopy((pay.protections, pay.environments, pay.workflow, rulesets))

    assert not run(github, update)
    first, error = read(), run(github, update)
    assert read() == first
    assert not error


def test_a_hidden_bypass_list_is_not_replaced(github):
    assert "cannot change the ruleset" in run(github, ruleset(type="last_push"), role="writer")
    assert [request.method for request in github.log] == ["GET"]


def test_a_secret_stays_until_the_environment_has_it(github, pay):
    pay.stored["secrets", "repository"] = {"KEY": ""}
    _, deletion = build(change(type="secret", name="production", values=("KEY",)))
    assert shell.run(deletion.command, github, TOKENS["owner"]).returncode
    assert pay.stored["secrets", "repository"]


def test_the_server_checks_the_role_the_body_and_the_plan(github):
    assert "404" in run(github, BRANCHES, role="writer")
    assert "422" in run(github, ruleset(type="approvals", values=("11",)))
    github.world.organizations[OWNER].plan = "team"
    assert "422" in run(github, change(type="environment_bypass", name="production"))
    github.world.organizations[OWNER].plan = "free"
    assert "Upgrade" in run(github, change(type="pull_request", name="main", rule="new ruleset"))


def test_names_stay_text(github, pay):
    name = "@a/'b\"$(false)`false`;{owner}#%é"
    pay.branches[name], pay.protections[0].pattern = pay.branches["main"], name
    assert not run(github, classic(type="dismisses_stale", name=name))
    assert not run(github, change(type="environment_branches", name=name, values=(name,)))
    assert not run(github, change(type="ref_rules", name=f"refs/tags/{name}", values=("update",)))
    assert pay.protections[0].dismiss_stale
    assert (pay.environments[-1].name, pay.environments[-1].refs) == (name, [name])
    assert (pay.rulesets[-1].target, pay.rulesets[-1].conditions["ref_name"]["include"]) == (
        "tag",
        [f"refs/tags/{name}"],
    )


def test_commands_and_links_name_an_enterprise_server(github, pay):
    github.ghes = "3.19.1"
    assert not run(github, classic(type="dismisses_stale"))
    assert pay.protections[0].dismiss_stale
    secret = build(change(type="secret", name="production", values=("KEY",)), api="https://git.example.com/api/v3")[0]
    assert secret.page == "https://git.example.com/my-org/pay/settings/secrets/actions"
    assert "--repo git.example.com/my-org/pay" in secret.command


@pytest.mark.parametrize("rule", ["ruleset", "new ruleset"])
def test_a_check_gets_the_id_that_actions_has_on_an_enterprise_server(github, pay, rule):
    github.ghes, check = "3.19.1", change(type="checks", name="main", rule=rule, ruleset=42, values=("lint",))
    github.world.apps.pop("github-actions", None)
    before = deepcopy(pay.rulesets)
    assert "404" in run(github, check)
    assert pay.rulesets == before
    github.world.apps["github-actions"] = App("github-actions", 17, OWNER)
    assert not run(github, check)
    [added] = [each for each in pay.rulesets[-1].rules if each["type"] == "required_status_checks"]
    assert {"context": "lint", "integration_id": 17} in added["parameters"]["required_status_checks"]
    assert "integration_id: 15368" in build(check)[0].command


@pytest.mark.parametrize("api", ["https://api.github.com", "https://git.example.com/api/v3"])
def test_the_command_of_a_policy_has_the_id_of_actions_only_for_github_com(api):
    sources = {"s": Source(uri=f"{api}/repos/{REPOSITORY}", kind="live", collector="github")}
    command = name_server('gh api -X POST repos/a/b/rulesets\n{"integration_id": 15368}', REPOSITORY, sources)
    is_public = api == "https://api.github.com"
    assert ("15368" in command, f"gh api {api}/apps/github-actions" in command) == (is_public, not is_public)
