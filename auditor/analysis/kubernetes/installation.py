"""Recognizes files that install an admission controller, Argo Rollouts or Flagger."""

import re
from collections.abc import Container, Iterator
from pathlib import Path

from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.analysis.vocabulary.controllers import CONTROLLERS, ENGINES
from auditor.readers.text.files import TERRAFORM
from auditor.readers.text.yaml import Node, TextError, is_template

_UPSTREAM = re.compile(
    r"(?:^|[/:])(?:argoproj/(argo-rollouts)|fluxcd/(flagger)|kyverno/(kyverno)|sigstore/(policy-controller))"
    r"(?:$|[:@?]|\.git|/+(?:releases|manifests|kustomize|config|[^/]+/(?:manifests|config))\b)"
)
"""Matches the image of a controller, and the manifests in its own repository."""
CHART = "Chart.yaml"
HELMFILE, HELM_RELEASE = "helmfile release", "helm_release"
"""Kinds that stand for releases of helmfile and Terraform, which are not Kubernetes objects."""
_OBJECTS = frozenset({"HelmRelease", "Application", "ApplicationSet", "HelmChart", "HelmChartInflationGenerator"})
CHARTS = _OBJECTS | {HELMFILE, HELM_RELEASE}
"""Kinds of objects that install a chart: of Flux, Argo CD, K3s, kustomize, helmfile and Terraform."""
_FETCHING = (b"helm.toolkit.fluxcd.io/", b"source.toolkit.fluxcd.io/", b"helm.cattle.io/")
_RELEASES = re.compile(rb"releases:(?<![^\n]releases:)")
_OBJECT = re.compile(rb"^apiVersion:", re.MULTILINE)
_TELLING = _OBJECTS | {"HelmChartConfig", "OCIRepository", "ConfigMap", "Secret", "Deployment", "List"}


def controller_dependencies(chart: Node) -> Iterator[tuple[Node, str, str]]:
    """Return the dependencies of a Chart.yaml that install a controller: (dependency, name of the
    controller, key of its values)."""
    for dependency in chart.children("dependencies"):
        name, alias = dependency.get("name"), dependency.raw_text_at("alias")
        if name is not None and (engine := controller_of_chart(name.text, CONTROLLERS)):
            yield dependency, engine, alias or name.text


def is_disabled(dependency: Node, values: Node) -> bool:
    """Return whether values disable a dependency. The first path of its `condition` that exists in the values decides."""
    condition = dependency.get("condition")
    for path in condition.text.split(",") if condition is not None else ():
        value = values.get(*path.strip().split("."))
        if value is not None and value.tag == "bool":
            return value.text.lower() == "false"
    return False


def mentions_controller(data: bytes) -> bool:
    """Return whether a text contains the name of a controller."""
    return any(name.encode() in data for name in CONTROLLERS)


def controller_of_address(address: str) -> str:
    """Return the controller that an image runs or that remote manifests install, "" for other addresses."""
    match = _UPSTREAM.search(address)
    return "".join(match.groups("")) if match else ""


def may_install_controller(data: bytes, name: str) -> bool:
    """Return whether a file may install or configure a controller."""
    if not mentions_controller(data):
        return False
    if name.endswith(TERRAFORM):
        return HELM_RELEASE.encode() in data
    if is_helmfile(data):
        return True
    try:
        documents = parse_manifest(data)
    except TextError:
        return False
    if name == CHART:
        return any(any(controller_dependencies(document)) for document in documents)
    if name in KUSTOMIZATIONS:
        return any(document.get("helmCharts") or document.get("helmChartInflationGenerator") for document in documents)
    return any(document.get("apiVersion") and document.text_at("kind") in _TELLING for document in documents)


def may_fetch_charts(data: bytes) -> bool:
    """Return whether a manifest installs a chart with Flux or K3s, or defines a Flux source."""
    return any(mark in data for mark in _FETCHING) and b"apiVersion" in data and not is_template(data)


def applies_folders(data: bytes) -> bool:
    """Return whether a manifest contains an object through which Flux applies a folder."""
    has_object = b"kustomize.toolkit.fluxcd.io/" in data and b"apiVersion" in data
    return has_object and (b"templates.kluctl.io/" in data or not is_template(data))


def is_helmfile(data: bytes) -> bool:
    """Return whether a text, which can be a template, lists releases of helmfile."""
    return b"releases:" in data and _RELEASES.search(data) is not None and not _OBJECT.search(data)


def controller_of_chart(chart: str, names: Container[str] = ENGINES) -> str:
    """Return the controller among `names` that a chart installs, "" if it installs none. `chart`: its name or address, such
    as `oci://HOST/charts/kyverno`."""
    name = chart.rstrip("/").rpartition("/")[2].partition(":")[0]
    return name if name in names else ""


def has_helmfile_name(path: Path) -> bool:
    """Return whether a path has the name of a helmfile."""
    # upstream: helmfile/helmfile pkg/app/app.go, since 1.0
    name = path.name
    return name.startswith("helmfile.") or name.endswith(".gotmpl") or path.parts[-2:-1] == ("helmfile.d",)
