"""Find out whether triggers and conditions can skip a job, and list the status checks that each pull request gets."""

from fnmatch import fnmatchcase

from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.model.place import At
from auditor.readers.github_expressions import known


def list_certain_checks(pipelines: list[tuple[str, Pipeline, list[AnalyzedJob]]]) -> list[str]:
    """Return the names of the status checks that a workflow reports for each pull request to the default branch."""
    names = set[str]()
    for _, pipeline, jobs in pipelines:
        for event in filter(starts_for_requests, pipeline.events):
            if not explain_filters(event, pipeline.graph.run.default_branch):
                graph = select_runs(pipeline.graph, event)
                names.update(
                    name_check(job.node) for job in jobs if _has_fixed_name(job) and not explain_skip(job, graph)
                )
    return sorted(names)


def find_path_filter(pipelines: list[tuple[str, Pipeline, list[AnalyzedJob]]]) -> At | None:
    """Return the location of a trigger for pull requests, if each of them depends on the changed files."""
    triggers = [event.trigger for _, each, _ in pipelines for event in filter(starts_for_requests, each.events)]
    is_filtered = all(each.paths_ignore or (each.paths and each.paths[-1] != "**") for each in triggers)
    return triggers[0].at if triggers and is_filtered else None


def name_check(node: JobNode) -> str:
    """Return the name of the status check of a job, such as `CI / Test`: with its callers, without its matrix."""
    jobs = [part.job for part in reversed(node.chain)]
    return " / ".join(job.id if job.name is None else job.name.text for job in jobs)


def _has_fixed_name(job: AnalyzedJob) -> bool:
    """Return whether GitHub reports exactly `name_check`. A call reports only the checks of the called jobs."""
    has_matrix = any(each.job.matrix is not None for each in job.node.chain)
    return not (has_matrix or job.node.job.uses or "${{" in name_check(job.node))


def select_runs(whole: JobGraph, event: Event) -> JobGraph:
    """Return the graph for the runs of one event."""
    if "ready_for_review" in event.trigger.types:  # a draft cannot be merged, and the job runs again afterward
        event = replace(event, values={**event.values, ("event", "pull_request", "draft"): known(False)})
    return JobGraph(whole.nodes, whole.run.select(event))


def starts_for_requests(event: Event) -> bool:
    """Return whether an event starts the workflow for open pull requests. A push to any branch does."""
    if event.name == event.cause == "push":
        return not event.trigger.branches or "**" in event.trigger.branches
    return event.cause == "pull_request" and event.name != "merge_group" and event.label != f"{event.name} closed"


def explain_filters(event: Event, default_branch: str) -> str:
    """Return why a trigger does not start the workflow for each version of each pull request, "" if it does."""
    trigger = event.trigger
    if trigger.paths or trigger.paths_ignore:
        return f"the filter `{'paths' if trigger.paths else 'paths-ignore'}` can skip the workflow"
    if event.name == "push":
        return ""
    if trigger.types and "synchronize" not in trigger.types:
        return "`types` lacks `synchronize`, so new commits do not start the workflow"
    patterns = trigger.branches or ("**", *(f"!{pattern}" for pattern in trigger.branches_ignore))
    for branch in [default_branch] if default_branch else ["main", "master"]:
        matching = [pattern for pattern in patterns if fnmatchcase(branch, pattern.removeprefix("!"))]
        if matching and not matching[-1].startswith("!"):
            return ""
    return f"the filter `{'branches' if trigger.branches else 'branches-ignore'}` excludes the default branch"


def explain_skip(job: AnalyzedJob, graph: JobGraph) -> str:
    """Return why a job can be skipped although nothing fails, "" if it cannot."""
    node = job.node
    if graph.can_be_skipped(node):
        return "`if` can skip the job, and GitHub counts a skipped job as passed"
    for name in sorted(graph.preceding_jobs(node.id)):
        if graph.can_be_skipped(graph.nodes[name]) and not graph.starts_after(name, "skipped", node.id):
            return f"it needs job `{name}`, whose `if` can skip both jobs"
    return ""
