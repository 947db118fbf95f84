"""The rules of datatypes.py and schema.py, asked of a PostgreSQL that is started for it on a socket of its own."""

from __future__ import annotations

import itertools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from auditor.analysis.migrations.datatypes import fits
from auditor.analysis.migrations.sql.postgres import read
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
        "SET client_min_messages = error; CREATE TABLE said (a text, b text, c bool);" + "".join(asked) + "TABLE said;"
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
        sql(f"BEGIN; {USERS} {change}; {old_code}; ROLLBACK;")
        refused = False
    except subprocess.CalledProcessError:
        refused = True
    assert bool(lost(USERS, change)) is refused
