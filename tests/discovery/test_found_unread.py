"""What is found without auditor.yaml, and what becomes of it where one of the files cannot be read."""

from pathlib import Path

import pytest

from tests import auditing, real
from tests.collect.resolve.scope.charts import CD, REMOTE, ROLLOUT, SERVED
from tests.collectors.helm.example import FILES
from tests.collectors.kubernetes.flux_sources import DIGEST, flux, source, workload
from tests.discovery.trees import POLICY, tree
from tests.helpers.losing import SETTLED, broken, greened, rows

GIT = {".git/config": REMOTE, ".git/HEAD": "ref: refs/heads/main\n"}
CHART = {f"k/charts/web/{path}": text for path, text in FILES.items()}
OLD = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web-prod}\nspec: {source: {path: old/k}}\n"
APPLIED = """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web}
spec: {source: {path: k, kustomize: {images: ["ghcr.io/my-org/a@sha256:%s"]}}, destination: {namespace: prod}}
""" % ("0" * 64)
WORKFLOW = "kustomize edit set image ghcr.io/my-org/a@$DIGEST\nkubectl apply -k k -n prod\n"
JOB = """name: prod
when: {event: [manual]}
stages: [deploy]
jobs:
  build: {stage: deploy, image: a, outputs: {digest: D}, script: ['echo "D=$(crane digest ghcr.io/my-org/a:1)" >> "$GOCDNEXT_OUTPUT_FILE"']}
  deploy:
    stage: deploy
    needs: [build]
    image: a
    script: ["cd k && kustomize edit set image 'ghcr.io/my-org/a@${{ needs.build.outputs.digest }}'", kubectl apply -k k -n prod]
"""
FLUX = """apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: flux-system, namespace: flux-system}
spec: {path: ./}
"""


@pytest.mark.parametrize(
    "texts",
    [
        {"k/d.yaml": SERVED % "d"},
        {"k/d.yaml": SERVED % "d", "p/p.yaml": POLICY},
        {"k/d.yaml": SERVED % "d", "k/e.yaml": SERVED % "e", "k/r.yaml": ROLLOUT % ("r", "prod")},
        {
            "base/d.yaml": (SERVED % "d").replace(", namespace: prod", ""),
            "base/kustomization.yaml": "resources: [d.yaml]\n",
            "over/kustomization.yaml": "namespace: shop-prod\nresources: [../base]\n",
        },
        {
            "base/a.yaml": CD,
            "over/kustomization.yaml": "namespace: shop-prod\nresources: [../base/a.yaml]\n",
            "p/p.yaml": POLICY,
        },
        {"old/k/d.yaml": SERVED % "d", "apps/a.yaml": OLD},
        {**CHART, "k/charts/web/values-prod.yaml": "rollout: {enabled: true}\n"},
        {
            **CHART,
            "k/v.yaml": "rollout: {enabled: true}\n",
            "k/kustomization.yaml": "helmCharts: [{name: web, namespace: prod, valuesFile: v.yaml}]\n",
        },
        {"k/d.yaml": SERVED % "d", "k/kustomization.yaml": "resources: [d.yaml]\n", "apps/a.yaml": APPLIED},
        {"k/d.yaml": SERVED % "d", "apps/flux.yaml": FLUX},
        {"k/d.yaml": SERVED % "d", "k/e.yaml": SERVED % "e", "dev/p.yaml": POLICY, "apps/flux.yaml": FLUX},
        {"k/d.yaml": SERVED % "d", ".github/workflows/prod.yaml": WORKFLOW},
        {"k/d.yaml": SERVED % "d", "k/kustomization.yaml": "resources: [d.yaml]\n", ".gocdnext/prod.yaml": JOB},
        {
            "p/p.yaml": POLICY,
            "apps/a.yaml": flux(", version: 3.x"),
            "apps/b.yaml": flux(", version: 3.5.1").replace("chart: app,", "chart: other,"),
            "apps/c.yaml": source("GitRepository", "url: 'https://github.com/metallb/metallb', ref: {branch: main}"),
            "jobs/d.yaml": workload("quay.io/a/b:1.2", "jobs"),
            "jobs/e.yaml": workload(f"quay.io/a/b:1.2@{DIGEST}", "jobs").replace("name: a,", "name: e,"),
        },
    ],
    ids=[
        "workload",
        "policy",
        "rollout",
        "kustomized",
        "applications",
        "old",
        "values",
        "helmCharts",
        "applied",
        "root",
        "another",
        "workflow",
        "job",
        "fetched",
    ],
)
def test_an_unread_file_settles_nothing_of_what_is_found(tmp_path: Path, texts: dict[str, str]) -> None:
    """It adds no pass, no fail and no control that does not apply: neither unreadable, nor as something that is no YAML."""
    if any(path.endswith("Chart.yaml") for path in texts):
        real.needs_helm()
    tree(tmp_path, **texts, **GIT)
    before = rows(auditing.collect(tmp_path))
    assert "fail" in before.values()
    mine = [path for path in texts if path not in CHART]
    assert not greened(tmp_path, [tmp_path / path for path in mine], before, settled=SETTLED)
    for path in mine:
        (tmp_path / path).write_text(f"{texts[path]}  - ]: x\n")
        assert not broken(before, rows(auditing.collect(tmp_path))), path
        (tmp_path / path).write_text(texts[path])
