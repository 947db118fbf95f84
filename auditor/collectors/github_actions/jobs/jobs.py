"""Analyze the jobs of a GitHub Actions pipeline in the order in which they run.

A *pipeline* is a workflow with some of its events. `analyze_jobs` takes its graph of jobs, and returns an `AnalyzedJob`
with the effects of each job, such as its deployments and images. For each job, it does this:

1. Collect the outputs and artifacts of the jobs before it, so that an image can be traced from build to deployment.
2. Divide the job by its targets. A job `deploy` whose matrix selects the environments `staging` and `production` becomes
   the two jobs `deploy (staging)` and `deploy (production)`.
3. Evaluate the steps of each part (`job_analysis`).
4. Keep the outputs and artifacts of the job for later jobs.

`job_facts` then turns the result into facts.

A *node* is a job in the graph, and a *call* is a node that uses a reusable workflow. A *variant* is a job with one
combination of its matrix and inputs, and `EnvironmentLegs` contains the variants with the same target. A *stage* is a target
that the matrix or a branch names, also without an `environment` of GitHub. A *touch* is an action on an external system.
"""

from collections.abc import Callable, Mapping
from typing import Any

from msgspec import Struct

from auditor.analysis.scope.declared import find_job_declaration
from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.inputs.guards import Visit, list_visits
from auditor.collectors.github_actions.inputs.value_inputs import (
    keep_call_outputs,
)
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.jobs.job_analysis import analyze_job, complete_changes
from auditor.collectors.github_actions.jobs.job_outputs import (
    call_outputs,
    combine_variants,
    upstream_artifacts,
)
from auditor.collectors.github_actions.jobs.legs import (
    EnvironmentLegs,
    divide_by_environment,
    divide_by_stage,
)
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.values.lookup import Lookup


def analyze_jobs(pipeline: Pipeline, identity: str, repository: Repository) -> list[AnalyzedJob]:
    """Return the jobs of a pipeline with their effects. `identity`: the ID of the pipeline. Raises TooLargeError."""
    graph = pipeline.graph
    analysis = _PipelineAnalysis(pipeline, identity, repository, list_visits(graph))
    jobs: list[AnalyzedJob] = []
    for name in _sort_jobs(graph):
        jobs += analysis.analyze_node(name)

    # Workflows that this one starts with `workflow_run` can download its artifacts.
    path = next((node.workflow.path for node in graph.nodes.values() if node.caller is None), "")
    repository.analyzed.setdefault(path, []).extend(jobs)
    if any(event.cause != "pull_request" for event in pipeline.events):
        repository.finished.setdefault(path, []).extend(analysis.outputs.values())
    return jobs


def _sort_jobs(graph: JobGraph) -> list[str]:
    """Return the IDs of the nodes, each after those that it needs. A call comes after the jobs that it calls."""
    # A job has more preceding jobs than each job that precedes it.
    by_dependencies = sorted(graph.nodes, key=lambda name: len(graph.preceding_jobs(name)))
    order = [name for name in by_dependencies if not graph.nodes[name].called]
    calls = [name for name, node in graph.nodes.items() if node.called]
    awaited = set[str]().union(*map(graph.preceding_jobs, graph.nodes))
    for call in sorted(calls, key=lambda name: name.count("/"), reverse=True):  # the innermost calls first
        position = _find_first_waiting(call, order, graph) if call in awaited else len(order)
        order.insert(position, call)
    return order


def _find_first_waiting(call: str, order: list[str], graph: JobGraph) -> int:
    """Return the position of the first job outside of a call that waits for it, or the end of the list."""
    for position, name in enumerate(order):
        if call in graph.preceding_jobs(name) and not name.startswith(call + "/"):
            return position
    return len(order)


