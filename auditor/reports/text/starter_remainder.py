"""List the findings that keep a service from five ✓ after the last step of the starter."""

from collections.abc import Iterator

from auditor.model.place import At
from auditor.model.report import Report, Result
from auditor.reports.common.words import split_code

_STARTER = "auditor init --starter"
_AFTER_ENFORCING = ("signatures.", "attestations.admission_requires", "rollouts.deployments_forbidden")
"""Controls that fail until the team has made the edits of the step."""


def list_remaining(report: Report) -> list[str]:
    """Return the locations and the text of each fix or answer that a mark needs, and that the starter does not make."""
    rows = report.readiness.services if report.readiness else []
    numbers = {number for row in rows for cell in row.prerequisites.values() for number in cell.results}
    remaining = {number for number in numbers if _is_left_to_team(report, report.results[number])}
    places: dict[str, dict[str, None]] = {}
    for text, place in (*_list_fixes(report, remaining), *_list_answers(report, remaining)):
        if _STARTER not in text:
            places.setdefault(text, {})[place] = None
    return [f"{', '.join(where)}: {text}" for text, where in places.items()]


def _is_left_to_team(report: Report, result: Result) -> bool:
    control = report.controls[result.control]
    is_minor = control.severity == "low" and control.family != "migrations"  # the starter has no part for these
    return not is_minor and not result.control.startswith(_AFTER_ENFORCING)


def _list_fixes(report: Report, numbers: set[int]) -> Iterator[tuple[str, str]]:
    for result in (report.results[number] for number in sorted(numbers)):
        for finding in result.findings if result.status == "fail" else ():
            blocks = split_code(finding.fix or report.controls[result.control].remediation)
            fix = next((text for kind, text in blocks if kind == "prose"), "")
            yield fix, _show(report, finding.fix_at or finding.at) or result.subject


def _list_answers(report: Report, numbers: set[int]) -> Iterator[tuple[str, str]]:
    for question in report.questions:
        if question.state == "open" and question.answers and not numbers.isdisjoint(question.results):
            yield question.answers[0].text, _show(report, question.at) or question.id


def _show(report: Report, at: At | None) -> str:
    source = report.sources.get(at.source) if at else None
    return f"{source.uri}:{at.line}" if at and source and at.line else ""
