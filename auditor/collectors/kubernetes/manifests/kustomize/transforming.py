"""Reads the changes that a kustomization and its transformers make to objects."""

from collections.abc import Iterator
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import WORKLOADS
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes import policy_kinds
from auditor.collectors.kubernetes.manifests.evaluated_fields import is_image, parse_field_path, parse_pointer
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.manifests.kustomize.images import ImageReplacement
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import ListedFiles, join
from auditor.collectors.kubernetes.manifests.kustomize.replacements import Replacement, Source
from auditor.collectors.kubernetes.manifests.kustomize.selecting import Target, named_target, read_target
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import build_node, parse_embedded, with_source
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse, text_of

_LISTS = WordLists(__file__, "transforming.yaml")

NAMESPACED = WORKLOADS | policy_kinds.NAMESPACED | _LISTS.words("namespaced_kinds")
_FIELDS, _TRANSFORMS = "the kustomization replaces fields", "the kustomization transforms objects"
_SCALED = frozenset({"Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"})
_SECTIONS = {
    "commonLabels": {"commonLabels"},
    "templateLabels": {"commonLabels"},
    "labels": {"commonLabels"},
    "commonAnnotations": {"commonAnnotations"},
    "images": {"images"},
    "namePrefix": {"namePrefix"},
    "nameSuffix": {"nameSuffix"},
    "nameReference": {"namePrefix", "nameSuffix"},
    "namespace": {"namespace"},
    "replicas": {"replicas"},
}
"""Section of `configurations` -> keys of a kustomization whose effect it extends."""
_METADATA_TRANSFORMERS = {
    **dict.fromkeys(("AnnotationsTransformer", "SetAnnotations"), "annotations"),
    **dict.fromkeys(("LabelTransformer", "SetLabels"), "labels"),
}
_PATCH_TRANSFORMERS = frozenset({"PatchTransformer", "PatchJson6902Transformer"})
_FIELD_TRANSFORMERS = frozenset({"PrefixSuffixTransformer", "PrefixTransformer", "SuffixTransformer"})


# upstream: kubernetes-sigs/kustomize api/internal/target/kusttarget_configplugin.go, since 5.5
def read_changes(node: Node, files: ListedFiles) -> Iterator[Change]:
    """Yield the changes of a kustomization in the order in which they apply."""
    source = files.document.source
    for patch in (*node.children("patchesStrategicMerge"), *node.children("patches")):
        yield from _patch_changes(patch, files)
    yield from _name_changes(node)
    for entry in items(node, "labels"):
        yield from _metadata_changes("labels", entry.get("pairs"), source)
        yield from _field_changes("the kustomization adds labels", entry.line, entry.get("fields"))
    yield from _metadata_changes("labels", node.get("commonLabels"), source)
    yield from _metadata_changes("annotations", node.get("commonAnnotations"), source)
    for patch in node.children("patchesJson6902"):
        yield from _patch_changes(patch, files)
    for entry in items(node, "replicas"):
        yield from _replica_changes(with_source(entry, source))
    yield from (
        image_change(with_source(entry, source)) for key in ("images", "imageTags") for entry in items(node, key)
    )
    for entry in items(node, "replacements"):
        yield from (replace(change, follows_images=True) for change in _replacement_changes(entry, files))
    for entry in node.children("transformers"):
        for transformer in files.read(entry):
            for change in _transformer_changes(transformer, files):
                yield replace(change, line=entry.line, follows_images=True)
    if names := {variable.text_at("name") for variable in items(node, "vars")} - {""}:
        variables = frozenset(f"$({name})" for name in names)
        yield Change(_FIELDS, (node.get("vars") or node).line, variables=variables)
    for entry in node.children("configurations"):
        for configuration in files.read(entry):
            yield from _configured_changes(configuration, entry.line)


