"""Commands that run in containers, behind launchers, as tasks or on servers."""

import pytest

from auditor import config
from auditor.collect import defaults
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job
from tests import auditing
from tests.analysis.steps.effects.servers import WATCHED, messages, over_ssh, results
from tests.helpers.workflows import job, statuses, step, write

KEY = "AWS_SECRET_ACCESS_KEY"


@pytest.mark.parametrize(
    ("name", "command", "status"),
    [
        ("deploy", "docker compose run --rm tools up", "assumed"),
        ("go", "docker compose -f ops/tools.yml --env-file .env run --rm terraform apply", "assumed"),
        ("go", "docker compose run --rm terraform plan", "no"),
        ("go", "docker-compose run --rm tools npx cdk deploy", "assumed"),
        ("go", "docker compose run --rm tools zork", "unknown"),
        ("go", "docker compose run --rm builder sh -c 'zork deploy'", "assumed"),
        ("go", "docker compose run --rm deploy sh -c zork", "assumed"),
        ("go", "docker compose run --rm app pytest", "no"),
        ("deploy", "docker exec tools zork up", "assumed"),
        ("deploy", "docker exec tools ls", "no"),
        ("deploy", "docker container run --rm tools", "assumed"),
        ("deploy", "docker run --entrypoint ./up.sh example/terraform", "assumed"),
        ("deploy", "docker compose -f a.yml -f b.yml up", "assumed"),
    ],
)
def test_a_container_with_a_credential_is_never_harmless(tmp_path, name, command, status):
    write(tmp_path, {name: job(step(command, KEY))})
    assert statuses(tmp_path) == {name: status}


@pytest.mark.parametrize(
    ("command", "tool"),
    [
        ("docker compose run --rm toolbox bash <<'EOF'\nzork deploy\nEOF", "bash"),
        ("docker-compose exec -T toolbox sh <<'EOF'\nzork deploy\nEOF", "sh"),
        ("docker compose run zork up", "zork"),
    ],
)
def test_a_container_that_runs_a_shell_is_no_program(tmp_path, command, tool):
    write(tmp_path, {"deploy": job(step(command, KEY), environment="production")})
    evidence = auditing.collect(tmp_path)
    (deploy,) = evidence.job.values()
    assert [(touch.tool, touch.verb) for touch in deploy.touches] == [(tool, "deploy")]
    assert any(f'programs: ["{command.split()[0]}"]' in each.describe() for each in evidence.assumed)


def add_files(root, files: dict[str, str]) -> None:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("zork run --env prod -- alembic upgrade head", "named"),
        ("zork run --env staging -- flyctl deploy", "no"),
        ("zork exec prod -- ./go.sh", "named"),
        ("zork -e staging -- ./go.sh", "no"),
        ("doppler run --config prd -- ./go.sh", "named"),
        ("doppler run --config staging -- ./go.sh", "no"),
        ("uv run --group dev ./go.sh", "assumed"),
        ("zork run deploy -- ./check.sh", "assumed"),
        ("git checkout -- ./go.sh", "no"),
        ("rm -f -- ./go.sh", "no"),
    ],
)
def test_a_launcher_runs_its_command_and_can_name_the_stage(tmp_path, command, status):
    add_files(tmp_path, {"go.sh": "flyctl deploy\n", "check.sh": "ls\n"})
    write(tmp_path, {"go": job(step(command, "DATABASE_URL"))})
    assert statuses(tmp_path) == {"go": status}


IDENTITY = {"permissions": {"id-token": "write"}}


