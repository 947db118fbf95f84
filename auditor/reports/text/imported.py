"""Findings of other tools in the text report."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common import imported
from auditor.reports.common.words import one_line
from auditor.reports.text.lines import Line


def lines(report: Report) -> Iterator[Line]:
    """Yield the findings of other tools."""
    for run in report.imported:
        yield Line(
            Text.assemble(("Imported: ", "bold"), f"{imported.describe(run)}, without effect on the exit code"), 0, 2
        )
        for finding in run.findings:
            text = Text.assemble(
                f"{finding.level:<7}  ", (f"{one_line(finding.location)}  " if finding.file else "", "cyan"),
                (one_line(finding.rule), "bold"), f"  {one_line(finding.message)}",
            )  # fmt: skip
            yield Line(text, 2, 9)
