"""Workloads with first-party images, and the statuses of their audit."""

from pathlib import Path

from auditor.model.report import Report
from tests import auditing
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

ADMISSION, DIGESTS = "signatures.admission_policy", "digests.workloads_by_digest"
ROLLOUTS, VERSIONS = "rollouts.production_uses_rollouts", "digests.versions_fixed"


def running(*images: str, namespace: str = "prod") -> str:
    """Return a Deployment for each image."""
    place = f", namespace: {namespace}" if namespace else ""
    return "".join(
        f"---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: app-{number}{place}}}\n"
        f"spec: {{template: {{spec: {{containers: [{{name: a, image: '{image}'}}]}}}}}}\n"
        for number, image in enumerate(images)
    )


def application(name: str, namespace: str, source: str) -> str:
    return (
        f"---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}, namespace: argocd}}\n"
        f"spec: {{destination: {{namespace: {namespace}}}, sources: [{source}]}}\n"
    )


def audit(root: Path, files: dict[str, str]) -> Report:
    return auditing.audit(tree(root, **files, **GIT))


def statuses(report: Report, control: str) -> list[str]:
    return sorted(result.status for result in report.results if result.control == control)
