"""Fields of a kustomization that change objects without a patch."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.analysis.kubernetes.objects import WORKLOADS
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes import policy_kinds
from auditor.collectors.kubernetes.manifests.changes import Change
from auditor.collectors.kubernetes.manifests.images import ImageReplacement
from auditor.collectors.kubernetes.manifests.patches import Patch
from auditor.evidence.context import CollectContext
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import build_node, parse_embedded, with_source
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse, text_of

_LISTS = WordLists(__file__, "transforming.yaml")

NAMESPACED = WORKLOADS | policy_kinds.NAMESPACED | _LISTS.words("namespaced_kinds")
_FIELDS = "the kustomization replaces fields"
_OTHERS: dict[str, tuple[str, frozenset[str] | None]] = {
    "replicas": ("sets the number of replicas", frozenset({"Rollout"})),
    "transformers": ("transforms objects", None),
}
_TRANSFORMED: dict[str, frozenset[str]] = {
    **dict.fromkeys(("AnnotationsTransformer", "SetAnnotations"), frozenset()),
    **dict.fromkeys(("LabelTransformer", "SetLabels"), frozenset({"Namespace"})),
    "ReplicaCountTransformer": frozenset({"Rollout"}),
}
"""Kind of transformer -> kinds of objects for which its changes affect results. Other transformers can affect any."""


def name_changes(node: Node) -> Iterator[Change]:
    """Return the changes to namespaces and names."""
    namespace = node.get("namespace")
    if namespace is not None and text_of(namespace):
        reason = "the kustomization moves objects to another namespace"
        yield Change(reason, namespace.line, NAMESPACED, new_namespace=namespace.text)
    for key in ("namePrefix", "nameSuffix"):
        value = node.get(key)
        if value is not None and text_of(value):
            affixes = (value.text, "") if key == "namePrefix" else ("", value.text)
            crds = node.get("crds")  # define further fields that contain names, which also change
            followed = crds is None or _is_empty(crds)
            yield Change("the kustomization renames objects", value.line, affixes=affixes if followed else ("", ""))


def label_changes(document: Document, node: Node) -> Iterator[Change]:
    """Return the labels that are added to Namespaces. Labels of other objects do not affect results."""
    for added_labels in (*(entry.get("pairs") for entry in items(node, "labels")), node.get("commonLabels")):
        if added_labels is not None and added_labels.entries:
            body = build_node({"metadata": {"labels": with_source(added_labels, document.source)}}, added_labels)
            yield Change("the kustomization adds labels", added_labels.line, patch=Patch({"kind": "Namespace"}, body))


def field_changes(path: Path, document: Document, node: Node, context: CollectContext) -> Iterator[Change]:
    """Return the changes that apply after all patches."""
    for entry in items(node, "images"):
        replacing = ImageReplacement(with_source(entry, document.source))
        yield Change("the kustomization replaces images", entry.line, WORKLOADS, only_images=True, replacing=replacing)
    for entry in items(node, "replacements"):
        yield from _replacement_changes(path, entry, context)
    for key, (reason, kinds) in _OTHERS.items():
        value = node.get(key)
        if value is None or _is_empty(value):
            continue
        affected = _transformed_kinds(path, value, context) if key == "transformers" else kinds
        if affected != frozenset():
            yield Change(f"the kustomization {reason}", value.line, affected)
    names = {variable.text_at("name") for variable in items(node, "vars")} - {""}
    if names:
        line = (node.get("vars") or node).line
        yield Change(_FIELDS, line, variables=frozenset(f"$({name})" for name in names))
    configurations = node.get("configurations")
    if configurations is not None and not _is_empty(configurations):
        kinds = _configured_kinds(read_listed_files(path, configurations, context))
        yield Change("the kustomization has its own `configurations`", configurations.line, kinds)


def _transformed_kinds(path: Path, value: Node, context: CollectContext) -> frozenset[str] | None:
    """Return the kinds of objects for which transformers affect results, None for any kind."""
    transformers = {transformer.text_at("kind") for transformer in read_listed_files(path, value, context)}
    if not transformers <= _TRANSFORMED.keys():
        return None
    return frozenset(kind for transformer in transformers for kind in _TRANSFORMED[transformer])


# upstream: kubernetes-sigs/kustomize api/types/replacement.go, since 5.5
def _replacement_changes(path: Path, entry: Node, context: CollectContext) -> Iterator[Change]:
    """Return the changes of an entry in `replacements`, which is inline or in a file."""
    file = entry.get("path")
    for content in [entry] if file is None else _documents(path, file, context):
        for replacement in content.items if content.items is not None else [content]:
            targets = list(items(replacement, "targets"))
            for target in targets:
                selected = {
                    part: text_of(expression) for part, expression in (target.get("select") or file or content).pairs()
                }
                fields = [field_path.text for field_path in (target.get("fieldPaths") or target).children()]
                images = bool(fields) and all(field.endswith(".image") for field in fields)
                yield Change(_FIELDS, entry.line, only_images=images, patch=Patch(selected, None))
            if not targets:
                yield Change(_FIELDS, entry.line)


def _configured_kinds(configurations: Iterable[Node]) -> frozenset[str] | None:
    """Return the kinds of objects for which `configurations` change the behavior of transformers, None for all."""
    kinds: set[str] = set()
    for configuration in configurations:
        specs = [specification for _, value in configuration.pairs() for specification in value.children()]
        inner = [
            field
            for specification in specs
            for field in (
                [specification] if specification.get("fieldSpecs") is None else items(specification, "fieldSpecs")
            )
        ]
        if not inner or not all(field.text_at("kind") for field in inner):
            return None
        kinds |= {field.text_at("kind") for field in inner}
    return frozenset(kinds)


def read_listed_files(path: Path, value: Node, context: CollectContext) -> Iterator[Node]:
    """Return the documents in a list of files. A file that cannot be read counts as an empty mapping."""
    for entry in value.children():
        yield from _documents(path, entry, context)


def _documents(path: Path, entry: Node, context: CollectContext) -> Iterator[Node]:
    """Return the documents of an entry: inline, in a file, or in the files that a kustomization in a folder lists."""
    if "\n" in entry.text:
        with suppress(TextError):
            yield from parse_embedded(entry, Document("", "", b""))
        return
    folder = join(path, entry.text)
    kustomization = next((folder / name for name in KUSTOMIZATIONS if (folder / name).is_file()), None)
    if kustomization is None:
        yield from _file_documents(folder, entry, context)
        return
    for listing in _file_documents(kustomization, entry, context):
        for listed_file in (listing.get("resources") or listing).children():
            yield from _file_documents(join(kustomization, listed_file.text), entry, context)


def _file_documents(path: Path, entry: Node, context: CollectContext) -> Iterator[Node]:
    """Return the documents of a file, an empty mapping if it cannot be read."""
    try:
        document = context.document(path)
        yield from (with_source(content, document.source) for content in parse(document.data))
    except (Unreadable, TextError):
        yield Node(entry.line, entry.column, "", "map", entries={})


def join(path: Path, name: str) -> Path:
    parts: list[str] = []
    for part in (path.parent / name).parts:
        if part == ".." and parts and parts[-1] not in {"..", "/"}:
            parts.pop()
        elif part != ".":
            parts.append(part)
    return Path(*parts) if parts else path.parent


def _is_empty(value: Node) -> bool:
    return (
        value.is_null
        or (value.kind == "scalar" and not value.text)
        or (value.kind != "scalar" and not value.entries and not value.items)
    )
