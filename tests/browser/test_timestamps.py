"""The page never accepts a timestamp that the command line rejects. `cryptography` replaces WebCrypto here."""

import os
import ssl
import subprocess

import pytest
from asn1crypto import tsp

from auditor.browser.timestamps import PageTimestamps
from auditor.errors import BundleError
from auditor.runs.bundle import timestamp
from auditor.runs.bundle.archive import InvalidBundle, NotCheckedHere
from tests import real
from tests.browser import stamps
from tests.browser.native_crypto import NativeCrypto
from tests.runs.bundle.stamping import folder  # noqa: F401 - a fixture

STEP = 1 if os.environ.get("AUDITOR_ALL_MANIPULATIONS") else 11
"""Distance between the bytes that are changed."""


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
    for arguments in ("-query -data data -cert -out query", "-reply -config settings -queryfile query -out stamp"):
        subprocess.run([real.tool("openssl"), "ts", *arguments.split()], cwd=folder, check=True, capture_output=True)
    return (folder / "stamp").read_bytes(), (folder / "root.crt").read_bytes()


def test_timestamp_of_openssl_is_accepted(from_openssl):
    assert outcome(*from_openssl, PageTimestamps(NativeCrypto())) == outcome(*from_openssl)
    assert outcome(*from_openssl)[1] == "CN=Example"


def test_certificates_in_any_order_are_accepted():
    """DER requires a sorted set, but some authorities use the order of the chain."""
    authority = stamps.Authority()
    stamp = authority.stamp(b"data")
    first, second = (
        value.dump() for value in tsp.TimeStampResp.load(stamp)["time_stamp_token"]["content"]["certificates"]
    )
    swapped = stamp.replace(first + second, second + first)
    assert swapped != stamp
    for timestamps in (timestamp.NATIVE, PageTimestamps(NativeCrypto())):
        assert outcome(swapped, authority.pem(), timestamps) == ("2026-11-26T15:00:00Z", "CN=leaf,O=Example\\, Inc.")
        assert outcome(swapped, authority.pem("middle"), timestamps) == "wrong"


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
    for position in range(0, len(stamp), STEP):
        for mask in {1, 1 << position % 8}:
            changed = stamp[:position] + bytes([stamp[position] ^ mask]) + stamp[position + 1 :]
            if (found := outcome(changed, root, page)) != "not checked" and found != outcome(changed, root):
                differences.append((position, mask, found, outcome(changed, root)))
    assert not differences, str(differences)


@pytest.mark.parametrize("part", ["timestamp", "root file"])
def test_changed_root_certificate_gives_the_same_outcome_or_none(part):
    """No signature protects the root certificate, so only the parsers can reject a change."""
    authority = stamps.Authority(includes=("leaf", "middle", "root"))
    stamp, root = authority.stamp(b"data"), authority.pem()
    der, page, compared = ssl.PEM_cert_to_DER_cert(root.decode()), PageTimestamps(NativeCrypto()), 0
    for position in range(0, len(der), STEP):
        changed = der[:position] + bytes([der[position] ^ 1]) + der[position + 1 :]
        pem = ssl.DER_cert_to_PEM_cert(changed).encode()
        files = (stamp.replace(der, changed), root) if part == "timestamp" else (stamp, pem)
        if (found := outcome(*files, page)) != "not checked":
            assert found == outcome(*files), position
            compared += 1
    assert compared
