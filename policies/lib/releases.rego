package lib.releases

import future.keywords.not

# The images that pipelines build, scan, sign and publish for a release or for production.

# Images that are published for users, one entry for each tag, with the job and its pipeline.
publications contains {"id": id, "pipeline": job.pipeline, "job": job, "publish": publish} if {
	some id, job in data.lib.jobs.with_publishes
	data.lib.pipelines.release[job.pipeline]
	some publish in job.publishes
	data.lib.pipelines.released(publish)
	not data.lib.pipelines.mirrored(publish)
}

# The same, and the mutable tags that take the place of a release tag in other pipelines.
final_tags contains publication if some publication in publications

final_tags contains {"id": id, "pipeline": job.pipeline, "job": job, "publish": publish} if {
	some id, job in data.lib.jobs.with_publishes
	not job.pipeline in _publishing
	some publish in job.publishes
	publish.tag_kind == "moving"
	not publish.for_stage
	some builder in data.lib.jobs.up_to(id)
	[builder, publish.image] in _in_production
	_is_final(job, publish, builder)
}

_publishing contains publication.pipeline if some publication in publications

_is_production_tag(tag) if {
	tag == "latest"
} else if data.lib.stages.is_production_name(regex.split("[_.-]", tag)[0])

_is_final(job, publish, builder) if {
	_is_production_tag(publish.tag)
	not data.lib.deployed_images.is_pinned(builder, publish.image)
	not data.lib.deployed_images.is_selected_by_manifests(builder, publish.image)
	not data.lib.deployed_images.uses_only(builder, publish.image, _commit_references(job, publish))
	count([name | name := job.environment; is_string(name); data.lib.stages.is_name(lower(name))]) == 0
} else if is_deployed(publish)

# A deployment to production names the image with this tag.
is_deployed(publish) if trim_suffix(concat(":", [publish.image, publish.tag]), ":") in _deployed_references

# The references that can take the place of a tag such as `prod`. Clients pull `latest` by default.
_commit_references(job, publish) := {concat(":", [other.image, other.tag]) |
	publish.tag != "latest"
	some other in job.publishes
	other.tag_kind == "commit"
}

_in_production contains [image.job, image.image] if {
	some image in data.lib.deployed_images.images
	image.absent in {[], ["pipeline.name"]}
}

_deployed_references contains setting.trace.text if {
	some job in data.lib.jobs.deploys_production
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.on_production(touch)
	some setting in touch.images
}

# Jobs of release pipelines that build an image and push it: id -> job.
building[id] := job if {
	some id, job in data.lib.jobs.with_builds
	data.lib.pipelines.release[job.pipeline]
	some build in job.builds
	build.pushes == true
	{object.get(each, "for_stage", false) | is_array(job.publishes); some each in job.publishes} != {true}
}

# What happens before a publication: ID -> job.  The job that publishes the image has only its earlier steps.
earlier(publication) := jobs if {
	jobs := _earlier_of[publication]
} else := _earlier(publication)

_earlier_of := {publication: _earlier(publication) | some publication in publications}

_earlier(publication) := object.union(
	data.lib.jobs.before(publication.job),
	{publication.id: object.union(publication.job, {field: done |
		some field in ["scans", "signs", "attests"]
		is_array(publication.job[field])
		done := [action | some action in publication.job[field]; action.at in publication.publish.follows]
	})},
)

# The doubts about a missing proof and the end of its message, if a script that was not read may be the scan.
possible_scan(publish, proof) := {"absent": ["unread checks"], "text": text} if {
	proof == "scan"
	text := sprintf(", unless `%v` scans it. This script was not read", [publish.earlier_script])
} else := {"absent": [], "text": ""}

# The vulnerability scans of images in a job.
image_scans(job) := [scan |
	is_array(job.scans)
	some scan in job.scans
	scan.subject == "image"
	scan.finds == "vulnerabilities"
	not scan.cause == "bypassed"
]

# A job scans the image of job `build` (an ID).  The scan of a tag counts, because it may be of this image.
# `name` is the name of the image, "" for every image of the build.
scans(job, build, name) if {
	some scan in image_scans(job)
	is_object(scan.target)
	not data.lib.traces.of_other_build(scan.target, build)
	not other_image(data.lib.traces.image(scan.target), name)
}

