"""Sign bundles with a key: a DSSE envelope around an in-toto statement about `manifest.json`.

Any DSSE library can verify it with the public key, for example cosign:

    cosign verify-blob-attestation --key KEY.pub --signature signature.json --insecure-ignore-tlog manifest.json
    --type urn:auditor:bundle:1

The statement is small, because key management services only sign a few bytes at a time.
"""

import base64
import binascii
import hashlib
import os
import shlex
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, cast

import msgspec
from msgspec import Struct

from auditor import programs
from auditor.errors import BundleError
from auditor.readers.oci.trust import encode_for_signing, is_signature
from auditor.readers.text.encoding import as_utf8
from auditor.runs.bundle import MANIFEST
from auditor.runs.bundle.archive import InvalidBundle

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

    PublicKey = ec.EllipticCurvePublicKey | ed25519.Ed25519PublicKey | rsa.RSAPublicKey

PAYLOAD_TYPE = "application/vnd.in-toto+json"
STATEMENT_TYPE = "https://in-toto.io/Statement/v1"
PREDICATE_TYPE = "urn:auditor:bundle:1"
PASSPHRASE = "AUDITOR_SIGN_PASSPHRASE"  # noqa: S105 - where it is looked for
COSIGN_COMMAND = (
    "cosign sign-blob --key {key} --new-bundle-format=false --use-signing-config=false --tlog-upload=false --yes -"
)
"""Command with which cosign 3 prints a signature, without an entry in a public log."""
COMMAND_TIMEOUT = 120
"""Seconds for the command that signs."""
MAX_SIGNATURE = 16 * 1024
"""Maximum size of a signature in bytes."""
SUPPORTED_KEYS = "ECDSA on P-256, Ed25519, or RSA of at least 2,048 bits"
PRIVATE_KEY_HINT = "To print its public key, run `openssl pkey -in PRIVATE -pubout`."
Sign = Callable[[bytes], bytes]


def statement(manifest: bytes, **predicate: str) -> bytes:
    """Return the in-toto statement about a manifest."""
    return msgspec.json.encode(
        {
            "_type": STATEMENT_TYPE,
            "subject": [{"name": MANIFEST, "digest": {"sha256": hashlib.sha256(manifest).hexdigest()}}],
            "predicateType": PREDICATE_TYPE,
            "predicate": predicate,
        }
    )


class Signer(Struct, frozen=True):
    """A function that signs, with its public key."""

    sign: Sign
    public: Any

    def envelope(self, manifest: bytes) -> bytes:
        """Return the signature of a manifest, after verifying it with the public key. Raises BundleError."""
        payload = statement(manifest, public_key=_to_pem(self.public))
        signature = self.sign(encode_for_signing(PAYLOAD_TYPE, payload))
        if not is_signature(self.public, signature, encode_for_signing(PAYLOAD_TYPE, payload)):
            raise BundleError(
                "The signature does not match the public key.",
                "Check that --key is the public key of the signing key, and that the command signs with SHA-256 (for RSA: PKCS #1 v1.5).",
            )
        entry = {"keyid": fingerprint(self.public), "sig": base64.b64encode(signature).decode()}
        envelope = {
            "payload": base64.b64encode(payload).decode(),
            "payloadType": PAYLOAD_TYPE,
            "signatures": [entry],
        }
        return msgspec.json.format(msgspec.json.encode(envelope), indent=2) + b"\n"


