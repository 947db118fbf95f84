"""Classify the content of a file for the discovery of manifests.

Each function takes the bytes of a YAML or JSON file. For example, `has_policy_or_rollout` is true for a Kyverno
ClusterPolicy, and `has_workloads` for a Deployment.

Discovery passes most files of a repository through these functions, and parsing is slow. A file is therefore parsed
only if it contains a *mark*: a text, such as an API group, that every file of the wanted type contains.
"""

import re
from collections.abc import Iterable, Iterator
from typing import Literal

from auditor.analysis.kinds import WORKFLOWS
from auditor.analysis.kubernetes.data_files import has_top_level_object, is_audit_log
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import applies_folders, may_fetch_charts
from auditor.analysis.kubernetes.names import TEST_GROUPS, is_test_object
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.pods import may_have_containers
from auditor.collectors.kubernetes.manifests import chart_marks
from auditor.collectors.kubernetes.policy_kinds import POLICY_GROUPS
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.collectors.kubernetes.used_namespaces import ARGO_CD
from auditor.collectors.kubernetes.workloads import TEMPLATES, is_workload
from auditor.readers.text.document import Document
from auditor.readers.text.kustomization_keys import may_render_charts
from auditor.readers.text.yaml import Node, TextError, is_template

type TemplateOutput = Literal["policies", "deliveries", "workloads"]
"""What a template of a chart creates. Deliveries are objects through which Argo CD or Flux deploys others."""

API_GROUP_MARKS = (b"argoproj.io/", b"flagger.app/", *(f"{group}/".encode() for group in POLICY_GROUPS))
"""The API groups of rollouts and admission policies."""
POLICY_MARKS = (b"kyverno.io/", b"sigstore.dev/", b"AdmissionPolicy", b"connaisseur")
"""Texts in files with admission policies."""
ENGINE_MARKS = (
    b"config-policy-controller",
    b"connaisseur",
    b"policy.sigstore.dev/include",
    b"webhooks.knative.dev/exclude",
)
"""Texts in ConfigMaps, Namespaces and chart values that configure an admission controller."""
TARGET_NAMESPACE_MARKS = (b"kind: Application", b"targetNamespace:")
"""Texts in files through which Argo CD or Flux deploys to a namespace."""

_MARKS_EXCEPT_ARGO = tuple(mark for mark in (*ENGINE_MARKS, *API_GROUP_MARKS) if mark != b"argoproj.io/")
_KIND = rb"""kind(?<!\wkind)["']?\s{0,20}:\s{0,20}["']?(?:%b)\b"""
"""Pattern for the key `kind` in YAML or JSON. `%b` stands for the values."""
_WORKLOAD_KIND = re.compile(_KIND % "|".join(kind for _, kind in TEMPLATES).encode())
_CHART_WORKLOAD_KIND = re.compile(_KIND % b"Deployment|StatefulSet|DaemonSet|Job|CronJob")
"""Matches the workloads of a chart. Its Pods are usually tests."""
_CLOUD_RUN = re.compile(rb"run\.googleapis\.com/|cloud\.googleapis\.com/location")
_OBJECT_HEADER = re.compile(rb"(?=[\s\S]{0,4096}?^apiVersion:)[\s\S]{0,4096}?^kind:", re.MULTILINE)
"""Matches a file with the top-level keys `apiVersion` and `kind` in its first 4 KiB."""
_REMOTE_RESOURCE = re.compile(
    rb"""^\s*(?:-|resources:|bases:|components:)[^#\n]*?["'\s\[,-](?:https?://|ssh://|git@|github\.com/)""",
    re.MULTILINE,
)
"""Matches a kustomization that lists manifests of another repository."""
_CHART_REPOSITORY = re.compile(rb"""(?im)^[^#\n]*\brepo:[ \t]*["']?\w+://""")


def has_any_mark(data: bytes, marks: Iterable[bytes]) -> bool:
    """Return whether a file contains one of these texts."""
    return any(mark in data for mark in marks)


def has_policy_or_rollout(data: bytes, suffix: str) -> bool:
    """Return whether a file contains an object in the API group of a policy or rollout, or configures an admission
    controller. Also true if the file seems to do so but is invalid, so that this is reported."""
    may_be_connaisseur_values = b"application:" in data and b"trustRoots:" in data
    may_configure_controller = may_be_connaisseur_values or has_any_mark(data, ENGINE_MARKS)
    if not may_configure_controller and not (b"apiVersion" in data and has_any_mark(data, API_GROUP_MARKS)):
        return False
    try:
        documents = parse_manifest(data)
    except TextError:
        return _may_be_applied(data, suffix)
    lists = (document for document in documents if document.get("items") is not None)
    nodes = [*documents, *(obj.node for obj in read_unlocated_objects(lists))]
    if may_configure_controller and any(map(_configures_controller, nodes)):
        return True
    return any(map(_is_in_marked_group, nodes))


