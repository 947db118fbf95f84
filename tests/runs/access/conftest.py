"""An organization on the fake server, with one service and a run store."""

import msgspec
import pytest

from auditor import api
from auditor.api.reviews import start_review
from auditor.evidence.consistency import inconsistencies
from auditor.runs.store import Store
from tests.collect.resolve.services.organization import PAY, WITH_SECRET, workflow
from tests.servers.github import compliant
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.world import Token


class Organization:
    def __init__(self, folder, server, world):
        self.folder, self.server, self.world, self.pay = folder, server, world, world.repositories[PAY]
        self.scope, self.sources, self.settings = {}, {}, {"store": {"place": "runs"}}
        for name, content in workflow(WITH_SECRET, environment="production").items():
            (path := folder / "my-org" / name).parent.mkdir(parents=True)
            path.write_bytes(msgspec.json.encode(content))

    def audit(self, day, **options):
        """Run an audit on a day in 2026, and return its report."""
        sources = {
            "repository": {"path": "my-org/*"},
            "github_actions": {"path": "my-org/*/.github/workflows"},
            "github": {"repositories": [PAY], "api_url": self.server.url, "since": "1d"},
            **self.sources,
        }
        scope = {"production": {"namespaces": ["prod"], "environments": ["production"]}, **self.scope}
        settings = {"organization": "my-org", "scope": scope, "sources": sources, "controls": {"select": ["access.*"]}}
        (self.folder / "auditor.yaml").write_bytes(msgspec.yaml.encode(settings | self.settings))
        runtime = api.Runtime(as_of=f"{day if len(day) > 5 else '2026-' + day}T03:00:00Z", jobs=1)
        report = api.audit(self.folder, runtime, with_register=False, **options)
        if options.get("save", True) and "store" in self.settings:
            assert list(inconsistencies(self.store.evidence(self.store.latest_run()))) == []
        return report

    @property
    def store(self):
        return Store(str(self.folder / "runs"))

    def remove(self, login):
        """Remove a person from the organization."""
        organization = self.world.organizations["my-org"]
        for members in (organization.members, *(team.members for team in organization.teams.values())):
            members.discard(login)
        self.pay.collaborators.pop(login, None)

    def review(self, day, **decisions):
        """Review the latest run. All other entries are kept."""
        path = start_review(api.Runtime(config=self.folder / "auditor.yaml", as_of=f"2026-{day}T09:00:00Z"))
        text = path.read_text().replace("reviewed_on:", f"reviewed_on: 2026-{day}")
        for name, decision in decisions.items():
            assert f'  {name}: {{decision: "", by: ""}}' in text
            text = text.replace(f'  {name}: {{decision: "", by: ""}}', f"  {name}: {{{decision}}}")
        path.write_text(text.replace('decision: "", by: ""', "decision: keep, by: maria"))
        return path


@pytest.fixture
def organization(tmp_path, monkeypatch, any_audit_saves):
    world = compliant.world()
    pay = world.repositories[PAY]
    pay.environments, pay.keys = [Environment("production", 71, ["sre-team"], refs=["main"])], []
    pay.stored = {("secrets", "production"): {"PROD_KUBECONFIG": ""}}
    world.tokens["limited"] = Token("limited", user="ada", permissions={"contents": "read", "actions": "read"})
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "no-kubeconfig"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    with GitHub(world) as server:
        yield Organization(tmp_path / "audit", server, world)