class _PipelineAnalysis(Struct):
    """The state that the analysis of a pipeline carries from one job to the next."""

    pipeline: Pipeline
    identity: str
    repository: Repository
    visits: list[Visit]
    """The kinds of runs in which a person without write access takes part."""
    outputs: dict[str, Actions] = {}
    """Full ID of each analyzed job -> the outputs and artifacts that it passes on."""
    _output_items: dict[str, tuple[str, Actions]] = {}
    """The items of `outputs`, by the ID of the node."""
    _traced: dict[str, Any] = {}
    """The value of `Lookup.traced`, which all jobs share."""
    _push_counts: dict[str, int] = {}
    """ID of a node -> the number of its commands that push an image. A matrix counts as one job."""
    _has_commit_cases: bool = False
    """Whether a job has an output that contains the commit only for certain values of another output."""

    def analyze_node(self, name: str) -> list[AnalyzedJob]:
        """Return the parts of a job, and keep its outputs. The jobs before it must have been analyzed."""
        graph, repository = self.pipeline.graph, self.repository
        node, job_id = graph.nodes[name], f"{self.identity}/{name}"
        lookup = Lookup(run=graph.run, node=node, env=(node.job.env, node.inherited_env), traced=self._traced)
        if node.is_call and not node.problem:  # its workflow was read, so the called jobs have all effects
            keep_call_outputs(lookup, graph.nodes)
            outputs = call_outputs(node, graph.nodes, self.identity, self.outputs, repository.workspace)
            self._keep_outputs(name, job_id, outputs)
            return []

        groups = divide_by_environment(lookup)
        if node.job.environment is None and not find_job_declaration(job_id, repository.scope):
            groups = divide_by_stage(groups[0].lookups)
        parts = self._analyze_groups(groups, lookup, self._list_earlier_outputs(name))
        self._count_image_pairs(name, parts[-1].actions)

        outputs = combine_variants(node, job_id, [(part.actions, part.variants) for part in parts])
        self._has_commit_cases |= bool(outputs.commit_cases)
        self._keep_outputs(name, job_id, outputs)
        return parts

    def _list_earlier_outputs(self, name: str) -> dict[str, Actions]:
        """Return the outputs and artifacts that a job can read: those of preceding jobs and of the upstream run."""
        graph = self.pipeline.graph
        # Built-in functions do this, because a loop in Python would run for each pair of jobs.
        items = map(self._output_items.get, sorted(graph.preceding_jobs(name)))
        earlier = dict(filter(None, items))
        earlier |= upstream_artifacts(self.pipeline.events, self.repository.finished)
        if self._has_commit_cases:
            from auditor.collectors.github_actions.values.paired_outputs import select_commits

            select_commits(graph.nodes[name], self.identity, earlier)
        return earlier

    def _analyze_groups(
        self, groups: list[EnvironmentLegs], lookup: Lookup, earlier: Mapping[str, Actions]
    ) -> list[AnalyzedJob]:
        """Return a job for each environment or stage. The conditions of its steps can divide a single group further."""
        has_several_environments = len(groups) > 1 and lookup.node.job.environment is not None

        def analyze(legs: EnvironmentLegs) -> AnalyzedJob:
            job = analyze_job(legs, lookup, self.pipeline, self.identity, self.repository, earlier, self.visits)
            if legs.stage or has_several_environments:
                target = legs.stage or legs.environment or "no environment"
                job.id = job.signs.identity = f"{job.id} ({target})"
            complete_changes(job, self.repository)
            return job

        jobs = list(map(analyze, groups))
        if len(jobs) == 1 and _may_depend_on_branch(jobs[0]):
            return _divide_by_branch(jobs[0], groups[0], analyze, self.repository)
        return jobs

    def _count_image_pairs(self, name: str, actions: Actions) -> None:
        """Charge the budget of the workflow for each pair of a deployment and a push before it. Raises TooLargeError."""
        if actions.publishes:
            self._push_counts[name] = len({publish.at for publish in actions.publishes})
        if not self._push_counts:
            return
        deployments = {touch.at for touch in actions.touches if touch.verb == "deploy"}
        if deployments:
            graph = self.pipeline.graph
            pushes = sum(self._push_counts.get(other, 0) for other in (name, *graph.preceding_jobs(name)))
            graph.run.budget.add_image_pairs(len(deployments) * pushes)

    def _keep_outputs(self, name: str, job_id: str, outputs: Actions) -> None:
        self.outputs[job_id] = outputs
        self._output_items[name] = job_id, outputs


def _may_depend_on_branch(job: AnalyzedJob) -> bool:
    """Return whether a job changes an external system, and has steps with a condition."""
    has_changes = any(touch.verb != "observe" for touch in job.actions.touches)
    return has_changes and any(step.condition for step in job.node.job.steps)


def _divide_by_branch(
    job: AnalyzedJob, legs: EnvironmentLegs, analyze: Callable[[EnvironmentLegs], AnalyzedJob], repository: Repository
) -> list[AnalyzedJob]:
    """Return a part for production and one for each other stage, if some steps run only for the branch of that stage.

    Return only the whole job if the division shows no relevant difference.
    """
    from auditor.collectors.github_actions.jobs.branch_stages import (
        differ_only_in_logins,
        divide_by_branch,
        lacks_check,
        remove_from_entry,
        separate_stages,
    )

    parts = list(map(analyze, divide_by_branch(job, legs, repository.scope)))
    if not parts or differ_only_in_logins(*parts):
        return [job]
    production, *other_stages = parts
    if find_job_declaration(production.id, repository.scope):  # auditor.yaml lists the job
        other_stages = remove_from_entry(production, other_stages, repository.scope)
    separate_stages(production, *other_stages)
    if other_stages or lacks_check(production, job):
        return parts
    return [job]
