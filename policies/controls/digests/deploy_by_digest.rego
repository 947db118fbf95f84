# METADATA
# title: Deployments use the digest of the image that was built
# description: |
#   - The control fails if a job sets a tag, or does not set the image at all. A tag beside a digest passes
#     only if the chart, rendered with both, uses the digest in each container of this image.
#   - The control fails if the digest is empty or hard-coded in the pipeline, or comes from a variable or a
#     tag. It also fails if the tag was pushed again after its digest was read.
#   - If a job looks up the digest of a tag and commits it, production still runs a digest. This finding is a
#     missing safeguard.
#   - A digest in a committed manifest or kustomization passes, as it does with Argo CD or Flux. So do
#     committed Helm values that pin all of their images. The result is unknown if the job first runs code
#     that `auditor` could not read.
#   - The control fails if a reference or a chart combines the name of one image with the digest of another.
#     Names that differ only before their last `/` can belong to a mirror, unless separate jobs build them.
#   - If the digest comes from another job, that job must be in `needs` and must declare the output.
#   - The digest must reach the deployed manifests. The control fails if the chart ignores the digest, or if
#     another Helm value turns the digest off. It fails if no manifest contains the image name. It also fails
#     if a post-renderer in the repository changes the images.
#   - If the job edits manifests, values or kustomizations with `sed`, `yq` or `envsubst`, `auditor` evaluates
#     the edited files. For a chart from outside the repository, it assumes that the chart uses the digest.
#   - If a job refers to an output that does not exist, GitHub Actions silently uses an empty value. Helm then
#     deploys the chart's default image.
#   - `auditor` also follows digests through artifacts and into Terraform variables.
#   - The result is unknown if the digest comes from a program, action, workflow or run that `auditor` could
#     not read.
#   - In GitHub Actions, images of other publishers in manifests are not evaluated.
#     The same applies to a Compose file that contains only such images.
#   - Deployments of source code, files or templates without an image are not evaluated. However, if the run
#     may push an image first, a template, script or task might run that image. The result is then unknown.
#   - If an unread script, action, workflow or manifest deploys after an image is pushed, `auditor` assumes
#     that it deploys this image. The control fails if no step obtains the digest or passes it on.
#     Otherwise, the result is unknown. It is also unknown if the script is named after a static site.
#   - The same applies to an unread reference if another workflow pushes the image, and neither workflow
#     handles a digest. The result is unknown if names indicate infrastructure, such as monitoring or a proxy.
#   - The control fails if an unknown deployment command receives a tag in `--image` or `--image-tag`.
#     An unread workflow is assumed to deploy the tag in its inputs or in a template such as `prod.tmpl`.
#   - `auditor` assumes that platforms pull tags if a job only pushes, or all pushed tags are mutable.
#   - Terraform, Pulumi and ECS tasks also deploy if their code has a first-party image. So does any command
#     that receives a value such as `IMAGE_TAG`, or follows the workflow that pushes.
#   - The result is unknown if a Terraform module builds an image, or if another workflow pushes an image for
#     the event that starts a deploy hook or an unread script.
#   - The result is unknown if an unread command deploys, and an unread job may push an image for it.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A deployment can run a different image than the one that was built
#   summary: >-
#     Jobs that deploy to staging or production must reference the image by digest. The digest must come from
#     the build, a promotion, a digest check or a committed file. It must not be looked up during the
#     deployment.
#   severity: critical
#   step: 3
#   prerequisite: 2
#   safeguard: false
#   essential: [deployed_by_digest]
#   aspects: [design]
#   subjects: [job.pipeline]
#   subjects_description: jobs that deploy images to staging or production
#   reads: [job.touches]
#   looks_up:
#     - absent repository.remote
#     - absent hosted_repository.server
#     - absent job.builds
#     - absent job.publishes
#     - absent job.digest_checks
#     - absent job.after
#     - absent job.releases
#     - absent chart
#     - absent pipeline.starts
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.8, CC8.1]
#     slsa-1.2: [threat-G, threat-H]
#     ssdf-1.1: [PS.3.1]
#     cis-sscs-1.0: [5.1.7]
#     pci-4.0.1: [6.5.1]
#     iso27001-2022: [A.8.19, A.8.32]
#     dora-2024-1774: [17(1)(c)(iii)]
#     nis2-2024-2690: [6.4.2]
#   remediation: |
#     Set the digest instead of the tag. Take the digest from the output of a job that is listed in `needs`.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.by_digest
#     GitHub Actions: data.lib.examples.github_actions.by_digest
#   examples:
#     passes: |
#       command: upgrade my-app charts/my-app -n prod --set image.digest=${{ needs.preflight.outputs.digest }}
#     fails: |
#       command: upgrade --install my-app charts/my-app -n prod --set image.tag=${TAG}
#   added_in: "0.1.0"
package controls.digests.deploy_by_digest

