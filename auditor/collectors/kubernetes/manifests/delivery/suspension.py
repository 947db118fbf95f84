"""Finds objects of Flux and Argo CD that are not reconciled. The cluster has an earlier version of what they apply, or
none."""

from __future__ import annotations

from collections.abc import Iterable
from os.path import commonpath

from auditor.analysis.kubernetes.objects import Object
from auditor.readers.text.yaml import text_of

_FALSE = frozenset({"", "false", "no", "off", "null", "~"})
_SKIPPED = "argocd.argoproj.io/skip-reconcile"
_RECONCILE = "kustomize.toolkit.fluxcd.io/reconcile"


def find_suspension(obj: Object, objects: Iterable[Object] = ()) -> str:
    """Return why an object or its source among `objects` is not reconciled, "" if both are."""
    reason = _own_suspension(obj)
    source = None if reason else _find_source(obj, objects)
    return reason if source is None else _own_suspension(source)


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


def _find_source(obj: Object, objects: Iterable[Object]) -> Object | None:
    """Return the source of a Kustomization or HelmRelease. Several clusters can use the same name, so the nearest file
    counts."""
    reference = obj.node.get("spec", "sourceRef") or obj.node.get("spec", "chart", "spec", "sourceRef")
    if reference is None:
        return None
    key = (reference.text_at("kind") or "GitRepository", reference.text_at("name"))
    return max(
        (source for source in objects if (source.kind, source.name) == key),
        key=lambda source: (
            len(commonpath([f"/{source.document.uri}", f"/{obj.document.uri}"])),
            _own_suspension(source),
        ),
        default=None,
    )