@pytest.mark.parametrize(
    ("migration", "status"),
    [
        (job(step("doppler run --config prd -- prisma migrate deploy", ""), **IDENTITY), "named"),
        (job(step("prisma migrate deploy", "", name="Migrate production"), **IDENTITY), "named"),
        (job(step("prisma migrate deploy", ""), name="Production checks", **IDENTITY), "unknown"),
        (job(step("prisma migrate deploy", "", name="Migrate production")), "no"),
        (job(step('yarn knex "migrate:$NAME"', "DB_PASSWORD"), environment="production"), "scope"),
        (job(step('alembic "$TASK"', "DB_PASSWORD"), environment="production"), "scope"),
        (job(step('goose postgres "$DB_PASSWORD" status', "DB_PASSWORD"), environment="production"), "no"),
    ],
)
def test_migrations_with_access_to_production(tmp_path, migration, status):
    write(tmp_path, {"go": migration})
    assert statuses(tmp_path) == {"go": status}


HOOK = "https://hooks.shop.example/${{ secrets.WEBHOOK_SECRET }}/shop"


@pytest.mark.parametrize(
    ("request_step", "status"),
    [
        (step("someone/webrequest-action@v1", "", name="Deploy", **{"with": {"url": HOOK}}), "assumed"),
        (step("someone/webrequest-action@v1", "", name="Announce deployment", **{"with": {"url": HOOK}}), "no"),
        (step(f'curl "{HOOK}"', "", name="Deploy"), "assumed"),
        (step('curl "https://shop.example/update?key=${{ secrets.SHOP_KEY }}"', "", name="Deploy"), "assumed"),
        (step('curl -f "${{ secrets.SITE }}/health"', "", name="Deploy"), "no"),
        (step('curl -f "${{ secrets.SITE }}"', "", name="Verify deployment"), "no"),
    ],
)
def test_a_request_to_a_secret_url_deploys(tmp_path, request_step, status):
    write(tmp_path, {"go": job(request_step)})
    assert statuses(tmp_path) == {"go": status}


STATE = "docker inspect --format '{{.State.Health.Status}}' shop"
POLL = f'for i in 1 2 3; do\n  [ "$({STATE})" = healthy ] && exit 0\n  sleep 5\ndone\nexit 1'
FLAG = (
    f'ok=0\nfor i in $(seq 9); do\n  s=$({STATE})\n  if [ "$s" = healthy ]; then ok=1; break; fi\n  sleep 5\ndone\n'
    "if [ $ok -ne 1 ]; then exit 1; fi\ndocker image prune -f"
)


@pytest.mark.parametrize(
    ("script", "waits"),
    [
        (POLL, "pass"),
        (FLAG, "pass"),
        (f'[ "$({STATE})" = healthy ]', "pass"),
        (f'[ "$({STATE})" != unhealthy ]', "unknown"),
        (f"{STATE} | grep healthy", "unknown"),
        ("systemctl is-active shop", "unknown"),
        (STATE, "fail"),
        ("docker ps\ndocker compose logs --tail 5", "fail"),
    ],
)
def test_a_later_job_can_wait_over_ssh_and_does_not_deploy(tmp_path, script, waits):
    deployment = job(over_ssh("docker compose up -d"))
    write(tmp_path, {"deploy": deployment, "after": job(over_ssh(script), needs="deploy")})
    assert (statuses(tmp_path)["after"], results(tmp_path, WATCHED)) == ("no", {"deploy": waits})


@pytest.mark.parametrize(
    "script",
    ["docker ps\ncat new > /srv/shop/version", "docker ps\ncurl -X POST localhost/up", "docker ps\n./go.sh", "true"],
)
def test_a_script_that_may_change_the_server_is_no_inspection(tmp_path, script):
    write(tmp_path, {"go": job(over_ssh(script))})
    assert statuses(tmp_path) == {"go": "assumed"}


UP = "flyctl deploy"


