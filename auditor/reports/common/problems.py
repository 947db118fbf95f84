"""Turn the findings of a report into a numbered list of problems, the most important first.

A *finding* is a failed result of a control. A *problem* contains all findings with one cause. For example, a branch
without rules fails several controls, but is one problem with one number. A problem has one *part* for each separate
edit that it needs. A part is a `Problem` record too, so a problem with one edit is its own part.

`list_problems` has these steps:

1. Group the findings by cause (`same_fix`), and word each part (`problem_parts`).
2. Match the parts with the *plan* of each service (`problem_plans`). A plan contains the fixes after which a change
   to production needs the required number of people.
3. Join the parts into problems, and sort these once for all formats: by `Group`, by severity, and then by *tier*,
   which is how directly they let someone change production.
4. Number the problems, and state the effect of each plan, which refers to these numbers.

A problem is *enforced* if its findings can affect the exit code. The others are *advice*, and follow the enforced ones.
"""

from collections.abc import Iterable, Mapping
from operator import itemgetter

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.joined_findings import join_sides
from auditor.analysis.plan_limits import is_missing
from auditor.analysis.postponed import find_omitted_controls
from auditor.model.control import SEVERITIES, Key
from auditor.model.report import ProblemEdit, ProblemLine, Report, Result
from auditor.reports.common import same_fix, shared
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.problem_parts import Group, Names, Problem, join_parts, list_parts
from auditor.reports.common.problem_plans import MatchedPlan, match_plans
from auditor.reports.common.tiers import Tiers

__all__ = ["Problem", "count_problems", "list_lines", "list_problems", "select_due"]

_Weight = tuple[object, ...]
"""The sort key of a finding from `Tiers.weigh`. Its first item is the position of the tier."""


def list_problems(report: Report, results: Iterable[Result] | None = None) -> list[Problem]:
    """Return all problems, the most important first. `results` replaces the results of the report.

    Without `results`, the problems that the baseline (the file of existing findings) contains follow all others.
    """
    shown = join_sides(report)
    candidates = shown.results if results is None else results
    if results is not None and shown is not report:
        selected = {result.key for result in results}
        candidates = [result for result in shown.results if result.key in selected]
    report = shown
    failed = [result for result in candidates if result.status == "fail"]
    if not failed:
        return []
    if results is None and report.known:
        # `mark_existing` gives the findings of the baseline another status, so only new findings still fail.
        new_keys = {result.key for result in mark_existing(report).results if result.status == "fail"}
        new = [result for result in failed if result.key in new_keys]
        existing = [result for result in failed if result.key not in new_keys]
        if new and existing:
            return _add_existing(_build_problems(report, new), _build_problems(report, existing))
    return _build_problems(report, failed)


def select_due(report: Report, problems: Iterable[Problem]) -> list[Problem]:
    """Return the problems without those of the prerequisites that the configuration postpones.

    The remaining problems keep their numbers.
    """
    omitted_controls = find_omitted_controls(report)
    return [problem for problem in problems if not omitted_controls.issuperset(problem.controls)]


def count_problems(problems: Iterable[Problem]) -> int:
    """Return the number of problems that all formats print. Advice, such as a postponed prerequisite, does not count."""
    return sum(problem.enforced for problem in problems)


def list_lines(report: Report) -> list[ProblemLine]:
    """Return the problems as records of the JSON report, which refer to results by their indexes."""
    indexes = {result.key: index for index, result in enumerate(report.results) if result.status == "fail"}

    def list_indexes(problem: Problem) -> list[int]:
        return [indexes[result.key] for result in problem.results]

    return [
        ProblemLine(
            number=problem.number,
            id=problem.id,
            service=problem.service,
            severity=problem.severity,
            enforced=problem.enforced,
            title=problem.title,
            message=problem.message,
            fix=problem.fix,
            effect=problem.effect,
            steps=problem.steps,
            controls=problem.controls,
            places=problem.places,
            edits=[ProblemEdit(fix=part.fix, results=list_indexes(part)) for part in problem.parts],
            results=list_indexes(problem),
        )
        for problem in list_problems(report)
    ]


def _build_problems(report: Report, failed: list[Result]) -> list[Problem]:
    """Group, sort and number the failed results, of which there is at least one."""
    tiers, names = Tiers(report), Names(report)
    weights = {result.key: tiers.weigh(result) for result in failed}
    # Grouping keeps this order, and the first finding of a part provides its title.
    failed = sorted(
        failed, key=lambda result: (weights[result.key], bool(result.assumed_jobs), shared.rank_in_control(result))
    )
    groups = [(group.cause, list_parts(report, tiers, names, group)) for group in same_fix.group(report, failed)]

    all_parts = [part for _, parts in groups for part in parts]
    plans = match_plans(report, names, all_parts)

    order = _Order(report, tiers, weights, plans)
    # A part is empty if a plan has moved its only finding to another part.
    problems = [join_parts(cause, order.sort_parts(parts)) for cause, parts in groups if parts[0].results]
    problems = order.sort_problems(problems)
    _move_available_fix_first(problems)

    _assign_numbers(problems)
    problems_by_id = {problem.id: problem for problem in problems}
    for plan in plans:
        plan.annotate_problems(problems_by_id)
    return problems


class _Urgency(Struct, frozen=True, order=True, kw_only=True):
    """The sort criteria of a part that outrank the severity. Lower values are first, so False precedes True."""

    is_advice: bool
    group: Group
    needs_access: bool
    """False if people without write access can take its path."""
    is_only_a_risk: bool
    """False if the finding proves that production already runs unreviewed content."""


