"""Decide the mark of each prerequisite from the results and the requirements of a row."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from sys import intern
from typing import Literal, NamedTuple

from msgspec import UNSET, UnsetType

from auditor.analysis.custom_proofs import list_covering
from auditor.analysis.postponed import list_postponed_prerequisites
from auditor.analysis.readiness.reasons import PROVEN, describe_minor, describe_result, is_safeguard
from auditor.analysis.readiness.requirements import Requirement, Requirements
from auditor.analysis.readiness.weakened import WeakeningSetting
from auditor.model.control import PARTS, PREREQUISITE_FAMILIES, SEVERITIES, Part, is_built_in
from auditor.model.readiness import MARKS, PART_STATES, Mark, PartState, Proof, ReadinessCell
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import Report, Result

_MARKS: dict[str, Mark] = {"unread": "unknown", "unavailable": "partial", **{mark: mark for mark in MARKS}}
"""State of a requirement without results -> mark."""
_ADMISSION_LIMITS = frozenset({"signatures.admission_live", "signatures.fail_closed", "signatures.no_exceptions"})
"""The controls that find Pods which bypass a policy. If this policy requires attestations, they also count for SBOM."""
_NAMED_SETTINGS = 3
type _Counts = Callable[[int], bool]


class _Cause(NamedTuple):
    """A reason for a mark, other than a result."""

    mark: Mark
    state: PartState
    reason: str
    next_step: str = ""


class Cells:
    """The results of the five prerequisites in a report. `is_minor_doubt`: whether an unknown result only prevents a ✓,
    like that of a safeguard. `weakening`: the settings that prevent a ✓. `attesting`: the policies that require
    attestations, and the exemptions from them."""

    def __init__(
        self,
        report: Report,
        is_minor_doubt: Callable[[Result], bool] = lambda _: False,
        weakening: Iterable[WeakeningSetting] = (),
        attesting: Collection[str] = (),
    ) -> None:
        self._report, self._attesting = report, attesting
        self._weakening = group_by(weakening, lambda setting: setting.prerequisite)
        self._existing = {entry.key for entry in report.known if entry.state == "known"}
        self._members = group_by(report.controls.values(), lambda control: control.prerequisite)
        self._controls = {
            part: {name: each for name, each in report.controls.items() if part in (each.essential or ())}
            for part in PARTS
        }
        self.replacing: list[int] = []
        """The passed results of the controls that replace built-in ones."""
        self._essential: dict[Part, dict[str, list[int]]] = defaultdict(dict)
        """Part -> resource -> its results."""
        self.not_passed: dict[int, Mark] = {}
        """Index of each result that did not pass -> the mark that it gives a cell without other shortfalls."""
        self._safeguards: set[int] = set()
        """The results in `not_passed` that leave the protection in place."""
        self._accepted_defects: set[int] = set()
        """The results in `not_passed` that would give a ✕ without their waiver or their entry in the baseline."""
        for index, result in enumerate(report.results):
            control = report.controls[result.control]
            if control.prerequisite is None or result.status == "not_applicable":
                continue
            for part in control.essential or ():
                self._essential[part].setdefault(result.subject, []).append(index)
            if result.status != "pass":
                self.not_passed[index] = self._limit(result)
                if self.not_passed[index] == "fail" and self.is_accepted(result):
                    self.not_passed[index] = "partial"
                    self._accepted_defects.add(index)
                if is_safeguard(report, result) or is_minor_doubt(result):
                    self._safeguards.add(index)
            elif control.replaces:
                self.replacing.append(index)

    def is_accepted(self, result: Result) -> bool:
        """Return whether a waiver, the baseline or a confirmation covers a result."""
        return result.status == "waived" or bool(result.confirmed_by) or result.key in self._existing

    def list_postponed(self) -> list[str]:
        """Return the prerequisites whose controls only give advice."""
        return list_postponed_prerequisites(self._report)

    def build(
        self, name: str, owned: list[int], requirements: Requirements, counts: _Counts
    ) -> dict[str, ReadinessCell]:
        """Return the cells of a row, in the order of the stored file. `owned`: its results that did not pass, and
        those in `replacing`. `counts`: whether the result with an index can meet one of its requirements."""
        results, controls = self._report.results, self._report.controls
        by_number = group_by(owned, lambda index: controls[results[index].control].prerequisite)
        cells = {
            family: self._build_cell(name, number, set(by_number.get(number, ())), requirements, counts)
            for number, family in sorted(PREREQUISITE_FAMILIES.items(), key=lambda pair: pair[1])
        }
        limits = [index for index in owned if index in self.not_passed and self._limits_attestations(results[index])]
        attested = cells["attestations"]
        if limits and attested.mark != "fail" and attested.parts["attestations_required"] == "pass":
            number = PARTS["attestations_required"]
            indexes = {*by_number.get(number, ()), *limits}
            cells["attestations"] = self._build_cell(name, number, indexes, requirements, counts)
        return cells

    def _limits_attestations(self, result: Result) -> bool:
        return result.control in _ADMISSION_LIMITS and result.subject in self._attesting

    def _limit(self, result: Result) -> Mark:
        """Return the best mark that a result allows, without regard to waivers and the baseline."""
        control = self._report.controls[result.control]
        severities = (self._report.controls[name].severity for name in (result.control, *(control.replaces or ())))
        severity = max(severities, key=SEVERITIES.index)
        is_severe = severity in ("critical", "high")
        if self._lacks_only_approvals(result):
            return "pass"
        if result.status in ("unknown", "error") or result.confirmed_by or result.doubt:
            return "pass" if not (is_severe or control.essential) else "partial" if result.confirmed_by else "unknown"
        if is_severe and result.enforced:
            return "partial" if is_safeguard(self._report, result) else "fail"
        return "pass" if severity == "low" and not control.essential else "partial"

    def _lacks_only_approvals(self, result: Result) -> bool:
        """Return whether a result is unknown only because GitHub is no source, so that its approval gates were not read.
        The mark for people shows this."""
        control, gaps = self._report.controls[result.control], self._report.gaps
        causes = [gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
        is_open = result.status == "unknown" and not control.essential and control.safeguard is not UNSET
        return is_open and bool(causes) and all(gap.kind == "job.gates" and gap.unconfigured for gap in causes)

    def _build_cell(
        self, name: str, number: int, indexes: set[int], requirements: Requirements, counts: _Counts
    ) -> ReadinessCell:
        results = self._report.results
        by_part = {
            part: list(self._evaluate(name, part, requirements[part], indexes, counts))
            for part in PARTS
            if PARTS[part] == number
        }
        causes = [cause for found in by_part.values() for cause in found]
        others = sorted((index for index in indexes if index in self.not_passed), key=self._rank)
        weakened = self._apply_settings(number, by_part)
        if weakened and not (others and self.not_passed[others[0]] == "unknown"):  # a setting settles no question
            causes.insert(0, weakened)
        passed = sorted(indexes.difference(others))
        parts = {part: self._find_state(part, by_part[part], others) for part in by_part}
        holding = (cause for part, found in by_part.items() if parts[part] == "pass" for cause in found)
        holds = list(dict.fromkeys(cause.reason for cause in holding if cause.mark == "pass"))
        worst = min(causes, key=lambda cause: MARKS.index(cause.mark))
        mark, reason, next_step = self._decide(worst, others[0] if others else None, holds)
        proofs = [results[index] for index in passed] if mark == "pass" else []
        evidence: list[Proof] = sorted(set(map(_find_proof, proofs)) or {"files"}) if mark == "pass" else []
        return ReadinessCell(
            mark=mark,
            reason=intern(reason),
            next_step=intern(next_step),
            note=describe_minor([results[index] for index in others if self.not_passed[index] == "pass"]),
            parts=dict(sorted(parts.items())),
            basis=_find_basis(evidence),
            proven_by=evidence,
            custom_controls=sorted({each.control for each in proofs if not is_built_in(each.control)}) or UNSET,
            assumed=any(result.assumed_jobs for result in proofs),
            results=[*others, *passed],
        )

    def _apply_settings(self, number: int, by_part: dict[Part, list[_Cause]]) -> _Cause | None:
        """Return the cause for the settings that weaken a prerequisite, None if nothing passed or no setting does.
        Add it to the parts whose controls are relaxed, so that no reason calls them proven."""
        settings = self._weakening.get(number, [])
        if not settings or not any(cause.mark == "pass" for found in by_part.values() for cause in found):
            return None
        reason = " ".join(setting.reason for setting in settings[:_NAMED_SETTINGS])
        if len(settings) > _NAMED_SETTINGS:
            reason += f" In total, {len(settings)} settings weaken this prerequisite."
        weakened = _Cause("partial", "excluded", reason, settings[0].next_step)
        for part in {part for setting in settings for part in setting.parts}:
            if any(cause.mark == "pass" for cause in by_part[part]):
                by_part[part].append(weakened)
        return weakened

    def _decide(self, worst: _Cause, index: int | None, holds: list[str]) -> tuple[Mark, str, str]:
        """Return the mark, its reason and the next step. `index`: the most important result that did not pass.
        `holds`: what is true because of the parts that passed."""
        if index is None or MARKS.index(worst.mark) < self._weigh(index) or self.not_passed[index] == "pass":
            return worst.mark, " ".join(holds) if worst.mark == "pass" else worst.reason, worst.next_step
        result = self._report.results[index]
        reason, next_step = describe_result(self._report, result, result.key in self._existing)
        if index in self._safeguards:
            unavailable = [worst.reason] * (worst.mark in ("partial", "not_evaluated"))
            reason = " ".join([*holds, *unavailable, reason])
            next_step = worst.next_step if unavailable else next_step
        return self.not_passed[index], reason, next_step

    def _evaluate(
        self, name: str, part: Part, requirements: list[Requirement], indexes: set[int], counts: _Counts
    ) -> Iterator[_Cause]:
        """Yield a cause for each requirement, and add their results to `indexes`. A result for the service itself
        stands for all its resources, so that a custom control can supply a part."""
        controls = self._controls[part]
        if all(control.excluded_by for control in self._members.get(PARTS[part], ())):
            yield _Cause("not_evaluated", "excluded", "The controls are not selected.")
            return
        excluded = next(
            (each for each, control in controls.items() if control.excluded_by and not control.replaced_by), ""
        )
        results = self._essential[part]
        for resources, state, reason, next_step in requirements:
            found = [index for resource in (name, *resources) for index in results.get(resource, ()) if counts(index)]
            found += self._find_replacing(part, resources) if self.replacing else ()
            indexes.update(found)
            if excluded and (found or state not in ("not_applicable", "not_evaluated")):
                text = f"The essential control `{excluded}` is ignored or not selected."
                yield _Cause("unknown", "excluded", text, "Select the control, and remove it from `controls.ignore`.")
            elif found:
                yield _Cause("pass", "pass", PROVEN[part])
            elif state == "pass" and not any(control.assessed for control in controls.values()):
                text = f"No source for `{min(controls, default=part)}` was read."
                yield _Cause("unknown", "unread", text, "To see which source is missing, run `auditor doctor`.")
            else:
                yield _Cause(_MARKS[state], "unavailable" if state == "not_evaluated" else state, reason, next_step)

    def _find_replacing(self, part: Part, resources: Collection[str]) -> list[int]:
        """Return the results of replacements for what contains these resources, such as their cluster."""
        report, results = self._report, self._essential[part]
        indexes = (index for each in resources for path in list_covering(each) for index in results.get(path, ()))
        return [index for index in indexes if report.controls[report.results[index].control].replaces]

    def _find_state(self, part: Part, causes: list[_Cause], others: list[int]) -> PartState:
        states = [cause.state for cause in causes]
        for result in (self._report.results[index] for index in others if index not in self._safeguards):
            if result.control in self._controls[part]:
                state: PartState = "accepted" if self.is_accepted(result) else "fail" if result.findings else "unknown"
                states.append("unknown" if result.doubt else state)
        return min(states, key=PART_STATES.index)

    def _weigh(self, index: int) -> int:
        """Return the position in `MARKS` from which a result decides. An unknown safeguard can only turn out to be
        missing, so it decides after everything that gives `partial`. An accepted defect is certain, so it decides before
        missing evidence."""
        if index in self._accepted_defects:
            return MARKS.index("fail")
        is_open = index in self._safeguards and self.not_passed[index] == "unknown"
        return MARKS.index("not_evaluated" if is_open else self.not_passed[index])

    def _rank(self, index: int) -> tuple[int, bool, int, bool, int]:
        control = self._report.controls[self._report.results[index].control]
        severity = SEVERITIES.index(control.severity)
        is_lesser = index in self._safeguards or index in self._accepted_defects
        return self._weigh(index), is_lesser, -severity, not control.essential, index


def _find_proof(result: Result) -> Proof:
    return "files" if result.aspect == "design" else "registry" if result.container == ORGANIZATION else "cluster"


def _find_basis(evidence: list[Proof]) -> Literal["files", "cluster"] | UnsetType:
    if not evidence:
        return UNSET
    return "cluster" if "cluster" in evidence else "files"
