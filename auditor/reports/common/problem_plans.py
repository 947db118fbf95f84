"""Match the plan of each service with the problems of a report, so that each fix is shown only once.

A *service* is a repository that changes production, and a *path* is one way to do so. If too few people can take a
path, the service has a *people finding* and a *plan*: fixes that are proven to raise the number of people. Other
controls often require the same fixes. A *part* is a `Problem` record for one edit of a problem.

For example, one person can deploy, and the plan has two fixes: require a pull request, and require 2 approvals for the
job. If two other findings require these fixes, their parts become steps 1 and 2, and the people finding joins the
first. Its effect is then "With the fix of problem 2, a change needs 2 people." If no other finding requires a fix, the
part of the people finding keeps it.

The parts are changed in place, in two phases:

1. Before the problems are sorted, `match_plans` assigns the fixes, and adjusts titles, tiers and severities.
2. After the problems are numbered, `MatchedPlan.annotate_problems` states the effect.

`plan_limit` is unrelated to these plans. It states that GitHub's subscription does not offer a fix, or may not.
"""

from collections.abc import Iterable, Mapping

from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, is_missing
from auditor.model.control import SEVERITIES
from auditor.model.facts.services import ProductionPath, ProvenFix, Service
from auditor.model.ids import join_id
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import same_fix, service_plan, services, who
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.problem_parts import Names, Problem, join_fixes
from auditor.reports.common.stages import stages
from auditor.reports.common.tiers import TIERS, Tier
from auditor.reports.common.words import one_line
from auditor.words import inflect, join_words, plural

_MOST_NAMED = 3
"""Number of other problems that an effect names. If there are more, it only counts them."""


def match_plans(report: Report, names: Names, parts: Iterable[Problem]) -> list[MatchedPlan]:
    """Return the plan for each people finding among the parts, the most urgent first."""
    plans = []
    for siblings in group_by(parts, lambda part: (part.service, part.enforced)).values():
        for part in siblings:
            service = services.service_of(report, part.result)  # None unless it is a people finding
            if service is not None:
                plans.append(MatchedPlan(report, names, part, service, siblings))

    def rank(plan: MatchedPlan) -> tuple[int, bool]:
        tier_position = TIERS.index(plan.parts[0].tier)
        depends_on_assumed_job = bool(plan.people_part.result.assumed_jobs)
        return tier_position, depends_on_assumed_job

    return sorted(plans, key=rank)


