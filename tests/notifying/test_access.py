"""A quarter on a mock of GitHub: who gained and lost access, in `auditor access --since` and in notifications."""

import json
import shutil

from tests.github import compliant, history
from tests.github.server import GitHub
from tests.github.world import Key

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


def test_quarter(auditor, receiver, tmp_path, monkeypatch):
    world, webhook = compliant.demo(), receiver()
    organization, mail, orders = world.organizations["my-org"], world.repositories[MAIL], world.repositories[ORDERS]
    for name in (MAIL, ORDERS):
        shutil.copytree(compliant.DEMO / name / ".github/workflows", tmp_path / name / ".github/workflows")
    (tmp_path / MAIL / ".github/workflows/preview.yml").unlink()
    history.people(world, "ben", "kim")
    organization.members.add("ben")
    orders.collaborators["ben"] = "write"
    orders.keys.append(Key("Build server", 62, read_only=False, added_by="ben"))
    mail.protections[0].enforce_admins, mail.environments[0].administrators_bypass = False, True
    mail.rulesets[0].bypass_actors = [{"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}]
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
        organization.members.add("kim")  # a joiner
        orders.collaborators["kim"] = "write"
        audit("2026-12-09")
        mail.collaborators["sam"] = "admin"  # an administrator for three days
        audit("2026-12-20")
        audit("2026-12-22")
        mail.collaborators["sam"] = "write"
        organization.members.remove("ben")  # a leaver who keeps a deploy key
        del orders.collaborators["ben"]
        audit("2026-12-23")
        del permissions["members"]
        audit("2027-01-06")
        blind = access("--format", "json")
        print(access("-v").out)
        permissions["members"] = "read"
        audit("2027-02-17")
    print(access("-v").out)
    print(access("ben").out)
    print([[(c["effect"], c["text"]) for c in message["causes"]] for message in webhook.got])
    shutil.copytree(tmp_path, "/tmp/s43/timeline/q", dirs_exist_ok=True)
