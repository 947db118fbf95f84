"""Verify entries of a transparency log (Rekor), which prove that a signature was published.

Entries of version 1 also contain the time. Because entries are public and could be attached to any signature, an entry
is accepted only if it describes exactly this signature.
"""

import hashlib
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import msgspec
from msgspec import Struct

from auditor.readers.oci.strict_json import (
    InvalidContent,
    UnsupportedContent,
    decode_base64,
    get_list,
    get_text,
    get_value,
    parse_object,
)
from auditor.readers.oci.trust import is_signature
from auditor.readers.oci.trusted_root import Log, TrustedRoot

_WRONG_SIGNATURE = "its log entry belongs to another signature"
_HASHES = {"SHA2_256": "sha256", "SHA2_384": "sha384", "SHA2_512": "sha512"}
"""Hash algorithm in an entry of version 2 -> its name in version 1 and in Python. The key of the signer determines it."""
_UNSUPPORTED_HASH = "its log entry uses an unsupported hash algorithm"
_MAX_TIME = 2**40
"""The latest valid time of an entry, in seconds since 1970."""


class SignedData(Struct, frozen=True):
    """A signature and the data that its log entry must describe."""

    data: bytes
    """The signed bytes."""
    payload: bytes
    """The content of the signed bytes, without the DSSE encoding."""
    signature: bytes
    signer: bytes
    """The certificate or public key in DER format."""
    envelope: bytes = b""
    """The stored envelope, or b"" if unknown."""


class LogEntry(Struct, frozen=True):
    """An entry of a transparency log."""

    body: bytes
    """The logged data."""
    time: int
    index: int
    log: bytes
    promise: bytes
    """The log's signature of the entry."""
    proof: Any = None
    """The proof that the log contains the entry."""


def parse_annotated_entry(annotation: str) -> list[LogEntry]:
    """Parse the entry in an annotation of cosign 2. Raises InvalidContent."""
    if not annotation:
        return []
    value = parse_object(annotation.encode())
    payload = get_value(value, "Payload")
    try:
        log = bytes.fromhex(get_text(payload, "logID"))
    except ValueError:
        raise InvalidContent("its log entry does not identify the log") from None
    time, index = get_value(payload, "integratedTime"), get_value(payload, "logIndex")
    if not isinstance(time, int) or not isinstance(index, int):
        raise InvalidContent("its log entry has no time")
    return [
        LogEntry(
            decode_base64(get_value(payload, "body")),
            time,
            index,
            log,
            decode_base64(get_value(value, "SignedEntryTimestamp")),
        )
    ]


def parse_bundle_entries(material: Any) -> list[LogEntry]:
    """Parse the entries in a bundle. Raises InvalidContent."""
    return [_parse_bundle_entry(entry) for entry in get_list(material, "tlogEntries")]


def parse_annotated_timestamp(annotation: str) -> list[bytes]:
    """Parse the timestamp in an annotation of cosign 2. Raises InvalidContent."""
    return [decode_base64(get_value(parse_object(annotation.encode()), "SignedRFC3161Timestamp"))] if annotation else []


def parse_bundle_timestamps(material: Any) -> list[bytes]:
    """Parse the timestamps in a bundle. Raises InvalidContent."""
    timestamps = get_list(material, "timestampVerificationData", "rfc3161Timestamps")
    return [decode_base64(get_value(timestamp, "signedTimestamp")) for timestamp in timestamps]


def _parse_bundle_entry(entry: Any) -> LogEntry:
    promise = get_value(entry, "inclusionPromise", "signedEntryTimestamp")
    return LogEntry(
        decode_base64(get_value(entry, "canonicalizedBody")),
        _parse_number(entry, "integratedTime"),
        _parse_number(entry, "logIndex"),
        decode_base64(get_value(entry, "logId", "keyId")),
        decode_base64(promise) if promise else b"",
        get_value(entry, "inclusionProof") or {},
    )


