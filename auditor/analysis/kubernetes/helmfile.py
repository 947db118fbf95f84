"""Reads the releases that a helmfile installs in production. Values from unknown expressions are OPEN."""

from collections.abc import Iterator
from os.path import normpath
from pathlib import Path
from typing import Any

from msgspec.structs import replace

from auditor.analysis.kubernetes.helmfile_state import SKIPPING, ReadFile, State, production_states
from auditor.analysis.kubernetes.installation import HELMFILE
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.partial_templates import Rendered, render_text
from auditor.analysis.kubernetes.template_functions import lookup
from auditor.analysis.kubernetes.values import OPEN, is_open, items, texts
from auditor.analysis.vocabulary.stages import is_platform_namespace, names_other_environment, names_production
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node

_TEMPLATED = ("name", "namespace", "chart", "version", "installedTemplate", "valuesTemplate", "setTemplate")
"""Settings of a release that are templates themselves. Each can refer to those before it."""
_MAX_INHERITANCE = 5


def skips_missing_files(release: Node) -> bool:
    """Return whether helmfile skips the values files of a release that do not exist."""
    return release.text_at("missingFileHandler") in SKIPPING


def file_reader(path: Path, root: Path) -> ReadFile:
    """Return a function that reads the files below `root` that a helmfile refers to."""
    return lambda name: Document("", name, files.read(Path(normpath(path.parent / name)), root=root))


def _read_nothing(_name: str) -> Document:
    raise files.Unreadable("other files are not available")


def objects(document: Document, read: ReadFile = _read_nothing, *, uninstalled: bool = False) -> Iterator[Object]:
    """Yield the releases in each environment that may be production. Raises TextError.

    They are `altered` if unknown expressions can add or remove lines, or if they differ between these environments.
    `uninstalled`: yield the releases that are switched off instead.
    """
    by_environment = [
        [obj for obj in _releases(state, document) if _is_installed(obj) != uninstalled]
        for state in production_states(document, read)
    ]
    contents = [[obj.node.plain() for obj in releases] for releases in by_environment]
    for number, releases in enumerate(by_environment):
        for obj, content in zip(releases, contents[number], strict=True):
            if not any(content in earlier for earlier in contents[:number]) or ".gotmpl" in str(content):
                yield replace(obj, altered=obj.altered or any(content not in others for others in contents))


def is_complete(document: Document, read: ReadFile) -> bool:
    """Return whether unknown expressions can neither add releases nor select charts. Raises TextError."""
    releases = [obj for state in production_states(document, read) for obj in _releases(state, document)]
    return bool(releases) and not any(obj.altered or is_open(obj.node.text_at("chart")) for obj in releases)


def namespaces(releases: list[Object], path: str) -> Iterator[tuple[str, bool]]:
    """Yield the namespace of each release, and whether its environment or the path of the helmfile shows that it
    contains applications of production."""
    for release in releases:
        namespace = release.node.text_at("namespace")
        environment = release.environment.name if release.environment is not None else ""
        if namespace and not is_open(namespace):
            is_other = names_other_environment(namespace) or is_platform_namespace(namespace)
            yield namespace, not is_other and (names_production(environment) or names_production(path))


def _releases(state: State, document: Document) -> Iterator[Object]:
    is_certain, environment = all(part.is_certain for part in state.parts), state.environment
    renderer = next(_default_post_renderers(state), None)
    for part in state.parts:
        for helmfile in part.documents:
            defaults = [
                build_node({"template": name}, helmfile) for name in texts(helmfile, "defaultInherit", alone=True)
            ]
            for release in items(helmfile, "releases"):
                entries = _inherit(release, defaults, state, 0)
                if (namespace := helmfile.get("namespace")) is not None:
                    entries["namespace"] = namespace
                if (handler := helmfile.get("missingFileHandler")) is not None:
                    entries.setdefault("missingFileHandler", handler)
                if renderer is not None:
                    entries.setdefault("postRenderer", renderer)
                if "inherit" in entries or _has_insertion(release, helmfile, part):
                    entries = {key: build_node(OPEN, release) for key in ("version", "chart")} | entries
                node = replace(release, entries=entries)
                for key in (key for key in (*_TEMPLATED, "values") if key in entries):
                    entries[key] = _render(
                        entries[key], environment.template_data(node), depth=2 if key == "values" else 20
                    )
                if address := state.repositories.get(node.text_at("chart").partition("/")[0]):
                    entries["repository"] = build_node(address, release)
                if "chart" in entries:
                    name = node.text_at("name")
                    yield Object("", "", HELMFILE, "", name, node, document, not is_certain, environment=environment)


def _default_post_renderers(state: State) -> Iterator[Node]:
    """Yield the settings in `helmDefaults` that give all releases a post-renderer."""
    for document in (document for part in state.parts for document in part.documents):
        for key, value in document.pairs("helmDefaults"):
            if (key == "postRenderer" and document.text_at("helmDefaults", key)) or any(
                argument.text.startswith("--post-renderer") for argument in value.children()
            ):
                yield value


def _has_insertion(release: Node, helmfile: Node, part: Rendered) -> bool:
    """Return whether an unknown expression can add settings to a release."""
    later = (
        [other.line for other in items(helmfile, "releases") if other.line > release.line] if part.insertions else []
    )
    return any(release.line < line < min(later, default=line + 1) for line in part.insertions)


# upstream: helmfile/helmfile pkg/state/state_exec_tmpl.go, since 0.150
def _inherit(release: Node, defaults: list[Node], state: State, depth: int) -> dict[str, Node]:
    """Return the settings of a release after those of its templates: lists are appended, and the first other value
    wins. `inherit` remains if a template is unknown."""
    own = {reference.text_at("template"): reference for reference in items(release, "inherit")}
    references = [item for item in defaults if item.text_at("template") not in own] + list(own.values())
    settings: list[tuple[str, Node]] = []
    for reference in references:
        template = state.templates.get(reference.text_at("template"))
        if template is None or depth > _MAX_INHERITANCE or len(references) > _MAX_INHERITANCE:
            settings.append(("inherit", reference))
        else:
            inherited = _inherit(template, [], state, depth + 1)
            settings += [pair for pair in inherited.items() if pair[0] not in reference.texts_at("except")]
    entries: dict[str, Node] = {}
    for key, value in (*settings, *(pair for pair in release.pairs() if pair[0] != "inherit")):
        first = entries.setdefault(key, value)
        if first is not value and first.items is not None:
            entries[key] = replace(first, items=[*first.items, *value.children()])
        elif first is not value and first.entries is not None:
            entries[key] = replace(first, entries=dict(value.pairs()) | first.entries)
    return entries


def _render(node: Node, data: dict[str, Any], depth: int) -> Node:
    """Return a value with the output of the templates in its texts, down to a depth."""
    if not depth:
        return node
    if node.entries is not None:
        return replace(node, entries={key: _render(value, data, depth - 1) for key, value in node.pairs()})
    if node.items is not None:
        return replace(node, items=[_render(item, data, depth - 1) for item in node.items])
    return replace(node, text=render_text(node.text, data)) if "{{" in node.text else node


def _is_installed(obj: Object) -> bool:
    """Return whether a release may be installed."""
    condition = obj.node.text_at("condition")
    values = obj.environment.values if obj.environment is not None else {}
    is_disabled = condition == "false" or (bool(condition) and lookup(values, list(condition.split("."))) is False)
    return (
        not is_disabled and (obj.node.text_at("installedTemplate") or obj.node.text_at("installed")).lower() != "false"
    )
