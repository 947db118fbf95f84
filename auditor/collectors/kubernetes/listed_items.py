"""Pass the production objects, deliveries and kustomizations of a cluster to `analysis/reconciliation`."""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from os.path import normpath
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.sources import EXTERNAL_FILE
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.hooks import is_skipped
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.reconciliation.containers import list_container_items, read_surroundings
from auditor.analysis.reconciliation.exemptions import is_listed
from auditor.analysis.reconciliation.fields import list_delivery_fields, list_kustomization_fields, read_applied
from auditor.analysis.reconciliation.objects import IsOwn, identify_items, list_object_items, name_kind
from auditor.analysis.reconciliation.shapes.known_shapes import list_unlisted_settings
from auditor.analysis.reconciliation.texts import hash_node, list_images, walk
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.kyverno.controller import production_objects
from auditor.collectors.kubernetes.manifests.clusters import is_policy
from auditor.collectors.kubernetes.manifests.delivery.variable_generators import generated_objects
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import Workload
from auditor.model.facts.reconciliation import Unaccounted
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import build_node, parse_embedded, with_source
from auditor.readers.text.yaml import Node, TextError, parse

if TYPE_CHECKING:
    from auditor.collectors.kubernetes.gitops.deliveries import Decided, Deliveries


class ListedItems:
    """The items in the manifests of a cluster. `workloads`: its facts, by their IDs."""

    def __init__(
        self,
        manifests: Manifests,
        deliveries: Deliveries | None,
        workloads: Mapping[str, Workload],
        is_own: IsOwn,
        context: CollectContext,
    ) -> None:
        self._manifests, self._deliveries, self._is_own, self._context = manifests, deliveries, is_own, context
        self._delivered = set[str]().union(*manifests.delivered.values())
        self._policy_files = {obj.document.uri for obj in manifests.objects if is_policy(obj)}
        self._own = {
            identity: fact
            for identity, fact in workloads.items()
            if any(each.own for each in fact.containers) and self._is_production(fact.namespace)
        }

    def list_facts(self, cluster: str) -> Iterator[tuple[str, Unaccounted]]:
        """Yield the items with their IDs, including those that a control will evaluate."""
        items = [*self._list_in_objects(), *self._list_in_containers(), *self._list_in_kustomizations()]
        items += self._list_in_kyverno_values()
        if self._deliveries is not None:
            items += self._list_in_argo_settings(self._deliveries)
            for delivery in self._deliveries.list_production():
                if delivery.decision.rule.result == "production":
                    items += self._list_in_delivery(delivery, self._deliveries.list_files(delivery))
        return identify_items(f"{cluster}/", items)

    def _is_production(self, namespace: str) -> bool:
        return matches_any(self._context.scope.production.namespaces, namespace or "default")

    def _is_in_production(self, obj: Object) -> bool:
        return self._is_production(obj.namespace) or (not obj.namespace and obj.document.uri in self._delivered)

    def _list_in_objects(self) -> Iterator[Unaccounted]:
        for obj in (each for each in self._manifests.objects if not (each.generated or each.omitted)):
            is_inside = self._is_in_production(obj)
            # Custom resources without a namespace can be cluster-wide, and a controller's objects act in any namespace.
            is_custom = "." in obj.group and not obj.node.get("spec", "template", "spec")
            reaches_inside = not is_inside and self._has_command_for_production(obj)
            if not (is_inside or is_custom or reaches_inside):
                continue
            for item in list_object_items(obj.node, obj.namespace, obj.at, self._is_own):
                if item.rule == "migration" and self._is_never_applied(obj):
                    continue
                is_near = not obj.namespace or is_listed("deploying_objects", name_kind(obj.node))
                if item.rule == "mutation":  # it has the namespace of the Pods, and not that of the policy
                    yield from [item] if not item.namespace or self._is_production(item.namespace) else []
                elif item.rule == "client" and reaches_inside:
                    yield replace(item, workloads=list(self._own))
                elif (
                    is_inside
                    or (item.rule == "object" and (is_near or self._names_production(obj)))
                    or (item.rule == "image" and obj.kind.endswith("Policy"))
                ):
                    yield replace(item, workloads=self._list_neighbors(obj) if item.rule != "image" else [])

    def _has_command_for_production(self, obj: Object) -> bool:
        """Return whether a container of another namespace changes the cluster, and names a production namespace."""
        from auditor.analysis.reconciliation.shapes.cluster_changes import list_client_commands

        scripts = (script for _, script, _ in list_client_commands(obj.node))
        return any(self._is_production(word) for script in scripts for word in re.findall(r"[\w-]+", script))

    def _names_production(self, obj: Object) -> bool:
        return any(
            self._is_production(node.text) for key, node in walk(obj.node) if "namespace" in key.lower() and node.text
        )

    def _list_in_argo_settings(self, deliveries: Deliveries) -> Iterator[Unaccounted]:
        """Yield the unlisted settings of Argo CD, in its ConfigMap or in the values of its chart."""
        found = [(obj, obj.node.get("data")) for obj in self._manifests.objects if obj.name == "argocd-cm"]
        for source in (each.source for each in deliveries.list_production()):
            if source.release.chart.rpartition("/")[2] == "argo-cd":
                from auditor.collectors.kubernetes.manifests.chart_values import Layers

                values = Layers(self._manifests, self._context).merge_values(source.release.layers, source.by)
                found.append((source.by, values.node.get("configs", "cm")))
        for obj, data in found:
            settings = {key: _parse_setting(key, node, obj) for key, node in (data.pairs() if data else ())}
            for part, node, known in list_unlisted_settings(build_node({"argocd-cm": settings}, obj.node)):
                yield Unaccounted(at=obj.at(node), rule="setting", kind=obj.kind, name=obj.name, text=part, known=known)

    def _list_in_kyverno_values(self) -> Iterator[Unaccounted]:
        controllers = [obj for obj in self._manifests.objects if obj.name == "kyverno-admission-controller"]
        for obj in (each for each in production_objects(controllers) if each.chart_values is not None):
            for part, node, known in list_unlisted_settings(build_node({"values": obj.chart_values}, obj.node)):
                yield Unaccounted(at=obj.at(node), rule="setting", kind="Chart", name="kyverno", text=part, known=known)

    def _is_never_applied(self, obj: Object) -> bool:
        """Return whether Argo CD skips an object because of its annotations, which Flux ignores."""
        if self._deliveries is None or not is_skipped(obj.node, "Argo CD"):
            return False
        deliveries = self._deliveries.list_production()
        kinds = {each.source.by.kind for each in deliveries if obj.document.uri in self._deliveries.list_files(each)}
        return bool(kinds) and "Kustomization" not in kinds

    def _list_in_containers(self) -> Iterator[Unaccounted]:
        objects = [
            obj for obj in self._manifests.objects if self._is_in_production(obj) and not (obj.generated or obj.omitted)
        ]
        generated = (
            obj
            for file, node in self._manifests.kustomizations
            for obj in generated_objects([node], file, self._context.root / file.uri, self._context, with_changes=True)
        )
        named = [(obj.kind, obj.name, obj.node) for obj in (*objects, *generated)]
        around = read_surroundings(named, self._is_own, self._context)
        for obj in objects:
            for item in list_container_items(obj.node, obj.namespace, obj.at, around):
                if not self._is_never_applied(obj):
                    yield replace(item, workloads=self._list_neighbors(obj))

    def _list_neighbors(self, obj: Object) -> list[str]:
        """Return the workload of an object, or else those of its namespace."""
        near = [name for name, fact in self._own.items() if fact.namespace == obj.namespace]
        return [name for name in near if (self._own[name].kind, self._own[name].name) == (obj.kind, obj.name)] or near

    def _list_in_files(self, uris: set[str]) -> list[str]:
        """Return the first-party workloads whose manifests are among the files."""
        sources = self._context.sources
        return [
            identity
            for identity, fact in self._own.items()
            if fact.at.source in sources and sources[fact.at.source].uri in uris
        ]

    def _list_in_kustomizations(self) -> Iterator[Unaccounted]:
        for document, node in self._manifests.kustomizations:
            folder = PurePosixPath(document.uri).parent
            for field, at, content in list_kustomization_fields(node, partial(self._read_entry, folder)):
                using = [
                    uris for path, uris in self._manifests.delivered.items() if self._uses(path, uris, document.uri)
                ]
                files = set[str]().union(*using)
                roots = (node, *(obj.node for obj in self._manifests.running if obj.document.uri in files))
                images = {split(image)[0] for root in roots for image, _ in list_images(root) if self._is_own(image)}
                if images or not using:  # otherwise it builds only third-party software
                    item = Unaccounted(at=document.at(at), rule="field", kind="kustomization", name=str(folder))
                    yield replace(item, text=field, known=hash_node(content), images=sorted(images))

    def _uses(self, applied: Path, files: set[str], kustomization: str) -> bool:
        """Return whether an applied folder has a kustomization, or takes files from the folder of one."""
        folder = kustomization.rpartition("/")[0]
        return self._context.uri(applied) == folder or any(uri.startswith(f"{folder}/") for uri in files)

    def _read_entry(self, folder: PurePosixPath, entry: Node) -> Sequence[Node]:
        """Return the objects in the text or file of a plugin."""
        if "\n" not in entry.text:
            return self._read_file(self._context.root / folder / entry.text)
        try:
            return parse(entry.text.encode())
        except TextError:
            return []

    def _read_file(self, path: Path) -> list[Node]:
        """Return the documents of a file. The readers report one that cannot be read."""
        try:
            if not path.is_file():
                return []
            document = self._context.document(Path(normpath(path)))
            return [with_source(node, document.source) for node in parse(document.data)]
        except OSError, ValueError, Unreadable, TextError:
            return []

    def _list_in_delivery(self, delivery: Decided, files: set[str]) -> Iterator[Unaccounted]:
        source, obj = delivery.source, delivery.source.by
        item = Unaccounted(
            at=obj.at(), rule="field", kind=obj.kind, name=obj.name, namespace=source.namespace, delivery=delivery.id
        )
        applied = read_applied(obj.kind, obj.node, source.node)
        affecting = replace(item, workloads=self._list_in_files(files), has_policies=bool(files & self._policy_files))
        for field, node in list_delivery_fields(obj.kind, obj.node, applied):
            yield replace(affecting, at=obj.at(node), text=field, known=hash_node(node))
        for root in (applied, *([obj.node] if obj.kind == "ApplicationSet" else [])):
            for part, node, known in list_unlisted_settings(root, lambda text: fill(text, source.parameters)):
                yield replace(affecting, at=obj.at(node), rule="setting", text=part, known=known)
        values = (source.repository / name for name in source.values_files if not EXTERNAL_FILE.match(name))
        # The output of a chart in a Git repository is searched instead of its values files.
        for root in (source.node, *(node for path in values if not source.path for node in self._read_file(path))):
            for written, node in list_images(root):
                if self._is_own(image := fill(written, source.parameters)):
                    yield replace(item, at=obj.at(node), rule="image", text=image, is_setting=True)


def _parse_setting(key: str, node: Node, obj: Object) -> Node | list[Node]:
    """Return the YAML in a setting of Argo CD for resources, or else the setting as it is."""
    try:
        parsed = parse_embedded(node, obj.document) if key.startswith("resource.") and node.text else node
    except TextError:
        return node
    if key == "resource.exclusions" and isinstance(parsed, list):
        entries = (entry for root in parsed for entry in root.children())
        if not all(list(entry.children("kinds")) for entry in entries):  # such an entry excludes each kind
            return node
    return parsed
