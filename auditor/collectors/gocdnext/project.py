"""Checks that need all pipeline files of a repository: duplicate names, and materials and checks that never match."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.collectors.gocdnext.pipeline import Pipeline, PipelineFile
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
            other_pipeline = other.pipeline
            if other_pipeline is not None:
                other.refused.append(
                    Diagnostic("name-twice", message.replace(other.path, file.path), other_pipeline.at)
                )
    pipelines = {name: file.pipeline for name, file in file_by_name.items() if file.pipeline is not None}
    for file in files:
        if file.pipeline is not None:
            file.ignored += _find_unmatched_checks(file, pipelines)
            file.ignored += _find_unknown_upstreams(file.pipeline, pipelines) if complete else []
            if not complete:
                file.incomplete_fields |= {
                    "refused",
                    *(["ignored"] if _referenced_pipelines(file) - pipelines.keys() else []),
                }


def _referenced_pipelines(file: PipelineFile) -> set[str]:
    """Return the names of the pipelines whose runs the file checks, or whose success starts it."""
    if file.pipeline is None:
        return set()
    plugins = [job.plugin for job in file.pipeline.jobs.values()]
    checked = {
        plugin.value("pipeline")
        for plugin in plugins
        if plugin is not None and plugin.name == "check-pipeline-run" and "tag" in plugin.inputs
    }
    return checked | {
        start.upstream.partition("/")[0]
        for start in file.pipeline.find_starts("upstream")
        if start.declared_in == "material"
    }


def _find_unmatched_checks(file: PipelineFile, pipelines: dict[str, Pipeline]) -> Iterator[Diagnostic]:
    """Find uses of `check-pipeline-run` with `tag` that never match, because the checked pipeline is not started by
    tags."""
    if file.version == "documented" or file.pipeline is None:
        return
    for job in file.pipeline.jobs.values():
        plugin = job.plugin
        if plugin is None or plugin.name != "check-pipeline-run" or "tag" not in plugin.inputs:
            continue
        checked = pipelines.get(plugin.value("pipeline"))
        if checked is not None and checked.starts_known and not any(checked.find_starts("tag")):
            problem = f'job "{job.name}": `tag` cannot match any run of "{checked.name}", because that pipeline does not run for tags'
            yield Diagnostic("tag-never-matches", problem, plugin.inputs["tag"].at)


def _find_unknown_upstreams(pipeline: Pipeline, pipelines: dict[str, Pipeline]) -> Iterator[Diagnostic]:
    for start in pipeline.find_starts("upstream"):
        name, _, stage = start.upstream.partition("/")
        if start.declared_in != "material":
            continue
        if name not in pipelines:
            yield Diagnostic(
                "upstream-unknown",
                f'there is no pipeline "{clip(name)}", so it never starts this one',
                start.at,
            )
        elif stage not in {declared.text for declared in pipelines[name].stages}:
            yield Diagnostic(
                "upstream-unknown",
                f'pipeline "{clip(name)}" has no stage "{clip(stage)}", so it never starts this one',
                start.at,
            )
