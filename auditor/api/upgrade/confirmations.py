"""Find today's ID and fingerprint for each confirmation that format 1 derived from a sentence.

A confirmation is converted only if exactly one current question is proven to be the one that two people checked:

- The rules of format 1 give this question the ID and the fingerprint of the confirmation.
- Or the confirmation was in force in the last report of format 1, and the source of its question has not changed since.

A question that only the token of the scheduled job has comes from the job's last run in the current format.
"""

from collections.abc import Callable, Sequence

from auditor.analysis.questions.identities import select_id
from auditor.model.question import Question
from auditor.model.report import ConfirmationLine, Report
from auditor.policy.upgrade.questions import CurrentQuestions, OutlinedQuestions, Questions
from auditor.reports.common.words import one_line
from auditor.words import plural

_ENDED = frozenset({"lapsed", "matches nothing", "contradicted"})
_CONFIRM = "Run `auditor explain` with the ID to see the question. Then run `auditor confirm`, or remove the entry."
_WITH_REPORT = "If you have a JSON report from before the upgrade, run this command again with --report."
_AS_THE_JOB = "Run this command again with the token and the options of the scheduled audit, or after its next run."


class Conversions:
    """The confirmations of an audit, compared with an `earlier` report of format 1 and a `later` one of the job.
    `spell` returns the IDs that the question of a confirmation can have after a rename. `with_words`: the same
    audit with the words of commands and addresses that earlier releases stored."""

    def __init__(
        self,
        audit: Report,
        spell: Callable[[str], list[str]],
        earlier: Report | None,
        later: Report | None,
        with_words: Sequence[Report] = (),
    ) -> None:
        self._lines, self._spell = audit.confirmations, spell
        self._earlier = None if earlier is None else Questions(earlier)
        self._audits: list[CurrentQuestions] = [OutlinedQuestions(audit, with_words)]
        self._audits += [] if later is None else [CurrentQuestions(later)]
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

    def _find_questions(self, line: ConfirmationLine, identity: str, audit: CurrentQuestions) -> list[Question]:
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
        step = _CONFIRM if self._earlier else f"{_CONFIRM} {_WITH_REPORT}"
        return [
            *_list_lines(self._ended, "for a question that has changed or no longer exists", step),
            *_list_lines(self._unread, "for a question that this audit does not have", _AS_THE_JOB),
        ]


def _list_lines(lines: Sequence[ConfirmationLine], problem: str, step: str) -> list[str]:
    names = [f"  {one_line(line.question)} (line {line.at.line if line.at else 0})" for line in lines]
    return [f"{plural(len(lines), 'confirmation is', 'confirmations are')} {problem}:", *names, step] if lines else []
