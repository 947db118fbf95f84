"""Find the open questions that are new, or whose subject changed. They are regressions, whatever the results were."""

import re
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import filterfalse
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions import list_doubts
from auditor.analysis.questions.identities import UNLISTED, is_about_source, remove_variants
from auditor.analysis.questions.parts import find_joined
from auditor.analysis.vocabulary.secrets import is_harmless
from auditor.model.comparison import REGRESSIONS, Difference
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Key
from auditor.model.ids import local_name, parent_of
from auditor.model.question import Question, Topic, append_answers
from auditor.model.report import Report, Result, needs_unconfigured_source
from auditor.policy.selection import matches_any
from auditor.words import plural

_NAME = re.compile(r"(?<!\S)[^\s@]*@\S+|[\w-]+(?:\.[\w-]+)*")
"""Matches a name. A reference such as `acme/deploy@main` is one name, so that no job has it."""
_MOST_DESCRIBED = 2

type _Subject = tuple[str, str, str]
"""The ID of a question, what is known about one of its occurrences, and a service that depends on it, if any."""


class NewQuestion(NamedTuple):
    """A new open question."""

    question: Question
    results: list[Result]
    """The results that it can be reported with."""


def find_new_questions(
    old: Report, new: Report, lapsing: Sequence[Question] = (), harmless: Container[tuple[str, str]] = ()
) -> list[NewQuestion]:
    """Return the new open questions, except those that `allow_unknown` accepts, that only need another source, or that
    are about unsupported files, which a comparison names separately. `lapsing`: further ones that `new` lacks.
    `harmless`: the ID and the subject of those that stand for no new risk."""
    opened = [each for each in new.questions if each.state == "open" and not is_about_source(each.id)]
    earlier = {each.id: (each.fingerprint, each.services) for each in old.questions if each.state == "open"}
    if old.tool != new.tool:  # another version can describe the same subject differently, or give it another ID
        current = {each.id for each in new.questions}
        replaced = (each for each in old.questions if each.state == "open" and each.id not in current)
        doubted = {name for each in replaced for name in _list_affected(each, old)}
        opened = [each for each in opened if each.id not in earlier and not _list_affected(each, new) <= doubted]
    joined = find_joined(new)
    wholes = set(joined.values())  # their fingerprints do not cover their parts
    opened = [
        each
        for each in opened
        if not each.fingerprint or each.id in wholes or earlier.get(each.id) != (each.fingerprint, each.services)
    ]
    if not (opened or lapsing):
        return []
    changed = {joined.get(identity, identity) for identity in _find_changed(old, new, harmless)}
    counts = {result.subject: result for result in new.results if result.control == PEOPLE_CONTROL}
    opened = [*(each for each in opened if each.id in changed), *lapsing]
    found = (NewQuestion(each, _list_results(each, new, counts)) for each in opened)
    return [each for each in found if each.results]


def _list_affected(question: Question, report: Report) -> set[Key | str]:
    return {*question.services, *(report.results[index].key for index in question.results)}


def _find_changed(old: Report, new: Report, harmless: Container[tuple[str, str]]) -> set[str]:
    """Return the IDs of the questions with a new subject. One that replaces another, and differs from it only in the
    name of a renamed job or file, is not new."""
    before, after = _list_subjects(old), _list_subjects(new)
    former, current = _find_renamed(old, new) if before - after else (set(), set())
    removed, changed = Counter(_mask(subject, former) for subject in before - after), set[str]()
    names = former | current
    for subject in sorted(after - before):
        masked = _mask(subject, names)
        removed[masked] -= 1
        if removed[masked] < 0 and subject[:2] not in harmless:
            changed.add(subject[0])
    return changed


def _mask(subject: _Subject, names: set[str]) -> str:
    return _NAME.sub(lambda match: "\0" if match[0] in names else match[0], "\n".join(subject))


def _list_subjects(report: Report) -> set[_Subject]:
    opened = {question.id for question in report.questions if question.state == "open"}
    opened.update(find_joined(report))
    every = list_doubts(report)
    opened -= {doubt.topic.id for doubt in every if doubt.is_unsupported}
    doubts = (doubt for doubt in every if doubt.topic.id in opened)
    return {
        (doubt.topic.id, known, name)
        for doubt in doubts
        for known in _divide(doubt.topic)
        for name in ("", *doubt.services)
    }


