package lib.general_fixes

# Fixes for pipelines that the starter does not support: an instruction, the order of the changes, and the one
# example of the control.  The example has placeholders, because values of one run or one image would be wrong
# for the others.

# Signs the images of a job (`sign`), or attests their `sbom` or `provenance`.
proof(job, purpose) := _advice(
	job,
	[_proofs[purpose].action, _after_push, _before_deployment(job), data.lib.signing.advice(job, purpose)],
	_proofs[purpose], data.lib.signing.values(job),
)

_proofs := {
	"sign": {
		"action": "Sign the digest of each image.",
		"GitHub Actions": data.lib.examples.github_actions.sign_in_build,
		"gocdnext": data.lib.examples.gocdnext.sign,
	},
	"sbom": {
		"action": "Attest an SBOM for the digest of each image.",
		"GitHub Actions": data.lib.examples.github_actions.sbom_in_build,
		"gocdnext": data.lib.examples.gocdnext.sbom,
	},
	"provenance": {
		"action": "Attest provenance for the digest of each image.",
		"GitHub Actions": data.lib.examples.github_actions.provenance_in_build,
		"gocdnext": data.lib.examples.gocdnext.provenance,
	},
}

_after_push := concat(" ", [
	"First, make the build output this digest. Keep this order: push a temporary tag, scan, sign, attest,",
	"and add the release tag. Release once before a policy requires the result.",
])

# Steps after `kamal deploy` would run when the image is already in production.
_before_deployment(job) := "Put the steps between `kamal build push` and `kamal deploy --skip-push`." if {
	is_array(job.touches)
	some touch in job.touches
	touch.tool == "kamal"
} else := ""

digest_output(job) := _advice(
	job,
	[
		"Output the digest of each pushed image. Keep the tags, the context and the login of your build.",
		"Add the output before another job reads it.", _in_matrix(job),
	],
	{
		"GitHub Actions": data.lib.examples.github_actions.digest_output,
		"gocdnext": data.lib.examples.gocdnext.digest_output,
	},
	{},
)

_in_matrix(job) := "The jobs of a matrix share their outputs, so upload each digest as an artifact." if {
	is_array(job.builds)
	some build in job.builds
	build.matrix
} else := ""

# `instruction` names the setting that takes the digest.
deployment(job, instruction) := _advice(
	job,
	[
		"Deploy `IMAGE@DIGEST` instead of a tag, with the digest that the build outputs for each image.",
		instruction,
		"First, make the job that pushes or checks this image output the digest, and list this job in `needs`.",
	],
	{
		"GitHub Actions": data.lib.examples.github_actions.by_digest,
		"gocdnext": data.lib.examples.gocdnext.by_digest,
	},
	{},
)

preflight(job) := _advice(
	job,
	[
		"Before the deployment, check that the release tag still points to the released digest.",
		"First, make the release output this digest. Repeat the check for each image.",
	],
	{
		"GitHub Actions": data.lib.examples.github_actions.preflight,
		"gocdnext": data.lib.examples.gocdnext.preflight,
	},
	{},
)

staging(pipeline) := _advice(
	pipeline,
	[
		"Deploy each release to staging, and then run a smoke test against the service.",
		"First, set up staging and its credentials, and make the build output the digest.",
	],
	{
		"GitHub Actions": data.lib.examples.github_actions.staging,
		"gocdnext": data.lib.examples.gocdnext.staging,
	},
	{},
)

# For a CI system without an example, the fix has only the sentences.
_advice(fact, sentences, examples, values) := {
	"fix": concat(" ", [sentence | some sentence in sentences; sentence != ""]),
	"example": data.lib.examples.placeholders.fill(object.get(examples, data.lib.ci.system(fact), ""), values),
}
