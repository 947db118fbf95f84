"""A team whose checkout is audited with the tokens of several roles."""

import re
from textwrap import dedent

from auditor.cli import run
from tests.compare.check.clones import commit
from tests.helpers import screen
from tests.policy.confirming import fill_in
from tests.servers.github import first_run
from tests.servers.github.server import GitHub

CONTROLS = "duties.two_people_at_least, audit.waivers_sound, branches.no_bypass, branches.last_push_approved"
ADMINISTRATORS = {"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}


class Team:
    """A checkout of `my-org/pay` with its GitHub."""

    def __init__(self, root, world, monkeypatch, capfd, github=None):
        self.root, self._monkeypatch, self._capfd = root, monkeypatch, capfd
        self.world, self.github = world, github
        self.pay = world.repositories[first_run.REPOSITORY]
        self.organization = world.organizations[first_run.OWNER]
        self.owner_token = world.tokens[first_run.TOKENS["owner"]]
        self.app_token = world.tokens[first_run.TOKENS["app"]]
        self.configure(f"controls: {{select: [{CONTROLS}]}}")

    def run(self, role, *arguments):
        self._monkeypatch.setenv("GITHUB_TOKEN", first_run.TOKENS[role])
        self._capfd.readouterr()
        code = run([*(arguments or ["audit"]), "--as-of", "2026-11-24T14:30:00Z"])
        return code, "".join(self._capfd.readouterr())

    def configure(self, text):
        with (self.root / "auditor.yaml").open("a") as file:
            file.write(f"{text}\n")
        commit(self.root, "Configure the audit")

    def paste_from_owner(self):
        code, output = self.run("owner", "explain", "pay")
        printed = re.search(r"(?ms)^ *confirmations:$.*expires: \S+$", output)
        assert (code, bool(printed)) == (0, True), output
        self.configure(dedent(printed[0]).replace("requested_by: TODO", "requested_by: ada").replace("TODO", "bo"))

    def confirm_other_settings(self, role):
        printed = re.search(r"(?ms)^ *- question: .*expires: \S+$", self.run(role, "explain", "Q1")[1])[0]
        assert "#permission/" in printed
        self.configure(re.sub(r"(?m)^", "  ", fill_in(dedent(printed))))

    def read_mark(self, role, *options):
        """Return the exit code of an audit, its mark for the number of people, and its output on one line."""
        code, output = self.run(role, "audit", *options)
        return code, screen.read_people(output)["pay"], " ".join(output.split())

    def assert_passes(self, role):
        code, mark, words = self.read_mark(role, "-v")
        assert (code, mark) == (0, "✓"), words
        assert "For read-only tokens" not in words


def open_team(protection, tmp_path, monkeypatch, capfd):
    """Yield a team, for a fixture."""
    world = first_run.build_world("team", protection)
    with GitHub(world) as github:
        root = first_run.write_checkout(tmp_path, github)
        monkeypatch.chdir(root)
        monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        yield Team(root, world, monkeypatch, capfd, github)