# A job signs the image.  The arguments are those of `scans`.
signs(job, build, name) if {
	is_array(job.signs)
	some sign in job.signs
	is_object(sign.target)
	not data.lib.traces.of_other_build(sign.target, build)
	not other_image(sign.image, name)
}

# One of the jobs, which are `earlier(publication)`, creates a proof.  Other arguments are those of `proving`.
is_proven_before(publication, jobs, proof, build, name) if {
	count(object.filter(jobs, proving(publication.pipeline, proof, build, name) - {publication.id})) > 0
} else if _proves(jobs[publication.id], build, name, proof)

# The jobs of a pipeline whose attestations can be about the image of job `build`: id -> job.
attesters(pipeline, build) := jobs if {
	build != ""
	is_string(build)
	jobs := {id: input.job[id] | some target in ["", build]; some id in _attesters[[pipeline, target]]}
} else := data.lib.pipelines.jobs_with(pipeline, "attests")

_attesters[key] contains id if {
	some id, job in data.lib.jobs.with_attests
	some attest in job.attests
	key := [job.pipeline, concat("", _known_build(object.get(attest, "target", {})))]
}

# The IDs of the jobs of a pipeline that create a proof (`scan`, `signature`, `sbom`, `provenance`) for the
# image.  The other arguments are those of `scans`.
proving(pipeline, proof, build, name) := union({index[[pipeline, proof, key]] |
	index := _proving
	some key in _image_keys(build, name)
})

_image_keys(build, name) := keys if {
	keys := _keys_of_signed[[build, name]]
} else := _search_keys(_known_job(build), _known_name(name))

# Several controls search for each of these images.
_keys_of_signed := {[build, name]: _search_keys(_known_job(build), _known_name(name)) |
	some job in data.lib.jobs.with_signs
	some sign in job.signs
	build := sign.target.job
	name := sign.image
}

_proving[entry] contains id if {
	some [id, proof, target, name] in _proofs
	is_object(target)
	some key in _index_keys(_known_build(target), name)
	entry := [input.job[id].pipeline, proof, key]
}

_proofs contains [id, "scan", scan.target, name] if {
	some id, job in data.lib.jobs.with_scans
	some scan in image_scans(job)
	name := [known | some known in _known_name(data.lib.traces.image(scan.target))]
}

_proofs contains [id, "signature", sign.target, name] if {
	some id, job in data.lib.jobs.with_signs
	some sign in job.signs
	name := _known_name(object.get(sign, "image", ""))
}

_proofs contains [id, predicate, attest.target, name] if {
	some id, job in data.lib.jobs.with_attests
	some attest in job.attests
	predicate := predicate_of(attest)
	name := _known_name(object.get(attest, "image", ""))
}

# Keys of an index by build and image name.  Each of the two is `[value]`, or `[]` if it is unknown.
# An unknown value matches every value, in the index and in a search.
_index_keys(build, name) := {[build, name], [build, "any"], ["any", name], ["any", "any"]}

_search_keys(build, name) := [["any", "any"]] if {
	build == []
	name == []
} else := [["any", name], ["any", []]] if {
	build == []
} else := [[build, "any"], [[], "any"]] if {
	name == []
} else := [[build, name], [build, []], [[], name], [[], []]]

_known_build(trace) := [trace.job | trace.kind == "build"; is_string(trace.job)]

_known_job(id) := [id | is_string(id); id != ""]

_known_name(name) := [_short_name(name) | name != ""; is_string(name); not contains(name, "$")]

# A job of the pipeline attests an SBOM or provenance for an image of `images`.
attested(image, predicate) if {
	count(data.lib.jobs.with_attests) > 0
	count(proving(image.pipeline, predicate, image.origin, image.image)) > 0
}

# A job attests the predicate (`sbom`, `provenance`) for the image.  Other arguments are those of `scans`.
attests(job, build, name, predicate) if {
	is_array(job.attests)
	some attest in job.attests
	is_object(attest.target)
	predicate_of(attest) == predicate
	not data.lib.traces.of_other_build(attest.target, build)
	not other_image(attest.image, name)
}

# The predicate of an attestation: `sbom` or `provenance`, by the types that admission policies require.
predicate_of(attest) := "provenance" if {
	attest.predicate_type in {"https://slsa.dev/provenance/v1", "https://slsa.dev/provenance/v0.2"}
} else := "sbom" if sbom_format(attest.predicate_type)

