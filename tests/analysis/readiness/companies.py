"""Generate companies whose services are in one repository or in several, each with at most one fault."""

import shutil
from pathlib import Path

from tests.analysis.readiness.teams import BASE, CONFIGURATION, WORKFLOW

FAULTS = {
    "none": "✓✓✓✓✓",
    "unsigned": "✕✓✓✓✓",
    "tag": "✓✕✓✓✓",
    "drops column": "✓✓?✓✓",  # without Git, it is unknown when it was released
    "no analysis": "✓✓✓✕✓",
    "no SBOM": "✓✓✓✓✕",
    "no database": "✓✓–✓✓",
}
"""Fault -> the marks of a service that has it."""
LAYOUTS = ("monorepo", "monorepo and gitops", "repositories", "repositories and gitops")
DIGEST = "@sha256:" + "4c" * 32
JOB = f"""\
apiVersion: batch/v1
kind: CronJob
metadata: {{name: report, namespace: prod}}
spec: {{jobTemplate: {{spec: {{template: {{spec: {{containers: [{{name: a, image: ghcr.io/my-org/report{DIGEST}}}]}}}}}}}}}}
"""
_APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME, namespace: argocd}
spec:
  destination: {server: "https://kubernetes.default.svc", namespace: prod}
  syncPolicy: {automated: {}}
  source: {repoURL: "https://github.com/my-org/REPOSITORY.git", targetRevision: main, path: cluster}
"""


def write(folder, path, text):
    (folder / "my-org" / path).parent.mkdir(parents=True, exist_ok=True)
    (folder / "my-org" / path).write_text(text)


def write_company(folder: Path, layout: str, faults: dict[str, str]) -> Path:
    """Write a service for each name in `faults`. Each one only pushes its image, and Argo CD deploys it."""
    files: dict[str, str] = {}
    manifests = {"platform"}
    for name, fault in faults.items():
        code = "mono" if layout.startswith("monorepo") else name
        home = "platform" if layout.endswith("gitops") else code
        manifests.add(home)
        files[f"{code}/.github/workflows/{name}.yml"] = _write_workflow(name, fault)
        files[f"{home}/cluster/{name}.yaml"] = _write_rollout(name, fault)
        if fault != "no database":
            change = (
                "ALTER TABLE carts DROP COLUMN note;" if fault == "drops column" else "CREATE TABLE carts (id bigint);"
            )
            files[f"{code}/services/{name}/migrations/001_carts.sql"] = f"-- +goose Up\n{change}\n"
    for name in manifests:
        files[f"platform/applications/{name}.yaml"] = _APPLICATION.replace("NAME", name).replace("REPOSITORY", name)
    shutil.copytree(BASE / "keys", folder / "keys")
    shutil.copytree(BASE / "cluster", folder / "my-org/platform/cluster", ignore=shutil.ignore_patterns("app.yaml"))
    for path, text in files.items():
        (folder / "my-org" / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / "my-org" / path).write_text(text)
    paths = "my-org/*/cluster/, my-org/platform/applications/"
    (folder / "auditor.yaml").write_text(CONFIGURATION.replace("my-org/gitops/cluster/", paths))
    return folder


def _write_workflow(name: str, fault: str) -> str:
    text = WORKFLOW.partition("  deploy:\n")[0].replace("NAME", name)
    text = text.replace("with: {push: true,", f"with: {{context: services/{name}, push: true,")
    removed = {"unsigned": "cosign sign", "no SBOM": "--type cyclonedx"}.get(fault)
    return "".join(line for line in text.splitlines(keepends=True) if not (removed and removed in line))


def _write_rollout(name: str, fault: str) -> str:
    text = (BASE / "cluster/app.yaml").read_text().replace("my-app", name).replace("name: app", f"name: {name}", 1)
    if fault == "tag":
        before, _, after = text.partition("@sha256:")
        return f"{before}:1.0.0{after[64:]}"
    return text.partition("      steps:")[0] + "      steps: [{setWeight: 100}]\n" if fault == "no analysis" else text
