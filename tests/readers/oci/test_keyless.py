"""Signatures without a key of one's own: the certificate, the log and the identity all have to hold."""

import base64
import copy
import functools
import hashlib
import json
from datetime import timedelta

import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID

from auditor.readers.http.response_store import StoredResponse
from auditor.readers.oci import transparency_log, trusted_root
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.models import Attachment, ImageWithAttachments, Manifest
from auditor.readers.oci.strict_json import InvalidContent, UnsupportedContent
from auditor.readers.oci.trust import Identity, TrustedSigners
from tests.readers.oci.authority import DER, INFO, ISSUER, PEM, RUN, WORKFLOW, Authority, T, attest, sign
from tests.readers.oci.keyless import BEACON, REAL
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import BUNDLE, RELEASE, SIMPLE_SIGNING, TRUST, Shelf, encoded, signature


@pytest.mark.parametrize(
    ("bundle", "trusted", "holds", "fault"),
    [
        ("good", "trusted_root", True, ""),
        ("entry-of-another", "trusted_root", False, "its log entry belongs to another signature"),
        ("good", "timestamped-root", None, "its transparency log is not in the trusted root"),
        ("timestamped", "timestamped-root", True, ""),
    ],
)
def test_what_sigstore_wrote_is_judged_as_its_clients_do(bundle, trusted, holds, fault):
    """With certificate, its log, the entry, its place in the log and the log's own signature, as they are in public."""
    judgement = judged((REAL / f"{bundle}.json").read_bytes(), (REAL / f"{trusted}.json").read_bytes())
    assert (judgement.verified, judgement.fault) == (holds, fault)
    if holds:
        assert (judgement.signer, judgement.identity) == ("beacon", BEACON)
        assert judgement.logged_at == {"good": "2024-12-16T18:42:56Z", "timestamped": "2026-05-13T19:23:33Z"}[bundle]


def judged(bundle, trusted):
    """The fact of a bundle, attached to what it is about."""
    subject = json.loads(base64.b64decode(json.loads(bundle)["dsseEnvelope"]["payload"]))["subject"][0]
    digest = f"sha256:{subject['digest']['sha256']}"
    manifest = Manifest("", digest, "", {}, StoredResponse("", 200, b""))
    found = ImageWithAttachments(manifest, [], [Attachment(digest, "bundle", manifest, 0, BUNDLE, bundle)])
    [fact] = facts(
        found,
        TrustedSigners(identities=[Identity("beacon", ISSUER, BEACON)], root=trusted_root.parse_trusted_root(trusted)),
    )[0].values()
    return fact


def test_each_log_has_to_hold_what_it_is_said_to():
    """The place of an entry in its log, the state that the log signed, and the log that saw the certificate."""
    bundle, trusted = (
        json.loads((REAL / "good.json").read_bytes()),
        json.loads((REAL / "trusted_root.json").read_bytes()),
    )
    proof = bundle["verificationMaterial"]["tlogEntries"][0]["inclusionProof"]
    for key, value, fault in [
        ("hashes", proof["hashes"][::-1], "its log entry is not included in the log"),
        ("logIndex", str(int(proof["logIndex"]) ^ 1), "its log entry is not included in the log"),
        ("treeSize", "1", "its log entry is not included in the log"),
        (
            "checkpoint",
            {"envelope": proof["checkpoint"]["envelope"].replace("rekor", "other")},
            "the checkpoint of the log is not signed by the log",
        ),
    ]:
        changed = copy.deepcopy(bundle)
        changed["verificationMaterial"]["tlogEntries"][0]["inclusionProof"][key] = value
        judgement = judged(json.dumps(changed).encode(), json.dumps(trusted).encode())
        assert (judgement.verified, judgement.fault) == (False, fault)
    for log in trusted["ctlogs"]:
        log["publicKey"]["rawBytes"] = trusted["tlogs"][0]["publicKey"]["rawBytes"]
    judgement = judged(json.dumps(bundle).encode(), json.dumps(trusted).encode())
    assert (judgement.verified, judgement.fault) == (False, "its certificate is in no log of the trusted root")