# The format that a predicate type stands for: `cyclonedx` or `spdx`.  Undefined for other types.
sbom_format(type) := "cyclonedx" if {
	is_string(type)
	regex.match(`^https://cyclonedx\.org/bom(/v1\.[0-9]{1,2})?$`, type)
} else := "spdx" if {
	is_string(type)
	regex.match(`^https://spdx\.dev/Document(/v[0-9.]{1,5})?$`, type)
}

# Predicate -> the attestations of these pipelines, with the ID, name and pipeline of their job.
attestations[predicate] := {{"id": id, "job": job.name, "pipeline": job.pipeline, "attest": attest} |
	some id, job in data.lib.jobs.with_attests
	_delivers(job.pipeline)
	some attest in job.attests
	predicate_of(attest) == predicate
} if {
	some predicate in ["sbom", "provenance"]
}

_delivers(pipeline) if {
	data.lib.pipelines.release[pipeline]
} else if {
	pipeline in _building_for_production
} else if pipeline in _pushing_for_workloads

_pushing_for_workloads contains input.job[id].pipeline if some [id, _] in data.lib.deployed_images.running

_building_for_production contains image.pipeline if some image in data.lib.deployed_images.images

# Defects of an attestation, whatever its predicate: [message, kinds of which nothing was found].
weak(made) := (({[message, absent, items] |
	why := data.lib.traces.unsound(made.attest.target)
	absent := data.lib.traces.absent(made.attest.target)
	message := sprintf("Job `%v` attests an image that is identified by %v.", [made.job, why])
	items := data.lib.items.named("image-from", [made.attest.target.kind])
} | {[message, [], ["ignored-failure"]] |
	made.attest.fails == false
	said := sprintf("Job `%v` can succeed without the attestation", [made.job])
	message := data.lib.reasons.added(said, made.attest.why)
}) | {[message, [], ["only-at-GitHub"]] |
	made.attest.where == "github"
	not _is_pushed(made)
	message := sprintf(
		"Job `%v` stores the attestation only at GitHub, not in the registry (`push-to-registry`).",
		[made.job],
	)
}) | {[message, [], data.lib.items.named("predicate-file", [made.attest.body])] |
	message := sprintf("The predicate file of job `%v` %v.", [made.job, _file_defects[made.attest.body]])
}

# The pipeline also attests the same predicate in the registry of the image.
_is_pushed(made) if {
	some other in attestations[predicate_of(made.attest)]
	other.pipeline == made.pipeline
	other.attest.image == made.attest.image
	other.attest.where != "github"
}

_file_defects := {
	"statement": "contains a complete in-toto statement instead of the predicate, so policies cannot read it",
	"empty": "is empty",
	"unwritten": "is not created by the pipeline, so it is the same for every build",
}

# How to sign an image (`sign`), or to attest its `sbom` or `provenance`.  For an image that no job of the
# pipeline builds, the remediation of the control applies.
attestation_fix(image, purpose) := {"fix": fix, "example": ""} if {
	data.lib.workflow_images.is_local(input.job[image.origin], image.image)
	fix := data.lib.fixes.push_first("deploy it from the registry")
} else := data.lib.starter.sign_or(job, data.lib.general_fixes.proof(job, purpose)) if {
	job := input.job[image.origin]
} else := {"fix": "", "example": ""}

# Images that release pipelines push: those that they build, and those that they copy from other sources.
images contains image if {
	some id, job in building
	some build in job.builds
	build.pushes == true
	name := build.image
	image := {
		"resource": resource_of(id, job), "pipeline": job.pipeline, "origin": id,
		"image": name, "name": name, "at": build.at,
	}
}

images contains image if {
	some publication in publications
	publish := publication.publish
	origin(publication) == ""
	not _renames_own_build(publication)
	name := reference(publish)
	image := {
		"resource": resource_of(publication.id, publication.job), "pipeline": publication.pipeline,
		"origin": "", "image": "", "name": name, "at": publish.at,
	}
}

# Images that a job loads from an archive of an earlier job, and releases.
images contains image if {
	some publication in publications
	origin(publication) != ""
	some pushed in data.lib.deployed_images.pushed_by[publication.id]
	not building[publication.id]
	not _is_listed_as_deployed(publication.id)
	image := {
		"resource": resource_of(publication.id, publication.job), "pipeline": publication.pipeline,
		"origin": "", "image": pushed.image, "name": pushed.image, "at": pushed.at,
	}
}

