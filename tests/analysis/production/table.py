"""Write the rows of the production table into docs/concepts/production.md."""

from __future__ import annotations

from pathlib import Path

from auditor.analysis.production.rules import RULES

PAGE = Path(__file__).resolve().parents[3] / "docs/concepts/production.md"
HEADER = "| row | condition | result |\n|---|---|---|\n"
RESULTS = {
    "declared": "**production**",
    "named": "**production**",
    "assumed": "**production**, assumed",
    "question": "question",
    "assumed_no": "no, assumed",
    "no": "no",
}


def rows() -> str:
    """Return the rows as Markdown."""
    return "".join(
        f"| `{name}` | {rule.reason[0].upper()}{rule.reason[1:]}. | {RESULTS[rule.result]} |\n"
        for name, rule in RULES.items()
    )


def page() -> str:
    """Return the page with the current rows."""
    before, _, rest = PAGE.read_text(encoding="utf-8").partition(HEADER)
    return before + HEADER + rows() + "\n" + rest.partition("\n\n")[2]
