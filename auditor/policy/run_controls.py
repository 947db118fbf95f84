"""Evaluate controls: select them, run them in the order in which they depend on each other, and apply waivers."""

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from datetime import date
from functools import partial
from typing import Any

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.change_waivers import FOR_THE_REGISTER, is_for_register
from auditor.model.configuration import Selection, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL, Aspect, Control, reads_table
from auditor.model.evidence import Evidence
from auditor.model.facts import readiness
from auditor.model.facts.organization import Waiver
from auditor.model.facts.readiness import ServiceMark
from auditor.model.gap import Gap
from auditor.model.ids import resource_id
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, group_by
from auditor.policy import selection
from auditor.policy import waivers as waive
from auditor.policy.current_people import CurrentPeople
from auditor.policy.discarded.unknown_results import (
    is_settled_by_cluster,
    without_settled,
    without_subjects,
    workloads_elsewhere,
)
from auditor.policy.engine import Policies
from auditor.policy.fold import SubjectResult
from auditor.policy.former_subjects import FormerSubjects
from auditor.policy.items.repeated import number_items
from auditor.policy.library import aliases
from auditor.policy.processes import ServiceProcesses
from auditor.policy.run_groups import Results, run_groups
from auditor.policy.variant_results import combine_variants, list_variants

WAIVER_CONTROL = "audit.waivers_sound"
DEFAULT_MAXIMUM_DAYS = 365
TIMEOUT = 60.0


class ControlResults(Struct, frozen=True):
    """The results of one control and aspect."""

    control: Control
    aspect: Aspect
    rows: list[tuple[SubjectResult, int | None]]
    """Each result, with the index of the waiver that covers it."""
    population: int
    """Number of evaluated resources."""
    variants: list[tuple[SubjectResult, int | None]] = []
    """The results for the charts that have several variants, before they were combined."""


class Evaluation(Struct, frozen=True):
    """The results of all controls."""

    results: list[ControlResults]
    skipped: dict[str, dict[Aspect, selection.Skip]]
    """Control ID -> aspect -> reason why it was not evaluated."""
    waivers: list[tuple[WaiverSpec, str, list[str]]]
    """Each waiver in auditor.yaml, with its state and the resources that it covers."""
    gaps: list[Gap] = []
    """Additional gaps. Their numbers follow those of the evidence."""


