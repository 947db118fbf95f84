package lib.enforcement

import future.keywords.not

# When an admission policy may enforce.  Before the releases pass it, it would reject each release, and each
# replacement of a running Pod.

# The values and the warning for a new policy.  One for policy-controller always warns, because it reads only
# legacy signatures.
mode(coverage, example) := {"values": {}, "note": _until("`mode: enforce`")} if {
	contains(example, "ClusterImagePolicy")
} else := {"values": {"actions": "[Deny]", "failure_policy": "Fail"}, "note": _release_first} if {
	_is_passed(coverage, {"signature"} | {each | some each in ["sbom", "provenance"]; contains(example, each)})
} else := {"values": {}, "note": _until("`validationActions: [Deny]` and `failurePolicy: Fail`")}

_until(settings) := sprintf("This policy only warns. Set %v when all running images pass it.", [settings])

_release_first := "Release first: this policy enforces, so running Pods with older images cannot be replaced."

# The fix for images that no Kyverno policy protects, unless the team signs and needs a new policy.
next_step(coverage) := _for_warning_rules([coverage], rules) if {
	rules := _warning_rules(coverage)
	count(rules) > 0
} else := _sign_first if {
	coverage.released_images
	not _is_passed(coverage, {"signature"})
}

# The same for a Kyverno policy that only warns.  Undefined for other policies.
next_step_of_policy(id) := _for_warning_rules(coverages, rules) if {
	rules := {rule | some rule in input.verify_rule; rule.policy == id}
	{rule.action | some rule in rules} == {"Audit"}
	every rule in rules { is_array(rule.overrides) }
	not true in {contains(override, "Enforce") | some rule in rules; some override in rule.overrides}
	coverages := [each | some each in input.admission_coverage; count(_warning_rules(each) & rules) > 0]
}

_for_warning_rules(coverages, rules) := {"fix": _dry_run, "example": ""} if {
	count([each | some each in coverages; each.released_images]) == 0
} else := {"fix": _dry_run, "example": ""} if {
	some rule in rules
	input.admission_policy[rule.policy].engine != "kyverno"
} else := data.lib.starter.enforce("Set the action of the policy to `Enforce` or `Deny`.") if {
	every each in coverages { _is_passed_if_released(each, _demands(rules)) }
} else := _sign_first

_sign_first := data.lib.starter.sign("Sign and attest the images, and then enforce a policy.")

# The starter needs a pipeline in the audit, and Kyverno.
_dry_run := concat(" ", [
	"Enforce the policy, and set its failure policy to `Fail`, when all running images pass it.",
	"This command then prints no warning:",
	"`kubectl get pods -n NAMESPACE --field-selector status.phase=Running -o json |",
	"kubectl replace --dry-run=server -f -`.",
])

# The rules that only warn about images of the pattern.
_warning_rules(coverage) := {rule |
	is_array(coverage.near_misses)
	some miss in coverage.near_misses
	not miss.cause == "attestations_only"
	rule := input.verify_rule[miss.rule]
	rule.action == "Audit"
	some entry in rule.entries
	is_array(entry.references)
	some reference in entry.references
	_may_overlap(split(reference, "*")[0], split(coverage.pattern, "*")[0])
}

_may_overlap(start, other) if true in {startswith(start, other), startswith(other, start)}

_demands(rules) := {"signature"} | {{true: "provenance", false: "sbom"}[contains(type, "provenance")] |
	some rule in rules
	some entry in rule.entries
	some type in entry.attestations
}

_is_passed_if_released(coverage, demands) if {
	not coverage.released_images
} else if _is_passed(coverage, demands)

# Pipelines in the audit push these images, and create each of these proofs for all of them.
_is_passed(coverage, demands) if {
	is_array(coverage.released_images)
	every image in coverage.released_images {
		count(demands - {proof | some proof in image.proofs}) == 0
	}
}
