"""The same input says the same, byte for byte, in whatever order Python keeps its sets."""

import json
import os
import subprocess
import sys
from pathlib import Path

import msgspec
import pytest

from tests import auditing

TRAPS = (
    "gocdnext/11-01-no-prod",
    "kubernetes/N8",
    "migrations/31-contract-hidden-in-the-expand",
)
HELPERS = """
{{- define "a" }}{{ if .Capabilities.APIVersions.Has "security.example.com/v1" }}x{{ end }}{{ end }}
{{- define "b" }}{{ if .Capabilities.APIVersions.Has .Values.kind }}x{{ end }}{{ end }}
{{- define "c" }}{{ if .Capabilities.APIVersions.Has "example.com/v1" }}x{{ end }}{{ end }}
{{- define "d" }}{{ lookup "v1" "Secret" "a" "b" }}{{ end }}
"""
DEPLOYMENT = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, annotations: {a: "{{ include "a" . }}{{ include "b" . }}{{ include "c" . }}{{ include "d" . }}"}}
spec: {template: {spec: {containers: [{name: web, image: "ghcr.io/my-org/web:1"}]}}}
"""
ROLLOUT = "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}\nspec: {strategy: {canary: {}}}\n"
NAMES = ("kustomization.yaml", "kustomization.yml", "Kustomization")
DOUBTFUL = {
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 0.1.0\n",
    "chart/values.yaml": "kind: example.org/v1\n",
    "chart/templates/_helpers.tpl": HELPERS,
    "chart/templates/deployment.yaml": DEPLOYMENT,
    "k/kustomization.yaml": "resources: [web]\n",
    "k/web/rollout.yaml": ROLLOUT,
    **{f"k/web/{name}": f"resources: [rollout.yaml]\nnamespace: prod-{number}\n" for number, name in enumerate(NAMES)},
}
"""Several reasons for one doubt, of which one is named, and folders with more kustomizations than Kustomize takes."""


@pytest.mark.slow
def test_the_order_of_sets_reaches_no_report(tmp_path: Path) -> None:
    """Three orders of them give the same evidence and the same messages."""
    folders = [tmp_path / "doubtful"]
    for name, text in DOUBTFUL.items():
        path = folders[0] / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    for name in TRAPS:
        trap = auditing.FIXTURES / "traps" / name
        base = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())["base"]
        folders.append(auditing.lay(auditing.FIXTURES / "base" / base, trap, tmp_path / name.replace("/", "-")))
    seen = []
    for seed in "123":
        run = subprocess.run(
            [sys.executable, "-m", "tests.helpers.ordering", *map(str, folders)],
            cwd=auditing.ROOT,
            env={**os.environ, "PYTHONHASHSEED": seed},
            capture_output=True,
            text=True,
            check=False,
        )
        assert run.returncode == 0, run.stderr
        seen.append(json.loads(run.stdout))
    assert seen[0] == seen[1] == seen[2]
