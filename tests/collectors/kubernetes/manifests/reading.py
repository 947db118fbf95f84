"""Read the manifests of a folder."""

from pathlib import Path

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.clusters import ProductionClusters
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Production, Scope

POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: NAME}\nspec: {containers: [{name: a, image: a:v1}]}\n"
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: signed}\nspec: {rules: [RULE]}\n"
FILES = {
    "web/pod.yaml": POD.replace("NAME", "web"),
    "web/kustomization.yaml": "resources: [pod.yaml]\n",
    "load/pod.yaml": POD.replace("NAME", "load"),
    "load/kustomization.yaml": "resources: [pod.yaml]\n",
    "policies/policy.yaml": POLICY,
    "policies/kustomization.yaml": "resources: [policy.yaml]\n",
}


def read(root: Path, files: dict[str, str], cluster: str = "", **production: list[str]) -> Manifests:
    for name, text in (FILES | files).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    scope = Scope(organization="my-org", production=Production(**production))
    repository = RepositoryRoot("my-org/fleet", root, root, remote="github.com/my-org/fleet")
    context = CollectContext(root, "2026-11-24T14:30:00Z", scope, places=[repository])
    manifests = read_manifests(["."], context, cluster)
    ProductionClusters(manifests, context).mark_missing()
    return manifests
