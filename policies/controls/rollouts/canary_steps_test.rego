package controls.rollouts.canary_steps_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_scope := {
	"production": {
		"namespaces": ["prod"], "environments": ["production"], "clusters": [],
		"secrets": ["PROD_*"], "repositories": [],
	},
	"stage": {"namespaces": ["stage"], "environments": ["stage"]},
}

_sound := {
	"at": _at, "engine": "argo", "namespace": "prod", "name": "app", "chart": "", "target": "",
	"strategy": "canary", "first_weight": 10, "replicas": 20, "routed": false, "exposure": 10,
	"steps": [_step("setWeight", 10, false), _step("analysis", 10, true)],
	"defects": [], "analyses": ["c/prod/Rollout/app#step 1"],
}

_step(kind, weight, holds) := {"kind": kind, "weight": weight, "holds": holds, "manual": false, "at": _at}

_document(fields) := {
	"scope": _scope, "chart": {},
	"rollout": {"c/prod/Rollout/app": object.union(_sound, fields)},
}

test_pass_small_steps if {
	doc := _document({})
	count(data.controls.rollouts.canary_steps.subjects) == 1 with input as doc
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_pass_chart_of_stage if {
	doc := object.union(_document({"chart": "o/r/x"}), {"chart": {"o/r/x": {"production": false}}})
	count(data.controls.rollouts.canary_steps.subjects) == 0 with input as doc
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_pass_chart_of_production if {
	doc := object.union(
		_document({"chart": "o/r/x", "namespace": ""}),
		{"chart": {"o/r/x": {"production": true}}},
	)
	count(data.controls.rollouts.canary_steps.subjects) == 1 with input as doc
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_fail_defect if {
	doc := _document({"defects": [{"message": "m", "at": _at}]})
	count(data.controls.rollouts.canary_steps.failures) == 1 with input as doc
}

test_fail_no_strategy if {
	doc := _document({"strategy": "none", "steps": []})
	count(data.controls.rollouts.canary_steps.failures) == 1 with input as doc
}

test_fail_no_steps if {
	doc := _document({"steps": []})
	count(data.controls.rollouts.canary_steps.failures) == 1 with input as doc
}

test_fail_first_weight if {
	doc := _document({"first_weight": 50})
	count(data.controls.rollouts.canary_steps.failures) == 1 with input as doc
}

test_fail_nothing_holds if {
	doc := _document({"steps": [_step("setWeight", 10, false)]})
	count(data.controls.rollouts.canary_steps.failures) == 1 with input as doc
}

test_unknown_fields_unread if {
	doc := _document({"strategy": null, "steps": null, "first_weight": null, "defects": null})
	count(data.controls.rollouts.canary_steps.subjects) == 1 with input as doc
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_unknown_holds_unread if {
	doc := _document({"steps": [_step("setWeight", 10, null)]})
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_not_applicable_elsewhere if {
	doc := _document({"namespace": "dev"})
	count(data.controls.rollouts.canary_steps.subjects) == 0 with input as doc
	count(data.controls.rollouts.canary_steps.failures) == 0 with input as doc
}

test_fail_labels_have_their_own_fix if {
	doc := _document({"defects": [{"message": "No labels.", "cause": "labels", "at": _at}]})
	some failure in data.controls.rollouts.canary_steps.failures with input as doc
	contains(failure.example, `labels: {app: "FILL_IN_SERVICE"}`)
}

test_fail_flagger_gets_no_rollout if {
	doc := _document({"engine": "flagger", "steps": []})
	some failure in data.controls.rollouts.canary_steps.failures with input as doc
	failure.example == ""
}

test_fail_example_for_a_chart_escapes_the_argument if {
	doc := object.union(_document({"chart": "o/r/x", "steps": []}), {"chart": {"o/r/x": {"production": true}}})
	some failure in data.controls.rollouts.canary_steps.failures with input as doc
	contains(failure.example, `{{ "{{args.rollout}}" }}-{{ "{{args.hash}}" }}-.*`)
}

test_fail_full_promotion_has_its_own_fix if {
	doc := _document({"defects": [{"message": "A hook promotes.", "cause": "promotion", "at": _at}]})
	some failure in data.controls.rollouts.canary_steps.failures with input as doc
	startswith(failure.fix, "Remove this command")
}

test_fail_a_kept_deployment_stops_in_step_3 if {
	doc := _document({"defects": [{"message": "It keeps its Pods.", "cause": "kept_deployment", "at": _at}]})
	some failure in data.controls.rollouts.canary_steps.failures with input as doc
	endswith(failure.fix, "--starter 3`.")
}
