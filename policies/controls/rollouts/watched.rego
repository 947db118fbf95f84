# METADATA
# title: The pipeline waits for the production rollout to succeed
# description: |
#   - The control accepts `kubectl argo rollouts status`, `kubectl wait` for a healthy Rollout, and
#     `argocd app wait`. These commands can run in the deployment job or in a later job.
#   - For Flagger, one job runs `kubectl wait` for the new image in Deployment NAME-primary, and then
#     `kubectl rollout status` for this Deployment. These commands miss a release that keeps the image.
#   - The condition `promoted` is still true from the last release, so it counts only after the job waited
#     for the phase `Progressing`. That wait times out if a release does not change the Pods.
#   - `helm --wait` and `kubectl rollout status` do not wait for Rollouts and Canaries. The control accepts
#     these commands only for other workloads. After `kubectl set image`, the names must be the same.
#   - A command in a branch of a script counts if the deployment is in the same branch, or is this command.
#   - On other platforms, the deployment command must wait by itself, as `flyctl deploy` does. Alternatively,
#     a command such as `aws ecs wait services-stable` must follow. For an unknown tool, the result is
#     unknown, unless an input such as `wait` or `atomic` decides it.
#   - An `ERR` trap counts as a rollback if it replaces the deployed image with one from another variable.
#   - A push to Heroku does not wait, because it also succeeds if the new version crashes.
#   - A loop counts if it reads the deployment with the same client (for `curl`, the same secret), and fails
#     unless the state is a success, such as `COMPLETED`. `running` and `active` do not count.
#   - After a restart on a server, a smoke test that can fail its job also counts. On other platforms
#     except Kubernetes, it must require the new commit or version in the response.
#   - `systemctl is-active` and `status` count only after the restart of their unit and a pause.
#     Another check of the server after a pause gives an unknown result.
#   - `sst deploy` waits for a container service only if the service sets `wait: true`.
#   - Docker with a remote host or context counts like a script on a server. After a rollout with Swarm,
#     Helm or kubectl on a server, a request gives an unknown result, because the previous version responds.
#   - A job that only copies files to a bucket or server does not need to wait. This includes scripts in
#     Python, JavaScript and TypeScript. Such a script fails if it only sends requests and cannot wait.
#   - `git pull` counts as a restart if the configuration of PM2 sets `watch`.
#   - Containers that run once or on a schedule are not evaluated. This includes a stack of CloudFormation
#     whose template starts all of its containers only on a schedule.
#   - The job must wait for each Rollout of the chart, in the cluster and namespace that the chart was
#     deployed to. The same applies to each Rollout that `kubectl argo rollouts` changes.
#   - `get rollout --watch` does not count, because it does not stop when a rollout degrades. `--watch=false`
#     does not count, because it does not wait.
#   - A command does not count if its error is ignored, or if a gocdnext job has no kubeconfig. If a later
#     step reads its output and can fail, the result is unknown.
#   - In GitHub Actions, a command does not count if `cancel-in-progress` stops it when the next run starts.
#     This also applies to a deployment command that waits by itself, except on a hosting platform.
#   - The result is unknown if a later script that was not read has the credentials of the deployment.
#   - `promote --full` is more than a missing safeguard, because it skips the steps.
#   - A command needs no timeout. It can wait until the job times out.
#   - `--timeout` and `timeout-minutes` must be longer than the timed pauses and analysis steps of an Argo
#     Rollout. A timeout is not evaluated if the command is repeated, or follows a pause or another job.
#     The same applies if `helm --set` replaces a number or duration with an unknown value.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/generated/kubectl-argo-rollouts/kubectl-argo-rollouts_status/
#     description: kubectl argo rollouts status
# custom:
#   risk: A pipeline can succeed before the production rollout is verified
#   summary: >-
#     After a production deployment, a job must wait until the new version is healthy, and fail otherwise.
#     `helm --wait` does not wait for Argo Rollouts, and `promote --full` skips their steps.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: true
#   aspects: [design]
#   subjects: [job.pipeline]
#   subjects_description: jobs that deploy to production
#   reads: [job.touches, job.releases.chart]
#   looks_up:
#     - absent chart.objects
#     - absent chart.rollout_switches
#     - absent job.releases.settings
#     - absent job.touches
#     - absent job.touches.production
#     - absent job.smokes
#     - absent job.after
#     - absent job.gates
#     - absent rollout.steps
#   follows: [job.touches.name]
#   in_pipeline: true
#   in_later_jobs: [job.touches, job.touches.namespace, job.touches.production]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC7.4, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(iii)]
#   remediation: |
#     After the deployment, run a command that waits for the rollout and fails if the rollout fails. Its
#     timeout must be longer than the canary steps. Do not pass `--wait` to Helm for a chart with a Rollout.
#
#     For a Flagger Canary, wait until Deployment NAME-primary has the new image: `kubectl wait
#     deploy/NAME-primary --for=jsonpath='{.spec.template.spec.containers[0].image}'="$IMAGE" --timeout=30m`.
#     Then run `kubectl rollout status deploy/NAME-primary`.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.watch
#     GitHub Actions: data.lib.examples.github_actions.watch
#   examples:
#     passes: |
#       script: [kubectl argo rollouts status my-app -n prod --timeout 36m]
#     fails: |
#       # does not stop when the rollout degrades
#       script: [kubectl argo rollouts get rollout my-app -n prod --watch]
#   added_in: "0.1.0"
package controls.rollouts.watched

