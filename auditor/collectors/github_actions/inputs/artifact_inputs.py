"""Determine which jobs and runs can produce the artifacts that a job downloads."""

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.steps.files.path_patterns import matches
from auditor.analysis.steps.inputs.downloads import find_searched_runs
from auditor.analysis.steps.inputs.fetched import RunArtifact
from auditor.analysis.steps.inputs.images import Run
from auditor.analysis.steps.inputs.sources import RUN_COMMIT, describe_job_result
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.model.facts.inputs import Input
from auditor.model.ids import repository_of

_THIS_RUN = re.compile(r"|\$\{\{ ?github\.run_id ?\}\}|\$\{GITHUB_RUN_ID\}")
_UPSTREAM_RUN = re.compile(r"\$\{\{ ?github\.event\.workflow_run\.id ?\}\}")
_HEAD_BRANCH = re.compile(r"(?<![!(])github\.event\.workflow_run\.head_branch\s*==\s*'([^']+)'")
_RUN_BRANCH = re.compile(r"\$\{\{ ?github\.ref_name ?\}\}|\$\{?GITHUB_REF_NAME\}?")
_EVENT_FILTER = re.compile(r"""(?:\s(?:--event|-e)[ =]|\.event\s*==\s*)['"]?(?:push|schedule|workflow_dispatch)\b""")
"""Without it, a search for a branch also finds the pull requests of forks whose branch has this name."""
_UNKNOWN_RUN = explain_input("run")
_FORK_RUN = explain_input("fork-run")
type Jobs = Mapping[str, list["AnalyzedJob"]]


def list_artifact_inputs(job: AnalyzedJob, run: Run, by_node: Jobs, graph: JobGraph, by_path: Jobs) -> Iterator[Input]:
    """Yield the origins of the artifacts of a job. `by_node`: the jobs of its run; `by_path`: those of all workflows."""
    for download in dict.fromkeys(job.actions.fetched.artifacts):
        identifier = run.expand(download.run)
        if _THIS_RUN.fullmatch(identifier):
            names = [name for name in by_node if name != job.node.id and job.node.id not in graph.preceding_jobs(name)]
            producers = [other for name in names for other in by_node[name]]
        elif _UPSTREAM_RUN.fullmatch(identifier):
            events = list(_list_upstream_events(job, graph))
            paths = list(dict.fromkeys(workflow.path for event in events for workflow in event.earlier))
            refs = [ref for event in events for ref in _list_upstream_refs(event, job, graph)]
            yield from _describe_runs(download, ", ".join(path.rpartition("/")[2] for path in paths), refs, fixed=True)
            causes = {name for event in events for name in event.upstream}
            producers = [other for path in paths for other in by_path.get(path, ()) if _runs_for(other, causes)]
        else:
            is_own = download.repository.lower() in {"", graph.run.repository.lower(), repository_of(job.id).lower()}
            yield from _describe_search(find_searched_runs(download, identifier), identifier, run, is_own=is_own)
            jobs = [other for path in by_path if is_own for other in by_path[path] if other is not job]
            producers = [other for other in jobs if _runs_for(other, {"push", "schedule", "workflow_dispatch"})]
        yield from (describe_job_result(other.id, download.at) for other in _select_uploaders(download, producers))


def _describe_search(download: RunArtifact, identifier: str, run: Run, *, is_own: bool) -> Iterator[Input]:
    """Yield the runs that a job selects itself. Those of its own commit or branch have the same writers as the job."""
    branch, is_chosen = download.branch, run.find_choice(identifier) is not None
    is_command = identifier.startswith("$(gh run list ")
    has_forks = is_command and (not _EVENT_FILTER.search(identifier) or "pull_request" in identifier)
    if RUN_COMMIT.fullmatch(branch) or (is_own and _RUN_BRANCH.fullmatch(branch) and not has_forks):
        return
    is_named = bool(branch) and "$" not in branch
    is_any = is_chosen or (run.find_choice(branch) is not None if branch else identifier == "*" or is_command)
    for each in _describe_runs(download, download.workflow, [f"branch {branch}" if is_named else "*"], fixed=is_chosen):
        if is_named or is_any:
            yield each
        if not is_any and (has_forks or not is_named):
            yield replace(each, origin="unknown", ref="", source=_FORK_RUN if has_forks else _UNKNOWN_RUN)


def _describe_runs(download: RunArtifact, workflow: str, refs: Iterable[str], *, fixed: bool) -> Iterator[Input]:
    name = remove_marks(download.pattern)
    template = Input(type="file", name=name, origin="run", repository=download.repository, fixed=fixed, at=download.at)
    return (replace(template, ref=ref, source=workflow) for ref in dict.fromkeys(refs))


def _runs_for(job: AnalyzedJob, events: set[str]) -> bool:
    return any(event.name in events for event in job.lookup.run.events)


def _select_uploaders(download: RunArtifact, jobs: list[AnalyzedJob]) -> list[AnalyzedJob]:
    """Return the jobs that upload matching artifacts. Without one, return those whose artifacts are unknown."""
    files = [(job, variant.files) for job in jobs for variant in job.variants]
    known = [job for job, stored in files if any(matches(download.pattern, item.name) for item in stored.artifacts)]
    return known or [job for job, stored in files if stored.has_unknown_artifacts or job.node.is_call]


def _list_upstream_events(job: AnalyzedJob, graph: JobGraph) -> Iterator[Event]:
    """Yield an event for each trigger of the other workflow after which the job can run."""
    for event in (event for event in graph.run.events if event.name == "workflow_run"):
        for single in [replace(event, upstream=(name,)) for name in event.upstream] or [event]:
            if job.node.id in graph.running_jobs(graph.run.select(single)):
                yield single


def _list_upstream_refs(event: Event, job: AnalyzedJob, graph: JobGraph) -> list[str]:
    """Return the refs of the runs that start a job. The triggers of the other workflow do not limit them, because each
    branch can change its file."""
    if event.follows_request:
        return ["*"]
    nodes = [node for name, node in graph.nodes.items() if node is job.node or graph.stops(name, job.node.id)]
    nodes += [job.node.caller] if job.node.caller is not None else []
    conditions = [node.job.condition.text for node in nodes if node.job.condition is not None]
    names = [name for text in conditions if "||" not in text for name in _HEAD_BRANCH.findall(text)][:1]
    names = names or [name for name in event.trigger.branches if not name.startswith("!")]
    return [f"branch {name}" for name in names] or ["*"]
