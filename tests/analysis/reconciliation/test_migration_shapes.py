"""Containers, entry points and settings need a known shape before their service gets a ✓ for migrations."""

import json

import pytest

from auditor.analysis.reconciliation.containers import list_container_items, read_surroundings
from auditor.analysis.reconciliation.image_sources import list_source_items
from auditor.analysis.reconciliation.shapes.migrations import is_harmless, is_harmless_sql, list_schema_commands
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope
from auditor.model.place import At
from auditor.readers.text.yaml import parse

OWN = "ghcr.io/acme/shop"
SECRET = {"envFrom": [{"secretRef": {"name": "shop"}}]}
MOUNT = {"volumeMounts": [{"name": "files", "mountPath": "/mnt"}]}


def workload(kind, **container):
    pod = {
        "containers": [{"name": "app", "image": OWN, **container}],
        "volumes": [{"name": "files", "configMap": {"name": "shop"}}],
    }
    return parse(json.dumps({"kind": kind, "spec": {"template": {"spec": pod}}}))[0]


def list_unknown(folder, kind, data=None, **container):
    """Return the unknown commands and settings of a container."""
    node, config_map = workload(kind, **container), parse(json.dumps({"data": data or {}}))[0]
    objects = [("Deployment", "shop", workload("Deployment", **SECRET)), ("ConfigMap", "shop", config_map)]
    around = read_surroundings(objects, OWN.__eq__, CollectContext(folder, "", Scope()))
    items = list_container_items(node, "prod", lambda _: At(source=""), around)
    return [each.text if each.is_setting else each.command for each in items if each.command or each.is_setting]


@pytest.mark.parametrize(
    "script",
    [
        "node server.js",
        "exec java $OPTIONS -jar /app.jar",
        "/app/shop serve --skip-migrations",
        "dotnet Shop.dll",
        "python -m worker reminders",
        "python manage.py migrate && python manage.py collectstatic --noinput && gunicorn shop.wsgi -w $(nproc)",
        "bundle exec sidekiq & bundle exec rails server",
        "if [ $ROLE = worker ]; then exec shop work; else exec shop serve; fi",
        "./wait-for-it.sh db:5432 -- gosu app shop",
    ],
)
def test_an_ordinary_server_raises_no_question(tmp_path, script):
    assert list_unknown(tmp_path, "Deployment", command=["sh", "-c", script]) == []


@pytest.mark.parametrize(
    ("kind", "script", "unknown"),
    [
        ("Job", "until pg_isready; do sleep 1; done; goose status && goose up", []),
        ("Job", "psql -c 'SELECT 1' && curl -f http://shop/healthz", []),
        ("Job", "kubectl -n $NAMESPACE rollout restart deploy/shop", []),
        ("Job", "kubectl -n prod $VERB", ["kubectl -n prod ${VERB}"]),
        ("Job", "kubectl exec deploy/shop -- shop", ["kubectl exec deploy/…#f0e1 -- …"]),
        ("Job", "shop rebuild", ["shop rebuild"]),
        ("Job", "goose up && shop rebuild", ["shop rebuild"]),
        ("Job", 'goose "${VERB:-up}"', ["goose ${VERB}"]),
        ("Job", "python manage.py tidy", ["manage.py tidy"]),
        ("Job", "psql -c 'DELETE FROM carts'", ["psql -c …"]),
        ("Job", "shop 'unclosed", ["sh -c …"]),
        ("Deployment", "shop rebuild && shop serve", ["shop rebuild"]),
        ("Deployment", "/app/start.sh", ["/app/start.sh"]),
        ("Deployment", "exec $COMMAND", ["${COMMAND}"]),
        ("CronJob", "shop settle", []),
        ("CronJob", "shop db tidy", ["shop db …"]),
    ],
)
def test_each_command_before_the_application_must_be_recognized(tmp_path, kind, script, unknown):
    assert list_unknown(tmp_path, kind, command=["sh", "-c", script]) == unknown


@pytest.mark.parametrize(
    ("command", "text", "count"),
    [
        (["sh", "/mnt/run"], "echo ready", 0),
        (["sh", "/mnt/run"], "goose reset", 1),
        (["/mnt/run"], "#!/bin/sh\nshop rebuild\nshop serve", 1),
        (["/mnt/run"], "#!/usr/bin/python\nprint(1)", 1),
        (["python", "/mnt/other.py"], "", 1),
        (["psql", "-f", "/mnt/run"], "INSERT INTO plans VALUES ('a;b');", 0),
        (["psql", "-f", "/mnt/run"], "INSERT INTO plans VALUES (1); TRUNCATE carts;", 1),
    ],
)
def test_a_mounted_script_is_read_and_is_never_the_application(tmp_path, command, text, count):
    assert len(list_unknown(tmp_path, "CronJob", {"run": text}, command=command, **MOUNT)) == count


