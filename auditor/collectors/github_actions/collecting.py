"""Collect the facts of the workflows in each configured folder."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import islice
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.decision import decide
from auditor.analysis.production.mentions import UNDECLARED
from auditor.analysis.questions.identities import build_file_topic
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.images.repository_images import find_pushed_images
from auditor.analysis.tools.declared import DeclaredTools, list_assumptions
from auditor.collectors import list_missing_path_gaps
from auditor.collectors.github_actions import KINDS, PRODUCT, Config, known_actions, repository_folder
from auditor.collectors.github_actions.budget import MAX_OPERATIONS, MAX_TEST_PAIRS, Budget, TooLargeError
from auditor.collectors.github_actions.calls.declared_actions import translate_actions
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.events.events import Event, list_tag_patterns
from auditor.collectors.github_actions.events.pipelines import Pipeline, divide, has_skipped_jobs, join_pipelines
from auditor.collectors.github_actions.events.upstream_runs import follows_push
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository, create_repository
from auditor.collectors.github_actions.jobs.audit_runs import list_audit_runs
from auditor.collectors.github_actions.jobs.certain_checks import find_path_filter, list_certain_checks
from auditor.collectors.github_actions.jobs.job_facts import job_facts
from auditor.collectors.github_actions.jobs.jobs import analyze_jobs
from auditor.collectors.github_actions.jobs.targets import spell_as_declared
from auditor.collectors.github_actions.kept_analysis import Analysis, AnalyzedWorkflow, analyze_once
from auditor.collectors.github_actions.parsing.check_calls import check_other_calls
from auditor.collectors.github_actions.parsing.workflow import (
    Workflow,
    WorkflowFile,
    local_path,
    split_reference,
)
from auditor.collectors.github_actions.parsing.workflow_files import WorkflowFiles, read_workflows
from auditor.evidence import other_side
from auditor.evidence.context import CollectContext
from auditor.model import Fact, Gap
from auditor.model.evidence import Assumed
from auditor.model.facts import pipelines as facts
from auditor.model.facts.actions import AuditRun
from auditor.model.gap import gap_at
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text import globs
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable, announce
from auditor.readers.text.located import Diagnostic
from auditor.readers.text.recent_results import Memo
from auditor.words import list_cited, sentence

HINT = "Correct `sources.github_actions.path`, or remove the source."
READABLE = "Make it readable for the user who runs the audit."


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the facts of workflows and their jobs."""
    others = OtherRepositories(context)
    paths = globs.expand_path(config.path, context.root)
    if not paths:
        reason = f"There is no folder at {config.path}."
        yield from list_missing_path_gaps(KINDS, context.place_of(context.root).name, reason, config.path, HINT)
    for path in paths:
        if not globs.may_exist(path):
            name = context.place_of(repository_folder(path)).name
            source = context.mention(path, status="does not exist").source
            uri = context.uri(path)
            yield from list_missing_path_gaps(KINDS, name, f"{uri} does not exist.", uri, HINT, source)
            continue
        if len(paths) == 1:
            analysis = analyze_once(config, context, partial(_analyze_only_folder, path, config, context))
        else:
            analysis = _analyze_folder(read_workflows(path, context), config, others, context, {}, None)
        others = analysis.repository.others
        yield from _add_skipped_deployments(analysis, context)
        for job in analysis.jobs:
            touches, environment = job.actions.touches, job.environment or ""
            touches[:] = [spell_as_declared(touch, environment, context.scope) for touch in touches]
        yield from decide([job.signs for job in analysis.jobs], context.scope)
        pushed = find_pushed_images((name, [job.actions for job in jobs]) for name, _, jobs in analysis.pipelines)
        for identity, pipeline, jobs in analysis.pipelines:
            yield from job_facts(jobs, pipeline, identity, analysis.repository, pushed)
        yield from list_assumptions(use for job in analysis.jobs for use in job.actions.declared_uses)
    yield from others.assumed


