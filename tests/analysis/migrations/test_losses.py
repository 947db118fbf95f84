import sqlite3

import pytest

from auditor.analysis.migrations.comparing import losses
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.sql.reading import Readings
from tests.analysis.migrations.losses import USERS, lost, step


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("ALTER TABLE users DROP COLUMN mail", ["drop column users.mail"]),
        ("ALTER TABLE users DROP COLUMN mail; ALTER TABLE users ADD COLUMN mail text", ["drop column users.mail"]),
        ("ALTER TABLE users RENAME mail TO email", ["rename users.mail"]),
        ("ALTER TABLE users RENAME TO people", ["rename users"]),
        ("DROP TABLE users", ["drop table users"]),
        ("DROP TABLE users; CREATE TABLE users (id int)", ["drop table users"]),
        ("TRUNCATE users", ["truncate users"]),
        ("DELETE FROM users", ["delete users"]),
        ("DELETE FROM users; ALTER TABLE users DROP mail", ["delete users", "drop column users.mail"]),
        ("UPDATE users SET state = 'old'", ["update users.state"]),
        ("ALTER TABLE users ADD COLUMN a int NOT NULL", ["not null users.a"]),
        ("ALTER TABLE users ALTER age SET NOT NULL", ["not null users.age"]),
        ("ALTER TABLE users ADD CHECK (age IS NOT NULL)", ["not null users.age"]),
        (
            (
                "ALTER TABLE users ADD CONSTRAINT c CHECK (age IS NOT NULL) NOT VALID; ALTER TABLE users ALTER age "
                "SET NOT NULL; ALTER TABLE users DROP CONSTRAINT c"
            ),
            ["not null users.age"],
        ),
        ("ALTER TABLE users ALTER state DROP DEFAULT", ["not null users.state"]),
        ("ALTER TABLE users ALTER mail TYPE varchar(9)", ["type users.mail"]),
        ("ALTER TABLE users ALTER age TYPE smallint", ["type users.age"]),
        ("ALTER TABLE users SET SCHEMA other", ["rename users"]),
        ("ALTER TABLE users DROP COLUMN mail, DROP COLUMN age", ["drop column users.mail", "drop column users.age"]),
        (
            "CREATE TABLE n AS SELECT id FROM users; DROP TABLE users; ALTER TABLE n RENAME TO users",
            ["drop column users.mail", "drop column users.age", "drop column users.state"],
        ),
    ],
)
def test_what_code_of_the_release_before_misses(change, expected):
    """Each thing that it could do and cannot any more is told once, by the statement that takes it away."""
    assert lost(USERS, change) == expected


@pytest.mark.parametrize(
    "change",
    [
        "ALTER TABLE users ADD COLUMN a int NOT NULL DEFAULT 1",
        "ALTER TABLE users ADD COLUMN a int; ALTER TABLE users DROP COLUMN a",
        "ALTER TABLE users ADD COLUMN a int; UPDATE users SET a = 1; ALTER TABLE users ALTER a SET DEFAULT 1, ALTER a SET NOT NULL",
        "ALTER TABLE users RENAME mail TO m; ALTER TABLE users RENAME m TO mail",
        "ALTER TABLE users ALTER mail TYPE text, ALTER age TYPE bigint, ALTER state TYPE text",
        "ALTER TABLE users ALTER age SET NOT NULL; ALTER TABLE users ALTER age DROP NOT NULL",
        "ALTER TABLE users ALTER age SET NOT NULL; ALTER TABLE users ALTER age SET DEFAULT 1",
        "ALTER TABLE users ADD CONSTRAINT c CHECK (age IS NOT NULL); ALTER TABLE users DROP CONSTRAINT c",
        "ALTER TABLE users ADD CHECK (age > 0), ADD UNIQUE (mail)",
        "CREATE TABLE n (LIKE users INCLUDING ALL); INSERT INTO n SELECT * FROM users; DROP TABLE users; ALTER TABLE n RENAME TO users",
        "ALTER TABLE users RENAME TO people; CREATE VIEW users AS SELECT * FROM people",
        "CREATE TEMP TABLE t AS SELECT * FROM users; DROP TABLE t",
        "UPDATE users SET mail = lower(mail); DELETE FROM users WHERE age < 0",
        "ALTER TABLE users ADD n text; UPDATE users SET n = mail; ALTER TABLE users DROP mail; ALTER TABLE users RENAME n TO mail",
        "DROP TABLE IF EXISTS orders; CREATE TABLE orders (id int)",
        (
            "CREATE TABLE n (LIKE users); INSERT INTO n SELECT * FROM users WHERE age = 1; INSERT INTO n SELECT "
            "* FROM users WHERE age != 1; DROP TABLE users; ALTER TABLE n RENAME TO users"
        ),
        "CREATE TABLE orders (id int); TRUNCATE orders; DROP TABLE orders",
        "ALTER FUNCTION note() RENAME TO noted; DROP FUNCTION noted()",
    ],
)
def test_what_takes_nothing_away(change):
    """Widening, relaxing, restating, rebuilding with its rows and dropping what is new leave the code what it had."""
    made = "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';"
    assert lost(USERS + made, change) == []


