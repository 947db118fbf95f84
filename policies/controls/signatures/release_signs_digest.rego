# METADATA
# title: Releases sign each image digest before they publish the release tag
# description: |
#   - Every image that a release pipeline pushes must be signed. Jobs that only verify or attest do not count.
#   - The signature must refer to the digest from the build. The control fails if a job signs a tag.
#   - For a multi-platform image, it is not enough to sign the image of each platform. The index must be
#     signed too.
#   - The control fails if the job can succeed without the signature, for example because of `|| true` or a
#     condition.
#   - The image must be scanned before it is signed, and signed before a job publishes its release tag.
#     This order is a safeguard.
#   - An enforced admission policy for the image must accept the signer and the format. A keyless signer of
#     GitHub Actions is the workflow file that contains the job, with its branch or tag.
#     cosign 3 writes Sigstore bundles, and earlier versions write the legacy format. A policy that cannot be
#     read is not compared. `signatures.admission_policy` is then unknown.
#   - If no policy for the image was read, the signer must match `scope.signers`.
#   - A step that fails or gets no image creates no signature. Examples are cosign 2 without `--yes`, an
#     option that cosign 3 rejects, the digest of another image, and a name in a job output with a secret.
#   - If a pipeline builds an image to deploy it to production, the image counts as released. It does not need
#     a release tag. The control fails if the deployment builds the image itself, as `flyctl deploy` or
#     `docker compose up --build` on a server does.
#   - An image that a production workload or chart runs counts as released, whatever its trigger and tag.
#   - An image also counts if a job in the environment `production` or `prod` pushes it. The result is unknown
#     if a later job may deploy the image, for example through another repository. The environment of a job in
#     `scope.production.excluded_jobs` does not count.
#   - The result is unknown if a job only adds a tag, and another pipeline signs images with this name.
#   - The result is unknown if a repository with a Dockerfile deploys an image that no known job pushes.
# related_resources:
#   - ref: https://docs.sigstore.dev/cosign/signing/signing_with_containers/
#     description: Signing containers
# custom:
#   risk: A released image can lack a reliable signature
#   summary: >-
#     A release must sign the digest of every image that it pushes. It must sign after the vulnerability scan
#     and before it publishes the release tag. The signing job must fail if signing fails.
#   severity: high
#   step: 3
#   prerequisite: 1
#   safeguard: false
#   essential: [image_signed]
#   aspects: [design]
#   subjects:
#     [job.pipeline, job.publishes, job.builds, job.builds.pushes, job.tag_creations.what, pipeline.name]
#   subjects_description: >-
#     pipelines that push an image for a release or for production, and in GitHub Actions the jobs that do so
#   reads: [job.pipeline, job.publishes, job.builds, job.builds.pushes, job.signs, job.scans, job.after]
#   looks_up:
#     - absent job.builds
#     - absent job.publishes
#     - absent job.digest_checks
#     - absent job.touches
#     - absent pipeline.starts
#     - absent verify_rule.action
#     - absent verify_rule.entries
#     - absent verify_rule.overrides
#     - absent verify_rule.policy
#     - absent verify_rule.reaches_production
#     - absent verify_rule.rule
#     - absent attestor.form
#     - absent attestor.rule
#     - absent attestor.entry
#     - absent attestor.policy
#     - absent attestor.purpose
#     - absent attestor.verifies
#     - absent attestor.identities
#     - absent attestor.has_several_identities
#     - absent repository.remote
#     - absent required_attestation.builders
#     - absent required_attestation.predicate_type
#     - absent required_attestation.references
#     - absent required_attestation.rule
#     - absent admission_policy.engine
#     - absent admission_policy.kind
#     - absent attestor.trust_roots
#     - absent attestor.accepts_timestamps
#     - absent attestor.proof_repository
#     - absent attestor.ignores_transparency_log
#     - absent attestor.ignores_certificate_transparency
#     - absent hosted_repository.visibility
#     - absent hosted_repository.plan
#     - absent hosted_repository.server
#     - absent job.token_writes
#     - absent job.production_images
#     - absent admission_coverage
#     - absent admission_coverage.covered_by
#     - absent admission_coverage.namespace
#     - absent attestation_coverage.covered_by
#     - absent attestation_coverage.namespace
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.8]
#     cis-sscs-1.0: [2.4.1, 4.1.1]
#     ssdf-1.1: [PS.2.1]
#     osps-baseline: [OSPS-BR-06.01]
#     iso27001-2022: [A.8.24]
#     cra-2024-2847: [II(7)]
#   remediation: |
#     Sign the digest after the scan, and before the image gets its release tag.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.sign
#     GitHub Actions: data.lib.examples.github_actions.sign_in_build
#   examples:
#     passes: |
#       with: {action: sign, image: "ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}"}
#     fails: |
#       with: {action: sign, image: "ghcr.io/my-org/my-app:${TAG}"}    # the tag can be moved
#   added_in: "0.1.0"
package controls.signatures.release_signs_digest

