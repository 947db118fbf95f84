"""Finds the namespaces in which manifests run something, deploy something, or restrict with a policy what may run."""

import re
from collections.abc import Iterator

from auditor.analysis.kubernetes.definitions import DEFINITION, SEPARATOR
from auditor.analysis.kubernetes.names import nodes
from auditor.collectors.kubernetes.namespace_marks import may_name_production_namespace
from auditor.collectors.kubernetes.policy_kinds import POLICY_GROUPS
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import Node, TextError, is_template, parse

ARGO_CD = frozenset({"Application", "ApplicationSet", "AppProject", "ArgoCD"})
"""Kinds of argoproj.io that deploy to the namespaces that they name, not to their own."""
_DELIVERY_GROUPS = frozenset({"helm.crossplane.io", "helm.cattle.io", "fleet.cattle.io", "helm.fluxcd.io"})
"""API groups of other objects that do the same."""
_FLUX = ".toolkit.fluxcd.io"
"""End of the API groups of Flux, whose objects also do the same."""
_POLICY_GROUPS = POLICY_GROUPS | {"constraints.gatekeeper.sh", "policies.kubewarden.io"}
"""API groups of policies. A namespace that a policy names is one in which something runs."""
_SETTINGS = frozenset({"ConfigMap", "Secret", "ServiceAccount"})
_SETTING_GROUPS = frozenset(
    {"rbac.authorization.k8s.io", "external-secrets.io", "generators.external-secrets.io", "bitnami.com"}
)
"""Kinds, and API groups, of settings, secrets and permissions, which run nothing."""
_CLUSTER_WIDE = re.compile(r"Cluster[A-Z].*|CustomResourceDefinition|PersistentVolume|StorageClass|PriorityClass")
"""Kinds of objects that are in no namespace."""

_NAMESPACE_KEYS = frozenset({"namespace", "namespaces", "targetNamespace", "matchNames"})
_NAME_LABEL = "kubernetes.io/metadata.name"
_PROGRAM_INPUT = frozenset({"data", "stringData", "annotations", "env", "args", "command"})
"""Keys whose values are passed to programs. A `namespace` in them has another meaning."""
_REFERENCES = frozenset({"metadata", "sourceRef", "chartRef", "secretRef", "dependsOn"})
"""Keys under which an object that deploys something refers to other such objects."""
_DELIVERY_INPUT = frozenset(
    {"values", "valuesObject", "valuesInline", "set", "parameters", "ignoreDifferences", "patches"}
)
"""Keys under which an object that deploys something sets values of charts, or changes objects."""


def namespaces_in_file(data: bytes, *, kustomization: bool = False) -> set[str]:
    """Return the namespaces, including globs, that the documents of a manifest or kustomization use.

    Only documents with a word for production are read. Raises TextError if one of them is neither valid YAML nor a
    template.
    """
    names: set[str] = set()
    if b"apiVersion" not in data and not kustomization:
        return names
    for part in SEPARATOR.split(data):
        if DEFINITION not in part and may_name_production_namespace(part):
            try:
                documents = parse_kustomization_file(part) if kustomization else parse(part)
            except TextError:
                if is_template(part):
                    continue
                raise
            for document in documents:
                if kustomization or document.get("apiVersion") is not None:
                    names.update(namespaces_in_document(document))
    return names


def namespaces_in_document(document: Node) -> Iterator[str]:
    """Return the namespaces that the objects of a document use.

    These are Namespace objects, the namespaces of workloads, the targets of deployments and the namespaces to which a
    policy applies. Conditions, selectors and references of other objects do not count.
    """
    for obj in nodes(document, but=_PROGRAM_INPUT):
        if obj is not document and (obj.get("kind") is None or obj.get("metadata") is None):
            continue
        group, kind = obj.raw_text_at("apiVersion").rpartition("/")[0], obj.raw_text_at("kind")
        if kind == "Namespace" and (name := obj.get("metadata", "name")) is not None:
            yield name.text
        elif group in _POLICY_GROUPS:
            yield from _mentioned_namespaces(obj, _PROGRAM_INPUT)
        elif kind in {"", "Kustomization"} and not group.endswith(_FLUX):
            yield from _kustomization_namespaces(obj)
        elif _deploys(group, kind):
            targets = list(_mentioned_namespaces(obj, _PROGRAM_INPUT | _REFERENCES | _DELIVERY_INPUT))
            yield from targets or (_own_namespace(obj) if kind == "HelmRelease" else ())
        elif _may_run(group, kind):
            yield from _own_namespace(obj)


def runs_in_own_namespace(data: bytes) -> bool:
    """Return whether an object of a manifest may run something in its own namespace, which a kustomization can set.
    True if the manifest cannot be parsed."""
    try:
        objects = [obj for document in parse(data) for obj in nodes(document, but=_PROGRAM_INPUT)]
    except TextError:
        return True
    for obj in objects:
        kind, version = obj.get("kind"), obj.get("apiVersion")
        if kind is None or version is None or _CLUSTER_WIDE.fullmatch(kind.text):
            continue
        group = version.text.rpartition("/")[0]
        if _deploys(group, kind.text):
            if kind.text == "HelmRelease" and obj.get("spec", "targetNamespace") is None:
                return True
        elif _may_run(group, kind.text):
            return True
    return False


def _deploys(group: str, kind: str) -> bool:
    return group in _DELIVERY_GROUPS or group.endswith(_FLUX) or (group == "argoproj.io" and kind in ARGO_CD)


def _may_run(group: str, kind: str) -> bool:
    return kind not in _SETTINGS and group not in _SETTING_GROUPS


def _kustomization_namespaces(kustomization: Node) -> Iterator[str]:
    """Return the namespace that a kustomization sets, and those into which it installs charts."""
    for node in (kustomization, *kustomization.children("helmCharts")):
        namespace = node.get("namespace")
        if namespace is not None and namespace.kind == "scalar":
            yield namespace.text


def _own_namespace(obj: Node) -> Iterator[str]:
    namespace = obj.get("metadata", "namespace")
    if namespace is not None and namespace.kind == "scalar":
        yield namespace.text


def _mentioned_namespaces(obj: Node, excluded_keys: frozenset[str]) -> Iterator[str]:
    """Return all namespaces that an object names, except below `excluded_keys`."""
    for node in nodes(obj, but=excluded_keys):
        label, values = node.get("key"), node.get("values")
        if label is not None and label.text == _NAME_LABEL and values is not None:  # an entry of matchExpressions
            yield from (value.text for value in values.children())
        for key, value in node.pairs():
            if key in _NAMESPACE_KEYS or key == _NAME_LABEL:
                yield from (name.text for name in (value, *value.children()) if name.kind == "scalar")
