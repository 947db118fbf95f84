"""Ask each question once. If a mark is a ? because of an open question, the result for this mark joins that question."""

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from auditor.model.facts.readiness import MISSING_MARK
from auditor.model.report import Report


def join_questions(report: Report, causes: Mapping[str, Sequence[str]]) -> Report:
    """Move the results for missing marks to the questions that cause them. Their fingerprints do not change. `causes`:
    path of the gap for a mark -> the IDs of these questions. A result without such a cause keeps its own question."""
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
