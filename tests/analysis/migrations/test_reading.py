import pytest

from auditor.analysis.migrations.sql.reading import Readings, dialect
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.steps import Step


def read(text, dialect="postgres"):
    """(what is done, to what), and what cannot be told."""
    readings, errors = Readings(), []
    found = [
        statement_action
        for statement in cut(text, dialect).statements
        for statement_action in readings.actions_of(statement, dialect, errors)
    ]
    return [(statement.action.verb, statement.action.object) for statement in found], errors


@pytest.mark.parametrize(("items", "columns"), [("b", []), ("b, COLUMN c, d", ["users.c", "users.d"])])
def test_a_name_after_a_dropped_constraint_is_no_column(items, columns):
    actions, errors = read(f"ALTER TABLE users DROP CONSTRAINT a, {items}", "tsql")
    assert ([name for verb, name in actions if verb == "drop column"], errors) == (columns, [])


@pytest.mark.parametrize(
    ("text", "dialect", "expected"),
    [
        (
            "ALTER TABLE users DROP COLUMN IF EXISTS mail CASCADE, DROP phone",
            "postgres",
            [("drop column", "users.mail"), ("drop column", "users.phone")],
        ),
        (
            "ALTER TABLE ONLY public.users VALIDATE CONSTRAINT c, DROP COLUMN mail",
            "postgres",
            [("constraint", "users"), ("drop column", "users.mail")],
        ),
        (
            "ALTER TABLE users ADD CONSTRAINT c CHECK (age > 1) NOT VALID",
            "postgres",
            [("constraint", "users"), ("constraint", "users")],
        ),
        (
            "ALTER TABLE users ADD CONSTRAINT c CHECK (age IS NOT NULL) NOT VALID",
            "postgres",
            [("required", "users.age"), ("constraint", "users")],
        ),
        (
            "ALTER TABLE users CHANGE mail email TEXT",
            "mysql",
            [("rename column", "users.mail"), ("column", "users.email")],
        ),
        ("ALTER TABLE users CHANGE mail mail VARCHAR(9)", "mysql", [("column", "users.mail")]),
        (
            "ALTER TABLE users MODIFY (a NUMBER(9), b NUMBER(9) NOT NULL)",
            "oracle",
            [("type", "users.a"), ("type", "users.b"), ("required", "users.b")],
        ),
        ("ALTER TABLE users DROP (a, b)", "oracle", [("drop column", "users.a"), ("drop column", "users.b")]),
        ("ALTER TABLE users SET UNUSED (a)", "oracle", [("drop column", "users.a")]),
        ("BEGIN EXECUTE IMMEDIATE 'DROP TABLE users'; END;\n/", "oracle", [("drop", "users")]),
        ("ALTER TABLE users DROP COLUMN a, b", "tsql", [("drop column", "users.a"), ("drop column", "users.b")]),
        ("ALTER TABLE users DROP COLUMN a, COLUMN b", "tsql", [("drop column", "users.a"), ("drop column", "users.b")]),
        (
            "ALTER TABLE [dbo].[users] ALTER COLUMN a INT NOT NULL",
            "tsql",
            [("type", "users.a"), ("required", "users.a")],
        ),
        ("EXEC sp_rename 'users.a', 'b', 'COLUMN'", "tsql", [("rename column", "users.a")]),
        ("EXEC('DROP TABLE users')", "tsql", [("drop", "users")]),
        ("RENAME TABLE a TO b, c TO d", "mysql", [("rename", "a"), ("rename", "c")]),
        ("CREATE OR REPLACE TABLE users (id INT)", "mysql", [("create", "users")]),
        ("ALTER TABLE users DROP PARTITION p", "mysql", [("empty", "users")]),
        (
            "ALTER TYPE mood ADD VALUE 'x'; ALTER TYPE mood RENAME VALUE 'a' TO 'b'",
            "postgres",
            [("add value", "mood"), ("rename value", "mood")],
        ),
        (
            "DROP INDEX CONCURRENTLY x; DROP TRIGGER t ON users; DROP POLICY p ON users",
            "postgres",
            [("constraint", "")],
        ),
        ("DROP MATERIALIZED VIEW a, b", "postgres", [("drop", "a"), ("drop", "b")]),
        ("-- fine\rDROP TABLE a;", "postgres", [("drop", "a")]),
        ("TRUNCATE ONLY a, b CASCADE", "postgres", [("empty", "a"), ("empty", "b")]),
        ("DELETE FROM a USING b WHERE a.x = b.x; DELETE FROM c", "postgres", [("empty", "c")]),
        ("EXPLAIN ANALYZE DELETE FROM a; EXPLAIN DELETE FROM b", "postgres", [("empty", "a")]),
        ("DO $$ BEGIN IF a THEN EXECUTE 'DROP TABLE a'; END IF; END $$", "postgres", [("drop", "a")]),
        ("DO $$ BEGIN EXECUTE format('CREATE INDEX ON %I (%I)', a, b); END $$", "postgres", []),
        ("DO $$ BEGIN EXECUTE format('ALTER TABLE %s SET (fillfactor = 70)', a); END $$", "postgres", []),
        ("DO $$ BEGIN EXECUTE 'CREATE TABLE ' || quote_ident(a) || ' (LIKE b)'; END $$", "postgres", []),
        ("DO $$ BEGIN EXECUTE 'DELETE FROM a WHERE b = ' || c; END $$", "postgres", []),
        ("CREATE TRIGGER t AFTER INSERT ON a FOR EACH ROW UPDATE b SET c = 1", "postgres", [("create", "t")]),
        ("CREATE INDEX i ON tuple (store, _user)", "mysql", [("constraint", "tuple")]),
        ("SELECT max(id) FROM a INTO @last", "mysql", []),
        (
            "CREATE PACKAGE p AS\nPROCEDURE a;\nPROCEDURE b;\nEND;\n/\nDROP TABLE c;",
            "oracle",
            [("create", "p"), ("drop", "c")],
        ),
        ("ALTER TABLE ${schema}.users DROP COLUMN mail", "postgres", [("drop column", "__schema__.users.mail")]),
    ],
)
def test_what_statements_do(text, dialect, expected):
    """Each action of a statement is told, in the words of its dialect."""
    assert read(text, dialect) == (expected, [])


