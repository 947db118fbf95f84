"""Reads objects from manifests and cluster responses.

A policy whose `kind` or `apiVersion` has the wrong case, or that has no `apiVersion`, is still read as a policy. The API
server rejects it, so the report must say that it has no effect. Workloads with the wrong case are still read as workloads,
because their images are meant for production.
"""

from collections.abc import Iterator

from auditor.analysis.kubernetes.applications_in_values import applications_in_document
from auditor.analysis.kubernetes.objects import Object, objects
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node

_KINDS = {kind.kind.lower(): kind for kind in POLICY_KINDS if kind.recognizes_misspelling}


_WORKLOADS = {
    (group, kind.lower()): kind
    for group, kinds in {
        "": ("Pod",),
        "apps": ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"),
        "batch": ("Job", "CronJob"),
    }.items()
    for kind in kinds
}


def read_objects(node: Node, document: Document) -> Iterator[Object]:
    """Return the object that a YAML document contains, or the items of a List, and the Applications in the values of
    a chart."""
    yield from objects(node, document, _correct_spelling)
    yield from applications_in_document(node, document)


def _correct_spelling(api_version: str, kind: str, node: Node) -> tuple[str, str]:
    """Return the `apiVersion` and `kind` of a misspelled policy or workload as they should be, and those of other objects
    unchanged. A missing version of a policy stays empty: `GROUP/`."""
    policy_kind = _KINDS.get(kind.lower())
    group, slash, version = api_version.partition("/")
    if workload := _WORKLOADS.get((group if slash else "", kind.lower())):
        return api_version, workload
    if policy_kind is None or node.get("spec") is None or (group and group.lower() != policy_kind.group):
        return api_version, kind
    return f"{policy_kind.group}/{version}", policy_kind.kind
