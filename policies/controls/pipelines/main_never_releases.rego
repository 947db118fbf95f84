# METADATA
# title: Pushes alone do not release or change production
# description: |
#   - An image counts as a release if it has a release tag, `latest`, or a mutable tag that production runs.
#     The result is unknown if the files do not show the tag, or if an unread build can reach a registry.
#   - `latest` is allowed for an image such as `shop-staging`, if production has `shop` or `shop-prod`.
#   - A workflow with `workflow_run` counts if a push to a branch starts the other workflow. So does a
#     workflow that a job of the same repository dispatches after a push, without an approval.
#   - A gocdnext pipeline without `when` runs on pushes. Release and production pipelines therefore need
#     `when`.
#   - In GitHub Actions, the control accepts a job that waits for an environment with required reviewers. It
#     also accepts release-please, because a person decides to release by merging that tool's pull request.
#     This does not cover a deployment, dispatch or tag that also occurs without a release. If the
#     conditions do not show this, the result is unknown.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A push or merge can trigger a release or change production
#   summary: >-
#     Pipelines that run on pushes must not change production or create tags or releases. They must not
#     publish images with a release tag or `latest`. In GitHub Actions, all of this is allowed after an
#     approval.
#   severity: high
#   aspects: [design]
#   processes: [gated]
#   subjects: [pipeline.starts]
#   subjects_description: pipelines that run on pushes
#   reads:
#     - job.pipeline
#     - job.publishes
#     - job.tag_creations.tool
#     - job.tag_creations.what
#     - job.touches
#     - job.touches.production
#     - absent job.gates
#     - absent job.approved
#     - absent pipeline.starts.sender
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.32]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     In this pipeline, use the commit hash as the image tag. Move jobs that release or deploy to a pipeline
#     that starts only manually.
#   remediation_examples:
#     gocdnext: |
#       jobs:
#         build:
#           with:
#             tags: main-${CI_COMMIT_SHORT_SHA}
#     GitHub Actions: |
#       - uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
#         with:
#           push: true
#           tags: ghcr.io/my-org/my-app:main-${{ github.sha }}
#   examples:
#     passes: |
#       with: {tags: "main-${CI_COMMIT_SHORT_SHA}", push: "true"}
#     fails: |
#       with: {tags: "v1.2.3", push: "true"}    # publishes a release after every merge
#   added_in: "0.1.0"
package controls.pipelines.main_never_releases

import future.keywords.not

# --- Rule ---

# The resources are the pipelines that a push starts: directly, after another workflow, or by a dispatch.
subjects contains id if some id, _ in data.lib.pipelines.main

subjects contains id if some id in _after_pushes

subjects contains id if some id, _ in _senders

# Without an approval, such a pipeline must not create a tag or release.
failures contains finding if {
	some id, job in data.lib.jobs.with_tag_creations
	job.pipeline in subjects
	some creation in job.tag_creations
	not _is_approved_action(id, job, creation)
	finding := _tag_finding(id, job, creation)
}

# It must not publish an image with a release tag or `latest`.
failures contains finding if {
	some id, job in data.lib.jobs.with_publishes
	job.pipeline in subjects
	some publish in job.publishes
	not _is_approved_action(id, job, publish)
	_may_be_release(publish)
	finding := _release_image_finding(id, job, publish)
}

# It must not change production.
failures contains finding if {
	some id, job in data.lib.jobs.with_touches
	job.pipeline in subjects
	changes := _unapproved_changes(id, job)
	changes != []
	not _is_reviewed(job)
	some touch in changes
	finding := _production_finding(id, job, touch)
}

# It must not publish a mutable tag that production runs.
failures contains finding if {
	some id, job in data.lib.jobs.with_publishes
	job.pipeline in subjects
	some publish in job.publishes
	publish.tag_kind == "moving"
	_has_deployed_tag(publish)
	not _is_approved_action(id, job, publish)
	finding := _deployed_image_finding(id, job, publish)
}

# The result is unknown if the files do not show the tag of a published image.
failures contains finding if {
	some id, job in data.lib.jobs.with_publishes
	job.pipeline in subjects
	some publish in job.publishes
	publish.unresolved
	not _is_approved_action(id, job, publish)
	not _is_for_other_stage(publish)
	finding := _unknown_tag_finding(job, publish)
}

