"""Find the credentials with which jobs change production, and all jobs of the same repository that receive them.

A *credential* is a secret or a cloud role. For example, the job `deploy` changes production with the secret
`KUBECONFIG`, and the job `test` receives it too. Both jobs then get an entry in `production_credentials`, with `deploy`
in `used_by`. The controls decide whether that is acceptable.

Each repository is resolved in three steps:

1. `uses` lists each *use*: a credential together with a job that changes production with it, or may do so.
2. `receivers` finds the credentials with these names that a job receives. `values` decides whether the job gets the same
   value as production, because each environment of GitHub can have its own secrets.
3. If that is unknown, the entry has `same=None`, and `questions` builds a *gap*: a record of what is unknown, and of how
   the user can settle it.
"""

from collections.abc import Iterator, Mapping
from functools import cache
from itertools import groupby

from msgspec.structs import replace

from auditor.collect.resolve.production_credentials.questions import build_value_gap, join_job_questions
from auditor.collect.resolve.production_credentials.receivers import CredentialFinder
from auditor.collect.resolve.production_credentials.uses import index_uses
from auditor.collect.resolve.production_credentials.values import Repository
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job, Pipeline
from auditor.model.facts.settings import StoredNames
from auditor.model.gap import Gap
from auditor.model.ids import repository_of
from auditor.model.record import group_by

__all__ = ["join_job_questions", "resolve_production_credentials"]


def resolve_production_credentials(
    jobs: Mapping[str, Job], pipelines: Mapping[str, Pipeline], scope: Scope, stored: Mapping[str, StoredNames]
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield each job that receives a production credential with its ID, and a gap if it may only have the same name.

    The IDs of `jobs` must be sorted. `stored`: the names of the secrets and variables that were read from GitHub.
    """
    jobs_with_credentials = with_entries(jobs, "secrets", "cloud_logins", "chained_roles", single="all_secrets")
    for _, repository_jobs in groupby(jobs_with_credentials, key=lambda item: repository_of(item[0])):
        # Each CI system has its own secrets.
        for product_jobs in group_by(repository_jobs, lambda item: item[1].product).values():
            yield from _resolve_repository(Repository(dict(product_jobs), scope, stored), pipelines)


def _resolve_repository(repository: Repository, pipelines: Mapping[str, Pipeline]) -> Iterator[tuple[str, Job] | Gap]:
    """Yield the changed jobs and the gaps of one repository in one CI system."""
    uses = index_uses(repository.jobs, repository.scope)
    if not uses.by_credential:
        return
    finder = CredentialFinder(repository, uses)
    find_pipeline = cache(pipelines.get)  # each lookup would decode the pipeline again
    for job_id, job in repository.jobs.items():
        credentials = finder.list_credentials(job_id, job, find_pipeline(job.pipeline))
        if credentials:
            yield job_id, replace(job, production_credentials=credentials)
        if uncertain := [credential for credential in credentials if credential.same is None]:
            yield build_value_gap(job_id, uncertain, repository.jobs, uses)