def read_unlocated_objects(documents: Iterable[Node]) -> Iterator[Object]:
    """Yield the objects in YAML documents. They name no file, because discovery reports no locations."""
    for document in documents:
        yield from read_objects(document, Document("", "", b""))


def _may_be_applied(data: bytes, suffix: str) -> bool:
    """Return whether a file that is no valid YAML seems to be a manifest. `kubectl` accepts a stream of JSON objects."""
    return not is_template(data) and (suffix != ".json" or has_top_level_object(data))


def _configures_controller(document: Node) -> bool:
    """Return whether a document configures an admission controller or opts a namespace in."""
    kind = document.get("kind")
    if kind is None:  # the values of Connaisseur's chart, by itself or as a dependency
        values = document.get("application") or document.get("connaisseur", "application")
        return values is not None and values.get("policy") is not None and values.get("validators") is not None
    if kind.text == "ConfigMap":
        name = document.get("metadata", "name")
        return name is not None and (name.text == "config-policy-controller" or "connaisseur" in name.text)
    if kind.text == "Namespace":
        labels = (label for label, _value in document.pairs("metadata", "labels"))
        return any(mark.decode() in label for label in labels for mark in ENGINE_MARKS)
    return False


def _is_in_marked_group(document: Node) -> bool:
    """Return whether a document is an object in the API group of a policy or rollout, and not part of a test."""
    api_version = document.get("apiVersion")
    if api_version is None or document.get("kind") is None:
        return False
    return has_any_mark(api_version.text.encode(), API_GROUP_MARKS) and not is_test_object(document)


def is_plain_argo_manifest(data: bytes) -> bool:
    """Return whether a file for which `has_policy_or_rollout` is true has neither. This is the case if its Argo objects
    belong to Argo CD or Argo Workflows, which share their API group with Argo Rollouts."""
    if has_any_mark(data, _MARKS_EXCEPT_ARGO):
        return False
    try:
        objects = list(read_unlocated_objects(parse_manifest(data)))
    except TextError:
        return False
    return all(obj.is_a("argoproj.io", *ARGO_CD, *WORKFLOWS) for obj in objects if obj.group == "argoproj.io")


def has_workloads(data: bytes, suffix: str) -> bool:
    """Return whether a file contains workloads that are not rolled out progressively. Also true if the file seems to
    contain some but is invalid."""
    if b"apiVersion" not in data or not may_run_pods(data):
        return False
    try:
        objects = list(read_unlocated_objects(parse_manifest(data)))
    except TextError:
        return _may_be_applied(data, suffix)
    return any(map(is_workload, objects))


def may_run_pods(data: bytes) -> bool:
    """Return whether a text may contain a workload. Services of Cloud Run look like those of Knative, but no cluster
    runs them."""
    if _WORKLOAD_KIND.search(data):
        return True
    return may_have_containers(data) and not _CLOUD_RUN.search(data)


def has_roles(data: bytes) -> bool:
    """Return whether a file contains roles or bindings, and is not a template."""
    return b"rbac.authorization.k8s.io/v1" in data and bool(_OBJECT_HEADER.match(data)) and not is_template(data)


def has_kubernetes_objects(data: bytes) -> bool:
    """Return whether a file contains objects of any kind, such as a Service, and is not part of a test."""
    return bool(_OBJECT_HEADER.match(data)) and not any(group.encode() in data for group in TEST_GROUPS)


def has_nested_delivery(json: bytes) -> bool:
    """Return whether JSON data contains an object that installs a chart or applies a folder, outside of its strings."""
    return b'"apiVersion"' in json and (may_fetch_charts(json) or applies_folders(json)) and not is_audit_log(json)


def has_remote_content(kustomization: bytes) -> bool:
    """Return whether a kustomization lists a remote base or chart."""
    if _REMOTE_RESOURCE.search(kustomization):
        return True
    return may_render_charts(kustomization) and bool(_CHART_REPOSITORY.search(kustomization))


def list_template_output(template: bytes) -> Iterator[TemplateOutput]:
    """Yield what a template of a chart creates."""
    if has_any_mark(template, chart_marks.POLICY_MARKS):
        yield "policies"
    if has_any_mark(template, chart_marks.DELIVERY_MARKS):
        yield "deliveries"
    if _CHART_WORKLOAD_KIND.search(template) or _has_containers_of_unknown_kind(template):
        yield "workloads"


def _has_containers_of_unknown_kind(template: bytes) -> bool:
    return may_have_containers(template) and not _WORKLOAD_KIND.search(template)
