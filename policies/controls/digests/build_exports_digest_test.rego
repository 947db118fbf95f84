package controls.digests.build_exports_digest_test

_said(doc) := messages if {
	found := data.controls.digests.build_exports_digest.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_build := data.lib.sample_test.build

test_pass_output_declared if {
	doc := _sound
	data.controls.digests.build_exports_digest.subjects == {"o/r#release/build"} with input as doc
	count(data.controls.digests.build_exports_digest.failures) == 0 with input as doc
}

test_pass_digest_in_artifact if {
	doc := _with_job(
		"release/build",
		{"builds": [object.union(_build, {"digest_output": "", "digest_artifact": "digest"})]},
	)
	count(data.controls.digests.build_exports_digest.failures) == 0 with input as doc
}

test_fail_no_output if {
	doc := _with_job(
		"release/build",
		{"builds": [object.union(_build, {"digest_output": ""})]},
	)
	messages := _said(doc)
	messages == {"Job `build` does not output the digest of `ghcr.io/my-org/my-app`."}
}

test_fail_output_never_filled if {
	doc := _with_job(
		"release/build",
		{
			"builds": [
				object.union(
					_build,
					{"digest_output": "", "declared_output": "digest"},
				),
			],
		},
	)
	messages := _said(doc)
	some message in messages
	startswith(message, "Job `build` declares the output `digest` for the digest of `ghcr.io/my-org/my-app`,")
}

test_unknown_output_unread if {
	doc := _with_job(
		"release/build",
		{"builds": [object.union(_build, {"digest_output": null})]},
	)
	data.controls.digests.build_exports_digest.subjects == {"o/r#release/build"} with input as doc
	count(data.controls.digests.build_exports_digest.failures) == 0 with input as doc
}

test_unknown_builds_unread if {
	doc := _with_job("release/build", {"builds": null})
	data.controls.digests.build_exports_digest.subjects == set() with input as doc
	count(data.controls.digests.build_exports_digest.failures) == 0 with input as doc
}

test_not_applicable_built_but_not_pushed if {
	doc := _with_job(
		"release/build",
		{"builds": [object.union(_build, {"pushes": false})]},
	)
	data.controls.digests.build_exports_digest.subjects == set() with input as doc
}

test_fail_fix_names_job_and_image if {
	every tags, wanted in {["v1"]: "digest=$(crane digest ghcr.io/my-org/my-app:v1)", []: ""} {
		build := object.union(_build, {"digest_output": "", "tags": tags})
		doc := _with_job("release/build", {"builds": [build]})
		some failure in data.controls.digests.build_exports_digest.failures with input as doc
		contains(failure.example, wanted)
	}
}

test_fail_step_output_is_no_job_output if {
	build := object.union(data.lib.sample_test.build, {"digest_output": "", "step": "push"})
	doc := data.lib.github_sample_test.with_job("deploy.yml", "build", [], {
		"builds": [build],
		"tag_creations": [data.lib.sample_test.tag],
	})
	some failure in data.controls.digests.build_exports_digest.failures with input as doc
	contains(failure.example, "digest: ${{ steps.push.outputs.digest }}")
}

test_pass_another_job_combines_the_images if {
	single := object.union(data.lib.sample_test.build, {"tags": [], "digest_output": ""})
	building := data.lib.github_sample_test.with_job("deploy.yml", "build", [], {"builds": [single]})
	combined := object.union(data.lib.sample_test.publish("v1.4.0", "release", "promotion"), {"joined": true})
	joining := data.lib.github_sample_test.with_job("deploy.yml", "join", [], {"publishes": [combined]})
	doc := object.union(building, joining)
	count(data.controls.digests.build_exports_digest.failures) == 0 with input as doc
}

test_pass_job_deploys_its_own_digest if {
	own := {"kind": "build", "job": "o/r#release/build", "text": "ghcr.io/my-org/my-app@$DIGEST"}
	cases := {{}: 0, {"kind": "tag"}: 1, {"job": "o/r#release/other"}: 1}
	every change, wanted in cases {
		doc := _deploying(object.union(own, change))
		alone := object.union(object.remove(doc, ["job"]), {"job": object.filter(doc.job, [own.job])})
		count(_said(alone)) == wanted
	}
	count(_said(_deploying(own))) == 1 # later jobs scan and sign the image
}

test_fail_image_may_have_another_user if {
	id := "o/r#release/build"
	doc := _deploying({"kind": "build", "job": id, "text": "web@$DIGEST"})
	job := doc.job[id]
	staging := object.union(job, {"touches": [object.remove(job.touches[0], ["production"])]})
	unread := {"pipeline": job.pipeline, "after": [id], "unread": [{"command": "sign.yml"}]}
	every jobs in [{id: staging}, {id: job, "o/r#release/sign": unread}] {
		count(_said(object.union(object.remove(doc, ["job"]), {"job": jobs}))) == 1
	}
}

test_fail_job_deploys_only_one_of_its_images if {
	doc := _deploying({"kind": "build", "job": "o/r#release/build", "text": "web@$DIGEST"})
	builds := [object.union(_build, {"digest_output": "", "image": name}) | some name in ["web", "api"]]
	job := object.union(doc.job["o/r#release/build"], {"builds": builds})
	alone := object.union(object.remove(doc, ["job"]), {"job": {"o/r#release/build": job}})
	_said(alone) == {"Job `build` does not output the digest of `api`."}
}

_deploying(origin) := _with_job("release/build", {
	"builds": [object.union(_build, {"digest_output": ""})],
	"tag_creations": [data.lib.sample_test.tag],
	"touches": [{"verb": "deploy", "production": "named", "images": [{"trace": origin}]}],
})

test_fail_mutable_tag_for_later_deployment if {
	publish := {"image": _build.image, "tag": "latest", "tag_kind": "moving", "by": "build", "at": _build.at}
	build := object.union(_sound.job["o/r#release/build"], {
		"pipeline": "o/r#prod", "after": [], "publishes": [publish],
		"builds": [object.union(_build, {"digest_output": ""})],
	})
	deploy := _sound.job["o/r#prod/deploy-prod"]
	images := [{"form": "reference", "trace": {"kind": "tag", "text": concat(":", [_build.image, "latest"])}}]
	touches := [object.union(touch, {"images": images}) | some touch in deploy.touches]
	every count_of_messages, after in [[], ["o/r#prod/build"]] {
		jobs := {"o/r#prod/build": build, "o/r#prod/deploy-prod": {"after": after, "touches": touches}}
		count(_said(object.union(_sound, {"job": jobs}))) == count_of_messages
	}
}
