"""Results for jobs that migrate through scripts, servers and platforms, and for migrations in other languages."""

import os
import subprocess

import pytest

from auditor.analysis.migrations.finding import is_marked
from tests import auditing
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, read_job, step, write

BEFORE, FORWARD, TIMEOUTS = "migrations.before_deploy", "migrations.forward_only", "migrations.lock_timeouts"
DEPLOY = step("flyctl deploy", "FLY_API_TOKEN")
ECS = "aws-actions/amazon-ecs-deploy-task-definition@v2"
FLYWAY = step("flyway migrate", "PROD_DATABASE_URL")


def on_server(script: str) -> dict:
    return step("appleboy/ssh-action@v1", "", **{"with": {"key": "${{ secrets.SSH_KEY }}", "script": script}})


@pytest.mark.parametrize(
    ("command", "migrates"),
    [
        ("npm run db:migrate", True),
        ("npx tsx src/migrate.ts", True),
        ("go run ./cmd/migrate up", True),
        ("gcloud run jobs execute shop-migrate --wait", True),
        ("supabase db push", True),
        ("npx wrangler d1 migrations apply shop --remote", True),
        ("aws ecs run-task --task-definition shop-migrate", True),
        ("az containerapp job start -n shop-migrations", True),
        ("cf run-task shop 'rake db:migrate'", True),
        ("cf run-task shop -c 'npm run migrate' --wait", True),
        ("aws ecs run-task --task-definition shop-mail", False),
        ("cf run-task shop --name migrations -c 'rake db:migrate:status'", False),
        ("npm run migrate:status", False),
        ("node migrate.js check", False),
        ("node migrate-images.js", False),
        ("gcloud run jobs update shop-migrate", False),
        ("supabase db push --dry-run", False),
    ],
)
def test_migration_after_the_deployment_fails(tmp_path, command, migrates):
    write(tmp_path, {"deploy": job(DEPLOY, step(command, "DATABASE_URL"), environment="production")})
    assert ("deploys before it migrates" in messages(tmp_path, BEFORE)) == migrates


def test_name_of_a_script_does_not_show_that_it_only_migrates_forward(tmp_path):
    write(tmp_path, {"deploy": job(step("node migrate.js", "DATABASE_URL"), DEPLOY, environment="production")})
    assert results(tmp_path, FORWARD) == results(tmp_path, TIMEOUTS) == {"deploy": "unknown"}


def test_variable_disables_the_timeout_of_an_unread_script(tmp_path):
    write(tmp_path, {"deploy": job(step("PGOPTIONS='-c lock_timeout=0' npm run migrate", "DATABASE_URL"))})
    assert results(tmp_path, TIMEOUTS) == {"deploy": "fail"}


def test_name_of_a_task_adds_nothing_to_its_migration_tool(tmp_path):
    (tmp_path / "package.json").write_text('{"scripts": {"migrate": "flyway migrate && node warm.js"}}')
    write(tmp_path, {"deploy": job(step("npm run migrate", "DATABASE_URL"), DEPLOY, environment="production")})
    assert results(tmp_path, FORWARD) == {"deploy": "pass"}


@pytest.mark.parametrize(
    ("command", "is_hidden"),
    [
        ("flyway repair", False),
        ("supabase migration repair --status applied 1", False),
        ("flyway repair migrate", True),
        ("supabase db push", True),
        ("node migrate.js", True),
    ],
)
def test_a_change_of_the_history_may_fail(tmp_path, command, is_hidden):
    write(tmp_path, {"deploy": job(step(f"{command} || true", "DATABASE_URL"), FLYWAY, environment="production")})
    assert ("hides the failure" in messages(tmp_path, BEFORE)) == is_hidden


@pytest.mark.parametrize(
    ("target", "unknown"),
    [("db/migrations", set()), ("notes", {"schema_change"}), ("../other", {"risk_path", "schema_change"})],
)
def test_a_link_to_migrations_of_the_repository_is_no_gap(tmp_path, target, unknown):
    root = tmp_path / "shop"
    write(root, {"deploy": job(DEPLOY)})
    for file in ("db/migrations/001_a.sql", "notes/a.txt", "../other/001_a.sql"):
        (root / file).parent.mkdir(parents=True)
        (root / file).write_text("CREATE TABLE a (id int);")
    (root / "migrations").symlink_to(target)
    kinds = {gap.kind for gap in auditing.consistent_evidence(root).gaps if "symbolic link" in gap.reason}
    assert kinds & {"risk_path", "schema_change"} == unknown


