"""Find references in a text: `${NAME}`, `$(command)`, `${{ expression }}`."""

from __future__ import annotations

import re

from auditor.readers.text.regex import compile_lazily

# References are rarely nested. Inner ones become part of the name.
_REFERENCE = compile_lazily(r"\$\{\{[^}]*\}\}|\$\{[^{}]*\}|\$\([^()]*(?:\([^()]*\)[^()]*)*\)")


def mask_references(text: str) -> str:
    """Return the text with every reference replaced by the same number of `x`."""
    for _ in range(4 if "$" in text else 0):
        masked_text = _REFERENCE.sub(lambda match: "x" * len(match[0]), text)
        if masked_text == text:
            return masked_text
        text = masked_text
    return text


def is_reference(text: str) -> bool:
    """Return whether the whole text is a single reference."""
    return _REFERENCE.fullmatch(text) is not None or (text.startswith("$(") and set(mask_references(text)) == {"x"})


def split_words(text: str) -> list[str]:
    """Split a text at whitespace, except inside references."""
    mask = mask_references(text)
    words, start = [], 0
    for match in re.finditer(r"\S+", mask):
        start = match.start()
        words.append(text[start : match.end()])
    return words
