package lib.fixes_test

# Fixes that depend on the finding, tested through the controls that use them.

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

# A job of the main pipeline that acts outside production with a production secret.
_preview := _with_job("main/build", {"touches": [object.union(
	data.lib.sample_test.deploy("preview", data.lib.sample_test.built),
	{"credential": "PROD_KUBECONFIG"},
)]})

_deploys := {"touches": [data.lib.sample_test.deploy("prod", data.lib.sample_test.built)]}

test_a_credential_that_makes_a_job_look_like_production_comes_first if {
	doc := _preview
	some gated in data.controls.duties.production_gated.failures with input as doc
	startswith(gated.fix, "In `build`, replace `PROD_KUBECONFIG` with non-production credentials.")
	some apart in data.controls.duties.only_production_pipeline_deploys.failures with input as doc
	some manual in data.controls.pipelines.production_manual_only.failures with input as doc
	some merged in data.controls.pipelines.main_never_releases.failures with input as doc
	{gated.fix, apart.fix, manual.fix, merged.fix} == {gated.fix}
}

test_a_quorum_of_such_a_job_is_no_matter_of_the_gate if {
	doc := object.union(_preview, {
		"job": {"o/r#main/build": {"gates": ["o/r#prod/approve"]}},
		"gate": {"o/r#prod/approve": {"required": 1}},
	})
	some failure in data.controls.duties.gate_quorum.failures with input as doc
	startswith(failure.fix, "In `build`, replace `PROD_KUBECONFIG`")
}

test_a_job_among_builds_is_moved if {
	doc := _with_job("main/deploy", object.union(data.lib.sample_test.job("main", "deploy", [], {}), _deploys))
	some gated in data.controls.duties.production_gated.failures with input as doc
	startswith(gated.fix, "Move `deploy` to a production pipeline with an approval gate.")
	some manual in data.controls.pipelines.production_manual_only.failures with input as doc
	startswith(manual.fix, "Move `deploy` to a separate production pipeline")
	some merged in data.controls.pipelines.main_never_releases.failures with input as doc
	startswith(merged.fix, "Move job `deploy` to the production pipeline")
}

test_a_notification_cannot_be_gated if {
	doc := _with_job("prod/deploy-prod", {"gates": [], "notification": true})
	some failure in data.controls.duties.production_gated.failures with input as doc
	startswith(failure.fix, "Move this step to a job that waits for an approval.")
}

test_a_quorum_takes_the_groups_that_are_there if {
	doc := data.lib.sample_test.with_fact("gate", "o/r#prod/approve", {"required": 1, "groups": ["sre"]})
	some failure in data.controls.duties.gate_quorum.failures with input as doc
	contains(failure.example, "approver_groups: [sre, sre]")
}

test_a_gate_without_groups_gets_one_for_each_vote if {
	gate := {"required": 3, "groups": []}
	doc := data.lib.sample_test.with_fact("gate", "o/r#prod/approve", gate)
	some failure in data.controls.duties.gate_approvers.failures with input as doc
	contains(failure.example, "approver_groups: [release-approvers, sre, release-approvers]")
}

test_an_exclusion_that_is_not_honoured_names_the_groups if {
	gate := {"author_excluded": null, "author_exclusion": "not honoured"}
	doc := data.lib.sample_test.with_fact("gate", "o/r#prod/approve", gate)
	some failure in data.controls.duties.author_excluded.failures with input as doc
	contains(failure.fix, "the groups `release-approvers` and `sre`")
	bare := data.lib.sample_test.with_fact("gate", "o/r#prod/approve", object.union(gate, {"groups": []}))
	some other in data.controls.duties.author_excluded.failures with input as bare
	contains(other.fix, "its approver groups")
}

test_a_plugin_is_told_not_to_push if {
	doc := _with_job("pr/build", {
		"plugin": "buildx",
		"publishes": [data.lib.sample_test.publish("latest", "moving", "build")],
	})
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	contains(failure.example, `push: "false"`)
}

