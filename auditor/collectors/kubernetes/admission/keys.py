"""Recognizes public keys and certificates, and computes their fingerprints. It does not verify any signatures."""

import base64
import hashlib
import re
from collections.abc import Collection
from typing import Literal

from msgspec import Struct

from auditor.readers.der import DerValue

MAX_TEXT = 64_000
State = Literal["parsed", "placeholder", "broken"]
PUBLIC_KEYS = ("PUBLIC KEY", "RSA PUBLIC KEY")
"""The labels that the library of Sigstore accepts for a key. It rejects a certificate there."""
ALL_LABELS = (*PUBLIC_KEYS, "CERTIFICATE")

_BLOCK = re.compile(
    r"^-----BEGIN ([A-Z0-9 ]{1,40})-----[ \t]*\r?$(.{0,8000}?)^-----END ([A-Z0-9 ]{1,40})-----[ \t]*\r?$",
    re.DOTALL | re.MULTILINE,
)
"""As in the PEM decoder of Go, each marker needs a line of its own, without indentation."""
_SPACE = re.compile(r"[ \t\r\n]")
_BEGIN = "-----BEGIN "
_PLACEHOLDER = re.compile(
    r"<|\.\.\.|…|\b(?:your|replace|change|insert|todo|example|placeholder|paste|here)|xxx", re.IGNORECASE
)

_SEQUENCE, _INTEGER, _BIT_STRING, _OID, _VERSION = 0x30, 0x02, 0x03, 0x06, 0xA0
# object identifiers of the key types that are used to sign: RSA, elliptic curve, Ed25519, Ed448, RSA-PSS
_ALGORITHMS = {
    bytes.fromhex(h) for h in ("2a864886f70d010101", "2a8648ce3d0201", "2b6570", "2b6571", "2a864886f70d01010a")
}

# prefixes of published sample keys (base64 of the DER, without line breaks): anyone can have the private key
_SAMPLES = {
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE8nXRh950IZbRj8Ra": "the test key of Kyverno",
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEyQfmL5YwHbn9xrrgG3vgbU0KJxMY": "a sample key of Kyverno",
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEE8uGVnyDWPPlB7M5KOHRzxzPHtAy": "a sample key of Kyverno",
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEkooBXoWI+9fAJWeWoB26K539sTp/": "a sample key of Kyverno",
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEOc6HkISHzVdUbtUsdjYtPuyPYBeg": "a sample key of policy-controller",
}


class Key(Struct, frozen=True):
    """A PEM block."""

    state: State
    fingerprint: str = ""
    """SHA-256 of the SubjectPublicKeyInfo in hexadecimal digits, "" if the block could not be parsed."""
    sample: str = ""
    """Source of a published sample key, "" for other keys."""
    encoded: str = ""
    """The SubjectPublicKeyInfo in Base64, "" if the block could not be parsed."""


def read_keys(text: str, labels: Collection[str] = ALL_LABELS) -> list[Key]:
    """Return the keys and certificates in a text. A text without any counts as one key that is a placeholder or
    broken. `labels`: the kinds of blocks that the controller accepts in this field."""
    text = text[:MAX_TEXT]
    blocks = list(_BLOCK.finditer(text))
    if not blocks or text.count(_BEGIN) != len(blocks):
        return [Key("placeholder" if _PLACEHOLDER.search(text) or not text.strip() else "broken")]
    return [_key(*match.groups()) if match[1] in labels else Key("broken") for match in blocks]


def _key(label: str, body: str, end: str) -> Key:
    encoded = _SPACE.sub("", body)
    try:
        der = base64.b64decode(encoded, validate=True)
        read = {"PUBLIC KEY": public_key_info, "RSA PUBLIC KEY": _of_rsa_key, "CERTIFICATE": _of_certificate}[label]
        info = read(der) if label == end else b""
    except ValueError, IndexError:
        info = b""
    if not info:
        return Key("placeholder" if _PLACEHOLDER.search(body) or not encoded else "broken")
    key = base64.b64encode(info).decode()
    sample = next((name for prefix, name in _SAMPLES.items() if key.startswith(prefix)), "")
    return Key("parsed", hashlib.sha256(info).hexdigest(), sample, key)


def public_key_info(der: bytes) -> bytes:
    """Return the data if it is a SubjectPublicKeyInfo (RFC 5280) of a known key type. Raises ValueError otherwise."""
    (info,) = DerValue(0, der, der).children(_SEQUENCE)
    algorithm, key = info.children(_SEQUENCE, _BIT_STRING)
    if algorithm.children(_OID)[0].content not in _ALGORITHMS or len(key.content) < 2 or key.content[0] != 0:
        raise ValueError
    return der


def _of_rsa_key(der: bytes) -> bytes:
    """Return the SubjectPublicKeyInfo of a key in the format PKCS #1. Raises ValueError."""
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_der_public_key

    (key,) = DerValue(0, der, der).children(_SEQUENCE)
    key.children(_INTEGER, _INTEGER)  # the library also accepts other formats
    return load_der_public_key(der).public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)


def _of_certificate(der: bytes) -> bytes:
    """Return the SubjectPublicKeyInfo of an X.509 certificate. Raises ValueError or IndexError."""
    (certificate,) = DerValue(0, der, der).children(_SEQUENCE)
    body = certificate.children(_SEQUENCE)[0]
    version = [_VERSION] if body.content[0] == _VERSION else []
    tags = [*version, _INTEGER, *[_SEQUENCE] * 5]  # serial number, algorithm, issuer, validity, subject and key
    return public_key_info(body.children(*tags)[len(tags) - 1].whole)
