"""Verify signatures and attestations: who signed them, and for which digest.

Payloads, annotations, hints and media types are not trusted before the signature is verified. The result is valid,
invalid or unknown. It is unknown if the key of a trusted signer could not be read, or if other data for the
verification is missing.
"""

from collections.abc import Collection, Iterable
from contextlib import suppress
from datetime import datetime
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.readers.oci import certificates
from auditor.readers.oci import trust as trusted
from auditor.readers.oci.strict_json import (
    InvalidContent,
    UnsupportedContent,
    decode_base64,
    get_list,
    get_value,
    parse_object,
)
from auditor.readers.oci.timestamps import verify_timestamp
from auditor.readers.oci.transparency_log import LogEntry, SignedData, verify_entry
from auditor.readers.oci.trust import TrustedSigners
from auditor.readers.oci.trusted_root import TrustedRoot
from auditor.readers.text.times import format_time
from auditor.words import clip

SIMPLE_SIGNING = "application/vnd.dev.cosign.simplesigning.v1+json"
ENVELOPE = "application/vnd.dsse.envelope.v1+json"
BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json"
BUNDLES = frozenset(
    {
        BUNDLE,
        *(f"application/vnd.dev.sigstore.bundle+json;version=0.{minor}" for minor in (1, 2, 3)),
    }
)
IN_TOTO = "application/vnd.in-toto+json"
STATEMENTS = frozenset({"https://in-toto.io/Statement/v0.1", "https://in-toto.io/Statement/v1"})
SIGNATURE_TYPE = "https://sigstore.dev/cosign/sign/v1"
"""The predicate type of signatures by cosign 3. Attestations never have it."""
MAX_SIGNATURES = 8
_PAYLOAD_TYPE = "cosign container image signature"
NO_TRUSTED_SIGNERS = "no trusted signers are declared"
NOT_LOGGED = "it is in no transparency log, so the time of signing is unknown"
UNTRUSTED = "it was not created by a trusted signer"


class SignatureResult(Struct, frozen=True):
    """The result of a verification."""

    is_valid: bool | None
    """None means unknown."""
    fault: str = ""
    """Why the signature is not valid, as a clause."""
    signer: str = ""
    identity: str = ""
    logged_at: str = ""
    """When the signature was logged (RFC 3339)."""
    also_by: list[str] | None = []
    """Other trusted signers of the same data. None if the key of a signer could not be read."""
    run: str = ""
    """The URL of the CI run in the certificate of a trusted signer."""


class VerificationMaterial(Struct, frozen=True):
    """Data to verify a signature."""

    certificate: bytes = b""
    """The certificate of the signer."""
    log_entries: list[LogEntry] = []
    """The entries of transparency logs."""
    timestamps: list[bytes] = []
    """Timestamps of `envelope`, or of the signature if `envelope` is empty."""
    envelope: bytes = b""
    """The stored bytes of the envelope with cosign 2. Empty for a bundle."""
    max_signatures: int = MAX_SIGNATURES
    """The maximum number of signatures. A bundle must have exactly one, because it contains the data to verify one."""


class Statement(Struct, frozen=True):
    """A signed statement about an image."""

    predicate_type: str
    predicate: Any
    subject_digests: list[str]
    """The digests of the image and its platforms that the statement names."""


def verify_simple_signature(
    payload: bytes, signature: str, material: VerificationMaterial, digest: str, trust: TrustedSigners
) -> SignatureResult:
    """Verify a signature of cosign 2. Its payload contains the digest of the image."""
    try:
        result = _verify_signatures([decode_base64(signature)], payload, payload, material, trust)
        return (
            result
            if result.is_valid is False
            else _with_fault(result, _find_payload_error(parse_object(payload), digest))
        )
    except InvalidContent as error:
        return SignatureResult(False, str(error))


