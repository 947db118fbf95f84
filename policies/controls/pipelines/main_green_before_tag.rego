# METADATA
# title: Releases come only from commits that passed the main branch pipeline
# description: |
#   - The check must run before the tag or release is created, in an earlier job or earlier in the same job.
#   - The check must be able to fail its job. It must look for a run of the main branch pipeline for this
#     exact commit. Looking for a tag, for any run, or for another pipeline is not enough.
#   - If several pipelines run on pushes, the check must use the pipeline that builds the released image.
#   - A checked pipeline, or the release itself, must run a test that can fail. A command that was not read
#     counts as a test.
#   - The tag must point to the commit of the run. With `revision: origin/main`, for example, the control
#     fails even if there is a check.
#   - The result is unknown if a job creates a release, but no earlier job creates its tag. The tag could then
#     be created at another commit.
#   - A job that only mirrors existing tags to another Git host creates no tag.
#   - A pipeline that only copies a released image, as a mirror or rollback does, creates no release.
#     A copy from a staging repository is a release.
#   - If a pipeline releases without a new tag, the check must run before the image is published.
#   - If a pushed tag starts the release, the check belongs in the pipeline that creates the tag, also with
#     a tool such as release-please or semantic-release.
#   - In GitHub Actions, a release passes if earlier jobs or steps of the same workflow test the commit.
#     A test step with `if` counts if the release step requires the same condition.
#     An unread workflow may run tests, unless it is named after a linter.
#   - In GitHub Actions, `gh run list` with `--commit` and `--status success` counts as a check. The job must
#     fail if the command finds no run.
#   - If no pipeline creates tags, the check belongs in the release pipeline. Otherwise, anyone who can push a
#     tag can release.
#   - If a pipeline builds an image for production without a version, `latest` counts as its release tag. So
#     does another mutable tag that a job deploys to production. Neither counts if production uses the digest.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: An untested or failing commit can be released
#   summary: >-
#     Before a tag or release is created, a job must verify that the main branch pipeline succeeded for
#     exactly that commit. The check must not accept failed or canceled runs.
#   severity: high
#   step: 3
#   aspects: [design]
#   subjects: [pipeline.starts, job.pipeline, job.tag_creations.tool, job.tag_creations.what, job.publishes]
#   subjects_description: pipelines that create a tag or publish a release image
#   reads: [job.pipeline, job.tag_creations, job.publishes, job.after, job.run_checks, absent job.checks]
#   looks_up: [job.tag_creations, absent pipeline.starts, absent pipeline.name, absent job.builds]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3(2)]
#     iso27001-2022: [A.8.29]
#     dora-2024-1774: [17(1)(c)(iii)]
#     nis2-2024-2690: [6.4.2]
#   remediation: |
#     Add a job that checks whether the main branch pipeline passed for the commit. Run it before the job that
#     creates the tag or release. The new job can be in the same stage or in an earlier stage.
#   remediation_examples:
#     gocdnext: |
#       jobs:
#         verify-main-green:
#           stage: tag
#           secrets: [GOCDNEXT_API_TOKEN]
#           uses: ghcr.io/klinux/gocdnext-plugin-check-pipeline-run@v1
#           with:
#             api-url: https://gocdnext.example.com
#             api-token: ${{ GOCDNEXT_API_TOKEN }}
#             project: my-app
#             pipeline: main
#             revision: ${CI_COMMIT_SHA}
#             expected-status: success
#         create-tag:
#           needs: [verify-main-green]
#     GitHub Actions: |
#       jobs:
#         verify-main-green:
#           runs-on: ubuntu-latest
#           permissions:
#             actions: read
#           env:
#             GH_TOKEN: ${{ github.token }}
#             GH_REPO: ${{ github.repository }}
#           steps:
#             - run: |
#                 gh run list --workflow main.yml --commit "$GITHUB_SHA" --status success > runs.txt
#                 test -s runs.txt
#         release:
#           needs: [verify-main-green]
#   examples:
#     passes: |
#       verify-main-green:
#         uses: ghcr.io/klinux/gocdnext-plugin-check-pipeline-run@v1
#         with: {pipeline: main, revision: "${CI_COMMIT_SHA}", expected-status: success}
#     fails: |
#       verify-main-green:
#         uses: ghcr.io/klinux/gocdnext-plugin-check-pipeline-run@v1
#         with: {pipeline: main, tag: "${TAG}", expected-status: "success,failed"}
#   added_in: "0.1.0"
package controls.pipelines.main_green_before_tag

