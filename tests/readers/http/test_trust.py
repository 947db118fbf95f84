"""Certificates of a company's own authority, with a server on this machine."""

import ssl

import pytest
import requests
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from auditor.collectors.github.credentials.auth import Credentials
from auditor.collectors.github.credentials.installation import installation_token
from auditor.readers.github_servers import trust_server
from auditor.readers.http import transport, trust
from auditor.readers.http.authentication import ANONYMOUS
from auditor.readers.http.client import Client, Server
from auditor.readers.http.errors import CertificateError, RequestError
from tests.collectors.kubernetes import certificates, serving


class Installation(serving.Handler):
    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.say({"id": 1, "token": "installed", "expires_at": "2999-01-01T00:00:00Z"})


@pytest.fixture
def server(tmp_path, monkeypatch):
    for name in trust.VARIABLES:
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setattr(transport, "_thread_local", type(transport._thread_local)())
    authority, certificate = certificates.made(tmp_path, "127.0.0.1")
    with serving.started(Installation, certificate) as started:
        started.authority = str(authority)
        yield started


def get(url, **tls):
    return transport.HttpTransport(url, ANONYMOUS, transport.TlsSettings(**tls)).send("GET", "/", {})


def log_in(url):
    form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    key = rsa.generate_private_key(65537, 2048).private_bytes(*form).decode()
    with trust_server(url):
        return installation_token(url, Credentials(app="1", key=key, owner="my-org"))


@pytest.mark.parametrize("send", [get, transport.download, lambda url: transport.post(url, b"", "a/b"), log_in])
def test_each_client_trusts_ssl_cert_file(server, monkeypatch, send):
    with pytest.raises(CertificateError, match=r"127\.0\.0\.1 is not trusted"):
        send(server.url)
    monkeypatch.setenv("SSL_CERT_FILE", server.authority)
    vars(transport._thread_local).clear()
    assert send(server.url)


@pytest.mark.parametrize("source", [*trust.VARIABLES, "certifi", "system"])
def test_each_source_of_authorities_counts(server, monkeypatch, source):
    if source == "certifi":
        monkeypatch.setattr(requests.utils, "DEFAULT_CA_BUNDLE_PATH", server.authority)
    elif source == "system":
        monkeypatch.setattr(
            ssl.SSLContext, "set_default_verify_paths", lambda context: context.load_verify_locations(server.authority)
        )
    else:
        monkeypatch.setenv(source, server.authority)
    assert get(server.url).status == 200


def test_configured_authority_excludes_all_others(server, monkeypatch, tmp_path):
    monkeypatch.setenv("SSL_CERT_FILE", server.authority)
    (tmp_path / "other").mkdir()
    with pytest.raises(CertificateError, match="not trusted") as caught:
        get(server.url, authority=certificates.made(tmp_path / "other", "127.0.0.1")[0].read_text())
    assert "SSL_CERT_FILE" not in caught.value.hint


def test_authority_of_a_cluster_needs_no_key_identifiers(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    (tmp_path / "other").mkdir()
    authority, certificate = certificates.made(tmp_path, "127.0.0.1", identifiers=False)
    other, _ = certificates.made(tmp_path / "other", "127.0.0.1", identifiers=False)
    with serving.started(Installation, certificate) as server:
        assert get(server.url, authority=authority.read_text()).status == 200
        with pytest.raises(CertificateError):
            get(server.url, authority=other.read_text())
        with pytest.raises(CertificateError):
            get(server.url, authority=authority.read_text(), name="api.example.com")


def test_certificate_for_another_name_is_rejected(server, monkeypatch):
    monkeypatch.setenv("SSL_CERT_FILE", server.authority)
    with pytest.raises(CertificateError, match="another name"):
        get(server.url, name="git.example.com")


def test_hint_names_a_variable_without_a_file(server, monkeypatch, tmp_path):
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(tmp_path / "missing.pem"))
    with pytest.raises(CertificateError) as caught:
        get(server.url)
    assert caught.value.hint.startswith("REQUESTS_CA_BUNDLE does not name a readable PEM file.")


@pytest.mark.parametrize(("is_secret", "name"), [(False, "127.0.0.1"), (True, "the webhook")])
def test_untrusted_server_gets_one_connection(server, is_secret, name):
    connections, accept = [], server.get_request
    server.get_request = lambda: connections.append(1) or accept()
    settings = Server(server.url, "the webhook", "url", has_secret_url=is_secret)
    client = Client(settings, ANONYMOUS, None, lambda: transport.HttpTransport(server.url, ANONYMOUS))
    for path in ("/a", "/b"):
        with pytest.raises(RequestError) as caught:
            client.send("GET", path)
        assert caught.value.reason == f"The certificate of {name} is not trusted: no trusted authority issued it."
        assert caught.value.is_unreachable
    assert len(connections) == 1
