"""The upload of a production site is a deployment, whatever its job is named."""

from pathlib import Path

import pytest

from tests import auditing
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree


@pytest.mark.parametrize(
    ("arguments", "statuses"),
    [
        ("dist s3://${{ secrets.PRODUCTION_BUCKET }} --delete", {"fail"}),
        ("./public/ s3://shop-prod/", {"fail"}),
        ("dist s3://${{ secrets.STAGING_BUCKET }} --delete", {"not_applicable"}),
        ("dist s3://shop-prod/builds/${{ github.sha }}", {"not_applicable"}),
        ("dist s3://shop-prod-backup", {"not_applicable"}),
        ("coverage s3://shop-prod", {"not_applicable"}),
        ("s3://shop-prod dist", {"not_applicable"}),
    ],
)
def test_an_upload_in_a_job_named_build(tmp_path: Path, arguments: str, statuses: set[str]) -> None:
    """Only an output folder that fills a production bucket needs a smoke test."""
    keys = "{AWS_SECRET_ACCESS_KEY: '${{ secrets.AWS_SECRET_ACCESS_KEY }}'}"
    job = f"{{runs-on: ubuntu-24.04, env: {keys}, steps: [{{run: 'aws s3 sync {arguments}'}}]}}"
    files = {".github/workflows/site.yml": f"on: {{push: {{branches: [main]}}}}\njobs: {{build: {job}}}\n"}
    report = auditing.audit(tree(tmp_path, **files | GIT))
    assert {row.status for row in report.results if row.control == "rollouts.smoke_and_rollback"} == statuses
