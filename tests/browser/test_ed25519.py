"""The page verifies Ed25519ph signatures like libsodium, which the command line uses."""

import hashlib

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from nacl import bindings

from auditor.browser.ed25519 import is_prehashed_signature
from auditor.readers.oci.trust import is_signature

PRIME = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
BASE = b"\x58" + b"\x66" * 31
ORDER_EIGHT = 0x05FC536D880238B13933C6D305ACDFD5F098EFF289F4C345B027B2C28F95E826
WEAK_POINTS = [
    (y | sign << 255).to_bytes(32, "little")
    for y in (0, 1, PRIME - 1, PRIME, PRIME + 1, ORDER_EIGHT, PRIME - ORDER_EIGHT)
    for sign in (0, 1)
]
"""All encodings of the points with a small order."""


def sign(seed: int, data: bytes) -> tuple[bytes, bytes]:
    """Return a public key and its signature."""
    key, secret = bindings.crypto_sign_seed_keypair(hashlib.sha256(bytes([seed])).digest())
    state = bindings.crypto_sign_ed25519ph_state()
    bindings.crypto_sign_ed25519ph_update(state, data)
    return key, bindings.crypto_sign_ed25519ph_final_create(state, secret)


def is_accepted(key: bytes, signature: bytes, data: bytes) -> bool:
    """Return the result of the page, which must be that of the command line."""
    result = is_prehashed_signature(key, signature, data)
    assert result == is_signature(Ed25519PublicKey.from_public_bytes(key), signature, data)
    return result


@pytest.mark.parametrize("seed", range(8))
def test_only_the_unchanged_signature_is_accepted(seed):
    data = b"data" * seed
    key, signature = sign(seed, data)
    assert is_accepted(key, signature, data)
    assert not is_accepted(key, signature, data + b"\0")
    for bit in range(seed * 32 + 31, 768, 256):  # in the key and in each half of the signature
        changed = (int.from_bytes(key + signature, "little") ^ 1 << bit).to_bytes(96, "little")
        assert not is_accepted(changed[:32], changed[32:], data)


def test_other_encodings_of_the_scalar_are_rejected():
    key, signature = sign(0, b"data")
    larger = (int.from_bytes(signature[32:], "little") + ORDER).to_bytes(32, "little")
    for changed in (signature[:32] + larger, signature + b"\0", signature[:-1], b""):
        assert not is_accepted(key, changed, b"data")


@pytest.mark.parametrize("key", WEAK_POINTS, ids=bytes.hex)
def test_key_with_a_small_order_is_rejected(key):
    """This signature satisfies the equation for at least one message in eight."""
    assert not any(is_prehashed_signature(key, BASE + b"\1" + bytes(31), bytes([number])) for number in range(40))
