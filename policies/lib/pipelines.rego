package lib.pipelines

import future.keywords.not

# Pipelines by purpose: pr, main, release and prod.  A pipeline is classified by what it does and how it
# starts, and can have several purposes.

# The name of a pipeline, from its id.
name(id) := trim_prefix(id, concat("", [data.lib.scope.repository_of(id), "#"]))

judged[id] := pipeline if {
	some id, pipeline in input.pipeline
	data.lib.scope.production_repository(id)
}

starts_by(pipeline, cause) if {
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.cause == cause
}

starts_only_by(pipeline, cause) if {
	is_array(pipeline.starts)
	{start.cause | some start in pipeline.starts} == {cause}
}

pr[id] := pipeline if {
	some id, pipeline in judged
	starts_by(pipeline, "pull_request")
}

main[id] := pipeline if {
	some id, pipeline in judged
	starts_by(pipeline, "push")
}

release[id] := judged[id] if {
	some id in _releasing_pipelines
	judged[id]
	not _previews(judged[id])
}

# Images of workflows that only pull requests start are previews.  `pr_never_publishes` reports them.
_previews(pipeline) if {
	data.lib.ci.is_github(pipeline)
	starts_only_by(pipeline, "pull_request")
	{start.event | some start in pipeline.starts} == {"pull_request"}
}

prod[id] := judged[id] if {
	some job in data.lib.jobs.production
	id := job.pipeline
	judged[id]
}

_releasing_pipelines contains job.pipeline if {
	some job in data.lib.jobs.with_tag_creations
}

_releasing_pipelines contains job.pipeline if {
	some job in data.lib.jobs.with_publishes
	some publish in job.publishes
	released(publish)
	not mirrored(publish)
}

# The image is a copy of another one that always has the same name and tag, and that no job builds.
mirrored(publish) if {
	publish.by == "promotion"
	publish.source.kind == "tag"
	not contains(publish.source.text, "$")
	not contains(publish.source.text, "{{")
	name := regex.replace(publish.source.text, `:[^:/]*$`, "")
	name != ""
	not name in _built
	name != publish.image
}

_built contains build.image if {
	some job in data.lib.jobs.with_builds
	some build in job.builds
}

# An image is published as a release: with a release tag, or with another tag if the pipeline has none.
released(publish) if {
	publish.tag_kind == "release"
	not publish.for_stage
} else if {
	publish.released == true
	not publish.for_stage
}

# The jobs of a pipeline: id -> job.
jobs(pipeline) := {id: input.job[id] | some id in _job_ids[pipeline]}

_job_ids[pipeline] contains id if {
	some id, job in input.job
	pipeline := job.pipeline
}

# Those of them whose `attests`, `publishes`, `scans` or `signs` has entries or is unknown.
jobs_with(pipeline, field) := {id: input.job[id] | some id in _job_ids_with[[pipeline, field]]}

_job_ids_with[key] contains id if {
	some field in ["attests", "publishes", "scans", "signs"]
	some id, job in input.job
	job[field] != []
	key := [job.pipeline, field]
}

# The production jobs of a pipeline: id -> job.
production_jobs(pipeline) := {id: data.lib.jobs.production[id] | some id in _job_ids[pipeline]}

# Release pipelines and production pipelines: id -> pipeline.
to_production[id] := pipeline if some id, pipeline in release

to_production[id] := pipeline if some id, pipeline in prod

# Jobs that can run code from a pull request before anyone has reviewed it: id -> job.  `unreviewed_unless`
# contains what could disprove this.
unreviewed[id] := job if {
	some pipeline, _ in pr
	some id, job in jobs(pipeline)
	not data.lib.ci.is_github(job)
}

unreviewed[id] := job if {
	some pipeline, _ in requests
	some id, job in jobs(pipeline)
	data.lib.ci.is_github(job)
	object.get(job, "runs_request_code", true) != false
	not _must_wait(job)
}

unreviewed[id] := job if {
	some id, job in dispatched_requests
	not data.lib.gates.approved(job)
}

_must_wait(job) if {
	data.lib.gates.approved(job)
	not _can_skip_approval(job)
}

# A pull request runs its own version of the workflow, so it can remove `needs`.
_can_skip_approval(job) if {
	"pull_request" in requests[job.pipeline]
	job.environment == ""
	object.get(job, "unknown_environment", false) == false
	object.get(job, "runs_request_code", true) != false
}

# Jobs that check out a pull request that a dispatch or a manual start selects: id -> job.
dispatched_requests[id] := job if {
	some id, job in input.job
	job.has_dispatched_request == true
	judged[job.pipeline]
}

unreviewed_unless(job) := requested_unless(job) if {
	_can_skip_approval(job)
} else := array.concat(requested_unless(job), data.lib.gates.undecided(job)) if {
	data.lib.ci.is_github(job)
} else := []

# What could disprove that a pull request starts a job of its pipeline.
requested_unless(job) := ["job.runs_request_code" | object.get(job, "runs_request_code", true) == null]

# Workflows of GitHub Actions that a pull request starts before it is approved: id -> events.
requests[id] contains start.event if {
	some id, pipeline in pr
	data.lib.ci.is_github(pipeline)
	some start in pipeline.starts
	start.cause == "pull_request"
	start.event != "merge_group"
}

requests[id] contains start.event if {
	some id, pipeline in judged
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.cause == "comment"
}

# Anyone who can open a pull request or comment on it can start the job with its secrets.  For other events,
# forks get neither secrets nor a token with write access.
by_strangers(job) if {
	count(requests[job.pipeline] & {"pull_request_target", "issue_comment", "workflow_run"}) > 0
	object.get(job, "excludes_forks", false) == false
	object.get(job, "fetches_request_code", true) == true
}

