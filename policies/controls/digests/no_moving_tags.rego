# METADATA
# title: Releases do not publish images under mutable tags such as `latest`
# description: |
#   - In gocdnext, the plugins `buildx` and `docker` publish `latest` unless `tags` is set.
#   - In GitHub Actions, `docker/metadata-action` adds `latest` to version tags unless `flavor` contains
#     `latest=false`.
#   - If a promotion publishes several tags, all of them are evaluated.
#   - The control also evaluates a pipeline that publishes only mutable tags. It skips such a pipeline if
#     pushes or pull requests start it.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A release publishes an image under a mutable tag such as `latest`
#   summary: >-
#     Releases must not reuse an image tag. Examples of reused tags are `latest`, a branch name and a major
#     version. Tags that a build tool adds by default count too.
#   severity: medium
#   step: 3
#   prerequisite: 2
#   safeguard: true
#   aspects: [design]
#   subjects: [job.publishes, job.pipeline, job.tag_creations.what, pipeline.name]
#   subjects_description: jobs in release pipelines that publish an image
#   reads: [job.publishes]
#   looks_up: [absent repository.remote, absent hosted_repository.server]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [threat-G]
#     ssdf-1.1: [PS.3.1]
#     osps-baseline: [OSPS-BR-02.01]
#     iso27001-2022: [A.8.9]
#   remediation: |
#     Publish only the tag of the release. Remove other tags from `tags` and `extra-tags`.
#   remediation_examples:
#     gocdnext: |
#       with:
#         image: ghcr.io/my-org/my-app
#         tags: pre-${TAG}
#     GitHub Actions: |
#       - uses: docker/metadata-action@dc802804100637a589fabce1cb79ff13a1411302 # v6.2.0
#         with:
#           images: ghcr.io/my-org/my-app
#           tags: type=semver,pattern=v{{version}}
#           flavor: latest=false
#   examples:
#     passes: |
#       with: {image: ghcr.io/my-org/my-app, tags: "pre-${TAG}"}
#     fails: |
#       with: {image: ghcr.io/my-org/my-app}    # without `tags`, the plugin publishes `latest`
#   added_in: "0.1.0"
package controls.digests.no_moving_tags

subjects contains id if some id, _ in _jobs

failures contains {"subject": id, "message": message, "at": publish.at, "fix": fix} if {
	some id, job in _jobs
	some publish in job.publishes
	publish.tag_kind == "moving"
	fix := data.lib.starter.sign_or_default(job, "Remove this tag, and publish only the tag of the release.")
	message := sprintf("Job `%v` publishes the mutable tag `%v`%v.", [
		job.name,
		data.lib.releases.reference(publish),
		_by_default(publish),
	])
}

_jobs[id] := job if {
	some id, job in data.lib.jobs.with_publishes
	data.lib.pipelines.release[job.pipeline]
}

_by_default(publish) := ", which is the default tag" if publish.defaulted == true

_by_default(publish) := "" if publish.defaulted != true
