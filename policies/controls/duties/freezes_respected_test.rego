package controls.duties.freezes_respected_test

_start := data.lib.deployments_test.start

_subjects(fields) := subjects if {
	doc := data.lib.deployments_test.gocdnext(fields)
	subjects := data.controls.duties.freezes_respected.subjects with input as doc
}

_messages(fields) := {trim_prefix(failure.message, _start) | some failure in failures} if {
	doc := data.lib.deployments_test.gocdnext(fields)
	failures := data.controls.duties.freezes_respected.failures with input as doc
}

test_pass_no_freeze if {
	_subjects({}) == {data.lib.deployments_test.gocdnext_id}
	count(_messages({})) == 0
}

test_fail_also_without_gates if {
	freeze := data.lib.server_sample_test.remark("started during a freeze of `production`")
	found := _messages({"freezes": [freeze], "gates": [], "required": 0})
	found == {"started during a freeze of `production`."}
}

test_unknown_audit_log if {
	count(_subjects({"freezes": null})) == 1
	count(_messages({"freezes": null})) == 0
}

test_not_applicable_github if {
	doc := data.lib.deployments_test.document({})
	count(data.controls.duties.freezes_respected.subjects) == 0 with input as doc
}
