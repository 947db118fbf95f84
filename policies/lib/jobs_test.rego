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
	everything := {"change", "deploy", "images", "migrate"}
	_undecided_effects({"verb": "observe", "commits": [{}]}) == everything
	_undecided_effects({"verb": "change", "tool": "workflow_dispatch"}) == everything
	_undecided_effects({"verb": "observe"}) == set()
	_undecided_effects({}) == {"change", "deploy", "images"}
	_undecided_effects({"platform": "source"}) == {"change", "deploy", "images"}
	_undecided_effects({"platform": "source", "images": []}) == {"change", "deploy"}
	_undecided_effects({"verb": "migrate", "images": []}) == {"change", "migrate"}
}

test_gates_of_a_job_with_an_unknown_target_are_resources if {
	doc := _undecided({})
	data.controls.duties.gate_quorum.subjects == {"o/r#p/j"} with input as doc
	data.controls.duties.gate_approvers.subjects == {"o/r#p/j"} with input as doc
	data.controls.duties.author_excluded.subjects == {"o/r#p/j"} with input as doc
}