def test_second_migration_is_recorded(tmp_path):
    write(tmp_path, {"deploy": job(FLYWAY, DEPLOY, step("node migrate.js", "DATABASE_URL"), environment="production")})
    assert "deploys before it migrates" in messages(tmp_path, BEFORE)


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("db reset --linked", "fail"),
        ("--workdir api db reset --db-url $DATABASE_URL", "fail"),
        ("migration down --linked", "fail"),
        ("migration repair 1 --status reverted", "fail"),
        ("db reset", "pass"),
    ],
)
def test_supabase_reverts_a_hosted_database(tmp_path, arguments, expected):
    write(tmp_path, {"deploy": job(step(f"supabase {arguments}\nsupabase db push", "DATABASE_URL"))})
    assert results(tmp_path, FORWARD) == {"deploy": expected}


@pytest.mark.parametrize("is_split", [True, False])
def test_new_image_for_the_migration_job_is_no_deployment(tmp_path, is_split):
    update = step("gcloud run jobs update migrate --image r.example/shop:1", "GCP_KEY")
    rest = step("gcloud run jobs execute migrate --wait", "GCP_KEY"), DEPLOY
    jobs = {"deploy": job(update, *rest, environment="production")}
    if is_split:
        jobs = {"update": job(update, environment="production")}
        jobs["deploy"] = job(*rest, environment="production", needs="update")
    write(tmp_path, jobs)
    assert "deploy" in results(tmp_path, BEFORE)
    assert not messages(tmp_path, BEFORE)


@pytest.mark.parametrize(("wait", "fails"), [("", True), ("aws ssm wait command-executed --command-id $ID", False)])
def test_job_does_not_wait_for_a_migration_that_it_sends(tmp_path, wait, fails):
    send = step(f"aws ssm send-command --parameters 'commands=[\"flyway migrate\"]'\n{wait}", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"deploy": job(send, DEPLOY, environment="production")})
    assert ("although the migration has failed" in messages(tmp_path, BEFORE)) == fails
    assert (
        any("unknown whether a failed migration stops" in gap.reason for gap in auditing.audit(tmp_path).gaps) != fails
    )


@pytest.mark.parametrize(
    ("script", "problem"),
    [
        ("git pull\nphp artisan migrate --force\nphp artisan up", "although the migration has failed"),
        ("set -e\ndocker compose up -d\ndocker compose exec app php artisan migrate", "deploys before it migrates"),
        ("set -e\ngit pull\nphp artisan migrate --force\nphp artisan up", ""),
        ("set -e\ngit pull\npm2 restart shop\nnpm run migrate\npm2 restart worker", "deploys before it migrates"),
        ("set -e\npm2 restart shop\nnpm run migrate", "deploys before it migrates"),
        ("set -e\ngit pull\nsystemctl reload nginx\nnpm run migrate\npm2 restart shop", ""),
        ("set -e\ndocker compose up -d --wait db\ndocker compose run app flyway migrate\ndocker compose up -d", ""),
        ("set -e\ndocker compose up -d db app\ndocker compose exec app flyway migrate", "deploys before it migrates"),
    ],
)
def test_migration_on_a_server(tmp_path, script, problem):
    write(tmp_path, {"deploy": job(on_server(script), environment="production")})
    found = messages(tmp_path, BEFORE)
    assert "deploy" in results(tmp_path, BEFORE)
    assert problem in found if problem else not found


@pytest.mark.parametrize(("event", "migrates"), [({"schedule": [{"cron": "0 3 * * *"}]}, False), ("push", True)])
def test_scheduled_sql_is_no_migration(tmp_path, event, migrates):
    write(tmp_path, {"load": job(step("psql -f rows.sql", "PROD_DATABASE_URL"))}, on=event)
    assert ("load" in results(tmp_path, BEFORE)) == migrates


def test_scheduled_sql_is_a_migration_beside_a_deployment(tmp_path):
    jobs = {"deploy": job(DEPLOY, step("psql -f schema.sql", "DATABASE_URL"), environment="production")}
    write(tmp_path, jobs, on={"schedule": [{"cron": "0 3 * * *"}]})
    assert "deploys before it migrates" in messages(tmp_path, BEFORE)


