package controls.attestations.provenance_attested_test

import future.keywords.not

_id := "o/r#release"

_attesting(fields) := data.lib.sample_test.attesting(
	"release/attest-slsa",
	{"attests": [object.union(data.lib.sample_test.attested_provenance, fields)]},
)

_asking(fields) := object.union(
	data.lib.sample_test.attesting("release/build", {}),
	{"required_attestation": {"c/P/p#r/attestation 1": object.union(_required, fields)}},
)

_required := {
	"at": data.lib.sample_test.at, "policy": "c/P/p", "rule": "c/P/p#r", "predicate": "provenance",
	"predicate_type": "https://slsa.dev/provenance/v0.2", "references": ["ghcr.io/my-org/*"],
	"builders": [], "pins": [], "defects": [], "reaches_production": true,
}

test_pass_sound if {
	doc := data.lib.sample_test.attesting("release/build", {})
	data.controls.attestations.provenance_attested.subjects == {_id} with input as doc
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_pass_older_version_through_and_through if {
	doc := _attesting({"predicate_type": "https://slsa.dev/provenance/v0.2", "body": "provenance v0.2"})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_pass_the_version_that_a_policy_asks_for if {
	doc := _asking({"predicate_type": "https://slsa.dev/provenance/v1"})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_pass_a_policy_for_other_images if {
	doc := _asking({"references": ["ghcr.io/other/*"]})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_fail_a_policy_only_if_it_covers_a_target_of_the_repository if {
	coverage := {
		"c/a|*": {"namespace": "a", "covered_by": ["c/P/p#r"]},
		"c/b|*": {"namespace": "b", "covered_by": []},
	}
	cases := [[["b"], 0], [["b", "c"], 0], [["a", "b"], 1], [["b", null], 1], [["b", ""], 1], [["c"], 1]]
	every case in cases {
		touches := [{"verb": "deploy", "namespace": name, "environment": ""} | some name in case[0]]
		asking := _asking({})
		jobs := {id: {"touches": touches} | some id, _ in asking.job}
		doc := object.union(asking, {"attestation_coverage": coverage, "job": jobs})
		count(data.controls.attestations.provenance_attested.failures) == case[1] with input as doc
	}
}

test_fail_the_other_version_than_a_policy_asks_for if {
	doc := _asking({})
	some failure in data.controls.attestations.provenance_attested.failures with input as doc
	contains(failure.message, "but P `p` requires https://slsa.dev/provenance/v0.2")
	failure.absent == ["job.attests", "attestation_coverage"]
}

test_fail_nothing_attested if {
	doc := data.lib.sample_test.attesting("release/attest-slsa", {"attests": []})
	some failure in data.controls.attestations.provenance_attested.failures with input as doc
	failure.subject == _id
	failure.absent == ["job.attests", "job.pipeline"]
	contains(failure.message, "no job attests SLSA provenance for it")
}

test_fail_stored_only_at_github if {
	doc := _attesting({"where": "github"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "stores the attestation only at GitHub")
}

test_pass_also_in_the_registry if {
	made := data.lib.sample_test.attested_provenance
	attests := [object.union(made, {"where": "registry"}), object.union(made, {"where": "github"})]
	doc := data.lib.sample_test.attesting("release/attest-slsa", {"attests": attests})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_fail_weakness_1 if {
	doc := _attesting({"predicate_type": "https://x.example/p"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "attests provenance with the type https://x.example/p")
}

test_fail_weakness_2 if {
	doc := _attesting({"body": "statement"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "contains a complete in-toto statement")
}

test_fail_weakness_3 if {
	doc := _attesting({"body": "no builder"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "contains no builder ID")
}

test_fail_weakness_4 if {
	doc := _attesting({"body": "provenance v0.2"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "contains provenance v0.2, but the job attests it as type")
}

test_fail_weakness_5 if {
	doc := _attesting({"body": "unwritten"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "is not created by the pipeline")
}

test_fail_weakness_6 if {
	doc := _attesting({"target": data.lib.sample_test.source("input", "")})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "identified by a variable with an unknown value")
}

test_fail_weakness_7 if {
	doc := _attesting({"fails": false, "why": "`|| true`"})
	messages := {f.message | some f in data.controls.attestations.provenance_attested.failures} with input as doc
	_says(messages, "can succeed without the attestation: `|| true`")
}

test_unknown_content if {
	doc := _attesting({"body": null})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_unknown_requirement if {
	doc := _asking({"predicate_type": null})
	count(data.controls.attestations.provenance_attested.failures) == 0 with input as doc
}

test_not_applicable_no_release if {
	doc := {"job": {}, "pipeline": {}}
	count(data.controls.attestations.provenance_attested.subjects) == 0 with input as doc
}

_says(messages, said) if {
	some message in messages
	contains(message, said)
}

test_fail_a_team_that_signs_gets_the_general_example if {
	doc := data.lib.sample_test.attesting("release/attest-slsa", {"attests": []})
	some failure in data.controls.attestations.provenance_attested.failures with input as doc
	contains(failure.example, "predicate-type: slsaprovenance1")
	contains(failure.example, "needs: [FILL_IN_JOB]")
}

test_fail_attestation_only_on_github if {
	attest := object.union(data.lib.sample_test.attested_provenance, {"where": "github"})
	doc := data.lib.sample_test.attesting("release/attest-slsa", {"attests": [attest]})
	some failure in data.controls.attestations.provenance_attested.failures with input as doc
	startswith(failure.message, "Job `attest-slsa` stores the attestation only at GitHub")
}

test_fail_provenance_of_the_run_for_another_commit if {
	every case in [["", true, 1], ["", false, 0], ["provenance.json", true, 0]] {
		doc := _attesting({"predicate": case[0]})
		other := {"name": "develop", "certain": case[1], "at": data.lib.sample_test.at}
		builds := [object.union(build, {"other_commit": other}) | some build in doc.job[_build].builds]
		changed := object.union(doc, {"job": {_build: {"builds": builds}}})
		count(data.controls.attestations.provenance_attested.failures) == case[2] with input as changed
	}
}

_build := "o/r#release/build"
