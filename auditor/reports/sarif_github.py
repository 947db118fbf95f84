"""SARIF for GitHub code scanning: findings, and unknown results as warnings, each with a file of the repository; at
most the 5,000 worst.

An upload replaces the previous one of its category and closes the alerts that it does not contain.
`sarif_model.upload_check` therefore defines the content, and when no file is written (NothingToUpload).
`sarif_model.preflight` checks each file.
"""

from auditor.model.report import Report
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.sarif_model import preflight, results, run, serialize, upload_check

presentation = Presentation("joined")  # code scanning would close the alerts of existing findings


def render(report: Report) -> str:
    """Return the log as JSON. Raises NothingToUpload, or EvidenceError if code scanning would reject the file."""
    upload_check.check(report)
    selected = results.uploadable_results(report)
    uploaded = selected[: preflight.MOST_RESULTS]
    text = serialize.text(run.log(run.run(report, uploaded, complete=False, left_out=len(selected) - len(uploaded))))
    preflight.check(text)
    return text
