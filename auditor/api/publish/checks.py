"""Publish a check run with annotations for the latest commit. GitHub only accepts check runs from GitHub Apps."""

from typing import Any

from auditor.api.publish.destination import Server, Target
from auditor.model.report import Report
from auditor.reports import markdown
from auditor.reports.common import change_answer
from auditor.reports.common.annotations import Annotation, annotate
from auditor.reports.common.shared import coverage, verdict, verdict_code
from auditor.reports.common.words import tally
from auditor.words import plural, shorten

NAME = "auditor"
MAX_PER_REQUEST = 50
"""Maximum number of annotations in a request. Later requests add more."""
MAX_ANNOTATIONS = 500
_LEVELS = {"error": "failure", "warning": "warning", "notice": "notice"}


def send(server: Server, target: Target, report: Report, code: int) -> str:
    """Create the check run and return the outcome as a sentence. Raises RequestError."""
    notes = [] if report.comparison is None else annotate(report, report.comparison)
    annotations = [_annotation(note) for note in notes if note.path][:MAX_ANNOTATIONS]
    output: dict[str, Any] = {"title": shorten(_title(report), 250), "summary": markdown.render(report)}
    check_run = server.send(
        "POST",
        f"/repos/{target.repository}/check-runs",
        {
            "name": NAME,
            "head_sha": target.commit,
            "status": "completed",
            "conclusion": "failure" if code else "success" if _select_verdict(report) == 0 else "neutral",
            "output": {**output, "annotations": annotations[:MAX_PER_REQUEST]},
        },
    )
    for offset in range(MAX_PER_REQUEST, len(annotations), MAX_PER_REQUEST):
        batch = annotations[offset : offset + MAX_PER_REQUEST]
        path = f"/repos/{target.repository}/check-runs/{check_run['id']}"
        server.send("PATCH", path, {"output": {**output, "annotations": batch}})
    return f"Published a check run with {plural(len(annotations), 'annotation')} for commit {target.commit[:12]}."


def _select_verdict(report: Report) -> int:
    return verdict_code(report) if report.comparison is None else report.comparison.exit_code


def _title(report: Report) -> str:
    if report.comparison is not None:
        return change_answer.describe_in_one_line(report, report.comparison)
    return f"{verdict(report)}: {tally(report.summary)}; {coverage(report)}"


def _annotation(note: Annotation) -> dict[str, Any]:
    return {
        "path": note.path,
        "start_line": note.line,
        "end_line": note.line,
        "annotation_level": _LEVELS[note.level],
        "title": shorten(note.title, 250),
        "message": note.text,
    }
