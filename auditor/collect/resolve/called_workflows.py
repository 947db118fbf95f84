"""Find the reusable workflows that were evaluated as part of their callers in other repositories."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.analysis.scope.declared import matches_any, on_production
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job, Pipeline


def find_called_pipelines(pipelines: Mapping[str, Pipeline], jobs: Mapping[str, Job], scope: Scope) -> set[str]:
    """Return the IDs of the pipelines that only calls start, and that need no results of their own.

    Only the caller determines their inputs, environments and secrets, so their own results would be unknown or wrong.
    A pipeline keeps them if it has a job that may change production, and no caller in the scope runs this job.
    """
    files = {
        identity: _last_parts(pipeline.file.lower())
        for identity, pipeline in candidates(pipelines, "cause", "call")
        if pipeline.starts and all(start.cause == "call" for start in pipeline.starts)
    }
    if not files:
        return set()
    selected = scope.production.repositories
    called: dict[str, set[str]] = {}  # file -> the keys of its jobs that callers run
    deploying: dict[str, list[Job]] = {}
    for identity, job in jobs.items():
        is_selected = not selected or matches_any(selected, identity.partition("#")[0])
        if job.isolated and job.product == "GitHub Actions" and is_selected:
            called.setdefault(job.isolated.partition("@")[0].lower(), set()).add(_job_key(job))
        if job.pipeline in files and _may_change_production(job, scope):
            deploying.setdefault(job.pipeline, []).append(job)
    return {
        identity
        for identity, file in files.items()
        if file in called and all(_is_run_by_caller(job, file, called) for job in deploying.get(identity, ()))
    }


def _last_parts(file: str) -> str:
    """Return `OWNER/NAME/.github/workflows/FILE` for the ID of a file, which can start with more folders."""
    return "/".join(file.split("/")[-5:])


def _job_key(job: Job) -> str:
    """Return the key of a job in its own file: `apply` for `deploy/apply (production)`."""
    return job.name.partition(" (")[0].rpartition("/")[2]


def _may_change_production(job: Job, scope: Scope) -> bool:
    return job.touches is None or any(
        touch.verb != "observe" and (touch.namespace is None or on_production(touch, scope)) for touch in job.touches
    )


def _is_run_by_caller(job: Job, file: str, called: Mapping[str, set[str]]) -> bool:
    """Return whether a caller runs a job of the workflow `file`, or of a workflow that `file` calls."""
    if job.isolated or "/" not in job.name:
        return _job_key(job) in called.get(job.isolated.partition("@")[0].lower() or file, ())
    folder = file.rpartition("/")[0]  # the fact does not name the other workflow of this repository
    return any(_job_key(job) in keys for name, keys in called.items() if name != file and name.startswith(f"{folder}/"))