_is_listed_as_deployed(id) if {
	id in _deployed_jobs
	not id in _promoting
}

_deployed_jobs contains image.job if some image in data.lib.deployed_images.images

# Images that are built for production without being released.
images contains image if {
	some deployed in data.lib.deployed_images.images
	not building[deployed.job]
	not deployed.job in _promoting
	image := {
		"resource": resource_of(deployed.job, input.job[deployed.job]), "pipeline": deployed.pipeline,
		"origin": deployed.job, "image": deployed.image, "name": deployed.image, "at": deployed.at,
		"absent": deployed.absent,
	}
}

# Images that a job copies to the name that production runs, if no job builds them under this name.
images contains image if {
	some [id, name] in data.lib.deployed_images.running
	job := input.job[id]
	not job.pipeline in _publishing
	not job.pipeline in _building_for_production
	not [data.lib.scope.repository_of(id), name] in _built_for_production
	is_array(job.publishes)
	publish := [each | some each in job.publishes; [each.image, each.by] == [name, "promotion"]][0]
	image := {
		"resource": resource_of(id, job), "pipeline": job.pipeline, "origin": "", "image": "", "name": name,
		"at": publish.at, "absent": ["unread origins" | _has_other_proofs(id)],
	}
}

_built_for_production contains [data.lib.scope.repository_of(image.job), image.image] if {
	some image in data.lib.deployed_images.images
}

# Another pipeline of the repository signs or attests.  A copy can keep these proofs.
_has_other_proofs(id) if {
	some other_id, other in data.lib.jobs.signing
	other.pipeline != input.job[id].pipeline
	data.lib.scope.repository_of(other_id) == data.lib.scope.repository_of(id)
}

# The job adds a tag to an image that it has pushed, which is listed already.
_renames_own_build(publication) if {
	some build in building[publication.id].builds
	build.pushes == true
	build.image == publication.publish.image
	some tag in build.tags
	publication.publish.source.text == concat(":", [build.image, tag])
}

_promoting contains publication.id if {
	some publication in publications
	publication.publish.by == "promotion"
}

# No job of the pipeline makes this proof for the published image, whether before or after the publication.
lacks(publication, proof) := count(jobs) == 0 if {
	jobs := proving(publication.pipeline, proof, origin(publication), copied(publication))
}

# The image with its tag.  The tag is empty if a variable contains the whole reference.
reference(publish) := shown(publish.image) if {
	publish.tag == ""
} else := sprintf("%v:%v", [shown(publish.image), publish.tag])

# The object of a sentence about a published image.
describe(publish) := describe_name(reference(publish))

# A tag such as `{{version}}` stands for the tags that a tool derives, and may not be in the files.
describe_name(name) := sprintf("a %v tag of %v", [kind, _quoted(found[0][1])]) if {
	contains(name, "{{")
	found := regex.find_all_string_submatch_n(`^(.+):[^:/${]*\{\{([a-z_]+)\}\}[^:/]*$`, name, 1)
	kind := _templates[found[0][2]]
} else := _quoted(name)

_templates := {
	"base_ref": "branch", "branch": "branch", "major": "version", "minor": "version", "number": "pull request",
	"patch": "version", "raw": "version", "sha": "commit", "tag": "version", "version": "version",
}

_quoted(name) := "an image" if {
	name == "IMAGE"
} else := sprintf("an image with the tag `%v`", [trim_prefix(name, "IMAGE:")]) if {
	startswith(name, "IMAGE:")
} else := sprintf("the image in `%v`", [name]) if {
	regex.match(`^\$\{\{[^}]*\}\}(:[^/]*)?$`, name)
} else := sprintf("`%v`", [name])

# The name of an image for messages.  `${image}` stands for a name that the files do not contain.
shown(name) := replace(name, "${image}", "IMAGE") if {
	is_string(name)
} else := name

# The resource of results about an image: its pipeline, or in GitHub Actions the job that builds or copies it.
resource_of(id, job) := id if {
	data.lib.ci.is_github(job)
} else := job.pipeline

# The resources for the images that a job of the pipeline signs or attests.  Other arguments are those of
# `signs`.
resources(pipeline, target, name) := union({_resources[[pipeline, key]] |
	some key in _search_keys(_known_build(target), _known_name(name))
})

_resources[entry] contains image.resource if {
	some image in images
	some key in _resource_keys(image)
	entry := [image.pipeline, key]
}

