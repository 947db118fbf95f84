package controls.duties.gate_quorum_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_scope := {
	"production": {
		"namespaces": ["prod"], "environments": ["production"], "clusters": [],
		"secrets": ["PROD_*"], "repositories": [],
	},
	"stage": {"namespaces": ["stage"], "environments": ["stage"]},
}

_touch(namespace) := {
	"verb": "deploy", "namespace": namespace,
	"environment": "", "cluster": "", "credential": "",
}

_document(touches, required) := {
	"scope": _scope,
	"job": {"o/r#prod/deploy": {
		"at": _at, "pipeline": "o/r#prod",
		"touches": touches, "gates": ["o/r#prod/approve"],
	}},
	"gate": {"o/r#prod/approve": {"at": _at, "required": required}},
}

test_pass_quorum_of_two if {
	doc := _document([_touch("prod")], 2)
	data.controls.duties.gate_quorum.subjects == {"o/r#prod/deploy"} with input as doc
	count(data.controls.duties.gate_quorum.failures) == 0 with input as doc
}

test_fail_quorum_of_one if {
	doc := _document([_touch("prod")], 1)
	count(data.controls.duties.gate_quorum.failures) == 1 with input as doc
}

test_fail_negative_quorum if {
	doc := _document([_touch("prod")], -1)
	count(data.controls.duties.gate_quorum.failures) == 1 with input as doc
}

test_unknown_touches_unread if {
	doc := _document(null, 1)
	count(data.controls.duties.gate_quorum.subjects) == 1 with input as doc
	count(data.controls.duties.gate_quorum.failures) == 0 with input as doc
}

test_unknown_quorum_unread if {
	doc := _document([_touch("prod")], null)
	data.controls.duties.gate_quorum.subjects == {"o/r#prod/deploy"} with input as doc
	count(data.controls.duties.gate_quorum.failures) == 0 with input as doc
}

test_unknown_gates_unread if {
	job := {"at": _at, "pipeline": "o/r#prod", "touches": [_touch("prod")], "gates": null}
	doc := {"scope": _scope, "job": {"o/r#prod/deploy": job}, "gate": {}}
	count(data.controls.duties.gate_quorum.failures) == 0 with input as doc
}

test_not_applicable_nothing_on_production if {
	doc := _document([_touch("dev")], 1)
	count(data.controls.duties.gate_quorum.subjects) == 0 with input as doc
}

_github(doc) := {failure.message: failure |
	found := data.controls.duties.gate_quorum.failures with input as doc
	some failure in found
}

# The deployment after another environment with these reviewers.
_two_environments(first, last) := object.union(
	data.lib.github_sample_test.deploying({"gates": [
		"o/r#environments/release",
		"o/r#environments/production",
	]}),
	{"gate": {
		"o/r#environments/release": object.union(data.lib.github_sample_test.environment, first),
		"o/r#environments/production": last,
	}},
)

test_pass_another_person_than_the_one_who_starts if {
	count(_github(data.lib.github_sample_test.sound)) == 0
	count(_github(data.lib.github_sample_test.started_by([
		data.lib.github_sample_test.start("event", "release"),
		data.lib.github_sample_test.start("tag", "push"),
	]))) == 0
}

test_fail_one_person_starts_and_approves if {
	found := _github(data.lib.github_sample_test.gated_by({"author_excluded": false}))
	failure := found["1 person can start and approve job `deploy`, although 2 are required."]
	startswith(failure.fix, "Turn on \"Prevent self-review\" under Settings > Environments > production of o/r.")
	failure.absent == []
}

test_fail_no_person_starts_it if {
	found := _github(data.lib.github_sample_test.started_by([
		data.lib.github_sample_test.start("manual", "workflow_dispatch"),
		data.lib.github_sample_test.start("schedule", "schedule"),
	]))
	some failure in found
	startswith(failure.fix, "Add an earlier job with another environment")
}

test_pass_environments_with_other_reviewers if {
	doc := _two_environments(
		{"groups": [], "approvers": ["ana"], "author_excluded": false},
		{"groups": [], "approvers": ["ben"], "author_excluded": false},
	)
	count(_github(doc)) == 0
}

test_fail_environments_with_a_common_reviewer if {
	doc := _two_environments({"author_excluded": false}, {"author_excluded": false})
	some message, _ in _github(doc)
	startswith(message, "1 person can start and approve")
}

test_unknown_members_of_two_teams if {
	doc := _two_environments({"groups": ["sre"], "author_excluded": false}, {"author_excluded": false})
	some message, failure in _github(doc)
	contains(message, "only if no one is in two teams")
	failure.absent == ["team members"]
}

test_fail_two_people_of_three if {
	doc := data.lib.github_sample_test.sound
	three := {"duties.gate_quorum": {"minimum": 3}}
	some failure in data.controls.duties.gate_quorum.failures with input as doc with data.parameters as three
	startswith(failure.message, "2 people can start")
}

test_unknown_starts_or_self_review_unread if {
	unstarted := data.lib.github_sample_test.started_by(null)
	[failure.absent | some failure in _github(unstarted)] == [["pipeline.starts"]]
	unread := data.lib.github_sample_test.gated_by({"author_excluded": null})
	[failure.absent | some failure in _github(unread)] == [["gate.author_excluded"]]
}

test_pass_pull_request_requires_two_approvals if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 2})
	data.controls.duties.gate_quorum.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	count(_github(doc)) == 0
}

test_fail_pull_request_requires_one_approval if {
	found := _github(data.lib.github_sample_test.reviewed_by({"required": 1}))
	failure := found["1 person can start and approve job `deploy`, although 2 are required."]
	failure.fix == concat(" ", [
		"Require 2 approvals for `o/gitops@main`, under Settings > Rules > Rulesets.",
		"Approvals by the workflow itself do not count.",
	])
}

test_fail_pull_request_of_a_gocdnext_job if {
	review := {"product": "GitHub Actions", "pull_request": true, "name": "o/gitops@main"}
	doc := object.union(_document([_touch("prod")], 1), {"gate": {"o/r#prod/approve": review}})
	some failure in data.controls.duties.gate_quorum.failures with input as doc
	startswith(failure.fix, "Require 2 approvals for `o/gitops@main`")
}

test_fail_pull_request_requires_two_approvals_of_three if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 2})
	three := {"duties.gate_quorum": {"minimum": 3}}
	some failure in data.controls.duties.gate_quorum.failures with input as doc with data.parameters as three
	failure.message == "2 people can start and approve job `deploy`, although 3 are required."
	startswith(failure.fix, "Require 3 approvals for `o/gitops@main`")
}

test_fail_sender_of_a_dispatch_does_not_count if {
	found := _github(data.lib.github_sample_test.started_by([data.lib.github_sample_test.dispatch("manual")]))
	failure := found["1 person can start and approve job `deploy`, although 2 are required."]
	failure.fix == concat(" ", [
		"Start the workflow manually, or call it with `uses` instead of a dispatch.",
		"After a dispatch, \"Prevent self-review\" excludes only the account of the token.",
	])
	failure.absent == []
}