import future.keywords.not

# --- Rule ---

# The resources are the jobs that deploy to production, or may do so.
subjects contains deployment.job if some deployment in _deployments

subjects contains id if some id in data.lib.jobs.undecided.deploy

# After a deployment, a smoke test or a watch must wait for the rollout. A watch is a command that waits,
# such as `kubectl argo rollouts status`.
failures contains finding if {
	some deployment in _without_waiting_test
	count(_watches[deployment]) == 0
	not _unknown_wait_reason(deployment)
	finding := _no_wait_finding(deployment)
}

# A failed watch must fail its job.
failures contains finding if {
	some deployment in _without_waiting_test
	some watch in _watches[deployment]
	watch.touch.fails == false
	count(_effective_watches(deployment)) == 0
	count(_output_tested_watches(deployment)) == 0
	finding := _ignored_failure_finding(deployment, watch)
}

# Each rollout that the deployment changes needs a watch.
failures contains finding if {
	some deployment in _deployments
	count(_effective_watches(deployment)) > 0
	some name, items in _changed_rollouts(deployment)
	not _is_watched(name, deployment)
	finding := _unwatched_rollout_finding(deployment, name, items)
}

# The timeout of a watch must be longer than the steps of the rollout.
failures contains finding if {
	some deployment in _deployments
	some short in data.lib.rollout_times.too_short(deployment)
	finding := _short_timeout_finding(deployment, short)
}

# No job may skip the steps of the rollout.
failures contains finding if {
	some job in data.lib.jobs.with_touches
	some touch in job.touches
	touch.command == "promote --full"
	some deployment in _deployments
	data.lib.rollouts.same_place(touch, deployment.touch)
	finding := _full_promotion_finding(deployment, touch)
}

# The next three findings name missing evidence in `absent`. A gap for it makes the result unknown.

# The result is unknown if there is no watch, but the deployment or a later step may wait.
failures contains finding if {
	some deployment in _without_waiting_test
	count(_watches[deployment]) == 0
	reason := _unknown_wait_reason(deployment)
	finding := _unknown_wait_finding(deployment, reason)
}

# The result is unknown if a job tests the output of a watch instead of its exit code.
failures contains finding if {
	some deployment in _without_waiting_test
	some watch in _output_tested_watches(deployment)
	count(_effective_watches(deployment)) == 0
	finding := _tested_output_finding(deployment, watch)
}

# The result is unknown if the deployed chart was not rendered, because it may contain rollouts.
failures contains finding if {
	some deployment in _deployments
	some release in _releases(deployment)
	is_string(release.chart)
	release.chart != ""
	not _is_rendered(data.lib.rollouts.charts(release))
	finding := _unread_chart_finding(deployment)
}

# --- Conditions ---

