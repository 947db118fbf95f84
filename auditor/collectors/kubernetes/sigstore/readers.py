"""Evaluates policy-controller's policies: one reader for each kind in `kinds.py`."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.policy_readers import ImagePolicyReaders, PolicyContext
from auditor.collectors.kubernetes.sigstore import kinds
from auditor.collectors.kubernetes.sigstore.image_policies import Sigstore


def image_policy_readers(context: PolicyContext, sigstore: Sigstore) -> ImagePolicyReaders:
    """Return the readers of the kinds that verify images."""

    def read_policy(obj: Object, identity: str) -> Iterator[Yielded]:
        policy, rules = sigstore.read(obj, identity)
        yield from sigstore.facts(policy, context.add_rules(rules, obj, identity), context.lookup)

    return {kinds.CLUSTER_IMAGE_POLICY: read_policy}
