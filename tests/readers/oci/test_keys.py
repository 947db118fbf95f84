"""The kinds of keys with which releases are signed, and what becomes of signatures when a key is replaced."""

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec

from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.trust import TrustedSigners, is_signature, load_key
from tests.readers.oci.keys import by_ed25519, by_rsa, on_curve
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import RELEASE, ROGUE, SLSA, Shelf, pem, provenance


@pytest.mark.parametrize(
    ("made", "sound"),
    [
        (lambda: on_curve(ec.SECP256R1(), hashes.SHA256()), True),
        (lambda: on_curve(ec.SECP256R1(), hashes.SHA384()), False),
        (lambda: on_curve(ec.SECP384R1(), hashes.SHA256()), True),
        (lambda: on_curve(ec.SECP384R1(), hashes.SHA384()), True),
        (lambda: on_curve(ec.SECP521R1(), hashes.SHA512()), True),
        (lambda: by_ed25519(hashed=False), True),
        (lambda: by_ed25519(hashed=True), True),
        (lambda: by_rsa(2048), True),
        (lambda: by_rsa(1024), False),
    ],
    ids=["P-256", "P-256/384", "P-384/256", "P-384", "P-521", "Ed25519", "Ed25519ph", "RSA", "short-RSA"],
)
def test_a_signature_holds_by_each_kind_of_key(made, sound):
    """That cosign takes, with its hash; of other data none does, nor one that was cut."""
    key, sign = made()
    public, signature = load_key("release", pem(key)).public, sign(b"data")
    assert is_signature(public, signature, b"data") is sound
    assert not is_signature(public, signature, b"other")
    assert not is_signature(public, signature[:-1], b"data")


def test_a_key_that_was_replaced_counts_while_it_is_declared():
    """What it signed before stands beside what the new one signs."""
    shelf = Shelf()
    digest = shelf.image("v1")
    shelf.sign(digest, ROGUE)
    shelf.attest(digest, SLSA, provenance(), key=RELEASE)
    old, new = load_key("release-2025", pem(ROGUE)), load_key("release-2026", pem(RELEASE))
    for keys, signers in [([new, old], ["release-2025", "release-2026"]), ([new], ["", "release-2026"])]:
        got, gaps = facts(find_image(shelf, digest), TrustedSigners(keys=keys))
        assert [fact.signer for fact in got.values()] == signers
        assert gaps == []


def test_all_declared_signers_of_a_statement_are_known():
    """In whichever order they are declared; where the key of one is unread, that is open and the rest holds."""
    shelf = Shelf()
    digest = shelf.image("v1")
    shelf.attest(digest, SLSA, provenance(), also=ROGUE)
    first, other = load_key("release", pem()), load_key("nightly", pem(ROGUE))
    for trust, signers in [
        (TrustedSigners(keys=[first, other]), ("release", ["nightly"])),
        (TrustedSigners(keys=[other, first]), ("nightly", ["release"])),
        (TrustedSigners(keys=[first], key_errors=["nightly.pub: no such file"]), ("release", None)),
    ]:
        got, gaps = facts(find_image(shelf, digest), trust)
        [made] = got.values()
        assert (made.signer, made.also_by, made.verified) == (*signers, True)
        assert [gap.kind for gap in gaps] == ["image_attestation.also_by"] * (signers[1] is None)
