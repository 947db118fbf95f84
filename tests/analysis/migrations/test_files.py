"""Files as people save them: encodings, and dumps beside migrations."""

import pytest

MADE = '<createTable tableName="parcel"><column name="label" type="text"/></createTable>'
LESS = '<dropColumn tableName="parcel" columnName="label"/>'
XML = """<?xml version="1.0" encoding="%s"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"><changeSet id="%s" author="ana">%s</changeSet></databaseChangeLog>"""
SQL = "--liquibase formatted sql\n--changeset ana:%s\n%s;\n"
YAML = "databaseChangeLog:\n  - changeSet: {id: '%s', author: ana, changes: [{sql: {sql: '%s'}}]}\n"
JSON = '{"databaseChangeLog": [{"changeSet": {"id": "%s", "author": "ana", "changes": [{"sql": {"sql": "%s"}}]}}]}'
STATEMENTS = "CREATE TABLE parcel (label text)", "ALTER TABLE parcel DROP COLUMN label"


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-be"])
@pytest.mark.parametrize(
    ("suffix", "first", "second"),
    [
        ("xml", XML % ("UTF-16", 1, MADE), XML % ("UTF-16", 2, LESS)),
        ("xml", XML % ("UTF-8", 1, MADE), XML % ("UTF-8", 2, LESS)),
        *(
            (suffix, *(text % pair for pair in enumerate(STATEMENTS)))
            for suffix, text in (("sql", SQL), ("yaml", YAML), ("json", JSON))
        ),
    ],
)
def test_changelogs_in_utf16(collect, encoding, suffix, first, second):
    """The byte order mark determines the encoding, also if an XML file declares another one."""
    files = {f"db/changelog/{name}.{suffix}": text for name, text in (("a", first), ("b", second))}
    data = {path: ("\ufeff" * (encoding == "utf-16-be") + text).encode(encoding) for path, text in files.items()}
    facts, gaps = collect(data | {"releases.yaml": f"v1: [db/changelog/a.{suffix}]\n"})
    lost = [fact.object for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert (lost, gaps) == (["parcel.label"], [])


def test_code_in_utf16_is_searched(collect):
    files = {
        "migrations/1_a.sql": "CREATE TABLE parcel (id int, label text);",
        "migrations/2_b.sql": "ALTER TABLE parcel DROP COLUMN label;",
        "src/Parcel.cs": 'db.Query("SELECT id, label FROM parcel");'.encode("utf-16"),
        "releases.yaml": "v1: [migrations/1_a.sql, src/Parcel.cs]\n",
    }
    assert collect(files)[0]["o/r/migrations/2_b.sql#drop parcel.label"].used_by == "src/Parcel.cs"


@pytest.mark.parametrize(
    ("dump", "unread"),
    [
        ("db/dump.sql", []),
        ("db/2026-11-01-backup.sql", []),
        ("migrations/0_baseline.sql", []),
    ],
)
def test_a_large_dump_hides_only_its_own_content(collect, dump, unread):
    """The other migrations and the code of the release are still read."""
    files = {
        "migrations/1_a.sql": "CREATE TABLE parcel (id int, label text, old text);",
        "migrations/2_b.sql": "ALTER TABLE parcel DROP COLUMN label; ALTER TABLE parcel DROP COLUMN old;",
        "app/a.py": "SELECT id, label FROM parcel",
        dump: "INSERT INTO parcel VALUES (1, 'aaaaaaaaaa');\n" * 400_000,
        "releases.yaml": f"v1: [migrations/1_a.sql, app/a.py, {dump}]\n",
    }
    facts, gaps = collect(files)
    assert [gap.path for gap in gaps if gap.kind == "schema_change"] == unread
    assert {fact.object: fact.unused for fact in facts.values() if type(fact).__name__ == "SchemaChange"} == {
        "parcel.label": False,
        "parcel.old": True,
    }


def test_the_file_that_also_names_the_table_shows_the_use(collect):
    files = {
        "migrations/1_a.sql": "CREATE TABLE parcel (id int, value text);",
        "migrations/2_b.sql": "ALTER TABLE parcel DROP COLUMN value;",
        "a.py": "value = 1",
        "b.py": 'query("SELECT value FROM parcel")',
        "releases.yaml": "v1: [migrations/1_a.sql, a.py, b.py]\n",
    }
    assert collect(files)[0]["o/r/migrations/2_b.sql#drop parcel.value"].used_by == "b.py"