def sign_with_key(data: bytes, name: str) -> Signer:
    """Return a signer for a private key in PEM format. The passphrase is read from an environment variable. Raises
    BundleError."""
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

    data = as_utf8(data)
    passphrase = os.environ.get(PASSPHRASE, "").encode() or None
    try:
        try:
            private: Any = serialization.load_pem_private_key(data, None)
        except TypeError:  # it is encrypted
            if passphrase is None:
                raise BundleError(f"{name}: the key is encrypted", f"Set {PASSPHRASE} to its passphrase.") from None
            private = serialization.load_pem_private_key(data, passphrase)
    except ValueError, UnsupportedAlgorithm:
        if b" SIGSTORE PRIVATE KEY" in data or b" COSIGN PRIVATE KEY" in data:
            raise BundleError(
                f"{name}: only cosign can read this key",
                (
                    f"Use --sign-command '{COSIGN_COMMAND.format(key=name)}' --key cosign.pub. Version 2 of cosign "
                    "requires only --tlog-upload=false."
                ),
            ) from None
        passphrase_hint = f", or {PASSPHRASE} is wrong" if passphrase else ""
        raise BundleError(
            f"{name}: not a private key in PEM format{passphrase_hint}", f"Supported keys: {SUPPORTED_KEYS}."
        ) from None
    public = _check_key_type(private.public_key(), name)
    return Signer(lambda message: _sign(private, message), public)


def sign_with_command(command: str, public: PublicKey) -> Signer:
    """Return a signer that runs a command, for example of a key management service. Raises BundleError.

    The command gets the data on stdin, and prints the signature as binary data or in Base64. It does not run in a
    shell.
    """
    try:
        words = shlex.split(command)
    except ValueError as error:
        raise BundleError(f"--sign-command {command}: {error}") from None
    if not words:
        raise BundleError("--sign-command: the command is empty")

    def sign(message: bytes) -> bytes:
        limits = programs.Limits(seconds=COMMAND_TIMEOUT, output=MAX_SIGNATURE)
        try:
            process = programs.run(words, limits, message, interactive=True, show_errors=True)
        except programs.TimedOut:
            raise BundleError(f"--sign-command: {words[0]} did not finish within {COMMAND_TIMEOUT} seconds") from None
        except programs.NotStarted as error:
            raise BundleError(f"--sign-command: cannot start {words[0]}: {error.reason}") from None
        except programs.TooMuchOutput:
            raise BundleError(f"--sign-command: {words[0]} printed no signature") from None
        if process.code or not process.stdout.strip():
            problem = f"failed with exit code {process.code}" if process.code else "printed no signature"
            raise BundleError(f"--sign-command: {words[0]} {problem}")
        try:
            return base64.b64decode(b"".join(process.stdout.split()), validate=True)
        except binascii.Error:
            return process.stdout

    return Signer(sign, public)


class Keys:
    """The operations on public keys, with `cryptography`."""

    def load(self, data: bytes) -> Any:
        """Return a public key in PEM format. Raises ValueError."""
        from cryptography.exceptions import UnsupportedAlgorithm
        from cryptography.hazmat.primitives import serialization

        try:
            return serialization.load_pem_public_key(data)
        except UnsupportedAlgorithm as error:
            raise ValueError(error) from None

    def describe(self, key: Any) -> tuple[str, int]:
        """Return the curve of a key or `rsa`, and the bits of an RSA key."""
        from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

        if isinstance(key, rsa.RSAPublicKey):
            return "rsa", key.key_size
        if isinstance(key, ec.EllipticCurvePublicKey):
            return key.curve.name, 0
        return "ed25519" if isinstance(key, ed25519.Ed25519PublicKey) else "", 0

    def encode(self, key: Any) -> bytes:
        """Return a key as SubjectPublicKeyInfo in DER format."""
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

        return bytes(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo))

    def is_signature(self, key: Any, signature: bytes, data: bytes) -> bool:
        """Return whether the key created this signature of the data."""
        return is_signature(key, signature, data)


_KEYS = Keys()


def public_key(data: bytes, name: str, keys: Keys = _KEYS) -> PublicKey:
    """Return a public key in PEM format. Raises BundleError."""
    data = as_utf8(data)  # PowerShell 5 saves the output of `openssl` as UTF-16
    try:
        key = keys.load(data)
    except ValueError:
        is_private = b"PRIVATE KEY" in data
        raise BundleError(
            f"{name}: {'this is a private key' if is_private else 'not a public key in PEM format'}",
            PRIVATE_KEY_HINT if is_private else f"Supported keys: {SUPPORTED_KEYS}.",
        ) from None
    return _check_key_type(key, name, keys)


