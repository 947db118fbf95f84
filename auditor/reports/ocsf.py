"""Compliance findings of the Open Cybersecurity Schema Framework for Splunk, Security Lake and other data lakes: one
JSON object a line.

Each result is an event of the class `compliance_finding` (2003). `finding_info.uid` is the same in every run.
"""

import json
from collections.abc import Iterator
from datetime import datetime
from typing import Any

from auditor.model.control import Status
from auditor.model.report import Report, Result
from auditor.reports.common.assumptions import describe_result
from auditor.reports.common.questions import list_ids
from auditor.reports.common.shared import (
    describe_waiver,
    fixes,
    headline,
    list_messages,
    reasons,
    recorded_location,
    severity,
    worst_first,
)
from auditor.reports.common.words import CONFIRMED, KNOWN, escape_controls, escape_line, one_line, sentences

VERSION = "1.4.0"
"""Version of the schema."""
_SEVERITIES = {"low": (2, "Low"), "medium": (3, "Medium"), "high": (4, "High"), "critical": (5, "Critical")}
_INFORMATIONAL = (1, "Informational")
_COMPLIANCE: dict[Status, tuple[int, str]] = {
    "pass": (1, "Pass"),
    "waived": (3, "Fail"),
    KNOWN: (3, "Fail"),
    "fail": (3, "Fail"),
    "unknown": (2, "Warning"),
    CONFIRMED: (2, "Warning"),
    "error": (2, "Warning"),
    "not_applicable": (99, "Not applicable"),
}
"""Status -> ID and name in `compliance`. The schema defines a warning as a check without a result because information
is missing."""
_STATES: dict[Status, tuple[int, str]] = {
    "waived": (3, "Suppressed"),
    KNOWN: (3, "Suppressed"),
    CONFIRMED: (3, "Suppressed"),
    "pass": (4, "Resolved"),
}
"""Status -> ID and name in `status`. Waived and existing findings, and confirmed results, are suppressed."""


def render(report: Report) -> str:
    """Return one event on each line, worst first."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the events one by one."""
    ids = list_ids(report)
    for result in worst_first(report):
        yield json.dumps(_event(report, result, ids.get(result.key, [])), ensure_ascii=True, sort_keys=True) + "\n"


def _event(report: Report, result: Result, questions: list[str]) -> dict[str, Any]:
    """Return the event for a result, with the IDs of its questions."""
    control = report.controls[result.control]
    weight = (
        _SEVERITIES[severity(report, result)]
        if result.status in {"fail", "error", "unknown", KNOWN}
        else _INFORMATIONAL
    )
    state = _STATES.get(result.status, (1, "New"))
    messages = list_messages(result) or reasons(report, result)
    event: dict[str, Any] = {
        "activity_id": 1,
        "activity_name": "Create",
        "category_name": "Findings",
        "category_uid": 2,
        "class_name": "Compliance Finding",
        "class_uid": 2003,
        "type_name": "Compliance Finding: Create",
        "type_uid": 200301,
        "severity_id": weight[0],
        "severity": weight[1],
        "status_id": state[0],
        "status": state[1],
        "time": int(datetime.fromisoformat(report.as_of).timestamp() * 1000),
        "message": sentences([headline(report, result), *messages, describe_result(report, result)]),
        "metadata": {
            "version": VERSION,
            "product": {
                "name": "auditor",
                "vendor_name": "auditor",
                "version": report.tool.get("version", ""),
            },
            "tenant_uid": one_line(report.organization),
        },
        "finding_info": {
            "uid": result.identity,
            "title": headline(report, result),
            "desc": "\n\n".join(escape_controls(text) for text in (control.summary, control.description) if text),
            "types": [control.family],
        },
        "compliance": _compliance(report, result),
        "resources": [
            {"uid": escape_line(result.subject), "type": "subject", "group": {"name": escape_line(result.container)}}
        ],
        "unmapped": {
            "aspect": result.aspect,
            "enforced": result.enforced,
            "places": [recorded_location(report, finding.at) for finding in result.findings],
            **({"questions": questions} if questions else {}),
        },
    }
    if result.status in {"fail", KNOWN}:
        event["remediation"] = {"desc": "\n\n".join(escape_controls(fix) for fix in fixes(report, result))}
    return event


def _compliance(report: Report, result: Result) -> dict[str, Any]:
    """Return the control, its related clauses and its status."""
    frameworks = report.controls[result.control].frameworks
    number, name = _COMPLIANCE[result.status]
    details = [describe_waiver(report, result)] if result.waiver is not None else reasons(report, result)
    return {
        "control": result.control,
        "standards": [one_line(key) for key in frameworks],
        "requirements": [one_line(f"{key} {clause}") for key, clauses in frameworks.items() for clause in clauses],
        "status": name,
        "status_id": number,
        **({"status_details": details} if details else {}),
    }
