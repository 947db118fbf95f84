"""Log in to the API server with the permissions of `auditor`."""

import shutil

import pytest

from auditor.readers.http import client
from tests import answering
from tests.cluster import recording


@pytest.fixture
def folder(tmp_path):
    """The base without its recorded answers: the cluster itself is asked."""
    return shutil.copytree(recording.BASE, tmp_path / "tree", ignore=shutil.ignore_patterns(answering.NAME))


@pytest.fixture
def log_in(cluster, monkeypatch):
    """`log_in(user)`: the kubeconfig of the environment is theirs."""
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    return lambda user: monkeypatch.setenv("KUBECONFIG", str(cluster.kubeconfig(user)))


RBAC = "rbac.authorization.k8s.io"