@pytest.mark.parametrize(
    ("command", "file", "text", "status"),
    [
        ("pixi run -e ci sync", "pixi.toml", f'[tasks]\nsync = "{UP}"', "assumed"),
        (
            "pixi run a",
            "pyproject.toml",
            f'[tool.pixi.feature.x.tasks]\na.depends-on = ["b"]\nb.cmd = "{UP}"',
            "assumed",
        ),
        ("pixi run a", "pixi.toml", '[tasks]\na.cmd = ["flyctl", "deploy"]', "assumed"),
        ("pixi run a", "pixi.toml", '[tasks]\na = "ls"\n[target.linux-64.tasks]\na = "zork"', "unknown"),
        ("pixi run sync", "pixi.toml", "[tasks", "unknown"),
        ("pixi run flyctl deploy", "pixi.toml", "[tasks]", "assumed"),
        ("poetry run poe a", "pyproject.toml", f'[tool.poe.tasks]\na = ["b"]\nb.shell = "{UP}"', "assumed"),
        ("poe a", "pyproject.toml", f'[tool.poe.tasks]\na.sequence = [{{cmd = "{UP}"}}]', "assumed"),
        ("poe a", "pyproject.toml", '[tool.poe.tasks]\na.script = "shop:main"', "unknown"),
        ("poe a", "pyproject.toml", '[tool.poe.tasks]\na = "ls"', "no"),
        ("pdm run a", "pyproject.toml", f'[tool.pdm.scripts]\na = "ls"\npost_a.composite = ["{UP}"]', "assumed"),
        ("hatch run x:a", "pyproject.toml", f'[tool.hatch.envs.x.scripts]\na = ["b"]\nb = "{UP} {{args}}"', "assumed"),
        ("hatch run a", "hatch.toml", f'[envs.default.scripts]\na = "{UP}"', "assumed"),
        ("mise run a", "mise.toml", f'[tasks.a]\ndepends = ["b"]\nrun = "ls"\n[tasks.b]\nrun = ["{UP}"]', "assumed"),
        ("mise run a", "mise.toml", '[tasks.a]\ndepends = ["a"]', "unknown"),
        ("pipenv run a", "Pipfile", f'[scripts]\na = "{UP}"', "assumed"),
        ("deno task a", "deno.json", f'{{"tasks": {{"a": {{"dependencies": ["b"]}}, "b": "{UP}"}}}}', "assumed"),
        ("composer a", "composer.json", f'{{"scripts": {{"a": ["@b"], "b": "{UP}"}}}}', "assumed"),
    ],
)
def test_tasks_are_followed(tmp_path, command, file, text, status):
    add_files(tmp_path, {file: text})
    write(tmp_path, {"go": job(step(command, KEY))})
    assert statuses(tmp_path) == {"go": status}


def blocking_checks(root, *steps: dict) -> set[str]:
    write(root, {"check": job(*steps)}, on="pull_request")
    sources = config.from_sources(root, {"github_actions": {"path": ".github/workflows"}}, Scope())
    facts = [item[1] for item in defaults._pipeline_facts(sources, None) if isinstance(item, tuple)]
    return {check.of for fact in facts if isinstance(fact, Job) for check in fact.checks or () if check.blocks}


CONTAINER = "docker compose run --rm app --cov"


@pytest.mark.parametrize(
    ("check", "kind", "counts"),
    [
        (step("./scripts/test", ""), "tests", True),
        (step("./scripts/go", "", name="Test with pytest"), "tests", True),
        (step("./scripts/go", ""), "tests", False),
        (step(f"{CONTAINER} || true\ndocker compose down", "", name="Run tests"), "tests", False),
        (step("zork prepare\ngo generate", "", name="Run tests"), "tests", False),
        (step("pixi run test", ""), "tests", True),
        (step("zork package", ""), "build", True),
        (step("docker compose run app sh -c 'cd src && flake8 .'", ""), "lint", True),
        (step("docker compose run app sh -c 'flake8 .; true'", ""), "lint", False),
        (step("someone/preview@v1", "", **{"with": {"build": "yarn\nyarn build"}}), "build", True),
        (step("someone/preview@v1", "", **{"with": {"build": "true"}}), "build", False),
        (step("set +e\nflake8 && ls\nif [ $? -ne 0 ]; then exit 1; fi", ""), "lint", True),
        (step("set +e\nflake8 || ls\nif [ $? -ne 0 ]; then exit 1; fi", ""), "lint", False),
        (step("flake8 | tee log\ncode=${PIPESTATUS[0]}\nls\nexit $code", ""), "lint", True),
        (step("flake8 | tee log\ncode=${PIPESTATUS[1]}\nls\nexit $code", ""), "lint", False),
    ],
)
def test_checks_by_names_and_exit_codes(tmp_path, check, kind, counts):
    script = f"#!/bin/bash\n{CONTAINER}\ncode=$?\ndocker compose down\nexit $code\n"
    add_files(tmp_path, {"scripts/test": script, "scripts/go": script})
    assert (kind in blocking_checks(tmp_path, check)) is counts


