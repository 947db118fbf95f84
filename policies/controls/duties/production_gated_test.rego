package controls.duties.production_gated_test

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

_touch := {"verb": "change", "namespace": "", "environment": "", "cluster": "", "credential": ""}

_document(touch, gates) := {
	"scope": _scope,
	"job": {"o/r#p/j": {"at": _at, "touches": [object.union(_touch, touch)], "gates": gates}},
}

_failures(touch, gates) := count(failures) if {
	doc := _document(touch, gates)
	failures := data.controls.duties.production_gated.failures with input as doc
}

test_pass_a_gate_precedes if {
	doc := _document({"namespace": "prod"}, ["o/r#p/approve"])
	data.controls.duties.production_gated.subjects == {"o/r#p/j"} with input as doc
	_failures({"namespace": "prod"}, ["o/r#p/approve"]) == 0
}

test_pass_observing_is_not_acting if _failures({"namespace": "prod", "verb": "observe"}, []) == 0

test_fail_namespace if _failures({"namespace": "prod"}, []) == 1

test_fail_environment_marker if _failures({"environment": "production"}, []) == 1

test_fail_cluster_alias if _failures({"cluster": "production"}, []) == 1

test_fail_credential if _failures({"credential": "PROD_KUBECONFIG"}, []) == 1

test_fail_credential_with_unread_namespace if {
	_failures({"namespace": null, "credential": "PROD_KUBECONFIG"}, []) == 1
}

test_fail_notification if {
	touch := object.union(_touch, {"namespace": "prod"})
	job := {"at": _at, "notification": true, "touches": [touch], "gates": []}
	doc := {"scope": _scope, "job": {"o/r#p/_notify_0": job}}
	count(data.controls.duties.production_gated.failures) == 1 with input as doc
}

test_unknown_gates_unread if {
	doc := _document({"namespace": "prod"}, null)
	data.controls.duties.production_gated.subjects == {"o/r#p/j"} with input as doc
	_failures({"namespace": "prod"}, null) == 0
}

test_unknown_touches_unread if {
	doc := {"scope": _scope, "job": {"o/r#p/j": {"at": _at, "touches": null, "gates": []}}}
	count(data.controls.duties.production_gated.subjects) == 0 with input as doc
	count(data.controls.duties.production_gated.failures) == 0 with input as doc
}

test_not_applicable_other_namespace if {
	doc := _document({"namespace": "dev"}, [])
	count(data.controls.duties.production_gated.subjects) == 0 with input as doc
}

test_pass_environment_with_reviewers if {
	doc := data.lib.github_sample_test.sound
	data.controls.duties.production_gated.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	count(data.controls.duties.production_gated.failures) == 0 with input as doc
}

test_fail_job_without_environment if {
	doc := data.lib.github_sample_test.deploying({"environment": "", "gates": [], "secrets": [{"name": "KEY"}]})
	some failure in data.controls.duties.production_gated.failures with input as doc
	contains(failure.fix, "`production` with required reviewers and a branch rule to job `deploy`, and move")
	failure.example == "jobs:\n  deploy:\n    environment: production"
	named := object.union(doc, {"scope": {"production": {"environments": ["prod*", "live"]}}})
	some other in data.controls.duties.production_gated.failures with input as named
	contains(other.example, "environment: live")
}

test_fail_called_workflow_uses_its_input if {
	doc := data.lib.github_sample_test.deploying({"environment": "", "target_input": "environment", "gates": []})
	some failure in data.controls.duties.production_gated.failures with input as doc
	failure.example == "jobs:\n  deploy:\n    environment: ${{ inputs.environment }}"
}

test_fail_environment_without_reviewers if {
	doc := data.lib.github_sample_test.deploying({"environment": "live", "gates": []})
	some failure in data.controls.duties.production_gated.failures with input as doc
	startswith(failure.fix, "Add required reviewers to environment `live`.")
	contains(failure.fix, "under Settings > Environments > live of o/r.")
}

