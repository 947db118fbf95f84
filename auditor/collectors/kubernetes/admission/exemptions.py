"""Exemptions from rules that verify images: exceptions, skip lists, filters and selectors. `coverage` determines which
images they admit."""

from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.controllers import KYVERNO
from auditor.collectors.kubernetes.admission.extent import NO, Applicability, none_of
from auditor.collectors.kubernetes.admission.rules import AdmissionRule, Claim
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, match_labels
from auditor.collectors.kubernetes.object_ids import claim_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node

Takes = Callable[[AdmissionRule, NamespaceView, str], Applicability]
"""Takes a rule, a namespace and an operation, and returns to which requests the exemption applies."""


class PossibleExemption(Struct, frozen=True):
    """Something that can exempt requests from a rule."""

    id: str
    what: str
    at: At
    description: str
    """Clause that describes which requests are exempt."""
    applies_to: Takes
    """Returns to which requests of a rule the exemption applies."""
    claim: Claim | None = None
    """Claim whose skip list limits the exemption to certain images."""
    in_force: bool | None = True
    """Whether the exemption is active. None if a setting that decides this could not be read."""
    dormant_reason: str = ""
    engine: str = KYVERNO
    """Admission controller whose rules it can affect."""
    selects: Sequence[str] = ()
    """See the fact `exemption`."""


def skip_lists(rules: list[AdmissionRule]) -> Iterator[PossibleExemption]:
    """Return the exemptions that `skipImageReferences` of the rules create."""
    for rule in {rule.id: rule for rule in rules}.values():
        claims = {id(claim): claim for same_rule in rules if same_rule.id == rule.id for claim in same_rule.claims}
        skipping = [claim for claim in claims.values() if claim.skips]
        for number, claim in enumerate(skipping, 1):
            suffix = f" {number}" if len(skipping) > 1 else ""
            yield PossibleExemption(
                id=f"{rule.id}/skipImageReferences{suffix}",
                what="skipImageReferences",
                at=claim.skip_at,
                description="`skipImageReferences` exempts images from verification",
                applies_to=_applies_to_rule(rule),
                claim=claim,
                selects=claim.skip_texts,
            )


def exemptions_with_doubt(exemptions: Iterable[PossibleExemption], doubt: str) -> Iterator[PossibleExemption]:
    """Return exemptions of an object. If `doubt` says why the cluster may not have the object, it is unknown whether
    they are active."""
    for exemption in exemptions:
        yield replace(exemption, in_force=None, dormant_reason=doubt) if doubt and exemption.in_force else exemption


def with_unique_ids(exemptions: list[PossibleExemption]) -> list[PossibleExemption]:
    """Return the exemptions with unique IDs."""
    used: set[str] = set()
    return [replace(exemption, id=claim_id(exemption.id, used)) for exemption in exemptions]


def _applies_to_rule(rule: AdmissionRule) -> Takes:
    return lambda other, view, operation: rule.applies_to(view, operation) if other.id == rule.id else NO


def excluded_requests(selector: Node) -> Takes:
    """Return the exemption of the namespaces that a selector does not match."""
    return lambda _rule, view, _operation: none_of(match_labels(selector, view), "", At(source=""))