@pytest.mark.parametrize(
    "text",
    [
        "EXECUTE something",
        "OBLITERATE x",
        "SELECT 1 \0 ; DROP TABLE a",
        "DROP SNAPSHOT x",
        "ALTER TABLE users OBLITERATE x",
        "DO $$ BEGIN EXECUTE format('DROP TABLE %I', t); END $$",
        "DO $$ BEGIN EXECUTE 'DROP TABLE ' || t; END $$",
        "DO $$ BEGIN EXECUTE a || b; END $$",
        "DO LANGUAGE plpython3u $$ plpy.execute('x') $$",
        "DO 'BEGIN PERFORM tidy(); DROPP x; END'",
        "SELECT dblink_exec('c', 'DROP TABLE x')",
        "ALTER TABLE",
        "${statement}",
        "COMMENT ON TABLE a IS 'open",
        "UPDATE a SET b = 1\nDROP TABLE a",
        "BEGIN TRAN DROP TABLE a",
        "/*!50000 DROP TABLE a */;",
    ],
)
def test_what_cannot_be_told_is_said(text):
    """A statement that is not known gives an error, and is never ignored."""
    found = cut(text, "postgres")
    assert read(text)[1] or found.errors


@pytest.mark.parametrize(
    ("text", "known"),
    [
        ("CALL tidy()", False),
        ("SELECT other()", True),
        ("CREATE FUNCTION f() RETURNS void AS $$ BEGIN DROP TABLE x; END; $$ LANGUAGE plpgsql", True),
        ("CREATE FUNCTION f() RETURNS void AS $$ BEGIN DROP TABLE x; END; $$ LANGUAGE plpgsql; SELECT f()", True),
        ("CREATE FUNCTION f() RETURNS void AS $$ BEGIN EXECUTE x; END; $$ LANGUAGE plpgsql; SELECT f()", False),
        ("CREATE FUNCTION f() RETURNS int AS 'SELECT 1' LANGUAGE sql; SELECT f()", True),
        (
            "CREATE FUNCTION f() RETURNS SETOF a AS $$ BEGIN RETURN QUERY SELECT * FROM a; END $$ LANGUAGE plpgsql; SELECT f()",
            True,
        ),
        ("CREATE PROCEDURE f() LANGUAGE sql AS 'DELETE FROM a WHERE b'; CALL f()", True),
    ],
)
def test_a_program_that_is_not_read_taints_its_calls(text, known):
    """Making a procedure runs nothing; what calls it does what its text says, and what calls an unknown one may do anything."""
    step = Step("", "", (), "", None, None, statements=cut(text, "postgres").statements)
    Readings().take_in([step], "postgres")
    assert (step.errors == []) is known


