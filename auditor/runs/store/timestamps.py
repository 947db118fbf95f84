"""The RFC 3161 timestamps of run records, such as `timestamps/00000042.tsr`.

Each record contains the hash of the previous one, so a timestamp also proves that all earlier runs existed at its time.
This module reads what a timestamp states, also in `verify.html`, which cannot load `rfc3161-client`.
`auditor/runs/bundle/timestamp.py` requests timestamps and verifies their signatures.
"""

import hashlib
from datetime import UTC, datetime
from itertools import islice

from auditor.readers.der import InvalidDer, split_der
from auditor.readers.text.times import format_time
from auditor.runs.store.objects import Objects

TIMESTAMPS = "timestamps"
_SHA256 = bytes.fromhex("608648016503040201")
"""The object identifier of SHA-256 in DER."""
_TST_INFO = (0, 1, 1, 0, 2, 1, 0, 0)
"""Position of TSTInfo in a file: TimeStampResp, timeStampToken, content, SignedData, encapContentInfo, eContent, its
octet string, and the sequence in it."""
_CERTIFICATES = (0, 1, 1, 0, 3)
"""Position of the certificates, which follow encapContentInfo."""
_MAX_CERTIFICATES = 100


def timestamp_path(number: int) -> str:
    """Return the path of the timestamp of a run."""
    return f"{TIMESTAMPS}/{number:08}.tsr"


def list_timestamps(objects: Objects, last: int) -> dict[str, int]:
    """Return the existing timestamps of the runs up to number `last`: path -> number. Raises StoreError."""
    numbers = {timestamp_path(number): number for number in range(1, last + 1)}
    return {path: numbers[path] for path in objects.names(TIMESTAMPS) if path in numbers}


def read_time(stamp: bytes, record: bytes) -> str:
    """Return the time in the timestamp of a record, without verifying its signature. Raises ValueError, whose message
    continues the path of the timestamp."""
    try:
        info = _find_element(stamp, *_TST_INFO)
        algorithm, digest = _find_element(info, 2, 0, 0), _find_element(info, 2, 1)
        time = datetime.strptime(_find_element(info, 4)[:14].decode(), "%Y%m%d%H%M%S").replace(tzinfo=UTC)
    except IndexError, ValueError:
        raise ValueError("is not a valid timestamp") from None
    if algorithm != _SHA256 or digest != hashlib.sha256(record).digest():
        raise ValueError("belongs to another record")
    return format_time(time)


def sort_certificates(stamp: bytes) -> bytes:
    """Return a timestamp with its certificates in the order that DER requires. A damaged one is returned unchanged.

    Some authorities use the order of the chain, which `rfc3161-client` rejects. The order is not signed.
    """
    try:
        content = _find_element(stamp, *_CERTIFICATES)
        certificates = [value.whole for value in islice(split_der(content), _MAX_CERTIFICATES)]
    except IndexError, InvalidDer:
        return stamp
    return stamp.replace(b"".join(certificates), b"".join(sorted(certificates)), 1)


def _find_element(data: bytes, *positions: int) -> bytes:
    """Return the content of a nested DER element, given its position on each level. Raises IndexError and
    InvalidDer."""
    for position in positions:
        data = list(islice(split_der(data), position + 1))[position].content
    return data
