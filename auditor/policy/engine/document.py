"""Check that both engines read a document in the same way.

OPA reads invalid JSON as YAML and allows 10,000 nested levels. The embedded engine allows 127.
"""

import json
import re

import msgspec

from auditor.errors import EvidenceError

MAX_DEPTH = 64

_ESCAPE = re.compile(rb'\\[\\"]')
_FOLD = bytes.maketrans(b"{}", b"[]")
_DROP = bytes(code for code in range(256) if code not in b'[]{}"')
_NUMBERS = bytes.maketrans(b"123456789E}{", b"000000000e][")
_TEXT = bytes(code for code in range(256) if code not in b'[]{}",0123456789eE- ')
_HUGE = re.compile(rb"0e0000*+ *+[,\]]")  # an exponent with three digits or more, in an outline


class EncodedFacts(bytes):
    """A document that was encoded from records. Their types allow neither deep nesting nor infinite numbers."""


def check(document: bytes) -> None:
    """Raise EvidenceError unless the document is a JSON object in UTF-8 with finite numbers and at most MAX_DEPTH
    nested levels."""
    outline = _remove_escapes(document).translate(_NUMBERS, _TEXT)  # only the structure and the shape of numbers
    if depth(outline) > MAX_DEPTH:
        raise EvidenceError(f"the document is nested deeper than {MAX_DEPTH} levels")
    try:
        if not document.isascii():
            document.decode()
        msgspec.json.decode(document, type=msgspec.Raw)
        if _HUGE.search(outline):
            json.loads(document, parse_float=_finite)
    except (UnicodeDecodeError, RecursionError, ValueError, msgspec.DecodeError) as error:
        raise EvidenceError(f"the document is not JSON: {error}") from None
    if not document.lstrip(b" \t\r\n").startswith(b"{"):
        raise EvidenceError("the document is not a JSON object")


def depth(document: bytes) -> int:
    """Return the number of nested levels in a JSON document, at most MAX_DEPTH + 1. For invalid JSON, unclosed brackets
    count.

    The function removes everything except quotes and brackets, then pairs of quotes, then strings. After that, it
    removes empty brackets, which is one level each time.
    """
    brackets = _remove_escapes(document).translate(_FOLD, _DROP).replace(b'""', b"")
    if b'"' in brackets:
        brackets = b"".join(brackets.split(b'"')[::2])
    rounds = 0
    while brackets and rounds <= MAX_DEPTH:
        outer = brackets.replace(b"[]", b"")
        if len(outer) == len(brackets):
            return min(rounds + brackets.count(b"["), MAX_DEPTH + 1)
        brackets, rounds = outer, rounds + 1
    return rounds


def _remove_escapes(document: bytes) -> bytes:
    """Return a document without escaped quotes and backslashes."""
    return _ESCAPE.sub(b"", document) if b"\\" in document else document


def _finite(text: str) -> float:
    value = float(text)
    if value in (float("inf"), float("-inf")):
        raise ValueError(f"the number {text} is too large")
    return value
