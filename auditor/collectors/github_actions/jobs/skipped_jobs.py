"""Find the jobs that seem to deploy production or push an image, but run for no event of their workflow."""

from msgspec.structs import replace

from auditor.analysis.production.decision import decide
from auditor.analysis.scope.declared import is_production_environment, on_production
from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.budget import Budget, TooLargeError
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.jobs.analyzed import Repository, create_repository
from auditor.collectors.github_actions.jobs.jobs import analyze_jobs
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.kept_analysis import AnalyzedWorkflow
from auditor.evidence.context import CollectContext
from auditor.model.record import Remark


def list_skipped_deployments(
    workflow: AnalyzedWorkflow, repository: Repository, context: CollectContext
) -> list[Remark]:
    """Return a sentence for each of these jobs. A call that never runs stands for the jobs that it calls."""
    if workflow.whole is None:
        return []
    running = {name for _, pipeline, _ in workflow.pipelines for name in pipeline.graph.nodes}
    nodes, run = workflow.whole.graph.nodes, replace(workflow.whole.graph.run, budget=Budget(is_limited=True))
    skipped = JobGraph({name: node for name, node in nodes.items() if name not in running}, run)
    identity, first, _ = workflow.pipelines[0]
    identity = identity.removesuffix(f" ({first.label})")
    try:
        releasing = _list_releasing_jobs(skipped, identity, _separate(repository, context))
    except TooLargeError:
        environments = ((node, node.job.environment) for node in skipped.nodes.values())
        releasing = [
            node for node, each in environments if each and is_production_environment(each.name.text, context.scope)
        ]
    outermost = {[each for each in node.chain if each.id not in running][-1].id for node in releasing}
    graphs = [JobGraph(nodes, replace(run, budget=Budget()).select(event)) for event in run.events]
    return [
        Remark(message=f"Its job `{name}` never runs, because {_find_reason(node, graphs)}.", at=node.job.at)
        for name, node in nodes.items()
        if name in outermost
    ]


def _list_releasing_jobs(graph: JobGraph, identity: str, repository: Repository) -> list[JobNode]:
    """Return the jobs that would change production or push an image. For unknown commands, the environment decides.
    Raises TooLargeError."""
    jobs = analyze_jobs(Pipeline(label="", graph=graph), identity, repository)
    decide([job.signs for job in jobs], repository.scope)
    return [
        job.node
        for job in jobs
        if job.actions.publishes
        or (job.actions.unknown_effects and is_production_environment(job.environment or "", repository.scope))
        or any(build.pushes for build in job.actions.builds)
        or any(touch.verb != "observe" and on_production(touch, repository.scope) for touch in job.actions.touches)
    ]


def _separate(repository: Repository, context: CollectContext) -> Repository:
    """Return a copy that sends no requests, and adds neither sources nor assumptions to the evidence."""
    context = replace(context.separate(), file_server=None)
    workspace = Workspace(repository.workspace.roots, context, tools=repository.workspace.tools)
    return create_repository(repository.name, workspace, OtherRepositories(context), lambda _: {})


def _find_reason(node: JobNode, graphs: list[JobGraph]) -> str:
    """Return why a job never runs. `graphs`: the jobs of its workflow for each event."""
    possible = [graph for graph in graphs if graph.can_start(node)]
    for graph in possible:
        for name in sorted(graph.preceding_jobs(node.id)):
            if not graph.can_start(graph.nodes[name]) and not graph.starts_after(name, "skipped", node.id):
                return f"`{name}` is skipped"
    return "an earlier job fails or is skipped" if possible else "its condition is always false"
