"""Unknown commands whose script or step is named like a migration."""

import pytest

from auditor import config
from auditor.collect import defaults
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, statuses, step, write

BEFORE, FORWARD = "migrations.before_deploy", "migrations.forward_only"
DEPLOY = step("flyctl deploy")


@pytest.mark.parametrize(
    ("command", "title", "migrates"),
    [
        ("npm run db:migrator -- up", "", True),
        ("node scripts/runMigrations.js", "", True),
        ("npm run db:migrate:tenants", "", True),
        ("npm run migrate:ci", "", True),
        ("zork migrate up", "", True),
        ("node tools/apply.js", "Run database migrations", True),
        ("zork up\necho done", "Migrate the DB", True),
        ("zork up", "Back up and migrate", True),
        ("someone/zork-action@v1", "Apply migrations", True),
        ("npm run db:migrator -- pending", "", False),
        ("npm run db:migration:generate", "", False),
        ("npm run db:migrate:status", "Database migrations", False),
        ("zork up --dry-run", "Run migrations", False),
        ("node tools/apply.js", "Check for pending database migrations", False),
        ("node tools/apply.js", "Migrate images", False),
        ("echo later", "Run migrations", False),
    ],
)
def test_the_name_shows_a_migration_with_an_unread_script(tmp_path, command, title, migrates):
    migration = step(command, "DATABASE_URL", **({"name": title} if title else {}))
    write(tmp_path, {"deploy": job(migration, DEPLOY, environment="production")})
    assert results(tmp_path, FORWARD) == ({"deploy": "unknown"} if migrates else {})


def test_a_named_step_after_the_deployment_fails(tmp_path):
    migration = step("zork up", "DATABASE_URL", name="Run migrations")
    write(tmp_path, {"deploy": job(DEPLOY, migration, environment="production")})
    assert "deploys before it migrates" in messages(tmp_path, BEFORE)


def test_the_name_of_a_step_adds_nothing_to_its_migration_tool(tmp_path):
    migration = step("flyway migrate\nnode warm.js", "DATABASE_URL", name="Run migrations")
    write(tmp_path, {"deploy": job(migration, DEPLOY, environment="production")})
    assert results(tmp_path, FORWARD) == {"deploy": "pass"}


@pytest.mark.parametrize("title", ["Migrate and deploy", "Run migrations"])
def test_the_name_of_a_step_hides_no_deployment(tmp_path, title):
    write(tmp_path, {"deploy": job(step("zork deploy", name=title), environment="production")})
    assert statuses(tmp_path) == {"deploy": "scope"}
    assert "deploys before it migrates" not in messages(tmp_path, BEFORE)
    assert title == "Run migrations" or results(tmp_path, "rollouts.watched") == {"deploy": "unknown"}


@pytest.mark.parametrize(("task", "fails"), [("db-migrate-and-deploy", None), ("db:migrate:deploy", True)])
def test_the_order_in_one_unread_script_is_unknown(tmp_path, task, fails):
    script = f"DATABASE_URL=postgres://db.example/shop npm run {task}"
    write(tmp_path, {"deploy": job(step(script, "DATABASE_URL"), environment="production")})
    jobs = [
        fact
        for fact in list_jobs(tmp_path)
        for touch in fact.touches
        if touch.verb == "migrate" and touch.fails is fails
    ]
    assert len(jobs) == 1


def list_jobs(root) -> list[Job]:
    settings = config.from_sources(root, {"github_actions": {"path": ".github/workflows"}}, Scope())
    items = defaults._pipeline_facts(settings, None)
    return [item[1] for item in items if isinstance(item, tuple) and isinstance(item[1], Job)]


def test_a_step_that_migrates_the_service_of_a_test_has_no_result(tmp_path):
    migration = step("someone/zork-action@v1", "", name="Run migrations")
    write(tmp_path, {"check": job(migration, services={"db": {"image": "postgres"}}), "deploy": job(DEPLOY)})
    assert results(tmp_path, FORWARD) == {}


@pytest.mark.parametrize(
    ("name", "flags", "migrates"),
    [("shop-migrate", "--wait", True), ("shop-migrate", "", False), ("shop-mail", "--wait", False)],
)
def test_an_action_starts_a_cloud_run_job(tmp_path, name, flags, migrates):
    inputs = {"job": name, "image": "ghcr.io/my-org/shop:1", "flags": flags}
    action = step("google-github-actions/deploy-cloudrun@v3", **{"with": inputs})
    write(tmp_path, {"deploy": job(action, environment="production")})
    assert results(tmp_path, FORWARD) == ({"deploy": "unknown"} if migrates else {})
    assert "deploys before" not in messages(tmp_path, BEFORE)
