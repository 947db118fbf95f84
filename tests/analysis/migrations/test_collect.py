import pytest

from auditor.analysis.migrations import code_markers, documents, presence
from auditor.analysis.migrations.liquibase.xml import parse
from auditor.readers.text.yaml import TextError

RELEASES = "v1.0.0: [%s]\n"


def orders(facts):
    return {
        identity.rpartition("/")[2]: fact.order
        for identity, fact in facts.items()
        if type(fact).__name__ == "Migration"
    }


def test_versions_compare_as_numbers(collect):
    """flyway: 10 comes after 9, 1.1 after 1, nested folders are read, undo scripts are none, repeatable ones come last."""
    files = {
        f"db/migration/{name}": "SELECT 1;"
        for name in ("V9__a.sql", "V10__b.sql", "x/V1_1__c.sql", "V1__d.sql", "U1__d.sql", "R__e.sql")
    }
    facts, gaps = collect(files)
    assert orders(facts) == {"V1__d.sql": 0, "V1_1__c.sql": 1, "V9__a.sql": 2, "V10__b.sql": 3, "R__e.sql": 4}
    assert gaps == []


def test_two_of_one_number_have_no_order(collect):
    """Neither is first: both orders are gaps."""
    facts, gaps = collect({"migrations/1_a.sql": "SELECT 1;", "migrations/001_b.sql": "SELECT 1;"})
    assert orders(facts) == {"1_a.sql": None, "001_b.sql": None}
    assert [gap.kind for gap in gaps] == ["migration.order"] * 2


@pytest.mark.parametrize(
    ("path", "tool"),
    [
        ("migrations/2026_x/up.sql", "sql"),
        ("prisma/migrations/20260101_x/migration.sql", "sql"),
        ("db/changes/001_x.sql", "sql"),
        ("app/migrations/0001_initial.py", "code"),
        ("alembic/versions/ab12_x.py", "code"),
        ("db/migrate/20260101_x.rb", "code"),
    ],
)
def test_where_migrations_lie(collect, path, tool):
    """Folders of the usual tools are found, those of programming languages too; what is not read there is said."""
    facts, gaps = collect({path: "SELECT 1;"})
    assert [fact.tool for fact in facts.values() if type(fact).__name__ == "MigrationFolder"] == [tool]
    assert ("schema_change" in {gap.kind for gap in gaps}) is (tool == "code")


@pytest.mark.parametrize(
    "path",
    [
        "tests/migrations/001_x.sql",
        "queries/001_top.sql",
        "src/migrate.py",
        "migrations/README.md",
        "k8s/migrations.yaml",
        "vendor/x/migrations/1_x.sql",
    ],
)
def test_what_is_no_migration(collect, path):
    """Tests, queries, programs and vendored code make no repository one with migrations."""
    facts, gaps = collect({path: "DROP TABLE x;"})
    assert (facts, gaps) == ({}, [])


@pytest.mark.slow
def test_a_large_migration_is_read(collect):
    """50,000 lines, and the drop at their end is found."""
    facts, gaps = collect(
        {
            "migrations/001_x.sql": "CREATE TABLE a (b text);",
            "migrations/002_x.sql": "INSERT INTO a (b) VALUES ('x');\n" * 50_000 + "ALTER TABLE a DROP COLUMN b;",
            "releases.yaml": "v1.0.0: [migrations/001_x.sql]\n",
        }
    )
    assert facts["o/r/migrations/002_x.sql#drop a.b"].at.line == 50_001
    assert gaps == []


def test_a_file_that_is_too_large_is_a_gap(collect):
    """The folder is known, but not what the file contains."""
    facts, gaps = collect({"migrations/001_x.sql": b"-" * (9 * 1024 * 1024)})
    assert list(facts) == ["o/r/migrations/"]
    assert {(gap.kind, gap.path) for gap in gaps} == {
        ("migration", "o/r/migrations/001_x.sql"),
        ("schema_change", "o/r/migrations/001_x.sql"),
    }


