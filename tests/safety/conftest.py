"""The team and the servers of these tests."""

import contextlib
import os

import pytest

from tests.cli.conftest import auditor as auditor
from tests.runs.store.bad_bucket import BadBucket
from tests.runs.store.conftest import CREDENTIALS
from tests.safety.hosts import Host
from tests.safety.team import Team
from tests.servers.github import first_run
from tests.servers.github.server import GitHub


@pytest.fixture
def team(auditor, tmp_path, monkeypatch):
    """The current folder is its clone, and the environment has no credentials of this machine."""
    for name in [
        name for name in os.environ if name.startswith(("AWS_", "DOCKER_", "GOCDNEXT_", "KUBECONFIG", "XDG_D"))
    ]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("XDG_CACHE_HOME", os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"))  # noqa: PTH111
    monkeypatch.setenv("HOME", str(tmp_path))
    with GitHub(first_run.build_world("team", "ruleset"), checked=False) as github:
        created = Team(auditor, github, tmp_path)
        monkeypatch.chdir(created.folder)
        yield created


@pytest.fixture
def start_host():
    """Return a function that starts a `Host`."""
    with contextlib.ExitStack() as hosts:
        yield lambda *status, **settings: hosts.enter_context(contextlib.closing(Host(*status, **settings)))


@pytest.fixture
def bucket(team, monkeypatch):
    """An S3 server that the environment names, with keys for it."""
    pytest.importorskip("obstore", reason="the extra `store` is not installed")
    with BadBucket() as server:
        for name, value in (CREDENTIALS | {"AWS_ENDPOINT_URL": server.address, "AWS_REGION": "eu-west-1"}).items():
            monkeypatch.setenv(name, value)
        yield server