def _check_key_type(key: Any, name: str, keys: Keys = _KEYS) -> PublicKey:
    """Return the key. Raises BundleError if it is too short, or has a type that few programs support."""
    kind, bits = keys.describe(key)
    if kind in {"ed25519", "secp256r1"} or (kind == "rsa" and bits >= 2048):
        return cast("PublicKey", key)
    raise BundleError(f"{name}: this type of key is not supported", f"Supported keys: {SUPPORTED_KEYS}.")


def _sign(private: Any, message: bytes) -> bytes:
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa

    if isinstance(private, ec.EllipticCurvePrivateKey):
        return private.sign(message, ec.ECDSA(hashes.SHA256()))
    if isinstance(private, rsa.RSAPrivateKey):
        return private.sign(message, padding.PKCS1v15(), hashes.SHA256())
    signature: bytes = private.sign(message)
    return signature


def fingerprint(public: PublicKey, keys: Keys = _KEYS) -> str:
    """Return the SHA-256 of a key, as in `openssl pkey -pubin -in KEY.pub -outform DER | sha256sum`."""
    return hashlib.sha256(keys.encode(public)).hexdigest()


def _to_pem(public: PublicKey) -> str:
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    return public.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


class _Signature(Struct):
    sig: str


class _Envelope(Struct):
    """A DSSE envelope. Additional fields are ignored."""

    payload: str
    payloadType: str  # noqa: N815 - as DSSE has it
    signatures: list[_Signature]


class _Subject(Struct):
    digest: dict[str, str]


class _Predicate(Struct):
    public_key: str = ""


class _Statement(Struct):
    subject: list[_Subject]
    predicate: _Predicate


def verify_signature(envelope: bytes, manifest: bytes, public: PublicKey | None, keys: Keys = _KEYS) -> str:
    """Return the fingerprint of the key that signed the manifest. Raises InvalidBundle.

    Without `public`, the signature is verified with the key that it contains.
    """
    try:
        decoded = msgspec.json.decode(envelope, type=_Envelope)
        payload = base64.b64decode(decoded.payload, validate=True)
        signatures = [base64.b64decode(signature.sig, validate=True) for signature in decoded.signatures]
        contained_key = msgspec.json.decode(payload, type=_Statement).predicate.public_key
        key = public or public_key(contained_key.encode(), "its key", keys)
    except (msgspec.MsgspecError, ValueError, RecursionError, BundleError) as error:
        raise InvalidBundle(f"The signature cannot be read: {error}") from None
    signed = encode_for_signing(PAYLOAD_TYPE, payload)
    if not any(keys.is_signature(key, signature, signed) for signature in signatures):
        if public is None:
            raise InvalidBundle("The signature does not match the key that it contains.")
        raise InvalidBundle(
            f"The bundle was not signed with the key {fingerprint(public, keys)}.",
            hint="Check that this is the public key of the organization.",
        )
    check_statement(decoded.payloadType, payload, manifest)
    return fingerprint(key, keys)


def check_statement(kind: str, payload: bytes, manifest: bytes) -> None:
    """Check that a signed statement is about this manifest. Raises InvalidBundle."""
    try:
        subjects = msgspec.json.decode(payload, type=_Statement).subject if kind == PAYLOAD_TYPE else []
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise InvalidBundle(f"The signed statement cannot be read: {error}") from None
    if [subject.digest.get("sha256") for subject in subjects] != [hashlib.sha256(manifest).hexdigest()]:
        raise InvalidBundle(f"The signature does not match {MANIFEST}. The bundle was changed after it was signed.")
