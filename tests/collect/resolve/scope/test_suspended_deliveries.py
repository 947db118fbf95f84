"""A policy that Flux or Argo CD does not reconcile is unknown: the cluster has an earlier version of it, or none."""

import textwrap
from pathlib import Path

import pytest

from tests import auditing
from tests.collect.resolve.scope.gitops import ADMISSION, APPLIES_WEB, DIGESTS, WEB, flux, results
from tests.collect.resolve.scope.repositories import GIT, POLICY
from tests.discovery.trees import tree

SYNC, SUSPEND = "clusters/prod/sync.yaml", "  suspend: true\n"
POLICIES = flux("policies", "infra/policies")
FILES = WEB | {"infra/policies/p.yaml": POLICY}
PATCH = "  patches: [{target: {kind: Kustomization}, patch: '[{op: add, path: /spec/suspend, value: true}]'}]\n"
SOURCE = """  sourceRef: {kind: GitRepository, name: own}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: own, namespace: flux-system}
spec:
  interval: 1m
"""
APPLICATION = """---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: policies, annotations: {argocd.argoproj.io/skip-reconcile: "%s"}}
spec: {source: {path: infra/policies}}
"""
RELEASE = """apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: policies, namespace: kyverno}
spec:
  chart: {spec: {chart: raw, version: 2.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  values:
    resources:
      -
""" + textwrap.indent(POLICY, "        ")


@pytest.mark.parametrize(
    ("cluster", "more", "status"),
    [
        (POLICIES + SUSPEND, {}, "unknown"),
        (POLICIES + "  suspend: false\n", {}, "pass"),
        (SUSPEND + POLICIES, {}, "pass"),
        (flux("outer", "infra/sync") + SUSPEND, {"infra/sync/a.yaml": POLICIES}, "unknown"),
        (flux("outer", "infra/sync") + PATCH, {"infra/sync/a.yaml": POLICIES}, "unknown"),
        (flux("outer", "infra/sync"), {"infra/sync/a.yaml": POLICIES}, "pass"),
        (POLICIES + SOURCE + SUSPEND, {}, "unknown"),
        (POLICIES + SOURCE, {"clusters/staging/sync.yaml": POLICIES + SUSPEND + SOURCE + SUSPEND}, "pass"),
        (APPLICATION % "true", {}, "unknown"),
        (APPLICATION % "false", {}, "pass"),
        (POLICIES, {"infra/policies/p.yaml": RELEASE}, "pass"),
        (POLICIES, {"infra/policies/p.yaml": RELEASE + SUSPEND}, "unknown"),
        (POLICIES + SUSPEND, {"infra/policies/p.yaml": RELEASE}, "unknown"),
    ],
    ids=[
        *("own", "false", "other", "outer", "patch", "outer-active", "source", "staging"),
        *("argo", "argo-active", "release-active", "release", "release-below"),
    ],
)
def test_a_suspended_policy_is_unknown(tmp_path: Path, cluster: str, more: dict[str, str], status: str) -> None:
    assert set(results(tmp_path, FILES | more | {SYNC: APPLIES_WEB + cluster}, ADMISSION).values()) == {status}


def test_the_gap_names_the_suspended_object(tmp_path: Path) -> None:
    evidence = auditing.collect(tree(tmp_path, **FILES, **GIT, **{SYNC: APPLIES_WEB + POLICIES + SUSPEND}))
    gaps = [gap for gap in evidence.gaps if "Kustomization `policies` is suspended" in gap.reason]
    assert any(gap.hint.startswith("Resume") for gap in gaps)
    assert not any("kustomization" in gap.hint for gap in gaps)


def test_suspended_workloads_are_still_evaluated(tmp_path: Path) -> None:
    assert results(tmp_path, WEB | {SYNC: APPLIES_WEB + SUSPEND}, DIGESTS) == {"web": "fail"}


@pytest.mark.parametrize(("setting", "status"), [("", "pass"), (SUSPEND, "unknown")])
def test_one_of_two_clusters_is_suspended(tmp_path: Path, setting: str, status: str) -> None:
    """Equal copies of a policy count once, but each cluster must get its copy."""
    files = WEB | {"infra/eu/p.yaml": POLICY, "infra/us/p.yaml": POLICY}
    files["clusters/prod-eu/sync.yaml"] = APPLIES_WEB + flux("policies", "infra/eu")
    files["clusters/prod-us/sync.yaml"] = APPLIES_WEB + flux("policies", "infra/us") + setting
    assert set(results(tmp_path, files, ADMISSION).values()) == {status}
