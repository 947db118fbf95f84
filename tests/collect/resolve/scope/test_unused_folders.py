"""Charts and folders leave production only if the repository lists what it deploys, and nothing else can deploy them."""

from pathlib import Path

import pytest

from auditor.collect.discover import DiscoveryResult, sources
from auditor.collectors.helm import render
from tests.collect.resolve.scope.gitops import APPLIES_WEB, DIGESTS, WEB, deployment, flux, results
from tests.discovery.trees import tree

CHARTS = {f"charts/{name}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n" for name in ("a", "b", "jobs")}
HELMFILE = """environments:
  dev: {}
  production: {}
---
releases:
  - {name: a, chart: charts/a}
  - {name: b, chart: charts/b}
"""
JOBS = "  - name: jobs\n    chart: charts/jobs\n    installed: %s\n"
IN_DEV = JOBS % '{{ eq .Environment.Name "dev" }}'


def entries(root: Path, files: dict[str, str]) -> list[dict[str, object]]:
    """Return the detected entries of the chart `jobs`."""
    charts = sources(DiscoveryResult(tree(root, **CHARTS, **files)))["helm"]["charts"]
    return [entry for entry in charts if entry["path"] == "charts/jobs"]


@pytest.mark.parametrize(
    ("helmfile", "more", "is_unused"),
    [
        (HELMFILE, {}, True),
        (HELMFILE, {"README.md": "charts/jobs is no longer used"}, True),
        (HELMFILE, {".github/workflows/a.yml": "on:\n  push:\n    paths:\n      - charts/**\n"}, True),
        (HELMFILE + JOBS % "false", {}, True),
        (HELMFILE + IN_DEV, {}, True),
        (HELMFILE + JOBS % '{{ ne .Environment.Name "dev" }}', {}, False),
        (HELMFILE + JOBS % "{{ .Values.jobs }}", {}, False),
        (HELMFILE + IN_DEV + JOBS % "true", {}, False),
        (HELMFILE.replace("dev: {}", "eu: {}") + IN_DEV.replace("dev", "eu"), {}, False),
        (HELMFILE.replace("  production: {}\n", "") + IN_DEV, {}, False),
        (
            HELMFILE + "  - name: j\n    chart: charts/jobs\n{{ if .Values.x }}\n    installed: false\n{{ end }}\n",
            {},
            False,
        ),
        (HELMFILE + "  - name: c\n    chart: charts/{{ .Values.chart }}\n", {}, False),
        (HELMFILE.replace("  - {name: b, chart: charts/b}\n", ""), {}, True),
        (HELMFILE + IN_DEV, {"deploy.sh": "helm upgrade jobs charts/jobs\n"}, False),
        (HELMFILE, {"deploy.sh": "for chart in charts/*; do ./install $chart; done\n"}, False),
        (HELMFILE, {"deploy.sh": "helm upgrade $NAME $CHART\n"}, False),
        (HELMFILE, {"deploy.py": "install('jobs')\n"}, False),
        (HELMFILE, {".github/workflows/a.yml": "jobs_: [{uses: helm/chart-releaser-action@v1}]\n"}, False),
    ],
)
def test_a_chart_that_helmfile_does_not_install(
    tmp_path: Path, helmfile: str, more: dict[str, str], is_unused: bool
) -> None:
    if render.find_sdk() is None:
        pytest.skip("needs the extra `helm`")
    found = entries(tmp_path, {"helmfile.yaml.gotmpl": helmfile, **more})
    assert {entry.get("production") for entry in found} == {"if_deployed" if is_unused else None}


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ({}, {"web"}),
        ({"clusters/prod/beta.yaml": flux("beta", "apps/_beta")}, {"web", "beta"}),
        ({"clusters/prod/all.yaml": flux("all", "apps")}, {"web", "beta"}),
        ({"apps/web/kustomization.yaml": "resources: [web.yaml, ../_beta/beta.yaml]\n"}, {"web", "beta"}),
        ({"deploy.sh": "kubectl apply -f apps/_beta\n"}, {"web", "beta"}),
        ({"deploy.sh": "kubectl apply -R -f ./apps/\n"}, {"web", "beta"}),
        ({"deploy.sh": 'kubectl apply -f "apps/$1"\n'}, {"web", "beta"}),
        ({"apps/Makefile": "all:\n\tkubectl apply -R -f .\n"}, {"web", "beta"}),
        ({"other/Makefile": "all:\n\tkubectl apply -R -f .\n"}, {"web"}),
        ({"clusters/prod/sync.yaml": ""}, {"web", "beta"}),
    ],
)
def test_a_folder_that_is_disabled_by_its_name(tmp_path: Path, more: dict[str, str], expected: set[str]) -> None:
    files = WEB | {"apps/_beta/beta.yaml": deployment("beta"), "clusters/prod/sync.yaml": APPLIES_WEB}
    assert set(results(tmp_path, files | more, DIGESTS)) == expected
