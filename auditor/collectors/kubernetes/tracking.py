"""Reads the marks with which Argo CD and Flux track the objects that they apply."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Object

TRACKING_ID = "argocd.argoproj.io/tracking-id"
_INSTANCE_LABELS = ("app.kubernetes.io/instance", "argocd.argoproj.io/instance")
_FLUX = {"Kustomization": "kustomize.toolkit.fluxcd.io", "HelmRelease": "helm.toolkit.fluxcd.io"}


# upstream: argoproj/argo-cd util/argo/resource_tracking.go, since 2.2
def list_trackers(obj: Object) -> Iterator[str]:
    """Yield `Application/NAME`, and `KIND/NAMESPACE/NAME` for Flux. Outside of the namespace of Argo CD, the name of an
    Application is NAMESPACE_NAME. Helm charts also set the label of Argo CD 2, so only the Application confirms it."""
    metadata = obj.node.get("metadata") or obj.node
    labeled = (metadata.text_at("labels", label) for label in _INSTANCE_LABELS)
    names = [annotated] if (annotated := read_application(obj)) else labeled
    yield from (f"Application/{name}" for name in dict.fromkeys(names) if name)
    for kind, group in _FLUX.items():
        if name := metadata.text_at("labels", f"{group}/name"):
            yield f"{kind}/{metadata.text_at('labels', f'{group}/namespace')}/{name}"


def read_application(obj: Object) -> str:
    """Return the name of the Application in the tracking annotation of an object, "" if it has none."""
    return obj.node.text_at("metadata", "annotations", TRACKING_ID).partition(":")[0]
