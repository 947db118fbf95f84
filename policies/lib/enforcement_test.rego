package lib.enforcement_test

import future.keywords.not

_at := data.lib.sample_test.at

_all := ["provenance", "sbom", "signature"]

_coverage := {
	"at": _at, "cluster": "c", "namespace": "prod", "pattern": "r/*", "near_misses": [],
	"tag_escapes": "r/a:1", "digest_escapes": "", "escapes": [{"predicate": "sbom", "tag": "r/a:1"}],
}

_released(proofs) := {"released_images": [{"repository": "o/r", "proofs": proofs}]}

_warned := {"near_misses": [{"rule": "c/Policy/p#r", "reasons": ["its action is Audit"], "at": _at}]}

_document(fields, reference) := {
	"scope": {"signers": [], "builders": []},
	"cluster": {"c": {"engine": "kyverno"}},
	"admission_coverage": {"c/prod": object.union(_coverage, fields)},
	"attestation_coverage": {"c/prod": object.union(_coverage, fields)},
	"admission_policy": {"c/Policy/p": {
		"at": _at, "engine": "kyverno", "kind": "Policy", "verifies": true, "reaches_production": true,
		"failure_policy": "Ignore", "ignore_set_by": "policy",
	}},
	"verify_rule": {"c/Policy/p#r": {
		"policy": "c/Policy/p", "action": "Audit", "overrides": [],
		"entries": [{"references": [reference], "attestations": ["https://slsa.dev/provenance/v1"]}],
	}},
}

_signatures(doc) := found if found := data.controls.signatures.admission_policy.failures with input as doc

_attestations(doc) := found if {
	found := data.controls.attestations.admission_requires.failures with input as doc
}

_fail_closed(doc) := found if found := data.controls.signatures.fail_closed.failures with input as doc

_fixes(failures) := {{"fix": each.fix, "example": each.example} | some each in failures}

_sign := data.lib.starter.sign("Sign and attest the images, and then enforce a policy.")

_enforce := data.lib.starter.enforce("Set the action of the policy to `Enforce` or `Deny`.")

test_a_team_that_signs_nothing_gets_the_starter if {
	doc := _document(_released([]), "r/*")
	_fixes(_signatures(doc) | _attestations(doc)) == {_sign}
}

test_a_warning_policy_enforces_only_after_the_release_passes_it if {
	every proofs, step in {["signature"]: _sign, _all: _enforce} {
		doc := _document(object.union(_warned, _released(proofs)), "r/a*")
		_fixes(((_signatures(doc) | _attestations(doc)) | _fail_closed(doc))) == {step}
	}
}

test_a_pattern_without_pipelines_does_not_delay_the_others if {
	doc := _document(object.union(_warned, _released(_all)), "r/*")
	other := {"admission_coverage": {"c/other": object.union(_coverage, _warned)}}
	_fixes(_fail_closed(object.union(doc, other))) == {_enforce}
}

test_without_pipelines_a_dry_run_decides if {
	doc := _document(_warned, "r/*")
	{contains(each.fix, "--dry-run=server") | some each in (_signatures(doc) | _fail_closed(doc))} == {true}
}

test_the_starter_does_not_enforce_the_policy_of_another_controller if {
	other := {"admission_policy": {"c/Policy/p": {"engine": "policy-controller"}}}
	some failure in _signatures(object.union(_document(object.union(_warned, _released(_all)), "r/*"), other))
	contains(failure.fix, "--dry-run=server")
}

test_a_policy_for_other_images_is_not_enforced if {
	some failure in _signatures(_document(object.union(_warned, _released(_all)), "other/*"))
	contains(failure.example, "kind: ImageValidatingPolicy")
}

test_a_new_policy_enforces_only_what_the_release_creates if {
	doc := _document(_released(["signature"]), "r/*")
	some enforcing in _signatures(doc)
	contains(enforcing.example, "failurePolicy: Fail\n  validationActions: [Deny]")
	contains(enforcing.fix, "Release first")
	some warning in (_attestations(doc) | _signatures(_document({}, "r/*")))
	contains(warning.example, "failurePolicy: Ignore\n  validationActions: [Audit, Warn]")
	not contains(warning.fix, "Release first")
}

test_policy_controller_only_warns if {
	doc := object.union(_document(_released(_all), "r/*"), {"cluster": {"c": {"engine": "policy-controller"}}})
	some failure in _signatures(doc)
	contains(failure.example, "mode: warn")
	several := {"admission_coverage": {"c/prod": {
		"release_proofs": [{"purpose": "signature", "keyless": true, "subject": "a", "sigstore": "public"}],
		"released_images": [{"repository": "a", "proofs": _all}, {"repository": "b", "proofs": []}],
	}}}
	some listing in _signatures(object.union(doc, several))
	endswith(listing.fix, "one policy for each image.")
}

test_policies_for_different_images_have_different_names if {
	coverages := {pattern: object.union(_coverage, {"pattern": pattern}) | some pattern in ["a/x", "b/x", "a/y"]}
	found := _signatures({"scope": {"signers": [], "builders": []}, "admission_coverage": coverages})
	names := {split(each.example, "\n")[2] | some each in found}
	names == {sprintf("metadata: {name: signed-images-%v}", [end]) |
		some end in ["prod-x", "prod-x--2", "prod-y"]
	}
}