import future.keywords.not

subjects contains id if some id, _ in data.lib.jobs.deploys

subjects contains id if some id in data.lib.jobs.undecided.images

subjects contains doubt.subject if some doubt in data.lib.deployed_images.hidden

failures contains doubt if some doubt in data.lib.deployed_images.hidden

subjects contains deployment.job if some deployment in (_unclear | _tasks)

failures contains {
	"subject": deployment.job, "message": message, "at": at, "absent": ["unread origins"], "fix": _show_digest,
	"values": ["unclear", data.lib.platforms.program_name(deployment.touch)],
	"items": ["unknown-reference"],
} if {
	some deployment in _unclear
	at := deployment.touch.at
	message := sprintf("Job `%v` deploys with %v, and it is unknown how this references the image.", [
		input.job[deployment.job].name,
		data.lib.platforms.program(deployment.touch),
	])
}

failures contains {
	"subject": deployment.job, "message": message, "at": setting.at,
	"absent": _unread_chart(deployment, setting),
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some deployment in _deployments
	touch := deployment.touch
	is_array(touch.images)
	some setting in touch.images
	setting.form == "tag"
	not _is_outranked(deployment, setting)
	advice := data.lib.digest_fixes.deploy(deployment.job, touch, setting)
	message := _by_tag(deployment, setting)
	items := data.lib.items.named("tag", [setting.key])
}

failures contains object.union(_safeguard(deployment.touch, setting), {
	"subject": deployment.job, "message": message, "at": setting.at, "absent": absent,
	"fix": advice.fix, "example": advice.example,
	"values": ["origin", _is_staging_step(deployment)], "items": items,
}) if {
	some deployment in _deployments
	is_array(deployment.touch.images)
	some setting in deployment.touch.images
	setting.form in {"digest", "reference"}
	not setting.committed
	why := data.lib.traces.unsound(setting.trace)
	absent := data.lib.traces.absent(setting.trace)
	advice := _advice(deployment, setting)
	message := sprintf("%v sets %v to %v%v.", [_actor(deployment), _key(setting), why, _malformed(setting)])
	items := data.lib.items.named("digest", [setting.key, "from", setting.trace.kind])
}

# The chart gets a digest beside this tag, and uses it.
_is_outranked(deployment, setting) if {
	some key in _digests_beside(deployment.touch, setting)
	charts := [id | some release in _releases(deployment); some id in object.get(release, "rendered_as", [""])]
	count(charts) > 0
	every id in charts { _uses_digest(input.chart[id], key) }
}

# The digests for the same image as a tag, such as `image.digest` for `image.tag`.
_digests_beside(touch, setting) := {other.key |
	touch.tool == "helm"
	some other in touch.images
	other.form == "digest"
	lower(other.key) == concat("", [trim_suffix(lower(setting.key), "tag"), "digest"])
}

_releases(deployment) := [release |
	is_array(input.job[deployment.job].releases)
	some release in input.job[deployment.job].releases
	release.at == deployment.touch.at
]

_uses_digest(chart, key) if {
	chart.digest_value == key
	is_array(chart.containers)
	tagged := {_name(each) | some each in chart.containers; each.digest == ""}
	pinned := {_name(each) | some each in chart.containers; each.digest == chart.given_digest}
	count(pinned) > 0
	count(pinned & tagged) == 0
}

