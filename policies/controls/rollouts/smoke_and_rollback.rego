# METADATA
# title: A failed smoke test rolls back the production deployment
# description: |
#   - If a job waits for the rollout, the smoke test must start after the rollout has finished.
#   - The rollback must apply to the deployment that was tested. In gocdnext, the rollback must be in the same
#     job as the smoke test, because no later job runs after a failure.
#   - In GitHub Actions, the rollback can also be in a later step or job with `if: failure()`. Without this
#     condition, GitHub skips the rollback if the test fails.
#   - The job must fail even after a successful rollback. The control fails if a script ignores the result of
#     the test.
#   - The control fails if the test calls `localhost` or a service in another namespace. If the address refers
#     to staging, the result is unknown. All other addresses are accepted.
#   - A possible test, such as an unread step or a test suite without an address, also needs a rollback.
#     With one, the result is unknown.
#   - The result is also unknown if the script that deploys exists only on the server or in a secret.
#     This includes forced SSH commands, external playbooks and pipelines of other CI products.
#   - On a server or its runner, a rollback restores a saved image, commit, link or file, and starts it.
#     A restart is no rollback. In GitHub Actions, a rollback on another server gives an unknown result.
#     So does a rollback to a name such as `prev`, if the workflow saves no version under this name.
#   - A job that only copies files can roll back by copying back a backup that it made before.
#   - A blue-green deployment needs no rollback if a failed test prevents the switch of the proxy.
#   - The same applies after `--no-traffic`, `--no-promote` or `--skip-domain`, if the job tests the address
#     of the new version before it moves the traffic.
#   - A script of `aws ssm send-command` counts like a script over SSH if the job requires its success.
#   - A job that deploys only after a failure counts as a rollback if it or its step is named like one.
#   - A rollback in a workflow that follows with `workflow_run` gives an unknown result.
#   - Jobs that only commit to a deployment repository are not evaluated, because they end before the rollout.
#   - `helm rollback` counts without a revision. It then restores the previous one, even if that failed.
#   - The control applies on every platform. It skips containers that run only once or on a schedule.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A broken release can stay in production or go unnoticed
#   summary: >-
#     After the rollout, a smoke test must call the deployed service. If the test fails, the pipeline must
#     roll back the deployment and fail.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: true
#   aspects: [design]
#   subjects: [job.pipeline]
#   subjects_description: jobs that deploy to production
#   reads: [job.touches]
#   looks_up:
#     - job.touches
#     - job.smokes.elsewhere
#     - absent pipeline.starts
#     - absent job.touches
#     - absent job.touches.production
#     - absent job.smokes
#     - absent job.after
#     - absent chart
#   in_pipeline: true
#   in_later_jobs: [job.touches, job.touches.namespace, job.touches.production, job.smokes]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.4, CC7.5, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(e)]
#   remediation: |
#     Test the service after the rollout. If the test fails, roll back the deployment and exit with an error
#     in the same script.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.smoke
#     GitHub Actions: data.lib.examples.github_actions.smoke
#   examples:
#     passes: |
#       if ! curl -fsS --retry 5 https://my-app.example.com/healthz; then
#         helm rollback my-app --namespace prod
#         exit 1
#       fi
#     fails: |
#       # the job succeeds even if the service does not respond
#       curl -fsS https://my-app.example.com/healthz || helm rollback my-app --namespace prod
#   added_in: "0.1.0"
package controls.rollouts.smoke_and_rollback

import future.keywords.not

# --- Rule ---

# The resources are the jobs that deploy to production, or may do so. Each deployment has the ID of its `job`
# and a `touch`, which is the command that changes production.
subjects contains deployment.job if some deployment in data.lib.rollouts.deployments

subjects contains id if some id in data.lib.jobs.undecided.deploy

# A smoke test must follow each deployment.
failures contains finding if {
	some deployment in data.lib.rollouts.deployments
	count(data.lib.rollouts.smokes(deployment)) == 0
	count(data.lib.rollouts.possible_smokes(deployment)) == 0
	finding := _no_test_finding(deployment)
}

# At least one of these tests must be effective: it calls the service after the rollout, and if it fails, the
# job fails and the previous version runs.
failures contains finding if {
	some deployment in _unprotected
	some test in _best_tests(data.lib.rollouts.smokes(deployment))
	[message, defect] := _defect(test, deployment)
	finding := _ineffective_test_finding(test, deployment, message, defect)
}

# A step that only may be a smoke test is not enough. With a rollback, the result is unknown. Without a
# rollback, it does not matter whether the step is a smoke test.
failures contains finding if {
	some deployment in data.lib.rollouts.deployments
	count(data.lib.rollouts.smokes(deployment)) == 0
	some test in _best_tests(data.lib.rollouts.possible_smokes(deployment))
	finding := _possible_test_finding(test, deployment)
}

