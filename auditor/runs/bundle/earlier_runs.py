"""Check a run of an earlier release without rebuilding its report.

A run contains its policies, but not the Python that applied waivers and exit codes, and those rules have changed since.
So the stored policies run on the stored evidence, and the report is compared with these new results:

1. No result is missing, and none is better than the new one. Otherwise, the report is wrong.
2. Controls that read marks, waivers or confirmations get them from the stored report. If today's marks give worse
   results, only the release of the run can decide.
3. An exception needs an entry in auditor.yaml or the baseline. In format 1, the entry need not list its findings, and
   can name any people. If today's other rules do not accept it, the result is *unproven*, and only the release of the
   run can decide it.
4. The settings, entries and gaps are those of the evidence, and the totals and the exit code follow from the statuses.

Nothing checks the messages, the locations, the questions, or which results a mark should cite. As for this
version, the regressions are those that the report states, because they depend on other runs.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from datetime import date
from functools import partial
from typing import Any, NamedTuple

import msgspec
from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor.analysis.readiness import TableOfServices, matches_results
from auditor.analysis.readiness.facts import TableFacts
from auditor.analysis.readiness.identities import identify_mark
from auditor.config.shared_entries import APPROVAL_KEYS
from auditor.evidence.compressed import PackedRecords, encode
from auditor.model.control import PEOPLE_CONTROL, PREREQUISITE_FAMILIES, STATUSES, Key, Status, worst_status
from auditor.model.evidence import KINDS, Evidence, Facts
from auditor.model.facts.organization import CONFIRMATIONS, Confirmed, Waiver
from auditor.model.formats import FIRST_FORMAT
from auditor.model.ids import resource_id
from auditor.model.place import At
from auditor.model.readiness import Readiness
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report, Result, WaiverLine, needs_unconfigured_source
from auditor.policy import assemble, verdict, waivers
from auditor.policy.baseline import with_baseline, with_current_ids
from auditor.policy.confirmations import Confirmations
from auditor.policy.current_people import CurrentPeople
from auditor.policy.discarded import missing_production
from auditor.policy.discarded.unknown_results import controls_of_production
from auditor.policy.evaluation import LoadedPolicies, evaluate
from auditor.policy.former_subjects import FormerSubjects
from auditor.policy.library import Library
from auditor.policy.parameters import resolve
from auditor.policy.run_controls import ControlRun, Evaluation
from auditor.policy.upgrade.entries import accept_as_earlier, restate_entries
from auditor.runs.bundle.earlier_exit_code import find_exit_code

_COPIED = ("as_of", "period", "organization", "scope", "containers", "sources", "assumed", "services", "access")
_SETTINGS = ("fail_on", "fail_for", "allow_unknown", "only")
_OF_CONTROLS = ("severity", "enforced", "prerequisite", "frameworks", "values")
"""With the two lists above: the fields of a report that only repeat the evidence and the policies."""


class Comparison(NamedTuple):
    """How a report differs from its new evaluation."""

    faults: list[str]
    """The results that no release can have given."""
    unproven: list[str]
    """What only the release of the run can decide."""


class _StoredFacts(PackedRecords[Any]):
    """Upgraded facts. The policies get them as they were stored, because a later field can change their results."""

    def __init__(self, kind: str, upgraded: Mapping[str, Any], stored: Mapping[str, Any]) -> None:
        super().__init__(KINDS[kind])
        self._stored = stored
        for identity, fact in upgraded.items():
            self.add(identity, fact)

    def raw_json(self, identity: str) -> msgspec.Raw:
        return msgspec.Raw(encode(self._stored[identity]))


def with_stored_facts(evidence: Evidence, stored: Mapping[str, Any]) -> Evidence:
    """Return upgraded evidence whose policies get the facts of `stored`, which is the same document as plain JSON."""

    def wrap(facts: Facts, plain: Mapping[str, Any]) -> dict[str, Any]:
        return {kind: _StoredFacts(kind, getattr(facts, kind), plain[kind]) for kind in KINDS if plain.get(kind)}

    return replace(evidence, live=Facts(**wrap(evidence.live, stored.get("live", {}))), **wrap(evidence, stored))


class EarlierRun:
    """A run of an earlier release, with the best results that its policies allow. Raises PolicyError, EngineError."""

    def __init__(
        self,
        evidence: Evidence,
        stored: Report,
        library: Library,
        loaded: LoadedPolicies,
        *,
        stored_format: str,
        **options: Any,
    ) -> None:
        """`stored` is the upgraded report of the run. `options` are those of `ControlRun`."""
        self._declared, self._stored, self._library = evidence.configuration, stored, library
        self._is_format_1 = stored_format == FIRST_FORMAT
        self._evidence = evidence = restate_entries(evidence, stored)
        self._parameters = resolve(library.controls, evidence.configuration.controls.parameters)
        _, policies = loaded.load("embedded", library, encode({"parameters": self._parameters}))
        production = controls_of_production(library.controls.values(), library.rules)
        if self._is_format_1:
            options["people"] = CurrentPeople()
        self._run = ControlRun(
            evidence, library.controls, policies, self._parameters, in_production=production, **options
        )
        self._with_new_marks = None
        if self._run.needs_table:
            self._with_new_marks = partial(evaluate, evidence, library, loaded=loaded, **options)
        if self._run.needs_table and stored.readiness is not None:
            marks = TableFacts(stored, stored.readiness, evidence, (), _find_main_images(stored, stored.readiness))
            self._run.evaluate_table(marks.facts, marks.gaps, {})

    def compare(self) -> Comparison:
        """Return how the stored report differs from the new evaluation."""
        stored, evaluation = self._stored, self._run.conclude()
        declared = len(self._declared.waivers), len(self._declared.confirmations or ())
        if (len(stored.waivers), len(stored.confirmations)) != declared:
            return Comparison(["the report does not list the waivers and confirmations of auditor.yaml"], [])
        new = self._widen_entries(self._assemble(evaluation))
        statuses = {result.key: result.status for result in new.results} | self._evaluate_entries(evaluation)
        faults, unproven = list(_find_better_statuses(stored, statuses)), list(_check_itself(stored))
        if not self._is_format_1:
            unproven += _find_unfounded_marks(stored)
        for key, name, is_declared in _find_unproven_exceptions(stored, self._accept(new)):
            text = f"{', '.join(key)}: {name} in the report, but not in the new evaluation"
            (unproven if is_declared else faults).append(text)
        if stored.regressions is not None and not self._declared.fail_for:
            faults.append("the report tolerates existing findings, but auditor.yaml had no `fail_for`")
        if self._with_new_marks is not None:
            unproven += _compare_marks(stored, self._widen_entries(self._with_new_marks()))
        if (code := find_exit_code(stored, needs_start=not self._is_format_1)) != stored.exit_code:
            is_forged = (stored.exit_code, code) == (0, 1)
            (faults if is_forged else unproven).append(
                f"`exit_code` is {stored.exit_code}, but the results give {code}"
            )
        unproven += (f"{name} differs" for name in _find_different_fields(stored, new))
        unproven += (f"{name} differs from the evidence" for name in self._find_edited_entries())
        return Comparison(faults, unproven)

    def _widen_entries(self, report: Report) -> Report:
        """Return a new evaluation in which waivers and the baseline accept what they did in the format of the run."""
        return accept_as_earlier(report, self._library) if self._is_format_1 else report

    def _find_edited_entries(self) -> Iterator[str]:
        """Yield the lists of the stored report that do not repeat those of the evidence."""
        stored, gaps = self._stored, self._evidence.gaps
        for name in ("waivers", "confirmations"):
            pairs = zip(getattr(self._declared, name) or (), getattr(stored, name), strict=True)
            if any(not asdict(entry).items() <= asdict(line).items() for entry, line in pairs):
                yield f"`{name}`"
        # The upgrade derives a topic from all gaps of its document, and a report has further gaps.
        if [replace(gap, topic=UNSET) for gap in gaps] != [
            replace(gap, topic=UNSET) for gap in stored.gaps[: len(gaps)]
        ]:
            yield "`gaps`"

    def _assemble(self, evaluation: Evaluation) -> Report:
        """Return the results with today's waivers. If the run found no production, it has discarded some of them."""
        evidence, library = self._evidence, self._library
        if missing := self._stored.no_production and missing_production.find(evidence):
            evaluation, missing = missing_production.without_guesses(evaluation, missing, library.rules)
        return assemble.report(
            evidence,
            evaluation,
            library.controls,
            self._parameters,
            engine={},
            policies_sha256="",
            no_production=missing,
        )

    def _evaluate_entries(self, evaluation: Evaluation) -> dict[Key, Status]:
        """Return the statuses of the controls that evaluate waivers and confirmations, for their stored states."""
        pairs = zip(self._declared.waivers, self._stored.waivers, strict=True)
        states = [(waiver, line.state, line.matched) for waiver, line in pairs]
        facts = {
            CONFIRMATIONS + entry.question: Waiver(
                at=entry.at or At(source=""),
                control="",
                subjects=[],
                matched=[],
                state=line.state,
                confirms=Confirmed(question=entry.question, fingerprint=entry.fingerprint, max_days=0),
                **{key: getattr(entry, key) for key in APPROVAL_KEYS},
            )
            for entry, line in zip(self._declared.confirmations or (), self._stored.confirmations, strict=True)
        }
        results = self._run.evaluate_confirmations(replace(evaluation, waivers=states), facts).results
        own = (each for each in results if each.control.reads_waivers)
        return {(each.control.id, each.aspect, row.subject): row.status for each in own for row, _ in each.rows}

    def _accept(self, new: Report) -> Report:
        """Return the new evaluation with the confirmations and the baseline, by today's rules."""
        evidence = self._evidence
        new = TableOfServices(new, evidence).add_questions(new)
        confirmations = Confirmations(
            self._declared.confirmations or [], new, FormerSubjects(evidence).spell_question, evidence, self._run.people
        )
        known = with_current_ids(evidence.known, evidence, self._library)
        return self._widen_entries(with_baseline(confirmations.apply(new), known))


