package controls.duties.environments_guarded_test

_at := {"source": "s1", "line": 1, "column": 0, "pointer": ""}

_review := {"at": _at, "reviewers": ["team sre"], "self_review": false}

_document(change) := {
	"scope": {"production": {"repositories": []}},
	"hosted_repository": {"o/r": {"at": _at, "named": true}},
	"environment": {"o/r#environments/prod": object.union(
		{
			"at": _at, "name": "prod", "production": true, "reviews": [_review],
			"unrestricted": [], "administrators_bypass": false,
		},
		change,
	)},
}

test_pass_another_approves if {
	doc := _document({})
	data.controls.duties.environments_guarded.subjects == {"o/r#environments/prod"} with input as doc
	count(data.controls.duties.environments_guarded.failures) == 0 with input as doc
}

test_fail_nobody_must_approve if {
	doc := _document({"reviews": []})
	count(data.controls.duties.environments_guarded.failures) == 1 with input as doc
}

test_fail_one_person_starts_and_approves if {
	doc := _document({"reviews": [object.union(_review, {"self_review": true})]})
	some failure in data.controls.duties.environments_guarded.failures with input as doc
	failure.message == "Reviewers of environment `prod` can approve deployments that they started: team sre."
}

test_fail_programs_approve if {
	doc := _document({"reviews": [object.union(_review, {"machine_accounts": ["user my-org-bot"]})]})
	some failure in data.controls.duties.environments_guarded.failures with input as doc
	failure.message == "Programs can approve deployments to environment `prod`: user my-org-bot."
}

test_fail_every_branch_deploys if {
	doc := _document({"unrestricted": [{"at": _at, "message": "branches and tags of any name may deploy"}]})
	count(data.controls.duties.environments_guarded.failures) == 1 with input as doc
}

test_fail_administrators_bypass if {
	doc := _document({"administrators_bypass": true})
	count(data.controls.duties.environments_guarded.failures) == 1 with input as doc
}

test_unknown_nothing_is_read if {
	doc := _document({"reviews": null, "unrestricted": null, "administrators_bypass": null})
	count(data.controls.duties.environments_guarded.subjects) == 1 with input as doc
	count(data.controls.duties.environments_guarded.failures) == 0 with input as doc
}

test_not_applicable_without_environments if {
	doc := object.union(_document({}), {"scope": {"production": {"repositories": ["o/other"]}}})
	count(data.controls.duties.environments_guarded.subjects) == 0 with input as doc
}

# Whether the deployment of the repository uses the environment.
_workflow(environment, name) := [failure |
	hosted := data.lib.sample_test.hosted({"environment": {"o/r#environments/production": object.union(
		{
			"at": data.lib.sample_test.at, "name": "production", "production": true, "reviews": [],
			"unrestricted": [], "administrators_bypass": false,
		},
		environment,
	)}})
	doc := object.union(data.lib.github_sample_test.deploying({"environment": name}), hosted)
	found := data.controls.duties.environments_guarded.failures with input as doc
	some failure in found
]

_reviewed(self_review) := {"reviewers": ["team sre"], "self_review": self_review, "at": _at}

test_fail_once_if_no_workflow_uses_it if {
	remark := {"message": "m", "at": data.lib.sample_test.at}
	[failure.message | some failure in _workflow({"unrestricted": [remark]}, "live")] == [
		"Environment `production` is not fully protected, and no workflow uses it.",
	]
	count(_workflow({"unrestricted": [remark]}, "Production")) == 2
	every environment in [
		{"reviews": [_reviewed(true)]},
		{"reviews": [_reviewed(false)], "unrestricted": [remark]},
		{"reviews": [_reviewed(false)], "administrators_bypass": true},
	] {
		count(_workflow(environment, "live")) == 1
	}
}

test_pass_unused_and_protected if count(_workflow({"reviews": [_reviewed(false)]}, "live")) == 0

_subjects_beside(jobs) := count(subjects) if {
	doc := object.union(_document({"other_system": true}), {"job": jobs})
	subjects := data.controls.duties.environments_guarded.subjects with input as doc
}

test_not_applicable_to_the_environment_of_another_system if {
	_subjects_beside({}) == 0
	_subjects_beside({"o/r#ci.yml/test": {"product": "GitHub Actions", "environment": ""}}) == 0
	_subjects_beside({"o/r#ci.yml/deploy": {"product": "GitHub Actions", "environment": "prod"}}) == 1
}

_reviewed_failures(change) := count(failures) if {
	doc := data.lib.services_test.reviewed(_document(change))
	failures := data.controls.duties.environments_guarded.failures with input as doc
}

test_pass_reviewed_needs_no_reviewers if {
	_reviewed_failures({"reviews": [], "administrators_bypass": true}) == 0
	review := object.union(_review, {"self_review": true, "machine_accounts": ["user my-org-bot"]})
	_reviewed_failures({"reviews": [review]}) == 0
}

test_fail_reviewed_every_branch_deploys if {
	_reviewed_failures({"reviews": [], "unrestricted": [{"at": _at, "message": "any branch"}]}) == 1
}

_messages_with_apps(apps) := {failure.message | some failure in found} if {
	setting := {"actions_setting": {"o/r#actions/gates/prod": {"apps": apps}}}
	doc := object.union(_document({"name": "Prod", "reviews": []}), setting)
	found := data.controls.duties.environments_guarded.failures with input as doc
}

test_fail_only_an_app_approves if {
	_messages_with_apps(["guard"]) == {"Environment `Prod` waits only for an App, which is not a person: guard."}
	_messages_with_apps([]) == {"Workflows can deploy to environment `Prod` without an approval."}
}

_fixes_beside(jobs) := {failure.fix | some failure in failures} if {
	doc := object.union(_document({"administrators_bypass": true}), {"job": jobs})
	failures := data.controls.duties.environments_guarded.failures with input as doc
}

test_fail_without_the_advice_to_delete_an_environment_that_a_job_uses if {
	job := {"product": "GitHub Actions", "environment": "prod"}
	some fix in _fixes_beside({"o/r#ci.yml/deploy": job})
	contains(fix, "delete it") == false
	some other in _fixes_beside({})
	contains(other, "delete it")
}
