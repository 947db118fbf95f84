"""Compare two reports: which results changed, and why.

`compare` takes an older and a newer report (`Sides`), and returns a `Comparison`. For example, a pull request changes
`required: 2` to `required: 1` in an approval gate. The comparison then has one *difference*, in which
`duties.gate_quorum` is `newly failing` for this job, and the exit code 1.

A result is identified by its *key*: the control, the aspect (configuration, live system or activity) and the resource
(`subject`). A *regression* is a difference that needs attention: a result is newly failing, worse, newly unknown or no
longer evaluated. A *service* is a repository that changes production, and a *gap* is evidence that could not be read.

`compare` runs these steps:

1. Pair the results of both reports, also if a file or pipeline was renamed (`matching`).
2. Find the services whose paths to production changed (`paths`).
3. Name the change of each pair (`result_changes`).
4. Correct the differences that a single pair cannot explain, such as a finding that only an outage hides.
5. Add the new questions, which are the causes of unknown results, and the evidence that the change removes.
6. Find the cause of each difference, such as a commit, a setting or an upgrade of `auditor` (`causes`).
7. Decide which removed findings count as fixed, and let `policy/verdict.py` compute the exit code.
"""

from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import closing

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.outages import ReportOutages
from auditor.compare.causes import Audits, Case, find_causes
from auditor.compare.causes.checkouts import Checkouts
from auditor.compare.causes.policies import has_other_built_ins
from auditor.compare.declarations import find_changed_entries, find_new_assumptions
from auditor.compare.facts import Changes
from auditor.compare.fewer_people import find_fewer_people, with_renamed_paths
from auditor.compare.lost_evidence import Losses
from auditor.compare.marks import find_mark_changes
from auditor.compare.matching import Results, match_results
from auditor.compare.new_questions import NewQuestion, add_questions, find_new_questions, list_question_ids
from auditor.compare.paths import find_opened_to_outsiders, find_service_changes, without_unproven_fixes
from auditor.compare.removed_dangers import RemovedDangers
from auditor.compare.result_changes import compare_results
from auditor.compare.sides import Sides
from auditor.compare.upgrades import add_renamed, list_numbers, mark_differences, mark_services
from auditor.model.cause import Cause, UpgradeRole
from auditor.model.comparison import (
    CHANGES,
    FAILING,
    REGRESSIONS,
    Comparison,
    Difference,
    LostEvidence,
    ServiceChange,
    Side,
)
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Aspect, Key, worst_status
from auditor.model.report import Report, Result
from auditor.policy import verdict

__all__ = ["Changes", "Sides", "compare", "match_results"]

type _DroppedControls = Mapping[tuple[str, Aspect], str]
"""Each control and aspect that only the older report evaluates -> the reason."""
_IMPROVEMENTS = frozenset({"fixed", "gone", "now known"})


def compare(sides: Sides) -> Comparison:
    """Return how the newer report differs from the older one."""
    old, new, renamed = sides.old, sides.new, sides.all_renamed
    before, after = match_results(sides)
    dropped = _find_dropped_controls(old, new)
    services = _compare_services(sides, dropped)
    open_to_outsiders = find_opened_to_outsiders(services, new)
    differences, unchanged = _compare_pairs(before, after, sides, dropped, services, open_to_outsiders)

    dangers = RemovedDangers(old, new, before, sides.changes, _edits_unread_files(sides))
    differences = dangers.reclassify(differences)
    differences = _without_hidden_fixes(differences, new, is_shared=sides.has_same_rules)
    differences = list(_accept_incomplete_safeguards(differences, sides.incomplete))
    differences += _list_dropped_controls(dropped, differences, sides)
    differences += sides.unlisted

    questions = _find_new_questions(sides)
    differences, newly_listed = add_questions(differences, questions, new, before)
    unchanged -= Counter(result.status for result in newly_listed)
    differences, lost_evidence = _find_lost_evidence(differences, sides)
    differences = _sort_differences(differences, sides)
    added = _list_added_results(before, after, differences, new)

    cases = [Case(difference, before.get(difference.key), after.get(difference.key)) for difference in differences]
    causes, differences, upgrade_roles = _find_causes(cases, services, sides)
    fewer_people = find_fewer_people(old, new, renamed, differences, open_to_outsiders)
    differences = mark_differences(differences, causes, before, after)
    services, fewer_people, causes = mark_services(services, fewer_people, causes, differences, upgrade_roles)

    obscured = _find_obscured(dangers, differences, causes, sides)
    comparison = Comparison(
        old=Side(name=sides.name, as_of=old.as_of, evidence_sha256=old.evidence_sha256),
        differences=_mark_repeated(dangers.mark_fixed(differences, obscured), before, after),
        causes=add_renamed(causes, before, after),
        fewer_people=fewer_people,
        services=without_unproven_fixes(services, new, obscured),
        marks=UNSET if sides.is_upgrade else (find_mark_changes(old, new, renamed) or UNSET),
        lost_evidence=lost_evidence or UNSET,
        unchanged=dict(unchanged),
        added=added,
        assumed=find_new_assumptions(old, new) or UNSET,
        questions=list_question_ids(questions, sides.unlisted) or UNSET,
    )
    return replace(comparison, exit_code=verdict.decide_change(new, comparison))