def _find_main_images(stored: Report, table: Readiness) -> dict[str, str]:
    """Return each service -> the image that the IDs of its marks contain. Those of some releases contain none."""
    subjects = {result.subject for result in stored.results}
    return {
        row.name: image
        for row in table.shown
        for image in row.images or ()
        for family in row.prerequisites
        if identify_mark(row.repository or row.name, image.rpartition("/")[2], family) in subjects
    }


def _compare_marks(stored: Report, new: Report) -> Iterator[str]:
    """Yield the controls that read marks, and that pass more often with the stored marks than with those of today."""
    for name in (name for name, control in new.controls.items() if control.reads_table):
        before, after = (
            Counter(each.status for each in side.results if each.control == name) for side in (stored, new)
        )
        if any(before[status] < after[status] for status in ("fail", "unknown")):
            yield f"{name}: its results rest on marks that today's rules do not give"


def _find_unfounded_marks(stored: Report) -> Iterator[str]:
    """Yield what contradicts the results in any release: a ✓ that cites no passed result of its prerequisite, and a severe
    finding that no mark cites."""
    if stored.readiness is None:
        return
    cited: set[int] = set()
    for row in (*stored.readiness.rows, *stored.readiness.services):
        for family, cell in row.prerequisites.items():
            cited.update(cell.results)
            passed = (stored.results[index] for index in cell.results if stored.results[index].status == "pass")
            families = {PREREQUISITE_FAMILIES.get(stored.controls[each.control].prerequisite or 0) for each in passed}
            if cell.mark == "pass" and family not in {*families, "migrations"}:  # this one can rest on facts alone
                yield f"the ✓ of {row.name} for {family} rests on no result"
    for index, result in enumerate(stored.results):
        control = stored.controls[result.control]
        is_severe = result.status == "fail" and control.severity in {"critical", "high"}
        if is_severe and control.prerequisite and not result.repeats and index not in cited:
            yield f"no mark shows the finding {', '.join(result.key)}"