def _parse_number(value: Any, name: str) -> int:
    raw = get_value(value, name)
    if raw is None:
        return 0  # bundles omit fields with the value 0
    try:
        number = int(raw)
    except ValueError, TypeError:
        number = -1
    if number < 0:
        raise InvalidContent(f"its log entry has no valid {name}")
    return number


def verify_entry(entry: LogEntry, signed: SignedData, root: TrustedRoot) -> datetime | None:
    """Verify an entry. Return when the signature was logged, or None if the entry has no time.

    Raises InvalidContent for an invalid entry, and UnsupportedContent if it cannot be verified.
    """
    logs = root.signature_logs.get(entry.log)
    if not logs:
        raise UnsupportedContent("its transparency log is not in the trusted root")
    moment = None
    if entry.promise or entry.proof is None:
        if not 0 < entry.time < _MAX_TIME:
            raise InvalidContent("its log entry has no time")
        moment = datetime.fromtimestamp(entry.time, UTC)
        logs = [log for log in logs if log.period.includes(moment)]
        _verify_promise(entry, logs)
    if entry.proof is not None:
        _verify_inclusion(entry, logs)
    _check_subject(parse_object(entry.body), signed)
    return moment


def _verify_promise(entry: LogEntry, logs: list[Log]) -> None:
    """Verify the log's signature of an entry. Raises InvalidContent."""
    signed_data = {
        "body": msgspec.to_builtins(entry.body),
        "integratedTime": entry.time,
        "logID": entry.log.hex(),
        "logIndex": entry.index,
    }
    if not any(is_signature(log.public, entry.promise, msgspec.json.encode(signed_data)) for log in logs):
        raise InvalidContent("its log entry is not signed by the log")


def _verify_inclusion(entry: LogEntry, logs: list[Log]) -> None:
    """Verify the proof that the log contains the entry. Raises InvalidContent.

    The hashes in the proof must lead to a root hash that the log signed (RFC 9162, 2.1.3.2; C2SP, "tlog-checkpoint").
    """
    number, size = _parse_number(entry.proof, "logIndex"), _parse_number(entry.proof, "treeSize")
    path = [decode_base64(sibling) for sibling in get_list(entry.proof, "hashes")]
    root_hash, last = hashlib.sha256(b"\0" + entry.body).digest(), size - 1
    is_valid = number < size
    for sibling in path:
        if last == 0:
            is_valid = False
            break
        if number % 2 or number == last:
            root_hash = hashlib.sha256(b"\1" + sibling + root_hash).digest()
            while number and not number % 2:
                number, last = number >> 1, last >> 1
        else:
            root_hash = hashlib.sha256(b"\1" + root_hash + sibling).digest()
        number, last = number >> 1, last >> 1
    if not is_valid or last or decode_base64(get_value(entry.proof, "rootHash")) != root_hash:
        raise InvalidContent("its log entry is not included in the log")
    note, _, signatures = get_text(entry.proof, "checkpoint", "envelope").partition("\n\n")
    lines = note.split("\n")
    if len(lines) < 3 or lines[1] != str(size) or decode_base64(lines[2]) != root_hash:
        raise InvalidContent("the signed checkpoint of the log does not match its log entry")
    for line in signatures.splitlines():
        signature = decode_base64(line.rpartition(" ")[2])
        if signature[:4] == entry.log[:4] and any(
            is_signature(log.public, signature[4:], f"{note}\n".encode()) for log in logs
        ):
            return
    raise InvalidContent("the checkpoint of the log is not signed by the log")


