"""Parse signed or untrusted data strictly: JSON without duplicate keys, and base64 without other characters."""

import base64
import contextlib
import json
import re
from typing import Any, NoReturn

import msgspec

from auditor.words import clip

_UNNECESSARY_ESCAPES = {b"\\u0026": b"&", b"\\u003c": b"<", b"\\u003e": b">"}
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}")


class InvalidContent(Exception):
    """The content is invalid. The message is a clause."""


class UnsupportedContent(Exception):
    """The content may be valid, but is not supported. The message is a clause."""


def parse_json(data: bytes) -> Any:
    """Parse JSON in UTF-8. Raises InvalidContent, also for duplicate keys, because another parser could use the other
    value."""
    # fast path: if encoding returns the same bytes, there are no duplicate keys (a third of the time for an SBOM)
    with contextlib.suppress(ValueError, RecursionError):
        value = msgspec.json.decode(data)
        if msgspec.json.encode(value) == _unescape(data):
            return value
    try:
        return json.loads(data.decode("utf-8"), object_pairs_hook=_build_object, parse_constant=_reject_number)
    except UnicodeDecodeError:
        raise InvalidContent("it is not UTF-8") from None
    except ValueError, RecursionError:
        raise InvalidContent("it is not JSON") from None


def _unescape(data: bytes) -> bytes:
    """Replace the unnecessary escape sequences that Go writes."""
    if b"\\" in data and b"\\u00" in data:  # searching for a single byte is much faster
        for escaped, plain in _UNNECESSARY_ESCAPES.items():
            data = data.replace(escaped, plain)
    return data


def parse_object(data: bytes) -> dict[str, Any]:
    """Parse a JSON object. Raises InvalidContent."""
    value = parse_json(data)
    if not isinstance(value, dict):
        raise InvalidContent("it is not a JSON object")
    return value


def _build_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Build an object from its pairs. Raises InvalidContent for duplicate keys."""
    result = dict(pairs)
    if len(result) != len(pairs):
        names = [name for name, _ in pairs]
        duplicate = next(name for name in names if names.count(name) > 1)
        raise InvalidContent(f"it contains the duplicate key `{clip(duplicate)}`")
    return result


def _reject_number(text: str) -> NoReturn:
    raise InvalidContent(f"it contains the invalid number {text}")


def decode_base64(text: Any, *, url_safe: bool = False) -> bytes:
    """Decode base64, with `url_safe` also in the URL-safe alphabet. Raises InvalidContent."""
    if isinstance(text, str):
        if url_safe:
            text = text.replace("-", "+").replace("_", "/")
            text += "=" * (-len(text) % 4)
        with contextlib.suppress(msgspec.ValidationError):
            return msgspec.convert(text, bytes)  # stricter than the standard library, and four times as fast
        with contextlib.suppress(ValueError):
            return base64.b64decode(text, validate=True)
    raise InvalidContent("it contains invalid base64")


def is_digest(value: Any) -> bool:
    """Return whether the value is `sha256:` and 64 lower-case hexadecimal digits."""
    return isinstance(value, str) and _DIGEST.fullmatch(value) is not None


def get_value(value: Any, *path: str | int) -> Any:
    """Return the value at a path of keys and indexes, or None if the path does not exist."""
    for step in path:
        if isinstance(value, dict) and isinstance(step, str):
            value = value.get(step)
        elif isinstance(value, list) and isinstance(step, int) and step < len(value):
            value = value[step]
        else:
            return None
    return value


def get_text(value: Any, *path: str | int) -> str:
    """Return the text at a path, or "" if there is none."""
    item = get_value(value, *path)
    return item if isinstance(item, str) else ""


def get_list(value: Any, *path: str | int) -> list[Any]:
    """Return the list at a path, or [] if there is none."""
    item = get_value(value, *path)
    return item if isinstance(item, list) else []
