"""Verify signatures with the browser's WebCrypto.

WebCrypto is asynchronous, and the checks are not. A new signature is therefore assumed to be valid, so that a check
collects all its signatures at once. The result of that check is discarded, and the check is repeated with the results.
"""

import msgspec
from asn1crypto import algos
from msgspec import Struct

from auditor.runs.bundle.archive import NotCheckedHere

CURVES = {"secp256r1": ("P-256", 32), "secp384r1": ("P-384", 48), "secp521r1": ("P-521", 66)}
"""Curve -> its name in WebCrypto, and the bytes of a number."""
HASHES = {"sha256": "SHA-256", "sha384": "SHA-384", "sha512": "SHA-512"}


class Key(Struct, frozen=True):
    """A public key."""

    kind: str
    """`rsa`, the name of a curve, or empty for another type."""
    der: bytes = b""
    """SubjectPublicKeyInfo, as `cryptography` writes it."""
    bits: int = 0
    """Size of an RSA key."""


class _Algorithm(Struct, frozen=True, rename="camel", omit_defaults=True):
    name: str
    hash: str = ""
    named_curve: str = ""


class _Request(Struct, frozen=True):
    algorithm: _Algorithm
    key: bytes
    signature: bytes
    data: bytes


class WebCrypto:
    """The signatures of one bundle."""

    def __init__(self) -> None:
        self._results: dict[_Request, bool | None] = {}
        self._waiting: dict[_Request, None] = {}

    def is_signature(self, key: Key, signature: bytes, data: bytes, hash_name: str = "sha256") -> bool:
        """Return whether the key created this signature, provisionally if `is_waiting`. Raises NotCheckedHere."""
        if key.kind in CURVES:
            curve, size = CURVES[key.kind]
            algorithm, signature = _Algorithm("ECDSA", HASHES[hash_name], curve), _join_numbers(signature, size)
        elif key.kind == "rsa":
            algorithm, size = _Algorithm("RSASSA-PKCS1-v1_5", HASHES[hash_name]), (key.bits + 7) // 8
            signature = signature if len(signature) == size else b""
        else:
            algorithm, signature = _Algorithm("Ed25519"), signature if len(signature) == 64 else b""
        if not signature:
            return False
        request = _Request(algorithm, key.der, signature, data)
        if request not in self._results:
            self._waiting[request] = None
            return True
        if (result := self._results[request]) is None:
            raise NotCheckedHere(f"This browser does not support a key of the type {algorithm.name}.")
        return result

    def is_waiting(self) -> bool:
        """Return whether a signature was assumed to be valid."""
        return bool(self._waiting)

    def requests(self) -> str:
        """Return the signatures to verify as JSON."""
        return msgspec.json.encode(list(self._waiting)).decode()

    def receive(self, results: str) -> None:
        """Store the results for `requests`: true, false, or null if the browser does not support the key."""
        self._results.update(zip(self._waiting, msgspec.json.decode(results, type=list[bool | None]), strict=True))
        self._waiting.clear()


def _join_numbers(signature: bytes, size: int) -> bytes:
    """Return an ECDSA signature in the format of WebCrypto, or nothing if it is not in DER format."""
    try:
        numbers = dict(algos.DSASignature.load(signature, strict=True).native)
        if algos.DSASignature({name: numbers[name] for name in "rs"}).dump() != signature:
            return b""
        return b"".join(int.to_bytes(numbers[name], size) for name in "rs")
    except ValueError, TypeError, LookupError, OverflowError:
        return b""
