"""Detect statements that disable a lock or statement timeout."""

from __future__ import annotations

import re

from auditor.readers.text.regex import compile_lazily

_NAMES = r"(?:lock_timeout|statement_timeout|idle_in_transaction_session_timeout|transaction_timeout)"
_ZERO = r"""['"]?\s*0+\s*(?:ms|s|min|us|h|d)?\s*['"]?(?![\w.])"""
_OFF = compile_lazily(rf"\b(?P<name>{_NAMES})(?:['\"]\s*,\s*|\s*=\s*|\s+TO\s+|\s*:\s*){_ZERO}", re.IGNORECASE)
_ENDLESS = compile_lazily(r"\bSET\s+LOCK_TIMEOUT\s+-1\b", re.IGNORECASE)
_SETS = compile_lazily(r"\s*(?:SET|SELECT|ALTER|DO|PERFORM)\b", re.IGNORECASE)


def find_disabled_timeout(statement: str) -> str:
    """Return the timeout that a statement disables, such as `lock_timeout`, "" if there is none."""
    if len(statement) > 64 * 1024 or _SETS.match(statement) is None:
        return ""
    match = _OFF.search(statement)
    if match is not None:
        return match["name"].lower()
    return "lock_timeout" if _ENDLESS.search(statement) else ""
