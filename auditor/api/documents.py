"""Reads the files that are arguments of commands."""

from __future__ import annotations

import codecs
import sys
from pathlib import Path

import msgspec

from auditor.errors import EvidenceError
from auditor.readers.text import files

MAX_DOCUMENT = 2 * 1024**3
"""Maximum size in bytes. The evidence of 10,000 services has about 850 MB."""
_CHUNK = 1024 * 1024
_ENCODING_HINT = "Save it as UTF-8. To write a report without the shell, use `--format json=FILE`."


def read_document(path: Path, limit: int = MAX_DOCUMENT) -> bytes:
    """Return the content of a file, or of stdin for `-`, with at most `limit` bytes. Raises EvidenceError without the
    name of the file."""
    if str(path) == "-":
        data = sys.stdin.buffer.read(limit + 1)
        if len(data) > limit:
            raise EvidenceError(f"the input is larger than {limit // 1024**2} MiB")
    else:
        try:
            data = files.read(path, limit=limit)
        except files.Unreadable as trouble:
            raise EvidenceError(trouble.reason, trouble.hint or "Check the path.") from None
    _check_json(data)
    return data


def _check_json(data: bytes) -> None:
    """Raise EvidenceError for a JSON document that is incomplete or was saved in another encoding."""
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE, b"{\0", b"\0{")):
        raise EvidenceError("the file is saved as UTF-16, not as UTF-8", _ENCODING_HINT)
    if not data.startswith(b"{"):
        return
    if not data[-1024:].rstrip().endswith(b"}"):
        raise EvidenceError("the file is incomplete: its end is missing", "Download or create it again.")
    decoder = codecs.getincrementaldecoder("utf-8")()
    try:
        for start in range(0, 0 if data.isascii() else len(data), _CHUNK):
            decoder.decode(data[start : start + _CHUNK])
    except UnicodeDecodeError:
        raise EvidenceError(
            "the file is saved in another encoding than UTF-8, such as Latin-1", _ENCODING_HINT
        ) from None


_TYPICAL_KEYS = {"report": {"results", "prerequisites"}, "evidence": {"containers", "readable"}}
"""Type of document -> keys that only this type has."""


def refuse_other(data: bytes, unexpected: str, hint: str) -> None:
    """Raise EvidenceError if the document has the type `unexpected`, `report` or `evidence`. `hint` is the command to
    use instead."""
    try:
        keys = msgspec.json.decode(data, type=dict[str, msgspec.Raw]).keys()
    except (msgspec.DecodeError, RecursionError):
        return
    if _TYPICAL_KEYS[unexpected] <= keys:
        raise EvidenceError("this is a report" if unexpected == "report" else "this is an evidence file", hint)
