package lib.stored_proofs

import future.keywords.not

# Whether a proof reaches the repository of the image that production runs: its step can fail, and a copy of
# the image can leave it behind.

# The findings for the proofs of a pipeline whose steps fail.
failing(pipeline, proofs) := {finding |
	some proof in proofs
	some reason in _failures[[pipeline, proof]]
	image := object.get(reason, "image", proof.image)
	some resource in data.lib.releases.resources(pipeline, proof.target, image)
	defaults := {
		"resource": resource, "at": proof.at, "related": null, "absent": [], "items": ["failing-step"],
		"risk": "A step that signs or attests fails in each release",
	}
	finding := object.union(defaults, reason)
}

_failures[key] contains reason if {
	some [job, proof] in _proofs
	reason := _failure(job, proof)
	key := [job.pipeline, proof]
}

_failure(job, proof) := reason if {
	proof.sigstore == "github"
	cause := data.lib.github_features.without_attestations(job.pipeline)
	reason := {
		"message": sprintf("`%v` fails in job `%v`, because %v.", [proof.tool, job.name, cause]),
		"fix": "Replace the action with `cosign attest`.",
	}
} else := reason if {
	data.lib.ci.is_github(job)
	not "*" in job.token_writes
	not _may_inherit_permissions(job)
	missing := [sprintf("`%v: write`", [name]) | some name in proof.permissions; not name in job.token_writes]
	missing != []
	names := concat(" and ", missing)
	reason := {
		"message": sprintf("`%v` fails in job `%v`, which lacks %v.", [proof.tool, job.name, names]),
		"fix": sprintf("Add %v to `permissions` of the job, and of each job that calls its workflow.", [names]),
	}
} else := reason if {
	proof.target.digest_of
	uses := {_use(other) | some field in ["signs", "attests"]; is_array(job[field]); some other in job[field]}
	owner := data.lib.digest_owners.misused(_use(proof), uses)
	reason := {
		"image": owner,
		"message": sprintf("Job `%v` passes `%v` with the digest of `%v` to `%v`. This image does not exist.", [
			job.name, proof.image, owner, proof.tool,
		]),
		"fix": _matching_digest(job, proof),
	}
} else := _obstacle(job, proof, proof.obstacle.cause)

_use(proof) := {"name": proof.image, "trace": proof.target, "at": proof.at}

_matching_digest(job, proof) := fix if {
	is_array(job.builds)
	build := [each | some each in job.builds; each.image == proof.image][0]
	name := data.lib.workflow_images.name_in_each_job(job, build)
	name != data.lib.workflow_images.name(build)
	fix := sprintf("Each job of the matrix has only its own digest. Use one step with the name `%v`.", [name])
} else := sprintf("Use the digest from the step that pushes `%v`.", [proof.image])

# With a key, a private image gets a valid signature.  The files do not show whether an image is public.
_obstacle(job, proof, "consent") := {
	"message": concat(" ", [
		sprintf("Job `%v` runs cosign 2 without `--yes`.", [job.name]),
		"It then fails for a public image, and skips the transparency log for a private one.",
	]),
	"fix": {
		true: "Add `--yes` to the command.",
		false: "Add `--yes` to the command, or `--tlog-upload=false` to keep the image out of the public log.",
	}[proof.key == "keyless"],
	"absent": ["unread origins" | proof.key != "keyless"],
}

_obstacle(job, proof, "option") := {
	"message": sprintf("`cosign` fails in job `%v`, because cosign 3 rejects `%v` with a signing config.", [
		job.name, proof.obstacle.text,
	]),
	"fix": "Add `--use-signing-config=false` to the command, and remove `--signing-config` if it is set.",
}

_obstacle(job, proof, "withheld") := {
	"message": concat(" ", [
		sprintf("`%v` gets no image name in job `%v`.", [proof.tool, job.name]),
		sprintf("GitHub withholds `%v`, because this output contains a secret.", [proof.obstacle.text]),
	]),
	"fix": "Write the image name in this job, or replace the secret in the name with a variable (`vars`).",
	"risk": "A step that signs or attests gets no image",
}

# The default token has none of these permissions, but a caller in another repository can grant them.
_may_inherit_permissions(job) if {
	"default" in job.token_writes
	is_array(input.pipeline[job.pipeline].starts)
	some start in input.pipeline[job.pipeline].starts
	start.cause == "call"
}

_proofs contains [job, proof] if {
	some job in data.lib.jobs.with_signs
	some proof in job.signs
}

_proofs contains [job, proof] if {
	some job in data.lib.jobs.with_attests
	some proof in job.attests
}

# Pipeline -> its proofs of all kinds in registries, as in `in_production`.
of_pipeline[job.pipeline] contains each if {
	some [job, proof] in _proofs
	not proof.where == "github"
	some each in in_production(job.pipeline, {proof})
}

# The proofs that are created, with the name under which production runs their image.  After a copy to another
# repository, `original` is the proof as its job has it.
in_production(pipeline, proofs) := {each |
	some proof in proofs
	not _certainly_fails(pipeline, proof)
	some each in _renamed(proof)
}

_certainly_fails(pipeline, proof) if {
	some reason in _failures[[pipeline, proof]]
	object.get(reason, "absent", []) == []
}

_renamed(proof) := union({copies, {proof | proof.image in _running}}) if {
	copies := {object.union(proof, {"image": copy.image, "original": proof}) | some copy in _copies[proof.image]}
	count(copies) > 0
} else := {proof}

_running contains image.image if {
	some job in input.job
	some image in job.production_images
}

# Image -> its copies to other repositories that production runs.
_copies[source] contains publish if {
	some job in data.lib.jobs.with_publishes
	some publish in job.publishes
	is_array(publish.copied_proofs)
	publish.image in _running
	source := regex.replace(trim_prefix(publish.source.text, "docker://"), `@.*|:[^/]*$`, "")
	data.lib.releases.other_image(source, publish.image)
}

# The reason for proofs.rego, if no copy of the image includes a proof.
left_behind(check, proof) := reason if {
	copies := {copy | some copy in _copies[proof.original.image]; copy.image == proof.image}
	formats := {format | some copy in copies; some format in copy.copied_proofs}
	not proof.format in formats
	count({"bundle", "legacy"} - formats) > 0
	not check.rule in _reading_elsewhere
	reason := {
		"at": check.entry.at, "step": min(copies),
		"absent": ["unread origins" | proof.format == "unknown"; count(formats) > 0],
		"fix": sprintf("Copy the image with %v, or sign and attest the copy.", [
			object.get(_copy_commands, proof.format, "`oras copy -r`"),
		]),
		"cause": sprintf("finds no %v there, because the copy leaves it in `%v`.", [
			data.lib.proofs.noun(check), proof.original.image,
		]),
	}
}

_copy_commands := {"legacy": "`cosign copy`", "unknown": "`regctl image copy --referrers --digest-tags`"}

_reading_elsewhere contains attestor.rule if {
	some attestor in input.attestor
	is_string(attestor.proof_repository)
}
