"""The direction of migrations that run on a server, in an image or from generated SQL."""

import json

import pytest
import yaml

from tests.analysis.steps.effects.servers import over_ssh, results
from tests.helpers.workflows import job, step, write, write_file

FORWARD = "migrations.forward_only"
JOB = "gcloud run jobs deploy shop-migrate --image gcr.io/shop/migrations:1 --execute-now --wait"
DELEGATES = "pnpm --filter db run migrate"
LIBRARY = 'import { migrate } from "drizzle-orm/node-postgres/migrator";\nawait migrate(db);\n'


def package(**scripts: str) -> str:
    return json.dumps({"scripts": scripts})


def status(root, steps: list[dict], files: dict[str, str]) -> str:
    write(root, {"deploy": job(*steps)})
    for name, text in files.items():
        write_file(root, name, text)
    return results(root, FORWARD)["deploy"]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({}, "unknown"),
        ({"api/package.json": package(migrate="prisma migrate deploy")}, "pass"),
        ({"package.json": package(migrate="npm run up", up="knex migrate:latest")}, "pass"),
        ({"package.json": package(migrate="prisma migrate reset")}, "fail"),
        ({"package.json": package(migrate="knex migrate:latest", premigrate="knex migrate:rollback")}, "fail"),
        ({"package.json": package(migrate="knex migrate:latest && zork")}, "unknown"),
        ({"package.json": package(migrate="npm run migrate")}, "unknown"),
        ({"package.json": package(migrate=DELEGATES), "db/package.json": package(migrate="goose up")}, "pass"),
        ({"package.json": package(migrate=DELEGATES), "db/package.json": package(migrate="goose down")}, "fail"),
        ({"package.json": package(migrate=DELEGATES)}, "unknown"),
        ({"package.json": package(migrate="goose ${DIRECTION:-up}")}, "unknown"),
        ({"package.json": package(migrate="goose up && psql -c 'DELETE FROM orders'")}, "unknown"),
        ({"package.json": package(migrate="node dist/run.js"), "src/run.ts": LIBRARY}, "pass"),
        ({"package.json": package(migrate="node dist/run.js"), "src/run.ts": LIBRARY + "db.execute(x);"}, "unknown"),
        ({"a/package.json": package(migrate="goose up"), "b/package.json": package(migrate="goose down")}, "unknown"),
    ],
)
def test_a_task_in_a_container_is_that_of_the_repository(tmp_path, files, expected):
    assert status(tmp_path, [over_ssh("docker compose exec -T shop npm run migrate")], files) == expected


@pytest.mark.parametrize(("script", "expected"), [("node dist/run.js", "pass"), ("node dist/other.js", "unknown")])
def test_compiled_javascript_has_the_direction_of_its_source(tmp_path, script, expected):
    files = {"package.json": package(migrate=script), "src/run.ts": LIBRARY}
    assert status(tmp_path, [step("npm run migrate", "DATABASE_URL")], files) == expected


@pytest.mark.parametrize(("arguments", "expected"), [([], "pass"), (["down"], "unknown")])
def test_a_kubernetes_job_without_arguments_runs_the_command_of_its_image(tmp_path, arguments, expected):
    pod = {"spec": {"containers": [{"name": "a", "image": "ghcr.io/my-org/migrate:1", "args": arguments}]}}
    manifest = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate"}, "spec": {"template": pod}}
    files = {"job.yaml": yaml.safe_dump(manifest), "Dockerfile.migrate": 'FROM a\nENTRYPOINT ["goose"]\nCMD ["up"]'}
    assert status(tmp_path, [step("kubectl apply -f job.yaml", "KUBECONFIG")], files) == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("set -e\necho start\nalembic upgrade head", "pass"),
        ("alembic downgrade -1", "fail"),
        ('if [ -n "$BACK" ]; then alembic downgrade -1; else alembic upgrade head; fi', "unknown"),
        ('psql -c "DROP SCHEMA public"\nalembic upgrade head', "unknown"),
        ("./other.sh\nalembic upgrade head", "unknown"),
        ("python manage.py wipe\npython manage.py migrate", "unknown"),
    ],
)
def test_a_script_on_a_server_is_that_of_the_repository(tmp_path, script, expected):
    steps = [over_ssh("bash /opt/app/scripts/migrate.sh")]
    assert status(tmp_path, steps, {"scripts/migrate.sh": f"#!/bin/sh\n{script}\n"}) == expected


