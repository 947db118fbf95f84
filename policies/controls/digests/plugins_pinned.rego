# METADATA
# title: Tools in pipelines are pinned by digest or commit
# description: |
#   - Plugins, actions, job images and service containers can read the secrets of their job and change what is
#     released.
#   - The control also fails if a reference has no tag, or has a variable instead of a digest.
#   - Images and gocdnext plugins are evaluated in release and production pipelines.
#   - In GitHub Actions, actions and called workflows are evaluated in all workflows, with one finding for
#     each job. They must be pinned by commit. `.github/workflows/actions.lock` pins actions, but not called
#     workflows.
#   - A full version such as `v1.2.3` passes if its release on GitHub is immutable. To check this, `auditor`
#     needs a GitHub token.
#   - A workflow input can choose which commit a production job checks out. In that case, the job must not run
#     a local action from the checkout.
#   - `slsa-framework/slsa-github-generator` may have a version tag, because the generator does not work with
#     other references.
#   - This control is not part of the prerequisite for digests, which is about the images that you deploy.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/threats
#     description: SLSA threats
#   - ref: https://docs.github.com/actions/reference/security/secure-use
#     description: Secure use of GitHub Actions
# custom:
#   risk: A compromised tool can run in a pipeline
#   summary: >-
#     Release and production pipelines must pin plugins and images to a digest, and GitHub actions to a
#     commit. Version tags such as `v1` can be moved to another version.
#   severity: low
#   aspects: [design]
#   subjects: [job.images, job.pipeline, job.touches, job.publishes, job.tag_creations.what, pipeline.name]
#   subjects_description: >-
#     jobs in release and production pipelines that run in an image, and all jobs that use actions
#   reads: [job.images]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.8]
#     cis-sscs-1.0: [2.4.2, 3.1.7]
#     cis-github-1.2.0: [3.1.7]
#     iso27001-2022: [A.5.21]
#     nis2-2024-2690: [6.2.2(c)]
#   remediation: |
#     Replace tags and branches with the digest or commit that they refer to now. To find the digest of an
#     image, run `crane digest IMAGE:TAG`.
#   remediation_examples:
#     gocdnext image: |
#       image: alpine:3.20@sha256:<64 hexadecimal digits>
#     gocdnext plugin: |
#       uses: ghcr.io/klinux/gocdnext-plugin-helm@sha256:<64 hexadecimal digits>
#     GitHub Actions: |
#       - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
#   examples:
#     passes: |
#       image: alpine:3.20@sha256:<64 hexadecimal digits>
#     fails: |
#       image: alpine:3.20
#   added_in: "0.1.0"
package controls.digests.plugins_pinned

import future.keywords.not

subjects contains id if some id, _ in _jobs

subjects contains id if some id, _ in _references

failures contains {"subject": id, "message": message, "at": image.at} if {
	count(_invalid_digests) > 0
	some id, job in _jobs
	some image in job.images
	image.digest in _invalid_digests
	not image.role in _reference_roles
	message := sprintf("Job `%v` uses the %v `%v`, which is not pinned by digest.", [
		job.name,
		image.role,
		image.reference,
	])
}

# One finding for all references of a job.
failures contains {"subject": id, "message": message, "at": first.at, "fix": _pin, "items": items} if {
	some id, images in _references
	loose := [image | some image in images; not _is_pinned(image); not _is_local(image)]
	count(loose) > 0
	names := sort({image.reference | some image in loose})
	first := _first_shown(loose)
	message := sprintf("%v not pinned by commit: %v%v.", [
		_counted(count(names)), concat(", ", [sprintf("`%v`", [name]) | some name in array.slice(names, 0, 5)]),
		_more(count(names) - 5),
	])
	items := {regex.replace(name, `(:[^/@]*)?(@.*)?$`, "") | some name in names}
}

_pin := concat(" ", [
	"Replace each branch or tag after `@` with the commit that it refers to now.",
	"To find the commit, run `gh api repos/OWNER/NAME/commits/TAG --jq .sha`.",
	"Keep the version in a comment: `uses: OWNER/NAME@COMMIT # TAG`.",
	"A full version such as `v1.2.3` is sufficient if it is an immutable release.",
	"`auditor` checks this only with a token.",
])

failures contains {"subject": id, "message": message, "at": image.at, "fix": fix} if {
	some id, job in data.lib.jobs.production
	is_array(job.images)
	some image in job.images
	_is_local(image)
	message := sprintf("Job `%v` runs `%v` from any commit that the person who starts it enters.", [
		data.lib.fixes.name(id),
		image.reference,
	])
	fix := sprintf("Write `$%v`. This action always comes from the commit of the run.", [
		trim_prefix(image.reference, "."),
	])
}

# The first reference in the file.  Actions of GitHub come last, because they are the smallest risk.
_first_shown(images) := images[0] if {
	count(images) == 1
} else := images[lowest[2]] if {
	lowest := min({[is_of_github, image.at.line, number] |
		some number, image in images
		is_of_github := strings.any_prefix_match(image.reference, ["actions/", "github/"])
	})
}

# An action of the same repository.  It is listed only if an input chooses its commit.
_is_local(image) if startswith(image.reference, "./")

_counted(number) := "1 action or workflow is" if number == 1

_counted(number) := sprintf("%v actions or workflows are", [number]) if number != 1

_more(number) := sprintf(" and %v more", [number]) if number > 0

_more(number) := "" if number <= 0

_jobs := {id: job |
	pipelines := data.lib.pipelines.to_production
	some id, job in input.job
	pipelines[job.pipeline]
	job.images != null
	some image in job.images
	not image.role in _reference_roles
	not data.lib.services.non_production(id)
}

_invalid_digests := {digest |
	some digest in {image.digest | some job in _jobs; some image in job.images}
	is_string(digest)
	not _form(digest) in {["sha256:", 71], ["sha512:", 135]}
}

_reference_roles := {"action", "workflow"}

# Job -> the actions and workflows that it runs.
_references[id] := images if {
	roles := {image.role | some each in input.job; each.images != null; some image in each.images}
	roles & _reference_roles != set()
	some id, job in input.job
	job.images != null
	images := [image | some image in job.images; image.role in _reference_roles; is_string(image.digest)]
	images != []
	data.lib.jobs.in_scope[id]
	not data.lib.services.non_production(id)
}

# The text before the hexadecimal digits of a digest or commit, and its total length.
_form(digest) := [trim_right(digest, "0123456789abcdef"), count(digest)]

_is_pinned(image) if {
	_form(image.digest) in {["", 40], ["", 64], ["sha256:", 71]}
} else if {
	is_object(image.immutable_release[0])
} else if {
	startswith(image.reference, "slsa-framework/slsa-github-generator/")
	regex.match(`^v[0-9]+\.[0-9]+\.[0-9]+$`, image.tag)
}
