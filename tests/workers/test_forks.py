"""Copies of the main process: their results are those of one process, also if they fail."""

import os
import signal
import sys
import threading
import time
from pathlib import Path

import pytest

from auditor import evidence, workers
from auditor.collect.resolve.services import counting
from auditor.runs.store import Store
from auditor.workers import Workers, forks
from tests import auditing
from tests.benchmarks import bench_organization
from tests.collect.resolve.services import cases, organization
from tests.compare.check.clones import commit
from tests.helpers.repositories import git

pytestmark = [
    pytest.mark.skipif(sys.platform != "linux", reason="other systems use one process"),
    pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning"),
]


@pytest.fixture
def copies(monkeypatch):
    """Use a copy for each repository, although pytest has threads. Return the process IDs of the copies."""
    started, fork = [], os.fork
    monkeypatch.setattr(workers, "REPOSITORIES_PER_FORK", 1)
    monkeypatch.setattr(forks, "_has_one_thread", lambda: True)
    monkeypatch.setattr(os, "fork", lambda: started.append(fork()) or started[-1])
    return started


def exists(process):
    return Path(f"/proc/{process}").exists()


def test_parts_run_in_other_processes_and_keep_their_order(copies):
    values = Workers(3).divide(lambda part: [(item, os.getpid()) for item in part], range(8), 8)
    assert [item for item, _ in values] == list(range(8))
    assert list(dict.fromkeys(process for _, process in values)) == [os.getpid(), *copies]
    assert len(copies) == 2
    assert not any(map(exists, copies))


@pytest.mark.parametrize("failure", ["killed", "error", "no pickle"])
def test_a_failed_copy_loses_nothing(copies, failure):
    main = os.getpid()

    def compute():
        if os.getpid() == main:
            return "value"
        if failure == "killed":
            os.kill(os.getpid(), signal.SIGKILL)
        return 1 / 0 if failure == "error" else compute

    assert Workers(2).start(compute, 2)() == "value"
    assert len(copies) == 1


@pytest.mark.parametrize("failing_step", [None, 1, 2])
def test_two_steps_use_the_same_copy_unless_it_fails(copies, failing_step):
    main = os.getpid()

    def run(step, value):
        if step == failing_step and os.getpid() != main:
            os.kill(os.getpid(), signal.SIGKILL)
        return value

    values = Workers(3).divide_twice(
        lambda part: run(1, sum(part)), sum, lambda part, total: run(2, [(*part, total, os.getpid())]), [1, 2, 4]
    )
    assert [value[:2] for value in values] == [(1, 7), (2, 7), (4, 7)]
    assert [value[2] for value in values] == ([main] * 3 if failing_step else [main, *copies])
    assert len(copies) == 2
    assert not any(map(exists, copies))


def test_services_are_counted_if_a_copy_fails_after_finding_their_paths(tmp_path, copies, monkeypatch):
    folder, main, create = bench_organization.create(tmp_path / "organization", 2), os.getpid(), counting.AccessFacts
    monkeypatch.setattr(counting, "AccessFacts", lambda *given: create(*given) if os.getpid() == main else 1 / 0)
    alone, divided = (auditing.collect(folder, jobs=jobs) for jobs in (1, 2))
    assert copies
    assert len(alone.service) == 2
    assert evidence.encode(divided) == evidence.encode(alone)


def test_an_error_is_raised_once_and_ends_the_other_copies(copies, capfd):
    def compute(part):
        return [time.sleep(600) if 2 in part else 1 / part[0]]

    with pytest.raises(ZeroDivisionError):
        Workers(3).divide(compute, [1, 0, 2], 3)
    assert len(copies) == 2
    assert not any(map(exists, copies))
    assert capfd.readouterr() == ("", "")


@pytest.mark.parametrize(("jobs", "repositories"), [(1, 10_000), (8, 2 * workers.REPOSITORIES_PER_FORK - 1)])
def test_one_job_and_small_audits_use_one_process(monkeypatch, jobs, repositories):
    monkeypatch.setattr(forks, "_has_one_thread", lambda: True)
    assert Workers(jobs).start(os.getpid, repositories)() == os.getpid()


