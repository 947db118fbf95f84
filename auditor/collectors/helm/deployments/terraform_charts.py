"""Find the charts of a repository that Terraform deploys (`helm_release`), and their values."""

from collections.abc import Iterator
from os.path import relpath
from pathlib import Path

from auditor.analysis.kubernetes import helm_release
from auditor.analysis.kubernetes.installation import HELM_RELEASE
from auditor.analysis.kubernetes.releases import releases
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.helmfile_charts import build_delivery
from auditor.readers.text.document import Document


def find_terraform_charts(data: bytes, path: Path, root: Path) -> Iterator[Delivery]:
    """Yield the charts below `root` that a Terraform file deploys. Raises TextError for invalid HCL."""
    if HELM_RELEASE.encode() not in data:
        return
    for obj in helm_release.objects(Document("", relpath(path, root), data)):
        for release in releases(obj, []):
            folder = root / release.possible_path
            if release.possible_path and (folder / CHART_FILE).is_file():
                yield build_delivery(release, folder, path, root)
