# METADATA
# title: First-party services in production use progressive delivery
# description: |
#   - Deployments from manifests are evaluated in production namespaces.
#   - A chart is evaluated if an Argo CD Application, a HelmRelease or `sources.helm` sets its namespace. It
#     is also evaluated if it has a values file such as `values-prod.yaml`.
#   - `digests.workloads_by_digest` describes which images are first-party.
#   - In your own charts, images of unknown origin count as first-party. If other Helm values would turn a
#     Deployment into a Rollout, that Deployment counts as first-party too.
#   - The Rollout or Canary for the Deployment of a chart can also be in a manifest for the same namespace.
#   - `rollouts.deploy_uses_rollout` evaluates charts that pipelines deploy.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/migrating/
#     description: Argo Rollouts, from Deployment to Rollout
#   - ref: https://docs.flagger.app/usage/how-it-works
#     description: Flagger, how it works
# custom:
#   risk: A faulty release can reach all users of a service at once
#   summary: >-
#     An Argo Rollout or a Flagger Canary must manage each first-party Deployment in production. A plain
#     Deployment replaces all Pods without checking metrics in between. StatefulSets and DaemonSets are not
#     checked.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: false
#   aspects: [design, implementation]
#   subjects: [rollout, workload.rolled_out, workload.namespace, chart.production, chart.objects]
#   subjects_description: Rollouts, Canaries and first-party Deployments in production
#   looks_up: [absent rollout]
#   follows: []
#   per: either
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     pci-4.0.1: [6.5.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(ii)]
#   remediation: |
#     Add a Rollout or a Canary that takes over the Pods of the Deployment and scales the Deployment down.
#     A running service needs several releases for this. `auditor init --starter 2` writes the Rollouts.
#   remediation_examples:
#     Argo Rollouts: data.lib.examples.workloads.canary_for_deployment
#     Flagger: data.lib.examples.flagger.canary
#   examples:
#     passes: |
#       kind: Rollout
#       spec: {strategy: {canary: {steps: [{setWeight: 10}, {pause: {duration: 10m}}]}}}
#     fails: |
#       kind: Deployment    # a faulty release reaches all users within a minute
#       spec: {strategy: {type: RollingUpdate}}
#   added_in: "0.1.0"
package controls.rollouts.production_uses_rollouts

subjects contains id if some id, _ in data.lib.rollouts.production

subjects contains id if some id, _ in _deployments

failures contains {
	"subject": id, "message": message, "at": object.at, "absent": ["rollout"],
	"fix": advice.fix, "example": advice.example, "items": items, "missing": true,
} if {
	some id, object in _deployments
	object.rolled_out == "at_once"
	advice := data.lib.deployment_fixes.add(_owners[id], object.name)
	message := sprintf("No Rollout or Canary manages %v.", [
		data.lib.workloads.title("Deployment", object.name),
	])
	items := data.lib.items.named("Deployment", [object.name])
}

# The fact of each Deployment, or of its chart.
_owners[id] := workload if {
	some id, _ in _deployments
	workload := input.workload[id]
}

_owners[_id(chart, object)] := rendered if {
	some chart, rendered in input.chart
	is_array(rendered.objects)
	some object in rendered.objects
}

_id(chart, object) := sprintf("%v#%v/%v", [chart, object.kind, object.name])

_deployments[id] := workload if {
	some id, workload in input.workload
	workload.rolled_out != ""
	data.lib.scope.production_namespace(workload.namespace)
}

# If a job switches the Rollout of a chart off, `rollouts.deploy_uses_rollout` names the setting.
_deployments[id] := workload if {
	some chart, rendered in input.chart
	rendered.production == true
	object.get(rendered, "rollout_switched_off", false) == false
	is_array(rendered.objects)
	some workload in rendered.objects
	workload.rolled_out != ""
	id := _id(chart, workload)
}