# --- Conditions ---

_unprotected contains deployment if {
	some deployment in data.lib.rollouts.deployments
	not _has_effective_test(deployment)
}

# Each test has the ID of its `job` and a `smoke`, which describes the command.
_has_effective_test(deployment) if {
	some test in data.lib.rollouts.smokes(deployment)
	test.smoke.fails == true
	_keeps_previous_version(test, deployment)
	_runs_after_rollout(test, deployment)
	not data.lib.rollouts.calls_another(test.smoke)
}

_keeps_previous_version(test, deployment) if {
	test.smoke.rolls_back == true
	_is_restored(test.job, deployment)
} else if _guards_traffic_switch(test, deployment)

# The traffic moves to the new version only if the test passes, as in a blue-green deployment.
_guards_traffic_switch(test, deployment) if {
	test.job == deployment.job
	deployment.touch.at in object.get(test.smoke, "protects", [])
}

# The test runs after the job or command that waits for the rollout, if there is one.
_runs_after_rollout(test, deployment) if {
	not _watching_jobs[deployment]
} else if {
	test.job in _watching_jobs[deployment]
	"wait" in test.smoke.follows
} else if {
	is_array(input.job[test.job].after)
	some id in input.job[test.job].after
	id in _watching_jobs[deployment]
}

_watching_jobs[deployment] contains watch.job if {
	some deployment in data.lib.rollouts.deployments
	some watch in data.lib.rollouts.watches(deployment)
}

# The tests to report: those that can fail their job, if there are any. Those that may be sufficient come
# first.
_best_tests(tests) := promising if {
	promising := {test | some test in tests; test.smoke.fails == true; _may_suffice(test.smoke)}
	count(promising) > 0
} else := blocking if {
	blocking := {test | some test in tests; test.smoke.fails == true}
	count(blocking) > 0
} else := tests

_may_suffice(smoke) if {
	smoke.possible == true
	smoke.rolls_back == true
} else if smoke.may_roll_back == true

# Rollbacks

# A rollback after a failure of this job applies to the same target and release as the deployment.
_is_restored(job, deployment) if {
	some other in _failure_handlers(job)
	is_array(other.touches)
	some touch in other.touches
	touch.verb == "rollback"
	data.lib.rollouts.same_place(touch, deployment.touch)
	not _is_other_release(touch, deployment.touch)
}

# A script on a server restores the previous version itself, which is no separate change.
_is_restored(job, deployment) if {
	job == deployment.job
	_is_on_server(deployment.touch)
	count([touch |
		some other in _failure_handlers(job)
		some touch in other.touches
		touch.verb == "rollback"
	]) == 0
}

_is_on_server(touch) if {
	touch.tool in {"ansible", "ssh"}
} else if {
	data.lib.platforms.is_unread(touch)
	touch.credential == ""
}

# The job itself, and in GitHub Actions also the jobs with a rollback that need it.
_failure_handlers(job) := array.concat([input.job[job]], [other |
	some other in _rollback_jobs
	job in other.needs
	data.lib.ci.is_github(other)
])

_is_other_release(touch, deployed) if {
	touch.tool == deployed.tool
	count([name | some name in [touch.name, deployed.name]; name == ""]) == 0
	touch.name != deployed.name
}

# The IDs of the jobs with a rollback that run after this job.
_later_rollbacks(job) := [id |
	some id, other in _rollback_jobs
	is_array(other.after)
	job in other.after
]

_rollback_jobs[id] := job if {
	some id, job in data.lib.jobs.with_touches
	some touch in job.touches
	touch.verb == "rollback"
}

# Scripts and workflows that run later

_may_test_later(deployment) if {
	is_string(deployment.touch.later_script)
} else if _has_later_rollback(deployment)

_has_later_rollback(deployment) if {
	some follower in _followers[input.job[deployment.job].pipeline]
	some job in data.lib.pipelines.jobs(follower)
	is_array(job.touches)
	some touch in job.touches
	touch.verb == "rollback"
	data.lib.rollouts.same_place(touch, deployment.touch)
}

# Workflow ID -> the workflows that it starts with `workflow_run`.
_followers[earlier] contains id if {
	some id, pipeline in input.pipeline
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.event == "workflow_run"
	source := sprintf(", %v, ", [start.source])
	some part in split(source, ", ")
	some earlier, title in _titles[[data.lib.scope.repository_of(id), part]]
	contains(source, title)
}

# A repository and the start of a title -> the IDs and titles of its workflows.  A title can contain commas.
_titles[key][id] := title if {
	some id, pipeline in input.pipeline
	title := sprintf(", %v, ", [object.get(pipeline, "title", pipeline.name)])
	key := [data.lib.scope.repository_of(id), split(title, ", ")[1]]
}