import future.keywords.not

# --- Rule ---

# The resources are the pipelines that create a tag or publish a release image.
subjects contains release.pipeline if some release in _releases

# Before a release, a job must check that the main branch pipeline passed for the commit. Alternatively, the
# releasing workflow tests the commit itself.
failures contains finding if {
	some release, checks in _checks
	checks == []
	is_array(release.job.after)
	not _tests_first(release)
	finding := _no_check_finding(release)
}

# At least one check must be valid: it looks for a successful run of the right pipeline for this commit, and
# can fail its job. Otherwise, each defect is a finding.
failures contains finding if {
	some release, checks in _checks
	checks != []
	count(_valid_checks(release, checks)) == 0
	not _tests_first(release)
	some check in checks
	some message in _defects(release, check)
	finding := _invalid_check_finding(release, check, message)
}

# A checked pipeline, or the release itself, must run a test that can fail.
failures contains finding if {
	some release, checks in _checks
	some check in checks
	_is_fully_read(check)
	count(_defects(release, check)) == 0
	_is_untested(release, checks)
	finding := _no_tests_finding(release, check)
}

# The tag must point to the commit of the run. `revision` is empty if it does.
failures contains finding if {
	some job in data.lib.jobs.with_tag_creations
	data.lib.pipelines.judged[job.pipeline]
	some creation in job.tag_creations
	creation.revision != ""
	is_string(creation.revision)
	_creates_new_tag(job.pipeline, creation)
	finding := _other_revision_finding(job, creation)
}

# --- Conditions ---

# The checks of other runs before the release: in earlier jobs, and earlier in the same job.
_checks[release] := array.concat(_checks_in_earlier_jobs(release), _checks_in_same_job(release)) if {
	some release in _releases
}

_valid_checks(release, checks) := [check |
	some check in checks
	count(_defects(release, check)) == 0
	_is_fully_read(check)
]

# A workflow of GitHub Actions that tests the commit before it releases it.
_tests_first(release) if {
	data.lib.ci.is_github(release.job)
	some job in data.lib.jobs.before(release.job)
	_has_tests(job)
}

_tests_first(release) if release.tested == true

_is_untested(release, checks) if {
	every each in checks { _checks_untested_pipeline(release, each) }
	release.tested != true
	every job in data.lib.jobs.before(release.job) { not _has_tests(job) }
}

_checks_untested_pipeline(release, check) if {
	awaited := data.lib.run_checks.pipelines(check, release.pipeline)
	count(awaited) > 0
	every id in awaited { not data.lib.run_checks.may_test(id) }
}

_has_tests(job) if {
	is_array(job.checks)
	some check in job.checks
	check.of == "tests"
	check.blocks == true
}

# Releases

# The jobs that create a release: with a tag, or by publishing an image if no tag started the pipeline.
# `at` is the location of the command, and `what` describes it for messages.
_releases contains _release(job, creation, what) if {
	some job in data.lib.jobs.with_tag_creations
	data.lib.pipelines.judged[job.pipeline]
	some creation in job.tag_creations
	_creates_new_tag(job.pipeline, creation)
	what := sprintf("creates a %v", [creation.what])
}

# If a tag starts the pipeline, the check belongs where the tag is created. It belongs here only if no
# pipeline of the repository creates tags.
_releases contains _release(publication.job, publish, what) if {
	some publication in data.lib.releases.final_tags
	publish := publication.publish
	causes := _causes(publication.pipeline)
	"tag" in causes
	not data.lib.scope.repository_of(publication.pipeline) in _tagging_repositories
	what := sprintf("publishes %v for a %v", [
		data.lib.releases.describe(publish), _tag_or_release(input.pipeline[publication.pipeline]),
	])
}

