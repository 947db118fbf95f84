"""Dispatched pull requests, removals of test stages, keys of the application, and actions for DNS."""

from pathlib import Path

import pytest

from auditor.analysis.vocabulary.purposes import stages_of_arguments, stages_of_title
from auditor.analysis.vocabulary.stages import names_other_environment
from tests.analysis.steps.credentials.jobs import FLY, PUSH, TEST, audit, job, results, run, secret
from tests.analysis.steps.credentials.jobs import workflow as flow

SCOPED, REQUESTS, GATED = "credentials.scoped", "pipelines.pr_never_publishes", "duties.production_gated"
MANUAL = {"workflow_dispatch": {"inputs": {"pr": {"type": "string"}, "number": {"type": "string"}, "ref": {}}}}


def checkout(ref: str) -> dict:
    return {"uses": "actions/checkout@v5", "with": {"ref": ref}}


@pytest.mark.parametrize(
    ("on", "step", "is_request"),
    [
        ("repository_dispatch", checkout("${{ github.event.client_payload.pull_request.head.sha }}"), True),
        ("repository_dispatch", checkout("${{ github.event.client_payload.pull_request.head.ref }}"), True),
        ("repository_dispatch", checkout("refs/pull/${{ github.event.client_payload.id }}/merge"), True),
        (MANUAL, checkout("refs/pull/${{ inputs.number }}/head"), True),
        (MANUAL, run("gh pr checkout ${{ inputs.pr }}"), True),
        (MANUAL, run("gh pr checkout ${{ inputs.number }}"), True),
        ("repository_dispatch", checkout("${{ github.event.client_payload.pull_request.base.ref }}"), False),
        (MANUAL, checkout("${{ inputs.ref }}"), False),
    ],
)
def test_a_dispatched_job_that_checks_out_a_pull_request_runs_unreviewed_code(
    tmp_path: Path, on: object, step: dict, is_request: bool
) -> None:
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY)), chat=flow(on, work=job(step, TEST)))

    result = results(report, REQUESTS).get("chat.yml/work")
    assert (result and result.status) == ("fail" if is_request else None)


@pytest.mark.parametrize(
    ("command", "key", "is_question"),
    [
        ("npx sst remove --stage staging-${{ github.event.client_payload.id }}", "PROD_DB_URL", False),
        ("npx sst remove --stage ${{ github.event.client_payload.id }}", "PROD_DB_URL", True),
        ("npx sst remove --stage staging", "PROD_AWS_KEY", True),
        ("npx mover copy --stage staging", "PROD_DB_URL", True),
    ],
)
def test_the_removal_of_a_test_stage_is_no_question(tmp_path: Path, command: str, key: str, is_question: bool) -> None:
    other = flow("repository_dispatch", {"KEY": secret(key)}, work=job(run(command)))

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY)), other=other)

    assert ("other.yml/work" in results(report, GATED)) == is_question


def test_perf_names_a_test_stage_only_as_the_whole_name_of_a_target() -> None:
    assert all(map(names_other_environment, ["Perf", "perf-2", "shop-perftest"]))
    assert not any(map(names_other_environment, ["performance", "perf-api", "shop-perf", "perf-prod"]))
    assert not stages_of_arguments(["--vm-size", "perf", "apps/perf"])
    assert not stages_of_title("Deploy / Perf")


PASSED = "new sst.aws.Nextjs('Web', {environment: {TIDES_API_KEY: process.env.TIDES_API_KEY}})"


@pytest.mark.parametrize(
    ("command", "name", "configuration", "status"),
    [
        ("vercel deploy --prod", "TIDES_API_KEY", "", "pass"),
        ("vercel deploy --prod", "ADMIN_API_KEY", "", "fail"),
        ("vercel deploy --prod", "SESSION_SECRET", "", "fail"),
        ("pulumi up --stack prod", "TIDES_API_KEY", "", "fail"),
        ("npx sst deploy --stage production", "TIDES_API_KEY", PASSED, "pass"),
        ("npx sst deploy --stage production", "TIDES_API_KEY", PASSED + "\nproviders: {tides: true}", "fail"),
        ("npx sst deploy --stage production", "TIDES_API_KEY", "", "fail"),
    ],
)
def test_an_api_key_of_the_application_does_not_change_production(
    tmp_path: Path, command: str, name: str, configuration: str, status: str
) -> None:
    (tmp_path / "sst.config.ts").write_text(configuration)
    key = "VERCEL_TOKEN" if "vercel" in command else "AWS_SECRET_ACCESS_KEY"
    migration = run("npx prisma migrate deploy", DATABASE_URL="PROD_DB_URL", **{name: name})
    deploy = job(migration, run(command, **{key: key, name: name}))

    report = audit(tmp_path, cd=flow(PUSH, deploy=deploy), ci=flow("pull_request", test=job(run("pytest", KEY=name))))

    assert results(report, REQUESTS)["ci.yml/test"].status == status
    assert results(report, SCOPED)[f"ci.yml/test#{name}"].status == "fail"


@pytest.mark.parametrize(("action", "is_rollout"), [("deploy-dns", False), ("deploy-dns-server", True)])
def test_an_unread_action_for_dns_is_a_change_and_no_rollout(tmp_path: Path, action: str, is_rollout: bool) -> None:
    step = {"uses": f"acme/actions/{action}@v1", "with": {"key": secret("AZURE_KEY")}}

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY), names=job(step, environment="production")))

    assert "cd.yml/names" in results(report, GATED)
    assert ("cd.yml/names" in results(report, "rollouts.watched")) == is_rollout
