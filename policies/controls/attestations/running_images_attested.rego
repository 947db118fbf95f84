# METADATA
# title: First-party images in production have a signed SBOM and provenance
# description: |
#   - The attestations must describe the image itself or each of its platforms.
#   - An SBOM can be in CycloneDX or SPDX. If an enforced admission policy requires an SBOM for the image, the
#     predicate type must be the one in the policy.
#   - The type of an attestation is read from its signed content. Annotations do not count, because everyone
#     who can push to the registry can write them.
#   - Attestations that are stored only at GitHub count if the source `github` is configured. The result names
#     such attestations, because admission controllers cannot read them. In addition,
#     `attestations.provenance_attested` or `attestations.sbom_attested` fails for the workflow.
#   - If two jobs attest the same image with cosign at the same time, one attestation can be lost, although
#     both jobs succeed.
#   - If `auditor` finds no attestation, but could not search every location, the result is unknown.
#   - `attestations.provenance_true` and `attestations.sbom_complete` evaluate the content of the
#     attestations.
# related_resources:
#   - ref: https://docs.sigstore.dev/cosign/verifying/attestation/
#     description: Sigstore, in-toto attestations
# custom:
#   risk: A production image lacks a trusted SBOM or provenance
#   summary: >-
#     Each first-party image in production needs an SBOM and SLSA provenance, stored in the registry or at
#     GitHub. A trusted signer must sign both. Unsigned attestations from BuildKit do not count.
#   severity: high
#   step: 3
#   prerequisite: 5
#   safeguard: false
#   essential: [sbom_attested, provenance_attested]
#   aspects: [implementation]
#   subjects: [image.own]
#   subjects_description: first-party images, by digest, that run in production or are in production manifests
#   reads:
#     - image.digest
#     - image.platforms
#     - absent image_attestation.image
#     - absent image_attestation.on
#     - absent image_attestation.predicate
#     - absent image_attestation.signer
#     - absent image_attestation.verified
#     - absent image_attestation.predicate_type
#   looks_up:
#     - absent verify_rule.action
#     - absent verify_rule.entries
#     - absent verify_rule.overrides
#     - absent verify_rule.policy
#     - absent verify_rule.reaches_production
#     - absent admission_policy.kind
#     - absent attestation_coverage.covered_by
#   per: organization
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.1]
#     slsa-1.2: [provenance-exists, verifying-artifacts]
#     ssdf-1.1: [PS.3.2]
#     cis-sscs-1.0: [2.4.5, 2.4.6]
#     cis-github-1.2.0: [2.4.5, 2.4.6]
#     osps-baseline: [OSPS-QA-02.02]
#     nist-800-53-r5: [CM-8, SR-4]
#     iso27001-2022: [A.8.8]
#     nis2-2024-2690: [6.10.1]
#     cra-2024-2847: [II(1)]
#   remediation: |
#     In the release pipeline, attest the SBOM and then the provenance. For examples, see
#     `attestations.sbom_attested` and `attestations.provenance_attested`. Then deploy a new release. To add
#     an SBOM to an image that is already running, use `cosign attest --key cosign.key --type cyclonedx
#     --predicate sbom.cdx.json IMAGE@DIGEST`. Do not add provenance to such an image: provenance that is
#     created after the build proves nothing.
#   examples:
#     passes: |
#       sha256-4c9a75cc....att:
#         - https://cyclonedx.org/bom             # both signed by a trusted signer
#         - https://slsa.dev/provenance/v1
#     fails: |
#       sha256-4c9a75cc....att:
#         - https://slsa.dev/provenance/v1        # the SBOM is missing
#   added_in: "0.1.0"
package controls.attestations.running_images_attested

import future.keywords.not

subjects contains id if some id, _ in data.lib.images.own

failures contains {
	"subject": id, "message": message, "at": image.at, "absent": _absent, "items": items, "missing": true,
} if {
	some missing in _missing
	id := missing.id
	image := input.image[id]
	message := _message(image, missing)
	items := _items(image, missing)
}

failures contains {"subject": id, "message": message, "at": made.at, "absent": _absent, "items": items} if {
	some id in {missing.id | some missing in _missing}
	some [made, why] in _faults[id]
	ignored := sprintf("An attestation of %v does not count", [data.lib.images.named(input.image[id])])
	message := data.lib.reasons.added(ignored, why)
	items := data.lib.items.quoted("invalid-attestation", why)
}

failures contains {
	"subject": id, "message": message, "at": image.at, "absent": absent,
	"items": [concat(": ", ["sbom", missing.type])], "fix": fix,
} if {
	some id, image in data.lib.images.own
	boms := {made | some made in data.lib.images.statements[id]; made.predicate == "sbom"}
	types := {made.predicate_type | some made in boms}
	count(types) > 0
	some missing in data.lib.proofs.missing_sbom_types(image.repository, types)
	absent := array.concat(_absent, array.concat(missing.absent, data.lib.proofs.reach_of_image(missing.rule)))
	message := sprintf("%v has an SBOM of type %v, but %v requires `%v`.", [
		data.lib.images.named(image), data.lib.words.code(types),
		data.lib.admission.policy(missing.rule), missing.type,
	])
	fix := sprintf("Attest an SBOM with the type `%v`, or change the type in the policy.", [missing.type])
}

_faults[made.image] contains [made, why] if {
	some made in input.image_attestation
	why := data.lib.images.fault(made)
}

_absent := ["image_attestation"]

_names := {"sbom": "SBOM", "provenance": "provenance"}

# The missing attestations of an image, with the digests of its platforms that have them.
_missing contains {"id": id, "name": name, "predicate": predicate, "on": on} if {
	some id, image in data.lib.images.own
	is_string(image.digest)
	some predicate, name in _names
	on := {made.on | some made in data.lib.images.statements[id]; made.predicate == predicate}
	not data.lib.images.whole(image, on)
}

_items(image, missing) := [concat(": ", [missing.predicate, part.platform]) |
	some part in image.platforms
	not part.digest in missing.on
] if {
	missing.on != set()
} else := [missing.predicate]

_message(image, missing) := sprintf("%v has no %v from a trusted signer.", [
	data.lib.images.named(image),
	missing.name,
]) if {
	missing.on == set()
}

_message(image, missing) := sprintf("%v has no %v from a trusted signer for %v.", [
	data.lib.images.named(image),
	missing.name,
	without,
]) if {
	missing.on != set()
	without := concat(", ", [part.platform | some part in image.platforms; not part.digest in missing.on])
}
