# METADATA
# title: Release builds output the digest of the image they push
# description: |
#   - The job must declare an output for the digest.
#   - The job must also set this output. The `buildx` plugin of gocdnext, for example, sets no outputs.
#   - In GitHub Actions, the output of a step must also be listed in `outputs` of the job. A called workflow
#     must list the output again under `on.workflow_call.outputs`. An artifact with the digest also counts.
#   - The jobs of a matrix share their outputs, so each job needs its own output or artifact.
#   - A job needs no output if no later job can process the image, in its own pipeline or in another one.
#     The result is unknown if a job of another pipeline may deploy the image.
#   - A mutable tag such as `latest` counts as a release if a later job of the run deploys to production.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: Later release steps can process the wrong image
#   summary: >-
#     A release job that builds and pushes an image must pass its digest to later jobs. They can then scan,
#     sign and deploy exactly that image.
#   severity: high
#   step: 3
#   prerequisite: 2
#   safeguard: true
#   aspects: [design]
#   subjects: [job.builds, job.pipeline, job.publishes, job.tag_creations.what, pipeline.name]
#   subjects_description: jobs in release pipelines that build and push an image
#   reads: [job.builds]
#   looks_up:
#     - job.after
#     - absent job.touches
#     - absent repository.remote
#     - absent hosted_repository.server
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [threat-G]
#     ssdf-1.1: [PS.3.1]
#     iso27001-2022: [A.8.32]
#   remediation: |
#     Add an output for the digest to the job, and set this output after the push.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.digest_output
#     GitHub Actions: data.lib.examples.github_actions.digest_output
#   examples:
#     passes: |
#       build:
#         outputs: {digest: IMAGE_DIGEST}
#         script:
#           - docker buildx build --push -t ghcr.io/my-org/my-app:pre-${TAG} .
#           - echo "IMAGE_DIGEST=$(crane digest ghcr.io/my-org/my-app:pre-${TAG})" >> "$GOCDNEXT_OUTPUT_FILE"
#     fails: |
#       build:
#         uses: ghcr.io/klinux/gocdnext-plugin-buildx@v1
#         outputs: {digest: IMAGE_DIGEST}    # the buildx plugin of gocdnext does not set it
#   added_in: "0.1.0"
package controls.digests.build_exports_digest

import future.keywords.not

subjects contains id if some id, _ in _building

_building[id] := job if some id, job in data.lib.releases.building

_building[publication.id] := publication.job if {
	some publication in data.lib.releases.final_tags
	is_array(publication.job.builds)
	some build in publication.job.builds
	build.pushes == true
	publication.id in _before_production[publication.pipeline]
}

_building[id] := input.job[id] if {
	some [id, name] in data.lib.deployed_images.running
	data.lib.deployed_images.is_selected_by_manifests(id, name)
	some build in data.lib.jobs.with_builds[id].builds
	[build.image, build.pushes] == [name, true]
}

_before_production[job.pipeline] contains id if {
	some job in data.lib.jobs.deploys_production
	some id in job.after
}

failures contains {
	"subject": id, "message": message, "at": build.at, "absent": absent,
	"fix": advice.fix, "example": advice.example, "items": items, "missing": true,
} if {
	some id, job in _building
	some build in job.builds
	build.pushes == true
	build.digest_output == ""
	object.get(build, "digest_artifact", "") == ""
	not _is_combined(job, build)
	absent := _doubts(id, job, build)
	message := _message(job, build)
	advice := data.lib.starter.sign_or(job, data.lib.general_fixes.digest_output(job))
	items := data.lib.items.named("no-digest-output", [build.image])
}

# Undefined if no later job can use the image.
_doubts(id, job, build) := [] if {
	_has_later_user(id, job, build)
} else := ["job.touches"] if _is_left_to(_undecided_pipelines, id, job, build)

_has_later_user(id, job, _) if {
	some other_id, other in data.lib.pipelines.jobs(job.pipeline)
	other_id != id
	_may_follow(other_id, id)
	_may_use_image(other)
}

_has_later_user(_, job, _) if {
	some dispatch in job.dispatches
	not "build" in {value.trace.kind | some value in dispatch.values}
}

_has_later_user(id, job, build) if _is_left_to(_using_pipelines, id, job, build)

# Another pipeline can get the image only by its tag, unless this job or the manifests select the version.
_is_left_to(pipelines, id, job, build) if {
	some pipeline in pipelines[data.lib.scope.repository_of(id)]
	pipeline != job.pipeline
	not _deploys_digest(id, job, build)
	not data.lib.deployed_images.is_selected_by_manifests(id, build.image)
}

_using_pipelines[repository] contains job.pipeline if {
	some id, job in input.job
	job.builds == []
	_uses_existing_image(id, job)
	repository := data.lib.scope.repository_of(id)
}

# It is unknown whether a job of these pipelines deploys an existing image.
_undecided_pipelines[repository] contains job.pipeline if {
	some id in data.lib.jobs.undecided.change
	job := input.job[id]
	job.builds in {[], null}
	count(data.lib.deployed_images.pushers_before(id)) == 0
	_may_deploy_image(id, job)
	repository := data.lib.scope.repository_of(id)
}

_may_deploy_image(id, job) if {
	id in data.lib.jobs.undecided.images
} else if {
	is_array(job.touches)
	some touch in job.touches
	[touch.verb, touch.namespace] == ["change", null]
	data.lib.platforms.may_run_images(touch)
}

_uses_existing_image(id, job) if {
	count(data.lib.deployed_images.pushers_before(id)) == 0
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.deploys_images(touch)
} else if {
	count(data.lib.deployed_images.pushers_before(id)) == 0
	some field in ["attests", "publishes", "signs"]
	is_array(job[field])
	count(job[field]) > 0
}

_deploys_digest(id, job, build) if {
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.on_production(touch)
	is_array(touch.images)
	some image in touch.images
	[image.trace.kind, image.trace.job] == ["build", id]
	_is_digest_of(image.trace.text, job, build)
}

_is_digest_of(text, job, build) if {
	count(job.builds) == 1
} else if {
	some separator in [":", "@"]
	startswith(text, concat("", [build.image, separator]))
}

_may_follow(id, builder) if {
	input.job[id].after == null
} else if builder in data.lib.jobs.ordered_up_to(id)

_may_use_image(job) if {
	some field in ["attests", "dispatches", "publishes", "scans", "signs", "touches", "unread"]
	job[field] != []
}

# Another job combines the images of several platforms.  Only the digest of the result matters.
_is_combined(job, build) if {
	build.tags == []
	some other in data.lib.pipelines.jobs_with(job.pipeline, "publishes")
	is_array(other.publishes)
	some publish in other.publishes
	_is_result(publish, build)
}

_is_result(publish, build) if {
	publish.joined == true
	publish.image == build.image
}

# A variable contains the name of the result.
_is_result(publish, _) if {
	publish.by == "promotion"
	publish.tag == ""
}

_message(job, build) := sprintf("Job `%v` does not output the digest of `%v`.", [job.name, image]) if {
	build.declared_output == ""
	image := data.lib.releases.shown(build.image)
}

_message(job, build) := message if {
	is_string(build.declared_output)
	build.declared_output != ""
	message := sprintf("Job `%v` declares the output `%v` for the digest of `%v`, but does not set it.", [
		job.name,
		build.declared_output,
		data.lib.releases.shown(build.image),
	])
}
