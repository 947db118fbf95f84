"""Policies with `matchConstraints` and CEL `validations`, as far as they reject every object of a kind.

Kubernetes' ValidatingAdmissionPolicy and Kyverno's ValidatingPolicy share this structure.
"""

from collections.abc import Callable, Sequence

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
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
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, is_empty, match_labels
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
    spec = obj.node.get("spec")
    constraints = spec.get("matchConstraints") if spec is not None else None
    if constraints is None or constraints.is_null:
        return never("it has no `matchConstraints`", obj.at())
    rules = [_rule(rule, operation, gvk, obj) for rule in items(constraints, "resourceRules")]
    parts = [
        any_of(rules) if rules else never("it has no `resourceRules`", obj.at(constraints)),
        *(
            none_of(
                _match_exclusion(rule, operation, gvk, obj, view),
                f"its `excludeResourceRules` exclude {gvk.kind}s",
                obj.at(rule),
            )
            for rule in items(constraints, "excludeResourceRules")
        ),
        meets_conditions(items(spec, "matchConditions"), view, operation, obj.at, "its match condition", gvk.kind),
        selected_objects(constraints, view, obj),
    ]
    validations = list(items(spec, "validations"))
    parts.append(
        rejects_every_object(validations, view, operation, obj.at, gvk)
        if validations
        else never("it has no `validations`", obj.at())
    )
    return all_of(parts)


def selected_objects(constraints: Node, view: NamespaceView, obj: Object, noun: str = "objects") -> Applicability:
    """Return whether `namespaceSelector` and `objectSelector` select the objects of a namespace."""
    selector, of_objects = constraints.get("namespaceSelector"), constraints.get("objectSelector")
    parts: list[Applicability] = []
    if selector is not None and not selector.is_null and not is_empty(selector):
        extent = match_labels(selector, view)
        text = f"its `namespaceSelector` does not select namespace `{view.name}`"
        why = () if extent.low else (Reason(text, obj.at(selector), other_namespace=True),)
        parts.append(Applicability(extent.low, extent.high, why, extent.doubts))
    if of_objects is not None and not of_objects.is_null and not is_empty(of_objects):
        parts.append(sometimes(f"its `objectSelector` selects only {noun} with certain labels", obj.at(of_objects)))
    return all_of(parts)


def _match_exclusion(
    node: Node, operation: str, gvk: GroupVersionKind, obj: Object, view: NamespaceView
) -> Applicability:
    return NO if view.lacks_names(node.texts_at("resourceNames")) else _rule(node, operation, gvk, obj)


def _rule(node: Node, operation: str, gvk: GroupVersionKind, obj: Object) -> Applicability:
    at, plural = obj.at(node), f"{gvk.kind.lower()}s"
    groups, versions, resources, operations = (
        set(node.texts_at(key)) for key in ("apiGroups", "apiVersions", "resources", "operations")
    )
    if not ({plural, "*", "*/*"} & resources and {gvk.group, "*"} & groups and {gvk.version, "*"} & versions):
        return never(f"it matches {', '.join(sorted(resources)) or 'nothing'}, not {gvk.kind}s", at, other_kind=True)
    if not {operation, "*"} & operations:
        return never(f"it matches {', '.join(sorted(operations)) or 'no operation'}, not {operation}", at)
    if node.text_at("scope") == "Cluster":
        return NO
    if node.texts_at("resourceNames"):
        return sometimes(f"it matches only {gvk.kind}s named {', '.join(node.texts_at('resourceNames'))}", at)
    return YES
