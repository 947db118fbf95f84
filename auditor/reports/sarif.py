"""SARIF 2.1.0 (errata 01), full profile, for archives and SIEM systems: every result of every status.

Unknown results are `kind: open` with a notification, waived findings have a `suppression`, and frameworks are
taxonomies. Findings of other tools are separate runs. For code scanning, which ignores kinds and suppressions, see `sarif_github`.
"""

from collections.abc import Iterator

from auditor.model.report import Report
from auditor.reports.common.sarif_model import imported, results, run, serialize


def render(report: Report) -> str:
    """Return the log as JSON."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the log in pieces: all its objects would need ten times the memory of the report."""
    log = run.log(run.run(report, [], complete=True))
    log.runs += map(imported.imported_run, report.imported)
    return serialize.pieces(log, {"artifacts": run.artifacts(report), "results": results.all_results(report)})