class _Importance(Struct, frozen=True, order=True, kw_only=True):
    """The sort criteria of a part that decide between problems of equal severity. Lower values are first."""

    plan_position: int
    """Position among the steps of all plans. Parts that belong to no plan share the last position."""
    tier_position: int
    is_not_critical: bool
    weight_in_tier: _Weight
    negated_result_count: int
    """A part that resolves more findings is earlier."""


class _Order:
    """The order of the parts within a problem, and of the problems within a report."""

    def __init__(self, report: Report, tiers: Tiers, weights: Mapping[Key, _Weight], plans: list[MatchedPlan]) -> None:
        self._report = report
        self._tiers = tiers
        self._weights = weights
        planned_parts = [part for plan in plans for part in plan.parts]
        self._plan_positions = {part.result.key: position for position, part in enumerate(planned_parts)}
        # The first path of a plan can need an earlier step, which must then stay before it.
        first_paths = (next((part for part in plan.parts if part.path), plan.parts[0]) for plan in plans)
        self._first_steps = {part.result.key for part in (*(plan.parts[0] for plan in plans), *first_paths)}

    def sort_parts(self, parts: list[Problem]) -> list[Problem]:
        """Return the parts of one problem. Those that cannot be made yet are last."""

        def rank(part: Problem) -> tuple[object, ...]:
            needs_github_upgrade = is_missing(part.plan_limit)
            earlier_controls = self._report.controls[part.result.control].fix_after or ()
            waits_for_other_part = bool(earlier_controls) and any(
                other.result.control in earlier_controls for other in parts
            )
            urgency, importance = self._rank_part(part)
            # The steps of a plan stay in their safe order.
            return (
                needs_github_upgrade,
                waits_for_other_part,
                part.is_guess,
                importance.plan_position,
                urgency,
                importance,
            )

        return sorted(parts, key=rank)

    def sort_problems(self, problems: list[Problem]) -> list[Problem]:
        """Return the problems, each in the position of the part that provides its message."""

        def rank(problem: Problem) -> tuple[_Urgency, int, _Importance]:
            urgency, importance = self._rank_part(problem)
            return urgency, -SEVERITIES.index(problem.severity), importance

        # Within a group, a repeated line or message is last. So is a repeated family among equally severe problems.
        seen: set[object] = set()
        ranked = []
        ordered = sorted(((rank(each), each) for each in problems), key=itemgetter(0))
        failing = {(urgency, control) for (urgency, _, _), problem in ordered for control in problem.controls}
        for (urgency, severity, _), problem in ordered:
            problem.group = urgency.group
            control, at = self._report.controls[problem.result.control], problem.finding.at
            # For example, a new policy that requires signatures would block releases until their pipeline signs them.
            waits_for = control.fix_after or () if problem.group == Group.MISSING else ()
            must_wait = any((urgency, earlier) in failing for earlier in waits_for)
            traits = {(at.source, at.line), problem.message}
            repeats_family = control.family in seen and problem.group != Group.PATH
            ranked.append(((urgency, must_wait, not seen.isdisjoint(traits), severity, repeats_family), problem))
            seen |= {control.family, *traits}
        return [problem for _, problem in sorted(ranked, key=itemgetter(0))]

    def _find_group(self, part: Problem) -> Group:
        if part.is_guess:
            return Group.GUESS
        if part.tier in ("unreviewed", "outsider") or part.result.key in self._first_steps or part.is_whole_plan:
            return Group.PATH
        if part.severity == "low" or part.tier == "other_stage":
            return Group.MINOR
        return Group.MISSING if part.finding.missing and not part.steps else Group.SPECIFIC

    def _rank_part(self, part: Problem) -> tuple[_Urgency, _Importance]:
        """Return the sort key of a part, or of a whole problem."""
        key = part.result.key
        urgency = _Urgency(
            is_advice=not part.enforced,
            group=self._find_group(part),
            needs_access=part.tier != "outsider",
            is_only_a_risk=part.tier != "unreviewed",
        )
        importance = _Importance(
            plan_position=self._plan_positions.get(key, len(self._plan_positions)),
            # A plan can change the tier of a part, so this replaces the tier at the start of the weight.
            tier_position=self._tiers.position(part.tier, part.result),
            is_not_critical=part.severity != "critical",
            weight_in_tier=self._weights[key][1:],
            negated_result_count=-len(part.results),
        )
        return urgency, importance


def _move_available_fix_first(problems: list[Problem]) -> None:
    """Move the first problem that needs no upgrade of the GitHub plan (the subscription) to the top.

    Advice and guesses never move above other problems.
    """
    for index, problem in enumerate(problems):
        is_comparable = (problem.enforced, problem.is_guess) == (problems[0].enforced, problems[0].is_guess)
        if is_comparable and not is_missing(problem.plan_limit):
            problems.insert(0, problems.pop(index))
            return


def _assign_numbers(problems: list[Problem]) -> None:
    """Number the problems from 1. Each part gets the number of its problem."""
    for number, problem in enumerate(problems, 1):
        problem.number = number
        for part in problem.parts:
            part.number = number


def _add_existing(new: list[Problem], existing: list[Problem]) -> list[Problem]:
    """Add the problems of the baseline to the new ones, and join those with the same cause.

    New problems keep the numbers that they have in formats that omit the baseline.
    """
    problems_by_id = {problem.id: problem for problem in new}
    for old in existing:
        problem = problems_by_id.get(old.id)
        if problem is None:
            # The effect refers to the numbers that the problems had among the existing ones.
            problems_by_id[old.id] = replace(old, number=len(problems_by_id) + 1, effect="")
        else:
            parts = [*(problem.parts or [problem]), *(old.parts or [old])]
            problems_by_id[old.id] = replace(problem, results=[*problem.results, *old.results], parts=parts)
    return list(problems_by_id.values())
