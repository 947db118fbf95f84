"""Convert the sources that Argo CD and Flux apply to deployments with the final values for Helm."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator, Mapping
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applications_in_values import applications_in_document
from auditor.analysis.kubernetes.applied.environments import is_production_release
from auditor.analysis.kubernetes.applied.expansion import match_paths
from auditor.analysis.kubernetes.applied.repositories import is_external, read_remote
from auditor.analysis.kubernetes.applied.sources import (
    EXTERNAL_FILE,
    AppliedSource,
    list_override_files,
    read_sources,
    resolve_values_file,
)
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object, objects
from auditor.analysis.kubernetes.releases import Layer, Release, deployed_sources
from auditor.analysis.vocabulary.stages import (
    names_production,
)
from auditor.collectors.helm.deployments.deliveries import Delivery, may_declare_deliveries
from auditor.collectors.helm.value_entries import POST_RENDERED, UNREAD_VALUES
from auditor.readers.git.remotes import remote_name
from auditor.readers.text import files, redact
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError, is_template, parse

_NO_FILE = Document("", "", b"")


def find_deliveries(
    data: bytes, path: Path, root: Path, charts: Mapping[Path, str] | None = None
) -> Iterator[Delivery]:
    """Yield the deployments that the objects of a file declare. Templates and external charts are ignored. Raises
    TextError for invalid YAML. `charts`: folder -> name of the charts that the repository may publish."""
    if not may_declare_deliveries(data):
        return
    try:
        documents = parse_manifest(data)
    except TextError:
        if is_template(data):
            return
        raise
    for document in documents:
        yield from read_deliveries(document, path, root, charts or {}, path.parent)


def read_deliveries(
    document: Node, path: Path, root: Path, charts: Mapping[Path, str], applied_from: Path
) -> Iterator[Delivery]:
    """Yield the deployments that a document declares. `applied_from`: the folder of its kustomization."""
    places = [place.relative_to(root).as_posix() for place in (path, applied_from) if place != path.parent]
    for obj in (*objects(document, _NO_FILE), *applications_in_document(document, _NO_FILE)):
        sources = read_sources(obj, path, root, lambda release: _locate_published(release, charts, root))
        yield from (_build_delivery(source, path, places) for source in sources if _names_folder(source))


def _names_folder(source: AppliedSource) -> bool:
    """Return whether a source names a folder of the repository. Without `path`, Flux usually applies another one."""
    has_path = source.node.text_at("path") if source.by.kind == "Kustomization" else source.path
    return bool(has_path) and source.folder.is_relative_to(source.repository) and not is_external(source)


def _locate_published(release: Release, charts: Mapping[Path, str], root: Path) -> Release:
    """Return a release with the folder of its chart, if Argo CD installs it from the registry of the repository's
    owner, and with the values files that it takes from this repository."""
    folders = [folder for folder, name in charts.items() if name and name == release.chart]
    if release.path or len(folders) != 1:
        return release
    remote = read_remote(root)
    sources = [source for _, _, source in deployed_sources(release.object)]
    address = next((item.text_at("repoURL") for item in sources if item.text_at("chart") == release.chart), "")
    owner = remote.partition("/")[2].partition("/")[0]
    if not owner or owner not in re.split(r"[/.]", address.lower()):
        return release
    own = tuple(
        f"${item.text_at('ref')}/" for item in sources if remote_name(item.text_at("repoURL")).lower() == remote
    )
    layers = [
        (
            kind,
            build_node("/" + node.text.partition("/")[2], node)
            if kind == "inside" and node.text.startswith(own)
            else node,
        )
        for kind, node in release.layers
    ]
    return replace(release, path=folders[0].relative_to(root).as_posix(), layers=layers)


def _build_delivery(source: AppliedSource, declared_in: Path, places: list[str]) -> Delivery:
    release, parameters = source.release, source.parameters
    layers, unread_files = (
        _apply_argocd_overrides(release.layers, source.folder, source.name)
        if source.by.group == "argoproj.io"
        else (release.layers, [])
    )
    written = (fill(node.text, parameters) for kind, node in layers if kind == "inside")
    values = [resolve_values_file(file, release, source.path) for file in written] + unread_files
    values = [file for file in values if file != normpath(f"{source.path}/values.yaml")]
    name = fill(release.name, parameters)
    production = is_production_release(source, name, [source.path, *values, *places])
    if _ignores_missing_values(source.by):
        values = [
            file
            for file in values
            if EXTERNAL_FILE.match(file)
            or any(match_paths(file, source.repository))
            or (source.repository / file).is_file()
        ]
    if any(kind == "text" and _is_invalid_yaml(fill(node.text, parameters)) for kind, node in layers):
        values.append(f"{UNREAD_VALUES}{source.by.name}, a template")
    if source.plugin is not None:
        values.insert(0, f"{UNREAD_VALUES}the Argo CD plugin in {declared_in.name}{POST_RENDERED}")
    return Delivery(
        source.folder,
        source.repository,
        values,
        {key: value for kind, node in layers for key, value in layer_settings(kind, node, parameters)},
        "" if "{{" in name else name,
        "" if "{{" in source.namespace else source.namespace,
        declared_in,
        production,
        source.patterns,
        source.is_recursive and not any(source.node.text_at("directory", key) for key in ("include", "exclude")),
        is_object=True,
        application=source.name if source.by.group == "argoproj.io" else "",
        references=[
            build_node({**dict(node.pairs()), "namespace": source.by.namespace}, node)
            for kind, node in layers
            if kind == "held"
        ],
    )


def _apply_argocd_overrides(layers: list[Layer], chart: Path, name: str) -> tuple[list[Layer], list[str]]:
    """Return the values of a release after applying the `.argocd-source*.yaml` files beside the chart, which the image
    updater writes. If one of them cannot be read, also return the name of a missing values file."""
    for file in list_override_files(chart, name):
        try:
            overrides = [document.get("helm") for document in parse(files.read(file, root=chart))[:1]]
        except (files.Unreadable, TextError):
            return layers, [f"$values of {file.name}, which is unread"]
        for kind, key in (("set", "parameters"), ("inside", "valueFiles")):
            override = overrides[0].get(key) if overrides and overrides[0] is not None else None
            if override is not None:
                layers = [layer for layer in layers if layer[0] != kind] + [
                    (kind, node) for node in override.children()
                ]
    return layers, []


def find_override_settings(chart: Path) -> dict[str, str]:
    """Return the parameters in the `.argocd-source*.yaml` files of a chart whose Application is not in the repository.
    The file of an Application counts if it is the only one of production, or the only one and named like the chart."""
    prefix = ".argocd-source-"
    names = [path.stem.removeprefix(prefix) for path in chart.glob(f"{prefix}*.yaml")]
    chosen = names if names == [chart.name] else list(filter(names_production, names))
    layers, _ = _apply_argocd_overrides([], chart, chosen[0] if len(chosen) == 1 else "")
    return {name: value for kind, node in layers for name, value in layer_settings(kind, node, {})}


def find_digest_receivers(script: bytes) -> list[str]:
    """Return the Applications for which a script sets a digest with `argocd app set`."""
    text = script.decode(errors="replace").replace("\\\n", " ") if b"argocd" in script else ""
    return re.findall(
        r"""(?m)^[^#\n]*?argocd app set +["']?(?:[\w-]+/)?([\w.-]+)["']? [^#;&\n]*image\.digest=["']?\$""", text
    )


