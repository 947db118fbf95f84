# METADATA
# title: Production namespaces reject plain Deployments
# description: |
#   - There is one result for each production namespace in auditor.yaml.
#   - The control supports Kyverno's `validate` rules and ValidatingPolicies. It also supports Kubernetes'
#     ValidatingAdmissionPolicies if their binding has the action `Deny`.
#   - The control fails if the policy only reports violations, or admits a first-party Deployment that
#     nothing manages. The policy must cover the namespace, and both CREATE and UPDATE.
#   - The policy can be limited to first-party images, with `startsWith` in `all` or `exists` over the
#     containers, or with a pattern such as `image: "!ghcr.io/my-org/*"`.
#   - It can exclude these Deployments of manifests and charts by name: third-party Deployments, the target
#     of a `workloadRef`, and Flagger's NAME and NAME-primary. If it excludes another name, and a chart for
#     the namespace was not rendered, the result is unknown.
#   - It can admit Deployments without Pods, with `object.spec.replicas == 0`. The target of a `workloadRef`
#     then needs `replicas: 0`. `kubectl scale` passes this ban, because it uses the subresource `scale`.
#   - A policy that rejects a Deployment that you need stops releases. This is more than a missing safeguard.
#   - The control also fails if the policy admits a request when an error occurs. It fails if a
#     PolicyException or a resource filter exempts Deployments.
#   - The setting `allowExistingViolations` permits changes to existing Deployments. The control does not
#     evaluate this setting.
#   - If your manifests configure a whole cluster and lack this policy, the control fails. If they describe
#     only one application, the result is unknown.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/migrating/
#     description: Argo Rollouts, from Deployment to Rollout
#   - ref: https://kyverno.io/docs/policy-types/cluster-policy/validate/
#     description: Kyverno, validate rules
# custom:
#   risk: Plain Deployments can bypass progressive delivery
#   summary: >-
#     An enforcing admission policy must reject plain first-party Deployments in production namespaces. It
#     must admit third-party Deployments, and those that a Rollout or Canary manages.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: true
#   fix_after: [rollouts.production_uses_rollouts, rollouts.deploy_uses_rollout]
#   aspects: [design, implementation]
#   subjects: [workload_refusal]
#   subjects_description: production namespaces of each cluster
#   reads: [workload_refusal.escapes, workload_refusal.blocked]
#   looks_up: [cluster.whole, absent admission_policy.kind]
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#   remediation: |
#     Add an admission policy that rejects Deployments of first-party images in every production namespace.
#     Exclude the target of each `workloadRef` by name, and NAME and NAME-primary for each Canary.
#     The example only warns. When a release causes no warning, set `validationActions: [Deny]`.
#   remediation_examples:
#     Kyverno: data.lib.examples.admission.rollouts_only
#   examples:
#     passes: |
#       kind: ValidatingPolicy
#       spec: {validationActions: [Deny], validations: [{expression: "false", message: Use a Rollout.}]}
#     fails: |
#       kind: ValidatingPolicy    # reports a plain Deployment, but admits it
#       spec: {validationActions: [Audit], validations: [{expression: "false", message: Use a Rollout.}]}
#   added_in: "0.1.0"
package controls.rollouts.deployments_forbidden

import future.keywords.not

_absent := ["admission_policy.kind"]

subjects contains id if some id, _ in input.workload_refusal

failures contains {
	"subject": id, "message": message, "at": refusal.at,
	"absent": _absent, "fix": _advice(refusal).fix, "example": _advice(refusal).example,
	"items": _items(refusal),
	"missing": data.lib.admission.has_no_rule(refusal),
} if {
	some id, refusal in input.workload_refusal
	is_array(refusal.escapes)
	count(refusal.escapes) > 0
	is_string(refusal.kind)
	message := sprintf("No admission policy rejects every %v in namespace `%v` (operations: %v).", [
		refusal.kind, refusal.namespace, data.lib.words.joined(refusal.escapes),
	])
}