OUTCOME = '"${{ steps.one.outcome }}"'


@pytest.mark.parametrize(
    ("summary", "counts"),
    [
        (step(f'if [ {OUTCOME} = failure ] || [ -n "$B" ]; then\n  exit 1\nfi', "", **{"if": "always()"}), True),
        (step('[ "$ONE" = success ] || exit 1', "", env={"ONE": "${{ steps.one.outcome }}"}), True),
        (step(f"[ {OUTCOME} = failure ] && echo failed\nexit 0", ""), False),
        (step(f'if [ {OUTCOME} = failure ] && [ -n "$B" ]; then exit 1; fi', ""), False),
        (step(f'[ -n "$B" ] && exit 0\nif [ {OUTCOME} = failure ]; then exit 1; fi', ""), False),
        (step(f"if [ {OUTCOME} = failure ]; then exit 1; fi", "", **{"if": "failure()"}), False),
    ],
)
def test_a_script_can_raise_the_outcome_of_a_step(tmp_path, summary, counts):
    linter = step("flake8", "", id="one", **{"continue-on-error": True})
    assert ("lint" in blocking_checks(tmp_path, linter, summary)) is counts


LOCAL = "export LIQUIBASE_COMMAND_URL=jdbc:postgresql://localhost/shop\nexport LIQUIBASE_COMMAND_PASSWORD="


@pytest.mark.parametrize(
    ("start", "password", "keys", "is_production"),
    [
        ("docker compose up -d postgres", "postgres", {}, False),
        ("sudo systemctl start postgresql", "postgres", {}, False),
        ("docker compose up -d postgres", "${{ secrets.DB_PASSWORD }}", {}, True),
        ("docker compose up -d postgres", "postgres", {"runs-on": "self-hosted"}, True),
        ("docker compose up -d postgres\nssh -fNL 5432:db:5432 shop.example", "postgres", {}, True),
        ("docker run -d example/sql-proxy db", "postgres", {}, True),
        ("ls", "postgres", {}, True),
    ],
)
def test_a_database_that_the_job_starts_is_not_production(tmp_path, start, password, keys, is_production):
    steps = step(start, ""), step(f"{LOCAL}{password}\nliquibase update", ""), step("flyctl deploy")
    write(tmp_path, {"deploy": job(*steps, environment="production", **keys)})
    assert ("deploy" in results(tmp_path, "migrations.before_deploy")) is is_production


def test_changes_of_one_target_have_one_stage(tmp_path):
    login = {"cf_password": "${{ secrets.CF_PASSWORD }}", "cf_space": "shop"}
    push = step("cloud-gov/cg-cli-tools@v1", "", name="Deploy to the sandbox", **{"with": login})
    task = {**login, "cf_command": "run-task shop --command 'python manage.py migrate'"}
    write(tmp_path, {"deploy": job(push, step("cloud-gov/cg-cli-tools@v1", "", **{"with": task}))})
    assert results(tmp_path, WATCHED) == {"deploy": "pass"}
    assert "deploys before it migrates" in messages(tmp_path, "migrations.before_deploy")


@pytest.mark.parametrize(("last", "is_deployment"), [("", False), (" && zork deploy", True)])
def test_a_container_that_only_installs_and_migrates_does_not_deploy(tmp_path, last, is_deployment):
    command = f"docker run --rm node:22 sh -c 'npm install && npx drizzle-kit push:mysql{last}'"
    write(tmp_path, {"go": job(step(command, "DATABASE_URL"), environment="production")})
    assert statuses(tmp_path) == {"go": "scope"}
    assert bool(results(tmp_path, WATCHED)) == is_deployment