_name(container) := regex.replace(container.image, `(:[^:/@]*)?(@.*)?$`, "")

# An unread chart may use the digest. Without the source `helm`, the finding stays.
_unread_chart(deployment, setting) := ["chart", "job.releases"] if {
	count(_digests_beside(deployment.touch, setting)) > 0
	every release in _releases(deployment) { release.chart != "" }
} else := []

# If a job commits the digest that it looked up, production runs this digest even if the tag moves later.
_safeguard(touch, setting) := {"safeguard": true} if {
	data.lib.jobs.is_commit(touch)
	data.lib.traces.is_digest_of_tag(setting.trace)
} else := {}

failures contains {
	"subject": deployment.job, "message": message, "at": setting.at, "absent": ["unread origins"],
	"fix": "Apply the files in a job that runs no other code before the deployment.",
	"values": ["committed", _is_staging_step(deployment)], "items": items,
} if {
	some deployment in _deployments
	is_array(deployment.touch.images)
	some setting in deployment.touch.images
	setting.committed == "after_unread_code"
	message := sprintf("%v deploys a committed digest, but first runs unread code that can replace it.", [
		_actor(deployment),
	])
	items := data.lib.items.named("digest", [setting.key, "from", setting.trace.kind])
}

failures contains {
	"subject": deployment.job, "message": message, "at": setting.at, "fix": _first, "items": items,
} if {
	some deployment in _deployments
	is_array(deployment.touch.images)
	some setting in deployment.touch.images
	is_string(setting.why)
	setting.why != ""
	ineffective := sprintf("%v sets `%v`, but the setting has no effect", [_actor(deployment), setting.key])
	message := data.lib.reasons.added(ineffective, setting.why)
	items := data.lib.items.named("no-effect", [setting.key])
}

failures contains {
	"subject": deployment.job, "message": message, "at": touch.at,
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some deployment in _deployments
	touch := deployment.touch
	touch.images == []
	_alone(deployment.job, touch)
	advice := data.lib.digest_fixes.deploy(deployment.job, touch, {"key": "", "trace": {"text": ""}})
	message := sprintf("%v deploys with %v without %v, so %v.", [
		_actor(deployment),
		data.lib.platforms.program(touch),
		{true: "an option for the image", false: "setting the image"}[touch.tool == "helm"],
		_instead(touch),
	])
	items := data.lib.items.named("no-image", [data.lib.platforms.program_name(touch)])
}

failures contains {
	"subject": deployment.job, "message": message, "at": found.setting.at, "fix": fix, "items": items,
} if {
	some deployment in _deployments
	is_array(deployment.touch.images)
	some found in data.lib.digest_owners.in_deployment(deployment.job, deployment.touch)
	message := sprintf("%v deploys `%v` with the digest of `%v`, so the image cannot be pulled.", [
		_actor(deployment), found.name, found.owner,
	])
	fix := sprintf("Use the digest from the step that pushes `%v`. If another job does, add it to `needs`.", [
		found.name,
	])
	items := data.lib.items.named("digest-of-other-image", [data.lib.items.image(found.name)])
}

# The start of a message.  Messages are sorted by text, so those about production are first.
_actor(deployment) := sprintf("The staging step of job `%v`", [deployment.name]) if {
	_is_staging_step(deployment)
} else := sprintf("Job `%v`", [deployment.name])

_is_staging_step(deployment) if {
	data.lib.jobs.deploys_production[deployment.job]
	not data.lib.jobs.on_production(deployment.touch)
} else := false

# `image` also stands for options and arguments with other names.
_key(setting) := "the image" if {
	setting.key == "image"
} else := sprintf("`%v`", [setting.key])

_advice(deployment, setting) := {"fix": _show_digest, "example": ""} if {
	setting.trace.kind == "unknown"
} else := data.lib.digest_fixes.deploy(deployment.job, deployment.touch, setting)

_show_digest := concat(" ", [
	"Pass the digest from the step that pushes the image to the deployment, as `IMAGE@DIGEST`.",
	"If a workflow of another repository pushes the image, add that repository to the audit.",
])