@pytest.mark.parametrize(("access", "unknown"), [({}, []), (SECRET, ["tool"])])
def test_third_party_software_counts_only_with_the_credential_of_a_service(tmp_path, access, unknown):
    assert list_unknown(tmp_path, "Job", image="quay.io/other/tool:1", **access) == unknown


@pytest.mark.parametrize(
    ("image", "args", "count"),
    [
        ("k8s-wait-for", ["job", "shop-migrate"], 0),
        ("k8s-wait-for", ["sh", "-c", "shop rebuild"], 1),
        ("kubectl", ["rollout", "restart", "deploy/shop"], 0),
        ("kubectl", ["run", "shop"], 1),
    ],
)
def test_the_image_of_a_listed_program_starts_this_program(tmp_path, image, args, count):
    assert len(list_unknown(tmp_path, "Job", image=f"quay.io/other/{image}:1", args=args, **SECRET)) == count


DDL = "SPRING_JPA_HIBERNATE_DDL_AUTO"
FROM_MAP = {"envFrom": [{"configMapRef": {"name": "shop"}}]}


@pytest.mark.parametrize(
    ("container", "data", "unknown"),
    [
        ({"env": [{"name": DDL, "value": "validate"}, {"name": "FLYWAY_URL", "value": "x"}]}, {}, []),
        ({"env": [{"name": DDL, "value": "update"}]}, {}, [DDL]),
        ({"env": [{"name": DDL, "valueFrom": {"secretKeyRef": {"name": "a", "key": "b"}}}]}, {}, [DDL]),
        (FROM_MAP, {DDL: "create"}, [DDL]),
        (FROM_MAP | {"env": [{"name": DDL, "value": "none"}]}, {DDL: "create"}, []),
        ({"env": [{"name": "JAVA_OPTS", "value": "-Dhibernate.hbm2ddl.auto=drop"}]}, {}, ["hibernate.hbm2ddl.auto"]),
        (MOUNT, {"flyway.conf": "flyway.cleanDisabled=false"}, ["flyway.cleanDisabled"]),
    ],
)
def test_a_switch_of_a_container_needs_a_listed_value(tmp_path, container, data, unknown):
    assert list_unknown(tmp_path, "Deployment", data, **container) == unknown


def start(text, **files):
    return {"Dockerfile": f"FROM alpine\n{text}\n", **files}


def entry(script):
    text = 'COPY docker/entry.sh /bin/entry\nENTRYPOINT ["entry"]\nCMD ["node", "server.js"]'
    return start(text) | {"docker/entry.sh": f'#!/bin/sh\n{script}\nexec "$@"\n'}


def package(script):
    return start("CMD npm start") | {"package.json": json.dumps({"scripts": {"start": f"{script} && next start"}})}


SPRING = "spring: {jpa: {hibernate: {ddl-auto: create}}}"


