"""Requests with secrets, tags with commits, canceled deployments, and deployments through templates and hooks."""

import json

import pytest

from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, results
from tests.helpers.workflows import job, statuses, step, write, write_file

DEPLOY = step("flyctl deploy", "FLY_API_TOKEN")
RELOAD = 'curl -f "https://shop.example/api/reload?key=$SHOP_KEY"'


@pytest.mark.parametrize(
    ("name", "request_step", "status"),
    [
        ("load", step(RELOAD, "SHOP_KEY"), "unknown"),
        ("load", step('curl -f -H "Authorization: $SHOP_KEY" https://shop.example/jobs/run', "SHOP_KEY"), "unknown"),
        ("load", step('wget -qO- "https://shop.example/?run=$SHOP_KEY"', "SHOP_KEY"), "unknown"),
        ("load", step(RELOAD, "SHOP_KEY", name="Load the new prices"), "unknown"),
        ("smoke", step(RELOAD, "SHOP_KEY"), "no"),
        ("load", step(RELOAD, "SHOP_KEY", name="Verify the API"), "no"),
        ("load", step(RELOAD.replace("reload", "status"), "SHOP_KEY"), "no"),
        ("load", step(RELOAD.replace("shop.example", "localhost:80"), "SHOP_KEY"), "no"),
        ("load", step('curl -f -u "ci:$SHOP_KEY" https://shop.example/', "SHOP_KEY"), "no"),
        ("load", step('curl -f "$SHOP_URL/products"', "SHOP_URL"), "no"),
    ],
)
def test_a_request_with_a_secret_can_change_production(tmp_path, name, request_step, status):
    write(tmp_path, {"deploy": job(DEPLOY), name: job(request_step, needs="deploy")})
    assert statuses(tmp_path) == {"deploy": "assumed", name: status}


@pytest.mark.parametrize(("title", "is_test"), [("Load data", False), ("Smoke test", True)])
def test_a_request_with_a_secret_is_a_smoke_test_only_by_its_names(tmp_path, title, is_test):
    rollback = step("flyctl deploy --image shop:old", "FLY_API_TOKEN", **{"if": "failure()"})
    write(tmp_path, {"deploy": job(DEPLOY, step(RELOAD, "SHOP_KEY", name=title), rollback)})
    assert results(tmp_path, SMOKE) == {"deploy": "pass" if is_test else "fail"}


def test_a_request_with_a_secret_does_not_hide_an_unknown_deployment(tmp_path):
    write(tmp_path, {"deploy": job(step("zork up"), step(RELOAD, "SHOP_KEY"))})
    assert (statuses(tmp_path), results(tmp_path, SMOKE)) == ({"deploy": "assumed"}, {"deploy": "fail"})


def push_image(tag: str) -> dict:
    return step(f'docker build -t "ghcr.io/my-org/shop:{tag}" .\ndocker push "ghcr.io/my-org/shop:{tag}"', "")


def output(value: str) -> str:
    return f'echo "tag={value}" >> $GITHUB_OUTPUT'


@pytest.mark.parametrize(
    ("script", "status"),
    [
        (output("$(cat version.txt)-$(git rev-parse --short HEAD)"), "pass"),
        (output("$(cat version.txt)-$SHORT_SHA"), "pass"),
        (output("$(cat version.txt)"), "fail"),
        (f"if [ -f final ]; then {output('$(cat version.txt)')}; else {output('$SHORT_SHA')}; fi", "fail"),
    ],
)
def test_a_local_action_can_output_a_tag_with_the_commit(tmp_path, script, status):
    runs = {"using": "composite", "steps": [{"id": "set", "shell": "bash", "run": script}]}
    action = {"outputs": {"tag": {"value": "${{ steps.set.outputs.tag }}"}}, "runs": runs}
    write_file(tmp_path, ".github/actions/version/action.yml", json.dumps(action))
    version = job({"id": "get", "uses": "./.github/actions/version"}, outputs={"tag": "${{ steps.get.outputs.tag }}"})
    write(tmp_path, {"version": version, "image": job(push_image("${{ needs.version.outputs.tag }}"), needs="version")})
    assert ("fail" in results(tmp_path, "pipelines.main_never_releases").values()) == (status == "fail")


