package controls.duties.code_owner_review_required_test

_at := data.lib.sample_test.at

_repository := {"at": _at, "named": true, "code_owners_enforced": true}

_document(repository, asked) := data.lib.sample_test.hosted({
	"hosted_repository": {"o/r": repository},
	"branch_rule": {"o/r@main#r": {"branch": "o/r@main", "reviews": [{"at": _at, "code_owners": asked}]}},
})

test_pass_asked_for if {
	doc := _document(_repository, true)
	data.controls.duties.code_owner_review_required.subjects == {"o/r@main"} with input as doc
	count(data.controls.duties.code_owner_review_required.failures) == 0 with input as doc
}

test_fail_not_asked_for if {
	doc := _document(_repository, false)
	some failure in data.controls.duties.code_owner_review_required.failures with input as doc
	failure.absent == ["branch_rule"]
}

test_fail_plan_without_it if {
	doc := _document(object.union(_repository, {"code_owners_enforced": false}), true)
	count(data.controls.duties.code_owner_review_required.failures) == 1 with input as doc
}

test_unknown_plan_unread if {
	doc := _document(object.union(_repository, {"code_owners_enforced": null}), true)
	count(data.controls.duties.code_owner_review_required.failures) == 0 with input as doc
}

test_not_applicable_repository_that_is_not_judged if {
	doc := object.union(_document(_repository, false), {"scope": {"production": {"repositories": ["o/other"]}}})
	count(data.controls.duties.code_owner_review_required.subjects) == 0 with input as doc
}
