"""Compare the stored evidence of a run with the facts that a replay of its API responses gives.

A *replay* reads the recorded responses of a run again with the collectors (`replay`). It yields *facts*, such as a branch
rule, and a *gap* for everything that it cannot read. A *kind* is the type of a fact. If the evidence states that a branch
requires 2 reviews, but the response states 1, someone has changed one of them after the audit.

However, a replay can also differ for harmless reasons. Each difference therefore has one of three outcomes:

- It is ignored if it is expected. For example, the version of the run did not read the field yet, or its response was
  not recorded. `not_compared` names the reasons for missing responses.
- It counts as `differing` if something that is missing could explain it.
- Otherwise, it is *firm*, and also counts as `unexplained`.

Secrets are removed from responses before they are stored. `MARK` stands in their place.
"""

from fnmatch import fnmatchcase
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.collect.runner import EvidenceBuilder
from auditor.compare.facts import Changes
from auditor.evidence.compressed import encode
from auditor.model.comparison import FactChange
from auditor.model.evidence import KINDS, Evidence, Facts, can_be_in_files
from auditor.model.facts.images import RUNNING_COMMIT
from auditor.model.gap import Gap, contains_kind
from auditor.model.ids import is_within
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.redact import MARK, remove_secrets
from auditor.runs.bundle.replay_versions import LATER_FIELDS, is_former_gap, is_newer_than_run

SHOWN = 5
"""Maximum number of examples."""
REDACTED = "a secret was removed from a response"
CLUSTERS = "responses of running clusters are not compared"
SERVER_KINDS = tuple(kind for kind in KINDS if not can_be_in_files(kind) and kind != RUNNING_COMMIT)
"""Fact types that only servers provide. The running commits also need the Git history, which is not in a bundle."""
DERIVED_FIELDS = frozenset({("branch", "pushing_jobs"), ("branch", "writers"), ("deployment_record", "outside")})
"""Fields that the audit derives from other facts, not from responses."""
WORDED_FIELDS = frozenset(
    {("image_signature", "fault"), ("image_attestation", "fault"), ("image_attestation", "problems")}
)
"""Fields with messages that each version can word differently. Only their presence is compared."""
_EMPTY_TEXT, _EMPTY_LIST = '""', "[]"
"""Empty values in a `FactChange`, which contains JSON."""
type _GapsByKey = dict[tuple[str, str], Gap]
"""Gaps by their `kind` and `path`. The reason does not identify a gap, because each version can word it differently."""


class ReplayResult(Struct, kw_only=True):
    """The result of a comparison."""

    facts: int = 0
    """Number of facts from servers in the evidence."""
    differing: int = 0
    """Number of different fields and gaps."""
    unexplained: int = 0
    """Number of differences that missing responses cannot explain."""
    examples: list[str] = []
    """First differences, starting with the unexplained ones."""
    not_compared: list[str] = []
    """Reasons why other facts cannot be compared."""
    error: str = ""
    """Reason why nothing can be compared."""
    not_checked: str = ""
    """Sentence about a part that only the command line can compare."""
    has_outage: bool = False
    """Whether the evidence states that a request failed for a transient reason."""


