"""Parts of migrations that are not read give no pass, and leave other results certain."""

import pytest

from auditor.model.facts.migrations import SchemaChange
from tests.analysis.migrations.builders import FILES

TEMPLATES = FILES | {
    "sql": ("sql", "%s"),
    "alembic": ("py", "from alembic import op\ndef upgrade():\n    %s\n"),
    "rails": ("rb", "class A < ActiveRecord::Migration[7.0]\n  def up\n    %s\n  end\nend\n"),
}


def migration(framework: str, code: str, number: int = 1) -> tuple[str, str]:
    suffix, template = TEMPLATES[framework]
    folder = {"py": "migrations/versions", "rb": "db/migrate"}.get(suffix, "migrations")
    return f"{folder}/2026010100000{number}_a.{suffix}", template % code


@pytest.mark.parametrize(
    ("framework", "code", "disabled"),
    [
        ("sql", "CALL tidy();", None),
        ("sql", "\\i settings.sql\n", None),
        ("sql", "SET lock_timeout = '${limit}';", None),
        ("sql", "SET lock_timeout TO DEFAULT; SET LOCAL lock_timeout = '5s';", 0),
        ("sql", "DO $$ DECLARE s text; BEGIN EXECUTE s; END $$;", None),
        ("sql", "DO $$ DECLARE s text; BEGIN EXECUTE format('DROP TABLE %I', s); END $$;", 0),
        ("sql", "CREATE VERTEX TYPE a;", 0),
        ("alembic", "tidy(op)", None),
        ("alembic", "op.execute(SETTINGS)", None),
        ("alembic", "op.execute(f'{SETTINGS}')", None),
        ("alembic", "op.execute(f'SET lock_timeout = {LIMIT}')", None),
        ("alembic", "op.drop_table(NAME)", 0),
        ("alembic", "op.drop_table(NAME); tidy(op)", None),
        ("rails", "tidy", None),
        ("rails", "Helper.drop_old_tables", None),
        ("rails", "execute File.read('a.sql')", None),
        ("rails", "Helper.tidy(connection)", None),
        ("rails", "disable_statement_timeout", 1),
        ("rails", "disable_statement_timeout { add_index :a, :b }", 1),
        ("rails", "Shop::User.delete_all", 0),
        ("knex", "knex.schema.dropTable(NAME)", 0),
        ("knex", "knex.raw(SETTINGS)", None),
    ],
)
def test_timeouts_are_unknown_only_if_an_unread_part_can_set_them(collect, framework, code, disabled):
    path, text = migration(framework, code)
    facts, gaps = collect({path: text})
    found = facts[f"o/r/{path}"].disabled_timeouts
    assert (None if found is None else len(found)) == disabled
    assert any(gap.kind == "migration.disabled_timeouts" for gap in gaps) == (disabled is None)


def find_changes(collect, framework: str, old: str, new: str) -> list[bool | None]:
    """Return True for each certain destructive change of a new migration, and None for each possible one."""
    files = dict([migration(framework, old), migration(framework, new, 2)])
    release = f"v1.0.0: [{min(files)}, app.js]"
    facts, gaps = collect(files | {"app.js": "query('SELECT id FROM users JOIN legacy')", "releases.yaml": release})
    changes = [fact for fact in facts.values() if isinstance(fact, SchemaChange) and fact.change != "lock"]
    return [change.released for change in changes] + [None for gap in gaps if gap.kind == "schema_change"]


ADD_REQUIRED = {
    "sequelize": "q.addColumn('users', 'a', {allowNull: false, defaultValue: %s})",
    "knex": "knex.schema.table('users', t => t.text('a').notNullable().defaultTo(%s))",
    "laravel": "Schema::table('users', fn ($t) => $t->text('a')->default(%s));",
    "ef": 'm.AddColumn<Guid>(name: "a", table: "users", defaultValue: %s);',
    "alembic": "op.add_column('users', sa.Column('a', sa.Text(), nullable=False, server_default=%s))",
    "rails": "add_column :users, :a, :text, null: false, default: %s",
}