test_fail_fix_binds_the_credentials_to_the_environment if {
	touch := {"verb": "deploy", "namespace": "", "environment": "", "cluster": "", "production": "assumed"}
	every authentication, parts in {
		"identity": ["", "trust policy"],
		"secret": ["API_KEY", "Store `API_KEY` only in this environment"],
		"none": ["", "Store the credentials of the deployment only"],
	} {
		doc := data.lib.github_sample_test.deploying({
			"environment": "", "gates": [], "authentication": authentication, "secrets": [{"name": "API_KEY"}],
			"touches": [object.union(touch, {"credential": parts[0]})],
		})
		some failure in data.controls.duties.production_gated.failures with input as doc
		contains(failure.fix, parts[1])
	}
}

test_unknown_protection_rules_unread if {
	doc := data.lib.github_sample_test.deploying({"gates": null})
	data.controls.duties.production_gated.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	count(data.controls.duties.production_gated.failures) == 0 with input as doc
}

test_fail_gate_of_a_needed_job_does_not_stop_the_job if {
	deploying := data.lib.github_sample_test.deploying({
		"environment": "", "gates": [], "after": ["o/r#deploy.yml/approve"],
	})
	approving := data.lib.github_sample_test.with_job("deploy.yml", "approve", [], {
		"gates": ["o/r#environments/production"],
	})
	doc := object.union(approving, {"job": object.union(approving.job, deploying.job)})
	some failure in data.controls.duties.production_gated.failures with input as doc
	failure.message == "Job `deploy` can start without job `approve`, so a manual run can change production."
	failure.example == "jobs:\n  deploy:\n    environment: production"
}

test_fail_job_names_the_target_of_its_deployment if {
	deploy := data.lib.sample_test.deploy("", data.lib.sample_test.built)
	doc := data.lib.github_sample_test.deploying({
		"environment": "", "gates": [],
		"touches": [object.union(deploy, {"environment": "production"})],
	})
	some failure in data.controls.duties.production_gated.failures with input as doc
	contains(failure.example, "environment: production")
}

_helm_upgrade := data.lib.sample_test.deploy("prod", data.lib.sample_test.built)

_commit(fields) := data.lib.github_sample_test.commit(fields)

# The failures of a job that has these actions and no gate.
_ungated(touches) := [failure |
	doc := data.lib.github_sample_test.deploying({"environment": "", "gates": [], "touches": touches})
	found := data.controls.duties.production_gated.failures with input as doc
	some failure in found
]

test_pass_pull_request_requires_approvals if {
	doc := data.lib.github_sample_test.reviewed_by({"required": 1})
	data.controls.duties.production_gated.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	count(data.controls.duties.production_gated.failures) == 0 with input as doc
}

test_pass_environment_protects_a_push if {
	doc := data.lib.github_sample_test.deploying({"touches": [_commit({"way": "push"})]})
	data.controls.duties.production_gated.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	count(data.controls.duties.production_gated.failures) == 0 with input as doc
}

test_fail_push_to_a_deployment_repository if {
	[failure] := _ungated([_commit({"way": "push"})])
	failure.message == "Job `deploy` pushes a change of production to o/gitops without a review."
	failure.fix == concat(" ", [
		"Open a pull request instead (`gh pr create`), and require approvals for the default branch of o/gitops.",
		"Or add an environment with required reviewers to the job.",
		data.lib.settings.reviewers_plan,
	])
	failure.example == ""
}

test_fail_push_to_a_branch_in_the_repository_of_the_job if {
	[failure] := _ungated([_commit({"way": "push", "repository": "", "branch": "live"})])
	failure.message == "Job `deploy` pushes a change of production to o/r without a review."
	contains(failure.fix, "require approvals for branch `live` of o/r.")
}

test_fail_pull_request_requires_no_approval if {
	[failure] := _ungated([_commit({})])
	failure.message == "The pull request of job `deploy` in o/gitops can be merged without an approval."
	failure.fix == "Require approvals for the default branch of o/gitops, under Settings > Rules > Rulesets."
}

