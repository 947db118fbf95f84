# METADATA
# title: The pipeline waits for the production rollout to succeed
# description: |
#   - Accepted are `kubectl argo rollouts status`, `kubectl wait` for a healthy Rollout or a promoted Canary,
#     and `argocd app wait`. They can run in a later job or in the same one.
#   - `kubectl rollout status` is accepted only after `kubectl set image`, because neither supports Argo
#     Rollouts.
#   - Deployments to other platforms, such as Amazon ECS, pass if the deployment itself waits.
#   - Each Rollout of the deployed chart must be checked, in the place to which it was deployed.
#   - `get rollout --watch` fails, because it does not stop when a rollout degrades. `--watch=false` fails,
#     because it does not wait.
#   - A command fails if its error is ignored, or if the job has no kubeconfig.
#   - In GitHub Actions, a command fails if `cancel-in-progress` stops it when the next run starts.
#   - A command without a timeout passes. It can wait until the job times out.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/generated/kubectl-argo-rollouts/kubectl-argo-rollouts_status/
#     description: kubectl argo rollouts status
# custom:
#   risk: A pipeline can succeed before the production rollout is verified
#   summary: >-
#     After a production deployment, a job must wait until every Rollout has finished, and must fail if one is
#     aborted or times out. `helm --wait` does not wait for Argo Rollouts, and `promote --full` skips their
#     steps.
#   severity: high
#   step: 3
#   prerequisite: 4
#   aspects: [design]
#   subjects: [job.touches]
#   subjects_description: jobs that deploy to production
#   reads: [job.touches, job.releases.chart]
#   looks_up: [chart.objects, absent job.touches, absent job.after]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC7.4, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(iii)]
#   remediation: |
#     After the deployment, run a command that waits for the rollout and fails if the rollout fails.
#   remediation_examples:
#     gocdnext: |
#       watch-canary:
#         stage: deploy
#         needs: [deploy-prod]
#         secrets: [PROD_KUBECONFIG]
#         image: ghcr.io/my-org/release-tools@sha256:<64 hexadecimal digits>
#         script:
#           - printf '%s' "$PROD_KUBECONFIG" > kubeconfig
#           - kubectl argo rollouts status my-app -n prod --timeout 600s --kubeconfig kubeconfig
#     GitHub Actions: |
#       # after the deployment, in the same job
#       - run: kubectl argo rollouts status my-app -n prod --timeout 600s
#   examples:
#     passes: |
#       script: [kubectl argo rollouts status my-app -n prod --timeout 600s]
#     fails: |
#       # does not stop when the rollout degrades
#       script: [kubectl argo rollouts get rollout my-app -n prod --watch]
#   added_in: "0.1.0"
package controls.rollouts.watched

import future.keywords.not

_absent := ["job.touches", "job.after"]

subjects contains deployment.job if some deployment in _deployments

# Platforms that need no image wait for their deployments themselves.
_deployments contains deployment if {
	some deployment in data.lib.rollouts.deployments
	data.lib.jobs.deploys_images(deployment.touch)
}

failures contains {
	"subject": deployment.job, "message": message, "at": at,
	"absent": _absent, "fix": _fix(deployment), "example": _job(deployment),
} if {
	some deployment in _deployments
	at := deployment.touch.at
	count(_watches[deployment]) == 0
	message := sprintf(
		"Job `%v` deploys to production, and no job waits for the rollout.%v",
		[data.lib.fixes.name(deployment.job), _instead(deployment)],
	)
}

failures contains {"subject": deployment.job, "message": message, "at": at, "absent": _absent} if {
	some deployment in _deployments
	count(_sound(deployment)) == 0
	some watch in _watches[deployment]
	watch.touch.fails == false
	at := watch.touch.at
	message := data.lib.reasons.added(_weakness(watch.touch), watch.touch.why)
}

