"""The deployments of folders and charts, independent of the tool that declares them."""

import re
from collections.abc import Collection
from pathlib import Path

from auditor.analysis.kubernetes.applications_in_values import has_applications
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.collectors.helm.value_entries import POST_RENDERED, TOO_DEEP, UNREAD_VALUES, is_external
from auditor.model.installation import Installation
from auditor.readers.text.yaml import Node

CHART_FILE = "Chart.yaml"
_DELIVERY = re.compile(rb"""kind:(?<![^\n]kind:)[ \t]*["']?(?:Application|ApplicationSet|HelmRelease)\b""")
_API_GROUPS = (b"argoproj.io/", b"toolkit.fluxcd.io/")


class Delivery(Installation, frozen=True, kw_only=True):
    """How a folder is deployed. It may contain a chart."""

    folder: Path
    repository: Path
    """The folder that `values` is relative to."""
    declared_in: Path
    """The file that declares the deployment."""
    production: bool | None
    """Whether names indicate production; None if no name indicates an environment."""
    default_values: bool = True
    """As in `ChartSpec`."""
    is_rendered: bool = False
    """Whether a chart creates the delivery."""
    is_from_script: bool = False
    """Whether a command in a script deploys the chart. Such a command is found by its text, and may never run."""
    patterns: list[str] = []
    """Globs for the folders that an ApplicationSet can deploy, if its path contains expressions."""
    is_recursive: bool = False
    """Whether all subfolders are deployed if the folder has neither a kustomization nor a chart."""
    changed_by: list[Path] = []
    """The manifests that change the output of the chart."""
    is_object: bool = False
    """Whether an object of Argo CD or Flux declares the deployment, which has no effect unless it is applied."""
    references: list[Node] = []
    """The entries of `valuesFrom`, each with the `namespace` of the HelmRelease."""
    application: str = ""
    """The name of the Argo CD Application."""
    gets_digest: bool = False
    """Whether a command sets a digest as a parameter of the Application."""
    source: AppliedSource | None = None
    """The record from which the table of deliveries determines `production`."""

    def may_generate(self, path: Path) -> bool:
        """Return whether one of the `patterns` matches a path or a folder around it."""
        if not self.patterns or not path.is_relative_to(self.repository):
            return False
        name = path.relative_to(self.repository).as_posix()
        globs = (
            ".*".join(re.escape(part).replace(r"\*", "[^/]*") for part in each.split("**")) for each in self.patterns
        )
        return any(re.fullmatch(f"{expression}(?:/.*)?", name) for expression in globs)


def may_declare_deliveries(data: bytes) -> bool:
    """Return whether a file may contain objects of Argo CD or Flux."""
    return any(mark in data for mark in _API_GROUPS) or has_applications(data)


def renders_deliveries(data: bytes) -> bool:
    """Return whether a template creates objects through which Argo CD or Flux deploys something."""
    return (b"Application" in data or b"HelmRelease" in data) and _DELIVERY.search(data) is not None


def select_production(deliveries: list[Delivery], namespaces: Collection[str]) -> list[Delivery]:
    """Return the deliveries of one chart for production, and those without an environment that go to its `namespaces`.
    If none is for production, return those without an environment, preferably those whose values files are known."""
    others = [item for item in deliveries if item.production is None]
    # These always count, because they can replace anything that the others show.
    open_ended = [item for item in others if any(name.endswith((POST_RENDERED, TOO_DEEP)) for name in item.files)]
    if production := [item for item in deliveries if item.production]:
        return production + [item for item in others if item.namespace in namespaces]
    if known := [item for item in others if _has_known_files(item)]:
        return known + open_ended
    return [item for item in others if item.files[0].startswith(UNREAD_VALUES)]


def _has_known_files(delivery: Delivery) -> bool:
    """Return False if the name of a values file has a variable. A reference to another source is a known name."""
    return not any(
        "{{" in name or ("$" in name and not (delivery.is_object and is_external(name))) for name in delivery.files
    )