class ReplayComparison:
    """Compares the facts and gaps from servers in the evidence with those from the replay."""

    def __init__(
        self,
        evidence: Evidence,
        replayed: EvidenceBuilder,
        missing_files: list[str],
        answers: ResponseStore | None = None,
    ) -> None:
        """Compare the documents. `missing_files` contains texts in the reasons of gaps that refer to files which are not
        available. `answers` are the responses that were replayed."""
        self._evidence = evidence
        self._replayed = replayed
        self._result = ReplayResult(
            facts=sum(len(getattr(evidence, kind)) for kind in SERVER_KINDS),
            # A transient gap with `permitted_until` is a permission that the token lost, and not a failed request.
            has_outage=any(gap.transient and not gap.permitted_until for gap in evidence.gaps),
        )

        stored_gaps, replayed_gaps = self._index_stored_gaps(), self._index_replayed_gaps()
        additional_gaps = [gap for key, gap in replayed_gaps.items() if key not in stored_gaps]
        self._resolved_gaps = self._find_resolved_gaps(stored_gaps, replayed_gaps, answers)
        """Gaps of the evidence that the replay does not have."""
        self._missing_responses = select_missing_responses(additional_gaps, missing_files, answers)
        """Gaps that only the replay has, because it lacks a response or a file."""
        self._has_unread_workloads = any(gap.kind.partition(".")[0] in {"workload", "chart"} for gap in evidence.gaps)
        self._has_redacted_ids = any(MARK in identity for kind in SERVER_KINDS for identity in replayed.facts[kind])

        self._list_skipped_parts(answers)
        for change in self._changes():
            self._add_change(change)
        self._add_gaps(additional_gaps)

    def result(self) -> ReplayResult:
        """Return the result of the comparison."""
        return self._result

    def skip(self, reason: str) -> None:
        """Add a reason why a part is not compared."""
        if reason not in self._result.not_compared:
            self._result.not_compared.append(reason)

    def add_difference(self, description: str, *, firm: bool) -> None:
        """Add a difference. `firm` means that missing responses cannot explain it."""
        result = self._result
        result.differing += 1
        if firm:
            result.examples.insert(result.unexplained, description)  # after the other firm ones, before the rest
            result.unexplained += 1
        else:
            result.examples.append(description)
        del result.examples[SHOWN:]

    def _index_stored_gaps(self) -> _GapsByKey:
        """Return the gaps of the evidence that a replay should also yield."""
        return {
            (gap.kind, gap.path): gap
            for gap in self._evidence.gaps
            if _comes_from_server(gap) and not _is_caused_by_file(gap, self._evidence) and not is_former_gap(gap)
        }

    def _index_replayed_gaps(self) -> _GapsByKey:
        """Return the gaps of the replay that the evidence should also have."""
        return {
            (gap.kind, gap.path): gap
            for gap in self._replayed.gaps
            if _comes_from_server(gap) and not is_newer_than_run(gap.kind, self._evidence)
        }

    def _find_resolved_gaps(
        self, stored_gaps: _GapsByKey, replayed_gaps: _GapsByKey, answers: ResponseStore | None
    ) -> list[Gap]:
        """Return the gaps of the evidence that the replay lacks, except those that it is expected to lack."""
        unrecorded_reasons = _list_unrecorded_reasons(answers)
        # A request that failed in the run, such as at the rate limit, has no recorded response.
        expected = {(gap.kind, gap.path) for gap in self._replayed.gaps if gap.reason.startswith(unrecorded_reasons)}
        if unrecorded_reasons:  # the collector yields no gap for deployment records without a recorded response
            expected |= {(kind, path) for kind, path in stored_gaps if kind == "deployment_record"}
        for name, repository in self._evidence.hosted_repository.items():
            # Earlier versions had a gap for the bypasses that GitHub Free cannot have.
            if repository.code_owners_enforced is False and not repository.plan:
                expected.add(("bypass_use", name))
        return [gap for key, gap in stored_gaps.items() if key not in replayed_gaps and key not in expected]

    def _list_skipped_parts(self, answers: ResponseStore | None) -> None:
        """Add the reasons why running clusters and missing responses are not compared."""
        if self._evidence.observed:
            self.skip(CLUSTERS)
        redacted_reasons = tuple(answers.redacted) if answers else ()
        for gap in self._missing_responses:
            self.skip(REDACTED if gap.reason.endswith(redacted_reasons) else gap.reason)

    def _changes(self) -> list[FactChange]:
        """Return the fields and facts from servers that differ. `before` is the evidence, and `after` the replay."""
        stored = replace(self._evidence, **{kind: {} for kind in KINDS if kind not in SERVER_KINDS}, live=Facts())
        replayed = replace(stored, **{kind: self._replayed.facts[kind] for kind in SERVER_KINDS})
        changes = list(Changes(stored, replayed, {}).compare(SERVER_KINDS))
        # `Changes` skips a time that one side lacks. However, the time at which a rule was saved can end the question
        # about a merge, so the evidence must not have one that the responses lack.
        for identity, rule in stored.branch_rule.items():
            if rule.saved and not replayed.branch_rule.get(identity, rule).saved:
                changes.append(
                    FactChange(
                        kind="branch_rule", id=identity, field="saved", before=rule.saved, after=_EMPTY_TEXT, at=rule.at
                    )
                )
        return changes

    def _add_change(self, change: FactChange) -> None:
        """Add a different field or fact as a difference, unless it is expected or had a secret."""
        if self._is_expected(change):
            return
        fact: Any = self._replayed.facts[change.kind].get(change.id)
        is_redacted = fact is not None and _contains_mark(fact)
        if is_redacted and change.field and _contains_mark(getattr(fact, change.field)):
            self.skip(REDACTED)
            return
        is_firm = self._is_firm(change.kind) and not is_redacted and not _explains(self._resolved_gaps, change)
        self.add_difference(_describe_change(change), firm=is_firm)

    def _is_expected(self, change: FactChange) -> bool:
        """Return whether a replay can have this difference even if the run is unchanged."""
        field = (change.kind, change.field)
        if field in DERIVED_FIELDS or _explains(self._missing_responses, change):
            return True
        if is_newer_than_run(f"{change.kind}.{change.field}", self._evidence):
            return True
        if field in LATER_FIELDS:
            stored_fact = getattr(self._evidence, change.kind)[change.id]
            if not getattr(stored_fact, change.field):
                return True
            if self._missing_responses and change.after == _EMPTY_TEXT:
                return True  # it is read only after other responses
        has_message_on_both_sides = {change.before, change.after}.isdisjoint({_EMPTY_TEXT, _EMPTY_LIST})
        return field in WORDED_FIELDS and has_message_on_both_sides

    def _is_firm(self, kind: str) -> bool:
        """Return whether a difference in a fact type can only be caused by a change after the audit."""
        if self._missing_responses or self._has_redacted_ids:
            return False
        # The list of images may be based on workloads and charts that became unreadable later.
        return not (self._has_unread_workloads and kind.startswith("image"))

    def _add_gaps(self, additional_gaps: list[Gap]) -> None:
        """Add a difference for each gap that only one side has. `additional_gaps` are those of the replay."""
        for gap in additional_gaps:
            if gap not in self._missing_responses:
                difference = f"{gap.kind} of {gap.path}: missing in the responses: {gap.reason}"
                self.add_difference(difference, firm=self._is_firm(gap.kind))
        for gap in self._resolved_gaps:
            self.add_difference(f"{gap.kind} of {gap.path}: missing in the evidence: {gap.reason}", firm=False)


