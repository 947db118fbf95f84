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
            type_node = node.get(form, "type")
            if type_node is not None:
                predicate, error = categorize(type_node.text)
                yield PolicyAttestation(
                    number, node.raw_text_at("name"), form, type_node.text, predicate, error, type_node
                )
                break


def rule_attestations(rule: Rule) -> list[EntryAttestation]:
    """Return the attestations in all entries of a rule."""
    attestations: list[EntryAttestation] = []
    for entry in rule.entries:
        for node in entry.attestations:
            type_node = next(
                (value for key in ("type", "predicateType") if (value := node.get(key)) is not None and value.text),
                None,
            )
            text = type_node.text if type_node is not None else ""
            predicate, error = categorize(text)
            at = type_node if type_node is not None else node
            attestations.append(
                EntryAttestation(
                    len(attestations) + 1, entry, node, at, text, predicate, error, list(items(node, "attestors"))
                )
            )
    return attestations
