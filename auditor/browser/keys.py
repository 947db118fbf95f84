"""Read public keys without `cryptography`, which is not available in a browser."""

import base64
import re

from asn1crypto import keys

from auditor.browser import ed25519
from auditor.browser.webcrypto import CURVES, Key, WebCrypto
from auditor.runs.bundle import signing
from auditor.runs.bundle.archive import NotCheckedHere

MALFORMED = (ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError)
"""Errors that `asn1crypto` raises for damaged data."""
_PEM = re.compile(rb"-----BEGIN ([^-\n]*)-----(.*?)-----END \1-----", re.DOTALL)
_P256_PRIME = 2**256 - 2**224 + 2**192 + 2**96 - 1
_P256_B = 0x5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B
_UNUSUAL = "The public key has an unusual format."


def read_pem(data: bytes, *labels: bytes) -> list[tuple[bytes, bytes]]:
    """Return the label and the content of each block with one of these labels. Raises ValueError."""
    if data.count(b"-----BEGIN ") > 1000:
        raise ValueError("too many blocks")
    blocks = [
        (label, base64.b64decode(b"".join(text.split()), validate=True))
        for label, text in _PEM.findall(data)
        if label in labels
    ]
    if not blocks:
        raise ValueError("no block")
    return blocks


def read_key(der: bytes) -> Key:
    """Return the key in a SubjectPublicKeyInfo. Raises one of MALFORMED, and NotCheckedHere."""
    info = keys.PublicKeyInfo.load(der, strict=True)
    kind, parameters = info["algorithm"]["algorithm"].native, info["algorithm"]["parameters"]
    if kind == "rsa":
        numbers = info["public_key"].parsed
        modulus, exponent = numbers["modulus"].native, numbers["public_exponent"].native
        if not (3 <= exponent < modulus and exponent % 2 and modulus % 2):
            raise NotCheckedHere(_UNUSUAL)
        public = keys.RSAPublicKey({"modulus": modulus, "public_exponent": exponent})
        key = Key(kind, keys.PublicKeyInfo.wrap(public, kind).dump(), modulus.bit_length())
    elif kind == "ed25519":
        key = Key(kind, ed25519.KEY_PREFIX + der[-32:])
    elif kind == "ec" and parameters.name == "named" and parameters.native in CURVES:
        curve, point = parameters.native, info["public_key"].native
        key = Key(curve, _encode_point(curve, point))
        if key.der == der and curve == "secp256r1":
            return Key(curve, _encode_point(curve, _expand_p256(point)))
    elif kind == "rsassa_pss" or (kind == "ec" and parameters.name != "named"):
        raise NotCheckedHere(_UNUSUAL)
    else:
        return Key("")
    if key.der != der:
        raise NotCheckedHere(_UNUSUAL)
    return key


def _encode_point(curve: str, point: bytes) -> bytes:
    algorithm = {"algorithm": "ec", "parameters": keys.ECDomainParameters("named", curve)}
    return bytes(keys.PublicKeyInfo({"algorithm": algorithm, "public_key": point}).dump())


def _expand_p256(point: bytes) -> bytes:
    """Return a point on P-256 without compression, as the fingerprint needs it. Raises ValueError."""
    x = int.from_bytes(point[1:33])
    square = (x**3 - 3 * x + _P256_B) % _P256_PRIME
    root = pow(square, (_P256_PRIME + 1) // 4, _P256_PRIME)
    for y in (root, _P256_PRIME - root):
        expanded = b"\4" + x.to_bytes(32) + y.to_bytes(32)
        if x < _P256_PRIME and y * y % _P256_PRIME == square and point in {expanded, bytes([2 + y % 2]) + point[1:33]}:
            return expanded
    raise ValueError("the point is not on the curve")


class PageKeys(signing.Keys):
    """The operations on public keys in a browser."""

    def __init__(self, crypto: WebCrypto) -> None:
        self._crypto = crypto

    def load(self, data: bytes) -> Key:
        try:
            label, der = read_pem(data, b"PUBLIC KEY", b"RSA PUBLIC KEY")[0]
            if data.count(b"-----BEGIN ") > 1:  # the versions of `cryptography` select different blocks
                raise NotCheckedHere("The file with the public key contains several keys or certificates.")
            if label == b"RSA PUBLIC KEY":
                der = keys.PublicKeyInfo.wrap(keys.RSAPublicKey.load(der, strict=True), "rsa").dump()
            return read_key(der)
        except MALFORMED as error:
            raise ValueError(error) from None

    def describe(self, key: Key) -> tuple[str, int]:
        return key.kind, key.bits

    def encode(self, key: Key) -> bytes:
        return key.der

    def is_signature(self, key: Key, signature: bytes, data: bytes) -> bool:
        if self._crypto.is_signature(key, signature, data):
            return True
        return key.kind == "ed25519" and ed25519.is_prehashed_signature(key.der[-32:], signature, data)