@pytest.mark.parametrize("is_first", [True, False])
@pytest.mark.parametrize("field", ["logId", "canonicalizedBody"])
def test_the_entry_of_an_unknown_second_log_is_skipped(is_first, field):
    """So is one of an unknown type. An invalid entry is not, and one entry must be verified."""
    bundle, trusted = (json.loads((REAL / f"{name}.json").read_bytes()) for name in ("good", "trusted_root"))
    entries = bundle["verificationMaterial"]["tlogEntries"]
    other = copy.deepcopy(entries[0]) | {"logId": {"keyId": base64.b64encode(bytes(32)).decode()}}
    if field == "canonicalizedBody":
        other["canonicalizedBody"] = base64.b64encode(b'{"kind":"new","apiVersion":"1"}').decode()
    entries.insert(0 if is_first else 1, other)
    judgement = judged(json.dumps(bundle).encode(), json.dumps(trusted).encode())
    assert (judgement.verified, judgement.logged_at) == (True, "2024-12-16T18:42:56Z")
    entries.remove(other)
    invalid = entries[0] | {"integratedTime": "1734374577"}
    entries.insert(0 if is_first else 1, invalid)
    judgement = judged(json.dumps(bundle).encode(), json.dumps(trusted).encode())
    assert (judgement.verified, judgement.fault) == (False, "its log entry is not signed by the log")
    bundle["verificationMaterial"]["tlogEntries"] = [other]
    judgement = judged(json.dumps(bundle).encode(), json.dumps(trusted).encode())
    assert (judgement.verified, judgement.fault) == (None, "its transparency log is not in the trusted root")


@pytest.mark.parametrize(
    ("path", "fault"),
    [
        (["messageSignature"], "it contains both `messageSignature` and `dsseEnvelope`"),
        (["verificationMaterial", "publicKey"], "it contains both `publicKey` and `certificate`"),
    ],
)
def test_a_bundle_with_two_alternatives_is_rejected(path, fault):
    """Another client could verify the other one."""
    bundle = json.loads((REAL / "good.json").read_bytes())
    functools.reduce(dict.__getitem__, path[:-1], bundle)[path[-1]] = {}
    judgement = judged(json.dumps(bundle).encode(), (REAL / "trusted_root.json").read_bytes())
    assert (judgement.verified, judgement.fault) == (False, fault)


def logged(signed, algorithm, hashed):
    """Return an entry of Rekor 2 that is the only one in its log."""
    verifier = {"publicKey": {"rawBytes": base64.b64encode(signed.signer).decode()}}
    spec = {
        "data": {"algorithm": algorithm, "digest": base64.b64encode(hashed).decode()},
        "signature": {"content": base64.b64encode(signed.signature).decode(), "verifier": verifier},
    }
    body = encoded({"apiVersion": "0.0.2", "kind": "hashedrekord", "spec": {"hashedRekordV002": spec}})
    root_hash = base64.b64encode(hashlib.sha256(b"\0" + body).digest()).decode()
    note = f"log.example.com\n1\n{root_hash}\n"
    made = TOY.log_id[:4] + base64.b64decode(signature(TOY.log, note.encode()))
    checkpoint = {"envelope": f"{note}\n— log.example.com {base64.b64encode(made).decode()}\n"}
    proof = {"treeSize": "1", "rootHash": root_hash, "checkpoint": checkpoint}
    return transparency_log.LogEntry(body, 0, 0, TOY.log_id, b"", proof)


@pytest.mark.parametrize(
    ("curve", "algorithm", "name"),
    [
        (ec.SECP256R1(), "SHA2_256", "sha256"),
        (ec.SECP384R1(), "SHA2_384", "sha384"),
        (ec.SECP521R1(), "SHA2_512", "sha512"),
    ],
)
def test_entries_of_rekor_2_have_the_hash_of_the_key(curve, algorithm, name):
    """Also in version 1, where the entry names it."""
    key = ec.derive_private_key(7, curve)
    der = key.public_key().public_bytes(DER, INFO)
    signed = transparency_log.SignedData(b"data", b"data", b"signature", der)
    root = TOY.trust().root
    assert (
        transparency_log.verify_entry(logged(signed, algorithm, hashlib.new(name, b"data").digest()), signed, root)
        is None
    )
    with pytest.raises(InvalidContent, match="belongs to another signature"):
        transparency_log.verify_entry(logged(signed, algorithm, hashlib.new(name, b"x").digest()), signed, root)
    with pytest.raises(UnsupportedContent, match="unsupported hash algorithm"):
        transparency_log.verify_entry(logged(signed, "SHA3_256", b""), signed, root)
    pem = key.public_key().public_bytes(PEM, INFO)
    payload = b"data"
    entry = TOY.entry(payload, base64.b64encode(b"signature").decode(), pem, hashed=name)
    [parsed] = transparency_log.parse_annotated_entry(json.dumps(entry))
    assert transparency_log.verify_entry(parsed, signed, root) is not None


