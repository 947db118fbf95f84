"""What looks signed or attested and is not: the auditor's answer, and that of cosign where it is another one.

cosign accepts each case that is marked so (`verify --key`, or `verify-attestation --key --type slsaprovenance1`; 2.5.0, of bundles 3.1.1).
"""

import base64
import json

import pytest

from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.trust import TrustedSigners, load_key
from auditor.readers.oci.verification import SIGNATURE_TYPE
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import (
    BUILDER,
    COMMIT,
    CYCLONEDX,
    RELEASE,
    ROGUE,
    SLSA,
    SOURCE,
    TRUST,
    V01,
    Shelf,
    encoded,
    envelope,
    pem,
    provenance,
    sbom,
    statement,
)

OTHERS = "it was not created by a trusted signer"
ANOTHER = "sha256:" + "b" * 64


def read(shelf, digest, whom=TRUST):
    """The signatures, the attestations and the gaps of an image."""
    got, gaps = facts(find_image(shelf, digest), whom)
    signatures = [fact for identity, fact in got.items() if "/signature/" in identity]
    return signatures, [fact for identity, fact in got.items() if "/attestation/" in identity], gaps


def said(facts_):
    return [(fact.verified, fact.fault) for fact in facts_]


def test_a_good_image():
    """Signature, SBOM and provenance hold and say what they should, the last under both names of its run."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.attest(digest, CYCLONEDX, sbom(digest))
    shelf.attest(digest, SLSA, provenance())
    [signature], [bom, made], gaps = read(shelf, digest)
    assert gaps == []
    assert (signature.verified, signature.signer, signature.on) == (True, "release", digest)
    assert (bom.verified, bom.predicate, bom.problems, bom.components, bom.described) == (True, "sbom", [], 3, digest)
    assert (made.verified, made.predicate, made.problems) == (True, "provenance", [])
    assert (made.builder, made.source, made.commits, made.invocation) == (
        BUILDER,
        "github.com/my-org/my-app",
        [COMMIT],
        "run-7",
    )


SIGNATURES = {
    "payload_digest_mismatch": (
        lambda s, d: s.sign(ANOTHER, on=d),
        [(False, f"it belongs to another image: {ANOTHER}")],
    ),
    "wrong_key": (lambda s, d: s.sign(d, ROGUE), [(False, OTHERS)]),
    "good_beside_rogue": (lambda s, d: (s.sign(d, ROGUE), s.sign(d)), [(False, OTHERS), (True, "")]),
    "payload_tampered_after_sign": (lambda s, d: s.sign(d, over=b"{}"), [(False, OTHERS)]),
    # cosign accepts it
    "wrong_critical_type": (
        lambda s, d: s.sign(d, kind="atomic container signature"),
        [(False, "the signed data is not an image signature, but `atomic container signature`")],
    ),
    "unsigned": (lambda s, d: None, []),
    "v3_bundle_sign_ok": (lambda s, d: s.bundle(d), [(True, "")]),
    # cosign accepts it
    "v3_attestation_is_not_a_signature": (lambda s, d: s.bundle(d, SLSA, provenance()), []),
    "v3_referrer_of_other_subject": (lambda s, d: s.bundle(d, subject=ANOTHER), [(True, "")]),
    "v3_bundle_subject_other": (lambda s, d: s.bundle(ANOTHER, on=d), [(False, "it belongs to another image")]),
    "v3_bundle_by_another": (lambda s, d: s.bundle(d, key=ROGUE), [(False, OTHERS)]),
    # cosign 3 refuses it: it looks at bundles alone where there are any
    "good_beside_a_bundle_by_another": (
        lambda s, d: (s.sign(d), s.bundle(d, key=ROGUE)),
        [(True, ""), (False, OTHERS)],
    ),
    "v3_bundle_with_two_signatures": (
        lambda s, d: s.bundle(d, key=ROGUE, also=RELEASE),
        [(False, "it has 2 signatures")],
    ),
    "v3_bundle_with_two_good_signatures": (
        lambda s, d: s.bundle(d, also=RELEASE),
        [(False, "it has 2 signatures")],
    ),
}


@pytest.mark.parametrize("lists", [False, True], ids=["by tag", "by the registry's list"])
@pytest.mark.parametrize("case", SIGNATURES)
def test_signatures(case, lists):
    """Each signature is judged by itself, wherever it lies."""
    write, expected = SIGNATURES[case]
    shelf = Shelf(lists=lists)
    digest = shelf.image("v1.0")
    write(shelf, digest)
    signatures, _, gaps = read(shelf, digest)
    assert said(signatures) == expected
    assert gaps == []


def double(payload):
    """JSON in which the type stands twice."""
    return payload.replace(b'"predicateType"', b'"predicateType":"x","predicateType"', 1)


def good(digest):
    return statement(digest, SLSA, provenance())


def url_safe(enveloped):
    payload = base64.b64decode(enveloped["payload"])
    return enveloped | {"payload": base64.urlsafe_b64encode(payload).decode()}


ENVELOPES = {
    "att_subject_mismatch": (lambda d: envelope(good(ANOTHER)), "it belongs to another image"),
    "att_subject_uppercase_hex": (
        lambda d: envelope(statement(d.upper().replace("SHA256:", ""), SLSA, provenance())),
        "it belongs to another image",
    ),
    "dsse_payload_type_wrong": (
        lambda d: envelope(good(d), kind="application/json"),
        "the signed data is not a statement, but `application/json`",
    ),
    "dsse_sig_over_raw_payload": (lambda d: envelope(good(d), pae=False), OTHERS),
    "dsse_dup_keys": (lambda d: envelope(double(good(d))), "it contains the duplicate key `predicateType`"),
    "dsse_urlsafe_b64": (lambda d: url_safe(envelope(good(d))), ""),
    "dsse_keyid_lies": (lambda d: envelope(good(d), ROGUE, keyid=TRUST.keys[0].fingerprint), OTHERS),
    "statement_type_wrong": (
        lambda d: envelope(good(d).replace(V01.encode(), b"https://in-toto.io/Statement/v9")),
        "the signed statement has the unknown version `https://in-toto.io/Statement/v9`",
    ),
    "not_a_number": (lambda d: envelope(good(d).replace(b'"run-7"', b"NaN")), "it contains the invalid number NaN"),
    "no_signature": (lambda d: envelope(good(d)) | {"signatures": []}, "it has no signature"),
    "nine_signatures": (lambda d: envelope(good(d)) | {"signatures": [{"sig": "AA=="}] * 9}, "it has 9 signatures"),
    "a_list": (lambda d: envelope(b"[]"), "it is not a JSON object"),
}


@pytest.mark.parametrize("case", ENVELOPES)
def test_envelopes(case):
    """A statement holds if it was signed as such, can be read in one way only, and is about this image."""
    write, fault = ENVELOPES[case]
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.enclose(digest, write(digest), SLSA)
    _, statements, _ = read(shelf, digest)
    assert said(statements) == [(not fault, fault)]


WHOLE = json.loads(statement(ANOTHER, SLSA, provenance()))
CONTENTS = {
    "sbom_empty": (CYCLONEDX, lambda d: sbom(d, components=0), ["it lists no components"]),
    "sbom_other_image": (CYCLONEDX, lambda d: sbom(ANOTHER), [f"it describes another image: {ANOTHER}"]),
    "sbom_unbound": (CYCLONEDX, lambda d: sbom("1.0"), ["it does not specify which image it describes"]),
    "sbom_predicate_is_spdx": (
        CYCLONEDX,
        lambda d: {"spdxVersion": "SPDX-2.3", "packages": []},
        ["it is not valid CycloneDX"],
    ),
    "sbom_no_packages": (
        CYCLONEDX,
        lambda d: sbom(d) | {"components": [{"type": "file"}]},
        ["none of its components is a package"],
    ),
    # cosign accepts all that follow
    "slsa_no_builder": (SLSA, lambda d: provenance(builder=""), ["it does not specify the builder (builder.id)"]),
    "slsa_source_empty": (SLSA, lambda d: provenance(source=""), ["it does not specify the source repository"]),
    "slsa_commit_only_claimed": (
        SLSA,
        lambda d: provenance(commit=""),
        ["it does not specify the commit (resolvedDependencies or materials)"],
    ),
    "slsa_empty_predicate": (SLSA, lambda d: {}, ["its predicate is empty"]),
    "slsa_double_wrapped": (SLSA, lambda d: WHOLE, ["its predicate contains another statement instead of the content"]),
    "slsa_is_a_text": (SLSA, lambda d: "see the wiki", None),
    "slsa_is_a_list": (SLSA, lambda d: [1], None),
    "sbom_is_a_text": (CYCLONEDX, lambda d: "see the wiki", ["it is not valid CycloneDX"]),
    "sbom_is_a_list": (CYCLONEDX, lambda d: [sbom(d)], ["it is not valid CycloneDX"]),
}


@pytest.mark.parametrize("case", CONTENTS)
def test_contents(case):
    """A signature says nothing of what is signed: what is wrong with it is said beside it."""
    kind, predicate, problems = CONTENTS[case]
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.attest(digest, kind, predicate(digest))
    _, [attachment], _ = read(shelf, digest)
    assert attachment.verified
    assert attachment.problems == problems if problems is not None else len(attachment.problems) == 4


@pytest.mark.parametrize(
    ("field", "value", "seen"),
    [
        ("builder", "https://evil.example/agent", "https://evil.example/agent"),
        ("builder", BUILDER + ".evil.example", BUILDER + ".evil.example"),
        ("source", SOURCE + "-evil", "github.com/my-org/my-app-evil"),
        ("commit", "d" * 40, ["d" * 40]),
    ],
)
def test_what_provenance_says_is_left_to_policies(field, value, seen):
    """Another builder, repository or commit is a fact, not a fault; cosign accepts it."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.attest(digest, SLSA, provenance(**{field: value}))
    _, [attachment], _ = read(shelf, digest)
    assert (attachment.verified, attachment.problems) == (True, [])
    assert getattr(attachment, "commits" if field == "commit" else field) == seen


