"""SQL files that are large because they contain rows."""

import pytest

from auditor.analysis.migrations.sql.dumps import remove_rows
from auditor.model.facts.migrations import SchemaChange
from auditor.readers.text.files import MAX_BYTES

MADE = "CREATE TABLE users (id int PRIMARY KEY, mail text, nick text);\n"


def repeated(text):
    return text * (MAX_BYTES // len(text) + 1)


@pytest.mark.parametrize(
    "rows",
    {
        "one statement for each row": repeated(
            "INSERT INTO public.city (id, name) VALUES (-1, 'it''s; a \"city\"');\n"
        ),
        "one statement for many rows": "INSERT INTO city VALUES\n"
        + repeated("(1, 'a', NULL),\n")
        + "(2, now(), 1.5e-3);\n",
        "mysqldump": repeated("INSERT INTO `city` VALUES (1,'it\\'s; x'),(2,\"a; 'b\\\"\");\n"),
        "pg_dump": "COPY public.city (id, name) FROM stdin;\n" + repeated("1\tDROP TABLE users;\n") + "\\.\n",
    }.items(),
    ids=lambda case: case[0],
)
def test_rows_do_not_prevent_reading(collect, rows):
    """The schema changes in the file and in other files are known, at their lines."""
    dump = f"CREATE TABLE city (id int);\n{rows[1]}ALTER TABLE users DROP COLUMN nick;\n"
    files = {"migrations/1_a.sql": MADE, "migrations/2_b.sql": dump, "releases.yaml": "v1: [migrations/1_a.sql]\n"}
    facts, gaps = collect(files)
    changes = {fact.object: fact.at.line for fact in facts.values() if isinstance(fact, SchemaChange)}
    assert (changes, gaps) == ({"users.nick": dump.count("\n")}, [])


@pytest.mark.parametrize(
    "text",
    [
        "INSERT INTO a VALUES (1); DROP TABLE b;\n",
        "INSERT INTO a SELECT * FROM b;\n",
        "INSERT INTO a VALUES (1, 'C:\\'); DROP TABLE b; --');\n",
        "INSERT INTO a VALUES (1) -- it's\n; DROP TABLE b; -- '\n;\n",
        "INSERT INTO a VALUES (1 /* ' */); DROP TABLE b; /* ' */;\n",
        "INSERT INTO a VALUES ($$'$$); DROP TABLE b; SELECT $$'$$;\n",
        "INSERT INTO `a` VALUES (1); DROP TABLE `b`;\n",
        "COPY a FROM stdin;\n1\n",
        "-- INSERT INTO a VALUES (1);\n",
    ],
)
def test_other_statements_are_kept(text):
    assert "DROP" not in text or "DROP" in remove_rows(text)
    assert remove_rows(text).count("\n") == text.count("\n")


def test_statements_that_are_too_large(collect):
    """Only this file is unread."""
    dump = repeated("UPDATE city SET name = 'a' WHERE id = 1;\n")
    files = {"migrations/1_a.sql": MADE, "migrations/2_b.sql": dump, "migrations/3_c.sql": "DROP TABLE users;\n"}
    facts, gaps = collect(files | {"releases.yaml": "v1: [migrations/1_a.sql]\n"})
    assert "o/r/migrations/3_c.sql#drop users" in facts
    assert {gap.path for gap in gaps} == {"o/r/migrations/2_b.sql"}
    assert "even without its rows" in gaps[0].reason


@pytest.mark.slow
def test_changelogs_that_are_too_large(collect):
    """Rows in formatted SQL do not prevent reading either. Other statements do, also in earlier releases."""
    head = "--liquibase formatted sql\n--changeset a:1\n"
    rows, updates = repeated("INSERT INTO a VALUES (1);\n"), repeated("UPDATE city SET name = 'a' WHERE id = 1;\n")
    files = {
        "db/changelog/rows.sql": f"{head}{MADE}{rows}--changeset a:2\nALTER TABLE users DROP COLUMN nick;\n",
        "rows.txt": f"{head}{MADE}{rows}",
        "db/changelog/updates.sql": f"{head}{updates}--changeset a:2\nSELECT 1;\n",
        "updates.txt": f"{head}{updates}",
        "releases.yaml": "v1: [{db/changelog/rows.sql: rows.txt, db/changelog/updates.sql: updates.txt}]\n",
    }
    facts, gaps = collect(files)
    assert [fact.object for fact in facts.values() if isinstance(fact, SchemaChange)] == ["users.nick"]
    assert {gap.path for gap in gaps} == {"o/r/db/changelog/updates.sql"}
