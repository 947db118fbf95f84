"""Find the current question that a confirmation of an earlier release is about.

Its ID and fingerprint can cover a sentence of format 1, or words that are no longer stored.
"""

from collections.abc import Collection, Iterable, Iterator
from functools import cached_property
from typing import override

import msgspec
from msgspec.structs import replace

from auditor.analysis.addresses import shorten_address
from auditor.analysis.questions import list_doubts
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.questions.unknown_results import find_topics
from auditor.evidence.upgrade.questions import remove_hash, restore_sentences
from auditor.model.gap import Gap
from auditor.model.ids import local_name
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report


class Questions:
    """All questions of a report, also the parts of others, with the doubts that raise them."""

    def __init__(self, report: Report) -> None:
        self.report = report
        self.doubts = group_by(list_doubts(report), lambda doubt: doubt.topic.id)
        self.by_id = {identity: combine(doubts) for identity, doubts in self.doubts.items()}
        self._gaps: dict[str, list[Gap]] = {}
        for gap, topic in zip(report.gaps, find_topics(report), strict=True):
            self._gaps.setdefault(topic.id, []).append(gap)

    def list_containers(self, identity: str) -> set[str]:
        """Return the repositories and clusters that a question affects."""
        question = self.by_id[identity]
        return {*question.services, *(self.report.results[index].container for index in question.results)}

    def list_files(self, identity: str) -> set[tuple[str, str, int]]:
        """Return the name, hash and line of each file that raises a question."""
        places = (doubt.at for doubt in self.doubts[identity] if doubt.at is not None)
        sources = ((self.report.sources.get(at.source), at.line) for at in places)
        return {(source.uri, source.sha256, line) for source, line in sources if source and source.kind != "live"}

    def list_gaps(self, identity: str) -> list[Gap]:
        """Return the gaps that raise a question."""
        return self._gaps.get(identity, [])

    def list_effects(self, identity: str) -> set[tuple[object, ...]]:
        """Return the location, the results and the services of each doubt of a question."""
        results = self.report.results
        return {
            (doubt.at, frozenset(results[index].key for index in doubt.results), tuple(doubt.services))
            for doubt in self.doubts[identity]
        }

    def is_from_sentence(self, identity: str) -> bool:
        """Return whether an upgraded report derived the fingerprint of a question from the reason of a gap."""
        return any(gap.topic and gap.topic.known.startswith(gap.values[0]) for gap in self.list_gaps(identity))

    def describe_input(self) -> tuple[object, ...]:
        """Return the scope, and the hash of each audited file and response. The previous run is always another one."""
        audited = (each for each in self.report.sources.values() if each.collector != "schedule")
        hashes = {(each.uri, each.sha256) for each in audited if each.kind in {"file", "live"}}
        return replace(self.report.scope, places={}), hashes


class CurrentQuestions(Questions):
    """The questions of a report in the current format."""

    @cached_property
    def _as_earlier(self) -> list[Questions]:
        """The questions of the same audit in the two forms that format 1 can have given them."""
        forms = (restore_sentences(msgspec.to_builtins(self.report), with_values=each) for each in (True, False))
        return [Questions(msgspec.convert(form, Report)) for form in forms]

    def list_earlier_ids(self) -> Collection[str]:
        """Return the IDs that the questions would have had in format 1."""
        return self._as_earlier[0].by_id

    def reproduce(self, identity: str, fingerprint: str) -> list[Question]:
        """Return the questions to which the rules of format 1 give this ID and fingerprint."""
        for earlier in self._as_earlier:
            if identity in earlier.by_id and earlier.by_id[identity].fingerprint == fingerprint:
                checked = set(map(_locate, earlier.doubts[identity]))
                return [self.by_id[name] for name, own in self.doubts.items() if checked.issuperset(map(_locate, own))]
        return []

    def find_unchanged(self, identity: str, earlier: Questions) -> Iterator[Question]:
        """Yield the questions with the resource, the kind and the sources of a question in an earlier report."""
        if not earlier.is_from_sentence(identity):  # any file, server or setting can decide such a question
            if identity in self.by_id and self.describe_input() == earlier.describe_input():
                yield self.by_id[identity]
            return
        stem, hashes = remove_hash(identity), [each[1] for each in earlier.list_files(identity)]
        stated = " ".join([*(gap.reason for gap in earlier.list_gaps(identity)), *hashes])
        for name in (each for each in self.by_id if each == stem or each.startswith(f"{stem}/")):
            gaps = self.list_gaps(name)
            has_same_values = bool(gaps) and all(value in stated for gap in gaps for value in gap.values)
            has_same_files = self.list_files(name) == earlier.list_files(identity)
            if has_same_values and has_same_files and self.list_containers(name) <= earlier.list_containers(identity):
                yield self.by_id[name]


class OutlinedQuestions(CurrentQuestions):
    """The questions of a report, with those of the same audit with the words that earlier releases stored. Their IDs
    and fingerprints cover these words."""

    def __init__(self, report: Report, with_words: Iterable[Report]) -> None:
        super().__init__(report)
        self._with_words = [CurrentQuestions(each) for each in with_words]

    @override
    def list_earlier_ids(self) -> Collection[str]:
        worded = (name for each in self._with_words for name in (*each.by_id, *each.list_earlier_ids()))
        return {*super().list_earlier_ids(), *worded}

    @override
    def reproduce(self, identity: str, fingerprint: str) -> list[Question]:
        if found := super().reproduce(identity, fingerprint):
            return found
        for worded in self._with_words:
            question = worded.by_id.get(identity)
            if question is not None and question.fingerprint == fingerprint:
                return self._find_same(question, worded)
            if found := worded.reproduce(identity, fingerprint):
                return [same for each in found for same in self._find_same(each, worded)]
        return []

    @override
    def find_unchanged(self, identity: str, earlier: Questions) -> Iterator[Question]:
        found = list(super().find_unchanged(identity, earlier))
        for worded in self._with_words:
            if not found:
                unchanged = worded.find_unchanged(identity, earlier)
                found = [same for each in unchanged for same in self._find_same(each, worded)]
        yield from found

    def _find_same(self, question: Question, worded: Questions) -> list[Question]:
        """Return the question with the same causes and effects as one of `worded`. A step or a download can have
        another ID."""
        checked = worded.list_effects(question.id)
        if question.id in self.by_id:
            names = [question.id]
        elif _is_about_command(question.id):
            names = list(filter(_is_about_command, self.by_id))
        else:
            address = local_name(question.id).removeprefix("input/")
            names = [question.id.removesuffix(address) + shorten_address(address)]
        return [self.by_id[name] for name in names if name in self.by_id and self.list_effects(name) == checked]


def _is_about_command(identity: str) -> bool:
    return local_name(identity).startswith("step/")


def _locate(doubt: Doubt) -> tuple[object, ...]:
    """Return what identifies a doubt within one audit."""
    return doubt.text, doubt.at, tuple(doubt.results), tuple(doubt.services)


def is_converted(old: ConfirmationLine, new: ConfirmationLine, questions: CurrentQuestions) -> bool:
    """Return whether a confirmation is another one with the current ID and fingerprint of the same question."""
    if replace(old, question=new.question, fingerprint=new.fingerprint, at=new.at, state=new.state) != new:
        return False
    found = questions.reproduce(old.question, old.fingerprint)
    return [(each.id, each.fingerprint) for each in found] == [(new.question, new.fingerprint)]
