"""Determines whether a running cluster sends requests to admission controllers. Without a webhook, their policies have
no effect."""

from collections.abc import Callable, Iterator
from functools import cache

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import ENGINES, KYVERNO
from auditor.collectors.kubernetes.admission.namespaces import production_views
from auditor.collectors.kubernetes.admission.requests import POD, GroupVersionKind
from auditor.collectors.kubernetes.admission.webhooks import Webhook
from auditor.collectors.kubernetes.engines import KYVERNO_IMAGE_POLICIES, KYVERNO_WEBHOOKS
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.readers.text.yaml import Node, text_of

_MUTATING = "MutatingWebhookConfiguration"
_VERIFIED = "kyverno.io/verify-images"
"""Annotation that Kyverno adds to an object, not to its Pod template, when a ClusterPolicy verifies its images."""


def missing_webhook(engine: str, objects: str = "Pods") -> str:
    """Return a clause that says that no policy of an admission controller is in force."""
    return f"the cluster has no webhook that sends {objects} to {ENGINES[engine]}"


def find_unread_webhooks(manifests: Manifests) -> ManifestGap | None:
    """Return why the cluster may have further webhooks, None if all were read."""
    return next((each for each in manifests.unread if each.unlisted_resource[1].endswith("WebhookConfiguration")), None)


def kyverno_webhooks(
    manifests: Manifests, sort: GroupVersionKind = POD, *, image_policies: bool = False
) -> list[Webhook]:
    """Return the webhooks that send new objects of a kind to Kyverno. `image_policies`: for ImageValidatingPolicies,
    not for other policies."""
    return [
        webhook
        for webhook in _webhooks(manifests)
        if webhook.node.text_at("name").startswith(KYVERNO_IMAGE_POLICIES) is image_policies
        and any(_rule_matches(rule, sort) for rule in items(webhook.node, "rules"))
    ]


def why_admitted_without_kyverno(manifests: Manifests) -> str:
    """Return why the cluster admits requests when Kyverno is unavailable, whatever its policies set. "" if it
    does not, or if this is unknown."""
    if find_unread_webhooks(manifests) is not None:
        return ""
    webhooks = list(_webhooks(manifests))
    if not webhooks:
        return missing_webhook(KYVERNO, "requests")
    if all(webhook.failure_policy == "Ignore" for webhook in webhooks):
        return "the Kyverno webhooks in the cluster set Ignore"
    return ""


# upstream: kyverno/kyverno pkg/engine/internal/imageverifier.go, since 1.13
# upstream: kyverno/kyverno pkg/cel/policies/ivpol/engine/engine.go, since 1.19
def check_added_digests(manifests: Manifests) -> Callable[[Object], bool]:
    """Return a function that tells whether Kyverno may have added digests to the tags of a workload.

    An ImageValidatingPolicy leaves no annotation, so its mutating webhook counts instead.
    """

    @cache
    def is_mutated(sort: GroupVersionKind, namespace: str) -> bool:
        webhooks = kyverno_webhooks(manifests, sort, image_policies=True)
        return any(
            webhook.takes_in(view, "").high
            for webhook in webhooks
            if webhook.object.kind == _MUTATING
            for view in production_views([namespace], manifests)
        )

    is_unread = any(manifest_gap.unlisted_resource[1] == _MUTATING for manifest_gap in manifests.unread)
    has_kyverno = any(obj.group in KYVERNO_GROUPS for obj in manifests.objects) or any(
        manifest_gap.unlisted_resource[0] in KYVERNO_GROUPS for manifest_gap in manifests.unread
    )
    return lambda obj: (
        (is_unread and has_kyverno)
        or obj.node.get("metadata", "annotations", _VERIFIED) is not None
        or is_mutated(GroupVersionKind(obj.group, obj.version, obj.kind), obj.namespace)
    )


def _webhooks(manifests: Manifests) -> Iterator[Webhook]:
    for obj in manifests.objects:
        if obj.group == "admissionregistration.k8s.io" and obj.name in KYVERNO_WEBHOOKS:
            yield from (Webhook(obj, node) for node in items(obj.node, "webhooks"))


def _rule_matches(rule: Node, sort: GroupVersionKind) -> bool:
    expected = {"apiGroups": sort.group, "resources": f"{sort.kind.lower()}s", "operations": "CREATE"}
    for key, value in expected.items():
        values = {text_of(entry) for entry in rule.children(key)}
        if not values & {value, "*", "*/*"}:
            return False
    return True
