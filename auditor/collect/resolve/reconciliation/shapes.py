"""Ask about the shapes that are not in the closed lists, if they concern a service."""

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.reconciliation.shapes.known_shapes import CLOSED, DELIVERIES, KYVERNO, ROLLOUTS
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.reconciliation.accounting import list_charts
from auditor.collect.resolve.reconciliation.questions import build_gaps, list_admission
from auditor.model.configuration import Scope
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.question import Answer

type Asked = tuple[str, Unaccounted, list[Gap]]
"""An item with its ID and its gaps."""
_QUERIES = {
    "provider": "uses `{}`, whose queries are not evaluated",
    "syntax": "has a query that could not be parsed",
    "other_pods": "seems to measure only the previous version or another stage",
    "construct": "may not measure the present, because its query has `offset`, `@` or an unknown function",
}


class Shapes:
    """The gaps of unlisted shapes. A rollout with a defect has a finding already, so it gets no question."""

    def __init__(self, facts: Mapping[str, Mapping[str, Any]], scope: Scope) -> None:
        self._facts = facts
        self._charts = {name for name, chart in facts["chart"].items() if chart.production and chart.containers}
        self._rollouts = {
            name: fact
            for name, fact in facts["rollout"].items()
            if (fact.chart in self._charts if fact.chart else matches_any(scope.production.namespaces, fact.namespace))
            if not fact.defects
        }

    def list_queries(self) -> Iterator[Asked]:
        """Yield an item for each rollout that only metrics of unlisted shapes can stop."""
        for rollout in self._rollouts.values():
            metrics = [(part, each) for part in rollout.analyses for each in self._facts["analysis"][part].metrics]
            stopping = [(part, each) for part, each in metrics if each.harmless == [] and not each.dry_run]
            if stopping and all(each.unlisted and not each.placeholder for _, each in stopping):
                (part, metric), kind = stopping[0], "Rollout" if rollout.engine == "argo" else "Canary"
                known = " ".join(f"{each.name}:{each.unlisted}:{each.query_hash}" for _, each in stopping)
                item = Unaccounted(at=metric.at, rule="query", kind=kind, name=rollout.name, known=known)
                problem = _QUERIES[metric.unlisted].format(metric.provider)
                reason = f"Metric `{metric.name}` of {kind} `{rollout.name}` {problem}."
                edit = Answer(
                    type="edit", text="Add a metric whose Prometheus or Datadog query measures the new Pods now."
                )
                identity = f"{part}/unaccounted"
                yield identity, item, build_gaps(item, reason, (edit,), [("analysis.metrics", identity)])

    def list_bypassed(self, item: Unaccounted) -> Iterator[Asked]:
        """Yield an item for each rollout whose canary Service a route names, or whose Deployment a job changes."""
        kind = "Job" if item.job else item.kind
        reason = f"{kind} `{item.name}` uses `{item.text}` directly, which may bypass the steps of its rollout."
        edit = Answer(
            type="edit", text=f"Leave `{item.text}` to the rollout. Only its controller may route to it or scale it."
        )
        for name, rollout in self._rollouts.items():
            if item.job:  # Flagger scales its target itself
                is_used = rollout.engine == "argo" and rollout.target == f"Deployment/{item.text}"
            else:
                is_used = rollout.canary_service == item.text and item.name not in (rollout.routes or ())
            if is_used and len({item.namespace, rollout.namespace} - {""}) < 2:
                identity = f"{name}/unaccounted/{item.kind}/{item.name.replace('#', '')}"
                yield identity, item, build_gaps(item, reason, (edit,), [("workload.rolled_out", identity)])

    def list_gaps(self, identity: str, item: Unaccounted) -> list[Gap]:
        """Return the gaps of a setting or a command. There are none if it affects no service."""
        if item.rule == "setting":
            part, _, name = item.text.partition(" ")
            item, value = replace(item, text=part), f"`{name}`" if name else "a value"
            reason = f"{item.kind} `{item.name}` has {value} in `{part}`, which is not known to be safe."
            edit = CLOSED[item.text].mapping("closed")[item.text]
        elif item.rule == "volume":
            reason = (
                f"{item.kind} `{item.name}` runs code from a volume in container `{item.text}`, which no digest covers."
            )
            edit = "Add the program to the image, and start it from there."
        else:
            reason = f"{item.kind} `{item.name}` runs `{item.text}` with a command that may change a workload."
            edit = "Change workloads only through their manifests, and remove this command."
        return build_gaps(item, reason, (Answer(type="edit", text=edit),), self._list_affected(identity, item))

    def _list_affected(self, identity: str, item: Unaccounted) -> Iterator[tuple[str, str]]:
        lists = CLOSED[item.text] if item.rule == "setting" else None
        paths = [join_id(name, "unaccounted") for name in list_charts(item, self._facts) if name in self._charts]
        kinds = ("chart.given_digest", "chart.objects") if paths else ("workload.containers", "workload.rolled_out")
        is_general = item.text == "argocd-cm" and bool(self._charts or self._facts["workload"])
        paths = paths or ([identity] if item.workloads or is_general else [])
        if lists is not ROLLOUTS:
            yield from ((kinds[0], path) for path in paths)
        if any(item.kind not in {"Canary", "Rollout"} or each.name == item.name for each in self._rollouts.values()):
            yield from ((kinds[1], path) for path in paths)
        if lists is KYVERNO or (lists is DELIVERIES and paths) or (lists is not ROLLOUTS and item.has_policies):
            yield from list_admission(identity, self._facts)
