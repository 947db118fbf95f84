package controls.credentials.auth_enabled_test

_id := data.lib.server_sample_test.ids.ci_server

_subjects(fields) := subjects if {
	doc := data.lib.server_sample_test.document("ci_server", fields)
	subjects := data.controls.credentials.auth_enabled.subjects with input as doc
}

_messages(fields) := {failure.message | some failure in failures} if {
	doc := data.lib.server_sample_test.document("ci_server", fields)
	failures := data.controls.credentials.auth_enabled.failures with input as doc
}

test_pass_rejects_anonymous_requests if {
	_subjects({}) == {_id}
	count(_messages({})) == 0
}

test_fail_accepts_anonymous_requests if {
	found := _messages({"anonymous": true})
	found == {"The gocdnext server https://ci.example.com accepts requests without credentials."}
}

test_unknown_no_response if {
	_subjects({"anonymous": null}) == {_id}
	count(_messages({"anonymous": null})) == 0
}

test_not_applicable_without_a_server if {
	doc := {"ci_server": {}}
	count(data.controls.credentials.auth_enabled.subjects) == 0 with input as doc
}