@pytest.mark.parametrize(
    ("dialect", "before", "change", "expected"),
    [
        ("mysql", "CREATE TABLE a (b int NOT NULL)", "ALTER TABLE a MODIFY b int NOT NULL COMMENT 'x'", []),
        ("mysql", "CREATE TABLE a (b int NOT NULL)", "ALTER TABLE a MODIFY b bigint NULL", []),
        ("mysql", "CREATE TABLE a (b int)", "ALTER TABLE a MODIFY b int NOT NULL", ["not null a.b"]),
        ("mysql", "CREATE TABLE a (b BLOB, c TEXT)", "ALTER TABLE a MODIFY b MEDIUMBLOB, MODIFY c MEDIUMTEXT", []),
        ("mysql", "CREATE TABLE a (b LONGTEXT)", "ALTER TABLE a MODIFY b TEXT", ["type a.b"]),
        (
            "postgres",
            "CREATE TABLE a (b int, c int GENERATED ALWAYS AS (b) STORED)",
            "ALTER TABLE a DROP c; ALTER TABLE a ADD c int GENERATED ALWAYS AS (b + 1) STORED",
            [],
        ),
        (
            "postgres",
            "CREATE TABLE a (b int GENERATED ALWAYS AS IDENTITY)",
            "ALTER TABLE a DROP b; ALTER TABLE a ADD b int GENERATED ALWAYS AS IDENTITY",
            ["drop column a.b"],
        ),
        (
            "postgres",
            "CREATE TABLE a (b int)",
            "CREATE TABLE n (b int); INSERT INTO n SELECT b FROM a WHERE false; DROP TABLE a; ALTER TABLE n RENAME TO a",
            ["drop table a"],
        ),
        ("mysql", "CREATE TABLE a (b enum('x','y'))", "ALTER TABLE a MODIFY b enum('x','y','z')", []),
        (
            "mysql",
            "CREATE TABLE a (b enum('x','y'))",
            "ALTER TABLE a ALTER COLUMN b enum('x','y','z') NOT NULL",
            ["not null a.b"],
        ),
        ("mysql", "CREATE TABLE a (b enum('x','y'))", "ALTER TABLE a MODIFY b enum('x')", ["type a.b"]),
        (
            "sqlite",
            "CREATE TABLE a (b VARCHAR(9))",
            "ALTER TABLE a ADD c VARCHAR(2); UPDATE a SET c = b; ALTER TABLE a DROP COLUMN b; ALTER TABLE a RENAME c TO b",
            [],
        ),
        ("tsql", "CREATE TABLE a (b nvarchar(9))", "ALTER TABLE a ALTER COLUMN b nvarchar(90) NULL", []),
        ("tsql", "CREATE TABLE a (b int)", "EXEC sp_rename 'a.b', 'c', 'COLUMN'", ["rename a.b"]),
        ("oracle", "CREATE TABLE a (b NUMBER(5))", "ALTER TABLE a MODIFY (b NUMBER(9))", []),
        (
            "sqlite",
            "CREATE TABLE a (b TEXT)",
            "CREATE TABLE n (b TEXT, c TEXT); INSERT INTO n (b) SELECT b FROM a; DROP TABLE a; ALTER TABLE n RENAME TO a",
            [],
        ),
        (
            "postgres",
            "CREATE TYPE s AS ENUM ('x','y'); CREATE TABLE a (b s)",
            "ALTER TYPE s RENAME VALUE 'x' TO 'z'",
            ["rename s"],
        ),
        (
            "postgres",
            "CREATE TYPE s AS ENUM ('x','y'); CREATE TABLE a (b s)",
            "ALTER TABLE a ALTER b TYPE text; DROP TYPE s",
            ["drop s"],
        ),
        (
            "postgres",
            "CREATE VIEW v AS SELECT 1 AS a, 2 AS b",
            "DROP VIEW v; CREATE VIEW v AS SELECT 1 AS a",
            ["drop column v.b"],
        ),
        ("postgres", "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'", "DROP FUNCTION f()", ["drop f"]),
    ],
)
def test_what_each_database_takes_away(dialect, before, change, expected):
    """The same question, in the words of other databases and of other objects."""
    assert lost(before, change, dialect) == expected


