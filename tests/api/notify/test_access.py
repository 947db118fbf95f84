"""A quarter on a mock of GitHub: who gained and lost access, in `auditor access --since` and in notifications."""

import json
import re
import shutil

import pytest

from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub
from tests.servers.github.world import Key, User

pytestmark = pytest.mark.usefixtures("any_audit_saves")

MAIL, ORDERS = "my-org/mail", "my-org/orders"
SETTINGS = """\
organization: my-org
store: {place: runs, every: 14d}
controls: {select: [duties.two_people_at_least]}
scope: {production: {environments: [production, production-database]}}
sources:
  github_actions: {path: my-org/*/.github/workflows}
  github: {api_url: 'URL', repositories: [my-org/mail, my-org/orders], since: 1d}
"""


def create_world(folder):
    """Return an organization in which ben has a deploy key, and administrators can change `mail` alone."""
    world = compliant.demo()
    organization, mail, orders = world.organizations["my-org"], world.repositories[MAIL], world.repositories[ORDERS]
    for name in (MAIL, ORDERS):
        shutil.copytree(compliant.DEMO / name / ".github/workflows", folder / name / ".github/workflows")
    (folder / MAIL / ".github/workflows/preview.yml").unlink()
    history.people(world, "ben", "k1")
    organization.members.add("ben")
    orders.collaborators["ben"] = "write"
    orders.keys.append(Key("Build server", 62, read_only=False, added_by="ben"))
    mail.protections[0].enforce_admins, mail.environments[0].administrators_bypass = False, True
    mail.rulesets[0].bypass_actors = [{"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}]
    world.tokens[compliant.AUDITOR].permissions["administration"] = "write"  # shows the bypass lists
    return world


def changes(outcome):
    return [
        (one["name"], one["change"], one["services"], one["first_seen"][:10], one["last_seen"][:10], one["gone_in"])
        for one in json.loads(outcome.out)["changes"]
    ]


def check_options(auditor, access, expected):
    """Check names, periods and pseudonyms with the runs of the quarter."""
    assert changes(access("ben", "--format", "json")) == expected[2:]
    assert changes(access("mail", "--format", "json")) == expected[1:2]
    assert changes(auditor("access", "--since", "1d", "--report", "5", "--format", "json")) == [
        ("ben", "lost", [ORDERS], "", "2026-12-22", 5),
        ("sam", "lost", [MAIL], "", "2026-12-22", 5),
    ]
    assert not re.search(r"(?i)\b(ben|kim|sam|build server)\b", access("--pseudonyms", "--format", "json").out)
    for since in ("yesterday", "0d", "2026-02-30", "999999w", "2099-01-01", ""):
        outcome = auditor("access", "--since", since)
        assert (outcome.code, "--since" in outcome.err) == (2, True), outcome.err


def test_quarter(auditor, receiver, tmp_path, monkeypatch):
    world, webhook = create_world(tmp_path), receiver()
    organization, mail, orders = world.organizations["my-org"], world.repositories[MAIL], world.repositories[ORDERS]
    monkeypatch.delenv("GH_TOKEN", raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    permissions = world.tokens[compliant.AUDITOR].permissions

    def audit(day):
        world.now = f"{day}T02:00:00Z"
        assert "Saved as run" in auditor("audit", "--as-of", world.now).err

    def access(*arguments):
        return auditor("access", "--as-of", world.now, "--since", "2026-11-25", *arguments)

    with GitHub(world) as server:
        (tmp_path / "auditor.yaml").write_text(SETTINGS.replace("URL", server.url))
        audit("2026-11-25")
        organization.members.add("k1")  # a joiner
        orders.collaborators["k1"] = "write"
        audit("2026-12-09")
        mail.collaborators["sam"] = "admin"  # an administrator for three days
        audit("2026-12-20")
        world.users["kim"] = User("kim", world.users.pop("k1").id)  # the joiner changes their login
        organization.members ^= {"k1", "kim"}
        orders.collaborators["kim"] = orders.collaborators.pop("k1")
        audit("2026-12-22")
        mail.collaborators["sam"] = "write"
        organization.members.remove("ben")  # a leaver who keeps a deploy key
        del orders.collaborators["ben"]
        audit("2026-12-23")
        del permissions["members"]
        audit("2027-01-06")
        blind = access("--format", "json")
        blind_text = access().out
        permissions["members"] = "read"
        audit("2027-02-17")

    expected = [
        ("kim", "gained", [ORDERS], "2026-12-09", "", 0),
        ("sam", "temporary", [MAIL], "2026-12-20", "2026-12-22", 5),
        ("ben", "lost", [ORDERS], "", "2026-12-22", 5),
    ]
    outcome = access("--format", "json")
    assert changes(outcome) == expected
    document = json.loads(outcome.out)
    _, administrator, leaver = document["changes"]
    assert administrator["permissions"] == ["alone", "bypass rules", "change the rules"]
    assert leaver["still_holds"] == ["key:my-org/orders/build server"]
    missing, token = document["change_limits"]
    assert missing == "2 scheduled runs are missing between 2027-01-06 (run 6) and 2027-02-17 (run 7)."
    assert (token[:7], "The token lost a permission. The token lacks `Members: read" in token) == ("Run 6: ", True)

    assert blind.code == 3
    assert [one for one in changes(blind) if one[1] != "unknown"] == expected
    assert {one[0] for one in changes(blind) if one[1] == "unknown"} == {"ada", "bo", "cleo", "dina", "eli"}
    assert blind_text.count("may still have") == 1

    (cause,) = [one for message in webhook.got for one in message["causes"] if one["effect"] == "new access"]
    assert cause["text"] == "`sam` can now change `my-org/mail` without another person"
    assert "sam" in auditor(*cause["fix"].split("`")[1].split()[1:]).out

    check_options(auditor, access, expected)


def test_changes_need_stored_runs(auditor):
    assert "There is no run store" in auditor("access", "--since", "90d").err
    assert "--since needs stored runs" in auditor("access", "--since", "90d", "--demo").err
