"""The rules of datatypes.py, schema.py and locking.py, compared with a temporary PostgreSQL server."""

import itertools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from auditor.analysis.migrations.datatypes import fits
from auditor.analysis.migrations.sql.postgres import read
from tests.analysis.migrations.locks import ADD, ATTACH, CHECK, FILL, VALID, VALIDATE, list_locks
from tests.analysis.migrations.losses import USERS, lost

pytestmark = pytest.mark.skipif(shutil.which("initdb") is None, reason="initdb is not there: install PostgreSQL")

SAMPLES = {
    "smallint": ["32767"],
    "int": ["2147483647"],
    "bigint": ["9223372036854775807"],
    "numeric(8,2)": ["123456.78"],
    "numeric(12,2)": ["1234567890.12"],
    "numeric(12,4)": ["12345678.1234"],
    "numeric": ["1e20", "0.123456789"],
    "varchar(5)": ["'abcde'"],
    "varchar(50)": ["'" + "a" * 50 + "'"],
    "text": ["'" + "a" * 500 + "'"],
    "char(5)": ["'abcde'", "'a'"],
    "boolean": ["true"],
    "date": ["'2026-01-01'"],
    "timestamp": ["'2026-01-01 10:00'"],
    "timestamptz": ["'2026-01-01 10:00+02'"],
    "uuid": ["'00000000-0000-0000-0000-000000000001'"],
    "real": ["1.5"],
    "double precision": ["1.23456789012345"],
}
SAME = {("char(5)", "varchar(50)"), ("char(5)", "text"), ("char(5)", "varchar(5)"), ("numeric(8,2)", "numeric(12,4)")}
"""What is shown in another way, and is the same value to code: padding, and zeros at the end."""


@pytest.fixture(scope="module")
def sql():
    """Runs SQL in a new database -> what it answers, line by line; raises CalledProcessError."""
    user = {"user": "nobody"} if os.geteuid() == 0 else {}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if user:
            shutil.chown(folder, "nobody")
        environment = {"PATH": os.environ["PATH"], "LC_ALL": "C", "HOME": name, "PGTZ": "UTC"}

        def run(*command, text=None):
            return subprocess.run(
                command, cwd=name, env=environment, input=text, capture_output=True, text=True, check=True, **user
            )

        run("initdb", "-D", f"{name}/data", "-A", "trust", "-U", "test", "--no-sync")
        server = subprocess.Popen(
            ["postgres", "-D", f"{name}/data", "-k", name, "-c", "listen_addresses=", "-c", "fsync=off"],
            cwd=name,
            env=environment,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            **user,
        )
        try:
            for _ in range(100):
                if subprocess.run(["pg_isready", "-q", "-h", name], env=environment, check=False).returncode == 0:
                    break
                __import__("time").sleep(0.1)
            yield lambda text: run(
                "psql", "-h", name, "-U", "test", "-d", "postgres", "-qAtX", "-v", "ON_ERROR_STOP=1", text=text
            ).stdout.splitlines()
        finally:
            server.terminate()
            server.wait()


def test_types_that_fit(sql):
    """Where a column of the new type is said to take and give the old values, PostgreSQL takes and gives them; where it
    does, little is said to be lost."""
    asked = []
    for old, new in itertools.permutations(SAMPLES, 2):
        values = ", ".join(f"({value})" for value in SAMPLES[old])
        asked.append(
            f"""DO $$ DECLARE a text; b text; BEGIN
            CREATE TABLE t (x {old}); INSERT INTO t VALUES {values}; SELECT string_agg(x::text, '|') INTO a FROM t;
            ALTER TABLE t ALTER x TYPE {new}; INSERT INTO t VALUES {values}; SELECT string_agg(x::text, '|') INTO b FROM t;
            RAISE NOTICE 'x'; INSERT INTO said VALUES ('{old}', '{new}', b = a || '|' || a); DROP TABLE t;
            EXCEPTION WHEN others THEN INSERT INTO said VALUES ('{old}', '{new}', false); END $$;"""
        )
    answers = sql(
        f"{EMPTY} SET client_min_messages = error; CREATE TABLE said (a text, b text, c bool);"
        + "".join(asked)
        + "TABLE said;"
    )
    wrong = []
    for old, new, kept in (line.split("|") for line in answers):
        (made,) = read(f"CREATE TABLE t (a {old}, b {new})")
        said = fits(made.columns[0].type, made.columns[1].type)
        if said and kept == "f" and (old, new) not in SAME:
            wrong.append(f"{old} -> {new}: PostgreSQL loses something")
    assert len(answers) == len(SAMPLES) * (len(SAMPLES) - 1)
    assert wrong == []