@pytest.mark.parametrize(
    ("flags", "files", "expected"),
    [
        ("", {"Dockerfile.migrate": 'FROM a\nENTRYPOINT ["goose"]\nCMD ["up"]'}, "pass"),
        ("--args down", {"Dockerfile.migrate": 'FROM a\nENTRYPOINT ["goose"]\nCMD ["up"]'}, "unknown"),
        ("", {"Dockerfile": 'FROM a AS migrator\nCMD goose down\nFROM b\nCMD ["shop"]'}, "fail"),
        ("", {"Dockerfile": "FROM a\nCMD goose up"}, "unknown"),
        ("", {"migrate/Dockerfile": 'FROM a\nCMD ["start"]', "migrate/bin/start": "#!/bin/sh\ngoose up"}, "pass"),
        ("", {"migrate/Dockerfile": "FROM a\nCMD goose up", "Dockerfile.migrate": "FROM a"}, "unknown"),
    ],
)
def test_an_image_for_migrations_runs_the_command_of_its_dockerfile(tmp_path, flags, files, expected):
    assert status(tmp_path, [step(f"{JOB} {flags}")], files) == expected


@pytest.mark.parametrize(
    ("operands", "expected"), [("--idempotent", "pass"), ("Two One", "unknown"), ("Two 0", "fail")]
)
@pytest.mark.parametrize(
    "client",
    [
        step("sqlcmd -S db.example -i out.sql", "DB_PASSWORD"),
        step("azure/sql-action@v2", "DB_PASSWORD", name="Apply migrations", **{"with": {"path": "out.sql"}}),
    ],
)
def test_generated_sql_has_the_direction_of_its_command(tmp_path, client, operands, expected):
    assert status(tmp_path, [step(f"dotnet ef migrations script {operands} -o out.sql", ""), client], {}) == expected


def definition(*command: str, name: str = "migrate") -> str:
    return json.dumps({"family": "shop", "containerDefinitions": [{"name": name, "command": command}, {"name": "log"}]})


RESOURCE = (
    'resource "aws_ecs_task_definition" "%s" {\n  container_definitions = jsonencode([{\n    command = %s\n}])\n}\n'
)
STACK = "Resources:\n  T:\n    Properties:\n      Family: db-migrate\n      ContainerDefinitions:\n        - Image: !Ref I\n"
UP = definition("goose", "up")


@pytest.mark.parametrize(
    ("task", "files", "expected"),
    [
        ("migrate", {}, "unknown"),
        ("migrate", {"ecs/task.json": UP}, "pass"),
        ("migrate-rollback", {"ecs/task.json": UP}, "unknown"),
        ("migrate", {"ecs/task.json": definition("goose", "down")}, "fail"),
        ("migrate", {"ecs/task.json": definition("goose", "up", name="web")}, "unknown"),
        ("migrate", {"ecs/task.json": definition("/shop", "--migrate")}, "unknown"),
        ("migrate", {"a/task.json": UP, "b/task.json": definition("goose", "down")}, "unknown"),
        ("migrate", {"a/task.json": UP, "b/task.json": definition("goose", "down", name="migrate-down")}, "unknown"),
        ("migrate --cli-input-json file://run.json", {"ecs/task.json": UP}, "unknown"),
        ("migrate", {"migrate.yaml": STACK + "          Command: [alembic, upgrade, head]\n"}, "pass"),
        ("migrate", {"migrate.yaml": STACK + "          Command: !Ref C\n"}, "unknown"),
        ("migrate", {"ecs.tf": RESOURCE % ("migrate", '["goose", "up",]') + RESOURCE % ("web", '["shop"]')}, "pass"),
        ("migrate", {"ecs.tf": RESOURCE % ("migrate", '["goose", var.direction]')}, "unknown"),
        ("migrate", {"Dockerfile.migrate": "FROM a\nCMD goose up"}, "unknown"),
        (
            "migrate",
            {
                "task.json": definition("pnpm", "run", "--filter", "api", "up"),
                "api/package.json": package(up="goose up"),
            },
            "pass",
        ),
    ],
)
def test_a_cloud_task_runs_the_command_of_its_definition(tmp_path, task, files, expected):
    assert (
        status(tmp_path, [step(f"aws ecs run-task --task-definition {task}", "AWS_SECRET_ACCESS_KEY")], files)
        == expected
    )


