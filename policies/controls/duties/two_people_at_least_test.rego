package controls.duties.two_people_at_least_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_job := {"source": "s2", "line": 41, "column": 3, "pointer": ""}

_fix(least, most) := {"text": "Remove the bypass.", "least": least, "most": most}

_document(least, most, fixes) := {"service": {"o/r": {
	"at": _at, "least": least, "most": most, "fixes": fixes,
	"paths": [{"at": _job, "summary": "An administrator pushes."}, {"at": _at, "summary": "Another path."}],
}}}

_failures(doc, minimum) := [failure | some failure in found] if {
	values := {"duties.two_people_at_least": {"minimum": minimum}}
	found := data.controls.duties.two_people_at_least.failures with input as doc with data.parameters as values
}

test_pass_two_people if {
	doc := _document(2, 2, [])
	data.controls.duties.two_people_at_least.subjects == {"o/r"} with input as doc
	_failures(doc, 2) == []
}

test_pass_at_least_two_people_without_a_proven_path if {
	_failures(_document(2, 0, []), 2) == []
}

test_fail_one_person_at_the_cheapest_path if {
	_failures(_document(1, 1, [_fix(2, 2)]), 2) == [{
		"subject": "o/r", "at": _job,
		"message": "1 person is enough to change production, but 2 are required. An administrator pushes.",
		"risk": "One person can bring unreviewed code to production",
		"fix": "Remove the bypass. After this fix, a change needs 2 people.",
	}]
}

_with_path(path, fixes) := {"service": {"o/r": {
	"at": _at, "least": 1, "most": 1, "fixes": fixes,
	"paths": [object.union({"at": _job, "summary": "It runs."}, path)],
}}}

_edit(text, control, at) := {"text": text, "control": control, "at": at, "least": 2, "most": 2}

test_fail_fix_begins_with_the_edit_for_the_path if {
	fixes := [_edit("A.", "other", _job), _edit("B.", "scoped", _at), _edit("C.", "scoped", _job)]
	path := {"steps": [], "closed_by": ["scoped"]}
	startswith(_failures(_with_path(path, fixes), 2)[0].fix, "C. A. B. After these 3 fixes")
	startswith(_failures(_with_path({"steps": [{"at": _at}], "closed_by": []}, fixes), 2)[0].fix, "B. A. C.")
	staffed := array.concat([object.union(_edit("Add a person.", "", _at), {"order": "people"})], fixes)
	startswith(_failures(_with_path(path, staffed), 2)[0].fix, "Add a person. A. B. C.")
}

test_fail_interval_below_the_minimum if {
	some failure in _failures(_document(1, 2, []), 3)
	startswith(failure.message, "2 people are enough to change production, but 3 are required.")
	failure.risk == ""
	failure.fix == ""
}

test_fail_fix_that_is_not_sufficient if {
	first := object.union(_fix(1, 1), {"text": "Add a gate."})
	some failure in _failures(_document(1, 1, [first, _fix(2, 2)]), 3)
	endswith(failure.fix, "After these 2 fixes, 2 people are enough, which is still fewer than 3.")
}

test_fail_equal_fixes_appear_once if {
	some failure in _failures(_document(1, 1, [_fix(1, 1), _fix(2, 2)]), 2)
	failure.fix == "Remove the bypass. After this fix, a change needs 2 people."
}

test_fail_fix_names_the_required_confirmations if {
	doc := _document(1, 1, [_fix(2, 2)])
	values := {"duties.two_people_at_least": {"minimum": 2, "confirm_assumptions": true}}
	found := data.controls.duties.two_people_at_least.failures with input as doc with data.parameters as values
	some failure in found
	endswith(failure.fix, "You must also confirm the assumptions of the service.")
}

test_fail_fix_with_a_lower_bound if {
	some failure in _failures(_document(1, 1, [_fix(2, 0)]), 2)
	endswith(failure.fix, "a change needs at least 2 people.")
}

test_fail_fix_with_an_unknown_effect if {
	some failure in _failures(_document(1, 1, [_fix(1, 0)]), 2)
	contains(failure.fix, "no confirmed path needs fewer than 2 people.")
}

test_unknown_interval_contains_the_minimum if {
	some failure in _failures(_document(1, 2, []), 2)
	failure.message == "A change to production needs 1 or 2 people, and 2 are required."
	"service.exact" in failure.absent
}

test_unknown_wide_interval if {
	some failure in _failures(_document(1, 3, []), 2)
	contains(failure.message, "between 1 and 3 people")
}

test_not_applicable_without_services if {
	doc := {"service": {}}
	count(data.controls.duties.two_people_at_least.subjects) == 0 with input as doc
}

_with_outsider(most) := {"service": {"o/r": {
	"at": _at, "least": 1, "most": most, "fixes": [],
	"paths": [{
		"at": _job, "summary": "A title runs.", "actor": "outsider", "outsider": "Anyone on GitHub", "least": 1,
	}],
}}}

test_fail_outsider_with_every_minimum if {
	every minimum in [1, 2] {
		_failures(_with_outsider(1), minimum) == [{
			"subject": "o/r", "at": _job, "fix": "",
			"message": "Anyone on GitHub can change production. A title runs.",
			"risk": "Anyone on GitHub can change production",
		}]
	}
}

test_unknown_outsider_is_named if {
	some failure in _failures(_with_outsider(0), 2)
	endswith(failure.message, "and 2 are required. Anyone on GitHub may be enough.")
}