def _is_invalid_yaml(text_of_values: str) -> bool:
    try:
        parse(text_of_values)
    except TextError:
        return True
    return False


def _ignores_missing_values(obj: Object) -> bool:
    """Return whether missing values files are ignored."""
    return any(
        key in {"ignoreMissingValueFiles", "ignoreMissingValuesFiles"} and value.text == "true"
        for node in nodes(obj.node)
        for key, value in node.pairs()
    )


def layer_settings(kind: str, node: Node, parameters: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the values that an object contains, as with `--set`. Values that look like secrets are omitted, because
    they must not be copied. Invalid YAML yields nothing, because Helm rejects it."""
    settings: list[tuple[str, str]] = []
    if kind == "set" and node.text_at("name"):
        settings = [(node.text_at("name"), _escape_value(fill(node.text_at("value"), parameters)))]
    elif kind == "values":
        settings = [(name, fill(value, parameters)) for name, value in flatten_settings(node.plain(), "")]
    elif kind == "text":
        with contextlib.suppress(TextError):
            settings = [
                pair
                for document in parse(fill(node.text, parameters))[:1]
                for pair in flatten_settings(document.plain(), "")
            ]
    for name, value in settings:
        if not redact.is_secret_setting(name, value):
            yield name, value


def flatten_settings(value: object, name: str) -> Iterator[tuple[str, str]]:
    """Yield each scalar with its path for `--set`. An empty list counts as null. Texts with several lines are omitted,
    because `--set` does not support them."""
    if isinstance(value, dict):
        for key, inner in value.items():
            if not set(key) & set("[]=,\\"):
                yield from flatten_settings(inner, ".".join(filter(None, [name, key.replace(".", "\\.")])))
    elif isinstance(value, list) and value:
        for number, inner in enumerate(value):
            yield from flatten_settings(inner, f"{name}[{number}]")
    elif name and "\n" not in str(value):
        yield (
            name,
            _escape_value(value)
            if isinstance(value, str)
            else json.dumps(value or None if isinstance(value, list) else value),
        )


def _escape_value(value: str) -> str:
    escaped = re.sub(r"([\\,])", r"\\\1", value)
    return f"\\{escaped}" if escaped.startswith("{") else escaped
