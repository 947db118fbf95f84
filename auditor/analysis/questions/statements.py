"""Find the narrower statements that two people can confirm instead of a question."""

from auditor.analysis.questions.doubts import MAX_DAYS_IF_HIDDEN, hash_texts
from auditor.model.ids import local_name
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import Report


def find_statements(report: Report, max_days: int) -> dict[str, list[Question]]:
    """Return the ID of each question that statements settle for all of its services -> these statements."""
    offered = {
        (gap.topic.id, gap.path): gap.topic.settled_by for gap in report.gaps if gap.topic and gap.topic.settled_by
    }
    needed = {
        question.id: [each for name in question.services for each in offered[question.id, name]]
        for question in report.questions
        if question.services and all((question.id, name) in offered for name in question.services)
    }
    statements = {
        identity: Question(
            id=identity,
            state="open",
            text=same[0].text,
            fingerprint=hash_texts([local_name(identity), *sorted({each.known for each in same})]),
            max_days=min(max_days, MAX_DAYS_IF_HIDDEN),
        )
        for identity, same in group_by((each for own in needed.values() for each in own), lambda each: each.id).items()
    }
    return {key: [statements[name] for name in sorted({each.id for each in own})] for key, own in needed.items()}
