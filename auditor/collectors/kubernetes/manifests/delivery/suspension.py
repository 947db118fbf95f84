"""Finds objects of Flux and Argo CD that are not reconciled. The cluster has an earlier version of what they apply, or
none."""

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.sources import NO_SOURCES
from auditor.analysis.kubernetes.objects import Object
from auditor.readers.text.yaml import text_of

_FALSE = frozenset({"", "false", "no", "off", "null", "~"})
_SKIPPED = "argocd.argoproj.io/skip-reconcile"
_RECONCILE = "kustomize.toolkit.fluxcd.io/reconcile"


def find_suspension(obj: Object, flux: FluxSources = NO_SOURCES) -> str:
    """Return why an object or its source is not reconciled, "" if both are."""
    return next(filter(None, map(_own_suspension, (obj, *flux.find_sources(obj)))), "")


def _own_suspension(obj: Object) -> str:
    if obj.group.endswith(".toolkit.fluxcd.io"):
        if obj.node.text_at("spec", "suspend").lower() not in _FALSE:
            return f"{obj.kind} `{obj.name}` is suspended"
        if obj.node.text_at("metadata", "annotations", _RECONCILE) == "disabled":
            return f"{obj.kind} `{obj.name}` has the annotation `{_RECONCILE}: disabled`"
    elif obj.group == "argoproj.io":
        application = obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else obj.node
        if text_of(application, "metadata", "annotations", _SKIPPED).lower() not in _FALSE:
            return f"{obj.kind} `{obj.name}` has the annotation `{_SKIPPED}`"
    return ""
