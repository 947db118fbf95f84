"""Where the programs of `.ci/tools` are, and which cases `pytest -m 'not slow'` runs: of a test with many cases the
first few. `pytest -m slow` runs all others. Tests that start after TESTS_DEADLINE (Unix time) are skipped."""

from __future__ import annotations

import os
import signal
import time
from collections import Counter
from collections.abc import Iterator
from typing import TYPE_CHECKING

import hypothesis
import pytest

from auditor.readers.text import times
from tests import real

if TYPE_CHECKING:
    from tests.cluster.server import Cluster

FEW = 2


def pytest_configure() -> None:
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
    os.environ["PATH"] = os.pathsep.join(
        [str(real.tools()), os.environ.get("PATH", os.defpath)]
    )  # the product looks there too


@pytest.hookimpl(tryfirst=True)  # before `-m` chooses
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    seen: Counter[str] = Counter()
    for item in items:
        test, _, case = item.nodeid.partition("[")
        group = test if item.get_closest_marker("sampled") is None else f"{test}[{case.rpartition('/')[0]}"
        seen[group] += 1
        if seen[group] > FEW:
            item.add_marker("slow")


@pytest.hookimpl(tryfirst=True)  # before fixtures start servers
def pytest_runtest_setup() -> None:
    if time.time() > float(os.environ.get("TESTS_DEADLINE", "inf")):
        pytest.skip("TESTS_DEADLINE has passed")


@pytest.fixture(autouse=True)
def _same_evaluation_time() -> Iterator[None]:
    """Give all audits of a test the same time, so that their outputs are equal even if a minute begins between them."""
    start = times.now()
    with (
        pytest.MonkeyPatch.context() as patch
    ):  # with the fixture, patches of `os` would last until `tmp_path` is removed
        patch.setattr(times, "now", lambda: start)
        yield


@pytest.fixture(scope="session")
def cluster() -> Iterator[Cluster]:
    """A real API server that has what fixtures/base/cluster-live describes. Starting it takes ten seconds of a
    processor: what needs it lies in tests/cluster, where .ci/run starts one for all."""
    from tests.cluster import recording, server

    with server.running() as found:
        found.apply(recording.objects())
        yield found
