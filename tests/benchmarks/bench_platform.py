"""Create the realistic repository of the benchmark: `python -m tests.benchmarks.bench_platform FOLDER`.

It has no auditor.yaml. Argo CD deploys its kustomizations and charts, and its workflows use nested composite actions.
"""

import shutil
import sys
from pathlib import Path

from tests.benchmarks import bench_organization

FIXTURES = Path(__file__).parents[2] / "fixtures"
MANIFESTS, CRDS, CHARTS, WORKFLOWS, ACTION_LEVELS = 2_000, 40, 30, 20, 4
CRD_FIELDS = 1_500
"""Fields in the schema of each CustomResourceDefinition, which then has about 300 kB."""
CHANGED_FILE = "apps/app000/overlays/prod/kustomization.yaml"

_APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME, namespace: argocd}
spec:
  project: default
  source: {repoURL: "https://github.com/my-org/platform", targetRevision: main, path: FOLDER}
  destination: {server: "https://kubernetes.default.svc", namespace: prod}
  syncPolicy: {automated: {prune: true}}
"""
_KUSTOMIZATION = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
_OVERLAY = """\
namespace: ENVIRONMENT
resources: [../../base]
patches: [{path: replicas.yaml}]
images: [{name: ghcr.io/my-org/NAME, newTag: v1.0.0}]
"""
_PATCH = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: NAME}\nspec: {replicas: 3}\n"
_DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  selector:
    matchLabels: {app: NAME}
  template:
    metadata:
      labels: {app: NAME}
    spec:
      containers:
        - name: app
          image: ghcr.io/my-org/NAME
          envFrom: [{configMapRef: {name: NAME}}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}}
          resources: {requests: {cpu: 100m, memory: 128Mi}}
"""
_APP = {
    "base/kustomization.yaml": _KUSTOMIZATION
    + "resources: [deployment.yaml, service.yaml, account.yaml, config.yaml]\n",
    "base/deployment.yaml": _DEPLOYMENT,
    "base/service.yaml": "apiVersion: v1\nkind: Service\nmetadata: {name: NAME}\nspec: {ports: [{port: 8080}]}\n",
    "base/account.yaml": "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: NAME}\n",
    "base/config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: NAME}\ndata: {LOG_LEVEL: info}\n",
    "overlays/prod/kustomization.yaml": _KUSTOMIZATION + _OVERLAY.replace("ENVIRONMENT", "prod"),
    "overlays/prod/replicas.yaml": _PATCH,
    "overlays/stage/kustomization.yaml": _KUSTOMIZATION + _OVERLAY.replace("ENVIRONMENT", "stage"),
    "overlays/stage/replicas.yaml": _PATCH,
    "application.yaml": _APPLICATION.replace("FOLDER", "apps/NAME/overlays/prod"),
}
_CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: NAMEs.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {kind: NAME, plural: NAMEs}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
"""
_CRD_FIELD = """\
            fieldNUMBER:
              description: Template for the Pods of NAME. The controller copies it to each Deployment, with the
                label app.kubernetes.io/name.
              type: string
"""
_ACTION = """\
name: NAME
description: Prepare and test a component.
inputs:
  component: {description: The name of the component., required: true}
runs:
  using: composite
  steps:
    - shell: bash
      env: {COMPONENT: "${{ inputs.component }}"}
      run: |
        if [ -d "src/$COMPONENT" ]; then cd "src/$COMPONENT"; fi
        go vet ./... && go test ./...
"""
_USE = """\
- uses: ./.github/actions/levelNUMBER
  with: {component: "VALUE"}
"""
_WORKFLOW = """\
name: NAME
on:
  push: {branches: [main], paths: ["src/NAME/**"]}
  pull_request:
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
"""


def create(folder: Path) -> Path:
    """Write the repository to a new folder, whose name must be `platform`, and return the folder."""
    shutil.copytree(FIXTURES / "base/github-actions/my-org/pay/.github", folder / ".github")
    for name in (f"app{number:03}" for number in range((MANIFESTS - CRDS) // len(_APP))):
        for path, text in _APP.items():
            _write(folder / "apps" / name / path, text, name)
    fields = "".join(_CRD_FIELD.replace("NUMBER", str(number)) for number in range(CRD_FIELDS))
    for number in range(CRDS):
        _write(folder / f"crds/widget{number}.yaml", _CRD + fields, f"widget{number}")
    _write(folder / "argocd/crds.yaml", _APPLICATION.replace("FOLDER", "crds"), "crds")
    chart = FIXTURES / "base/helm/charts/my-app"
    for name in (f"chart{number:02}" for number in range(CHARTS)):
        for file in filter(Path.is_file, chart.rglob("*")):
            _write(folder / "charts" / name / file.relative_to(chart), file.read_text().replace("my-app", name))
        _write(folder / f"argocd/{name}.yaml", _APPLICATION.replace("FOLDER", "charts/NAME"), name)
    for level in range(ACTION_LEVELS):
        calls = 2 * _use_action(level - 1, "${{ inputs.component }}", 4) if level else ""
        _write(folder / f".github/actions/level{level}/action.yml", _ACTION + calls, f"level{level}")
    for name in (f"component{number:02}" for number in range(WORKFLOWS)):
        _write(folder / f".github/workflows/{name}.yml", _WORKFLOW + _use_action(ACTION_LEVELS - 1, name, 6), name)
    bench_organization.create_repository(folder)
    return folder


def change_one_line(folder: Path) -> None:
    """Change the tag of one image in production, without a commit."""
    file = folder / CHANGED_FILE
    file.write_text(file.read_text().replace("v1.0.0", "v1.0.1"))


def _use_action(level: int, component: str, indent: int) -> str:
    step = _USE.replace("NUMBER", str(level)).replace("VALUE", component)
    return "".join(" " * indent + line for line in step.splitlines(keepends=True))


def _write(file: Path, text: str, name: str = "NAME") -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text.replace("NAME", name))


if __name__ == "__main__":
    create(Path(sys.argv[1]))
