"""Determines whether Kyverno rejects objects that violate a rule. Several fields set the action, and their precedence
depends on the version of Kyverno."""

import re
from collections.abc import Callable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.values import filters, is_set
from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER, YES, Applicability, Reason, all_of, any_of
from auditor.collectors.kubernetes.admission.selectors import (
    NamespaceView,
    is_selective,
    match_labels,
    match_names,
)
from auditor.collectors.kubernetes.kyverno.policies import Override, Policy, Rule
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.readers.text.yaml import Node

ENFORCING = frozenset({"Enforce", "enforce"})
# upstream: kyverno/kyverno api/kyverno/v1/rule_types.go, since 1.13
ACTIONS_OF_RULES = (1, 13)
"""First version in which a rule can set an action. Earlier versions of the API server remove it."""


_UNKNOWN_LABELS = (
    "whether an override can select by namespace labels depends on the Kyverno version and on the other policies"
)


class Release(Struct, frozen=True):
    """The version of Kyverno for which an action is determined."""

    number: tuple[int, ...] | None = None
    """Such as (1, 13, 5). None if unknown."""
    modern: bool = True
    """Whether to assume version 1.19 or later if the number is unknown. See `Kyverno.modes`."""

    def is_at_least(self, *number: int) -> bool | None:
        """Return whether this is the given version or a later one, None if unknown."""
        return None if self.number is None else self.number >= number


def release(text: str | None, *, modern: bool) -> Release:
    """Parse a version."""
    return Release(tuple(int(part) for part in re.findall(r"[0-9]{1,4}", text)[:3]) if text else None, modern)


class Action(Struct, frozen=True):
    """What happens to an object that violates a rule."""

    overrides: list[Override]
    """The first override that matches the namespace applies."""
    default: str
    """Action for other namespaces."""
    rule: Rule | None = None
    """Rule that sets the default, None if the policy sets it."""


# upstream: kyverno/kyverno pkg/engine/api/engineresponse.go, since 1.19
def action_of(policy: Policy, rule: Rule, kyverno: Release) -> Action:
    """Return the action of a `verifyImages` rule. Before 1.19, the first rule with an action determined it for the
    whole policy."""
    if not kyverno.modern:
        return _policy_action(policy, kyverno)
    explicit = explicit_action(rule)
    return Action([], explicit, rule) if explicit else Action(policy.overrides, policy.action)


def verify_rule_rejects(policy: Policy, rule: Rule, view: NamespaceView, kyverno: Release) -> Applicability:
    """Return whether a `verifyImages` rule rejects images in a namespace."""
    action = action_of(policy, rule, kyverno)
    return _with_possible_labels(
        _sees_labels(policy, kyverno), view, lambda seen: _rejects_violations(action, seen, policy)
    )


def effective_actions(policy: Policy, rule: Rule, kyverno: Release) -> Iterator[Action]:
    """Return the action of a `verifyImages` rule without overrides that have no effect.

    Returns two actions if it is unknown whether Kyverno evaluates overrides with the labels of namespaces.
    """
    action, labels = action_of(policy, rule, kyverno), _sees_labels(policy, kyverno)
    for with_labels in (True, False):
        if labels is None or labels is with_labels:
            yield _without_ineffective_overrides(action, labels_known=with_labels)


def _without_ineffective_overrides(action: Action, *, labels_known: bool) -> Action:
    overrides: list[Override] = []
    for override in action.overrides:
        selector = override.selector
        if selector is not None and (not labels_known or not is_selective(selector)):
            if match_labels(selector, NamespaceView("", unlabelled=True)).high == NEVER:
                continue
            selector = None
        if selector is None and (not override.namespaces or "*" in override.namespaces):
            return Action(overrides, override.action)
        overrides.append(replace(override, selector=selector))
    return replace(action, overrides=overrides)


def validate_rule_rejects(
    policy: Policy, rule: Rule, view: NamespaceView, kyverno: Release, *, others_select_labels: bool = False
) -> Applicability:
    """Return whether a `validate` rule rejects objects in a namespace.

    Kyverno determines the action twice, in the policy cache and in the engine, and both must enforce it. `others_select_labels`:
    whether another validating policy selects namespaces by labels. Kyverno may then know the labels for this policy,
    too.
    """
    own_rule = rule if rule.action else None
    # upstream: kyverno/kyverno pkg/policycache/cache.go, since 1.16.3
    cached = Action(rule.overrides or policy.overrides, rule.action or policy.action, own_rule)
    # upstream: kyverno/kyverno pkg/engine/api/engineresponse.go, since 1.19
    overrides = rule.overrides if rule.action else [*rule.overrides, *policy.overrides]
    engine = Action(overrides, cached.default, own_rule) if kyverno.modern else _policy_action(policy, kyverno)
    labels = _sees_labels(policy, kyverno)
    effective = _with_possible_labels(
        None if others_select_labels and not labels else labels,
        view,
        lambda seen: _rejects_violations(engine, seen, policy),
    )
    if kyverno.is_at_least(1, 16, 3) is False:
        return effective
    return all_of([_rejects_violations(cached, view, policy, either=True), effective])


# upstream: kyverno/kyverno pkg/utils/engine/labels.go, since 1.13.5
def _sees_labels(policy: Policy, kyverno: Release) -> bool | None:
    """Return whether Kyverno knows the labels of namespaces when it evaluates the overrides of a policy.

    From 1.13.5, it reads them only if a rule selects namespaces by labels, and from 1.16.3 also if an override of a
    rule does.
    """
    if selects_by_labels(policy):
        return True
    selects_in_override = any(override.selector is not None for rule in policy.rules for override in rule.overrides)
    before, since = kyverno.is_at_least(1, 13, 5), kyverno.is_at_least(1, 16, 3)
    return None if before is None else not before or (selects_in_override and since is True)


