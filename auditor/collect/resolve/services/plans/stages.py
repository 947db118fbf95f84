"""Decide which jobs a plan may give the environment of production."""

from collections.abc import Collection, Mapping

from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job


def is_for_other_stage(job: Job, scope: Scope) -> bool:
    """Return whether a job is known to work on another stage, and not on production."""
    touches = job.touches or ()
    return not any(on_production(touch, scope) for touch in touches) and (
        any(each.for_other_stage for each in job.production_credentials or ())
        or any(map(names_other_environment, [job.environment, *(touch.environment for touch in touches)]))
        or any(touch.verb != "observe" and touch.namespace for touch in touches)
    )


def select_for_production(jobs: Mapping[str, Job], deploying: Collection[str], scope: Scope) -> set[str]:
    """Return the IDs of the deploying jobs, of the builds that they need, and of the jobs that then observe production."""
    needed = {earlier for identity in deploying for earlier in jobs[identity].after}
    return set(deploying) | {
        identity
        for identity, job in jobs.items()
        if (identity in needed and job.publishes and not job.touches and not is_for_other_stage(job, scope))
        or (
            (identity in needed or any(earlier in deploying for earlier in job.after))
            and any(on_production(touch, scope) for touch in job.touches or ())
        )
    }