_releases contains _release(publication.job, publish, what) if {
	some publication in data.lib.releases.final_tags
	publish := publication.publish
	causes := _causes(publication.pipeline)
	not "tag" in causes
	not _copies_release(publication)
	what := sprintf("publishes %v", [data.lib.releases.describe(publish)])
}

_release(job, action, what) := {
	"pipeline": job.pipeline, "job": job, "at": action.at, "what": what,
	"tested": object.get(action, "tested", false),
}

# A release for the tag that started the pipeline creates no new tag.
_creates_new_tag(_, creation) if creation.what == "tag"

_creates_new_tag(id, creation) if {
	creation.what == "release"
	causes := _causes(id)
	{cause | some cause in causes} != {"tag"}
}

# Repositories with a pipeline that creates tags.
_tagging_repositories contains data.lib.scope.repository_of(job.pipeline) if {
	some job in data.lib.jobs.with_tag_creations
	is_string(job.pipeline)
	some creation in job.tag_creations
	_creates_version_tag(creation)
}

_creates_version_tag(creation) if {
	creation.what == "tag"
} else if {
	is_string(creation.tool)
	regex.match(`release-(drafter|it|please)|semantic-release|standard-version`, creation.tool)
}

# A mirror or rollback copies an existing release, which does not come from the commit of the run.
_copies_release(publication) if {
	publication.publish.source.kind == "tag"
	contains(publication.publish.source.text, "/")
	_has_released_source(publication.publish)
	_stage_words(publication.publish.source.text) - _stage_words(publication.publish.image) == set()
	every job in data.lib.pipelines.jobs(publication.pipeline) {
		job.builds == []
		is_array(job.publishes)
	}
}

# The words of an image that name a stage before production.  `pkg.dev` is the domain of a registry.
_stage_words(image) := {word |
	is_string(image)
	some word in data.lib.stages.other_words(replace(lower(image), ".dev/", "/"))
}

_has_released_source(publish) if {
	publish.tag_kind == "release"
	endswith(publish.source.text, concat("", [":", publish.tag]))
} else if {
	publish.tag_kind == "moving"
	regex.match(`(?i):v?\$\{\{ [a-z.]*inputs\.[a-z_-]*(release|version)[a-z_-]* \}\}$`, publish.source.text)
}

# The events that start a pipeline, if all of them are known.
_causes(id) := causes if {
	pipeline := input.pipeline[id]
	is_array(pipeline.starts)
	causes := [start.cause | some start in pipeline.starts; is_string(start.cause)]
	count(causes) == count(pipeline.starts)
}

# Checks

_checks_in_earlier_jobs(release) := [check |
	some job in data.lib.jobs.before(release.job)
	job.run_checks != []
	is_array(job.run_checks)
	some check in job.run_checks
]

_checks_in_same_job(release) := [check |
	is_array(release.job.run_checks)
	some check in release.job.run_checks
	check.at.source == release.at.source
	check.at.line < release.at.line
]

# A field is null if it could not be read.
_is_fully_read(check) if {
	is_array(check.statuses)
	is_array(check.doubts)
	is_boolean(check.fails)
	is_string(check.by)
	is_string(check.pipeline)
}

# Everything that makes a check invalid, as messages.
_defects(release, check) := {message |
	some messages in [_wrong_run(release, check), _wrong_result(check), _wrong_image(release, check)]
	some message in messages
}

# `gh run list` without a workflow looks for any that ran for the commit.
_accepts_any_workflow(release, check) if {
	data.lib.ci.is_github(release.job)
	check.pipeline == ""
}

# Main branch pipelines and their images

_main_names := {data.lib.run_checks.name(pipeline) | some pipeline in data.lib.pipelines.main}

_released_images(id) := {image | some image in _published_images[id]}

_published_images[publication.pipeline] contains publication.publish.image if {
	some publication in data.lib.releases.final_tags
	is_string(publication.publish.image)
}