def _find_dropped_controls(old: Report, new: Report) -> _DroppedControls:
    """Return the controls that are no longer evaluated, with the reason."""
    dropped = {}
    for control_id, old_control in old.controls.items():
        new_control = new.controls.get(control_id)
        for aspect in old_control.assessed:
            if new_control is None:
                dropped[control_id, aspect] = "the control no longer exists"
            elif aspect not in new_control.assessed:
                dropped[control_id, aspect] = new_control.reason.get(aspect, "")
    return dropped


def _compare_services(sides: Sides, dropped: _DroppedControls) -> list[ServiceChange]:
    """Return the changes of the paths to production. There are none if other rules stop the count of people."""
    stops_counting = any(control_id == PEOPLE_CONTROL for control_id, _ in dropped)
    if stops_counting and not sides.has_same_rules:
        return []
    return find_service_changes(sides.old, sides.new, sides.all_renamed, sides.changes)


def _compare_pairs(
    before: Results,
    after: Results,
    sides: Sides,
    dropped: _DroppedControls,
    services: Sequence[ServiceChange],
    open_to_outsiders: Container[str],
) -> tuple[list[Difference], Counter[str]]:
    """Return the differences between the results with the same key, and the number of unchanged results for each
    status that needs attention."""
    differences: list[Difference] = []
    unchanged: Counter[str] = Counter()
    for key in sorted(before.keys() | after.keys()):
        control, aspect, subject = key
        new = after.get(key)
        old = with_renamed_paths(before.get(key), new, services)
        if (control, aspect) in dropped:
            if old is not None and sides.has_same_rules:
                differences += _explain_dropped_result(key, old, sides)
            continue
        has_new_outsider_path = control == PEOPLE_CONTROL and subject in open_to_outsiders
        difference = compare_results(key, old, new, sides, has_new_outsider_path=has_new_outsider_path)
        if difference is not None:
            differences.append(difference)
        elif old is not None and new is not None and _needs_attention(new) and not new.repeats:
            unchanged[new.status] += 1
    return differences, unchanged


def _explain_dropped_result(key: Key, old: Result, sides: Sides) -> list[Difference]:
    """Return a difference if the control is no longer evaluated, but the resource of this result still exists."""
    change, reason = sides.removed_results.explain(old)
    if change != "no longer judged":
        return []
    control, aspect, subject = key
    return [Difference(control=control, aspect=aspect, subject=subject, change=change, before=old.status, why=reason)]


def _needs_attention(result: Result) -> bool:
    return result.status in {"fail", "unknown", "error"} and not result.confirmed_by


def _edits_unread_files(sides: Sides) -> bool:
    """Return whether the change edits a file that can deploy, but that could not be evaluated."""
    return sides.edits_unsupported or any(sides.new.gaps[index].kind == "pipeline" for index in sides.unevaluated)


def _accept_incomplete_safeguards(
    differences: Iterable[Difference], reasons: Mapping[Key, str]
) -> Iterator[Difference]:
    """Yield the differences, without regressions for the results about new, incomplete safeguards. The findings of
    such a safeguard stay visible as `fails otherwise`, and its other regressions are left out."""
    for difference in differences:
        if difference.key not in reasons or difference.change not in REGRESSIONS:
            yield difference
        elif difference.change in FAILING:
            reason = reasons[difference.key]
            yield replace(difference, change="fails otherwise", why=reason, excess=UNSET, new_safeguard=True)


def _list_dropped_controls(
    dropped: _DroppedControls, differences: Iterable[Difference], sides: Sides
) -> list[Difference]:
    """Return a difference for each control that is no longer evaluated, and that has none yet."""
    explained = {(difference.control, difference.aspect) for difference in differences}
    return [
        Difference(
            control=control,
            aspect=aspect,
            subject="*",
            change="newly not assessed",
            before=worst_status(sides.earlier_statuses.get((control, aspect), ())),
            why=reason,
        )
        for (control, aspect), reason in dropped.items()
        if (control, aspect) not in explained
    ]


def _find_new_questions(sides: Sides) -> list[NewQuestion]:
    """Return the open questions that the change adds, unless they affect only new, incomplete safeguards."""
    # The questions of another version can be matched only if it gave them fingerprints.
    is_same_version = sides.old.tool == sides.new.tool
    if not sides.has_same_rules and not any(is_same_version or each.fingerprint for each in sides.old.questions):
        return []
    questions = find_new_questions(sides.old, sides.new, sides.lapsing, sides.harmless)
    return [
        question for question in questions if any(result.key not in sides.incomplete for result in question.results)
    ]


