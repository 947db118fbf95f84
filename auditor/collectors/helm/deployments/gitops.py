"""Convert the sources that Argo CD and Flux apply to deployments with the final values for Helm."""

import glob
import re
from collections.abc import Iterator
from functools import partial
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applications_in_values import applications_in_document
from auditor.analysis.kubernetes.applied.expansion import match_paths
from auditor.analysis.kubernetes.applied.overrides import merge_overrides
from auditor.analysis.kubernetes.applied.repositories import is_external
from auditor.analysis.kubernetes.applied.sources import EXTERNAL_FILE, AppliedSource, read_sources, resolve_values_file
from auditor.analysis.kubernetes.applied.written import WrittenDeliveries, name_document
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.objects import objects
from auditor.analysis.vocabulary.stages import (
    names_production,
)
from auditor.collectors.helm.deployments.checkouts import Checkouts
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery, may_declare_deliveries
from auditor.collectors.helm.deployments.layers import build_inline, build_text, read_parameters
from auditor.collectors.helm.value_entries import INVALID, MAX_VALUES_SIZE, POST_RENDERED, UNREAD_VALUES
from auditor.model import installation
from auditor.readers.text import files
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError, decode, is_template


def find_deliveries(data: bytes, path: Path, root: Path, checkouts: Checkouts) -> Iterator[Delivery]:
    """Yield the deployments that the objects of a file in the repository `root` declare, without `production`.
    Templates and external charts are ignored. Raises TextError for invalid YAML."""
    if not may_declare_deliveries(data):
        return
    try:
        documents = parse_manifest(data)
    except TextError:
        if is_template(data):
            return
        raise
    for document in documents:
        yield from read_deliveries(document, path, root, checkouts, path.parent)


def read_deliveries(
    document: Node, path: Path, root: Path, checkouts: Checkouts, applied_from: Path
) -> Iterator[Delivery]:
    """Yield the deployments that a document declares. `applied_from`: the folder of its kustomization."""
    file = name_document(path)
    find_repository = partial(checkouts.find_repository, own=root)
    locate_chart = partial(checkouts.locate_published, own=root)
    for obj in (*objects(document, file), *applications_in_document(document, file)):
        for source in read_sources(obj, path, find_repository, checkouts.flux, locate_chart, applied_from):
            if _names_folder(source, root):
                yield _build_delivery(source, root, checkouts)


def _names_folder(source: AppliedSource, root: Path) -> bool:
    """Return whether a source names a folder of the repository `root`, or a chart of another audited one. Without
    `path`, Flux usually applies another repository."""
    has_path = source.node.text_at("path") if source.by.kind == "Kustomization" else source.path
    is_known = source.folder.is_relative_to(root) or (source.folder / CHART_FILE).is_file()
    return bool(has_path) and is_known and source.folder.is_relative_to(source.repository) and not is_external(source)


def _build_delivery(source: AppliedSource, root: Path, checkouts: Checkouts) -> Delivery:
    """Return a source with its values in the order of its tool: values files, inline values, parameters."""
    is_argocd = source.by.group == "argoproj.io"
    layers = source.release.layers
    unread = [f"{UNREAD_VALUES}{source.unread_override.name}, which is unread"] if source.unread_override else []
    listed = _list_values_files(source, root, checkouts)
    defaults = normpath(f"{source.path}/values.yaml")
    # The defaults come first anyway. At a later position, they override the files before them.
    values: list[installation.Layer] = [*(listed[1:] if listed[:1] == [defaults] else listed), *unread]
    if source.plugin is not None:
        values.insert(0, f"{UNREAD_VALUES}the Argo CD plugin in {source.file.name}{POST_RENDERED}")
    try:
        for kind, node in layers:
            values += build_inline(kind, node, source.parameters) if kind in {"values", "text"} else []
    except TextError:
        is_templated = any(kind == "text" and "{{" in node.text for kind, node in layers)
        values.append(f"{UNREAD_VALUES}{source.by.name}{', a template' if is_templated else INVALID}")
    texts, settings = read_parameters([node for kind, node in layers if kind == "set"], source.parameters)
    name = source.release_name
    return Delivery(
        folder=source.folder,
        repository=source.repository,
        values=[*values, *texts, *_read_file_parameters(source)],
        set=settings,
        # upstream: fluxcd/source-controller internal/helm/chart/builder_local.go, since 0.18
        default_values=is_argocd or not listed or defaults in listed,
        release="" if "{{" in name else name,
        namespace="" if "{{" in source.namespace else source.namespace,
        declared_in=source.file,
        production=None,
        patterns=source.patterns,
        is_recursive=source.is_recursive
        and not any(source.node.text_at("directory", key) for key in ("include", "exclude")),
        is_object=True,
        application=source.name if is_argocd else "",
        references=[
            build_node({**dict(node.pairs()), "namespace": source.by.namespace}, node)
            for kind, node in layers
            if kind == "held"
        ],
        source=source,
    )