def test_arguments_of_a_tool_in_a_container_are_no_script(tmp_path):
    write(tmp_path, {"deploy": job(on_server("docker compose exec app php artisan migrate"))})
    assert results(tmp_path, FORWARD) == {"deploy": "pass"}


@pytest.mark.parametrize("calls", [True, False])
def test_manual_start_of_a_migration_that_the_deployment_calls(tmp_path, calls):
    events = {"workflow_dispatch": None, "workflow_call": None}
    write(tmp_path, {"migrate": job(FLYWAY, environment="production")}, on=events, file="database")
    call = {"uses": "./.github/workflows/database.yml", "secrets": "inherit"} if calls else job(step("echo", ""))
    write(tmp_path, {"first": call, "deploy": job(DEPLOY, environment="production", needs=["first"])})
    assert ("without waiting for the migration job" in messages(tmp_path, BEFORE)) != calls


def test_pipeline_without_approval_does_not_pass_for_destructive_migrations(tmp_path):
    write(tmp_path, {"deploy": job(FLYWAY, DEPLOY)})
    assert "pass" not in results(tmp_path, "migrations.destructive_gate").values()


def commit_long_ago(root, file: str, text: str, tag: str, date: str = "2020-01-01") -> None:
    (root / file).parent.mkdir(parents=True, exist_ok=True)
    (root / file).write_text(text)
    dates = dict.fromkeys(("GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"), f"{date}T00:00:00Z")
    for words in (["init", "-qb", "main"], ["add", "."], ["commit", "-qm", "Start"], ["tag", tag]):
        git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *words]
        subprocess.run(git, cwd=root, env=os.environ | dates, check=True)


@pytest.mark.parametrize(
    ("file", "text"),
    [
        ("priv/repo/migrations/20200101000000_drop.exs", ""),
        ("database/migrations/2020_01_01_000000_drop.php", ""),
        ("migrations/Version20200101000000.php", ""),
        ("src/Shop/Migrations/20200101000000_Drop.cs", ""),
        ("migrations/20200101000000_drop.js", ""),
        ("src/migration/1577836800000-Drop.ts", ""),
        ("db/00002_drop.go", "goose.AddMigrationContext(up, down)"),
        ("drizzle/0001_drop.sql", "CREATE TABLE a (b int, c int);\nDROP TABLE users;"),
        ("migrations/2020-01-01-000000_drop/up.sql", "DROP TABLE users;"),
    ],
)
def test_old_migrations_are_found_and_unsupported_ones_are_named(tmp_path, file, text):
    write(tmp_path, {"test": job(step("make test", ""))})
    commit_long_ago(tmp_path, file, text, "v1.0.0")
    report = auditing.audit(tmp_path)
    assert file.endswith(".sql") != any("unsupported language" in assumed.what for assumed in report.assumed)
    assert not any("are not migrations" in assumed.what for assumed in report.assumed)


@pytest.mark.parametrize(
    ("tag", "new", "is_unknown"),
    [
        ("server-v1.0.0", "CREATE TABLE a (b int);", False),
        ("server-v1.0.0", "DROP TABLE orders;", True),
        ("server-v1.0.0", "DROP TABLE users;", True),
        ("backup-v1.0.0", "DROP TABLE orders;", True),
        ("v1-backup-2020-01-01", "DROP TABLE orders;", False),
    ],
)
def test_tags_of_a_component_leave_only_later_changes_unknown(tmp_path, tag, new, is_unknown):
    commit_long_ago(tmp_path, "db/migration/V1__drop.sql", "DROP TABLE users;", tag)
    (tmp_path / "db/migration/V2__new.sql").write_text(new)
    assert any("components" in gap.reason for gap in auditing.audit(tmp_path).gaps) == is_unknown


@pytest.mark.parametrize(("branch", "is_deployed"), [("production", True), ("staging", False)])
def test_merges_to_another_deployed_branch_are_releases(tmp_path, branch, is_deployed):
    write(tmp_path, {"deploy": job(FLYWAY, DEPLOY, environment=branch)}, on={"push": {"branches": [branch]}})
    commit_long_ago(tmp_path, "db/migration/V1__drop.sql", "DROP TABLE users;", "v1.0.0")
    subprocess.run(["git", "branch", branch], cwd=tmp_path, check=True)
    assert any("each commit on" in assumed.value for assumed in auditing.audit(tmp_path).assumed) == is_deployed


