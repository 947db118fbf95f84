"""Combine the gaps or assumptions that have the same topic into one question."""

import hashlib
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.ids import local_name
from auditor.model.place import At
from auditor.model.question import Answer, Concern, Question, Topic

MAX_DAYS = 365
"""Number of days that a confirmation can last."""
MAX_DAYS_IF_HIDDEN = 90
"""The same for a subject that can change unnoticed."""
_MOST_ALTERNATIVES = 3
"""Number of answers that a question takes from further doubts, such as those of other repositories."""


class Doubt(NamedTuple):
    """One occurrence of a question."""

    topic: Topic
    text: str
    at: At | None = None
    results: Sequence[int] = ()
    services: Sequence[str] = ()
    is_open: bool = False
    is_unsupported: bool = False
    """Whether the cause is a language or product that `auditor` does not support."""
    concern: Concern = "other"


def combine(doubts: Sequence[Doubt]) -> Question:
    """Return the question of doubts with the same topic ID. The first one has its text and its best answer."""
    first = doubts[0]
    deciding = [doubt for doubt in doubts if doubt.is_open == first.is_open]
    # The ID counts without its repository, so that a confirmation outlasts a rename.
    known = [local_name(first.topic.id), *sorted({doubt.topic.known for doubt in deciding})]
    max_days = MAX_DAYS_IF_HIDDEN if any(doubt.topic.is_hidden for doubt in deciding) else MAX_DAYS
    can_confirm = all(doubt.topic.can_confirm for doubt in deciding)
    return Question(
        id=first.topic.id,
        state="open" if first.is_open else "assumed",
        text=first.topic.text or first.text,
        at=next((doubt.at for doubt in deciding if doubt.at is not None), None),
        answers=_list_answers(deciding),
        results=sorted({index for doubt in deciding for index in doubt.results}),
        services=sorted({name for doubt in deciding for name in doubt.services}),
        fingerprint=hash_texts(known) if can_confirm else "",
        max_days=max_days if can_confirm else 0,
    )


def _list_answers(doubts: Sequence[Doubt]) -> list[Answer]:
    """Return the answers of the first doubt, and some of the others without the sentences that they repeat."""
    answers = list(doubts[0].topic.answers)
    most = len(answers) + _MOST_ALTERNATIVES
    for answer in dict.fromkeys(answer for doubt in doubts[1:] for answer in doubt.topic.answers):
        text = answer.text
        for earlier in answers:
            text = text.removeprefix(earlier.text).lstrip()
        if text and len(answers) < most:
            answers.append(replace(answer, text=text))
    return answers


def hash_texts(texts: Iterable[str]) -> str:
    """Return a hash with 8 hexadecimal digits."""
    return hashlib.sha256("\0".join(texts).encode("utf-8", "replace")).hexdigest()[:8]
