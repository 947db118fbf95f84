"""Find the applications for other namespaces that can also deploy to production, because they share its cluster.

The namespace of an application is only a default: its manifests can name any other one.

An application cannot reach production if its AppProject permits neither a production namespace, nor that of Argo CD,
nor ClusterRoleBindings. In Flux, its service account must have no binding for production other than `view`. The
project `default` permits everything unless the files define it, and so does Flux without a service account.
"""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from functools import cache
from itertools import pairwise
from pathlib import PurePosixPath
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.sources import OWN_CLUSTER
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import is_open, items
from auditor.analysis.scope.declared import is_other_environment, matches_any
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.collectors.kubernetes.gitops.applications import Application, Applications
from auditor.collectors.kubernetes.gitops.origins import Origins, unknown
from auditor.collectors.kubernetes.resources import RBAC
from auditor.model.facts.kubernetes import DeployedInput
from auditor.readers.text.yaml import Node

MAX_NEIGHBORS = 20
"""Sources that are evaluated for one cluster."""
_WRITING_ROLES = frozenset({"admin", "cluster-admin", "edit"})


class Cluster(NamedTuple):
    """What the files show about the cluster of an application."""

    destination: str
    """Name or address, "" for the cluster of the controller."""
    folder: str
    """The folder below `clusters` that contains the object, "" if there is none."""


def find_cluster(application: Application) -> Cluster:
    """Return the cluster that an application deploys to."""
    parts = PurePosixPath(application.by.document.uri).parent.parts
    folder = next((name for parent, name in pairwise(parts) if parent in {"cluster", "clusters"}), "")
    return Cluster("" if application.cluster in OWN_CLUSTER else application.cluster, folder)


def _identify(application: Application) -> tuple[object, ...]:
    return application.by.at(), application.namespace, application.name, *(each.id for each in application.deliveries)


class Neighbors:
    """The applications that do not belong to production. `deployed`: repository and ref of its deployed branches."""

    def __init__(
        self,
        manifests: Manifests,
        origins: Origins,
        reader: Applications,
        production: Sequence[Application],
        deployed: set[tuple[str, str]],
    ) -> None:
        self._context, self._deployed = origins.context, deployed
        self._namespaces = origins.context.scope.production.namespaces
        self._own_namespaces = {*self._namespaces, *(found.namespace for found in production)} - {""}
        self._places = {found.by.at() for found in production}
        self._folders = {str(PurePosixPath(found.by.document.uri).parent) for found in production}
        self._environments = {part for folder in self._folders for part in folder.split("/")}
        known = {(obj.kind, obj.namespace, obj.name) for obj in manifests.objects}
        others = [obj for obj in manifests.other_environments if (obj.kind, obj.namespace, obj.name) not in known]
        objects = [*manifests.objects, *others]
        own = set(map(_identify, production))
        self._all = [found for obj in (*manifests.objects, *manifests.other_environments) for found in reader.read(obj)]
        self._others = [found for found in self._all if _identify(found) not in own]
        self._projects = {obj.name: obj for obj in reversed(objects) if obj.is_a("argoproj.io", "AppProject")}
        self._bindings: dict[tuple[str, str], list[Object]] = {}
        for obj in (obj for obj in objects if obj.is_a(RBAC, "RoleBinding", "ClusterRoleBinding")):
            for subject in items(obj.node, "subjects"):
                namespace = subject.text_at("namespace") or obj.namespace
                self._bindings.setdefault((namespace, subject.text_at("name")), []).append(obj)
        self._is_multitenant = any(
            b"--default-service-account" in document.data for document, _ in manifests.kustomizations
        ) or any(obj.node.text_at("spec", "cluster", "multitenant") == "true" for obj in manifests.objects)
        self.list_inputs = cache(self._list_inputs)

    def _list_inputs(self, cluster: Cluster) -> list[DeployedInput]:
        """Return the sources that can deploy to production in a cluster."""
        found: dict[str, DeployedInput] = {}
        applied = {
            self._context.uri(folder)
            for parent in self._all
            if not self._is_aside(parent) and _compare_clusters(parent, cluster)
            for folder in parent.folders
        }
        for other in self._others:
            sources = list(self._list_sources(other))
            results = (self._shares_cluster(other, cluster, applied), self._is_permitted(other)) if sources else ()
            for item in sources if False not in results else ():
                is_certain = all(results) and other.automatic
                if is_certain or item.name not in found:
                    neighbor = f"{other.by.kind} `{other.by.name}`"
                    found[item.name] = replace(item, neighbor=neighbor, through="" if is_certain else "unknown")
        inputs = sorted(found.values(), key=lambda item: item.through)
        if rest := inputs[MAX_NEIGHBORS:]:
            reason = explain_input("neighbors", MAX_NEIGHBORS)
            inputs[MAX_NEIGHBORS:] = [
                replace(unknown(rest[0].name, reason, rest[0].at).input, neighbor=rest[0].neighbor)
            ]
        return inputs

    def _list_sources(self, application: Application) -> Iterator[DeployedInput]:
        """Yield the sources that the organization can change, other than the deployed branches of production."""
        follows_requests = any(
            is_open(each.source.revision + each.source.path)
            for each in application.deliveries
            if each.source.is_from_git
        )
        for origin in (*application.sources, *application.others):
            item = origin.input
            if item.origin == "ref":
                is_path = (item.repository, item.ref) not in self._deployed and (item.ref != "*" or follows_requests)
            else:
                is_path = not origin.is_exact and (item.name != "pullRequest" or follows_requests)
            yield from [item] if is_path and origin.is_own else []

    def _is_aside(self, application: Application) -> bool:
        """Return whether an object is in the folder or overlay of another environment, which may have its own controller."""
        obj = application.by
        parts = set(PurePosixPath(obj.document.uri).parent.parts) - self._environments
        is_overlay = obj.other_environment and obj.at() in self._places
        return is_overlay or bool(is_other_environment(parts, self._context.scope))

    def _shares_cluster(self, other: Application, cluster: Cluster, applied: set[str]) -> bool | None:
        """Return whether an application deploys to a cluster. `applied`: the folders that are deployed there."""
        is_same = _compare_clusters(other, cluster)
        folders = [str(folder) for folder in PurePosixPath(other.by.document.uri).parents]
        if is_same is False or cluster.destination or not applied.isdisjoint(folders):
            return is_same
        is_copy = other.namespace in self._own_namespaces  # in the same cluster, it would replace production
        if self._is_aside(other):
            return False if other.tool == "Flux" or is_copy else None
        is_apart = other.tool == "Flux" and not find_cluster(other).folder and folders[0] not in self._folders
        return None if is_copy or is_apart else is_same

    def _is_permitted(self, other: Application) -> bool | None:
        """Return whether the project or service account of an application can change a production namespace."""
        if other.tool == "Flux":
            return self._is_account_permitted(other)
        project = self._projects.get(other.identity or "default")
        if project is None:
            return other.identity in {"", "default"} or None
        spec = project.node.get("spec") or project.node
        if _lists_bindings(spec, "clusterResourceWhitelist") and not _lists_bindings(spec, "clusterResourceBlacklist"):
            return True
        patterns = [item.text_at("namespace") for item in items(spec, "destinations") if _is_for(item, other.cluster)]
        denied = [pattern[1:] for pattern in patterns if pattern.startswith("!")]
        allowed = ["*" if pattern.startswith("!") else pattern for pattern in patterns]
        names = [*self._namespaces, project.namespace or "argocd"]
        names += [pattern for pattern in allowed if matches_any(self._namespaces, pattern)]
        return any(matches_any(allowed, name) and not matches_any(denied, name) for name in names)

    # upstream: fluxcd/kustomize-controller docs/spec/v1/kustomizations.md, since 1.0
    def _is_account_permitted(self, other: Application) -> bool | None:
        obj, account = other.by, other.identity or ("default" if self._is_multitenant else "")
        if not account or (obj.namespace == "flux-system" and account in {"helm-controller", "kustomize-controller"}):
            # `targetNamespace` moves the objects of a Kustomization, but does not reject a ClusterRoleBinding.
            return None if obj.kind == "Kustomization" and other.namespace else True
        bindings = self._bindings.get((obj.namespace, account), [])
        roles = {
            binding.node.text_at("roleRef", "name")
            for binding in bindings
            if binding.kind == "ClusterRoleBinding" or matches_any(self._namespaces, binding.namespace)
        }
        if roles - {"view"}:
            return not roles.isdisjoint(_WRITING_ROLES) or None
        return False if bindings or not other.identity else None


