"""Mark fields of a rollout as unknown if a file that could not be read may change them."""

from collections.abc import Iterator
from typing import Protocol

import msgspec

from auditor.analysis.rollouts import Item
from auditor.analysis.rollouts.scaling import ScalingIndex
from auditor.model.facts.rollouts import Rollout
from auditor.model.gap import Gap, gap_at
from auditor.words import sentence


class Unread(Protocol):
    """Why a file of a source could not be read, with the code and values of its gaps."""

    @property
    def reason(self) -> str: ...
    @property
    def code(self) -> str: ...
    @property
    def values(self) -> tuple[str, ...]: ...


def mark_uncertain_fields(
    item: Item, fact: Rollout, scaling: ScalingIndex, unread: Unread
) -> Iterator[tuple[str, Rollout] | Gap]:
    """Yield the fact without its uncertain fields, and a gap for each of them."""
    causes = dict(_find_uncertain_fields(item, fact, scaling))
    for field, cause in causes.items():
        reason = sentence(f"{cause} may be in a file that could not be read: {unread.reason}")
        yield gap_at(fact.at, f"rollout.{field}", item.id, reason, unread.code, values=unread.values)
    yield item.id, msgspec.structs.replace(fact, **dict.fromkeys(causes))


def _find_uncertain_fields(item: Item, fact: Rollout, scaling: ScalingIndex) -> Iterator[tuple[str, str]]:
    """Yield each uncertain field, and what may change it. Known defects remain certain."""
    if fact.engine == "flagger":
        if not item.node.text_at("spec", "provider") and not scaling.flagger_provider:
            provider = "the Deployment of Flagger, which sets the traffic router,"
            yield "exposure", provider
            if not fact.defects:
                yield "defects", provider
        return
    if fact.strategy == "canary" and not fact.routed and scaling.min_replicas(item) is None:
        yield "exposure", "an autoscaler, which sets the number of Pods,"
    if not fact.defects and scaling.keeps_deployment(item) and scaling.find_deployment(item) is None:
        yield "defects", f"{fact.target}, which may keep its own Pods,"
