"""The options, environment and fixtures of all tests."""

import gc
import os
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import hypothesis
import pytest

from auditor.readers.text import times
from tests import real
from tests.plugins import groups, short, speedups
from tests.plugins.recorder import Recorder
from tests.servers import naming

if TYPE_CHECKING:
    from tests.cluster.server import Cluster


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--groups", help="Groups of .ci/run, `quick` or `short`, separated by commas (default: all).")
    parser.addoption("--record", metavar="FOLDER", help="Empty folder for the outcome and the duration of each test.")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(groups)
    config.pluginmanager.register(speedups)
    if config.option.groups == "short":
        config.pluginmanager.register(short.Summary())
    if config.option.record:
        config.pluginmanager.register(
            Recorder(Path(config.option.record).absolute(), getattr(config, "workerinput", {}).get("workerid", "gw0"))
        )
    # Many containers set this variable. Each of the processes that the tests start would then compile all its modules.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False
    gc.set_threshold(1_000_000, 10)  # as in the command
    if (
        signal.getsignal(signal.SIGINT) is signal.SIG_IGN
    ):  # a shell has what runs behind `&` ignore it, and programs inherit that
        signal.signal(signal.SIGINT, signal.default_int_handler)
    hypothesis.settings.register_profile(
        "steady", deadline=None, derandomize=True
    )  # on a busy machine a moment says nothing
    hypothesis.settings.load_profile("steady")
    for name in ("GITHUB_TOKEN", "GH_TOKEN"):  # with a token, audits of clones would send requests to GitHub
        os.environ.pop(name, None)
    for name in ("CI", "GH_HOST", "GITHUB_ACTIONS", "GITHUB_API_URL", "AUDITOR_API_URL", "KUBERNETES_SERVICE_HOST"):
        os.environ.pop(name, None)
    os.environ["AUDITOR_NO_PROGRESS"] = "1"  # otherwise, stderr depends on the speed of the machine
    os.environ["PATH"] = real.search_path()  # the product looks there too
    speedups.turn_off_reuse_of_reports()


def pytest_runtest_setup(item: pytest.Item) -> None:
    naming.forget_stopped_servers()
    if item.get_closest_marker("helm"):
        real.needs_helm()


@pytest.fixture(autouse=True)
def _same_evaluation_time() -> Iterator[None]:
    """Give all audits of a test the same time, so that their outputs are equal even if a minute begins between them."""
    start = times.now()
    with (
        pytest.MonkeyPatch.context() as patch
    ):  # with the fixture, patches of `os` would last until `tmp_path` is removed
        patch.setattr(times, "now", lambda: start)
        yield


@pytest.fixture
def any_audit_saves(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let an audit outside of a job save in `store.place`, for tests of what a store contains after edits that they do
    not commit. tests/safety tests who may save."""
    monkeypatch.setattr("auditor.runs.store.origin._NO_JOB", None)


@pytest.fixture(scope="session")
def cluster() -> Iterator[Cluster]:
    """A real API server with the objects of fixtures/base/cluster-live. Tests that need it belong in tests/cluster."""
    from tests.cluster import recording, server

    with server.running() as found:
        found.apply(recording.objects())
        yield found