# --- Messages ---

_no_test_finding(deployment) := {
	"subject": deployment.job, "message": message, "at": at,
	"absent": array.concat(_absent_test(job), unread), "fix": advice.fix, "example": advice.example,
	"values": ["missing", [true | _has_later_rollback(deployment)] != []], "items": ["smoke-test"],
	"missing": true,
} if {
	at := deployment.touch.at
	job := input.job[deployment.job]
	unread := ["unread tests" | _may_test_later(deployment)]
	advice := _advice(deployment)
	message := sprintf(
		"Job `%v` deploys to production, and no smoke test follows%v.",
		[data.lib.fixes.name(deployment.job), _later_test_note(deployment)],
	)
}

_ineffective_test_finding(test, deployment, message, defect) := {
	"subject": deployment.job, "message": message, "at": at,
	"absent": array.concat(_absent, _unread_rollback(test, deployment)), "fix": _test_fix(test, deployment),
	"items": items,
} if {
	at := test.smoke.at
	items := data.lib.items.named("smoke-test", [defect])
}

_possible_test_finding(test, deployment) := {
	"subject": deployment.job, "message": message, "at": test.smoke.at,
	"absent": array.concat(_absent, _unread_test(test, deployment)), "fix": _test_fix(test, deployment),
	"items": ["smoke-test: unknown"],
} if {
	message := sprintf("`%v` may test the deployment, but %v.", [
		test.smoke.tool, _possible_test_note(test.smoke),
	])
}

# The message and the item for the first defect of a test. Undefined if the test has no known defect.
_defect(test, deployment) := [message, "too-early"] if {
	message := "The smoke test does not wait until the rollout has finished."
	not _runs_after_rollout(test, deployment)
} else := [message, "ignored-failure"] if {
	test.smoke.fails == false
	message := data.lib.reasons.added("The job succeeds even if the smoke test fails", test.smoke.why)
} else := [_no_rollback_message(test, deployment), "no-rollback"] if {
	test.smoke.fails == true
	test.smoke.rolls_back == false
} else := ["A failed smoke test rolls back something other than the deployment.", "other-rollback"] if {
	test.smoke.fails == true
	test.smoke.rolls_back == true
	not _is_restored(test.job, deployment)
} else := [message, "other-service"] if {
	test.smoke.fails == true
	test.smoke.rolls_back == true
	data.lib.rollouts.calls_another(test.smoke)
	message := data.lib.reasons.added("The smoke test does not call the deployed service", test.smoke.elsewhere)
}

_no_rollback_message(test, deployment) := text if {
	test.smoke.may_roll_back == true
	text := "It is unknown whether the rollback restores the previous version."
} else := sprintf("`%v` runs after a failure, and it is unknown whether it rolls back the deployment.", [
	test.smoke.unread_handler,
]) if {
	is_string(test.smoke.unread_handler)
	_unread_rollback(test, deployment) != []
} else := "It is unknown whether a command after the failed smoke test rolls back the deployment." if {
	_unread_rollback(test, deployment) != []
	_skipped_rollback_note(test.job) == ""
} else := sprintf("A failed smoke test does not roll back the deployment%v.", [
	_skipped_rollback_note(test.job),
])

_skipped_rollback_note(job) := ", because the rollback is in a later job, which is then skipped" if {
	count(_later_rollbacks(job)) > 0
}

_skipped_rollback_note(job) := "" if count(_later_rollbacks(job)) == 0

_later_test_note(deployment) := " in its workflow. A later workflow may test it and roll it back" if {
	_has_later_rollback(deployment)
} else := sprintf(" in its workflow. No rollback was found in %v, which the workflow starts", [names]) if {
	followers := _followers[input.job[deployment.job].pipeline]
	names := data.lib.words.code({input.pipeline[id].name | some id in followers})
} else := sprintf(", unless `%v` contains one. This script was not read", [script]) if {
	script := deployment.touch.later_script
} else := ""

_possible_test_note(smoke) := "no rollback follows its failure" if {
	smoke.rolls_back == false
	not smoke.protects
	not smoke.may_roll_back
	not smoke.unread_handler
} else := "it is unknown whether it detects a broken release"

# Evidence for `absent`. If it could not be read, the result is unknown instead of failed.

_absent := ["job.touches", "job.touches.production", "job.smokes", "job.after"]

# The unknown target of another job cannot add a smoke test.
_absent_test(job) := array.concat(["job.touches.verb", "job.smokes", "job.after"], ["job.touches.production" |
	job.pipeline in _with_unread_commands
	not data.lib.rollouts.doubts_only_other_runs(job)
])

