"""PolicyExceptions, and the flags of Kyverno that enable them."""

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption, Takes
from auditor.collectors.kubernetes.admission.extent import NO, Applicability, all_of
from auditor.collectors.kubernetes.admission.match_conditions import meets_conditions
from auditor.collectors.kubernetes.admission.refusals import object_defects
from auditor.collectors.kubernetes.admission.requests import POD, GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selections import name_exception
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import CEL_GROUP, GROUPS, IMAGE_POLICIES, POLICY_EXCEPTION
from auditor.collectors.kubernetes.kyverno.match import matches_only_others, rule_matches
from auditor.collectors.kubernetes.kyverno.preconditions import preconditions
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.references import COMPLETED

ENABLED, NAMESPACE = "enablePolicyException", "exceptionNamespace"
# upstream: kyverno/kyverno cmd/internal/flag.go, 1.11 to 1.12
ON_BY_DEFAULT = ((1, 11), (1, 12))


def is_exception(obj: Object) -> bool:
    """Return whether an object is a PolicyException of Kyverno."""
    return obj.kind == POLICY_EXCEPTION.kind and obj.group in GROUPS


def policy_exception(obj: Object, identity: str, kyverno: Kyverno, gvk: GroupVersionKind = POD) -> PossibleExemption:
    """Return the exemption of a PolicyException."""
    in_force, reason = is_active(obj.namespace or "default", kyverno)
    refused = next(object_defects(obj, kyverno.version), None)
    if refused is not None:
        in_force, reason = False, f"the API server rejects the PolicyException because {refused[0]}"
    cel_kind = obj.group == CEL_GROUP
    takes = _exempt_from_cel_policies(obj, gvk) if cel_kind else _exempt_from_rules(obj, gvk)
    how = "The PolicyException exempts matching requests from the policy"
    selects = name_exception(obj.node.get("spec"))
    return PossibleExemption(
        identity, obj.kind, obj.at(), how, takes, in_force=in_force, dormant_reason=reason, selects=selects
    )


def is_active(namespace: str, kyverno: Kyverno) -> tuple[bool | None, str]:
    """Return (whether exceptions in this namespace are active, reason if they are not or if this is unknown).

    Without a manifest of the controller, no default is assumed: a repository with an exception probably enables it
    elsewhere.
    """
    version = kyverno.version
    if ENABLED not in kyverno.flags and not kyverno.seen:
        return None, "no manifest of Kyverno shows whether PolicyExceptions are enabled"
    enabled = kyverno.is_set(ENABLED, default=version is not None and version in ON_BY_DEFAULT)
    if enabled is None or (version is None and ENABLED not in kyverno.flags):
        return None, ""
    if not enabled:
        return False, f"PolicyExceptions are disabled: `--{ENABLED}` is off"
    allowed = kyverno.text(NAMESPACE)
    if allowed is None or (version is None and not allowed):
        return None, ""
    # upstream: kyverno/kyverno cmd/internal/engine.go, since 1.13
    everywhere = "" if version is not None and version <= ON_BY_DEFAULT[-1] else "*"
    if allowed in {everywhere, namespace}:
        return True, ""
    if allowed:
        return False, f"`--{NAMESPACE}` is {allowed}, but the PolicyException is in namespace `{namespace}`"
    return False, f"PolicyExceptions are disabled: `--{NAMESPACE}` is empty"


def _exempt_from_rules(obj: Object, gvk: GroupVersionKind) -> Takes:
    spec = obj.node.get("spec")
    exceptions = [
        (e.raw_text_at("policyName"), [n.text for n in e.children("ruleNames")]) for e in items(spec, "exceptions")
    ]

    def takes(rule: AdmissionRule, view: NamespaceView, operation: str) -> Applicability:
        if rule.tape != COMPLETED or spec is None:
            return NO
        if not any(
            policy == rule.policy_name and any(matches(name, rule.rule_name) for name in names)
            for policy, names in exceptions
        ):
            return NO
        is_for_others = gvk is not POD and matches_only_others(spec, view)
        matched = NO if is_for_others else rule_matches(spec, view, operation, obj.at, gvk)
        met = preconditions(spec.get("conditions"), view, operation, obj.at, gvk.kind)
        return all_of([matched, met, rule.applies_to(view, operation)])

    return takes


def _exempt_from_cel_policies(obj: Object, gvk: GroupVersionKind) -> Takes:
    spec = obj.node.get("spec")
    policies = {
        (reference.raw_text_at("kind"), reference.raw_text_at("name")) for reference in items(spec, "policyRefs")
    }
    # upstream: kyverno/kyverno pkg/cel/policies/vpol/compiler/policy.go, up to 1.19
    # Only the expressions of a policy use these keys.
    allows = any(obj.node.get("spec", key, 0) for key in ("images", "allowedValues"))

    def takes(rule: AdmissionRule, view: NamespaceView, operation: str) -> Applicability:
        if (rule.policy_kind, rule.policy_name) not in policies or (allows and rule.policy_kind not in IMAGE_POLICIES):
            return NO
        conditions = items(spec, "matchConditions")
        met = meets_conditions(conditions, view, operation, obj.at, "its match condition", gvk.kind)
        return all_of([met, rule.applies_to(view, operation)])

    return takes
