"""The fields that are kept of the objects of Argo CD and Flux.

Inline values, patches and the manifests of a local sync can contain secrets. Only their presence is kept.
"""

import re
from collections.abc import Mapping
from functools import partial
from typing import Any

from auditor.analysis.kubernetes.applied.sources import FLUX, remove_credentials
from auditor.analysis.kubernetes.objects import WORKLOADS
from auditor.collectors.kubernetes.live.field_rules import Rule, fields, keep, select, withhold
from auditor.collectors.kubernetes.resources import FLUX_SOURCES
from auditor.collectors.kubernetes.tracking import TRACKING_ID
from auditor.readers.text.redact import MARK

ARGO, HELM = "argoproj.io", "helm.toolkit.fluxcd.io"
SKIP_RECONCILE = "argocd.argoproj.io/skip-reconcile"
RECONCILE = f"{FLUX}/reconcile"
SOURCE_CHANGED = "sourceChanged"
"""Key in the status of an Application that is `true` if its sources have changed since the last sync."""
UPDATER = "argocd-image-updater.argoproj.io/"
KARGO = "kargo.akuity.io/authorized-stage"
ORIGIN_URL, ORIGIN_REVISION = "org.opencontainers.image.source", "org.opencontainers.image.revision"
"""The annotations in which `flux push artifact` records where the files are from."""
_HTTP_PATH = re.compile(r"^(https?://[^/]*/).+")


def _keep_address(value: Any) -> Any:
    """Return an address or path without a login and a query."""
    if isinstance(value, list):
        return list(map(_keep_address, value))
    return remove_credentials(value) if isinstance(value, str) and ":" in value else _withhold_nested(value)


def _keep_chart_server(value: Any) -> Any:
    """Return the address of a chart repository without its path, in which some providers have a token."""
    address = _keep_address(value)
    return _HTTP_PATH.sub(rf"\1{MARK}", address) if isinstance(address, str) else address


def _withhold_nested(value: Any) -> Any:
    """Return a single value. A mapping or list in its place can contain anything."""
    return withhold(value) if isinstance(value, dict | list) else value


def _keep_updaters(annotations: Any) -> dict[str, Any]:
    pairs = annotations.items() if isinstance(annotations, dict) else ()
    return {key: keep(value) for key, value in pairs if key.startswith((UPDATER, KARGO))}


def _keep_annotations(annotations: Any) -> dict[str, Any]:
    named = select(
        annotations if isinstance(annotations, dict) else {},
        dict.fromkeys((TRACKING_ID, SKIP_RECONCILE, RECONCILE), keep),
    )
    return dict(named, **_keep_updaters(annotations))


# Argo CD

_SOURCE = fields(
    "targetRevision path chart ref helm.releaseName kustomize.images directory.recurse directory.include directory.exclude",
    {
        "repoURL helm.valueFiles kustomize.components": _keep_address,
        "helm.parameters": {"name": _withhold_nested, "value": withhold},
        "helm.* kustomize.* directory.jsonnet plugin": withhold,
    },
)
_APPLICATION = fields(
    "project destination.name destination.namespace ignoreDifferences syncPolicy.automated syncPolicy.syncOptions",
    "sourceHydrator.syncSource.targetBranch sourceHydrator.syncSource.path",
    {"source sources sourceHydrator.drySource": _SOURCE, "destination.server": _keep_address},
    {"ignoreDifferences.jqPathExpressions": withhold},
)
_SYNCED = fields("revision revisions", {"source sources": fields("chart", {"repoURL": _keep_address})})
_APPLICATION_STATUS = fields(
    f"controllerNamespace reconciledAt sync.status sync.revision sync.revisions {SOURCE_CHANGED}",
    "operationState.phase operationState.startedAt operationState.finishedAt operationState.operation.sync.dryRun",
    {
        "history operationState.syncResult": _SYNCED,
        "operationState.operation.sync.manifests operationState.operation.sync.resources": withhold,
        "resources": fields("kind namespace name status hook requiresPruning"),
    },
)

# Flux

_REFERENCE = fields("kind name namespace")
_TARGET = fields("targetNamespace serviceAccountName kubeConfig.secretRef.name kubeConfig.configMapRef.name")
_CHART = fields("chart version valuesFiles", {"sourceRef": _REFERENCE})
_REPOSITORY = fields("ref.branch ref.tag ref.semver ref.name ref.commit ref.digest", {"url": _keep_address})
_FLUX_STATUS = fields(
    "observedGeneration conditions.type conditions.status conditions.reason helmChart inventory.entries.id",
    "lastAppliedRevision lastAppliedOriginRevision lastAttemptedRevision observedSourceArtifactRevision",
    "artifact.revision",
)

