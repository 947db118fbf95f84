# METADATA
# title: Production rollouts deliver new releases in steps
# description: |
#   - Before the new release gets all traffic, the rollout must stop for a pause, an analysis or an
#     experiment.
#   - The control accepts pauses of a fixed duration, even if they are short.
#   - The limit for the first step is a safeguard.
#   - The control fails if a Rollout has no strategy, or if a canary has no steps.
#   - A Flagger Canary counts as a blue/green deployment if it sets only `iterations`, or if it uses no
#     service mesh.
#   - The control fails if the controller rejects or ignores a Rollout or Canary. Examples are a Pod template
#     without labels, an invalid duration, a suspended Canary and a skipped analysis.
#   - It also fails if a container in the same manifests or chart runs `promote --full`, such as a hook.
#     `rollouts.watched` reports this command in a pipeline.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/features/canary/
#     description: Argo Rollouts, canary strategy
#   - ref: https://docs.flagger.app/usage/deployment-strategies
#     description: Flagger, deployment strategies
# custom:
#   risk: A production release is not rolled out in small, controlled steps
#   summary: >-
#     An Argo Rollout or Flagger Canary in production must start with at most {first_weight}% of the traffic.
#     It must then pause or run an analysis. These strategies are accepted: {strategies}.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: false
#   essential: [rollout_steps]
#   aspects: [design, implementation]
#   subjects: [rollout, chart.production]
#   subjects_description: Rollouts and Canaries in production namespaces and production charts
#   reads: [rollout.strategy, rollout.steps, rollout.first_weight, rollout.defects]
#   follows: []
#   per: either
#   parameters:
#     first_weight:
#       default: 25
#       schema: {type: integer, minimum: 1, maximum: 100}
#       description: Maximum percentage of the traffic in the first step.
#     strategies:
#       default: [canary, a/b]
#       schema: {type: array, items: {enum: [canary, a/b, blue-green]}}
#       description: Accepted deployment strategies.
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     pci-4.0.1: [6.5.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(ii)]
#   remediation: |
#     Start with a small share of the traffic, and add a pause and an analysis before each larger step. For
#     the AnalysisTemplate, run `auditor explain rollouts.analysis_can_fail`.
#   remediation_examples:
#     Argo Rollouts: data.lib.examples.workloads.steps
#     Flagger: data.lib.examples.flagger.analysis
#   examples:
#     passes: |
#       steps: [{setWeight: 10}, {pause: {duration: 5m}}, {setWeight: 50}, {pause: {duration: 5m}}]
#     fails: |
#       steps: [{setWeight: 10}, {setWeight: 50}, {setWeight: 100}]    # no pause or analysis in between
#   added_in: "0.1.0"
package controls.rollouts.canary_steps

import future.keywords.not

subjects contains id if some id, _ in data.lib.rollouts.production

failures contains {
	"subject": id, "message": defect.message, "at": defect.at,
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some id, rollout in data.lib.rollouts.production
	is_array(rollout.defects)
	some defect in rollout.defects
	is_string(defect.message)
	advice := _repair(rollout, defect)
	items := data.lib.items.quoted("defect", defect.message)
}

failures contains {
	"subject": id, "message": message, "at": rollout.at,
	"fix": advice.fix, "example": advice.example,
	"amount": 100, "items": ["share-of-traffic"],
} if {
	some id, rollout in data.lib.rollouts.production
	is_string(rollout.strategy)
	not rollout.strategy in data.parameters["rollouts.canary_steps"].strategies
	message := sprintf("%v %v.", [data.lib.rollouts.title(rollout), _at_once[rollout.strategy]])
	advice := data.lib.rollout_fixes.steps(rollout)
}

failures contains {
	"subject": id, "message": message, "at": rollout.at,
	"fix": advice.fix, "example": advice.example,
	"amount": 100, "items": ["share-of-traffic"],
} if {
	some id, rollout in _canaries
	rollout.steps == []
	message := sprintf(
		"%v has no canary steps, so all users receive a new release at once.",
		[data.lib.rollouts.title(rollout)],
	)
	advice := data.lib.rollout_fixes.steps(rollout)
}

failures contains {
	"subject": id, "message": message, "at": at, "fix": fix,
	"amount": rollout.first_weight, "safeguard": rollout.first_weight < 100, "items": ["share-of-traffic"],
} if {
	some id, rollout in _canaries
	is_number(rollout.first_weight)
	limit := data.parameters["rollouts.canary_steps"].first_weight
	rollout.first_weight > limit
	fix := sprintf("Lower the weight of the first step to %v%% or less.", [limit])
	at := [step.at | some step in rollout.steps; is_number(step.weight); step.weight > 0][0]
	message := sprintf(
		"The first step of %v receives %v%% of the traffic. The limit is %v%%.",
		[data.lib.rollouts.title(rollout), rollout.first_weight, limit],
	)
}

failures contains {
	"subject": id, "message": message, "at": rollout.at,
	"fix": advice.fix, "example": advice.example, "items": ["no-pause"],
} if {
	some id, rollout in _canaries
	rollout.steps != []
	held := [step | some step in rollout.steps; step.holds == true; step.weight > 0; step.weight < 100]
	held == []
	weights := [step.weight | some step in rollout.steps; is_number(step.weight); is_boolean(step.holds)]
	count(weights) == count(rollout.steps)
	message := sprintf(
		"%v has no pause or analysis between 0%% and 100%% of the traffic.",
		[data.lib.rollouts.title(rollout)],
	)
	advice := data.lib.rollout_fixes.steps(rollout)
}

_repair(rollout, defect) := data.lib.starter.enforce("Set the Deployment to 0 replicas.") if {
	defect.cause == "kept_deployment"
} else := data.lib.rollout_fixes.advised(rollout, _labels, data.lib.examples.workloads.labels) if {
	defect.cause == "labels"
} else := {"fix": "Remove this command, so that the rollout runs its steps.", "example": ""} if {
	defect.cause == "promotion"
} else := {"fix": "Correct or remove the setting that the finding names.", "example": ""}

_labels := "Give the Pod template each label of the `selector`. Use the labels that your Service selects."

_canaries[id] := rollout if {
	some id, rollout in data.lib.rollouts.production
	rollout.strategy == "canary"
	is_array(rollout.steps)
}

_at_once := {
	"none": "has no strategy that delivers new releases in steps",
	"blue-green": "is a blue/green deployment, which switches all traffic at once",
	"a/b": "is an A/B test, which switches all users of a group at once",
}
