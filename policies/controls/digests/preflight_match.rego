# METADATA
# title: The release digest is verified before each production deployment
# description: |
#   - The deployment job can make this check itself, or wait for another job that makes it.
#   - A check does not count if the CI system ignores it. For example, gocdnext ignores
#     `require-digest-match` if the plugin's name includes its registry.
#   - No comparison is needed if a run deploys the digest that it built, because no tag is involved. However,
#     if another pipeline has already released the image and deployed it to staging, the run must not build
#     the image again. The result is unknown if that build or deployment was not read.
#   - An image that the run builds and transfers in an artifact counts as its own build.
#   - Deployments without an image are not evaluated.
#   - The result is unknown if an unread command deploys, and an unread job may push an image for it.
#   - It is also unknown if an earlier script that was not read has the image or a registry login.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A moved release tag is not detected before a production deployment
#   summary: >-
#     Before a production deployment, a job must check that the release tag still points to the released
#     digest. The job must fail if the tag has moved.
#   severity: high
#   step: 3
#   prerequisite: 2
#   safeguard: true
#   aspects: [design]
#   subjects: [job.pipeline]
#   subjects_description: jobs that deploy to production
#   reads: [job.after, job.digest_checks, job.touches.namespace]
#   looks_up:
#     - absent repository.remote
#     - absent hosted_repository.server
#     - absent job.pipeline
#     - absent job.digest_checks
#     - absent job.builds
#     - absent job.publishes
#     - absent job.tag_creations
#     - absent pipeline.starts
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [threat-G, threat-H]
#     ssdf-1.1: [PS.3.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(iii)]
#     nis2-2024-2690: [6.4.2]
#   remediation: |
#     Add a job that checks whether the release tag still points to the released digest. Make the deployment
#     wait for this job.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.preflight
#     GitHub Actions: data.lib.examples.github_actions.preflight
#   examples:
#     passes: |
#       variables: {TAG: v1.4.0, RELEASED_DIGEST: "sha256:4c9a..."}
#       script:
#         - now=$(crane digest "ghcr.io/my-org/my-app:$TAG")
#         - test "$now" = "$RELEASED_DIGEST" || exit 1
#     fails: |
#       script:
#         - crane digest "ghcr.io/my-org/my-app:$TAG"    # the digest is not compared
#   added_in: "0.1.0"
package controls.digests.preflight_match

import future.keywords.not

subjects contains id if some id, _ in data.lib.jobs.deploys_images_to_production

subjects contains id if some id in data.lib.jobs.undecided.images

subjects contains doubt.subject if some doubt in data.lib.deployed_images.hidden

failures contains doubt if some doubt in data.lib.deployed_images.hidden

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": _absent(id, job),
	"fix": advice.fix, "example": advice.example,
	"values": ["unchecked"], "items": ["digest-check"], "missing": true,
} if {
	some id, job in _by_release
	checks := _checks(job)
	count(checks) == 0
	advice := _advice(id, job)
	message := sprintf("Job `%v` deploys to production without a check of the release digest%v.", [
		job.name, _unless_script(id),
	])
}

failures contains {
	"subject": id, "message": message, "at": check.at, "absent": ["job.digest_checks"],
	"items": ["digest-check: no-effect"],
} if {
	some id, job in _by_release
	checks := _checks(job)
	count([made | some made in checks; made.honoured == true]) == 0
	some check in checks
	unchecked := sprintf("The digest check before job `%v` has no effect", [job.name])
	message := data.lib.reasons.added(unchecked, check.why)
}

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": ["unread origins"],
	"values": ["new-build"], "items": ["new-build"], "missing": true,
} if {
	some id, job in data.lib.jobs.deploys_images_to_production
	not _by_release[id]
	not job.pipeline in _possible_staging
	count([check | some check in _checks(job); check.honoured == true]) == 0
	some pipeline in _possible_releases
	data.lib.scope.repository_of(pipeline) == data.lib.scope.repository_of(id)
	message := sprintf("Job `%v` deploys a new build, but `%v` may release the image and test it in staging.", [
		job.name, data.lib.pipelines.name(pipeline),
	])
}

_possible_staging contains pipeline if some pipeline in _staging_pipelines

# The job calls a workflow for deployments, and its target is not known to be production.
_possible_staging contains job.pipeline if {
	some job in input.job
	job.touches in {null, []}
	some called in job.inputs
	called.type == "workflow"
	_suggests_staging(lower(concat(" ", [job.name, regex.replace(called.name, `^[^@]*/|@.*`, "")])))
}

_suggests_staging(text) if {
	contains(text, "deploy")
} else if data.lib.stages.is_clearly_mentioned(text)

_possible_releases := {pipeline | some pipeline in _possible_staging; _may_release(pipeline)}

_may_release(pipeline) if {
	some publication in data.lib.releases.publications
	publication.pipeline == pipeline
} else if {
	some job in data.lib.pipelines.jobs(pipeline)
	job.publishes == null
} else if {
	count(data.lib.pipelines.jobs_with(pipeline, "publishes")) == 0
	some job in data.lib.pipelines.jobs(pipeline)
	job.possible_release
}

_unless_script(id) := sprintf(", unless `%v` contains one. This script was not read", [script]) if {
	script := _earlier_script(id)
} else := ""

_earlier_script(id) := min({touch.earlier_script | some touch in _deployments[id]}) if {
	every touch in _deployments[id] { is_string(touch.earlier_script) }
}

# Step 1 of the starter deploys the digest of a run's own build, and has a check only for gocdnext.
_advice(id, job) := data.lib.starter.sign_or(job, {"fix": _fix(id, job), "example": ""}) if {
	_fix(id, job) != ""
} else := data.lib.starter.sign_or(job, data.lib.general_fixes.preflight(job)) if {
	data.lib.ci.is_gocdnext(job)
} else := data.lib.general_fixes.preflight(job)

