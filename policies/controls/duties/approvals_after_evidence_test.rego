package controls.duties.approvals_after_evidence_test

_start := data.lib.deployments_test.start

_subjects(fields) := subjects if {
	doc := data.lib.deployments_test.gocdnext(fields)
	subjects := data.controls.duties.approvals_after_evidence.subjects with input as doc
}

_messages(fields) := {trim_prefix(failure.message, _start) | some failure in failures} if {
	doc := data.lib.deployments_test.gocdnext(fields)
	failures := data.controls.duties.approvals_after_evidence.failures with input as doc
}

test_pass_approved_afterwards if {
	_subjects({}) == {data.lib.deployments_test.gocdnext_id}
	count(_messages({})) == 0
}

test_fail_approved_before_the_smoke_test if {
	early := data.lib.server_sample_test.remark("ben approved before job `smoke` finished")
	found := _messages({"early_approvals": [early]})
	found == {"was approved too early: ben approved before job `smoke` finished."}
}

test_unknown_times if {
	count(_subjects({"early_approvals": null})) == 1
	count(_messages({"early_approvals": null})) == 0
}

test_unknown_gates if count(_subjects({"gates": null})) == 0

test_not_applicable_without_gates if count(_subjects({"gates": [], "required": 0})) == 0

test_not_applicable_github if {
	doc := data.lib.deployments_test.document({})
	count(data.controls.duties.approvals_after_evidence.subjects) == 0 with input as doc
}
