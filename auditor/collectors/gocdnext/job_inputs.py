"""List the inputs that the definition of a job shows: its plugin or image, other jobs, and caches."""

from collections.abc import Iterator, Mapping

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.inputs.images import Run, list_image_inputs
from auditor.analysis.steps.inputs.sources import describe_job_result, describe_registry
from auditor.analysis.steps.inputs.stored_results import list_skipped_builds, resolve_objects
from auditor.collectors.gocdnext import NEWEST
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Job, Pipeline
from auditor.model.facts.inputs import Input


def list_job_inputs(job: Job, jobs: Mapping[str, JobContext], pipeline: PipelineContext) -> Iterator[Input]:
    """Yield the inputs of the commands, and those that do not depend on their order. `jobs`: this job and the earlier ones, by ID."""
    identity, locate = pipeline.job_id(job.name), pipeline.locate
    context, run = jobs[identity], Run(identity, jobs)
    yield from resolve_objects(context.actions.inputs, run)
    yield from list_skipped_builds(run)
    if job.plugin is not None:
        yield describe_registry("action", job.plugin.reference.text.strip(), locate(job.plugin.reference.at))
    elif job.image is not None and job.image.text and not job.is_gate:
        context.actions.fetched.containers.append((context.fill(job.image.text), locate(job.image.at)))
    variables = (pipeline.pipeline.variables | job.variables).values()
    for text in (*job.script, *job.inputs.values(), *(job.settings or {}).values(), *variables):
        for item in context.references(text.text) if "needs" in text.text else ():
            if item.form == "output" and item.resolved:
                yield describe_job_result(item.job, locate(text.at))
    for needed, artifacts in zip(job.needs_artifacts, context.artifacts, strict=True):
        at, upstream = locate(needed.at), needed.from_pipeline
        if upstream is not None:
            name = ", ".join(artifacts.paths) or upstream.text
            for ref in dict.fromkeys(_list_refs(upstream.text, pipeline.others, set())):
                yield Input(type="file", name=name, origin="run", ref=ref, source=upstream.text, fixed=True, at=at)
        if artifacts.job:
            yield describe_job_result(artifacts.job, at)
    if job.cache:
        yield from _list_caches(job, pipeline)
    yield from list_image_inputs(run, [other.actions for other in jobs.values()][:-1], pipeline.scope)
    for download in context.actions.fetched.artifacts:
        repository, ref = download.repository, f"branch {download.branch}" if download.branch else "*"
        yield Input(type="file", name=download.pattern, origin="run", repository=repository, ref=ref, at=download.at)


def _list_refs(name: str, pipelines: Mapping[str, Pipeline], seen: set[str]) -> Iterator[str]:
    """Yield the refs for which a pipeline runs, as in `Input`. Adds the visited pipelines to `seen`."""
    seen.add(name)
    yield ""  # a maintainer can start each pipeline for the default branch
    for start in pipelines[name].starts if name in pipelines else ():
        if start.cause in {"push", "poll"}:
            yield from (f"branch {branch}" for branch in start.branches or ())
        elif start.cause in {"pull_request", "tag"}:
            yield "tag *" if start.cause == "tag" else "*"
        elif start.cause == "upstream" and (upstream := start.upstream.partition("/")[0]) not in seen:
            yield from _list_refs(upstream, pipelines, seen)


def _list_caches(job: Job, pipeline: PipelineContext) -> Iterator[Input]:
    """Yield the caches of a job. The pipelines of a project share a key, so each of them is also an input.

    Since 0.120, a run reads only the caches of its own ref and of the default branch. A run that another pipeline starts
    can still write the shared cache.
    """
    # upstream: klinux/gocdnext docs/src/content/docs/concepts/cache.md, up to 0.93
    at = pipeline.locate(job.at)
    for key in _list_keys(job):
        yield Input(type="cache", name=key, origin="cache", at=at)
        for name, other in pipeline.others.items():
            if pipeline.version == NEWEST and not any(other.find_starts("upstream")):
                continue
            if any(key in _list_keys(writer) for writer in other.jobs.values() if writer.cache):
                refs = dict.fromkeys(_list_refs(name, pipeline.others, set()))
                yield from (
                    Input(type="cache", name=key, origin="run", ref=ref, source=name, at=at) for ref in refs if ref
                )


def _list_keys(job: Job) -> list[str]:
    return [key.text for entry in job.cache if (key := entry.get("key")) is not None]