# Workflows with secrets that a person without write access can start.
open_to_outsiders contains id if {
	some id, pipeline in judged
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.event in outsider_events
}

outsider_events := {
	"discussion", "discussion_comment", "fork", "issue_comment", "issues", "pull_request_target",
	"workflow_run",
}

# The inputs of a job that people without write access choose and that no reviewer sees: one for each line.
entries(job) := {min({item | some item in found; item.at == first.at}) | some first in found} if {
	found := {object.union({"fixed": false}, item) |
		some item in _inputs(job)
		item.outsiders == true
		not _reviewed(job, item)
	}
}

# The jobs that can have `entries`: id -> job.
with_outsider_inputs[id] := job if {
	some id, job in input.job
	some item in job.inputs
	item.outsiders == true
}

with_outsider_inputs[id] := job if {
	some pipeline, _ in requests
	some id, job in jobs(pipeline)
	not job.inputs
}

# Stored evidence can lack runners and inputs.
_inputs(job) := job.inputs if {
	job.inputs
} else := [{"type": "code", "name": "checkout", "outsiders": true, "fixed": true, "at": job.at}] if {
	not job.runner
	job.runs_request_code == true
	by_strangers(job)
} else := []

_reviewed(job, item) if {
	item.fixed == true
	data.lib.gates.approved(job)
}

# Jobs that may change production.  Beside a production job, a workflow that only people start does not count.
possibly_automatic_changes contains id if {
	some id in data.lib.jobs.undecided.change
	not data.lib.jobs.production[id]
	not _is_manual_beside_production(id, input.job[id])
}

_with_production contains data.lib.scope.repository_of(id) if some id, _ in data.lib.jobs.production

_is_manual_beside_production(id, job) if {
	data.lib.scope.repository_of(id) in _with_production
	data.lib.ci.is_github(job)
	starts_only_by(input.pipeline[job.pipeline], "manual")
}

# A pipeline that tests, builds or publishes something, also in its production jobs.  The image that a
# deployment command builds does not count.
has_other_purposes(id) if id in _with_other_purposes

_with_other_purposes contains job.pipeline if {
	some job in input.job
	some field in ["builds", "publishes", "uploads", "tag_creations"]
	is_array(job[field])
	some action in job[field]
	not _is_own_image(field, action, job)
}

# The command that changes production builds the image, or moves the tag that production pulls.
_is_own_image(field, action, job) if {
	field in {"builds", "publishes"}
	is_array(job.touches)
	some touch in job.touches
	touch.at == action.at
	true in {touch.verb == "deploy", object.get(action, "tag_kind", "") == "moving"}
}

# Tests before the first change of a job are not smoke tests.
_with_other_purposes contains job.pipeline if {
	some job_id, job in data.lib.jobs.production
	is_array(job.checks)
	some check in job.checks
	check.of == "tests"
	not check.at in {smoke.at | is_array(job.smokes); some smoke in job.smokes}
	{id | some id in data.lib.jobs.up_to(job_id); data.lib.jobs.production[id]} == {job_id}
	_precedes_changes(check, job)
}

# Tests after a deployment are in `smokes`.  For other changes, only the lines of one file show the order.
_precedes_changes(_, job) if {
	job.smokes == []
	data.lib.jobs.deployments(job) != []
}

_precedes_changes(check, job) if {
	check.at.source == job.at.source
	count(job.touches) > 0
	every touch in job.touches {
		touch.at.source == check.at.source
		touch.at.line > check.at.line
	}
}

# Other tests in or after a production job are smoke tests.
# A plan or build belongs to the deployment of its job.
_with_other_purposes contains job.pipeline if {
	some job_id, job in input.job
	is_array(job.checks)
	some check in job.checks
	count([id | some id in data.lib.jobs.up_to(job_id); data.lib.jobs.production[id]]) == 0
	not _belongs_to_deployment(check, job)
}

_belongs_to_deployment(check, job) if {
	check.of == "build"
	is_array(job.touches)
	some touch in job.touches
	true in {touch.at == check.at, touch.verb == "deploy"}
}

# Pipelines whose results a pull request shows: id -> pipeline.
validating[id] := pipeline if {
	some id, pipeline in pr
	some start in pipeline.starts
	start.cause == "pull_request"
	not start.types == ["closed"]
}

# In GitHub Actions, pushes to the branch of a pull request start the workflows that only exclude branches.
validating[id] := pipeline if {
	some id, pipeline in main
	data.lib.ci.is_github(pipeline)
	some start in pipeline.starts
	start.event == "push"
	start.cause == "push"
	branches := object.get(start, "branches", [])
	_covers_new_branches(branches)
	not "!**" in branches
}

_covers_new_branches(branches) if {
	some pattern in ["**", "**/*"]
	pattern in branches
} else if count([branch | some branch in branches; not startswith(branch, "!")]) == 0

# Workflows of GitHub Actions that run for pull requests and check something, or may do so.
checking[id] := pipeline if {
	some id, pipeline in validating
	data.lib.ci.is_github(pipeline)
	some job in jobs(id)
	job.checks != []
}

# The same without workflows that only report vulnerabilities, such as that of CodeQL.
testing[id] := pipeline if {
	some id, pipeline in checking
	some job in jobs(id)
	not _only_reports(job)
}

_only_reports(job) if {
	is_array(job.checks)
	every check in job.checks { [check.of, check.blocks] == ["vulnerabilities", false] }
}
