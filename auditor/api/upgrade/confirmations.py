"""Find today's ID and fingerprint for each confirmation that format 1 derived from a sentence.

A confirmation is converted only if exactly one current question is proven to be the one that two people confirmed:

- The rules of format 1 give this question the ID and the fingerprint of the confirmation.
- Or the confirmation was in force in the last report of format 1, and the source of its question has not changed since.

A question that only the token of the scheduled job has comes from the job's last run in the current format.
"""

import re
from collections.abc import Iterator, Mapping

import msgspec

from auditor.analysis.questions import list_doubts
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.questions.unknown_results import find_topics
from auditor.evidence.upgrade import EARLIER_FORMAT, upgrade
from auditor.model.ids import local_name
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report
from auditor.reports.common.words import one_line
from auditor.words import plural

_ENDED = frozenset({"lapsed", "matches nothing", "contradicted"})
_HASH = re.compile(r"/[0-9a-f]{8}$")
"""The end of an ID of format 1 that would otherwise be ambiguous."""
_CONFIRM = "Let two people check each question again with `auditor confirm`, or remove its entry."
_PASS_REPORT = "If they were in force before the upgrade, pass the JSON report of that audit to --report."
_NEEDS_TOKEN = (
    "Run `auditor upgrade` again with the token and the options of the scheduled audit, or after its next run with "
    "--report."
)


class _Questions:
    """All questions of a report, also the parts of others, with the doubts that raise them."""

    def __init__(self, report: Report) -> None:
        self.report = report
        self.doubts = group_by(list_doubts(report), lambda doubt: doubt.topic.id)
        self.by_id = {identity: combine(doubts) for identity, doubts in self.doubts.items()}

    def list_containers(self, identity: str) -> set[str]:
        """Return the repositories and clusters that a question affects."""
        question = self.by_id[identity]
        return {*question.services, *(self.report.results[index].container for index in question.results)}

    def find_hashes(self, identity: str) -> set[tuple[str, int, str]]:
        """Return the file, line and hash of each location of a question. A response of a server has no such values."""
        places = ((doubt.at, self.report.sources[doubt.at.source]) for doubt in self.doubts[identity] if doubt.at and doubt.at.source)
        return {(source.uri, at.line, source.sha256) for at, source in places if source.kind != "live"}


class _Audit(_Questions):
    """The questions of a report in the current format."""

    def __init__(self, report: Report) -> None:
        super().__init__(report)
        plain = msgspec.to_builtins(report) | {"schema_version": EARLIER_FORMAT}
        self._as_earlier = _Questions(msgspec.convert(upgrade(plain), Report))
        pairs = zip(report.gaps, find_topics(report), strict=True)
        self._named = {topic.id for gap, topic in pairs if gap.topic and gap.topic.id}
        """The questions whose fingerprints also cover what other files or servers contain."""

    def reproduce(self, identity: str, fingerprint: str) -> Iterator[Question]:
        """Yield the questions to which the rules of format 1 give this ID and fingerprint."""
        earlier = self._as_earlier.by_id.get(identity)
        if earlier is not None and earlier.fingerprint == fingerprint:
            confirmed = set(map(_locate, self._as_earlier.doubts[identity]))
            yield from (self.by_id[name] for name, own in self.doubts.items() if confirmed.issuperset(map(_locate, own)))

    def find_unchanged(self, identity: str, earlier: _Questions) -> Iterator[Question]:
        """Yield the questions that have the subject of a question in an earlier report."""
        if identity not in earlier.by_id:
            return
        stem, fingerprint = _HASH.sub("", identity), earlier.by_id[identity].fingerprint
        yield from self.reproduce(identity, fingerprint)
        for name, question in self.by_id.items():
            if name != stem and not name.startswith(f"{stem}/"):
                continue
            has_same_source = self.find_hashes(name) == earlier.find_hashes(identity) and question.at is not None
            if name in self._named or question.state != "open":
                has_same_source = _list_hashes(self.report) == _list_hashes(earlier.report)
            if has_same_source and name == stem or has_same_source and stem != identity:
                if self.list_containers(name) <= earlier.list_containers(identity):
                    yield question


def _locate(doubt: Doubt) -> tuple[object, ...]:
    """Return what identifies a doubt within one audit."""
    return doubt.text, doubt.at, tuple(doubt.results), tuple(doubt.services)


def _list_hashes(report: Report) -> Mapping[str, str]:
    """Return the hash of each audited file and response. `auditor upgrade` itself edits the configuration."""
    return {each.uri: each.sha256 for each in report.sources.values() if each.kind in {"file", "live"} and each.collector != "schedule"}


class Conversions:
    """The confirmations of an audit, compared with an `earlier` report of format 1 and a `later` one of the job."""

    def __init__(self, audit: Report, earlier: Report | None, later: Report | None) -> None:
        self._lines, self._earlier = audit.confirmations, earlier and _Questions(earlier)
        self._audits = [_Audit(report) for report in (audit, later) if report is not None]
        self.converted: dict[int, Question] = {}
        """Index of a confirmation -> its question of today."""
        taken = {line.question for line in self._lines}
        for index, line in enumerate(self._lines):
            question = self._convert(line) if line.state in {*_ENDED, "not judged"} else None
            if question is None or (question.id, question.fingerprint) == (line.question, line.fingerprint):
                continue
            if question.id == line.question or question.id not in taken:
                self.converted[index] = question
                taken.add(question.id)

    def _convert(self, line: ConfirmationLine) -> Question | None:
        for audit in self._audits:
            identity = next((name for name in self._spell(line, audit)), line.question)
            found = {each.id: each for each in audit.reproduce(identity, line.fingerprint)}
            if not found and self._earlier and self._was_in_force(line):
                found = {each.id: each for each in audit.find_unchanged(identity, self._earlier)}
            if found or identity in audit.by_id:  # a later run does not overrule what this audit has read
                return next((each for each in found.values() if len(found) == 1 and each.fingerprint), None)
        return None

    def _was_in_force(self, line: ConfirmationLine) -> bool:
        lines = self._earlier.report.confirmations if self._earlier else ()
        return any(
            (each.question, each.fingerprint, each.bypass_actors) == (line.question, line.fingerprint, line.bypass_actors)
            for each in lines
            if each.is_valid
        )

    def describe_rest(self) -> list[str]:
        """Return the confirmations that need a person, with the next step."""
        rest = [line for index, line in enumerate(self._lines) if index not in self.converted]
        unread = [line for line in rest if self._is_unread(line)]
        ended = [line for line in rest if line.state in _ENDED and line not in unread]
        step = _CONFIRM if self._earlier else f"{_PASS_REPORT} Otherwise: {_CONFIRM}"
        return [
            *_list_below(ended, "no longer in force", step),
            *_list_below(unread, "for questions that this audit does not have", _NEEDS_TOKEN),
        ]

    def _is_unread(self, line: ConfirmationLine) -> bool:
        """Return whether a confirmation was in force for a question that needs a conversion, and that no audit has."""
        if self._earlier is None or not self._was_in_force(line):
            return False
        return line.state == "not judged" and _SENTENCE_BASED


def _list_below(lines: list[ConfirmationLine], problem: str, step: str) -> list[str]:
    names = [f"  {one_line(line.question)} (line {line.at.line if line.at else 0})" for line in lines]
    return [f"{plural(len(lines), 'confirmation is', 'confirmations are')} {problem}. {step}", *names] if lines else []
