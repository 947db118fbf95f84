"""Ask for the charts that production gets from the organization's own registry, but that no audited repository has."""

from collections.abc import Iterator, Mapping
from typing import Any

from auditor.model.gap import Gap, gap_at
from auditor.model.question import Topic


def ask_for_unread_charts(facts: Mapping[str, Mapping[str, Any]]) -> Iterator[Gap]:
    """Yield the gaps of each such chart. Its workloads and hooks are missing in the cluster."""
    read = {chart.name for chart in facts["chart"].values()}
    seen: set[tuple[str, str]] = set()
    for identity, delivery in facts["delivery"].items():
        source, cluster = delivery.other_source, identity.partition("/deliveries/")[0]
        if source and source.is_registry and delivery.path not in read and (cluster, source.question) not in seen:
            seen.add((cluster, source.question))
            reason = f"{delivery.kind} `{delivery.name}` deploys chart `{delivery.path}`, whose files were not read."
            hint = (
                "Clone the repository with this chart and this repository into one folder, and run the audit there. "
                "For `auditor check`, add it as a submodule."
            )
            topic = Topic(id=source.question, is_hidden=True)
            yield gap_at(
                delivery.at,
                "workload",
                identity,
                reason,
                "delivery.unread-chart",
                hint=hint,
                topic=topic,
                in_cluster="unread",
            )
            yield gap_at(
                delivery.at, "workload_migration", identity, reason, "delivery.unread-chart", hint=hint, topic=topic
            )