def _find_payload_error(payload: dict[str, Any], digest: str) -> str:
    """Return why a payload does not belong to this image, or ""."""
    content = _lower_keys(payload)
    kind = get_value(content, "critical", "type")
    if kind != _PAYLOAD_TYPE:
        return f"the signed data is not an image signature, but `{clip(str(kind))}`"
    image_digest = get_value(content, "critical", "image", "docker-manifest-digest")
    return "" if image_digest == digest else f"it belongs to another image: {clip(str(image_digest))}"


def _lower_keys(value: Any) -> Any:
    """Convert all keys to lower case, because Go ignores the letter case of keys."""
    if not isinstance(value, dict):
        return value
    result = {key.lower(): _lower_keys(item) for key, item in value.items()}
    if len(result) != len(value):
        raise InvalidContent("it contains a duplicate key")
    return result


def verify_envelope(
    envelope: Any, material: VerificationMaterial, digests: Collection[str], trust: TrustedSigners
) -> tuple[SignatureResult, Statement]:
    """Verify a statement in a DSSE envelope. It must be about one of `digests`."""
    no_statement = Statement("", None, [])
    try:
        if not isinstance(envelope, dict):
            raise InvalidContent("it has no envelope")
        payload = decode_base64(envelope.get("payload"), url_safe=True)
        signatures = [
            decode_base64(get_value(signature, "sig"), url_safe=True) for signature in get_list(envelope, "signatures")
        ]
        kind = envelope.get("payloadType")
        result = _verify_signatures(
            signatures, trusted.encode_for_signing(str(kind), payload), payload, material, trust
        )
    except InvalidContent as error:
        return SignatureResult(False, str(error)), no_statement
    if kind != IN_TOTO:
        return _with_fault(result, f"the signed data is not a statement, but `{clip(str(kind))}`"), no_statement
    try:
        statement = _parse_statement(parse_object(payload), digests)
    except InvalidContent as error:
        return _with_fault(result, str(error)), no_statement
    return (result if statement.subject_digests else _with_fault(result, "it belongs to another image")), statement


def _parse_statement(content: dict[str, Any], digests: Collection[str]) -> Statement:
    if content.get("_type") not in STATEMENTS:
        raise InvalidContent(f"the signed statement has the unknown version `{clip(str(content.get('_type')))}`")
    subjects = {f"sha256:{get_value(subject, 'digest', 'sha256')}" for subject in get_list(content, "subject")}
    kind = content.get("predicateType")
    return Statement(
        kind if isinstance(kind, str) else "",
        content.get("predicate"),
        [digest for digest in digests if digest in subjects],
    )


def _with_fault(result: SignatureResult, fault: str) -> SignatureResult:
    """Make a valid or unknown result invalid if there is an error in the signed data. A result that already is invalid
    keeps its error."""
    return replace(result, is_valid=False, fault=fault) if fault and result.is_valid is not False else result


def _verify_signatures(
    signatures: Iterable[bytes], data: bytes, payload: bytes, material: VerificationMaterial, trust: TrustedSigners
) -> SignatureResult:
    """Find the signer. Key IDs in the envelope are ignored."""
    candidates = list(signatures)
    if not 0 < len(candidates) <= material.max_signatures:
        return SignatureResult(False, f"it has {len(candidates)} signatures" if candidates else "it has no signature")
    matches = [
        (key, signature)
        for key in trust.keys
        for signature in candidates
        if trusted.is_signature(key.public, signature, data)
    ]
    if matches:
        key, signature = matches[0]
        logged_at = _find_log_time(SignedData(data, payload, signature, key.der, material.envelope), material, trust)
        others = None if trust.key_errors else sorted({other.signer for other, _ in matches} - {key.signer})
        return SignatureResult(True, signer=key.signer, identity=key.fingerprint, logged_at=logged_at, also_by=others)
    if trust.is_empty:
        return SignatureResult(None, NO_TRUSTED_SIGNERS)
    if trust.key_errors:
        return SignatureResult(None, trust.key_errors[0])
    if not material.certificate or not trust.identities:
        return SignatureResult(False, UNTRUSTED)
    if trust.root is None:
        return SignatureResult(None, trust.root_error)
    try:
        return _verify_keyless(candidates, data, payload, material, trust, trust.root)
    except UnsupportedContent as error:
        return SignatureResult(None, str(error))


