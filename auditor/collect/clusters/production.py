"""Take the production namespaces and the first-party images from the running clusters."""

import json
from collections.abc import Sequence

from msgspec.structs import replace

from auditor.collect.defaults import list_job_namespaces
from auditor.collect.plan import Plan
from auditor.collectors import kubernetes
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
from auditor.model.evidence import Assumed, assume_setting

_NAMESPACES = "scope.production.namespaces"


def add_running_scope(plan: Plan, context: CollectContext) -> CollectContext:
    """Return the context with the scope that the running clusters show. It is unchanged if none can be read."""
    configs = [task.options for task in plan.tasks if task.reads_cluster]
    context.progress("the running clusters")
    scope, running = context.scope, kubernetes.find_production(configs, replace(context, collector="kubernetes"))
    if running is None:
        return context
    added = (each for each in plan.configuration.sources if each.is_from_option and each.collector == "kubernetes")
    absent = set(Production().namespaces).difference(running.namespaces)
    if absent and context.products and "production.namespaces" not in scope.places:
        absent -= list_job_namespaces(plan.configuration, context.answers)
    running = replace(running, contexts=[each.options.text_at("context") for each in added], absent=sorted(absent))
    namespaces = [*scope.production.namespaces, *running.added]
    has_other_sources = any(not task.needs_images and not task.reads_cluster for task in plan.selected)
    if "production.namespaces" not in scope.places and not has_other_sources:
        # Files and jobs keep the usual names, because they may deploy to a cluster that was not read.
        namespaces = running.namespaces or namespaces
    production = replace(scope.production, namespaces=namespaces)
    return replace(context, scope=replace(scope, production=production, running=running))


def state_namespaces(assumed: Sequence[Assumed], scope: Scope) -> list[Assumed]:
    """Return the assumptions with the production namespaces that the clusters show, in place of those of the files."""
    if not scope.running or "production.namespaces" in scope.places:
        return list(assumed)
    own = assume_setting(_NAMESPACES, json.dumps(scope.production.namespaces))
    return [own, *(each for each in assumed if (each.code, each.subject) != (own.code, own.subject))]