failures contains {"subject": deployment.job, "message": message, "at": at, "absent": _absent} if {
	some deployment in _deployments
	at := deployment.touch.at
	count(_sound(deployment)) > 0
	some name in _names(deployment)
	not _looked_at(name, deployment)
	message := sprintf(
		"Job `%v` deploys `%v`, and no job waits for its rollout.",
		[data.lib.fixes.name(deployment.job), name],
	)
}

failures contains {"subject": deployment.job, "message": message, "at": touch.at} if {
	some deployment in data.lib.rollouts.deployments
	some _, job in input.job
	job.touches != []
	is_array(job.touches)
	some touch in job.touches
	touch.command == "promote --full"
	data.lib.rollouts.same_place(touch, deployment.touch)
	message := "`promote --full` skips all steps and analyses of the rollout."
}

# Commands that wait for the rollout, also of a Deployment if the job cannot deploy an Argo Rollout.
_watches[deployment] := all if {
	some deployment in _deployments
	all := (data.lib.rollouts.watches(deployment) | _waits_itself(deployment)) | _statuses(deployment)
}

_waits_itself(deployment) := {{"job": deployment.job, "touch": deployment.touch} |
	deployment.touch.waits == "deployment"
}

# `kubectl set image` cannot change Argo Rollouts, so `kubectl rollout status` is sufficient.
_statuses(deployment) := {{"job": id, "touch": touch} |
	deployment.touch.command == "set image"
	some id in data.lib.rollouts.waiting_jobs
	some touch in data.lib.rollouts.later(deployment, id)
	touch.waits == "deployment"
}

_weakness(touch) := "The job can end before the rollout" if {
	touch.cause == "cancelled"
} else := "The job succeeds even if the rollout fails"

_sound(deployment) := {watch |
	some watch in _watches[deployment]
	watch.touch.fails == true
}

_looked_at(name, deployment) if {
	some watch in _sound(deployment)
	watch.touch.name == name
}

# The command waits for all Rollouts, or for an application that contains this one.
_looked_at(_, deployment) if {
	some watch in _sound(deployment)
	watch.touch.name == ""
}

_looked_at(_, deployment) if {
	some watch in _sound(deployment)
	watch.touch.waits == "application"
}

# Names of the Rollouts and Canaries in the deployed chart, except those that contain the name of the release,
# which is a placeholder here.
_names(deployment) := {object.name |
	is_array(input.job[deployment.job].releases)
	some release in input.job[deployment.job].releases
	release.at == deployment.touch.at
	some chart in data.lib.rollouts.charts(release)
	is_array(input.chart[chart].objects)
	some object in input.chart[chart].objects
	object.kind in {"Rollout", "Canary"}
	is_string(object.name)
	not contains(object.name, "release-name")
}

_instead(deployment) := " `helm --wait` does not wait for Rollouts." if {
	deployment.touch.waits == "release"
} else := " `kubectl rollout status` does not support Argo Rollouts." if {
	some id in data.lib.rollouts.waiting_jobs
	some touch in data.lib.rollouts.later(deployment, id)
	touch.waits == "deployment"
} else := ""

# The remediation of the control applies if the credentials, namespace or name of the rollout are unknown.
_fix(deployment) := sprintf("Add a %v that waits for the rollout. %v", [
	data.lib.ci.unit(input.job[deployment.job]), "It can use the credentials of the deployment.",
]) if {
	_job(deployment) != ""
} else := ""

default _job(_) := ""

_job(deployment) := data.lib.github_actions.kubectl_watch_job(job, deployment.touch) if {
	deployment.touch.command == "set image"
	job := input.job[deployment.job]
	data.lib.ci.is_github(job)
} else := data.lib.ci.watch_job(input.job[deployment.job], touch, names[0]) if {
	touch := deployment.touch
	rendered := [name | some name in _names(deployment)]
	names := array.concat(rendered, [touch.name])
	count([text | some text in [touch.namespace, names[0]]; text != ""]) == 2
}