# The result is unknown if a build that was not read may publish a release.
failures contains finding if {
	some pipeline in subjects
	some id, job in data.lib.pipelines.jobs(pipeline)
	job.possible_release
	_unapproved_jobs[id]
	job.publishes == []
	finding := _possible_release_finding(job)
}

# --- Conditions ---

# Pipelines that a push starts indirectly

# Workflows that start when a workflow for pushes has ended.
_after_pushes contains id if {
	some id, pipeline in data.lib.pipelines.judged
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.follows_push == true
}

# Workflow -> the jobs that dispatch it after a push, if no push starts it in another way.
_senders[id] contains start.sender if {
	some id, starts in _dispatches
	some start in starts
}

_dispatches[id] contains start if {
	some id, pipeline in data.lib.pipelines.judged
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.sender_cause == "push"
	data.lib.scope.repository_of(start.sender) == data.lib.scope.repository_of(id)
	not _is_approved_action(start.sender, input.job[start.sender], start)
	not data.lib.pipelines.main[id]
	not id in _after_pushes
}

# Approvals

# An action is a command of the job that creates a tag, publishes, deploys or dispatches a workflow.
_is_approved_action(id, job, action) if {
	_is_approved(id, job)
	not _may_skip_release(job, action)
}

_is_approved(_, job) if {
	data.lib.ci.is_github(job)
	data.lib.gates.approved(job)
}

# The job is part of a release that starts with the merge of a pull request by release-please.
_is_approved(id, job) if {
	some other in _release_please_jobs
	is_array(job.after)
	other in array.concat([id], job.after)
	data.lib.ci.is_github(job)
}

# The job depends only on release-please, and this action can also run if release-please creates no release.
_may_skip_release(job, action) if {
	some field in ["without_release", "possibly_without_release"]
	action.at in job[field]
	not action.needs_release
	not startswith(object.get(action, "tool", ""), "release-please")
	not data.lib.gates.approved(job)
}

_release_please_jobs contains id if {
	some id, job in data.lib.jobs.with_tag_creations
	some creation in job.tag_creations
	startswith(creation.tool, "release-please")
}

_is_reviewed(job) if {
	data.lib.ci.is_github(job)
	data.lib.gates.reviewed(job)
}

_unapproved_jobs[id] := job if {
	some pipeline in subjects
	some id, job in data.lib.pipelines.jobs(pipeline)
	not _is_approved(id, job)
}

# The unapproved commands of a job that change production. `touches` also contains those that only read it.
_unapproved_changes(id, job) := [change |
	some change in job.touches
	is_string(change.verb)
	change.verb != "observe"
	data.lib.jobs.on_production(change)
	not _is_approved_action(id, job, change)
]

# Images

# The tag of a reference in a secret is empty here, and can be `latest`.
_may_be_release(publish) if {
	_has_release_tag(publish)
} else if {
	publish.tag_kind == "moving"
	publish.tag == ""
	not publish.for_stage
}

_has_release_tag(publish) if publish.tag_kind == "release"

_has_release_tag(publish) if {
	publish.tag == "latest"
	not _has_stage_repository(publish)
}

# Production runs this tag. Other rules report `latest` and unknown tags.
_has_deployed_tag(publish) if {
	not publish.for_stage
	not publish.tag in {"", "latest"}
	not contains(publish.tag, "$")
	data.lib.releases.is_deployed(publish)
}

# A build file can give the same name and tag to the images of all environments.
_is_for_other_stage(publish) if {
	publish.for_stage
	[publish.image, publish.tag] != ["${image}", ""]
}

# Only other stages publish the image, and only the stage distinguishes its name from that of another image.
_has_stage_repository(publish) if {
	publish.for_stage
	data.lib.stages.is_other(_image_path(publish.image))
	not _image_path(publish.image) in _paths_without_stage
	_product_words(_image_path(publish.image)) in {_product_words(path) | some path in _paths_without_stage}
}