def test_a_process_with_threads_is_not_copied():
    done = threading.Event()
    threading.Thread(target=done.wait).start()
    try:
        assert Workers(2).start(os.getpid, 10_000)() == os.getpid()
    finally:
        done.set()


def test_services_that_share_people_and_a_repository(tmp_path, copies):
    """Neither the people nor the locations in a path depend on the services that the same process counted before."""
    files, answers = {}, {}
    for name, writers in (("a", ["zoe"]), ("b", ["ana", "zoe"]), ("c", ["ben", "zoe"])):
        files[f"{name}/.github/workflows/commit.yml"] = next(iter(organization.workflow(cases.PULL_REQUEST).values()))
        files[f"{name}/.github/workflows/deploy.yml"] = next(iter(organization.workflow().values()))
        keys = [{"title": "ci", "added_by": f"keeper-{name}"}]
        answers |= organization.github({"approvals": 1, "bypass": "keys"}, {"write": writers}, name=name, keys=keys)
    organization.collect(tmp_path, files, answers)
    alone, divided = (auditing.collect(tmp_path, jobs=jobs) for jobs in (1, 4))
    assert sorted(alone.service) == ["my-org/a", "my-org/b", "my-org/c"]
    assert copies
    assert evidence.encode(divided).split(b",") == evidence.encode(alone).split(b",")


def test_a_daily_run_has_the_same_report_and_parts(tmp_path, auditor, copies, monkeypatch):
    monkeypatch.chdir(folder := bench_organization.create(tmp_path / "organization", 3))
    stores = {jobs: tmp_path / f"store-{jobs}" for jobs in (1, 3)}

    def audit(jobs, day):
        outcome = auditor(
            "audit", f"--jobs={jobs}", f"--store={stores[jobs]}", f"--as-of={day}T06:00:00Z", "--format=json"
        )
        assert outcome.code == 1, outcome.err
        return outcome

    for jobs in stores:
        audit(jobs, "2026-11-23")
    bench_organization.change(folder, 1)
    copies.clear()
    alone, divided = (audit(jobs, "2026-11-24") for jobs in stores)
    assert copies
    assert divided.out == alone.out
    runs = [Store(str(store)).run(2) for store in stores.values()]
    assert (runs[0].evidence, runs[0].report) == (runs[1].evidence, runs[1].report)
    assert auditor("store", "verify", f"--store={stores[3]}").code == 0


@pytest.mark.usefixtures("copies")
def test_check_reads_a_changed_file_in_each_folder(tmp_path, auditor, monkeypatch):
    """`auditor check` skips the newer side if it has not opened any changed file."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {gocdnext: {path: '*/.gocdnext'}}\n")
    for name in "ab":
        (tmp_path / name / ".gocdnext").mkdir(parents=True)
        (tmp_path / name / ".gocdnext/main.yaml").write_text("stages: [test]\njobs: {}\n")
        (tmp_path / name / "web.tf").write_text("# empty\n")
    git(tmp_path, "init", "-q", "-b", "main")
    commit(tmp_path, "begin")
    (tmp_path / "b/web.tf").write_text('resource "helm_release" "web" {}\n')
    alone, divided = (auditor("check", "--offline", "--base=HEAD", f"--jobs={jobs}") for jobs in (1, 2))
    assert "Cannot evaluate b/web.tf" in alone.out, alone.err
    assert divided.out == alone.out


def test_no_code_runs_when_a_finished_copy_is_released(copies):
    """Python would print an interrupt in such code as a traceback, and then ignore it."""
    result, calls = Workers(2).start(os.getpid, 2), []
    assert [result()] == copies
    sys.setprofile(lambda frame, event, _: event == "call" and calls.append(frame.f_code.co_name))
    del result
    sys.setprofile(None)
    assert calls == []
