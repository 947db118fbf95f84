package controls.pipelines.definition_drift_test

_id := data.lib.server_sample_test.ids.server_pipeline

_subjects(fields) := subjects if {
	doc := data.lib.server_sample_test.document("server_pipeline", fields)
	subjects := data.controls.pipelines.definition_drift.subjects with input as doc
}

_messages(fields) := {failure.message | some failure in failures} if {
	doc := data.lib.server_sample_test.document("server_pipeline", fields)
	failures := data.controls.pipelines.definition_drift.failures with input as doc
}

_differences := [data.lib.server_sample_test.remark(text) | some text in ["First.", "Second."]]

test_pass_same_definition if {
	_subjects({}) == {_id}
	count(_messages({})) == 0
}

test_fail_each_difference if {
	_messages({"differences": _differences, "production": false}) == {"First.", "Second."}
}

test_unknown_definition if {
	_subjects({"differences": null}) == {_id}
	count(_messages({"differences": null})) == 0
}

test_not_applicable_outside_of_the_scope if {
	doc := data.lib.server_sample_test.elsewhere("server_pipeline", {"differences": _differences})
	count(data.controls.pipelines.definition_drift.subjects) == 0 with input as doc
	count(data.controls.pipelines.definition_drift.failures) == 0 with input as doc
}
