"""Exemptions that Kyverno's ConfigMap and webhooks create: resource filters, excluded accounts, selectors and match
conditions. The path of a webhook shows which policies it affects."""

import re
from collections.abc import Collection, Iterable, Iterator
from typing import Any

import msgspec
from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption, Takes, excluded_requests
from auditor.collectors.kubernetes.admission.extent import NO, SOMETIMES, YES, Applicability
from auditor.collectors.kubernetes.admission.match_conditions import exempt_unless_met
from auditor.collectors.kubernetes.admission.requests import DEBUGGING, POD, GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selections import name_conditions, name_selector
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, is_selective, match_labels, match_names
from auditor.collectors.kubernetes.admission.webhooks import some_requests
from auditor.collectors.kubernetes.kyverno.controller import parse_json
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import IMAGE_POLICIES, RULE_POLICIES, WEBHOOK_PREFIXES
from auditor.collectors.kubernetes.kyverno.match import matches_kind
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node, TextError

SKIPPED = ("kube-system", "kube-public", "kube-node-lease", "kyverno")
_FILTER = re.compile(r"\[([^\[\]]{0,2000})\]")
_EXCLUDED = {
    "excludeGroups": "group",
    "excludeUsernames": "user",
    "excludeRoles": "role",
    "excludeClusterRoles": "ClusterRole",
}


# kubelets only create mirror Pods, and Kyverno's accounts create no production Pods
_HARMLESS = ("system:nodes", "system:serviceaccount:kyverno:")


def configured_exemptions(identity: str, kyverno: Kyverno, gvk: GroupVersionKind = POD) -> Iterator[PossibleExemption]:
    """Return the exemptions in the ConfigMap. `identity`: ID of the ConfigMap."""
    settings = kyverno.settings
    if settings is None:
        return
    if (setting := kyverno.setting("resourceFilters")) is not None:
        for text in dict.fromkeys(_FILTER.findall(setting[0])):
            if (takes := _filter_exemption(text, gvk)) is not None:
                how = f"Kyverno ignores {gvk.kind}s because of the resource filter `[{text}]`"
                part = join_id(identity, f"resourceFilters [{text}]")
                at = _line(settings, setting[1], f"[{text}]")
                yield PossibleExemption(part, "resourceFilters", at, how, takes)
    for key, account_type in _EXCLUDED.items():
        if (setting := kyverno.setting(key)) is None:
            continue
        for name in _excluded_names(setting[0]):
            how = f"Kyverno ignores {gvk.kind}s created by {account_type} `{name}`"
            yield PossibleExemption(
                join_id(identity, f"{key} {name}"), key, settings.at(setting[1]), how, some_requests
            )
    yield from _selectors(identity, kyverno, settings, gvk)


# upstream: kyverno/kyverno charts/kyverno/values.yaml, since 1.10
def default_exemptions(
    cluster: str, kyverno: Kyverno, at: At, views: Iterable[NamespaceView], gvk: GroupVersionKind = POD
) -> Iterator[PossibleExemption]:
    """Return the exemptions from Kyverno's default filters that affect production namespaces. They apply unless the
    ConfigMap sets other filters."""
    unsaid = kyverno.setting("resourceFilters") is None and (
        kyverno.settings is None or bool(kyverno.settings.generated)
    )  # the chart adds the default filters to other settings
    for name in SKIPPED if unsaid else ():
        takes = _filter_exemption(text := f"*/*,{name},*", gvk)
        if takes is not None and any(match_names([name], view) for view in views):
            how = f"Kyverno ignores {gvk.kind}s because of the default resource filter `[{text}]`"
            part = join_id(cluster, f"resourceFilters [{text}]")
            in_force = True if kyverno.installer is None else None
            yield PossibleExemption(part, "resourceFilters", at, how, takes, in_force=in_force)


def _line(settings: Object, node: Node, text: str) -> At:
    """Return the location of a filter within a text block, or that of the whole value."""
    lines = settings.document.data.decode(errors="replace").splitlines()
    for number in range(node.line, min(node.line + 400, len(lines) + 1)):
        if text in lines[number - 1]:
            return settings.document.at(line=number, column=lines[number - 1].index(text) + 1)
    return settings.at(node)


