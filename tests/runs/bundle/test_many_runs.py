"""Each run is evaluated with its own evidence and policies, and many runs are checked in several processes."""

from collections import defaultdict
from concurrent.futures import BrokenExecutor

import pytest
from msgspec.structs import replace

from auditor.runs.bundle import parallel, reevaluate
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.store import Store
from auditor.workers import Workers
from tests import auditing
from tests.runs.bundle import making


def save(folder, runs):
    store = Store(str(folder))
    for evidence, report in runs:
        making.save_run(store, evidence, report)
    return store


def evaluate(store, workers=None):
    return reevaluate.check(store, store.runs(), defaultdict(int), 0, lambda _: None, workers)


def forge(run):
    """Return a run whose report hides its findings."""
    evidence, report = run
    results = [replace(r, status="pass", findings=[]) if r.status == "fail" else r for r in report.results]
    assert results != report.results
    return evidence, replace(report, results=results)


def test_a_report_with_the_results_of_the_previous_run_is_rejected(tmp_path):
    """The report of the second day has the results of the first day, although its evidence changed."""
    first, (evidence, report), _ = making.daily_runs()
    store = save(tmp_path, [first, (evidence, replace(report, results=first[1].results))])
    with pytest.raises(InvalidBundle, match=r"Run 2: a new evaluation gives \d+ different"):
        evaluate(store)


def test_edited_policies_are_not_built_in(tmp_path):
    modules = auditing.library().modules
    path = "policies/controls/duties/gate_quorum.rego"
    store = save(tmp_path, making.daily_runs()[:1])
    making.save_run(store, *making.daily_runs()[1], modules | {path: modules[path] + "\n"})
    unchanged, edited = (reevaluate._load_library(store, replace(run, build="another")) for run in store.runs())
    assert (unchanged.ours, edited.ours) == (modules.keys(), frozenset())


def test_a_module_with_the_path_of_a_built_in_test_is_not_built_in(tmp_path):
    """Linking would overlook its indented rule."""
    library, store = auditing.library(), Store(str(tmp_path))
    path = min(path for path in library.test_files if path.startswith("policies/lib/"))
    making.save_run(
        store, *making.daily_runs()[0], library.modules | {path: "package lib.own\n today := input.as_of\n"}
    )
    assert path not in reevaluate._load_library(store, store.runs()[0]).ours


@pytest.mark.slow
def test_workers_give_the_same_outcome(tmp_path, monkeypatch):
    monkeypatch.setattr(parallel, "RUNS_PER_PROCESS", 1)
    monkeypatch.setattr(reevaluate, "_compare_reports", None)  # only the workers have the function
    first, second, third = making.daily_runs()
    with Workers(2) as workers:
        assert evaluate(save(tmp_path / "a", [first, second, third]), workers) == reevaluate.Reevaluation(
            [1, 2, 3], 3, 0, [], [], []
        )
        with pytest.raises(InvalidBundle, match="Run 2: a new evaluation") as caught:
            evaluate(save(tmp_path / "b", [first, forge(second), forge(third)]), workers)
    assert "pass in the report, fail in the new evaluation" in caught.value.details[0]


def test_runs_of_failed_workers_are_checked_here(tmp_path, monkeypatch):
    def broken(*_, **__):
        yield "worker"
        raise BrokenExecutor

    monkeypatch.setattr(parallel, "RUNS_PER_PROCESS", 1)
    monkeypatch.setattr(Workers, "map", broken)
    store = save(tmp_path, making.daily_runs())
    outcomes = parallel.check_runs(Workers(2), store, store.runs(), print, lambda _, run: run.number, lambda _: None)
    assert list(outcomes) == ["worker", 2, 3]