def test_timeouts_that_are_switched_off(collect):
    """Statements that wait without end are remarked, a sound value is not."""
    facts, _ = collect(
        {
            "migrations/001_x.sql": (
                "SET lock_timeout = '5s';\nSET LOCAL statement_timeout TO '0';\n"
                "ALTER ROLE app SET lock_timeout = 0ms;\nINSERT INTO t VALUES ('SET lock_timeout = 0');"
            )
        }
    )
    assert [(timeout.message, timeout.at.line) for timeout in facts["o/r/migrations/001_x.sql"].disabled_timeouts] == [
        ("`statement_timeout` is disabled.", 2),
        ("`lock_timeout` is disabled.", 3),
    ]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Migrations are forward-only.\nDrops go through expand/contract.", ["forward-only", "expand/contract"]),
        (
            "- Every schema change rolls forward.\n- Expand, backfill, contract for columns.",
            ["forward-only", "expand/contract"],
        ),
        ("# Migrations are forward-only and expand/contract\n", []),
        ("Forward-only migrations\n-----------------------\n", []),
        ("Migrations: TODO forward-only, expand/contract here", []),
        ("Migrations are not forward-only here", []),
        ("For our migrations expand/contract is optional and rarely done", []),
        ("```\nMigrations are forward-only, expand/contract\n```", []),
        ("<!-- Migrations are forward-only -->", []),
        ("Our roadmap rolls forward; teams expand before they contract.", []),
        ("", []),
    ],
)
def test_what_documents_say(text, expected):
    """Sentences count; headings, code, comments, plans and what is taken back do not."""
    assert documents.documented_policies(text)[0] == expected


@pytest.mark.parametrize(
    "data",
    [
        b'<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>',
        b'<!DOCTYPE a [<!ENTITY % b SYSTEM "file:///etc/passwd"> %b;]><a/>',
        b'<!DOCTYPE a SYSTEM "http://x/y.dtd" [<!ENTITY b SYSTEM "z">]><a>&b;</a>',
        b"<a>" * 100,
        b"<a><b></a>",
        b"",
        b'<?xml version="1.0" encoding="nonsense"?><a/>',
        b"\xff\xfe\x00",
    ],
)
def test_hostile_xml_is_refused(data):
    """Nothing is expanded or fetched; the reason is one clause."""
    with pytest.raises(TextError):
        parse(data)


def test_changelogs_that_include_each_other(collect):
    """A circle of includes ends, and is said."""
    log = "databaseChangeLog:\n- include: {file: %s, relativeToChangelogFile: true}\n"
    _, gaps = collect({"db/changelog/a.yaml": log % "b.yaml", "db/changelog/b.yaml": log % "a.yaml"})
    assert any("includes itself" in gap.reason for gap in gaps)


def test_an_included_folder_is_read_in_order(collect):
    """`includeAll` takes the files of its folder by name, plain SQL too, and they are not read twice."""
    files = {
        "db/changelog/master.yaml": "databaseChangeLog:\n- includeAll: {path: sql/, relativeToChangelogFile: true}\n",
        "db/changelog/sql/002_b.sql": "ALTER TABLE a DROP COLUMN x;",
        "db/changelog/sql/001_a.sql": "CREATE TABLE a (x INT);",
    }
    facts, _ = collect(files)
    assert orders(facts) == {"001_a.sql#raw": 0, "002_b.sql#raw": 1}
    assert [fact.tool for fact in facts.values() if type(fact).__name__ == "MigrationFolder"] == ["liquibase"]


def test_a_picture_in_an_insert_takes_no_longer_than_other_text(collect):
    """Half a megabyte of one word is read within the time that every test has."""
    picture = "89504e47" * 65536
    facts, _ = collect({"migrations/001_x.sql": f"INSERT INTO t VALUES ('\\x{picture}');"})
    assert "o/r/migrations/001_x.sql" in facts


def test_each_language_with_a_marker_is_searched():
    assert code_markers._MARKERS.keys() == set(presence.LANGUAGES.values())