def _add_skipped_deployments(analysis: Analysis, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts and gaps of files and pipelines, with the deployments that never run. These depend on the scope, so
    they are not part of the analysis."""
    workflows = {each.pipelines[0][0]: each for each in analysis.workflows.values() if each.whole is not None}
    if not workflows or context.scope is UNDECLARED:
        yield from analysis.items
        return
    from auditor.collectors.github_actions.jobs.skipped_jobs import list_skipped_deployments

    for item in analysis.items:
        if isinstance(item, tuple) and isinstance(file := item[1], facts.PipelineFile) and file.pipeline in workflows:
            skipped = list_skipped_deployments(workflows[file.pipeline], analysis.repository, context)
            yield item[0], replace(file, skipped_deployments=skipped or UNSET)
        else:
            yield item


def _analyze_only_folder(path: Path, config: Config, context: CollectContext) -> Analysis:
    """Read and analyze the only folder of a source. Both sides of a change share the unchanged workflows."""
    files = read_workflows(path, context)

    def analyze(unchanged: Mapping[str, AnalyzedWorkflow], scripts: Memo | None) -> Analysis:
        return _analyze_folder(files, config, OtherRepositories(context), context, unchanged, scripts)

    if (run := other_side.current.get()) is None:
        return analyze({}, None)
    from auditor.collectors.github_actions.unchanged_workflows import analyze_side

    return analyze_side(run, files, context, analyze)


def _analyze_folder(
    files: WorkflowFiles,
    config: Config,
    others: OtherRepositories,
    context: CollectContext,
    unchanged: Mapping[str, AnalyzedWorkflow],
    scripts: Memo | None,
) -> Analysis:
    """Analyze one folder with workflows. `unchanged`: earlier results by path. `scripts`: a cache to use and keep."""
    analysis = Analysis(_repository(files, config, others, context))
    workspace = analysis.repository.workspace
    workspace.memo = scripts or workspace.memo
    analysis.items += _analyze_files(files, analysis, context, unchanged)
    if scripts is None:
        workspace.memo.clear()
    return analysis


def _analyze_files(
    files: WorkflowFiles, analysis: Analysis, context: CollectContext, unchanged: Mapping[str, AnalyzedWorkflow]
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of the files and pipelines, and add the pipelines to the analysis."""
    repository = analysis.repository
    for path, reason in files.unreadable:
        source = context.mention(path, status=reason).source
        text = sentence(f"{context.uri(path)} could not be read: {reason}")
        yield from _file_gaps(context.fact_id(path), text, "file.unreadable", source, READABLE)
    for path, reason in files.oversized.items():
        yield from _limit_gaps(path, context.mention(path, status=reason).source, reason, context)
    workflows = {file.workflow.path: file.workflow for _, file in files.parsed if file.workflow is not None}
    by_name: dict[str, list[Workflow]] = {}
    for each in workflows.values():
        by_name.setdefault(each.name, []).append(each)
    hosted_name = _hosted_name(files)
    called = {
        local_path(job.uses.text) or _find_own_path(job.uses.text, hosted_name, repository.others)
        for workflow in workflows.values()
        for job in workflow.jobs.values()
        if job.uses is not None
    }
    if files.unreadable or files.oversized:  # one of these files may call the others
        called |= workflows.keys()
    for document, file in sorted(files.parsed, key=lambda parsed: _runs_after_another(parsed[1])):
        workflow = file.workflow
        file_name = document.uri.rsplit("/", 1)[-1]
        file_id = context.fact_id(files.root / files.folder / file_name)
        if workflow is not None:  # its jobs are still evaluated, because the other repository can change
            file.refused = check_other_calls(workflow, partial(_find_exact_workflow, repository.others))
        events = {trigger.event for trigger in workflow.triggers} if workflow is not None else set()
        if workflow is None or (events == {"workflow_call"} and workflow.path in called):
            yield from _file_facts(file, file_id, "", document)
            continue
        result, has_callers = unchanged.get(workflow.path), workflow.path in called
        try:
            if result is None or result.has_callers != has_callers or _runs_after_another(file):
                result = _analyze_workflow(
                    workflow, file_name, files, workflows, by_name, analysis, has_callers=has_callers
                )
        except TooLargeError as error:
            analysis.operations += MAX_OPERATIONS
            repository.analyzed.pop(workflow.path, None)
            repository.finished.pop(workflow.path, None)
            yield from _limit_gaps(files.root / workflow.path, document.at().source, str(error), context)
            continue
        analysis.add(workflow.path, result)
        first = result.pipelines[0][0] if result.pipelines else ""
        audits, checks = list_audit_runs(workflow, result.pipelines), list_certain_checks(result.pipelines)
        yield from _file_facts(file, file_id, first, document, audits, checks, find_path_filter(result.pipelines))
        for identity, pipeline, jobs in result.pipelines:
            fact = _pipeline_fact(pipeline, jobs, workflow, repository.name)
            yield identity, fact
            if not fact.notifications:
                yield from _notification_gaps(identity, jobs)


def _analyze_workflow(
    workflow: Workflow,
    file_name: str,
    files: WorkflowFiles,
    by_path: Mapping[str, Workflow],
    by_name: dict[str, list[Workflow]],
    analysis: Analysis,
    *,
    has_callers: bool,
) -> AnalyzedWorkflow:
    """Divide a workflow into pipelines, and analyze their jobs. Raises TooLargeError."""
    announce(files.root / files.folder / file_name)
    repository, budget, calls = analysis.repository, Budget(is_limited=True), set[str]()
    sources = repository.workspace.context.sources
    known = len(sources)

    def find_workflow(reference: str) -> Workflow | None:
        calls.add(reference)
        return _find_workflow(by_path, repository.others, reference)

    divided = divide(
        workflow,
        by_name,
        find_workflow,
        _hosted_name(files),
        files.repository.default_branch,
        host=files.repository.remote.partition("/")[0],
        has_callers=has_callers,
        files=repository.create_files(),
        budget=budget,
    )
    whole = None
    if has_skipped_jobs(workflow, divided, has_callers=has_callers):
        whole = join_pipelines(workflow, divided, by_name, find_workflow)
    pipelines = {_pipeline_id(repository.name, file_name, pipeline): pipeline for pipeline in divided}
    results = [(name, pipeline, analyze_jobs(pipeline, name, repository)) for name, pipeline in pipelines.items()]
    if sum(_count_test_pairs(pipeline, jobs) for _, pipeline, jobs in results) > MAX_TEST_PAIRS:
        raise TooLargeError(f"it has more than {MAX_TEST_PAIRS:,} pairs of a deployment and a test, wait or migration")
    budget.is_limited = False  # building the facts cannot be stopped
    analysis.operations += budget.operations
    added = set(islice(reversed(sources), len(sources) - known))
    path = workflow.path
    analyzed, finished = repository.analyzed.get(path), repository.finished.get(path)
    return AnalyzedWorkflow(results, has_callers, calls, added, analyzed, finished, whole)


def _count_test_pairs(pipeline: Pipeline, jobs: list[AnalyzedJob]) -> int:
    """Return the pairs of a deployment and a migration, or a test or wait in the same or a later job. A matrix counts as
    one job."""
    deployments, tests, migrations = Counter[str](), Counter[str](), Counter[str]()
    for job in jobs:
        touches = job.actions.touches
        waits = [touch for touch in touches if touch.waits in {"application", "deployment", "rollout"}]
        deployments[job.node.id] = len({touch.at for touch in touches if touch.verb == "deploy"})
        tests[job.node.id] = len({touch.at for touch in waits} | {probe.at for probe in job.actions.probes})
        migrations[job.node.id] = len({touch.at for touch in touches if touch.verb == "migrate"})
    deploying = set(+deployments)
    return deployments.total() * migrations.total() + sum(
        count * deployments[other]
        for name, count in (+tests).items()
        for other in (name, *deploying & pipeline.graph.preceding_jobs(name))
    )


def _find_own_path(reference: str, hosted_name: str, others: OtherRepositories) -> str:
    """Return the path of a workflow that its own repository calls by its full name, "" for other references."""
    if (parts := split_reference(reference)) is None:
        return ""
    return parts[1] if parts[0].repository.lower() == hosted_name.lower() and others.is_checked_out(parts[0]) else ""


def _find_workflow(own: Mapping[str, Workflow], others: OtherRepositories, reference: str) -> Workflow | None:
    """Return a workflow by its path in the repository or by its reference. The file of a known workflow is not read,
    unless the audit contains it. Raises Unreadable."""
    parts = split_reference(reference)
    if parts is None:
        return own.get(reference)
    if known_actions.has_handler(reference.partition("@")[0].lower()) and not others.is_checked_out(parts[0]):
        return None
    return others.workflow(*parts)


def _find_exact_workflow(others: OtherRepositories, reference: str) -> Workflow | None:
    """Return a workflow of another repository, None if it cannot be read or if its version is only assumed."""
    parts = split_reference(reference)
    try:
        workflow = _find_workflow({}, others, reference)
    except Unreadable:
        return None
    return workflow if parts is not None and not others.is_assumed(parts[0]) else None


def _repository(files: WorkflowFiles, config: Config, others: OtherRepositories, context: CollectContext) -> Repository:
    """Return what all workflows of the repository share."""
    roots = tuple(dict.fromkeys((files.root, files.repository.root, files.repository.codeowners_root)))
    workspace = Workspace(roots, context)
    if config.actions:
        workspace.tools = DeclaredTools([*context.tools, translate_actions(config.actions)])
    return create_repository(files.repository.name, workspace, others, files.locked_actions)


def _hosted_name(files: WorkflowFiles) -> str:
    """Return OWNER/NAME on GitHub, "" if the remote is unknown."""
    return "/".join(files.repository.remote.split("/")[1:3]) if files.repository.remote else ""


def _runs_after_another(file: WorkflowFile) -> bool:
    """Return whether a workflow can download the artifacts of another one, which must then be evaluated first."""
    return file.workflow is not None and file.workflow.trigger("workflow_run") is not None


def _pipeline_id(repository: str, file_name: str, pipeline: Pipeline) -> str:
    """Return the ID of a pipeline: the name of its file, with its events if others run different steps."""
    return join_id(repository, f"{file_name} ({pipeline.label})") if pipeline.label else join_id(repository, file_name)


def _limit_gaps(path: Path, source: str, reason: str, context: CollectContext) -> Iterator[Gap]:
    """Return the gaps for a workflow that exceeds a limit."""
    text = f"{context.uri(path)} was not evaluated, because {reason}."
    hint = "Divide the workflow into separately triggered workflows."
    return _file_gaps(context.fact_id(path), text, "pipeline.too-large", source, hint)


def _file_gaps(identity: str, reason: str, code: str, source: str, hint: str) -> Iterator[Gap]:
    """Yield the gaps for a workflow file whose jobs are unknown."""
    gap = Gap("deployment", identity, reason, code, source=source, hint=hint, topic=build_file_topic(identity))
    yield from (replace(gap, kind=kind) for kind in KINDS)
    yield replace(gap, origin="history")  # its jobs may have `deployment: false`


def _file_facts(
    file: WorkflowFile,
    identity: str,
    pipeline: str,
    document: Document,
    audits: Sequence[AuditRun] = (),
    checks: Sequence[str] = (),
    path_filter: At | None = None,
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the fact of a workflow file, with its gaps. `pipeline`: the ID of its first pipeline, "" if it has none."""
    refused: list[Remark] | None = _remarks(file.refused)
    if file.unclear and not refused:
        refused = None
        unclear = file.unclear[0]
        reason = sentence(f"It is unknown whether GitHub accepts this setting: {unclear.message}")
        values = list_cited(unclear.message)
        hint = "Check the run history of the workflow on GitHub."
        yield gap_at(
            unclear.at, "pipeline_file.refused", identity, reason, "pipeline.unknown-syntax", values=values, hint=hint
        )
    fact = facts.PipelineFile(
        at=document.at(),
        version="github.com",
        path_filter=path_filter or UNSET,
        product=PRODUCT,
        pipeline=pipeline,
        generated_from=file.generated_from,
        refused=refused,
        ignored=_remarks(file.ignored),
        refused_if_read_only=_remarks(file.refused_if_read_only) or UNSET,
        audits=list(audits) or UNSET,
        certain_checks=list(checks) or UNSET,
    )
    yield identity, fact


def _remarks(diagnostics: list[Diagnostic]) -> list[Remark]:
    return [Remark(message=diagnostic.message, at=diagnostic.at) for diagnostic in diagnostics]


def _notification_gaps(identity: str, jobs: list[AnalyzedJob]) -> Iterator[Gap]:
    for code in [code for job in jobs for code in job.reader.notifications.possible][:1]:
        reason = f"`{code.command}` was not read, and may send a notification after a failure."
        hint = "Send the message with `curl` in the workflow, or check the code and add a waiver."
        kind, values = "pipeline.notifications", (code.command,)
        yield gap_at(code.at, kind, identity, reason, "pipeline.unread-notification", values=values, hint=hint)


def _pipeline_fact(pipeline: Pipeline, jobs: list[AnalyzedJob], workflow: Workflow, repository: str) -> facts.Pipeline:
    notifications = [notification for job in jobs for notification in job.reader.notifications]
    starts: list[facts.Start] = []
    for start in (start for event in pipeline.events for start in _starts(event, workflow)):
        if start not in starts:
            starts.append(start)
    return facts.Pipeline(
        at=workflow.at,
        product=PRODUCT,
        name=workflow.path.rsplit("/", 1)[-1],
        title=workflow.name,
        file=f"{repository}/{workflow.path}",
        starts=starts,
        stages=[],
        notifications=notifications or (None if any(job.reader.notifications.possible for job in jobs) else []),
    )


def _starts(event: Event, workflow: Workflow) -> Iterator[facts.Start]:
    """Yield how an event starts the pipeline. A workflow that runs after one for pull requests is also started by them."""
    trigger = event.trigger
    start = facts.Start(
        cause=event.cause,
        event=event.name,
        branches=list(trigger.branches) if event.cause in {"push", "pull_request"} else [],
        paths=list(trigger.paths),
        tags=list_tag_patterns(event, workflow),
        source=", ".join(trigger.workflows),
        follows_push=follows_push(event, workflow) or UNSET,
        types=list(trigger.types or ["*"]) if event.name == "repository_dispatch" else [],
        at=trigger.at,
    )
    if event.cause == "pull_request" and list(trigger.types) == ["closed"]:
        start = replace(start, types=["closed"])
    if event.cause == "pull_request" and trigger.branches_ignore:
        start = replace(start, ignored_branches=list(trigger.branches_ignore))
    if event.cause == "upstream" and (trigger.branches or trigger.branches_ignore):
        ignored = [f"!{name}" for name in trigger.branches_ignore]
        start = replace(start, source_branches=[*(trigger.branches or ["**"]), *ignored])
    yield start
    if event.follows_request:
        yield facts.Start(cause="pull_request", event=event.name, source=start.source, at=trigger.at)