_with_unread_commands := {job.pipeline |
	some job in input.job
	some unread in job.unread
	not endswith(unread.command, "_dispatch")
}

_unread_test(test, deployment) := ["unread tests"] if {
	test.smoke.rolls_back == true
} else := ["unread tests"] if {
	_guards_traffic_switch(test, deployment)
} else := _unread_rollback(test, deployment)

# The rollback of a tool that is not understood cannot be recognized.
_unread_rollback(test, deployment) := ["unread rollbacks"] if {
	data.lib.platforms.is_unread(deployment.touch)
	test.smoke.fails == true
	test.smoke.rolls_back == false
	not test.smoke.ends_run == true
} else := ["unread rollbacks"] if {
	test.smoke.fails == true
	test.smoke.may_roll_back == true
} else := ["unread rollbacks"] if {
	[test.job, test.smoke.fails, test.smoke.rolls_back] == [deployment.job, true, false]
	is_string(deployment.touch.failure_script)
} else := []

# --- Fixes ---

# For a deployment without a smoke test

_advice(deployment) := _with_starter if {
	_has_starter(deployment)
} else := {"fix": _fix(deployment), "example": _example(deployment)}

_with_starter := data.lib.starter.roll_out("Test the service after the rollout, and roll back on failure.")

# The starter has a smoke test only for gocdnext.
_has_starter(deployment) if {
	data.lib.ci.is_gocdnext(input.job[deployment.job])
	data.lib.starter.adds_rollouts(input.job[deployment.job], deployment.touch)
}

# The remediation of the control applies to other deployments to Kubernetes.
_fix(deployment) := sprintf("Add a job with `needs: %v` that tests the service, and rolls back on failure.", [
	data.lib.github_actions.job_key(data.lib.fixes.name(deployment.job)),
]) if {
	input.job[deployment.job].unknown_environment == true # A job that calls a workflow cannot have steps.
} else := sprintf("Add a smoke test and a rollback to job `%v`. Replace each `FILL_IN_` placeholder.%v%v", [
	data.lib.fixes.name(deployment.job), data.lib.workflow_rollbacks.preparation(deployment.touch),
	_other_targets_note(input.job[deployment.job]),
]) if {
	data.lib.ci.is_github(input.job[deployment.job])
} else := concat(" ", [
	sprintf("Add a %v that tests the service after the rollout.", [data.lib.ci.unit(input.job[deployment.job])]),
	"If the test fails, roll back the deployment and exit with an error in the same script.",
]) if {
	_example(deployment) != ""
} else := concat(" ", [
	"After the deployment, call the service, for example with `curl -fsS URL`.",
	"If this fails, restore the previous version and exit with an error.",
]) if {
	data.lib.platforms.of(deployment.touch) != "kubernetes"
} else := ""

_other_targets_note(job) := " The job also deploys to other environments, so do not use a fixed target." if {
	_non_production_jobs != set()
	data.lib.github_actions.runs(job) & _non_production_jobs != set()
} else := ""

_non_production_jobs contains id if {
	some id, job in data.lib.jobs.with_touches
	some touch in data.lib.jobs.deployments(job)
	not data.lib.jobs.on_production(touch)
}

# The steps or job to paste, or "" if there are none.
default _example(_) := ""

_example(deployment) := data.lib.ci.smoke_job(job, deployment.touch) if {
	job := input.job[deployment.job]
	_has_example(job, deployment.touch)
}

_has_example(job, touch) if {
	data.lib.ci.is_github(job)
	not job.unknown_environment == true
} else if {
	data.lib.ci.is_gocdnext(job)
	touch.tool == "helm"
}

# For an existing smoke test

# A rollback that is skipped in GitHub Actions needs only a condition.
_test_fix(test, deployment) := _save_version_fix if {
	test.smoke.may_roll_back == true
} else := "Add `if: failure()` to the job that rolls back the deployment." if {
	data.lib.ci.is_github(input.job[test.job])
	test.smoke.rolls_back == false
	count(_later_rollbacks(test.job)) > 0
} else := data.lib.fixes.must_fail if {
	data.lib.ci.is_github(input.job[test.job])
	test.smoke.fails == false
} else := concat("", [_rollback_fix, data.lib.workflow_rollbacks.preparation(deployment.touch)]) if {
	data.lib.ci.is_github(input.job[test.job])
	test.smoke.rolls_back == false
} else := "Also call the service before the rollback: `curl -fsS --retry 5 --retry-all-errors URL`." if {
	test.smoke.possible == true
} else := _with_starter.fix if {
	_has_starter(deployment)
} else := ""

_save_version_fix := "Save the running version before the deployment, and restore it on the same server."

_rollback_fix := "Add a step with `if: failure()` after the smoke test, which deploys the previous version."
