"""Find whom a stricter branch rule would block: jobs that push to the branch, and teams with too few writers."""

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.evidence.compressed import candidates
from auditor.model.facts.hosting import Branch
from auditor.model.facts.machines import AccountUse
from auditor.model.facts.pipelines import Job
from auditor.model.ids import branch_id, id_prefix, join_id, repository_of, repository_of_branch

MAX_JOBS = 3
MAX_APPROVALS = 10
"""The most approvals that GitHub can require. More writers are always enough."""


def resolve_branch_users(facts: Mapping[str, Any]) -> list[tuple[str, Branch]]:
    """Return the production branches with the jobs that may push to them, and with their number of writers."""
    pushing: dict[str, set[str]] = {}
    for job_id, job in candidates(facts["job"], "action", "push"):
        for branch, _ in list_pushes(job_id, job, facts):
            pushing.setdefault(branch, set()).add(job_id)
    resolved = []
    for identity, branch in facts["branch"].items():
        repository = repository_of_branch(identity)
        jobs = sorted(job.removeprefix(id_prefix(repository)) for job in pushing.get(identity, ()))[:MAX_JOBS]
        access = facts["repository_access"].get(join_id(repository, "access"))
        is_few = access is not None and access.complete and len(access.writers) <= MAX_APPROVALS
        changed = replace(branch, pushing_jobs=jobs or UNSET, writers=len(access.writers) if is_few else UNSET)
        if branch.production and changed != branch:
            resolved.append((identity, changed))
    return resolved


def list_pushes(identity: str, job: Job, facts: Mapping[str, Any]) -> Iterator[tuple[str, AccountUse]]:
    """Yield the ID of each branch to which a job may push, with the credential."""
    pipeline = facts["pipeline"].get(job.pipeline)
    starts = (pipeline.starts if pipeline is not None else None) or []
    for use in job.accounts or ():
        repository = use.repository or repository_of(identity)
        hosted = facts["hosted_repository"].get(repository)
        if use.action != "push" or hosted is None:
            continue
        own = [
            name
            for start in starts
            if start.cause not in {"tag", "pull_request"}
            for name in (start.cause == "push" and start.branches) or [hosted.default_branch]
        ]
        names = [use.branch] if use.branch else [hosted.default_branch] if use.repository else own
        yield from ((branch_id(repository, hosted.default_branch if "*" in name else name), use) for name in names)
