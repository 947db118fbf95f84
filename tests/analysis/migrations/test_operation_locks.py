"""Whole audits of the locks that the operations of Alembic, Django and Rails take."""

import re

import pytest

from auditor.readers import git_example
from tests import auditing

FRAMEWORKS = {
    "alembic": (
        "alembic/versions/{}_a.py",
        "from alembic import op\nrevision = '{number}'\ndown_revision = {previous}\ndef upgrade():\n    {code}\n",
        "op.create_table('users', sa.Column('mail', sa.Text), sa.Column('id', sa.Integer, nullable=False))",
    ),
    "django": (
        "shop/migrations/000{}_a.py",
        "from django.db import migrations\nclass Migration(migrations.Migration):\n    operations = [{code}]\n",
        "CreateModel('User', [('mail', TextField(null=True)), ('name', TextField(db_index=True))], {'db_table': 'u'})",
    ),
    "rails": (
        "db/migrate/2026010100000{}_a.rb",
        "class A < ActiveRecord::Migration[8.0]\n  def change\n    {code}\n  end\nend\n",
        "create_table(:users) { |t| t.text :mail }",
    ),
}
POSTGRES = {"requirements.txt": "psycopg[binary]==3.3\n", "Gemfile": "gem 'pg'\n"}
INDEX = {
    "alembic": "op.create_index('i', 'users', ['mail'])",
    "django": "AddIndex('user', Index(fields=['mail'], name='i'))",
    "rails": "add_index :users, :mail",
}


@pytest.fixture
def audit(tmp_path_factory):
    """Return the results of the control for new migrations after a released one."""

    def run(framework, *new, files=POSTGRES):
        root, (path, template, first) = tmp_path_factory.mktemp("r"), FRAMEWORKS[framework]
        tree = {
            path.format(number): template.format(code=code, number=number, previous=repr(str(number - 1)))
            for number, code in enumerate([first, *new], 1)
        }
        tree["auditor.yaml"] = "organization: o\nsources: {repository: {path: .}}"
        tree["releases.yaml"] = f"v1.0.0: [{path.format(1)}]"
        for name, text in (tree | files).items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        git_example.create_histories(root)
        results = auditing.audit_control(root, "migrations.lock_friendly")
        return [result for result in results if result.status in {"fail", "unknown"}]

    return run


def status_of(results):
    return "".join({result.status for result in results})


@pytest.mark.parametrize(
    ("framework", "code", "status"),
    [
        *((framework, code, "fail") for framework, code in INDEX.items()),
        ("alembic", "op.create_index('i', 'users', ['mail'], postgresql_concurrently=True)", ""),
        ("alembic", "op.create_index('i', 'users', ['mail'], postgresql_concurrently=is_live())", "unknown"),
        ("alembic", "op.create_index('i', f'{prefix}s', ['mail'])", "unknown"),
        ("alembic", "op.create_table('a', sa.Column('b', sa.Text)); op.create_index(op.f('i'), 'a', ['b'])", ""),
        ("alembic", "with op.batch_alter_table('users') as b: b.create_index('i', ['mail'])", "fail"),
        ("alembic", "op.add_column('users', sa.Column('a', sa.Text, index=True))", "fail"),
        (
            "alembic",
            "op.add_column('users', sa.Column('a', sa.Uuid, server_default=sa.func.gen_random_uuid()))",
            "fail",
        ),
        ("alembic", "op.add_column('users', sa.Column('a', sa.DateTime, server_default=sa.text('now()')))", ""),
        ("alembic", "op.add_column('users', sa.Column('a', sa.Text, index=is_large()))", "unknown"),
        ("alembic", "op.alter_column('users', 'mail', nullable=False)", "fail"),
        ("alembic", "op.alter_column('users', 'id', nullable=False)", ""),
        ("django", "AddIndexConcurrently('user', Index(fields=['mail'], name='i'))", ""),
        ("django", "CreateModel('A', [], {'db_table': 'b'}), AddIndex('a', Index(fields=['id'], name='i'))", ""),
        ("django", "SeparateDatabaseAndState(state_operations=[AddIndex('user', Index(name='i'))])", ""),
        ("django", "AddField('user', 'team', ForeignKey('a.B', null=True))", "fail"),
        ("django", "AddField('user', 'team', ForeignKey('a.B', null=True, db_index=False))", ""),
        ("django", "AddField('user', 'key', UUIDField(db_default=RandomUUID()))", "fail"),
        ("django", "AlterField('user', 'mail', TextField(null=True, db_index=True))", "fail"),
        ("django", "AlterField('user', 'mail', TextField())", "fail"),
        ("django", "AlterField('user', 'name', TextField(db_index=True, help_text='a'))", ""),
        ("django", "AlterField('user', 'name', TextField(unique=True))", "fail"),
        ("django", "AddField('user', 'team', OneToOneField('a.B', null=True, db_index=False))", "fail"),
        ("django", "AlterField('other', 'name', TextField(help_text='a'))", "unknown"),
        ("rails", "add_index :users, :mail, algorithm: :concurrently", ""),
        ("rails", "add_index :users, :id, algorithm: :concurrently; add_index :users, :mail", "fail"),
        ("rails", "add_index :users, :mail, **OPTIONS", "unknown"),
        ("rails", "add_column :users, :number, :bigserial", "fail"),
        ("rails", "add_index :users, :mail, algorithm: algorithm_for(:users)", "unknown"),
        ("rails", "create_table(:a) { |t| t.references :b }; add_index :a, :c", ""),
        ("rails", "change_table(:users) { |t| t.index :mail }", "fail"),
        ("rails", "change_table(:users) { |t| t.text :a, index: true }", "fail"),
        ("rails", "change_table(:users) { |t| t.text :a }", ""),
        ("rails", "add_reference :users, :team", "fail"),
        ("rails", "add_reference :users, :team, index: false", ""),
        ("rails", "add_column :users, :key, :uuid, default: -> { 'gen_random_uuid()' }", "fail"),
        ("rails", "add_column :users, :seen, :datetime, default: -> { 'now()' }", ""),
        ("rails", "change_column_null :users, :mail, false", "fail"),
    ],
)
def test_an_operation_locks_a_table_like_its_sql(audit, framework, code, status):
    assert status_of(audit(framework, code)) == status