@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        ("--command python --args manage.py,migrate", "pass"),
        ("--command=goose --args=down", "fail"),
        ("--args up", "unknown"),
        ("--image gcr.io/shop/migrations:1", "pass"),
        ("--image gcr.io/shop/web:1", "unknown"),
    ],
)
def test_a_cloud_job_keeps_the_options_of_an_earlier_command(tmp_path, flags, expected):
    steps = [step(f"gcloud run jobs update migrate {flags}"), step("gcloud run jobs execute migrate --wait")]
    stages = "FROM a AS build-migrations\nFROM a AS migrations\nCOPY --from=build-migrations a b\nCMD goose up"
    assert status(tmp_path, steps, {"Dockerfile": stages}) == expected


def test_a_cloud_task_runs_the_image_for_migrations_that_the_job_pushes(tmp_path):
    script = "docker push ghcr.io/my-org/migrate:1\naws ecs run-task --task-definition migrate"
    assert status(tmp_path, [step(script)], {"Dockerfile.migrate": "FROM a\nCMD goose up"}) == "pass"


RUN_TASK = step("aws ecs run-task --task-definition migrate")
UPDATE = "gcloud run jobs update migrate --command=goose --args="
OVERRIDES = {"task-definition": "migrate.json", "run-task": True, "run-task-container-overrides": "${{ vars.A }}"}


@pytest.mark.parametrize(
    "steps",
    [
        [step("jq '.containerDefinitions[0].command = $c' --argjson c \"$C\" task.json > new.json"), RUN_TASK],
        [step("aws ecs register-task-definition --container-definitions name=a,command=goose,down"), RUN_TASK],
        [step("aws-actions/amazon-ecs-render-task-definition@v1", **{"with": {"command": "goose down"}}), RUN_TASK],
        [step("aws-actions/amazon-ecs-deploy-task-definition@v2", **{"with": OVERRIDES})],
        [step(f"if [ -f back ]; then {UPDATE}down; else {UPDATE}up; fi\ngcloud run jobs execute migrate --wait")],
        [step("aws ecs run-task --task-definition tools", name="Run migrations")],
        [step("az containerapp job start -n migrate --yaml run.yaml")],
        [step("cf run-task shop --name migrate --wait")],
    ],
)
def test_a_definition_does_not_show_a_command_that_the_run_replaces(tmp_path, steps):
    assert status(tmp_path, steps, {"task.json": UP}) == "unknown"


