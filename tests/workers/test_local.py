"""Local processes, and the options `--jobs` and `--dask`."""

import multiprocessing
import os
import pickle
import signal
import subprocess
import sys
from concurrent.futures import BrokenExecutor

import pytest

from auditor import config, evidence
from auditor.collect import Reader, archive_workers, archives, collect, packed_folders, parallel
from auditor.policy.engine import open_engine
from auditor.policy.engine.process import Process
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.files import OMITTED_SIZE
from auditor.workers import Workers, scheduling
from tests import auditing
from tests.benchmarks import bench_cluster
from tests.workers import tasks


def test_a_killed_process_loses_nothing(tmp_path):
    with Workers(2) as workers:
        assert list(workers.map(tasks.die_once, tmp_path, range(20))) == list(range(20))
    assert (tmp_path / "killed").exists()
    assert not multiprocessing.active_children()


def test_a_task_that_always_ends_its_process_is_given_up(monkeypatch):
    monkeypatch.setattr(scheduling, "MAX_RESTARTS", 1)
    with Workers(1) as workers, pytest.raises(BrokenExecutor):
        list(workers.map(tasks.die, None, [1]))


def test_a_killed_engine_loses_nothing(monkeypatch):
    module = "package controls.t.a\nsubjects contains input.name\nfailures contains 1 if false\n"
    send, sent = Process._send, []

    def kill_once(process, *parts):
        sent.append(parts)
        if len(sent) == 4:
            os.kill(process.server.process.pid, signal.SIGKILL)
        send(process, *parts)

    with open_engine("embedded").load({"a.rego": module}) as policies:
        monkeypatch.setattr(Process, "_send", kill_once)
        documents = [(name, b'{"name": "%b"}' % name.encode()) for name in "abcd"]
        answers = policies.ask_many(["t.a"], documents, timeout=600, jobs=1)
        assert [answer["t.a"].subjects for _, answer in answers] == [[name] for name in "abcd"]
    assert len(sent) > 8


def test_closing_ends_running_tasks(tmp_path):
    with Workers(2) as workers:
        results = workers.map(tasks.wait_for_release, tmp_path, range(50))
        next(results)
    assert not multiprocessing.active_children()


def test_tasks_contain_only_their_own_services(tmp_path, monkeypatch):
    """If each task contained all services, sending them would take quadratic time."""
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1)
    sent = []

    def run_here(_, function, shared, items, **__):
        items = list(items)
        sent[-1] += [pickle.dumps(item) for item in items]  # pipelines and manifests are read in separate rounds
        return (function(shared, item) for item in items)

    monkeypatch.setattr(Workers, "map", run_here)
    for count in (8, 40):
        sent.append([])
        auditing.collect(bench_cluster.services(tmp_path / f"{count:02}", count), jobs=2)
    few, many = sent
    assert len(few) == len(many)
    assert sum(b"s0007" in task for task in many) == 1


@pytest.mark.slow
def test_a_small_audit_starts_only_one_engine(auditor, monkeypatch):
    started, start = [], Process.__init__
    monkeypatch.setattr(Process, "__init__", lambda *arguments: started.append(start(*arguments)))
    monkeypatch.delattr(Workers, "map")
    assert auditor("audit", "--demo", "--jobs=16").code == 1
    assert len(started) == 1


def test_jobs_reaches_collecting_and_evaluating(auditor, monkeypatch):
    seen = set()
    monkeypatch.setattr(Workers, "jobs_for", lambda workers, _, size: seen.add((workers.jobs, size)) or 1)
    auditor("audit", "--jobs=7", auditing.FIXTURES / "base/rollouts")
    assert {jobs for jobs, _ in seen} == {7}
    assert len(seen) == 2, "collecting and evaluating"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["check", "--jobs=0"], "'0'. Use a whole number from 1 to 1024."),
        (["collect", "--dask=tcp://me:secret@127.0.0.1:1"], "Use tls://HOST:PORT"),
        (["evaluate", "-", "--jobs=many"], "'many'. Use a whole number from 1 to 1024."),
        (["export", "--sample=0"], "Use a whole number of 1 or more."),
        (["audit", "--dask=tcp://127.0.0.1:99999"], "Use tls://HOST:PORT"),
        (["audit", "--dask=tcp://127.0.0.1:1", "--jobs=2"], "cannot be combined"),
        (["audit", "--dask=tcp://127.0.0.1:1"], "needs the extra `dask`"),
    ],
)
def test_invalid_options(auditor, monkeypatch, tmp_path, arguments, message):
    monkeypatch.setitem(sys.modules, "distributed", None)
    bench_cluster.services(tmp_path, 1)
    got = auditor(*arguments)
    assert (got.code, got.out) == (2, "")
    assert message in got.err
    assert "secret" not in got.err


@pytest.mark.slow
@pytest.mark.usefixtures("hosted")
def test_archives_give_the_same_evidence(tmp_path, monkeypatch):
    """The main process reads only the missing repository, and the first one that calls a workflow."""

    def read(jobs):
        answers = ResponseStore(tmp_path / f"responses-{jobs}", used={})
        configuration = config.load(tmp_path / "auditor.yaml")
        document = collect(
            configuration,
            auditing.library(),
            as_of=auditing.AS_OF,
            answers=answers,
            reader=Reader(workers=Workers(jobs)),
        )
        assert document.rollout
        assert document.job["my-org/b#release.yml/deploy/apply"]
        return evidence.encode(document), set(answers.used)

    expected, here = read(1), []
    read_repository = archives.UnpackedRepositories.read_repository
    monkeypatch.setattr(
        archives.UnpackedRepositories,
        "read_repository",
        lambda trees, archive: here.append(archive.name) or read_repository(trees, archive),
    )
    monkeypatch.setattr(archive_workers, "ARCHIVES_PER_PROCESS", 1)
    monkeypatch.setattr("auditor.workers.TASKS_PER_JOB", 1)
    monkeypatch.setattr("auditor.workers.local.LocalPool.jobs", property(lambda _: 1, lambda *_: None), raising=False)
    assert read(2) == expected
    assert here == ["my-org/a", "my-org/missing"]


def test_links_and_placeholders_are_moved_without_reading_them(tmp_path):
    source, target = tmp_path / "source", tmp_path / "target"
    (source / "empty").mkdir(parents=True)
    target.mkdir()
    (source / "link").symlink_to(tmp_path)
    (source / "a.yaml").write_text("a: 1")
    with (source / "large.yaml").open("wb") as file:
        file.truncate(OMITTED_SIZE)
    packed_folders.unpack(packed_folders.pack(source), target)
    expected = {"empty": None, "link": str(tmp_path), "a.yaml": b"a: 1", "large.yaml": OMITTED_SIZE}
    assert packed_folders.pack(target) == expected


def test_workers_do_not_run_the_script_that_starts_them(tmp_path):
    """A script that calls `api.audit` needs no `if __name__ == "__main__"`."""
    (tmp_path / "script.py").write_text(
        "import operator\nfrom auditor.workers import Workers\nprint('started')\n"
        "with Workers(2) as workers:\n    print(list(workers.map(operator.add, 1, [1, 2])))\n"
    )
    done = subprocess.run([sys.executable, tmp_path / "script.py"], capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr) == ("started\n[2, 3]\n", "")
