"""Evaluates Kyverno's policies: one reader for each kind in `kinds.py`."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.exemptions import exemptions_with_doubt
from auditor.collectors.kubernetes.admission.extent import any_of
from auditor.collectors.kubernetes.admission.facts import attestor_fact
from auditor.collectors.kubernetes.admission.policy_readers import (
    ImagePolicyReaders,
    PolicyContext,
    WorkloadPolicyReaders,
)
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.kyverno import attestors, kinds, validate_rules, verify_images_rules
from auditor.collectors.kubernetes.kyverno.effective_action import selects_by_labels
from auditor.collectors.kubernetes.kyverno.exceptions import policy_exception
from auditor.collectors.kubernetes.kyverno.facts import image_rule_fact, policy_fact, rule_fact
from auditor.collectors.kubernetes.kyverno.image_policies import attestors as image_policy_attestors
from auditor.collectors.kubernetes.kyverno.image_policies import verifying as image_policy_rules
from auditor.collectors.kubernetes.kyverno.image_policies.policies import read_image_policy
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.policies import read_policy
from auditor.collectors.kubernetes.kyverno.refusals import refusals
from auditor.collectors.kubernetes.kyverno.required_attestations import image_requirements, requirements
from auditor.collectors.kubernetes.kyverno.validate_rules import validating_policy_rule
from auditor.collectors.kubernetes.object_ids import claim_id
from auditor.model.ids import join_id


def image_policy_readers(context: PolicyContext, kyverno: Kyverno) -> ImagePolicyReaders:
    """Return the readers of the kinds that verify images, or exempt images from verification."""
    reader = _ImagePolicyReader(context, kyverno)
    return {
        kinds.CLUSTER_POLICY: reader.read_rules,
        kinds.POLICY: reader.read_rules,
        kinds.IMAGE_VALIDATING_POLICY: reader.read_image_policy,
        kinds.NAMESPACED_IMAGE_VALIDATING_POLICY: reader.read_image_policy,
        kinds.POLICY_EXCEPTION: reader.read_exception,
        kinds.CEL_POLICY_EXCEPTION: reader.read_exception,
    }


class _ImagePolicyReader:
    """Evaluates policies that verify images."""

    def __init__(self, context: PolicyContext, kyverno: Kyverno) -> None:
        self._context, self._kyverno = context, kyverno
        self._image_policies = {
            id(obj): read_image_policy(obj, context.identities[id(obj)], kyverno.version)
            for obj in context.objects
            if obj.is_a(kinds.CEL_GROUP, *kinds.IMAGE_POLICIES)
        }

    def read_rules(self, obj: Object, identity: str) -> Iterator[Yielded]:
        """Return the facts of a ClusterPolicy or Policy, whose rules each verify images on their own."""
        policy = read_policy(obj, identity)
        defects = refusals(policy, self._kyverno.version)
        extents = []
        rule_ids: set[str] = set()
        for rule in policy.rules:
            if not rule.entries:
                continue
            rule_id = claim_id(join_id(identity, rule.name), rule_ids)
            rules = verify_images_rules.verify_rules(policy, rule, rule_id, defects, self._kyverno.version_text)
            extent = self._context.add_rules(rules, obj, identity)
            if all(entry.only_digests for entry in rule.entries):
                continue
            extents.append(extent)
            yield from rule_fact(policy, rule, rule_id, extents[-1], self._kyverno)
            yield from requirements(policy, rule, rule_id, extents[-1])
            for trusted in attestors.rule_attestors(rule, self._context.lookup):
                yield from attestor_fact(policy, rule_id, trusted)
        yield from policy_fact(
            policy, verifies=bool(extents), reaches=any_of(extents), defects=defects, kyverno=self._kyverno
        )

    def read_image_policy(self, obj: Object, identity: str) -> Iterator[Yielded]:
        """Return the facts of an ImageValidatingPolicy, whose validations count as one rule."""
        policy = self._image_policies[id(obj)]
        rule_id = join_id(identity, "validations")
        rules = image_policy_rules.image_policy_rules(
            policy, rule_id, self._kyverno, list(self._image_policies.values())
        )
        extent = self._context.add_rules(rules, obj, identity)
        yield from image_rule_fact(policy, rule_id, extent, self._kyverno)
        yield from image_requirements(policy, rule_id, extent)
        for trusted in image_policy_attestors.used_attestors(policy, self._context.lookup):
            yield from attestor_fact(policy, rule_id, trusted)
        yield from policy_fact(policy, verifies=True, reaches=extent, defects=policy.defects, kyverno=self._kyverno)

    def read_exception(self, obj: Object, identity: str) -> Iterable[Yielded]:
        """Register the exemption of a PolicyException. It has no facts of its own."""
        self._context.exemptions.extend(
            exemptions_with_doubt([policy_exception(obj, identity, self._kyverno)], obj.unlisted)
        )
        return ()


def workload_policy_readers(
    objects: Sequence[Object], identities: Mapping[int, str], kyverno: Kyverno, gvk: GroupVersionKind
) -> WorkloadPolicyReaders:
    """Return the readers of the kinds that can reject all workloads of a kind."""
    policies = {
        id(obj): read_policy(obj, identities[id(obj)]) for obj in objects if obj.is_a(kinds.GROUP, *kinds.RULE_POLICIES)
    }
    selecting = {
        number
        for number, policy in policies.items()
        if selects_by_labels(policy) and any(rule.validate is not None for rule in policy.rules)
    }

    def read_rules(obj: Object, _identity: str) -> Iterator[AdmissionRule]:
        policy = policies[id(obj)]
        defects = refusals(policy, kyverno.version)
        return validate_rules.validate_rules(
            policy, defects, kyverno, gvk, others_select_labels=bool(selecting - {id(obj)})
        )

    def read_validating_policy(obj: Object, identity: str) -> Iterable[AdmissionRule]:
        return [validating_policy_rule(obj, identity, kyverno, gvk)]

    return {
        kinds.CLUSTER_POLICY: read_rules,
        kinds.POLICY: read_rules,
        kinds.VALIDATING_POLICY: read_validating_policy,
        kinds.NAMESPACED_VALIDATING_POLICY: read_validating_policy,
    }
