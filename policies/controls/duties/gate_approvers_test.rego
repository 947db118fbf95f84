package controls.duties.gate_approvers_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_scope := {
	"production": {
		"namespaces": ["prod"],
		"environments": ["production"],
		"clusters": [],
		"secrets": ["PROD_*"],
		"repositories": [],
	},
	"stage": {"namespaces": ["stage"], "environments": ["stage"]},
}

_touch := {"verb": "deploy", "namespace": "prod", "environment": "", "cluster": "", "credential": ""}

_gate := {"at": _at, "required": 2, "groups": ["release-approvers", "sre"], "approvers": []}

# A job behind gates, each as the sound one but for the given fields.
_document(changes) := {
	"scope": _scope,
	"job": {"o/r#p/deploy": {"at": _at, "touches": [_touch], "gates": [id | some id, _ in changes]}},
	"gate": {id: gate | some id, change in changes; gate := object.union(_gate, change)},
}

_failures(changes) := count(failures) if {
	doc := _document(changes)
	failures := data.controls.duties.gate_approvers.failures with input as doc
}

test_pass_two_groups if {
	doc := _document({"g": {}})
	data.controls.duties.gate_approvers.subjects == {"o/r#p/deploy"} with input as doc
	_failures({"g": {}}) == 0
}

test_pass_one_group_twice if _failures({"g": {"groups": ["sre", "sre"]}}) == 0

test_pass_group_and_address if _failures({"g": {"groups": ["sre"], "approvers": ["ana@example.com"]}}) == 0

test_pass_weaker_gate_is_open if _failures({"g": {}, "h": {"required": 1, "groups": []}}) == 0

test_pass_one_of_two_equal_gates_is_restricted if _failures({"g": {}, "h": {"groups": []}}) == 0

test_fail_nobody_named if _failures({"g": {"groups": []}}) == 1

test_fail_people_only if {
	_failures({"g": {"groups": [], "approvers": ["ana@example.com", "ben@example.com"]}}) == 1
}

test_fail_empty_group if _failures({"g": {"groups": ["", " "]}}) == 1

test_fail_group_of_spaces if _failures({"g": {"groups": ["sre", " "]}}) == 1

test_fail_display_name if _failures({"g": {"groups": ["sre"], "approvers": ["Ana"]}}) == 1

test_fail_strong_gate_open_behind_restricted_weak_one if {
	_failures({"g": {"required": 1}, "h": {"groups": []}}) == 1
}

test_unknown_groups_unread if {
	doc := _document({"g": {"groups": null}})
	data.controls.duties.gate_approvers.subjects == {"o/r#p/deploy"} with input as doc
	_failures({"g": {"groups": null}}) == 0
}

test_unknown_approvers_of_an_equal_gate_unread if {
	_failures({"g": {"groups": []}, "h": {"approvers": null}}) == 0
}

test_unknown_quorum_of_another_gate_unread if {
	_failures({"g": {"groups": []}, "h": {"required": null}}) == 0
}

test_unknown_gate_missing if {
	doc := {
		"scope": _scope,
		"job": {"o/r#p/deploy": {"at": _at, "touches": [_touch], "gates": ["g", "h"]}},
		"gate": {"g": object.union(_gate, {"groups": []})},
	}
	count(data.controls.duties.gate_approvers.failures) == 0 with input as doc
}

test_unknown_gates_unread if {
	job := {"at": _at, "touches": [_touch], "gates": null}
	doc := {"scope": _scope, "job": {"o/r#p/deploy": job}, "gate": {}}
	count(data.controls.duties.gate_approvers.subjects) == 1 with input as doc
	count(data.controls.duties.gate_approvers.failures) == 0 with input as doc
}

test_not_applicable_no_gate if {
	doc := _document({})
	count(data.controls.duties.gate_approvers.subjects) == 0 with input as doc
}

test_fail_group_by_variable if {
	doc := _document({"g": {"groups": ["${APPROVERS}"]}})
	found := data.controls.duties.gate_approvers.failures with input as doc
	messages := {failure.message | some failure in found}
	every message in messages {
		contains(message, "names the group `${APPROVERS}`, but gocdnext does not replace variables")
	}
	count(messages) == 1
}

test_pass_team if {
	doc := data.lib.github_sample_test.sound
	count(data.controls.duties.gate_approvers.failures) == 0 with input as doc
}

test_fail_people_of_an_environment if {
	doc := data.lib.github_sample_test.gated_by({"groups": [], "approvers": ["ana"]})
	found := data.controls.duties.gate_approvers.failures with input as doc
	some failure in found
	failure.message == "Approval gate `production` names individual people, but no group."
	startswith(failure.fix, "Add a team to the required reviewers")
}

_reviewed(fields) := [failure |
	doc := data.lib.github_sample_test.reviewed_by(fields)
	found := data.controls.duties.gate_approvers.failures with input as doc
	some failure in found
]

test_pass_team_is_code_owner if {
	doc := data.lib.github_sample_test.reviewed_by({})
	data.controls.duties.gate_approvers.subjects == {"o/r#deploy.yml/deploy"} with input as doc
	_reviewed({}) == []
}

test_fail_pull_request_requires_no_code_owner if {
	[failure] := _reviewed({"code_owners": false, "groups": []})
	failure.message == concat(" ", [
		"Approval gate `o/gitops@main` requires no code owner,",
		"so anyone with write access can approve.",
	])
	failure.fix == concat(" ", [
		"Assign the manifests to a team in CODEOWNERS,",
		"and require a code owner review for `o/gitops@main`.",
	])
}

test_fail_code_owners_are_individual_people if {
	[failure] := _reviewed({"groups": [], "approvers": ["@ana"]})
	failure.message == "Approval gate `o/gitops@main` names individual people, but no group."
	startswith(failure.fix, "Assign the manifests to a team in CODEOWNERS")
}

test_unknown_code_owners_unread if _reviewed({"code_owners": null, "groups": []}) == []

test_pass_subject if _failures({"g": {"approvers": ["sub:oidc:17"], "has_subjects": true}}) == 0

test_fail_subject_is_a_name_in_earlier_versions if _failures({"g": {"approvers": ["sub:oidc:17"]}}) == 1