@pytest.mark.parametrize(
    ("framework", "default", "expected"),
    [
        ("knex", "IMPORTED", [None]),
        ("knex", "IMPORTED['a']", [None]),
        ("sequelize", "IMPORTED ?? null", [None]),
        ("sequelize", "IMPORTED ?? 'a'", []),
        ("knex", "-0.5", []),
        ("laravel", "config('a')", [None]),
        ("laravel", "State::Open->value", []),
        ("ef", "Defaults.Owner", [None]),
        ("ef", "Guid.Empty", []),
        ("ef", "Array.Empty<byte>()", []),
        ("ef", "new byte[0]", []),
        ("alembic", "IMPORTED", [None]),
        ("alembic", "None", [True]),
        ("alembic", "sa.text('NULL')", [True]),
        ("alembic", "sa.func.now()", []),
        ("rails", "User::STATE", [None]),
        ("rails", "-> { 'now()' }", []),
        ("rails", "{}", []),
    ],
)
def test_an_imported_default_may_be_null(collect, framework, default, expected):
    old = "pass" if framework == "alembic" else ""
    assert find_changes(collect, framework, old, ADD_REQUIRED[framework] % default) == expected


@pytest.mark.parametrize(
    ("old", "new", "expected"), [("1", "STATE", [None]), ("STATE", "nil", [True]), ("STATE", "0.5", [])]
)
def test_an_imported_default_is_replaced(collect, old, new, expected):
    change = f"change_column_default :users, :a, {new}"
    assert find_changes(collect, "rails", ADD_REQUIRED["rails"] % old, change) == expected


@pytest.mark.parametrize(("table", "expected"), [("legacy", [None]), ("parcels", [])])
@pytest.mark.parametrize(
    ("framework", "code"),
    [
        ("sql", "DROP TABLE IF EXISTS NAME;"),
        ("sql", "DROP TABLE IF EXISTS NAME; CREATE TABLE NAME (id int);"),
        ("laravel", "Schema::dropIfExists('NAME'); Schema::create('NAME', fn ($t) => $t->id());"),
        ("rails", "create_table(:NAME, force: true) { |t| t.text :a }"),
    ],
)
def test_a_table_without_a_migration_may_exist_if_the_release_uses_it(collect, framework, code, table, expected):
    old = "CREATE TABLE users (id int);" if framework == "sql" else ""
    assert find_changes(collect, framework, old, code.replace("NAME", table)) == expected


@pytest.mark.parametrize(
    ("shorthands", "column", "expected"),
    [
        ("{label: {type: 'text', notNull: true}}", "'label'", [True]),
        ("{label: 'name', name: {type: 'text', notNull: true}}", "{type: 'label'}", [True]),
        ("{label: {type: 'text', notNull: true}}", "{type: 'label', notNull: false}", []),
        ("{label: {type: 'date', notNull: true, default: new PgLiteral('now()')}}", "'label'", []),
        ("{label: 'label'}", "'label'", [None]),
        ("IMPORTED", "'label'", [None]),
        ("undefined", "'label'", []),
    ],
)
def test_shorthands_apply_to_later_migrations(collect, shorthands, column, expected):
    old = f"}}; export const shorthands = {shorthands}; {{"
    assert find_changes(collect, "pgm", old, f"pgm.addColumns('users', {{a: {column}}})") == expected


@pytest.mark.parametrize(
    ("framework", "text", "is_unknown"),
    [
        ("knex", "import './tidy'; export const up = knex => 1", True),
        ("knex", "require('@/tidy'); exports.up = knex => 1", True),
        ("knex", "import 'dotenv/config'; import {A} from './a'; export const up = knex => 1", False),
        ("alembic", "from alembic import op\nfrom shared import upgrade", True),
        ("alembic", "from alembic import op\nupgrade = shared.tidy", True),
    ],
)
def test_an_import_can_run_unread_code(collect, framework, text, is_unknown):
    _, gaps = collect({migration(framework, "")[0]: text})
    assert any(gap.kind == "schema_change" for gap in gaps) == is_unknown
