"""`--dask` with a real scheduler and two workers. The last tests end them."""

import base64
import os
import pickle
import shutil
import socket
import time

import pytest

from auditor.collect.parallel import SharedPaths
from auditor.errors import EvaluationError, WorkerError
from auditor.policy.engine import open_engine
from auditor.policy.engine.remote import RemotePolicies
from auditor.readers.http.response_store import ResponseStore
from auditor.workers import Workers, dask_pool, dask_tasks
from tests import auditing
from tests.benchmarks import bench_cluster
from tests.servers.github import compliant
from tests.workers import cluster, tasks

distributed = pytest.importorskip("distributed")
pytestmark = pytest.mark.slow
AS_OF = f"--as-of={auditing.AS_OF}"


@pytest.fixture(scope="module")
def started():
    with cluster.running(0) as running:
        yield running


@pytest.fixture
def dask(started, monkeypatch):
    """The cluster with two workers. Their token differs from that of the audit."""
    monkeypatch.setattr(dask_pool, "TIMEOUT", 120)
    if missing := 2 - sum(worker.poll() is None for worker in started.workers):
        started.add_workers(missing, {"GITHUB_TOKEN": compliant.AUDITOR})
    return started


@pytest.fixture
def client(dask):
    with distributed.Client(dask.address, set_as_default=False) as connected:
        yield connected


def assert_refused(got, message):
    assert (got.code, got.out) == (2, "")
    assert message in got.err


def test_an_unreachable_scheduler(auditor, monkeypatch):
    monkeypatch.setattr(dask_pool, "TIMEOUT", 0.5)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        got = auditor("audit", "--demo", f"--dask=tcp://127.0.0.1:{closed.getsockname()[1]}")
    assert_refused(got, "cannot reach the scheduler")


def test_the_report_is_the_same(auditor, dask, client, tmp_path):
    bench_cluster.services(tmp_path, 3)
    expected = auditor("audit", AS_OF, "--format=json", "--jobs=1")
    got = auditor("audit", AS_OF, "--format=json", f"--dask={dask.address}")
    assert (got.code, got.out, got.err) == (1, expected.out, expected.err)
    assert all(client.run(lambda dask_worker: dask_worker.state.executed_count).values())


def test_workers_download_with_their_own_token(auditor, dask, client, hosted, tmp_path, monkeypatch):
    """Their responses are recorded and marked for the store, and nothing that is sent to them contains a token."""
    client.run(lambda url: os.environ.update(GITHUB_API_URL=url), os.environ["GITHUB_API_URL"])
    expected = auditor("collect", AS_OF, "--jobs=1")
    sent, share, submit = [], dask_pool.DaskPool.share, dask_pool.DaskPool._submit
    monkeypatch.setattr(dask_pool.DaskPool, "share", lambda pool, data: sent.append(data) or share(pool, data))
    monkeypatch.setattr(
        dask_pool.DaskPool,
        "_submit",
        lambda pool, task: sent.append(pickle.dumps(task)) or submit(pool, task),
    )
    downloads = []
    monkeypatch.setattr("auditor.collectors.github.archives._record", watch(downloads))
    got = auditor("collect", AS_OF, f"--dask={dask.address}", "--record=responses")
    assert (got.code, got.out) == (0, expected.out)
    assert {request.split("/")[3] for request in downloads} == {"a", "b", "gitops"}
    assert all(ResponseStore(tmp_path / "responses", replay=True).find(request) for request in downloads)
    token = compliant.ADMINISTRATOR.encode()
    assert any(b"my-org/gitops" in data for data in sent)
    assert not any(token in data or base64.b64encode(token) in data for data in sent)


def watch(requests):
    from auditor.collectors.github.archives import _record

    def record(client, response):
        _record(client, response)
        assert client.answers.read_body(client.answers.used[response.request]) == response.body
        requests.append(response.request)

    return record


@pytest.mark.usefixtures("hosted")
def test_a_worker_without_a_token(auditor, dask, client):
    client.run(lambda: os.environ.update(GITHUB_TOKEN=""))
    try:
        got = auditor("audit", f"--dask={dask.address}")
    finally:
        client.run(lambda token: os.environ.update(GITHUB_TOKEN=token), compliant.AUDITOR)
    assert_refused(got, "no token for GitHub is set")
    assert "Dask worker tcp://127.0.0.1:" in got.err