_resource_keys(image) := _index_keys([], []) if {
	image.resource == image.pipeline
} else := _index_keys(_known_job(image.origin), _known_name(image.image))

# Missing evidence that belongs to no resource: in GitHub Actions, another job was not read completely, or the
# image can have the proof (`signature`, `sbom`, `provenance`) from another pipeline.
unread(image, proof) := ["unread jobs"] if {
	image.resource != image.pipeline
	field := object.get({"signature": "signs"}, proof, "attests")
	[image.pipeline, field] in _unread_fields
} else := ["unread origins"] if {
	some publication in _published_as[[image.pipeline, image.name]]
	may_inherit(publication, proof)
} else := object.get(image, "absent", [])

_published_as[key] contains publication if {
	some publication in publications
	key := [publication.pipeline, reference(publication.publish)]
}

_unread_fields contains [job.pipeline, field] if {
	some job in input.job
	some field in ["attests", "signs"]
	job[field] == null
}

# A promotion only adds a tag to an image, and another pipeline creates the proof for images with this name.
may_inherit(publication, proof) if {
	origin(publication) == ""
	not publication.publish.joined
	name := publication.publish.image
	_copies_existing(publication, name)
	some id, job in data.lib.jobs.with_builds
	job.pipeline != publication.pipeline
	data.lib.scope.repository_of(id) == data.lib.scope.repository_of(publication.id)
	name in {build.image | some build in job.builds}
	some other in data.lib.pipelines.jobs(job.pipeline)
	_proves(other, id, name, proof)
}

# The same applies if another pipeline passes this name to an unread workflow, which may create the proof.
may_inherit(publication, proof) if {
	origin(publication) == ""
	not publication.publish.joined
	name := publication.publish.image
	_copies_existing(publication, name)
	some job in _unread_builds[name]
	job.pipeline != publication.pipeline
	job[object.get({"signature": "signs", "scan": "scans"}, proof, "attests")] == null
}

_unread_builds[name] contains job if {
	some job in input.job
	is_array(job.possible_images)
	some name in job.possible_images
}

# The source is a digest of the image, or a tag of an image that the run has not built.
_copies_existing(publication, name) if {
	copied(publication) == name
} else if {
	startswith(trim_prefix(publication.publish.source.text, "docker://"), concat("", [name, ":"]))
	not name in {build.image |
		some id in data.lib.jobs.up_to(publication.id)
		some build in data.lib.jobs.with_builds[id].builds
	}
}

_proves(job, build, name, proof) if {
	proof == "signature"
	signs(job, build, name)
} else if {
	proof == "scan"
	scans(job, build, name)
} else if attests(job, build, name, proof)

# The name of the image that a publication copies, "" if it is unknown.
copied(publication) := data.lib.traces.image(publication.publish.source)

# Two image names contain no variables, and they differ.
other_image(image, other) if {
	image != other
	comparable_name(image) != comparable_name(other)
}

# The part of an image name that `other_image` compares.  Undefined if the name contains variables.
comparable_name(name) := _short_name(name) if {
	is_string(name)
	_has_no_variable(name)
}

# Docker Hub is the default registry, and actions convert names to lower case.
_short_name(name) := short if {
	short := lower(name)
	not contains(short, "docker.io/")
} else := regex.replace(lower(name), `^(index\.|registry-1\.)?docker\.io/`, "")

_has_no_variable(name) if {
	name != ""
	not contains(name, "$")
}

# The job that built a published image: the job itself, or the source of the copied digest.
# "" if this is not a build.
origin(publication) := publication.id if {
	publication.publish.by == "build"
} else := publication.publish.source.job if {
	publication.publish.by == "promotion"
	publication.publish.source.kind == "build"
	is_string(publication.publish.source.job)
} else := "" if {
	publication.publish.by == "promotion"
	is_string(publication.publish.source.kind)
	publication.publish.source.kind != "build"
}

# The start of a message about a pushed image.
describe_push(image) := sprintf("The pipeline deploys the local image `%v`", [image.name]) if {
	data.lib.workflow_images.is_local(input.job[image.origin], image.name)
} else := sprintf("The pipeline pushes %v", [describe_name(shown(image.name))])

# The `values` of a message that begins with `describe_push`.
push_values(image) := ["local", image.name] if {
	data.lib.workflow_images.is_local(input.job[image.origin], image.name)
} else := ["pushed", image.name]
