"""Read the record of each delivery: an Application of Argo CD, or a Kustomization or HelmRelease of Flux."""

import re
from collections.abc import Callable, Iterator
from os.path import isdir, isfile, normpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.expansion import expand, find_patterns
from auditor.analysis.kubernetes.applied.flux_sources import FluxSources, read_reference
from auditor.analysis.kubernetes.applied.overrides import ReadOverride, merge_overrides, parse_override
from auditor.analysis.kubernetes.generators import Parameters, deploys_previews, fill
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.objects import DeliveryKey, Object
from auditor.analysis.kubernetes.releases import Release, deployed_sources, read_argo_release, releases
from auditor.readers.folders import is_below, parents_of, shared_path
from auditor.readers.text.yaml import Node

FLUX = "kustomize.toolkit.fluxcd.io"
NO_SOURCES = FluxSources()
OWN_CLUSTER = frozenset({"in-cluster", "https://kubernetes.default.svc"})
EXTERNAL_FILE = re.compile(r"\$|\w+://")
"""Matches the beginning of a values file in another repository or on a server."""
_CREDENTIALS = re.compile(r"^((?:[\w+]+://)?)(?:[^/]*|(?<=://)[^/:@]+:(?!\d+/)[^@]*)@|\?.*")
_MAX_NAME, _MAX_PATH = 255, 2048
TRUE_WORDS = frozenset({"true", "yes", "on", "y"})
"""The values that Kubernetes reads as true, in lowercase."""


class AppliedSource(Struct, frozen=True, eq=False, kw_only=True):
    """A delivery with one of its folders or charts. Texts keep the expressions whose values are unknown."""

    by: Object
    file: Path
    """The file with the object."""
    applied_from: Path
    """The folder of the kustomization that builds the object if this is known, otherwise that of its file."""
    node: Node
    """The source of an Application after its `.argocd-source*.yaml` files, or the `spec` of an object of Flux."""
    unread_override: Path | None
    """One of these files that could not be read. It may change anything."""
    release: Release
    """The chart and its values."""
    parameters: Parameters
    repository: Path
    """The folder that `path` and `values_files` are relative to."""
    path: str
    """Empty for a chart from a registry."""
    folder: Path
    patterns: list[str]
    """Globs for further folders that the object may apply."""
    values_files: list[str]
    name: str
    namespace: str
    cluster: str
    """The name of the destination, or of the Secret or ConfigMap with its kubeconfig."""
    server: str
    url: str
    """The address of the Git repository or of the registry, "" if it is unknown."""
    revision: str
    """The branch, tag, commit or version, "" if it is unknown or the default."""
    is_from_git: bool
    """Whether it names a folder in a Git repository."""
    is_preview: bool
    """Whether it exists once for each pull request."""

    @property
    def release_name(self) -> str:
        """Return the name of the Helm release."""
        return fill(self.release.name, self.parameters)

    @property
    def key(self) -> DeliveryKey:
        """Return what identifies the delivery in each checkout of its repository."""
        return self.by.at(), self.name, self.namespace, self.destination, self.path

    @property
    def default_namespace(self) -> str:
        """Return the namespace that Argo CD gives to objects without one. Flux replaces all namespaces instead."""
        return "" if self.by.group == FLUX or "{{" in self.namespace else self.namespace

    @property
    def destination(self) -> str:
        """Return the name or address of the cluster, "" for several or the one in which Argo CD or Flux runs."""
        cluster = self.cluster or self.server
        return "" if cluster in OWN_CLUSTER or "{{" in cluster else cluster

    @property
    def is_recursive(self) -> bool:
        """Return whether subfolders are applied too, if the folder has no kustomization."""
        return self.by.group == FLUX or self.node.text_at("directory", "recurse").lower() in TRUE_WORDS

    @property
    def plugin(self) -> Node | None:
        """Return the options of the plugin to which Argo CD leaves the rendering."""
        plugin = self.node.get("plugin")
        return None if plugin is None or plugin.is_null else plugin


def read_sources(
    obj: Object,
    file: Path,
    repository: Path | Callable[[str], Path | None],
    flux: FluxSources = NO_SOURCES,
    locate_chart: Callable[[Release, str], tuple[Release, Path] | None] = lambda _release, _url: None,
    applied_from: Path | None = None,
    read_override: ReadOverride = parse_override,
) -> Iterator[AppliedSource]:
    """Yield the sources that an object in a file applies, once for each generated Application.

    `repository`: the root of the sources, or a function that returns it for an address, or None to omit the source.
    `locate_chart` can return a chart from a registry with its folder, and the root of this folder.
    """
    for application, node, declared in list_declared(obj, flux):
        if node.text_at("ref") and not declared.chart:  # it only supplies values files
            continue
        url, revision, is_from_git = _read_origin(obj, node, declared, flux)
        root = repository if isinstance(repository, Path) else repository(url if is_from_git else "")
        if root is None or not _can_exist(declared.path):
            continue
        release, root = locate_chart(declared, url) or (declared, root)
        written = release.path and normpath(release.path.lstrip("/"))
        root = _find_source_root(node, written, file, root)
        files = [layer.text for kind, layer in release.layers if kind == "inside"]
        expanded = expand(obj, written, [resolve_values_file(name, release, written) for name in files], root)
        patterns = find_patterns(obj, written, expanded)
        for parameters in expanded:
            path = written and normpath(fill(written, parameters).lstrip("/"))
            if not _can_exist(path):
                continue
            folder = shared_path(normpath(root / path))
            name = fill(application.text_at("metadata", "name"), parameters)
            merged, unread, final = node, None, release
            if path and obj.group == "argoproj.io":
                merged, unread = merge_overrides(node, folder, name, root, read_override)
            if merged is not node:
                changed = read_argo_release(obj, application, merged)
                final = replace(release, name=changed.name, layers=changed.layers)
            names = (fill(layer.text, parameters) for kind, layer in final.layers if kind == "inside")
            yield AppliedSource(
                by=obj,
                file=file,
                applied_from=applied_from or file.parent,
                node=merged,
                unread_override=unread,
                release=final,
                parameters=parameters,
                repository=root,
                path=path,
                folder=folder,
                patterns=patterns,
                values_files=[resolve_values_file(each, release, path) for each in names],
                name=name,
                namespace=fill(release.namespace, parameters),
                cluster=fill(read_cluster(application), parameters),
                server=fill(application.text_at("spec", "destination", "server"), parameters),
                url=fill(url, parameters),
                revision=fill(revision, parameters),
                is_from_git=is_from_git,
                is_preview=deploys_previews(obj),
            )


