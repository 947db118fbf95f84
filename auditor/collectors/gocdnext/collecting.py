"""Collect the facts of the pipelines in each configured folder."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from pathlib import Path

from msgspec import UNSET, UnsetType
from msgspec.structs import asdict, replace

from auditor.analysis.production.decision import decide
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.questions.identities import build_file_topic, build_id
from auditor.analysis.steps.commands.interpreting import values_reader
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.tools.declared import list_assumptions
from auditor.collectors import list_missing_path_gaps
from auditor.collectors.gocdnext import FILE_KINDS, Config, Version, files
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.files import PipelineFiles
from auditor.collectors.gocdnext.gates import gate_facts
from auditor.collectors.gocdnext.jobs import analyze_jobs, job_facts
from auditor.collectors.gocdnext.pipeline import Pipeline, PipelineFile, Start, text_of
from auditor.collectors.gocdnext.pipeline_files import MAX_FILES
from auditor.collectors.gocdnext.plugins import parse_identity
from auditor.evidence.context import CollectContext
from auditor.model import At, Fact, Gap
from auditor.model.evidence import Assumed
from auditor.model.facts import pipelines as facts
from auditor.model.facts.actions import AuditRun
from auditor.model.gap import gap_at
from auditor.model.ids import join_id
from auditor.model.question import Topic
from auditor.model.record import Remark, RemarkCause
from auditor.readers.text import globs
from auditor.readers.text.cron import count_longest_pause
from auditor.readers.text.document import Document
from auditor.readers.text.located import Diagnostic, sort_and_limit
from auditor.words import list_cited, sentence

REJECT_FOLDER = frozenset({"name-twice", "over-limit"})
"""Problems of a file because of which gocdnext rejects all files in the folder."""

_CAUSES: dict[str, RemarkCause] = {"not-text": "syntax", "not-yaml": "syntax", "trigger-variable": "fixed_variable"}
"""Code of a diagnostic -> `cause` of its remark."""


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the facts of pipelines, jobs, approval gates and label overrides."""
    paths = globs.expand_path(config.path, context.root)
    hint = "Correct `sources.gocdnext.path`, or remove the source."
    if not paths:
        reason = f"There is no file or folder at {config.path}."
        yield from list_missing_path_gaps(FILE_KINDS, context.place_of(context.root).name, reason, config.path, hint)
    for path in paths:
        if not globs.may_exist(path):
            name = context.place_of(files.repository_folder(path)).name
            source = context.mention(path, status="does not exist").source
            uri = context.uri(path)
            yield from list_missing_path_gaps(FILE_KINDS, name, f"{uri} does not exist.", uri, hint, source)
            continue
        yield from _collect_folder(files.read_pipeline_files(path, config.version, context), config.version, context)