class ControlRun:
    """The evaluation of all selected controls. Raises EngineError only if no engine is available. An error in a policy
    is a result with the status `error`.

    The controls that read only evidence run at once. The others depend on their results, and run in `evaluate_table`,
    `conclude` and `evaluate_confirmations`. `in_production`: IDs of the controls that evaluate only workloads in
    production namespaces. `people`: who can request and approve entries (default: those in the evidence).
    """

    def __init__(
        self,
        evidence: Evidence,
        controls: Mapping[str, Control],
        policies: Policies,
        parameters: Mapping[str, Mapping[str, Any]],
        *,
        in_production: Collection[str] = (),
        people: CurrentPeople | None = None,
        timeout: float = TIMEOUT,
        jobs: int = 0,
        progress: Callable[[str], None] = lambda _: None,
    ) -> None:
        self._evidence, self._controls, self._parameters = evidence, controls, parameters
        self.people = CurrentPeople.of(evidence) if people is None else people
        self._processes = ServiceProcesses(evidence)
        self._run = partial(
            run_groups, processes=self._processes, policies=policies, timeout=timeout, jobs=jobs, progress=progress
        )
        self._chosen: list[tuple[Control, Aspect]] = []
        self._skipped: dict[str, dict[Aspect, selection.Skip]] = defaultdict(dict)
        self._excluded: list[ControlResults] = []
        self._table_gaps: list[Gap] = []
        self.former_marks: Mapping[str, list[str]] = {}
        """Former ID of a fact of the table -> its current ID."""
        self._select()
        replaced = self._select_replaced()
        first = [pair for pair in self._chosen if not pair[0].depends_on_results]
        self._rows = self._run(evidence, [*first, *replaced])
        self._complete_rows(in_production)
        if replaced:
            self._add_uncovered(replaced)
        self._skip_unread_ci(first)
        nothing = SubjectResult("*", ORGANIZATION, "not_applicable")
        self._rows |= {(each.id, aspect): ([nothing], 0) for each, aspect in self._chosen if each.reads_table}
        self._of_table = [pair for pair in self._chosen if selection.needs_table(pair[0], parameters)]

    def _select(self) -> None:
        evidence = self._evidence
        for control in self._controls.values():
            for aspect in control.aspects:
                skip = selection.find_skip(
                    control, aspect, evidence.configuration.controls, evidence.assessable, evidence.readable
                )
                lacks_source = skip and not skip.excluded_by
                if lacks_source and not control.replaces and (result := self._processes.find_exclusion(control)):
                    # No source would change this. A replacement must still answer for the controls that it replaces.
                    self._excluded.append(ControlResults(control, aspect, [(result, None)], 0))
                elif skip:
                    self._skipped[control.id][aspect] = skip
                else:
                    self._chosen.append((control, aspect))

    def _select_replaced(self) -> list[tuple[Control, Aspect]]:
        """Return the replaced controls whose resources a selected replacement must cover, even if it lacks a source."""
        evidence, found = self._evidence, list[tuple[Control, Aspect]]()
        for control in (each for each in self._controls.values() if each.replaced_by):
            own = self._controls[control.replaced_by or ""]
            if any(skip.excluded_by for skip in self._skipped.get(own.id, {}).values()):
                continue
            original, settings = replace(control, replaced_by=UNSET), (evidence.assessable, evidence.readable)
            pairs = [
                (control, it) for it in control.aspects if not selection.find_skip(original, it, Selection(), *settings)
            ]
            if pairs and own.aspects[0] in self._skipped.get(own.id, ()):
                del self._skipped[own.id][own.aspects[0]]
                self._chosen.append((own, own.aspects[0]))
            found += pairs
        return found

    def _add_uncovered(self, replaced: list[tuple[Control, Aspect]]) -> None:
        """Remove the results of the replaced controls. Those that their replacement does not cover become unknown."""
        from auditor.policy.replacements.coverage import Coverage

        coverage = Coverage(self._evidence, self._controls)
        for name, pairs in group_by(replaced, lambda pair: pair[0].replaced_by).items():
            former = [(each, row) for each, aspect in pairs for row in self._rows.pop((each.id, aspect))[0]]
            keys = [key for key in self._rows if key[0] == name]
            uncovered = coverage.find_uncovered([row for key in keys for row in self._rows[key][0]], former)
            if uncovered:
                results, population = self._rows[keys[0]]
                self._rows[keys[0]] = [*(row for row in results if row.subject != "*"), *uncovered], population

    def _skip_unread_ci(self, evaluated: list[tuple[Control, Aspect]]) -> None:
        for control, aspect in evaluated:
            skip = selection.find_unread_ci(control, aspect, self._evidence.assessable)
            if skip and self._processes.find_exclusion(control):
                continue
            if skip and all(result.status == "not_applicable" for result in self._rows[control.id, aspect][0]):
                self._skipped[control.id][aspect] = skip
                self._chosen.remove((control, aspect))
                del self._rows[control.id, aspect]

    def _complete_rows(self, in_production: Collection[str]) -> None:
        """Remove the workloads outside of production and the doubts that a cluster settles, and add the paths to the
        numbers of people."""
        rows, evidence = self._rows, self._evidence
        settled = {number for number, gap in enumerate(evidence.gaps) if gap.in_cluster == "read"}
        for (identity, aspect), (results, population) in rows.items() if settled else ():
            if aspect == "design" and is_settled_by_cluster(self._controls[identity]):
                rows[identity, aspect] = without_settled(results, settled), population
        elsewhere = workloads_elsewhere(evidence)
        for (identity, aspect), (results, population) in rows.items() if elsewhere else ():
            if identity in in_production:
                rows[identity, aspect] = without_subjects(results, elsewhere), population
        for (identity, aspect), (results, population) in rows.items():
            if identity == PEOPLE_CONTROL:
                minimum = int(self._parameters[identity]["minimum"])
                rows[identity, aspect] = [_with_paths(result, evidence, minimum) for result in results], population

    @property
    def needs_table(self) -> bool:
        """Return whether a control waits for the table of services. Until then, it is not applicable."""
        return bool(self._of_table)

    def evaluate_table(
        self, facts: Mapping[str, ServiceMark], gaps: list[Gap], former: Mapping[str, list[str]]
    ) -> None:
        """Run the controls that read the table of services. `gaps`: one for each missing mark. `former`: see
        `former_marks`."""
        evidence, self.former_marks = self._evidence, former
        with_table = replace(
            evidence, readiness=facts, readable=[*evidence.readable, readiness.KIND], gaps=[*evidence.gaps, *gaps]
        )
        rows = self._run(with_table, [(_reading_marks(control), aspect) for control, aspect in self._of_table])
        start = len(evidence.gaps)
        used = sorted({n for results, _ in rows.values() for each in results for n in each.gaps if n >= start})
        numbers = {number: position for position, number in enumerate(used, start)}
        self._table_gaps = [with_table.gaps[number] for number in used]
        for key, (results, population) in rows.items():
            moved = [replace(each, gaps=tuple(numbers.get(n, n) for n in each.gaps)) for each in results]
            self._rows[key] = moved, population

    def conclude(self) -> Evaluation:
        """Return the results so far, with their waivers, and those of the controls that evaluate waivers."""
        evidence = self._evidence
        accounts, former = _list_change_accounts(evidence), FormerSubjects(evidence, self.former_marks)
        waivers = _waiver_states(evidence, self._controls, self._rows, self._parameters, accounts, former, self.people)
        with_waivers = _with_waivers(evidence, waivers, self._table_gaps)
        rows = self._rows | self._run(with_waivers, [pair for pair in self._chosen if pair[0].reads_waivers])
        charts = {resource_id(each) for each in evidence.chart if resource_id(each) != each}
        all_results = []
        for control, aspect in self._chosen:
            results, population = rows[control.id, aspect]
            waived = _with_waivers_applied(control, aspect, results, waivers, accounts, former)
            combined = combine_variants(waived)
            if combined is not waived:
                combined = [(number_items(control.id, result), waiver) for result, waiver in combined]
            variants = list_variants(waived, charts) if control.prerequisite else []
            all_results.append(ControlResults(control, aspect, combined, population, variants))
        gaps = with_waivers.gaps[len(evidence.gaps) :]
        return Evaluation(
            [*all_results, *self._excluded], {name: each for name, each in self._skipped.items() if each}, waivers, gaps
        )

    def evaluate_confirmations(self, evaluation: Evaluation, facts: Mapping[str, Waiver]) -> Evaluation:
        """Return the evaluation in which the controls for waivers also evaluate these confirmations. The state of a
        confirmation depends on the questions, and thus on the results of all other controls."""
        chosen = [(entry.control, entry.aspect) for entry in evaluation.results if entry.control.reads_waivers]
        evidence = _with_waivers(self._evidence, evaluation.waivers, self._table_gaps)
        evidence = replace(evidence, waiver={**evidence.waiver, **facts})
        rows = self._run(evidence, chosen, jobs=1, progress=lambda _: None)
        results = [
            ControlResults(entry.control, entry.aspect, [(row, None) for row in found[0]], found[1])
            if (found := rows.get((entry.control.id, entry.aspect)))
            else entry
            for entry in evaluation.results
        ]
        return replace(evaluation, results=results)


