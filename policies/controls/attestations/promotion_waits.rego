# METADATA
# title: Images are scanned, signed and attested before they get a release tag
# description: |
#   - The order can be defined by stages or by `needs`. Jobs in the same stage run at the same time. In GitHub
#     Actions, all jobs without `needs` run at the same time.
#   - The control also fails if the scan, the signature, the SBOM or the provenance is missing.
#   - If the build itself pushes the release tag, the control always fails.
#   - If a pipeline builds an image for production without a version, `latest` counts as its release tag. So
#     does another mutable tag that a job deploys to production. Neither counts if production uses the digest.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/distributing-provenance
#     description: SLSA, distributing provenance
# custom:
#   risk: Images can be released unscanned, unsigned or unattested
#   summary: >-
#     An image must get its release tag last. Earlier jobs must scan the image, sign it, and attest its SBOM
#     and provenance.
#   severity: high
#   step: 3
#   prerequisite: 5
#   safeguard: true
#   fix_after: [attestations.sbom_attested, attestations.provenance_attested, pipelines.scan_before_publish]
#   aspects: [design]
#   subjects: [job.pipeline, job.publishes, job.tag_creations.what, pipeline.name]
#   subjects_description: jobs in release pipelines that publish a release tag
#   reads: [job.publishes, job.after]
#   looks_up:
#     - job.pipeline
#     - job.scans
#     - job.signs
#     - job.attests
#     - absent repository.remote
#     - absent hosted_repository.server
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [provenance-exists]
#     cis-sscs-1.0: [2.4.1, 2.4.6]
#     ssdf-1.1: [PS.3.2]
#     iso27001-2022: [A.8.29, A.8.32]
#     dora-2024-1774: [17(1)(a)]
#     nis2-2024-2690: [6.2.2(d)]
#     cra-2024-2847: [I(2)(a), II(7)]
#   remediation: |
#     Publish the release tag last. In the publishing job's `needs`, list the jobs that scan, sign and attest
#     the image.
#   remediation_examples:
#     gocdnext: |
#       promote:
#         needs: [build, trivy-image, cosign-sign, attest-sbom, attest-slsa]
#     GitHub Actions: |
#       # for a complete example, run: auditor explain release-workflow build
#       jobs:
#         promote:
#           needs: [build, scan, sign, attest]
#   examples:
#     passes: |
#       stages: [build, scan, sign, attest, promote]
#       promote: {stage: promote, needs: [build]}
#     fails: |
#       stages: [build, scan, sign, attest]
#       promote: {stage: attest, needs: [build]}    # runs at the same time as the attestations
#   added_in: "0.1.0"
package controls.attestations.promotion_waits

import future.keywords.not

subjects contains publication.id if some publication in data.lib.releases.final_tags

failures contains {
	"subject": id, "message": message, "at": publish.at, "absent": absent, "fix": fix,
	"values": ["unproven", data.lib.releases.reference(publish)], "items": items,
	"missing": data.lib.releases.lacks(publication, object.get(_proofs, what, "scan")),
} if {
	some publication in data.lib.releases.final_tags
	id := publication.id
	publish := publication.publish
	origin := data.lib.releases.origin(publication)
	name := data.lib.releases.copied(publication)
	earlier := data.lib.releases.earlier(publication)
	some what, field in _kinds
	not data.lib.releases.is_proven_before(publication, earlier, object.get(_proofs, what, "scan"), origin, name)
	script := data.lib.releases.possible_scan(publish, object.get(_proofs, what, "scan"))
	message := sprintf("Job `%v` publishes %v before the image %v%v.", [
		publication.job.name,
		data.lib.releases.describe(publish),
		what,
		script.text,
	])
	doubts := ["unread origins" | data.lib.releases.may_inherit(publication, _proofs[what])]
	absent := array.concat([field], array.concat(doubts, script.absent))
	fix := _fix(what, publication)
	items := data.lib.items.named(
		sprintf("published-before-%v", [object.get(_proofs, what, "scan")]),
		[publish.image],
	)
}

# The promotion cannot wait for a job that does not exist.
_fix(what, publication) := starter if {
	starter := data.lib.starter.sign_or_default(publication.job, "Publish the release tag last.")
	starter != ""
} else := "" if {
	not data.lib.releases.lacks(publication, object.get(_proofs, what, "scan"))
} else := sprintf("Publish the release tag last. First, fix the finding of `%v`. %v", [
	_controls[what], data.lib.fixes.guide("build"),
]) if {
	data.lib.ci.is_github(publication.job)
} else := sprintf("First, add a job for this step. For an example, run `auditor explain %v`.", [
	_controls[what],
])

_controls := {
	"is scanned": "pipelines.scan_before_publish",
	"is signed": "signatures.release_signs_digest",
	"has a signed SBOM": "attestations.sbom_attested",
	"has signed provenance": "attestations.provenance_attested",
}

_proofs := {"is signed": "signature", "has a signed SBOM": "sbom", "has signed provenance": "provenance"}

_kinds := {
	"is scanned": "job.scans",
	"is signed": "job.signs",
	"has a signed SBOM": "job.attests",
	"has signed provenance": "job.attests",
}
