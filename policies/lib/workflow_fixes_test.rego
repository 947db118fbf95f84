package lib.workflow_fixes_test

import future.keywords.not

# Fixes for GitHub Actions contain the names, tools and side effects of the audited repository.

_id := "o/r#deploy.yml/deploy"

_touch(fields) := object.union(data.lib.sample_test.deploy("prod", data.lib.sample_test.built), fields)

_build(fields) := object.union(data.lib.sample_test.build, fields)

_job(fields) := data.lib.github_sample_test.deploying(fields).job[_id]

_gate(doc) := advice if advice := data.lib.github_actions.approval_gate(_id, doc.job[_id]) with input as doc

test_an_environment_names_the_trust_policy_and_other_users_of_the_secret if {
	access := [{"kind": "key", "name": "SHIP"}, {"kind": "key", "name": "arn"}]
	deploy := data.lib.github_sample_test.deploying({
		"environment": "", "touches": [_touch({"access": access})],
		"cloud_logins": [{"role": "arn", "trust_policy": "infra/role.tf:6"}],
	})
	other := {"at": data.lib.sample_test.line(9), "secrets": [{"name": "SHIP"}]}
	fix := _gate(object.union(deploy, {"job": {"o/r#ci.yml/test": other}})).fix
	contains(fix, "`repo:o/r:environment:production`: update the trust policy in `infra/role.tf:6`")
	contains(fix, "Store `SHIP` only in this environment.")
	contains(fix, "Check `ci.yml/test`.")
}

test_a_job_with_the_same_name_in_another_place_is_another_user_of_the_secret if {
	deploy := data.lib.github_sample_test.deploying({
		"environment": "", "secrets": [{"name": "SHIP"}],
		"touches": [{"verb": "deploy", "credential": "SHIP", "production": "named"}],
	})
	contains(_gate(deploy).fix, "Store `SHIP` only in this environment. An audit without access")
	other := {"at": data.lib.sample_test.line(9), "secrets": [{"name": "SHIP"}]}
	fix := _gate(object.union(deploy, {"job": {concat("", [_id, " (eu)"]): other}})).fix
	contains(fix, sprintf("Check `%v`.", [data.lib.pipelines.name(_id)]))
}

test_an_environment_is_skipped_for_pull_requests if {
	deploy := data.lib.github_sample_test.deploying({"environment": "", "target_input": "stage"})
	doc := object.union(deploy, {"job": {"o/r#ci.yml/test": {"name": "deploy"}}})
	contains(_gate(doc).example, "environment: ${{ inputs.stage }}\n    if: github.event_name != ")
}

test_only_an_action_has_the_input_push if {
	contains(data.lib.ci.build_only(_id, _job({"builds": [_build({"step": ""})]})).example, "push: ${{")
	startswith(data.lib.ci.build_only(_id, _job({"builds": [_build({})]})).example, "if: ")
}

_rollback(fields) := data.lib.ci.smoke_job(_job({}), _touch(fields))

test_a_rollback_uses_the_tool_and_the_secret_of_the_deployment if {
	heroku := _rollback({"tool": "owner/heroku-deploy", "access": [{"kind": "key", "name": "SHIP"}]})
	contains(heroku, "heroku releases:rollback")
	endswith(heroku, "HEROKU_API_KEY: ${{ secrets.SHIP }}")
	endswith(_rollback({"tool": "${if}"}), "FILL_IN_COMMAND # deploy the previous version")
}

test_a_rollback_names_only_a_secret_that_the_whole_matrix_receives if {
	touch := _touch({"tool": "flyctl", "access": [{"kind": "key", "name": "LIVE"}]})
	every name, text in {"LIVE": "${{ secrets.LIVE }}", "QA": "FILL_IN_SECRET"} {
		jobs := {"qa": _job({"name": "ship (qa)", "at": {"line": 3}, "secrets": [{"name": name}]})}
		job := _job({"name": "ship (live)", "at": {"line": 3}})
		contains(data.lib.ci.smoke_job(job, touch), text) with input as {"job": jobs}
	}
}

test_checks_use_the_build_tool_and_its_folder if {
	every text, tools in {
		"run: docker build api": {"docker": "api"},
		"run: go build ./...\n        working-directory: api": {"go": "api"},
		"setup-terraform": {"terraform": "."},
		"run: FILL_IN_COMMAND": {},
	} {
		doc := {"repository": {"o/r": {"build_tools": tools}}}
		contains(data.lib.workflow_checks.workflow("o/r", {"lint", "build"}), text) with input as doc
	}
}

test_a_ruleset_names_the_jobs_and_people_that_it_blocks if {
	doc := {"branch_rule": {}, "branch": {"o/r@main": {"pushing_jobs": ["release.yml/bump"], "writers": 1}}}
	advice := data.lib.settings.add_review("o/r@main", "main", "reviews", "pull_request", 0) with input as doc
	contains(advice.fix, "`release.yml/bump` must then open a pull request instead of pushing.")
	contains(advice.fix, "people with write access, not 1.")
}

test_the_steps_after_a_deployment_name_its_release if {
	job := _job({"builds": []})
	[helm, kubectl] := [_touch({"name": "app", "tool": tool}) | some tool in ["helm", "kubectl"]]
	contains(data.lib.workflow_rollbacks.smoke_steps(job, helm), "helm rollback app")
	contains(data.lib.workflow_rollbacks.smoke_steps(job, kubectl), "kubectl rollout undo deployment/app")
	contains(data.lib.workflow_rollbacks.watch_step(job, helm, "app"), "kubectl argo rollouts status app")
	contains(data.lib.workflow_rollbacks.kubectl_watch_step(job, helm), "kubectl rollout status deployment/app")
}

