# METADATA
# title: First-party images in production are signed by a trusted signer
# description: |
#   - `auditor` reads signatures from the registry and verifies them itself. It supports the formats of cosign
#     2 (signature tags) and cosign 3 (bundles).
#   - One valid signature is enough, even if there are invalid ones.
#   - Attestations do not count, although `cosign verify` in version 3 accepts them.
#   - If production uses a multi-platform image, a signature for one of its platforms is not enough.
#   - If `auditor` finds no valid signature, but could not read one of these formats, the result is unknown.
#   - Images that appear only in manifests are evaluated too. The report marks them, because they were not
#     seen in a running cluster.
# related_resources:
#   - ref: https://docs.sigstore.dev/cosign/verifying/verify/
#     description: Sigstore, verifying signatures
# custom:
#   risk: A production image is not signed by a trusted signer
#   summary: >-
#     Each first-party image in production must be signed by a signer in `scope.signers`. The signature must
#     be in the registry and match the image's digest. Attestations do not count as signatures.
#   severity: critical
#   prerequisite: 1
#   safeguard: false
#   essential: [image_signed]
#   aspects: [implementation]
#   subjects: [image.own]
#   subjects_description: first-party images, by digest, that run in production or are in production manifests
#   reads:
#     - image.digest
#     - absent image_signature.image
#     - absent image_signature.on
#     - absent image_signature.signer
#     - absent image_signature.verified
#   per: organization
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.8, CC7.1]
#     slsa-1.2: [verifying-artifacts, threat-F, threat-G]
#     ssdf-1.1: [PS.2.1]
#     cis-sscs-1.0: [4.3.2]
#     cis-github-1.2.0: [4.3.2]
#     osps-baseline: [OSPS-BR-06.01]
#     iso27001-2022: [A.8.19]
#     nis2-2024-2690: [6.9.2]
#   remediation: |
#     If your release built the image, sign its digest with `cosign sign --key cosign.key IMAGE@DIGEST`. Then
#     add a signing job to the release (`signatures.release_signs_digest`). If the origin of the image is
#     unknown, deploy a signed image instead. If a trusted signer is missing from `scope.signers` in
#     auditor.yaml, add it.
#   examples:
#     passes: |
#       ghcr.io/my-org/my-app@sha256:4c9a75cc...
#       sha256-4c9a75cc....sig    # signs sha256:4c9a75cc... with the key of a trusted signer
#     fails: |
#       ghcr.io/my-org/my-app@sha256:4c9a75cc...
#       sha256-4c9a75cc....sig    # signs another image, or uses another key
#   added_in: "0.1.0"
package controls.signatures.running_images_signed

import future.keywords.not

subjects contains id if some id, _ in data.lib.images.own

failures contains {
	"subject": id, "message": message, "at": image.at, "absent": _absent, "fix": fix, "items": ["signature"],
	"missing": true,
} if {
	some id, image in _unsigned
	not _attached[id]
	message := sprintf("%v has no signature in the registry.", [data.lib.images.named(image)])
	fix := _sign(image)
}

failures contains {
	"subject": id, "message": message, "at": made.at, "absent": _absent, "fix": fix, "items": items,
} if {
	some id, image in _unsigned
	some made in _attached[id]
	ignored := sprintf("A signature of %v does not count", [data.lib.images.named(image)])
	message := data.lib.reasons.added(ignored, _why(made))
	fix := _sign(image)
	items := data.lib.items.quoted("signature", _why(made))
}

_absent := ["image_signature"]

_attached[made.image] contains made if some made in input.image_signature

_unsigned[id] := image if {
	some id, image in data.lib.images.own
	is_string(image.digest)
	not _signed[id]
}

_signed contains id if {
	some id, several in _attached
	some made in several
	data.lib.images.counts(made)
	made.on == input.image[id].digest
}

_why(made) := data.lib.images.fault(made)

_why(made) := sprintf("it signs only %v, which is one platform of the image", [made.on]) if {
	data.lib.images.counts(made)
}

_sign(image) := concat(" ", [
	"If your release did not build the image, find its origin and replace the image.",
	sprintf("Otherwise, sign it with `cosign sign --key cosign.key %v`.", [data.lib.images.called(image)]),
])