@pytest.mark.parametrize(("name", "status"), [("DEPLOY_SCRIPT", "unknown"), ("BACKUP_SCRIPT", "fail")])
def test_a_deployment_script_in_a_variable_may_test_the_release(tmp_path, name, status):
    script = f'git pull\nsystemctl restart shop\nbash "${{{{ secrets.{name} }}}}"'
    write(tmp_path, {"deploy": job(over_ssh(script), environment="production")})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"deploy": status}
    assert "$(script)" not in messages(tmp_path, "credentials.not_on_argv")


@pytest.mark.parametrize(("command", "tool"), [("cargo deny check", "cargo-deny"), ("npm audit", "npm-audit")])
def test_an_audit_of_dependencies_has_the_name_of_its_tool(tmp_path, command, tool):
    write(tmp_path, {"scan": job({"run": f"{command} || true"})})
    assert f"with {tool} " in messages(tmp_path, "pipelines.scan_blocks")


@pytest.mark.parametrize(("keys", "is_proven"), [({}, True), ({"environment": "${{ vars.STAGE }}"}, False)])
def test_an_unknown_environment_may_define_a_variable_in_a_command(tmp_path, keys, is_proven):
    deploy = step("helm upgrade shop chart -n production ${{ vars.FLAGS }}", "KUBECONFIG")
    write(tmp_path, {"deploy": job(deploy, **keys)})
    assert ("fail" in results(tmp_path, "duties.two_people_at_least").values()) == is_proven


@pytest.mark.parametrize(("secret", "is_key"), [("DOPPLER_TOKEN", True), ("SLACK_WEBHOOK_URL", False)])
def test_a_migration_can_get_its_password_from_a_secret_manager(tmp_path, secret, is_key):
    load = {"uses": "other/load-env@v1", "with": {"token": f"${{{{ secrets.{secret} }}}}"}}
    write(tmp_path, {"go": job(load, {"run": "alembic upgrade head"}, environment="production")})
    assert (secret in messages(tmp_path, "credentials.workload_identity")) == is_key


@pytest.mark.parametrize(
    ("access", "runner", "may_push"),
    [("read", "ubuntu-24.04", False), ("write", "ubuntu-24.04", True), ("read", "self-hosted", True)],
)
def test_an_unknown_action_needs_access_to_push_an_image(tmp_path, access, runner, may_push):
    keys = {"permissions": {"packages": access}, "runs-on": runner}
    write(tmp_path, {"make": job({"uses": "other/publish-image@v1"}, **keys)}, {"push": {"tags": ["v*"]}})
    assert ("unknown" in results(tmp_path, "signatures.release_signs_digest").values()) == may_push


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        (step("pip-audit -f json -o a.json || true"), step("pip-audit"), "pass"),
        (step("npm audit --json", **{"continue-on-error": True}), step("npm audit --audit-level high"), "pass"),
        (step("npm audit || true"), step("npm audit --audit-level critical"), "fail"),
        (step("pip-audit -r a.txt || true"), step("pip-audit -r b.txt"), "fail"),
        (step("cd web; npm audit || true"), step("npm audit"), "fail"),
        (step("npm audit --prefix web || true"), step("npm audit"), "fail"),
        (step("uv run --project web pip-audit || true"), step("uv run pip-audit"), "fail"),
        (step("npm audit || true", **{"working-directory": "web"}), step("npm audit"), "fail"),
        (step("npm audit || true"), step("npm audit", **{"continue-on-error": True}), "fail"),
    ],
)
def test_a_scan_that_is_repeated_may_only_report(tmp_path, first, second, expected):
    write(tmp_path, {"scan": job(first, second)})
    assert results(tmp_path, "pipelines.scan_blocks") == {"scan": expected}