_built_by(name) := {image | some image in _built_images[name]}

# Name of a main branch pipeline -> the images that it builds.
_built_images[name] contains build.image if {
	some id, pipeline in data.lib.pipelines.main
	name := data.lib.run_checks.name(pipeline)
	some job in data.lib.pipelines.jobs(id)
	job.builds != []
	is_array(job.builds)
	some build in job.builds
	is_string(build.image)
}

# --- Messages ---

_no_check_finding(release) := {
	"subject": release.pipeline, "message": message, "at": release.at, "absent": _absent_before(release),
	"fix": fix, "example": example, "fix_at": _fix_at(release), "items": ["check"], "missing": true,
} if {
	message := sprintf(
		"Pipeline `%v` %v without checking that the main branch pipeline passed for this commit.",
		[data.lib.pipelines.name(release.pipeline), release.what],
	)
	[fix, example] := _advice(release)
}

_invalid_check_finding(release, check, defect) := {
	"subject": release.pipeline, "message": message, "at": check.at, "absent": _absent,
	"fix": fix, "example": example, "items": data.lib.items.quoted("check", defect),
} if {
	message := data.lib.reasons.added("An untested commit can be released", defect)
	[fix, example] := _advice(release)
}

_no_tests_finding(release, check) := {
	"subject": release.pipeline, "message": message, "at": check.at, "fix": fix,
	"absent": array.concat(_absent, ["job.pipeline"]), "items": ["check: no-tests"],
} if {
	message := sprintf("The check is for pipeline `%v`, in which no recognized test can fail.", [
		check.pipeline,
	])
	fix := sprintf("Run the tests in pipeline `%v`, or check a pipeline that runs them.", [check.pipeline])
}

_other_revision_finding(job, creation) := {
	"subject": job.pipeline, "message": message, "at": creation.at, "fix": fix, "items": items,
} if {
	fix := _revision_fix(job)
	message := sprintf(
		"Pipeline `%v` creates a %v at `%v`, not at the commit of the run.",
		[data.lib.pipelines.name(job.pipeline), creation.what, creation.revision],
	)
	items := data.lib.items.named("revision", [creation.revision])
}

# The check is for a pipeline that does not run on pushes, or for another commit.
_wrong_run(release, check) := array.concat(
	[message |
		is_string(check.pipeline)
		not check.pipeline in _main_names
		not _accepts_any_workflow(release, check)
		message := sprintf("The check is for pipeline `%v`, which does not run on pushes.", [check.pipeline])
	],
	[message |
		is_string(check.by)
		check.by != "revision"
		message := "The check does not look for the commit that is released."
	],
)

# The check can succeed without a successful run.
_wrong_result(check) := array.concat(
	data.lib.run_checks.accepted_failures(check),
	[doubt.message | is_array(check.doubts); some doubt in check.doubts],
)

# The check is for a pipeline that does not build the released image, although another one does.
_wrong_image(release, check) := [message |
	is_string(check.pipeline)
	built := _built_by(check.pipeline)
	count(built) > 0
	some released in _released_images(release.pipeline)
	not released in built
	some other in _main_names
	released in _built_by(other)
	message := sprintf("The check is for pipeline `%v`, which does not build `%v`.", [
		check.pipeline, released,
	])
]

_tag_or_release(pipeline) := "release" if {
	every start in pipeline.starts { [start.cause, object.get(start, "event", "")] != ["tag", "push"] }
	data.lib.ci.is_github(pipeline)
} else := "tag"

# The evidence that was searched. If it could not be read, the result is unknown instead of failed.
_absent := [
	"job.run_checks", "job.after", "job.builds", "job.tag_creations.what", "pipeline.name",
	"pipeline.starts",
]

# An earlier job calls a workflow that was not read, and may run the tests.
_absent_before(release) := array.concat(_absent, ["job.checks" |
	some job in data.lib.jobs.before(release.job)
	job.checks == null
	not _only_lints(job)
])

