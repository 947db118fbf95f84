"""Finds where the containers of a workload come from: its template, an earlier revision, a webhook, or nothing."""

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from posixpath import dirname
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object, PodImage
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.kubernetes.values import items
from auditor.analysis.readiness.footprint import name_image
from auditor.analysis.scope.declared import matches_images
from auditor.analysis.scope.first_party import is_mirrored
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, match_labels
from auditor.collectors.kubernetes.live.pods import GENERATION, REVISION_LABELS
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.collectors.kubernetes.workloads import is_mirror_of, is_same_image, pod_path_of
from auditor.model.facts.containers import ContainerSource, RunningContainer
from auditor.model.facts.kubernetes import Workload
from auditor.model.record import group_by
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node

PRIMARY = "-primary"
_WEBHOOKS = "MutatingWebhookConfiguration"
_NO_PUBLISHERS = frozenset({"", "docker.io/library"})
"""Docker Hub's official images include shells, so they identify no publisher."""


class _Webhook(NamedTuple):
    node: Node
    resources: set[str]
    publishers: set[str]
    """The publishers of the images that run in the namespace of its service."""


class Cluster:
    """The objects of a running cluster that explain its Pods."""

    def __init__(self, manifests: Manifests, is_own: Callable[[str], bool], declared: Sequence[str]) -> None:
        self.manifests, self.is_own = manifests, is_own
        self.declared = declared
        """The patterns in `scope.production.images`."""
        self.primaries = {
            (obj.namespace, obj.node.text_at("spec", "targetRef", "kind"), f"{name}{PRIMARY}")
            for obj in manifests.objects
            if obj.is_a("flagger.app", "Canary") and (name := obj.node.text_at("spec", "targetRef", "name"))
        }
        """Namespace, kind and name of the copies that Flagger creates of the targets of its Canaries."""
        self.objects = {(obj.namespace, obj.kind, obj.name): obj for obj in manifests.objects}
        kinds = (_WEBHOOKS, "Namespace", "Deployment")
        self.unread_webhooks: ManifestGap | None = next(
            (each for each in manifests.unread if each.unlisted_resource[1] in kinds), None
        )

    @cached_property
    def webhooks(self) -> list[_Webhook]:
        """Return the mutating webhooks."""
        by_namespace = group_by(self.manifests.objects, lambda obj: obj.namespace)
        found = []
        for node in (
            it for obj in by_namespace.get("", ()) if obj.kind == _WEBHOOKS for it in items(obj.node, "webhooks")
        ):
            resources = {each.text for rule in items(node, "rules") for each in rule.children("resources")}
            namespace = node.text_at("clientConfig", "service", "namespace")
            beside = by_namespace.get(namespace, ()) if namespace else ()
            images = (each.node.text_at("image") for obj in beside for each in list_containers(obj.kind, obj.node))
            found.append(_Webhook(node, resources, set(map(_name_publisher, images)) - _NO_PUBLISHERS))
        return found