def _identify(key: Key) -> Key:
    """Return the key of a result without its variant. Some releases have one result for each variant."""
    return key[0], key[1], resource_id(key[2])


def _find_better_statuses(stored: Report, new: Mapping[Key, Status]) -> Iterator[str]:
    """Yield each result that is missing, better than the new evaluation, or a pass that no policy gave."""
    groups = group_by(stored.results, lambda result: _identify(result.key))
    evaluated = {key[:2] for key in groups}
    for key in sorted(new.keys() | groups.keys()):
        allowed, status = new.get(key), worst_status(result.status for result in groups.get(key, ()))
        if status is None:  # `*` stands for no resource, and some releases did not evaluate such a control
            is_expected = key[:2] not in evaluated and key[1] in stored.controls[key[0]].assessed
            is_better = (key[2], allowed) != ("*", "not_applicable") or is_expected
        elif allowed is None:
            is_better = status == "pass"
        else:
            is_waived = status == "waived" and allowed == "fail"  # `_find_unproven_exceptions` decides
            is_better = STATUSES.index(status) > STATUSES.index(allowed) and not is_waived
            is_better |= (status, allowed) == ("pass", "not_applicable")
        if is_better:
            yield f"{', '.join(key)}: {status or 'missing'} in the report, {allowed or 'missing'} in the new evaluation"


