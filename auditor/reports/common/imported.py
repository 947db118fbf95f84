"""Findings of other tools, as formats for people show them."""

from collections import Counter

from auditor.model.report import SARIF_LEVELS, ImportedRun
from auditor.reports.common.words import one_line
from auditor.words import plural


def describe(run: ImportedRun) -> str:
    """Return `zizmor 1.30.0: 12 findings (3 errors, 9 warnings)`."""
    counts = Counter(finding.level for finding in run.findings)
    levels = [plural(counts[level], level) for level in SARIF_LEVELS if counts[level] and level != "none"]
    details = f" ({', '.join(levels)})" if levels else ""
    return f"{one_line(f'{run.tool} {run.version}')}: {plural(len(run.findings), 'finding')}{details}"
