"""Reads what a Kustomization or HelmRelease of Flux has applied.

`Ready` stays true after an edit, while the object is suspended, and while Git cannot be read. `lastAppliedRevision`
changes only after the health checks, so a later commit can be running.
"""

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.live.delivery_fields import ORIGIN_REVISION, ORIGIN_URL
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.status import Revision, Status
from auditor.model.place import At
from auditor.readers.text.yaml import Node, text_of

_CHECK = "Run `flux get all -n {}`, and correct the errors that it shows."
_COMMIT = re.compile(r"(?:.*[:/])?([0-9a-f]{40})")
"""Matches `BRANCH@sha1:COMMIT`, and the earlier form `BRANCH/COMMIT`."""
_AFTER_APPLYING = frozenset({"ReconciliationSucceeded", "PruneFailed", "HealthCheckFailed", "HealthCheckCanceled"})
"""The reasons with which a reconciliation ends after it has applied all objects."""


class _Attempt(NamedTuple):
    """A reconciliation of a Kustomization."""

    revision: Node | None
    origin: str
    """The revision in Git that an artifact names."""
    reason: str


# upstream: fluxcd/kustomize-controller api/v1/kustomization_types.go, since 1.0
def read_status(delivery: Running, charts: Mapping[str, Object]) -> Status:
    """Return the status of a delivery. `charts`: the HelmCharts of its cluster by NAMESPACE/NAME."""
    obj, sources = delivery.obj, [each.obj for each in delivery.sources]
    at, hint = obj.at(obj.node.get("status")), _CHECK.format(obj.namespace)
    applied = _read_applied(obj, sources, charts)
    for each in (obj, *sources):
        if each.node.text_at("spec", "suspend") == "true":
            suspended = each.at(each.node.get("spec", "suspend"))
            return replace(applied or Status(state=None, at=at), state="suspended", at=suspended)
    if _get_condition(obj, "Ready") is None:
        return Status(state=None, at=at, reason="Flux has not reconciled it", hint=hint)
    # A HelmRepository for a registry has no status.
    unready = [each for each in sources if each.kind != "HelmRepository" and not _is_true(each, "Ready")]
    if failing := next((each for each in unready if applied is None or not _is_fetching(each)), None):
        reason = f"its {failing.kind} `{failing.name}` is not ready"
        return (applied or Status(state=None, at=at)).make_unknown(at, reason, _CHECK.format(failing.namespace))
    if applied is None:
        return Status(state=None, at=at, reason="it names no commit of an existing GitRepository", hint=hint)
    is_current = obj.node.text_at("status", "observedGeneration") == obj.node.text_at("metadata", "generation")
    if not is_current or not _is_true(obj, "Ready"):
        # The status of a Kustomization names what it has applied. The status of a HelmRelease has no values.
        return replace(applied, state="pending", is_changing=not is_current or obj.kind == "HelmRelease")
    if _is_true(obj, "Drifted"):
        return replace(applied, state="edited", at=obj.at(_get_condition(obj, "Drifted")))
    return replace(applied, state="pending") if unready else applied


def _read_applied(obj: Object, sources: list[Object], charts: Mapping[str, Object]) -> Status | None:
    """Return the status that a delivery has if it is ready. None if it names no commit although its source is Git."""
    synced = Status(state="synced", at=obj.at(obj.node.get("status")))
    by_kind = {each.kind: each for each in sources}
    if repository := by_kind.get("GitRepository"):
        url = repository.node.text_at("spec", "url")
        if obj.kind == "HelmRelease":
            return _read_chart(obj, url, charts, synced)
        named = {text_of(each.revision): obj.at(each.revision) for each in _list_in_effect(obj, repository)}
        revisions = _list_commits(url, named)
        return replace(synced, revisions=revisions) if revisions else None
    if obj.kind == "Kustomization" and (artifact := by_kind.get("OCIRepository")):
        # Everyone who can push the artifact can write any repository and commit into its annotations.
        url = artifact.node.text_at("status", "artifact", "metadata", ORIGIN_URL)
        origins = {each.origin: obj.at(each.revision) for each in _list_in_effect(obj, artifact)}
        return replace(synced, claimed=_list_commits(url, origins)) if url else synced
    user = obj.node.get("spec", "chart", "spec") or obj.node.get("spec") or obj.node
    return None if user.text_at("sourceRef", "kind") == "GitRepository" else synced