@pytest.mark.parametrize(("keys", "branch"), [("branch: live", "live"), ("tags: v*", "")])
def test_merges_that_another_system_deploys_are_releases(tmp_path, keys, branch):
    (tmp_path / "auditor.yaml").write_text(f'services: {{"*": {{deployed_by: Render, {keys}}}}}\n')
    commit_long_ago(tmp_path, "db/migration/V1__drop.sql", "DROP TABLE users;", "v1.0.0")
    subprocess.run(["git", "branch", "live"], cwd=tmp_path, check=True)
    values = [each.value for each in auditing.collect(tmp_path).assumed if each.value.startswith("each commit on")]
    assert values == [f"each commit on {branch}, because Render deploys this branch"] * bool(branch)


def test_migration_does_not_hide_an_unknown_deployment(tmp_path):
    (tmp_path / "package.json").write_text('{"scripts": {"tool": "supabase"}}')
    steps = step("node migrate.js", "DATABASE_URL"), step("npm run tool -- functions deploy shop")
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert results(tmp_path, "rollouts.watched") == {"deploy": "pass"}


@pytest.mark.parametrize("script", ["node migrate.js\nzork up", "node migrate.js && zork up"])
def test_unread_migration_does_not_explain_another_command(tmp_path, script):
    write(tmp_path, {"deploy": job(step(script), environment="production")})
    assert results(tmp_path, "rollouts.watched") == {"deploy": "unknown"}


def test_unread_migration_is_no_deployment(tmp_path):
    write(tmp_path, {"go": job(step("node migrate.js"), environment="production")})
    assert not results(tmp_path, "rollouts.watched")


@pytest.mark.parametrize("order", [1, -1])
def test_unknown_deployment_keeps_its_position(tmp_path, order):
    steps = [step("zork deploy"), step("node migrate.js", "DATABASE_URL")][::order]
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert ("deploys before it migrates" in messages(tmp_path, BEFORE)) == (order == 1)


@pytest.mark.parametrize(
    "overrides",
    [
        """'{"containerOverrides":[{"name":"api","command":["sh","-c","cd api && alembic upgrade head"]}]}'""",
        "'containerOverrides=[{name=api,command=[alembic,upgrade,head]}]'",
    ],
)
def test_migration_in_a_task_of_ecs(tmp_path, overrides):
    deploy = "aws ecs update-service --cluster prod --service api --force-new-deployment"
    script = f"{deploy}\naws ecs run-task --cluster prod --overrides {overrides}"
    write(tmp_path, {"deploy": job(step(script, "AWS_SECRET_ACCESS_KEY"))})
    assert results(tmp_path, "migrations.before_deploy") == {"deploy": "fail"}


def test_releases_are_on_main_if_the_default_branch_is_for_development(tmp_path):
    write(tmp_path, {"deploy": job(FLYWAY, DEPLOY, environment="prod")}, on={"push": {"branches": ["develop", "main"]}})
    commit_long_ago(tmp_path, "db/migration/V1__drop.sql", "DROP TABLE users;", "v1.0.0")
    subprocess.run(["git", "checkout", "-qb", "develop"], cwd=tmp_path, check=True)
    for name in ("develop", "main"):
        subprocess.run(["git", "update-ref", f"refs/remotes/origin/{name}", "HEAD"], cwd=tmp_path, check=True)
    head = ["git", "symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/develop"]
    subprocess.run(head, cwd=tmp_path, check=True)
    assert any("each commit on main" in assumed.value for assumed in auditing.audit(tmp_path).assumed)


