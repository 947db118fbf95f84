package controls.rollouts.deployments_forbidden_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_document(escapes, misses) := {"workload_refusal": {"c/prod#Deployment": {
	"at": _at, "kind": "Deployment", "namespace": "prod", "escapes": escapes, "near_misses": misses,
}}}

test_pass_refused if {
	doc := _document([], [])
	count(data.controls.rollouts.deployments_forbidden.subjects) == 1 with input as doc
	count(data.controls.rollouts.deployments_forbidden.failures) == 0 with input as doc
}

test_fail_update_gets_through if {
	doc := _document(["UPDATE"], [{"message": "m", "at": _at}])
	count(data.controls.rollouts.deployments_forbidden.failures) == 2 with input as doc
}

test_unknown_escapes_unread if {
	doc := _document(null, [])
	count(data.controls.rollouts.deployments_forbidden.subjects) == 1 with input as doc
	count(data.controls.rollouts.deployments_forbidden.failures) == 0 with input as doc
}

test_unknown_near_misses_unread if {
	doc := _document(["CREATE"], null)
	count(data.controls.rollouts.deployments_forbidden.failures) == 1 with input as doc
}

test_not_applicable_no_namespace if {
	doc := {"workload_refusal": {}}
	count(data.controls.rollouts.deployments_forbidden.subjects) == 0 with input as doc
	count(data.controls.rollouts.deployments_forbidden.failures) == 0 with input as doc
}

_failures(escapes, fields) := found if {
	doc := object.union(_document(escapes, []), {"workload_refusal": {"c/prod#Deployment": fields}})
	found := data.controls.rollouts.deployments_forbidden.failures with input as doc
}

test_fail_example_excludes_the_deployments_of_flagger if {
	some failure in _failures(["CREATE"], {"driven": [], "spared": ["a", "a-primary"], "own_images": ["r/o/"]})
	contains(failure.example, "resourceNames: [a, a-primary]")
	contains(failure.example, "all(c, !c.image.startsWith('r/o/'))")
}

test_fail_fix_without_flagger_is_the_starter if {
	some failure in _failures(["CREATE"], {"driven": [], "spared": ["a"], "own_images": ["r/o/"]})
	[endswith(failure.fix, "--starter 3`."), failure.example] == [true, ""]
}

test_fail_example_without_known_images_rejects_all if {
	some failure in _failures(["CREATE"], {"driven": [], "spared": ["a-primary"], "own_images": []})
	contains(failure.example, `expression: "false"`)
}

test_fail_no_example_beside_an_unread_chart if {
	some failure in _failures(["CREATE"], {"driven": [], "own_images": []})
	failure.example == ""
	contains(failure.fix, "was not rendered")
}

test_fail_blocked_deployment_is_no_safeguard if {
	every manager, fields in {"": {}, "Flagger": {"spared": [], "own_images": []}} {
		blocked := [{"name": "app", "manager": manager, "policy": "P", "at": _at}]
		some failure in _failures([], object.union(fields, {"blocked": blocked}))
		failure.safeguard == false
	}
}

test_fail_fix_corrects_only_a_policy_that_exists if {
	every start, misses in {"Add an admission": [], "Change this setting": [{"message": "m", "at": _at}]} {
		fields := {"driven": ["a-primary"], "spared": ["a-primary"], "own_images": [], "near_misses": misses}
		some failure in _failures(["CREATE"], fields)
		startswith(failure.fix, start)
	}
}
