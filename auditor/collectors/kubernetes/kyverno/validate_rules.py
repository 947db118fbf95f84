"""Kyverno's `validate` rules and ValidatingPolicies, as far as they reject every object of a kind."""

import re
from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items, texts
from auditor.collectors.kubernetes.admission.cel_validations import rejects_every_object
from auditor.collectors.kubernetes.admission.extent import (
    ALWAYS,
    YES,
    Applicability,
    Reason,
    all_of,
    never,
    sometimes,
    uncertain,
)
from auditor.collectors.kubernetes.admission.match_constraints import validating_rule
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind, Place
from auditor.collectors.kubernetes.admission.rules import AdmissionRule, in_namespace
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.kyverno.effective_action import release, validate_rule_rejects
from auditor.collectors.kubernetes.kyverno.failure_policy import failure_policy
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import NAMESPACED_VALIDATING_POLICY
from auditor.collectors.kubernetes.kyverno.policies import Policy, Rule
from auditor.collectors.kubernetes.kyverno.preconditions import preconditions
from auditor.collectors.kubernetes.kyverno.verify_images_rules import rule_applies
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.references import COMPLETED
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node, text_of

_EXCLUDED_PREFIX = re.compile(r"!\s*([^*?]+)\*+")


def validate_rules(
    policy: Policy, refused: list[Remark], kyverno: Kyverno, gvk: GroupVersionKind, *, others_select_labels: bool
) -> Iterator[AdmissionRule]:
    """Return a rule for each `validate` rule of a policy. `others_select_labels`: whether another policy selects namespaces by
    labels."""
    for number, rule in enumerate(policy.rules):
        if rule.validate is None:
            continue
        yield AdmissionRule(
            id=join_id(policy.id, rule.name or str(number)),
            policy_kind=policy.object.kind,
            policy_name=f"{policy.namespace}/{policy.object.name}" if policy.namespace else policy.object.name,
            rule_name=rule.name,
            at=policy.at(rule.node),
            claims=[],
            tape=COMPLETED,
            applies_to=partial(_sees, policy, rule, gvk),
            rejects=partial(_denies, policy, rule, kyverno, others_select_labels=others_select_labels),
            policy_defects=refused,
        )


def _sees(policy: Policy, rule: Rule, gvk: GroupVersionKind, view: NamespaceView, operation: str) -> Applicability:
    conditions = [
        rule_applies(policy, rule, view, operation, gvk),
        _rejects_all(rule.validate or rule.node, view, operation, policy.at, gvk),
    ]
    admission = policy.spec("admission")
    if admission is not None and admission.text.lower() in {"false", "no", "off"}:
        reason = "its `spec.admission` is false, so it does not apply at admission"
        conditions.append(never(reason, policy.at(admission)))
    return all_of(conditions)


def _denies(
    policy: Policy, rule: Rule, kyverno: Kyverno, view: NamespaceView, modern: bool, *, others_select_labels: bool
) -> Applicability:
    version = release(kyverno.version_text, modern=modern)
    rejects = validate_rule_rejects(policy, rule, view, version, others_select_labels=others_select_labels)
    return all_of([rejects, _rejects_if_unavailable(policy.failure_policy, kyverno, policy.at(rule.node))])


def _rejects_if_unavailable(policy_setting: str, kyverno: Kyverno, at: At) -> Applicability:
    """Return whether requests are rejected when Kyverno is unavailable."""
    effective, reason = failure_policy(policy_setting, kyverno)
    if effective is None:
        return uncertain(reason)
    if effective == "Fail":
        return YES
    cause = "" if policy_setting == "Ignore" else f" ({reason})"
    return never(f"its failure policy is Ignore{cause}, so objects are admitted while Kyverno is unavailable", at)


def _rejects_all(
    validate: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind
) -> Applicability:
    """Return whether a validation rejects every object of the kind."""
    deny = validate.get("deny")
    if deny is not None and not deny.is_null:
        return _evaluate_deny(deny, view, operation, location_of, gvk)
    for key in ("pattern", "anyPattern"):
        pattern = validate.get(key)
        if pattern is not None and not pattern.is_null:
            patterns = list(pattern.children()) if key == "anyPattern" else [pattern]
            narrowed = next((anchor for alternative in patterns for anchor in _anchors(alternative, gvk)), None)
            if patterns and all(_is_unsatisfiable(each, gvk) or _excludes_image(each, view) for each in patterns):
                if narrowed is None:
                    return YES
                reason = f"its `{key}` applies only to {gvk.kind}s that match `{narrowed[0]}`"
                return sometimes(reason, location_of(narrowed[1]))
            return sometimes(f"{gvk.kind}s can satisfy its `{key}`", location_of(pattern), partial=True)
    expressions = list(items(validate, "cel", "expressions"))
    if expressions:
        return rejects_every_object(expressions, view, operation, location_of, gvk)
    return sometimes(f"it does not reject every {gvk.kind}", location_of(validate), partial=True)


