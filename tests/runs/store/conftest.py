"""Places for stores: a folder, and a bucket of a real server that speaks S3, each empty for each test."""

import os
import secrets
import shutil
import socket
import subprocess
import time
import urllib.request

import pytest

from auditor import evidence
from auditor.evidence.chunks import hash_pieces
from auditor.reports import json as report_format
from auditor.runs.store import NewRun
from tests import auditing, real
from tests.cli.conftest import auditor as auditor

CREDENTIALS = {"AWS_ACCESS_KEY_ID": "test-access", "AWS_SECRET_ACCESS_KEY": "test-secret"}
UNREACHABLE = "none:"
"""Invalid URL of the metadata service of cloud machines, so that no test can connect to it."""


@pytest.fixture(autouse=True)
def _isolated_environment(monkeypatch, tmp_path):
    """Remove the credentials of this machine from the environment."""
    for name in list(os.environ):
        if name.startswith(("AWS_", "AZURE_", "GOOGLE_")):
            monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv("AWS_METADATA_ENDPOINT", UNREACHABLE)
    for name, value in CREDENTIALS.items():
        monkeypatch.setenv(name, value)


@pytest.fixture(scope="session")
def s3(tmp_path_factory):
    """Start MinIO with a bucket `runs`, and return its URL."""
    pytest.importorskip("obstore", reason="the extra `store` is not installed")
    program = real.tool("minio")
    folder = tmp_path_factory.mktemp("minio")
    (folder / "data/runs").mkdir(parents=True)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(folder),
        "MINIO_ROOT_USER": CREDENTIALS["AWS_ACCESS_KEY_ID"],
        "MINIO_ROOT_PASSWORD": CREDENTIALS["AWS_SECRET_ACCESS_KEY"],
        "MINIO_UPDATE": "off",
        "MINIO_BROWSER": "off",
    }
    command = [program, "server", "--quiet", "--address", f"127.0.0.1:{port}", folder / "data"]
    with (
        (folder / "log").open("wb") as log,
        subprocess.Popen(command, env=environment, stdout=log, stderr=log) as server,
    ):
        try:
            address = f"http://127.0.0.1:{port}"
            _wait_for_server(f"{address}/minio/health/ready", server)
            yield address
        finally:
            server.kill()
    shutil.rmtree(folder, ignore_errors=True)


def _wait_for_server(address, server):
    for _ in range(600):
        assert server.poll() is None, "MinIO ended"
        try:
            with urllib.request.urlopen(address, timeout=1):
                return
        except OSError:
            time.sleep(0.1)
    pytest.fail("MinIO did not start in a minute")


@pytest.fixture(params=["folder", "s3"])
def place(request, tmp_path, monkeypatch):
    """Return an empty location for a store."""
    if request.param == "folder":
        return str(tmp_path / "store")
    monkeypatch.setenv("AWS_ENDPOINT_URL", request.getfixturevalue("s3"))
    return f"s3://runs/{secrets.token_hex(4)}"


@pytest.fixture(scope="session")
def demo():
    """Return the evidence and the report of the example organization."""
    result = auditing.demo()
    return result, auditing.judge(result)


@pytest.fixture
def new(demo):
    """Return a function that creates a run of the example organization."""
    hashes = {
        "evidence_sha256": hash_pieces(evidence.pieces(demo[0])),
        "report_sha256": hash_pieces(text.encode() for text in report_format.pieces(demo[1])),
    }

    def make_run(**fields):
        defaults = {"evidence": demo[0], "report": demo[1], "policies": {"a.rego": "package a"}} | hashes
        return NewRun(**(defaults | fields))

    return make_run
