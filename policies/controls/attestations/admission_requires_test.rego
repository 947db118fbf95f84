package controls.attestations.admission_requires_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_id := "default/prod|ghcr.io/my-org/*"

_coverage := {
	"at": _at, "cluster": "default", "namespace": "prod", "pattern": "ghcr.io/my-org/*", "covered_by": [],
	"near_misses": [], "escapes": [_escape("sbom", "", ""), _escape("provenance", "", "")],
}

_escape(predicate, tag, digest) := {"predicate": predicate, "tag": tag, "digest": digest}

_document(changes) := {"attestation_coverage": {_id: object.union(_coverage, changes)}}

test_pass_both_are_demanded if {
	doc := _document({})
	data.controls.attestations.admission_requires.subjects == {_id} with input as doc
	count(data.controls.attestations.admission_requires.failures) == 0 with input as doc
}

test_fail_provenance_by_digest_is_not_demanded if {
	escapes := [_escape("sbom", "", ""), _escape("provenance", "", "ghcr.io/my-org/0@sha256:00")]
	doc := _document({"escapes": escapes})
	some failure in data.controls.attestations.admission_requires.failures with input as doc
	contains(failure.message, "can be deployed to namespace `prod` without signed SLSA provenance")
	endswith(failure.message, " if they are referenced by digest.")
	failure.absent == ["admission_policy.kind", "verify_rule.rule", "required_attestation.predicate"]
}

test_fail_says_what_falls_short if {
	escapes := [_escape("sbom", "ghcr.io/my-org/0:0", ""), _escape("provenance", "", "")]
	misses := [{"rule": "default/ClusterPolicy/p#r", "reasons": ["it asks for no CycloneDX SBOM"], "at": _at}]
	doc := _document({"escapes": escapes, "near_misses": misses})
	messages := {f.message | some f in data.controls.attestations.admission_requires.failures} with input as doc
	"Rule `r` in ClusterPolicy `p` admits unverified images: it asks for no CycloneDX SBOM." in messages
}

test_unknown_escapes if {
	doc := _document({"escapes": [_escape("sbom", null, null), _escape("provenance", "", "")]})
	count(data.controls.attestations.admission_requires.failures) == 0 with input as doc
}

test_not_applicable_nothing_declared if {
	doc := {"attestation_coverage": {}}
	count(data.controls.attestations.admission_requires.subjects) == 0 with input as doc
}

test_fail_fix_is_for_the_namespace_and_its_images if {
	escapes := [_escape("sbom", "ghcr.io/my-org/0:0", ""), _escape("provenance", "", "")]
	doc := object.union(_document({"escapes": escapes}), {
		"cluster": {"default": {"engine": "kyverno"}},
		"scope": {"builders": ["https://b/agent"]},
	})
	some failure in data.controls.attestations.admission_requires.failures with input as doc
	contains(failure.example, "{kubernetes.io/metadata.name: prod}")
	contains(failure.example, "'https://b/agent'")
}

test_fail_nothing_is_demanded_of_any_image if {
	escapes := [_escape("sbom", "a/b:0", "a/b@0"), _escape("provenance", "", "")]
	doc := _document({"escapes": escapes, "pattern": "*"})
	messages := {f.message | some f in data.controls.attestations.admission_requires.failures} with input as doc
	some message in messages
	startswith(message, "Images can be deployed to namespace `prod` without a signed SBOM")
}

test_fail_names_what_escapes_by_tag_and_by_digest_once if {
	doc := _document({"escapes": [_escape("sbom", "a/b:0", "a/b@0"), _escape("provenance", "", "")]})
	messages := {f.message | some f in data.controls.attestations.admission_requires.failures} with input as doc
	count(messages) == 1
	some message in messages
	endswith(message, " without a signed SBOM.")
}

test_fail_fix_leaves_a_builder_that_nobody_declares_to_its_reader if {
	escapes := [_escape("sbom", "ghcr.io/my-org/0:0", ""), _escape("provenance", "", "")]
	doc := object.union(_document({"escapes": escapes}), {"cluster": {"default": {"engine": "kyverno"}}})
	some failure in data.controls.attestations.admission_requires.failures with input as doc
	contains(failure.example, "{kubernetes.io/metadata.name: prod}")
	contains(failure.example, "'FILL_IN_BUILDER'")
}
