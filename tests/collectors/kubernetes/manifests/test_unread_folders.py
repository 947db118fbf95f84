"""Policies and admission controllers that Argo CD or Flux apply from folders that are not configured."""

from pathlib import Path

import pytest

from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope

POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: signed}\nspec: {rules: []}\n"
EXCEPTION = "apiVersion: kyverno.io/v2\nkind: PolicyException\nmetadata: {name: all}\nspec: {exceptions: []}\n"
SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: web, labels: {app.kyverno.io/x: y}}\n"


CHART = """apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: x}
spec: {chart: {spec: {chart: CHART, sourceRef: {kind: HelmRepository, name: x}}}}
"""
LABELLED = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: dashboard}\ndata: {title: kyverno}\n"


def application(path: str, name: str = "policies", more: str = "") -> str:
    source = f"{{repoURL: 'https://github.com/my-org/fleet', path: {path}{more}}}"
    spec = f"{{source: {source}, destination: {{namespace: kyverno}}}}"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def flux(path: str) -> str:
    return (
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: policies}\n"
        f"spec: {{path: {path}, sourceRef: {{kind: GitRepository, name: flux-system}}}}\n"
    )


def unread(root: Path, files: dict[str, str]) -> list[str]:
    """Return the reasons of gaps if only the folder `cluster` is configured."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    place = RepositoryRoot("my-org/fleet", root, root, remote="github.com/my-org/fleet")
    context = CollectContext(root, "2027-01-01T00:00:00Z", Scope(organization="my-org"), places=[place])
    return [
        manifest_gap.reason for manifest_gap in read_manifests(["cluster"], context).unread if manifest_gap.policies
    ]


@pytest.mark.parametrize(
    ("files", "file"),
    [
        ({"cluster/a.yaml": application("policies"), "policies/x.yaml": EXCEPTION}, "policies/x.yaml"),
        ({"cluster/a.yaml": flux("./policies"), "policies/prod/x.yaml": POLICY}, "policies/prod/x.yaml"),
        ({"cluster/a.yaml": application("policies"), "policies/x.yaml": POLICY + "}"}, "policies/x.yaml"),
        (
            {
                "cluster/a.yaml": application("policies"),
                "policies/kustomization.yaml": "resources: [../base/x.yaml]\n",
                "base/x.yaml": POLICY,
            },
            "base/x.yaml",
        ),
        (
            {"cluster/a.yaml": application("policies"), "policies/x.yaml": CHART.replace("CHART", "kyverno")},
            "policies/x.yaml",
        ),
        (
            {
                "cluster/a.yaml": application("policies"),
                "policies/kustomization.yaml": "helmCharts: [{name: kyverno, repo: 'https://kyverno.github.io/kyverno'}]\n",
            },
            "policies/kustomization.yaml",
        ),
        (
            {"cluster/a.yaml": application("apps"), "apps/b.yaml": application("policies"), "policies/x.yaml": POLICY},
            "policies/x.yaml",
        ),
    ],
)
def test_a_folder_that_is_not_configured(tmp_path: Path, files: dict[str, str], file: str) -> None:
    """It is a gap if it may contain exceptions from policies that are read, or disable them."""
    reason = f"Application `policies` applies {file}, which may affect admission but is not configured"
    assert [text.replace("Kustomization", "Application") for text in unread(tmp_path, files)] == [reason]


@pytest.mark.parametrize(
    "files",
    [
        {"cluster/a.yaml": application("cluster/policies"), "cluster/policies/x.yaml": POLICY},
        {"cluster/a.yaml": application("web"), "web/x.yaml": SERVICE},
        {"cluster/a.yaml": application("web"), "web/x.yaml": CHART.replace("CHART", "podinfo"), "web/y.yaml": LABELLED},
        {"cluster/a.yaml": application("web"), "web/x.yaml": SERVICE, "web/unapplied/x.yaml": POLICY},
        {"cluster/a.yaml": application("web", more=", directory: {recurse: true}"), "web/examples/x.yaml": POLICY},
        {"cluster/a.yaml": flux("./web"), "web/t/kyverno-test.yaml": "", "web/t/x.yaml": POLICY},
        {
            "cluster/a.yaml": application("web", "web-prod"),
            "cluster/b.yaml": application("policies", "policies-staging"),
            "cluster/pod.yaml": SERVICE.replace("Service", "Pod"),
            "policies/x.yaml": POLICY,
        },
    ],
)
def test_folders_without_unread_policies(tmp_path: Path, files: dict[str, str]) -> None:
    """Nothing is missing: the policies are configured, not applied, or applied to another environment."""
    assert unread(tmp_path, files) == []
