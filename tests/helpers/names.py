"""Find the texts of a report that a reader could not understand without the pipeline file or the source code."""

import re

from auditor.model.report import Report

_RAW_NAME = re.compile(
    r"(?:publishes|pushes|image|tag|tag of|digest of|environment) `[^` ]*\$\{\{|`RELEASE-|kubernetes://"
)


def find_raw_names(report: Report) -> list[str]:
    """Return the messages and fixes that name something by an expression, a made-up name or an internal address."""
    findings = (finding for result in report.results for finding in result.findings)
    return [text for finding in findings for text in (finding.message, finding.fix) if _RAW_NAME.search(text)]
