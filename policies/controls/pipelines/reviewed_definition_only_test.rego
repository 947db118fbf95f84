package controls.pipelines.reviewed_definition_only_test

_id := data.lib.server_sample_test.ids.server_project

_subjects(fields) := subjects if {
	doc := data.lib.server_sample_test.document("server_project", fields)
	subjects := data.controls.pipelines.reviewed_definition_only.subjects with input as doc
}

_messages(fields) := {failure.message | some failure in failures} if {
	doc := data.lib.server_sample_test.document("server_project", fields)
	failures := data.controls.pipelines.reviewed_definition_only.failures with input as doc
}

test_pass_files_of_the_default_branch if {
	_subjects({}) == {_id}
	count(_messages({})) == 0
}

test_fail_files_of_the_pull_request if {
	_messages({"pull_request_definitions": true}) == {concat(" ", [
		"In project `pay`, a pull request runs the pipeline files of its own branch,",
		"before anyone has reviewed them.",
	])}
}

test_fail_turned_on_earlier if {
	use := {"message": "from 2026-11-02 15:00 to 2026-11-03 09:00 UTC", "at": {"source": "s"}}
	_messages({"earlier_uses": [use]}) == {concat(" ", [
		"In project `pay`, pull requests ran the pipeline files of their own branch",
		"from 2026-11-02 15:00 to 2026-11-03 09:00 UTC.",
	])}
}

test_unknown_setting if {
	_subjects({"pull_request_definitions": null}) == {_id}
	count(_messages({"pull_request_definitions": null})) == 0
}

test_not_applicable_outside_of_the_scope if {
	doc := data.lib.server_sample_test.elsewhere("server_project", {"pull_request_definitions": true})
	count(data.controls.pipelines.reviewed_definition_only.subjects) == 0 with input as doc
	count(data.controls.pipelines.reviewed_definition_only.failures) == 0 with input as doc
}
