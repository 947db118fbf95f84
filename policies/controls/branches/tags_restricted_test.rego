package controls.branches.tags_restricted_test

import future.keywords.not

_at := {"source": "s1", "line": 1, "column": 0, "pointer": ""}

_rule := {
	"at": _at,
	"repository": "o/r",
	"tags": ["v1.4.0"],
	"blocks_creation": true,
	"blocks_update": true,
	"blocks_deletion": true,
}

_bypass(name) := {"at": _at, "target": "o/r", "actor": sprintf("app %v", [name]), "name": name}

_document(tags, rule, bypasses) := {
	"scope": {"production": {"repositories": []}, "releasers": ["release-bot"]},
	"hosted_repository": {"o/r": {"at": _at, "named": true, "release_tags": tags}},
	"tag_rule": {"o/r#tags/43": rule},
	"tag_bypass": bypasses,
}

test_pass_only_the_releaser if {
	doc := _document(["v1.4.0"], _rule, {"o/r#tags/app release-bot": _bypass("release-bot")})
	data.controls.branches.tags_restricted.subjects == {"o/r"} with input as doc
	count(data.controls.branches.tags_restricted.failures) == 0 with input as doc
}

test_fail_no_ruleset_whatever_the_tags_are_called if {
	doc := object.union(object.remove(_document(null, _rule, {}), ["tag_rule"]), {"tag_rule": {}})
	some failure in data.controls.branches.tags_restricted.failures with input as doc
	failure.absent == ["tag_rule"]
}

test_fail_another_releases if {
	doc := _document(["v1.4.0"], _rule, {"o/r#tags/app other": _bypass("other")})
	count(data.controls.branches.tags_restricted.failures) == 1 with input as doc
}

test_fail_a_bypass_without_a_record_has_its_own_item if {
	unseen := object.union(_bypass("other"), {"way": "unseen"})
	doc := _document(["v1.4.0"], _rule, {"o/r#tags/app other": unseen})
	some failure in data.controls.branches.tags_restricted.failures with input as doc
	failure.items == ["app other", "app other: without a record"]
}

test_fail_tags_can_be_moved if {
	doc := _document(["v1.4.0"], object.union(_rule, {"blocks_update": false}), {})
	some failure in data.controls.branches.tags_restricted.failures with input as doc
	failure.absent == ["tag_rule"]
}

test_fail_a_form_left_out if {
	doc := _document(["v1.4.0", "release/1.2"], _rule, {})
	count(data.controls.branches.tags_restricted.failures) == 1 with input as doc
}

test_unknown_tags_unread if {
	doc := _document(null, _rule, {})
	count(data.controls.branches.tags_restricted.failures) == 0 with input as doc
}

test_not_applicable_repository_that_is_not_judged if {
	doc := object.union(_document([], _rule, {}), {"scope": {"production": {"repositories": ["o/other"]}}})
	count(data.controls.branches.tags_restricted.subjects) == 0 with input as doc
}

_offers_process(entry) if {
	doc := object.union(_document(["release/1.2"], _rule, {}), {"scope": {"services": {"o/r": entry}}})
	some failure in data.controls.branches.tags_restricted.failures with input as doc
	contains(failure.fix, "`process: reviewed`")
}

test_fail_offers_the_process_only_for_a_system_that_deploys_a_branch if {
	_offers_process({"deployed_by": "Vercel"})
	not _offers_process({"deployed_by": "Vercel", "tags": ["v*"]})
	not _offers_process({"deployed_by": "Vercel", "process": "gated"})
	not _offers_process({"jobs": []})
}
