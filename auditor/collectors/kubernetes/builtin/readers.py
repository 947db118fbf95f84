"""Evaluates Kubernetes' ValidatingAdmissionPolicy with its bindings, as far as it rejects every object of a kind."""

from collections.abc import Iterable, Sequence

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items, texts
from auditor.collectors.kubernetes.admission.extent import (
    YES,
    Applicability,
    all_of,
    any_of,
    never,
    uncertain,
    with_doubt,
)
from auditor.collectors.kubernetes.admission.match_constraints import selected_objects, validating_rule
from auditor.collectors.kubernetes.admission.policy_readers import WorkloadPolicyReaders
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.builtin import kinds
from auditor.readers.text.yaml import text_of


def workload_policy_readers(objects: Sequence[Object], gvk: GroupVersionKind) -> WorkloadPolicyReaders:
    """Return the readers of the kinds that can reject all workloads of a kind."""
    bindings = [obj for obj in objects if obj.is_a(kinds.GROUP, kinds.VALIDATING_ADMISSION_POLICY_BINDING.kind)]

    def read_policy(obj: Object, identity: str) -> Iterable[AdmissionRule]:
        return [_build_rule(obj, identity, bindings, gvk)]

    return {kinds.VALIDATING_ADMISSION_POLICY: read_policy}


def _build_rule(obj: Object, identity: str, bindings: Iterable[Object], gvk: GroupVersionKind) -> AdmissionRule:
    """Return a ValidatingAdmissionPolicy as a rule. It applies where one of its `bindings` rejects objects."""
    spec = obj.node.get("spec")
    # upstream: kubernetes-sigs/kustomize api/internal/konfig/builtinpluginconsts/namereference.go, since 5.5
    own_bindings = [
        binding for binding in bindings if binding.node.text_at("spec", "policyName") in {obj.name, *obj.former_names}
    ]
    denies: list[Applicability] = []
    if text_of(spec, "failurePolicy") == "Ignore":
        reason = "its `failurePolicy` is Ignore, so objects are admitted if the policy cannot be evaluated"
        denies.append(never(reason, obj.at(obj.node.get("spec", "failurePolicy"))))
    if obj.node.get("spec", "paramKind") is not None:
        denies.append(uncertain("it has parameters, and it is unknown whether the cluster has them"))

    def match_bindings(view: NamespaceView) -> Applicability:
        if not own_bindings:
            return never("it has no ValidatingAdmissionPolicyBinding, so it has no effect", obj.at())
        return any_of([with_doubt(_match_binding(binding, view), binding.unlisted) for binding in own_bindings])

    return validating_rule(obj, identity, gvk, applies=[match_bindings], denies=denies)


def _match_binding(binding: Object, view: NamespaceView) -> Applicability:
    """Return whether a binding rejects the objects of a namespace that violate its policy."""
    spec = binding.node.get("spec")
    actions, at = texts(spec, "validationActions"), binding.at(binding.node.get("spec", "validationActions") or spec)
    if "Deny" not in actions:
        listed = ", ".join(actions) or "empty"
        return never(f"the `validationActions` of its binding `{binding.name}` are {listed}, not Deny", at)
    # upstream: kubernetes/kubernetes pkg/apis/admissionregistration/validation/validation.go, up to 1.34
    if "Warn" in actions:
        return never(f"its binding `{binding.name}` combines Deny and Warn, which the API server rejects", at)
    resources = binding.node.get("spec", "matchResources")
    if resources is None or resources.is_null:
        return YES
    extents = [selected_objects(resources, view, binding)]
    if any(True for key in ("resourceRules", "excludeResourceRules") for _ in items(resources, key)):
        extents.append(uncertain(f"its binding `{binding.name}` restricts it to some objects"))
    return all_of(extents)
