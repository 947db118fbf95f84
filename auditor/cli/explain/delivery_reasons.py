"""The sentences of `auditor explain production` about the deliveries of Argo CD and Flux."""

from collections.abc import Iterator

from auditor.model.evidence import ProductionFacts
from auditor.model.facts.deliveries import Delivery
from auditor.words import sentence
lazy from auditor.analysis.kubernetes.applied.rules import RULES

_LABELS = {"production": "Production delivery", "other": "Not a production delivery", "undecided": "Open question"}
_PARTS = {"values": "name of a values file", "location": "folder of the object", "file": "name of its file"}


def describe_deliveries(evidence: ProductionFacts, name: str) -> Iterator[tuple[str, list[str]]]:
    """Yield a title and sentences for each delivery whose `KIND/NAME` contains a name."""
    for identity in sorted(evidence.delivery):
        if name in identity.partition("/deliveries/")[2] or name == identity:
            yield identity, list(_describe(identity, evidence))


def _describe(identity: str, evidence: ProductionFacts) -> Iterator[str]:
    delivery = evidence.delivery[identity]
    rule, uri = RULES.get(delivery.rule), evidence.uris.get(delivery.at.source)
    details = [f"row `{delivery.rule}`"]
    details += [f"`{delivery.word}` in the {_PARTS.get(delivery.found_in, delivery.found_in)}"] if delivery.word else []
    details += [f"{uri}:{delivery.at.line}"] if uri is not None else []
    label = _LABELS[delivery.result] + (", assumed" if rule is not None and rule.is_assumed else "")
    yield f"{label}: {rule.reason if rule else 'a later version has decided this'} ({', '.join(details)})."
    yield _describe_content(delivery)
    if parents := [evidence.delivery[name] for name in delivery.applied_by if name in evidence.delivery]:
        yield f"Applied by {', '.join(f'{each.kind} `{each.name}`' for each in parents)}."
    if revision := delivery.unread_revision:
        yield f"Open question: {sentence(revision.reason)} {revision.hint}"
    yield from [gap.hint for gap in evidence.gaps if gap.topic and gap.topic.id == identity][:1]


def _describe_content(delivery: Delivery) -> str:
    parts = (
        ("It deploys", delivery.path or "."),
        ("from", delivery.source),
        ("at", delivery.revision),
        ("with", "`, `".join(delivery.values)),
        ("to cluster", delivery.cluster or "in-cluster"),
        ("in namespace", delivery.namespace),
    )
    return " ".join(f"{words} `{value}`" for words, value in parts if value) + "."
