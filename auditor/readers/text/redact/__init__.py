"""Find literal secrets in a text, and replace them before the text is shown or stored.

formats: tokens, private keys and URLs, which are recognized without a context.
assignments, nested: values of keys such as `DB_PASS`. keys decides which keys these are.
commands: values of options such as `--password`.
encoded: the same in strings with escapes, and in base64.
values: distinguishes literals from references such as `${{ secrets.X }}`, which stay readable.

The rules need no parser, because they also apply to invalid files, to parts of files and to messages. They are only a
second protection, for the terminal and for the values that a control evaluates: facts omit all other literals.
"""

import re
from collections.abc import Iterable
from functools import partial

from auditor.readers.text.redact import assignments, commands, encoded, formats, keys
from auditor.readers.text.redact.values import MARK, Span, is_distinctive, literal_parts
from auditor.readers.text.text_cache import cache_by_text

__all__ = [
    "MARK",
    "find_secrets",
    "is_distinctive",
    "is_secret_entry",
    "is_secret_setting",
    "remove_secrets",
    "replace_spans",
]

_MAX_ENCODINGS = 3
_LARGE = 20_000
"""Larger texts, such as schemas, repeat most of their lines, so the distinct lines are searched first."""
_NAME = re.compile(r"[A-Za-z0-9_./#-]*+")
"""A text without a character that separates a key or a command from a value, such as most IDs."""
_LINE_BREAK = re.compile("\r\n|[\n\r\x85\u2028\u2029]")


def find_secrets(text: str, depth: int = 0) -> list[Span]:
    """Return where the secrets in a text start and end, in order and without overlaps. `depth`: how often it was
    decoded."""
    lower = _to_lower_ascii(text)
    lines = text if len(text) < _LARGE else "\n".join(set(map(str.lstrip, text.split("\n"))))
    lower_lines = lower if lines is text else _to_lower_ascii(lines)
    spans = [*formats.find(text, lower, lines, lower_lines)]
    if not _NAME.fullmatch(text):
        spans += [*assignments.find(text, lower, lower_lines), *commands.find(text, lines)]
    if depth < _MAX_ENCODINGS and encoded.may_be_encoded(text):
        find_decoded = partial(find_secrets, depth=depth + 1)
        spans += [*encoded.find_in_strings(text, find_decoded), *encoded.find_in_base64(text, lower, find_decoded)]
    return _merge(formats.without_public_keys(text, spans)) if spans else []


def _to_lower_ascii(text: str) -> str:
    """Return a text of the same length in lower case, with `?` for characters outside of ASCII."""
    return text.lower() if text.isascii() else text.encode("ascii", "replace").decode().lower()


def remove_secrets(text: str) -> str:
    """Replace the secrets in a text, and keep its line breaks."""
    if _NAME.fullmatch(text):  # only a token or base64 can be a secret in it
        if not (encoded.may_be_encoded(text) or formats.may_contain_token(text)):
            return text
        if "#" in text:  # many IDs share each part, and no token contains `#`
            return "#".join(map(_redact_part, text.split("#")))
    return replace_spans(text, find_secrets(text))


_redact_part = cache_by_text(remove_secrets)


def is_secret_entry(key: str, value: str) -> bool:
    """Return whether the name of a key shows that its value is a secret."""
    secrecy = keys.classify(key)
    return bool(secrecy) and any(literal_parts(value, 0, len(value), is_certain=secrecy == "certain"))


def is_secret_setting(key: str, value: str) -> bool:
    """Return whether a value for Helm must not be copied. Words such as `auth=oidc` are needed to render the chart."""
    line = f"{key.rpartition('.')[2]}: {value}"
    return is_distinctive(value) and remove_secrets(line) != line


def _merge(spans: Iterable[Span]) -> list[Span]:
    merged: list[Span] = []
    for start, end in sorted(spans):
        if merged and start <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged


def replace_spans(text: str, spans: Iterable[Span]) -> str:
    """Replace the result of `find_secrets` in a text, and keep its line breaks."""
    parts, position = [], 0
    for start, end in spans:
        parts += [text[position:start], MARK, *_LINE_BREAK.findall(text, start, end)]
        position = end
    return "".join([*parts, text[position:]]) if parts else text
