package controls.migrations.lock_friendly_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_document(fields) := {
	"scope": {"production": {"repositories": []}},
	"schema_change": {"o/r/migrations/007_x.sql#lock orders": object.union(
		{
			"at": _at, "change": "lock", "object": "orders", "recent": true,
			"holds": "creates an index without CONCURRENTLY",
		},
		fields,
	)},
}

test_fail_table_in_use if {
	doc := _document({})
	some failure in data.controls.migrations.lock_friendly.failures with input as doc
	failure.message == "This migration locks `orders` while it creates an index without CONCURRENTLY."
}

test_not_applicable_another_change if {
	doc := _document({"change": "drop table"})
	count(data.controls.migrations.lock_friendly.subjects) == 0 with input as doc
}

test_not_applicable_out_of_the_period if {
	doc := _document({"recent": false})
	count(data.controls.migrations.lock_friendly.subjects) == 0 with input as doc
}

test_pass_concurrently if {
	doc := _document({"holds": ""})
	count(data.controls.migrations.lock_friendly.subjects) == 1 with input as doc
	count(data.controls.migrations.lock_friendly.failures) == 0 with input as doc
}

test_unknown_not_read if {
	doc := _document({"holds": null})
	count(data.controls.migrations.lock_friendly.subjects) == 1 with input as doc
	count(data.controls.migrations.lock_friendly.failures) == 0 with input as doc
}

test_fail_with_a_fix_for_source_code if {
	every holds, text in {"CONCURRENTLY": "Kysely", "checks for NULL": "NOT VALID", "rewrites": "batches"} {
		some change in _document({"holds": holds}).schema_change
		doc := {"scope": _document({}).scope, "schema_change": {"o/r/migrations/7_x.ts#lock orders": change}}
		some failure in data.controls.migrations.lock_friendly.failures with input as doc
		contains(failure.fix, text)
	}
}

test_fail_with_a_fix_for_the_sql_statement if {
	doc := _document({"holds": "runs a blocking REINDEX"})
	some failure in data.controls.migrations.lock_friendly.failures with input as doc
	failure.fix == "Run `REINDEX` with `CONCURRENTLY`, outside a transaction."
}