PARCEL = "CREATE TABLE parcel (id INT PRIMARY KEY AUTO_INCREMENT, label VARCHAR(50)) ENGINE=InnoDB;"
PROGRAM = """DELIMITER //
CREATE PROCEDURE `?`()
BEGIN
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
    %s
END //
DELIMITER ;
CALL `?`();
DROP PROCEDURE `?`;"""
FUNCTION = "CREATE FUNCTION f(a int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN %s END $$; SELECT f(1); DROP FUNCTION f;"


@pytest.mark.parametrize(
    ("dialect", "body", "expected"),
    [
        ("mysql", "ALTER TABLE parcel ADD COLUMN weight FLOAT;", []),
        ("mysql", "ALTER TABLE parcel ADD COLUMN weight FLOAT NOT NULL;", ["not null parcel.weight"]),
        (
            "mysql",
            "IF EXISTS (SELECT 1 FROM information_schema.columns) THEN ALTER TABLE parcel DROP label; END IF;",
            ["drop column parcel.label"],
        ),
        (
            "mysql",
            "go: LOOP FETCH c INTO a; IF a THEN LEAVE go; END IF; DELETE FROM parcel WHERE id = a; END LOOP;",
            [],
        ),
        ("postgres", "ALTER TABLE users DROP mail;", ["drop column users.mail"]),
        ("postgres", "DELETE FROM users WHERE id = a;", []),
    ],
)
def test_a_program_that_one_migration_makes_and_calls(dialect, body, expected):
    """What it does counts as if it stood in the place of the call."""
    before, text = (PARCEL, PROGRAM) if dialect == "mysql" else (USERS, FUNCTION)
    assert lost(before, text % body, dialect) == expected


REBUILT = (
    "CREATE TABLE n (id int, mail varchar(50), age int, state text NOT NULL DEFAULT 'new'); INSERT INTO "
    "n SELECT * FROM users%s; DROP TABLE users; ALTER TABLE n RENAME TO users"
)


@pytest.mark.parametrize("dialect", ["postgres", "sqlite"])
@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("", []),
        (" WHERE 1 = 1", []),
        (" WHERE mail IS NOT NULL AND id IN (SELECT id FROM others)", []),
        (", others WHERE users.id = others.id", []),
        (" WHERE age > 5", ["drop table users ?"]),
        (" WHERE mail IS NOT NULL AND age > 5", ["drop table users ?"]),
    ],
)
def test_rows_that_a_rebuilt_table_is_made_without(dialect, condition, expected):
    """Where a condition on their values may leave some out, whether code needs them is a question; those that a
    constraint would refuse are none."""
    assert lost(USERS, REBUILT % condition, dialect) == expected


