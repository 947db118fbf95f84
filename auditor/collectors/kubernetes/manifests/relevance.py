"""Decides which objects matter for an audit, and which facts are uncertain if an object could not be read."""

import re

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.analysis.kubernetes.objects import VALUES, WORKLOADS, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.rollouts import OBJECTS
from auditor.collectors.kubernetes import updaters
from auditor.collectors.kubernetes.engines import KYVERNO_WEBHOOKS, is_any_controller
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS, find_kind
from auditor.collectors.kubernetes.workloads import may_migrate
from auditor.readers.text.yaml import text_of

CONTAINERS = "workload.containers"
"""The only field of a workload that matters if it is not a Deployment."""
_ADMISSION = frozenset(ADMISSION_KINDS)
_WEBHOOKS = frozenset({"MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"})
_POLICIES = frozenset(kind.kind for kind in POLICY_KINDS)
RELEVANT = WORKLOADS | _POLICIES | _WEBHOOKS | updaters.KINDS | {"Namespace", "ConfigMap", "Secret", VALUES, *OBJECTS}
"""Kinds of objects that controls evaluate, or that affect what they evaluate. Objects of other kinds
are relevant if they run Pods."""
CONTROLLERS = re.compile(r"kyverno|sigstore|cosign|policy-controller|connaisseur")
"""Matches the name or service of a webhook that belongs to an admission controller."""
_PERSON = re.compile(rb"""\bkind["']?\s{0,20}:\s{0,20}["']?(?:User|Group)\b""")


def binds_users(text: bytes) -> bool:
    """Return whether the text of a manifest seems to contain a binding for a user or group."""
    return b"RoleBinding" in text and _PERSON.search(text) is not None


def affected_facts(obj: Object) -> frozenset[str] | None:
    """Return the kinds of fact that an object can affect, None for any kind."""
    runs_pods = obj.runs_pods
    if (runs_pods or obj.kind in OBJECTS) and not is_any_controller(obj):
        workload = {"workload"} if obj.kind == "Deployment" else {CONTAINERS} if runs_pods else set()
        workload |= {"workload_migration"} if may_migrate(obj) else set()
        return frozenset({*workload, *(ROLLOUT_KINDS if obj.kind in OBJECTS else ())})
    if obj.kind in updaters.KINDS:
        return frozenset({"image_update"})
    policy_kind = find_kind(obj.group, obj.kind)
    if policy_kind is not None:
        affected = policy_kind.affects(obj.node.get("spec"))
        return _ADMISSION if affected is None else affected
    if runs_pods:  # an admission controller
        return _ADMISSION | {"workload"}
    if obj.kind in _WEBHOOKS | {"ConfigMap", "Secret", VALUES}:
        return _ADMISSION
    return frozenset() if obj.is_a("", "Namespace") else None


def is_unrelated(obj: Object) -> bool:
    """Return whether an object belongs to another product, although its kind has the name of a relevant one."""
    if obj.kind in _WEBHOOKS:
        names = [obj.name]
        for webhook in items(obj.node, "webhooks"):
            service = webhook.get("clientConfig", "service")
            names += [webhook.text_at("name"), *(text_of(value) for _, value in (service or webhook).pairs())]
        return not CONTROLLERS.search(" ".join(names))
    return obj.kind in _POLICIES and find_kind(obj.group, obj.kind) is None


def is_evaluated_if_unlisted(obj: Object) -> bool:
    """Return whether an object is evaluated with a doubt if a kustomization may omit it. Other objects are gaps."""
    policy_kind = find_kind(obj.group, obj.kind)
    if policy_kind is None:
        return obj.name in KYVERNO_WEBHOOKS
    return policy_kind.role != "reference" and not policy_kind.is_incomplete(obj.node.get("spec"))