def test_the_generated_model_of_a_migration_is_no_migration(tmp_path):
    write(tmp_path, {"test": job(step("make test", ""))})
    (tmp_path / "Migrations").mkdir()
    for suffix in ("Designer.cs", "cs"):
        (tmp_path / f"Migrations/20200101000000_Drop.{suffix}").touch()
    commit_long_ago(tmp_path, "README.md", "", "v1.0.0")
    for suffix in ("Designer.cs", "cs"):
        (tmp_path / f"Migrations/20300101000000_Add.{suffix}").touch()
    paths = [gap.path for gap in auditing.collect(tmp_path).gaps if gap.kind == "schema_change"]
    assert [path.rpartition("/")[2] for path in paths] == ["20300101000000_Add.cs"]


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (step("zork shop bundle exec rake db:migrate"), [None]),
        (step("python remote.py 'alembic upgrade head'"), [None]),
        (step("zork shop rake assets:clean"), []),
        (step(ECS, name="Migrate", **{"with": {"run-task": "true"}}), [False]),
        (step(ECS, name="Migrate", **{"with": {"run-task": "true", "wait-for-task-stopped": "true"}}), [True]),
        (step("echo rake db:migrate"), []),
        (step("aws ecs run-task --task-definition $ARN", name="Start the migration task"), [False]),
        (step("aws ecs run-task --task-definition $ARN", name="Check migrations"), []),
        (step("az containerapp job start -n migrate\naz containerapp job execution list"), [None]),
    ],
)
def test_whether_an_indirect_migration_fails_its_job(tmp_path, change, expected):
    write(tmp_path, {"deploy": job(change, DEPLOY, environment="production")})
    assert ("deploy" in results(tmp_path, BEFORE)) == bool(expected)
    assert ("although the migration" in messages(tmp_path, BEFORE)) == (expected == [False])


@pytest.mark.parametrize(("version", "migrates"), [("^3.9.0", True), ("^3.90.0", False)])
def test_old_wrangler_migrates_the_hosted_database(tmp_path, version, migrates):
    (tmp_path / "package.json").write_text(f'{{"devDependencies": {{"wrangler": "{version}"}}}}')
    write(
        tmp_path,
        {
            "deploy": job(
                DEPLOY, step("wrangler d1 migrations apply shop", "CLOUDFLARE_API_TOKEN"), environment="production"
            )
        },
    )
    assert ("deploys before it migrates" in messages(tmp_path, BEFORE)) == migrates


@pytest.mark.parametrize(("image", "migrates"), [("postgres:18", False), ("redis:8", True)])
def test_database_of_a_compose_file_is_temporary(tmp_path, image, migrates):
    (tmp_path / "compose.yaml").write_text(f"services:\n  store: {{image: '{image}'}}")
    script = "docker compose up -d\nDATABASE_URL=postgres://localhost/shop dbmate up"
    assert any(touch.verb == "migrate" for touch in read_job(tmp_path, script).touches) == migrates


def test_mongock_classes_are_migrations():
    assert is_marked("src/migrations/AddPrice.kt", b'@ChangeUnit(id = "price") class AddPrice')
    assert not is_marked("src/migrations/Start.kt", b"@Singleton class Start")


def test_settings_and_tasks_of_cloud_foundry_are_no_deployments(tmp_path):
    touches = read_job(tmp_path, "cf set-env shop A b; cf run-task shop -c date; cf push").touches
    assert [touch.verb for touch in touches] == ["change", "deploy"]


@pytest.mark.parametrize(("later", "status"), [([DEPLOY], "unknown"), ([], "fail")])
def test_first_deployment_may_prepare_a_wrapped_migration(tmp_path, later, status):
    write(tmp_path, {"deploy": job(DEPLOY, step("zork rake db:migrate"), *later, environment="production")})
    assert results(tmp_path, BEFORE) == {"deploy": status}


@pytest.mark.parametrize(
    ("more", "staging"),
    [("true", {}), ("node db/migrate.js", {"staging": "unknown"}), ("flyway undo", {"staging": "fail"})],
)
def test_shared_unread_script_is_reported_for_production(tmp_path, more, staging):
    (tmp_path / "package.json").write_text('{"scripts": {"go": "node migrate.js"}}')
    jobs = {
        "live": job(step("npm run go", "PROD_DATABASE_URL"), DEPLOY, environment="production"),
        "staging": job(step(f"npm run go\n{more}", "STAGING_DATABASE_URL"), environment="staging"),
    }
    write(tmp_path, jobs)
    assert results(tmp_path, FORWARD) == {"live": "unknown", **staging}