def test_what_else_a_table_loses_that_is_made_without_some_rows():
    """A column that is gone for certain stays so."""
    made = "CREATE TABLE n AS SELECT id, age, state FROM users WHERE age > 5; DROP TABLE users; ALTER TABLE n RENAME TO users"
    assert lost(USERS, made) == ["drop table users ?", "drop column users.mail"]


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("DROP TABLE IF EXISTS users", ["drop table users"]),
        ("ALTER TABLE IF EXISTS users RENAME TO people", ["rename users"]),
        (
            "CREATE TABLE users (id int, age int, state text); ALTER TABLE users DROP COLUMN IF EXISTS mail",
            ["drop column users.mail"],
        ),
        ("DROP FUNCTION IF EXISTS f(int)", ["drop f"]),
        ("DROP TYPE IF EXISTS kind", ["drop kind"]),
    ],
)
def test_what_goes_if_it_is_there(change, expected):
    """The release before had it, by a migration that was deleted since."""
    readings, old, new = Readings(), Schema(), Schema()
    old.run(
        [
            step(
                f"{USERS} CREATE FUNCTION f(a int) RETURNS int LANGUAGE sql AS 'SELECT 1'; CREATE TYPE kind AS ENUM ('a')",
                "postgres",
                readings,
            )
        ]
    )
    new.run([step(change, "postgres", readings)])
    assert [f"{loss.change} {loss.object}" for loss in losses(old, new)] == expected


def test_what_no_migration_made_was_there():
    """A statement that needs a table proves that there is one; one that does not (IF EXISTS) proves nothing."""
    assert lost("", "ALTER TABLE old DROP COLUMN a") == ["drop column old.a"]
    assert lost("", "DROP TABLE old") == ["drop table old"]
    assert lost("", "DROP TABLE IF EXISTS old") == []
    assert lost("", "ALTER TABLE old ALTER a TYPE text") == ["type old.a ?"]
    assert lost("", "DROP FUNCTION old()") == ["drop old"]
    rebuilt = "CREATE TABLE n (a int); INSERT INTO n SELECT a FROM old; DROP TABLE old; ALTER TABLE n RENAME TO old"
    assert lost("", rebuilt) == []
    assert lost("", "ALTER SEQUENCE old_id_seq RENAME TO new_id_seq") == []


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("ALTER TABLE users DROP COLUMN weight", ["drop column users.weight"]),
        ("ALTER TABLE users RENAME weight TO grams", ["rename users.weight"]),
        ("ALTER TABLE users ALTER weight TYPE smallint", ["type users.weight ?"]),
        ("ALTER TABLE users ALTER weight SET NOT NULL", ["not null users.weight"]),
        ("ALTER TABLE users DROP COLUMN IF EXISTS weight", []),
        ("ALTER TABLE users ALTER weight DROP NOT NULL", []),
    ],
)
def test_a_column_that_no_migration_made_was_there(change, expected):
    """Also in a table whose CREATE is written out: other code may have added it, or the statement would fail."""
    assert lost(USERS, change) == expected


