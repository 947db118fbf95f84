"""Findings of other tools in the text report."""

from __future__ import annotations

from collections.abc import Iterator

from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common import imported
from auditor.reports.common.words import one_line
from auditor.reports.text.lines import EMPTY, Line

FEW = 5
"""Number of findings of each tool in the summary."""


def lines(report: Report, most: int | None = None) -> Iterator[Line]:
    """Yield the findings of other tools, at most `most` of each."""
    if report.imported:
        yield EMPTY
    for run in report.imported:
        yield Line(
            Text.assemble(("IMPORTED: ", "bold"), f"{imported.describe(run)}, without effect on the exit code"), 0, 2
        )
        for finding in run.findings[:most]:
            text = Text.assemble(
                f"{finding.level:<7}  ", (f"{one_line(finding.location)}  " if finding.file else "", "cyan"),
                (one_line(finding.rule), "bold"), f"  {one_line(finding.message)}",
            )  # fmt: skip
            yield Line(text, 2, 9)
        if most is not None and len(run.findings) > most:
            yield Line(Text(f"{len(run.findings) - most:,} more. To list them, add -v.", "dim"), 2, 2)
