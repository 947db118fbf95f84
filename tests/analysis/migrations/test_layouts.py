import os
import subprocess
import sys

import pytest

from auditor.collect import discover
from tests.analysis.migrations.layouts import LESS, LOG, MADE, TABLE


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ({"migrations/001_a.sql": MADE}, {"migrations/002_b.sql": LESS}),
        ({"db/scripts/V1__a.sql": MADE}, {"db/scripts/V2__b.sql": LESS}),
        (
            {"internal/store/1_a.up.sql": MADE},
            {"internal/store/2_b.up.sql": LESS, "internal/store/2_b.down.sql": "SELECT 1"},
        ),
        ({"sql/schema/1_a.sql": "-- +goose Up\n" + MADE}, {"sql/schema/2_b.sql": "-- +goose Up\n" + LESS}),
        ({"x/1_a.sql": "-- migrate:up\n" + MADE}, {"x/2_b.sql": "-- migrate:up\n" + LESS}),
        ({"x/1.sql": "# --- !Ups\n" + MADE}, {"x/2.sql": "# --- !Ups\n" + LESS + "# --- !Downs\n"}),
        ({"x/1_a.sql": MADE + "-- //@UNDO\nDROP TABLE parcel;"}, {"x/2_b.sql": LESS + "-- //@UNDO\n"}),
        ({"prisma/migrations/1_a/migration.sql": MADE}, {"prisma/migrations/2_b/migration.sql": LESS}),
        ({"migrations/1_a/up.sql": MADE}, {"migrations/2_b/up.sql": LESS, "migrations/2_b/down.sql": "SELECT 1"}),
        ({"out/meta/_journal.json": '{"dialect": "postgresql"}', "out/0000_a.sql": MADE}, {"out/0001_b.sql": LESS}),
        ({"schema/atlas.sum": "h1:", "schema/1.sql": MADE}, {"schema/2.sql": LESS}),
        ({"db/up/0001_a.sql": MADE}, {"db/up/0002_b.sql": LESS}),
        ({"p/p.csproj": "dbup-postgresql", "p/Scripts/Script0001_A.sql": MADE}, {"p/Scripts/Script0002_B.sql": LESS}),
        ({"schema/delta/01/01a.sql": MADE}, {"schema/delta/02/less.sql": LESS}),
        (
            {"out/20260101000000_a/migration.sql": MADE, "out/20260101000000_a/snapshot.json": "{}"},
            {"out/20260201000000_b/migration.sql": LESS, "out/20260201000000_b/snapshot.json": "{}"},
        ),
        ({"store/migration/postgres/0.9/00__a.sql": MADE}, {"store/migration/postgres/0.10/00__b.sql": LESS}),
        ({"migrations/v1.2.0/9_a.sql": MADE}, {"migrations/v1.2.0/10_b.sql": LESS}),
        ({"db/migrations/2025/12/1_a.sql": MADE}, {"db/migrations/2026/01/1_b.sql": LESS}),
        ({"sqitch.plan": "%project=x\n\nstart 2026\nless 2026\n", "deploy/start.sql": MADE}, {"deploy/less.sql": LESS}),
        (
            {"db/x.xml": LOG % f'<changeSet id="1" author="a">{TABLE}</changeSet>'},
            {"db/y.sql": "--liquibase formatted sql\n--changeset Ana Lee: 2\n" + LESS},
        ),
    ],
)
def test_migrations_lie_where_their_tools_read_them(collect, first, second, tmp_path):
    """Names, marks in files and the settings of tools say what is a migration; the second drops what a release has.
    Without auditor.yaml they are found too."""
    facts, gaps = collect({**first, **second, "releases.yaml": f"v1: [{', '.join(first)}]\n"})
    lost = [fact for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert [(fact.change, fact.object, fact.released) for fact in lost] == [("drop column", "parcel.label", True)]
    assert gaps == []
    assert "repository" in discover.sources(discover.DiscoveryResult(tmp_path))


def test_databases_are_told_apart_by_the_names_of_files(collect):
    """Two dialects in one folder are two databases, and each has its own order."""
    files = {
        "migrations/1_a.mysql.up.sql": "CREATE TABLE `a` (b INT)",
        "migrations/1_a.postgres.up.sql": "CREATE TABLE a (b int)",
        "migrations/2_b.mysql.up.sql": "ALTER TABLE `a` MODIFY b BIGINT",
        "migrations/2_b.postgres.up.sql": "ALTER TABLE a ALTER b TYPE bigint",
        "releases.yaml": "v1: [migrations/1_a.mysql.up.sql, migrations/1_a.postgres.up.sql]\n",
    }
    facts, gaps = collect(files)
    assert gaps == []
    assert [fact.order for fact in facts.values() if type(fact).__name__ == "Migration"] == [0, 1, 0, 1]
    changes = [(fact.migration, fact.change) for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert changes == [("o/r/migrations/2_b.postgres.up.sql", "lock")]


@pytest.mark.parametrize(
    "now",
    [
        {"db/migrations/1_a.sql": MADE, "db/migrations/2_b.sql": LESS},
        {"migrations/0001_first.sql": MADE, "migrations/2_b.sql": LESS},
        {"migrations/2_base.sql": MADE + "CREATE TABLE crate (id int);", "migrations/3_b.sql": LESS},
    ],
)
def test_history_is_told_by_content(collect, now):
    """Moved, renamed and squashed files are what they were: the release has the column, and it goes once."""
    was = {"was/1_a.sql": MADE}
    facts, gaps = collect({**now, **was, "releases.yaml": "v1: [{migrations/1_a.sql: was/1_a.sql}]\n"})
    lost = [fact for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert [(fact.object, fact.before, fact.release) for fact in lost] == [("parcel.label", "v1", "")]
    assert gaps == []


def test_a_file_for_all_databases_gives_way_to_one_for_its_own(collect):
    """`2_b.up.sql` is for those without a file of their own; MySQL has one, which keeps the column."""
    files = {
        "migrations/1_a.up.sql": "CREATE TABLE a (b int, c int)",
        "migrations/2_b.up.sql": "ALTER TABLE a DROP COLUMN b",
        "migrations/2_b.mysql.up.sql": "ALTER TABLE a MODIFY b BIGINT",
        "migrations/3_c.mysql.up.sql": "ALTER TABLE a DROP COLUMN c",
        "releases.yaml": "v1: [migrations/1_a.up.sql]\n",
    }
    facts, gaps = collect(files)
    lost = {identity.rpartition("/")[2] for identity, fact in facts.items() if type(fact).__name__ == "SchemaChange"}
    assert lost == {"2_b.up.sql#drop a.b", "3_c.mysql.up.sql#drop a.c"}
    assert gaps == []


def test_what_states_the_schema_is_no_migration(collect):
    """sqlc and the like read the whole schema from a folder beside the migrations, where it is edited; a folder that
    alone makes its tables holds migrations."""
    whole = "CREATE TYPE kind AS ENUM (%s); CREATE TABLE parcel (id int PRIMARY KEY); CREATE INDEX i ON parcel (id);"
    files = {
        "db/migrations/1_a.sql": "-- +goose Up\n" + whole % "'a', 'b'",
        "sql/schema/v0.sql": whole % "'b'",
        "was.sql": whole % "'a', 'b'",
        "releases.yaml": "v1: [db/migrations/1_a.sql, {sql/schema/v0.sql: was.sql}]\n",
    }
    facts, gaps = collect(files)
    assert not any(type(fact).__name__ == "SchemaChange" for fact in facts.values())
    assert gaps == []
    (alone, _) = collect({"db/migrations/1_a.sql": "-- +goose Up\nCREATE TABLE other (id int);"})
    assert "o/r/sql/schema/v0.sql#drop kind" in alone


def test_only_the_grammar_tells_sqlite(collect):
    """A type may have any name there, also one of PostgreSQL."""
    files = {
        "migrations/1_a.sql": "CREATE TABLE user (id varchar PRIMARY KEY, settings jsonb);",
        "migrations/2_b.sql": "CREATE TABLE parcel (id varchar PRIMARY KEY, of varchar REFERENCES user ON DELETE CASCADE);",
    }
    assert collect(files)[1] == []


def test_without_postgresqls_grammar_its_changes_are_unknown(collect, monkeypatch):
    """There are platforms for which `pgparse` is not built."""
    monkeypatch.setitem(sys.modules, "pgparse", None)
    _, gaps = collect({"migrations/001_x.sql": "ALTER TABLE a ALTER COLUMN b SET DATA TYPE jsonb USING b::jsonb;"})
    assert any(gap.kind == "schema_change" and gap.path.startswith("o/r/migrations/001_x.sql") for gap in gaps)


@pytest.mark.parametrize(
    "path", ["Migrations/Migration_202602010900_Less.cs", "Migrations/1.2/Less.cs", "Db/LessMigration.cs"]
)
def test_migrations_of_fluentmigrator_are_not_supported(collect, path, tmp_path):
    """An attribute says which classes are migrations. Their files can have any name."""
    _, gaps = collect({path: '[Tags("a"), Migration(202602010900)]\npublic class Less : Migration {}'})
    assert {gap.kind for gap in gaps} == {"migration", "schema_change"}
    assert all("C#" in gap.reason for gap in gaps)
    assert "repository" in discover.sources(discover.DiscoveryResult(tmp_path))


GORMIGRATE = 'var all = []*gormigrate.Migration{{ID: "1"}%s}'


@pytest.mark.parametrize(
    ("path", "code"),
    [
        ("store/migrate.go", GORMIGRATE % ""),
        ("internal/db/versions.go", GORMIGRATE % ""),
        ("app/schema.go", GORMIGRATE % ""),
        ("store/migrations/users.go", "func init() { Migrations.MustRegister(up, down) }"),
        ("src/migration/AddUsers.ts", "export class AddUsers implements MigrationInterface {}"),
        ("db/migrations/users.js", "exports.up = (db) =>\n  db.schema.dropTable('users');"),
        ("Data/Migrations/Users.cs", "[Migration(1)] class Users {}"),
        ("migration/src/users.rs", "impl MigrationTrait for Migration {}"),
        ("db/migrations/users.php", "final class Users extends AbstractMigration {}"),
    ],
)
def test_the_library_identifies_a_migration_with_any_name(collect, path, code, tmp_path):
    _, gaps = collect({path: code})
    assert {(gap.kind, gap.path) for gap in gaps} == {("migration", f"o/r/{path}"), ("schema_change", f"o/r/{path}")}
    assert "repository" in discover.sources(discover.DiscoveryResult(tmp_path))


@pytest.mark.parametrize(("added", "kinds"), [("", {"migration"}), (', {ID: "2"}', {"migration", "schema_change"})])
def test_a_list_of_migrations_is_new_if_it_changed(collect, added, kinds):
    def release_long_ago(folder):
        environment = os.environ | dict.fromkeys(("GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"), "2025-01-01T00:00:00Z")
        for words in ("init -q", "add store/migrate.go", "commit -qm release", "tag v1.0.0"):
            command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *words.split()]
            subprocess.run(command, cwd=folder, env=environment, check=True)
        (folder / "store/migrate.go").write_text(GORMIGRATE % added)

    files = {"store/migrate.go": GORMIGRATE % "", "store/users.go": "package store"}
    assert {gap.kind for gap in collect(files, history=release_long_ago)[1]} == kinds
