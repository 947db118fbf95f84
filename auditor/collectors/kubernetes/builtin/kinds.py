"""The kinds of admission policy that are part of Kubernetes."""

from msgspec.structs import replace

from auditor.collectors.kubernetes.policy_kind import LATER, PolicyKind, affects_only

GROUP = "admissionregistration.k8s.io"
_ANY_RELEASE = ((0, 1), LATER)

VALIDATING_ADMISSION_POLICY = PolicyKind(
    group=GROUP,
    kind="ValidatingAdmissionPolicy",
    plural="validatingadmissionpolicies",
    versions=dict.fromkeys(("v1", "v1beta1", "v1alpha1"), _ANY_RELEASE),
    unrequested_versions=frozenset({"v1alpha1"}),
    keeps_namespace=True,
    compared_fields=("failurePolicy", "matchConditions", "matchConstraints", "paramKind", "validations"),
    affects=affects_only("workload_refusal"),
)
VALIDATING_ADMISSION_POLICY_BINDING = replace(
    VALIDATING_ADMISSION_POLICY,
    kind="ValidatingAdmissionPolicyBinding",
    plural="validatingadmissionpolicybindings",
    role="binding",
    compared_fields=("matchResources", "policyName", "validationActions"),
)

KINDS = (VALIDATING_ADMISSION_POLICY, VALIDATING_ADMISSION_POLICY_BINDING)