def _find_unproven_exceptions(stored: Report, new: Report) -> Iterator[tuple[Key, str, bool]]:
    """Yield each result that counts less in the stored report than in the new evaluation, with the name of its exception, and
    whether the run had an entry that may explain it."""
    results, states = {result.key: result for result in new.results}, {line.key: line.state for line in new.known}
    existing = {line.key for line in stored.known if line.state == "known"}
    for key, variants in group_by(stored.results, lambda result: _identify(result.key)).items():
        # The new evaluation lacks the results for confirmations. Nothing but the baseline is an exception for them.
        other = results.get(key) or replace(variants[0], confirmed_by=UNSET, reasons=[])
        status = worst_status(result.status for result in variants)
        for result in (each for each in variants if each.status == status):
            if (status, other.status) == ("waived", "fail"):
                yield key, "waived", _has_waiver(result, new)
            if (status, other.status, key[0]) == ("pass", "unknown", PEOPLE_CONTROL):  # with `confirm_assumptions`
                yield key, "passed", True
            is_resolved = key in states and other.status not in {"fail", "unknown"}  # today's rules accept more
            if result.key in existing and states.get(key) != "known" and not is_resolved:
                yield key, "an existing finding", key in states
            if result.confirmed_by and other.status == "unknown" and not other.confirmed_by:
                yield key, "confirmed", bool(new.confirmations)
            if new.controls[key[0]].enforced and not result.enforced:
                yield key, "only advice", False
            is_optional = needs_unconfigured_source(result, stored.gaps)
            if is_optional and other.status == "unknown" and not needs_unconfigured_source(other, new.gaps):
                yield key, "without a source", True


def _has_waiver(result: Result, new: Report) -> bool:
    """Return whether a waiver names a result and has not expired, whatever it accepts today."""
    own = (line for line in new.waivers if line.control == result.control and line.expires >= new.as_of[:10])
    return any(resource_id(result.subject) in line.matched for line in own)


def _check_itself(stored: Report) -> Iterator[str]:
    """Yield the parts of a report that contradict its results, or the dates and names of its entries."""
    if not matches_results(stored):
        yield "`readiness` does not match the results"
    if any(stored.summary.get(status, 0) != count for status, count in verdict.counts(stored.results).items()):
        yield "`summary` does not match the results"
    totals = verdict.prerequisites(stored.results, stored.controls, stored.no_production)
    if {name: replace(each, title=totals[name].title) for name, each in stored.prerequisites.items()} != totals:
        yield "`prerequisites` does not match the results"
    if len({result.key for result in stored.results}) < len(stored.results):
        yield "a resource has two results"
    today = date.fromisoformat(stored.as_of[:10])
    lines: list[WaiverLine | ConfirmationLine] = [*stored.waivers, *stored.confirmations]
    for line in lines:
        if line.is_valid and (fault := waivers.find_fault(line, today, (date.max - today).days)):
            yield f"the entry in line {line.at.line if line.at else 0} of auditor.yaml was applied, but is {fault}"


def _find_different_fields(stored: Report, new: Report) -> Iterator[str]:
    yield from (f"`{name}`" for name in (*_COPIED, *_SETTINGS) if getattr(stored, name) != getattr(new, name))
    counts = Counter(_identify(result.key) for result in stored.results for _ in result.findings)
    for result in (each for each in new.results if counts[each.key] < len(each.findings)):
        yield f"the number of findings of {', '.join(result.key)}"
    yield from (f"the control {name}" for name in sorted(stored.controls.keys() ^ new.controls.keys()))
    for name in sorted(stored.controls.keys() & new.controls.keys()):
        for field in _OF_CONTROLS:
            if getattr(stored.controls[name], field) != getattr(new.controls[name], field):
                yield f"`{field}` of the control {name}"
