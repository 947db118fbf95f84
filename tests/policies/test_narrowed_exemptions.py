"""Rules that remove a result or a finding apply only where the files justify it."""

import json
from pathlib import Path

import pytest

from tests.analysis.steps.credentials import jobs as keys
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.helpers.workflows import job, statuses, step, write, write_file
from tests.policies.pipelines import DEPLOY, GREEN, NEVER_RELEASES, TAG

TOOLS = {"uses": "actions/checkout@v5", "with": {"repository": "acme/tools", "path": "tools"}}
SETUP, TEST, RELEASE = {"uses": "./.github/actions/setup"}, step("cargo test", ""), step(TAG, "")


@pytest.mark.parametrize("sql", ["create role ops superuser login", "alter user app with nologin"])
def test_a_database_account_is_a_change_and_no_migration(tmp_path: Path, sql: str) -> None:
    write(tmp_path, {"go": job(step(f'psql "$DATABASE_URL" -c "{sql}"', "DATABASE_URL"), environment="production")})
    assert results(tmp_path, NEVER_RELEASES) == {"unknown"}
    assert results(tmp_path, "migrations.before_deploy") <= {"not_applicable"}


@pytest.mark.parametrize(
    ("command", "name", "other"),
    [
        ("vercel deploy --prod --token $T", "TOKEN", "AWS_SECRET_ACCESS_KEY"),
        ("npx prisma migrate deploy", "XATA_API_KEY", "DATABASE_URL"),
    ],
)
def test_the_key_of_a_host_or_database_is_no_application_key(
    tmp_path: Path, command: str, name: str, other: str
) -> None:
    deploy = keys.job(keys.run(command, T=name, **{other: other}), environment="production")
    tests = keys.workflow("pull_request", test=keys.job(keys.run("pytest", KEY=name)))
    report = keys.audit(tmp_path, cd=keys.workflow(keys.PUSH, deploy=deploy), ci=tests)
    assert keys.results(report, "pipelines.pr_never_publishes")["ci.yml/test"].status == "fail"


@pytest.mark.parametrize(
    ("command", "is_question"),
    [
        ("flyctl deploy --build-target production", False),
        ("npx ng deploy --build-target=app:build:production", False),
        ("npx ng deploy --configuration=production", False),
        ("npx nx deploy web --configuration=production", True),
        ("flyctl deploy --build-target production --config fly.production.toml", True),
    ],
)
def test_staging_can_use_the_build_mode_of_production(tmp_path: Path, command: str, is_question: bool) -> None:
    write(tmp_path, {"deploy": DEPLOY, "go": job(step(command, "FIREBASE_TOKEN"), environment="staging")})
    assert (statuses(tmp_path)["go"] == "unknown") == is_question


@pytest.mark.parametrize(
    ("steps", "folder", "status"),
    [
        ([SETUP, TEST, RELEASE], "", "pass"),
        ([TEST, SETUP, RELEASE], "", "pass"),
        ([TOOLS, TEST, RELEASE], "", "pass"),
        ([SETUP, step("cd tools && cargo test", ""), RELEASE], "", "fail"),
        ([SETUP, {**TEST, "working-directory": "tools"}, RELEASE], "", "fail"),
        ([SETUP, TEST, {**RELEASE, "working-directory": "."}], "tools", "fail"),
        ([TEST, {**TOOLS, "with": {"repository": "acme/tools", "path": "./"}}, RELEASE], "", "fail"),
    ],
)
def test_another_repository_in_a_subfolder_does_not_replace_the_tested_code(
    tmp_path: Path, steps: list[dict], folder: str, status: str
) -> None:
    write_file(
        tmp_path, ".github/actions/setup/action.yml", json.dumps({"runs": {"using": "composite", "steps": [TOOLS]}})
    )
    defaults = {"defaults": {"run": {"working-directory": folder}}} if folder else {}
    write(tmp_path, {"tags": job(CHECKOUT, *steps, **defaults)})
    assert results(tmp_path, GREEN) == {status}


def test_a_notification_after_skipped_tests_does_not_weaken_them(tmp_path: Path) -> None:
    test = job(TEST, **{"if": "!contains(github.event.head_commit.message, 'docs')"})
    notify = job(step("echo done", ""), needs="test", **{"if": "${{ !failure() && !cancelled() }}"})
    write(tmp_path, {"test": test, "release": job(RELEASE, needs="test"), "notify": notify})
    assert results(tmp_path, GREEN) == {"pass"}
