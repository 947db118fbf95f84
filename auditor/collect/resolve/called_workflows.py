"""Find the reusable workflows that need no results of their own, and the calls that GitHub rejects."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.declared import find_job_declaration, matches_any, on_production
from auditor.evidence.compressed import candidates, with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.hosting import Branch
from auditor.model.facts.pipelines import Job, Pipeline, PipelineFile
from auditor.model.ids import local_name, prefixes, remove_label, repository_of, repository_of_branch
from auditor.model.record import group_by


class ReusablePipelines(NamedTuple):
    """The IDs of the pipelines that need no results of their own."""

    called: set[str]
    """Those that were evaluated with their callers."""
    uncalled: set[str]
    """The others in the same repositories. They run with the code and secrets of a caller outside of the scope."""

    def list_assumptions(self) -> Iterator[Assumed]:
        """Yield an assumption for each repository with workflows that nothing calls."""
        for repository, names in group_by(sorted(self.uncalled), repository_of).items():
            yield Assumed(
                what=f"reusable workflows of {repository} that nothing calls",
                value=", ".join(local_name(name) for name in names),
                line="to evaluate them, add the repositories that call them to `sources`",
                code="workflows.uncalled",
                subject=repository,
                values=tuple(map(local_name, names)),
                line_type="edit",
            )


def find_called_pipelines(
    pipelines: Mapping[str, Pipeline], jobs: Mapping[str, Job], scope: Scope
) -> ReusablePipelines:
    """Return the pipelines that only calls start, and that need no results of their own.

    Only the caller determines their inputs, environments and secrets, so their own results would be unknown or wrong.
    A pipeline keeps them if it has a job that may change production, and no caller in the scope runs this job.
    A workflow without any caller keeps them if it names its production target, or if no workflow of its repository
    has a caller.
    """
    files = {
        identity: _last_parts(pipeline.file.lower())
        for identity, pipeline in candidates(pipelines, "cause", "call")
        if pipeline.starts and all(start.cause == "call" for start in pipeline.starts)
    }
    if not files:
        return ReusablePipelines(set(), set())
    selected = scope.production.repositories
    called: dict[str, set[str]] = {}  # file -> the keys of its jobs that callers run
    deploying: dict[str, list[Job]] = {}
    with_target: set[str] = set()
    for identity, job in jobs.items():
        is_selected = not selected or matches_any(selected, repository_of(identity))
        if job.isolated and job.product == "GitHub Actions" and is_selected:
            called.setdefault(job.isolated.partition("@")[0].lower(), set()).add(_job_key(job))
        if job.pipeline in files and _may_change_production(job, scope):
            deploying.setdefault(job.pipeline, []).append(job)
        if job.pipeline in files and _has_production_target(identity, job, scope):
            with_target.add(job.pipeline)
    evaluated = {
        identity
        for identity, file in files.items()
        if file in called and all(_is_run_by_caller(job, file, called) for job in deploying.get(identity, ()))
    }
    shared_folders = {file.rpartition("/")[0] for file in called}
    uncalled = {
        identity for identity, file in files.items() if file not in called and file.rpartition("/")[0] in shared_folders
    }
    return ReusablePipelines(evaluated, uncalled - with_target)


def _last_parts(file: str) -> str:
    """Return `OWNER/NAME/.github/workflows/FILE` for the ID of a file, which can start with more folders."""
    return "/".join(file.split("/")[-5:])


def _job_key(job: Job) -> str:
    """Return the key of a job in its own file: `apply` for `deploy/apply (production)`."""
    return remove_label(job.name).rpartition("/")[2]


def _may_change_production(job: Job, scope: Scope) -> bool:
    return job.touches is None or any(
        touch.verb != "observe" and (touch.namespace is None or on_production(touch, scope)) for touch in job.touches
    )


def _has_production_target(identity: str, job: Job, scope: Scope) -> bool:
    """Return whether a job changes production for any caller: `auditor.yaml` lists it, or the scope has its target."""
    changes = (replace(touch, production=UNSET) for touch in job.touches or () if touch.verb != "observe")
    return find_job_declaration(identity, scope) == "production" or any(on_production(each, scope) for each in changes)


def _is_run_by_caller(job: Job, file: str, called: Mapping[str, set[str]]) -> bool:
    """Return whether a caller runs a job of the workflow `file`, or of a workflow that `file` calls."""
    if job.isolated or "/" not in job.name:
        return _job_key(job) in called.get(job.isolated.partition("@")[0].lower() or file, ())
    folder = file.rpartition("/")[0]  # the fact does not name the other workflow of this repository
    return any(_job_key(job) in keys for name, keys in called.items() if name != file and name.startswith(f"{folder}/"))


def reject_calls(
    files: Mapping[str, PipelineFile], branches: Mapping[str, Branch]
) -> Iterator[tuple[str, PipelineFile]]:
    """Yield the files with a call that needs more than the default permissions of their repository."""
    callers = [(identity, file) for identity, file in with_entries(files, "refused_if_read_only") if file.refused == []]
    read_only = {repository_of_branch(name) for name in branches if callers and branches[name].read_only_token is True}
    for identity, file in callers:
        if file.refused_if_read_only and not read_only.isdisjoint(prefixes(identity)):
            yield identity, replace(file, refused=file.refused_if_read_only)
