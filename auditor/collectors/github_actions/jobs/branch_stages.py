"""Divide a job that serves several branches, if some of its steps run only for the branch of another stage."""

from msgspec.structs import replace

from auditor.analysis.scope.declared import find_job_declaration, lists_job, matches_any
from auditor.analysis.scope.services import get_entry
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.analysis.vocabulary.stages import names_stage
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.events.environment_cases import list_run_cases
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.legs import EnvironmentLegs, can_run
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import may_run
from auditor.collectors.github_actions.values.lookup import RunContext
from auditor.model.configuration import Scope
from auditor.model.place import At

_FOLLOWS_BRANCH = frozenset({"push", "workflow_run"})
"""Events whose runs have no inputs, so that the branch alone selects their steps."""


def divide_by_branch(job: AnalyzedJob, legs: EnvironmentLegs, scope: Scope) -> list[EnvironmentLegs]:
    """Return the runs that may be for production, followed by those of each other stage with steps of its own. Return []
    if there is no such stage. `job`: the effects of all runs."""
    steps = [step for step in job.node.job.steps if step.condition is not None and _affects_deployment(step, job)]
    first, cases = legs.lookups[0], dict[str, list[Event]]()
    for case in list_run_cases(first, steps) if steps else ():
        runs = _select(legs, [case])
        if any(map(can_run, runs.lookups)):
            branch = _find_branch(case, first.run)
            is_other = _names_other_stage(branch, first.run) or (
                case.name in _FOLLOWS_BRANCH and _changes_only_other_stages(job, runs, scope)
            )
            cases.setdefault(branch.replace("/", "-") if is_other else "", []).append(case)
    if not (remaining := cases.pop("", [])):
        return []
    steps = [step for step in steps if not _runs(step, _select(legs, remaining))]
    groups = []
    for stage, events in cases.items():
        group = replace(_select(legs, events), stage=stage)
        if any(_runs(step, group) for step in steps):
            groups.append(group)
        else:
            remaining += events
    return [_select(legs, remaining), *groups] if groups else []


def separate_stages(production: AnalyzedJob, *others: AnalyzedJob) -> None:
    """Remove the job's environment from the changes that only other stages make, if production has a deployment with
    another command."""
    touches = production.actions.touches
    commands = [production.signs.clues(touch.at).arguments for touch in touches]
    for job in others if any(touch.verb == "deploy" for touch in touches) else ():
        for index, touch in enumerate(job.actions.touches):
            is_shared = job.signs.clues(touch.at).arguments in commands or any(
                each.at == touch.at or (each.namespace and each.namespace == touch.namespace) for each in touches
            )
            if touch.environment == job.environment and not is_shared:
                job.actions.touches[index] = replace(touch, environment="")


def remove_from_entry(production: AnalyzedJob, others: list[AnalyzedJob], scope: Scope) -> list[AnalyzedJob]:
    """Mark and return the stages that `services` lists only through the name of the whole job. A stage remains listed if
    it makes a change that production also makes, or if production has no deployment."""
    if all(touch.verb != "deploy" for touch in production.actions.touches):
        return []
    patterns = [each for each in get_entry(scope, production.id).jobs if not lists_job(each, production.id)]
    for job in others:
        job.signs.is_outside_entry = not (
            any(lists_job(pattern, job.id) for pattern in patterns)
            or find_job_declaration(job.id, replace(scope, services={}))
            or _list_targets(job) & _list_targets(production)
        )
    return [job for job in others if job.signs.is_outside_entry]


def _list_targets(job: AnalyzedJob) -> set[tuple[str, str]]:
    """Return the credential of each change, with its namespace, its application or else its command."""
    return {
        (touch.credential, touch.namespace or touch.name or " ".join(job.signs.clues(touch.at).arguments))
        for touch in job.actions.touches
        if touch.verb != "observe"
    }


def differ_only_in_logins(production: AnalyzedJob, *others: AnalyzedJob) -> bool:
    """Return whether all branches make the same changes with their own logins. They remain one job, whose logins
    show their branches."""

    def list_effects(job: AnalyzedJob) -> object:
        touches = [(each.at, each.namespace, each.cluster) for each in job.actions.touches]
        return touches, [each.at for each in job.actions.publishes], len(job.actions.probes)

    return all(
        list_effects(job) == list_effects(production) and job.actions.logins != production.actions.logins
        for job in others
    )


def lacks_check(production: AnalyzedJob, whole: AnalyzedJob) -> bool:
    """Return whether only the runs for other stages wait for a deployment or test it."""

    def waits(job: AnalyzedJob) -> bool:
        return any(touch.verb == "observe" and touch.waits for touch in job.actions.touches)

    return (waits(whole) and not waits(production)) or bool(whole.actions.probes and not production.actions.probes)


def _affects_deployment(step: Step, job: AnalyzedJob) -> bool:
    """Return whether a step changes, awaits or tests an environment, publishes, logs in, or receives a deployment key."""
    places = job.reader.effects.get(step.at, ())
    secrets = (name for text in step.texts for name in find_secrets(text, job.lookup))
    return (
        step.at in job.reader.supporting_steps
        or any(touch.at in places for touch in job.actions.touches)
        or any(map(job.signs.context.is_for_infrastructure, secrets))
    )


def _find_branch(case: Event, run: RunContext) -> str:
    """Return the only branch of some runs, otherwise ""."""
    if case.name == "workflow_run":
        names = run.select(case).github(("event", "workflow_run", "head_branch")).texts or ()
    else:
        names = case.refs.texts or ()
    branch = names[0].removeprefix("refs/heads/") if len(names) == 1 else ""
    return "" if branch.startswith("refs/") else branch


def _names_other_stage(branch: str, run: RunContext) -> bool:
    """Return whether a branch names another stage. A default branch such as `develop` can be production."""
    return stages_of_name(branch) == {"other"} and (branch != run.default_branch or names_stage(branch))


def _changes_only_other_stages(job: AnalyzedJob, runs: EnvironmentLegs, scope: Scope) -> bool:
    """Return whether some runs skip the changes that may be for production, and change another stage instead."""
    reached, skipped = set[At](), set[At]()
    for step in job.node.job.steps:
        (reached if _runs(step, runs) else skipped).update(job.reader.effects.get(step.at, ()))
    skipped -= reached  # several steps can call one script
    changes = [touch for touch in job.actions.touches if touch.verb != "observe"]
    others = [
        touch
        for touch in changes
        if job.signs.find_stage(touch.at) == "other"
        and not matches_any(scope.production.namespaces, touch.namespace or "")
    ]
    remaining = [touch for touch in changes if touch not in others]
    has_own_change = any(touch.at not in skipped for touch in others)
    return has_own_change and bool(remaining) and all(touch.at in skipped for touch in remaining)


def _select(legs: EnvironmentLegs, events: list[Event]) -> EnvironmentLegs:
    return replace(legs, lookups=tuple(each.enter(each.run.select(*events)) for each in legs.lookups))


def _runs(step: Step, legs: EnvironmentLegs) -> bool:
    return any(may_run(step, replace(each, env=(step.env, *each.env))) for each in legs.lookups)
