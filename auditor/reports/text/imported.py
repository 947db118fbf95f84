"""Findings of other tools in the text report."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common import imported
from auditor.reports.common.words import one_line
from auditor.reports.text.fitting import Need, Part, height
from auditor.reports.text.lines import Line
from auditor.words import plural

FEW = 5
"""Maximum number of findings of each tool on the first screen."""


def part(report: Report, width: int) -> Part:
    """Return the number of findings of other tools, and as many of them as fit."""
    if not report.imported:
        return []
    number = plural(sum(len(run.findings) for run in report.imported), "finding")
    versions = [(Need.ALWAYS, [Line(Text(f"Imported: {number}, without effect on the exit code"), 0, 2)])]
    for most in range(FEW + 1):
        shown = list(lines(report, most))
        versions.append((Need.OTHER_FINDINGS if most or height(shown, width) > 3 else Need.LIMITS, shown))
    return versions


def lines(report: Report, most: int | None = None) -> Iterator[Line]:
    """Yield the findings of other tools, at most `most` of each."""
    for run in report.imported:
        yield Line(
            Text.assemble(("Imported: ", "bold"), f"{imported.describe(run)}, without effect on the exit code"), 0, 2
        )
        for finding in run.findings[:most]:
            text = Text.assemble(
                f"{finding.level:<7}  ", (f"{one_line(finding.location)}  " if finding.file else "", "cyan"),
                (one_line(finding.rule), "bold"), f"  {one_line(finding.message)}",
            )  # fmt: skip
            yield Line(text, 2, 9)
        if most and len(run.findings) > most:
            yield Line(Text(f"{len(run.findings) - most:,} more. To list them, add -v.", "dim"), 2, 2)
