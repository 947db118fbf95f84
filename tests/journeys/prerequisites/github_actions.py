"""A team with GitHub Actions, the chart of `helm create` and none of the five prerequisites. It signs without a key."""

import shutil
import subprocess
from pathlib import Path

from tests import auditing, real
from tests.helpers.repositories import git
from tests.journeys.prerequisites.reader import Reader
from tests.journeys.starter.teams import METRICS

WORKFLOW = ".github/workflows/deploy.yml"
SETTINGS = """\
process: reviewed
scope:
  production: {namespaces: [prod, prod-jobs], environments: [production], images: ["ghcr.io/acme/*"]}"""
"""What only the team can declare."""


def follow_advice(folder: Path) -> Path:
    """Create the repository in a folder, follow the advice until it has five ✓, and return the repository."""
    repository = folder / "web"
    (repository / "charts").mkdir(parents=True)
    subprocess.run([real.tool("helm"), "create", repository / "charts/web"], check=True, capture_output=True)
    shutil.copytree(auditing.FIXTURES / "journeys/ordinary-team", repository, dirs_exist_ok=True)
    (repository / "auditor.yaml").write_text(SETTINGS + "\n")
    reader = Reader(repository, "acme/web", {})
    _migrate_first(reader)
    reader.follow_starter("signatures.release_signs_digest", 1)
    reader.follow_starter("rollouts.deploy_uses_rollout", 2, *METRICS, "--health-url=https://web.example.com/healthz")
    reader.follow_starter("signatures.admission_policy", 3)
    return reader.finish("web")


def _migrate_first(reader: Reader) -> None:
    tag = reader.explain("acme/web/migrations/#schema_change").find(r"`git tag (\S+) COMMIT`")
    git(reader.folder, "tag", tag)
    with reader.fixing("migrations.before_deploy") as fix, reader.editing_jobs(WORKFLOW) as jobs:
        assert "Run the migration before the deployment." in fix
        steps = jobs["deploy"]["steps"]
        steps.insert(-1, steps.pop())
    with reader.fixing("migrations.contract_documented") as fix:
        reader.paste(fix.find(r"`(\S+\.md)`"), fix.block)
