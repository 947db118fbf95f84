"""Paths of the builder in SLSA provenance, and patterns that match exactly one builder."""

from __future__ import annotations

from auditor.readers.text.regex import compile_lazily

_WORKFLOW = compile_lazily(r"https://github\.com/[\w.-]+/[\w.-]+/\.github/workflows/[\w.-]+@[^@]*")

PATHS = {"https://slsa.dev/provenance/v1": "runDetails.builder.id", "https://slsa.dev/provenance/v0.2": "builder.id"}


def only_match(pattern: str) -> str | None:
    """Return the only text that a regular expression matches, None if it matches several."""
    if not pattern.startswith("^") or not pattern.endswith("$") or pattern.endswith("\\$"):
        return None
    literal, escaped = "", False
    for char in pattern[1:-1].replace("\\\\", "\\"):
        if escaped:
            if char.isalnum():
                return None
            literal, escaped = literal + char, False
        elif char == "\\":
            escaped = True
        elif char in ".[](){}*+?|^$":
            return None
        else:
            literal += char
    return None if escaped else literal


def is_one_workflow(pattern: str) -> bool:
    """Return whether a glob accepts one workflow file of GitHub, if only its branch or tag is a pattern. Each release has
    another tag."""
    return _WORKFLOW.fullmatch(pattern) is not None
