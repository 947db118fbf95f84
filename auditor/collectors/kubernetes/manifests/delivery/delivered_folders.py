"""Finds the folders that Argo CD and Flux apply, and the images, patches and namespaces that they set."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from os.path import normpath
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.generators import expression_name, fill, generate_parameters
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import deployed_sources
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext
from auditor.readers.git.remotes import remote_name
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import merge_values, with_source
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node, TextError, parse, text_of

FLUX = "kustomize.toolkit.fluxcd.io"
_EXPRESSION = compile_lazily(r"\{\{([^{}]*)\}\}")
_WHOLE_PATHS = frozenset({"path", "path.path"})
"""Expressions of an ApplicationSet for the path of a generated folder."""
_ARGO_FIELDS = ("namePrefix", "nameSuffix", "namespace", "patches", "components", "replicas")
_FLUX_FIELDS = {
    **{key: key for key in ("namePrefix", "nameSuffix", "patches", "patchesStrategicMerge", "patchesJson6902")},
    "components": "components",
    "images": "images",
    "targetNamespace": "namespace",
}
_PULL_REQUEST_LISTS = frozenset({"ListGithubPullRequests", "ListGitlabMergeRequests"})
OWN_CLUSTER = frozenset({"in-cluster", "https://kubernetes.default.svc"})
UNREAD = "lost"
"""Key for a file of overrides that could not be read. It may set any image."""


class Delivery(Struct, frozen=True, eq=False):
    """A folder that Argo CD or Flux applies."""

    by: Object
    """Object that applies it."""
    folder: Path
    edits: Node
    """Changes to its kustomization."""
    names: tuple[str, ...]
    """Names that can show the environment."""
    namespace: str = ""
    """Namespace for objects without one."""
    below: bool = False
    """Whether folders below it are applied too, if it has no kustomization."""
    destination: str = ""
    """Name or address of the cluster, "" for the one in which Argo CD or Flux runs."""


def find_preview_kustomizations(obj: Object) -> list[Object]:
    """Return the Flux Kustomizations that an ObjectTemplate of Kluctl creates for each pull request."""
    inputs = items(obj.node, "spec", "matrix") if obj.is_a("templates.kluctl.io", "ObjectTemplate") else ()
    if not any(item.text_at("object", "ref", "kind") in _PULL_REQUEST_LISTS for item in inputs):
        return []
    templates = (node for node in nodes(obj.node) if node.text_at("apiVersion").startswith(FLUX))
    return [inner for node in templates for inner in read_objects(node, obj.document)]


def deliveries(objects: Iterable[Object], context: CollectContext, folders: Iterable[Path]) -> Iterator[Delivery]:
    """Return the folders of known repositories that objects apply.

    `folders`: all folders with manifests. Expressions of an ApplicationSet are compared with them.
    """
    all_objects = list(objects)
    folder_names = [folder.absolute().as_posix() for folder in folders]
    for obj in all_objects:
        if obj.is_a(FLUX, "Kustomization"):
            yield from _flux(obj, all_objects, context)
        elif obj.is_a("argoproj.io", "Application", "ApplicationSet"):
            yield from _argo(obj, context, folder_names)


# upstream: fluxcd/pkg kustomize/kustomize_generator.go, since 1.0
def _flux(obj: Object, objects: Iterable[Object], context: CollectContext) -> Iterator[Delivery]:
    spec = obj.node.get("spec")
    kind, name = text_of(spec, "sourceRef", "kind"), text_of(spec, "sourceRef", "name")
    if spec is None or kind not in {"", "GitRepository"}:
        return
    url = next(
        (
            source.node.text_at("spec", "url")
            for source in objects
            if source.kind == "GitRepository" and source.name == name
        ),
        "",
    )
    folder = find_folder(text_of(spec, "path"), repository_root(url, obj, context))
    if folder is not None:
        fields = {to: value for key, to in _FLUX_FIELDS.items() if (value := spec.get(key)) is not None}
        names = (obj.name, text_of(spec, "targetNamespace"))
        yield Delivery(obj, folder, _mapping(spec, fields), names, below=True)


def _argo(obj: Object, context: CollectContext, folders: list[str]) -> Iterator[Delivery]:
    for application, spec, source in deployed_sources(obj):
        path, home = source.text_at("path"), repository_root(source.text_at("repoURL"), obj, context)
        if not path or home is None:
            continue
        for folder, filled in _matching_folders(path, home, obj, folders):
            name, namespace = (
                filled(application.text_at("metadata", "name")),
                filled(text_of(spec, "destination", "namespace")),
            )
            names = (
                name,
                namespace,
                filled(text_of(spec, "destination", "name")),
                filled(source.text_at("targetRevision")),
            )
            kustomize = _with_overrides(source.get("kustomize"), folder, name, context)
            fields = {key: value for key in _ARGO_FIELDS if (value := kustomize.get(key)) is not None}
            images = [
                _image_entry(image, filled(image.text)) for image in (kustomize.get("images") or source).children()
            ]
            if images:
                fields["images"] = Node(source.line, source.column, source.pointer, "seq", items=images)
            if (unread_file := kustomize.get(UNREAD)) is not None:
                fields[UNREAD] = unread_file
            yield Delivery(
                obj,
                folder,
                _mapping(source, fields),
                names,
                "" if "{{" in namespace else namespace,
                source.text_at("directory", "recurse") == "true",
                _destination(filled(text_of(spec, "destination", "name") or text_of(spec, "destination", "server"))),
            )


def _destination(cluster: str) -> str:
    """Return the name or address of another cluster, "" for Argo CD's own one or several."""
    return "" if cluster in OWN_CLUSTER or "{{" in cluster else cluster