def _patch_changes(patch: Node, files: ListedFiles) -> Iterator[Change]:
    """Yield the change of a patch, which is inline or in a file. Without `target`, it affects the object that it
    names."""
    inline, name = patch.get("patch") or patch.get("jsonOp"), patch.text_at("path") or patch.text
    bodies: list[Node] = []
    with suppress(Unreadable, TextError):
        if inline is not None or "\n" in name:
            source = (inline or patch).source or files.document.source
            bodies = [with_source(body, source) for body in parse_embedded(inline or patch, files.document)]
        elif name:
            files.patches.add(file := join(files.path, name))
            patch_file = files.context.document(file)
            bodies = [with_source(body, patch_file.source) for body in parse(patch_file.data)]
    bodies = [body for body in bodies if not body.is_null]
    selection = patch.get("target")
    selected = read_target(selection) if selection is not None and not selection.is_null else None
    renames = any(value.text != "false" for _, value in patch.pairs("options"))
    for body in bodies or [patch]:
        target = selected or named_target(body)
        is_known = bool(bodies) and not renames and bool(target.parts if selected is None else len(bodies) == 1)
        yield Change(
            "the kustomization patches objects",
            patch.line,
            target=target,
            patch=body if is_known else None,
            needs_object=is_known and selected is None,
        )


def _name_changes(node: Node) -> Iterator[Change]:
    """Yield the changes to namespaces and names."""
    namespace = node.get("namespace")
    if namespace is not None and text_of(namespace):
        yield _namespace_change(namespace)
    for key in ("namePrefix", "nameSuffix"):
        value = node.get(key)
        if value is not None and text_of(value):
            affixes = (value.text, "") if key == "namePrefix" else ("", value.text)
            if any(True for _ in node.children("crds")):  # they define further fields with names, which also change
                affixes = ("", "")
            yield Change("the kustomization renames objects", value.line, feature=key, affixes=affixes)


def _namespace_change(namespace: Node) -> Change:
    reason = "the kustomization moves objects to another namespace"
    return Change(reason, namespace.line, NAMESPACED | {"Namespace"}, feature="namespace", new_namespace=namespace.text)


def _metadata_changes(field: str, values: Node | None, source: str, target: Target | None = None) -> Iterator[Change]:
    """Yield the change that adds labels or annotations to objects."""
    if values is not None and values.entries:
        patch = build_node({"metadata": {field: with_source(values, source)}}, values)
        feature = f"common{field.capitalize()}"
        yield Change(f"the kustomization adds {field}", values.line, target=target, feature=feature, patch=patch)


def _replica_changes(entry: Node) -> Iterator[Change]:
    """Yield the change of an entry in `replicas`. It applies to a Rollout only through `configurations`."""
    reason, target = "the kustomization sets the number of replicas", Target({"name": entry.text_at("name")}, True)
    patch = build_node({"spec": {"replicas": entry.get("count") or "0"}}, entry)
    yield Change(reason, entry.line, _SCALED, target, feature="replicas", patch=patch)


def image_change(entry: Node) -> Change:
    """Return the change of an entry in `images`."""
    reason, replacing = "the kustomization replaces images", ImageReplacement(entry)
    kinds = None if replacing.readable else WORKLOADS
    return Change(reason, entry.line, kinds, feature="images", only_images=True, replacing=replacing)


# upstream: kubernetes-sigs/kustomize api/types/replacement.go, since 5.5
def _replacement_changes(entry: Node, files: ListedFiles) -> Iterator[Change]:
    """Yield the changes of an entry in `replacements`, which is inline or in a file."""
    file = entry.get("path")
    for content in [entry] if file is None else files.read(file):
        for replacement in content.items if content.items is not None else [content]:
            targets = list(items(replacement, "targets"))
            source = Source(with_source(replacement, files.document.source))
            for target in targets:
                rejected = tuple(read_target(node, any_name=True) for node in items(target, "reject") if node.entries)
                selected = read_target(target.get("select") or file or build_node({}, target), any_name=True)
                for path in target.texts_at("fieldPaths") or ["metadata.name"]:
                    yield Change(
                        _FIELDS,
                        entry.line,
                        target=replace(selected, rejected=rejected),
                        fields=(field := parse_field_path(path),),
                        only_images=is_image(field),
                        replacement=Replacement(source, path, target.get("options")),
                    )
            if not targets:
                yield Change(_FIELDS, entry.line)