test_a_plugin_is_told_what_to_call_images_of_main if {
	doc := _with_job("main/build", {
		"plugin": "buildx",
		"publishes": [data.lib.sample_test.publish("latest", "moving", "build")],
	})
	some failure in data.controls.pipelines.main_never_releases.failures with input as doc
	contains(failure.example, "tags: main-${CI_COMMIT_SHORT_SHA}")
}

test_a_scanner_is_told_to_fail if {
	scan := object.union(data.lib.sample_test.scan, {"fails": false, "why": "it reports", "cause": "exit_code"})
	doc := _with_job("release/trivy-image", {"plugin": "trivy", "scans": [scan]})
	some failure in data.controls.pipelines.scan_blocks.failures with input as doc
	contains(failure.example, `exit-code: "1"`)
	script := _with_job("release/trivy-image", {"scans": [scan]})
	some other in data.controls.pipelines.scan_blocks.failures with input as script
	other.fix == ""
}

test_a_check_is_of_any_main_pipeline_where_none_builds_the_image if {
	doc := data.lib.sample_test.with_fact(
		"job", "o/r#release/verify-main-green",
		{"run_checks": []},
	)
	unbuilt := object.union(doc, {"job": {"o/r#main/build": {"builds": []}}})
	some failure in data.controls.pipelines.main_green_before_tag.failures with input as unbuilt
	contains(failure.example, "pipeline: main\n")
	without := object.union(
		object.remove(doc, ["pipeline"]),
		{"pipeline": object.remove(doc.pipeline, ["o/r#main"])},
	)
	some other in data.controls.pipelines.main_green_before_tag.failures with input as without
	contains(other.example, "pipeline: main\n")
}

_bypass(actor) := {"o/r@main#x": {
	"at": data.lib.sample_test.at, "target": "o/r@main", "actor": actor,
	"name": actor, "way": "always", "lets_off": ["approvals"],
}}

_hosted(actor, rules) := data.lib.sample_test.hosted({
	"scope": {"production": {"repositories": []}, "bypass_actors": []},
	"bypass": _bypass(actor), "branch_rule": rules,
})

test_a_bypass_is_ended_where_it_comes_from if {
	workflows := _hosted("workflows", {})
	some approves in data.controls.branches.no_bypass.failures with input as workflows
	contains(approves.example, "can_approve_pull_request_reviews=false")
	classic := _hosted("role admin", {"o/r@main#classic protection": {
		"at": data.lib.sample_test.at, "branch": "o/r@main", "name": "classic protection",
	}})
	some exempt in data.controls.branches.no_bypass.failures with input as classic
	contains(exempt.example, "repos/o/r/branches/main/protection/enforce_admins")
	listed := _hosted("team ops", {"o/r@main#ruleset 42": {"branch": "o/r@main", "name": "ruleset main"}})
	some other in data.controls.branches.no_bypass.failures with input as listed
	contains(other.fix, "Rulesets of o/r: ruleset main. If the bypass is intended, add `team ops`")
}

test_a_fix_names_the_feature_that_a_free_plan_lacks if {
	doc := object.union(data.lib.sample_test.hosted({"branch_rule": {}}), {"hosted_repository": {"o/r": {
		"at": data.lib.sample_test.at, "named": true,
		"code_owners_enforced": false,
	}}})
	some failure in data.controls.branches.no_deletion.failures with input as doc
	failure.needs == "rules"
}

test_checks_that_reported_are_named if {
	doc := data.lib.sample_test.hosted({"branch": {"o/r@main": {
		"at": data.lib.sample_test.at, "name": "main", "production": true, "reports": ["build", "test"],
	}}})
	some failure in data.controls.branches.required_checks.failures with input as doc
	startswith(failure.fix, "Require a status check that reports on changes, such as `build` and `test`.")
}

test_the_check_of_the_pull_request_pipeline_is_named if {
	doc := data.lib.sample_test.hosted({"pipeline": data.lib.sample_test.pipelines})
	some failure in data.controls.branches.required_checks.failures with input as doc
	startswith(failure.fix, "Require `gocdnext / pr` or `ci/gocdnext/PROJECT/pr` (the name")
}
