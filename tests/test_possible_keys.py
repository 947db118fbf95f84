"""Secrets and caches that may give access to production, and jobs that cannot run."""

from __future__ import annotations

import pytest

from tests import auditing
from tests.test_ordinary_deployments import results
from tests.test_production_jobs import job, step, write

SCOPED, REQUESTS = "credentials.scoped", "pipelines.pr_never_publishes"
OIDC = {"id-token": "write"}


def call(secret: str, parameter: str = "key", **keys) -> dict:
    return {
        "uses": "other/ci/.github/workflows/deploy.yml@v1",
        "with": {"environment": "production"},
        "secrets": {parameter: f"${{{{ secrets.{secret} }}}}"},
        **keys,
    }


@pytest.mark.parametrize(
    ("secret", "parameter", "permissions", "status"),
    [
        ("MODULES_SSH_KEY", "key", OIDC, "unknown"),
        ("FILTER_TOKEN", "key", OIDC, "unknown"),
        ("MODULES_SSH_KEY", "key", {}, "fail"),
        ("SSH_DEPLOY_KEY", "key", OIDC, "fail"),
        ("SSH_KEY_PRODUCTION", "key", OIDC, "fail"),
        ("HEROKU_API_KEY", "key", OIDC, "fail"),
        ("SHOP_TOKEN", "cloudflare-api-token", OIDC, "fail"),
        ("DATABASE_URL", "key", OIDC, "fail"),
    ],
)
def test_secret_of_an_unread_call(tmp_path, secret, parameter, permissions, status):
    write(tmp_path, {"deploy": call(secret, parameter, permissions=permissions)})
    write(tmp_path, {"lint": job(step("npm run lint", secret))}, "pull_request", "ci")
    found = {
        (result.control, result.subject.rpartition("/")[2]): result.status
        for result in auditing.audit(tmp_path).results
    }
    assert found[SCOPED, f"lint#{secret}"] == found[REQUESTS, "lint"] == status
    assert found["credentials.workload_identity", "deploy"] == status
    assert {value for key, value in found.items() if key[0] == "duties.two_people_at_least"} == {status}


def test_possible_key_that_another_job_deploys_with(tmp_path):
    copy = job(step("rsync -a dist/ app@production.example:/srv", "SSH_KEY"))
    write(tmp_path, {"deploy": call("SSH_KEY", permissions=OIDC), "files": copy})
    write(tmp_path, {"lint": job(step("npm run lint", "SSH_KEY"))}, "pull_request", "ci")
    assert results(tmp_path, SCOPED)["lint#SSH_KEY"] == "fail"
