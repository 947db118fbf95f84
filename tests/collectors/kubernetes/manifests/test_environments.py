"""Environments and production clusters are told apart by the folders that are applied, not only by known words."""

import pytest

from auditor.analysis.kubernetes.objects import Manifests
from tests.collectors.kubernetes.manifests.reading import POLICY, read

FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec: {path: PATH}\n"
APPLICATION = """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: a}
spec: {source: {repoURL: "https://github.com/my-org/fleet", path: PATH}, destination: {CLUSTER, namespace: prod}}
"""


def pods(manifests: Manifests) -> set[str]:
    return {obj.name for obj in manifests.objects if obj.kind == "Pod"}


def listing(*names: str) -> str:
    return f"resources: [{', '.join(names)}]\n"


@pytest.mark.parametrize(
    ("other", "production"),
    [
        ("clusters/perf", "clusters/prod"),
        ("overlays/sbox", "overlays/live-eu"),
        ("environments/test", "environments/production"),
        ("k8s/perf", "k8s/prod"),  # both list web
        ("perf", "prod"),
    ],
)
def test_a_folder_beside_production_is_another_environment(tmp_path, other, production):
    up = "../" * (other.count("/") + 1)
    files = {
        f"{other}/kustomization.yaml": listing(f"{up}web", f"{up}load"),
        f"{production}/kustomization.yaml": listing(f"{up}web"),
    }
    assert pods(read(tmp_path, files)) == {"web"}


@pytest.mark.parametrize(
    ("other", "production"),
    [
        ("clusters/base", "clusters/prod"),
        ("clusters/prod-us", "clusters/prod-eu"),
        ("clusters/eu", "clusters/us"),
        ("k8s/monitoring", "k8s/prod"),  # list different manifests
    ],
)
def test_other_folders_belong_to_production_too(tmp_path, other, production):
    files = {
        f"{other}/kustomization.yaml": listing("../../load"),
        f"{production}/kustomization.yaml": listing("../../web"),
    }
    assert pods(read(tmp_path, files)) == {"web", "load"}


@pytest.mark.parametrize("declared", [{"environments": ["perf"]}, {"clusters": ["perf", "prod"]}])
def test_a_declared_environment_is_production(tmp_path, declared):
    files = {
        "clusters/perf/kustomization.yaml": listing("../../load"),
        "clusters/prod/kustomization.yaml": listing("../../web"),
    }
    assert pods(read(tmp_path, files, **declared)) == {"web", "load"}


@pytest.mark.parametrize(
    ("local", "other", "base", "declared", "is_production"),
    [
        ("overlays/kind", "overlays/cloud/prod", "web", [], False),
        ("k8s/minikube/shop", "k8s/cloud/shop/prod", "web", [], False),
        ("overlays/kind", "overlays/cloud/prod", "web", ["kind"], True),
        ("overlays/kind", "overlays/cloud/prod", "web", ["overlays/kind/"], True),
        ("overlays/kind", "overlays/cloud/prod", "policies", [], True),
        ("overlays/kind", "overlays/cloud/qa", "web", [], True),
        ("overlays/kind", "overlays/cloud/live-chat", "web", [], True),
        ("overlays/kind", "overlays/kind/prod", "web", [], True),
        ("overlays/kind/prod", "overlays/cloud/prod", "web", [], True),
        ("overlays/kind-words", "overlays/cloud/prod", "web", [], True),
        ("overlays/k3s", "overlays/cloud/prod", "web", [], True),
    ],
)
def test_a_local_cluster_beside_a_nested_production_overlay(tmp_path, local, other, base, declared, is_production):
    up = "../" * (local.count("/") + 1)
    files = {
        f"{local}/kustomization.yaml": listing(f"{up}web", f"{up}load"),
        f"{other}/kustomization.yaml": listing("../" * (other.count("/") + 1) + base),
    }
    assert ("load" in pods(read(tmp_path, files, environments=declared))) == is_production


def test_flux_applies_a_folder_to_another_environment(tmp_path):
    files = {
        "clusters/perf/a.yaml": FLUX.replace("PATH", "./load"),
        "clusters/prod/a.yaml": FLUX.replace("PATH", "./web"),
    }
    assert pods(read(tmp_path, files)) == {"web"}


def missing(manifests: Manifests) -> list[tuple[str, bool]]:
    """Return (reason, whether a cluster has no policy at all) for each policy."""
    return [(obj.unlisted, bool(obj.missing_in)) for obj in manifests.objects if obj.kind == "ClusterPolicy"]


NOT_IN_US = [("production cluster `prod-us` does not get ClusterPolicy `signed`", True)]


@pytest.mark.parametrize(
    "files",
    [
        {
            "clusters/prod-eu/kustomization.yaml": listing("../../web", "../../policies"),
            "clusters/prod-us/kustomization.yaml": listing("../../web"),
        },
        {
            "clusters/prod-eu/a.yaml": FLUX.replace("PATH", "./web"),
            "clusters/prod-eu/b.yaml": FLUX.replace("PATH", "./policies"),
            "clusters/prod-us/a.yaml": FLUX.replace("PATH", "./web"),
        },
        {
            "a.yaml": APPLICATION.replace("PATH", "web").replace("CLUSTER", "name: prod-eu"),
            "b.yaml": APPLICATION.replace("PATH", "policies").replace("CLUSTER", "name: prod-eu"),
            "c.yaml": APPLICATION.replace("PATH", "web").replace("CLUSTER", "name: prod-us"),
        },
    ],
)
def test_a_policy_protects_only_the_clusters_that_get_it(tmp_path, files):
    assert missing(read(tmp_path, files)) == NOT_IN_US


def test_a_policy_that_all_clusters_get_is_complete(tmp_path):
    """Whether they share a file or have equal copies."""
    files = {
        "clusters/prod-eu/kustomization.yaml": listing("../../web", "../../policies"),
        "clusters/prod-us/kustomization.yaml": listing("../../web", "policy.yaml"),
        "clusters/prod-us/policy.yaml": POLICY,
    }
    assert missing(read(tmp_path, files)) == [("", False)]


def test_a_cluster_with_other_policies_may_be_protected(tmp_path):
    files = {
        "clusters/prod-eu/kustomization.yaml": listing("../../web", "../../policies"),
        "clusters/prod-us/kustomization.yaml": listing("../../web", "policy.yaml"),
        "clusters/prod-us/policy.yaml": POLICY.replace("signed", "other"),
    }
    assert [unprotected for _, unprotected in missing(read(tmp_path, files))] == [False, False]


def test_a_cluster_that_runs_nothing_needs_no_policy(tmp_path):
    files = {
        "clusters/prod-eu/kustomization.yaml": listing("../../web", "../../policies"),
        "clusters/prod-us/kustomization.yaml": listing("namespace.yaml"),
        "clusters/prod-us/namespace.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}\n",
    }
    assert missing(read(tmp_path, files)) == [("", False)]