@pytest.mark.parametrize(
    ("path", "dependency", "status"),
    [
        ("sprites", "flask", "not_applicable"),
        ("storm-maps", "flask", "not_applicable"),
        ("sprites", "psycopg", "unknown"),
        ("api", "flask", "unknown"),
    ],
)
def test_submodule_needs_a_sign_of_a_database(tmp_path, path, dependency, status):
    write(tmp_path, {"deploy": job(DEPLOY)})
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    (tmp_path / ".gitmodules").write_text(f'[submodule "x"]\n\tpath = {path}\n\turl = ../other\n')
    (tmp_path / "requirements.txt").write_text(dependency)
    (tmp_path / path).mkdir()
    found = auditing.audit(tmp_path).results
    assert {each.status for each in found if each.control == "migrations.expand_contract"} == {status}


@pytest.mark.parametrize(
    ("script", "migrates"),
    [
        ("$PHP artisan migrate --force", True),
        ("${{ vars.PYTHON }} manage.py migrate", True),
        ("$COMPOSE exec web bin/rails db:migrate", True),
        ("$PHP artisan migrate:status", False),
        ('$LOG "php artisan migrate"', False),
        ("docker compose run web python -m shop.migrate", True),
        ("docker compose run web python -m shop.migrate_images", False),
        ("psql -c 'create role reader with login'", False),
        ("psql -c \"alter user reader with password 'a'\"", False),
        ("psql -c 'create role reader; create table orders ()'", True),
        ("psql -c 'create table roles ()'", True),
    ],
)
def test_commands_on_a_server_that_migrate(tmp_path, script, migrates):
    write(tmp_path, {"deploy": job(DEPLOY, on_server(script), environment="production")})
    assert ("deploys before it migrates" in messages(tmp_path, BEFORE)) == migrates


@pytest.mark.parametrize(("text", "count"), [("DROP TABLE users;", 1), ("CREATE TABLE a (b int);", 0)])
def test_removals_before_the_first_compared_merge_are_counted(tmp_path, text, count):
    write(tmp_path, {"deploy": job(FLYWAY, DEPLOY, environment="production")}, on={"push": {"branches": ["main"]}})
    commit_long_ago(tmp_path, "db/migration/V1__change.sql", text, "start")
    (tmp_path / "db/migration/V2__new.sql").write_text("DROP TABLE orders;")
    assert sum(assumed.older for assumed in auditing.audit(tmp_path).assumed) == count


UNREAD = {"uses": "other/flows/.github/workflows/deploy.yml@main", "with": {"environment": "production"}}


@pytest.mark.parametrize(
    ("deploy", "on", "date", "expected"),
    [
        (UNREAD, "workflow_dispatch", "2021-01-01", ["unknown"]),
        (UNREAD, "workflow_dispatch", "2020-02-01", ["fail", "fail"]),
        (UNREAD, {"push": {"tags": ["v*"]}}, "2021-01-01", ["fail", "fail"]),
        (UNREAD | {"with": {"environment": "staging"}}, "workflow_dispatch", "2021-01-01", ["fail", "fail"]),
    ],
)
def test_an_unread_deployment_may_not_run_an_old_tag(tmp_path, deploy, on, date, expected):
    write(tmp_path, {"deploy": deploy | {"secrets": "inherit"}}, on)
    (tmp_path / "app.py").write_text('query("SELECT email, phone FROM users")')
    commit_long_ago(
        tmp_path, "db/migration/V1__a.sql", "CREATE TABLE users (id int, email text, phone text);", "v1.0.0"
    )
    commit_long_ago(tmp_path, "db/migration/V2__b.sql", "ALTER TABLE users DROP email, DROP phone;", "later", date)
    assert list(results(tmp_path, "migrations.expand_contract").values()) == expected


@pytest.mark.parametrize(("name", "is_critical"), [("1_users.rbs", False), ("1_users.rb", True)])
def test_type_signatures_of_migrations_need_no_code_owner(tmp_path, name, is_critical):
    write(tmp_path, {"deploy": job(DEPLOY)})
    (tmp_path / "CODEOWNERS").write_text("/docs/ @my-org/writers")
    commit_long_ago(tmp_path, f"generated/db/migrate/{name}", "", "v1.0.0")
    assert (name in messages(tmp_path, "duties.code_owners_cover_risk")) == is_critical
