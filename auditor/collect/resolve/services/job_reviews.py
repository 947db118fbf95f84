"""Determine for each production job whether it can run only reviewed content. The process `reviewed` requires this."""

from auditor.analysis.people.counter import Counter
from auditor.analysis.people.permissions import Job, People, Unread
from auditor.analysis.people.unreviewed import Unreviewed, list_unreviewed
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.facts import pipelines
from auditor.model.facts.services import JobReview
from auditor.model.ids import local_name
from auditor.model.record import group_by

MAX_CAUSES = 10
"""Paths that are kept for one job."""


def list_job_reviews(audit: Audit, people: People, paths: ServicePaths) -> tuple[list[JobReview], Unread]:
    """Return the entries for all production jobs of a service, and why some of them are not proven."""
    jobs = {local_name(name): job for name, job in audit.read_repository("job", paths.repository).items()}
    counter, by_name = Counter(people), group_by(paths.jobs, lambda run: run.name)
    shared = [run for run in paths.jobs if run.credential or run.definition is None]
    reviews, unread = list[JobReview](), list[Unread]()
    for name, job in jobs.items():
        if not list_changes(job, audit.scope):
            continue
        runs = [*by_name.get(name, ()), *(run for run in shared if _has_access_of(run, name, jobs, paths))]
        found = [path for run in runs for path in list_unreviewed(run, counter)]
        causes = _select_causes(found)
        unread += [path.unread for path in found if not causes[0].proven]
        reviews += [_as_review(name, cause) for cause in causes]
        if not causes and name in by_name:
            reviews.append(JobReview(job=name, reviewed=True, at=job.at))
    return reviews, tuple(dict.fromkeys(gap for gaps in unread for gap in gaps))


def _has_access_of(run: Job, name: str, jobs: dict[str, pipelines.Job], paths: ServicePaths) -> bool:
    """Return whether a run gets the credentials of the production job `name`, or deploys the branch that this job
    commits to. A credential that belongs to no certain job belongs to all."""
    if not run.credential:
        return not run.input and (name, run.source.name) in paths.committed
    holder = jobs.get(run.name)
    credentials = (holder and holder.production_credentials) or ()
    users = {local_name(each.used_by) for each in credentials if each.name == run.credential_name}
    return name in users or not users


def _select_causes(found: list[Unreviewed]) -> list[Unreviewed]:
    """Return one proven path for each fix. If no path is proven, return the first one."""
    by_fix: dict[str, Unreviewed] = {}
    for path in found:
        if path.proven:
            by_fix.setdefault(path.fix, path)
    return list(by_fix.values())[:MAX_CAUSES] or found[:1]


def _as_review(name: str, path: Unreviewed) -> JobReview:
    reviewed = False if path.proven else None
    return JobReview(
        job=name,
        reviewed=reviewed,
        summary=path.summary,
        fix=path.fix,
        controls=path.controls,
        at=path.at,
        needs=path.needs,
    )
