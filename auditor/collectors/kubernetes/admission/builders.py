"""Paths of the builder in SLSA provenance, and patterns that match exactly one builder."""

import re

from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.regexps import search_globs

_WORKFLOW = re.compile(r"https://github\.com/[\w.-]+/[\w.-]+/\.github/workflows/[\w#.-]+@[^@]*")

PATHS = {"https://slsa.dev/provenance/v1": "runDetails.builder.id", "https://slsa.dev/provenance/v0.2": "builder.id"}


def list_builders(expression: str) -> list[str]:
    """Return the builders that a regular expression matches. [] unless it matches one text, or certain workflows."""
    if (literal := only_match(expression)) is not None:
        return [literal]
    patterns = search_globs(expression.replace("\\\\", "\\"))
    return patterns if all(map(is_one_workflow, patterns)) else []


def common_builders(conditions: list[set[str]]) -> set[str]:
    """Return the builders that meet all conditions. Each condition is a set of builders or their patterns."""
    return {
        builder
        for builder in set().union(*conditions)
        if all(any(matches(pattern, builder) for pattern in condition) for condition in conditions)
    }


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
