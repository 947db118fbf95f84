package controls.duties.author_excluded_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_scope := {
	"production": {
		"namespaces": ["prod"],
		"environments": ["production"],
		"clusters": [],
		"secrets": ["PROD_*"],
		"repositories": [],
	},
	"stage": {"namespaces": ["stage"], "environments": ["stage"]},
}

_touch := {"verb": "deploy", "namespace": "prod", "environment": "", "cluster": "", "credential": ""}

_gate := {"at": _at, "required": 2, "author_excluded": true, "author_exclusion": "honoured"}

# A job behind gates, each as the sound one but for the given fields.
_document(changes) := {
	"scope": _scope,
	"job": {"o/r#p/deploy": {"at": _at, "touches": [_touch], "gates": [id | some id, _ in changes]}},
	"gate": {id: gate | some id, change in changes; gate := object.union(_gate, change)},
}

_failures(changes) := count(failures) if {
	doc := _document(changes)
	failures := data.controls.duties.author_excluded.failures with input as doc
}

_not_excluded := {"author_excluded": false, "author_exclusion": ""}

_not_honoured := {"author_excluded": null, "author_exclusion": "not honoured"}

_not_said := {"author_excluded": null, "author_exclusion": ""}

test_pass_honoured if {
	doc := _document({"g": {}})
	data.controls.duties.author_excluded.subjects == {"o/r#p/deploy"} with input as doc
	_failures({"g": {}}) == 0
}

test_pass_one_of_two_equal_gates_excludes if _failures({"g": {}, "h": _not_excluded}) == 0

test_fail_not_excluded if _failures({"g": _not_excluded}) == 1

test_fail_declared_and_not_honoured if _failures({"g": _not_honoured}) == 1

test_fail_weaker_gate_excludes if _failures({"g": {"required": 1}, "h": _not_excluded}) == 1

test_unknown_this_version_cannot_say if {
	doc := _document({"g": _not_said})
	data.controls.duties.author_excluded.subjects == {"o/r#p/deploy"} with input as doc
	_failures({"g": _not_said}) == 0
}

test_unknown_one_of_two_equal_gates if _failures({"g": _not_said, "h": _not_excluded}) == 0

test_unknown_declaration_unread if {
	_failures({"g": {"author_excluded": null, "author_exclusion": null}}) == 0
}

test_unknown_quorum_unread if _failures({"g": _not_excluded, "h": {"required": null}}) == 0

test_unknown_gates_unread if {
	job := {"at": _at, "touches": [_touch], "gates": null}
	doc := {"scope": _scope, "job": {"o/r#p/deploy": job}, "gate": {}}
	count(data.controls.duties.author_excluded.subjects) == 1 with input as doc
	count(data.controls.duties.author_excluded.failures) == 0 with input as doc
}

test_not_applicable_no_gate if {
	doc := _document({})
	count(data.controls.duties.author_excluded.subjects) == 0 with input as doc
}

test_pass_self_review_is_prevented if {
	doc := data.lib.github_sample_test.sound
	count(data.controls.duties.author_excluded.failures) == 0 with input as doc
}

test_fail_self_review if {
	doc := data.lib.github_sample_test.gated_by({"author_excluded": false})
	some failure in data.controls.duties.author_excluded.failures with input as doc
	failure.message == "The person who starts a run can approve it in environment `production`."
	failure.fix == "Turn on \"Prevent self-review\" under Settings > Environments > production of o/r."
}

_github(doc) := [failure |
	found := data.controls.duties.author_excluded.failures with input as doc
	some failure in found
]

_dispatched(cause) := data.lib.github_sample_test.started_by([data.lib.github_sample_test.dispatch(cause)])

test_fail_sender_of_a_dispatch_can_approve if {
	every cause in ["manual", "push"] {
		[failure] := _github(_dispatched(cause))
		failure.message == concat(" ", [
			"Environment `production` excludes no person from approving,",
			"because job `o/app#ci.yml/notify` starts the run.",
		])
		startswith(failure.fix, "Start the workflow manually, or call it with `uses` instead of a dispatch.")
	}
}

test_fail_self_review_after_a_dispatch if {
	gate := {"o/r#environments/production": {"author_excluded": false}}
	[failure] := _github(object.union(_dispatched("push"), {"gate": gate}))
	failure.message == "The person who starts a run can approve it in environment `production`."
}

test_unknown_starts_unread if {
	doc := data.lib.github_sample_test.started_by(null)
	data.controls.duties.author_excluded.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	_github(doc) == []
}

test_pass_pull_request_requires_two_approvals if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 2})
	data.controls.duties.author_excluded.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	_github(doc) == []
}

test_pass_pull_request_requires_two_approvals_after_a_dispatch if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 2})
	_github(object.union(doc, {"pipeline": _dispatched("push").pipeline})) == []
}

test_fail_pull_request_requires_one_approval if {
	[failure] := _github(data.lib.github_sample_test.reviewed_by({"required": 1}))
	failure.message == "The person who starts a run can approve its pull request into `o/gitops@main` alone."
	startswith(failure.fix, "Require 2 approvals for `o/gitops@main`, under Settings > Rules > Rulesets.")
	failure.absent == []
}

test_unknown_approvals_of_a_pull_request_unread if {
	_github(data.lib.github_sample_test.reviewed_by({"required": null})) == []
}

test_unknown_environment_before_a_pull_request_unread if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 1})
	[failure] := _github(object.union(doc, {"job": {"o/r#deploy.yml/deploy": {"approved": null}}}))
	failure.absent == ["job.approved"]
}

_membership := object.union(_at, {"source": "s2"})

_with_authors(groups) := _document({"g": object.union(_not_excluded, {
	"groups": groups,
	"approving_authors": [{"message": name, "at": _membership} | some name in ["bo", "dana"]],
})})

test_fail_authors_once_for_all_jobs_behind_the_gate if {
	one := _with_authors(["sre"])
	doc := object.union(one, {"job": {sprintf("%v-2", [id]): job | some id, job in one.job}})
	count(_github(doc)) == 1
	count(data.controls.duties.author_excluded.subjects) == 1 with input as doc
}

test_fail_authors_in_the_groups_on_the_server if {
	[failure] := _github(_with_authors(["release-approvers", "sre"]))
	failure.message == concat(" ", [
		"Approval gate `approve-prod` can be approved by bo and dana,", "who wrote commits in the audit period.",
	])
	failure.fix == concat(" ", [
		"On the gocdnext server, remove bo and dana from the groups `release-approvers` and `sre`.",
		"Approvers must not write changes.",
	])
	failure.example == ""
	failure.at == _membership
}

test_fail_authors_can_approve_a_gate_without_groups if {
	[failure] := _github(_with_authors([]))
	startswith(failure.fix, "Restrict `approve-prod` to `approver_groups` that do not contain bo and dana.")
}
