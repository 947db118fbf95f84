# METADATA
# title: Images are scanned and signed before they get a release tag
# description: |
#   - An earlier job must scan the image for vulnerabilities, and an earlier job must sign it.
#   - A scan or signature of another build does not count.
#   - The scan is unknown if an earlier script that was not read has the image or a registry login.
#   - The control fails if the image is copied by tag instead of by digest.
#   - `pipelines.scan_blocks` evaluates whether the scan can fail. `signatures.release_signs_digest` evaluates
#     what is signed.
#   - If a pipeline builds an image for production without a version, `latest` counts as its release tag. So
#     does another mutable tag that a job deploys to production. Neither counts if production uses the digest.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: An image can be released before it is scanned and signed
#   summary: >-
#     An image must be scanned and signed first. A later job must then copy it, by digest, to the release tag.
#     The build itself must not push the release tag.
#   severity: high
#   step: 3
#   aspects: [design]
#   subjects: [job.pipeline, job.publishes, pipeline.name]
#   subjects_description: release pipelines that publish an image with a release tag
#   reads: [job.pipeline, job.publishes, job.after, job.scans, job.signs]
#   looks_up:
#     - absent job.builds
#     - absent job.publishes
#     - absent job.digest_checks
#     - absent repository.remote
#     - absent hosted_repository.server
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.1, CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3(2)]
#     iso27001-2022: [A.8.8, A.8.29]
#     dora-2024-1774: [17(1)(a)]
#     nis2-2024-2690: [6.2.2(d), 6.10.1]
#     cra-2024-2847: [I(2)(a), II(3)]
#   remediation: |
#     Push the image with a temporary tag. After the image has been scanned and signed, copy it by digest to
#     the release tag.
#   remediation_examples:
#     gocdnext: |
#       jobs:
#         build:
#           with: {tags: "pre-${TAG}"}
#         promote:
#           stage: promote
#           needs: [build, trivy-image, cosign-sign]
#           uses: ghcr.io/klinux/gocdnext-plugin-image-copy@v1
#           with:
#             source: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
#             target: ghcr.io/my-org/my-app:${TAG}
#     GitHub Actions: |
#       # for a complete example, run: auditor explain release-workflow build
#       jobs:
#         release:
#           needs: [build, scan, sign] # use the names of your jobs, and of your image below
#           runs-on: ubuntu-latest
#           permissions:
#             packages: write
#           env:
#             DIGEST: ${{ needs.build.outputs.digest }}
#           steps:
#             - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
#               with:
#                 registry: ghcr.io
#                 username: ${{ github.actor }}
#                 password: ${{ github.token }}
#             - run: |
#                 docker buildx imagetools create --prefer-index=false \
#                   --tag "ghcr.io/my-org/my-app:$GITHUB_REF_NAME" "ghcr.io/my-org/my-app@$DIGEST"
#   examples:
#     passes: |
#       stages: [build, scan, sign, promote]    # build pushes pre-${TAG}, promote copies it to ${TAG}
#     fails: |
#       stages: [build, scan, sign]             # build pushes ${TAG}, which can be pulled before the scan
#   added_in: "0.1.0"
package controls.pipelines.scan_before_publish

import future.keywords.not

subjects contains publication.pipeline if some publication in data.lib.releases.final_tags

failures contains {
	"subject": publication.pipeline, "message": message, "at": publication.publish.at, "items": items,
	"fix": _fix(publication), "missing": data.lib.releases.lacks(publication, "signature"),
} if {
	some publication in data.lib.releases.final_tags
	publication.publish.by == "build"
	message := sprintf("The build publishes %v before the image is %v.", [
		_name(publication), _missing(publication),
	])
	items := data.lib.items.named("published-by-the-build", [publication.publish.image])
}

failures contains {
	"subject": pipeline, "message": message, "at": publish.at, "absent": absent,
	"values": ["source", data.lib.releases.reference(publish)], "items": items,
} if {
	some publication in data.lib.releases.final_tags
	pipeline := publication.pipeline
	publish := publication.publish
	publish.by == "promotion"
	why := data.lib.traces.unsound(publish.source)
	absent := data.lib.traces.absent(publish.source)
	message := sprintf("The source of %v is identified by %v.", [_name(publication), why])
	items := data.lib.items.named("source", [publish.image, "from", publish.source.kind])
}

failures contains {
	"subject": pipeline, "message": message, "at": publish.at, "absent": absent, "fix": _fix(publication),
	"values": ["unproven", data.lib.releases.reference(publish)], "items": items,
	"missing": data.lib.releases.lacks(publication, proof),
} if {
	some publication in data.lib.releases.final_tags
	pipeline := publication.pipeline
	publish := publication.publish
	publish.by == "promotion"
	origin := data.lib.releases.origin(publication)
	name := data.lib.releases.copied(publication)
	earlier := data.lib.releases.earlier(publication)
	some [field, proof, what] in [["job.scans", "scan", "scanned"], ["job.signs", "signature", "signed"]]
	not data.lib.releases.is_proven_before(publication, earlier, proof, origin, name)
	doubts := ["unread origins" | what == "signed"; data.lib.releases.may_inherit(publication, "signature")]
	script := data.lib.releases.possible_scan(publish, proof)
	absent := array.concat([field], array.concat(doubts, script.absent))
	message := sprintf("%v is published before the image has been %v%v.", [
		data.lib.words.capital(_name(publication)), what, script.text,
	])
	items := data.lib.items.named(sprintf("published-before-%v", [proof]), [publish.image])
}

# Without the starter, the remediation of the control applies.
_fix(publication) := data.lib.starter.sign_or_default(publication.job, "Push the image with a temporary tag.")

_missing(publication) := "signed" if {
	some scan in data.lib.releases.image_scans(publication.job)
	scan.at in publication.publish.follows
} else := "signed" if {
	publication.publish.earlier_script
} else := "scanned and signed"

_name(publication) := data.lib.releases.describe(publication.publish)
