package controls.credentials.no_direct_access_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_access := {"at": _at, "running": true}

_document(account) := {
	"cluster_access": {"eu": _access, "eu-2": _access},
	"cluster_user": {"eu-2/people/x": {
		"at": _at,
		"account": account,
		"namespaces": ["pay", "prod"],
		"grants": [{"message": "A.", "at": _at}, {"message": "B.", "at": _at}],
	}},
}

_messages(doc) := found if {
	failures := data.controls.credentials.no_direct_access.failures with input as doc
	found := {failure.message | some failure in failures}
}

test_pass_cluster_without_users if {
	doc := {"cluster_access": {"eu": _access}, "cluster_user": {}}
	data.controls.credentials.no_direct_access.subjects == {"eu"} with input as doc
	count(_messages(doc)) == 0
}

test_fail_user_instead_of_its_cluster if {
	doc := _document("ana")
	data.controls.credentials.no_direct_access.subjects == {"eu", "eu-2/people/x"} with input as doc
	text := "User `ana` can change production workloads in `pay` and `prod` without a pipeline. A. B."
	_messages(doc) == {text}
}

test_fail_group if {
	some message in _messages(_document("group:sre"))
	startswith(message, "Group `sre` can change")
}

test_fail_everyone if {
	some message in _messages(_document("group:system:authenticated"))
	startswith(message, "Everyone who can log in to the cluster can change")
}

test_unknown_bindings_leave_the_cluster_as_a_resource if {
	doc := {"cluster_access": {"eu": {"at": _at, "running": false}}}
	data.controls.credentials.no_direct_access.subjects == {"eu"} with input as doc
	count(_messages(doc)) == 0
}

test_not_applicable_without_bindings if {
	doc := {"cluster_access": {}, "cluster_user": {}}
	count(data.controls.credentials.no_direct_access.subjects) == 0 with input as doc
}
