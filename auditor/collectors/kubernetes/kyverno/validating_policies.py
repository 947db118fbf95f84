"""Kyverno's ValidatingPolicy, as far as it rejects every object of a kind."""

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import texts
from auditor.collectors.kubernetes.admission.extent import never
from auditor.collectors.kubernetes.admission.match_constraints import validating_rule
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule, in_namespace
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import NAMESPACED_VALIDATING_POLICY
from auditor.collectors.kubernetes.kyverno.validate_rules import rejects_if_unavailable
from auditor.readers.text.yaml import text_of


def validating_policy_rule(obj: Object, identity: str, kyverno: Kyverno, gvk: GroupVersionKind) -> AdmissionRule:
    """Return a ValidatingPolicy as a rule. By default it rejects objects at admission."""
    spec = obj.node.get("spec")
    actions, mode = texts(spec, "validationActions"), text_of(spec, "evaluation", "mode")
    denies = [rejects_if_unavailable(text_of(spec, "failurePolicy"), kyverno, obj.at(spec))]
    if actions and "Deny" not in actions:
        denies.append(
            never(
                "its `validationActions` do not contain Deny, so it only reports",
                obj.at(obj.node.get("spec", "validationActions")),
            )
        )
    if mode not in {"", "Kubernetes"} or text_of(spec, "evaluation", "admission", "enabled").lower() == "false":
        denies.append(never("it does not apply at admission", obj.at(obj.node.get("spec", "evaluation"))))
    namespace = (obj.namespace or "default") if obj.kind == NAMESPACED_VALIDATING_POLICY.kind else ""
    return validating_rule(
        obj,
        identity,
        gvk,
        applies=[lambda view: in_namespace(namespace, view, obj.at())],
        denies=denies,
        release=kyverno.version,
    )
