"""Find the charts of a repository that helmfile deploys, and their values."""

import re
from collections.abc import Iterator
from os.path import lexists, normpath, relpath
from pathlib import Path

from auditor.analysis.inline_values import build_document
from auditor.analysis.kubernetes import helmfile
from auditor.analysis.kubernetes.installation import is_helmfile
from auditor.analysis.kubernetes.releases import FILE, Layer, Release, releases
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.layers import read_inline, read_parameters
from auditor.collectors.helm.deployments.unused_charts import HelmfileListing
from auditor.collectors.helm.value_entries import POST_RENDERED, UNREAD_VALUES
from auditor.model import installation
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError, parse

_INSERTED = re.compile(rb"(?<!\$)\$\{|(?<!%)%\{")
"""Matches an expression in a template of Terraform."""


def find_helmfile_charts(data: bytes, path: Path, root: Path) -> Iterator[Delivery]:
    """Yield the charts below `root` that a helmfile deploys, once for each environment that may be production. Raises
    TextError for invalid YAML."""
    for release in _releases(data, path, root) if is_helmfile(data) else ():
        folder = root / release.possible_path
        if release.possible_path and (folder / CHART_FILE).is_file():
            yield build_delivery(release, folder, path, root)


def _releases(data: bytes, path: Path, root: Path, *, uninstalled: bool = False) -> Iterator[Release]:
    document = Document("", relpath(path, root), data)
    for obj in helmfile.objects(document, helmfile.file_reader(path, root), uninstalled=uninstalled):
        yield from releases(obj, [])


def list_helmfile_charts(data: bytes, path: Path, root: Path) -> HelmfileListing:
    """Return the charts that a helmfile names. Raises TextError for invalid YAML."""
    active, inactive = (list(_releases(data, path, root, uninstalled=uninstalled)) for uninstalled in (False, True))
    installed = frozenset(root / release.possible_path for release in active if release.possible_path)
    others = frozenset(root / release.possible_path for release in inactive if release.possible_path)
    is_complete = helmfile.is_complete(Document("", "", data), helmfile.file_reader(path, root))
    external = frozenset(
        f"{address.rpartition('://')[2].strip('/')}/{release.chart.partition('/')[2]}".lower()
        for release in (*active, *inactive)
        if (address := release.object.node.text_at("repository"))
    )
    return HelmfileListing(
        installed | others, others - installed if is_complete else frozenset(), is_complete, external
    )


def build_delivery(release: Release, folder: Path, path: Path, root: Path) -> Delivery:
    """Build the deployment of a chart that helmfile or Terraform declares. A value that an expression determines cannot
    be traced."""
    # upstream: helmfile/helmfile pkg/state/state.go, since 0.150
    node, environment = release.object.node, release.object.environment
    cause = POST_RENDERED if release.is_post_rendered else ", which contains expressions"
    unread = f"{UNREAD_VALUES}{path.name}{cause}"
    values: list[installation.Layer] = []
    untraced: dict[str, str] = {}
    for kind, layer in _with_rendered_templates(release, path, root):
        if kind == "beside":
            file = path.parent / layer.text
            if is_open(layer.text) or _is_filled(file, root, layer.tag):
                values.append(unread)
            elif not _is_skipped(file, node):
                values.append(relpath(normpath(file), root))
        elif kind == "lost":
            values += [] if layer is node.get("secrets") else [unread]  # secrets change no image
        elif kind == "text" and not _is_mapping(layer.text):
            values.append(unread)
        elif kind != "set":
            values.append(build_document(_remove_expressions(read_inline(kind, layer), "", untraced)))
    texts, settings = read_parameters([layer for kind, layer in release.layers if kind == "set"])
    settings = untraced | {key: installation.UNKNOWN if is_open(text) else text for key, text in settings.items()}
    values += texts
    if unread in values:  # the unknown values can override all others
        values, settings = [unread], {}
    names = [
        environment.name if environment is not None else "",
        release.namespace,
        release.name,
        *folder_names(path.parent, root),
        *(part for name in values if isinstance(name, str) for part in name.split("/")[::-1]),
    ]
    return Delivery(
        folder=folder,
        repository=root,
        values=values,
        set=settings,
        release=release.name,
        namespace=release.namespace,
        declared_in=path,
        production=is_production_name(names),
    )


def _remove_expressions(values: object, key: str, untraced: dict[str, str]) -> object:
    """Return values without the texts that contain expressions, and add their keys to `untraced`."""
    if isinstance(values, list):  # the items keep their positions
        return [_remove_expressions(item, f"{key}[{number}]", untraced) for number, item in enumerate(values)]
    if isinstance(values, dict):
        prefix = f"{key}." if key else ""
        known = {
            name: _remove_expressions(item, prefix + name.replace(".", "\\."), untraced)
            for name, item in values.items()
        }
        return {name: item for name, item in known.items() if item is not None or values[name] is None}
    if isinstance(values, str) and is_open(values):
        untraced[key] = installation.UNKNOWN
        return None
    return values


def _with_rendered_templates(release: Release, path: Path, root: Path) -> Iterator[Layer]:
    """Yield the sources of values, with the output of each template that can be rendered instead of its file."""
    from auditor.collectors.helm.deployments.helmfile_templates import render_values

    for kind, layer in release.layers:
        template = path.parent / layer.text
        is_template = kind == "beside" and template.suffix == ".gotmpl" and _is_filled(template, root, layer.tag)
        output = render_values(template, release, root) if is_template else None
        yield (kind, layer) if output is None else ("values", output)


def _is_skipped(file: Path, release: Node) -> bool:
    """Return whether helmfile skips a values file because it does not exist."""
    return helmfile.skips_missing_files(release) and not is_open(file.as_posix()) and not lexists(file)


def _is_filled(path: Path, root: Path, tag: str) -> bool:
    """Return whether helmfile or `templatefile` of Terraform inserts values into a file."""
    try:
        if path.suffix == ".gotmpl":
            return b"{{" in files.read(path, root=root)
        return tag == FILE and _INSERTED.search(files.read(path, root=root)) is not None
    except files.Unreadable:  # rendering reports that
        return False


def _is_mapping(text: str) -> bool:
    try:
        return all(document.entries is not None or document.is_null for document in parse(text))
    except TextError:
        return False