# upstream: argoproj/argo-cd reposerver/repository/repository.go, since 2.0
def _with_overrides(kustomize: Node | None, folder: Path, name: str, context: CollectContext) -> Node:
    """Return the kustomize options of an Application, merged with the override files that Argo CD Image Updater
    writes."""
    options = kustomize or Node(0, 0, "", "map", entries={})
    for file in (folder / ".argocd-source.yaml", folder / f".argocd-source-{name}.yaml"):
        try:
            if not file.is_file():
                continue
            document = context.document(file)
            overrides = [with_source(content, document.source).get("kustomize") for content in parse(document.data)[:1]]
        except (OSError, ValueError):
            continue
        except (Unreadable, TextError):
            unread_file = Node(0, 0, "", "str", context.uri(file), source=context.mention(file).source)
            overrides = [_mapping(options, {UNREAD: unread_file})]
        options = merge_values(options, overrides[0] if overrides else None) or options
    return options


# upstream: kubernetes-sigs/kustomize kustomize/commands/edit/set/setimage.go, since 5.0
def _image_entry(at: Node, value: str) -> Node:
    """Return `NAME=REFERENCE`, `NAME:TAG` or `NAME@DIGEST` as an entry of `images`. `*` keeps the current value."""
    name, equals, reference = value.partition("=")
    image_name, tag, digest = split(reference if equals else value)
    parts = {
        "name": name if equals else image_name,
        "newName": image_name if equals else "",
        "newTag": tag,
        "digest": digest,
    }
    fields = {
        key: Node(at.line, at.column, at.pointer, "str", part, source=at.source)
        for key, part in parts.items()
        if part and part != "*"
    }
    return _mapping(at, fields)


def _mapping(at: Node, fields: Mapping[str, Node]) -> Node:
    return Node(at.line, at.column, at.pointer, "map", entries=dict(fields), source=at.source)


def repository_root(url: str, obj: Object, context: CollectContext) -> Path | None:
    """Return the root of the repository with an address, None if it is not known. A fork has the same name as the
    original repository."""
    repository = context.place_of(context.root / obj.document.uri)
    remote = remote_name(url).lower()
    if not remote or not repository.remote or remote.rpartition("/")[2] == repository.remote.lower().rpartition("/")[2]:
        return repository.root
    return next((other.root for other in context.places if other.remote.lower() == remote), None)


def find_folder(path: str, home: Path | None) -> Path | None:
    """Return a folder of the repository at `home`, None if it does not exist."""
    if home is None:
        return None
    try:
        folder = Path(normpath(home.absolute() / path.lstrip("/")))
        return folder if folder.is_relative_to(home.absolute()) and folder.is_dir() else None
    except (OSError, ValueError):
        return None


def _matching_folders(
    path: str, home: Path, obj: Object, folders: list[str]
) -> Iterator[tuple[Path, Callable[[str], str]]]:
    """Return the folders that a path refers to, each with a function that replaces the expressions of an
    ApplicationSet.

    Returns none if the path contains only expressions and the generator lists no folders.
    """
    generated_folders = [
        (target, partial(fill, parameters=parameters))
        for parameters in (generate_parameters(obj, home.absolute()) if obj.kind == "ApplicationSet" else ())
        if "{{" not in (generated_path := fill(path, parameters))
        and (target := find_folder(generated_path, home)) is not None
    ]
    if generated_folders:
        yield from generated_folders
        return
    if "{{" not in path:
        target = find_folder(path, home)
        if target is not None:
            yield target, lambda written: written
        return
    names = [expression_name(expression[1]) for expression in _EXPRESSION.finditer(path)]
    if len(names) == 1 and names[0] in _WHOLE_PATHS:
        directories = [
            directory.text_at("path") for node in _generators(obj) for directory in items(node, "directories")
        ]
        patterns = [
            re.compile(f"({'[^/]*'.join(map(re.escape, directory.strip('/').split('*')))})")
            for directory in directories
            if directory
        ]
    else:
        parts = _EXPRESSION.split(normpath(path.lstrip("/")))[::2]
        patterns = [re.compile("([^/]+)".join(map(re.escape, parts)))] if re.search(r"\w", "".join(parts)) else []
    above = f"{home.absolute()}/"
    for folder in folders if patterns else ():
        match = next(
            (full_match for pattern in patterns if (full_match := pattern.fullmatch(folder.removeprefix(above)))), None
        )
        if match is not None:
            expressions = {
                **dict(zip(names, match.groups(), strict=False)),
                "path.basename": posixpath.basename(folder),
            }
            yield Path(folder), partial(fill, parameters=expressions)


def _generators(obj: Object) -> Iterator[Node]:
    """Return all mappings below the generators of an ApplicationSet."""
    generators = obj.node.get("spec", "generators")
    pending = [generators] if generators is not None else []
    while pending:
        node = pending.pop()
        if node.entries is not None:
            yield node
        pending += [*node.children(), *(value for _, value in node.pairs())]