def _find_log_time(signed: SignedData, material: VerificationMaterial, trust: TrustedSigners) -> str:
    """Return when a signature with a key was logged, or "" if this is unknown."""
    if trust.root is not None and material.log_entries:
        with suppress(InvalidContent, UnsupportedContent):
            return format_time(_find_signing_times(signed, material, trust.root)[0])
    return ""


def _find_signing_times(signed: SignedData, material: VerificationMaterial, root: TrustedRoot) -> list[datetime]:
    """Return the times at which the signature existed, from logs and timestamps. There is at least one.

    Raises InvalidContent, or UnsupportedContent if no time can be verified.
    """
    times = _verify_log_entries(signed, material, root)
    problem = ""
    for timestamp in material.timestamps:
        try:
            times.append(verify_timestamp(timestamp, material.envelope or signed.signature, root))
        except UnsupportedContent as error:
            problem = str(error)
    known_times = [moment for moment in times if moment is not None]
    if not known_times and not problem:
        raise InvalidContent("it has neither a log entry with a time nor a timestamp")
    if not known_times:
        raise UnsupportedContent(problem)
    return known_times


def _verify_log_entries(signed: SignedData, material: VerificationMaterial, root: TrustedRoot) -> list[datetime | None]:
    """Return the time in each log entry, or None for an entry without a time.

    Entries that cannot be verified are skipped if there is another one, because a signature can also be in a log that
    is not in the trusted root. Raises InvalidContent, UnsupportedContent.
    """
    times, problem = [], ""
    for entry in material.log_entries:
        try:
            times.append(verify_entry(entry, signed, root))
        except UnsupportedContent as error:
            problem = str(error)
    needs_entry = root.signature_logs or not material.timestamps
    if problem and not times and needs_entry:
        raise UnsupportedContent(problem)
    return times


def _verify_keyless(
    signatures: list[bytes],
    data: bytes,
    payload: bytes,
    material: VerificationMaterial,
    trust: TrustedSigners,
    root: TrustedRoot,
) -> SignatureResult:
    """Verify a signature with a certificate. The certificate was valid for some minutes only, so the time of signing
    must be known.

    Raises InvalidContent, UnsupportedContent.
    """
    certificate = certificates.load_certificate(material.certificate)
    signature = next(
        (signature for signature in signatures if trusted.is_signature(certificate.public_key(), signature, data)), None
    )
    if signature is None:
        return SignatureResult(False, "it was not created with the key of its certificate")
    if not material.log_entries and not material.timestamps:
        return SignatureResult(False, NOT_LOGGED)
    signed = SignedData(data, payload, signature, certificates.to_der(certificate), material.envelope)
    moments = _find_signing_times(signed, material, root)
    identities = [
        certificates.read_identity(certificate, root, moment) for moment in moments
    ]  # the certificate must be valid at all of these times
    identity = identities[0]
    if identity.must_be_logged and not material.log_entries:
        return SignatureResult(False, NOT_LOGGED)
    names, logged_at = ", ".join(identity.names), format_time(moments[0]) if material.log_entries else ""
    signers = [signer.signer for signer in trust.identities if identity.matches(signer)]
    if signers:
        others = sorted({*signers} - {signers[0]})
        return SignatureResult(
            True, signer=signers[0], identity=names, logged_at=logged_at, also_by=others, run=identity.run
        )
    fault = f"it was created by {names[:200]} (identity provider {identity.issuer[:100]}), who is not a trusted signer"
    return SignatureResult(False, fault, identity=names, logged_at=logged_at)
