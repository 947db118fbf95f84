import random

import pytest

from auditor.analysis.migrations.releases.history import _Replay
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.scripts import step
from auditor.analysis.migrations.sql.reading import Readings
from auditor.analysis.migrations.steps import Folder
from auditor.readers.text.document import Document


def made(count):
    """Migrations that make tables, change them, and take some of it away."""
    folder, readings, out = Folder("m", "sql", dialect="postgres"), Readings(), []
    for number in range(count):
        table = f"t{number // 4}"
        text = [
            f"CREATE TABLE {table} (id bigint, a text);",
            f"ALTER TABLE {table} ADD COLUMN b text;",
            f"ALTER TABLE {table} DROP COLUMN IF EXISTS a;",
            f"DROP TABLE IF EXISTS t{number // 8};",
        ][number % 4]
        file = f"m/{number:04}.sql"
        out.append(step(folder, file, Document("", file, b""), text, file))
    readings.take_in(out, "postgres")
    return out


@pytest.mark.parametrize("seed", range(5))
def test_releases_that_share_migrations_are_replayed_as_if_each_were_alone(seed):
    """Whatever comes between, goes, or comes at the end, the schema is that of its migrations from the first on."""
    chance, steps = random.Random(seed), made(600)
    held = set(chance.sample(range(600), 100))
    replay = _Replay("")
    for _ in range(40):
        held |= set(chance.sample(range(600), chance.choice([0, 1, 20])))
        held -= set(chance.sample(sorted(held), chance.choice([0, 0, 1, 5])))
        before, now = replay.schema, [steps[number] for number in sorted(held)]
        changed = replay.switch_release(now)
        alone = Schema()
        alone.run(now)
        assert replay.schema.counts == alone.counts
        assert {name: set(table.columns) for name, table in replay.schema.tables.items()} == {
            name: set(table.columns) for name, table in alone.tables.items()
        }
        assert replay.schema.gone.keys() == alone.gone.keys()
        keys = before.counts.keys() | alone.counts.keys()
        assert {key for key in keys if before.counts.get(key, 0) != alone.counts.get(key, 0)} <= changed
        assert len(replay._marks) < 30


def test_a_call_that_was_released_long_ago_is_no_news(collect):
    """Also where an earlier migration made the program that it calls, which may take something away."""
    files = {
        "migrations/1_a.sql": "CREATE FUNCTION tidy() RETURNS void AS $$ DROP TABLE draft $$ LANGUAGE sql;",
        "migrations/2_b.sql": "SELECT tidy();",
        "migrations/3_c.sql": "SELECT tidy(), 1;",
    }
    _, gaps = collect({**files, "releases.yaml": "v1: [migrations/1_a.sql, migrations/2_b.sql]\n"})
    assert [gap.path for gap in gaps if gap.kind == "schema_change"] == ["o/r/migrations/3_c.sql"]


def test_changesets_that_say_the_same_are_two(collect):
    """A changelog that repeats one, and a changeset that other ones move in its file, stay what they are."""
    changeset = (
        '<changeSet id="%s" author="a"><addColumn tableName="t"><column name="c%s" type="int"/></addColumn></changeSet>'
    )
    log = (
        '<databaseChangeLog><changeSet id="0" author="a"><createTable tableName="t"/></changeSet>%s</databaseChangeLog>'
    )
    drop = '<changeSet id="d" author="a"><dropColumn tableName="t" columnName="c1"/></changeSet>'
    files = {
        "db/changelog/a.xml": log % (changeset % (1, 1) + changeset % (1, 1) + drop),
        "was.txt": log % (changeset % (1, 1)),
    }
    facts, _ = collect({**files, "releases.yaml": "v1: [{db/changelog/a.xml: was.txt}]\n"})
    migrations = [name for name, fact in facts.items() if type(fact).__name__ == "Migration"]
    assert len(migrations) == 4
    assert [fact.object for fact in facts.values() if type(fact).__name__ == "SchemaChange"] == ["t.c1"]
