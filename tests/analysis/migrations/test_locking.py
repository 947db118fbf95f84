"""Statements of PostgreSQL that lock a table while they process all rows."""

import pytest

from tests.analysis.migrations.locks import ATTACH, CHECK, VALID, list_locks

TABLES = "CREATE TABLE p (id bigserial, n int) PARTITION BY RANGE (n); CREATE TABLE t (id bigint, n int, s varchar(9));"


@pytest.mark.parametrize(
    ("earlier", "statement", "expected"),
    [
        ("", ATTACH, [True]),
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