# Each deployment has the ID of its `job` and a `touch`, which is the command that changes production.
_deployments := data.lib.rollouts.deployments

# Deployments for which no smoke test waits.
_without_waiting_test contains deployment if {
	some deployment in _deployments
	count([test | some test in _waiting_tests(deployment); _is_conclusive(test, deployment)]) == 0
}

# The commands that wait for each deployment. A wait for a Kubernetes Deployment counts only if the job
# cannot deploy an Argo Rollout.
_watches[deployment] := all if {
	some deployment in _deployments
	all := (data.lib.rollouts.watches(deployment) | _own_watch(deployment)) | _status_commands(deployment)
}

# The watches that fail their job if the rollout fails.
_effective_watches(deployment) := {watch |
	some watch in _watches[deployment]
	watch.touch.fails == true
}

_output_tested_watches(deployment) := {watch |
	some watch in _watches[deployment]
	watch.touch.cause == "output_tested"
}

# Name of each Rollout and Canary that a deployment changes -> the items of its finding.
_changed_rollouts(deployment) := {name: [name]} if {
	deployment.touch.tool == "argo-rollouts"
	name := deployment.touch.name
	name != ""
} else := {name: _items(deployment, {name}) | some name in _rollout_names(deployment)}

_is_watched(name, deployment) if {
	some watch in _effective_watches(deployment)
	watch.touch.name == name
}

# The command waits for the Deployment of a Canary, whose own name can differ.
_is_watched(name, deployment) if {
	count(_rollout_names(deployment)) == 1
	name in _rollout_names(deployment)
	some watch in _effective_watches(deployment)
	watch.touch.name in _canary_targets(deployment)
}

# The command waits for all Rollouts, or for an application that contains this one.
_is_watched(_, deployment) if {
	some watch in _effective_watches(deployment)
	watch.touch.name == ""
}

_is_watched(_, deployment) if {
	some watch in _effective_watches(deployment)
	watch.touch.waits == "application"
}

# Why it is unknown whether the deployment waits, as part of a message. Undefined if this is known.
_unknown_wait_reason(deployment) := sprintf("%v, and it is unknown whether this waits", [
	_program(deployment),
]) if {
	data.lib.platforms.may_wait(deployment.touch)
} else := "`helm --wait`, which does not wait if the unread chart has a Rollout" if {
	deployment.touch.waits == "release"
	count(_releases(deployment)) > 0
	not _has_rollout(deployment)
} else := sprintf("%v, and it is unknown whether `%v` waits for it", [_program(deployment), tool]) if {
	tool := _waiting_tests(deployment)[0].smoke.tool
} else := sprintf("%v, and it is unknown whether `%v` waits for it", [_program(deployment), script]) if {
	script := deployment.touch.later_script
}

# Smoke tests

# Smoke tests that wait for the deployment or may do so.
_waiting_tests(deployment) := [test |
	deployment.touch.fails == true
	some test in (data.lib.rollouts.smokes(deployment) | data.lib.rollouts.possible_smokes(deployment))
	is_string(test.smoke.waits)
	test.smoke.fails == true
	not data.lib.rollouts.calls_another(test.smoke)
	not deployment.touch.at in object.get(test.smoke, "precedes", [])
	_can_reach_new_version(test.smoke, deployment.touch)
	count([watch | some watch in _watches[deployment]; watch.touch.cause == "cancelled"]) == 0
]

_is_conclusive(test, deployment) if {
	_proves_version(test.smoke, deployment.touch)
	test.smoke.elsewhere == ""
	not test.smoke.possible
	not _follows_other_deployment(test, deployment)
}

# A successful test shows that the new version runs, because the previous version cannot pass it.
_proves_version(smoke, touch) if {
	smoke.waits == "deployment"
	touch.tool in _restarting_tools
	not touch.command == "rollout"
	not data.lib.platforms.may_wait(touch)
} else if smoke.waits == "version"

_can_reach_new_version(smoke, touch) if {
	touch.tool in _restarting_tools
} else if {
	true in {object.get(smoke, "may_check_version", false), smoke.waits == "version"}
	data.lib.platforms.of(touch) != "kubernetes"
}

