"""Join the open questions that one answer settles, such as all settings that only an administrator can read, or all
jobs that run one unknown step.

Each part keeps its own confirmation, because a run with another token can raise the part alone, and because a
confirmation must not cover a job that is added later.
"""

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis.questions.identities import is_about_role, is_about_step_or_secret
from auditor.analysis.questions.unknown_results import find_step, find_topics, identify_result
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.words import inflect, shorten_list


def find_wholes(report: Report) -> dict[str, str]:
    """Return the ID of each part -> the ID of the question that includes it while both are open."""
    unknown = (each for each in report.results if each.status == "unknown")
    of_results = {identify_result(each): step.id for each in unknown if (step := find_step(each))}
    topics = [gap.topic for gap in report.gaps if gap.topic and gap.topic.part_of]
    topics += [] if all(topic.id for topic in topics) else find_topics(report)
    wholes = of_results | {topic.id: topic.part_of for topic in topics if topic.id and topic.part_of}
    # The secret of a repository can be that of its organization.
    return {part: wholes.get(it, it) if is_about_step_or_secret(it) else it for part, it in wholes.items()}


def _find_leads(questions: Sequence[Question], wholes: Mapping[str, str]) -> dict[str, str]:
    """Return the ID of each part -> the ID of the open question that stands for it. This is the whole, or else the
    first part of a step, a secret or the role of a cluster."""
    joinable = [each.id for each in questions if each.state == "open" and each.fingerprint]
    shared = (name for name in reversed(joinable) if _has_only_parts(wholes.get(name, "")))
    leads = {wholes[name]: name for name in shared} | {name: name for name in joinable}
    return {part: leads[whole] for part, whole in wholes.items() if leads.get(whole, part) != part}


def _has_only_parts(whole: str) -> bool:
    return is_about_step_or_secret(whole) or is_about_role(whole)


def find_joined(report: Report) -> dict[str, str]:
    """Return the ID of each part that a finished report does not list -> the ID of its open question."""
    questions = report.questions
    listed = {question.id for question in questions}
    return {part: lead for part, lead in _find_leads(questions, find_wholes(report)).items() if part not in listed}


def group_parts(questions: Sequence[Question], wholes: Mapping[str, str]) -> list[list[Question]]:
    """Return each question with its parts after it, at the position of the most important of them."""
    joinable = {each.id for each in questions if each.state == "open" and each.fingerprint}
    joined = {part: lead for part, lead in _find_leads(questions, wholes).items() if part in joinable}
    groups = group_by(questions, lambda each: joined.get(each.id, each.id))
    return [sorted(group, key=lambda each: each.id in joined) for group in groups.values()]


def join_parts(group: Sequence[Question], wholes: Mapping[str, str]) -> Question:
    """Return the first question with the results and services of all. If it is a part itself, it names the others, and
    starts with the description that settles all of them."""
    first, *others = group
    if not others:
        return first
    if wholes.get(first.id) == wholes[others[0].id] and not is_about_role(wholes[first.id]):
        names = shorten_list([f"`{each.id}`" for each in others], 3)
        text = f"{first.text} {names} {inflect(len(others), 'has', 'have')} the same cause."
        descriptions = [answer for each in group for answer in each.answers if answer.type == "tool"]
        first = replace(
            first, text=text, answers=[*descriptions[:1], *(it for it in first.answers if it.type != "tool")]
        )
    results = sorted({index for each in group for index in each.results})
    return replace(first, results=results, services=sorted({name for each in group for name in each.services}))
