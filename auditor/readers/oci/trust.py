"""Trusted signers and the verification of signatures with their keys."""

import hashlib
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from typing import Any

from msgspec import Struct

from auditor.readers.oci.trusted_root import TrustedRoot

_PEM_BLOCK = re.compile(rb"-----BEGIN ([A-Z0-9 ]+)-----")
_GITHUB = re.compile(r"token\.actions\.|/_services/token")
"""Parts of the issuer of GitHub Actions on github.com, ghe.com and GitHub Enterprise Server."""
MIN_RSA_BITS = 2048
"""The minimum key size in bits, as with cosign."""


class Key(Struct, frozen=True):
    """A public key of a trusted signer."""

    signer: str
    fingerprint: str
    """The SHA-256 hash of `der` in hexadecimal digits."""
    der: bytes
    """The SubjectPublicKeyInfo."""
    public: Any


class Identity(Struct, frozen=True):
    """A trusted signer without a key. `issuer` and `identity` are texts, or regular expressions that begin with `^` and
    end with `$`."""

    signer: str
    issuer: str
    identity: str


class TrustedSigners(Struct, frozen=True):
    """The trusted signers from the configuration."""

    keys: list[Key] = []
    identities: list[Identity] = []
    """Signers without a key."""
    key_errors: list[str] = []
    """Why the keys of other signers could not be read, as clauses."""
    root: TrustedRoot | None = None
    """The trusted root of Sigstore, to verify certificates and logs. None if it is not configured or cannot be read."""
    root_error: str = "its certificate cannot be verified without a trusted root"
    """Why there is no trusted root."""

    @property
    def is_empty(self) -> bool:
        """Whether no signers are declared."""
        return not (self.keys or self.identities or self.key_errors)


def may_be_github(issuer: str) -> bool:
    """Return whether the issuer of a trusted signer can be GitHub Actions. A regular expression can match any issuer."""
    return issuer.startswith("^") or _GITHUB.search(issuer) is not None


class KeyOperations:
    """The operations on public keys, with `cryptography`. `verify.html` replaces them."""

    def load(self, pem: bytes) -> tuple[Any, bytes]:
        """Return a public key and its SubjectPublicKeyInfo. Raises ValueError."""
        from cryptography.exceptions import UnsupportedAlgorithm
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_public_key

        try:
            public = load_pem_public_key(pem)
        except UnsupportedAlgorithm as error:
            raise ValueError(error) from None
        return public, public.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)

    def describe(self, public: Any) -> tuple[str, int]:
        """Return the algorithm of a key (`ecdsa`, `rsa`, `ed25519`, or "" for another one) and its size in bits."""
        from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

        if isinstance(public, ec.EllipticCurvePublicKey):
            return "ecdsa", public.key_size
        if isinstance(public, rsa.RSAPublicKey):
            return "rsa", public.key_size
        return ("ed25519", 256) if isinstance(public, ed25519.Ed25519PublicKey) else ("", 0)

    def verify(self, public: Any, signature: bytes, data: bytes, algorithm: str, hash_names: Sequence[str]) -> bool:
        """Return whether the key created this signature with one of the hashes. Ed25519 includes Ed25519ph."""
        from cryptography.exceptions import InvalidSignature
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import ec, padding

        for name in hash_names:
            hashing = getattr(hashes, name.upper())()
            with suppress(InvalidSignature):
                if algorithm == "ecdsa":
                    public.verify(signature, data, ec.ECDSA(hashing))
                elif algorithm == "rsa":
                    public.verify(signature, data, padding.PKCS1v15(), hashing)
                else:
                    public.verify(signature, data)
                return True
        return algorithm == "ed25519" and _is_prehashed_signature(public, signature, data)


_NATIVE = KeyOperations()
_operations = ContextVar("key_operations", default=_NATIVE)


@contextmanager
def use_operations(operations: KeyOperations) -> Iterator[None]:
    """Replace the operations behind `load_key` and `is_signature` in this thread."""
    token = _operations.set(operations)
    try:
        yield
    finally:
        _operations.reset(token)


def load_key(signer: str, pem: bytes) -> Key:
    """Load a PEM file with exactly one public key. Raises ValueError with a clause."""
    blocks = _PEM_BLOCK.findall(pem)
    if len(blocks) != 1 or not blocks[0].endswith(b"PUBLIC KEY"):
        raise ValueError("contains several keys" if len(blocks) > 1 else "contains no public key")
    try:
        public, der = _operations.get().load(pem)
    except ValueError:
        raise ValueError("contains an invalid key") from None
    return Key(signer, hashlib.sha256(der).hexdigest(), der, public)


def is_signature(public: Any, signature: bytes, data: bytes) -> bool:
    """Return whether the key created this signature of the data.

    Supports the algorithms of cosign: ECDSA with SHA-256 or with the hash for the size of the curve, RSA with PKCS#1
    v1.5 and SHA-256, Ed25519, and Ed25519ph since version 3.
    """
    operations = _operations.get()
    algorithm, bits = operations.describe(public)
    if not algorithm or (algorithm == "rsa" and bits < MIN_RSA_BITS):
        return False
    hash_names = ["sha256"]
    if algorithm == "ecdsa" and bits > 256:
        hash_names.append("sha512" if bits > 384 else "sha384")
    return operations.verify(public, signature, data, algorithm, hash_names)


def _is_prehashed_signature(public: Any, signature: bytes, data: bytes) -> bool:
    """Verify an Ed25519ph signature (RFC 8032, 5.1)."""
    from nacl import bindings, exceptions

    state = bindings.crypto_sign_ed25519ph_state()
    bindings.crypto_sign_ed25519ph_update(state, data)
    try:
        return bindings.crypto_sign_ed25519ph_final_verify(state, signature, public.public_bytes_raw())
    except exceptions.CryptoError:
        return False


def encode_for_signing(kind: str, payload: bytes) -> bytes:
    """Return the bytes that are signed for a payload in a DSSE envelope (PAE): type and payload, each after its
    length."""
    name = kind.encode()
    return b"DSSEv1 %d %b %d %b" % (len(name), name, len(payload), payload)
