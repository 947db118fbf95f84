package controls.migrations.expand_contract_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_id := "o/r/migrations/007_x.sql#drop users.mail"

_sound := {
	"at": _at, "migration": "o/r/migrations/007_x.sql", "change": "drop column", "object": "users.mail",
	"released": true, "expand": "o/r/migrations/003_y.sql", "declared": "003_y.sql",
	"doubts": [], "releases_apart": 1,
	"recent": true, "unused": false, "before": "v1.4.0", "used_by": "", "unsure": "",
}

_document(fields) := {
	"scope": {"production": {"repositories": []}},
	"schema_change": {_id: object.union(_sound, fields)},
}

test_pass_one_release_apart if {
	doc := _document({})
	data.controls.migrations.expand_contract.subjects == {_id} with input as doc
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_pass_never_released if {
	doc := _document({"released": false, "declared": "", "expand": "", "releases_apart": 0})
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_fail_not_declared if {
	doc := _document({"declared": "", "expand": "", "releases_apart": 0})
	count(data.controls.migrations.expand_contract.failures) == 1 with input as doc
}

test_pass_no_code_names_it if {
	doc := _document({"declared": "", "expand": "", "releases_apart": 0, "unused": true})
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_fail_used_by_code if {
	doc := _document({"declared": "", "expand": "", "used_by": "app/users.py"})
	some failure in data.controls.migrations.expand_contract.failures with input as doc
	contains(failure.message, "which `app/users.py` uses in v1.4.0")
}

test_fail_where_others_may_use_it if {
	doc := _document({"declared": "", "expand": "", "unsure": "Other repositories use the database."})
	some failure in data.controls.migrations.expand_contract.failures with input as doc
	endswith(failure.message, " may still be in use. Other repositories use the database.")
}

test_fail_without_a_release_before if {
	doc := _document({"declared": "", "expand": "", "before": ""})
	some failure in data.controls.migrations.expand_contract.failures with input as doc
	startswith(failure.message, "This migration drops column `users.mail`. No ")
	endswith(failure.message, " No `contract-of:` comment confirms that this change is safe.")
}

test_not_applicable_out_of_the_period if {
	doc := _document({"declared": "", "recent": false})
	count(data.controls.migrations.expand_contract.subjects) == 0 with input as doc
}

test_fail_older_if_asked if {
	doc := _document({"declared": "", "recent": false})
	parameters := {"migrations.expand_contract": {"releases": 1, "older": true}}
	count(data.controls.migrations.expand_contract.failures) == 1 with input as doc
		with data.parameters as parameters
}

test_fail_doubts if {
	doc := _document({"doubts": [{"message": "003_y.sql is not earlier", "at": _at}], "releases_apart": 0})
	count(data.controls.migrations.expand_contract.failures) == 1 with input as doc
}

test_fail_same_release if {
	doc := _document({"releases_apart": 0})
	count(data.controls.migrations.expand_contract.failures) == 1 with input as doc
}

test_unknown_history_unread if {
	doc := _document({"released": null, "declared": "", "expand": ""})
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_unknown_distance_unread if {
	doc := _document({"releases_apart": null})
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_unknown_order_unread if {
	doc := _document({"doubts": null, "releases_apart": 0})
	count(data.controls.migrations.expand_contract.failures) == 0 with input as doc
}

test_not_applicable_nothing_taken_away if {
	doc := {"scope": {"production": {"repositories": []}}, "schema_change": {}}
	count(data.controls.migrations.expand_contract.subjects) == 0 with input as doc
}

test_fail_required_column_may_be_new if {
	doc := _document({"change": "not null", "expand": "", "declared": ""})
	some failure in data.controls.migrations.expand_contract.failures with input as doc
	contains(failure.message, "`users.mail`, whose table exists in v1.4.0")
}

test_fail_with_the_comment_of_the_language if {
	every id, text in {"o/r/7_x.ts#drop a": "`// contract-of:", "o/r/7_x.exs#drop a": "`# contract-of:"} {
		change := object.union(_sound, {"declared": "", "expand": ""})
		doc := {"scope": _document({}).scope, "schema_change": {id: change}}
		some failure in data.controls.migrations.expand_contract.failures with input as doc
		contains(failure.fix, text)
	}
}
