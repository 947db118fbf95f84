"""A team with gocdnext and two namespaces. It signs with a key.

The recipe already passes most controls. The journey first removes its parts for the five prerequisites, so that the
final release consists of advice. The team has a Rollout and a chart for digests, so the starter only signs and
enforces. The rest comes from the general examples.
"""

import re
import shutil
from pathlib import Path

import yaml

from tests import auditing
from tests.helpers.repositories import git
from tests.journeys.prerequisites.reader import Reader

RECIPE = auditing.FIXTURES / "recipe/nearest-0.93"
RELEASE, PRODUCTION = ".gocdnext/release.yaml", ".gocdnext/prod.yaml"
TEMPLATE = "charts/my-app/templates/rollout.yaml"
DIGEST = "sha256:" + "5e" * 32
VALUES = {
    "ADDRESS": "ghcr.io",
    "COUNTER": "http_requests_total",
    "DEPLOY_JOB": "deploy-prod",
    "DIGEST": DIGEST,
    "HOST": "my-app.example.com",
    "IMAGE": f"ghcr.io/my-org/release-tools@{DIGEST}",
    "IMAGE_NAME": "ghcr.io/my-org/my-app",
    "JOB": "build",
    "NAME": "GHCR_USERNAME",
    "NAMESPACE": "prod",
    "REPOSITORY": "my-org/my-app",
    "SECRET": "GHCR_TOKEN",
    "SERVICE": "my-app",
    "TAG": "v1.4.0",
    "URL": "http://prometheus.monitoring:9090",
}


def follow_advice(folder: Path) -> Path:
    """Create the repository in a folder, follow the advice until it has five ✓, and return the repository."""
    reader = Reader(shutil.copytree(RECIPE, folder / "my-app"), "my-org/my-app", VALUES)
    _remove_prerequisites(reader)
    reader.follow_starter("signatures.release_signs_digest", 1, "--tools-image", VALUES["IMAGE"])
    _deploy_by_digest(reader)
    _roll_out(reader)
    reader.follow_starter("signatures.admission_policy", 3)
    _add_database(reader)
    with reader.fixing("digests.plugins_pinned") as fix:
        assert "digest" in fix
        reader.replace(PRODUCTION, r"@v1$", f"@{DIGEST}")
    return reader.finish("my-app")


def _remove_prerequisites(reader: Reader) -> None:
    for path, names in {
        RELEASE: {
            "cosign-sign",
            "sbom",
            "attest-sbom",
            "slsa-provenance",
            "attest-slsa",
            "deploy-stage",
            "smoke-stage",
        },
        PRODUCTION: {"preflight", "watch-canary", "smoke-prod"},
    }.items():
        with reader.editing_jobs(path) as jobs:
            for name in names:
                del jobs[name]
            for job in jobs.values():
                if "needs" in job:
                    job["needs"] = [name for name in job["needs"] if name not in names]
    reader.replace(PRODUCTION, re.escape("${{ needs.preflight.outputs.digest }}"), DIGEST)
    reader.replace(PRODUCTION, r"^  RELEASED_DIGEST: .*\n", "")
    reader.replace(TEMPLATE, r"^  strategy:\n(?:   .*\n)*", "")
    for file in (
        *reader.folder.glob("prod-cluster/kyverno-*"),
        *reader.folder.glob("charts/*/templates/analysis-*"),
    ):
        file.unlink()
    reader.audit()


def _add_jobs(reader: Reader, control: str, path: str) -> None:
    with reader.fixing(control) as fix, reader.editing_jobs(path) as jobs:
        jobs.update(yaml.safe_load(fix.block))


def _deploy_by_digest(reader: Reader) -> None:
    with reader.fixing("digests.preflight_match") as fix:
        reader.paste(PRODUCTION, fix.block)
    reader.values = VALUES | {"JOB": "preflight"}  # as a comment in the example requests
    with reader.fixing("digests.deploy_by_digest") as fix:
        reader.replace(PRODUCTION, r"--set image.digest=.*", fix.block.splitlines()[-1].strip())


def _roll_out(reader: Reader) -> None:
    reader.values = VALUES | {"SECRET": "PROD_KUBECONFIG"}
    with reader.fixing("rollouts.analysis_can_fail") as fix:
        rollout, analysis = fix.block.split("\n---\n")
        reader.replace(TEMPLATE, r"^spec:$", rollout[rollout.index("spec:") :])
        reader.paste(str(Path(TEMPLATE).with_name("analysis-template.yaml")), analysis)
    with reader.fixing("rollouts.watched") as fix:
        reader.paste(PRODUCTION, fix.block, ["jobs"])
        reader.replace(PRODUCTION, fix.find(r"Remove `(--wait)`") + " ", "")
    _add_jobs(reader, "rollouts.smoke_and_rollback", PRODUCTION)
    reader.values = VALUES | {"HOST": "my-app.stage.example.com"}
    _add_jobs(reader, "rollouts.stage_first", RELEASE)


def _add_database(reader: Reader) -> None:
    """The recipe has no migrations, so the team writes its first one."""
    git(reader.folder, "tag", "v1.3.0")
    reader.paste("migrations/001_users.sql", "-- +goose Up\nCREATE TABLE users (id bigint PRIMARY KEY);")
    reader.paste(PRODUCTION, reader.read_example("migrations.before_deploy", "migrate-prod:"), ["jobs"])
    reader.audit()
    with reader.fixing("migrations.destructive_gate") as fix:
        reader.paste(PRODUCTION, fix.block, ["jobs", "approve-prod"])