def _evaluate_deny(
    deny: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind
) -> Applicability:
    conditions = deny.get("conditions")
    if conditions is None or conditions.is_null:
        return YES
    extent = preconditions(conditions, view, operation, location_of, gvk.kind)
    if extent.low == ALWAYS:
        return YES
    reason = Reason(f"it rejects only {gvk.kind}s that meet its conditions", location_of(conditions))
    return replace(extent, why=(reason,))


# upstream: kyverno/kyverno pkg/engine/validate/validate.go, up to 1.19
def _anchors(pattern: Node, gvk: GroupVersionKind) -> Iterator[tuple[str, Node]]:
    """Return the conditions `(key)` and `<(key)` that an object may not meet. Kyverno then skips the rule."""
    for key, value in pattern.pairs():
        if key.startswith(("(", "<(")):
            expected = _identity(gvk).get(key.strip("<()"))
            if expected is None or value.kind != "scalar" or not _matches(value.text, expected):
                yield key, value
        else:
            yield from _anchors(value, gvk)
    for child in pattern.children():
        yield from _anchors(child, gvk)


def _identity(gvk: GroupVersionKind) -> dict[str, str]:
    return {"kind": gvk.kind, "apiVersion": f"{gvk.group}/{gvk.version}" if gvk.group else gvk.version}


def _is_unsatisfiable(pattern: Node, gvk: GroupVersionKind) -> bool:
    """Return whether no object of the kind can match a pattern."""
    for key, value in pattern.pairs():
        name = key.strip()
        if name.startswith("X(") and name.removeprefix("X(").rstrip(")") in {"kind", "apiVersion", "spec", "metadata"}:
            return True
        expected = _identity(gvk).get(name)
        if expected is not None and value.kind == "scalar" and not _matches(value.text, expected):
            return True
    return False


def _excludes_image(pattern: Node, view: NamespaceView) -> bool:
    """Return whether a pattern such as `image: "!PREFIX*"` excludes the image of the Deployments in question."""
    containers = list(items(pattern, "spec", "template", "spec", "containers"))
    text = containers[0].raw_text_at("image") if containers else ""
    found = (_EXCLUDED_PREFIX.fullmatch(part.strip()) for part in text.split("&") if "|" not in text)
    return view.deployments is not None and any(view.deployments.have_image(each[1]) for each in found if each)


def _matches(pattern: str, value: str) -> bool:
    """Return whether a text matches Kyverno's pattern, with `|` for alternatives, `&` for several conditions and `!`
    for negation."""

    def is_met(part: str) -> bool:
        return not matches(part[1:].strip(), value) if part.startswith("!") else matches(part, value)

    return any(all(is_met(part.strip()) for part in choice.split("&")) for choice in pattern.split("|"))


def validating_policy_rule(obj: Object, identity: str, kyverno: Kyverno, gvk: GroupVersionKind) -> AdmissionRule:
    """Return a ValidatingPolicy as a rule. By default it rejects objects at admission."""
    spec = obj.node.get("spec")
    actions, mode = texts(spec, "validationActions"), text_of(spec, "evaluation", "mode")
    denies = [_rejects_if_unavailable(text_of(spec, "failurePolicy"), kyverno, obj.at(spec))]
    if actions and "Deny" not in actions:
        reason = "its `validationActions` do not contain Deny, so it only reports"
        denies.append(never(reason, obj.at(obj.node.get("spec", "validationActions"))))
    if mode not in {"", "Kubernetes"} or text_of(spec, "evaluation", "admission", "enabled").lower() == "false":
        denies.append(never("it does not apply at admission", obj.at(obj.node.get("spec", "evaluation"))))
    namespace = (obj.namespace or "default") if obj.kind == NAMESPACED_VALIDATING_POLICY.kind else ""
    applies = [lambda view: in_namespace(namespace, view, obj.at())]
    return validating_rule(obj, identity, gvk, applies=applies, denies=denies, release=kyverno.version)
