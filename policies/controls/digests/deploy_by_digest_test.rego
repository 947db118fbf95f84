package controls.digests.deploy_by_digest_test

_said(doc) := messages if {
	found := data.controls.digests.deploy_by_digest.failures with input as doc
	messages := {failure.message | some failure in found}
}

_absent(doc) := kinds if {
	found := data.controls.digests.deploy_by_digest.failures with input as doc
	kinds := {kind | some failure in found; some kind in failure.absent}
}

_sound := data.lib.sample_test.sound

_deploying(images) := data.lib.sample_test.deploying(images)

_setting(form, from) := data.lib.sample_test.setting(form, from)

_source(kind, job) := data.lib.sample_test.source(kind, job)

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_deploy(namespace, from) := data.lib.sample_test.deploy(namespace, from)

_checked := data.lib.sample_test.checked

_built := data.lib.sample_test.built

_digest := data.lib.sample_test.digest

test_pass_traced_to_build_and_preflight if {
	doc := _sound
	subjects := data.controls.digests.deploy_by_digest.subjects with input as doc
	subjects == {"o/r#prod/deploy-prod", "o/r#release/deploy-stage"}
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_pass_digest_of_a_promotion if {
	doc := _deploying([
		_setting(
			"digest",
			_source("promotion", "o/r#release/promote"),
		),
	])
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_pass_a_whole_reference_by_digest if {
	doc := _deploying([
		_setting(
			"reference",
			_source("build", "o/r#release/build"),
		),
	])
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_pass_digest_from_a_file_of_the_build if {
	doc := _deploying([
		_setting(
			"digest",
			_source("artifact", "o/r#release/build"),
		),
	])
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_pass_a_marker_beside_helm if {
	doc := _with_job(
		"prod/deploy-prod",
		{
			"touches": [
				_deploy("prod", _checked),
				object.union(
					_deploy("", _checked),
					{"tool": "gocdnext", "environment": "production", "images": []},
				),
			],
		},
	)
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_fail_by_tag if {
	doc := _deploying([_setting("tag", _source("input", ""))])
	messages := _said(doc)
	messages == {"Job `deploy-prod` sets the image by tag in `image.digest`."}
}

test_fail_by_tag_and_digest if {
	doc := _deploying([
		_setting(
			"digest",
			_source("check", "o/r#prod/preflight"),
		),
		_setting("tag", _source("input", "")),
	])
	messages := _said(doc)
	some message in messages
	endswith(message, " in addition to a digest, and the chart selects one of them.")
}

test_fail_in_stage if {
	doc := _with_job(
		"release/deploy-stage",
		{
			"touches": [
				object.union(
					_deploy("stage", _built),
					{
						"images": [
							_setting(
								"tag",
								_source("input", ""),
							),
						],
					},
				),
			],
		},
	)
	count(data.controls.digests.deploy_by_digest.failures) == 1 with input as doc
}

test_fail_a_variable_as_digest if {
	doc := _deploying([_setting("digest", _source("input", ""))])
	messages := _said(doc)
	messages == {"Job `deploy-prod` sets `image.digest` to a variable with an unknown value."}
}

test_fail_written_out if {
	doc := _deploying([
		_setting(
			"digest",
			{"kind": "literal", "job": "", "text": _digest},
		),
	])
	messages := _said(doc)
	messages == {"Job `deploy-prod` sets `image.digest` to a hard-coded digest."}
}

_committed(state) := object.union(
	_setting("digest", {"kind": "literal", "job": "", "text": _digest}),
	{"committed": state},
)

test_pass_committed if {
	count(_said(_deploying([_committed("unchanged")]))) == 0
}

test_unknown_committed_after_unread_code if {
	messages := _said(_deploying([_committed("after_unread_code")]))
	messages == {"Job `deploy-prod` deploys a committed digest, but first runs unread code that can replace it."}
}

test_fail_short_digest if {
	doc := _deploying([
		object.union(
			_setting("digest", _source("literal", "")),
			{"trace": {"text": "sha256:0123"}},
		),
	])
	messages := _said(doc)
	some message in messages
	endswith(message, ", which is also not a valid digest.")
}

test_fail_output_the_job_does_not_get if {
	doc := _deploying([_setting("digest", _source("unresolved", ""))])
	messages := _said(doc)
	messages == {"Job `deploy-prod` sets `image.digest` to a reference that cannot be resolved."}
}

test_fail_resolved_again_from_a_tag if {
	doc := _deploying([_setting("digest", _source("tag", ""))])
	count(data.controls.digests.deploy_by_digest.failures) == 1 with input as doc
}

test_fail_reference_by_tag if {
	doc := _deploying([_setting("reference", _source("tag", ""))])
	count(data.controls.digests.deploy_by_digest.failures) == 1 with input as doc
}

test_fail_digest_from_a_file_of_no_build if {
	doc := _deploying([
		_setting(
			"digest",
			_source("artifact", "o/r#release/create-tag"),
		),
	])
	count(data.controls.digests.deploy_by_digest.failures) == 1 with input as doc
	absent := _absent(doc)
	absent == {"job.builds", "job.publishes", "job.digest_checks"}
}

test_fail_image_left_to_the_chart if {
	doc := _deploying([])
	messages := _said(doc)
	messages == {concat(" ", [
		"Job `deploy-prod` deploys with `helm` without an option for the image,",
		"so the chart or a values file selects it.",
	])}
}

test_fail_restart if {
	restart := object.union(_deploy("prod", _checked), {"command": "restart", "images": []})
	some message in _said(_with_job("prod/deploy-prod", {"touches": [restart]}))
	endswith(message, "so the restarted Pods pull the tag in their manifest.")
}

test_fail_only_a_marker if {
	doc := _with_job(
		"prod/deploy-prod",
		{
			"touches": [
				object.union(
					_deploy("", _checked),
					{"tool": "gocdnext", "environment": "production", "images": []},
				),
			],
		},
	)
	count(data.controls.digests.deploy_by_digest.failures) == 1 with input as doc
}

test_unknown_images_unread if {
	doc := _with_job(
		"prod/deploy-prod",
		{
			"touches": [
				object.union(
					_deploy("prod", _checked),
					{"images": null},
				),
			],
		},
	)
	subjects := data.controls.digests.deploy_by_digest.subjects with input as doc
	subjects == {"o/r#prod/deploy-prod", "o/r#release/deploy-stage"}
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_unknown_trace_unread if {
	doc := _deploying([
		object.union(
			_setting("digest", _checked),
			{"trace": null},
		),
	])
	subjects := data.controls.digests.deploy_by_digest.subjects with input as doc
	subjects == {"o/r#prod/deploy-prod", "o/r#release/deploy-stage"}
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_not_applicable_no_deployments if {
	doc := object.union(object.remove(_sound, ["job"]), {"job": {}})
	data.controls.digests.deploy_by_digest.subjects == set() with input as doc
}

test_fail_a_digest_that_decides_nothing if {
	doc := _deploying([object.union(_setting("digest", _checked), {"why": "the chart reads no value `imagez`"})])
	messages := _said(doc)
	some message in messages
	endswith(message, "but the setting has no effect: the chart reads no value `imagez`.")
}

test_pass_a_digest_that_decides if {
	doc := _deploying([object.union(_setting("digest", _checked), {"why": ""})])
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

_fixes(changes) := fixes if {
	doc := object.union(_deploying([_setting("tag", _source("tag", ""))]), changes)
	found := data.controls.digests.deploy_by_digest.failures with input as doc
	fixes := concat("", {text | some failure in found; some text in [failure.fix, failure.example]})
}

test_fail_fix_names_no_job_of_another_image if {
	contains(_fixes({}), "--set image.digest=${{ needs.FILL_IN_JOB.outputs.digest }}")
}

test_fail_fix_is_the_chart_first if {
	release := {"chart": "o/r/charts/my-app", "at": {"source": "s", "line": 1, "column": 1, "pointer": ""}}
	changes := {
		"job": {"o/r#prod/deploy-prod": {"releases": [release]}},
		"chart": {"o/r/charts/my-app": {"containers": [{"digest": ""}]}},
	}
	contains(_fixes(changes), "First, make the chart `o/r/charts/my-app` use the digest")
}

test_fail_fix_is_the_chart_first_where_it_takes_no_digest if {
	release := {"chart": "o/r/charts/my-app", "at": {"source": "s", "line": 1, "column": 1, "pointer": ""}}
	changes := {
		"job": {"o/r#prod/deploy-prod": {"releases": [release]}},
		"chart": {"o/r/charts/my-app": {"given_digest": "", "containers": [{"digest": ""}]}},
	}
	contains(_fixes(changes), "First, make the chart `o/r/charts/my-app` use the digest")
}

test_fail_tag_although_a_called_workflow_builds if {
	touch := object.union(
		data.lib.sample_test.deploy("prod", data.lib.sample_test.built),
		{"images": [data.lib.sample_test.setting("tag", data.lib.sample_test.built)]},
	)
	builds := {"builds": [data.lib.sample_test.build]}
	built := data.lib.github_sample_test.with_job("deploy.yml", "image/make", [], builds)
	doc := object.union(built, {"job": {"o/r#deploy.yml/deploy": {"touches": [touch]}}})
	some failure in data.controls.digests.deploy_by_digest.failures with input as doc
	endswith(failure.fix, "--starter 1`.")
}

# A platform that builds the source code runs no image of the pipeline.
test_not_applicable_source_code if {
	touches := [object.union(_deploy("prod", _checked), {"tool": "cf", "images": []})]
	doc := _with_job("prod/deploy-prod", {"touches": touches})
	subjects := data.controls.digests.deploy_by_digest.subjects with input as doc
	subjects == {"o/r#release/deploy-stage"}
	count(data.controls.digests.deploy_by_digest.failures) == 0 with input as doc
}

test_not_applicable_function_without_an_image if {
	touches := [object.union(_deploy("prod", _checked), {"tool": "gcloud functions", "images": []})]
	doc := _with_job("prod/deploy-prod", {"touches": touches})
	data.controls.digests.deploy_by_digest.subjects == {"o/r#release/deploy-stage"} with input as doc
}

test_unknown_origin_was_not_read if {
	doc := _deploying([_setting("digest", _source("unknown", ""))])
	_absent(doc) == {"unread origins"}
}

_tag_message(tool) := message if {
	at := data.lib.sample_test.at
	deployment := {"name": "ship", "touch": {"tool": tool, "at": at}}
	setting := {"form": "tag", "key": "r/a", "at": at}
	message := data.controls.digests.deploy_by_digest._by_tag(deployment, setting)
}

test_messages_name_no_option_for_an_implied_tag if {
	contains(_tag_message("an image that a platform pulls"), "only pushes an image")
	contains(_tag_message("ssh"), "does not receive the digest")
}

test_the_fix_for_a_pulled_image_adds_a_deployment if {
	touch := {"tool": "an image that a platform pulls"}
	doc := data.lib.sample_test.sound
	advice := data.lib.digest_fixes.deploy("o/r#prod/deploy-prod", touch, {}) with input as doc
	startswith(advice.fix, "Turn off automatic deployments")
}

test_an_unread_build_may_push_an_image if {
	doc := {"job": {"o/r#cd/build": {"publishes": null}, "o/r#cd/deploy": {"after": ["o/r#cd/build"]}}}
	data.controls.digests.deploy_by_digest._follows_image("o/r#cd/deploy", {"tool": "ssh"}) with input as doc
}

test_fail_staging_step_of_a_production_job if {
	touches := [_deploy("stage", _source("tag", "")), _deploy("prod", _checked)]
	some message in _said(_with_job("prod/deploy-prod", {"touches": touches}))
	startswith(message, "The staging step of job `deploy-prod` sets")
}

test_only_a_committed_digest_of_a_tag_is_a_missing_safeguard if {
	setting := {"trace": {"kind": "tag", "text": "r/a@$DIGEST"}}
	data.controls.digests.deploy_by_digest._safeguard({"commits": [{}]}, setting) == {"safeguard": true}
	data.controls.digests.deploy_by_digest._safeguard({"commits": []}, setting) == {}
}

test_a_tag_beside_a_digest_passes_only_if_each_container_of_the_image_gets_the_digest if {
	digest := _setting("digest", _source("check", "o/r#prod/preflight"))
	tag := object.union(_setting("tag", _source("input", "")), {"key": "image.tag"})
	doc := _deploying([digest, tag])
	id := "o/r#prod/deploy-prod"
	releases := [{"at": each.at, "chart": "o/r/c", "rendered_as": ["o/r/c"]} | some each in doc.job[id].touches]
	pinned := {"image": "r.io/app@sha256:a", "digest": "sha256:a"}
	every case in [["r.io/proxy:1", 0], ["r.io/app:1", 1]] {
		containers := [pinned, {"image": case[0], "digest": ""}]
		chart := {"digest_value": "image.digest", "given_digest": "sha256:a", "containers": containers}
		changed := object.union(doc, {"job": {id: {"releases": releases}}, "chart": {"o/r/c": chart}})
		count(_said(changed)) == case[1]
	}
}