def _find_lost_evidence(differences: list[Difference], sides: Sides) -> tuple[list[Difference], list[LostEvidence]]:
    """Return the differences, and the evidence that a proposed change removes. A waiver that accepts such a loss
    loses its resource, so its own difference is left out."""
    if not sides.has_same_rules or sides.changes is None:
        return differences, []
    losses = Losses(sides.old, sides.new, sides.all_renamed, sides.changes)
    lost_evidence = losses.find({difference.key for difference in verdict.select_blocking(differences, sides.new)})
    return losses.without_used_waivers(differences, lost_evidence), lost_evidence


def _mark_repeated(differences: list[Difference], before: Results, after: Results) -> list[Difference]:
    """Mark the differences of a cluster that the files have too, because both sides got or lost the same defect."""
    changes = {each.key: (each.change, each.upgrade) for each in differences}

    def is_repeated(key: Key) -> bool:
        # A former repetition can now have a defect of its own, so the older result decides only after a fix.
        result = after[key] if key in after and after[key].findings else before.get(key)
        first = result.repeats if result is not None else None
        return first is not None and changes.get(first) == changes[key]

    return [replace(each, repeated=True) if is_repeated(each.key) else each for each in differences]


def _sort_differences(differences: Iterable[Difference], sides: Sides) -> list[Difference]:
    """Sort differences by the type of change, then by severity, then by key. The most severe are first."""
    controls = sides.old.controls | sides.new.controls

    def rank(difference: Difference) -> tuple[int, int, Key]:
        most_severe_first = -SEVERITIES.index(controls[difference.control].severity)
        return CHANGES.index(difference.change), most_severe_first, difference.key

    return sorted(differences, key=rank)


def _list_added_results(before: Results, after: Results, differences: Iterable[Difference], new: Report) -> list[int]:
    """Return the indexes of the results that only the newer report has, and that have no difference."""
    added = {key for key in after if key not in before} - {difference.key for difference in differences}
    if not added:
        return []
    return [index for index, result in enumerate(new.results) if result.key in added]


def _find_causes(
    cases: Sequence[Case], services: Sequence[ServiceChange], sides: Sides
) -> tuple[list[Cause], list[Difference], dict[str, UpgradeRole]]:
    """Return the causes, the differences of the cases, and the role of an upgrade for each changed service.

    The causes that the newer run recorded are preferred, because that run had access to the audited checkouts.
    """
    with closing(Checkouts(sides.root, sides.old, sides.new, current=sides.current)) as checkouts:
        audits = Audits(sides.old, sides.new, sides.all_renamed, sides.changes, sides.policies, checkouts)
        if sides.is_upgrade or has_other_built_ins(audits):
            audits = replace(audits, is_upgrade=True, check_commits=sides.check_commits)
            causes, differences, roles = find_causes(audits, cases, sides.find_path, list_numbers(services, audits))
        else:
            causes, differences, roles = find_causes(audits, cases, sides.find_path)
    if sides.recorded and _can_replace_causes(sides.recorded, causes):
        causes = list(sides.recorded)
    return causes, differences, roles


def _can_replace_causes(recorded: Sequence[Cause], computed: Sequence[Cause]) -> bool:
    """Return whether recorded causes explain the same results as those that were just computed. Both must also agree
    whether an upgrade is involved."""

    def list_results(causes: Sequence[Cause]) -> set[object]:
        return set().union(*(cause.results for cause in causes))

    def has_upgrade(causes: Sequence[Cause]) -> bool:
        return any(cause.upgrade for cause in causes)

    return list_results(recorded) == list_results(computed) and has_upgrade(recorded) == has_upgrade(computed)


def _find_obscured(
    dangers: RemovedDangers, differences: Sequence[Difference], causes: Sequence[Cause], sides: Sides
) -> set[str]:
    """Return the repositories and clusters of which less is evaluated than before. A finding or path that disappears
    there proves no fix."""
    obscured = dangers.obscured(differences, causes, same_rules=sides.has_same_rules)
    if any(cause.declaration and cause.weakens for cause in causes):
        changed_entries = find_changed_entries(sides.old.scope, sides.new.scope, sides.old.services)
        obscured |= {entry.repository for entry in changed_entries}
    return obscured


def _without_hidden_fixes(differences: list[Difference], new: Report, *, is_shared: bool) -> list[Difference]:
    """Return the differences with each improvement as a loss if a transient gap of the newer report can explain it.
    `is_shared`: whether both reports use the same responses, as the two sides of a check do."""
    if is_shared:
        return differences
    outages = ReportOutages(new)
    return [
        replace(each, change="no longer judged", why="a part of its evidence could not be read")
        if each.change in _IMPROVEMENTS and outages.may_hide(each.control, each.subject)
        else each
        for each in differences
    ]