@pytest.mark.parametrize("problem", ["does not exist", "is a copy"])
def test_a_worker_without_the_shared_path(auditor, dask, tmp_path, monkeypatch, problem):
    folder, of = bench_cluster.services(tmp_path / "org", 2), SharedPaths.of

    def unmount(*arguments):
        paths = of(*arguments)
        folder.rename(tmp_path / "original")
        if problem == "is a copy":
            shutil.copytree(tmp_path / "original", folder)
        return paths

    monkeypatch.setattr(SharedPaths, "of", unmount)
    assert_refused(auditor("audit", folder, f"--dask={dask.address}"), f"{folder} {problem}")


def test_a_worker_with_another_build(auditor, dask, tmp_path, monkeypatch):
    bench_cluster.services(tmp_path, 1)
    other = dask_tasks.installation() | {"the build of `auditor`": "0123"}
    monkeypatch.setattr(dask_tasks, "installation", lambda: other)
    assert_refused(auditor("audit", f"--dask={dask.address}"), "but 0123 in this audit")


def test_a_worker_without_auditor(auditor, dask, tmp_path, monkeypatch):
    bench_cluster.services(tmp_path, 1)
    monkeypatch.setattr(dask_pool._Call, "__reduce__", lambda _: (__import__, ("not_installed",)))
    assert_refused(auditor("audit", f"--dask={dask.address}"), "a worker does not have this build of `auditor`")


def test_policies_keep_their_limits(dask):
    rules = {
        "endless": "count([1 | some a in numbers.range(1, 3000); some b in numbers.range(1, 3000); a + b < 0])",
        "wrong": "1 / 0",
    }
    modules = {
        f"{name}.rego": f"package controls.t.{name}\nsubjects contains {rule}\nfailures contains 1 if false\n"
        for name, rule in rules.items()
    }
    engine = open_engine("embedded")
    with Workers(scheduler=dask.address) as workers:
        policies = RemotePolicies(None, engine, modules, b"{}", workers)
        ((_, endless),) = policies.ask_many(["t.endless"], [("a", b"{}")], timeout=0.2)
        ((_, wrong),) = policies.ask_many(["t.wrong"], [("a", b"{}")], timeout=600)
    assert "did not finish within 0.2 seconds" in str(endless["t.endless"].error)
    assert isinstance(wrong["t.wrong"].error, EvaluationError)
    assert wrong["t.wrong"].error.path == "wrong.rego"


def test_shared_data_is_loaded_once(dask):
    with Workers(scheduler=dask.address) as workers:
        assert len(set(workers.map(tasks.identify, ["shared"], range(12)))) <= 2


def test_an_interrupt_cancels_the_tasks(dask, client, tmp_path, monkeypatch):
    def interrupt(_):
        raise KeyboardInterrupt

    monkeypatch.setattr(dask_pool.DaskPool, "check", interrupt)
    with pytest.raises(KeyboardInterrupt), Workers(scheduler=dask.address) as workers:
        list(workers.map(tasks.wait_for_release, tmp_path, range(1, 50)))
    while client.run(lambda dask_worker: len(dask_worker.state.ready)) != dict.fromkeys(client.nthreads(), 0):
        time.sleep(0.05)
    (tmp_path / "release").touch()
    while any(client.run(lambda dask_worker: len(dask_worker.state.tasks)).values()):
        time.sleep(0.05)
    assert len(list(tmp_path.glob("[0-9]*"))) <= 2


def test_lost_workers(dask, tmp_path, monkeypatch):
    """The tasks of a killed worker run on the other one. Without workers or scheduler, the run ends with a message."""
    with Workers(scheduler=dask.address) as workers:
        assert list(workers.map(tasks.die_once, tmp_path, range(20))) == list(range(20))
        assert (tmp_path / "killed").exists()
        monkeypatch.setattr(dask_pool, "PATIENCE", 1)
        with pytest.raises(WorkerError, match="has no workers"):
            list(workers.map(tasks.die, None, [1]))
        cluster.kill(dask.scheduler)
        with pytest.raises(WorkerError, match="the scheduler"):
            list(workers.map(tasks.square, None, [1]))
