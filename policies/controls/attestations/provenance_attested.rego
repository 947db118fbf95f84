# METADATA
# title: Releases attest SLSA provenance for each image digest
# description: |
#   - The job must fail if the attestation fails.
#   - The predicate file must match its type. In cosign, `slsaprovenance` is v0.2, and `slsaprovenance1` is
#     v1.
#   - The file must contain only the predicate, not a complete in-toto statement. cosign adds the rest of the
#     statement itself. The pipeline must create the file, and the file must contain the builder ID.
#   - If an admission policy requires another version or another builder, it rejects every image of this
#     pipeline. The control considers only the policies of the namespaces that the repository deploys to.
#   - Provenance from BuildKit (`--provenance=mode=max`) is not signed.
#   - In GitHub Actions, `actions/attest` stores attestations in the registry only with `push-to-registry:
#     true`. Otherwise, admission policies do not find them.
#   - `actions/attest` and the SLSA generator name the commit of the run. The control fails if the build
#     checks out another commit, or one that a person enters.
#   - An index that combines the images of several platforms needs an attestation of its own.
#   - An admission policy that requires the attestation must read its format: Sigstore bundle or legacy.
#   - If a pipeline builds an image to deploy it to production, the image counts as released. It does not need
#     a release tag.
#   - The result is unknown if a job only adds a tag, and another pipeline attests images with this name.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/build-provenance
#     description: SLSA, build provenance
# custom:
#   risk: A released image can lack usable SLSA provenance
#   summary: >-
#     A release must attest SLSA provenance for the digest of every image that it pushes. It must use the
#     provenance version that your admission policies require. Unsigned provenance from BuildKit does not
#     count.
#   severity: high
#   step: 3
#   prerequisite: 5
#   safeguard: false
#   essential: [provenance_attested]
#   aspects: [design]
#   subjects:
#     [job.pipeline, job.publishes, job.builds, job.builds.pushes, job.tag_creations.what, pipeline.name]
#   subjects_description: >-
#     pipelines that push an image for a release or for production, and in GitHub Actions the jobs that do so
#   reads: [job.pipeline, job.publishes, job.builds, job.builds.pushes, job.attests]
#   looks_up:
#     - required_attestation.rule
#     - required_attestation.predicate
#     - required_attestation.predicate_type
#     - required_attestation.references
#     - required_attestation.builders
#     - required_attestation.reaches_production
#     - absent attestation_coverage
#     - absent job.builds
#     - absent job.publishes
#     - absent job.digest_checks
#     - absent job.touches
#     - absent job.after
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
#     - absent admission_coverage.covered_by
#     - absent admission_coverage.namespace
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [provenance-exists]
#     cis-sscs-1.0: [4.4.1]
#     cis-github-1.2.0: [4.4.1]
#     ssdf-1.1: [PS.3.2]
#     osps-baseline: [OSPS-BR-06.01]
#     nist-800-53-r5: [SR-4]
#     iso27001-2022: [A.8.32]
#     cra-2024-2847: [II(7)]
#   remediation: |
#     Attest the provenance of each image digest. Use the SLSA provenance version that your admission policy
#     requires. Then isolate this job, as `attestations.isolated_builder` describes.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.provenance
#     GitHub Actions: data.lib.examples.github_actions.provenance_in_build
#   examples:
#     passes: |
#       image: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
#       action: attest
#       predicate: dist/slsa.provenance.json     # {"buildDefinition": ..., "runDetails": ...}
#       predicate-type: slsaprovenance1
#     fails: |
#       image: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
#       action: attest
#       predicate: dist/slsa.provenance.json     # {"buildDefinition": ..., "runDetails": ...}
#       predicate-type: slsaprovenance           # means v0.2, but the predicate is v1
#   added_in: "0.1.0"
package controls.attestations.provenance_attested

import future.keywords.not

subjects contains image.resource if some image in data.lib.releases.images

subjects contains image.resource if some image in data.lib.deployed_images.built_by_tools

failures contains {
	"subject": image.resource, "message": message, "at": image.at, "fix": image.fix,
	"items": ["built-by-the-deployment"], "missing": true,
} if {
	some image in data.lib.deployed_images.built_by_tools
	message := sprintf("%v without attested provenance.", [image.text])
}

failures contains {
	"subject": image.resource, "message": message, "at": image.at,
	"absent": array.concat(_absent, data.lib.releases.unread(image, "provenance")),
	"fix": advice.fix, "example": advice.example,
	"values": data.lib.releases.push_values(image), "items": ["no-provenance"], "missing": true,
} if {
	some image in _missing
	advice := data.lib.releases.attestation_fix(image, "provenance")
	message := sprintf("%v, but no job attests SLSA provenance for it.", [
		data.lib.releases.describe_push(image),
	])
}

failures contains {
	"subject": image.resource, "message": message, "at": attest.at, "absent": _absent, "items": items,
} if {
	some image in _missing
	some job in data.lib.releases.attesters(image.pipeline, image.origin)
	is_array(job.attests)
	some attest in job.attests
	attest.body in {"provenance v1", "provenance v0.2", "statement"}
	not data.lib.releases.predicate_of(attest)
	message := sprintf("Job `%v` attests provenance with the type %v, which is not SLSA provenance.", [
		job.name,
		attest.predicate_type,
	])
	items := data.lib.items.named("type", [attest.predicate_type])
}

