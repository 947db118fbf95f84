"""Adapt suggested settings to an `auditor.yaml` that has `scope`, where a second `scope` would be a duplicate key."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.model.gap import Gap
from auditor.readers.text.regex import compile_lazily

_LINE = compile_lazily(r"scope: \{(\w+): (?:\{(\w+): )?\[(.+)\]\}\}?")
_IN_HINT = compile_lazily(r"`(scope: \{[^`]+)` to auditor\.yaml|them to auditor\.yaml: `(scope: \{[^`]+)`")


def describe_entry(line: str) -> str:
    """Return "ENTRY to the list KEY" for a line that sets a list in `scope`, and "" for any other text."""
    match = _LINE.fullmatch(line)
    if match is None:
        return ""
    key = ".".join(filter(None, ["scope", match[1], match[2]]))
    return f"`{match[3]}` to the list `{key}` in auditor.yaml"


def adapt_hint(hint: str) -> str:
    """Return a hint that names the entry to add instead of a whole line."""
    return _IN_HINT.sub(lambda match: describe_entry(match[1] or match[2]) or match[0], hint)


def adapt_gap(gap: Gap) -> Gap:
    """Return a gap with an adapted hint."""
    return replace(gap, hint=adapt_hint(gap.hint)) if "`scope: {" in gap.hint else gap