# The words of an image path that do not name a stage: `shop-staging` and `shop-prod` both give `["shop"]`.
_product_words(path) := [word |
	some word in regex.split(`[^a-z0-9]+`, path)
	not data.lib.stages.is_name(word)
	not data.lib.stages.is_production_name(word)
	word != ""
]

_paths_without_stage contains _image_path(publish.image) if {
	some job in data.lib.jobs.with_publishes
	some publish in job.publishes
	not publish.for_stage
}

# The name of an image without its registry, owner and variables.
_image_path(image) := regex.replace(image, `^([^/]*[.$][^/]*/)?[^/]*/|\$\{[^}]*\}+`, "")

# --- Messages ---

_tag_finding(id, job, creation) := {
	"subject": job.pipeline, "message": message, "at": creation.at,
	"absent": absent, "fix": fix,
	"values": ["tag", _on_merges(job), creation.what], "items": items,
} if {
	absent := _absent(id, job, creation)
	message := sprintf("%v and creates a %v.", [_trigger(job), creation.what])
	fix := _move_fix(id, job, "release")
	items := data.lib.items.named("creates", [creation.what])
}

_release_image_finding(id, job, publish) := {
	"subject": job.pipeline, "message": message, "at": publish.at, "absent": absent,
	"fix": fix, "example": example,
	"values": ["image", _on_merges(job), data.lib.releases.reference(publish)], "items": items,
} if {
	unread := array.concat(_unread_tag(publish), _sent_tag(job, publish))
	absent := array.concat(_absent(id, job, publish), unread)
	message := sprintf("%v and publishes %v.", [
		_trigger(job), data.lib.releases.describe(publish),
	])
	example := data.lib.ci.commit_tag(id, job, publish)
	fix := _tag_fix(id, job, publish, example)
	items := data.lib.items.named("image", [publish.image, publish.tag_kind])
}

_production_finding(id, job, touch) := {
	"subject": job.pipeline, "message": message, "at": touch.at,
	"absent": absent, "fix": fix, "fix_at": _fix_location(id, job, touch),
	"needs": data.lib.ci.gate_needs(id, job), "edit": data.lib.ci.gate_edit(id, job),
	"values": ["change", _on_merges(job), data.lib.platforms.program_name(touch)], "items": items,
} if {
	fix := _production_fixes[id]
	absent := _absent(id, job, touch)
	program := data.lib.platforms.program(touch)
	message := sprintf("%v and changes production with %v.", [_trigger(job), program])
	items := data.lib.items.named("production", [touch.verb, data.lib.platforms.program_name(touch)])
}

_deployed_image_finding(id, job, publish) := {
	"subject": job.pipeline, "message": message, "at": publish.at, "absent": _absent(id, job, publish),
	"fix": "Deploy the image to production by its digest, or by a tag that only a release sets.",
	"values": ["deployed-image", _on_merges(job), data.lib.releases.reference(publish)], "items": items,
} if {
	message := sprintf("%v and publishes %v, which production runs.", [
		_trigger(job), data.lib.releases.describe(publish),
	])
	items := data.lib.items.named("deployed-image", [publish.image, publish.tag_kind])
}

_unknown_tag_finding(job, publish) := {
	"subject": job.pipeline, "message": message, "at": publish.at, "absent": ["unread origins"],
	"fix": "Write the tag into the pipeline file, or begin it with a literal prefix such as `main-`.",
	"values": ["unresolved", _on_merges(job), data.lib.releases.reference(publish)], "items": items,
} if {
	message := sprintf("%v and publishes %v. This tag may be `latest` or a version.", [
		_trigger(job), data.lib.releases.describe(publish),
	])
	items := data.lib.items.named("image", [publish.image, "unknown"])
}

_possible_release_finding(job) := {
	"subject": job.pipeline, "message": message, "at": job.possible_release.at, "absent": ["unread origins"],
	"fix": "Specify the images and their tags in the workflow, or add the called repository to the audit.",
	"items": ["possible-release"],
} if {
	runs := trim_suffix(_trigger(job), ",")
	message := sprintf("%v. In `%v`, %v.", [runs, job.name, job.possible_release.message])
}

_trigger(job) := sprintf("Pipeline `%v` runs %v", [data.lib.pipelines.name(job.pipeline), _events(job)])

