"""Find the regressions of a run with `fail_for: regressions`.

The comparison with the last complete run shows what is new or worse. That run also lists the earlier regressions and
what remains of the starting point, so no older run is needed. `tolerance` decides which new results are no regressions,
and `unread` which improvements are no fixes.
"""

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import NamedTuple

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import asdict, replace

from auditor.analysis.extents import accepted_by
from auditor.analysis.outages import ReportOutages
from auditor.compare import Sides, match_results
from auditor.compare.facts import rename_id
from auditor.compare.lost_evidence import UNUSED
from auditor.compare.regressions.tolerance import EvaluateEarlier, Tolerance
from auditor.compare.regressions.unread import UnreadEvidence
from auditor.model.comparison import FAILING, REGRESSIONS, Comparison, Difference
from auditor.model.configuration import Known, KnownFailure
from auditor.model.control import Key
from auditor.model.history import Seen
from auditor.model.ids import prefixes
from auditor.model.regressions import Existing, Regression, Regressions, Unread
from auditor.model.report import Report, Result, WaiverLine
from auditor.policy import baseline, verdict, waivers


def start(report: Report, number: int, *, replaces: int | UnsetType = UNSET) -> Report:
    """Return the report of the run with this number as the starting point, or without one if it is incomplete.
    `replaces`: the last run with an earlier starting point, which is lost."""
    if not _is_complete(report):
        return without_start(report)
    findings = baseline.record_findings(report)
    existing = [_record(result, findings, report) for result in _list_unsettled(report)]
    this_run = Seen(run=number, as_of=report.as_of)
    return _apply(report, Regressions(start=this_run, run="complete", existing=existing, replaces=replaces))


def without_start(report: Report) -> Report:
    """Return the report of a run that has no starting point to compare with, and does not create one."""
    return _apply(report, Regressions(start=None, run="incomplete"))


def follow(sides: Sides, comparison: Comparison, evaluate_earlier: EvaluateEarlier, *, has_other_token: bool) -> Report:
    """Return the newer report with its regressions. The older one must have a starting point."""
    earlier, report = sides.old.regressions, sides.new
    assert earlier is not None
    tolerance, unread = Tolerance(sides, comparison.causes, evaluate_earlier), UnreadEvidence(sides, has_other_token)
    step = _Step(sides, earlier, comparison, tolerance, unread, _is_complete(report))
    states = list(step.list_states())
    found = Regressions(
        start=earlier.start,
        run="complete" if step.is_complete else "incomplete",
        results=sorted((each.regression for each in states if each.regression), key=lambda entry: entry.key),
        existing=sorted((each.existing for each in states if each.existing), key=lambda entry: entry.key),
    )
    return _apply(report, found)


def _apply(report: Report, found: Regressions) -> Report:
    report = replace(report, regressions=found)
    return replace(report, exit_code=verdict.decide_run(report))


def _is_complete(report: Report) -> bool:
    """Return whether only findings, and gaps that are not transient, can fail a run."""
    tolerates_all = Regressions(start=Seen(run=0, as_of=report.as_of), run="complete")
    return not _apply(report, tolerates_all).exit_code


def _list_unsettled(report: Report) -> list[Result]:
    results = (each for each in report.results if each.status in {"fail", "unknown"} and not each.confirmed_by)
    return sorted(results, key=lambda result: result.key)


def _record(result: Result, findings: Mapping[Key, Known], report: Report, earlier: Existing | None = None) -> Existing:
    """Return the entry that tolerates a result as it is now."""
    since = earlier.since if earlier is not None and earlier.state == result.status else report.as_of[:10]
    if (found := findings.get(result.key)) is not None:
        fields = {name: getattr(found, name) for name in KnownFailure.__struct_fields__}
        fields["since"] = since
        return Existing(**fields)
    control, aspect, subject = result.key
    return Existing(control=control, aspect=aspect, subject=subject, since=since, findings=[], state="unknown")


class _State(NamedTuple):
    """What is tolerated for a result, and whether it exceeds this."""

    existing: Existing | None = None
    regression: Regression | None = None

    def hide(self) -> _State:
        """Return the state for a run that could not read the evidence."""
        return self._replace(regression=self.regression and replace(self.regression, hidden=True))

    @property
    def unread(self) -> list[Unread]:
        """Return the evidence that the entries wait for."""
        entry = self.regression or self.existing
        return (entry.unread or []) if entry is not None else []

    def wait_for(self, evidence: list[Unread]) -> _State:
        """Return the state with the evidence that must be read again before it can improve."""
        existing, regression = self
        unread = evidence or UNSET
        return _State(existing and replace(existing, unread=unread), regression and replace(regression, unread=unread))

    def rename(self, subject: str) -> _State:
        existing, regression = self
        return _State(
            existing and replace(existing, subject=subject), regression and replace(regression, subject=subject)
        )


