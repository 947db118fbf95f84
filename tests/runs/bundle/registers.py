"""Fixtures for an evidence bundle with a register of changes."""

import pytest

from auditor.readers.text import times
from tests.runs.bundle.making import read_zip
from tests.servers.github import compliant, year
from tests.servers.github.server import GitHub

CONFIG = """\
organization: my-org
sources: {{github: {{api_url: "{url}", repositories: [my-org/payouts], since: 365d}}}}
store: {{place: store}}
"""


@pytest.fixture
def run(auditor, monkeypatch, tmp_path):
    """Return the command line, after the first `auditor changes`."""
    world = year.build().world
    with GitHub(world, checked=False) as github:
        monkeypatch.setattr(times, "now", lambda: world.now)
        monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        (tmp_path / "auditor.yaml").write_text(CONFIG.format(url=github.url) + year.SETTINGS)
        outcome = auditor("changes", "--since", "365d", "--no-wait")
        assert outcome.code == 1, outcome.err
        yield auditor


def export(run, tmp_path, *options):
    outcome = run("export", *options)
    assert outcome.code == 0, outcome.err
    return read_zip((tmp_path / "evidence.zip").read_bytes())
