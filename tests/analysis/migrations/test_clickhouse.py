import pytest

from auditor.analysis.migrations.sql.reading import dialect
from tests.analysis.migrations.losses import lost

EVENTS = """CREATE TABLE events ON CLUSTER '{cluster}' (
    `id` String, `value` UInt8, `kind` LowCardinality(Nullable(String)) DEFAULT 'a', `at` DateTime64(3),
    `state` Enum8('new' = 1, 'old' = 2), INDEX i id TYPE bloom_filter(0.01) GRANULARITY 1
) ENGINE = ReplacingMergeTree(at) PARTITION BY toYYYYMM(at) ORDER BY id TTL toDateTime(at) + INTERVAL 1 YEAR;
CREATE DICTIONARY names (id String) PRIMARY KEY id SOURCE(CLICKHOUSE(TABLE 'events')) LAYOUT(FLAT());"""


def test_the_engine_tells_clickhouse():
    assert dialect([EVENTS]) == "clickhouse"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("ALTER TABLE events DROP COLUMN value", "drop column events.value"),
        (
            "ALTER TABLE events ON CLUSTER c ADD INDEX j id TYPE minmax, DROP COLUMN IF EXISTS value",
            "drop column events.value",
        ),
        ("ALTER TABLE events RENAME COLUMN value TO amount", "rename events.value"),
        ("ALTER TABLE events MODIFY COLUMN id UInt64", "type events.id"),
        ("ALTER TABLE events CLEAR COLUMN value IN PARTITION 1", "update events.value"),
        ("ALTER TABLE events UPDATE value = 0 WHERE 1", "update events.value"),
        ("ALTER TABLE events DELETE WHERE 1", "delete events"),
        ("ALTER TABLE events DETACH PARTITION 202601", "truncate events"),
        ("TRUNCATE TABLE events", "truncate events"),
        ("DETACH TABLE events", "drop table events"),
        ("DROP DICTIONARY names", "drop table names"),
        ("RENAME TABLE events TO other ON CLUSTER c", "rename events"),
        ("CREATE TABLE n (id String) ENGINE = Memory; EXCHANGE TABLES events AND n", "rename events"),
    ],
)
def test_losses(change, expected):
    assert lost(EVENTS, change, "clickhouse") == [expected]


@pytest.mark.parametrize(
    "change",
    [
        "CREATE TABLE IF NOT EXISTS scores (id String, value Nullable(Float64) CODEC(ZSTD(1))) ENGINE = MergeTree ORDER BY id",
        "CREATE MATERIALIZED VIEW v TO events AS SELECT id FROM events",
        "ALTER TABLE events ADD COLUMN a UInt8, ADD COLUMN b String AFTER id",
        "ALTER TABLE events MODIFY COLUMN value UInt16 CODEC(ZSTD(1))",
        "ALTER TABLE events MODIFY COLUMN kind String DEFAULT 'b'",
        "ALTER TABLE events MODIFY COLUMN state Enum8('new' = 1, 'old' = 2, 'lost' = 3)",
        "ALTER TABLE events MODIFY TTL toDateTime(at) + INTERVAL 2 YEAR",
        "ALTER TABLE events MODIFY SETTING index_granularity = 4096, MATERIALIZE INDEX i",
        "ALTER TABLE events ADD PROJECTION p (SELECT id, value ORDER BY value); ALTER TABLE events MATERIALIZE PROJECTION p",
        "ALTER TABLE events DELETE WHERE id = ''; ALTER TABLE events UPDATE value = 1 WHERE value = 0",
        "ALTER TABLE events MOVE PARTITION 1 TO DISK 'cold'",
        "OPTIMIZE TABLE events FINAL; SYSTEM RELOAD DICTIONARIES",
    ],
)
def test_changes_that_take_nothing_away(change):
    """Each type has a default value, so an INSERT can leave every column out."""
    assert lost(EVENTS, change, "clickhouse") == []
