"""The comparison of the whole `spec` of a delivery with its file."""

import json
from types import SimpleNamespace

import pytest
import yaml

from auditor.analysis.kubernetes.objects import objects
from auditor.collectors.kubernetes.live.kept_fields import select_response
from auditor.collectors.kubernetes.synced.fields import list_differences
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import parse

GROUPS = {
    "Application": "argoproj.io",
    "Kustomization": "kustomize.toolkit.fluxcd.io",
    "HelmRelease": "helm.toolkit.fluxcd.io",
}


def compare(kind, written, live):
    """Return each field that differs -> whether it changes the content. `live` is None if a recording lacks it."""
    version = f"{GROUPS.get(kind, 'source.toolkit.fluxcd.io')}/v1"
    in_file, in_cluster = (
        {"apiVersion": version, "kind": kind, "metadata": {"name": "pay"}, "spec": yaml.safe_load(spec or "{}")}
        for spec in (written, live)
    )
    [stored] = select_response({"apiVersion": version, "kind": f"{kind}List", "items": [in_cluster]})["items"]
    document = Document("file", uri="pay.yaml", data=b"")
    pair = (next(iter(objects(parse(json.dumps(each))[0], document))) for each in (in_file, stored))
    memory = SimpleNamespace(compare=lambda _live, _written, find: live and find(in_cluster["spec"]))
    return {".".join(each.path[1:]): each.changes_content for each in list_differences(*pair, memory)}


@pytest.mark.parametrize(
    ("kind", "written", "live", "expected"),
    [
        ("GitRepository", "verify: {mode: HEAD, secretRef: {name: keys}}", "{}", {"verify": True}),
        ("OCIRepository", "verify: {provider: cosign}", "{}", {"verify": True}),
        ("GitRepository", "{}", "recurseSubmodules: true", {"recurseSubmodules": True}),
        ("GitRepository", "include: [{fromPath: a}]", "include: [{fromPath: b}]", {"include.0.fromPath": True}),
        ("Kustomization", "{}", "commonMetadata: {labels: {project: a}}", {"commonMetadata": True}),
        ("Kustomization", "{}", "fieldOfALaterRelease: 1", {"fieldOfALaterRelease": True}),
        ("Kustomization", "wait: true", "wait: false", {"wait": False}),
        ("HelmRelease", "{}", "upgrade: {disableHooks: true}", {"upgrade": False}),
        ("Application", "{}", "revisionHistoryLimit: 0", {"revisionHistoryLimit": False}),
        (
            "Application",
            "{}",
            "syncPolicy: {managedNamespaceMetadata: {labels: {a: 'false'}}}",
            {"syncPolicy.managedNamespaceMetadata": False},
        ),
    ],
)
def test_each_field_is_compared(kind, written, live, expected):
    assert compare(kind, written, live) == expected


@pytest.mark.parametrize(
    ("kind", "written", "live"),
    [
        ("Kustomization", "interval: 10m", "{interval: 1m, retryInterval: 1m, force: false, suspend: true}"),
        ("Kustomization", "wait: ${WAIT}", "wait: true"),
        ("GitRepository", "verify: {}", "{verify: {mode: HEAD}, timeout: 60s, provider: generic}"),
        ("GitRepository", "secretRef: {name: git}", "secretRef: {name: git-5t7hk9f2bm}"),
        ("HelmRelease", "chart: {spec: {}}", "chart: {spec: {reconcileStrategy: ChartVersion, interval: 1m}}"),
        ("HelmRelease", "{}", "{install: {remediation: {retries: 3}}, uninstall: {deletionPropagation: background}}"),
        ("Application", "{}", "syncPolicy: {retry: {limit: 5}}"),
    ],
)
def test_defaults_timing_and_rendering_are_no_difference(kind, written, live):
    assert compare(kind, written, live) == {}


def test_a_field_that_an_earlier_recording_lacks_is_no_difference():
    assert compare("Kustomization", "wait: true", None) == {}
