from shutil import rmtree

import pytest

from tests.analysis.migrations.layouts import LESS, LOG, MADE, TABLE

SETS = '<changeSet id="%s" author="ana">%s</changeSet>'
INCLUDE = '<include file="%s" relativeToChangelogFile="true"/>'
FIRST = LOG % (SETS % (1, TABLE) + SETS % (2, '<dropTable tableName="draft"/>'))
THIRD = LOG % (SETS % (3, '<dropColumn tableName="parcel" columnName="label"/>'))


@pytest.mark.parametrize(
    ("then", "now", "expected"),
    [
        (
            {"prisma/migrations/1_a/migration.sql": MADE, "prisma/migrations/2_b/migration.sql": "SELECT 1"},
            {
                "packages/prisma/migrations/1_a/migration.sql": MADE,
                "packages/prisma/migrations/2_b/migration.sql": "SELECT 1",
                "packages/prisma/migrations/3_c/migration.sql": LESS,
            },
            ["parcel.label"],
        ),
        (
            {"db/all.xml": LOG % (INCLUDE % "start.xml"), "db/start.xml": FIRST},
            {"db/new.xml": LOG % (INCLUDE % "old/one.xml"), "db/old/one.xml": FIRST},
            [],
        ),
        (
            {"db/all.xml": LOG % (INCLUDE % "start.xml"), "db/start.xml": FIRST},
            {
                "app/db/new.xml": LOG % (INCLUDE % "one.xml" + INCLUDE % "two.xml"),
                "app/db/one.xml": FIRST,
                "app/db/two.xml": THIRD,
            },
            ["parcel.label"],
        ),
    ],
)
def test_what_moved_stays_what_it_is(collect, then, now, expected):
    """Migrations that have other names or folders than in the release are the same; what is new in them is found."""
    files = {**{f"old/{path}": text for path, text in then.items()}, **now}
    held = ", ".join(f"{{{path}: old/{path}}}" for path in then)
    facts, gaps = collect({**files, "releases.yaml": f"v1: [{held}]\n"}, history=lambda root: rmtree(root / "old"))
    lost = [fact for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert [(fact.object, fact.before) for fact in lost] == [(name, "v1") for name in expected]
    assert gaps == []


def changes(facts):
    return {name.partition("#")[2]: fact for name, fact in facts.items() if type(fact).__name__ == "SchemaChange"}


def test_a_migration_that_is_written_otherwise_says_the_same(collect):
    """What it does counts, not whether it says so by a model or in SQL."""
    code = "class A < ActiveRecord::Migration[8.0]\n  def up\n    if small?\n      %s\n    end\n  end\nend\n"
    files = {
        "db/migrate/1_a.rb": (
            "class A < ActiveRecord::Migration[8.0]\n  def up\n    create_table(:users) { |t| t.integer :plan }\n"
            "  end\nend\n"
        ),
        "db/migrate/2_b.rb": code % "execute 'UPDATE users SET plan = 1'",
        "was.rb": code % "User.update_all(plan: 1)",
        "releases.yaml": "v1: [db/migrate/1_a.rb, {db/migrate/2_b.rb: was.rb}]\n",
    }
    assert changes(collect(files)[0]) == {}


def test_what_goes_if_it_is_there_and_only_unread_code_made(collect):
    """Whether a release holds it is unknown where such code names it; what nothing names is not there."""
    files = {
        "migrations/1_a.go": "goose.AddMigration(up, down) // create table draft (id int, label text);"
        "create function noted() returns trigger as x; create trigger t before insert on draft execute function noted()",
        "migrations/2_b.sql": f"-- +goose Up\n{MADE}",
        "migrations/3_c.sql": "-- +goose Up\nDROP TABLE IF EXISTS draft; DROP TABLE IF EXISTS other; DROP VIEW IF EXISTS seen; "
        "DROP FUNCTION IF EXISTS noted();"
        "ALTER TABLE parcel DROP COLUMN IF EXISTS draft, DROP COLUMN IF EXISTS label;",
        "releases.yaml": "v1: [migrations/1_a.go, migrations/2_b.sql]\n",
    }
    lost = {name: fact.released for name, fact in changes(collect(files)[0]).items()}
    assert lost == {"drop draft": None, "drop parcel.label": True}


def test_what_goes_if_it_is_there_and_a_dump_of_rails_names(collect):
    """The tables of a gem come from its own schema; the dump of the release has them."""
    less = "class Less < ActiveRecord::Migration[8.0]\n  def change\n    drop_table %s, if_exists: true\n  end\nend\n"
    files = {
        "db/migrate/1_a.rb": less % ":never",
        "db/migrate/2_b.rb": less % ":pulses",
        "db/schema.rb": 'ActiveRecord::Schema[8.0].define do\n  create_table "pulses" do |t|\n  end\nend\n',
        "releases.yaml": "v1: [db/migrate/1_a.rb, db/schema.rb]\n",
    }
    assert list(changes(collect(files)[0])) == ["drop pulses"]


def test_a_statement_that_is_not_read_may_make_a_table_anew(collect):
    """Then whether the table is lost is unknown, and the statement is named too."""
    files = {
        "migrations/1_a.sql": MADE,
        "migrations/2_b.sql": "DROP TABLE parcel;\nCREATE TABLE parcel (id bigserial what);\nDROP TABLE other;",
        "releases.yaml": "v1: [migrations/1_a.sql]\n",
    }
    facts, gaps = collect(files)
    assert facts["o/r/migrations/2_b.sql#drop parcel"].released is None
    assert sorted(gap.kind for gap in gaps) == ["schema_change", "schema_change.released", "schema_change.released"]


@pytest.mark.parametrize(
    ("change", "unclear"),
    [
        ('<createTable tableName="a"><column name="b" type="CHAR(38)"/></createTable>', 0),
        ('<modifyDataType tableName="parcel" columnName="label" newDataType="text"/>', 1),
    ],
)
def test_modify_sql_beside_what_is_made(collect, change, unclear):
    """Another name for a type takes nothing away from a new table; an existing column may get another type."""
    words = '<modifySql dbms="mssql"><replace replace="CHAR(38)" with="UNIQUEIDENTIFIER"/></modifySql>'
    first = SETS % (1, TABLE)
    files = {"db/x.xml": LOG % (first + SETS % (2, change + words)), "was.txt": LOG % first}
    facts, gaps = collect({**files, "releases.yaml": "v1: [{db/x.xml: was.txt}]\n"})
    assert sum(gap.kind == "schema_change" for gap in gaps) == unclear
    assert not any(type(fact).__name__ == "SchemaChange" for fact in facts.values())
