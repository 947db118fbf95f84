# METADATA
# title: Helm deployments to production enable progressive delivery
# description: |
#   - The job must pass the settings and values files that the chart needs to render a Rollout or Canary. The
#     job must not pass a value that disables the Rollout or Canary.
#   - A Deployment in the chart is allowed if a Rollout or Canary manages it.
#   - The result is unknown if the chart is not listed in `sources.helm`, or if values that are not in the
#     repository can decide whether it renders a Rollout, a Canary or a Deployment.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/features/helm/
#     description: Argo Rollouts, Helm
# custom:
#   risk: A production deployment bypasses progressive delivery
#   summary: >-
#     When a job deploys a Helm chart to production, the chart must render a Rollout or Canary with the job's
#     values. A plain Deployment is not enough.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: false
#   essential: [rollout_steps]
#   aspects: [design]
#   sources: [chart]
#   subjects: [job.releases.at]
#   subjects_description: jobs that deploy a Helm chart to production
#   reads:
#     [job.touches, job.releases.chart, job.releases.rendered_as, job.releases.settings, job.releases.values]
#   looks_up: [chart.production, chart.objects, chart.rollout_needs, chart.rollout_switches, absent chart]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(ii)]
#   remediation: |
#     Pass the setting that enables the Rollout when you deploy the chart. If the chart has no such setting,
#     replace its Deployment with a Rollout, or add a Rollout with `workloadRef`. For the steps of a Rollout,
#     run `auditor explain rollouts.canary_steps`.
#   remediation_examples:
#     gocdnext: |
#       command: |
#         upgrade --install my-app charts/my-app
#         --namespace prod
#         --set rollout.enabled=true
#     GitHub Actions: |
#       - run: |
#           helm upgrade --install my-app charts/my-app --namespace prod --set rollout.enabled=true
#   examples:
#     passes: |
#       command: upgrade --install my-app charts/my-app --namespace prod --set rollout.enabled=true
#     fails: |
#       # rollout.enabled is false by default, so the chart renders a Deployment
#       command: upgrade --install my-app charts/my-app --namespace prod
#   added_in: "0.1.0"
package controls.rollouts.deploy_uses_rollout

import future.keywords.not

subjects contains deployed.job if some deployed in _deployed

subjects contains id if {
	some id in data.lib.jobs.undecided.images
	input.job[id].touches == null
}

subjects contains id if {
	some id in data.lib.jobs.undecided.images
	input.job[id].releases != []
}

failures contains {
	"subject": deployed.job, "message": message, "at": at, "absent": ["chart"], "items": ["unread-chart"],
} if {
	some deployed in _deployed
	deployed.release.chart == ""
	at := deployed.release.at
	message := sprintf("Job `%v` deploys chart `%v`, which was not read.", [
		data.lib.fixes.name(deployed.job), deployed.release.written,
	])
}

failures contains {
	"subject": deployed.job, "message": message, "at": object.at,
	"fix": advice.fix, "example": advice.example, "items": items, "missing": true,
} if {
	some deployed in _deployed
	some id in _charts(deployed.release)
	is_array(input.chart[id].objects)
	some object in input.chart[id].objects
	object.kind == "Deployment"
	object.driven == false
	not _is_switched_off(deployed.release, input.chart[id])
	advice := data.lib.deployment_fixes.add(input.chart[id], object.name)
	message := sprintf("The chart renders %v, which no Rollout or Canary manages.", [
		data.lib.workloads.title("Deployment", object.name),
	])
	items := data.lib.items.named("Deployment", [object.name])
}

failures contains {
	"subject": deployed.job, "message": message, "at": at,
	"fix": _pass(need), "example": _option(need), "items": items,
} if {
	some deployed in _deployed
	some id in _charts(deployed.release)
	some need in _omitted(deployed.release, input.chart[id])
	at := deployed.release.at
	message := sprintf("Job `%v` does not pass `%v`, so the chart renders no Rollout.", [
		data.lib.fixes.name(deployed.job), need,
	])
	items := data.lib.items.named("missing-value", [need])
}

failures contains {
	"subject": deployed.job, "message": message, "at": at,
	"fix": _pass(switch), "example": _option(switch), "items": data.lib.items.named("value", [key]),
} if {
	some deployed in _deployed
	some id in _charts(deployed.release)
	some [setting, switch] in _contradicted(deployed.release, input.chart[id])
	key := split(setting, "=")[0]
	message := sprintf("Job `%v` passes `%v`, so the chart renders no Rollout.", [
		data.lib.fixes.name(deployed.job), setting,
	])
	at := deployed.release.at
}

# The settings and values files that the chart needs for its Rollout, and that the job does not pass.
_omitted(release, chart) := {need |
	is_array(release.settings)
	is_array(chart.rollout_needs)
	some need in chart.rollout_needs
	not _given(need, release, chart)
}

# Each setting of the job that turns the Rollout off, with the setting that turns it on.
_contradicted(release, chart) := {[setting, switch] |
	is_array(release.settings)
	is_array(chart.rollout_switches)
	some setting in release.settings
	some switch in chart.rollout_switches
	[key, value] := split(setting, "=")
	[name, wanted] := split(switch, "=")
	key == name
	lower(value) != lower(wanted)
}

# The chart renders a Deployment only because of the job's values, so the fix is to change them.
_is_switched_off(release, chart) if {
	chart.rollout_switched_off == true
	count(_omitted(release, chart) | _contradicted(release, chart)) > 0
}

_pass(need) := sprintf("Add `%v` to the deployment of the chart. Remove conflicting options.", [
	_option(need),
])

_option(need) := sprintf("--set %v", [need]) if contains(need, "=")

_option(need) := sprintf("--values %v", [need]) if not contains(need, "=")

_deployed contains {"job": deployment.job, "release": release} if {
	some deployment in data.lib.rollouts.deployments
	job := input.job[deployment.job]
	is_array(job.releases)
	some release in job.releases
	data.lib.rollouts.is_release_of(release, deployment.touch)
}

# The chart with each set of production values.
_charts(release) := {id | some id in data.lib.rollouts.charts(release); input.chart[id].production == true}

_given(need, release, _) if {
	some setting in release.settings
	lower(setting) == lower(need)
}

_given(need, release, _) if {
	not contains(need, "=")
	is_array(release.values)
	some path in release.values
	_last(path) == _last(need)
}

# The job sets all values that the file would set.
_given(need, release, chart) if {
	not contains(need, "=")
	is_array(chart.rollout_switches)
	count(chart.rollout_switches) > 0
	set := {lower(setting) | some setting in release.settings}
	left := [switch | some switch in chart.rollout_switches; not lower(switch) in set]
	count(left) == 0
}

# If the values files of the job are unknown, none counts as missing.
_given(need, release, _) if {
	not contains(need, "=")
	not is_array(release.values)
}

_given(need, _, chart) if {
	not contains(need, "=")
	not is_array(chart.rollout_switches)
}

_last(path) := parts[count(parts) - 1] if {
	is_string(path)
	parts := split(path, "/")
}
