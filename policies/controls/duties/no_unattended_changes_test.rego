package controls.duties.no_unattended_changes_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_update := {
	"author": "dependabot[bot]", "standard": false, "proven": true,
	"summary": "A job merges them.", "fix": "Remove the approval.", "at": _at,
}

_failures(updates) := [failure | some failure in found] if {
	doc := {"bot_updates": {"o/r": {"at": _at, "unattended": updates}}}
	found := data.controls.duties.no_unattended_changes.failures with input as doc
}

test_pass_all_updates_need_a_person if {
	doc := {"bot_updates": {"o/r": {"at": _at, "unattended": []}}}
	data.controls.duties.no_unattended_changes.subjects == {"o/r"} with input as doc
	_failures([]) == []
}

test_pass_standard_change if {
	_failures([object.union(_update, {"standard": true})]) == []
	_failures([object.union(_update, {"standard": true, "proven": null})]) == []
}

test_fail_proven_update if {
	_failures([_update]) == [{
		"subject": "o/r", "at": _at, "message": "A job merges them.",
		"fix": "Remove the approval. To accept them, add `dependabot[bot]` to `changes.standard`.",
	}]
}

test_unknown_update_that_is_not_proven if {
	some failure in _failures([object.union(_update, {"proven": null})])
	failure.absent == ["bot_updates.unattended.proven", "proven path"]
}

test_not_applicable_without_bot_updates if {
	doc := {"bot_updates": {}}
	count(data.controls.duties.no_unattended_changes.subjects) == 0 with input as doc
}
