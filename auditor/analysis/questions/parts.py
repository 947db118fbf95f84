"""Join the open questions that one answer settles, such as all settings that only an administrator can read.

Each part keeps its own confirmation, because a run with another token can raise the part alone.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from auditor.model.gap import Gap
from auditor.model.question import Question
from auditor.model.record import group_by


def find_wholes(gaps: Sequence[Gap]) -> dict[str, str]:
    """Return the ID of each part -> the ID of the question that includes it while both are open."""
    return {gap.topic.id: gap.topic.part_of for gap in gaps if gap.topic and gap.topic.part_of}


def group_parts(questions: Sequence[Question], wholes: Mapping[str, str]) -> list[list[Question]]:
    """Return each question with its parts after it, at the position of the most important of them."""
    joinable = {each.id for each in questions if each.state == "open" and each.fingerprint}
    joined = {part: whole for part, whole in wholes.items() if {part, whole} <= joinable}
    groups = group_by(questions, lambda each: joined.get(each.id, each.id))
    return [sorted(group, key=lambda each: each.id in joined) for group in groups.values()]


def join_parts(group: Sequence[Question]) -> Question:
    """Return the first question with the results and services of all."""
    if len(group) == 1:
        return group[0]
    results = sorted({index for each in group for index in each.results})
    return replace(group[0], results=results, services=sorted({name for each in group for name in each.services}))