@pytest.mark.parametrize(
    ("change", "old_code"),
    [
        ("ALTER TABLE users ADD COLUMN a int NOT NULL", "INSERT INTO users (id) VALUES (1)"),
        ("ALTER TABLE users ADD COLUMN a int NOT NULL DEFAULT 1", "INSERT INTO users (id) VALUES (1)"),
        ("ALTER TABLE users ALTER state DROP DEFAULT", "INSERT INTO users (id) VALUES (1)"),
        ("ALTER TABLE users ADD CHECK (age IS NOT NULL) NOT VALID", "INSERT INTO users (id) VALUES (1)"),
        ("ALTER TABLE users ADD CHECK (age IS NOT NULL OR mail IS NULL)", "INSERT INTO users (id) VALUES (1)"),
        ("ALTER TABLE users RENAME TO p; CREATE VIEW users AS SELECT * FROM p", "INSERT INTO users (id) VALUES (1)"),
        (
            "ALTER TABLE users RENAME TO p; CREATE VIEW users AS SELECT DISTINCT * FROM p",
            "INSERT INTO users (id) VALUES (1)",
        ),
        ("ALTER TABLE users RENAME TO p; CREATE VIEW users AS SELECT id, state FROM p", "SELECT mail FROM users"),
        ("CREATE VIEW v AS SELECT mail FROM users; DROP VIEW v", "SELECT mail FROM users"),
        ("ALTER TABLE users ALTER mail TYPE varchar(9)", "INSERT INTO users (id, mail) VALUES (1, repeat('a', 20))"),
        ("ALTER TABLE users ALTER mail TYPE text", "INSERT INTO users (id, mail) VALUES (1, repeat('a', 50))"),
        ("ALTER TABLE users ALTER id ADD GENERATED ALWAYS AS IDENTITY", "INSERT INTO users (id) VALUES (1)"),
        (
            "ALTER TABLE users DROP mail, ADD mail text GENERATED ALWAYS AS (state) STORED",
            "UPDATE users SET mail = 'a'",
        ),
    ],
)
def test_old_code_on_the_new_schema(sql, change, old_code):
    """A change is told to take something away where PostgreSQL refuses a statement of the release before, and only there."""
    try:
        sql(f"{EMPTY} BEGIN; {USERS} {change}; {old_code}; ROLLBACK;")
        refused = False
    except subprocess.CalledProcessError:
        refused = True
    assert bool(lost(USERS, change)) is refused


LOCK_TABLES = """CREATE TABLE p (id bigint, n int, s varchar(9)) PARTITION BY RANGE (n);
CREATE TABLE t (id bigint, n int, s varchar(9)); CREATE UNIQUE INDEX i ON t (n); INSERT INTO t VALUES (1, 1, 'a');
CREATE TABLE r (n serial PRIMARY KEY); INSERT INTO r VALUES (1);"""
EMPTY = "DROP SCHEMA public CASCADE; CREATE SCHEMA public;"
REMEMBER = """CREATE TEMP TABLE earlier AS SELECT oid, relfilenode, pg_stat_get_xact_numscans(oid) AS scans
FROM pg_class WHERE relnamespace = 'public'::regnamespace;"""
BLOCKED = """SELECT bool_or(e.relfilenode <> c.relfilenode OR pg_stat_get_xact_numscans(oid) > scans AND oid IN (
SELECT relation FROM pg_locks WHERE mode IN ('ShareLock', 'ShareRowExclusiveLock', 'AccessExclusiveLock')))
FROM earlier e JOIN pg_class c USING (oid)"""
"""Whether a table or index was rewritten, or was read under a lock that blocks writes."""
REQUIRE = "ALTER TABLE t ALTER n SET NOT NULL;"


