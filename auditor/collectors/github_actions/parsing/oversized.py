"""Find the workflows that are too large to parse together with the workflows that they call."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.collectors.github_actions.budget import MAX_RUN_BYTES
from auditor.collectors.github_actions.expand import MAX_LEVELS
from auditor.readers.text.regex import compile_lazily

_CALL = compile_lazily(rb"""(?m)^[ \t]+uses:[ \t]*["']?[.$]/\.github/workflows/([\w.-]+)""")


def find_oversized(texts: Mapping[str, bytes]) -> dict[str, str]:
    """Return the reason for each file that only such workflows need. Keys are file names. A call in an unusual syntax
    is not found, so the other limits apply to it after parsing."""
    if sum(map(len, texts.values())) <= MAX_RUN_BYTES:
        return {}
    calls = {name: texts.keys() & {path.decode() for path in _CALL.findall(text)} for name, text in texts.items()}
    reasons, needed = dict[str, str](), set[str]()
    for first in sorted(set(texts).difference(*calls.values())):
        names = {first}
        for _ in range(MAX_LEVELS):
            names = names.union(*(calls[name] for name in names))
        if sum(len(texts[name]) for name in names) > MAX_RUN_BYTES:
            reasons |= dict.fromkeys(names, f"{first} and its called workflows have more than {MAX_RUN_BYTES:,} bytes")
        else:
            needed |= names
    return {name: reason for name, reason in reasons.items() if name not in needed}