class _Step(Struct, frozen=True, dict=True):
    """Derives the state of each result from its state in the older run."""

    sides: Sides
    earlier: Regressions
    comparison: Comparison
    tolerance: Tolerance
    unread: UnreadEvidence
    is_complete: bool

    def list_states(self) -> Iterator[_State]:
        """Yield the states of the current findings and unknown results, and of those that could not be read."""
        existing = {entry.key: entry for entry in self.earlier.existing}
        regressions = {entry.key: entry for entry in self.earlier.results}
        remaining = {key: _State(existing.get(key), regressions.get(key)) for key in existing | regressions}
        before, _ = match_results(self.sides)
        unsettled = _list_unsettled(self.sides.new)
        former = {now.key: before[now.key].key if now.key in before else now.key for now in unsettled}
        for now in unsettled:
            was, state = before.get(now.key), remaining.get(former[now.key], _State()).rename(now.subject)
            yield self._follow_result(was, now, state)
        older = {result.key: result for result in before.values()}
        for control, aspect, name in remaining.keys() - former.values():
            key, state = (control, aspect, rename_id(name, self.sides.renamed)), remaining[control, aspect, name]
            if key not in former:
                yield self._follow_missing(key, older.get((control, aspect, name)), state.rename(key[2]))

    def _follow_result(self, was: Result | None, now: Result, state: _State) -> _State:
        """Return the state of a finding or an unknown result."""
        may_look_better = now.status == "unknown" or self._is_within(now, state.existing)
        if may_look_better and any(state):
            has_shrunk = was is not None and was.status == "fail" and _list_contents(was) != _list_contents(now)
            if unread := self._list_unread(now.key, state, is_changed=has_shrunk):
                return self._wait(now.key, state, unread)
        if now.status == "unknown":
            return self._follow_unknown(was, now, state.wait_for([]))
        return self._follow_finding(was, now, state.wait_for([]), was_read=not state.unread)

    def _follow_missing(self, key: Key, was: Result | None, state: _State) -> _State:
        """Return the state of a result that is neither a finding nor unknown anymore. It is empty if this is a fix."""
        is_gone = self._statuses.get(key) in {None, "not_applicable"}
        if is_gone and (unread := self._list_unread(key, state, is_changed=was is not None)):
            return self._wait(key, state, unread)
        # Only the first run after an edit of the scope shows that the resource is left out, and not deleted.
        was_hidden = state.regression is not None and state.regression.hidden and not state.unread
        is_still_hidden = is_gone and was is None and was_hidden
        return state.wait_for([]).hide() if is_still_hidden or self._is_unread(key) else _State()

    def _list_unread(self, key: Key, state: _State, *, is_changed: bool) -> list[Unread]:
        """Return the missing evidence that can make a result look better. `is_changed`: whether it does since this run."""
        lost = self.unread.find_lost(key) if is_changed else []
        return list(dict.fromkeys([*self.unread.select_missing(state.unread), *lost]))

    def _wait(self, key: Key, state: _State, unread: list[Unread]) -> _State:
        """Return the unchanged state of a result without its evidence. The evidence may never return, as for a deleted
        repository, so a waiver that is written after the last run ends the regression."""
        control, _, subject = key
        if any(waiver.control == control and waivers.matches(waiver, subject) for waiver in self._new_waivers):
            state = state._replace(regression=None)
        return state.wait_for(unread).hide()

    def _is_within(self, now: Result, existing: Existing | None) -> bool:
        """Return whether a finding is no worse than the tolerated one."""
        if existing is None or existing.state != "fail":
            return False
        return not baseline.is_worse(self._findings[now.key], _as_known(existing))

    def _follow_finding(self, was: Result | None, now: Result, state: _State, *, was_read: bool) -> _State:
        """Return the state of a finding. `was_read`: whether the older run had all evidence for it."""
        existing, regression = state
        tolerated = _record(now, self._findings, self.sides.new, existing)
        is_within = self._is_within(now, existing)
        has_failed = was is not None and was.status == "fail"
        if regression is not None and not regression.questions and (has_failed or regression.hidden):
            is_same = was is not None and has_failed and _list_contents(was) == _list_contents(now)
            if not is_within or (is_same and was_read):
                return _State(existing, replace(regression, hidden=False))
        difference = self._differences.get(now.key)
        is_comparable = has_failed and was_read  # otherwise, only the tolerated finding shows what is new
        is_new = difference is not None and difference.change in FAILING and (is_comparable or not is_within)
        if regression is not None and is_new and not has_failed:  # more evidence has proven an unknown regression
            return _State(existing, replace(regression, questions=[], hidden=False))
        if difference is not None and is_new:
            if not self.tolerance.covers(difference, was, now):
                return _State(existing, self._create(now))
        elif existing is not None and (self.unread.may_read_less or self._outages.may_hide(now.control, now.subject)):
            return _State(existing if is_within else tolerated)  # the missing part of the finding is not fixed
        return _State(tolerated)

    def _follow_unknown(self, was: Result | None, now: Result, state: _State) -> _State:
        existing, regression = state
        if not self.is_complete or (any(state) and self._outages.may_hide(now.control, now.subject)):
            return state.hide() if was is not None and was.status == "fail" else state
        if was is not None and was.status == "fail":
            if self.unread.may_read_less:
                return state.hide()
            # The finding is fixed, and questions remain. If it returns, it is a regression.
            return _State(_record(now, {}, self.sides.new, existing)) if existing is not None else state
        difference = self._differences.get(now.key)
        is_new = difference is not None and difference.change in REGRESSIONS
        if difference and is_new and not self.tolerance.covers(difference, was, now):
            if existing is None:
                return _State(None, regression or self._create(now))
            if difference.questions and (regression is None or regression.questions):
                asked = {*difference.questions, *(regression.questions if regression else ())} & self._open_questions
                return _State(existing, replace(regression or self._create(now), questions=sorted(asked)))
        if regression is not None and self._continues(regression, existing):
            return state
        return _State(existing or _record(now, {}, self.sides.new))

    def _continues(self, regression: Regression, existing: Existing | None) -> bool:
        """Return whether an earlier regression still applies to a result that is unknown."""
        if regression.questions:
            return not self._open_questions.isdisjoint(regression.questions)
        return existing is None or regression.hidden

    def _is_unread(self, key: Key) -> bool:
        """Return whether a result is only missing, or an error, because its evidence could not be read."""
        if key in self._statuses:
            return self._statuses[key] == "error"
        difference = self._differences.get(key)
        if not self.is_complete or self._outages.may_hide(key[0], key[2]):
            return True
        if difference is not None:
            return difference.change == "no longer judged"
        control = self.sides.new.controls.get(key[0])
        is_evaluated = control is not None and key[1] in control.assessed
        return not is_evaluated or any(self._statuses.get((*key[:2], name)) == "unknown" for name in prefixes(key[2]))

    def _create(self, now: Result) -> Regression:
        return Regression(control=now.control, aspect=now.aspect, subject=now.subject, since=self.sides.new.as_of[:10])

    @cached_property
    def _differences(self) -> dict[Key, Difference]:
        return {difference.key: difference for difference in self.comparison.differences}

    @cached_property
    def _findings(self) -> dict[Key, Known]:
        return baseline.record_findings(self.sides.new)

    @cached_property
    def _statuses(self) -> dict[Key, str]:
        return {result.key: result.status for result in self.sides.new.results}

    @cached_property
    def _open_questions(self) -> set[str]:
        return {question.id for question in self.sides.new.questions if question.state == "open"}

    @cached_property
    def _new_waivers(self) -> list[WaiverLine]:
        """The valid waivers that accept something else than those of the older run. A waiver that was valid beside a
        regression does not cover it, so its renewal does not count."""

        def list_valid(report: Report) -> list[WaiverLine]:
            return [each for each in report.waivers if each.state in waivers.SOUND | UNUSED]

        earlier = {(waivers.name(each), accepted_by(each)) for each in list_valid(self.sides.old)}
        return [each for each in list_valid(self.sides.new) if (waivers.name(each), accepted_by(each)) not in earlier]

    @cached_property
    def _outages(self) -> ReportOutages:
        return ReportOutages(self.sides.new)


def _as_known(entry: Existing) -> Known:
    return Known(**{name: value for name, value in asdict(entry).items() if name not in {"state", "unread"}})


def _list_contents(result: Result) -> list[object]:
    return [(finding.message, finding.items, finding.amount) for finding in result.findings]
