"""Serve the responses of a Kubernetes API server."""

from contextlib import ExitStack

import pytest

from auditor.collectors.kubernetes.live import api, login
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http import client
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.cluster.server import kubeconfig as with_context
from tests.collectors.kubernetes import serving

BASE = auditing.FIXTURES / "base/cluster-live"
PODS = "/api/v1/pods?limit=500"


def server_of(answer):
    """A server that answers each question by a function: path -> (status, JSON); without one it hangs up."""

    class Cluster(serving.Handler):
        def answer(self):
            self.server.asked.append((self.path, self.headers.get("Authorization")))
            if answer is None:
                self.close_connection = True
            else:
                status, body = answer(self.path)
                self.say(body, status)

    return serving.started(Cluster)


@pytest.fixture
def serve(monkeypatch, tmp_path):
    """`serve(answer)` starts a server and gives the API as the collector asks it."""
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    with ExitStack() as ending:

        def start(answer):
            server = ending.enter_context(server_of(answer))
            monkeypatch.setattr(api, "login", lambda _: login.Login(server.url, token="secret"))
            scope, answers = Scope(organization="o"), ResponseStore(tmp_path / "kept")
            context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", scope, answers=answers)
            return server, ending.enter_context(api.open_connection("default", "production", context))

        yield start


def pod(name, **metadata):
    return {
        "metadata": {"name": name, "namespace": "prod", **metadata},
        "spec": {},
        "status": {"phase": "Running", "podIP": "10.0.0.1"},
    }


def page(*names, more=""):
    listed = [pod(name) for name in names]
    return 200, {"apiVersion": "v1", "kind": "PodList", "metadata": {"continue": more}, "items": listed}


def kubeconfig(tmp_path, monkeypatch, user, **cluster):
    at = {"server": "https://cluster.invalid", **cluster}
    monkeypatch.setenv("KUBECONFIG", str(with_context(tmp_path / "kubeconfig", "x", user, at)))