# upstream: fluxcd/kustomize-controller internal/controller/kustomization_controller.go, since 1.0
def _list_in_effect(obj: Object, source: Object) -> Iterator[_Attempt]:
    """Yield the last reconciliation that has applied all objects, and the later ones, which may have applied some."""
    status = obj.node.get("status") or obj.node
    if not _is_true(obj, "Ready"):
        for attempt in _list_attempts(status, text_of(_get_condition(obj, "Ready"), "reason"), source):
            if attempt.revision is not None and attempt.reason != "BuildFailed":
                yield attempt
                if attempt.reason in _AFTER_APPLYING:
                    return
    yield _Attempt(status.get("lastAppliedRevision"), status.text_at("lastAppliedOriginRevision"), "")


def _list_attempts(status: Node, reason: str, source: Object) -> Iterator[_Attempt]:
    """Yield the reconciliations in a status, the newest first. Flux has a history since 2.7."""
    attempted, history = status.get("lastAttemptedRevision"), list(items(status, "history"))
    if not history or history[0].text_at("metadata", "revision") != text_of(attempted):
        artifact = source.node.get("status", "artifact") or source.node
        is_latest = artifact.text_at("revision") == text_of(attempted)
        yield _Attempt(attempted, artifact.text_at("metadata", ORIGIN_REVISION) if is_latest else "", reason)
    for each in history:
        revision, origin = each.get("metadata", "revision"), each.text_at("metadata", "originRevision")
        yield _Attempt(revision, origin, each.text_at("lastReconciledStatus"))


# upstream: fluxcd/source-controller internal/controller/helmchart_controller.go, since 1.0
def _read_chart(release: Object, url: str, charts: Mapping[str, Object], synced: Status) -> Status | None:
    """Return the status of a HelmRelease whose chart is in Git."""
    reference = release.node.get("spec", "chartRef")
    referenced = f"{text_of(reference, 'namespace') or release.namespace}/{text_of(reference, 'name')}"
    chart = charts.get(referenced if reference is not None else release.node.text_at("status", "helmChart"))
    if chart is None:
        return None
    revision = chart.node.get("status", "observedSourceArtifactRevision")
    observed = _list_commits(url, {text_of(revision): chart.at(revision)})
    if not observed:
        return None
    if chart.node.text_at("status", "artifact", "revision") != release.node.text_at("status", "lastAttemptedRevision"):
        return replace(synced, state="pending", claimed=observed, is_changing=True)
    # By default, only a new `version` builds the chart again, although the observed commit advances.
    is_built = chart.node.text_at("spec", "reconcileStrategy") == "Revision" and _is_true(chart, "Ready")
    if is_built and _is_true(release, "Ready"):
        return replace(synced, revisions=observed)
    return replace(synced, claimed=observed, matched=observed)


def _list_commits(url: str, revisions: Mapping[str, At]) -> list[Revision]:
    """Return the commits that revisions name. `revisions`: text -> its location."""
    return [Revision(url, match[1], at) for text, at in revisions.items() if (match := _COMMIT.fullmatch(text))]


def _get_condition(obj: Object, name: str) -> Node | None:
    return next((each for each in items(obj.node, "status", "conditions") if each.text_at("type") == name), None)


def _is_fetching(source: Object) -> bool:
    """Return whether a source is building the artifact of a new revision. After a failure, `Ready` is false."""
    return text_of(_get_condition(source, "Ready"), "status") == "Unknown"


def _is_true(obj: Object, name: str) -> bool:
    condition = _get_condition(obj, name)
    return condition is not None and condition.text_at("status") == "True"