test_fail_workflow_approves_its_pull_request if {
	[failure] := _ungated([_commit({"skips_review": "approval"})])
	failure.message == "The workflow approves the pull request of job `deploy` in o/gitops itself."
	failure.fix == "Remove the step that approves it, and require approvals for the default branch of o/gitops."
}

test_fail_workflow_merges_as_an_administrator if {
	[failure] := _ungated([_commit({"skips_review": "bypass"})])
	failure.message == "The pull request of job `deploy` in o/gitops is merged without waiting for approvals."
	startswith(failure.fix, "Merge with `gh pr merge --auto`, without `--admin`")
}

test_fail_push_is_reported_instead_of_a_pull_request if {
	[failure] := _ungated([_commit({}), _commit({"way": "push", "repository": "o/fleet"})])
	failure.message == "Job `deploy` pushes a change of production to o/fleet without a review."
}

test_fail_job_also_changes_production_directly if {
	[failure] := _ungated([_commit({}), _helm_upgrade])
	failure.message == "Job `deploy` does not wait for an approval, so a manual run can change production."
	failure.example == "jobs:\n  deploy:\n    environment: production"
}

test_fail_only_changes_of_production_are_reported if {
	staging := object.union(_commit({"way": "push"}), {"namespace": "stage"})
	watching := object.union(_helm_upgrade, {"verb": "observe"})
	[failure] := _ungated([staging, watching, _commit({})])
	failure.message == "The pull request of job `deploy` in o/gitops can be merged without an approval."
}

test_fail_push_with_a_secret_gets_an_environment if {
	touches := [_commit({"way": "push"})]
	fields := {"environment": "", "gates": [], "secrets": [{"name": "PUSH"}], "touches": touches}
	doc := data.lib.github_sample_test.deploying(fields)
	some failure in data.controls.duties.production_gated.failures with input as doc
	startswith(failure.fix, "Add environment `production`")
	contains(failure.fix, "Alternatively, open a pull request")
}

_review(reviewed) := {"job": "p/j", "reviewed": reviewed, "summary": "S.", "fix": "F.", "at": _at}

_when_reviewed(reviews) := {[failure.message, object.get(failure, "absent", [])] | some failure in found} if {
	service := {"service": {"o/r": {"job_reviews": reviews}}}
	doc := data.lib.services_test.reviewed(object.union(_document({"namespace": "prod"}, []), service))
	found := data.controls.duties.production_gated.failures with input as doc
}

test_pass_reviewed_without_a_gate if _when_reviewed([_review(true)]) == set()

test_fail_reviewed_with_an_unreviewed_path if _when_reviewed([_review(false)]) == {["S.", []]}

test_unknown_reviewed_without_proof if {
	absent := ["service.job_reviews.reviewed", "proven path"]
	every reviews in [[_review(null)], [], [object.union(_review(true), {"job": "p/other"})]] {
		_when_reviewed(reviews) == {["Job `j` may be able to run unreviewed content.", absent]}
	}
}

_names_other_process(cause, scope) := {contains(each.fix, "`process: reviewed`") | some each in found} if {
	more := {
		"scope": scope, "job": {"o/r#p/j": {"pipeline": "o/r#p"}},
		"pipeline": {"o/r#p": {"starts": [{"cause": cause, "at": _at}]}},
	}
	doc := object.union(_document({"namespace": "prod"}, []), more)
	found := data.controls.duties.production_gated.failures with input as doc
}

test_fail_a_job_that_deploys_merges_can_use_the_other_process if {
	_names_other_process("push", {}) == {true}
	_names_other_process("manual", {}) == {false}
	_names_other_process("push", {"process": "gated"}) == {false}
}

test_an_unknown_trigger_is_not_named if {
	text := data.controls.duties.production_gated._effect({"pipeline": "o/r#p"}) with input as {}
	text == "each run can change production"
}
