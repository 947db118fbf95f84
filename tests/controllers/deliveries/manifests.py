"""The files of the service `shop`, and the deliveries that apply them."""

from typing import Any

from tests.cli.clusters.running_clusters import deployment
from tests.controllers.deliveries.clusters import ARGO, Object
from tests.controllers.deliveries.recording import REMOTE

IMAGE = "ghcr.io/my-org/shop"
RELEASED, UNMERGED, NEXT, BY_HAND = (f"{IMAGE}@sha256:{digit * 64}" for digit in "1239")
"""The images of `main`, of the branch `hotfix`, of a later commit on `main`, and of no commit."""
AUTOMATED = {"automated": {"prune": True}}
IN_CLUSTER = "https://kubernetes.default.svc"
_FLUX_SOURCE = {"kind": "GitRepository", "name": "shop"}


def create_workload(image: str) -> Object:
    return deployment("prod/shop", image)


def create_secret(password: str) -> Object:
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "shop"}, "stringData": {"password": password}}


def create_kustomize_files(image: str) -> dict[str, Any]:
    return {
        "apps/shop/kustomization.yaml": {"resources": ["deployment.yaml"]},
        "apps/shop/deployment.yaml": create_workload(image),
    }


def create_chart_files(folder: str = "apps/shop") -> dict[str, Any]:
    return {
        f"{folder}/Chart.yaml": {"apiVersion": "v2", "name": "shop", "version": "1.0.0"},
        f"{folder}/values.yaml": {"image": RELEASED, "password": "none"},
        f"{folder}/templates/deployment.yaml": create_workload("{{ .Values.image }}"),
        f"{folder}/templates/secret.yaml": create_secret("{{ .Values.password }}"),
    }


def create_application(name: str = "shop", source: Object | None = None, **fields: Any) -> Object:
    """Return an Application that syncs `main` automatically. A field with the value None is left out."""
    spec = {
        "project": "default",
        "source": {"repoURL": REMOTE, "path": "apps/shop", "targetRevision": "main", **(source or {})},
        "destination": {"server": IN_CLUSTER, "namespace": "prod"},
        "syncPolicy": AUTOMATED,
    }
    spec = {key: value for key, value in (spec | fields).items() if value is not None}
    return {"apiVersion": ARGO, "kind": "Application", "metadata": {"name": name, "namespace": "argocd"}, "spec": spec}


def create_application_set() -> Object:
    """Return an ApplicationSet that generates an Application for each folder of `apps`."""
    generator = {"git": {"repoURL": REMOTE, "revision": "main", "directories": [{"path": "apps/*"}]}}
    spec = create_application(source={"path": "{{path}}"})["spec"]
    return {
        "apiVersion": ARGO,
        "kind": "ApplicationSet",
        "metadata": {"name": "services", "namespace": "argocd"},
        "spec": {"generators": [generator], "template": {"metadata": {"name": "{{path.basename}}"}, "spec": spec}},
    }


def create_git_repository() -> Object:
    return _create_flux_object("source.toolkit.fluxcd.io/v1", "GitRepository", url=REMOTE, ref={"branch": "main"})


def create_kustomization() -> Object:
    spec = {"path": "./apps/shop", "prune": True, "targetNamespace": "prod", "sourceRef": _FLUX_SOURCE}
    return _create_flux_object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", **spec)


def create_helm_release(**fields: Any) -> Object:
    chart = {"spec": {"chart": "./apps/shop", "sourceRef": _FLUX_SOURCE}}
    spec = {"chart": chart, "targetNamespace": "prod", "values": {"password": "from-git"}, **fields}
    return _create_flux_object("helm.toolkit.fluxcd.io/v2", "HelmRelease", **spec)


def _create_flux_object(version: str, kind: str, **spec: Any) -> Object:
    metadata = {"name": "shop", "namespace": "flux-system"}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": {"interval": "10m", **spec}}