# upstream: kubernetes-sigs/kustomize api/internal/builtins, since 5.5
def _transformer_changes(transformer: Node, files: ListedFiles) -> Iterator[Change]:
    """Yield the changes of a transformer. One that is not built in can change anything."""
    kind, specifications = transformer.text_at("kind"), transformer.get("fieldSpecs")
    if kind in _METADATA_TRANSFORMERS:
        yield from _metadata_transformer_changes(transformer, _METADATA_TRANSFORMERS[kind])
    elif transformer.text_at("apiVersion") != "builtin":
        yield Change(_TRANSFORMS, 0)
    elif kind in _PATCH_TRANSFORMERS:
        yield from _patch_changes(transformer, files)
    elif kind == "PatchStrategicMergeTransformer":
        inline = transformer.get("patches")
        for patch in (*transformer.children("paths"), *([inline] if inline is not None else [])):
            yield from _patch_changes(patch, files)
    elif kind == "ReplacementTransformer":
        for entry in items(transformer, "replacements"):
            yield from _replacement_changes(entry, files)
    elif kind == "ImageTagTransformer" and (image := transformer.get("imageTag")) is not None:
        yield image_change(image)
    elif kind == "ReplicaCountTransformer" or (kind in _FIELD_TRANSFORMERS and specifications is not None):
        yield from _field_changes(_TRANSFORMS, 0, specifications)
    elif kind == "NamespaceTransformer" and (change := _namespace_transformer_change(transformer)) is not None:
        yield change
    elif kind != "HashTransformer":
        yield Change(_TRANSFORMS, 0)


def _metadata_transformer_changes(transformer: Node, field: str) -> Iterator[Change]:
    """Yield the changes of a transformer for labels or annotations, which can write them to any mapping."""
    values, specifications = transformer.get(field), list(items(transformer, "fieldSpecs"))
    if not specifications:
        yield Change(_TRANSFORMS, 0, fields=tuple(("metadata", field, key) for key, _ in transformer.pairs(field)))
    for specification in specifications:
        path, target = parse_pointer(specification.text_at("path")), _specified_target(specification)
        if path == ("metadata", field) and specification.text_at("create") == "true":
            yield from _metadata_changes(field, values, transformer.source, target)
        else:
            yield Change(
                _TRANSFORMS, 0, target=target, fields=tuple((*path, key) for key, _ in transformer.pairs(field))
            )


def _namespace_transformer_change(transformer: Node) -> Change | None:
    """Return the change of a NamespaceTransformer, None if it writes the namespace to further fields."""
    namespace = transformer.get("metadata", "namespace")
    paths = {entry.text_at("path") for entry in items(transformer, "fieldSpecs")}
    if namespace is None or not namespace.text or not paths <= {"metadata/namespace", "subjects"}:
        return None
    only_unset = transformer.text_at("unsetOnly") == "true"
    return replace(_namespace_change(namespace), kinds=NAMESPACED, only_without_namespace=only_unset)


def _configured_changes(configuration: Node, line: int) -> Iterator[Change]:
    """Yield the unknown changes to the further fields that `configurations` names."""
    reason = "the kustomization has its own `configurations`"
    if not configuration.entries:
        yield Change(reason, line)
    for section, specifications in configuration.pairs():
        requires = frozenset(_SECTIONS.get(section, ()))
        for entry in specifications.children() if section == "nameReference" else [None]:
            for change in _field_changes(reason, line, specifications if entry is None else entry.get("fieldSpecs")):
                if section == "images" and all(map(is_image, change.fields)):  # these images are replaced anyway
                    continue
                if section != "varReference":  # `vars` is unknown in any field
                    yield replace(change, requires=requires)


def _field_changes(reason: str, line: int, specifications: Node | None) -> Iterator[Change]:
    """Yield an unknown change for each entry of `fieldSpecs`."""
    for entry in specifications.children() if specifications is not None else ():
        yield Change(reason, line, target=_specified_target(entry), fields=(parse_pointer(entry.text_at("path")),))


def _specified_target(specification: Node) -> Target:
    return Target({part: specification.text_at(part) for part in ("group", "version", "kind")})


def set_default_namespace(namespace: str, reason: str, line: int) -> Change:
    """Return the change with which Argo CD or kubectl places the objects that have no namespace."""
    return Change(reason, line, NAMESPACED, new_namespace=namespace, only_without_namespace=True)