test_the_digest_is_an_output_of_the_step_that_pushes if {
	advice := data.lib.general_fixes.digest_output(_job({"builds": []}))
	contains(advice.example, "digest: ${{ steps.push.outputs.digest }}")
}

test_notification_for_a_calling_job if {
	advice := data.lib.github_actions.notification({"name": "ship", "unknown_environment": true})
	contains(advice.example, "needs: [ship]")
}

test_a_matrix_selects_the_environment if {
	doc := data.lib.github_sample_test.deploying({"environment": "", "target_key": "stage"})
	contains(_gate(doc).example, "environment: ${{ matrix.stage }}")
}

test_an_unknown_image_name_is_not_shown if {
	data.lib.releases.describe_push({"name": "${image}"}) == "The pipeline pushes an image"
}

test_the_image_of_another_environment_is_not_deployed if {
	data.lib.deployed_images._is_other_variant({"at": 1, "environment": "dev"}, "prod", {1})
	not data.lib.deployed_images._is_other_variant({"at": 2, "environment": "dev"}, "prod", {1})
}

test_an_environment_allows_the_tags_that_start_its_job if {
	every tags, text in {["v*"]: "only the tags `v*`", ["v[0-9]+"]: "only your release tags"} {
		start := object.union(data.lib.github_sample_test.start("tag", "push"), {"tags": tags})
		contains(_gate(data.lib.github_sample_test.started_by([start])).fix, text)
	}
}

_login(fields) := advice.example if {
	doc := data.lib.github_sample_test.deploying(fields)
	key := {"name": "KEY", "platform": "aws"}
	advice := data.lib.stored_keys.advice(_id, doc.job[_id], key) with input as doc
}

test_a_login_keeps_the_permissions_of_its_job if {
	contains(_login({"token_writes": ["*"], "environment": ""}), "permissions: write-all")
	contains(_login({"token_writes": ["default"], "publishes": [{"image": "ghcr.io/o/r"}]}), "packages: write")
	contains(_login({"token_writes": ["default"], "publishes": null}), "contents: read\n      id-token: write\n")
}

test_docker_has_no_option_for_the_image if {
	contains(data.lib.deployed_images._builder("docker")[1], "replace `build` with `image`")
}

test_later_commands_use_the_action_that_deploys if {
	wrapper := {"uses": "o/kubectl@v1", "input": "args", "has_program": false}
	touch := _touch({"tool": "kubectl", "workloads": ["api"], "wrapper": wrapper})
	contains(data.lib.workflow_rollbacks.smoke_steps(_job({}), touch), "args: rollout undo deployment/api")
	contains(data.lib.workflow_rollbacks.kubectl_watch_step(_job({}), touch), "- uses: o/kubectl@v1\n")
	contains(data.controls.rollouts.watched._access_note(touch), "with the same action")
}

test_a_gate_restricts_a_self_hosted_runner if {
	every runner in [{"runner": ["self-hosted"]}, {"inputs": [{"origin": "runner"}], "authentication": null}] {
		fields := {"environment": "", "secrets": [], "touches": [_touch({"credential": ""})]}
		fix := _gate(data.lib.github_sample_test.deploying(object.union(fields, runner))).fix
		contains(fix, "Restrict the runner")
		not contains(fix, "secrets")
	}
}

test_a_notification_on_windows_selects_bash if {
	contains(data.lib.github_actions.notification(_job({"runner": ["Windows"]})).example, "shell: bash")
	not contains(data.lib.github_actions.notification(_job({"runner": ["linux"]})).example, "shell")
}

test_a_host_is_no_name_for_an_environment if {
	job := {"name": "go", "environment": "", "touches": [{"environment": "", "cluster": "ssh.example.com"}]}
	doc := {"job": {"o/r#a.yml/go": job}, "scope": {"production": {"environments": ["ssh.example.com"]}}}
	advice := data.lib.github_actions.approval_gate("o/r#a.yml/go", job) with input as doc
	endswith(advice.example, "environment: production")
	contains(advice.fix, "sets `scope.production.environments`, add `production`.")
}

test_a_job_that_also_deploys_elsewhere_is_split if {
	touches := [_touch({}), _touch({"namespace": "other", "credential": ""})]
	doc := data.lib.github_sample_test.deploying({"environment": "", "touches": touches})
	startswith(_gate(doc).fix, "Add environment")
	starts := {"pipeline": {"o/r#deploy.yml": {"starts": [{"cause": "push", "branches": ["main", "next"]}]}}}
	startswith(_gate(object.union(doc, starts)).fix, "Move the non-production deployment")
	startswith(_gate(object.union(doc, {"scope": {"stage": {"namespaces": ["other"]}}})).fix, "Move the")
}

test_a_watch_without_a_namespace_installs_its_plugin if {
	touch := {"tool": "helm", "name": "app", "namespace": ""}
	example := data.lib.workflow_rollbacks.watch_step({"name": "deploy"}, touch, "app")
	contains(example, "sudo install kubectl-argo-rollouts")
	contains(example, "status app --timeout")
}

test_a_job_in_a_called_workflow_is_needed_under_the_name_of_its_caller if {
	data.lib.github_actions.needed_name("o/r#p/a", "o/r#p/c/b") == "c"
}

test_gocdnext_gets_examples_in_its_own_syntax if {
	job := _job({"product": "gocdnext", "stages": [], "builds": [_build({"pushes": true})]})
	contains(data.lib.gocdnext.manual_start(data.lib.sample_test.start("push", [])).example, "event: [manual]")
	contains(data.lib.gocdnext.check_job("secrets", job), "stage: test")
	contains(data.lib.general_fixes.proof(job, "sign").example, "action: sign") with input as {"repository": {}}
}
