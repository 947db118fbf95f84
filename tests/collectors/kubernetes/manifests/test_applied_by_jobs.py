"""Manifests that a job applies get the same results as those that Argo CD applies."""

from pathlib import Path

import pytest

from tests import auditing

DIGEST = "sha256:" + "9f2c4e6a" * 8
PINNED, TAGGED = f"ghcr.io/my-org/shop@{DIGEST}", "ghcr.io/my-org/shop:1.0"
CONFIGURATION = """organization: my-org
scope: {production: {namespaces: [prod, prod-eu], images: [ghcr.io/my-org/*]}}
"""
WORKFLOW = """on: push
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: actions/checkout@v5
      - run: |
"""
BASE = "resources: [app.yaml]\n"


def workload(image: str = PINNED, kind: str = "Deployment", metadata: str = "name: shop") -> str:
    version = "argoproj.io/v1alpha1" if kind == "Rollout" else "apps/v1"
    pod = f"{{containers: [{{name: shop, image: '{image}'}}]}}"
    return f"apiVersion: {version}\nkind: {kind}\nmetadata: {{{metadata}}}\nspec: {{template: {{spec: {pod}}}}}\n"


def lay(root: Path, script: str, files: dict[str, str]) -> Path:
    workflow = WORKFLOW + "".join(f"          {line}\n" for line in script.splitlines())
    for name, text in ({"auditor.yaml": CONFIGURATION, ".github/workflows/deploy.yml": workflow} | files).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


@pytest.mark.parametrize(
    ("script", "files", "namespaces"),
    [
        ("kubectl apply -n prod -f k8s", {}, ["prod"]),
        ("kubectl apply -n prod -R -f k8s", {"k8s/app.yaml": "kind: Role", "k8s/a/app.yaml": workload()}, ["prod"]),
        ("kubectl apply -n prod -k k8s", {"k8s/kustomization.yaml": BASE}, ["prod"]),
        ("kustomize build k8s | kubectl apply -n prod -f -", {"k8s/kustomization.yaml": BASE}, ["prod"]),
        ("kubectl apply -n prod -f k8s/app.yaml", {"k8s/kustomization.yaml": BASE}, ["default", "prod"]),
        ("kubectl apply -n prod -f k8s\nkubectl apply -n prod-eu -f k8s", {}, ["prod", "prod-eu"]),
        ("kubectl apply -n prod -f k8s\nkubectl apply -f k8s", {}, ["default", "prod"]),
        ("kubectl apply -n tools -f k8s", {}, ["default"]),
        ("kubectl apply -n prod -f k8s", {"k8s/app.yaml": workload(metadata="name: shop, namespace: a")}, ["a"]),
    ],
)
def test_the_namespace_option_places_objects_without_a_namespace(tmp_path, script, files, namespaces):
    evidence = auditing.collect(lay(tmp_path, script, {"k8s/app.yaml": workload(kind="Rollout")} | files))
    assert sorted(fact.namespace for fact in evidence.workload.values()) == namespaces
    assert not [gap.reason for gap in evidence.gaps if "without a namespace" in gap.reason]


def test_unknown_files_give_a_gap_instead_of_a_namespace(tmp_path):
    evidence = auditing.collect(lay(tmp_path, "kubectl apply -n prod -l a=b -f k8s", {"k8s/app.yaml": workload()}))
    assert list(evidence.workload) == ["default/default/Deployment/shop"]
    assert [gap.kind for gap in evidence.gaps if "without a namespace to `prod`" in gap.reason] == ["workload"]


def overlay(text: str, image: str = TAGGED, base: str = "") -> dict[str, str]:
    return {
        "k8s/app.yaml": workload(image),
        "k8s/kustomization.yaml": BASE + base,
        "prod/kustomization.yaml": f"resources: [../k8s]\n{text}\n",
    }


def values(text: str) -> dict[str, str]:
    return {"prod.yaml": text}


PIN = f"images: [{{name: ghcr.io/my-org/shop, digest: '{DIGEST}'}}]\n"
APPLY, BUILD = "kubectl apply -n prod -f k8s", "kubectl apply -n prod -k prod"
HELM = "helm upgrade --install shop oci://ghcr.io/my-org/charts/app -n prod -f prod.yaml"
IMAGE = f"image: {{repository: ghcr.io/my-org/shop, tag: '1.0', digest: '{DIGEST}'}}\n"
DEPLOYMENTS = {
    "manifest": (APPLY, {"k8s/app.yaml": workload()}, "pass"),
    "tag": (APPLY, {"k8s/app.yaml": workload(TAGGED)}, "fail"),
    "tag in a subfolder": (f"{APPLY} -R", {"k8s/app.yaml": workload(), "k8s/a/app.yaml": workload(TAGGED)}, "fail"),
    "digest of the job": (
        f"sed -i s/:1.0/@{DIGEST}/ k8s/app.yaml\n{APPLY}",
        {"k8s/app.yaml": workload(TAGGED)},
        "fail",
    ),
    "unread script": (f"./prepare.sh\n{APPLY}", {"k8s/app.yaml": workload()}, "unknown"),
    "overlay": (BUILD, overlay(PIN), "pass"),
    "new name": (BUILD, overlay("images: [{name: ghcr.io/my-org/shop, newName: ghcr.io/my-org/b}]", PINNED), "pass"),
    "tag replaces a digest": (BUILD, overlay("images: [{name: ghcr.io/my-org/shop, newTag: a}]", base=PIN), "fail"),
    "other patch": (BUILD, overlay(f"{PIN}patches: [{{patch: 'spec: {{replicas: 2}}'}}]"), "pass"),
    "patched image": (BUILD, overlay("patches: [{path: p.yaml}]", PINNED) | {"prod/p.yaml": workload(TAGGED)}, "fail"),
    "values": (HELM, values(IMAGE), "pass"),
    "reference in values": (HELM, values(f"image: {PINNED}"), "pass"),
    "later values remove it": (f"{HELM} -f b.yaml", values(IMAGE) | {"b.yaml": "image: {digest: ''}"}, "fail"),
    "later values are unknown": (f"{HELM} -f b.yaml", values(IMAGE), "fail"),
    "another image in values": (HELM, values(f"{IMAGE}worker: {{image: {{repository: ghcr.io/my-org/b}}}}"), "fail"),
}


@pytest.mark.parametrize(("script", "files", "status"), DEPLOYMENTS.values(), ids=DEPLOYMENTS)
def test_a_committed_digest_counts_only_if_it_is_what_the_job_deploys(tmp_path, script, files, status):
    results = auditing.audit_control(lay(tmp_path, script, files), "digests.deploy_by_digest")
    assert [result.status for result in results] == [status]
