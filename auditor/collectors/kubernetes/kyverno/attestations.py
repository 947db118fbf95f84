"""The attestations that Kyverno's policies require."""

from collections.abc import Iterable, Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.predicate_types import categorize
from auditor.collectors.kubernetes.kyverno.policies import Entry, Rule
from auditor.model.facts.attestations import Predicate
from auditor.readers.text.yaml import Node


class EntryAttestation(Struct, frozen=True):
    """A required attestation in a `verifyImages` entry."""

    number: int
    """Number within the rule."""
    entry: Entry
    node: Node
    at: Node
    type: str
    predicate: Predicate
    error: str
    """Why no attestation has this type, "" if one can."""
    attested_by: list[Node]

    def shortfall(self) -> str:
        """Return why the policy does not verify this predicate, "" if it does."""
        if self.error:
            return self.error
        return "" if self.attested_by else f"its attestation {self.type} has no `attestors`, so any signer is accepted"


class PolicyAttestation(Struct, frozen=True):
    """An attestation that an ImageValidatingPolicy defines. Its validations refer to the name."""

    number: int
    name: str
    form: str
    """`intoto` or `referrer`."""
    type: str
    predicate: Predicate
    error: str
    """Why no attestation has this type, "" if one can."""
    node: Node


def policy_attestations(nodes: Iterable[Node]) -> Iterator[PolicyAttestation]:
    """Return the attestations that an ImageValidatingPolicy defines."""
    for number, node in enumerate(nodes, 1):
        for form in ("intoto", "referrer"):
            if (type_node := node.get(form, "type")) is not None:
                name, text = node.raw_text_at("name"), type_node.text
                yield PolicyAttestation(number, name, form, text, *categorize(text), type_node)
                break


def rule_attestations(rule: Rule) -> list[EntryAttestation]:
    """Return the attestations in all entries of a rule."""
    attestations: list[EntryAttestation] = []
    for entry in rule.entries:
        for node in entry.attestations:
            at = next((value for key in ("type", "predicateType") if (value := node.get(key)) and value.text), node)
            number, attestors = len(attestations) + 1, list(items(node, "attestors"))
            attestations.append(EntryAttestation(number, entry, node, at, at.text, *categorize(at.text), attestors))
    return attestations
