package controls.credentials.server_secrets_rotated_test

_id := data.lib.server_sample_test.ids.server_secret

_subjects(fields) := subjects if {
	doc := data.lib.server_sample_test.document("server_secret", fields)
	subjects := data.controls.credentials.server_secrets_rotated.subjects with input as doc
}

_messages(fields) := {failure.message | some failure in failures} if {
	doc := data.lib.server_sample_test.document("server_secret", fields)
	failures := data.controls.credentials.server_secrets_rotated.failures with input as doc
}

_old := "2026-08-26T14:29:59.5Z"

test_pass_exactly_at_the_limit if {
	_subjects({}) == {_id}
	count(_messages({"written": "2026-08-26T14:30:00Z"})) == 0
}

test_fail_older if {
	found := _messages({"written": _old})
	found == {"Secret `PROD_KUBECONFIG` was last updated on 2026-08-26, which exceeds the 90-day limit."}
}

test_fail_global_secret_that_deploys if {
	found := _messages({"written": _old, "name": "KUBE", "deploys": true, "inherited": true})
	found == {"Global secret `KUBE` was last updated on 2026-08-26, which exceeds the 90-day limit."}
}

test_unknown_value_in_another_store if {
	_subjects({"written": null}) == {_id}
	count(_messages({"written": null})) == 0
}

test_not_applicable_other_secret if {
	count(_subjects({"name": "SLACK_WEBHOOK"})) == 0
	count(_messages({"name": "SLACK_WEBHOOK", "written": _old})) == 0
}

test_not_applicable_outside_of_the_scope if {
	doc := data.lib.server_sample_test.elsewhere("server_secret", {"written": _old})
	count(data.controls.credentials.server_secrets_rotated.subjects) == 0 with input as doc
	count(data.controls.credentials.server_secrets_rotated.failures) == 0 with input as doc
}
