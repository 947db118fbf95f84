package controls.readiness.required_test

_id := "o/pay#readiness/rollouts"

_evaluate(mark, services, prerequisites) := [subjects, failures] if {
	doc := {"readiness": {_id: {
		"at": {"source": "s1"}, "service": "o/pay", "names": ["o/pay", "pay"], "prerequisite": "rollouts",
		"mark": mark, "reason": "No policy forbids Deployments.", "causes": ["rollouts.deployments_refused"],
	}}}
	values := {"readiness.required": {"services": services, "prerequisites": prerequisites}}
	subjects := data.controls.readiness.required.subjects with input as doc with data.parameters as values
	failures := data.controls.readiness.required.failures with input as doc with data.parameters as values
}

test_pass_met if _evaluate("pass", ["O/p*"], ["rollouts"]) == [{_id}, set()]

test_pass_no_services_by_default if _evaluate("fail", [], ["rollouts"]) == [set(), set()]

test_unknown_only_other_prerequisites if {
	_evaluate("fail", ["pay"], ["digests"])[0] == {"organization/readiness/pay"}
}

test_pass_not_applicable if _evaluate("not_applicable", ["*"], ["rollouts"]) == [set(), set()]

test_fail_not_met if {
	some failure in _evaluate("fail", ["pay"], ["rollouts"])[1]
	failure.message == "`o/pay` does not meet the prerequisite rollouts. No policy forbids Deployments."
	[failure.items, failure.amount] == [["rollouts.deployments_refused"], 2]
}

test_fail_not_fully_met if {
	some failure in _evaluate("partial", ["pay"], ["rollouts"])[1]
	failure.amount == 1
}

test_unknown_missing_evidence if _evaluate(null, ["pay"], ["rollouts"]) == [{_id}, set()]

test_unknown_no_such_service if {
	[subjects, failures] := _evaluate("pass", ["shop"], ["rollouts"])
	subjects == {"organization/readiness/shop"}
	[failure.absent | some failure in failures] == [["unread service"]]
}
