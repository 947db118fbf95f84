"""The state of each result compared with an older run (SARIF 2.1.0, 3.27.24).

`new`: a new finding, unknown result or resource. `updated`: another status or finding than before. `unchanged`: the
same as before. `absent`: removed. Its message contains the previous findings, and its kind is not `fail`, because some
readers ignore states.
"""

import sarif_om

from auditor.model.comparison import Comparison, Difference
from auditor.model.report import Report, Result
from auditor.reports.common import changes
from auditor.reports.common.sarif_model.identity import AUDITOR_KEY, fingerprints
from auditor.reports.common.sarif_model.messages import plain_text
from auditor.reports.common.sarif_model.rules import rule_indices

NEW = frozenset({"newly failing", "newly unknown"})
"""Types of change that give the state `new`."""


def with_baseline_state(
    report: Report, comparison: Comparison, results: list[sarif_om.Result]
) -> list[sarif_om.Result]:
    """Return all results with their state, followed by the removed ones."""
    differences, current = changes.differences_by_key(comparison), changes.results_by_key(report)
    added = {report.results[number].identity for number in comparison.added if number < len(report.results)}
    states = {result.identity: _state(differences.get(key)) for key, result in current.items()}
    asked = {key: difference.why for key, difference in differences.items() if difference.is_question}
    questions = {result.identity: asked[result.key] for result in report.results if result.key in asked}
    for result in results:
        identity = result.partial_fingerprints[AUDITOR_KEY]
        result.baseline_state = "new" if identity in added else states.get(identity, "unchanged")
        if identity in questions:
            result.message.text = f"{result.message.text or ''} New open question: {plain_text(questions[identity])}"
    removed = [
        difference
        for key, difference in differences.items()
        if key not in current and difference.control in report.controls
    ]
    return [*results, *(_removed_result(report, difference) for difference in removed)]


def _state(difference: Difference | None) -> str:
    if difference is None:
        return "unchanged"
    return "new" if difference.change in NEW and difference.upgrade != "only" else "updated"


def _removed_result(report: Report, difference: Difference) -> sarif_om.Result:
    """Return a removed result."""
    previous = Result(
        control=difference.control,
        aspect=difference.aspect,
        subject=difference.subject,
        container="",
        status=difference.before or "unknown",
    )
    details = "; ".join(
        [
            changes.describe_type(difference) if difference.upgrade == "only" else changes.NAMES[difference.change],
            *([difference.why] if difference.why else []),
            *difference.said,
        ]
    )
    return sarif_om.Result(
        rule_id=difference.control,
        rule_index=rule_indices(report)[difference.control],
        kind="informational",
        level="none",
        message=sarif_om.Message(text=f"{plain_text(f'{difference.subject}: {details}')}."),
        partial_fingerprints=fingerprints(previous),
        locations=[
            sarif_om.Location(logical_locations=[sarif_om.LogicalLocation(fully_qualified_name=difference.subject)])
        ],
        baseline_state="absent",
        properties={"aspect": difference.aspect, "subject": difference.subject},
    )
