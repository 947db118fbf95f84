"""People are matched by `scope.people` or by e-mail address, and never by a guess."""

import subprocess

import msgspec
import pytest

from auditor.collectors.gocdnext.server.repository import Repository
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope
from auditor.model.facts.hosting import Change
from auditor.model.place import At
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import PROD

AUTHOR_CONTROLS = {"author_excluded", "author_exclusion_in_force"}
APPROVERS = {name: [f"{name}@my-org.example"] for name in ("carol", "dave", "erin", "frank")}


def test_an_author_whom_gocdnext_does_not_know_is_unknown_until_declared(team):
    team.merge("carol", email="c.smith@home.example")
    team.deploy()

    undeclared = audit(team)
    same = audit(team, people={"carol": ["Carol@my-org.example", "c.smith@home.example"]})
    different = audit(team, people=APPROVERS | {"chris": ["c.smith@home.example"]})

    assert (undeclared.controls("unknown"), undeclared.having("fail")) == (AUTHOR_CONTROLS, [])
    question = "Cannot tell whether c.smith@home.example and carol@my-org.example are the same person."
    assert question in undeclared.text("author_exclusion_in_force")
    assert same.controls("fail") == AUTHOR_CONTROLS
    assert (different.having("fail"), different.having("unknown")) == ([], [])


def test_a_private_address_of_github_is_matched_by_its_login(team):
    team.merge("carol", email="4711+csmith@users.noreply.github.com")
    team.deploy()

    assert audit(team, people={"carol": ["carol@my-org.example", "csmith"]}).controls("fail") == AUTHOR_CONTROLS


def test_a_co_author_is_an_author(team):
    team.merge("alice", co_authors=["erin"])
    team.deploy()

    assert audit(team).controls("fail") == AUTHOR_CONTROLS


@pytest.mark.parametrize(("email", "name"), [("c@home.example", "Carol"), ("carol+2@my-org.example", "Other")])
def test_two_similar_accounts_are_unknown_until_declared(team, email, name):
    second = team.server.add_user(email, name)
    team.server.add_member("sre", second)
    team.day(3)
    team.deploy(voters=["carol", second])

    assert "deployments_approved prod-1" in audit(team).having("unknown")
    assert audit(team, people={"carol": [email, "carol@my-org.example"]}).having("fail") == [
        "deployments_approved prod-1"
    ]
    assert audit(team, people=APPROVERS | {"other": [email]}).having("unknown") == []


def test_viewers_disabled_accounts_and_missing_groups_do_not_staff_a_gate(team):
    team.server.delete_group("release-approvers")
    team.server.add_member("sre", team.account("vera"))
    team.server.disable(team.account("erin"))

    found = audit(team)

    assert found.having("fail") == ["approvers_staffed approve-prod"]
    for text in ("`release-approvers` does not exist", "erin@my-org.example is disabled", "the role `viewer`"):
        assert text in found.text("approvers_staffed")


def test_a_gate_needs_the_people_that_git_requires_even_if_the_server_requires_fewer(team):
    for name in ("dave", "erin", "frank"):
        team.server.disable(team.account(name))
    team.apply({PROD: {"jobs": {"approve-prod": {"approval": {"required": 1}}}}})

    assert audit(team).controls("fail") == {"approvers_staffed", "definition_drift"}


def test_a_gate_without_lists_lets_every_maintainer_approve(team):
    team.merge("alice", {PROD: {"jobs": {"approve-prod": {"approval": {"approver_groups": None}}}}})

    found = audit(team)

    assert found.controls("fail") == {"author_excluded"}
    assert "alice@my-org.example" in found.text("author_excluded")


def test_the_authors_of_a_shallow_clone_are_unknown(team):
    team.deploy()
    (team.folder / ".git/shallow").write_text(f"{team.commits[-1]}\n")

    found = audit(team)

    assert (found.controls("unknown"), found.having("fail")) == (AUTHOR_CONTROLS, [])
    assert "shallow clone" in found.text("author_excluded")


def test_a_person_who_only_merges_on_github_is_not_an_author(team):
    git = ["git", "-C", team.folder, "-c", "user.name=GitHub", "-c", "user.email=noreply@github.com"]
    subprocess.run([*git, "checkout", "-qb", "feature"], check=True)
    team.merge("bob", webhook=False)
    subprocess.run([*git, "checkout", "-q", "main"], check=True)
    subprocess.run([*git, "merge", "-q", "--no-ff", "--no-commit", "feature"], check=True, capture_output=True)
    team.merge("carol", {})
    team.deploy()

    found = audit(team)

    assert found.having("fail") == []
    assert next(iter(found.evidence.deployment.values())).authors == ["alice@my-org.example", "bob@my-org.example"]


def test_a_contributor_whom_only_github_names_is_a_writer(team):
    solo, shared = team.merge("bob"), team.merge("bob")
    change = Change(at=At(source=""), branch="", commit=solo, when="", entered="pull request", accounts=["bob-gh"])
    changes = {
        "my-org/my-app@main/1": change,
        "my-org/my-app@main/2": msgspec.structs.replace(
            change, commit=shared, accounts=["bob-gh", "csmith", "ci[bot]"]
        ),
    }
    place = RepositoryRoot("my-org/my-app", team.folder, team.folder)
    context = CollectContext(team.folder, "", Scope(), [place], changes=changes)
    repository = Repository(team.folder / ".gocdnext", "0.93", context)

    writers = repository.writers(repository.history().between(shared, [team.commits[-3]]))

    assert [(writer.account.id, writer.commit) for writer in writers] == [
        ("bob@my-org.example", shared),
        ("csmith", shared),
    ]


@pytest.mark.parametrize(
    ("author", "lists", "status"),
    [
        ("alice", {"approver_groups": ["sre", "release-approvers"]}, "pass"),
        ("alice", {"approver_groups": ["sre", "developers"]}, "unknown"),
        ("alice", {"approvers": ["alice@my-org.example"]}, "unknown"),
        ("alice", {"approver_groups": None}, "unknown"),
        ("erin", {"approver_groups": ["release-approvers"]}, "unknown"),
        ("erin", {"approver_groups": ["sre", "developers"]}, "fail"),
        ("erin", {"approver_groups": None}, "fail"),
    ],
)
def test_the_lists_on_the_server_decide_other_lists_only_if_an_author_remains(team, author, lists, status):
    team.merge(author, {PROD: {"jobs": {"approve-prod": {"approval": lists}}}}, webhook=False)

    assert "author_excluded deploy-prod" in audit(team).having(status)
