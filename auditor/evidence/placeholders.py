"""Find the placeholders of fixes, such as `FILL_IN_HOST`. A fact with a placeholder causes no passed result."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import msgspec

from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.readers.text.regex import compile_lazily

NAMES = ("COMMAND", "DIGEST", "HOST", "ID", "IMAGE", "NAME", "NUMBER", "OPTIONS", "REPOSITORY", "SECRET", "TAG", "TEAM")
"""What follows `FILL_IN_` in the texts for files. Other names can belong to the templates of a repository."""
_PLACEHOLDER = compile_lazily(rf"\bFILL_IN_(?:{'|'.join(NAMES)})\b")


def find_placeholders(text: bytes) -> dict[int, str]:
    """Return the placeholders in a file by line."""
    lines = text.decode(errors="replace").split("\n") if b"FILL_IN_" in text else []
    matches = ((number, _PLACEHOLDER.search(line.partition("# ")[0])) for number, line in enumerate(lines, 1))
    return {number: match[0] for number, match in matches if match}


def find_gap(
    kind: str, identity: str, fact: Fact, places: Iterable[At], by_source: Mapping[str, Mapping[int, str]]
) -> Gap | None:
    """Return a gap if a fact refers to a line with a placeholder, or contains a placeholder of one of its files."""
    for at in places:
        for line, name in by_source.get(at.source, {}).items():
            if line == at.line or name.lower().encode() in msgspec.json.encode(fact).lower():
                reason = f"Line {line} still contains the placeholder `{name}`."
                hint = f"Replace `{name}` with your value."
                return gap_at(At(source=at.source, line=line), kind, identity, reason, hint=hint, unapplied=True)
    return None