# A later job deploys something before its test, which may call only that.
_follows_other_deployment(test, deployment) if {
	test.job != deployment.job
	"deploy" in test.smoke.follows
}

# Tools that stop the previous version before they return.
_restarting_tools := {
	"ansible", "cap", "dep", "deployphp/action", "docker", "pm2", "service", "ssh", "supervisorctl", "systemctl",
}

# Commands that wait

# The deployment command as its own watch, or an empty set if it does not wait.
_own_watch(deployment) := {{"job": deployment.job, "touch": deployment.touch} |
	_waits_itself(deployment)
}

_waits_itself(deployment) if {
	data.lib.platforms.waits_itself(deployment.touch)
} else if {
	deployment.touch.waits == "release"
	_has_plain_chart(deployment)
} else if {
	deployment.touch.cause == "cancelled"
	some test in data.lib.rollouts.smokes(deployment)
	_proves_version(test.smoke, deployment.touch)
}

# Later commands that wait for something other than an Argo Rollout, if this is sufficient.
_status_commands(deployment) := {{"job": id, "touch": touch} |
	some id in data.lib.rollouts.waiting_from[deployment.job]
	some touch in data.lib.rollouts.later(deployment, id)
	touch.verb == "observe"
	touch.waits == "deployment"
	_is_sufficient(touch, deployment)
	not _has_other_workloads(touch, deployment.touch)
}

_has_other_workloads(touch, deployed) if {
	is_array(touch.workloads)
	is_array(deployed.workloads)
	count([name | some name in touch.workloads; name in deployed.workloads]) == 0
}

# `kubectl set image` cannot change Argo Rollouts.
_is_sufficient(touch, deployment) if {
	deployment.touch.command == "set image"
	touch.tool == "kubectl"
} else if {
	touch.without_rollouts == true
	data.lib.platforms.of(deployment.touch) in {"kubernetes", "other"}
	not _has_rollout(deployment)
} else if {
	touch.tool != "kubectl"
	data.lib.platforms.of(deployment.touch) != "kubernetes"
	_has_same_client(touch, deployment.touch)
}

_has_same_client(touch, deployed) if {
	startswith(deployed.tool, touch.tool)
	not _is_request_loop(touch)
} else if {
	touch.tool == "aws"
	regex.match(`(?i)(^|[^0-9A-Za-z_])(aws|cargo|ecs|lambda)($|[^0-9A-Za-z_])`, deployed.tool)
} else if {
	touch.command == "poll"
	touch.credential != ""
	touch.credential == deployed.credential
} else if {
	not touch.command == "poll"
	data.lib.platforms.of(deployed) == "other"
}

# Requests can go to any service, so only their secret identifies the deployment.
_is_request_loop(touch) if [touch.command, touch.tool] == ["poll", "curl"]

# Charts and Helm releases

_is_rendered(charts) if {
	count(charts) > 0
	every id in charts { is_array(input.chart[id].objects) }
}

# The chart was read, and the job deploys no Rollout or Canary with it.
_has_plain_chart(deployment) if {
	charts := _charts(deployment)
	count(charts) > 0
	every chart in charts { is_array(chart.objects) }
	not _has_rollout(deployment)
	not _may_enable_rollout(deployment)
}

_has_rollout(deployment) if {
	some chart in _charts(deployment)
	is_array(chart.objects)
	some object in chart.objects
	object.kind in {"Rollout", "Canary"}
}

_has_rollout(deployment) if {
	some release in _releases(deployment)
	is_array(release.settings)
	some setting in release.settings
	regex.match(`(?i)(rollout|canary|flagger)[^=]*=true$|=(rollout|canary)$`, setting)
}

# The release may set a value that turns on a rollout in the chart.
_may_enable_rollout(deployment) if {
	some chart in _charts(deployment)
	is_array(chart.rollout_switches)
	some switch in chart.rollout_switches
	some release in _releases(deployment)
	_may_set(release, switch)
}

# `settings` is null if the values of the release could not be read.
_may_set(release, switch) if {
	release.settings == null
} else if switch in release.settings