@pytest.mark.parametrize(
    ("earlier", "statement"),
    [
        *((earlier, statement) for earlier in ("", CHECK, VALID) for statement in (ATTACH, REQUIRE)),
        *((earlier, "ALTER TABLE t ADD PRIMARY KEY USING INDEX i") for earlier in ("", REQUIRE)),
        *((earlier + VALID.replace("n IS NOT NULL AND", ""), ATTACH) for earlier in ("", REQUIRE)),
        (REQUIRE + CHECK, REQUIRE),
        ("", VALID),
        (CHECK, ADD + VALIDATE),
        (VALID, ADD + VALIDATE),
        (CHECK, "ALTER TABLE r ADD m int;" + VALIDATE),
        ("", "ALTER TABLE t ADD CONSTRAINT c FOREIGN KEY (n) REFERENCES r NOT VALID;" + VALIDATE),
        ("", ADD + FILL),
        ("", ADD + "UPDATE t SET m = n WHERE m IS NULL"),
        (ADD, FILL),
        *((ADD, f"LOCK t IN {mode} MODE; {FILL}") for mode in ("SHARE", "SHARE UPDATE EXCLUSIVE")),
        *((ATTACH, f"CREATE INDEX ON {table} (id)") for table in ("p", "ONLY p", "ONLY t")),
        (
            ATTACH + "CREATE INDEX a ON ONLY p (id); CREATE INDEX CONCURRENTLY b ON t (id);",
            "ALTER INDEX a ATTACH PARTITION b",
        ),
        *(
            (f"CREATE TABLE u (id int PRIMARY KEY, {rest};", "ALTER TABLE u ALTER d TYPE timestamptz")
            for rest in (
                "d timestamp)",
                "d timestamp UNIQUE)",
                "d timestamptz UNIQUE)",
                "e timestamp UNIQUE); ALTER TABLE u RENAME e TO d",
                "d timestamp UNIQUE); ALTER TABLE u DROP CONSTRAINT u_d_key",
                "d timestamp); ALTER TABLE u ADD UNIQUE (id, d)",
                "d timestamp); CREATE INDEX ON u (d)",
                "d timestamp); CREATE INDEX ON u (d); DROP INDEX u_d_idx",
            )
        ),
        ("ALTER TABLE t ADD CHECK (n IS NOT NULL) NOT VALID; ALTER TABLE t VALIDATE CONSTRAINT t_n_check;", REQUIRE),
        (VALID + "ALTER TABLE t DROP CONSTRAINT c;", ATTACH),
        (VALID, "ALTER TABLE t RENAME TO u;" + ATTACH.replace(" t ", " u ")),
        ("", "CREATE TABLE u (LIKE p);" + ATTACH.replace(" t ", " u ")),
        (CHECK, "ALTER TABLE t VALIDATE CONSTRAINT c"),
        ("ALTER TABLE t SET UNLOGGED;", "ALTER TABLE t SET LOGGED"),
        ("ALTER TABLE t ADD CHECK (s <> '');", "ALTER TABLE t ALTER s TYPE text"),
        (
            "CREATE ACCESS METHOD other TYPE TABLE HANDLER heap_tableam_handler;",
            "ALTER TABLE t SET ACCESS METHOD other",
        ),
        ("SET allow_in_place_tablespaces = on; CREATE TABLESPACE x LOCATION '';", "ALTER TABLE t SET TABLESPACE x"),
        *(
            ("", f"ALTER TABLE t {command}")
            for command in (
                "ADD CHECK (n > 0)",
                "ADD CHECK (n > 0) NOT VALID",
                "ADD FOREIGN KEY (n) REFERENCES r",
                "ADD FOREIGN KEY (n) REFERENCES r NOT VALID",
                "ADD PRIMARY KEY (id)",
                "ADD UNIQUE (id)",
                "ADD UNIQUE USING INDEX i",
                "ADD EXCLUDE (id WITH =)",
                "ADD m int UNIQUE",
                "ADD m int CHECK (m > 0)",
                "ADD m int REFERENCES r",
                "ADD m int DEFAULT 1 REFERENCES r",
                "ADD m int DEFAULT NULL REFERENCES r",
                "ALTER s TYPE text USING s::text",
                "ALTER s TYPE text USING lower(s)",
                "SET UNLOGGED",
            )
        ),
        *(("", f"VACUUM {option} t") for option in ("", "FULL", "(FULL false)", "(FULL 0)", "(FULL 1)")),
        *(("", f"REINDEX {what}") for what in ("INDEX i", "TABLE t", "TABLE CONCURRENTLY t", "SCHEMA public")),
        ("", "REINDEX (CONCURRENTLY 0) TABLE t"),
        ("", "VACUUM FULL"),
        ("", "CLUSTER t USING i"),
    ],
)
def test_long_locks(sql, collect, earlier, statement):
    begin = "" if statement.startswith(("VACUUM", "REINDEX")) else "BEGIN;"
    [blocked] = sql(f"{EMPTY} {LOCK_TABLES} {earlier} {begin} {REMEMBER} {statement}; {BLOCKED};")
    assert any(lock.holds != "" for lock in list_locks(collect, LOCK_TABLES + earlier, statement)) is (blocked == "t")


def test_types_that_need_a_rewrite(sql, collect):
    """Pairs of types that PostgreSQL cannot convert are omitted."""
    types = [*SAMPLES, "varchar", "char(9)", "numeric(8)", "json", "jsonb"]
    pairs = {f"t{number}": pair for number, pair in enumerate(itertools.product(types, repeat=2))}
    tables = "".join(f"CREATE TABLE {name} (x {old}, id serial);\n" for name, (old, _) in pairs.items())
    changes = {name: f"ALTER TABLE {name} ALTER x TYPE {new} USING x::{new};\n" for name, (_, new) in pairs.items()}
    attempts = "".join(
        f"DO $$ BEGIN {change} EXCEPTION WHEN cannot_coerce THEN DROP TABLE {name}; END $$;"
        for name, change in changes.items()
    )
    query = "SELECT relname, e.relfilenode <> c.relfilenode FROM earlier e JOIN pg_class c USING (oid)"
    query += " WHERE relkind = 'r';"
    rewritten = dict(line.split("|") for line in sql(f"{EMPTY} BEGIN; {tables} {REMEMBER} {attempts} {query}"))
    reported = {lock.object for lock in list_locks(collect, tables, "".join(changes.values()))}
    assert set(rewritten.values()) == {"t", "f"}
    assert [pairs[name] for name, value in rewritten.items() if (f"{name}.x" in reported) != (value == "t")] == []
