"""Write the rows of the tables for jobs and deliveries into docs/concepts/production.md."""

from pathlib import Path

from auditor.analysis.kubernetes.applied import rules as deliveries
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
    "production": "**production**",
    "other": "no",
    "undecided": "question",
}


def row(name: str, reason: str, result: str) -> str:
    return f"| `{name}` | {reason[0].upper()}{reason[1:]}. | {RESULTS[result]} |\n"


def page() -> str:
    """Return the page with the current rows."""
    tables = (
        [row(name, rule.reason, rule.result) for name, rule in RULES.items()],
        [row(name, it.reason, "assumed" if it.is_assumed else it.result) for name, it in deliveries.RULES.items()],
    )
    before, *parts = PAGE.read_text(encoding="utf-8").split(HEADER)
    return before + "".join(
        HEADER + "".join(rows) + "\n" + part.partition("\n\n")[2] for rows, part in zip(tables, parts, strict=True)
    )