def test_a_log_without_a_time_needs_a_timestamp():
    """Of this signature, and by an authority that the trusted root names."""
    bundle, trusted = (json.loads((REAL / f"timestamped{suffix}.json").read_bytes()) for suffix in ("", "-root"))
    material = bundle["verificationMaterial"]
    [stamp] = material["timestampVerificationData"]["rfc3161Timestamps"]
    real = base64.b64decode(stamp["signedTimestamp"])
    signature = base64.b64decode(bundle["dsseEnvelope"]["signatures"][0]["sig"])
    imprint = hashlib.sha256(signature).digest()
    assert imprint in real
    for stamps, root_, holds, fault in [
        ([], trusted, False, "it has neither a log entry with a time nor a timestamp"),
        ([real.replace(imprint, bytes(32))], trusted, False, "its timestamp belongs to another signature"),
        (
            [real[:-1] + bytes([real[-1] ^ 1])],
            trusted,
            None,
            "its timestamp was not created by an authority in the trusted root",
        ),
        ([real[:100]], trusted, False, "its timestamp is invalid"),
        ([b"\x30\x84"], trusted, False, "its timestamp is invalid"),
        (
            [real],
            trusted | {"timestampAuthorities": []},
            None,
            "its timestamp was not created by an authority in the trusted root",
        ),
    ]:
        listed = [{"signedTimestamp": base64.b64encode(stamp).decode()} for stamp in stamps]
        material["timestampVerificationData"]["rfc3161Timestamps"] = listed
        judgement = judged(json.dumps(bundle).encode(), json.dumps(root_).encode())
        assert (judgement.verified, judgement.fault) == (holds, fault)