@pytest.mark.parametrize(
    ("container", "expected"),
    [('{ image = "a" }', "pass"), ('{ image = "a", command = ["goose", "reset"] }', "fail"), ("local.a", "unknown")],
)
def test_a_container_in_terraform_can_replace_the_command_of_its_image(tmp_path, container, expected):
    module = f'resource "aws_ecs_task_definition" "migrate" {{\n  container_definitions = jsonencode([{container}])\n}}'
    files = {"ecs.tf": module, "Dockerfile.migrate": "FROM a\nCMD goose up"}
    assert status(tmp_path, [step("docker push ghcr.io/my-org/migrate:1"), RUN_TASK], files) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("await db.insert(plans).values({ id: name.trim() });", "pass"),
        ("settings[key] = value;", "pass"),
        ("import { createRequire } from 'module';\nconst require = createRequire(import.meta.url);", "pass"),
        ("import { createRequire } from 'module';\nconst load = createRequire(import.meta.url);", "unknown"),
        ("const action = db[key];\naction();", "unknown"),
        ("import { prepare } from '@shop/db';\nawait prepare(db);", "unknown"),
        ("import { rmSync as tidy } from 'node:fs';\ntidy('shop.db');", "unknown"),
        ("await sql`BEGIN; DELETE FROM orders`;", "unknown"),
        ("await sql(readFileSync('a.sql', 'utf8'));", "unknown"),
        ("await sql.file('a.sql');", "unknown"),
        ("await migrator.migrateTo(first);", "unknown"),
        ("await runner.clearDatabase();", "unknown"),
    ],
)
def test_a_script_with_known_packages_can_do_other_work_that_removes_nothing(tmp_path, text, expected):
    assert status(tmp_path, [step("npx tsx migrate.ts", "DATABASE_URL")], {"migrate.ts": LIBRARY + text}) == expected


RELEASE = """defmodule Shop.Release do
  def migrate do
    prepare()
    Ecto.Migrator.with_repo(Shop.Repo, &Ecto.Migrator.run(&1, :up, all: true))
  end

  def back(repo), do: Ecto.Migrator.run(repo, :down, step: 1)

  defp prepare do
    %s
  end
end
"""


@pytest.mark.parametrize(
    ("command", "code", "expected"),
    [
        ("/app/bin/migrate", "Application.load(:shop)", "pass"),
        ("bin/shop eval 'Shop.Release.migrate()'", "Application.load(:shop)", "pass"),
        ("/app/bin/migrate", "back(Shop.Repo)", "unknown"),
        ("/app/bin/migrate", "Shop.Data.prepare()", "unknown"),
        ("/app/bin/migrate", "repo().query!(text)", "unknown"),
        ("/app/bin/migrate", "Ecto.Migrator.run(repo, direction, all: true)", "unknown"),
    ],
)
def test_an_elixir_release_has_the_direction_of_its_function(tmp_path, command, code, expected):
    script = '#!/bin/sh\ncd -P -- "$(dirname -- "$0")"\nexec ./shop eval Shop.Release.migrate\n'
    files = {"rel/overlays/bin/migrate": script, "lib/shop/release.ex": RELEASE % code}
    assert status(tmp_path, [over_ssh(f"docker exec shop {command}")], files) == expected


@pytest.mark.parametrize(("verb", "expected"), [("${{ vars.COMMAND }}", "unknown"), ("upgrade ${TARGET}", "pass")])
def test_a_variable_can_select_the_direction_of_a_kubernetes_job(tmp_path, verb, expected):
    pod = {"spec": {"containers": [{"image": "shop", "command": ["sh", "-lc", f"alembic {verb}"]}]}}
    manifest = yaml.safe_dump({"kind": "Job", "metadata": {"name": "a"}, "spec": {"template": pod}})
    assert status(tmp_path, [step(f"cat <<END | kubectl apply -f -\n{manifest}END", "KUBECONFIG")], {}) == expected


@pytest.mark.parametrize(("container", "expected"), [("migrate", "unknown"), ("copy", None)])
def test_the_name_of_its_container_shows_that_a_job_migrates(tmp_path, container, expected):
    pod = {"spec": {"containers": [{"name": container, "image": "shop"}]}}
    manifest = {"kind": "Job", "metadata": {"name": "shop-migrate"}, "spec": {"template": pod}}
    write(tmp_path, {"deploy": job(step("kubectl apply -f job.yaml", "KUBECONFIG"))})
    write_file(tmp_path, "job.yaml", yaml.safe_dump(manifest))
    assert results(tmp_path, FORWARD).get("deploy") == expected


