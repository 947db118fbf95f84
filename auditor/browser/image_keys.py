"""Verify the signatures of images in a browser, for the replay of the source `registry`."""

import base64
import re
from collections.abc import Sequence

from asn1crypto import keys

from auditor.browser import ed25519
from auditor.browser.keys import MALFORMED, read_key
from auditor.browser.webcrypto import CURVES, Key, WebCrypto
from auditor.readers.oci.trust import KeyOperations
from auditor.runs.bundle.archive import NotCheckedHere

_USUAL_PEM = re.compile(rb"\s*-----BEGIN PUBLIC KEY-----\r?\n((?:[A-Za-z0-9+/=]+\r?\n)+)-----END PUBLIC KEY-----\s*")
_ANY_ECDSA_SIGNATURE = bytes.fromhex("3006020101020101")


class ImageKeys(KeyOperations):
    """The operations on the keys of trusted signers. Each can raise NotCheckedHere."""

    def __init__(self, crypto: WebCrypto) -> None:
        self._crypto = crypto

    def load(self, pem: bytes) -> tuple[Key, bytes]:
        """Accept only keys in their usual form, because `cryptography` could read or reject another form differently."""
        match = _USUAL_PEM.fullmatch(pem)
        text = b"".join(match[1].split()) if match else b""
        try:
            key = read_key(base64.b64decode(text, validate=True))
        except MALFORMED:
            key = Key("")
        if not key.kind or base64.b64encode(key.der) != text or _is_compressed(key):
            raise NotCheckedHere("The key of a trusted signer has an unusual format.")
        if key.kind in CURVES:  # the browser refuses a point that is not on the curve
            self._crypto.is_signature(key, _ANY_ECDSA_SIGNATURE, b"")
        return key, key.der

    def describe(self, public: Key) -> tuple[str, int]:
        if public.kind in CURVES:
            return "ecdsa", int(CURVES[public.kind][0].removeprefix("P-"))
        return public.kind, public.bits or 256

    def verify(self, public: Key, signature: bytes, data: bytes, algorithm: str, hash_names: Sequence[str]) -> bool:
        results = [self._crypto.is_signature(public, signature, data, name) for name in hash_names]  # all in one pass
        return any(results) or (
            algorithm == "ed25519" and ed25519.is_prehashed_signature(public.der[-32:], signature, data)
        )


def _is_compressed(key: Key) -> bool:
    return key.kind in CURVES and not keys.PublicKeyInfo.load(key.der)["public_key"].native.startswith(b"\4")
