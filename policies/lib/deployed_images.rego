package lib.deployed_images

import future.keywords.not

# Images that pipelines build for a deployment to production, whether or not they publish a release.

# Each image with the ID of the job that builds it.  `absent`: what leaves open whether it is deployed.
images contains object.union(image, {"absent": []}) if some image in _in_workloads

images contains image if {
	some image in _of_pipelines
	not object.remove(image, ["absent"]) in _in_workloads
}

# A production workload or chart runs an image that a job pushes: [ID of the job, name in the job].
running contains [id, image.image] if {
	some id, job in input.job
	some image in job.production_images
	image.is_release == true
	data.lib.scope.production_repository(id)
}

# The manifests select the version of an image that a job pushes, so its tags do not reach production.
is_selected_by_manifests(id, name) if {
	{image.selected_by | some image in input.job[id].production_images; image.image == name} == {"manifests"}
}

_in_workloads contains image if {
	some [id, name] in running
	some image in pushed_by[id]
	image.image == name
}

_of_pipelines contains object.union(image, {"absent": []}) if some image in _deployed

_of_pipelines contains object.union(image, {"absent": _doubt(image)}) if {
	some image in ((_of_others | _siblings) - _deployed)
}

_of_pipelines contains object.union(image, {"absent": ["job.touches"]}) if {
	some id, _ in data.lib.jobs.with_unread_touches
	data.lib.scope.production_repository(id)
	some image in _available_to(id)
	not image in (_deployed | _of_others)
}

# It is unknown whether a later job of the run deploys the image to production.
_of_pipelines contains object.union(image, {"absent": ["job.touches"]}) if {
	count(_pushing) > 0
	some id in data.lib.jobs.undecided.images
	not data.lib.scope.repository_of(id) in _releasing_repositories
	some image in _available_to(id)
	not image in (_deployed | _of_others)
	_may_be_for_production(image)
}

_of_pipelines contains image if {
	some selected in _selected_by
	some image in selected
}

# One step builds several images, as in a matrix.  Production names one, and a variable selects others.
_siblings contains image if {
	some known in _of_others
	some image in pushed_by[known.job]
	image.at == known.at
	prefix := concat("", [regex.replace(image.image, `/[^/]*$`, ""), "/$"])
	strings.any_prefix_match(_references_in[data.lib.scope.repository_of(image.job)], prefix)
}

_references_in[repository] contains setting.trace.text if {
	some repository, touches in _deployments_in
	some touch in touches
	some setting in touch.images
	is_string(setting.trace.text)
}

# Nothing connects the images of a repository with its deployments, which can still run them.
# Deployment -> the properties that select its images.  Most deployments have the same ones.
_unconnected[deployment] := {"repository": repository, "events": events, "staged": staged} if {
	count(_pushed) > 0
	connected := {data.lib.scope.repository_of(other.job) | some other in (_deployed | _of_others)}
	some deployment in _deployments
	not deployment.touch.builds_image
	not _is_stack_without_image(deployment.touch)
	count([setting | some setting in deployment.touch.images; _names_image(setting)]) == 0
	repository := data.lib.scope.repository_of(deployment.job)
	not repository in (connected | _releasing_repositories)
	staged := _for_staging(_pushed_in[repository], deployment)
	events := _release_events(input.job[deployment.job].pipeline)
}

# An image is assumed to be deployed if the event that builds it also starts the deployment.
_selected_by[selector] contains object.union(image, {"absent": absent}) if {
	some selector in {each | some each in _unconnected}
	some image in ((_pushed_in[selector.repository] - selector.staged) - _of_requests)
	not image.pipeline in _deploying_pipelines
	not _has_production_sibling(image)
	not data.lib.stages.is_clearly_mentioned(regex.replace(image.image, `^.*/`, ""))
	absent := ["unread origins" | count(_release_events(image.pipeline) & selector.events) == 0]
}

# Only the event connects a deployment of job `id` with an image.
has_assumed_image(id, touch) if {
	some image in _selected_by[_unconnected[{"job": id, "touch": touch}]]
	image.absent == []
}

