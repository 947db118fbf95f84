"""Withdraw the passed results of files that production gets from another revision."""

from collections.abc import Iterator, Mapping
from typing import Any

from auditor.model.facts.deliveries import UnreadRevision
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import remove_label
from auditor.words import list_cited, sentence

_KINDS = ("workload", "rollout", "analysis_template", "workload_migration")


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
