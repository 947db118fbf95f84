"""Credentials for GitHub."""

import logging
from concurrent.futures import ThreadPoolExecutor

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import read_credentials
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore

VARIABLES = ("GITHUB_TOKEN", "GH_TOKEN", "GITHUB_APP_ID", "GITHUB_APP_PRIVATE_KEY")


@pytest.fixture(scope="module")
def pem():
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
    ).decode()


@pytest.fixture
def given(monkeypatch):
    """Set these environment variables, and unset all others."""

    def give(**values):
        for name in VARIABLES:
            monkeypatch.delenv(name, raising=False)
        for name, value in values.items():
            monkeypatch.setenv(name, value)

    return give


def test_a_token_of_the_environment(given):
    """GITHUB_TOKEN has priority over GH_TOKEN. Blanks around it are removed."""
    given(GITHUB_TOKEN=" one\n", GH_TOKEN="two")
    assert read_credentials("my-org").token == "one"
    given(GITHUB_TOKEN="", GH_TOKEN="two")
    assert read_credentials("my-org").token == "two"
    given()
    assert read_credentials("my-org").audience == ""


def test_the_key_of_an_app(given, pem, tmp_path):
    """The variable contains the key, the key on one line, or the path of a file."""
    (tmp_path / "app.pem").write_text(pem)
    for value in (pem, pem.replace("\n", "\\n"), str(tmp_path / "app.pem")):
        given(GITHUB_APP_ID="7003", GITHUB_APP_PRIVATE_KEY=value, GITHUB_TOKEN="other")
        assert read_credentials("my-org").key.strip() == pem.strip()


@pytest.mark.parametrize(
    "values",
    [
        {"GITHUB_TOKEN": "sec ret"},
        {"GITHUB_TOKEN": "sec\nret"},
        {"GITHUB_TOKEN": "secrét"},
        {"GITHUB_APP_ID": "7003"},
        {"GITHUB_APP_PRIVATE_KEY": "secret"},
        {"GITHUB_APP_ID": "7003", "GITHUB_APP_PRIVATE_KEY": "sec-ret"},
    ],
)
def test_what_cannot_be_used_is_refused_without_being_repeated(given, values):
    """An incomplete App and invalid characters are errors whose messages do not contain the values."""
    given(**values)
    with pytest.raises(UsageError) as caught:
        read_credentials("my-org")
    assert not any(secret in str(caught.value) + caught.value.hint for secret in ("sec", "ret "))


def context(tmp_path):
    return CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(), answers=ResponseStore(tmp_path / "answers"))


def test_an_app_asks_with_one_token(github, given, pem, tmp_path, caplog):
    """All threads share one token of the installation. Recorded responses are reused, although the next run has another
    token."""
    given(GITHUB_APP_ID="7003", GITHUB_APP_PRIVATE_KEY=pem)
    caplog.set_level(logging.DEBUG, logger="auditor")
    client = Api(github.url, read_credentials("my-org"), context(tmp_path))
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(client.get, [f"/repos/my-org/{name}" for name in ("pay", "shop")] * 8))
    made = [entry for entry in github.log if entry.method == "POST"]
    assert len(made) == 1
    assert ResponseStore(tmp_path / "answers").find("GET /repos/my-org/pay", client.client.audience)


def test_an_app_that_is_not_installed_there(github, given, pem, tmp_path):
    """This is a gap for one owner, because the App may be installed for others."""
    github.order("/users/*/installation", status=404, message="Not Found")  # the fake has none
    given(GITHUB_APP_ID="7003", GITHUB_APP_PRIVATE_KEY=pem)
    with pytest.raises(RequestError, match="the GitHub App 7003 is not installed for"):
        Api(github.url, read_credentials("no-org"), context(tmp_path)).get("/repos/no-org/x")


def test_an_app_that_is_not_accepted(github, given, pem, tmp_path):
    """A wrong ID or an invalid key ends the run."""
    for number, key, said in (
        ("1", pem, "rejected the credentials of the GitHub App 1"),
        ("7003", "-----BEGIN RSA PRIVATE KEY-----\nsecret", "not a valid private key"),
    ):
        given(GITHUB_APP_ID=number, GITHUB_APP_PRIVATE_KEY=key)
        with pytest.raises(UsageError, match=said) as caught:
            Api(github.url, read_credentials("my-org"), context(tmp_path)).get("/repos/my-org/pay")
        assert "secret" not in str(caught.value)
