"""Reuse the analysis of unchanged workflows for the newer side of a change in `auditor check`.

Workflows share the caches of scripts and actions, so only the first reader of each file is known. All workflows are
therefore analyzed again if one of these files changes, or if an edited workflow no longer reads it. The evaluation
of each script is still reused, if everything that it has read is the same.
"""

from collections.abc import Callable, Mapping

from msgspec import Struct
from msgspec.structs import astuple, replace

from auditor.collectors.github_actions.budget import CHANGING_JOB, MAX_OPERATIONS
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.kept_analysis import JOB_BYTES, Analysis, AnalyzedWorkflow
from auditor.collectors.github_actions.parsing.workflow_files import WorkflowFiles
from auditor.evidence.context import CollectContext
from auditor.evidence.ledger import SourceLedger
from auditor.evidence.other_side import CollectorRun
from auditor.readers.text import files, memo
from auditor.readers.text.recent_results import Memo

type Analyze = Callable[[Mapping[str, AnalyzedWorkflow], Memo | None], Analysis]
"""Analyzes the workflows of a folder, except the given ones. Both sides can share the cache of scripts."""
_COLLECTIONS = (list, dict, set)


class _State:
    """The fields of an object, before building the facts changes them."""

    def __init__(self, owner: Struct) -> None:
        self._owner, self._values = owner, astuple(owner)
        self._contents = [(value, value.copy()) for value in self._values if type(value) in _COLLECTIONS]

    def restore(self) -> None:
        for name, value in zip(self._owner.__struct_fields__, self._values, strict=True):
            setattr(self._owner, name, value)
        for value, content in self._contents:
            value.clear()
            (value.extend if isinstance(value, list) else value.update)(content)


class _OlderSide(Struct, frozen=True):
    folder: WorkflowFiles
    analysis: Analysis
    ledger: SourceLedger
    """The sources of the analysis, without those that were read for the facts."""
    states: list[_State]
    opened: files.Opened
    """The files that the steps read."""


def analyze_side(run: CollectorRun, folder: WorkflowFiles, context: CollectContext, analyze: Analyze) -> Analysis:
    """Return the analysis of one side. Keep that of the older side for the newer side."""
    key = ("older workflows", run.key)
    if run.touched is not None:
        older: _OlderSide | None = memo.take(key)
        if older is None or older.folder.lockfile != folder.lockfile:
            return analyze({}, None)
        scripts = older.analysis.repository.workspace.memo
        is_touched = run.touched(older.opened, ())
        newer = analyze({}, scripts) if is_touched else _analyze_changes(older, folder, context, analyze)
        scripts.clear()
        return newer if newer is not None and _is_divisible(newer, older.analysis) else analyze({}, None)
    with files.track_opened_files() as opened:
        analysis = analyze({}, Memo())
    if _is_divisible(analysis):
        states = [_State(part) for job in analysis.jobs for part in _list_parts(job)]
        ledger = replace(context.ledger, sources=dict(context.sources))
        memo.keep(key, _OlderSide(folder, analysis, ledger, states, opened), JOB_BYTES * len(analysis.jobs))
    else:
        analysis.repository.workspace.memo.clear()
    return analysis


def _list_parts(job: AnalyzedJob) -> tuple[Struct, ...]:
    """Return the objects that building the facts can change."""
    return job, job.signs, job.signs.context, job.actions, job.actions.fetched, job.reader.outsiders


def _is_divisible(analysis: Analysis, older: Analysis | None = None) -> bool:
    """Return whether each workflow has the same result without the others. Near the limit of operations, this depends on
    the scripts that other workflows have evaluated, but not on their jobs. `older`: the analysis whose workflows are
    reused, which needs no operations."""
    reused = older.workflows if older is not None else {}
    counts = [_count_changing_jobs(each) for path, each in analysis.workflows.items() if each is not reused.get(path)]
    other_jobs = sum(counts) - max(counts, default=0)
    sources = analysis.repository.workspace.context.sources.values()
    return (
        analysis.operations - CHANGING_JOB * other_jobs < MAX_OPERATIONS // 2
        and not analysis.repository.others.assumed
        and all(source.kind == "file" and source.sha256 for source in sources)
    )


def _count_changing_jobs(workflow: AnalyzedWorkflow) -> int:
    """Return the number of jobs whose steps have cost CHANGING_JOB operations."""
    return sum(
        bool(job.actions.publishes) or any(touch.verb != "observe" for touch in job.known_touches)
        for _, _, jobs in workflow.pipelines
        for job in jobs
        if not job.node.problem
    )


def _analyze_changes(
    older: _OlderSide, folder: WorkflowFiles, context: CollectContext, analyze: Analyze
) -> Analysis | None:
    """Analyze only the edited workflows and their callers. Return None if the result can differ from a full analysis."""
    before, after = _list_texts(older.folder), _list_texts(folder)
    workflows = older.analysis.workflows
    unchanged = {
        path: workflow
        for path, workflow in workflows.items()
        if all(before.get(name) == after.get(name) for name in (path, *workflow.calls))
    }
    for state in older.states:
        state.restore()
    analysis = analyze(unchanged, older.analysis.repository.workspace.memo)
    reused = [workflow.sources for path, workflow in workflows.items() if analysis.workflows.get(path) is workflow]
    missing = {identity: source for identity, source in older.ledger.sources.items() if identity not in context.sources}
    if not _is_divisible(analysis, older.analysis) or set(missing).difference(*reused):
        return None
    ledger = replace(older.ledger, sources=missing)
    context.ledger.add_again(ledger, collector=context.collector, read_at=context.as_of)
    for job in analysis.jobs:
        job.signs.context.workspace = analysis.repository.workspace
    return analysis


def _list_texts(folder: WorkflowFiles) -> dict[str, bytes]:
    """Return the text of each valid workflow by its path."""
    return {file.workflow.path: document.data for document, file in folder.parsed if file.workflow is not None}