CHECKS = {
    "alembic": (
        "op.create_check_constraint(op.f('c'), 'users', 'mail IS NOT NULL', postgresql_not_valid=True)",
        "op.execute('ALTER TABLE users VALIDATE CONSTRAINT c')",
        "op.drop_constraint('c', 'users')",
        "op.alter_column('users', 'mail', nullable=False)",
    ),
    "django": (
        "AddConstraintNotValid('user', CheckConstraint(condition=Q(('mail__isnull', False)), name='c'))",
        "ValidateConstraint('user', 'c')",
        "RemoveConstraint('user', 'c')",
        "AlterField('user', 'mail', TextField())",
    ),
    "rails": (
        "add_check_constraint :users, 'mail IS NOT NULL', name: 'c', validate: false",
        "validate_check_constraint :users, name: 'c'",
        "remove_check_constraint :users, name: 'c'",
        "change_column_null :users, :mail, false",
    ),
}


@pytest.mark.parametrize("framework", CHECKS)
def test_only_a_validated_check_avoids_the_lock_of_a_mandatory_column(audit, framework):
    check, validate, remove, require = CHECKS[framework]
    assert not audit(framework, check, validate, require)
    assert status_of(audit(framework, check, require)) == "fail"
    assert status_of(audit(framework, f"{check}{',' if framework == 'django' else ';'} {validate}")) == "fail"
    assert status_of(audit(framework, check, validate, remove, require)) == "fail"


@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_a_new_table_with_indexes_needs_no_history(collect, framework):
    path, template, first = FRAMEWORKS[framework]
    code = f"{first}{',' if framework == 'django' else ';'} {INDEX[framework]}"
    assert collect(POSTGRES | {path.format(1): template.format(code=code, number=1, previous=None)})[1] == []


@pytest.mark.parametrize(
    ("framework", "files", "status"),
    [
        ("alembic", {}, "unknown"),
        ("alembic", {"requirements.txt": "SQLAlchemy[postgresql]", "dev-requirements.txt": "aiosqlite"}, "fail"),
        ("alembic", {"pyproject.toml": 'dependencies = ["PyMySQL"]'}, ""),
        ("alembic", {"pyproject.toml": 'dependencies = ["asyncpg", "aiosqlite"]'}, "fail"),
        ("django", {"requirements/base.txt": "mysqlclient==2.2\n# psycopg2\n"}, ""),
        ("rails", {"Gemfile": "gem 'trilogy'"}, ""),
        ("rails", {}, "unknown"),
    ],
)
def test_the_project_determines_the_database(audit, framework, files, status):
    assert status_of(audit(framework, INDEX[framework], files=files)) == status


def test_the_finding_names_the_new_migration_if_it_sorts_before_a_released_one(collect):
    path, template, first = FRAMEWORKS["rails"]
    codes = {1: first, 2: "add_index :users, :id", 3: INDEX["rails"]}
    files = {path.format(number): template.format(code=code) for number, code in codes.items()}
    releases = f"v1.0.0: [{path.format(1)}, {path.format(3)}]"
    facts, _ = collect(POSTGRES | files | {"releases.yaml": releases})
    assert [name for name in facts if "#lock" in name] == [f"o/r/{path.format(2)}#lock users"]


def test_the_declared_database_ends_the_question(audit):
    config = "organization: o\nsources: {repository: {path: ., migrations: [{path: shop/migrations, database: %s}]}}"
    for database, status in (("sqlite", ""), ("postgres", "fail")):
        assert status_of(audit("django", INDEX["django"], files={"auditor.yaml": config % database})) == status


def test_the_fix_for_rails_resolves_the_finding(audit):
    [result] = audit("rails", INDEX["rails"])
    for_index, _, for_reference, *_ = re.findall("`(.+?)`", result.findings[0].fix)
    assert not audit("rails", f"add_index :users, :mail, {for_index}; add_reference :users, :team, {for_reference}")


@pytest.mark.parametrize(("framework", "line"), [("alembic", 5), ("django", 3), ("rails", 3)])
def test_a_syntax_error_has_its_line_and_the_next_step(collect, framework, line):
    path, template, _ = FRAMEWORKS[framework]
    _, gaps = collect({path.format(1): template.format(code="drop_table ))", number=1, previous=None)})
    assert [(gap.line, gap.hint) for gap in gaps if gap.kind == "schema_change"] == [
        (line, "Correct the syntax in this line.")
    ]
