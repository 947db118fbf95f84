package controls.pipelines.main_green_before_tag_test

_said(doc) := messages if {
	found := data.controls.pipelines.main_green_before_tag.failures with input as doc
	messages := {trim_prefix(failure.message, "An untested commit can be released. ") | some failure in found}
}

_absent(doc) := kinds if {
	found := data.controls.pipelines.main_green_before_tag.failures with input as doc
	kinds := {kind | some failure in found; some kind in failure.absent}
}

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_run_check := data.lib.sample_test.run_check

_sound := data.lib.sample_test.sound

_start(cause, branches) := data.lib.sample_test.start(cause, branches)

_line(number) := data.lib.sample_test.line(number)

_tag := data.lib.sample_test.tag

_at := data.lib.sample_test.at

test_pass_one_sound_check_suffices if {
	doc := _with_job(
		"release/verify-main-green",
		{
			"run_checks": [
				_run_check,
				object.union(_run_check, {"pipeline": "pr"}),
			],
		},
	)
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_not_applicable_out_of_scope if {
	doc := object.union(
		_sound,
		{"scope": {"production": {"repositories": ["o/other"]}}},
	)
	data.controls.pipelines.main_green_before_tag.subjects == set() with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_unknown_cause_unread if {
	doc := object.union(
		_with_job("release/create-tag", {"tag_creations": []}),
		{
			"pipeline": {
				"o/r#release": {
					"starts": [
						object.union(_start("tag", []), {"cause": null}),
					],
				},
			},
		},
	)
	data.controls.pipelines.main_green_before_tag.subjects == set() with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

_by_tag_elsewhere := object.union(_sound, {
	"pipeline": {
		"o/r#cut": data.lib.sample_test.pipeline("cut", [_start("manual", [])]),
		"o/r#release": {"starts": [_start("tag", [])]},
	},
	"job": {
		"o/r#cut/check": data.lib.sample_test.job("cut", "check", [], {"run_checks": [_run_check]}),
		"o/r#cut/tag": data.lib.sample_test.job(
			"cut", "tag", ["o/r#cut/check"],
			{"tag_creations": [_tag]},
		),
		"o/r#release/create-tag": {"tag_creations": []},
		"o/r#release/verify-main-green": {"run_checks": []},
		"o/r#release/deploy-stage": {"tag_creations": [object.union(_tag, {"what": "release"})]},
	},
})

test_pass_release_of_the_tag_that_started_it if {
	doc := _by_tag_elsewhere
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#cut"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_fail_release_of_a_tag_or_a_push if {
	doc := object.union(_by_tag_elsewhere, {"pipeline": {"o/r#release": {
		"starts": [_start("tag", []), _start("push", [])],
	}}})
	messages := _said(doc)
	some message in messages
	startswith(message, "Pipeline `release` creates a release without checking")
}

test_fail_anyone_who_can_push_a_tag_can_release if {
	doc := object.union_n([
		_with_job("release/create-tag", {"tag_creations": []}),
		{"job": {"o/r#release/verify-main-green": {"run_checks": []}}},
		{"pipeline": {"o/r#release": {"starts": [_start("tag", [])]}}},
	])
	messages := _said(doc)
	some message in messages
	contains(message, " publishes `ghcr.io/my-org/my-app:${TAG}` for a tag without checking")
	absent := _absent(doc)
	"job.tag_creations.what" in absent
}

test_fail_a_release_of_github_is_no_pushed_tag if {
	start := object.union(_start("tag", []), {"event": "release"})
	doc := object.union_n([
		_with_job("release/create-tag", {"tag_creations": []}),
		{"job": {"o/r#release/verify-main-green": {"run_checks": []}}},
		{"pipeline": {"o/r#release": {"product": "GitHub Actions", "starts": [start]}}},
	])
	some message in _said(doc)
	contains(message, " for a release without checking")
}

test_fail_tag_on_another_commit if {
	doc := _with_job("release/create-tag", {"tag_creations": [object.union(_tag, {"revision": "origin/main"})]})
	messages := _said(doc)
	messages == {"Pipeline `release` creates a tag at `origin/main`, not at the commit of the run."}
}

test_pass_tag_on_the_commit_of_the_run if {
	doc := _with_job("release/create-tag", {"tag_creations": [object.union(_tag, {"revision": ""})]})
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

_two_mains(asked) := object.union(_sound, {
	"pipeline": {"o/r#other-main": data.lib.sample_test.pipeline("other-main", [_start("push", [])])},
	"job": {
		"o/r#other-main/build": data.lib.sample_test.job("other-main", "build", [], {
			"builds": [object.union(data.lib.sample_test.build, {"image": "ghcr.io/my-org/other"})],
		}),
		"o/r#release/verify-main-green": {"run_checks": [object.union(_run_check, {"pipeline": asked})]},
	},
})

test_pass_check_of_the_main_that_builds_the_image if {
	doc := _two_mains("main")
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_fail_check_of_a_main_that_builds_another_image if {
	doc := _two_mains("other-main")
	messages := _said(doc)
	messages == {"The check is for pipeline `other-main`, which does not build `ghcr.io/my-org/my-app`."}
	absent := _absent(doc)
	"job.builds" in absent
}

# The events of the workflow run different steps, so its name ends with an event.
test_fail_check_of_another_image_than_that_of_pushes if {
	doc := object.union(_two_mains("other-main"), {"pipeline": {"o/r#main": {"name": "main (push)"}}})
	messages := _said(doc)
	messages == {"The check is for pipeline `other-main`, which does not build `ghcr.io/my-org/my-app`."}
}

test_pass_checked_before if {
	doc := _sound
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#release"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_pass_checked_above_in_the_same_script if {
	doc := object.union_n([
		_with_job("release/verify-main-green", {"run_checks": []}),
		{
			"job": {
				"o/r#release/create-tag": {
					"run_checks": [
						object.union(
							_run_check,
							{"at": _line(3)},
						),
					],
					"tag_creations": [
						object.union(
							_tag,
							{"at": _line(9)},
						),
					],
				},
			},
		},
	])
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_pass_a_tag_starts_what_publishes if {
	doc := object.union(
		_with_job("release/create-tag", {"tag_creations": []}),
		{"pipeline": {"o/r#release": {"starts": [_start("tag", [])]}}},
	)
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#release"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_fail_no_check if {
	doc := _with_job("release/verify-main-green", {"run_checks": []})
	count(data.controls.pipelines.main_green_before_tag.failures) == 2 with input as doc
	absent := _absent(doc)
	absent == {
		"job.run_checks", "job.after", "job.builds", "job.tag_creations.what", "pipeline.name",
		"pipeline.starts",
	}
}

test_fail_publishes_without_check_or_tag if {
	doc := object.union_n([
		_with_job("release/verify-main-green", {"run_checks": []}),
		{"job": {"o/r#release/create-tag": {"tag_creations": []}}},
	])
	messages := _said(doc)
	some message in messages
	startswith(message, "Pipeline `release` publishes `ghcr.io/my-org/my-app:${TAG}` without checking")
}

test_fail_check_after_the_tag if {
	doc := _with_job("release/create-tag", {"after": []})
	messages := _said(doc)
	count(messages) == 1
	some message in messages
	startswith(message, "Pipeline `release` creates a tag without checking")
}

test_fail_check_below_the_tag_in_one_script if {
	doc := object.union_n([
		_with_job("release/verify-main-green", {"run_checks": []}),
		{
			"job": {
				"o/r#release/create-tag": {
					"run_checks": [
						object.union(
							_run_check,
							{"at": _line(20)},
						),
					],
					"tag_creations": [
						object.union(
							_tag,
							{"at": _line(9)},
						),
					],
				},
			},
		},
	])
	messages := _said(doc)
	some message in messages
	startswith(message, "Pipeline `release` creates a tag without checking")
}

test_fail_cancelled_counts if {
	doc := _with_job(
		"release/verify-main-green",
		{
			"run_checks": [
				object.union(
					_run_check,
					{"statuses": ["success", "canceled"]},
				),
			],
		},
	)
	messages := _said(doc)
	messages == {"The check also accepts runs with status `canceled`."}
}

test_fail_failed_counts if {
	doc := _with_job(
		"release/verify-main-green",
		{"run_checks": [object.union(_run_check, {"statuses": ["failed"]})]},
	)
	messages := _said(doc)
	messages == {"The check also accepts runs with status `failed`."}
}

test_fail_by_tag if {
	doc := _with_job(
		"release/verify-main-green",
		{"run_checks": [object.union(_run_check, {"by": "tag"})]},
	)
	messages := _said(doc)
	messages == {"The check does not look for the commit that is released."}
}

test_fail_of_another_pipeline if {
	doc := _with_job(
		"release/verify-main-green",
		{"run_checks": [object.union(_run_check, {"pipeline": "pr"})]},
	)
	messages := _said(doc)
	messages == {"The check is for pipeline `pr`, which does not run on pushes."}
}

test_fail_cannot_fail if {
	doc := _with_job(
		"release/verify-main-green",
		{"run_checks": [object.union(_run_check, {"fails": false})]},
	)
	messages := _said(doc)
	messages == {"The job succeeds even if the check fails."}
}

test_fail_doubtful if {
	doc := _with_job(
		"release/verify-main-green",
		{
			"run_checks": [
				object.union(
					_run_check,
					{
						"doubts": [
							{
								"message": "a max-age of 0 accepts any run",
								"at": _at,
							},
						],
					},
				),
			],
		},
	)
	messages := _said(doc)
	messages == {"An untested commit can be released: a max-age of 0 accepts any run."}
}

test_unknown_order_unread if {
	doc := _with_job("release/create-tag", {"after": null})
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#release"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_unknown_check_unread if {
	doc := _with_job(
		"release/verify-main-green",
		{"run_checks": [object.union(_run_check, {"by": null})]},
	)
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#release"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_not_applicable_nothing_released if {
	doc := object.union_n([
		_with_job("release/create-tag", {"tag_creations": []}),
		{"job": {"o/r#release/promote": {"publishes": []}}},
	])
	data.controls.pipelines.main_green_before_tag.subjects == set() with input as doc
}

_github(checks, revision) := [failure |
	release := object.union(data.lib.sample_test.tag, {"revision": revision, "at": {"source": "s1", "line": 9}})
	doc := object.union(
		data.lib.github_sample_test.with_job("release.yml", "release", [], {
			"tag_creations": [release],
			"run_checks": checks,
		}),
		{"pipeline": {
			"o/r#ci.yml": {
				"name": "ci.yml (push)",
				"starts": [data.lib.github_sample_test.start("push", "push")],
			},
			"o/r#release.yml": {
				"at": data.lib.sample_test.at, "product": "GitHub Actions", "name": "release.yml",
				"starts": [data.lib.github_sample_test.start("manual", "workflow_dispatch")],
			},
		}},
	)
	found := data.controls.pipelines.main_green_before_tag.failures with input as doc
	some failure in found
]

test_pass_workflow_passed_for_the_commit if {
	count(_github([object.union(data.lib.sample_test.run_check, {"pipeline": "ci.yml"})], "")) == 0
	count(_github([object.union(data.lib.sample_test.run_check, {"pipeline": ""})], "")) == 0
}

test_fail_release_without_asking if {
	some failure in _github([], "")
	contains(failure.example, "gh run list --workflow ci.yml --commit")
	contains(failure.example, "release:\n    needs: [verify-main-green]")
	check := object.union(data.lib.sample_test.run_check, {"pipeline": "ci.yml"})
	some other in _github([check], "origin/main")
	other.fix == "Create the tag at the commit of the run (`$GITHUB_SHA`)."
}

test_fail_a_release_on_each_push_cannot_wait_for_a_finished_run if {
	released := data.lib.github_sample_test.deploying({"tag_creations": [data.lib.sample_test.tag]})
	starts := [data.lib.github_sample_test.start("push", "push")]
	doc := object.union(released, {"pipeline": {"o/r#deploy.yml": {"starts": starts}}})
	some failure in data.controls.pipelines.main_green_before_tag.failures with input as doc
	contains(failure.fix, "add that job to `needs` of job `deploy`")
	failure.example == ""
}

test_pass_same_workflow_tests_first if {
	tested := data.lib.github_sample_test.with_job("deploy.yml", "test", [], {
		"checks": [data.lib.sample_test.check("tests")],
	})
	released := data.lib.github_sample_test.with_job("deploy.yml", "release", ["o/r#deploy.yml/test"], {
		"tag_creations": [data.lib.sample_test.tag],
	})
	doc := object.union(tested, released)
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#deploy.yml"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

# The tests in the same workflow are sufficient, so an additional check does not matter.
test_pass_same_workflow_tests_first_with_a_weak_check if {
	tested := data.lib.github_sample_test.with_job("deploy.yml", "test", [], {
		"checks": [data.lib.sample_test.check("tests")],
	})
	released := data.lib.github_sample_test.with_job("deploy.yml", "release", ["o/r#deploy.yml/test"], {
		"tag_creations": [object.union(data.lib.sample_test.tag, {"at": {"source": "s1", "line": 9}})],
		"run_checks": [object.union(data.lib.sample_test.run_check, {
			"by": "none", "at": {"source": "s1", "line": 8},
		})],
	})
	doc := object.union(tested, released)
	data.controls.pipelines.main_green_before_tag.subjects == {"o/r#deploy.yml"} with input as doc
	count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
}

test_not_applicable_preview_of_a_pull_request if {
	preview := data.lib.sample_test.publish("v1", "release", "build")
	doc := data.lib.github_sample_test.testing({"publishes": [preview]})
	data.controls.pipelines.main_green_before_tag.subjects == set() with input as doc
}

test_release_tools_create_the_tags_of_versions if {
	created := {tool |
		some tool in ["release-please-action", "semantic-release", "goreleaser", "gh"]
		data.controls.pipelines.main_green_before_tag._creates_version_tag({"what": "release", "tool": tool})
	}
	created == {"release-please-action", "semantic-release"}
}

_copying(source, tag, kind) := object.union(object.remove(_sound, ["job"]), {"job": jobs}) if {
	origin := {"kind": "tag", "job": "", "text": concat(":", ["quay.io/o/app", source])}
	publish := data.lib.sample_test.publish(tag, kind, "promotion")
	copy := object.union(publish, {"source": origin, "released": true})
	job := object.union(_sound.job["o/r#release/promote"], {"publishes": [copy], "after": []})
	jobs := {"o/r#release/promote": job}
}

test_not_applicable_copy_of_a_release if {
	_said(_copying("${TAG}", "${TAG}", "release")) == set()
	_said(_copying("${{ inputs.version }}", "latest", "moving")) == set()
	count(_said(_copying("pre-${TAG}", "${TAG}", "release"))) == 1
}

test_a_source_can_name_an_earlier_stage if {
	data.controls.pipelines.main_green_before_tag._stage_words("ghcr.io/o/uat/app:v1") == {"uat"}
	data.controls.pipelines.main_green_before_tag._stage_words("eu-docker.pkg.dev/o/devices:latest") == set()
}

_absent_after_call(name, file) := _absent(_with_job("release/verify-main-green", {
	"name": name, "run_checks": [], "checks": null,
	"unread": [{"command": sprintf("o/ci/.github/workflows/%v@v1", [file]), "at": _at}],
}))

test_an_unread_workflow_may_run_tests_unless_it_only_lints if {
	linting := _absent_after_call("style", "go-lint.yml")
	_absent_after_call("style", "ci.yml") - linting == {"job.checks"}
	"job.checks" in _absent_after_call("style", "test-lint.yml")
	"job.checks" in _absent_after_call("Tests", "go-lint.yml")
}

test_fail_awaited_pipeline_has_no_effective_test if {
	every checks in [[], [{"of": "tests", "blocks": false}]] {
		doc := _with_job("main/test", {"checks": checks})
		count(data.controls.pipelines.main_green_before_tag.failures) == 1 with input as doc
	}
}

test_pass_awaited_pipeline_may_test if {
	every fields in [{"checks": null}, {"checks": [], "unread_tasks": ["ci"]}] {
		doc := _with_job("main/test", fields)
		count(data.controls.pipelines.main_green_before_tag.failures) == 0 with input as doc
	}
	sound := data.lib.sample_test.sound
	data.lib.run_checks.may_test("o/r#unread") with input as sound
}

test_fix_names_the_workflow_that_tests if {
	doc := object.union(_with_job("main/test", {"pipeline": "o/r#test.yml"}), {"pipeline": {
		"o/r#test.yml": data.lib.sample_test.pipeline("test.yml", [data.lib.sample_test.start("push", [])]),
	}})
	cut := {"pipeline": "o/r#release", "job": {"product": "GitHub Actions"}}
	data.controls.pipelines.main_green_before_tag._pipeline_to_check(cut) == "test.yml" with input as doc
}

test_the_check_is_in_the_earliest_stage_of_the_jobs_that_need_it if {
	jobs := [{"name": name, "stage": name, "pipeline": "o/r#release"} | some name in ["tag", "build"]]
	doc := {"pipeline": {"o/r#release": {"stages": ["build", "tag"]}}}
	example := data.lib.ci.run_check(jobs, "main") with input as doc
	contains(example, "stage: build")
}

test_fail_the_fix_is_in_the_pipeline_and_not_in_its_script if {
	tag := object.union(_tag, {"at": {"source": "script"}})
	unchecked := {"job": {"o/r#release/verify-main-green": {"run_checks": []}}}
	doc := object.union(_with_job("release/create-tag", {"tag_creations": [tag]}), unchecked)
	found := data.controls.pipelines.main_green_before_tag.failures with input as doc
	some failure in found
	[failure.at.source, failure.fix_at] == ["script", doc.job["o/r#release/create-tag"].at]
}