def select_missing_responses(gaps: list[Gap], missing_files: list[str], answers: ResponseStore | None) -> list[Gap]:
    """Return the gaps of a replay that a missing response, a removed secret or a missing file causes. The errors come
    from the same replay as the gaps, so their wording does not matter."""
    beginnings = _list_unrecorded_reasons(answers)
    texts = [*missing_files, *answers.redacted] if answers else missing_files
    return [gap for gap in gaps if gap.reason.startswith(beginnings) or any(text in gap.reason for text in texts)]


def _list_unrecorded_reasons(answers: ResponseStore | None) -> tuple[str, ...]:
    """Return the reasons that this replay gave for requests without a recorded response."""
    return tuple({*answers.unrecorded, *map(remove_secrets, answers.unrecorded)}) if answers else ()


def _comes_from_server(gap: Gap) -> bool:
    """Return whether servers provide the facts that the gap affects, and one of them is configured."""
    return gap.kind.partition(".")[0] in SERVER_KINDS and not gap.unconfigured


def _is_caused_by_file(gap: Gap, evidence: Evidence) -> bool:
    """Return whether a workflow causes a gap in the deployments. The responses of servers do not show this."""
    return gap.kind == "deployment" and gap.source in evidence.sources and evidence.sources[gap.source].kind == "file"


def _contains_mark(value: Any) -> bool:
    """Return whether a secret was removed from a fact or field."""
    return MARK.encode() in encode(value)


def _explains(gaps: list[Gap], change: FactChange) -> bool:
    """Return whether a gap explains the missing fact or field."""
    kind = f"{change.kind}.{change.field}" if change.field else change.kind
    return any(contains_kind([gap.kind], kind) and _covers(gap.path, change.id) for gap in gaps)


def _covers(path: str, identity: str) -> bool:
    """Return whether the path of a gap contains the ID of a fact. A path with `*` is a pattern for its beginning."""
    return is_within(identity, path) or ("*" in path and fnmatchcase(identity, f"{path}*"))


def _describe_change(change: FactChange) -> str:
    if change.field:
        field = f"{change.kind} {change.id}, {change.field}"
        return f"{field}: {change.before} in the evidence, {change.after} in the responses"
    location = "only in the evidence" if change.before else "only in the responses"
    return f"{change.kind} {change.id}: {location}"
