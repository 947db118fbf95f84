"""Find references in a text: `${NAME}`, `$(command)`, `${{ expression }}`."""

import re

from auditor.readers.text.text_cache import cache_by_text

# References are rarely nested. Inner ones become part of the name.
_REFERENCE = re.compile(r"\$\{\{[^}]*+(?>\}[^}$]++)*+\}\}|\$\{[^{}]*\}|\$\([^()]*(?:\([^()]*\)[^()]*)*\)")


def mask_references(text: str) -> str:
    """Return the text with every reference replaced by the same number of `x`."""
    return _mask(text) if "$" in text else text


@cache_by_text
def _mask(text: str) -> str:
    for _ in range(4):
        masked_text = _REFERENCE.sub(lambda match: "x" * len(match[0]), text)
        if masked_text == text:
            return masked_text
        text = masked_text
    return text


def list_references(text: str) -> list[str]:
    """Return the different references in a text."""
    return list(dict.fromkeys(_REFERENCE.findall(text))) if "$" in text else []


def find_reference_spans(text: str) -> list[tuple[int, int]]:
    """Return where each reference starts and ends. Those inside of another one are part of it."""
    spans: list[tuple[int, int]] = []
    for _ in range(4 if "$" in text else 0):
        for start, end in (match.span() for match in _REFERENCE.finditer(text)):
            spans = [span for span in spans if not start <= span[0] < end] + [(start, end)]
        text = _REFERENCE.sub(lambda match: "x" * len(match[0]), text)
    return sorted(spans)


def is_reference(text: str) -> bool:
    """Return whether the whole text is a single reference."""
    return _REFERENCE.fullmatch(text) is not None or (text.startswith("$(") and set(mask_references(text)) == {"x"})


def split_words(text: str) -> list[str]:
    """Split a text at whitespace, except inside references."""
    if "$" not in text:
        return text.split()
    return [text[match.start() : match.end()] for match in re.finditer(r"\S+", mask_references(text))]
