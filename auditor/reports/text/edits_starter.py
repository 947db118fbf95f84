"""The part of `auditor explain --edits` that `auditor init --starter` covers: its steps, and what they replace."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from auditor.model.control import PARTS, PREREQUISITE_FAMILIES, Key, Part
from auditor.model.readiness import ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.reports.common.readiness import readiness_of

_COMMAND = re.compile(r"`auditor init --starter ([123])`")
_ROLL_OUT, _ENFORCE = 2, 3
_PARTS_OF_STEP: dict[int, tuple[Part, ...]] = {
    _ROLL_OUT: ("rollout_steps",),
    _ENFORCE: ("signature_verified", "attestations_required"),
}
"""Later step -> the essential parts that it adds. Without a Rollout or a policy, these may have no finding."""

STEP_TEXTS = {
    1: (
        "Sign and attest your images, and deploy them by digest: run `auditor init --starter 1`, and make the edits "
        "that it lists. Merge, and release once."
    ),
    2: (
        "Add Rollouts with analyses: run `auditor init --starter 2`, and make the edits that it lists. Merge, deploy, "
        "and wait until the Rollouts are healthy."
    ),
    3: (
        "Enforce the policies: run `auditor init --starter 3`, and make the edits that it lists. Merge them only after "
        "its test names no Pod."
    ),
}


class Starter(NamedTuple):
    """What the starter does for a report."""

    steps: dict[int, set[int]]
    """Number of each step that is needed -> the prerequisites that it contributes to."""
    replaced: set[Key]
    """The results whose own edits are obsolete after these steps, or would contradict them."""


def find_step(finding: Finding) -> int:
    """Return the step of the starter that is the whole fix of a finding, 0 if there is none."""
    return 0 if finding.example else min(map(int, _COMMAND.findall(finding.fix)), default=0)


def plan_starter(report: Report, findings: Sequence[tuple[Result, Finding]]) -> Starter:
    """Return the steps that findings name, and the later steps that their services need."""
    numbered = ((find_step(finding), result) for result, finding in findings)
    named = [(step, result) for step, result in numbered if step]
    starter = Starter({}, set())
    for step, result in named:
        starter.steps.setdefault(step, set()).update(filter(None, [report.controls[result.control].prerequisite]))
    replaced_fixes = [result for _, result in named]
    by_key = {key: {step for step, _ in same} for key, same in group_by(named, lambda pair: pair[1].key).items()}
    for row in readiness_of(report).shown if named else ():
        for step, prerequisite in _list_steps(report, row, by_key):
            starter.steps.setdefault(step, set()).add(prerequisite)
            results = _list_results(report, row, prerequisite)
            starter.replaced.update(result.key for result in results)
            replaced_fixes += results
    starter.replaced.update(_find_earlier(report, replaced_fixes))
    return starter


def _list_results(report: Report, row: ReadinessRow, prerequisite: int) -> list[Result]:
    """Return the failed results of a service for a prerequisite."""
    results = (report.results[index] for index in row.prerequisites[PREREQUISITE_FAMILIES[prerequisite]].results)
    return [each for each in results if each.status == "fail"]


def _find_earlier(report: Report, results: Sequence[Result]) -> set[Key]:
    """Return the results whose fixes are a part of the fix of one of these results in the same repository or cluster."""
    earlier = {
        (control, result.container) for result in results for control in report.controls[result.control].fix_after or ()
    }
    return {result.key for result in report.results if (result.control, result.container) in earlier}


def _list_steps(report: Report, row: ReadinessRow, named: Mapping[Key, set[int]]) -> Iterator[tuple[int, int]]:
    """Yield each step that a service needs, with each prerequisite that it contributes to."""
    own = {
        (step, prerequisite)
        for prerequisite in PREREQUISITE_FAMILIES
        for result in _list_results(report, row, prerequisite)
        for step in named.get(result.key, ())
    }
    first = min((step for step, _ in own), default=_ENFORCE)
    # The later steps edit the workloads, which can be in another repository.
    has_workloads = row.prerequisites["rollouts"].parts.get("rollout_steps") != "unread"
    later = {
        (step, PARTS[part])
        for step, parts in _PARTS_OF_STEP.items()
        for part in parts
        if has_workloads and step > first and _lacks(report, row, part, named)
    }
    for step, prerequisite in own | later:
        yield step, prerequisite
        if step == _ROLL_OUT:  # the Deployments keep their Pods until the last step
            yield _ENFORCE, prerequisite


def _lacks(report: Report, row: ReadinessRow, part: Part, named: Mapping[Key, set[int]]) -> bool:
    """Return whether a service lacks an essential part, unless a finding has another fix for it than the starter."""
    family = PREREQUISITE_FAMILIES[PARTS[part]]
    cell = row.prerequisites[family]
    if family in readiness_of(report).postponed or cell.mark not in ("fail", "unknown"):
        return False
    others = (each.control for each in _list_results(report, row, PARTS[part]) if each.key not in named)
    has_fix = any(part in (report.controls[control].essential or ()) for control in others)
    return cell.parts.get(part) in ("fail", "unread") and not has_fix