def _collect_folder(
    pipeline_files: PipelineFiles, version: Version, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the facts of one configured folder or file."""
    yield from _ignored_file_facts(pipeline_files, version, context)
    if pipeline_files.too_many is not None:
        yield from _oversized_folder_facts(pipeline_files.too_many, version, context)
        return
    problems = (problem for _, file in pipeline_files.parsed for problem in file.refused)
    folder_problem = next((problem.message for problem in problems if problem.code in REJECT_FOLDER), "")
    repository = pipeline_files.repository
    names = [(file.path, file.pipeline.name) for _, file in pipeline_files.parsed if file.pipeline is not None]
    name_counts = Counter(name for _, name in names)
    identities = {
        path: join_id(repository.name, name) + (f" ({path.rsplit('/', 1)[-1]})" if name_counts[name] > 1 else "")
        for path, name in names
    }
    by_name = {name: identities[path] for path, name in names}
    pipelines = {file.pipeline.name: file.pipeline for _, file in pipeline_files.parsed if file.pipeline is not None}
    trusted = _trusted_projects(pipeline_files, context)
    roots = tuple(dict.fromkeys((pipeline_files.root, repository.root, repository.codeowners_root)))
    workspace, find_script = Workspace(roots, context), Workspace(roots, context).script
    roots_of_values = tuple(dict.fromkeys((pipeline_files.root, repository.root)))
    analyzed: list[tuple[PipelineContext, dict[str, JobSigns]]] = []
    for document, file in pipeline_files.parsed:
        locate, file_id = partial(files.locate_in, document), context.fact_id(pipeline_files.root / file.path)
        file_facts = partial(_file_facts, file, file_id, identities.get(file.path, ""), document, folder_problem)
        if file.pipeline is None:
            yield from file_facts([])
            continue
        pipeline_context = PipelineContext(
            file.pipeline,
            identities[file.path],
            version,
            by_name,
            locate,
            files.line_finder(document),
            find_script,
            trusted,
            file_id,
            context.scope,
            workspace,
            others=pipelines,
        )
        pipeline_context.read_values = values_reader(Workspace(roots_of_values, context))
        analyzed.append((pipeline_context, analyze_jobs(pipeline_context)))
        yield from file_facts(list(list_audit_runs(file.pipeline, analyzed[-1][1])))
    workspace.memo.clear()  # its results refer to the workspace, so only the garbage collector would free them
    yield from decide([job for _, jobs in analyzed for job in jobs.values()], context.scope)
    contexts = (job.context for _, jobs in analyzed for job in jobs.values())
    yield from list_assumptions(use for each in contexts for use in each.actions.declared_uses)
    # A list is faster, because the processor then runs the same code for all facts in a row.
    yield from [item for pipeline_context, jobs in analyzed for item in _pipeline_facts(pipeline_context, jobs)]


def _ignored_file_facts(
    pipeline_files: PipelineFiles, version: Version, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield gaps for unreadable files, and facts for files that gocdnext does not load."""
    for path, reason in pipeline_files.unreadable:
        source = context.mention(path, status=reason).source
        message = sentence(f"{context.uri(path)} could not be read: {reason}")
        hint = "Make it readable for the user who runs the audit."
        for kind in FILE_KINDS:
            yield Gap(kind, context.fact_id(path), message, "file.unreadable", source=source, hint=hint)
    for path, diagnostic in pipeline_files.ignored:
        at = context.mention(path, status="not read by gocdnext")
        remark = Remark(message=diagnostic.message, at=at)
        yield (
            context.fact_id(path),
            facts.PipelineFile(at=at, version=version, pipeline="", refused=[remark], ignored=[]),
        )


def _file_facts(
    file: PipelineFile, identity: str, pipeline: str, document: Document, folder_problem: str, audits: list[AuditRun]
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the fact of a pipeline file, with its gaps. `folder_problem`: why gocdnext rejects all files in the folder,
    or ""."""

    def remarks(diagnostics: list[Diagnostic], field: str) -> list[Remark] | None:
        remarks_of_field = [
            Remark(message=entry.message, cause=_CAUSES.get(entry.code, UNSET), at=files.locate_in(document, entry.at))
            for entry in diagnostics
        ]
        return None if not remarks_of_field and field in file.incomplete_fields else remarks_of_field

    refused, ignored = remarks(file.refused + file.refused_on_apply, "refused"), remarks(file.ignored, "ignored")
    if not refused and (folder_problem or file.unclear):
        refused = None
        if folder_problem:
            gap = _rejected_folder_gap(folder_problem, identity, document)
        else:
            gap = _unclear_file_gap(file, identity, document)
        yield gap
        if pipeline:
            yield replace(gap, kind="pipeline", path=pipeline, unapplied=True)
    for kind, value in (("pipeline_file.refused", refused), ("pipeline_file.ignored", ignored)):
        if value is None and not ((folder_problem or file.unclear) and kind == "pipeline_file.refused"):
            reason = (
                "Another file in the folder could not be read. It may define this pipeline or one that it refers to."
            )
            yield Gap(kind, identity, reason, "pipeline.incomplete-folder", source=document.source)
    yield (
        identity,
        facts.PipelineFile(
            at=document.at(),
            version=file.version,
            pipeline=pipeline,
            refused=refused,
            ignored=ignored,
            audits=audits or UNSET,
        ),
    )
    if refused:
        yield from _rejected_file_gaps(refused, identity, pipeline)


def _rejected_folder_gap(problem: str, identity: str, document: Document) -> Gap:
    """Return the gap of a file without problems in a folder that gocdnext rejects."""
    reason = f"gocdnext loads no pipeline of this folder: {problem}."
    hint = "Correct the folder first (pipelines.honoured_keys)."
    values, source = list_cited(problem), document.source
    return Gap("pipeline_file.refused", identity, reason, "pipeline.rejected-folder", values, source=source, hint=hint)


def _unclear_file_gap(file: PipelineFile, identity: str, document: Document) -> Gap:
    """Return the gap of a file with unknown syntax. gocdnext may reject it, or it may change what the jobs do."""
    at = files.locate_in(document, file.unclear[0].at)
    messages = [each.message for each in sort_and_limit(file.unclear)]
    reason = sentence(f"It is unknown whether gocdnext supports this: {'; '.join(messages)}")
    hint = f"Correct the file, unless a version of gocdnext after {file.version} has added this syntax."
    topic = Topic(id=build_id(identity, "unknown-syntax"), known="\n".join(list_cited(reason)))
    return gap_at(at, "pipeline_file.refused", identity, reason, "pipeline.unknown-syntax", hint=hint, topic=topic)


def _oversized_folder_facts(
    folder: Path, version: Version, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield a single fact for a folder with too many files, and a gap for everything that they may define."""
    problem = f"there are more than {MAX_FILES} pipeline files, so gocdnext rejects all files in the folder"
    at = context.mention(folder, status="rejected by gocdnext")
    identity = context.fact_id(folder)
    remark = Remark(message=problem, at=at)
    yield identity, facts.PipelineFile(at=at, version=version, pipeline="", refused=[remark], ignored=[])
    yield from _rejected_file_gaps([remark], identity, "")


def _rejected_file_gaps(refused: list[Remark], identity: str, pipeline: str) -> Iterator[Gap]:
    """Yield the gaps of a file that gocdnext rejects. An earlier version of the file remains active: facts of this
    version are marked as not applied, and if nothing could be read, all facts that the file may contain are missing."""
    at = refused[0].at
    hint = f"Correct {f'line {at.line}' if at.line else 'the file'} first (pipelines.honoured_keys)."
    reason = f"gocdnext rejects {identity}, so an earlier version may still be active."
    topic = build_file_topic(identity)
    gap = gap_at(at, "", pipeline or identity, reason, "pipeline.rejected-file", hint=hint, topic=topic)
    for kind in ("pipeline",) if pipeline else (kind for kind in FILE_KINDS if kind != "pipeline_file"):
        yield replace(gap, kind=kind, unapplied=bool(pipeline))


def _pipeline_facts(pipeline_context: PipelineContext, jobs: dict[str, JobSigns]) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of a pipeline, its jobs and approval gates."""
    pipeline, identity, locate = pipeline_context.pipeline, pipeline_context.identity, pipeline_context.locate
    at = locate(pipeline.at)
    if pipeline.notifications is None:
        reason = "The file contains no `notifications`, so those of the project on the gocdnext server apply."
        hint = "Add `notifications` to the file: a list, or `[]` for none."
        yield gap_at(at, "pipeline.notifications", identity, reason, "pipeline.server-notifications", hint=hint)
    # Manual starts are always possible, and materials start the pipeline independently of `when`.
    doubtful = [
        start
        for start in pipeline.starts
        if not pipeline.starts_known and start.declared_in != "material" and start.cause != "manual"
    ]
    if doubtful:
        reason = "The URL of this repository is unknown, so it is unclear which events start the pipeline."
        hint = "Add the remote `origin` to the checkout."
        yield gap_at(at, "pipeline.starts.cause", identity, reason, "repository.unknown-url", hint=hint)
    yield (
        identity,
        facts.Pipeline(
            at=at,
            name=pipeline.name,
            file=pipeline_context.file_id,
            starts=[build_start(start, locate, known=start not in doubtful) for start in pipeline.starts],
            stages=list(dict.fromkeys(stage.text for stage in pipeline.stages)),
            notifications=None if pipeline.notifications is None else _build_notifications(pipeline, locate),
        ),
    )
    yield from job_facts(pipeline_context, jobs)
    for job in pipeline.jobs.values():
        if job.approval is not None:
            yield from gate_facts(job, job.approval, pipeline_context)


def build_start(start: Start, locate: Callable[[At], At], *, known: bool = True) -> facts.Start:
    """Return the fact of a start. `known`: whether its cause is certain."""
    return facts.Start(
        cause=start.cause if known else None,
        branches=list(start.branches or ()),
        paths=list(start.paths),
        source=start.upstream.partition("/")[0],
        at=locate(start.at),
    )


def _build_notifications(pipeline: Pipeline, locate: Callable[[At], At]) -> list[facts.Notification]:
    return [
        facts.Notification(
            on=text_of(notification.on).strip(),
            plugin=parse_identity(notification.uses.text).name if notification.uses is not None else "",
            at=locate(notification.at),
        )
        for notification in pipeline.notifications or ()
    ]


def _trusted_projects(pipeline_files: PipelineFiles, context: CollectContext) -> frozenset[str]:
    """Return the project names that `check-pipeline-run` uses in these files and that match the repository's name,
    owner or folder."""
    likely_names = {
        part.lower()
        for part in (*pipeline_files.repository.name.split("/"), context.scope.organization, pipeline_files.root.name)
    }
    used_names = set()
    for _, file in pipeline_files.parsed:
        for job in file.pipeline.jobs.values() if file.pipeline is not None else ():
            plugin = job.plugin
            if plugin is not None and plugin.name == "check-pipeline-run":
                used_names.add(plugin.value("project").strip().lower())
    return frozenset(used_names & likely_names)


def list_audit_runs(pipeline: Pipeline, jobs: Mapping[str, JobSigns]) -> Iterator[AuditRun]:
    """Yield a run for each event and each command that runs `auditor`."""
    for job in jobs.values():
        for step in job.context.actions.audits:
            for cause in dict.fromkeys(start.cause for start in pipeline.starts):
                is_filtered = all(start.paths for start in pipeline.starts if start.cause == cause)
                why = step.why or ("the filter `paths` can skip the pipeline" if is_filtered else "")
                fields = asdict(replace(step, blocks=not why, why=why))
                pause = _count_pause(pipeline) if cause == "schedule" else UNSET
                yield AuditRun(**fields, job=job.identity, name=pipeline.name, event=cause, every_days=pause)


def _count_pause(pipeline: Pipeline) -> int | UnsetType:
    """Return the days between scheduled runs. gocdnext also accepts forms such as `@daily`, which are not read."""
    crons = [material.value("expression") for material in pipeline.materials if material.kind == "cron"]
    return count_longest_pause(crons) if crons and all(len(each.split()) == 5 for each in crons) else UNSET
