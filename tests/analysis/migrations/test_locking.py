"""Statements of PostgreSQL that lock a table while they process all rows."""

import pytest

from auditor.model.facts.migrations import SchemaChange
from tests.analysis.migrations.locks import ADD, ATTACH, CHECK, FILL, VALID, VALIDATE, list_locks

TABLES = "CREATE TABLE p (id bigserial, n int) PARTITION BY RANGE (n); CREATE TABLE t (id bigint, n int, s varchar(9));"


@pytest.mark.parametrize(
    ("earlier", "statement", "expected"),
    [
        ("", ATTACH, [True]),
        ("", VALID, [None]),
        ("", f"BEGIN; {VALID} COMMIT;", [True]),
        ("", f"DO $$ BEGIN {VALID} END $$;", [True]),
        ("", f"BEGIN; {CHECK} COMMIT; BEGIN; {VALIDATE} COMMIT;", []),
        (CHECK, f"BEGIN; {VALIDATE} ALTER TABLE t ALTER n SET NOT NULL; COMMIT;", []),
        ("", f"BEGIN; {ADD} {FILL} {FILL} COMMIT;", [True]),
        ("", f"BEGIN; {ADD} UPDATE t SET m = 1 WHERE id = 1; COMMIT;", []),
        ("", "BEGIN; CREATE TABLE u (n int);" + VALID.replace(" t ", " u "), []),
        ("", "ALTER TABLE t ADD CONSTRAINT c NOT NULL n;", [True]),
        (VALID, "ALTER TABLE t ADD CONSTRAINT d NOT NULL n;", []),
        ("", "ALTER TABLE t ADD CONSTRAINT c NOT NULL n NOT VALID;", []),
        ("", f"BEGIN; ALTER TABLE t ADD CONSTRAINT c NOT NULL n NOT VALID; {VALIDATE}", [True]),
        (CHECK, ATTACH, [True]),
        (VALID, ATTACH, []),
        (VALID.replace("9", "20"), ATTACH, [None]),
        (VALID.replace("n IS NOT NULL AND", ""), ATTACH, [True]),
        (VALID + "ALTER TABLE t DROP CONSTRAINT c;", ATTACH, [True]),
        (VALID, "ALTER TABLE t RENAME TO u;" + ATTACH.replace(" t ", " u "), []),
        ("CREATE TABLE u (n int NOT NULL CHECK (n >= 0 AND n < 9));", ATTACH.replace(" t ", " u "), []),
        ("CREATE TABLE u (n int NOT NULL, id int CHECK (id IN (0, 9)));", ATTACH.replace(" t ", " u "), [True]),
        ("", "CREATE TABLE u (LIKE p);" + ATTACH.replace(" t ", " u "), []),
        ("", CHECK.replace("NOT VALID", ""), [True]),
        ("", "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES p;", [True]),
        ("", "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES p NOT VALID, ADD m int REFERENCES p;", []),
        ("", "ALTER TABLE t ADD PRIMARY KEY (id, n), ADD m int UNIQUE;", [True, True]),
        ("", "CREATE INDEX CONCURRENTLY ON t (n); ALTER TABLE t ADD CHECK (n > 1);", ["", True]),
        ("", "ALTER TABLE t ADD UNIQUE USING INDEX i;", []),
        ("", "ALTER TABLE t ALTER n TYPE bigint;", [True]),
        ("", "ALTER TABLE t ALTER s TYPE text;", []),
        ("", "ALTER TABLE t SET TABLESPACE fast;", [True]),
        ("", "VACUUM FULL t; CLUSTER p USING i; REINDEX INDEX i;", [True, True, True]),
        ("", "VACUUM (FULL false) t; ANALYZE t; REINDEX TABLE CONCURRENTLY t;", []),
    ],
)
def test_statement_locks_a_table_in_use(collect, earlier, statement, expected):
    locks = list_locks(collect, TABLES + earlier, statement)
    assert [lock.holds and True for lock in locks] == expected


@pytest.mark.parametrize(
    ("file", "text", "switch"),
    [
        ("migrations/001_a.sql", f"SWITCH\n-- +goose Up\n{VALID}", "-- +goose NO TRANSACTION"),
        ("migrations/001_a.sql", f"-- +migrate Up SWITCH\n{VALID}", "notransaction"),
        ("migrations/001_a.up.sql", f"{CHECK} SWITCH {VALIDATE}", "COMMIT;"),
        ("db/migration/V1__a.sql", f"{VALID} SWITCH", "CREATE INDEX CONCURRENTLY ON t (n);"),
        ("db/changelog.sql", f"--liquibase formatted sql\n--changeset a:1 SWITCH\n{VALID}", "runInTransaction:false"),
        (
            "db/migrate/20260101000000_a.rb",
            f"class A < ActiveRecord::Migration[7.1]\nSWITCH\ndef up\nadd_column :t, :m, :integer\nexecute '{FILL}'\nend\nend",
            "disable_ddl_transaction!",
        ),
        (
            "migrations/001_a.js",
            f"exports.up = (pgm) => {{\nSWITCH\npgm.sql('{CHECK}');\npgm.sql('{VALIDATE}');\n}};",
            "pgm.noTransaction();",
        ),
    ],
)
@pytest.mark.parametrize("has_transaction", [True, False])
def test_a_lock_lasts_only_if_the_tool_uses_one_transaction(collect, file, text, switch, has_transaction):
    text = text.replace("SWITCH", "" if has_transaction else switch)
    facts, _ = collect({file: text, "Gemfile": "gem 'pg'", "releases.yaml": "v1.0.0: [Gemfile]\n"})
    locks = [fact.holds for fact in facts.values() if isinstance(fact, SchemaChange) and fact.change == "lock"]
    assert [bool(holds) for holds in locks if holds != ""] == [True] * has_transaction