def _divide(topic: Topic) -> list[str]:
    """Return what is known about each subject of a topic. An unlisted job is known by its keys, so a change can rename
    it, remove it, or let it send a message."""
    if local_name(topic.id) != UNLISTED:
        return [topic.known]
    jobs = Counter(" ".join(filterfalse(is_harmless, line.split()[1:])) for line in topic.known.splitlines())
    return [f"{keys} {number}" for keys, count in jobs.items() for number in range(count)]


def _find_renamed(old: Report, new: Report) -> tuple[set[str], set[str]]:
    """Return the names that only removed resources have, and those that only added ones have."""
    before, after = _list_resources(old), _list_resources(new)
    former, current = (set(_NAME.findall(" ".join(names))) for names in (before - after, after - before))
    return former - current, current - former


def _list_resources(report: Report) -> set[str]:
    """Return the repositories, and the names of pipelines and jobs within them."""
    identities = {*(result.subject for result in report.results), *(gap.path for gap in report.gaps)}
    local_names = [local_name(remove_variants(identity)) for identity in identities if "#" in identity]
    # A second `#` starts a part of a job, which is not a resource of its own.
    return {*report.containers, *(parent_of(name) for name in local_names)}


def _list_results(question: Question, report: Report, counts: Mapping[str, Result]) -> list[Result]:
    """Return the results for which a question counts. A missing source does not hide a question about the number."""
    affected = (report.results[index] for index in question.results)
    results = [
        *(counts[name] for name in question.services if name in counts),
        *(result for result in affected if not needs_unconfigured_source(result, report.gaps)),
    ]
    return [result for result in results if not matches_any(result.control, report.allow_unknown)]


def add_questions(
    differences: list[Difference], questions: list[NewQuestion], report: Report, before: Mapping[Key, Result]
) -> tuple[list[Difference], list[Result]]:
    """Return the differences with each new question at one of its results, and the results that had no difference."""
    by_key = {difference.key: difference for difference in differences} if questions else {}
    regressions = {key for key, difference in by_key.items() if difference.change in REGRESSIONS}

    def weigh(result: Result) -> tuple[bool, bool, bool, int]:
        control = report.controls[result.control]
        severity = SEVERITIES.index(control.severity)
        decides = control.enforced and severity >= SEVERITIES.index(report.fail_on)
        return decides, result.key in regressions, result.control == PEOPLE_CONTROL, severity

    assigned: dict[Key, tuple[Result, list[Question]]] = {}
    for question, results in questions:
        result = max(results, key=weigh)
        assigned.setdefault(result.key, (result, []))[1].append(question)
    added = []
    for key, (result, own) in assigned.items():
        # The other reasons of a confirmed result are still confirmed, so only the new questions explain it.
        was_confirmed = key in before and before[key].confirmed_by and result.status == "unknown"
        if key not in regressions or (
            needs_unconfigured_source(result, report.gaps) if by_key[key].why else was_confirmed
        ):
            added.append(_build_difference(result, before.get(key), own))
        else:  # a difference with a reason of its own, such as a lost environment, keeps it
            earlier = by_key[key]
            added.append(earlier if earlier.why else replace(earlier, questions=[question.id for question in own]))
    kept = [difference for difference in differences if difference.key not in assigned]
    return [*kept, *added], [result for key, (result, _) in assigned.items() if key not in by_key and key in before]


def list_question_ids(questions: Iterable[NewQuestion], others: Iterable[Difference]) -> list[str]:
    """Return the IDs of the new questions, and of those in other differences."""
    of_others = (name for difference in others for name in difference.questions or ())
    return list(dict.fromkeys([*(each.question.id for each in questions), *of_others]))


def _build_difference(now: Result, was: Result | None, questions: list[Question]) -> Difference:
    # Only the team knows which of the two lines for an unlisted job is true.
    answers = questions[0].answers if [local_name(each.id) for each in questions] == [UNLISTED] else []
    return Difference(
        control=now.control,
        aspect=now.aspect,
        subject=now.subject,
        change="newly unknown",
        before=was.status if was else None,
        after=now.status,
        why=append_answers(questions[0].text, answers) if answers else " ".join(_describe(questions)),
        answers=answers or UNSET,
        at=questions[0].at,
        questions=[question.id for question in questions],
    )


def _describe(questions: list[Question]) -> Iterator[str]:
    for question in questions[:_MOST_DESCRIBED]:
        yield question.text
        for answer in question.answers[:1]:
            yield answer.text + (f" `{' '.join(answer.example.split())}`" if answer.example else "")
    if others := questions[_MOST_DESCRIBED:]:
        yield f"`auditor audit -v` lists {plural(len(others), 'more new question')}."