def _can_exist(path: str) -> bool:
    """Return whether a file system accepts a path. An expression can be longer than its value."""
    is_short = len(path) <= _MAX_PATH and all(len(name.encode()) <= _MAX_NAME for name in path.split("/"))
    return "\0" not in path and (is_short or "{{" in path)


def _read_origin(obj: Object, node: Node, release: Release, flux: FluxSources) -> tuple[str, str, bool]:
    """Return the address and the revision of a source, and whether it is a folder in a Git repository."""
    if obj.group == "argoproj.io":
        return node.text_at("repoURL"), node.text_at("targetRevision"), bool(release.path)
    is_from_git = bool(release.path) and not is_artifact(node.get("chart", "spec") or node)
    for source in flux.find_sources(obj)[:1]:
        revision = read_reference(source)[1] if source.kind == "GitRepository" else release.version
        return source.node.text_at("spec", "url"), revision, is_from_git
    return "", "" if is_from_git else release.version, is_from_git


def read_address(release: Release, flux: FluxSources) -> str:
    """Return the address of the Git repository that contains the chart of a release, "" if it is unknown."""
    declared = ((node, each) for _, node, each in list_declared(release.object) if each.path == release.path)
    origins = (_read_origin(release.object, node, each, flux) for node, each in declared)
    return next((url for url, _, is_from_git in origins if is_from_git), "")


def read_cluster(application: Node) -> str:
    """Return the name of the cluster to which an object deploys. For Flux, it is that of the kubeconfig."""
    names = (application.text_at("spec", "kubeConfig", key, "name") for key in ("secretRef", "configMapRef"))
    return next(filter(None, names), application.text_at("spec", "destination", "name"))


def has_other_destination(obj: Object) -> bool:
    """Return whether an object deploys to another cluster than the one in which Argo CD or Flux runs."""
    return (read_cluster(obj.node) or obj.node.text_at("spec", "destination", "server")) not in {"", *OWN_CLUSTER}


def list_declared(obj: Object, flux: FluxSources = NO_SOURCES) -> Iterator[tuple[Node, Node, Release]]:
    """Yield the object or its template, the source and the release for each source as it is written."""
    if obj.is_a("argoproj.io", "Application", "ApplicationSet"):
        for application, _, source in deployed_sources(obj):
            yield application, source, read_argo_release(obj, application, source)
    elif (spec := obj.node.get("spec")) is not None:
        if obj.is_a(FLUX, "Kustomization"):
            path, namespace = spec.text_at("path") or ".", spec.text_at("targetNamespace")
            yield obj.node, spec, Release(obj, path=path, name=obj.name, namespace=namespace)
        elif obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease"):
            artifacts = [each for each in flux.find("", spec.get("chartRef"), obj) if each.kind == "OCIRepository"]
            yield obj.node, spec, next(releases(obj, artifacts))


def remove_credentials(address: str) -> str:
    """Return an address without its login and its query, which can contain a token."""
    return _CREDENTIALS.sub(r"\1", address)


def is_artifact(source: Node) -> bool:
    """Return whether an object of Flux applies an artifact or a bucket instead of a Git repository."""
    return source.text_at("sourceRef", "kind") not in {"", "GitRepository"}


def _find_source_root(source: Node, path: str, file: Path, root: Path) -> Path:
    """Return the folder that a path is relative to. For a chart or an artifact, it can be a folder around the file."""
    if not path or path.startswith(".."):
        return root
    for folder in (root, *(parent for parent in reversed(parents_of(file)) if is_below(parent, root))):
        if isdir(folder / path) if is_artifact(source) else isfile(folder / path / CHART):  # noqa: PTH112, PTH113 - they raise no errors
            return folder
    return root


def resolve_values_file(path: str, release: Release, chart: str) -> str:
    """Return the path of a values file relative to the repository. Paths are relative to the chart; with a leading `/`,
    and in Flux, to the repository. `$NAME/` refers to another source, which can be the same repository."""
    # upstream: argoproj/argo-cd util/io/path/resolved.go, since 2.6
    reference, _, rest = path.partition("/")
    if reference.startswith("$"):
        sources = [source for _, _, source in deployed_sources(release.object)]
        same_repository = {source.text_at("repoURL") for source in sources if source.text_at("path") == release.path}
        named = (source for source in sources if source.text_at("ref") == reference[1:])
        return normpath(rest) if any(source.text_at("repoURL") in same_repository for source in named) else path
    if EXTERNAL_FILE.match(path):
        return remove_credentials(path)
    return normpath(
        path.lstrip("/") if path.startswith("/") or release.object.kind == "HelmRelease" else f"{chart}/{path}"
    )