_release_events(pipeline) := {[start.cause, branch] |
	is_array(input.pipeline[pipeline].starts)
	some start in input.pipeline[pipeline].starts
	start.cause in {"push", "tag"}
	some branch in _preferred([""], object.get(start, "branches", []))
}

# The job is named after another stage, and another job of its pipeline pushes the same image.
_has_production_sibling(image) if {
	data.lib.stages.is_mentioned(lower(input.job[image.job].name))
	[image.pipeline, image.image] in _pushed_without_stage
}

_pushed_without_stage contains [image.pipeline, image.image] if {
	some image in _pushed
	not data.lib.stages.is_mentioned(lower(input.job[image.job].name))
}

_may_be_for_production(image) if {
	not _is_of_request(image)
	not _is_for_staging(image, {"touch": {"images": []}})
}

_is_stack_without_image(touch) if {
	touch.tool in {"aws", "az", "cdk", "sam"}
	not data.lib.platforms.runs_images(touch)
}

# Deployments to production that build their image, so that no step can sign or attest it first.
built_by_tools contains {"resource": resource, "at": touch.at, "text": text, "fix": fix} if {
	some id, job in data.lib.jobs.deploys_production
	some touch in data.lib.jobs.deployments(job)
	touch.builds_image == true
	data.lib.jobs.on_production(touch)
	resource := data.lib.releases.resource_of(id, job)
	[builder, handover] := _builder(touch.tool)
	text := sprintf("%v %v and deploys it", [builder, _acquisition(touch)])
	fix := object.get(_without_handover, touch.tool, data.lib.fixes.push_first(handover))
}

_without_handover := {"trigger.dev": "`trigger.dev` builds and deploys its image in one step. Add a waiver."}

_acquisition(touch) := "loads an image from an archive" if {
	touch.command == "load"
} else := "builds an image"

_builder(tool) := ["The server", "pull it on the server"] if {
	tool in {"ansible", "aws ssm", "ssh"}
} else := [sprintf("`%v`", [tool]), "start this image (in a Compose file, replace `build` with `image`)"] if {
	tool in {"docker", "docker-compose", "podman"}
} else := [sprintf("`%v`", [tool]), "deploy this image instead of the Dockerfile"] if {
	tool in {"cdk", "dokku/github-action", "heroku", "railway", "sam", "serverless", "sls", "wrangler"}
} else := [sprintf("`%v`", [tool]), sprintf("pass it to `%v` with `%v`", [tool, option])] if {
	option := object.get({"azd": "--from-package"}, tool, "--image")
}

# Each production deployment of the repository that can run an image of job `builder` uses a digest.
is_pinned(builder, name) if {
	{_has_digest(settings) |
		some listed in _settings_for(builder, name)
		settings := [setting | some setting in listed; _may_set(setting, builder, name)]
		true in {settings != [], listed == []}
	} == {true}
}

# Each such deployment names one of `references`.
# Another change with `kubectl`, such as a restart, can pull any tag.
uses_only(builder, name, references) if {
	not data.lib.scope.repository_of(builder) in _changed_with_kubectl
	{is_listed |
		some listed in _settings_for(builder, name)
		texts := {setting.trace.text | some setting in listed; _may_set(setting, builder, name)}
		some text in (texts | {"" | listed == []})
		is_listed := text in references
	} == {true}
}

_changed_with_kubectl contains data.lib.scope.repository_of(id) if {
	some id, job in data.lib.jobs.production
	some touch in job.touches
	[touch.tool, touch.verb] == ["kubectl", "change"]
	data.lib.jobs.on_production(touch)
}

_deployments_in[repository] contains deployment.touch if {
	some deployment in _deployments
	repository := data.lib.scope.repository_of(deployment.job)
}

# The image settings of each deployment that can concern an image.  `_may_set` decides for each setting.
_settings_for(builder, name) := {listed |
	index := _settings_in[data.lib.scope.repository_of(builder)]
	some key in ["any", {"job": builder}, _image_key(name)]
	some listed in index[key]
}

