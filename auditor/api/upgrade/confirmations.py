"""Find today's ID and fingerprint for each confirmation that format 1 derived from a sentence.

A confirmation is converted only if exactly one current question is proven to be the one that two people checked:

- The rules of format 1 give this question the ID and the fingerprint of the confirmation.
- Or the confirmation was in force in the last report of format 1, and the source of its question has not changed since.

A question that only the token of the scheduled job has comes from the job's last run in the current format.
"""

from collections.abc import Callable, Container, Iterator, Sequence
from functools import cached_property

import msgspec
from msgspec.structs import replace

from auditor.analysis.questions import list_doubts
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.questions.identities import select_id
from auditor.analysis.questions.unknown_results import find_topics
from auditor.evidence.upgrade.questions import remove_hash, restore_sentences
from auditor.model.gap import Gap
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report
from auditor.reports.common.words import one_line
from auditor.words import plural

_ENDED = frozenset({"lapsed", "matches nothing", "contradicted"})
_CONFIRM = "let two people check each question again with `auditor confirm`, or remove its entry."
_WITH_REPORT = "If you have a JSON report from before the upgrade, run this command again with --report."
_AS_THE_JOB = "Run this command again with the token and the options of the scheduled audit, or after its next run."


class _Questions:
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

    def is_from_sentence(self, identity: str) -> bool:
        """Return whether an upgraded report derived the fingerprint of a question from the reason of a gap."""
        return any(gap.topic and gap.topic.known.startswith(gap.values[0]) for gap in self.list_gaps(identity))

    def describe_input(self) -> tuple[object, ...]:
        """Return the scope, and the hash of each audited file and response. The previous run is always another one."""
        audited = (each for each in self.report.sources.values() if each.collector != "schedule")
        hashes = {(each.uri, each.sha256) for each in audited if each.kind in {"file", "live"}}
        return replace(self.report.scope, places={}), hashes


class _Audit(_Questions):
    """The questions of a report in the current format."""

    @cached_property
    def _as_earlier(self) -> list[_Questions]:
        """The questions of the same audit in the two forms that format 1 can have given them."""
        forms = (restore_sentences(msgspec.to_builtins(self.report), with_values=each) for each in (True, False))
        return [_Questions(msgspec.convert(form, Report)) for form in forms]

    def list_earlier_ids(self) -> Container[str]:
        """Return the IDs that the questions would have had in format 1."""
        return self._as_earlier[0].by_id

    def reproduce(self, identity: str, fingerprint: str) -> list[Question]:
        """Return the questions to which the rules of format 1 give this ID and fingerprint."""
        for earlier in self._as_earlier:
            if identity in earlier.by_id and earlier.by_id[identity].fingerprint == fingerprint:
                checked = set(map(_locate, earlier.doubts[identity]))
                return [self.by_id[name] for name, own in self.doubts.items() if checked.issuperset(map(_locate, own))]
        return []

    def find_unchanged(self, identity: str, earlier: _Questions) -> Iterator[Question]:
        """Yield the questions with the resource, the kind and the sources of a question in an earlier report."""
        if not earlier.is_from_sentence(identity):  # any file, server or setting can decide such a question
            if identity in self.by_id and self.describe_input() == earlier.describe_input():
                yield self.by_id[identity]
            return
        stem, reasons = remove_hash(identity), " ".join(gap.reason for gap in earlier.list_gaps(identity))
        for name in (each for each in self.by_id if each == stem or each.startswith(f"{stem}/")):
            gaps = self.list_gaps(name)
            has_same_values = bool(gaps) and all(value in reasons for gap in gaps for value in gap.values)
            has_same_files = self.list_files(name) == earlier.list_files(identity)
            if has_same_values and has_same_files and self.list_containers(name) <= earlier.list_containers(identity):
                yield self.by_id[name]


def _locate(doubt: Doubt) -> tuple[object, ...]:
    """Return what identifies a doubt within one audit."""
    return doubt.text, doubt.at, tuple(doubt.results), tuple(doubt.services)


