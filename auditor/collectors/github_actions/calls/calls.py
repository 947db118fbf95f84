"""Describe the calls of workflows in other repositories."""

from collections.abc import Iterator
from typing import Any

from auditor.analysis.steps.job_fields import ACTIONS
from auditor.collectors.github_actions import PRODUCT, known_actions
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.jobs.images import referenced_code
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import local_path
from auditor.model.facts.pipelines import Job

UNUSED_FIELDS: dict[str, Any] = {"cluster": "", "docker": False, "notification": False, "plugin": "", "stage": ""}
"""The fields of a job for which GitHub Actions has no setting."""


def find_other_workflow(node: JobNode, repository: str) -> str:
    """Return the reference to the workflow that defines a job, "" if this workflow is in `repository` or was not read."""
    origin, uses = node.workflow.origin, node.job.uses
    if uses is not None and known_actions.has_handler(uses.text.partition("@")[0].lower()):
        return uses.text
    if origin is None or origin.repository.lower() == repository.lower():
        return ""
    return f"{origin.repository}/{node.workflow.path}@{origin.ref}"


def call_facts(graph: JobGraph, pipeline: str) -> Iterator[tuple[str, Job]]:
    """Yield a job for each call by a branch, tag or commit whose workflow was read. It contains only the reference,
    which can be mutable. All effects belong to the called jobs."""
    for node in graph.nodes.values():
        if node.called and node.job.uses is not None and not local_path(node.job.uses.text):
            no_effects: dict[str, Any] = {name: [] for name in ACTIONS}
            yield (
                f"{pipeline}/{node.id}",
                Job(
                    at=node.job.at,
                    product=PRODUCT,
                    pipeline=pipeline,
                    name=node.id,
                    images=[referenced_code(node.job.uses, "workflow")],
                    runs_request_code=False,
                    environment="",
                    isolated="",
                    needs=[],
                    after=[],
                    gates=[],
                    secrets=[],
                    **UNUSED_FIELDS,
                    **no_effects,
                ),
            )
