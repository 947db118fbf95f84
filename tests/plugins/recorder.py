"""A pytest plugin that records which tests exist and how each one ended, for `.ci/run` and `make durations`."""

import json
from collections.abc import Generator
from pathlib import Path
from time import perf_counter

import pytest

from tests.plugins.groups import LABELS, NEVER_QUICK


class Recorder:
    """Writes `collected.json`, and a line in `WORKER.jsonl` for each finished test. A crashed test has no line."""

    def __init__(self, folder: Path, worker: str) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self._folder, self._worker = folder, worker
        self._skipped_files: dict[str, str] = {}
        self._shared_fixtures: dict[str, float] = {}
        self._setup_seconds = 0.0
        self._outcome = self._reason = ""

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.skipped:
            self._skipped_files[report.nodeid] = report.longrepr[2]

    @pytest.hookimpl(wrapper=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> Generator[None]:
        collected = list(items)  # including those that options deselect
        yield
        if self._worker == "gw0":
            tests = {item.nodeid: item.stash[LABELS] for item in collected}
            (self._folder / "collected.json").write_text(json.dumps({"tests": tests, "skipped": self._skipped_files}))

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef) -> Generator[None, object, object]:
        start = perf_counter()
        try:
            return (yield)
        finally:
            seconds = 0 if fixturedef.scope == "function" else perf_counter() - start
            self._shared_fixtures[fixturedef.argname] = seconds
            self._setup_seconds += seconds

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed or (self._outcome != "failed" and (report.skipped or report.when == "call")):
            self._outcome = report.outcome
            self._reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else ""

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, object, object]:
        self._outcome, self._reason, self._setup_seconds, start = "", "", 0.0, perf_counter()
        handled = yield
        result = {
            "id": item.nodeid,
            "outcome": self._outcome,
            "reason": self._reason,
            "seconds": perf_counter() - start - self._setup_seconds,
            "setup": sum(self._shared_fixtures.get(name, 0) for name in item.fixturenames),
            "never_quick": item.stash[NEVER_QUICK],
        }
        with (self._folder / f"{self._worker}.jsonl").open("a") as file:
            file.write(json.dumps(result) + "\n")
        return handled