failures contains {
	"subject": resource, "message": message, "at": attest.at, "absent": absent, "items": items,
} if {
	some made in data.lib.releases.attestations.provenance
	attest := made.attest
	some [message, absent, items] in data.lib.releases.weak(made)
	some resource in data.lib.releases.resources(made.pipeline, attest.target, attest.image)
}

failures contains {"subject": resource, "message": message, "at": attest.at, "items": items} if {
	some made in data.lib.releases.attestations.provenance
	attest := made.attest
	defect := {
		"no builder": "contains no builder ID",
		"cyclonedx": "is an SBOM, not provenance",
		"spdx": "is an SBOM, not provenance",
		"other": "does not have the format of SLSA provenance",
	}[attest.body]
	some resource in data.lib.releases.resources(made.pipeline, attest.target, attest.image)
	message := sprintf("The predicate file of job `%v` %v.", [made.job, defect])
	items := data.lib.items.named("predicate-file", [attest.body])
}

failures contains {"subject": resource, "message": message, "at": attest.at, "items": items} if {
	some made in data.lib.releases.attestations.provenance
	attest := made.attest
	body := attest.body
	body in {"provenance v1", "provenance v0.2"}
	body != _form[attest.predicate_type]
	some resource in data.lib.releases.resources(made.pipeline, attest.target, attest.image)
	message := sprintf("The predicate file of job `%v` contains %v, but the job attests it as type %v.", [
		made.job,
		body,
		attest.predicate_type,
	])
	items := data.lib.items.named("predicate-file", [body, "as", attest.predicate_type])
}

failures contains {
	"subject": resource, "message": message, "at": attest.at, "absent": absent, "items": items,
} if {
	some made in data.lib.releases.attestations.provenance
	attest := made.attest
	some id, required in input.required_attestation
	some resource in data.lib.releases.resources(made.pipeline, attest.target, attest.image)
	_asked(required, attest.image)
	not _applies_elsewhere(required, made.pipeline)
	absent := array.concat(["job.attests"], _unread_targets(required))
	attested := {other.attest.predicate_type |
		some other in data.lib.releases.attestations.provenance
		other.pipeline == made.pipeline
	}
	not required.predicate_type in attested
	message := sprintf("Job `%v` attests provenance of type %v, but %v requires %v.", [
		made.job,
		attest.predicate_type,
		data.lib.admission.policy(id),
		required.predicate_type,
	])
	items := data.lib.items.named("required-type", [required.predicate_type])
}

failures contains {
	"subject": each.resource, "message": each.message, "at": each.at, "related": each.related, "fix": each.fix,
	"risk": each.risk, "absent": array.concat(_absent, each.absent), "items": each.items,
} if {
	some each in data.lib.proofs.unusable("provenance", data.lib.proofs.attestations("provenance"))
}

# Provenance without a predicate file names the commit of the run, whatever the build has checked out.
failures contains {
	"subject": resource, "message": message, "at": other.at, "fix": fix, "items": ["other-commit"],
	"risk": "The provenance names another commit than the one that was built",
} if {
	some made in data.lib.releases.attestations.provenance
	attest := made.attest
	attest.predicate == ""
	some other in _other_commits(attest)
	some resource in data.lib.releases.resources(made.pipeline, attest.target, attest.image)
	message := sprintf("Job `%v` builds `%v`, but the provenance names the commit of the run.", [
		input.job[attest.target.job].name,
		other.name,
	])
	fix := "Build the commit of the run. To release another branch or tag, start the workflow for it."
}

_other_commits(attest) := {build.other_commit |
	builds := input.job[attest.target.job].builds
	is_array(builds)
	some build in builds
	build.pushes == true
	not data.lib.releases.other_image(build.image, attest.image)
	build.other_commit.certain == true
}

_absent := ["job.attests", "job.pipeline"]

_missing contains image if {
	some image in data.lib.releases.images
	not data.lib.releases.attested(image, "provenance")
}

# A policy requires provenance for the image in production.
_asked(required, image) if {
	required.predicate == "provenance"
	required.reaches_production == true
	is_string(required.predicate_type)
	is_string(image)
	not contains(image, "$")
	is_array(required.references)
	some pattern in required.references
	glob.match(pattern, null, concat("", [image, _digest]))
}

# The rule covers production namespaces, but none of those that the repository of the pipeline deploys to.
_applies_elsewhere(required, pipeline) if {
	data.lib.proofs.deploys_elsewhere(pipeline, _covered_by(required), _namespaces)
}

_namespaces := {coverage.namespace | some coverage in input.attestation_coverage}

_covered_by(required) := {coverage.namespace |
	some coverage in input.attestation_coverage
	is_array(coverage.covered_by)
	required.rule in coverage.covered_by
}

# The targets of deployments matter only if the rule does not cover every namespace.
_unread_targets(required) := ["attestation_coverage"] if {
	_covered_by(required) == _namespaces
} else := ["attestation_coverage", "job.touches"]

_digest := "@sha256:0000000000000000000000000000000000000000000000000000000000000000"

_form := {
	"https://slsa.dev/provenance/v1": "provenance v1",
	"https://slsa.dev/provenance/v0.2": "provenance v0.2",
}