_events(job) := sprintf("after job `%v`, which a push starts,", [data.lib.fixes.name(sender)]) if {
	sender := min(_senders[job.pipeline])
} else := sprintf("after workflow `%v`, which a push starts,", [concat("` or `", names)]) if {
	not data.lib.pipelines.main[job.pipeline]
	names := {name |
		is_array(input.pipeline[job.pipeline].starts)
		some start in input.pipeline[job.pipeline].starts
		start.follows_push == true
		some name in {true: [start.source], false: split(start.source, ", ")}[start.source in _workflow_titles]
	}
} else := "on merges" if {
	_on_merges(job)
} else := "on pushes"

# Each trigger that counts as a push is the merge of a pull request.
_on_merges(job) if {
	is_array(input.pipeline[job.pipeline].starts)
	starts := [start | some start in input.pipeline[job.pipeline].starts; start.cause == "push"]
	count(starts) > 0
	every start in starts { start.event in {"pull_request", "pull_request_target"} }
} else := false

# The name of one workflow can also contain a comma.
_workflow_titles := {pipeline.title | some pipeline in input.pipeline}

# Evidence for `absent`. If it could not be read, the result is unknown instead of failed.

_absent(id, job, action) := array.concat(_unread_gate(job), _unread_conditions(id, action))

_unread_gate(job) := array.concat(data.lib.gates.undecided(job), _unread_dispatch(job.pipeline)) if {
	_senders[job.pipeline]
} else := data.lib.gates.undecided(job) if {
	data.lib.ci.is_github(job)
} else := []

_unread_conditions(id, action) := ["unread conditions" |
	job := input.job[id]
	action.at in job.possibly_without_release
	_is_approved(id, job)
]

_unread_dispatch(pipeline) := ["pipeline.starts.sender", "unread conditions"] if {
	every start in _dispatches[pipeline] { _unread_conditions(start.sender, start) != [] }
} else := ["pipeline.starts.sender"]

_unread_tag(publish) := [] if {
	_has_release_tag(publish)
} else := ["unread origins"]

# The job that dispatches the workflow can pass a commit as the tag.
_sent_tag(job, publish) := ["unread origins"] if {
	_senders[job.pipeline]
	contains(publish.tag, "$")
} else := []

# --- Fixes ---

# Job ID -> the fix for all of its changes to production.
_production_fixes[id] := fix if {
	some id, job in data.lib.jobs.with_touches
	job.pipeline in subjects
	fixes := [data.lib.fixes.by_credential(id, job), _move_fix(id, job, "production")]
	fix := [text | some text in fixes; text != ""][0]
}

# An environment belongs to the job, also if the command is in a script or an action.
_fix_location(id, job, touch) := job.at if {
	_unapproved_jobs[id]
	data.lib.ci.gate_needs(id, job) == "reviewers"
} else := touch.at

# An approved job has a finding only for an action that also runs without a release.
_move_fix(id, job, role) := "Require the output `release_created` of release-please in the step's `if`." if {
	not _unapproved_jobs[id]
} else := sprintf(
	"Move job `%v` to the %v pipeline, which starts only manually (%v).",
	[data.lib.fixes.name(id), role, data.lib.ci.manual_setting(job)],
) if {
	not data.lib.ci.is_github(job)
} else := data.lib.github_actions.approval_gate(id, job).fix if {
	role == "production"
} else := sprintf("Run job `%v` only manually, or give it an environment with required reviewers. %v", [
	data.lib.fixes.name(id), data.lib.settings.reviewers_plan,
])

_tag_fix(id, job, publish, example) := sprintf("Remove the tag `latest` from job `%v`. %v %v", [
	data.lib.fixes.name(id), "If the image has no other tag, use `${{ github.sha }}`.",
	"Anything that pulls `latest` then gets no new images.",
]) if {
	data.lib.ci.is_github(job)
	publish.tag == "latest"
} else := _move_fix(id, job, "release") if {
	example == ""
} else := sprintf(
	"Tag the image of job `%v` with the commit. Publish releases in a pipeline that starts only manually.",
	[data.lib.fixes.name(id)],
)