# Names of the Rollouts and Canaries in the deployed chart, except those that contain the name of the release,
# which is a placeholder here.
_rollout_names(deployment) := {object.name |
	some chart in _charts(deployment)
	is_array(chart.objects)
	some object in chart.objects
	object.kind in {"Rollout", "Canary"}
	is_string(object.name)
	not contains(object.name, "release-name")
}

# Names of the Deployments that the Canaries of the chart manage.
_canary_targets(deployment) := [replace(object.name, "release-name", release) |
	release := concat("", [deployment.touch.name, {true: "RELEASE", false: ""}[deployment.touch.name == ""]])
	some chart in _charts(deployment)
	is_array(chart.objects)
	"Canary" in {each.kind | some each in chart.objects}
	some object in chart.objects
	[object.kind, object.driven] == ["Deployment", true]
]

# The Helm releases that the deployment command installs.
_releases(deployment) := [release |
	some [_, release] in _releases_at[[deployment.job, deployment.touch.at]]
	data.lib.rollouts.is_release_of(release, deployment.touch)
]

# The releases by job and location. Their numbers keep the order.
_releases_at[place] contains [number, release] if {
	some id, job in input.job
	is_array(job.releases)
	some number, release in job.releases
	place := [id, release.at]
}

_charts(deployment) := [input.chart[id] |
	input.chart != {}
	some release in _releases(deployment)
	some id in data.lib.rollouts.charts(release)
]

# --- Messages ---

_no_wait_finding(deployment) := {
	"subject": deployment.job, "message": message, "at": at,
	"absent": _absent_wait(input.job[deployment.job]), "fix": advice.fix, "example": advice.example,
	"items": _items(deployment, _rollout_names(deployment)), "missing": true,
} if {
	at := deployment.touch.at
	advice := _advice(deployment)
	message := sprintf(
		"Job `%v` deploys to production, and no job waits for the rollout.%v",
		[data.lib.fixes.name(deployment.job), _other_wait_note(deployment)],
	)
}

_ignored_failure_finding(deployment, watch) := {
	"subject": deployment.job, "message": message, "at": at, "absent": _absent, "fix": _watch_fix(watch),
	"items": items,
} if {
	at := watch.touch.at
	message := data.lib.reasons.added(_watch_defect(watch.touch), watch.touch.why)
	items := data.lib.items.named("ignored-failure", [watch.touch.tool])
}

_unwatched_rollout_finding(deployment, name, items) := {
	"subject": deployment.job, "message": message, "at": at, "absent": _absent,
	"items": items,
} if {
	at := deployment.touch.at
	message := sprintf(
		"Job `%v` deploys `%v`, and no job waits for its rollout.",
		[data.lib.fixes.name(deployment.job), name],
	)
}

_short_timeout_finding(deployment, short) := {
	"subject": deployment.job, "message": short.message, "at": short.at, "fix": short.fix,
	"items": ["short-timeout"],
}

_full_promotion_finding(deployment, touch) := {
	"subject": deployment.job, "message": message, "at": touch.at, "safeguard": false,
	"risk": "A faulty release can reach all users of a service at once",
	"fix": "Remove this command, so that the rollout runs its steps.", "items": ["promote --full"],
} if {
	message := "`promote --full` skips all steps and analyses of the rollout."
}

_unknown_wait_finding(deployment, reason) := {
	"subject": deployment.job, "message": message, "at": at, "absent": ["unread waiting"],
	"fix": _unknown_wait_fix(deployment.touch),
	"values": ["unclear", data.lib.platforms.program_name(deployment.touch)], "items": ["unknown-wait"],
} if {
	at := deployment.touch.at
	message := sprintf("Job `%v` deploys to production with %v.", [
		data.lib.fixes.name(deployment.job), reason,
	])
}

_tested_output_finding(deployment, watch) := {
	"subject": deployment.job, "message": message, "at": at, "absent": ["unread waiting"],
	"fix": _watch_fix(watch),
	"values": ["tested-output", data.lib.platforms.program_name(watch.touch)], "items": items,
} if {
	at := watch.touch.at
	message := sprintf("Job `%v` ignores the exit code of %v, and it is unknown whether %v.", [
		data.lib.fixes.name(watch.job), _program(watch), "a later test of its output detects a failed rollout",
	])
	items := data.lib.items.named("ignored-failure", [watch.touch.tool])
}

