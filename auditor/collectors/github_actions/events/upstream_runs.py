"""Determine which results of another workflow let a job run, for workflows that start after it (`workflow_run`)."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event, list_events
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import Workflow
from auditor.model.facts.actions import RunCheck
from auditor.model.record import Remark
from auditor.readers.github_expressions import ANY_STATUS

_RESULTS = ("success", "failure", "cancelled")
_OTHER_EVENT = re.compile(r"workflow_run\.event\b(?! *== *'push'| *!= *'pull_request')")
_HEAD_BRANCH = re.compile(r"head_branch(?: *== *'(\w+)')?")
_OTHER_COMMIT = "The run uses the newest commit of the default branch, which may not be the one that was tested."


def follows_push(event: Event, workflow: Workflow) -> bool:
    """Return whether a push to a branch starts the other workflow, and no filter or condition may select other runs."""
    causes = {each.cause for other in event.earlier for each in list_events(other, {})}
    conditions = " ".join(job.condition.text for job in workflow.jobs.values() if job.condition is not None)
    names = [*event.trigger.branches, *_HEAD_BRANCH.findall(conditions)]
    may_select_tags = "tag" in causes and bool(names) and {"main", "master"}.isdisjoint(names)
    return "push" in causes and not (event.follows_request or may_select_tags or _OTHER_EVENT.search(conditions))


def list_run_checks(node: JobNode, graph: JobGraph) -> Iterator[RunCheck]:
    """Yield a check for each workflow whose failure prevents the job."""
    events = [event for event in graph.run.events if event.name == "workflow_run"]
    if not events:
        return
    allowed = {
        name: [result for result in _RESULTS if _runs_after(name, result, node, graph)]
        for name in events[0].upstream_names
    }
    at = node.job.condition.at if node.job.condition is not None else node.job.at
    is_tested = bool(graph.select_jobs(_uses_tested_commit))
    earlier = events[0].earlier
    for workflow in earlier:
        statuses = allowed[workflow.name]
        if not statuses or "failure" in statuses:
            continue
        others = [f"workflow `{name}`" for name, results in allowed.items() if results and name != workflow.name]
        others += [f"`{other.path}`" for other in earlier if other.name == workflow.name and other is not workflow]
        others += [f"event `{event.name}`" for event in graph.run.events if event.name != "workflow_run"]
        doubts = [] if is_tested else [_OTHER_COMMIT]
        doubts += [f"The job also runs after {others[0]}, even if `{workflow.name}` failed."] if others else []
        yield RunCheck(
            pipeline=workflow.path.rsplit("/", 1)[-1],
            project="",
            by="revision",
            statuses=statuses,
            fails=True,
            doubts=[Remark(message=doubt, at=at) for doubt in doubts],
            at=at,
        )


def _runs_after(name: str, result: str, node: JobNode, graph: JobGraph) -> bool:
    """Return whether the conditions of a job, and of the jobs that call it, allow a result of another workflow."""
    events = tuple(
        replace(event, conclusion=result, upstream_names={name: event.upstream_names[name]})
        for event in graph.run.events
        if event.name == "workflow_run"
    )
    other = JobGraph(graph.nodes, graph.run.select(*events))
    return all(other.evaluate(each, ANY_STATUS).can_be(True) for each in node.chain)


def _uses_tested_commit(node: JobNode) -> bool:
    """Return whether a step uses the commit or the artifacts of the other run."""
    texts = [value.text for value in (*node.job.env.values(), *node.job.inputs.values())]
    texts += [text for step in node.job.steps for text in step.texts]
    return any("workflow_run.head_" in text or "workflow_run.id" in text for text in texts)