_image_key(name) := {"image": short} if {
	short := data.lib.releases.comparable_name(name)
} else := "named"

# Without their locations, the settings of many deployments are equal.
_settings_in[repository][key] contains listed if {
	some repository, touches in _deployments_in
	some touch in touches
	listed := [object.remove(setting, ["at", "key"]) | some setting in touch.images]
	keys := {each | some setting in listed; some each in _setting_keys(setting)}
	some key in (keys | {"any" | touch.images == []})
}

_setting_keys(setting) := [{"job": setting.trace.job}] if {
	setting.trace.kind == "build"
	is_string(setting.trace.job)
} else := [{"image": short}, "named"] if {
	short := data.lib.releases.comparable_name(_named_image(setting))
} else := ["any"]

_may_set(setting, builder, name) if {
	not data.lib.traces.of_other_build(setting.trace, builder)
	not _names_other_image(setting, name)
}

_names_other_image(setting, name) if data.lib.releases.other_image(_named_image(setting), name)

_named_image(setting) := regex.replace(setting.trace.text, `@.*|:[^/]*$`, "") if _names_image(setting)

# A digest takes precedence over a separate tag.
_has_digest(settings) if {
	{_is_digest(setting) | some setting in settings; setting.form != "tag"} == {true}
} else := false

_is_digest(setting) if {
	setting.why == ""
	data.lib.traces.sound(setting.trace)
} else if {
	setting.why == ""
	setting.trace.kind in {"input", "literal"}
	contains(setting.trace.text, "@")
} else := false

# The images that a job, and the jobs that it waits for, build and push.
pushed_before(id) := {image | some job in pushers_before(id); some image in pushed_by[job]}

# The IDs of the jobs that push these images.
pushers_before(id) := _pushers_among(data.lib.jobs.up_to(id), id) if {
	count(_pushing) > 0
} else := set()

# A job with a condition such as `always()` also gets the images of earlier jobs that need not succeed.
_available_to(id) := {image |
	count(_pushing) > 0
	some job in _pushers_among(data.lib.jobs.ordered_up_to(id), id)
	some image in pushed_by[job]
}

_pushers_among(candidates, id) := jobs - _other_variants(jobs & _variants, environment) if {
	jobs := candidates & _pushing
	environment := object.get(input.job[id], "environment", "")
}

_other_variants(jobs, environment) := {job |
	own := {input.job[one].at | some one in jobs; environment != ""; input.job[one].environment == environment}
	some job in jobs
	_is_other_variant(input.job[job], environment, own)
}

# The jobs that share their location with another job.
_variants := {id | some jobs in _pushing_at; count(jobs) > 1; some id in jobs}

_pushing_at[at] contains id if {
	some id in _pushing
	at := input.job[id].at
}

# The same job also runs in the environment of the deployment.  `own`: the locations of such jobs.
_is_other_variant(job, environment, own) if {
	job.at in own
	not job.environment in {"", environment}
}

_pushing contains image.job if some image in _pushed

# Job -> the images that it pushes first.
pushed_by[image.job] contains image if some image in _pushed

_deployed contains image if {
	some deployed in {_preferred(pushed, pushed - _for_staging(pushed, deployment)) |
		some deployment in _deployments
		pushed := _pushed_for[deployment.job]
	}
	some image in deployed
}

_pushed_for := {id: _available_to(id) | some id in _deploying}

# Any other change of production can also start an image of the run, unless that image has another purpose.
# The commands of kubectl show whether they do so, and for a push the workloads do.
_deployed contains image if {
	count(_pushing) > 0
	some [pipeline, image] in {[job.pipeline, pushed] |
		some id, job in data.lib.jobs.production
		not id in _deploying
		{touch.tool | some touch in job.touches} != {"kubectl"}
		{touch.tool | some touch in job.touches} != {"an image that a platform pulls"}
		some pushed in _available_to(id)
	}
	not _is_for_staging(image, {"touch": {"images": []}})
	not [pipeline, image.image] in _job_images
}