def _compare_clusters(application: Application, cluster: Cluster) -> bool | None:
    """Return whether the destination of an application is a cluster, None if this is unknown."""
    own = find_cluster(application)
    names = own.destination, cluster.destination
    if not any(names) or any(map(is_open, names)):
        if own.folder and cluster.folder and own.folder != cluster.folder:
            return False
        if not any(names):
            return True
        generators = application.by.node.get("spec", "generators")
        selectors = filter(None, (node.get("selector") for node in nodes(generators))) if generators else ()
        texts = [own.destination, *(node.text for selector in selectors for node in nodes(selector))]
        return False if any(map(names_other_environment, texts)) else None
    is_alias = all(names) and ("://" in names[0]) != ("://" in names[1]) and not names_other_environment(names[0])
    return None if is_alias else names[0] == names[1]


# upstream: argoproj/argo-cd pkg/apis/application/v1alpha1/app_project_types.go, since 2.5
def _is_for(destination: Node, cluster: str) -> bool:
    """Return whether a destination of an AppProject can apply to a cluster."""
    for name in OWN_CLUSTER if not cluster or cluster in OWN_CLUSTER else [cluster]:
        pattern = destination.text_at("server" if "://" in name else "name")
        if pattern and (is_open(name) or pattern.startswith("!") or fnmatchcase(name, pattern)):
            return True
    is_comparable = (
        not cluster or cluster in OWN_CLUSTER or destination.text_at("server" if "://" in cluster else "name")
    )
    return not is_comparable


def _lists_bindings(spec: Node, key: str) -> bool:
    """Return whether a list of an AppProject includes ClusterRoleBindings, which can grant every permission."""
    return any(
        fnmatchcase(RBAC, item.text_at("group")) and fnmatchcase("ClusterRoleBinding", item.text_at("kind"))
        for item in items(spec, key)
    )
