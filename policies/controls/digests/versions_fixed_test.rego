package controls.digests.versions_fixed_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_id := "c/chart/app-template"

_document(moving) := {"fetched": {_id: {
	"at": _at,
	"what": "chart",
	"name": "app-template",
	"moving": moving,
}}}

test_pass_one_version if {
	doc := _document([])
	data.controls.digests.versions_fixed.subjects == {_id} with input as doc
	count(data.controls.digests.versions_fixed.failures) == 0 with input as doc
}

test_fail_a_range if {
	doc := _document([{"at": _at, "message": "its version is 3.x, which the next one meets too"}])
	some failure in data.controls.digests.versions_fixed.failures with input as doc
	failure.subject == _id
	failure.message == "`app-template` has no fixed version: its version is 3.x, which the next one meets too."
}

_failure(what) := failure if {
	artifact := {"at": _at, "what": what, "name": "app", "moving": [{"at": _at, "message": "a range"}]}
	doc := {"fetched": {_id: artifact}}
	some failure in data.controls.digests.versions_fixed.failures with input as doc
}

test_fail_with_the_fix_for_the_type_of_resource if {
	contains(_failure("image").fix, "image version")
	contains(_failure("chart").fix, "chart version")
	object.keys(_failure("manifests")) == {"subject", "message", "at"}
}

test_unknown_a_variable_decides if {
	doc := _document(null)
	data.controls.digests.versions_fixed.subjects == {_id} with input as doc
	count(data.controls.digests.versions_fixed.failures) == 0 with input as doc
}

test_not_applicable_nothing_from_elsewhere if {
	doc := {"fetched": {}}
	count(data.controls.digests.versions_fixed.subjects) == 0 with input as doc
}