failures contains {
	"subject": id, "message": message, "at": miss.at,
	"absent": _absent, "fix": _advice(refusal).fix, "example": _advice(refusal).example,
	"items": items,
} if {
	some id, refusal in input.workload_refusal
	is_array(refusal.escapes)
	count(refusal.escapes) > 0
	is_array(refusal.near_misses)
	some miss in refusal.near_misses
	message := miss.message
	is_string(message)
	items := data.lib.items.quoted("weak-policy", message)
}

failures contains {
	"subject": id, "message": message, "at": blocked.at, "safeguard": false, "items": [blocked.name],
	"risk": "The cluster rejects a Deployment that a service needs",
	"fix": _unblock(refusal), "example": _policy(refusal),
} if {
	some id, refusal in input.workload_refusal
	is_array(refusal.blocked)
	some blocked in refusal.blocked
	message := sprintf("%v rejects Deployment `%v` in namespace `%v`, which %v.", [
		blocked.policy, blocked.name, refusal.namespace, _purpose(blocked.manager),
	])
}

_purpose(manager) := "runs third-party software" if {
	manager == ""
} else := sprintf("%v needs for each release", [manager])

_unblock(refusal) := "Exclude its name, or replace the policy with this one for Kyverno 1.17 or newer." if {
	_policy(refusal) != ""
} else := "Exclude the Deployment from the policy by name."

# The starter's ban would reject the Deployments that Flagger creates.
_advice(refusal) := data.lib.starter.enforce(_start(refusal)) if {
	is_array(refusal.spared)
	not strings.any_suffix_match(refusal.spared, "-primary")
} else := {"fix": _fix(refusal), "example": _policy(refusal)}

# The remediation of the control applies if the evidence lacks these fields.
_fix(refusal) := concat("", [_start(refusal), _version, _later(refusal)]) if {
	_policy(refusal) != ""
} else := concat(" ", [
	"Add an admission policy that rejects Deployments of first-party images.",
	"A chart for this namespace was not rendered, so check which Deployments it installs.",
	"Exclude the target of each `workloadRef` by name, and NAME and NAME-primary for each Canary.",
]) if {
	is_array(refusal.own_images)
} else := ""

_start(refusal) := data.lib.admission.edit(miss.at, "the policy", refusal.namespace, "Deployments") if {
	miss := refusal.near_misses[0]
} else := sprintf("Add an admission policy that rejects Deployments in namespace `%v`.", [refusal.namespace])

_version := " The example needs Kyverno 1.17 or newer."

_later(refusal) := " First, give each first-party Deployment that it excludes a Canary." if {
	count(refusal.spared) > count(refusal.driven)
} else := ""

default _policy(_) := ""

_policy(refusal) := data.lib.examples.slots.fill(data.lib.examples.admission.rollouts_only, {
	"namespace": refusal.namespace, "exclusions": _exclude(refusal.spared),
	"admitted": _admitted(refusal.own_images), "actions": "[Deny]",
}) if {
	is_array(refusal.spared)
	is_array(refusal.own_images)
}

_admitted(prefixes) := "false" if {
	prefixes in {[], [""]}
} else := sprintf("object.spec.template.spec.containers.all(c, %v)", [concat(" && ", tests)]) if {
	tests := [sprintf("!c.image.startsWith('%v')", [prefix]) | some prefix in prefixes]
}

_exclude(names) := "" if {
	names == []
} else := sprintf(
	`
    excludeResourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE, UPDATE]
        resourceNames: [%v]`,
	[concat(", ", names)],
)

# A waiver for a weak policy does not accept that the policy is removed.
_items(refusal) := [concat(": ", [operation, "despite-a-policy"]) | some operation in refusal.escapes] if {
	is_array(refusal.near_misses)
	count(refusal.near_misses) > 0
} else := refusal.escapes