import future.keywords.not

subjects contains image.resource if some image in data.lib.releases.images

subjects contains image.resource if some image in data.lib.deployed_images.built_by_tools

failures contains {
	"subject": image.resource, "message": message, "at": image.at, "fix": image.fix,
	"items": ["built-by-the-deployment"], "missing": true,
} if {
	some image in data.lib.deployed_images.built_by_tools
	message := sprintf("%v without a signature.", [image.text])
}

failures contains {
	"subject": image.resource, "message": message, "at": image.at,
	"absent": array.concat(_absent, data.lib.releases.unread(image, "signature")),
	"fix": advice.fix, "example": advice.example,
	"values": data.lib.releases.push_values(image), "items": ["no-signature"], "missing": true,
} if {
	some image in data.lib.releases.images
	count(_signers(image.pipeline, image.origin, image.image)) == 0
	message := sprintf("%v, but no job signs it.", [data.lib.releases.describe_push(image)])
	advice := data.lib.releases.attestation_fix(image, "sign")
}

failures contains {
	"subject": resource, "message": message, "at": sign.at, "absent": absent,
	"values": ["target"], "items": items,
} if {
	some job in data.lib.jobs.signing
	is_array(job.signs)
	some sign in job.signs
	why := data.lib.traces.unsound(sign.target)
	absent := data.lib.traces.absent(sign.target)
	some resource in data.lib.releases.resources(job.pipeline, sign.target, sign.image)
	message := sprintf("Job `%v` signs an image that is identified by %v.", [job.name, why])
	items := data.lib.items.named("image-from", [sign.target.kind])
}

failures contains {"subject": resource, "message": message, "at": sign.at, "items": ["ignored-failure"]} if {
	some job in data.lib.jobs.signing
	is_array(job.signs)
	some sign in job.signs
	sign.fails == false
	unsigned := sprintf("Job `%v` can succeed without signing the image", [job.name])
	some resource in data.lib.releases.resources(job.pipeline, sign.target, sign.image)
	message := data.lib.reasons.added(unsigned, sign.why)
}

failures contains {
	"subject": resource, "message": message, "at": sign.at, "absent": absent,
	"safeguard": true, "items": ["signed-before-scan"],
} if {
	some id, job in data.lib.jobs.signing
	is_array(job.signs)
	some sign in job.signs
	scanning := _scanners(job.pipeline, _build(sign))
	count(scanning) > 0
	is_array(job.after)
	count(scanning & ({id} | {other | some other in job.after})) == 0
	some resource in data.lib.releases.resources(job.pipeline, sign.target, sign.image)
	absent := ["job.scans", "job.pipeline"]
	message := sprintf("Job `%v` signs the image before it is scanned.", [job.name])
}

failures contains {
	"subject": resource, "message": message, "at": publish.at, "absent": _absent,
	"fix": _promote(publication.job), "safeguard": true, "items": items,
} if {
	some publication in data.lib.releases.publications
	publish := publication.publish
	pipeline := publication.pipeline
	name := data.lib.releases.copied(publication)
	build := data.lib.releases.origin(publication)
	earlier := data.lib.releases.earlier(publication)
	not data.lib.releases.is_proven_before(publication, earlier, "signature", build, name)
	count(_signers(pipeline, build, name)) > 0
	some resource in data.lib.releases.resources(pipeline, _image_of(build), name)
	message := sprintf("Job `%v` publishes %v before the image is signed.", [
		publication.job.name,
		data.lib.releases.describe(publish),
	])
	items := data.lib.items.named("published-before-signature", [publish.image, publish.tag_kind])
}

failures contains {
	"subject": each.resource, "message": each.message, "at": each.at, "related": each.related, "fix": each.fix,
	"risk": each.risk, "absent": array.concat(_absent, each.absent), "items": each.items,
} if {
	some each in data.lib.proofs.unusable("signature", data.lib.proofs.signatures)
}

_promote(job) := sprintf("Push a temporary tag, and copy its digest to the release tag after signing. %v", [
	data.lib.fixes.guide("sign"),
]) if {
	data.lib.ci.is_github(job)
} else := ""

_signers(pipeline, build, name) := data.lib.releases.proving(pipeline, "signature", build, name)

# The image that a job builds, as a trace.  Without a job, it can be any image.
_image_of(build) := {"kind": {true: "other", false: "build"}[build == ""], "job": build}

_scanners(pipeline, build) := data.lib.releases.proving(pipeline, "scan", build, "")

# The job that built the signed image, "" if it is unknown.
_build(sign) := sign.target.job if sign.target.kind == "build"

_build(sign) := "" if {
	is_string(sign.target.kind)
	sign.target.kind != "build"
}

_absent := ["job.signs", "job.pipeline"]
