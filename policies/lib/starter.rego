package lib.starter

import future.keywords.not

# A fix prints text to paste only if pasting it alone cannot stop a release or a Pod.  A change that connects
# two jobs, or a pipeline and a cluster, names a step of `auditor init --starter` instead.  `explain --edits`
# groups fixes by this command.

# Each function takes one sentence with the edit, which is all that a short report shows.

sign(edit) := _step(edit, "To sign and attest each image, and to deploy it by digest", 1)

roll_out(edit) := _step(edit, "To release in steps, with an analysis of each step", 2)

enforce(edit) := _step(edit, "To enforce the policies, and let only Rollouts run Pods", 3)

_step(edit, purpose, number) := {
	"fix": sprintf("%v %v, run `auditor init --starter %v`.", [edit, purpose, number]), "example": "",
}

# Step 1 after the first sentence of the other fix if it fits the repository, and otherwise the other fix.
sign_or(job, other) := sign(regex.replace(other.fix, `(?s)\. .*`, ".")) if {
	_can_sign(job)
} else := other

# The same if the other fix is the remediation of the control.
sign_or_default(job, edit) := sign(edit).fix if {
	_can_sign(job)
} else := ""

# The starter would not match the signer and the format of existing signatures.
_can_sign(job) if {
	_has_template(job)
	repository := data.lib.scope.repository_of(job.pipeline)
	repository in _pushing
	repository in _on_kubernetes
	not repository in _on_other_platforms
	not repository in _signing
}

_has_template(job) if {
	data.lib.ci.is_gocdnext(job)
} else if {
	data.lib.ci.is_github(job)
	data.lib.signing.is_keyless(job) # the action signs without a key, which GitHub Enterprise Server cannot do
}

_pushing contains data.lib.scope.repository_of(id) if {
	some id, job in data.lib.jobs.with_builds
	some build in job.builds
	build.pushes == true
}

_signing contains data.lib.scope.repository_of(pipeline) if some pipeline, _ in data.lib.proofs.signatures

_on_kubernetes contains repository if some [repository, "kubernetes"] in _platforms

# Argo CD or Flux can apply the manifests without a job.
_on_kubernetes contains data.lib.scope.repository_of(id) if {
	some id, job in data.lib.jobs.with_builds
	job.production_images[0]
}

_on_other_platforms contains repository if {
	some [repository, platform] in _platforms
	platform != "kubernetes"
}

# Each repository with the platforms to which it deploys images.
_platforms contains [data.lib.scope.repository_of(id), data.lib.platforms.of(touch)] if {
	some id, job in data.lib.jobs.with_touches
	some touch in data.lib.jobs.deployments(job)
	not data.lib.jobs.is_marker(touch)
	data.lib.platforms.runs_images(touch)
}

# Step 2 adds Rollouts to the chart that a job deploys, so the job must then wait for them.
adds_rollouts(job, touch) if {
	is_array(job.releases)
	some release in job.releases
	data.lib.rollouts.is_release_of(release, touch)
	some id in data.lib.rollouts.charts(release)
	not input.chart[id].rollout_engine == "flagger"
	is_array(input.chart[id].objects)
	some object in input.chart[id].objects
	[object.kind, object.driven] == ["Deployment", false]
}
