"""Which token gives the number of people. tests/policies/test_roles_and_plans.py checks each cell on each plan."""

import re
from pathlib import Path

from tests.auditing import ROOT

PAGE = ROOT / "docs/sources/github.md"
_HEADER = "| token | unprotected branch | classic protection | ruleset |"
_ROWS = {
    ("owner", "administrator"): ("owner, repository administrator", "number", "number", "number"),
    ("app",): ("read-only App", "number", "number", "question"),
    ("writer", "reader", "action"): ("writer, reader, a workflow's built-in token", "number", "question", "question"),
}


def find_answer(role: str, protection: str) -> str:
    """Return `number` or `question`."""
    row = next(row for roles, row in _ROWS.items() if role in roles)
    return dict(zip(("none", "classic", "ruleset"), row[1:], strict=True))[protection]


def rows() -> str:
    return "\n".join([_HEADER, "|---|---|---|---|", *(f"| {' | '.join(row)} |" for row in _ROWS.values())])


def page(path: Path) -> str:
    """Return the text of a page with the current table."""
    text, count = re.subn(rf"{re.escape(_HEADER)}(?:\n\|.*)*", rows(), path.read_text(encoding="utf-8"))
    assert count == 1
    return text
