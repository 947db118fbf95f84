"""Find secrets in encoded parts of a text: in strings with escapes, such as those of JSON, and in base64."""

import base64
import re
import string
from bisect import bisect_left
from collections.abc import Callable, Iterator

from auditor.readers.text.redact.values import Span
from auditor.readers.text.text_cache import cache_by_text

_STRING = re.compile(r'"(?P<content>[^"\\\n]*+(?>\\.[^"\\\n]*+)*+)"?')
_ESCAPE = re.compile(r'\\[nrt"\\]')
_UNESCAPED = {"\\n": "\n", "\\r": "\r", "\\t": "\t", '\\"': '"', "\\\\": "\\"}
_BASE64 = re.compile(r"[A-Za-z0-9+/]++(?>\r?\n[ \t]*[A-Za-z0-9+/]++(?=[\r\n=]|\Z))*+={0,2}")
_BASE64_AS_A = bytes.maketrans(f"{string.ascii_lowercase}{string.digits}+/".encode(), b"a" * 38)
_SHORTEST_BASE64 = b"a" * 40

type FindSecrets = Callable[[str], list[Span]]


def may_be_encoded(text: str) -> bool:
    """Return False if a text is too short for base64 and has no escapes."""
    return len(text) >= len(_SHORTEST_BASE64) or "\\" in text


def find_in_strings(text: str, find_secrets: FindSecrets) -> Iterator[Span]:
    """Yield the secrets in the strings that have escapes."""
    end = 0
    while (backslash := text.find("\\", end)) >= 0:
        line_end = text.find("\n", backslash)
        end = len(text) if line_end < 0 else line_end
        for quoted in _STRING.finditer(text, text.rfind("\n", 0, backslash) + 1, end):
            content, start = quoted["content"], quoted.start("content")
            if escapes := [escape.start() - number for number, escape in enumerate(_ESCAPE.finditer(content))]:
                for first, last in find_secrets(_ESCAPE.sub(lambda match: _UNESCAPED[match[0]], content)):
                    yield start + first + bisect_left(escapes, first), start + last + bisect_left(escapes, last)


def find_in_base64(text: str, lower: str, find_secrets: FindSecrets) -> Iterator[Span]:
    """Yield the texts in base64 that contain a secret. `lower`: the text in lower case and ASCII."""
    shape, end = lower.encode().translate(_BASE64_AS_A), 0  # a search in it is faster than a regular expression
    while (start := shape.find(_SHORTEST_BASE64, end)) >= 0 and (match := _BASE64.match(text, start)):
        end = match.end()
        if (decoded := _decode(match[0])) and find_secrets(decoded):
            yield start, end


@cache_by_text  # such as the digests of images
def _decode(encoded: str) -> str:
    """Return a text from base64, "" for other data."""
    try:
        return base64.b64decode(encoded).decode()
    except ValueError:
        return ""
