"""Checks that need all pipeline files of a repository: duplicate names, and materials and checks that never match."""

from collections.abc import Iterator

from auditor.collectors.gocdnext.pipeline import Pipeline, PipelineFile, Plugin
from auditor.readers.text.located import Diagnostic
from auditor.words import clip


def check_across_files(files: list[PipelineFile], *, complete: bool = True) -> None:
    """Add the diagnostics of these checks to the files.

    `complete`: False if a file could not be read. Then, or if a file contains no pipeline, a missing pipeline is not
    reported.
    """
    complete = complete and all(file.pipeline is not None for file in files)
    file_by_name: dict[str, PipelineFile] = {}
    for file in files:
        pipeline = file.pipeline
        if pipeline is None:
            continue
        other = file_by_name.setdefault(pipeline.name, file)
        if other is not file:
            message = (
                f'{other.path} also defines the pipeline "{pipeline.name}", so gocdnext rejects all files in the folder'
            )
            file.refused.append(Diagnostic("name-twice", message, pipeline.at))
            if other.pipeline is not None:
                other.refused.append(
                    Diagnostic("name-twice", message.replace(other.path, file.path), other.pipeline.at)
                )
    pipelines = {name: file.pipeline for name, file in file_by_name.items() if file.pipeline is not None}
    for file in files:
        if file.pipeline is not None:
            file.ignored += _find_unmatched_checks(file.pipeline, pipelines) if file.version != "documented" else []
            if complete:
                file.ignored += _find_unknown_upstreams(file.pipeline, pipelines)
            else:
                is_missing = _referenced_pipelines(file.pipeline) - pipelines.keys()
                file.incomplete_fields |= {"refused", "ignored"} if is_missing else {"refused"}


def _list_tag_checks(pipeline: Pipeline) -> Iterator[tuple[str, Plugin]]:
    """Yield the name and the plugin of each job that checks the run of another pipeline by its tag."""
    for job in pipeline.jobs.values():
        if job.plugin is not None and job.plugin.name == "check-pipeline-run" and "tag" in job.plugin.inputs:
            yield job.name, job.plugin


def _referenced_pipelines(pipeline: Pipeline) -> set[str]:
    """Return the names of the pipelines whose runs a pipeline checks, or whose success starts it."""
    checked = {plugin.value("pipeline") for _, plugin in _list_tag_checks(pipeline)}
    starts = (start for start in pipeline.find_starts("upstream") if start.declared_in == "material")
    return checked | {start.upstream.partition("/")[0] for start in starts}


def _find_unmatched_checks(pipeline: Pipeline, pipelines: dict[str, Pipeline]) -> Iterator[Diagnostic]:
    """Find uses of `check-pipeline-run` with `tag` that never match, because the checked pipeline is not started by
    tags."""
    for job, plugin in _list_tag_checks(pipeline):
        checked = pipelines.get(plugin.value("pipeline"))
        if checked is not None and checked.starts_known and not any(checked.find_starts("tag")):
            problem = f'job "{job}": `tag` cannot match any run of "{checked.name}", because that pipeline does not run for tags'
            yield Diagnostic("tag-never-matches", problem, plugin.inputs["tag"].at)


def _find_unknown_upstreams(pipeline: Pipeline, pipelines: dict[str, Pipeline]) -> Iterator[Diagnostic]:
    for start in pipeline.find_starts("upstream"):
        name, _, stage = start.upstream.partition("/")
        if start.declared_in != "material":
            continue
        if name not in pipelines:
            problem = f'there is no pipeline "{clip(name)}"'
        elif stage not in {declared.text for declared in pipelines[name].stages}:
            problem = f'pipeline "{clip(name)}" has no stage "{clip(stage)}"'
        else:
            continue
        yield Diagnostic("upstream-unknown", f"{problem}, so it never starts this one", start.at)
