package controls.signatures.key_custody_test

_said(doc) := messages if {
	found := data.controls.signatures.key_custody.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_sign := data.lib.sample_test.sign

_at := data.lib.sample_test.at

test_pass_key_in_memory if {
	doc := _sound
	data.controls.signatures.key_custody.subjects == {"o/r#release/cosign-sign"} with input as doc
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_pass_keyless if {
	doc := _with_job(
		"release/cosign-sign",
		{"signs": [object.union(_sign, {"key": "keyless", "secret": ""})]},
	)
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_pass_shared_with_an_attesting_job if {
	doc := _with_job(
		"release/trivy-image",
		{
			"attests": [
				object.union(
					_sign,
					{"predicate": "p", "predicate_type": "cyclonedx"},
				),
			],
			"secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}],
		},
	)
	subjects := data.controls.signatures.key_custody.subjects with input as doc
	subjects == {"o/r#release/cosign-sign", "o/r#release/trivy-image"}
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_fail_key_file if {
	doc := _with_job(
		"release/cosign-sign",
		{"signs": [object.union(_sign, {"key": "file"})]},
	)
	messages := _said(doc)
	messages == {"Job `cosign-sign` reads the signing key from a file, not from a secret."}
}

test_fail_docker_socket if {
	doc := _with_job("release/cosign-sign", {"docker": true})
	messages := _said(doc)
	messages == {"Signing job `cosign-sign` has access to the Docker socket of the host."}
}

test_fail_key_in_the_build if {
	doc := _with_job(
		"release/build",
		{"secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}]},
	)
	messages := _said(doc)
	messages == {"Job `build` receives the signing key `COSIGN_PRIVATE_KEY`, but signs nothing."}
}

test_fail_key_in_another_pipeline if {
	doc := _with_job(
		"pr/lint",
		{"secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}]},
	)
	count(data.controls.signatures.key_custody.failures) == 1 with input as doc
}

test_unknown_secrets_unread if {
	doc := _with_job("release/build", {"secrets": null})
	data.controls.signatures.key_custody.subjects == {"o/r#release/cosign-sign"} with input as doc
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_unknown_whether_the_other_signs_unread if {
	doc := _with_job(
		"release/build",
		{
			"signs": null,
			"secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}],
		},
	)
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_unknown_key_unread if {
	doc := _with_job(
		"release/cosign-sign",
		{"signs": [object.union(_sign, {"key": null, "secret": null})]},
	)
	data.controls.signatures.key_custody.subjects == {"o/r#release/cosign-sign"} with input as doc
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_not_applicable_nothing_signed if {
	doc := _with_job("release/cosign-sign", {"signs": []})
	data.controls.signatures.key_custody.subjects == set() with input as doc
}

test_fail_key_written_in_the_pipeline if {
	doc := _with_job(
		"release/cosign-sign",
		{"signs": [object.union(_sign, {"key": "written", "secret": ""})]},
	)
	messages := _said(doc)
	messages == {"The signing key of job `cosign-sign` is written in the pipeline file."}
}

_main_signs := _with_job("main/build", {
	"signs": [_sign],
	"secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}],
})

test_fail_pushes_are_signed_with_the_key_of_releases if {
	doc := _main_signs
	messages := _said(doc)
	messages == {"Pushes start job `build`, which signs with the release key `COSIGN_PRIVATE_KEY`."}
}

test_fail_pull_requests_are_signed_with_the_key_of_releases if {
	doc := _with_job("pr/build", {"signs": [_sign], "secrets": [{"name": "COSIGN_PRIVATE_KEY", "at": _at}]})
	messages := _said(doc)
	messages == {"Pull requests start job `build`, which signs with the release key `COSIGN_PRIVATE_KEY`."}
	found := data.controls.signatures.key_custody.failures with input as doc
	{kind | some failure in found; some kind in failure.absent} == {"job.publishes", "job.tag_creations"}
}

test_pass_pushes_are_signed_with_another_key if {
	doc := object.union(_main_signs, {"job": {"o/r#main/build": {
		"signs": [object.union(_sign, {"secret": "PREVIEW_KEY"})],
		"secrets": [],
	}}})
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

test_unknown_starts_of_a_signing_pipeline_unread if {
	doc := object.union(_main_signs, {"pipeline": {"o/r#main": {"starts": null}}})
	count(data.controls.signatures.key_custody.failures) == 0 with input as doc
}

_github(fields, secrets) := [failure |
	signing := data.lib.github_sample_test.with_job("deploy.yml", "sign", [], object.union(
		{"signs": [data.lib.sample_test.sign]},
		fields,
	))
	doc := object.union(signing, {"job": {"o/r#ci.yml/test": {"secrets": secrets}}})
	found := data.controls.signatures.key_custody.failures with input as doc
	some failure in found
]

test_fail_key_in_the_environment_of_the_workflow if {
	some failure in _github({}, [{"name": "COSIGN_PRIVATE_KEY", "at": data.lib.sample_test.at}])
	startswith(failure.fix, "Remove `COSIGN_PRIVATE_KEY` from job `test` and from `env` of the workflow.")
}

test_fail_key_in_the_workflow_or_on_a_shared_runner if {
	written := object.union(data.lib.sample_test.sign, {"key": "written", "secret": ""})
	some failure in _github({"signs": [written]}, [])
	startswith(failure.fix, "Sign without a key")
	some other in _github({"docker": true}, [])
	startswith(other.fix, "Run the job on a GitHub-hosted runner")
}

test_the_key_of_an_unknown_push_may_be_the_release_key if {
	jobs := {id: {"publishes": null, "tag_creations": []} | some id, _ in _sound.job}
	doc := object.union(_main_signs, {"job": jobs})
	found := data.controls.signatures.key_custody.failures with input as doc
	{each.absent | some each in found; each.subject == "o/r#main/build"} == {["unread releases"]}
}