_only_lints(job) if {
	is_array(job.unread)
	count(job.unread) == 1
	file := regex.replace(lower(job.unread[0].command), `^[^@]*/|@.*`, "")
	regex.match(`^([a-z]+[_-])?lint(er|ing)?\.ya?ml$`, file)
	not regex.match(`build|check|spec|test|unit|verif`, concat(" ", [file, lower(job.name)]))
}

# --- Fixes ---

# The fix and its example.  When a push starts the release, no run for its commit has finished yet, so a check
# of other runs would always fail.
_advice(release) := [fix, ""] if {
	data.lib.ci.is_github(release.job)
	data.lib.pipelines.main[release.pipeline]
	fix := sprintf("Run the tests in a job of this workflow, and add that job to `needs` of job `%v`. %v", [
		data.lib.github_actions.job_key(split(release.job.name, "/")[0]), data.lib.fixes.guide("build"),
	])
} else := _check_advice[release.pipeline]

# The fix changes the pipeline, not a script or action that the job runs.
_fix_at(release) := release.at if {
	release.at.source == release.job.at.source
} else := release.job.at

# Pipeline -> the fix and example that add a check before its first releasing jobs.
_check_advice[pipeline] := [fix, example] if {
	some pipeline, releases in _releases_of
	main := _pipeline_to_check(min(releases))
	all := {release.job | some release in releases}
	names := {job.name | some job in all}
	first := {job.name | some job in all; count(_earlier_names(job) & names) == 0}
	jobs := [pair[1] | some pair in {[job.name, job] | some job in all; job.name in first}]
	fix := sprintf("Before %v, verify that pipeline `%v` succeeded for the commit of this run.", [
		data.lib.words.code(first), main,
	])
	example := data.lib.ci.run_check(jobs, main)
}

_releases_of[release.pipeline] contains release if some release in _releases

_earlier_names(job) := {data.lib.fixes.name(id) | is_array(job.after); some id in job.after}

_revision_fix(job) := "Create the tag at the commit of the run (`$GITHUB_SHA`)." if {
	data.lib.ci.is_github(job)
} else := "Create the tag at the commit of the run: `revision: ${CI_COMMIT_SHA}`." if {
	data.lib.ci.is_gocdnext(job)
} else := "Create the tag at the commit of the run."

# The pipeline that the new check names

# The main branch pipeline that builds the released image, or any other if none does.
_pipeline_to_check(release) := building[0] if {
	building := sort({name | some image in _released_images(release.pipeline); some name in _builders[image]})
	count(building) > 0
	not _only_builds(release, building[0])
} else := min(_testing_names) if {
	data.lib.ci.is_github(release.job)
	count(_testing_names) > 0
} else := min(_names_on_main) if {
	count(_names_on_main) > 0
} else := sort(_main_names)[0] if {
	count(_main_names) > 0
} else := "main"

# Image -> the names of the main branch pipelines that build it.
_builders[image] contains name if {
	some name, images in _built_images
	some image in images
}

# Another workflow runs the tests, and builds no image for which its check could be rejected.
_only_builds(release, name) if {
	data.lib.ci.is_github(release.job)
	_checks_untested_pipeline(release, {"pipeline": name})
	count(_built_by(min(_testing_names))) == 0
}

_testing_names contains data.lib.run_checks.name(pipeline) if {
	some id, pipeline in data.lib.pipelines.main
	_runs_on_main(pipeline)
	some job in data.lib.pipelines.jobs(id)
	is_array(job.checks)
	some check in job.checks
	check.of == "tests"
}

_names_on_main contains data.lib.run_checks.name(pipeline) if {
	some pipeline in data.lib.pipelines.main
	_runs_on_main(pipeline)
}

# Some workflows only run for pushes to a branch such as `staging`.
_runs_on_main(pipeline) if {
	some start in pipeline.starts
	start.cause == "push"
	object.get(start, "branches", []) == []
}

_runs_on_main(pipeline) if {
	some start in pipeline.starts
	start.cause == "push"
	some branch in start.branches
	branch in {"main", "master", "trunk", "**"}
}