@pytest.mark.parametrize(
    ("tag", "releases"),
    [
        ("${{ github.sha }}-$(cat version.txt)", False),
        ("${{ steps.get-version.outputs.name || steps.get-version.outputs.id }}", False),
        ("${{ steps.get.outputs.version || steps.get.outputs.id }}", True),
    ],
)
def test_the_word_version_does_not_always_show_a_release(tmp_path, tag, releases):
    steps = [step("someone/zork@v1", "", id=name) for name in ("get", "get-version")]
    write(tmp_path, {"image": job(*steps, push_image(tag))})
    assert ("fail" in results(tmp_path, "pipelines.main_never_releases").values()) == releases


RESTART = step("ssh app@shop.example sudo systemctl restart shop", "SSH_KEY")


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([DEPLOY], "pass"),
        ([step("npx wrangler deploy")], "pass"),
        ([step("someone/beanstalk-deploy@v1")], "fail"),
        ([RESTART, step("curl -f https://shop.example/health", "")], "fail"),
        ([step("aws s3 sync dist s3://shop", "AWS_SECRET_ACCESS_KEY")], "pass"),
        ([step("rsync -a dist/ app@shop.example:/srv", "SSH_KEY")], "pass"),
    ],
)
def test_the_next_run_can_cancel_a_deployment_that_waits(tmp_path, steps, status):
    write(tmp_path, {"deploy": job(*steps, concurrency={"group": "shop", "cancel-in-progress": False})})
    assert results(tmp_path, WATCHED) == {"deploy": "pass"}
    write(tmp_path, {"deploy": job(*steps, concurrency={"group": "shop", "cancel-in-progress": True})})
    assert results(tmp_path, WATCHED) == {"deploy": status}
    assert ("`cancel-in-progress`" in messages(tmp_path, WATCHED)) == (status == "fail")


SHA = "${{ github.sha }}"
TEMPLATE = {"uses": "azure/arm-deploy@v2", "with": {"template": "main.bicep"}}


@pytest.mark.parametrize(
    ("deployment", "by_tag"),
    [
        (TEMPLATE | {"env": {"IMAGE_TAG": SHA}}, True),
        (TEMPLATE | {"with": {"parameters": f"size=2 imageTag={SHA}"}}, True),
        (step(f"pulumi up --yes -c shop:imageTag={SHA}", "PULUMI_ACCESS_TOKEN"), True),
        ({"uses": "pulumi/actions@v6", "with": {"command": "up"}, "env": {"APP": f"ghcr.io/my-org/shop:{SHA}"}}, True),
        (step(f"terraform apply -var tag={SHA}", "AWS_SECRET_ACCESS_KEY"), True),
        ({"run": "npx cdk deploy", "env": {"IMAGE_TAG": SHA}}, True),
        (TEMPLATE, False),
        (TEMPLATE | {"env": {"COMMIT": SHA}}, False),
        (TEMPLATE | {"env": {"IMAGE_TAG": SHA, "IMAGE_DIGEST": "${{ needs.image.outputs.digest }}"}}, False),
        ({"run": "terraform apply", "env": {"IMAGE_TAG": SHA}}, False),
        (step(f"pulumi destroy --yes -c imageTag={SHA}", "PULUMI_ACCESS_TOKEN"), False),
    ],
)
def test_a_template_deploys_the_image_whose_tag_it_receives(tmp_path, deployment, by_tag):
    jobs = {"image": job(push_image(SHA)), "deploy": job(deployment, needs="image", environment="production")}
    write(tmp_path, jobs)
    assert (results(tmp_path, "digests.deploy_by_digest").get("deploy") == "fail") == by_tag
    assert not by_tag or results(tmp_path, SMOKE) == {"deploy": "fail"}


@pytest.mark.parametrize(
    ("name", "source", "target", "deploys"),
    [
        ("release-production", "s3://shop/v/2/index.html", "s3://shop/index.html", True),
        ("release-production", "s3://shop/index.html", "s3://other/index.html", False),
        ("release-production", "s3://shop/index.html", "s3://shop/backup/index.html", False),
        ("backup-production", "s3://shop/index.html", "s3://shop/2/index.html", False),
    ],
)
def test_a_copy_within_a_production_bucket_is_a_deployment(tmp_path, name, source, target, deploys):
    copy = step(f"aws s3 cp {source} {target}", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {name: job(copy)}, on="workflow_dispatch")
    assert results(tmp_path, SMOKE) == ({name: "fail"} if deploys else {})
    assert results(tmp_path, WATCHED) == ({name: "pass"} if deploys else {})