def _check_subject(body: dict[str, Any], signed: SignedData) -> None:
    """Check that an entry describes this signature, its data, and its certificate or key.

    Raises InvalidContent, UnsupportedContent.
    """
    kind, spec = f"{get_text(body, 'kind')}/{get_text(body, 'apiVersion')}", get_value(body, "spec")
    logged_data = signed.payload
    if kind == "hashedrekord/0.0.2":
        _check_subject_v2(get_value(spec, "hashedRekordV002"), signed)
        return
    if kind == "hashedrekord/0.0.1":
        logged_hash = get_value(spec, "data", "hash")
        signature = decode_base64(get_value(spec, "signature", "content"))
        signer = get_value(spec, "signature", "publicKey", "content")
    elif kind == "dsse/0.0.1":
        logged_hash = get_value(spec, "payloadHash")
        signature, signer = (
            decode_base64(_get_single(spec, "signatures", "signature")),
            _get_single(spec, "signatures", "verifier"),
        )
    elif kind == "intoto/0.0.2":
        logged_hash = get_value(spec, "content", "payloadHash")
        envelope = get_value(spec, "content", "envelope")
        signature = decode_base64(decode_base64(_get_single(envelope, "signatures", "sig")).decode("ascii", "replace"))
        signer = _get_single(envelope, "signatures", "publicKey")
    elif kind == "intoto/0.0.1" and signed.envelope:
        logged_hash, logged_data = get_value(spec, "content", "hash"), signed.envelope
        signature, signer = signed.signature, get_value(spec, "publicKey")
    else:
        raise UnsupportedContent(f"its log entry has the unsupported type {kind[:40]}")
    is_optional = kind == "intoto/0.0.2" and logged_hash is None  # the entry contains the signature in any case
    if (
        not (is_optional or _is_hash_of(logged_hash, logged_data))
        or signature != signed.signature
        or signed.signer not in _read_signer(decode_base64(signer))
    ):
        raise InvalidContent(_WRONG_SIGNATURE)


def _is_hash_of(value: Any, data: bytes) -> bool:
    """Return whether a hash in an entry of version 1 belongs to the data. Raises UnsupportedContent."""
    algorithm = get_text(value, "algorithm") or "sha256"
    if algorithm not in _HASHES.values():
        raise UnsupportedContent(_UNSUPPORTED_HASH)
    return get_text(value, "value") == hashlib.new(algorithm, data).hexdigest()


def _check_subject_v2(spec: Any, signed: SignedData) -> None:
    """Like `_check_subject`, for an entry of version 2. Raises InvalidContent, UnsupportedContent."""
    algorithm = _HASHES.get(get_text(spec, "data", "algorithm"))
    if algorithm is None:
        raise UnsupportedContent(_UNSUPPORTED_HASH)
    verifier = get_value(spec, "signature", "verifier")
    signer = get_value(verifier, "x509Certificate", "rawBytes") or get_value(verifier, "publicKey", "rawBytes")
    logged = [
        decode_base64(value)
        for value in (get_value(spec, "data", "digest"), get_value(spec, "signature", "content"), signer)
    ]
    if logged != [hashlib.new(algorithm, signed.data).digest(), signed.signature, signed.signer]:
        raise InvalidContent(_WRONG_SIGNATURE)


def _get_single(value: Any, name: str, field: str) -> Any:
    """Return a field of the only item in a list. Raises InvalidContent if there are more or none."""
    items = get_list(value, name)
    if len(items) != 1:
        raise InvalidContent(_WRONG_SIGNATURE)
    return get_value(items[0], field)


def _read_signer(pem: bytes) -> Iterator[bytes]:
    """Yield the certificate or public key of an entry in DER format, because its PEM text can have other line
    breaks."""
    from cryptography import x509
    from cryptography.hazmat.primitives import serialization

    try:
        if b"CERTIFICATE" in pem:
            yield x509.load_pem_x509_certificate(pem).public_bytes(serialization.Encoding.DER)
        else:
            form = serialization.PublicFormat.SubjectPublicKeyInfo
            yield serialization.load_pem_public_key(pem).public_bytes(serialization.Encoding.DER, form)
    except ValueError:
        raise InvalidContent("its log entry does not identify the signer") from None
