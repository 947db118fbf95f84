"""Determines from the paths of Kyverno's webhooks which policies depend on which webhook."""

from collections.abc import Collection

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.exemptions import Takes
from auditor.collectors.kubernetes.admission.extent import NO, YES, Applicability
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, match_labels
from auditor.collectors.kubernetes.kyverno.kinds import IMAGE_POLICIES, RULE_POLICIES, WEBHOOK_PREFIXES
from auditor.readers.text.yaml import Node


class _Route(Struct, frozen=True):
    """The policies that Kyverno evaluates for the requests of a webhook. Without `names`, all of these kinds."""

    kinds: Collection[str]
    names: Collection[str] = ()

    def names_policy(self, rule: AdmissionRule) -> bool:
        return rule.policy_kind in self.kinds and rule.policy_name in self.names


def limit_to_policies(takes: Takes, webhook: Node, configuration: Object) -> Takes:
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