# A job in the production environment publishes the image, even if no job deploys it.
_deployed contains image if {
	some image in _pushed
	data.lib.stages.is_production_name(_environment(image))
	some name in {input.job[image.job].environment, _environment(image)}
	data.lib.scope.production_environment(name)
	data.lib.scope.production_repository(image.job)
	not data.lib.scope.excluded_job(image.job)
	_may_be_for_production(image)
}

_environment(image) := lower(name) if {
	name := input.job[image.job].environment
	is_string(name)
}

_deploying contains deployment.job if some deployment in _deployments

_job_images contains [job.pipeline, used.name] if {
	some job in input.job
	some used in job.images
	used.role == "image"
}

# The images of pull requests can be previews, while another system builds those of production.
_doubt(image) := ["unread origins"] if {
	_is_of_request(image)
} else := ["pipeline.name"]

_is_of_request(image) if data.lib.pipelines.starts_only_by(input.pipeline[image.pipeline], "pull_request")

_of_requests := {image | some image in _pushed; _is_of_request(image)}

_preferred(all, some_of_them) := some_of_them if {
	count(some_of_them) > 0
} else := all

_for_staging(candidates, deployment) := {image |
	some image in (candidates & _possibly_for_staging)
	_is_for_staging(image, deployment)
}

# The images for which a definition of `_is_for_staging` can be true.
_possibly_for_staging contains image if {
	some image in _pushed
	_is_for_staging(image, {"touch": {"images": []}})
}

_possibly_for_staging contains image if {
	some image in _pushed
	some touch in data.lib.jobs.with_touches[image.job].touches
	touch.at == image.at
}

_is_for_staging(image, deployment) if {
	is_array(input.job[image.job].builds)
	some build in input.job[image.job].builds
	build.at == image.at
	count(build.tags) > 0
	every tag in build.tags { data.lib.stages.is_tag(tag) }
	deployed := [setting.trace.text | some setting in deployment.touch.images]
	not strings.any_suffix_match(deployed, build.tags)
}

# A command such as `kamal deploy` builds and pushes the image again, so production runs no earlier build.
_is_for_staging(image, deployment) if {
	some own in pushed_by[deployment.job]
	[own.at, own.image] == [deployment.touch.at, image.image]
	own.job != image.job
	is_array(input.job[image.job].touches)
	some touch in input.job[image.job].touches
	[touch.at, touch.tool] == [image.at, deployment.touch.tool]
}

# Another pipeline builds the image.  If a repository releases images, these are the ones in production.
_of_others contains image if {
	some deployment in _deployments
	count(pushers_before(deployment.job)) == 0
	repository := data.lib.scope.repository_of(deployment.job)
	not repository in _releasing_repositories
	candidates := _pushed_in[repository]
	named := {other | some name in _names(deployment); some other in _pushed_with_name[[repository, name]]}
	merged := _preferred(candidates, candidates - _of_requests)
	unstaged := _preferred(candidates, candidates - _for_staging(candidates, deployment))
	meant := _meant(intersection({_preferred(candidates, named), merged, unstaged}), deployment, repository)
	some image in (meant - _with_production_twin(meant, deployment, repository))
}

# The image is built in another environment, and the deployment names the tag of another build.
_with_production_twin(candidates, deployment, repository) := {image |
	staged := candidates & _of_other_environments
	twins := {other |
		some name in {one.image | some one in staged}
		_has_tag(deployment, name, _tags_of_name[[repository, name]])
		some other in (staged & _pushed_with_name[[repository, name]])
	}
	some image in (twins | (candidates & _with_unread_twin))
	not _has_tag(deployment, image.image, _tags_of_job[image.job])
}

_of_other_environments := {image | some image in _pushed; data.lib.stages.is_name(_environment(image))}

