"""Find the repositories whose pipelines deploy each merge or Git tag to production. These are their releases."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.analysis.production.declared import on_production
from auditor.evidence.compressed import candidates
from auditor.evidence.context import DeployedMerges
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job, Pipeline, Start

_WEBSITES = frozenset({"cloudflare-pages", "gh-pages", "github-pages", "netlify"})
"""Hosts of documentation and other sites without a database."""
_VERBS = ("deploy", "migrate")


def find_deployed_merges(
    pipelines: Mapping[str, Pipeline], jobs: Mapping[str, Job], scope: Scope
) -> dict[str, list[DeployedMerges]]:
    """Return the pushes that deploy the application to production, for each repository. If a Git tag does, only tags count."""
    by_repository: dict[str, list[str]] = {}
    for identity in pipelines:
        by_repository.setdefault(identity.partition("#")[0], []).append(identity)
    merges: dict[str, list[DeployedMerges]] = {}
    by_tag: dict[str, list[DeployedMerges]] = {}
    for _, job in candidates(jobs, "verb", *_VERBS):
        deployments = [
            touch
            for touch in job.touches or ()
            if touch.verb in _VERBS and touch.tool not in _WEBSITES and on_production(touch, scope)
        ]
        if not deployments or job.pipeline not in pipelines:
            continue
        repository = job.pipeline.partition("#")[0]
        starts = _list_starts(pipelines[job.pipeline], by_repository[repository], pipelines)
        for start in starts:
            if start.cause == "tag":
                by_tag.setdefault(repository, []).append(DeployedMerges([], [], start.tags or []))
        if job.product == "gocdnext" and job.gates != []:  # an approval selects the commits that are deployed
            continue
        # With a filter for paths, the job must show that it deploys more than a part such as the documentation.
        is_application = any(touch.images or touch.verb == "migrate" for touch in deployments)
        for start in starts:
            if start.cause == "push" and (is_application or not start.paths):
                merges.setdefault(repository, []).append(DeployedMerges(start.branches or ["*"], job.excluded_branches))
    return merges | {name: found if all(push.tags for push in found) else [] for name, found in by_tag.items()}


def _list_starts(pipeline: Pipeline, neighbors: list[str], pipelines: Mapping[str, Pipeline]) -> list[Start]:
    """Return the triggers of a pipeline, and of the pipelines whose end starts it. `neighbors`: the IDs of the
    pipelines of its repository."""
    sources = {start.source for start in pipeline.starts or () if start.cause == "upstream"}
    others = [pipelines[identity] for identity in neighbors] if sources else []
    earlier = [other for other in others if {other.name, other.title} & sources]
    return [start for other in (pipeline, *earlier) for start in other.starts or ()]