def _filter_exemption(text: str, gvk: GroupVersionKind) -> Takes | None:
    """Return the exemption for a filter `[Kind,namespace,name]`, None if it does not match objects of the kind. Kyverno
    does not ignore spaces."""
    parts = text.split(",")
    selects_objects = bool(parts[0]) and matches_kind(parts[0], "", gvk)
    if not parts[0] or len(parts) > 3 or not (selects_objects or (gvk is POD and matches_kind(parts[0], DEBUGGING))):
        return None
    debugging = not selects_objects
    namespace, name = (*parts[1:], "", "")[:2]
    if not namespace or (not name and (gvk is not POD or debugging)):
        return None

    # upstream: kyverno/kyverno pkg/config/types.go, up to 1.19
    def takes(_rule: AdmissionRule, view: NamespaceView, operation: str) -> Applicability:
        # A Pod with a generated name has no name yet.
        if (debugging and operation != "UPDATE") or (not name and operation != "CREATE"):
            return NO
        if match_names([namespace], view) and view.lacks_names([name]):
            return NO
        most = min(match_names([namespace], view), YES.low if name == "*" and not debugging else SOMETIMES)
        return Applicability(most, most)

    return takes


def _excluded_names(text: str) -> list[str]:
    """Return the excluded names, except those that `!` includes again."""
    names = [part.strip() for part in text.split(",")]
    included = [name[1:].strip() for name in names if name.startswith("!")]
    return [
        n
        for n in dict.fromkeys(names)
        if n and n[0] != "!" and not n.startswith(_HARMLESS) and not any(matches(i, n) for i in included)
    ]


def _selectors(identity: str, kyverno: Kyverno, settings: Object, gvk: GroupVersionKind) -> Iterator[PossibleExemption]:
    if (setting := kyverno.setting("webhooks")) and (node := parse_json(setting[0])):
        at = settings.at(setting[1])
        for part in node.items or (node,):
            yield from _selector_exemptions(part, join_id(identity, "webhooks"), "webhooks", at, gvk)
    if (setting := kyverno.setting("matchConditions")) and (node := parse_json(setting[0])) and node.items:
        key = "matchConditions"
        at, conditions = settings.at(setting[1]), list(items(node))
        how = f"Kyverno does not receive {gvk.kind}s that do not meet its match conditions"
        takes = _only_for_rules(exempt_unless_met(conditions, at, gvk))
        yield PossibleExemption(join_id(identity, key), key, at, how, takes, selects=name_conditions(conditions))


# upstream: kyverno/kyverno pkg/controllers/webhook/validating.go, up to 1.19
def _only_for_rules(takes: Takes) -> Takes:
    """Limit an exemption to ClusterPolicies and Policies."""
    return lambda rule, view, operation: takes(rule, view, operation) if rule.policy_kind in RULE_POLICIES else NO


def _selector_exemptions(
    node: Node, identity: str, setting: str, at: At, gvk: GroupVersionKind
) -> Iterator[PossibleExemption]:
    namespaces, objects = node.get("namespaceSelector"), node.get("objectSelector")
    if is_selective(namespaces):
        how = (
            f"Kyverno does not receive {gvk.kind}s from namespaces that the `namespaceSelector` of its webhook excludes"
        )
        yield PossibleExemption(
            f"{identity}.namespaceSelector", f"{setting}.namespaceSelector", at, how, excluded_requests(namespaces)
        )
    if is_selective(objects):
        how = f"Kyverno does not receive {gvk.kind}s with a label that the `objectSelector` of its webhook excludes"
        key, selects = "objectSelector", name_selector(objects)
        yield PossibleExemption(f"{identity}.{key}", f"{setting}.{key}", at, how, some_requests, selects=selects)


# upstream: kyverno/kyverno pkg/controllers/webhook/controller.go, since 1.10
def _copied_values(kyverno: Kyverno) -> dict[str, list[Any]]:
    """Return selectors and conditions of a webhook -> the values that Kyverno copies from its ConfigMap."""
    webhooks, conditions = (
        parse_json(value[0]) if (value := kyverno.setting(key)) is not None else None
        for key in ("webhooks", "matchConditions")
    )
    parts = (webhooks.items or [webhooks]) if webhooks is not None else []
    return {
        "namespaceSelector": [_to_data(part.get("namespaceSelector")) for part in parts],
        "objectSelector": [_to_data(part.get("objectSelector")) for part in parts],
        "matchConditions": [_to_data(conditions)],
    }