@pytest.mark.parametrize("cluster", ["production", "staging"])
def test_a_job_migrates_in_the_cluster_of_its_client(tmp_path, cluster):
    script = f"aws eks update-kubeconfig --name {cluster}\nkubectl apply -f job.yaml"
    write(tmp_path, {"go": job(step(script, "AWS_SECRET_ACCESS_KEY"))})
    write_file(tmp_path, "job.yaml", "kind: Job\nmetadata: {name: migrate}\n")
    assert bool(results(tmp_path, "migrations.before_deploy")) == (cluster == "production")


CAPFILE = {"Capfile": "require 'capistrano/rails'\n", "config/deploy.rb": "set :application, 'shop'\n"}
FLY = 'flyctl deploy --build-secret DATABASE_URL="$DATABASE_URL"'
BUILD = "FROM a\nRUN --mount=type=secret,id=DATABASE_URL \\\n  npx prisma migrate deploy\n"


@pytest.mark.parametrize(
    ("command", "files", "expected"),
    [
        ("bundle exec cap production deploy", CAPFILE, "pass"),
        ("cap production deploy", CAPFILE | {"config/deploy.rb": "execute :rake, 'db:reset'"}, "unknown"),
        ("cap production deploy", CAPFILE | {"Capfile": "require 'capistrano/rails/assets'"}, None),
        ("cap production deploy", CAPFILE | {"Capfile": "# require 'capistrano/rails'"}, None),
        (FLY, {"Dockerfile": BUILD}, "pass"),
        (FLY, {"Dockerfile": BUILD.replace("deploy", "reset")}, "fail"),
        (FLY, {"Dockerfile": BUILD.replace("  npx", "  # schema\n  npx")}, "pass"),
        (FLY, {"Dockerfile": BUILD + "COPY <<END a\nRUN npx prisma migrate reset\nEND\n"}, "pass"),
        (FLY, {"Dockerfile": BUILD + "RUN <<END\nset -e\nnpx prisma migrate reset\nEND\n"}, "fail"),
        (FLY, {"Dockerfile": BUILD + "WORKDIR db\nRUN npx prisma migrate reset\n"}, "fail"),
        ("cap production deploy deploy:db:reset", CAPFILE, "unknown"),
        (FLY, {"Dockerfile": BUILD + "FROM b\n"}, None),
        ("flyctl deploy", {"Dockerfile": BUILD}, None),
        ("docker build --secret id=DATABASE_URL . && flyctl deploy", {"Dockerfile": BUILD}, "pass"),
        ("docker build --build-arg DATABASE_URL=file:a.db . && flyctl deploy", {"Dockerfile": BUILD}, None),
    ],
)
def test_a_deployment_runs_the_migrations_of_its_configuration(tmp_path, command, files, expected):
    keys = {name: f"${{{{ secrets.{name} }}}}" for name in ("DATABASE_URL", "DEPLOY_KEY")}
    write(tmp_path, {"deploy": job(step(command, env=keys), environment="production")})
    for name, text in files.items():
        write_file(tmp_path, name, text)
    assert results(tmp_path, FORWARD).get("deploy") == expected
    assert "deploy" in results(tmp_path, "rollouts.watched")


@pytest.mark.parametrize(("file", "use"), [("OUTPUT", "${{ steps.a.outputs.ARGS }}"), ("ENV", "$ARGS")])
@pytest.mark.parametrize("first", ["upgrade head", "downgrade -1", "${{ vars.COMMAND }}"])
def test_the_last_branch_does_not_hide_the_arguments_of_others(tmp_path, file, use, first):
    script = f'if [ -f a ]; then A="{first}"; else A="upgrade head"; fi\necho "ARGS=$A" >> $GITHUB_{file}'
    steps = [{"id": "a", "run": script}, step(f"alembic {use}", "DATABASE_URL")]
    assert (status(tmp_path, steps, {}) == "pass") == (first == "upgrade head")
