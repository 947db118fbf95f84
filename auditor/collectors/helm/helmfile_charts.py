"""Find the charts of a repository that helmfile deploys, and their values."""

from __future__ import annotations

import re
from collections.abc import Iterator
from os.path import normpath, relpath
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes import helmfile
from auditor.analysis.kubernetes.installation import is_helmfile
from auditor.analysis.kubernetes.releases import FILE, Layer, Release, releases
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.production.names import names_other_environment, names_production
from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.gitops import CHART_FILE, MAX_PARAMETERS, Delivery, flatten_settings, layer_settings
from auditor.collectors.helm.helmfile_templates import render_condition, render_values
from auditor.collectors.helm.prepare import UNREAD_VALUES
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError, decode, parse

_ENVIRONMENT = re.compile(r"\{\{-?\s*(?:\.Environment\.Name|env\s+\"ENV(?:IRONMENT)?\")[^{}]{0,100}\}\}")
_ENVIRONMENTS = re.compile(r"^environments:[^\n]*\n((?:[ \t]+[^\n]*\n|[ \t]*(?:#[^\n]*)?\n)+)", re.MULTILINE)
_NAME = re.compile(r"^([ \t]+)[\"']?([\w.-]+)[\"']?:", re.MULTILINE)
_INSTALLED = re.compile(r"^([ \t-]*installed:[ \t]*)(\S[^\n#]*?)[ \t]*(?:#[^\n]*)?$", re.MULTILINE)
_IMAGE_KEY = re.compile(r"image|tag|digest|sha|version|registry|repository", re.IGNORECASE)
_INSERTED = re.compile(rb"(?<!\$)\$\{|(?<!%)%\{")
"""Matches an expression in a template of Terraform."""
_UNKNOWN = "unknown"
"""Placeholder for a value that does not affect an image."""
_IRRELEVANT = ("secrets", "inherit", "defaultInherit")
"""Settings of a release that change no image, or that only repeat other settings."""


def find_helmfile_charts(data: bytes, path: Path, root: Path) -> Iterator[Delivery]:
    """Yield the charts below `root` that a helmfile deploys, once for each production environment. Raises TextError for
    invalid YAML."""
    if not is_helmfile(data):
        return
    text = decode(data)
    environments = _production_environments(text) if _ENVIRONMENT.search(text) or ".gotmpl" in text else [""]
    for environment in environments[:MAX_PARAMETERS]:
        filled = _ENVIRONMENT.sub(environment, text) if environment else text
        for obj in helmfile.objects(Document("", relpath(path, root), filled.encode())):
            for release in releases(obj, []):
                folder = root / release.possible_path
                if release.possible_path and (folder / CHART_FILE).is_file():
                    yield build_delivery(release, folder, environment, path, root)


class HelmfileListing(Struct, frozen=True):
    """The folders of the charts that a helmfile names."""

    charts: frozenset[Path]
    uninstalled: frozenset[Path]
    """Charts whose releases have `installed: false` in each environment that may be production."""
    is_complete: bool
    """Whether expressions cannot add releases or select charts."""


def list_helmfile_charts(data: bytes, path: Path, root: Path) -> HelmfileListing:
    """Return the charts that a helmfile names. Raises TextError for invalid YAML."""
    text = decode(data)
    charts, is_complete = _chart_folders(_INSTALLED.sub(r"\1true", text), path, root)
    names = _environments(text)
    has_production = any(map(names_production, names))
    installed: set[Path] = set()
    for name in [name for name in names if not names_other_environment(name)] if has_production else [""]:
        installed |= _chart_folders(_with_conditions(text, name, path), path, root)[0]
    return HelmfileListing(frozenset(charts), frozenset(charts - installed if is_complete else ()), is_complete)


def _with_conditions(text: str, environment: str, path: Path) -> str:
    """Return a helmfile with the values of `installed` in an environment, as far as they are known."""
    if not environment:
        return text
    return _INSTALLED.sub(
        lambda match: match[1] + (render_condition(match[2], environment, path.parent) or match[2]), text
    )


def _chart_folders(text: str, path: Path, root: Path) -> tuple[set[Path], bool]:
    """Return the folders of the installed charts, and whether there can be no others."""
    objects = list(helmfile.objects(Document("", relpath(path, root), text.encode())))
    folders = {
        root / release.possible_path for obj in objects for release in releases(obj, []) if release.possible_path
    }
    is_open_list = any(obj.altered or is_open(obj.node.text_at("chart")) for obj in objects)
    return folders, bool(objects) and not is_open_list


def _production_environments(text: str) -> list[str]:
    """Return the environments of a helmfile whose names indicate production, [""] if there are none."""
    return list(filter(names_production, _environments(text))) or [""]


def _environments(text: str) -> list[str]:
    """Return the names of the environments of a helmfile."""
    section = _ENVIRONMENTS.search(text)
    names = _NAME.findall(section[1]) if section is not None else []
    return [name for indent, name in names if indent == names[0][0]]


def build_delivery(release: Release, folder: Path, environment: str, path: Path, root: Path) -> Delivery:
    """Build the deployment of a chart that helmfile or Terraform declares. Values that an expression determines are
    unknown if they may change an image."""
    # upstream: helmfile/helmfile pkg/state/state.go, since 0.150
    values: list[str] = []
    settings: dict[str, str] = {}
    is_unknown = False
    irrelevant = {id(release.object.node.get(key)) for key in _IRRELEVANT}
    for kind, layer in _with_rendered_templates(release, environment, path, root):
        if kind == "beside":
            is_unknown = is_unknown or is_open(layer.text) or _is_filled(path.parent / layer.text, root, layer.tag)
            values += [] if is_open(layer.text) else [relpath(Path(normpath(path.parent / layer.text)), root)]
        elif kind == "lost":
            is_unknown = is_unknown or id(layer) not in irrelevant
        elif kind == "text" and not _is_mapping(layer.text):
            is_unknown = True
        else:
            if kind == "rendered":  # the chart may require values that are secret or come from variables
                settings |= {name: _UNKNOWN for name, _ in flatten_settings(layer.plain(), "")}
            for name, value in layer_settings("values" if kind == "rendered" else kind, layer, {}):
                is_unknown = is_unknown or (is_open(value) and _IMAGE_KEY.search(name) is not None)
                settings |= {} if is_open(value) else {name: value}
    if is_unknown:
        values = [f"{UNREAD_VALUES}{path.name}, which contains expressions"]
    names = [environment, release.namespace, release.name, *folder_names(path.parent, root)]
    production = is_production_name([*names, *(part for value in values for part in value.split("/")[::-1])])
    return Delivery(folder, root, values, settings, release.name, release.namespace, path, production)


def _with_rendered_templates(release: Release, environment: str, path: Path, root: Path) -> list[Layer]:
    """Return the sources of values, with the output of each template instead of its file. The output becomes settings,
    which override all files, so a template stays if another file follows it."""
    layers = list(release.layers)
    for number, (kind, layer) in reversed(list(enumerate(layers))):
        if kind == "beside":
            template = path.parent / layer.text
            is_template = template.suffix == ".gotmpl" and _is_filled(template, root, layer.tag)
            output = render_values(template, release, environment, path, root) if is_template else None
            if output is None:
                break
            layers[number] = ("rendered", output)
    return layers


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
