package controls.access.leavers_removed_test

_at := {"source": "s1", "line": 2, "column": 0, "pointer": ""}

_id := "organization/leaver/ben"

_document(changes) := {"leaver": {_id: object.union(
	{"at": _at, "name": "ben", "left_on": "2026-10-31", "remaining": [], "secrets": [], "complete": true},
	changes,
)}}

_messages(changes) := {failure.message | some failure in failures} if {
	doc := _document(changes)
	failures := data.controls.access.leavers_removed.failures with input as doc
}

test_pass_removed if {
	doc := _document({})
	data.controls.access.leavers_removed.subjects == {_id} with input as doc
	_messages({}) == set()
}

test_fail_key if {
	remarks := [{"message": "a key can push", "at": _at}]
	_messages({"remaining": remarks, "complete": null}) == {"`ben` left on 2026-10-31, but a key can push."}
}

test_fail_secret if {
	remarks := [{"message": "a secret is old", "at": _at}]
	_messages({"secrets": remarks}) == {"`ben` left on 2026-10-31, but a secret is old."}
}

test_unknown_list_not_read if _messages({"complete": null}) == set()
