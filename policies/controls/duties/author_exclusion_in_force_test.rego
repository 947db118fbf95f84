package controls.duties.author_exclusion_in_force_test

_start := data.lib.deployments_test.start

_subjects(fields) := subjects if {
	doc := data.lib.deployments_test.gocdnext(fields)
	subjects := data.controls.duties.author_exclusion_in_force.subjects with input as doc
}

_messages(fields) := {trim_prefix(failure.message, _start) | some failure in failures} if {
	doc := data.lib.deployments_test.gocdnext(fields)
	failures := data.controls.duties.author_exclusion_in_force.failures with input as doc
}

_with(fields) := {"approvals": [
	data.lib.deployments_test.vote("ben", {}),
	data.lib.deployments_test.vote("eli", {}),
	data.lib.deployments_test.vote("bo", fields),
]}

test_pass_no_author if {
	_subjects({}) == {data.lib.deployments_test.gocdnext_id}
	count(_messages({})) == 0
}

test_fail_author_beside_enough_other_people if {
	found := _messages(_with({"author": true, "commit": "9b1e44d0aaaa"}))
	found == {"was approved at gate `approve-prod` by bo, who wrote commit 9b1e44d, which is part of it."}
}

test_fail_author_without_a_commit if {
	found := _messages(_with({"author": true}))
	found == {"was approved at gate `approve-prod` by bo, who wrote a deployed commit."}
}

test_unknown_approvals_or_author if {
	count(_subjects({"approvals": null})) == 1
	count(_messages({"approvals": null})) == 0
	count(_messages(_with({"author": null}))) == 0
}

test_unknown_gates if count(_subjects({"gates": null})) == 0

test_not_applicable_without_gates if count(_subjects({"gates": [], "required": 0})) == 0

test_not_applicable_github if {
	doc := data.lib.deployments_test.document({})
	count(data.controls.duties.author_exclusion_in_force.subjects) == 0 with input as doc
}