def selects_by_labels(policy: Policy) -> bool:
    """Return whether a rule selects namespaces by their labels."""
    blocks = (rule.node.get(key) for rule in policy.rules for key in ("match", "exclude"))
    return any(
        is_set(resource_filter.get("resources", "namespaceSelector"))
        for block in blocks
        for resource_filter in filters(block)
    )


def _with_possible_labels(
    labels: bool | None, view: NamespaceView, ask: Callable[[NamespaceView], Applicability]
) -> Applicability:
    """Evaluate a condition with the labels of the namespace, without them, or both ways if it is unknown whether
    Kyverno knows them."""
    extents = [
        ask(variant)
        for variant, possible in ((view, labels is not False), (replace(view, unlabelled=True), labels is not True))
        if possible
    ]
    low, high = min(extent.low for extent in extents), max(extent.high for extent in extents)
    reasons = tuple(dict.fromkeys(part for extent in extents for part in extent.why))
    doubts = tuple(dict.fromkeys(part for extent in extents for part in extent.doubts))
    if len({(extent.low, extent.high) for extent in extents}) > 1:
        doubts += (_UNKNOWN_LABELS,)
    return Applicability(low, high, reasons, doubts)


def explicit_action(rule: Rule) -> str:
    """Return the action that a `verifyImages` rule sets: Enforce if one of its entries does, otherwise that of the
    first entry with an action. "" if there is none."""
    actions = [entry.action for entry in rule.entries if entry.action]
    return "Enforce" if "Enforce" in actions else actions[0] if actions else ""


# upstream: kyverno/kyverno pkg/validation/policy/validate.go, since 1.8
def contradicting_override(overrides: list[Override]) -> Node | None:
    """Return the first override that sets a different action for a namespace than an earlier one, None if there is
    none."""
    for number, override in enumerate(overrides):
        for earlier in overrides[:number]:
            contradicts = (override.action in ENFORCING) is (earlier.action in ENFORCING)
            if not contradicts and any(
                matches(a, b) or matches(b, a) for a in override.namespaces for b in earlier.namespaces
            ):
                return override.node
    return None


def _entries_action(rule: Rule, kyverno: Release) -> str:
    """Return the action that the entries of a rule set. Before 1.18, only the first entry counts."""
    return rule.entries[0].action if rule.entries and kyverno.is_at_least(1, 18) is False else explicit_action(rule)


# upstream: kyverno/kyverno pkg/engine/api/engineresponse.go, up to 1.18
def _policy_action(policy: Policy, kyverno: Release) -> Action:
    """Return the action of all rules in a policy. The first rule with an action or a matching override determines
    it."""
    overrides: list[Override] = []
    for rule in policy.rules if kyverno.is_at_least(*ACTIONS_OF_RULES) is not False else ():
        overrides += rule.overrides
        if default := rule.action or _entries_action(rule, kyverno):
            return Action(overrides, default, rule)
    return Action([*overrides, *policy.overrides], policy.action)


def _rejects_violations(action: Action, view: NamespaceView, policy: Policy, *, either: bool = False) -> Applicability:
    """Return whether violations are rejected in a namespace. If labels are unknown, all possible results are combined.

    `either`: whether an override applies if only its names or only its selector match.
    """
    outcomes: list[str] = []
    reasons: list[Reason] = []
    doubts: list[str] = []
    for override in action.overrides:
        matched = _takes_in(override, view, either=either)
        if matched.high == NEVER:
            continue
        outcomes.append(override.action)
        doubts.extend(matched.doubts)
        if override.action not in ENFORCING:
            text = f"an override changes its failure action to {override.action} in namespace `{view.name}`"
            reasons.append(Reason(text, policy.at(override.node)))
            if matched.known and matched.low != ALWAYS:  # in a part of the glob, violations are only reported
                return Applicability(NEVER, NEVER, tuple(reasons))
        if matched.low == ALWAYS:
            break
    else:
        outcomes.append(action.default)
        if action.default not in ENFORCING:
            reasons.append(_default_why(policy, action))
    enforced = {outcome in ENFORCING for outcome in outcomes}
    if enforced == {True}:
        return YES
    if True in enforced and doubts:
        return Applicability(NEVER, ALWAYS, tuple(reasons), tuple(doubts))
    return Applicability(NEVER, NEVER, tuple(reasons))


def _default_why(policy: Policy, action: Action) -> Reason:
    if action.rule is not None:
        text = f"its action is {action.default} (set in rule `{action.rule.name}`), which only reports"
        return Reason(text, policy.at(action.rule.node))
    node = policy.object.node.get("spec", "validationFailureAction")
    reason = "its action is Audit" if node is not None else "it sets no action, and the default is Audit"
    return Reason(f"{reason}, which only reports", policy.at(node or policy.object.node.get("spec")))


def _takes_in(override: Override, view: NamespaceView, *, either: bool = False) -> Applicability:
    if not override.namespaces and override.selector is None:
        return YES
    extents: list[Applicability] = []
    if override.namespaces:
        matched = match_names(override.namespaces, view)
        extents.append(Applicability(matched, matched))
    if override.selector is not None:
        extents.append(match_labels(override.selector, view))
    return any_of(extents) if either else all_of(extents)
