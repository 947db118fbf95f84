"""Determines whether the cluster has a policy that a manifest contains.

A kustomization can omit the policy, an annotation can prevent its use, and another policy can have the same name.
"""

from auditor.analysis.kubernetes.objects import Object

_KEPT_BACK = {
    "argocd.argoproj.io/hook": frozenset({"Skip", "SyncFail", "PostDelete"}),
    "kustomize.toolkit.fluxcd.io/reconcile": frozenset({"disabled"}),
    "helm.sh/hook": frozenset(
        {"test", "test-success", "test-failure", "pre-delete", "post-delete", "pre-rollback", "post-rollback"}
    ),
}
"""Annotations and values with which Argo CD, Flux or Helm do not apply an object as part of a release."""
_EXPIRES = "cleanup.kyverno.io/ttl"
"""Label that makes Kyverno delete an object after a certain time."""


def reasons_for_absence(obj: Object, identity: str) -> list[str]:
    """Return the reasons why the cluster may not have an object, or may soon delete it."""
    reasons = [obj.unlisted] if obj.unlisted else []
    if identity.endswith((")", " again")):
        reasons.append("several files define a policy with this name, and it is unknown which one the cluster uses")
    for key, values in _KEPT_BACK.items():
        hooks = {part.strip() for part in obj.node.text_at("metadata", "annotations", key).split(",")}
        if hooks <= values:
            reasons.append(f"annotation `{key}` may prevent {obj.kind} `{obj.name}` from being applied")
    if expires := obj.node.text_at("metadata", "labels", _EXPIRES):
        reasons.append(f"label `{_EXPIRES}` deletes {obj.kind} `{obj.name}` after {expires[:40]}")
    return reasons