def test_the_type_is_that_of_the_signed_bytes():
    """An annotation may say another one: anybody who can push can write it."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.enclose(digest, envelope(statement(digest, "https://slsa.dev/provenance/v0.1", provenance())), SLSA)
    _, [attachment], _ = read(shelf, digest)
    assert (attachment.verified, attachment.predicate, attachment.predicate_type) == (
        True,
        "other",
        "https://slsa.dev/provenance/v0.1",
    )


def test_an_index_and_its_platforms_are_told_apart():
    """What is signed and what is attested is said of the object that it is about."""
    shelf = Shelf()
    amd, arm = shelf.image(text="amd"), shelf.image(text="arm")
    index = shelf.index("v1.0", {"linux/amd64": amd, "linux/arm64": arm})
    shelf.sign(index)
    shelf.sign(arm)
    shelf.attest(amd, CYCLONEDX, sbom(amd))
    shelf.attest(amd, SLSA, provenance(), on=index)
    signatures, statements, _ = read(shelf, index)
    assert [signature.on for signature in signatures] == [index, arm]
    assert [(statement.predicate, statement.on, statement.verified) for statement in statements] == [
        ("provenance", amd, True),
        ("sbom", amd, True),
    ]


def test_who_cannot_be_asked_decides_nothing():
    """Without a readable key it is unknown whether a signature holds; one of another image does not, whoever made it."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    shelf.sign(ANOTHER, on=digest)
    for whom, reason in [
        (TrustedSigners(), "no trusted signers are declared"),
        (
            TrustedSigners(keys=[load_key("rogue", pem(ROGUE))], key_errors=["the key of release: no such file"]),
            "the key of release: no such file",
        ),
    ]:
        [first, other], _, [gap] = read(shelf, digest, whom)
        assert (first.verified, first.fault) == (None, reason)
        assert (gap.kind, gap.reason) == ("image_signature.verified", f"The signature could not be verified: {reason}.")
        assert (other.verified, other.fault) == (False, f"it belongs to another image: {ANOTHER}")


def test_a_key_twice_is_not_read():
    """In a payload as well, where another reader would take the other digest."""
    shelf = Shelf()
    digest = shelf.image("v1.0")
    payload = encoded(
        {"critical": {"image": {"docker-manifest-digest": digest}, "type": "cosign container image signature"}}
    )
    twice = payload.replace(b'"type"', f'"Image":{{"docker-manifest-digest":"{ANOTHER}"}},"type"'.encode())
    shelf.sign(digest, RELEASE, payload=twice)
    [attachment], _, _ = read(shelf, digest)
    assert said([attachment]) == [(False, "it contains a duplicate key")]


def test_a_signature_type_is_no_attestation():
    """What cosign 3 writes for a signature is none of the attestations."""
    shelf = Shelf(lists=True)
    digest = shelf.image("v1.0")
    shelf.bundle(digest, SIGNATURE_TYPE)
    assert [len(each) for each in read(shelf, digest)] == [1, 0, 0]