def _to_data(node: Node | None) -> Any:
    """Return a value as data. A value that is too large is never equal to another."""
    try:
        return node.plain() if node is not None else None
    except TextError:
        return object()


def webhook_exemptions(
    obj: Object, identity: str, kyverno: Kyverno, gvk: GroupVersionKind = POD
) -> Iterator[PossibleExemption]:
    """Return the exemptions in Kyverno's webhook configurations, except those that Kyverno copies from its
    ConfigMap."""
    copied = _copied_values(kyverno)
    for webhook in items(obj.node, "webhooks"):
        entries = {key: value for key, value in webhook.pairs() if _to_data(value) not in copied.get(key, ())}
        part, at = join_id(identity, webhook.text_at("name")), obj.at(webhook)
        exemptions = list(
            _selector_exemptions(msgspec.structs.replace(webhook, entries=entries), part, "webhook", at, gvk)
        )
        conditions = list(items(webhook, "matchConditions")) if "matchConditions" in entries else []
        if conditions:
            how = f"Kyverno does not receive {gvk.kind}s that do not meet the match conditions of its webhook"
            key = "matchConditions"
            takes, selects = exempt_unless_met(conditions, at, gvk), name_conditions(conditions)
            exemptions.append(PossibleExemption(f"{part}.{key}", f"webhook.{key}", at, how, takes, selects=selects))
        for exemption in exemptions:
            yield msgspec.structs.replace(exemption, applies_to=_limit_to_policies(exemption.applies_to, webhook, obj))


class _Route(Struct, frozen=True):
    """The policies that Kyverno evaluates for the requests of a webhook. Without `names`, all of these kinds."""

    kinds: Collection[str]
    names: Collection[str] = ()

    def names_policy(self, rule: AdmissionRule) -> bool:
        return rule.policy_kind in self.kinds and rule.policy_name in self.names


def _limit_to_policies(takes: Takes, webhook: Node, configuration: Object) -> Takes:
    """Limit an exemption of a webhook to the policies that depend on it. With an unknown path, all policies do."""
    route = _parse_route(webhook)
    if route is None:
        return takes
    routes = [(node, parsed) for node in items(configuration.node, "webhooks") if (parsed := _parse_route(node))]

    def depends(rule: AdmissionRule, view: NamespaceView) -> bool:
        if rule.policy_kind not in route.kinds:
            return False
        naming = [node for node, other in routes if other.names_policy(rule)]
        if route.names_policy(rule):  # namespaced policies can share a name
            return _selects(webhook, view) or not any(_selects(node, view) for node in naming)
        # Each image policy needs a validating webhook. Without its own, it receives no more than the others.
        needs_webhook = rule.policy_kind in IMAGE_POLICIES and configuration.kind == "ValidatingWebhookConfiguration"
        return not naming and (not route.names or needs_webhook)

    def limited(rule: AdmissionRule, view: NamespaceView, operation: str) -> Applicability:
        return takes(rule, view, operation) if depends(rule, view) else NO

    return limited


def _selects(webhook: Node, view: NamespaceView) -> bool:
    selector = webhook.get("namespaceSelector")
    return selector is None or selector.is_null or match_labels(selector, view).low == YES.low


def _parse_route(webhook: Node) -> _Route | None:
    path = webhook.text_at("clientConfig", "service", "path").split("/")[1:]
    match path or webhook.text_at("clientConfig", "url").split("/")[3:]:
        case ["validate" | "mutate", _, "finegrained", *name]:
            return _Route(RULE_POLICIES, ["/".join(name)])
        case ["validate" | "mutate", *_]:
            return _Route(RULE_POLICIES)
        case ["ivpol" | "nivpol" as prefix, _, *names] | [prefix, *names] if prefix in WEBHOOK_PREFIXES:
            return _Route([WEBHOOK_PREFIXES[prefix]], names)
    return None