def _reading_marks(control: Control) -> Control:
    """Return the control with `readiness.mark` among the fields that it reads. A missing mark then makes the result for
    this mark unknown. If the control evaluates other resources, such as repositories, all its results are unknown."""
    if not reads_table(control.subjects):
        return replace(control, looks_up=[*control.looks_up, readiness.MISSING_MARK])
    subjects = [f"{readiness.KIND}.service" if reads_table([name]) else name for name in control.subjects]
    return replace(control, subjects=subjects, reads=[*control.reads, readiness.MISSING_MARK])


def _with_paths(result: SubjectResult, evidence: Evidence, minimum: int) -> SubjectResult:
    """Return the result for the number of people with the proven paths as its items."""
    if result.status != "fail":
        return result
    from auditor.analysis.path_items import name_paths

    items = tuple(name_paths(result.subject, evidence, minimum))
    failures = tuple(replace(failure, items=items) for failure in result.failures)
    return replace(result, failures=failures)


def _list_change_accounts(evidence: Evidence) -> waive.Accounts:
    """Return the accounts of each change, or nothing if no waiver depends on them."""
    if not any(map(waive.names_accounts, evidence.configuration.waivers)):
        return waive.NO_ACCOUNTS
    accounts = {}
    for identity, change in evidence.change.items():
        programs = change.program_approvers or ()
        approvers = [each.by for each in change.approvals or () if each.current and each.by in programs]
        accounts[identity] = waive.ChangeAccounts(change.accounts, None if change.approvals is None else approvers)
    return accounts


