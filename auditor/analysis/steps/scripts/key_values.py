"""Find `KEY: VALUE` in texts that are not valid JSON or YAML because they contain references, or that are code."""

import re
from collections.abc import Iterator

from auditor.readers.text.references import mask_references

_MAX_TEXT = 20_000
_PAIR = re.compile(
    r"""(?<![\w/.@-])([A-Za-z_][\w-]{0,80})(["']?):([ \t]*)(?:(["'`])([^\n]{0,1000}?)\4|([^\s,{}\[\]"']+))"""
)


def find_pairs(text: str, *, spaced: bool = False) -> Iterator[tuple[str, str]]:
    """Yield the key and value of each scalar, at any depth. `spaced`: a key without quotes needs a blank after its colon,
    as in YAML."""
    text = text[:_MAX_TEXT]
    for match in _PAIR.finditer(mask_references(text)) if ":" in text else ():
        if match[2] or match[3] or not spaced:
            start, end = match.span(5 if match[4] else 6)
            yield match[1], text[start:end]


def find_closing_bracket(text: str, start: int) -> int:
    """Return the position of the parenthesis that closes one before `start`, or the length of the text."""
    depth = 1
    for index in range(start, len(text)):
        depth += {"(": 1, ")": -1}.get(text[index], 0)
        if depth == 0:
            return index
    return len(text)
