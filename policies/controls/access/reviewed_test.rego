package controls.access.reviewed_test

_at := {"source": "s1", "line": 2, "column": 0, "pointer": ""}

_parameters := {"access.reviewed": {"max_days": 180, "removal_days": 14}}

_review(changes) := object.union(
	{
		"at": _at, "file": "b.yaml", "state": "complete", "run": 5,
		"reviewed_on": "2026-08-20", "age_days": 180, "problems": [],
	},
	changes,
)

_faulty(changes) := _review(object.union(
	{"file": "c.yaml", "state": "incomplete", "run": 6, "problems": [{"message": "x.", "at": _at}]},
	changes,
))

_removal(changes) := {"organization/access-removal/b.yaml/sam": object.union(
	{
		"at": _at, "name": "sam", "ordered_on": "2026-08-20", "age_days": 15,
		"remaining": [], "complete": true, "gone_at": "",
	},
	changes,
)}

_failures(reviews, removals) := failures if {
	doc := {"access_review": {review.file: review | some review in reviews}, "access_removal": removals}
	parameters := _parameters
	failures := data.controls.access.reviewed.failures with input as doc with data.parameters as parameters
}

_subjects(removals) := subjects if {
	doc := {"access_review": {"b": _review({})}, "access_removal": removals}
	parameters := _parameters
	subjects := data.controls.access.reviewed.subjects with input as doc with data.parameters as parameters
}

_messages(reviews, removals) := {failure.message | some failure in _failures(reviews, removals)}

_remaining := [{"message": "a key can push", "at": _at}]

test_pass_recent_review_and_removal if {
	count(_subjects(_removal({}))) == 2
	count(_subjects(_removal({"age_days": 1, "gone_at": "2026-08-21T03:00:00Z"}))) == 2
	_messages([_review({})], _removal({})) == set()
}

test_pass_removal_not_due if {
	count(_subjects(_removal({"age_days": 14}))) == 1
	_messages([_review({})], _removal({"age_days": 14, "remaining": _remaining, "complete": null})) == set()
}

test_pass_draft_and_replaced_reviews if {
	problems := [{"message": "x.", "at": _at}, {"message": "y.", "at": _at}]
	_messages([_review({}), _faulty({"reviewed_on": "", "problems": problems})], {}) == set()
	_messages([_review({}), _faulty({"run": 4})], {}) == set()
	invalid := _faulty({"run": 0, "file": "2026-02-20.yaml"})
	_messages([_review({"file": "2026-08-20.yaml"}), invalid], {}) == set()
}

test_fail_review_that_nothing_replaces if {
	count(_messages([_review({}), _faulty({"reviewed_on": ""})], {})) == 1
	invalid := _faulty({"run": 0, "file": "2026-11-01.yaml"})
	count(_messages([_review({"file": "2026-Q3.yaml"}), invalid], {})) == 1
}

test_fail_old_review if {
	reviews := [_review({"age_days": 181}), _review({"file": "a.yaml", "age_days": 400})]
	_messages(reviews, {}) == {
		"The latest complete review (2026-08-20, of run 5) is 181 days old, and the limit is 180 days.",
	}
}

test_fail_faulty_review if {
	_messages([_review({}), _faulty({})], {}) == {"The review `c.yaml` is incomplete: x."}
	_messages([_faulty({"reviewed_on": ""})], {}) == {"The review `c.yaml` is incomplete: x."}
}

test_fail_overdue_removal if {
	_messages([_review({})], _removal({"remaining": _remaining})) == {
		"The review of 2026-08-20 ordered the removal of `sam` within 14 days, but a key can push.",
	}
}

test_unknown_run_not_read if {
	failures := _failures([_review({"state": null})], _removal({"complete": null}))
	{failure.absent | some failure in failures} == {["access_review"], ["access_removal.complete"]}
}