class Pods:
    """The Pods of one workload."""

    def __init__(self, cluster: Cluster, identity: str, workload: Workload) -> None:
        self._cluster, self._workload = cluster, workload
        self.obj = cluster.objects.get((workload.namespace, workload.kind, workload.name))
        """None if the owner of the Pods was not read."""
        self._pods = cluster.manifests.pods.get(identity, [])
        self._revisions = cluster.manifests.revisions.get(identity, {})
        self._template = {each.name: each for each in workload.containers if not each.only_in_pods}

    def list_containers(self) -> Iterator[RunningContainer]:
        """Yield the containers that run, and those of the template that no Pod runs."""
        found = [self._describe(each) for each in self._pods]
        for same in group_by(found, lambda each: (each.name, each.image, each.digest, each.source)).values():
            yield replace(same[0], pods=sum(each.pods for each in same))
        running = {each.name for each in found if each.source == "template"}
        for each in (it for it in self._template.values() if it.name not in running and it.role != "ephemeral"):
            yield RunningContainer(
                name=each.name,
                role=each.role,
                image=each.image,
                digest=each.digest or "",
                own=each.own,
                pods=0,
                pod="",
                at=each.at,
                source="template",
            )

    def list_images(self, name: str) -> list[str]:
        """Return the images that the template and the revisions have for a container."""
        current = [self._template[name].image] if name in self._template else []
        return [*current, *(each.images[name] for each in self._revisions.values() if name in each.images)]

    def is_same(self, expected: str, found: str) -> bool:
        """Return whether an image is the expected one, or what a webhook can make of its tag."""
        if is_same_image(expected, found):
            return True
        (_, tag, digest), (_, found_tag, found_digest) = split(expected), split(found)
        if digest or not self._webhooks:
            return False
        is_resolved = bool(found_digest) and not found_tag
        if name_image(expected) == name_image(found):
            return is_resolved
        # Anyone can publish the same path in another registry.
        may_move = not self._cluster.is_own(expected) or matches_images(self._cluster.declared, found)
        return (
            may_move and is_mirror_of(expected, found) and (is_resolved or (tag or "latest") == (found_tag or "latest"))
        )

    def is_injected_in_template(self, image: str) -> bool:
        """Return whether a webhook selects the workload or its Pods, and runs an image of the same publisher."""
        labels = _read_labels(self.obj.node if self.obj else None)
        of_workload = self._select(f"{self._workload.kind.lower()}s", labels)
        return _has_publisher(image, of_workload) or _has_publisher(image, self._webhooks)

    def explain_addition(self, image: str, pod: PodImage | None = None) -> ContainerSource:
        """Return where a container comes from that is in no template."""
        webhooks = self._list_webhooks([pod]) if pod else self._webhooks
        if _has_publisher(image, webhooks):
            return "injected"
        may_inject = any(map(_is_external, webhooks)) and _name_publisher(image) not in _NO_PUBLISHERS
        return "unknown" if may_inject or self._cluster.unread_webhooks else "added"

    def name_external_webhooks(self) -> list[str]:
        """Return the names of the webhooks that select the Pods, and run outside of the cluster."""
        return sorted({each.node.text_at("name") for each in self._webhooks if _is_external(each)})

    def _describe(self, pod: PodImage) -> RunningContainer:
        is_own, images = self._cluster.is_own, self.list_images(pod.name)
        source, expected = self._find_source(pod)
        originals = [each for each in images if self.is_same(each, pod.image) and is_mirror_of(each, pod.image)]
        own = is_own(pod.image) and (pod.image in images or all(map(is_own, originals)))
        return RunningContainer(
            name=pod.name,
            role=pod.role,
            image=pod.image,
            digest=pod.digest,
            own=own,
            pods=pod.pods,
            pod=pod.pod,
            at=pod.at,
            source=source,
            expected=expected,
            replaces="" if own else next(filter(is_own, images), ""),
        )

    def _find_source(self, pod: PodImage) -> tuple[ContainerSource, str]:
        """Return where a container comes from, and the image that it should have instead."""
        if pod.role == "ephemeral":
            return "added", ""
        if self.obj is None:
            return "template", ""
        if self.obj.kind == "Pod" and not any(items(self.obj.node, "metadata", "ownerReferences")):
            return "no_owner", ""
        expected = self._template[pod.name].image if pod.name in self._template else ""
        if expected and self.is_same(expected, pod.image):
            return "template", ""
        revision = self._revisions.get(pod.owner)
        if revision and pod.name in revision.images:
            if not self.is_same(revision.images[pod.name], pod.image):
                return "edited", revision.images[pod.name]
            return ("manual", expected) if revision.is_manual else ("earlier", "")
        addition = None if expected else self.explain_addition(pod.image, pod)
        if addition == "injected":
            return "injected", ""
        has_unread_template = not revision.images if revision else _is_outdated(pod, self.obj)
        if has_unread_template:
            return "earlier", ""
        return (addition, "") if addition else ("edited", expected)

    @cached_property
    def _webhooks(self) -> list[_Webhook]:
        """Return the webhooks that select the template or any Pod."""
        return self._list_webhooks(self._pods)

    def _list_webhooks(self, pods: Sequence[PodImage]) -> list[_Webhook]:
        """Return the webhooks that select these Pods. The template counts too, because a webhook can change labels."""
        template = self.obj.node.get(*(pod_path_of(self.obj) or ())[:-1]) if self.obj else None
        known = (each.labels for each in pods if each.labels.keys() - REVISION_LABELS)
        distinct = dict.fromkeys(tuple(each.items()) for each in (_read_labels(template), *known))
        return list({id(each): each for labels in distinct for each in self._select("pods", dict(labels))}.values())

    def _select(self, resource: str, labels: dict[str, str]) -> list[_Webhook]:
        """Return the webhooks that select an object with these labels in the namespace of the workload."""
        name = self._workload.namespace
        namespace = self._cluster.objects.get(("", "Namespace", name))
        views = {
            "namespaceSelector": NamespaceView(name, False, labels_of(namespace) if namespace else {}, bool(namespace)),
            "objectSelector": NamespaceView("", False, labels, complete=True),
        }
        return [
            each
            for each in self._cluster.webhooks
            if not each.resources.isdisjoint({resource, "*", "*/*"})
            and all(
                match_labels(selector, view).high for key, view in views.items() if (selector := each.node.get(key))
            )
        ]


def _read_labels(node: Node | None) -> dict[str, str]:
    return {key: value.text for key, value in node.pairs("metadata", "labels")} if node else {}


def _is_external(webhook: _Webhook) -> bool:
    return bool(webhook.node.text_at("clientConfig", "url"))


def _has_publisher(image: str, webhooks: Sequence[_Webhook]) -> bool:
    """Return whether a webhook runs an image of the same publisher. Another one can move the image to a mirror."""
    publishers = {publisher for each in webhooks for publisher in each.publishers}
    name = name_image(image)
    if len(webhooks) > 1 and is_mirrored(name):
        folders = name.split("/")[1:]
        paths = ("/".join(folders[start:]) for start in range(1, len(folders)))
        if any(is_mirror_of(f"{publisher}/{path}", image) for path in paths for publisher in publishers):
            return True
    return _name_publisher(image) in publishers


def _is_outdated(pod: PodImage, obj: Object) -> bool:
    """Return whether a Pod is from an earlier template of its StatefulSet or DaemonSet."""
    if obj.node.text_at("status", "observedGeneration") not in {"", obj.node.text_at("metadata", "generation")}:
        return obj.kind == "StatefulSet"  # its status does not name the new revision yet
    current = obj.node.text_at("status", "updateRevision") or obj.node.text_at("metadata", "annotations", GENERATION)
    return bool(current) and pod.revision not in {"", current}


def _name_publisher(image: str) -> str:
    """Return the registry and the first folder of an image."""
    return "/".join(dirname(name_image(image)).split("/")[:2])
