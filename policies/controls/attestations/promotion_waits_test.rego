package controls.attestations.promotion_waits_test

_id := "o/r#release/promote"

_after(jobs) := data.lib.sample_test.attesting("release/promote", {"after": jobs})

_earlier := [
	"o/r#release/build", "o/r#release/trivy-image", "o/r#release/cosign-sign",
	"o/r#release/attest-sbom", "o/r#release/attest-slsa",
]

test_pass_sound if {
	doc := _after(_earlier)
	data.controls.attestations.promotion_waits.subjects == {_id} with input as doc
	count(data.controls.attestations.promotion_waits.failures) == 0 with input as doc
}

test_fail_each_that_it_does_not_wait_for if {
	doc := _after(["o/r#release/build"])
	messages := {f.message | some f in data.controls.attestations.promotion_waits.failures} with input as doc
	published := sprintf("Job `promote` publishes `%v:${TAG}` before", [data.lib.sample_test.image])
	messages == {sprintf("%v the image %v.", [published, what]) |
		some what in ["is scanned", "is signed", "has a signed SBOM", "has signed provenance"]
	}
}

test_fail_says_what_was_not_found if {
	doc := _after(array.slice(_earlier, 0, 4))
	absent := {f.absent | some f in data.controls.attestations.promotion_waits.failures} with input as doc
	absent == {["job.attests"]}
}

test_unknown_order if {
	doc := _after(null)
	count(data.controls.attestations.promotion_waits.failures) == 0 with input as doc
}

test_not_applicable_no_release if {
	doc := {"job": {}, "pipeline": {}}
	count(data.controls.attestations.promotion_waits.subjects) == 0 with input as doc
}

test_fail_fix_is_the_missing_job_first if {
	doc := data.lib.sample_test.attesting("release/attest-sbom", {"attests": []})
	some failure in data.controls.attestations.promotion_waits.failures with input as doc
	startswith(failure.fix, "First, add a job for this step. ")
	endswith(failure.fix, "`auditor explain attestations.sbom_attested`.")
}