TOY, FOREIGN = Authority(), Authority("another")
LATE = T + timedelta(hours=2)
CASES = {
    "keyless_ok": ({}, ""),
    "keyless_cert_expired_at_signing": ({"when": LATE}, "its certificate was not valid at the time of signing"),
    "keyless_signed_before_cert": (
        {"when": T - timedelta(minutes=1)},
        "its certificate was not valid at the time of signing",
    ),
    "keyless_no_tlog": ({"when": None}, "it is in no transparency log, so the time of signing is unknown"),
    "tlog_set_forged": ({"log": FOREIGN.log}, "its log entry is not signed by the log"),
    "tlog_of_other_signature": ({"logged": b"another"}, "its log entry belongs to another signature"),
    "keyless_wrong_san": ({"identity": WORKFLOW.replace("my-org", "evil")}, "who is not a trusted signer"),
    "keyless_wrong_issuer": ({"issuer": "https://evil.example"}, "who is not a trusted signer"),
    "keyless_branch_not_tag": ({"identity": WORKFLOW.replace("tags/v1", "heads/dev")}, "who is not a trusted signer"),
    "keyless_other_ca_chain_annotation": (
        {"by": FOREIGN},
        "its certificate was not issued by an authority in the trusted root",
    ),
    "keyless_eku_wrong": (
        {"usage": ExtendedKeyUsageOID.EMAIL_PROTECTION},
        "its certificate is not for code signing",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_keyless_signatures(case):
    """Each link of the chain decides."""
    how, fault = CASES[case]
    shelf = Shelf()
    digest = shelf.image("v1")
    sign(shelf, digest, TOY, **how)
    got, gaps = facts(find_image(shelf, digest), TOY.trust())
    [fact] = got.values()
    assert gaps == []
    assert fact.verified is not bool(fault)
    assert fact.fault.endswith(fault)
    assert (fact.signer, fact.logged_at) == ("release", "2026-11-01T12:02:00Z") or fault
    assert fact.run == ("" if fault else RUN)


def stamped_root(*stampers, logs=False):
    """A trusted root with authorities for timestamps; without `logs` as that of GitHub's private repositories."""
    document = TOY.document() | {"timestampAuthorities": [stamper.stamps() for stamper in stampers]}
    return trusted_root.parse_trusted_root(json.dumps(document if logs else document | {"tlogs": []}).encode())


UNNAMED = "its timestamp was not created by an authority in the trusted root"


@pytest.mark.parametrize(
    ("stamp", "trusted", "holds", "fault"),
    [
        (TOY.stamp, {}, True, ""),
        (lambda data: TOY.stamp(data, LATE), {}, False, "its certificate was not valid at the time of signing"),
        (lambda data: TOY.stamp(b"another"), {}, False, "its timestamp belongs to another signature"),
        (FOREIGN.stamp, {}, None, UNNAMED),
        (lambda data: "{}", {}, False, "it is in no transparency log, so the time of signing is unknown"),
        (TOY.stamp, {"logs": True}, False, "it is in no transparency log, so the time of signing is unknown"),
    ],
    ids=["sound", "too late", "of another", "by another", "broken", "where signatures are logged"],
)
def test_a_timestamp_stands_in_for_a_log(stamp, trusted, holds, fault):
    """Beside what cosign 2 keeps, where the trusted root has no log of signatures."""
    shelf = Shelf()
    digest = shelf.image("v1")
    sign(shelf, digest, TOY, when=None, stamp=stamp)
    [fact] = facts(find_image(shelf, digest), TOY.trust(root=stamped_root(TOY, **trusted)))[0].values()
    assert (fact.verified, fact.fault, fact.logged_at) == (holds, fault, "")


def test_a_timestamp_of_an_attestation_is_of_its_envelope():
    """As cosign 2 asks for it and holds it to."""
    for of, holds in [(lambda envelope, _: TOY.stamp(envelope), True), (lambda _, made: TOY.stamp(made), False)]:
        shelf = Shelf()
        digest = shelf.image("v1")
        attest(shelf, digest, TOY, of)
        [fact] = facts(find_image(shelf, digest), TOY.trust(root=stamped_root(TOY)))[0].values()
        assert (fact.verified, fact.signer) == (holds, "release" if holds else "")


def test_without_a_trusted_root_nobody_knows():
    """Nor does it help that another signer is declared with a key; where no keyless one is, nobody declared made it."""
    shelf = Shelf()
    digest = shelf.image("v1")
    sign(shelf, digest, TOY)
    [fact] = facts(find_image(shelf, digest), TOY.trust(root=None))[0].values()
    assert (fact.verified, fact.fault) == (None, "its certificate cannot be verified without a trusted root")
    [fact] = facts(find_image(shelf, digest), TRUST)[0].values()
    assert (fact.verified, fact.fault) == (False, "it was not created by a trusted signer")


@pytest.mark.parametrize(
    ("pattern", "means"),
    [
        (WORKFLOW, True),
        (WORKFLOW.replace("v1", ".*"), False),
        (f"^{WORKFLOW.replace('v1', 'v.*')}$", True),
        ("^https://github.com/my-org/", False),
        ("^(", False),
        ("", False),
    ],
)
def test_an_identity_is_a_text_or_a_whole_expression(pattern, means):
    """Nothing of it matches by being a part."""
    shelf = Shelf()
    digest = shelf.image("v1")
    sign(shelf, digest, TOY)
    [fact] = facts(find_image(shelf, digest), TOY.trust(identities=[Identity("release", ISSUER, pattern)]))[0].values()
    assert fact.verified is means


@pytest.mark.parametrize(
    "case", ["tlog_present_ok", "tlog_of_other_signature", "tlog_set_forged", "tlog_broken", "tlog_absent"]
)
def test_what_a_key_signed_holds_whatever_a_log_says(case):
    """The time counts only where the log signed an entry of this very signature."""
    shelf = Shelf()
    digest = shelf.image("v1")
    payload = encoded(
        {"critical": {"image": {"docker-manifest-digest": digest}, "type": "cosign container image signature"}}
    )
    made, by = signature(RELEASE, payload), RELEASE.public_key().public_bytes(PEM, INFO)
    entries = {
        "tlog_present_ok": TOY.entry(payload, made, by),
        "tlog_of_other_signature": TOY.entry(b"another", signature(RELEASE, b"another"), by),
        "tlog_set_forged": TOY.entry(payload, made, by, key=FOREIGN.log),
        "tlog_broken": {"Payload": 7},
    }
    notes = {"dev.cosignproject.cosign/signature": made}
    notes |= {"dev.sigstore.cosign/bundle": encoded(entries[case]).decode()} if case in entries else {}
    shelf.attach(digest, ".sig", shelf.keep(SIMPLE_SIGNING, payload) | {"annotations": notes})
    [fact] = facts(find_image(shelf, digest), TOY.trust(keys=TRUST.keys))[0].values()
    assert fact.verified
    assert fact.logged_at == ("2026-11-01T12:02:00Z" if case == "tlog_present_ok" else "")
