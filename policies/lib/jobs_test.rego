package lib.jobs_test

import future.keywords.not

_scope := {"production": {"repositories": [], "namespaces": [], "environments": []}}

_undecided(fields) := {"scope": _scope, "gate": {}, "job": {"o/r#p/j": job}} if {
	touch := object.union(data.lib.sample_test.deploy("prod", data.lib.sample_test.built), fields)
	job := {"gates": ["o/r#p/g"], "touches": [object.union(touch, {"namespace": null})]}
}

_undecided_effects(fields) := {effect | some effect, _ in found} if {
	doc := _undecided(fields)
	found := data.lib.jobs.undecided with input as doc
} else := set()

test_effects_with_an_unknown_target if {
	_undecided_effects({"verb": "observe", "commits": [{}]}) == {"change", "images"}
	_undecided_effects({"verb": "change", "commits": [{}], "images": []}) == {"change"}
	_undecided_effects({"verb": "change", "tool": "workflow_dispatch"}) == {"change", "deploy", "images"}
	_undecided_effects({"verb": "observe"}) == set()
	_undecided_effects({}) == {"change", "deploy", "images"}
	_undecided_effects({"platform": "source"}) == {"change", "deploy", "images"}
	_undecided_effects({"platform": "source", "images": []}) == {"change", "deploy"}
	_undecided_effects({"verb": "migrate", "images": []}) == {"change", "migrate"}
}

test_a_commit_may_deploy_an_image_that_a_job_builds if {
	doc := _undecided({"verb": "change", "commits": [{}], "images": []})
	builder := {"job": {"o/r#p/b": {"builds": [{}], "publishes": [], "touches": []}}}
	both := object.union(doc, builder)
	data.lib.jobs.undecided.images == {"o/r#p/j"} with input as both
}

test_gates_of_a_job_with_an_unknown_target_are_resources if {
	doc := _undecided({})
	data.controls.duties.gate_quorum.subjects == {"o/r#p/j"} with input as doc
	data.controls.duties.gate_approvers.subjects == {"o/r#p/j"} with input as doc
	data.controls.duties.author_excluded.subjects == {"o/r#p/j"} with input as doc
}

_unread_effects(fields) := {effect | some effect, _ in found} if {
	job := object.union({"gates": [], "touches": null, "builds": [], "publishes": []}, fields)
	doc := {"scope": _scope, "job": {"o/r#p/j": job}}
	found := data.lib.jobs.undecided with input as doc
}

test_effects_of_an_unknown_command if {
	_unread_effects({}) == {"change", "deploy", "images", "migrate", "unread"}
	_unread_effects({"possible_changes": ["change"], "builds": null}) == {"change"}
	_unread_effects({"possible_changes": ["change", "deploy"]}) == {"change", "deploy"}
	_unread_effects({"possible_changes": ["deploy"], "builds": null}) == {"deploy", "images"}
}

test_an_unread_job_can_have_gates_and_charts if {
	doc := {"scope": _scope, "job": {"o/r#p/j": {"gates": [], "touches": null, "releases": null}}}
	data.lib.jobs.possibly_gated == {"o/r#p/j"} with input as doc
	data.controls.rollouts.deploy_uses_rollout.subjects == {"o/r#p/j"} with input as doc
}

test_unread_changes_are_no_deployments if data.lib.jobs.deployments({"touches": null}) == []
