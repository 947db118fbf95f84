"""If the role of a token hides settings, each command names who can read them."""

import json
import re
from urllib.parse import parse_qsl

import pytest

from tests import auditing
from tests.servers.github import first_run
from tests.servers.github.access import add_cli_token
from tests.servers.github.first_run import REPOSITORY, TOKENS
from tests.servers.github.server import GitHub
from tests.servers.github.world import Token

ASK = (
    "an administrator of the repository to run `GITHUB_TOKEN=$(GITHUB_TOKEN= gh auth token -h 127.0.0.1) auditor audit`"
)
WITH_RULESET = pytest.mark.parametrize("world", [("team", "ruleset")], indirect=True)
REFRESH = "`env -u GITHUB_TOKEN gh auth refresh -h 127.0.0.1 -s admin:org`"


@pytest.fixture
def world(request):
    return first_run.build_world(*getattr(request, "param", ("team", "classic")))


@pytest.fixture
def run(auditor, world, tmp_path, monkeypatch):
    """`run(role, *arguments)` returns the output of a command in one line."""
    with GitHub(world, checked=False) as github:
        monkeypatch.chdir(first_run.write_checkout(tmp_path, github))
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))

        def run_as(role, *arguments):
            monkeypatch.setenv("GITHUB_TOKEN", TOKENS.get(role, role))
            time = () if "doctor" in arguments else ("--as-of", auditing.AS_OF)
            return " ".join(auditor(*arguments, *time).out.split())

        yield run_as


def list_questions(run, role):
    report = json.loads(run(role, "audit", "--format", "json"))
    questions = (one for one in report["questions"] if one["state"] == "open")
    return {one["id"].partition("#")[2]: one for one in questions if REPOSITORY in one.get("services", ())}


@WITH_RULESET
@pytest.mark.parametrize("role", ["writer", "reader", "action"])
def test_hidden_settings_are_one_question(run, role):
    questions = list_questions(run, role)
    [question] = [one for name, one in questions.items() if not name.startswith("ruleset/")]
    assert ASK in question["answers"][0]["text"]
    reader = "an administrator" if role == "action" else "an owner"
    assert f"Not read: some GitHub settings (ask {reader})" in run(role, "audit")


def test_an_app_is_told_its_only_missing_permission(run, world):
    del world.tokens[TOKENS["app"]].permissions["secrets"]
    assert list(list_questions(run, "app")) == ["permission/secrets-read"]


@WITH_RULESET
def test_a_confirmation_covers_no_further_hidden_settings(run, world):
    def propose(role):
        return list_questions(run, role)["permission/administration-read"]["answers"][-1]["example"]

    permissions = world.tokens[TOKENS["app"]].permissions
    del permissions["administration"]
    assert "secrets-read" not in propose("app") + propose("writer")
    del permissions["secrets"]
    assert "#permission/secrets-read" in propose("reader")
    assert "permission/secrets-read" in list_questions(run, "app")  # an App can get this permission


@pytest.mark.parametrize("command", ["audit -v", "doctor", "access", "changes"])
def test_no_permission_is_requested_from_a_reader(run, command):
    text = run("reader", *command.split())
    assert "Ask an administrator of" in text
    assert f"auth token -h 127.0.0.1) auditor {command if command in ('access', 'changes') else 'audit'}`." in text
    assert not re.findall(r"Not Found|status 40\d|Missing permission|Missing:|Grant the|token that has", text)


def test_an_owner_adds_a_scope_for_runner_groups(run, world):
    assert REFRESH in run("owner", "doctor")
    assert REFRESH in run("owner", "explain", "my-org#runners/unread")
    text = run(add_cli_token(world, "ada", "admin:org"), "doctor")
    assert ("has the role admin" in text, REFRESH in text) == (True, False)


@pytest.mark.parametrize("world", [("personal", "classic")], indirect=True)
def test_no_permission_lists_the_apps_of_a_personal_account(run):
    assert "1. Let two people check" in run("owner", "explain", "my-org#apps/unread")


def test_doctor_names_the_limits_of_a_workflow_token(run):
    assert "the built-in token of a workflow cannot get" in run("action", "doctor")


@pytest.mark.parametrize(
    ("world", "expected"),
    [(("team", "classic"), []), (("personal", "classic"), []), (("team", "ruleset"), ["ruleset/42/bypass"])],
    indirect=["world"],
)
def test_recommended_credentials_give_a_number(run, world, expected):
    text, account = run("writer", "doctor"), world.organizations["my-org"]
    token, app = (dict(parse_qsl(query)) for query in re.findall(r"/new\?(\S+)", text))
    assert re.search("Minimum permissions [^·]*Secrets: read", text)
    assert int(token["expires_in"]) > 30
    assert bool(re.search(r"organizations/|organization_|members=|of the organization", text)) != account.personal
    for link, holder in ((token, {"user": min(account.owners)}), (app, {"app": "auditor"})):
        permissions = {name.removeprefix("actions_"): level for name, level in link.items() if level == "read"}
        world.tokens[link["name"] * 3] = Token(link["name"] * 3, permissions=permissions, **holder)
        assert list(list_questions(run, link["name"] * 3)) == expected
