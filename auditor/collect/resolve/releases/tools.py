"""Record which tools release each chart and plain Deployment, so that fixes can fit them."""

from collections.abc import Iterator, Mapping
from typing import Any, Literal

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.vocabulary.controllers import ARGO_ROLLOUTS, FLAGGER
from auditor.model.facts.charts import Chart
from auditor.model.facts.deliveries import name_sync_tool
from auditor.model.facts.kubernetes import SyncedBy, Workload
from auditor.model.ids import resource_id

type _Facts = Mapping[str, Mapping[str, Any]]


def add_release_tools(facts: _Facts) -> Iterator[tuple[str, Chart | Workload]]:
    """Yield the charts and plain Deployments for which `synced_by` or `rollout_engine` is known."""
    engines = list_engines(facts)
    owners: list[tuple[str, Chart | Workload, SyncedBy | UnsetType]] = [*_list_charts(facts), *_list_deployments(facts)]
    for identity, fact, tool in owners:
        fits_flagger = FLAGGER in engines and (tool == "Flux" or ARGO_ROLLOUTS not in engines)
        engine: Literal["flagger"] | UnsetType = "flagger" if fits_flagger else UNSET
        if tool or engine:
            yield identity, replace(fact, synced_by=tool, rollout_engine=engine)


def list_engines(facts: _Facts) -> set[str]:
    """Return the controllers that are installed or used."""
    installed = {each.controller for cluster in facts["cluster"].values() for each in cluster.installations or ()}
    return installed | {FLAGGER if each.engine == "flagger" else ARGO_ROLLOUTS for each in facts["rollout"].values()}


def _list_charts(facts: _Facts) -> Iterator[tuple[str, Chart, SyncedBy | UnsetType]]:
    tools: dict[str, SyncedBy] = {
        resource_id(each.chart): name_sync_tool(each.kind)
        for each in facts["delivery"].values()
        if each.chart and each.result == "production"
    }
    for identity, chart in facts["chart"].items():
        if chart.production:
            yield identity, chart, tools.get(resource_id(identity), UNSET)


def _list_deployments(facts: _Facts) -> Iterator[tuple[str, Workload, SyncedBy | UnsetType]]:
    tools = {namespace: each.tool for each in facts["deployed_branch"].values() for namespace in each.namespaces}
    for identity, workload in facts["workload"].items():
        if workload.rolled_out == "at_once":
            yield identity, workload, tools.get(workload.namespace, UNSET) if workload.synced else UNSET
