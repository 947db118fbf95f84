"""A plan states what its steps would break, and what one person can do instead."""

import pytest

from auditor.cli import run
from tests import auditing
from tests.helpers.workflows import write_file
from tests.servers.github import first_run
from tests.servers.github.access import add_cli_token
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.world import Key, Protection

DEPLOY = ".github/workflows/deploy.yml"
TEAMS = auditing.ROOT / "fixtures/journeys"
PUBLISH = {DEPLOY: (TEAMS / "one-person/.github/workflows/release.yml").read_text()}
AUDIT = """\
on: workflow_dispatch
jobs:
  audit:
    runs-on: ubuntu-24.04
    environment: audit
    steps: [{run: auditor audit, env: {GOCDNEXT_TOKEN: "${{ secrets.GOCDNEXT_TOKEN }}"}}]
"""
GOCDNEXT = {DEPLOY: AUDIT, ".gocdnext/prod.yaml": (TEAMS / "gocdnext/.gocdnext/prod.yaml").read_text()}
ALONE = "If you work alone"
pytestmark = pytest.mark.slow


@pytest.fixture
def explain(tmp_path, monkeypatch, capsys):
    """Return a function that runs a command for `my-org/pay`, and returns its output without line breaks."""

    def run_command(world, files=None, settings="", command=("explain", "pay"), token=""):
        owner = min(world.organizations["my-org"].owners)
        monkeypatch.setenv("GITHUB_TOKEN", token or add_cli_token(world, owner, "admin:org"))
        with GitHub(world, checked=False) as github:
            root = first_run.write_checkout(tmp_path, github)
            for path, text in (files or {}).items():
                write_file(root, path, text)
            text = (root / "auditor.yaml").read_text()
            more = "gocdnext: {}, " * (root / ".gocdnext").exists()
            write_file(root, "auditor.yaml", text.replace("repository: {}, ", f"repository: {{}}, {more}") + settings)
            monkeypatch.chdir(root)
            run([*command, "--as-of", world.now])
        return " ".join(capsys.readouterr().out.split())

    return run_command


@pytest.mark.parametrize("settings", ["", "services: {my-org/pay: {jobs: [deploy.yml/publish]}}\n"])
def test_a_job_that_publishes_tags_keeps_a_trigger_and_its_key_moves_once(explain, settings):
    world = first_run.build_world("team", "ruleset")
    pay = world.repositories[first_run.REPOSITORY]
    pay.environments, pay.stored = [], {("secrets", "repository"): {"PYPI_TOKEN": ""}}
    plan = explain(world, PUBLISH, settings)
    assert "1 step. `auditor` changes nothing itself. 1. Move `PYPI_TOKEN` to environment `production`" in plan
    assert "Environment `production` will reject tags." in plan
    assert "give no access to production" not in plan


def test_required_pull_requests_name_the_deploy_keys_that_can_push(explain):
    world = first_run.build_world("team", "none")
    world.repositories[first_run.REPOSITORY].keys = [Key("CI", 1, False, "sam"), Key("Argo CD", 2, True, "sam")]
    plan = explain(world)
    assert "The deploy key `CI` can then not push to `main`." in plan
    assert ALONE not in plan


def test_a_step_does_not_get_the_title_of_a_minor_finding_about_its_branch(explain):
    world = first_run.build_world("team", "none")
    pay = world.repositories[first_run.REPOSITORY]
    pay.protections = [Protection("main", approvals=1, checks=[("test", None)])]
    output = explain(world, command=("audit",), token=add_cli_token(world, "sam"))
    assert "Do not allow an administrator to bypass the rules of `main`." in output
    assert "unreviewed titles" not in output


@pytest.mark.parametrize(
    ("command", "advice"), [(("audit",), "at least 2 people have write access"), (("explain", "pay"), ALONE)]
)
def test_one_person_is_told_what_cannot_be_reached(explain, command, advice):
    world = first_run.build_world("personal", "none")
    world.organizations[first_run.OWNER].plan, world.repositories[first_run.REPOSITORY].collaborators = "free", {}
    output = explain(world, command=command)
    assert advice in output
    assert "unreviewed titles" not in output


@pytest.mark.parametrize(
    ("place", "state"),
    [("repository", "? my-org/pay: 1 or 2 people"), ("audit", "✓ my-org/pay: 2 people")],
)
def test_a_token_for_gocdnext_is_a_path_around_its_gates(explain, place, state):
    world = first_run.build_world("team", "ruleset")
    pay = world.repositories[first_run.REPOSITORY]
    pay.environments = [Environment("audit", 80, refs=["main"])]
    pay.stored = {("secrets", place): {"GOCDNEXT_TOKEN": ""}}
    paths = explain(world, GOCDNEXT, command=("explain", "duties.two_people_at_least", first_run.REPOSITORY))
    assert paths.startswith(state)
    assert "`a new workflow` uses `GOCDNEXT_TOKEN`" in paths


@pytest.mark.parametrize(("role", "is_assumed"), [("owner", False), ("app", True)])
def test_unread_rules_that_protect_the_token_for_gocdnext_are_an_assumption(explain, role, is_assumed):
    world = first_run.build_world("team", "ruleset")
    pay = world.repositories[first_run.REPOSITORY]
    pay.environments = [Environment("audit", 80, refs=["main"])]
    pay.stored = {("secrets", "audit"): {"GOCDNEXT_TOKEN": ""}}
    output = explain(world, GOCDNEXT, command=("audit", "-v"), token=first_run.TOKENS[role])
    assert ("No one can use `GOCDNEXT_TOKEN` by bypassing unread branch rules." in output) == is_assumed
