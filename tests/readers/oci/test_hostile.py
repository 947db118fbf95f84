"""Whoever can push to a registry can attach anything: each value of what is attached is replaced by something else."""

import base64
import contextlib
import copy
import json

import pytest

from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.oci import timestamps, trusted_root
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.facts import _verify, read_predicate
from auditor.readers.oci.models import Attachment, Manifest
from auditor.readers.oci.strict_json import InvalidContent, UnsupportedContent
from auditor.readers.oci.trust import Identity, TrustedSigners
from tests.readers.oci.authority import ISSUER
from tests.readers.oci.keyless import BEACON, REAL
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import BUNDLE, CYCLONEDX, SLSA, TRUST, Shelf, provenance, sbom

OTHERS = (None, 7, -1, 10**30, "x", "", [], {}, [None], {"x": []}, True)


def places(value, path=()):
    """The path of each value within."""
    yield path
    for key, item in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from places(item, (*path, key))


def changed(value, path, other):
    if not path:
        return other
    found = copy.deepcopy(value)
    inner = found
    for step in path[:-1]:
        inner = inner[step]
    inner[path[-1]] = other
    return found


@pytest.mark.parametrize("name", ["good", "timestamped"])
def test_no_bundle_is_unforeseen(name):
    """It holds only where what was replaced decides nothing."""
    bundle = json.loads((REAL / f"{name}.json").read_bytes())
    trusted = trusted_root.parse_trusted_root(
        (REAL / {"good": "trusted_root.json", "timestamped": "timestamped-root.json"}[name]).read_bytes()
    )
    subject = json.loads(base64.b64decode(bundle["dsseEnvelope"]["payload"]))["subject"][0]
    digest = f"sha256:{subject['digest']['sha256']}"
    whom = TrustedSigners(identities=[Identity("beacon", ISSUER, BEACON)], root=trusted)
    manifest = Manifest("", digest, "", {}, StoredResponse("", 200, b""))
    free = set()
    for path in places(bundle):
        for other in OTHERS:
            data = json.dumps(changed(bundle, path, other)).encode()
            verdict, _ = _verify(Attachment(digest, "bundle", manifest, 0, BUNDLE, data), [digest], whom)
            free |= {path[-1]} if verdict.is_valid else set()
    assert free <= {
        "mediaType",
        "kindVersion",
        "kind",
        "version",
        "keyid",
        "logIndex",
        "timestampVerificationData",
        "rfc3161Timestamps",
        "inclusionPromise",
        "integratedTime",
        "signedEntryTimestamp",
    }


def test_no_timestamp_is_unforeseen():
    """Cut anywhere, or with a byte changed; where it still holds, nothing that was signed is another."""
    bundle = json.loads((REAL / "timestamped.json").read_bytes())
    trusted = trusted_root.parse_trusted_root((REAL / "timestamped-root.json").read_bytes())
    [stamp] = bundle["verificationMaterial"]["timestampVerificationData"]["rfc3161Timestamps"]
    real = base64.b64decode(stamp["signedTimestamp"])
    signature = base64.b64decode(bundle["dsseEnvelope"]["signatures"][0]["sig"])
    moment = timestamps.verify_timestamp(real, signature, trusted)
    for place in range(len(real)):
        for data in (real[:place], real[:place] + bytes([real[place] ^ 0x81]) + real[place + 1 :]):
            with contextlib.suppress(InvalidContent, UnsupportedContent):
                assert timestamps.verify_timestamp(data, signature, trusted) == moment


@pytest.mark.parametrize(
    ("kind", "good"), [(CYCLONEDX, sbom("sha256:" + "a" * 64, components=1)), (SLSA, provenance())]
)
def test_no_predicate_is_unforeseen(kind, good):
    """Signed by a declared signer, and of any shape."""
    for path in places(good):
        for other in OTHERS:
            said = read_predicate(kind, changed(good, path, other), ["sha256:" + "a" * 64])
            assert all(isinstance(value, str) for value in (said.builder, said.source, said.invocation, said.described))


def test_no_manifest_is_unforeseen():
    """Neither the image's nor that of what is attached."""
    shelf = Shelf()
    index = shelf.index("v1", {"linux/amd64": shelf.image(text="amd")})
    shelf.sign(index)
    shelf.bundle(index)
    for digest, (media_type, data) in list(shelf.manifests.items()):
        value = json.loads(data)
        for path in places(value):
            for other in OTHERS:
                manifest = changed(value, path, other)
                if isinstance(manifest, dict):  # the client takes nothing else for one
                    shelf.manifests[digest] = media_type, json.dumps(manifest).encode()
                    with contextlib.suppress(RequestError):
                        assert "nobody foresaw" not in str(facts(find_image(shelf, index), TRUST))
        shelf.manifests[digest] = media_type, data
