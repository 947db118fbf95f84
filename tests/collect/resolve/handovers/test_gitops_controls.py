"""Controls about jobs and gates demand nothing that a team with Argo CD or Flux cannot have."""

import pytest

from tests.collect.resolve.handovers.commits import CHECKOUT, DEPLOYMENT, EDIT, PULL_REQUEST, PUSH
from tests.helpers.handovers import PIPELINE, Audit, reviews, script, workflow

DESTRUCTIVE = "migrations.destructive_gate"
MIGRATION = {"pay/migrations/001_payments.sql": "-- +goose Up\nCREATE TABLE payments (id bigint);\n"}
SOURCES = {"repository": {"path": "my-org/*"}}
MIGRATE = """\
  migrate:
    runs-on: ubuntu-latest
    steps:
      - run: goose -dir migrations postgres "$URL" up
        env: {URL: "${{ secrets.PROD_DATABASE_URL }}"}
"""
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: pay, namespace: argocd}
spec:
  source: {repoURL: "https://github.com/my-org/gitops.git", path: apps}
  destination: {server: "https://kubernetes.default.svc", namespace: prod}
"""
VALIDATE = """\
on: pull_request
jobs:
  render:
    runs-on: ubuntu-latest
    steps:
      - run: COMMAND
"""


@pytest.mark.parametrize("steps", [PULL_REQUEST, CHECKOUT + script(EDIT + PUSH)])
@pytest.mark.parametrize(("approvals", "gated"), [(None, "unknown"), (0, "fail"), (1, "pass")])
def test_a_pipeline_that_only_commits_needs_no_gate_for_migrations(tmp_path, steps, approvals, gated):
    answers = None if approvals is None else reviews(approvals)
    audit = Audit(tmp_path, workflow(steps), MIGRATION, answers=answers, sources=SOURCES)

    assert audit.evidence.migration_folder
    assert audit.status(DESTRUCTIVE, PIPELINE) == "absent"
    assert audit.status("duties.production_gated") == (gated if steps == PULL_REQUEST else "fail")


def test_the_pull_request_is_no_gate_for_a_job_that_migrates(tmp_path):
    audit = Audit(tmp_path, workflow(PULL_REQUEST) + MIGRATE, MIGRATION, answers=reviews(1), sources=SOURCES)

    assert audit.status(DESTRUCTIVE, PIPELINE) == "fail"
    assert "The only gate is the pull request into `my-org/gitops@main`" in audit.text(DESTRUCTIVE, PIPELINE)


@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("kustomize build apps/pay > /dev/null", "pass"),
        ('for each in apps/*; do kubectl kustomize "$each" >/dev/null; done', "pass"),
        ("helm template charts/pay > /dev/null", "pass"),
        ("kustomize build apps/pay 2> /dev/null | cat", "fail"),
        ("kustomize build apps/pay > all.yaml", "fail"),
    ],
)
def test_rendering_only_for_its_errors_checks_a_pull_request(tmp_path, command, status):
    files = {"gitops/.github/workflows/validate.yml": VALIDATE.replace("COMMAND", command)}
    audit = Audit(tmp_path, workflow(PULL_REQUEST), files, sources=SOURCES)

    assert audit.status("pipelines.roles", "my-org/gitops") == status


@pytest.mark.parametrize(
    ("changes", "status"),
    [
        ({}, "pass"),
        ({"gitops/go.mod": "module pay\n"}, "fail"),
        ({"gitops/.github/workflows/image.yml": workflow("- run: echo done")}, "fail"),
        (
            {
                "gitops/.github/workflows/image.yml": VALIDATE.replace("pull_request", "push").replace(
                    "COMMAND", "./ship"
                )
            },
            "unknown",
        ),
        ({"gitops/pay.yaml": DEPLOYMENT.format("staging")}, "fail"),
    ],
)
def test_only_a_repository_of_manifests_needs_no_tests_and_no_build(tmp_path, changes, status):
    checks = "kustomize build apps > /dev/null && trivy fs --scanners vuln,secret --exit-code 1 ."
    files = {
        "gitops/.github/workflows/validate.yml": VALIDATE.replace("COMMAND", checks),
        "gitops/pay.yaml": APPLICATION,
        "gitops/apps/pay.yaml": DEPLOYMENT.format("prod"),
    }
    sources = SOURCES | {"kubernetes": {"manifests": ["my-org/gitops/pay.yaml", "my-org/gitops/apps"]}}
    audit = Audit(tmp_path, workflow(PULL_REQUEST), files | changes, sources=sources)

    assert audit.status("pipelines.pr_validates", "my-org/gitops") == status
