"""Policies with `matchConstraints` and CEL `validations`, as far as they reject every object of a kind.

Kubernetes' ValidatingAdmissionPolicy and Kyverno's ValidatingPolicy share this structure.
"""

from collections.abc import Callable, Sequence

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_set, items
from auditor.collectors.kubernetes.admission.cel_validations import rejects_every_object
from auditor.collectors.kubernetes.admission.extent import (
    NO,
    YES,
    Applicability,
    Reason,
    all_of,
    any_of,
    never,
    none_of,
    sometimes,
)
from auditor.collectors.kubernetes.admission.match_conditions import meets_conditions
from auditor.collectors.kubernetes.admission.refusals import object_defects
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind, matches_resource
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import (
    NamespaceView,
    is_selective,
    match_namespace_selector,
)
from auditor.collectors.kubernetes.patterns.references import COMPLETED
from auditor.collectors.kubernetes.policy_kind import Release
from auditor.readers.text.yaml import Node


def validating_rule(
    obj: Object,
    identity: str,
    gvk: GroupVersionKind,
    *,
    applies: Sequence[Callable[[NamespaceView], Applicability]],
    denies: Sequence[Applicability],
    release: Release | None = None,
) -> AdmissionRule:
    """Return a policy as a rule that rejects objects of one kind.

    `applies`: conditions on the namespace, in addition to `matchConstraints`. `denies`: conditions under which a
    violation is rejected. `release`: of the admission controller, None if unknown.
    """

    def sees(view: NamespaceView, operation: str) -> Applicability:
        return all_of([*(condition(view) for condition in applies), _match_resources(obj, view, operation, gvk)])

    return AdmissionRule(
        id=identity,
        policy_kind=obj.kind,
        policy_name=obj.name,
        rule_name="",
        at=obj.at(),
        claims=[],
        tape=COMPLETED,
        applies_to=sees,
        rejects=lambda _view, _modern: all_of(list(denies)),
        shortfalls=[
            Reason(f"the API server rejects it because {message}", obj.at(node))
            for message, node in object_defects(obj, release)
        ],
    )


def _match_resources(obj: Object, view: NamespaceView, operation: str, gvk: GroupVersionKind) -> Applicability:
    """Return whether the policy matches, and rejects, every object of the kind in a namespace."""
    constraints = obj.node.get("spec", "matchConstraints")
    if not is_set(constraints):
        return never("it has no `matchConstraints`", obj.at())
    rules = [_rule(rule, operation, gvk, obj) for rule in items(constraints, "resourceRules")]
    parts = [any_of(rules) if rules else never("it has no `resourceRules`", obj.at(constraints))]
    for rule in items(constraints, "excludeResourceRules"):
        excluded = NO if view.lacks_names(rule.texts_at("resourceNames")) else _rule(rule, operation, gvk, obj)
        parts.append(none_of(excluded, f"its `excludeResourceRules` exclude {gvk.kind}s", obj.at(rule)))
    conditions = items(obj.node, "spec", "matchConditions")
    parts.append(meets_conditions(conditions, view, operation, obj.at, "its match condition", gvk.kind))
    parts.append(selected_objects(constraints, view, obj))
    if validations := list(items(obj.node, "spec", "validations")):
        return all_of([*parts, rejects_every_object(validations, view, operation, obj.at, gvk)])
    return all_of([*parts, never("it has no `validations`", obj.at())])


def selected_objects(constraints: Node, view: NamespaceView, obj: Object, noun: str = "objects") -> Applicability:
    """Return whether `namespaceSelector` and `objectSelector` select the objects of a namespace."""
    selector, of_objects = constraints.get("namespaceSelector"), constraints.get("objectSelector")
    parts: list[Applicability] = []
    if is_selective(selector):
        parts.append(match_namespace_selector(selector, view, obj.at(selector)))
    if is_selective(of_objects):
        parts.append(sometimes(f"its `objectSelector` selects only {noun} with certain labels", obj.at(of_objects)))
    return all_of(parts)


def _rule(node: Node, operation: str, gvk: GroupVersionKind, obj: Object) -> Applicability:
    at, plural = obj.at(node), f"{gvk.kind.lower()}s"
    resources, operations = set(node.texts_at("resources")), set(node.texts_at("operations"))
    if not matches_resource(node, gvk.group, gvk.version, plural):
        return never(f"it matches {', '.join(sorted(resources)) or 'nothing'}, not {gvk.kind}s", at, other_kind=True)
    if not {operation, "*"} & operations:
        return never(f"it matches {', '.join(sorted(operations)) or 'no operation'}, not {operation}", at)
    if node.text_at("scope") == "Cluster":
        return NO
    if node.texts_at("resourceNames"):
        return sometimes(f"it matches only {gvk.kind}s named {', '.join(node.texts_at('resourceNames'))}", at)
    return YES