@pytest.mark.parametrize(
    ("files", "unknown"),
    [
        (start('CMD ["node", "server.js"]'), []),
        (start("CMD goose up && exec shop"), []),
        (start("CMD goose redo && exec shop"), ["goose redo"]),
        (start('CMD ["shop"]\nFROM alpine AS test\nCMD goose reset'), []),
        ({"Dockerfile.dev": "FROM alpine\nCMD goose reset"}, []),
        (start("CMD [shop"), ["Dockerfile"]),
        (start('ENTRYPOINT ["entry.sh"]\nCMD ["node", "server.js"]'), []),
        (start('ENTRYPOINT ["entry.sh"]\nCMD ["goose", "redo"]'), ["goose redo"]),
        (start('WORKDIR /app\nCOPY . .\nCMD ["/opt/run.sh", "--quiet"]'), []),
        (start('WORKDIR /app\nCOPY . .\nCMD ["/app/run.sh"]'), ["/app/run.sh"]),
        (start('COPY --from=tools /run.sh /bin/\nCMD ["run.sh"]'), ["run.sh"]),
        (start('CMD ["migrate.sh", "shop"]'), ["migrate.sh …#8d90"]),
        (entry("alembic upgrade head"), []),
        (entry("shop rebuild"), ["shop rebuild"]),
        (package("prisma migrate deploy"), []),
        (package("prisma db push"), ["prisma db push"]),
        (start(f"ENV A=b {DDL}=create"), [DDL]),
        ({"flyway.conf": "flyway.url=jdbc:x\n# flyway.cleanDisabled=false\nflyway.cleanDisabled=true"}, []),
        ({"flyway.conf": "flyway.cleanDisabled=false"}, ["flyway.cleanDisabled"]),
        ({"flyway.toml": '[environments.a]\nurl = "x"\n[flyway]\ninitSql = "x"'}, ["flyway.initSql"]),
        ({"liquibase.properties": "changeLogFile: a.xml\ndropFirst: true"}, ["dropFirst"]),
        ({"src/main/resources/application.yml": SPRING}, ["spring.jpa.hibernate.ddl-auto"]),
        ({"src/test/resources/application.yml": SPRING, "application-local.yml": SPRING}, []),
        ({"application.yml": f"a: b\n---\nspring.config.activate.on-profile: dev\n{SPRING}"}, []),
        ({"application.properties": "%dev.quarkus.flyway.clean-at-start=true"}, []),
    ],
)
def test_entry_points_and_settings_files_need_a_known_shape(tmp_path, files, unknown):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    place = RepositoryRoot(name="acme/shop", root=tmp_path, codeowners_root=tmp_path)
    items = list_source_items(place, list(files), ["acme/shop/migrations"], CollectContext(tmp_path, "", Scope()))
    assert [item.command or item.text for _, item in items if not (item.selectors or item.selects)] == unknown


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("goose -dir db postgres $URL status", True),
        ("rails db:migrate:status", True),
        ("manage.py migrate --check", True),
        ("prisma migrate status", True),
        ("redis-cli ping", True),
        ("shop --version", True),
        ("shop wipe logs", False),
        ("shop check", False),
        ("shop build", False),
        ("shop test", False),
        ("shop cache:rebuild", False),
        ("shop restore --version 3", False),
        ("rake wipe:logs", False),
        ("manage.py wipe logs --list", False),
    ],
)
def test_a_word_is_harmless_only_for_the_programs_that_define_it(command, expected):
    assert is_harmless(command.split()) == expected


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("shop migrate --env prod status", False),
        ("./migrate.sh status", False),
        ("npm run db:types:generate", False),
        ("shop wait job/migrate", False),
        ("shop db wipe logs", True),
        ("shop db:wipe logs", True),
        ("shop migrate --table logs", True),
    ],
)
def test_an_operand_does_not_excuse_a_command_that_names_the_schema(command, expected):
    assert any(list_schema_commands(command)) == expected


@pytest.mark.parametrize(
    ("sql", "expected"),
    [
        ("\\c shop\nSELECT count(*), now() FROM a WHERE id IN (1) /* drop */; -- it's done", True),
        ("INSERT INTO \"plans\" (id, name) VALUES (1, 'drop(') ON CONFLICT (id) DO UPDATE SET name = 'a'", True),
        ("GRANT SELECT, DELETE ON carts TO shop; SET lock_timeout = '5s'; VACUUM (ANALYZE) carts", True),
        ("SELECT 'CREATE DATABASE a' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'a')\\gexec", True),
        ("\\c shop\nDROP TABLE a", False),
        ("select wipe_all()", False),
        ('SELECT * FROM "count"(), shop.now ()', False),
        ("INSERT INTO log VALUES (wipe_all())", False),
        ("SELECT * INTO b FROM a", False),
        ("SELECT 'DROP TABLE a' \\gexec", False),
        ("SELECT 1\nDELETE FROM carts", False),
        ("BEGIN wipe_all(); COMMIT", False),
        ("SELECT 1 /* it's */; DROP TABLE a; /* it's */", False),
        ("\\lo_unlink 7", False),
    ],
)
def test_each_part_of_a_statement_must_be_listed(sql, expected):
    assert is_harmless_sql(sql) == expected


@pytest.mark.parametrize(
    ("script", "count"),
    [
        ("goose -dir db -table=versions -v up", 0),
        ("python manage.py migrate --no-input", 0),
        ("php artisan migrate --force", 0),
        ("rails db:migrate RAILS_ENV=production", 0),
        ("flyway -url=$URL -configFiles=db/flyway.conf -initSql='SET lock_timeout = 5' migrate", 0),
        ("liquibase --changelog-file db.xml -Downer=shop update", 0),
        ("mvn -B -DskipTests flyway:migrate -Dflyway.url=$URL", 0),
        ("goose -no-versioning up", 1),
        ("python manage.py migrate --fake", 1),
        ("rails db:migrate VERSION=20240101", 1),
        ("flyway -configFiles=flyway-dev.conf migrate", 1),
        ("flyway -initSql='DELETE FROM carts' migrate", 1),
    ],
)
def test_each_option_of_a_migration_tool_must_be_listed(tmp_path, script, count):
    assert len(list_unknown(tmp_path, "Job", command=["sh", "-c", script])) == count
