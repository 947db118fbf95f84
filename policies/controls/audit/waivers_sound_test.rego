package controls.audit.waivers_sound_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_id := "organization/waiver/duties.gate_quorum:o/r#prod/deploy"

_document(state) := {"waiver": {_id: {
	"at": _at, "control": "duties.gate_quorum",
	"state": state, "matched": ["o/r#prod/deploy"],
}}}

_failures(state) := count(failures) if {
	doc := _document(state)
	failures := data.controls.audit.waivers_sound.failures with input as doc
}

test_pass_in_force if {
	doc := _document("in force")
	data.controls.audit.waivers_sound.subjects == {_id} with input as doc
	_failures("in force") == 0
}

test_pass_expires_soon if _failures("expires soon") == 0

test_fail_unsound if {
	every state in ["incomplete", "approved by its requester", "expired", "too long", "matches nothing"] {
		_failures(state) == 1
	}
}

test_fail_no_current_person if {
	every state in ["names a leaver", "names an unknown person"] {
		_failures(state) == 1
	}
}

test_fail_authors_of_nothing if {
	named := {"control": "duties.changes_reviewed", "authors": ["renovate"]}
	waiver := object.union(named, {"at": _at, "state": "matches nothing"})
	doc := {"waiver": {_id: waiver}}
	some failure in data.controls.audit.waivers_sound.failures with input as doc
	contains(failure.fix, "no change is by renovate alone")
}

test_unknown_not_judged if {
	doc := _document("not judged")
	data.controls.audit.waivers_sound.subjects == {_id} with input as doc
	_failures("not judged") == 0
}

test_unknown_state_unread if _failures(null) == 0

test_not_applicable_no_waiver if {
	doc := {"waiver": {}}
	count(data.controls.audit.waivers_sound.subjects) == 0 with input as doc
}

_confirmation(state, question) := failures if {
	defaults := {"question": "o/r#input/acme/tool", "fingerprint": "3f9a1c2e", "max_days": 90, "similar": ""}
	confirms := object.union(defaults, question)
	entry := {"at": _at, "control": "", "authors": [], "state": state, "confirms": confirms}
	doc := {"waiver": {"organization/confirmation/o/r#input/acme/tool": entry}}
	failures := [failure | some failure in data.controls.audit.waivers_sound.failures with input as doc]
}

test_pass_confirmation if {
	every state in ["in force", "expires soon", "not judged"] {
		_confirmation(state, {}) == []
	}
}

test_fail_confirmation_of_a_proven_path if {
	[failure] := _confirmation("contradicted", {"current_fingerprint": ""})
	contains(failure.fix, "close the path")
}

test_fail_confirmation if {
	every state, fix in {
		"incomplete": "to the confirmation",
		"approved by its requester": "approve the confirmation",
		"expired": "run `auditor confirm`",
		"names a leaver": "two current people",
		"names an unknown person": "`scope.people`",
		"too long": "90 days",
		"lapsed": "fingerprint: 0a1b2c3d",
		"contradicted": "about the merge",
		"not confirmable": "Use an answer",
		"matches nothing": "Remove the confirmation.",
	} {
		[failure] := _confirmation(state, {"current_fingerprint": "0a1b2c3d"})
		contains(failure.fix, fix)
	}
}

test_fail_confirmation_of_declared_actors if {
	[failure] := _confirmation("lapsed", {"current_fingerprint": "0a1b2c3d", "needs_administrator": true})
	contains(failure.fix, "Let an administrator run `auditor confirm`")
}

test_fail_lapsed_confirmation_names_the_upgrade if {
	every fingerprint in ["0a1b2c3d", ""] {
		contains(_confirmation("lapsed", {"current_fingerprint": fingerprint})[0].fix, "`auditor upgrade`")
	}
}

test_fail_confirmation_without_fingerprint if {
	contains(_confirmation("incomplete", {"fingerprint": ""})[0].fix, "Add `fingerprint`")
}

test_fail_misspelled_question if {
	contains(_confirmation("matches nothing", {"similar": "o/r#input/acme/tools"})[0].fix, "Did you mean")
}
