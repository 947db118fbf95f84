"""Commands that can delete the data of the production database."""

import json

import pytest

from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, step, write, write_file

FORWARD = "migrations.forward_only"
DEPLOY = step("flyctl deploy")
WIPE = "npx prisma db push --force-reset"


@pytest.mark.parametrize(
    ("wipe", "twin"),
    [
        (WIPE, "npx prisma db push"),
        ("npx prisma db push --accept-data-loss", "npx prisma db push --accept-data-loss=false"),
        ("NODE_ENV=test npx drizzle-kit push --force", "npx drizzle-kit migrate"),
        ("bundle exec rails db:schema:load:queue", "bundle exec rails db:prepare"),
        ("php bin/console doctrine:schema:update --dump-sql --force", "php bin/console doctrine:migrations:migrate"),
        ("FLYWAY_CLEAN_ON_VALIDATION_ERROR=true flyway migrate", "flyway migrate -cleanOnValidationError=false"),
        (
            "kubectl exec deploy/shop -- npx typeorm schema:sync",
            "kubectl exec deploy/shop -- npx typeorm migration:run",
        ),
        ("ssh shop.example 'npm run db:migrate'", "ssh shop.example 'npm run migrate'"),
        ("npm run db:migrate", f"DATABASE_URL=file:./test.db {WIPE}"),
    ],
)
def test_a_wipe_of_production_fails_and_its_twin_passes(tmp_path, wipe, twin):
    for status, command in (("fail", wipe), ("pass", twin)):
        root = tmp_path / status
        write_file(
            root, "package.json", json.dumps({"scripts": {"db:migrate": WIPE, "migrate": "prisma migrate deploy"}})
        )
        write(root, {"deploy": job(step(command, "DATABASE_URL"), DEPLOY, environment="production")})
        assert results(root, FORWARD) == {"deploy": status}


def test_a_separate_job_with_the_secret_of_the_database_fails(tmp_path):
    write(tmp_path, {"schema": job(step(WIPE, "DATABASE_URL")), "deploy": job(DEPLOY, environment="production")})
    assert "It runs `db push --force-reset` with `prisma`" in messages(tmp_path, FORWARD)


@pytest.mark.parametrize(
    "other",
    [
        job(step(WIPE, "")),
        job(step("npx db-migrate db:drop shop", "")),
        job(step(f"DATABASE_URL=postgres://localhost/ci {WIPE}", ""), services={"db": {"image": "postgres"}}),
        job(step(WIPE, "TEST_DATABASE_URL")),
        job(step(WIPE, "STAGING_DATABASE_URL")),
        job(step(WIPE, "DATABASE_URL"), step("npx jest", "")),
        job(step(WIPE, "DATABASE_URL"), environment="preview"),
        job(step("php bin/console doctrine:fixtures:load --env=test", ""), DEPLOY, environment="production"),
    ],
)
def test_a_wipe_of_a_test_database_is_harmless(tmp_path, other):
    write(tmp_path, {"other": other, "deploy": job(DEPLOY, environment="production")})
    assert set(results(tmp_path, FORWARD).values()) <= {"pass"}


@pytest.mark.parametrize(
    ("variables", "secret", "url", "expected"),
    [
        ("SQLALCHEMY_DATABASE_URI=sqlite+aiosqlite:///test.db", "", "postgresql://db/shop", None),
        ("DATABASE_URL=sqlite:///test.db", "CODECOV_TOKEN", "postgresql://db/shop", None),
        ("", "", "sqlite:///test.db", None),
        ("", "DATABASE_URL", "sqlite:///test.db", "fail"),
        ("TEST_DATABASE_URL=sqlite:///test.db", "DB_PASSWORD", "postgresql://db/shop", "fail"),
    ],
)
def test_a_downgrade_of_sqlite_on_the_runner_is_no_migration(tmp_path, variables, secret, url, expected):
    write_file(tmp_path, "alembic.ini", f"[alembic]\nsqlalchemy.url = {url}\n")
    test = job(step(f"{variables} alembic downgrade -1".strip(), secret))
    write(tmp_path, {"test": test, "deploy": job(DEPLOY, environment="production")})
    assert results(tmp_path, FORWARD).get("test") == expected


@pytest.mark.parametrize(
    "command",
    [
        'migrate -source file://migrations -database "$TARGET" down',
        "DATABASE_URL=sqlite:///test.db kubectl exec deploy/shop -- alembic downgrade -1",
        "DB_URI=sqlite:///test.db aws ecs run-task --task-definition migrate",
    ],
)
def test_a_file_on_the_runner_does_not_hide_a_migration_elsewhere(tmp_path, command):
    write(tmp_path, {"deploy": job(step(command, "AWS_SECRET_ACCESS_KEY"), DEPLOY)})
    assert results(tmp_path, FORWARD).get("deploy") in {"fail", "unknown"}
