package controls.digests.preflight_match_test

_said(doc) := messages if {
	found := data.controls.digests.preflight_match.failures with input as doc
	messages := {failure.message | some failure in found}
}

_absent(doc) := kinds if {
	found := data.controls.digests.preflight_match.failures with input as doc
	kinds := {kind | some failure in found; some kind in failure.absent}
}

_sound := data.lib.sample_test.sound

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_digest_check := data.lib.sample_test.digest_check

test_pass_compared_before if {
	doc := _sound
	data.controls.digests.preflight_match.subjects == {"o/r#prod/deploy-prod"} with input as doc
	count(data.controls.digests.preflight_match.failures) == 0 with input as doc
}

test_pass_compared_in_the_job_itself if {
	doc := object.union_n([
		_with_job("prod/preflight", {"digest_checks": []}),
		{
			"job": {
				"o/r#prod/deploy-prod": {"digest_checks": [_digest_check]},
			},
		},
	])
	count(data.controls.digests.preflight_match.failures) == 0 with input as doc
}

test_fail_not_compared if {
	doc := _with_job("prod/preflight", {"digest_checks": []})
	messages := _said(doc)
	messages == {"Job `deploy-prod` deploys to production without a check of the release digest."}
	absent := _absent(doc)
	absent == {"job.pipeline"}
}

test_fail_compared_afterwards if {
	doc := _with_job("prod/deploy-prod", {"after": []})
	count(data.controls.digests.preflight_match.failures) == 1 with input as doc
}

test_fail_key_that_is_ignored if {
	doc := _with_job(
		"prod/preflight",
		{
			"digest_checks": [
				object.union(
					_digest_check,
					{"honoured": false, "why": "the plugin has no such input"},
				),
			],
		},
	)
	messages := _said(doc)
	messages == {
		"The digest check before job `deploy-prod` has no effect: the plugin has no such input.",
	}
}

test_unknown_order_unread if {
	doc := _with_job("prod/deploy-prod", {"after": null})
	data.controls.digests.preflight_match.subjects == {"o/r#prod/deploy-prod"} with input as doc
	count(data.controls.digests.preflight_match.failures) == 0 with input as doc
}

test_unknown_comparison_unread if {
	doc := _with_job("prod/preflight", {"digest_checks": null})
	data.controls.digests.preflight_match.subjects == {"o/r#prod/deploy-prod"} with input as doc
	absent := _absent(doc)
	absent == {"job.digest_checks"}
}

test_not_applicable_nothing_deployed_to_production if {
	doc := _with_job("prod/deploy-prod", {"touches": []})
	data.controls.digests.preflight_match.subjects == set() with input as doc
}

test_fail_workflow_that_builds_the_image_needs_only_its_digest if {
	touch := data.lib.sample_test.deploy("prod", data.lib.sample_test.source("none", ""))
	doc := data.lib.github_sample_test.deploying({"builds": [data.lib.sample_test.build], "touches": [touch]})
	some failure in data.controls.digests.preflight_match.failures with input as doc
	endswith(failure.fix, "--starter 1`.")
	signing := object.union(doc, {"job": {"o/r#deploy.yml/deploy": {"signs": [data.lib.sample_test.sign]}}})
	some other in data.controls.digests.preflight_match.failures with input as signing
	startswith(other.fix, "Deploy the digest that job `deploy` pushes.")
}

test_unknown_loaded_image_can_be_the_build_of_the_run if {
	copied := {"kind": "promotion", "job": "o/r#prod/deploy-prod", "text": "r.example/o/app:1"}
	every source, is_unknown in {"app": true, "r.example/o/app:0": false} {
		publish := {"by": "promotion", "source": {"kind": "tag", "job": "", "text": source}}
		deploy := {"touches": [data.lib.sample_test.deploy("prod", copied)], "publishes": [publish]}
		doc := object.union(_with_job("prod/preflight", {"digest_checks": []}), {"job": {copied.job: deploy}})
		count(_said(doc)) == 1
		is_absent := "unread origins" in _absent(doc)
		is_absent == is_unknown
	}
}

test_unknown_unread_pipeline_may_test_the_release if {
	own := {"kind": "build", "job": "o/r#prod/deploy-prod", "text": ""}
	deploy := {"touches": [data.lib.sample_test.deploy("prod", own)], "after": []}
	release := data.lib.sample_test.publish("v1.0.0", "release", "build")
	call := {"touches": [], "publishes": [], "inputs": [{"type": "workflow", "name": "o/w/deploy.yml@main"}]}
	staging := [{"type": "workflow", "name": "o/w/staging.yml@main"}]
	every fields, absent in {
		{"publishes": [release]}: {"unread origins"},
		{"publishes": null}: {"unread origins"},
		{"publishes": null, "touches": [data.lib.sample_test.deploy("stage", own)]}: {"unread origins"},
		{"possible_release": {}}: {"unread origins"},
		{"possible_release": {}, "inputs": staging}: {"unread origins"},
		{"publishes": []}: set(),
	} {
		jobs := {
			own.job: object.union(_sound.job[own.job], deploy),
			"o/r#release/build": object.union_n([_sound.job["o/r#release/build"], call, fields]),
		}
		_absent(object.union(object.remove(_sound, ["job"]), {"job": jobs})) == absent
	}
}

test_unknown_script_may_compare if {
	script := {"earlier_script": "ci/x.py"}
	touches := [object.union(touch, script) | some touch in _sound.job["o/r#prod/deploy-prod"].touches]
	doc := _with_job("prod/deploy-prod", {"after": [], "touches": touches})
	_absent(doc) == {"job.digest_checks", "unread checks"}
	contains(min(_said(doc)), "unless `ci/x.py` contains one")
}
