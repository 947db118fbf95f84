package lib.admission_signers_test

import future.keywords.not

_advice(fields, scope) := advice if {
	doc := {"scope": object.union({"signers": [], "builders": []}, scope)}
	advice := data.lib.admission.advice(
		object.union({"namespace": "prod", "pattern": "*", "escapes": []}, fields),
		data.lib.examples.admission.attested_with_key, data.lib.examples.admission.attested_keyless,
	) with input as doc
}

_proof(fields) := object.union(
	{"purpose": "signature", "keyless": true, "subject": "a.yml@v*", "sigstore": "public", "builder": ""},
	fields,
)

_for_proofs(proofs) := _advice({"release_proofs": [_proof(each) | some each in proofs]}, {})

test_earlier_evidence_has_only_subjects if {
	advice := _advice({"keyless_signers": ["a"]}, {})
	contains(advice.example, "subject: a")
	contains(advice.example, "'a')")
	contains(advice.fix, `builders: ["a"]`)
}

test_each_declared_identity_of_a_repository_has_an_attestor if {
	signers := [{"issuer": "i", "identity": concat("", ["a/.github/workflows/", each])} |
		some each in ["a", "b*", "c d"]
	]
	advice := _advice({}, {"signers": signers, "builders": ["c", "d@*"]})
	every text in ["subject: a/", "workflows/b.+$'", "FILL_IN_SUBJECT", "name: release3", "'c' ||"] {
		contains(advice.example, text)
	}
}

test_tags_need_patterns if {
	advice := _for_proofs([{}])
	contains(advice.example, `subjectRegExp: '^a\.yml@v.+$'`)
	contains(advice.example, ".startsWith(\n        'a.yml@v'))")
	contains(advice.fix, `identity: '^a\.yml@v.+$'`)
}

_type := "https://slsa.dev/provenance/v0.2"

test_provenance_has_its_own_signer_type_and_builder if {
	provenance := {"purpose": "provenance", "sigstore": "github", "predicate_type": _type, "builder": "b"}
	advice := _for_proofs([{}, provenance])
	every text in ["provenance, [attestors.github]", "trustedRoot", _type, "predicate.builder.id ==", "'b')"] {
		contains(advice.example, text)
	}
	contains(advice.fix, "gh attestation trusted-root")
}

test_a_custom_sigstore_needs_its_root if {
	advice := _for_proofs([{"sigstore": "other"}])
	contains(advice.example, "FILL_IN_TRUSTED_ROOT")
	contains(advice.fix, "your own Sigstore")
}

test_one_key_without_a_log_entry_is_enough_to_ignore_the_log if {
	key := {"keyless": false, "subject": ""}
	advice := _for_proofs([key, object.union(key, {"sigstore": "none"})])
	every text in ["{insecureIgnoreTlog: true}", "FILL_IN_BUILDER"] { contains(advice.example, text) }
	not contains(advice.example, "release2")
	fields := {"release_proofs": [_proof({}), _proof(key)], "released_images": [_released("a", ["signature"])]}
	contains(_advice(fields, {}).example, "name: release2\n      cosign:\n        key:")
}

_released(repository, proofs) := {"repository": repository, "proofs": proofs}

test_no_policy_lets_a_repository_sign_the_images_of_another if {
	[a, b] := [_proof({"subject": sprintf("%v/.github/workflows/r.yml@v*", [name])}) | some name in ["a", "b"]]
	signed := _released("a", ["signature"])
	every fields in [
		{"release_proofs": [a, b]},
		{"release_proofs": [a, b], "released_images": [signed, _released("b", ["signature"])]},
		{"release_proofs": [a], "released_images": [signed, _released("b", [])]},
	] {
		advice := _advice(fields, {})
		advice.example == ""
		contains(advice.fix, "List each image in `scope.production.images`")
	}
}

test_an_existing_policy_for_several_signers_can_be_corrected if {
	[a, b] := [_proof({"subject": sprintf("%v/.github/workflows/r.yml@v*", [name])}) | some name in ["a", "b"]]
	miss := {"rule": "c/ClusterPolicy/p#r", "at": {"pointer": "/spec/rules/0/exclude/any/0"}}
	advice := _advice({"release_proofs": [a, b], "near_misses": [miss]}, {})
	startswith(advice.fix, "Remove the entry of `exclude` in ClusterPolicy `p`, so that namespace")
}

test_repositories_with_one_signer_share_a_policy if {
	images := [_released(name, ["signature"]) | some name in ["a", "b"]]
	contains(_advice({"release_proofs": [_proof({})], "released_images": images}, {}).example, "kind: Image")
}

test_declared_signers_of_several_repositories_are_not_guessed if {
	signers := [{"issuer": "i", "identity": sprintf("%v/.github/workflows/r", [name])} | some name in ["a", "b"]]
	example := _advice({}, {"signers": signers}).example
	contains(example, "subject: FILL_IN_SUBJECT")
	not contains(example, "release2")
}
