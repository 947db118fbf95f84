package lib.github_actions_test

_run(name, stage, target) := object.union(data.lib.github_sample_test.sound.job["o/r#deploy.yml/deploy"], {
	"name": name, "environment": "", "gates": [], "target_input": target, "all_secrets": true,
	"touches": [data.lib.sample_test.deploy(stage, data.lib.sample_test.built)],
})

# The advice for a called workflow that deploys to production, and has another run.
_advice(target, other) := advice if {
	id := "o/r#deploy.yml/prod/ship"
	jobs := {id: _run("prod/ship", "prod", target), "o/r#other.yml/ship": other}
	doc := object.union(data.lib.github_sample_test.sound, {"job": jobs})
	advice := data.lib.github_actions.approval_gate(id, jobs[id]) with input as doc
}

test_an_input_that_distinguishes_the_callers_names_the_environment if {
	every own, other in {"tier": "", "stage": "stage"} {
		advice := _advice(own, _run("qa/ship", "stage", other))
		endswith(advice.example, sprintf("environment: ${{ inputs.%v }}", [own]))
		contains(advice.fix, "name each secret as the called workflow does")
	}
}

test_callers_with_the_same_value_need_a_new_input if {
	advice := _advice("mode", _run("qa/ship", "stage", "mode"))
	contains(advice.example, "github-environment: {type: string, required: true}")
	endswith(advice.example, "environment: ${{ inputs.github-environment }}")
}

test_a_run_for_pull_requests_needs_no_input if {
	other := _run("prod/ship", "stage", "")
	contains(_advice("", other).example, "inputs.github-environment")
	contains(_advice("", object.union(other, {"pipeline": "o/r#ci.yml"})).example, "environment: production")
}

test_a_resource_group_is_no_name_for_an_environment if {
	job := {"environment": "", "touches": [{"tool": "az", "cluster": "rg-shop"}]}
	doc := {"job": {"o/r#a/b": job}, "scope": {"production": {"environments": ["rg-shop"]}}}
	data.lib.github_actions.new_environment(job) == "production" with input as doc
}
