"""Distinguish changes of a policy that can change its results from changes of its descriptions."""

import re

_METADATA = re.compile(r"(?m)^# METADATA[ \t]*\n(?:#.*\n)*(?=package\s)")
_DESCRIPTIONS = re.compile(
    r"(?m)^#( +)(?:title|description|related_resources|risk|summary|subjects_description|frameworks|remediation"
    r"|remediation_examples|examples|added_in):.*\n(?:#(?:\1[ -].*| *)\n)*"
)
"""A key of METADATA that no evaluation reads, with its value."""
_PARAMETERS = re.compile(r"(?m)^#( +)parameters:.*\n(?:#(?:\1 .*| *)\n)*")


def has_same_logic(before: str | None, after: str | None) -> bool:
    """Return whether two versions of a policy differ at most in descriptions, such as the title or the frameworks.
    None stands for a policy that does not exist."""
    return before == after or (before is not None and after is not None and _logic(before) == _logic(after))


def _logic(policy: str) -> str:
    return _METADATA.sub(lambda block: _without_descriptions(block[0]), policy, count=1)


def _without_descriptions(metadata: str) -> str:
    """Parameters are kept entirely, because they can have any name."""
    parameters = _PARAMETERS.search(metadata)
    return _DESCRIPTIONS.sub("", _PARAMETERS.sub("", metadata)) + (parameters[0] if parameters else "")
