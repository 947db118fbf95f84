"""Sentences for reports, made of clauses that are also used inside other sentences."""

from __future__ import annotations

from auditor.readers.text.regex import compile_lazily

_WORD = compile_lazily(r"[a-z]+(?=[ ,])")
"""A first word that gets a capital letter. Names of files, fields and options contain other characters."""


def sentence(clause: str) -> str:
    """Return the clause with a capital letter and a full stop, unless it has them."""
    first = _WORD.match(clause)
    start = clause[:1].upper() if first else clause[:1]
    return start + clause[1:] + ("" if not clause or clause[-1] in ".?!…" else ".")