def test_statements_are_cut_as_servers_cut_them():
    """Quotes, dollar quotes, delimiters, GO, stored programs and copied rows do not hide or make statements."""
    text = "SELECT ';--'; SELECT $a$ ; $$ ; $a$; /* ; /* ; */ */ SELECT 3;"
    assert [statement.text for statement in cut(text, "postgres").statements] == [
        "SELECT ';--'",
        "SELECT $a$ ; $$ ; $a$",
        "SELECT 3",
    ]
    text = "DELIMITER //\nCREATE TRIGGER t BEFORE INSERT ON a FOR EACH ROW BEGIN SET x = 1; END//\nDELIMITER ;\nDROP TABLE b;"
    assert [(statement.text.split()[0], statement.line) for statement in cut(text, "mysql").statements] == [
        ("CREATE", 2),
        ("DROP", 4),
    ]
    text = "CREATE PROCEDURE p() BEGIN IF a THEN SELECT 1; END IF; END;\nDROP TABLE b;"
    assert [(statement.text.split()[0], statement.line) for statement in cut(text, "mysql").statements] == [
        ("CREATE", 1),
        ("DROP", 2),
    ]
    assert [statement.text for statement in cut("DROP TABLE a\nGO\nDROP TABLE b\nGO", "tsql").statements] == [
        "DROP TABLE a",
        "DROP TABLE b",
    ]
    text = "COPY a FROM STDIN;\n1\tDROP TABLE x;\n\\.\nDROP TABLE b;"
    assert [statement.line for statement in cut(text, "postgres").statements] == [1, 4]
    assert [statement.text for statement in cut(r"SELECT 'it\'s; fine'; SELECT 2", "mysql").statements] == [
        r"SELECT 'it\'s; fine'",
        "SELECT 2",
    ]


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (["CREATE TABLE `a` (id INT) ENGINE=InnoDB;"], "mysql"),
        (["CREATE TABLE [dbo].a (b NVARCHAR(9))\nGO"], "tsql"),
        (["CREATE TABLE a (b VARCHAR2(9));", "ALTER TABLE a MODIFY (b VARCHAR2(90))"], "oracle"),
        (["CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT);"], "sqlite"),
        (["INSERT INTO a VALUES ('ENGINE=InnoDB `x`');", "ALTER TABLE a ALTER b TYPE int USING b::int"], "postgres"),
        (["INSERT INTO a VALUES ('it\\'s'); DROP TABLE b; INSERT INTO a VALUES ('it\\'s');"], "mysql"),
        (["CREATE TABLE a (b int); nonsense;", "CREATE INDEX CONCURRENTLY c ON a (b)"], "postgres"),
        (["SELECT 1"], "postgres"),
    ],
)
def test_which_dialect_it_is(texts, expected):
    """The grammar that takes it all tells, then words that one product has, outside of texts, then the grammar that takes the most."""
    assert dialect(texts) == expected


@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["postgres", "mysql"])
@pytest.mark.parametrize(
    "line",
    [
        "INSERT INTO a (b) VALUES ('x');\n",
        "('x'),\n",
        "/* ",
        "$a$ ",
        "'",
        "ALTER TABLE a ADD COLUMN b INT, ",
        "BEGIN ",
        "CREATE PROCEDURE p() BEGIN SELECT 1; ",
    ],
)
def test_large_files_are_read_in_time(line, dialect):
    """50,000 lines, or as many marks, are read to their end, and nothing in them is taken for a loss."""
    found, _ = read(line * 50_000, dialect)
    assert {change for change, _ in found} <= {"add column", "create"}