@pytest.mark.parametrize(
    ("command", "hook", "text", "status"),
    [
        ("kamal deploy", "pre-deploy", "#!/bin/sh\nexec kamal app exec 'bin/rails db:migrate'", "pass"),
        ("kamal redeploy", "post-deploy", "#!/bin/sh\nkamal app exec 'bin/rails db:rollback'", "fail"),
        ("kamal deploy", "pre-deploy", "#!/usr/bin/env ruby\nsystem('bin/rails', 'db:migrate')", "unknown"),
        ("kamal deploy", "pre-deploy", "#!/usr/bin/env ruby\n# Do not migrate.\nputs 1", None),
        ("kamal deploy", "pre-deploy.sample", "#!/bin/sh\nkamal app exec 'bin/rails db:migrate'", None),
        ("kamal deploy --skip-hooks", "pre-deploy", "#!/bin/sh\nkamal app exec 'bin/rails db:migrate'", None),
    ],
)
def test_the_hooks_of_kamal_can_migrate(tmp_path, command, hook, text, status):
    write_file(tmp_path, f".kamal/hooks/{hook}", text)
    write(tmp_path, {"deploy": job(step(command, "SSH_KEY"))})
    assert results(tmp_path, "migrations.forward_only").get("deploy") == status


@pytest.mark.parametrize(("inputs", "releases"), [({}, True), ({"skip_upload": True}, False)])
def test_the_chart_releaser_creates_a_tag(tmp_path, inputs, releases):
    write(tmp_path, {"chart": job(step("helm/chart-releaser-action@v1", "", **{"with": inputs}))})
    assert ("fail" in results(tmp_path, "pipelines.main_never_releases").values()) == releases


DRIZZLE = 'import { migrate } from "drizzle-orm/node-postgres/migrator";\n'


@pytest.mark.parametrize(
    ("text", "status"),
    [
        (DRIZZLE + "// Never drop.\nawait migrate(db, { migrationsFolder: 'sql' });\nawait db.$client.end();", "pass"),
        ("const db = require('knex')(settings);\ndb.migrate.latest().then(() => db.destroy());", "pass"),
        ("import { Migrator } from 'kysely';\nconst { error } = await migrator.migrateToLatest();", "pass"),
        ("import { Umzug } from 'umzug';\nawait umzug.up();", "pass"),
        ("import source from './source';\nawait source.initialize();\nawait source.runMigrations();", "unknown"),
        ("import { DataSource } from 'typeorm';\nawait source.initialize();\nawait source.runMigrations();", "pass"),
        ("import { Umzug } from 'umzug';\nawait umzug.up();\numzug.down();", "unknown"),
        ("import { Umzug } from 'umzug';\numzug[process.argv[2]]();\numzug.up();", "unknown"),
        (DRIZZLE + "await prepare(db);\nawait migrate(db);", "unknown"),
        (DRIZZLE + "import './prepare';\nawait migrate(db);", "unknown"),
        (DRIZZLE + "import { prepare } from './db';\nprepare(db).then(() => migrate(db));", "unknown"),
        (DRIZZLE + "db.execute(text);\nmigrate(db);", "unknown"),
        (DRIZZLE + "await sql`DROP TABLE users`;\nmigrate(db);", "unknown"),
        (DRIZZLE + "await migrate(db);\nconsole.log(`Done`);", "pass"),
        ("import { Umzug } from 'umzug';\nUser.destroy({ where: {} });\numzug.up();", "unknown"),
        (DRIZZLE, "unknown"),
    ],
)
def test_a_script_that_only_applies_the_migrations_of_a_library_goes_forward(tmp_path, text, status):
    write_file(tmp_path, "db/migrate.ts", text)
    write(tmp_path, {"deploy": job(step("npx tsx db/migrate.ts", "DATABASE_URL"), DEPLOY, environment="production")})
    assert results(tmp_path, "migrations.forward_only") == {"deploy": status}
