"""Connect the deliveries of all running clusters with their workloads, the files and the history in Git."""

from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.collect.clusters.histories import open_histories
from auditor.collect.plan import Plan
from auditor.collect.runner import EvidenceBuilder
from auditor.collectors import kubernetes
from auditor.evidence.compressed import candidates
from auditor.evidence.context import CollectContext


def add_deliveries(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Add what Argo CD and Flux have applied, and how their objects differ from the files."""
    task = next(each for each in plan.tasks if each.reads_cluster)
    of_files = [
        each.options for each in plan.tasks if each.name == task.name and not each.reads_server and each.options
    ]
    others = kubernetes.OtherFacts(
        histories=open_histories(context, gathered),
        workloads=dict(gathered.live["workload"]),
        written=gathered.facts["workload"],
        applied=dict(gathered.live["applied"]),
        discard_applied=gathered.live["applied"].discard,
        updates=set(gathered.facts["image_update"]),
        set_by_jobs=_list_set_applications(gathered, context),
    )
    configs = [each for each in of_files if each.manifests]
    collector = replace(
        task.collector, collect=lambda _, prepared: kubernetes.connect_deliveries(configs, prepared, others)
    )
    found = EvidenceBuilder(sources=gathered.sources)
    found.run(replace(task, collector=collector), context)
    gathered.replace_facts([*(item for facts in found.live.values() for item in facts.items()), *found.gaps])
    gathered.assumed += found.assumed
    gathered.stopped |= found.stopped


def _list_set_applications(gathered: EvidenceBuilder, context: CollectContext) -> set[str]:
    """Return the Applications whose images a production job sets, as with `argocd app set`."""
    touches = (touch for _, job in candidates(gathered.facts["job"], "verb", "deploy") for touch in job.touches or ())
    setting = (each for each in touches if each.tool.startswith("argocd") and each.images)
    return {"" if "$" in each.name else each.name for each in setting if on_production(each, context.scope)}