@pytest.mark.parametrize(("column", "expected"), [("mail", ["not null users.mail"]), ("state", [])])
def test_activerecord_writes_the_default_that_it_knows(column, expected):
    """A default that comes with NOT NULL is news to the code that runs, which writes NULL."""
    readings, old, new = Readings(), Schema(), Schema()
    before = step(USERS.replace("NOT NULL DEFAULT 'new'", "DEFAULT 'new'"), "postgres", readings)
    change = f"ALTER TABLE users ALTER {column} SET NOT NULL; ALTER TABLE users ALTER {column} SET DEFAULT 'x'"
    after = step(change, "postgres", readings)
    after.file = "db/migrate/1_a.rb"
    old.run([before])
    new.run([before, after])
    assert [f"{loss.change} {loss.object}" for loss in losses(old, new)] == expected


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("DROP FUNCTION f(uuid, date); CREATE FUNCTION f(day date) RETURNS int LANGUAGE sql AS 'SELECT 1'", ["drop f"]),
        (
            "DROP FUNCTION f; CREATE FUNCTION f(a uuid, b date, c int) RETURNS int LANGUAGE sql AS 'SELECT 1'",
            ["drop f"],
        ),
        ("DROP FUNCTION f; CREATE FUNCTION f(a uuid, b date, c int = 1) RETURNS int LANGUAGE sql AS 'SELECT 1'", []),
        ("DROP FUNCTION f; CREATE FUNCTION f(a uuid, b timestamp) RETURNS int LANGUAGE sql AS 'SELECT 1'", []),
        ("DROP FUNCTION f; CREATE FUNCTION f(a text, b date) RETURNS int LANGUAGE sql AS 'SELECT 1'", ["drop f"]),
        ("CREATE FUNCTION f(a int) RETURNS int LANGUAGE sql AS 'SELECT 1'; DROP FUNCTION f(int)", []),
        ("ALTER FUNCTION f(uuid, date) RENAME TO g", ["rename f"]),
        ("ALTER FUNCTION f(uuid, date) RENAME TO g; ALTER FUNCTION g(uuid, date) RENAME TO f", []),
    ],
)
def test_routines_are_told_apart_by_their_arguments(change, expected):
    """PostgreSQL has several functions of one name; another one takes old calls only if its arguments take theirs."""
    before = "CREATE FUNCTION f(a uuid, b date) RETURNS int LANGUAGE sql AS 'SELECT 1'"
    assert lost(before, change) == expected


SECTION = """CREATE TABLE section (id text PRIMARY KEY, board text,
    FOREIGN KEY (board) REFERENCES board (id) ON DELETE CASCADE
    FOREIGN KEY (id) REFERENCES other (id))"""


@pytest.mark.parametrize("statement", [SECTION, "CREATE VIRTUAL TABLE section USING fts5(id, board)"])
def test_what_sqlite_takes_is_read(statement):
    """It needs no comma between constraints, and has tables of modules; SQLite itself is asked."""
    sqlite3.connect(":memory:").execute(statement)
    assert lost(statement, "DROP TABLE section", "sqlite") == ["drop table section"]


def test_rows_are_missed_where_they_were_deleted():
    """A table that is rebuilt afterwards is there, with the rows that were left."""
    rebuilt = "ALTER TABLE users RENAME TO old; CREATE TABLE users (LIKE old); INSERT INTO users SELECT * FROM old; DROP TABLE old"
    assert lost(USERS, f"DELETE FROM users; {rebuilt}") == ["delete users"]
    assert lost(USERS, f"DELETE FROM users; {rebuilt.replace('INSERT', '-- ')}") == ["rename users"]


def test_a_rebuilt_table_of_which_nothing_was_known():
    """Its columns may have been required before: one question. A key that SQLite counts is none."""
    rebuilt = "CREATE TABLE n (%s); INSERT INTO n SELECT a, b FROM old; DROP TABLE old; ALTER TABLE n RENAME TO old"
    assert lost(
        "CREATE INDEX i ON old (a); ALTER TABLE old ADD b text", rebuilt % "a text NOT NULL, b text", "sqlite"
    ) == ["not null old.a ?"]
    assert lost("CREATE TABLE old (b text)", rebuilt % "a INTEGER PRIMARY KEY, b text", "sqlite") == []


