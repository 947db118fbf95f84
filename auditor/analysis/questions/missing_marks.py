"""Give a result that is unknown because of a missing mark the questions that cause this mark."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from auditor.model.facts.readiness import MISSING_MARK
from auditor.model.report import Report


def join_questions(report: Report, causes: Mapping[str, Sequence[str]]) -> Report:
    """Return the report in which such a result keeps its own question only if there is no other. `causes`: path of the
    gap for a mark -> the IDs of the open questions behind it. Their fingerprints do not change."""
    own = {gap.topic.id for gap in report.gaps if gap.kind == MISSING_MARK and gap.topic}
    results = {each.id: set(each.results) for each in report.questions}
    for question in (each for each in report.questions if each.id in own):
        for index in question.results:
            gaps = (report.gaps[each.gap] for each in report.results[index].reasons if each.gap is not None)
            found = [causes[gap.path] for gap in gaps if gap.topic and gap.topic.id == question.id]
            if all(found):
                results[question.id].remove(index)
                for other in (name for names in found for name in names):
                    results[other].add(index)
    kept = (each for each in report.questions if results[each.id] or each.id not in own)
    return replace(report, questions=[replace(each, results=sorted(results[each.id])) for each in kept])
