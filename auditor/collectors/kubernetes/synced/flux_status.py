"""Reads what a Kustomization or HelmRelease of Flux has applied.

`Ready` stays true after an edit, while the object is suspended, and while Git cannot be read.
"""

from collections.abc import Mapping

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.production_branches import COMMIT
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.status import Revision, Status
from auditor.readers.text.yaml import Node

_CHECK = "Run `flux get all -n {}`, and correct the errors that it shows."


# upstream: fluxcd/kustomize-controller api/v1/kustomization_types.go, since 1.0
def read_status(delivery: Running, charts: Mapping[str, Object]) -> Status:
    """Return the status of a delivery. `charts`: the HelmCharts of its cluster by NAMESPACE/NAME."""
    obj, sources = delivery.obj, [each.obj for each in delivery.sources]
    at, hint = obj.at(obj.node.get("status")), _CHECK.format(obj.namespace)
    revisions = _list_revisions(obj, sources, charts)
    for each in (obj, *sources):
        if each.node.text_at("spec", "suspend") == "true":
            return Status(state="suspended", at=each.at(each.node.get("spec", "suspend")), revisions=revisions or [])
    if _get_condition(obj, "Ready") is None:
        return Status(state=None, at=at, reason="Flux has not reconciled it", hint=hint)
    # A HelmRepository for a registry has no status.
    if failing := next((it for it in sources if it.kind != "HelmRepository" and not _is_true(it, "Ready")), None):
        reason = f"its {failing.kind} `{failing.name}` is not ready"
        return Status(state=None, at=at, reason=reason, hint=_CHECK.format(failing.namespace))
    if revisions is None:
        return Status(state=None, at=at, reason="it names no commit of an existing GitRepository", hint=hint)
    is_current = obj.node.text_at("status", "observedGeneration") == obj.node.text_at("metadata", "generation")
    if not is_current or not _is_true(obj, "Ready"):
        # A Kustomization keeps its last applied commit after a failure. The status of a HelmRelease has no values.
        is_changing = not is_current or obj.kind == "HelmRelease"
        return Status(state="pending", at=at, revisions=revisions, is_changing=is_changing)
    if _is_true(obj, "Drifted"):
        return Status(state="edited", at=obj.at(_get_condition(obj, "Drifted")), revisions=revisions)
    return Status(state="synced", at=at, revisions=revisions)


def _list_revisions(obj: Object, sources: list[Object], charts: Mapping[str, Object]) -> list[Revision] | None:
    """Return the applied commit, none for a registry, and None if it is missing."""
    repository = next((each for each in sources if each.kind == "GitRepository"), None)
    if repository is None:
        user = obj.node.get("spec", "chart", "spec") or obj.node.get("spec") or obj.node
        return None if user.text_at("sourceRef", "kind") == "GitRepository" else []
    holder = obj if obj.kind == "Kustomization" else charts.get(obj.node.text_at("status", "helmChart"), obj)
    applied = holder.node.get("status", "lastAppliedRevision" if holder is obj else "observedSourceArtifactRevision")
    commit = applied.text[-40:] if applied is not None else ""  # BRANCH@sha1:COMMIT
    url = repository.node.text_at("spec", "url")
    return [Revision(url, commit, holder.at(applied))] if COMMIT.fullmatch(commit) else None


def _get_condition(obj: Object, name: str) -> Node | None:
    return next((each for each in items(obj.node, "status", "conditions") if each.text_at("type") == name), None)


def _is_true(obj: Object, name: str) -> bool:
    condition = _get_condition(obj, name)
    return condition is not None and condition.text_at("status") == "True"