COPY = "INSERT INTO n SELECT * FROM users; DROP TABLE users; ALTER TABLE n RENAME TO users;"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("CREATE TABLE n LIKE users;" + COPY, []),
        ("CREATE TABLE n LIKE users; ALTER TABLE n DROP COLUMN mail;" + COPY, ["drop column users.mail"]),
        ("CREATE TABLE n (_made_up_, PRIMARY KEY (id));" + COPY, ["drop column users.id ?"]),
        (
            "CREATE TABLE n LIKE users; INSERT INTO n SELECT * FROM users; RENAME TABLE users TO o, n TO users; DROP TABLE o",
            [],
        ),
        (
            (
                "CREATE TABLE n (id int, mail varchar(50), age int); INSERT INTO n SELECT id, mail, age FROM users; "
                "DROP TABLE users; RENAME TABLE n TO users"
            ),
            ["drop column users.state"],
        ),
        ("ALTER TABLE users MODIFY age bigint", []),
    ],
)
def test_tables_that_are_rebuilt_in_mysql(change, expected):
    """The new table has the old name and rows. Columns that are generated at run time are unknown."""
    assert lost(USERS.replace("text", "varchar(9)"), change, "mysql") == expected


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("int unsigned", "bigint unsigned", []),
        ("int unsigned", "bigint", []),
        ("int unsigned", "int", ["type a.b"]),
        ("int", "bigint unsigned", ["type a.b"]),
        ("varchar(9)", "varchar(255)", []),
        ("varchar(255)", "text", []),
        ("text", "mediumtext", []),
        ("mediumtext", "text", ["type a.b"]),
    ],
)
def test_wider_types_of_mysql(old, new, expected):
    """Code that writes the old type can write the new one."""
    assert lost(f"CREATE TABLE a (b {old})", f"ALTER TABLE a MODIFY b {new}", "mysql") == expected


SHORT = "CREATE FUNCTION short(text) RETURNS text LANGUAGE sql AS 'SELECT left($1, 9)';"
STATE = "CREATE TYPE state AS ENUM ('new');"
DEPENDENTS = f"""{SHORT} {STATE} CREATE SEQUENCE numbers;
CREATE FUNCTION short(text, int) RETURNS text LANGUAGE sql AS 'SELECT left($1, $2)';
CREATE FUNCTION code() RETURNS text LANGUAGE sql AS 'SELECT 1';
CREATE TABLE parcel (label text, state state, number int NOT NULL DEFAULT nextval('public.numbers'::regclass),
  code text NOT NULL, brief text GENERATED ALWAYS AS (short(label, 3)) STORED);
ALTER TABLE parcel ALTER code SET DEFAULT code();
CREATE VIEW newest AS SELECT short(label) FROM parcel;
CREATE VIEW first AS SELECT * FROM newest;
"""


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (f"DROP FUNCTION short(text) CASCADE; {SHORT}", ["drop first", "drop newest"]),
        ("DROP FUNCTION short(text) CASCADE;", ["drop first", "drop newest", "drop short"]),
        ("DROP FUNCTION short(text, int) CASCADE;", ["drop column parcel.brief", "drop short"]),
        ("DROP FUNCTION code CASCADE;", ["drop code", "not null parcel.code"]),
        (f"DROP TYPE state CASCADE; {STATE}", ["drop column parcel.state"]),
        ("DROP SEQUENCE numbers CASCADE; CREATE SEQUENCE numbers;", ["not null parcel.number"]),
        ("DROP VIEW newest CASCADE;", ["drop first", "drop newest"]),
        (
            f"""DROP FUNCTION short(text) CASCADE; {SHORT} CREATE VIEW newest AS SELECT short(label) FROM parcel;
            CREATE VIEW first AS SELECT * FROM newest;""",
            [],
        ),
    ],
)
def test_cascade_removes_dependent_objects(change, expected):
    assert sorted(lost(DEPENDENTS, change)) == expected


@pytest.mark.parametrize(("extension", "column"), [("citext", "mail"), ("postgis", "place")])
def test_cascade_removes_columns_with_the_types_of_an_extension(extension, column):
    create = f"CREATE EXTENSION {extension};"
    before = f"{create} CREATE TABLE parcel (id int, mail citext, place geometry(Point, 4326));"
    assert lost(before, f"DROP EXTENSION {extension} CASCADE; {create}") == [f"drop column parcel.{column}"]
