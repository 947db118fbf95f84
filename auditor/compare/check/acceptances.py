"""Describe the waivers and confirmations that a change adds or edits, for the people who review it."""

from collections.abc import Iterator

from msgspec import UNSET

from auditor.compare.causes.confirmations import list_edited_confirmations
from auditor.compare.causes.waivers import describe_waiver, list_edited_waivers
from auditor.model.configuration import REGISTER, DeclaredConfirmation, DeclaredWaiver
from auditor.model.report import Report
from auditor.words import capitalize, plural

_STATED = frozenset({"control", "subject", "subjects", "reason", "requested_by", "approved_by", "expires"})
"""The keys of a waiver that do not limit what it covers for a resource."""


def describe_acceptances(old: Report, new: Report) -> Iterator[str]:
    """Yield a text for each added or edited waiver and confirmation, with what it covers, its people and its expiry."""
    for edit in list_edited_waivers(old, new):
        waiver = edit.waiver
        resources = _quote([waiver.subject] if waiver.subject else waiver.subjects or ["*"])
        values = ((key, getattr(waiver, key)) for key in DeclaredWaiver.__struct_fields__ if key not in _STATED)
        limits = "".join(f", {key}: {_quote(value)}" for key, value in values if value not in (UNSET, []))
        covered = f"covers {plural(len(waiver.matched), 'result')} in this check"
        covered = "applies to the register of changes" if waiver.control == REGISTER else covered
        yield (
            f"{'Added' if edit.is_added else 'Edited'} waiver of {_quote(waiver.control)} for {resources}{limits} "
            f"({covered}). {_describe_approval(waiver)}"
        )
    questions = {question.id: question.text for question in (*new.questions, *old.questions)}
    for line, is_added in list_edited_confirmations(old, new):
        text = " ".join(filter(None, [questions.get(line.question), _describe_approval(line)]))
        yield f"{'Added' if is_added else 'Edited'} confirmation of {_quote(line.question)}. {text}"


def list_wider_waivers(old: Report, new: Report) -> Iterator[str]:
    """Yield the waivers that accept more, unless a finding that they newly cover already shows this. A waiver for a
    passed or unknown result accepts a later finding."""
    before, after = ({(it.control, it.subject) for it in side.results if it.status == "waived"} for side in (old, new))
    shown = after - before
    for edit in list_edited_waivers(old, new):
        if edit.accepts_more and shown.isdisjoint((edit.waiver.control, subject) for subject in edit.waiver.matched):
            yield f"findings, because {describe_waiver(edit.waiver)} {edit.verb}".replace("The", "the", 1)


def _describe_approval(entry: DeclaredWaiver | DeclaredConfirmation) -> str:
    people = (
        f"requested by {_quote(entry.requested_by) or 'no one'}, approved by {_quote(entry.approved_by) or 'no one'}"
    )
    expiry = f"expires on {entry.expires}" if entry.expires else "no expiry date"
    return f"{capitalize(people)}, {expiry}. Reason: {entry.reason.strip() or 'none'}"


def _quote(value: object) -> str:
    values = value if isinstance(value, list) else [value]
    return ", ".join(f"`{each}`" for each in (str(one).replace("`", "'") for one in values) if each)
