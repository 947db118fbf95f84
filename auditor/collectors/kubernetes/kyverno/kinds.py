"""The kinds of admission policy that Kyverno adds to a cluster."""

from msgspec.structs import replace

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.policy_kind import LATER, AffectedFacts, PolicyKind, affects_only
from auditor.readers.text.yaml import Node

GROUP = "kyverno.io"
CEL_GROUP = "policies.kyverno.io"
"""The group of the kinds that use CEL expressions."""

RULES_REMOVED = (1, 20)
"""The first release that ignores the kinds with rules. They are deprecated since 1.17."""
# upstream: kyverno/kyverno config/crds, up to 1.19
_RULE_VERSIONS = {"v1": ((1, 0), RULES_REMOVED), "v2beta1": ((1, 9), RULES_REMOVED)}
_SUCCESSORS = "ImageValidatingPolicy and ValidatingPolicy replace it"
_CEL_VERSIONS = {"v1": ((1, 17), LATER), "v1beta1": ((1, 16), LATER), "v1alpha1": ((1, 14), LATER)}
_NAMESPACED_CEL_VERSIONS = {"v1": ((1, 17), LATER), "v1beta1": ((1, 16), LATER)}

_RULE_FIELDS = (
    "admission",
    "applyRules",
    "failurePolicy",
    "rules.exclude",
    "rules.imageExtractors",
    "rules.match",
    "rules.preconditions",
    "rules.validate",
    "rules.verifyImages",
    "validationFailureAction",
    "validationFailureActionOverrides",
    "webhookConfiguration",
    "webhookTimeoutSeconds",
)
_CEL_FIELDS = (
    "attestations",
    "attestors",
    "evaluation.admission",
    "evaluation.mode",
    "failurePolicy",
    "images",
    "matchConditions",
    "matchConstraints",
    "matchImageReferences",
    "validationActions",
    "validationConfigurations",
    "validations",
    "variables",
    "webhookConfiguration",
)
_CONDITIONS = {"type": None, "status": None, "observedGeneration": None}
_RULE_STATUS = {"conditions": _CONDITIONS, "ready": None, "rulecount": {"verifyimages": None}}
_CEL_STATUS = {"conditionStatus": {"conditions": _CONDITIONS, "ready": None}}


def _rule_types(spec: Node | None) -> set[str]:
    """Return the keys of all rules, such as `verifyImages`, `validate` and `mutate`."""
    return {key for rule in items(spec, "rules") for key, _ in rule.pairs()}


def _has_no_rules(spec: Node | None) -> bool:
    return not _rule_types(spec)


def _affects(spec: Node | None) -> AffectedFacts:
    if _has_no_rules(spec):
        return None
    types = _rule_types(spec)
    if "verifyImages" in types:
        return frozenset(ADMISSION_KINDS)
    return frozenset({"workload_refusal"} if "validate" in types else ())


CLUSTER_POLICY = PolicyKind(
    group=GROUP,
    kind="ClusterPolicy",
    plural="clusterpolicies",
    versions=_RULE_VERSIONS,
    recognizes_misspelling=True,
    compared_fields=_RULE_FIELDS,
    status_fields=_RULE_STATUS,
    affects=_affects,
    successors=_SUCCESSORS,
    is_incomplete=_has_no_rules,
)
POLICY = replace(CLUSTER_POLICY, kind="Policy", plural="policies", namespaced=True, recognizes_misspelling=False)
POLICY_EXCEPTION = PolicyKind(
    group=GROUP,
    kind="PolicyException",
    plural="policyexceptions",
    versions={
        "v2": ((1, 12), RULES_REMOVED),
        "v2beta1": ((1, 11), RULES_REMOVED),
        "v2alpha1": ((1, 9), (1, 12)),
    },
    successors=f"the PolicyException of {CEL_GROUP} replaces it",
    namespaced=True,
    role="exception",
    compared_fields=("conditions", "exceptions", "match"),
    affects=affects_only("exemption"),
)
IMAGE_VALIDATING_POLICY = PolicyKind(
    group=CEL_GROUP,
    kind="ImageValidatingPolicy",
    plural="imagevalidatingpolicies",
    versions=_CEL_VERSIONS,
    recognizes_misspelling=True,
    compared_fields=_CEL_FIELDS,
    status_fields=_CEL_STATUS,
    affects=affects_only(*ADMISSION_KINDS),
)
NAMESPACED_IMAGE_VALIDATING_POLICY = replace(
    IMAGE_VALIDATING_POLICY,
    kind="NamespacedImageValidatingPolicy",
    plural="namespacedimagevalidatingpolicies",
    versions=_NAMESPACED_CEL_VERSIONS,
    namespaced=True,
)
VALIDATING_POLICY = PolicyKind(
    group=CEL_GROUP,
    kind="ValidatingPolicy",
    plural="validatingpolicies",
    versions=_CEL_VERSIONS,
    keeps_namespace=True,
    recognizes_misspelling=True,
    compared_fields=_CEL_FIELDS,
    status_fields=_CEL_STATUS,
)
NAMESPACED_VALIDATING_POLICY = PolicyKind(
    group=CEL_GROUP,
    kind="NamespacedValidatingPolicy",
    plural="namespacedvalidatingpolicies",
    versions=_NAMESPACED_CEL_VERSIONS,
    namespaced=True,
    compared_fields=_CEL_FIELDS,
    status_fields=_CEL_STATUS,
)
CEL_POLICY_EXCEPTION = PolicyKind(
    group=CEL_GROUP,
    kind="PolicyException",
    plural="policyexceptions",
    versions=_CEL_VERSIONS,
    namespaced=True,
    role="exception",
    compared_fields=("allowedValues", "images", "matchConditions", "policyRefs"),
    affects=affects_only("exemption"),
)

KINDS = (
    CLUSTER_POLICY,
    POLICY,
    POLICY_EXCEPTION,
    IMAGE_VALIDATING_POLICY,
    NAMESPACED_IMAGE_VALIDATING_POLICY,
    VALIDATING_POLICY,
    NAMESPACED_VALIDATING_POLICY,
    CEL_POLICY_EXCEPTION,
)
GROUPS = frozenset(kind.group for kind in KINDS)
RULE_POLICIES = frozenset({CLUSTER_POLICY.kind, POLICY.kind})
"""Names of the kinds whose policies consist of rules."""
IMAGE_POLICIES = frozenset({IMAGE_VALIDATING_POLICY.kind, NAMESPACED_IMAGE_VALIDATING_POLICY.kind})
"""Names of the kinds that verify images with CEL expressions. Kyverno has separate webhooks for them."""
# upstream: kyverno/kyverno pkg/webhooks/server.go, up to 1.19
WEBHOOK_PREFIXES = {
    "ivpol": "ImageValidatingPolicy",
    "nivpol": "NamespacedImageValidatingPolicy",
    "vpol": "ValidatingPolicy",
    "nvpol": "NamespacedValidatingPolicy",
    "mpol": "MutatingPolicy",
    "nmpol": "NamespacedMutatingPolicy",
    "gpol": "GeneratingPolicy",
    "ngpol": "NamespacedGeneratingPolicy",
}
"""First segment of the path of a webhook -> the kind of its policies."""
