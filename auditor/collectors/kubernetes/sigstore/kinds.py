"""The kinds of object that Sigstore policy-controller adds to a cluster."""

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.collectors.kubernetes.policy_kind import LATER, PolicyKind, affects_only

GROUP = "policy.sigstore.dev"
_ANY_RELEASE = ((0, 1), LATER)
_CONDITIONS = {"type": None, "status": None, "observedGeneration": None}

CLUSTER_IMAGE_POLICY = PolicyKind(
    group=GROUP,
    kind="ClusterImagePolicy",
    plural="clusterimagepolicies",
    versions={"v1beta1": _ANY_RELEASE, "v1alpha1": _ANY_RELEASE},
    recognizes_misspelling=True,
    compared_fields=("authorities", "images", "match", "mode", "policy"),
    status_fields={"conditions": _CONDITIONS, "observedGeneration": None},
    affects=affects_only(*ADMISSION_KINDS),
)
TRUST_ROOT = PolicyKind(
    group=GROUP,
    kind="TrustRoot",
    plural="trustroots",
    versions={"v1alpha1": _ANY_RELEASE},
    role="reference",
    affects=affects_only(),
)

KINDS = (CLUSTER_IMAGE_POLICY, TRUST_ROOT)
