"""Find the placeholders of fixes, such as `FILL_IN_HOST`, in facts. Such a fact causes no passed result."""

from __future__ import annotations

import re

import msgspec

from auditor.model.gap import Gap, gap_at
from auditor.model.record import Fact

NAMES = ("APP_ID", "COMMAND", "DIGEST", "ENVIRONMENT", "HOST", "IMAGE", "NAME", "OWNER", "REPOSITORY", "TEAM")
_PLACEHOLDER = re.compile(rb"fill_in_(?:%s)\b" % "|".join(NAMES).lower().encode())


def find_placeholder(kind: str, identity: str, fact: Fact) -> Gap | None:
    """Return a gap if a fact from a file contains a placeholder. Facts contain some names in lower case."""
    match = _PLACEHOLDER.search(msgspec.json.encode(fact).lower()) if fact.origin == "file" else None
    if match is None:
        return None
    name = match[0].decode().upper()
    reason = f"The file still contains the placeholder `{name}`."
    return gap_at(fact.at, kind, identity, reason, hint=f"Replace `{name}` with your value.", unapplied=True)