_unread_chart_finding(deployment) := {
	"subject": deployment.job, "message": message, "at": at, "absent": absent,
	"values": ["chart"], "items": ["unread-chart"],
} if {
	absent := ["chart.objects", "unread chart"]
	at := deployment.touch.at
	message := sprintf("Job `%v` deploys a chart whose rollouts are unknown.", [
		data.lib.fixes.name(deployment.job),
	])
}

# Why a command that seems to wait does not count.
_other_wait_note(deployment) := " `helm --wait` does not wait for Rollouts." if {
	deployment.touch.waits == "release"
} else := " `kubectl wait` can succeed for the previous version." if {
	"wait" in _kubectl_waits(deployment)
} else := sprintf(" No `kubectl rollout status` names `%v`.", [deployment.touch.workloads[0]]) if {
	count(_kubectl_waits(deployment)) > 0
	is_array(deployment.touch.workloads)
} else := " `kubectl rollout status` alone does not wait for Flagger." if {
	count(_kubectl_waits(deployment)) > 0
	count(_canary_targets(deployment)) > 0
} else := " `kubectl rollout status` does not support Argo Rollouts." if {
	count(_kubectl_waits(deployment)) > 0
} else := ""

_kubectl_waits(deployment) := {object.get(touch, "command", "") |
	some id in data.lib.rollouts.waiting_from[deployment.job]
	some touch in data.lib.rollouts.later(deployment, id)
	touch.waits == "deployment"
	touch.tool == "kubectl"
}

_watch_defect(touch) := "The job can end before the rollout" if {
	touch.cause == "cancelled"
} else := "The job succeeds even if the rollout fails"

_program(deployment) := data.lib.platforms.program(deployment.touch)

# The Rollouts and Canaries without a watch.  If the same command also installs other releases, their
# bare names assign the finding to a service.
_items(deployment, names) := sort(names) if {
	count(names) > 0
	count(_releases_at[[deployment.job, deployment.touch.at]]) > count(_releases(deployment))
} else := data.lib.items.each("no-wait", sort(names)) if {
	count(names) > 0
} else := data.lib.items.named("no-wait", [])

# The evidence that was searched. If it could not be read, the result is unknown instead of failed.
_absent := ["job.touches", "job.touches.production", "job.after"]

_absent_wait(job) := ["job.touches.verb", "job.after", "job.smokes"] if {
	data.lib.rollouts.doubts_only_other_runs(job)
} else := array.concat(_absent, ["job.smokes"])

# --- Fixes ---

_advice(deployment) := data.lib.starter.roll_out("Add a Rollout to the chart, and wait for it.") if {
	data.lib.starter.adds_rollouts(input.job[deployment.job], deployment.touch)
} else := {"fix": _fix(deployment, _example(deployment)), "example": _example(deployment)}

# The remediation of the control applies if the credentials, namespace or name of the rollout are unknown.
_fix(deployment, example) := _flagger_fix("After the deployment, run", name, deployment.touch) if {
	name := _canary_targets(deployment)[0]
} else := sprintf("Add a %v that waits for the rollout. %v%v", [
	data.lib.ci.unit(input.job[deployment.job]), _access_note(deployment.touch),
	_helm_wait_note(deployment.touch),
]) if {
	example != ""
} else := concat(" ", [_aws_fix(deployment.touch), "If there is none, check the version.", _poll_fix]) if {
	deployment.touch.tool == "aws"
} else := _tool_fixes["aws lambda"] if {
	[deployment.touch.tool, data.lib.platforms.of(deployment.touch)] == ["cargo", "source"]
} else := instruction if {
	instruction := _tool_fixes[deployment.touch.tool]
	not _has_rollout(deployment)
} else := _request_fix if {
	deployment.touch.tool in _restarting_tools
} else := _poll_fix if {
	data.lib.platforms.is_unread(deployment.touch)
} else := _poll_fix if {
	deployment.touch.tool in {"curl", "git", "rsync", "scp", "sftp", "an image that a platform pulls"}
} else := concat(" ", [_poll_fix, "If an option of the command skips the waiting, remove it instead."]) if {
	data.lib.platforms.of(deployment.touch) != "kubernetes"
} else := "Add `--wait` to the command that deploys the chart." if {
	_has_plain_chart(deployment)
} else := ""

