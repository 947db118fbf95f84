"""The ClusterImagePolicies of a cluster, as facts and admission rules."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.vocabulary.controllers import POLICY_CONTROLLER
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption
from auditor.collectors.kubernetes.admission.extent import Applicability
from auditor.collectors.kubernetes.admission.facts import admission_policy, attestor_fact, verify_rule
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.sigstore import verifying
from auditor.collectors.kubernetes.sigstore.attesting import requirements
from auditor.collectors.kubernetes.sigstore.attestors import policy_attestors
from auditor.collectors.kubernetes.sigstore.controller import (
    DEFAULT_TIMEOUT,
    PolicyController,
    find_controller,
)
from auditor.collectors.kubernetes.sigstore.kinds import GROUP, TRUST_ROOT
from auditor.collectors.kubernetes.sigstore.policies import ImagePolicy, read_image_policy
from auditor.model.facts.kubernetes import VerifyEntry
from auditor.model.ids import join_id
from auditor.model.place import At


class Sigstore:
    """The ClusterImagePolicies of a cluster, and the settings of policy-controller."""

    def __init__(self, manifests: Manifests, default: At) -> None:
        self.controller: PolicyController = find_controller(manifests, default)
        self.roots = {o.name for o in manifests.objects if o.is_a(GROUP, TRUST_ROOT.kind)}
        self.policies: list[ImagePolicy] = []

    def read(self, obj: Object, identity: str) -> tuple[ImagePolicy, list[AdmissionRule]]:
        """Read a ClusterImagePolicy. Return it with its rules."""
        controller = self.controller
        policy = read_image_policy(
            obj, identity, controller.home, needs_authorities=controller.fails_without_authorities()
        )
        self.policies.append(policy)
        return policy, verifying.policy_rules(policy, join_id(identity, verifying.PART), controller)

    def facts(self, policy: ImagePolicy, extent: Applicability, lookup: KeyLookup) -> Iterator[Yielded]:
        """Return the facts of a policy, its attestors and its required attestations."""
        part = join_id(policy.id, verifying.PART)
        verifies = any(a.form in {"key", "keyless"} for a in policy.authorities)
        if verifies:
            yield from verify_rule(
                policy, verifying.PART, part, extent, "Audit" if policy.warns else "Enforce", [], [_entry(policy)]
            )
            yield from requirements(policy, part, extent, lookup, self.controller.home)
            for attestor in policy_attestors(policy, lookup, self.controller.home, self.roots):
                yield from attestor_fact(policy, part, attestor)
        effective, reason, at = self.controller.failure_policy()
        webhook = self.controller.webhook
        timeout = webhook.timeout_seconds if webhook is not None else DEFAULT_TIMEOUT
        where = at if at is not None else policy.at()
        failure = (effective, reason)
        yield from admission_policy(
            policy,
            POLICY_CONTROLLER,
            where,
            failure,
            timeout=timeout,
            verifies=verifies,
            reaches=extent,
            defects=policy.defects,
        )

    def no_match_rules(self, cluster: str) -> list[AdmissionRule]:
        """Return rules for images that match none of the policies read so far."""
        return verifying.rules_for_unmatched_images(self.policies, self.controller, cluster)

    def exemptions(self, cluster: str, identities: dict[int, str]) -> Iterator[PossibleExemption]:
        """Return the exemptions from all ClusterImagePolicies."""
        if self.policies:
            yield from self.controller.exemptions(cluster, identities)


def _entry(policy: ImagePolicy) -> VerifyEntry:
    """Return the authorities of a policy as one entry of a fact. policy-controller always resolves tags to digests."""
    return VerifyEntry(
        references=policy.globs,
        skips=[],
        signatures=any(not a.attestations for a in policy.authorities if not (a.denies or a.passes)),
        required=True,
        mutate_digest=True,
        verify_digest=True,
        attestations=list(
            dict.fromkeys(verifying.full_predicate_type(node) for a in policy.authorities for node in a.attestations)
        ),
        formats=sorted(
            {
                "bundle" if a.node.text_at("signatureFormat") == "bundle" else "legacy"
                for a in policy.authorities
                if not a.denies
            }
        ),
        at=policy.at(policy.spec("images")),
    )