_by_tag(deployment, setting) := message if {
	data.lib.jobs.moves_running_tag(deployment.touch)
	message := sprintf("Job `%v` moves a tag that a production workload runs.", [deployment.name])
} else := message if {
	data.lib.digest_fixes.is_only_pushed(deployment.touch)
	message := sprintf("Job `%v` only pushes an image, so a platform is assumed to pull it by tag.", [
		deployment.name,
	])
} else := message if {
	data.lib.digest_fixes.is_implied(deployment.touch, setting)
	message := sprintf("%v deploys with %v, which does not receive the digest of the pushed image.", [
		_actor(deployment), data.lib.platforms.program(deployment.touch),
	])
} else := sprintf("%v sets the image by tag in `%v`%v.", [
	_actor(deployment), setting.key, _besides(deployment.touch),
])

_instead(touch) := "the restarted Pods pull the tag in their manifest" if {
	touch.command == "restart"
} else := "the chart or a values file selects it" if {
	touch.tool == "helm"
} else := "a default is used" if {
	data.lib.platforms.of(touch) == "kubernetes"
} else := "the service pulls the one in its settings"

# Deployments that show no image, although their run pushes one and no other command of the job sets it.
_unclear contains {"job": id, "touch": touch} if {
	some id, job in data.lib.jobs.deploys_production
	not data.lib.jobs.deploys[id]
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.on_production(touch)
	data.lib.platforms.may_run_images(touch)
	_follows_image(id, touch)
}

_follows_image(id, touch) if {
	count(data.lib.deployed_images.pushed_before(id)) > 0
} else if {
	not touch.tool in {"aws", "az", "gcloud"} # without a known image, these usually copy files
	some earlier in data.lib.jobs.up_to(id)
	input.job[earlier].publishes == null
}

# The controls for releases assume that this request or unread script deploys the image of another pipeline.
_unclear contains {"job": id, "touch": touch} if {
	some id, job in data.lib.jobs.deploys_production
	not data.lib.jobs.deploys[id]
	some touch in data.lib.jobs.deployments(job)
	data.lib.platforms.may_run_images(touch)
	_is_hidden(touch)
	data.lib.deployed_images.has_assumed_image(id, touch)
}

_is_hidden(touch) if {
	touch.tool == "curl"
} else if touch.waits == "unknown"

_is_hidden(touch) if {
	data.lib.platforms.is_unread(touch)
	not touch.platform
}

# Changes that run an image once in production.
_tasks contains {"job": id, "name": job.name, "touch": touch} if {
	some id, job in data.lib.jobs.production
	some touch in job.touches
	[touch.verb, touch.platform] == ["change", "task"]
	data.lib.jobs.on_production(touch)
}

_deployments contains task if some task in _tasks

_first := concat(" ", [
	"First, make the chart or manifest use the digest that this job sets.",
	"See `auditor explain digests.chart_renders_digest`.",
])

_deployments contains {"job": id, "name": job.name, "touch": touch} if {
	some id, job in data.lib.jobs.deploys
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.deploys_images(touch)
	_judged(touch)
}

_judged(touch) if {
	data.lib.jobs.on_production(touch)
} else if data.lib.jobs.on_stage(touch)

# `deploy` alone sets no image, but another tool in the same job can.
_alone(_, touch) if {
	is_string(touch.tool)
	not data.lib.jobs.is_marker(touch)
}

_alone(id, touch) if {
	data.lib.jobs.is_marker(touch)
	others := [other |
		some other in input.job[id].touches
		not data.lib.jobs.is_marker(other)
		other.verb == "deploy"
	]
	count(others) == 0
}

_besides(touch) := " in addition to a digest, and the chart selects one of them" if {
	some other in touch.images
	other.form == "digest"
}

_besides(touch) := "" if {
	count([other | some other in touch.images; other.form == "digest"]) == 0
}

_malformed(setting) := ", which is also not a valid digest" if _broken(setting)

_malformed(setting) := "" if not _broken(setting)

_broken(setting) if {
	setting.form == "digest"
	setting.trace.kind == "literal"
	is_string(setting.trace.text)
	not regex.match(`^(sha256:)?[0-9a-f]{64}$`, setting.trace.text)
}
