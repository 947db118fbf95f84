"""A timestamp with MD5 or SHA-1 proves no time, in the terminal and in the page."""

import subprocess
from types import SimpleNamespace as Answer

import pytest

from auditor.browser.timestamps import PageTimestamps
from auditor.errors import BundleError
from auditor.readers.http import transport
from auditor.readers.text.times import now
from auditor.runs.bundle import provenance, timestamp, verifying
from auditor.runs.store import Store, record_path
from auditor.runs.store.timestamps import timestamp_path
from tests import real
from tests.browser.native_crypto import NativeCrypto
from tests.runs.bundle import making
from tests.runs.bundle.stamping import SETTINGS
from tests.runs.store.dated import add_run, describe


class Authority:
    """An authority with RSA keys, because OpenSSL has no ECDSA with MD5. Its root has signed itself with SHA-1."""

    def __init__(self, folder):
        self._folder = folder
        (folder / "serial").write_text("01\n")
        (folder / "settings").write_text(SETTINGS.format(folder))
        request = "req -newkey rsa:2048 -nodes -config settings"
        self._run(f"{request} -x509 -sha1 -extensions root -keyout root.key -out root.crt")
        self._run(f"{request} -subj /CN=Example -keyout authority.key -out request")
        self.root = (folder / "root.crt").read_bytes()

    def _run(self, arguments, data=b""):
        command = [real.tool("openssl"), *arguments.split()]
        return subprocess.run(command, cwd=self._folder, input=data, check=True, capture_output=True).stdout

    def reply(self, query, signature="sha256", certificate="-sha256"):
        issuer = "-CA root.crt -CAkey root.key -extfile settings -extensions authority"
        self._run(f"x509 -req -in request {issuer} {certificate} -out authority.crt")
        (self._folder / "query").write_bytes(query)
        return self._run(f"ts -reply -config settings -queryfile query -chain root.crt -{signature}")

    def stamp(self, data, **algorithms):
        return self.reply(self._run("ts -query -cert", data), **algorithms)


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.mark.parametrize(
    "algorithms",
    [
        {"signature": "sha1"},
        {"signature": "md5"},
        {"certificate": "-sha1"},
        {"certificate": "-md5"},
        {"certificate": "-sha1 -sigopt rsa_padding_mode:pss"},
    ],
)
def test_a_weak_signature_or_certificate_is_rejected(authority, algorithms):
    stamp = authority.stamp(b"data", **algorithms)
    for timestamps in (timestamp.NATIVE, PageTimestamps(NativeCrypto())):
        with pytest.raises(timestamp.WeakTimestamp):
            timestamp.verify_timestamp(stamp, b"data", authority.root, timestamps)


@pytest.mark.parametrize(
    "algorithms", [{"signature": "sha512"}, {"certificate": "-sha256 -sigopt rsa_padding_mode:pss"}]
)
def test_strong_algorithms_are_accepted_whatever_the_root_has_signed_itself_with(authority, algorithms):
    stamp = authority.stamp(b"data", **algorithms)
    assert timestamp.verify_timestamp(stamp, b"data", authority.root)[1] == "CN=Example"


def test_a_weak_response_is_not_used(authority, monkeypatch):
    monkeypatch.setattr(transport, "post", lambda _, query, __: Answer(status=200, body=authority.reply(query, "sha1")))
    with pytest.raises(BundleError, match="proves no time"):
        timestamp.request_timestamp(b"data", "http://127.0.0.1/")


def test_a_bundle_with_a_weak_timestamp_is_invalid_only_if_its_time_is_required(authority, tmp_path):
    files, path = making.read_zip(making.make_bundle()), tmp_path / "evidence.zip"
    stamp = authority.stamp(files["signature.json"], signature="sha1")
    path.write_bytes(making.write_zip({**files, "timestamp.tsr": stamp}, anew=False))
    for root, state in ((b"", "not proven"), (authority.root, "wrong")):
        checks = {
            check.what: check for check in verifying.verify(path, verifying.TrustAnchors(authorities=root)).checks
        }
        assert (checks["time"].state, "proves no time" in checks["time"].said) == (state, True)


def test_a_stored_weak_timestamp_counts_as_none(authority, tmp_path):
    store = Store(str(tmp_path / "runs"))
    run = add_run(store, now())
    store.objects.create(timestamp_path(1), authority.stamp(store.objects.read(record_path(1)), signature="sha1"))
    check = provenance.check(store, [run], authority.root)
    assert (check.state, check.details[0]) == ("not proven", "no independent timestamp: run 1")
    assert describe(store, run).timestamp == ""