class MatchedPlan:
    """The plan of one service, with the parts that contain its fixes."""

    def __init__(
        self, report: Report, names: Names, people_part: Problem, service: Service, siblings: list[Problem]
    ) -> None:
        """Match the plan, and change the parts. `siblings`: the parts of the service that can contain a fix."""
        self._report = report
        self._names = names
        self._service = service
        self._service_name = people_part.result.subject
        self._all_fixes = service_plan.list_fixes(report, self._service_name)
        self._fixes_by_part: dict[int, list[ProvenFix]] = {}
        """`id()` of a part -> its fixes. Parts are mutable, so they cannot be keys."""
        self.people_part = people_part
        """The part with the people finding."""
        self.parts: list[Problem] = []
        """The parts with fixes, in the order of the steps. Without a fix, this is only `people_part`."""

        self._assign_steps(siblings)
        self._describe_cheapest_path()
        self._adjust_tiers()
        if self._all_fixes and not self._get_fixes(people_part):
            self._move_people_finding()
        elif service.paths:
            self._describe_people_part()
        self._state_paths()

    def annotate_problems(self, problems_by_id: Mapping[str, Problem]) -> None:
        """State the effect of the plan in each of its problems, which must have their numbers."""
        problem_ids = dict.fromkeys(part.id for part in self.parts)
        problems = [problems_by_id[problem_id] for problem_id in problem_ids]
        if self._all_fixes:
            for problem in problems:
                other_numbers = sorted(other.number for other in problems if other is not problem)
                problem.effect = self._describe_effect(other_numbers)

        # A waiver for the first problem must not accept the people finding unless this problem is its only cause.
        is_finding_moved = not self.people_part.results
        has_other_causes = len(problems) > 1 or not service_plan.is_complete(self._report, self._service_name)
        if is_finding_moved and has_other_causes:
            problems[0].with_other_causes = [*problems[0].with_other_causes, self.people_part.result]

    def _get_fixes(self, part: Problem) -> list[ProvenFix]:
        return self._fixes_by_part.get(id(part), [])

    def _assign_steps(self, siblings: list[Problem]) -> None:
        """Assign each fix of the plan to a part, and fill `parts`."""
        # If several findings include a fix, one about a production job without an approval gate gets it.
        candidates = sorted(siblings, key=lambda part: part.result.control != same_fix.GATED)
        for number, step in enumerate(service_plan.list_steps(self._report, self._service_name), 1):
            self._assign_step(candidates, number, step.fixes)
        for part in self.parts:
            _show_fixed_finding(part, self._get_fixes(part))
        if not self.parts:
            self.parts = [self.people_part]

    def _assign_step(self, candidates: list[Problem], number: int, fixes: list[ProvenFix]) -> None:
        """Assign the fixes of one step to the parts whose findings require them."""
        matches = [self._find_requiring_part(candidates, fix) for fix in fixes]
        default_part = next(filter(None, matches), None) or self._choose_fallback_part(candidates, fixes[0])
        for fix, match in zip(fixes, matches, strict=True):
            part = match or default_part
            if part is not self.people_part:  # `_describe_people_part` writes its text
                # Only `Service.fixes` are what the controls require. A plan for more people can need higher numbers.
                is_in_text = match is not None and fix in self._service.fixes
                if not is_in_text:
                    _append_to_fix(part, fix.text, fix.plan_limit)
                elif fix.effects:
                    _append_to_fix(part, service_plan.describe_effects(fix), part.plan_limit)
            part.steps = sorted({*part.steps, number})
            if id(part) not in self._fixes_by_part:
                self.parts.append(part)
            self._fixes_by_part.setdefault(id(part), []).append(fix)

    def _find_requiring_part(self, candidates: list[Problem], fix: ProvenFix) -> Problem | None:
        """Return the first part with a finding whose own fix includes this fix of the plan."""
        for part in candidates:
            if any(same_fix.includes(self._report, result, fix) for result in part.results):
                return part
        return None

    def _choose_fallback_part(self, candidates: list[Problem], fix: ProvenFix) -> Problem:
        """Return the part for a step that no finding requires: an earlier step for its branch, or `people_part`.

        Other parts do not qualify, so a finding that the plan does not fix never becomes the title of a step.
        """
        paths = self._service.paths
        if paths and paths[0].actor == "machine":
            return self.people_part  # its title names the machine account, which is the cause
        for part in candidates:
            if part.steps and same_fix.changes_branch(self._report, part.result, fix):
                return part
        return self.people_part

    def _describe_cheapest_path(self) -> None:
        """Name who can take the path with the fewest people, in the title of the part that closes this path."""
        service = self._service
        # `Service.paths` is sorted by the number of people.
        closing_parts = (part for part in self.parts if self._closes_any(part, service.paths[:1]))
        part = next(closing_parts, self.parts[0])
        if part.result.control == "branches.no_bypass" and service.paths[0].entry == "bypass":
            people = stages(service.paths[0], service)[0].title
            risk = f"{people} can bypass the rules of a production branch"
            part.title = self._names.title(risk, self._names.within(part.result), self.people_part.result.container)
        if same_fix.is_open_to_outsiders(part.result) and service.open_paths:
            self._describe_outsiders(part)

    def _closes_any(self, part: Problem, paths: list[ProductionPath]) -> bool:
        """Return whether a fix of the part closes one of the paths."""
        return any(_closes(fix, path) for fix in self._get_fixes(part) for path in paths)

    def _describe_outsiders(self, part: Problem) -> None:
        """Show the path and the proven fixes, which name the input, instead of the messages on the same lines."""
        fixes = self._get_fixes(part)
        if not fixes:
            return
        limits_by_text = {fix.text: fix.plan_limit for fix in fixes}
        for finding in part.result.findings:
            if finding.fix and not any(finding.at == fix.at for fix in fixes):
                limits_by_text[finding.fix] = finding.plan_limit
        part.title = self._build_title(self._find_closed_path(part))
        part.fix, part.plan_limit = join_fixes([(one_line(text), limit) for text, limit in limits_by_text.items()])

    def _adjust_tiers(self) -> None:
        """Raise the tier of each part, which states how directly it lets someone change production.

        The first part, and each that stops outsiders (people without write access), gets at least the tier of the
        people finding. The others get at least the tier `one_person`.
        """
        people_tier = self.people_part.tier
        outsider_paths = self._service.open_paths
        for part in self.parts:
            is_first = part is self.parts[0]  # the fixes for outsiders are the first ones
            plan_tier: Tier = people_tier if is_first or self._closes_any(part, outsider_paths) else "one_person"
            if part is self.people_part:
                part.tier = plan_tier
            else:
                part.tier = min(part.tier, plan_tier, key=TIERS.index)  # `TIERS` starts with the most important one

    def _move_people_finding(self) -> None:
        """Move the people finding to the first part. This leaves `people_part` empty, so it becomes no problem."""
        first = self.parts[0]
        first.severity = max(first.severity, self.people_part.severity, key=SEVERITIES.index)
        first.results = [*first.results, self.people_part.result]
        self.people_part.results = []

    def _describe_people_part(self) -> None:
        """Show the path that the first fix of `people_part` closes, and the location of this fix."""
        part = self.people_part
        path = self._find_closed_path(part)
        part.title = self._build_title(path)
        part.finding = replace(part.finding, message=path.summary)
        if fixes := self._get_fixes(part):
            part.fix, part.plan_limit = join_fixes([(one_line(fix.text), fix.plan_limit) for fix in fixes])
            part.finding = replace(part.finding, at=fixes[0].at)

    def _state_paths(self) -> None:
        """Let each part state who can take the path that it closes, unless an earlier part has stated this."""
        service = self._service
        required, messages = services.minimum(self._report), set()
        for part in self.parts if service.paths else ():
            path = self._find_closed_path(part)
            message = who.state(path, self._names.deployed_from(self._service_name))
            is_too_cheap = 0 < path.most < required or path in service.open_paths
            if is_too_cheap and message not in messages:
                messages.add(message)
                part.path, part.path_message = path, message
                part.assumed_jobs = self._list_assumed_jobs(path) or part.assumed_jobs

    def _list_assumed_jobs(self, path: ProductionPath) -> list[str]:
        """Return the IDs of the jobs that a path needs, and that are only assumed to deploy production."""
        result = self.people_part.result
        if path.name in self._service.assumed_jobs:
            return [join_id(result.container, path.name)]
        return result.assumed_jobs or []

    def _find_closed_path(self, part: Problem) -> ProductionPath:
        """Return the proven path that the first fix of a part closes, or else the path with the fewest people."""
        paths, fixes = self._service.paths, self._get_fixes(part)
        if not fixes:
            return paths[0]
        fix = fixes[0]
        closed_paths = [path for path in paths if path.most and _closes(fix, path)]  # `most` is 0 if it is not proven
        # An input is a part of its job, so its fix also seems to close the other paths through this job.
        for path in closed_paths:
            if path.input and any(step.at == fix.at for step in path.steps):
                return path
        return closed_paths[0] if closed_paths else paths[0]

    def _build_title(self, path: ProductionPath) -> str:
        """Return a title such as "One person can change production through `main/deploy`"."""
        if path.actor == "third_party":
            people = "A third party"
        elif path.outsider:
            people = path.outsider
        elif path.most == 1:
            people = "One person"
        else:
            people = services.describe_people(path.most)

        is_job_assumed = path.name in self._service.assumed_jobs
        if path.actor == "machine":
            how = "with a machine account"
        elif is_job_assumed:
            how = "through it"  # the title starts with "If `JOB` deploys production"
        elif path.type == "cluster":
            how = f"directly in cluster `{path.name}`"
        else:
            how = f"through `{path.name}`"

        title = add_condition(one_line(f"{people} can change production {how}"), self._list_assumed_jobs(path))
        return title + self._names.suffix(self.people_part.result.container)

    def _describe_effect(self, other_numbers: list[int]) -> str:
        """Return what the whole plan achieves. `other_numbers`: the other problems that must be fixed for this."""
        service = self._service
        last_fix = self._all_fixes[-1]  # it has the number of people after all fixes
        requirements = self._name_requirements(other_numbers)
        if last_fix.least > service.least:
            effect = f"a change needs {services.describe_interval(last_fix.least, last_fix.most)}"
            return f"With {requirements}, {effect}." if requirements else f"Then {effect}."
        people = "one person" if service.most == 1 else services.describe_people(service.most)
        start = f"With {requirements}, this" if requirements else "This"
        return f"{start} closes every confirmed path that needs only {people}."

    def _name_requirements(self, other_numbers: list[int]) -> str:
        """Return what else the effect needs, such as "an upgrade and the fix of problem 2". Empty if there is nothing."""
        requirements = []
        if any(is_missing(fix.plan_limit) for fix in self._all_fixes):  # the alternatives are not proven
            requirements.append("an upgrade")
        if len(other_numbers) > _MOST_NAMED:
            requirements.append(f"the fixes of {plural(len(other_numbers), 'other problem')}")
        elif other_numbers:
            noun = inflect(len(other_numbers), "the fix of problem", "the fixes of problems")
            requirements.append(f"{noun} {join_words([str(number) for number in other_numbers])}")
        return " and ".join(requirements)


def _append_to_fix(part: Problem, text: str, limit: Limit) -> None:
    """Add a text to the instructions of a part."""
    part.fix, part.plan_limit = join_fixes([(part.fix, part.plan_limit), (one_line(text), limit)])


def _show_fixed_finding(part: Problem, fixes: list[ProvenFix]) -> None:
    """Give a part the title of the finding that its fixes resolve, if they leave the shown finding open."""
    locations = [fix.at for fix in fixes if fix.control == part.result.control]
    fixed = [finding for finding in part.result.findings if finding.risk and finding.at in locations]
    if fixed and part.finding.at not in locations and part.title.startswith(part.risk):
        part.title = fixed[0].risk + part.title.removeprefix(part.risk)
        part.risk = fixed[0].risk
        part.finding = fixed[0]


def _closes(fix: ProvenFix, path: ProductionPath) -> bool:
    """Return whether a fix changes a line or setting that a path uses."""
    locations = [path.at, *(step.at for step in path.steps)]
    return any(same_fix.contains(location, fix.at) for location in locations)
