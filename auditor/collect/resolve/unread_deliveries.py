"""Report the gaps of deliveries that deploy something other than the audited files: a chart from the organization's own
registry that no audited repository has, or another revision."""

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.model.facts.deliveries import UnreadRevision
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import remove_label
from auditor.model.question import Topic
from auditor.words import list_cited, sentence

_KINDS = ("workload", "rollout", "analysis_template", "workload_migration")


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
            gap = gap_at(delivery.at, "workload", identity, reason, "delivery.unread-chart", hint=hint, topic=topic)
            yield replace(gap, in_cluster="unread")
            yield replace(gap, kind="workload_migration")


def doubt_unread_revisions(facts: Mapping[str, Mapping[str, Any]]) -> Iterator[Gap]:
    """Yield a gap for each workload, rollout and chart of a delivery that follows an unread revision. Their findings
    stay, because the next merge into that revision would deploy them."""
    revisions: dict[str, UnreadRevision] = {
        name: delivery.unread_revision
        for delivery in facts["delivery"].values()
        if delivery.unread_revision
        for name in delivery.unread_revision.content
    }
    for kind in (*_KINDS, "chart") if revisions else ():
        for identity, fact in facts[kind].items():
            revision = revisions.get(remove_label(identity) if kind == "chart" else fact.at.source)
            if revision is not None:
                reason, hint, topic = sentence(revision.reason), revision.hint, revision.topic
                yield gap_at(
                    revision.at,
                    kind,
                    identity,
                    reason,
                    "delivery.unread-revision",
                    hint=hint,
                    topic=topic,
                    unapplied=True,
                    values=list_cited(reason),
                )