# A job for another stage builds and deploys its own tag, and an unread job can push that of production.
_with_unread_twin contains image if {
	some image in _pushed
	_has_alternative(image)
	data.lib.stages.is_mentioned(lower(input.job[image.job].name))
}

_tags_of_job[id] := {each.tag | some each in data.lib.jobs.with_publishes[id].publishes} if {
	some id in _pushing
}

_tags_of_name[key] := union({_tags_of_job[image.job] | some image in pushed}) if {
	some key, pushed in _pushed_with_name
}

_has_tag(deployment, name, tags) if {
	some setting in deployment.touch.images
	some tag in tags
	setting.trace.text == sprintf("%v:%v", [name, tag])
}

# In production, a tag such as `${STAGE}-latest` stands for `production-latest`.
_has_tag(deployment, name, tags) if {
	some setting in deployment.touch.images
	some stage in [":prod-", ":production-"]
	reference := regex.replace(setting.trace.text, `:\$\{?[A-Za-z_]+\}?-`, stage)
	some tag in tags
	endswith(reference, sprintf("%v:%v", [regex.replace(name, `^.*/`, "/"), tag]))
}

# Production pulls the literal tag that another pipeline pushes.
_of_others contains image if {
	some deployment in _deployments
	some setting in deployment.touch.images
	setting.trace.kind == "tag"
	some image in _pushed_as[[data.lib.scope.repository_of(deployment.job), setting.trace.text]]
}

_pushed_as[reference] contains image if {
	some image in _pushed
	not _is_of_request(image)
	is_array(input.job[image.job].builds)
	some build in input.job[image.job].builds
	build.at == image.at
	some tag in build.tags
	not contains(tag, "$")
	reference := [data.lib.scope.repository_of(image.job), concat(":", [image.image, tag])]
}

_pushed_in[repository] contains image if {
	some image in _pushed
	repository := data.lib.scope.repository_of(image.job)
}

_releasing_repositories contains data.lib.scope.repository_of(id) if some id, _ in data.lib.releases.building

_releasing_repositories contains data.lib.scope.repository_of(publication.id) if {
	some publication in data.lib.releases.publications
}

_pushed_with_name[key] contains image if {
	some image in _pushed
	key := [data.lib.scope.repository_of(image.job), image.image]
}

_names_in[repository] := {image.image | some image in pushed} if some repository, pushed in _pushed_in

# The text before each colon in the references of a deployment.
_names(deployment) := {concat(":", array.slice(parts, 0, index)) |
	some setting in deployment.touch.images
	parts := split(setting.trace.text, ":")
	some index, _ in parts
	index > 0
}

# The deployment names the image, starts after its pipeline, or sets only the tag of the only image.
_meant(candidates, deployment, repository) := union({
	_mentioned(candidates, deployment),
	_of_upstream(candidates, deployment),
	_only_image(candidates, deployment, repository),
	_with_same_setting(candidates, deployment),
})

_mentioned(candidates, deployment) := {image |
	some setting in deployment.touch.images
	some separator in [":", "@"]
	contains(setting.trace.text, separator)
	some image in candidates
	contains(setting.trace.text, concat("", [_last_parts[image.image], separator]))
}

_last_parts := {image.image: regex.replace(image.image, `^.*/`, "/") |
	some image in _pushed
	image.image != ""
}

_of_upstream(candidates, deployment) := {image |
	starts := input.pipeline[input.job[deployment.job].pipeline].starts
	is_array(starts)
	some start in starts
	start.cause == "upstream"
	some image in (candidates & _pushed_by_pipeline[start.source])
}

# The name or title of a pipeline -> its images.
_pushed_by_pipeline[name] contains image if {
	some image in _pushed
	builder := input.pipeline[image.pipeline]
	some name in {builder.name, object.get(builder, "title", "")}
}

_only_image(candidates, deployment, repository) := {image |
	count(_names_in[repository]) == 1
	data.lib.platforms.runs_images(deployment.touch)
	count([setting | some setting in deployment.touch.images; _names_image(setting)]) == 0
	some image in candidates
	not _has_alternative(image)
}