# A run that deploys its own build needs no comparison.
_fix(id, job) := data.lib.digest_fixes.kamal if {
	{touch.tool | some touch in _deployments[id]} == {"kamal"}
	not _skips_staging(id, job)
} else := sprintf("Deploy the digest that job `%v` pushes. %v", [
	input.job[first].name, "The result of `digests.deploy_by_digest` explains how.",
]) if {
	data.lib.ci.is_github(job)
	jobs := data.lib.deployed_images.pushers_before(id)
	first := array.concat(sort(jobs & _pushing_applications), sort(jobs))[0]
	not _skips_staging(id, job)
} else := ""

_pushing_applications contains id if {
	some id, images in data.lib.deployed_images.pushed_by
	some image in images
	not data.lib.digest_fixes.is_base(image.image)
}

# Jobs that can deploy another image than the one that their run built: id -> job.
_by_release[id] := job if {
	some id, job in data.lib.jobs.deploys_images_to_production
	some touch in _deployments[id]
	not _deploys_own_build(touch, id)
}

# Another pipeline releases the image and tests it in staging, so a new build is not the release.
_by_release[id] := job if {
	some id, job in data.lib.jobs.deploys_images_to_production
	_skips_staging(id, job)
}

_skips_staging(id, job) if {
	not job.pipeline in _staging_pipelines
	data.lib.scope.repository_of(id) in _staging_releases
}

_staging_releases contains data.lib.scope.repository_of(publication.pipeline) if {
	some publication in data.lib.releases.publications
	publication.pipeline in _staging_pipelines
}

_staging_pipelines contains job.pipeline if {
	some id, job in data.lib.jobs.deploys
	not data.lib.jobs.deploys_production[id]
}

# Job -> its deployments of images to production.
_deployments[id] := touches if {
	some id, job in data.lib.jobs.deploys_images_to_production
	touches := [touch |
		some touch in data.lib.jobs.deployments(job)
		data.lib.jobs.deploys_images(touch)
		data.lib.jobs.on_production(touch)
	]
}

_deploys_own_build(touch, id) if {
	count(touch.images) > 0
	every setting in touch.images {
		setting.form != "tag"
		object.get(setting, "why", "") == ""
		_is_own_build(setting.trace, input.job[id])
	}
}

# The key `deploy` of gocdnext sets no image, but another tool in the same job can.
_deploys_own_build(touch, id) if {
	data.lib.jobs.is_marker(touch)
	some other in _deployments[id]
	not data.lib.jobs.is_marker(other)
}

_is_own_build(trace, job) if {
	trace.kind == "build"
	_is_in_run(trace.job, job)
} else if {
	trace.kind == "artifact"
	_is_in_run(trace.job, job)
	input.job[trace.job].builds[0]
} else if {
	trace.kind == "promotion"
	_is_in_run(trace.job, job)
	is_array(input.job[trace.job].publishes)
	sources := [publish.source | some publish in input.job[trace.job].publishes; publish.by == "promotion"]
	{source.kind | some source in sources} == {"build"}
	every source in sources { _is_in_run(source.job, job) }
}

_is_in_run(id, job) if startswith(id, concat("", [job.pipeline, "/"]))

# A value of unknown origin can be the digest that the run built.
_absent(id, job) := ["job.digest_checks", "unread origins"] if {
	{setting.trace.kind | some touch in _deployments[id]; some setting in touch.images} == {"unknown"}
	count([image | some image in data.lib.deployed_images.pushed_before(id); _has_digest(image.job, id)]) > 0
} else := ["job.digest_checks", "unread origins"] if {
	{setting.trace.kind | some touch in _deployments[id]; some setting in touch.images} == {"unknown"}
	some other in data.lib.jobs.up_to(id)
	input.job[other].publishes == null
} else := ["job.digest_checks", "unread origins"] if {
	every touch in _deployments[id] { {_is_local_copy(each.trace) | some each in touch.images} == {true} }
	count(data.lib.jobs.before(job)) > 0
} else := ["job.digest_checks", "unread checks"] if {
	_earlier_script(id)
} else := _unread_checks(id)

# Only the job and those that it waits for can make the check.  `job.pipeline` stands for missing jobs.
_unread_checks(id) := ["job.pipeline"] if {
	count(data.lib.jobs.up_to(id) - _with_read_checks) == 0
} else := ["job.digest_checks"]

_with_read_checks := {id | some id, job in input.job; is_array(job.digest_checks)}

# The digest belongs to an image without a registry, which a job can load from an artifact of its run.
_is_local_copy(trace) if {
	trace.kind == "promotion"
	is_array(input.job[trace.job].publishes)
	sources := {publish.source.text | some publish in input.job[trace.job].publishes}
	{regex.match(`^[a-z0-9_.-]+(:[^/]+)?$`, source) | some source in sources} == {true}
} else := false

# The job that deploys can read the digest of a build.
_has_digest(builder, id) if {
	builder == id
} else if {
	is_array(input.job[builder].builds)
	some build in input.job[builder].builds
	concat("", [build.digest_output, object.get(build, "digest_artifact", "")]) != ""
}

_has_checks if {
	some job in input.job
	job.digest_checks[0]
}

# The digest checks in the job and in the jobs that it waits for.
_checks(job) := [check |
	_has_checks
	some other in array.concat([job], [earlier | some earlier in data.lib.jobs.before(job)])
	is_array(other.digest_checks)
	some check in other.digest_checks
] if {
	is_array(job.after)
}
