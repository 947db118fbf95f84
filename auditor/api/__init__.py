"""The Python API: run an audit, or one of its steps, as a function. The commands use the same functions.

    from auditor import api

    report = api.audit("my-repository")
    page = api.render(report, "html")

docs/reference/python.md is the manual. Only the names in `__all__` are stable. Each is imported on first use, so that a
command loads only the code that it needs.
"""

import importlib
from typing import TYPE_CHECKING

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

if TYPE_CHECKING:
    from auditor.analysis.questions import list_questions
    from auditor.analysis.readiness import readiness_of
    from auditor.api.access import list_access, render_access
    from auditor.api.audits import audit
    from auditor.api.checks import check
    from auditor.api.collection import collect
    from auditor.api.confirmations import confirm
    from auditor.api.documents import read_evidence, read_report, write_evidence
    from auditor.api.evaluation import evaluate
    from auditor.api.exports import Bundle, Signing, export
    from auditor.api.rendering import render
    from auditor.api.runtime import Runtime
    from auditor.model import Evidence, Report
    from auditor.model.access import AccessList
    from auditor.model.question import Question
    from auditor.model.readiness import Readiness
else:
    _MODULES = {
        ".access": ("list_access", "render_access"),
        ".audits": ("audit",),
        ".checks": ("check",),
        ".collection": ("collect",),
        ".confirmations": ("confirm",),
        ".documents": ("read_evidence", "read_report", "write_evidence"),
        ".evaluation": ("evaluate",),
        ".exports": ("Bundle", "Signing", "export"),
        ".rendering": ("render",),
        ".runtime": ("Runtime",),
        "auditor.analysis.questions": ("list_questions",),
        "auditor.analysis.readiness": ("readiness_of",),
        "auditor.model.readiness": ("Readiness",),
        "auditor.model.question": ("Question",),
        "auditor.model": ("Evidence", "Report"),
        "auditor.model.access": ("AccessList",),
    }

    def __getattr__(name: str) -> object:
        for module, names in _MODULES.items():
            if name in names:
                return getattr(importlib.import_module(module, __name__), name)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return list(__all__)