# The run that builds the image deploys it with the same setting, to another stage.
_with_same_setting(candidates, deployment) := union({(candidates & _deployed_with[own.key]) |
	some own in deployment.touch.images
	own.form == "tag"
})

_deployed_with[key] contains image if {
	some id, job in data.lib.jobs.with_touches
	some key in {setting.key | some touch in job.touches; some setting in touch.images}
	some builder in (data.lib.jobs.up_to(id) & _pushing)
	some image in pushed_by[builder]
	image.pipeline == job.pipeline
}

# The run deploys the image itself, and an unread job can push another one for production.
_has_alternative(image) if {
	data.lib.scope.repository_of(image.job) in _with_unread_pushes
	image.pipeline in _deploying_pipelines
}

_deploying_pipelines contains job.pipeline if {
	some job in data.lib.jobs.with_touches
	data.lib.jobs.deployments(job) != []
}

_with_unread_pushes contains data.lib.scope.repository_of(id) if {
	some id, job in input.job
	job.publishes == null
}

_names_image(setting) if {
	setting.form == "reference"
	regex.match(`(^|/)[0-9a-z._-]+[:@]`, setting.trace.text)
}

_deployments contains {"job": id, "touch": touch} if {
	some id, job in data.lib.jobs.deploys_production
	some touch in data.lib.jobs.deployments(job)
	data.lib.jobs.on_production(touch)
	_can_run_images(touch)
}

_can_run_images(touch) if {
	data.lib.platforms.runs_images(touch)
} else if data.lib.platforms.may_run_images(touch)

_pushed contains {"job": id, "pipeline": job.pipeline, "image": build.image, "at": build.at} if {
	some id, job in data.lib.jobs.with_builds
	some build in job.builds
	build.pushes == true
}

# An earlier job builds the image and passes it as a file, or an unknown program builds it.
_pushed contains {"job": id, "pipeline": job.pipeline, "image": publish.image, "at": publish.at} if {
	some id, job in data.lib.jobs.with_publishes
	job.builds == []
	earlier := data.lib.jobs.before(job)
	builds := {build | some other in earlier; is_array(other.builds); some build in other.builds}
	some publish in job.publishes
	not publish.image in {build.image | some build in builds; build.pushes == true}
	_is_new(publish, {build.pushes | some build in builds})
}

_is_new(publish, earlier_pushes) if {
	earlier_pushes == {false}
} else if {
	publish.by == "build"
	earlier_pushes != {true}
} else if {
	publish.source.kind == "build"
	input.job[publish.source.job].builds == []
	input.job[publish.source.job].publishes == []
}

# An unread command deploys, and a job may push an image for it.
hidden contains {
	"subject": id, "message": message, "at": touch.at, "absent": ["unread origins"],
	"values": ["possible-image"],
} if {
	some id, job in data.lib.jobs.deploys_production
	not data.lib.jobs.deploys[id]
	some touch in data.lib.jobs.deployments(job)
	data.lib.platforms.is_unread(touch)
	data.lib.platforms.may_run_images(touch)
	some builder in _possible_builders(id, job)
	message := sprintf("Job `%v` may deploy an image that job `%v` builds.", [job.name, builder])
}

# The names of the jobs of the run that may push an image, otherwise of such jobs that deploy nothing.
_possible_builders(id, job) := _preferred(others, named | unread) if {
	named := {earlier.name |
		some earlier in data.lib.jobs.before(job)
		earlier.publishes == []
		regex.match(`docker|image`, lower(earlier.name))
	}
	unread := {input.job[one].name | some one in data.lib.jobs.up_to(id); input.job[one].publishes == null}
	others := {name | some name in _unread_builders[data.lib.scope.repository_of(id)]}
}

_unread_builders[repository] contains job.name if {
	some id, job in input.job
	[job.publishes, job.touches] == [null, []]
	not _is_of_request(job)
	repository := data.lib.scope.repository_of(id)
}
