"""Whole audits of migrations that use schema builders."""

import re

import pytest

from auditor.readers import git_example
from tests import auditing
from tests.analysis.migrations.builders import DROP, FILES

SQL = {
    "knex": 'knex.raw("%s")',
    "kysely": "await sql`%s`.execute(db)",
    "ef": 'm.Sql("%s");',
    "laravel": 'DB::statement("%s");',
    "ecto": 'execute "%s"',
}
INDEX = {
    "knex": "knex.schema.table('users', t => t.index('mail'))",
    "kysely": "await db.schema.createIndex('i').on('users').column('mail').execute()",
    "ef": 'm.CreateIndex("i", "users", "mail");',
    "laravel": "Schema::table('users', fn ($t) => $t->index('mail'));",
    "ecto": "create index(:users, [:mail])",
}
CONFIG = "organization: o\nsources: {repository: {path: ., migrations: [%s]}}"
POSTGRES = {"auditor.yaml": CONFIG % "{path: Migrations, tool: code, database: postgres}"}


@pytest.fixture
def audit(tmp_path_factory):
    """Return the failed and unknown results of a new migration after two released ones, by control."""

    def run(framework, code, files):
        root, (suffix, template) = tmp_path_factory.mktemp("r"), FILES[framework]
        paths = [f"Migrations/2026010{number}_a.{suffix}" for number in (1, 2, 3)]
        released = ["CREATE TABLE users (mail varchar(100))", "ALTER TABLE users ADD email text"]
        bodies = [*(SQL[framework] % text for text in released), code]
        tree = {path: template % body for path, body in zip(paths, bodies, strict=True)}
        tree["auditor.yaml"] = CONFIG % "{path: Migrations, tool: code}"
        tree["releases.yaml"] = f"v1.0.0: {paths[:2]}"
        for path, text in (tree | files).items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        git_example.create_histories(root)
        return {
            result.control.partition(".")[2]: result
            for result in auditing.audit(root).results
            if result.control.startswith(("migrations.lock", "migrations.expand"))
            and result.status not in {"pass", "not_applicable"}
        }

    return run


def statuses(results):
    return {control: result.status for control, result in results.items()}


@pytest.mark.parametrize(
    ("framework", "files", "status"),
    [
        ("knex", {}, "unknown"),
        ("knex", {"package.json": '{"dependencies": {"pg": "8", "sqlite3": "5"}}'}, "fail"),
        ("knex", {"package.json": '{"dependencies": {"mysql2": "3"}}'}, ""),
        ("knex", {"package.json": '{"dependencies": {"pg": "8", "mysql2": "3"}}'}, "unknown"),
        ("knex", {"other/package.json": '{"dependencies": {"mysql2": "3"}}'}, "unknown"),
        ("ef", {}, "unknown"),
        ("ef", {"App.csproj": '<PackageReference Include="Npgsql.EntityFrameworkCore.PostgreSQL" />'}, "fail"),
        ("laravel", {".env.example": "DB_CONNECTION=sqlite"}, "unknown"),
        ("laravel", {".env.example": "# DB_CONNECTION=mysql\nDB_CONNECTION=pgsql"}, "fail"),
        ("laravel", {"config/database.php": "<?php return ['default' => env('DB_CONNECTION', 'mysql')];"}, ""),
        ("ecto", {"mix.exs": '[{:myxql, "~> 0.7"}]'}, ""),
    ],
)
def test_the_project_determines_whether_an_index_locks_a_table(audit, framework, files, status):
    assert statuses(audit(framework, INDEX[framework], files)) == ({"lock_friendly": status} if status else {})


def test_a_random_default_locks_a_table(audit):
    code = "knex.schema.table('users', t => t.uuid('a').defaultTo(knex.fn.uuid()))"
    assert statuses(audit("knex", code, POSTGRES)) == {"lock_friendly": "fail"}


def test_no_control_passes_for_unread_code(audit):
    controls = ["expand_contract", "lock_friendly", "lock_timeouts"]
    assert statuses(audit("knex", "tidy(knex)", {})) == dict.fromkeys(controls, "unknown")


@pytest.mark.parametrize(
    ("version", "modifier", "status"),
    [("^10.1", "", ""), ("^10.1", "->nullable(false)", "fail"), ("~11.2", "", "fail"), ("^10|^11", "", "unknown")],
)
def test_a_changed_column_stays_nullable_before_laravel_11(audit, version, modifier, status):
    code = f"Schema::table('users', fn ($t) => $t->string('mail', 200){modifier}->change());"
    files = {"composer.json": f'{{"require": {{"laravel/framework": "{version}"}}}}'}
    assert statuses(audit("laravel", code, files)).get("expand_contract", "") == status


@pytest.mark.parametrize(
    ("name", "text"), [("tidy.js", "export { up } from '../a'"), ("Tidy1700.js", "module.exports = tidy()")]
)
def test_a_migration_without_its_own_code_is_unknown(collect, name, text):
    _, gaps = collect({"migrations/1_a.js": FILES["knex"][1] % "", f"migrations/{name}": text})
    assert ("schema_change", f"o/r/migrations/{name}") in [(gap.kind, gap.path) for gap in gaps]


def code_of_fix(result):
    return re.findall("`(.+?)`", result.findings[0].fix)


@pytest.mark.parametrize("framework", SQL)
def test_the_comment_of_the_fix_resolves_the_finding(audit, framework):
    drop = SQL[framework] % DROP
    [comment] = code_of_fix(audit(framework, drop, {})["expand_contract"])
    comment = comment.replace("FILE", f"20260102_a.{FILES[framework][0]}")
    assert not audit(framework, f"{drop} {comment}", {})


@pytest.mark.parametrize("framework", SQL)
def test_the_index_of_the_fix_resolves_the_finding(audit, framework):
    code, *settings = code_of_fix(audit(framework, INDEX[framework], POSTGRES)["lock_friendly"])
    suffix, template = FILES[framework]
    text = template % (SQL[framework] % code if code.startswith("CREATE") else code.replace("migrationBuilder", "m"))
    if start := {"knex": "exports.up", "laravel": "function up", "ecto": "def change"}.get(framework):
        text = text.replace(start, "\n".join([*settings[: 2 if framework == "ecto" else 1], start]))
    assert not audit(framework, "", POSTGRES | {f"Migrations/20260103_a.{suffix}": text})


def test_the_check_of_the_fix_resolves_the_finding_only_in_two_transactions(audit):
    require = "knex.schema.table('orders', t => t.dropNullable('note'))"
    statements = code_of_fix(audit("knex", require, POSTGRES)["lock_friendly"])
    assert "lock_friendly" in audit("knex", f"knex.raw('{';'.join(statements)}'); {require}", POSTGRES)
    assert "lock_friendly" not in audit("knex", f"knex.raw('{';COMMIT;'.join(statements)}'); {require}", POSTGRES)