# The step or job to paste, or "" if there is none.
default _example(_) := ""

_example(deployment) := "" if {
	count(_canary_targets(deployment)) > 0
} else := data.lib.workflow_rollbacks.kubectl_watch_step(job, deployment.touch) if {
	deployment.touch.command == "set image"
	job := input.job[deployment.job]
	data.lib.ci.is_github(job)
} else := data.lib.ci.watch_job(input.job[deployment.job], touch, names[0]) if {
	touch := deployment.touch
	data.lib.platforms.of(touch) == "kubernetes"
	not _has_plain_chart(deployment)
	rendered := [name | some name in _rollout_names(deployment)]
	names := array.concat(rendered, [touch.name])
	count([text | some text in [touch.namespace, names[0]]; text != ""]) == 2
}

_watch_fix(watch) := "Set `cancel-in-progress: false` in `concurrency`." if {
	watch.touch.cause == "cancelled"
} else := _flagger_fix("Replace this command with", watch.touch.name, watch.touch) if {
	watch.touch.cause == "canary_status"
} else := data.lib.fixes.must_fail if {
	data.lib.ci.is_github(input.job[watch.job])
} else := ""

# What to add if it is unknown whether the deployment waits.
_unknown_wait_fix(touch) := _poll_fix if {
	data.lib.platforms.of(touch) != "kubernetes"
} else := "If the chart has an Argo Rollout, add `kubectl argo rollouts status NAME`." if {
	touch.waits == "release"
} else := _tool_fixes.kubectl

_flagger_fix(start, name, touch) := concat(" ", [
	sprintf("%v `kubectl wait %v", [start, primary]),
	"--for=jsonpath='{.spec.template.spec.containers[0].image}'=\"$IMAGE\" --timeout=30m`",
	sprintf("and then `kubectl rollout status %v`.", [primary]),
	"Set `IMAGE` to the deployed image with its digest. The timeout must be longer than the analysis.",
]) if {
	namespace := [sprintf(" -n %v", [touch.namespace]) | not touch.namespace in {"", null}]
	primary := sprintf("deploy/%v-primary%v", [
		{true: "NAME", false: name}[name == ""], concat("", namespace),
	])
}

_helm_wait_note(touch) := concat("", [" ", data.lib.rollout_fixes.no_wait]) if {
	touch.waits == "release"
} else := ""

_aws_fix(touch) := "Add a command that waits for the service, such as `aws ecs wait services-stable`." if {
	data.lib.platforms.of(touch) == "containers"
} else := "Add the command that waits for this service: see `aws SERVICE wait help`."

_access_note(touch) := text if {
	text := data.lib.workflow_rollbacks.same_action(touch)
} else := "It can use the credentials of the deployment."

_request_fix := "After the deployment, call the service: `curl -fsS --retry 10 --retry-all-errors URL`."

_poll_fix := concat(" ", [
	"Serve the commit at a URL, and poll it after the deployment:",
	"`for i in $(seq 30); do curl -fsS URL | grep -q \"$GITHUB_SHA\" && exit 0; sleep 10; done; exit 1`.",
])

_tool_fixes := {
	"aws lambda": "Add `aws lambda wait function-updated --function-name NAME` after the deployment.",
	"kubectl": concat(" ", [
		"Add `kubectl rollout status deployment/NAME` after the deployment.",
		"For an Argo Rollout, add `kubectl argo rollouts status NAME`.",
	]),
	"ssh": concat(" ", [
		_request_fix, "If you use Compose with a `healthcheck`, `docker compose up --wait` also waits.",
	]),
	"terraform": "Set `wait_for_steady_state = true` in each `aws_ecs_service`.",
}
