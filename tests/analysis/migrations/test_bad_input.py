import pytest

from auditor.analysis.migrations.sql.reading import MAX_READ, Readings, dialect
from auditor.analysis.migrations.sql.splitting import cut

MADE = "CREATE TABLE users (id bigint, mail text);"
MYSQL = "CREATE TABLE `users` (`id` bigint AUTO_INCREMENT PRIMARY KEY, `mail` text) ENGINE=InnoDB;"
DROP = "ALTER TABLE users DROP COLUMN mail;"
DYNAMIC = "DO $$ DECLARE a text; BEGIN SELECT name INTO a FROM old; EXECUTE 'DROP TABLE ' || a; END $$;"
LOST = ["users.mail"]


@pytest.mark.parametrize(
    ("made", "new", "lost", "unread"),
    [
        (MADE, f"-- gelöscht\n{DROP}".encode("latin-1"), LOST, []),
        (MADE, f"SELECT 'ソ';\n{DROP}".encode("shift-jis"), [], ["not UTF-8"]),
        (MADE, b"\x7fELF\x02\xff\xfe" + DROP.encode(), [], ["not UTF-8"]),
        (MYSQL, f"DELIMITER $$\nCREATE PROCEDURE p() BEGIN SELECT 1; SELECT 2; END$$\nDELIMITER ;\n{DROP}", LOST, []),
        (MADE, f"\\set ON_ERROR_STOP on\n\\echo begins\n{DROP}", LOST, []),
        (MADE, f"\\set table users\n{DROP}", LOST, ["`\\set`"]),
        (MADE, f"\\i more.sql\n{DROP}", LOST, ["`\\i`"]),
        (MADE, "{{ statement }}\nDROP TABLE users;", [], ["`… DROP TABLE users`"]),
        (MADE, f"{DYNAMIC}\n{DROP}", LOST, [""]),
        (MADE, f"{DROP}\nSELECT 'open", LOST, ["not closed"]),
    ],
)
def test_what_can_be_read_is_judged_and_the_rest_is_named(collect, made, new, lost, unread):
    """Whatever stands beside it in a file, a column that goes is found, and what cannot be told is a gap of that file."""
    files = {"migrations/1_a.sql": made, "migrations/2_b.sql": new, "releases.yaml": "v1: [migrations/1_a.sql]\n"}
    facts, gaps = collect(files)
    assert [fact.object for fact in facts.values() if type(fact).__name__ == "SchemaChange"] == lost
    found = [gap for gap in gaps if gap.kind == "schema_change"]
    assert [gap.path for gap in found] == ["o/r/migrations/2_b.sql"] * len(unread)
    assert all(reason in gap.reason for gap, reason in zip(found, unread, strict=True))


def test_a_released_migration_that_is_edited(collect):
    """What was written into a released one later is new: databases that have run it differ from those made anew."""
    files = {"migrations/1_a.sql": MADE, "migrations/2_b.sql": DROP, "was.sql": "SELECT 1;"}
    facts, gaps = collect({**files, "releases.yaml": "v1: [migrations/1_a.sql, {migrations/2_b.sql: was.sql}]\n"})
    assert (facts["o/r/migrations/2_b.sql#drop users.mail"].release, gaps) == ("", [])


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("INSERT INTO `users` VALUES (1, 'it\\'s; \\\"x\\\"', NULL);\n", "mysql"),
        ("INSERT INTO users VALUES (1, 'it''s', now()::text);\n", "postgres"),
    ],
)
def test_a_dump_has_the_dialect_that_it_begins_with(line, expected):
    """Also where it is larger than what one statement may be, and all its rows are read."""
    text = line * (MAX_READ // len(line) + 10)
    assert dialect([text]) == expected
    errors: list[tuple[str, int]] = []
    readings = Readings()
    for statement in cut(text[: len(line) * 3], expected).statements:
        readings.actions_of(statement, expected, errors)
    assert errors == []


def test_a_file_that_goose_refuses(collect):
    """Without its mark goose stops there: whether the column is gone nobody knows."""
    marked = f"-- +goose Up\n{MADE}\n"
    _, gaps = collect(
        {"migrations/1_a.sql": marked, "migrations/2_b.sql": DROP, "releases.yaml": "v1: [migrations/1_a.sql]\n"}
    )
    assert [gap.path for gap in gaps if gap.kind == "schema_change"] == ["o/r/migrations/2_b.sql"]
    gap = next(gap for gap in gaps if gap.kind == "schema_change")
    assert "Goose rejects a file" in gap.reason
    assert gap.hint == "Add `-- +goose Up` before the first statement."


def test_settings_of_tools_are_no_code(collect):
    """That a pipeline has a `name` says nothing of a column."""
    made, gone = "CREATE TABLE users (id bigint, name text);", "ALTER TABLE users DROP COLUMN name;"
    held = "v1: [migrations/1_a.sql, .gocdnext/main.yaml, app.py]\n"
    files = {"migrations/1_a.sql": made, ".gocdnext/main.yaml": "name: users\n", "app.py": "pass\n"}
    facts, _ = collect({**files, "migrations/2_b.sql": gone, "releases.yaml": held})
    assert facts["o/r/migrations/2_b.sql#drop users.name"].used_by == ""
