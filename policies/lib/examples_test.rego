package lib.examples_test

test_values_and_other_brackets_are_kept if {
	data.lib.examples.slots.fill("<name> < 1 <x> <namespace>", {"name": "<image>"}) == "<image> < 1 <x> prod"
}

test_the_default_timeout_fits_the_steps if {
	count(split(data.lib.examples.workloads.steps, "duration: 5m")) == 3
	minutes := data.lib.rollout_times.sufficient_minutes(2 * (300 + 90))
	data.lib.examples.slots.defaults.timeout == sprintf("%vm", [minutes])
}

test_examples_for_metadata_are_texts if {
	every example in [
		data.lib.examples.gocdnext.preflight, data.lib.examples.gocdnext.staging,
		data.lib.examples.github_actions.preflight, data.lib.examples.github_actions.staging,
		data.lib.examples.github_actions.sign_in_build, data.lib.examples.github_actions.sbom_in_build,
		data.lib.examples.github_actions.provenance_in_build, data.lib.examples.admission.trusted_builder,
		data.lib.examples.workloads.canary_for_deployment,
	] {
		is_string(example)
	}
}

_policy(fields) := data.lib.admission.advice(
	object.union({"namespace": "prod", "pattern": "*"}, fields),
	data.lib.examples.admission.attested_with_key, data.lib.examples.admission.attested_keyless,
)

test_provenance_is_signed_like_the_image if {
	every key, text in {"keyless": "--yes --new-bundle", "kms": "FILL_IN_KEY", "environment": "secrets.K "} {
		job := {
			"name": "build", "pipeline": "o/r#p", "product": "GitHub Actions",
			"builds": [{"image": "r/a", "pushes": true, "step": "push"}],
			"signs": [{"tool": "cosign", "key": key, "secret": "K", "format": "legacy"}],
		}
		doc := {"job": {"o/r#p/b": job}, "scope": {"production": {"repositories": []}}}
		advice := data.lib.general_fixes.proof(job, "provenance") with input as doc
		contains(advice.example, text)
	}
}

test_a_failed_watch_rolls_back_only_a_helm_release if {
	every tool, end in {"helm": `last.revision')" -n prod; exit 1; }`, "kubectl": "--timeout 30m"} {
		touch := {"name": "a", "namespace": "prod", "tool": tool}
		endswith(data.lib.workflow_rollbacks.watch_step({"name": "d"}, touch, "a"), end)
	}
	endswith(data.lib.workflow_rollbacks.watch_step({"name": "d"}, {}, "a"), "status a --timeout 30m")
	unusual := {"name": "a; b", "namespace": "prod", "tool": "helm"}
	endswith(data.lib.workflow_rollbacks.watch_step({"name": "d"}, unusual, "a"), "--timeout 30m")
}

test_a_pattern_of_namespaces_selects_all if {
	doc := {"scope": {"signers": [], "builders": []}}
	advice := _policy({"namespace": "prod-*"}) with input as doc
	contains(advice.example, "namespaceSelector: {}")
}