class Conversions:
    """The confirmations of an audit, compared with an `earlier` report of format 1 and a `later` one of the job.
    `spell` returns the IDs that the question of a confirmation can have after a rename."""

    def __init__(
        self, audit: Report, spell: Callable[[str], list[str]], earlier: Report | None, later: Report | None
    ) -> None:
        self._lines, self._spell = audit.confirmations, spell
        self._earlier = None if earlier is None else _Questions(earlier)
        self._audits = [_Audit(report) for report in (audit, later) if report is not None]
        self.converted: dict[int, tuple[str, str]] = {}
        """Index of a confirmation -> its new ID and fingerprint."""
        self._unread: list[ConfirmationLine] = []
        self._ended: list[ConfirmationLine] = []
        for index, line in enumerate(self._lines):
            if line.state in _ENDED or line.state == "not judged":
                self._convert(index, line)

    def _convert(self, index: int, line: ConfirmationLine) -> None:
        for audit in self._audits:  # the job's run does not overrule a question that this audit has
            identity = select_id(self._spell(line.question), audit.list_earlier_ids())
            found = self._find_questions(line, identity, audit)
            if len(found) == 1 and found[0].fingerprint and self._is_free(found[0].id, identity):
                new = line.question if found[0].id == identity else found[0].id, found[0].fingerprint
                if new != (line.question, line.fingerprint):
                    self.converted[index] = new
                    return
            if found or identity in audit.by_id or identity in audit.list_earlier_ids():
                is_current = [each.fingerprint for each in found] == [line.fingerprint]
                self._ended += [] if is_current else [line]
                return
        needs_conversion = self._earlier is not None and self._earlier.is_from_sentence(line.question)
        if self._was_in_force(line) and (line.state in _ENDED or needs_conversion):
            self._unread.append(line)
        elif line.state in _ENDED:
            self._ended.append(line)

    def _find_questions(self, line: ConfirmationLine, identity: str, audit: _Audit) -> list[Question]:
        """Return the questions of an audit that a confirmation is proven to be about."""
        if (same := audit.by_id.get(identity)) and same.fingerprint == line.fingerprint:
            return [same]
        found, earlier = audit.reproduce(identity, line.fingerprint), self._earlier
        if found or earlier is None or identity not in earlier.by_id or not self._was_in_force(line):
            return found
        # A release can have accepted a second fingerprint, which an even earlier one had printed.
        return audit.reproduce(identity, earlier.by_id[identity].fingerprint) or [
            *audit.find_unchanged(identity, earlier)
        ]

    def _is_free(self, new: str, former: str) -> bool:
        """Return whether an entry can get an ID. Each question has at most one confirmation."""
        taken = {line.question for line in self._lines} | {identity for identity, _ in self.converted.values()}
        return new == former or new not in taken

    def _was_in_force(self, line: ConfirmationLine) -> bool:
        lines = self._earlier.report.confirmations if self._earlier else ()
        entry = line.question, line.fingerprint, line.bypass_actors
        return any(each.is_valid and (each.question, each.fingerprint, each.bypass_actors) == entry for each in lines)

    def describe_rest(self) -> list[str]:
        """Return the confirmations that need a person, with the next step."""
        step = f"To renew them, {_CONFIRM}" if self._earlier else f"{_WITH_REPORT} Otherwise, {_CONFIRM}"
        return [
            *_list_lines(self._ended, "not applied", step),
            *_list_lines(self._unread, "for a question that this audit does not have", _AS_THE_JOB),
        ]


def _list_lines(lines: Sequence[ConfirmationLine], problem: str, step: str) -> list[str]:
    names = [f"  {one_line(line.question)} (line {line.at.line if line.at else 0})" for line in lines]
    return [f"{plural(len(lines), 'confirmation is', 'confirmations are')} {problem}:", *names, step] if lines else []
