# METADATA
# title: Provenance is generated separately from the image build
# description: |
#   - In gocdnext, the job must not share its agent profile with a job that builds images. Every command in
#     the job must be visible in the pipeline file. The control fails if the job uses `make`, a script from
#     the repository or a command in a variable. People who change the code can change those commands too.
#   - In GitHub Actions, the job must be in a called workflow of another repository. People who change the
#     code then cannot change that workflow.
#   - Without isolation, provenance meets only SLSA Build L1.
#   - In gocdnext, passing this control is not sufficient for L3. Users can still edit the pipeline file,
#     whose jobs have access to the signing key.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/build-requirements
#     description: SLSA, requirements for build platforms
# custom:
#   risk: An image build can falsify its own provenance
#   summary: >-
#     The job that generates provenance must run in an isolated environment that the image build cannot
#     influence. This is necessary for SLSA Build L3, but not sufficient.
#   severity: low
#   step: 3
#   prerequisite: 5
#   safeguard: true
#   aspects: [design]
#   subjects: [job.pipeline, job.attests, job.publishes, job.tag_creations.what, pipeline.name]
#   subjects_description: jobs in release pipelines that attest SLSA provenance
#   reads: [job.attests]
#   looks_up:
#     - job.isolated
#     - job.unread
#     - job.builds
#     - absent job.touches
#     - absent job.after
#     - absent pipeline.starts
#   per: repository
#   frameworks:
#     slsa-1.2: [isolated, provenance-unforgeable]
#     nis2-2024-2690: [6.2.2(c)]
#   remediation: |
#     Generate the provenance in an isolated job. The image build and the authors of the code must not be able
#     to influence that job.
#   remediation_examples:
#     gocdnext: |
#       slsa-provenance:
#         agent: {profile: provenance}
#     GitHub Actions: |
#       # for a complete example, run: auditor explain release-workflow attest
#       jobs:
#         image:
#           uses: my-org/image-builder/.github/workflows/build.yml@<40 hexadecimal digits>
#           permissions: {attestations: write, contents: read, id-token: write, packages: write}
#   examples:
#     passes: |
#       build: {agent: {profile: build}, uses: ghcr.io/klinux/gocdnext-plugin-buildx@v1}
#       slsa-provenance: {agent: {profile: provenance}, script: ["jq -n ... > slsa.provenance.json"]}
#     fails: |
#       build: {agent: {profile: build}, uses: ghcr.io/klinux/gocdnext-plugin-buildx@v1}
#       # same agent profile as the build, and a script that a code change can modify
#       slsa-provenance: {agent: {profile: build}, script: [./provenance.sh > slsa.provenance.json]}
#   added_in: "0.1.0"
package controls.attestations.isolated_builder

import future.keywords.not

subjects contains made.id if some made in data.lib.releases.attestations.provenance

failures contains {
	"subject": made.id, "message": message, "at": maker.at, "missing": true,
} if {
	some made in data.lib.releases.attestations.provenance
	maker := input.job[_maker(made)]
	not data.lib.ci.is_github(maker)
	is_string(maker.isolated)
	some job in data.lib.releases.building
	job.pipeline == made.pipeline
	job.isolated == maker.isolated
	message := sprintf("Job `%v` creates the provenance in the same environment as the image build. %v", [
		maker.name,
		_shared(maker, job),
	])
}

failures contains {"subject": made.id, "message": message, "at": remark.at, "fix": fix} if {
	fix := "In the pipeline file, replace the call with the commands that it runs."
	some made in data.lib.releases.attestations.provenance
	maker := input.job[_maker(made)]
	not data.lib.ci.is_github(maker)
	is_array(maker.unread)
	some remark in maker.unread
	hidden := sprintf("Job `%v` creates the provenance with code that is not in the pipeline file", [
		maker.name,
	])
	message := data.lib.reasons.added(hidden, remark.message)
}

failures contains {
	"subject": made.id, "message": message, "at": maker.at, "fix": fix, "missing": true,
} if {
	some made in data.lib.releases.attestations.provenance
	maker := input.job[_maker(made)]
	data.lib.ci.is_github(maker)
	maker.isolated == ""
	message := sprintf("Job `%v` creates the provenance in a workflow that the repository's writers can edit.", [
		maker.name,
	])
	fix := "Build and attest the image in another repository's reusable workflow. Pin that workflow to a commit."
}

# The job that creates the predicate, or else the job that attests it.
_maker(made) := made.attest.made_by if {
	is_string(made.attest.made_by)
	made.attest.made_by != ""
}

_maker(made) := made.id if made.attest.made_by == ""

_shared(maker, build) := sprintf("Neither this job nor job `%v` has an agent profile.", [build.name]) if {
	maker.isolated == ""
}

_shared(maker, build) := sprintf(
	"Job `%v` shares agent profile `%v` with the provenance job.",
	[build.name, maker.isolated],
) if {
	maker.isolated != ""
}
