"""Serve a year of changes, and read the statuses of its register."""

import msgspec
import pytest

from auditor.model.register import Register
from auditor.readers.text import times
from tests.servers.github import compliant, year
from tests.servers.github.server import GitHub

YEAR = ("--since", "365d")
CONFIG = """\
organization: my-org
sources: {{github: {{api_url: "{url}", repositories: [my-org/payouts]}}}}
store: {{place: store}}
"""


class Team:
    """Runs `auditor` for a year, at the time of the mock."""

    def __init__(self, run, github, made):
        self.run, self.github, self.year = run, github, made
        self.outcome = None

    def register(self, *options):
        """Run `auditor changes`, by default for the last year, and return the register."""
        self.outcome = self.run("changes", *(options or YEAR), "--no-wait", "--format", "json")
        assert self.outcome.out, self.outcome.err
        return msgspec.json.decode(self.outcome.out, type=Register)

    def audit(self, time):
        self.github.world.now = time
        outcome = self.run("audit")
        assert "Internal error" not in outcome.err


@pytest.fixture
def serve(auditor, monkeypatch, tmp_path, request):
    """Return a function that serves a year, configures `auditor` for it, and returns a Team."""

    def start(made=None, token=compliant.ADMINISTRATOR):
        made = made or year.build()
        github = GitHub(made.world, checked=False).__enter__()
        request.addfinalizer(lambda: github.__exit__(None, None, None))
        monkeypatch.setattr(times, "now", lambda: made.world.now)
        monkeypatch.setenv("GITHUB_TOKEN", token)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        (tmp_path / "auditor.yaml").write_text(CONFIG.format(url=github.url) + year.SETTINGS)
        return Team(auditor, github, made)

    return start


def statuses(register):
    return {row.id: {name: result.status for name, result in row.tests.items()} for row in register.rows}