def _list_values_files(source: AppliedSource, root: Path, checkouts: Checkouts) -> list[str]:
    """Return the values files of a source, relative to the repository of its chart."""
    names: list[str] = []
    for written in source.values_files:
        name = checkouts.resolve_values_file(written, source, root)
        is_glob = glob.has_magic(name) and not EXTERNAL_FILE.match(name)
        matches = glob.glob(name, root_dir=source.repository, recursive=True) if is_glob else []  # noqa: PTH207 - it keeps `..`
        names += sorted(matches) or [name]
    paths = ("helm", "ignoreMissingValueFiles"), ("chart", "spec", "ignoreMissingValuesFiles")
    if all(source.node.text_at(*path) != "true" for path in paths):
        return names
    return [
        name
        for name in names
        if EXTERNAL_FILE.match(name)
        or any(match_paths(name, source.repository))
        or (source.repository / name).is_file()
    ]


def _read_file_parameters(source: AppliedSource) -> Iterator[installation.Layer]:
    """Yield the `fileParameters` of an Application, each of which sets a value to the content of a file."""
    for parameter in source.node.children("helm", "fileParameters"):
        name = resolve_values_file(fill(parameter.text_at("path"), source.parameters), source.release, source.path)
        try:
            text = decode(files.read(source.repository / name, root=source.repository, limit=MAX_VALUES_SIZE))
            document = build_text(parameter.text_at("name"), text)
        except files.Unreadable, TextError:
            document = None
        yield document or f"{UNREAD_VALUES}{name}, which `fileParameters` names"


def decide_production(deliveries: list[Delivery], written: WrittenDeliveries) -> list[Delivery]:
    """Return the deployments with `production` from the table of deliveries."""
    table = written.build_table([item.source for item in deliveries if item.source is not None])

    def decide(source: AppliedSource) -> bool | None:
        decision = table.decide(source)
        return None if decision.rule.is_assumed else decision.is_named

    return [item if item.source is None else replace(item, production=decide(item.source)) for item in deliveries]


def find_override_settings(chart: Path) -> dict[str, str]:
    """Return the parameters in the `.argocd-source*.yaml` files of a chart whose Application is not in the repository.
    The file of an Application counts if it is the only one of production, or the only one and named like the chart."""
    prefix = ".argocd-source-"
    names = [path.stem.removeprefix(prefix) for path in chart.glob(f"{prefix}*.yaml")]
    chosen = names if names == [chart.name] else list(filter(names_production, names))
    empty = Node(0, 0, "", "map", entries={})
    source, _ = merge_overrides(empty, chart, chosen[0] if len(chosen) == 1 else "", chart)
    written = source.children("helm", "parameters")
    parameters = (build_node({**dict(node.pairs()), "forceString": None}, node) for node in written)
    return read_parameters(list(parameters))[1]


def find_digest_receivers(script: bytes) -> list[str]:
    """Return the Applications for which a script sets a digest with `argocd app set`."""
    text = script.decode(errors="replace").replace("\\\n", " ") if b"argocd" in script else ""
    return re.findall(
        r"""(?m)^[^#\n]*?argocd app set +["']?(?:[\w-]+/)?([\w.-]+)["']? [^#;&\n]*image\.digest=["']?\$""", text
    )
