"""Remove names from the topics of questions, and keep the confirmations of these questions valid."""

from collections.abc import Callable

from msgspec.structs import replace

from auditor.analysis.questions import list_doubts
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.questions.identities import select_id
from auditor.model.configuration import ConfirmationSpec
from auditor.model.evidence import Evidence
from auditor.model.ids import join_id, split_id
from auditor.model.question import Topic
from auditor.model.record import group_by
from auditor.model.report import Reason, Report, Result
from auditor.policy.former_subjects import FormerSubjects

_LAPSED = "0" * 8
"""Replaces an outdated fingerprint, which is a hash of texts that can contain names."""


def anonymize_id(identity: str, anonymize_text: Callable[[str], str]) -> str:
    """Return the ID of a question without names. Its repository keeps its name."""
    container, name = split_id(identity)
    return join_id(container, anonymize_text(name)) if name else identity


def anonymize_topic(topic: Topic, anonymize_text: Callable[[str], str]) -> Topic:
    """Return a topic without names. `known` is omitted if it can contain one. Otherwise the fingerprint stays the
    same, so that the confirmations in `auditor.yaml` also apply to public evidence. `settled_by` names only Apps."""
    answers = (
        replace(each, text=anonymize_text(each.text), example=anonymize_text(each.example)) for each in topic.answers
    )
    known = topic.known if "`" not in topic.known and anonymize_text(topic.known) == topic.known else ""
    identity, text = anonymize_id(topic.id, anonymize_text), anonymize_text(topic.text)
    if topic.part_of:
        topic = replace(topic, part_of=anonymize_id(topic.part_of, anonymize_text))
    if topic.contradicts:
        topic = replace(topic, contradicts=tuple(anonymize_id(each, anonymize_text) for each in topic.contradicts))
    return replace(topic, id=identity, known=known, answers=tuple(answers), text=text)


def translate_confirmations(
    original: Evidence, anonymized: Evidence, anonymize_text: Callable[[str], str]
) -> list[ConfirmationSpec]:
    """Return the confirmations of `anonymized` with the IDs and fingerprints that their questions have there."""
    before, after = _list_doubts(original), _list_doubts(anonymized)
    pairs = group_by(zip(before, after, strict=True), lambda pair: (pair[0].topic.id, pair[0].is_open))
    ids = {old.topic.id: new.topic.id for old, new in zip(before, after, strict=True)}
    merged = group_by(after, lambda doubt: (doubt.topic.id, doubt.is_open))
    spell = FormerSubjects(original).spell_question
    statements = {each.id for gap in original.gaps if gap.topic for each in gap.topic.settled_by or ()}

    def translate(entry: ConfirmationSpec) -> ConfirmationSpec:
        identity = select_id(spell(entry.question), ids.keys() | statements)
        if identity in statements:
            return entry
        if identity not in ids:
            return replace(entry, question=anonymize_id(entry.question, anonymize_text))
        fingerprints = {
            combine(same).fingerprint: combine(merged[ids[identity], is_open]).fingerprint
            for is_open in (True, False)
            if (same := [old for old, _ in pairs.get((identity, is_open), ())])
        }
        fingerprint = entry.fingerprint and (fingerprints.get(entry.fingerprint) or _LAPSED)
        return replace(entry, question=ids[identity], fingerprint=fingerprint)

    return [*map(translate, anonymized.configuration.confirmations or ())]


def _list_doubts(evidence: Evidence) -> list[Doubt]:
    """Return the doubts that the evidence raises if each gap affects a result, in the order of the evidence."""
    reasons = [Reason(gap=number) for number in range(len(evidence.gaps))]
    result = Result(control="", aspect="design", subject="", container="", status="unknown", reasons=reasons)
    report = Report(
        tool={},
        engine={},
        as_of=evidence.as_of,
        evidence_sha256="",
        policies_sha256="",
        configuration_sha256="",
        organization=evidence.scope.organization,
        scope=evidence.scope,
        assumed=evidence.assumed,
        containers=evidence.containers,
        controls={},
        sources={},
        gaps=evidence.gaps,
        results=[result] if reasons else [],
        services=dict(sorted(evidence.service.items())),
        prerequisites={},
        summary={},
    )
    return list_doubts(report)
