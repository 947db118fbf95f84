package controls.duties.approvers_staffed_test

_id := data.lib.server_sample_test.ids.server_gate

_subjects(fields) := subjects if {
	doc := data.lib.server_sample_test.document("server_gate", fields)
	subjects := data.controls.duties.approvers_staffed.subjects with input as doc
}

_messages(fields) := {failure.message | some failure in failures} if {
	doc := data.lib.server_sample_test.document("server_gate", fields)
	failures := data.controls.duties.approvers_staffed.failures with input as doc
}

test_pass_as_many_people_as_approvals if {
	_subjects({}) == {_id}
	count(_messages({})) == 0
}

test_fail_one_person_too_few if {
	disabled := data.lib.server_sample_test.remark("The account of eli is disabled.")
	_messages({"people": ["ben"], "not_counted": [disabled]}) == {concat(" ", [
		"Approval gate `approve-prod` requires 2 approvals, but only 1 person (ben) can approve.",
		"The account of eli is disabled.",
	])}
}

test_fail_nobody if {
	doc := data.lib.server_sample_test.document("server_gate", {"people": []})
	some failure in data.controls.duties.approvers_staffed.failures with input as doc
	failure.message == "Approval gate `approve-prod` requires 2 approvals, but no person can approve."
	startswith(failure.fix, "On the gocdnext server, add 2 people to the groups `release-approvers` and `sre`.")
}

test_unknown_members if {
	_subjects({"people": null}) == {_id}
	count(_messages({"people": null})) == 0
}

test_not_applicable_outside_of_the_scope if {
	doc := data.lib.server_sample_test.elsewhere("server_gate", {"people": []})
	count(data.controls.duties.approvers_staffed.subjects) == 0 with input as doc
	count(data.controls.duties.approvers_staffed.failures) == 0 with input as doc
}
