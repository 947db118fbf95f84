"""Find the charts of a repository that helmfile deploys, and their values."""

from __future__ import annotations

import re
from collections.abc import Iterator
from os.path import lexists, normpath, relpath
from pathlib import Path

from auditor.analysis.kubernetes import helmfile
from auditor.analysis.kubernetes.installation import is_helmfile
from auditor.analysis.kubernetes.releases import FILE, Layer, Release, releases
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.gitops import flatten_settings, layer_settings
from auditor.collectors.helm.deployments.unused_charts import HelmfileListing
from auditor.collectors.helm.value_entries import POST_RENDERED, UNREAD_VALUES
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node, TextError, parse

_IMAGE_KEY = compile_lazily(r"image|tag|digest|sha|version|registry|repository", re.IGNORECASE)
_INSERTED = compile_lazily(rb"(?<!\$)\$\{|(?<!%)%\{")
"""Matches an expression in a template of Terraform."""
_UNKNOWN = "unknown"
"""Placeholder for a value that does not affect an image."""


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
    installed, others = (
        frozenset(
            root / release.possible_path
            for release in _releases(data, path, root, uninstalled=uninstalled)
            if release.possible_path
        )
        for uninstalled in (False, True)
    )
    is_complete = helmfile.is_complete(Document("", "", data), helmfile.file_reader(path, root))
    external = frozenset(
        f"{address.rpartition('://')[2].strip('/')}/{release.chart.partition('/')[2]}".lower()
        for uninstalled in (False, True)
        for release in _releases(data, path, root, uninstalled=uninstalled)
        if (address := release.object.node.text_at("repository"))
    )
    return HelmfileListing(
        installed | others, others - installed if is_complete else frozenset(), is_complete, external
    )


def build_delivery(release: Release, folder: Path, path: Path, root: Path) -> Delivery:
    """Build the deployment of a chart that helmfile or Terraform declares. Values that an expression determines are
    unknown if they may change an image."""
    # upstream: helmfile/helmfile pkg/state/state.go, since 0.150
    values: list[str] = []
    settings: dict[str, str] = {}
    is_unknown = False
    node, environment = release.object.node, release.object.environment
    for kind, layer in _with_rendered_templates(release, path, root):
        if kind == "beside" and _is_skipped(path.parent / layer.text, node):
            continue
        if kind == "beside":
            is_unknown = is_unknown or is_open(layer.text) or _is_filled(path.parent / layer.text, root, layer.tag)
            values += [] if is_open(layer.text) else [relpath(Path(normpath(path.parent / layer.text)), root)]
        elif kind == "lost":
            is_unknown = is_unknown or layer is not node.get("secrets")  # they change no image
        elif kind == "text" and not _is_mapping(layer.text):
            is_unknown = True
        else:
            if kind == "rendered":  # the chart may require values that are secret or come from variables
                settings |= {name: _UNKNOWN for name, _ in flatten_settings(layer.plain(), "")}
            for name, value in layer_settings("values" if kind == "rendered" else kind, layer, {}):
                is_unknown = is_unknown or (is_open(value) and _IMAGE_KEY.search(name) is not None)
                settings |= {} if is_open(value) else {name: value}
    if is_unknown:
        cause = POST_RENDERED if release.is_post_rendered else ", which contains expressions"
        values = [f"{UNREAD_VALUES}{path.name}{cause}"]
        settings = {}  # the unknown values can override them
    names = [
        environment.name if environment is not None else "",
        release.namespace,
        release.name,
        *folder_names(path.parent, root),
    ]
    production = is_production_name([*names, *(part for value in values for part in value.split("/")[::-1])])
    return Delivery(folder, root, values, settings, release.name, release.namespace, path, production)


def _with_rendered_templates(release: Release, path: Path, root: Path) -> list[Layer]:
    """Return the sources of values, with the output of each template instead of its file. The output becomes settings,
    which override all files, so a template stays if another file follows it."""
    from auditor.collectors.helm.deployments.helmfile_templates import render_values

    layers = list(release.layers)
    for number, (kind, layer) in reversed(list(enumerate(layers))):
        if kind == "beside" and not _is_skipped(path.parent / layer.text, release.object.node):
            template = path.parent / layer.text
            is_template = template.suffix == ".gotmpl" and _is_filled(template, root, layer.tag)
            output = render_values(template, release, root) if is_template else None
            if output is None:
                break
            layers[number] = ("rendered", output)
    return layers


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
