"""The page never accepts a timestamp that the command line rejects. `cryptography` replaces WebCrypto here."""

from __future__ import annotations

import os
import subprocess

import pytest
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding

from auditor.browser.timestamps import PageTimestamps
from auditor.browser.webcrypto import WebCrypto
from auditor.errors import BundleError
from auditor.runs.bundle import timestamp
from auditor.runs.bundle.archive import InvalidBundle, NotCheckedHere
from tests import real
from tests.browser import stamps
from tests.bundle.test_stamping import folder  # noqa: F401 - a fixture

MASKS = (0x01, 0x02, 0x04, 0x08, 0x10, 0x20, 0x40, 0x80) if os.environ.get("AUDITOR_ALL_MANIPULATIONS") else (0x01,)


class NativeCrypto(WebCrypto):
    def is_signature(self, key, signature, data, hash_name="sha256"):
        algorithm = getattr(hashes, hash_name.upper())()
        scheme = (padding.PKCS1v15(), algorithm) if key.kind == "rsa" else (ec.ECDSA(algorithm),)
        try:
            serialization.load_der_public_key(key.der).verify(signature, data, *scheme)
        except InvalidSignature:
            return False
        return True


def outcome(stamp, root, timestamps=timestamp.NATIVE):
    try:
        return timestamp.verify_timestamp(stamp, b"data", root, timestamps)
    except InvalidBundle:
        return "wrong"
    except NotCheckedHere:
        return "not checked"
    except BundleError:
        return "error"


@pytest.fixture(scope="module")
def from_openssl(folder):  # noqa: F811
    """Return a timestamp that `openssl ts` created, and its root certificate."""
    (folder / "data").write_bytes(b"data")
    for arguments in ("-query -data data -cert -out query", "-reply -config settings -queryfile query -chain root.crt -out stamp"):
        subprocess.run([real.tool("openssl"), "ts", *arguments.split()], cwd=folder, check=True, capture_output=True)
    return (folder / "stamp").read_bytes(), (folder / "root.crt").read_bytes()


def test_timestamp_of_openssl_is_accepted(from_openssl):
    assert outcome(*from_openssl, PageTimestamps(NativeCrypto())) == outcome(*from_openssl)
    assert outcome(*from_openssl)[1] == "CN=Example"


@pytest.mark.parametrize("name", stamps.AUTHORITIES)
def test_only_good_authorities_are_accepted(name):
    arguments, state = stamps.AUTHORITIES[name]
    authority = stamps.Authority(**arguments)
    stamp, root = authority.stamp(b"data"), authority.pem()
    expected = outcome(stamp, root)
    assert (expected == "wrong") == (state != "proven")
    assert outcome(stamp, root, PageTimestamps(NativeCrypto())) == (state if state == "not checked" else expected)


@pytest.mark.parametrize("has_root", [True, False])
def test_changed_bit_gives_the_same_outcome_or_none(from_openssl, has_root):
    stamp, root = from_openssl[0], from_openssl[1] if has_root else b""
    page, differences = PageTimestamps(NativeCrypto()), []
    for position in range(len(stamp)):
        for mask in MASKS:
            changed = stamp[:position] + bytes([stamp[position] ^ mask]) + stamp[position + 1 :]
            if (found := outcome(changed, root, page)) != "not checked" and found != outcome(changed, root):
                differences.append((position, mask, found, outcome(changed, root)))
    assert differences == []
