"""Creates the facts for attestations that ClusterImagePolicies require."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import doubt_gap
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission import predicate_types
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.extent import Applicability
from auditor.collectors.kubernetes.admission.facts import doubt_sentence, reaches_production_pods
from auditor.collectors.kubernetes.sigstore.builders import AcceptedBuilders, accepted_builders
from auditor.collectors.kubernetes.sigstore.policies import ImagePolicy
from auditor.collectors.kubernetes.sigstore.verifying import full_predicate_type
from auditor.model.facts.attestations import RequiredAttestation
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node


def requirements(
    policy: ImagePolicy, part: str, extent: Applicability, lookup: KeyLookup, home: str
) -> Iterator[Yielded]:
    """Return one fact for each required attestation. `home`: namespace of the controller."""
    source = policy.object.document.source
    reaches = reaches_production_pods(extent)
    required = [node for authority in policy.authorities for node in authority.attestations]
    for number, node in enumerate(required, 1):
        identity = f"{part}/attestation {number}"
        predicate, error = predicate_types.categorize(full_predicate_type(node))
        accepted = (
            _accepted_builders(policy, node, lookup, home)
            if predicate == "provenance" and not error
            else AcceptedBuilders([])
        )
        at = policy.at(node.get("predicateType") or node)
        where = policy.at(node.get("policy") or node)
        for name, missing, reason in (
            ("reaches_production", reaches is None, doubt_sentence(extent.doubts)),
            ("builders", accepted.ids is None, accepted.unsure),
        ):
            if missing:
                yield doubt_gap(f"required_attestation.{name}", identity, reason, source=source, line=at.line)
        yield (
            identity,
            RequiredAttestation(
                at=at,
                policy=policy.id,
                rule=part,
                predicate="other" if error else predicate,
                predicate_type=full_predicate_type(node),
                references=policy.globs,
                builders=accepted.ids,
                pins=[Remark(message=text, at=where) for text in accepted.remarks],
                defects=[Remark(message=text, at=where) for text in accepted.never],
                reaches_production=reaches,
            ),
        )


def _accepted_builders(policy: ImagePolicy, node: Node, lookup: KeyLookup, home: str) -> AcceptedBuilders:
    attestation_policy = node.get("policy")
    if attestation_policy is None or attestation_policy.is_null:
        if policy.policy is None:
            return AcceptedBuilders([])
        return AcceptedBuilders(None, "`spec.policy` may also restrict the builder, and `auditor` does not evaluate it")
    name, key = attestation_policy.get("configMapRef", "name"), attestation_policy.get("configMapRef", "key")
    text = attestation_policy.raw_text_at("data") or None
    if text is None and name is not None and key is not None:
        text = lookup.text("ConfigMap", home, name.text, key.text)
    if text is None:
        return AcceptedBuilders(None, "the text of the policy is in a ConfigMap or at a URL that is not read here")
    return accepted_builders(attestation_policy.raw_text_at("type"), text, full_predicate_type(node))