def _waiver_states(
    evidence: Evidence,
    controls: Mapping[str, Control],
    rows: Results,
    parameters: Mapping[str, Mapping[str, Any]],
    accounts: waive.Accounts,
    former: FormerSubjects,
    people: CurrentPeople,
) -> list[tuple[WaiverSpec, str, list[str]]]:
    """Return each waiver with its state and the resources that it covers."""
    as_of = date.fromisoformat(evidence.as_of[:10])
    days = int(parameters.get(WAIVER_CONTROL, {}).get("maximum_days", DEFAULT_MAXIMUM_DAYS))
    current_ids = aliases(controls)
    states = []
    for waiver in evidence.configuration.waivers:
        identity = current_ids.get(waiver.control, waiver.control)
        aspects = [subject_results for (control, _), (subject_results, _) in rows.items() if control == identity]
        is_replaced = identity in controls and controls[identity].replaced_by
        control_results = [result for results in aspects for result in results] if aspects or is_replaced else None
        subjects = [result.subject for result in control_results or ()]
        translated = former.update_for_results(waiver, control_results or ())
        state = waive.state(translated, control_results, as_of, days, accounts)
        is_unused = state in {"expired", "matches nothing", "not judged"}
        if is_unused and is_for_register(translated, identity, subjects, evidence.containers):
            state = FOR_THE_REGISTER
        elif state in {*waive.SOUND, "not judged"}:
            state = people.find_fault(waiver) or state
        covered = waive.matching_subjects(translated, control_results or [], accounts)
        states.append((waiver, state, sorted(set(map(resource_id, covered)))))
    return states


def _with_waivers(evidence: Evidence, waivers: list[tuple[WaiverSpec, str, list[str]]], gaps: list[Gap]) -> Evidence:
    """Return the evidence with further gaps, and with the waivers as facts, for the controls that evaluate waivers."""
    facts = {
        f"organization/waiver/{waive.name(waiver)}": Waiver(
            at=waiver.at or At(source=""),
            control=waiver.control,
            subjects=waiver.subjects or ([waiver.subject] if waiver.subject else []),
            authors=waiver.authors,
            approvers=waiver.approvers,
            reason=waiver.reason,
            requested_by=waiver.requested_by,
            approved_by=waiver.approved_by,
            expires=waiver.expires,
            state=state,
            matched=None if state == "not judged" else matched,
        )
        for waiver, state, matched in waivers
    }
    unjudged = [
        Gap(
            "waiver.matched",
            identity,
            _unknown_matches_reason(fact),
            "waiver.unknown-matches",
            origin="any",
            values=(fact.control,),
        )
        for identity, fact in facts.items()
        if fact.matched is None
    ]
    return replace(
        evidence, waiver=facts, readable=[*evidence.readable, "waiver"], gaps=[*evidence.gaps, *gaps, *unjudged]
    )


def _unknown_matches_reason(waiver: Waiver) -> str:
    """Return why it is unknown which resources the waiver covers."""
    or_by = ", or the authors of some changes are unknown" if waiver.authors else ""
    or_by += ", or the approvals of some changes are unknown" if waiver.approvers else ""
    return f"{waiver.control} was not evaluated for all resources{or_by}."


def _with_waivers_applied(
    control: Control,
    aspect: Aspect,
    rows: list[SubjectResult],
    waivers: list[tuple[WaiverSpec, str, list[str]]],
    accounts: waive.Accounts,
    former: FormerSubjects,
) -> list[tuple[SubjectResult, int | None]]:
    """Return the results, each with the index of the waiver that covers it."""
    sound = {
        number: former.update_for_results(waiver, rows)
        for number, (waiver, state, _) in enumerate(waivers)
        if state in waive.SOUND and waiver.control in {control.id, *control.aliases}
    }
    return waive.apply_waivers(rows, aspect, sound, accounts)
