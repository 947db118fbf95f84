"""The manifests of a GitOps repository, and the results of its audit."""

from pathlib import Path

from tests import auditing
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

ADMISSION, DIGESTS = "signatures.admission_policy", "digests.workloads_by_digest"


def deployment(name: str, namespace: str = "production") -> str:
    metadata = f"{{name: {name}, namespace: {namespace}}}" if namespace else f"{{name: {name}}}"
    pod = f"{{spec: {{containers: [{{name: a, image: 'ghcr.io/my-org/{name}:1'}}]}}}}"
    return f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {metadata}\nspec: {{template: {pod}}}\n"


def flux(name: str, path: str) -> str:
    head = "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\n"
    return f"{head}metadata: {{name: {name}, namespace: flux-system}}\nspec:\n  path: ./{path}\n"


def results(root: Path, files: dict[str, str], control: str) -> dict[str, str]:
    """Return the status of each resource, by the last part of its name."""
    report = auditing.audit(tree(root, **files, **GIT))
    return {row.subject.rpartition("/")[2]: row.status for row in report.results if row.control == control}


WEB = {"apps/web/web.yaml": deployment("web")}
APPLIES_WEB, ROOT = flux("web", "apps/web"), flux("flux-system", "clusters/prod")