COMPARED: dict[tuple[str, str], Mapping[str, Rule]] = {
    (ARGO, "Application"): fields({"spec": _APPLICATION, "metadata.annotations": _keep_updaters}),
    (ARGO, "ApplicationSet"): fields(
        {
            "spec.template.spec": _APPLICATION,
            "spec.template.metadata.annotations": _keep_updaters,
            "spec.generators spec.templatePatch spec.ignoreApplicationDifferences": withhold,
            "spec.syncPolicy.applicationsSync": keep,
        }
    ),
    (FLUX, "Kustomization"): {
        "spec": fields(
            _TARGET,
            "path prune images.name images.newName images.newTag images.digest",
            {"components": _keep_address},
            {"sourceRef": _REFERENCE, "patches patchesStrategicMerge patchesJson6902 postBuild": withhold},
        )
    },
    (HELM, "HelmRelease"): {
        "spec": fields(
            _TARGET,
            "driftDetection.mode valuesFrom.kind valuesFrom.name valuesFrom.valuesKey valuesFrom.targetPath",
            {"chart.spec": _CHART, "chartRef": _REFERENCE, "values postRenderers": withhold},
        )
    },
    (FLUX_SOURCES, "GitRepository"): {"spec": fields(_REPOSITORY, "include.repository.name", {"ignore": withhold})},
    (FLUX_SOURCES, "OCIRepository"): {"spec": _REPOSITORY},
    (FLUX_SOURCES, "HelmRepository"): {"spec": {"url": _keep_chart_server}},
    (FLUX_SOURCES, "HelmChart"): {"spec": _CHART},
}
"""(API group, kind) -> the fields that are compared with the files."""
_OTHER_FIELDS = {
    "Kustomization": fields(
        {"status.history": fields("lastReconciledStatus metadata.revision metadata.originRevision")}
    ),
    "OCIRepository": fields({"status.artifact.metadata": {ORIGIN_URL: _keep_address, ORIGIN_REVISION: keep}}),
    "HelmChart": fields("spec.reconcileStrategy"),
}
_LISTED_KINDS = WORKLOADS | {kind for _, kind in COMPARED}


def build_rules(identity: Mapping[str, Rule]) -> dict[tuple[str, str], Rule]:
    """Return what is kept of each kind. `identity`: the rule for the name and owners of an object."""
    rules: dict[tuple[str, str], Rule] = {}
    for key, compared in COMPARED.items():
        marks = {"metadata.labels metadata.generation": keep, "metadata.annotations": _keep_annotations}
        state: Mapping[str, Rule] = (
            {"status": _APPLICATION_STATUS, "operation": withhold} if key[0] == ARGO else {"status": _FLUX_STATUS}
        )
        rule = fields(identity, compared, marks, "spec.suspend", {} if key[1] == "ApplicationSet" else state)
        rules[key] = partial(_select_delivery, rule=fields(rule, _OTHER_FIELDS.get(key[1], {})))
    return rules


def _select_delivery(item: Any, rule: Rule) -> Any:
    """Return an object with only the last sync of its history, and only the relevant objects that it applies."""
    kept = select(item, rule)
    status = kept.get("status")
    if not isinstance(status, dict):
        return kept
    if "sync" in status:
        _keep_last_sync(status, item)
    if isinstance(resources := status.get("resources"), list):
        status["resources"] = [each for each in resources if isinstance(each, dict) and _is_relevant(each)]
    if isinstance(inventory := status.get("inventory"), dict) and isinstance(inventory.get("entries"), list):
        entries = (each for each in inventory["entries"] if isinstance(each, dict))
        inventory["entries"] = [each for each in entries if str(each.get("id")).rpartition("_")[2] in _LISTED_KINDS]
    return kept


def _keep_last_sync(status: dict[str, Any], application: Any) -> None:
    """Reduce the kept history of an Application to its last entry, and record whether the sources have changed since."""
    if isinstance(history := status.get("history"), list) and history:
        status["history"], last = history[-1:], application["status"]["history"][-1]
    else:
        operation = application["status"].get("operationState")
        last = operation.get("syncResult") if isinstance(operation, dict) else None
    if last is not None:
        status.setdefault(SOURCE_CHANGED, _has_other_sources(application.get("spec"), last))


def _has_other_sources(spec: Any, last_sync: Any) -> bool:
    if not isinstance(spec, dict) or not isinstance(last_sync, dict):
        return False
    key = "sources" if spec.get("sources") else "source"
    return key in spec and key in last_sync and spec[key] != last_sync[key]


def _is_relevant(resource: dict[str, Any]) -> bool:
    return str(resource.get("kind")) in _LISTED_KINDS or resource.get("status") == "OutOfSync"
