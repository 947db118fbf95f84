"""The client key of a kubeconfig is used, but no file that a killed process could leave contains it."""

import base64
import json
import ssl
import tempfile

import pytest

from auditor.collectors.kubernetes.live import api, login
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore
from tests.collectors.kubernetes import certificates, serving
from tests.collectors.kubernetes.api_server import kubeconfig, page

pytest.importorskip("kubernetes")

VERSION = "client.authentication.k8s.io/v1"


class Pods(serving.Handler):
    def answer(self):
        self.say(page()[1])


def encode(text):
    return base64.b64encode(text.encode()).decode()


def inline(certificate, key):
    return {"client-certificate-data": encode(certificate), "client-key-data": encode(key)}


def combined(certificate, key):
    return inline(f"# Zoë\n{key}{certificate}", certificate + key)


def from_plugin(certificate, key):
    status = {"clientCertificateData": certificate, "clientKeyData": key}
    printed = json.dumps({"apiVersion": VERSION, "kind": "ExecCredential", "status": status})
    return {"exec": {"apiVersion": VERSION, "command": "printf", "args": ["%s", printed]}}


@pytest.fixture
def client(tmp_path):
    """Return the certificate and the key of a client."""
    (tmp_path / "client").mkdir()
    return [path.read_text() for path in certificates.made(tmp_path / "client", "client")[1]]


@pytest.fixture
def list_pods(client, tmp_path, monkeypatch):
    """Return a function that lists the Pods as a user, in a cluster that requires the certificate of `client`."""
    monkeypatch.setenv("no_proxy", "*")
    # In this process, the test also sees the temporary files of the Kubernetes client.
    monkeypatch.setattr(api, "login", login._read_credentials)
    authority, certificate = certificates.made(tmp_path, "127.0.0.1")
    with serving.started(Pods, certificate, clients=tmp_path / "client/authority.pem") as server:

        def request(user, **cluster):
            settings = {"server": server.url, "certificate-authority": str(authority)} | cluster
            kubeconfig(tmp_path, monkeypatch, user, **settings)
            answers = ResponseStore(tmp_path / "kept")
            context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="o"), answers=answers)
            with api.open_connection("default", "x", context) as connection:
                return [each.value["kind"] for each in connection.read_pages("/api/v1/pods")]

        yield request


@pytest.mark.parametrize("write_user", [inline, combined, from_plugin])
def test_no_temporary_file_contains_the_key(client, list_pods, write_user, tmp_path, monkeypatch):
    folder, load, seen = tmp_path / "temporary", ssl.SSLContext.load_cert_chain, []
    folder.mkdir()

    def read_files_and_load(*arguments, **options):
        seen.extend(path.read_text() for path in folder.rglob("*") if path.is_file())
        load(*arguments, **options)

    monkeypatch.setattr(tempfile, "tempdir", str(folder))
    monkeypatch.setattr(ssl.SSLContext, "load_cert_chain", read_files_and_load)
    assert list_pods(write_user(*client)) == ["PodList"]
    assert seen
    assert not [text for text in seen if "BEGIN PRIVATE KEY" in text]
    assert not list(folder.iterdir())


def test_an_invalid_key_or_authority_is_named(client, list_pods):
    with pytest.raises(RequestError, match="client certificate or its key is invalid"):
        list_pods(inline(client[0], "no key"))
    with pytest.raises(RequestError, match="certificate authority is invalid"):
        list_pods(inline(*client), **{"certificate-authority-data": encode("no certificate")})
