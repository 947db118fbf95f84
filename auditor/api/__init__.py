"""The Python API: run an audit, or one of its steps, as a function. The commands use the same functions.

    from auditor import api

    report = api.audit("my-repository")
    page = api.render(report, "html")

docs/reference/python.md is the manual. Only the names in `__all__` are stable. Each is imported on first use, so that a
command loads only the code that it needs.
"""

lazy from auditor.analysis.questions import list_questions
lazy from auditor.analysis.readiness import readiness_of
lazy from auditor.api.access import list_access, render_access
lazy from auditor.api.audits import audit
lazy from auditor.api.checks import check
lazy from auditor.api.collection import collect
lazy from auditor.api.confirmations import confirm
lazy from auditor.api.documents import read_evidence, read_report, write_evidence
lazy from auditor.api.evaluation import evaluate
lazy from auditor.api.exports import Bundle, Signing, export
lazy from auditor.api.rendering import render
lazy from auditor.api.runtime import Runtime
lazy from auditor.model import Evidence, Report
lazy from auditor.model.access import AccessList
lazy from auditor.model.question import Question
lazy from auditor.model.readiness import Readiness

__all__ = [
    "AccessList",
    "Bundle",
    "Evidence",
    "Question",
    "Readiness",
    "Report",
    "Runtime",
    "Signing",
    "audit",
    "check",
    "collect",
    "confirm",
    "evaluate",
    "export",
    "list_access",
    "list_questions",
    "read_evidence",
    "read_report",
    "readiness_of",
    "render",
    "render_access",
    "write_evidence",
]
