# METADATA
# title: Production changes only when a person decides it
# description: |
#   - In gocdnext, a pipeline without `when` starts on pushes. Polling a repository and upstream materials
#     are automatic starts too.
#   - A gocdnext pipeline can list its own repository as a Git material. In that case, the material's `on`
#     setting determines the triggers, and `when` is ignored.
#   - In GitHub Actions, an automatic start is allowed if each production job waits for an environment with
#     required reviewers. The reviewers then decide when production changes.
#   - In GitHub Actions, a job may also start automatically if it only opens a pull request in a deployment
#     repository. The target branch must then require approvals.
#   - `workflow_dispatch` does not count as a manual start if another audited job triggers it automatically.
#   - A reusable workflow is evaluated as part of each workflow that calls it.
#   - If you set `sources.gocdnext.url`, the control also checks the triggers and schedules on the server. It
#     then reports runs in the audit period that started automatically. Reading schedules requires the role
#     `maintainer`.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: Production can change automatically, without a decision by a person
#   summary: >-
#     A pipeline that changes production must be started by a person, not by pushes, tags, pull requests,
#     schedules or other pipelines. In GitHub Actions, an automatic start is allowed if each production job
#     needs approval.
#   severity: high
#   aspects: [design, implementation]
#   processes: [gated]
#   subjects: [job.pipeline, pipeline.name, server_pipeline.production]
#   subjects_description: pipelines that change production
#   reads:
#     - pipeline.starts
#     - absent job.touches.namespace
#     - absent pipeline.starts.sender
#     - absent job.gates
#     - absent job.runs_request_code
#     - server_pipeline.name
#     - server_pipeline.starts
#     - server_pipeline.schedules
#     - server_pipeline.automatic_runs
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [2.3.5]
#     pci-4.0.1: [6.5.4]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.32]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Remove all automatic triggers, so that only a person can start the pipeline.
#   remediation_examples:
#     gocdnext: |
#       when:
#         event: [manual]
#     GitHub Actions: |
#       on: workflow_dispatch
#   examples:
#     passes: |
#       when: {event: [manual]}
#     fails: |
#       when: {event: [manual, tag]}    # anyone who can push a tag can deploy
#   added_in: "0.1.0"
package controls.pipelines.production_manual_only

import future.keywords.not

subjects contains id if some id, _ in _pipelines

subjects contains id if some id, _ in _on_server

subjects contains id if some id in data.lib.pipelines.possibly_automatic_changes

_on_server[id] := pipeline if {
	some id, pipeline in input.server_pipeline
	pipeline.production == true
	data.lib.scope.production_repository(id)
}

_pipelines[id] := pipeline if {
	some id, pipeline in data.lib.pipelines.prod
	not data.lib.pipelines.starts_by(pipeline, "call")
}

failures contains {
	"subject": id, "message": message, "at": start.at, "absent": absent,
	"fix": how.fix, "example": how.example, "fix_at": _fix_location(id, how, start),
	"needs": data.lib.ci.needs(how), "items": items,
} if {
	some id, pipeline in _pipelines
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.cause != "manual"
	is_string(start.cause)
	not _approved(id, pipeline)
	sender := ["pipeline.starts.sender" | start.cause == "dispatch"]
	absent := array.concat(array.concat(_undecided(id, pipeline), _undecided_start(id, start)), sender)
	how := _how(id, pipeline, start)
	message := sprintf("%v can start pipeline `%v`, which changes production%v.", [
		data.lib.triggers.describe(start), data.lib.pipelines.name(id), _unasked(pipeline),
	])
	items := data.lib.items.named("started-by", [start.cause])
}

failures contains {"subject": id, "message": message, "at": start.at, "fix": fix, "items": items} if {
	some id, pipeline in _on_server
	is_array(pipeline.starts)
	some start in pipeline.starts
	is_string(start.cause)
	start.cause != "manual"
	message := sprintf("%v can start pipeline `%v`, which changes production, on the gocdnext server.", [
		data.lib.triggers.describe(start), pipeline.name,
	])
	fix := "Allow only manual starts in the pipeline file, and apply it to the gocdnext server."
	items := data.lib.items.named("started-by", [start.cause])
}

failures contains {"subject": id, "message": message, "at": schedule.at, "fix": fix, "items": items} if {
	some id, pipeline in _on_server
	is_array(pipeline.schedules)
	some schedule in pipeline.schedules
	message := sprintf("Schedule %v on the gocdnext server starts pipeline `%v`, which changes production.", [
		schedule.message, pipeline.name,
	])
	fix := sprintf("Delete this schedule on the server, or restrict it to pipelines other than `%v`. %v", [
		pipeline.name, "A schedule without pipelines starts all of them.",
	])
	items := data.lib.items.quoted("schedule", schedule.message)
}

failures contains {
	"subject": id, "message": run.message, "at": run.at, "fix": fix, "items": ["automatic-run"],
} if {
	some id, pipeline in _on_server
	is_array(pipeline.automatic_runs)
	some run in pipeline.automatic_runs
	fix := "Review what this run deployed, and remove the trigger or schedule that started it."
}

failures contains {
	"subject": id, "message": message, "at": at, "absent": ["job.touches.namespace"],
	"items": ["possible-change"],
} if {
	some id in data.lib.pipelines.possibly_automatic_changes
	at := input.job[id].at
	message := sprintf("Job `%v` may change production after an automatic start.", [data.lib.fixes.name(id)])
}

_unasked(pipeline) := " without an approval" if data.lib.ci.is_github(pipeline)

_unasked(pipeline) := "" if not data.lib.ci.is_github(pipeline)

# Reviewers decide when each production job of a workflow runs.
_approved(id, pipeline) if {
	data.lib.ci.is_github(pipeline)
	count([job | some job in _production_jobs(id); not data.lib.gates.reviewed(job)]) == 0
}

# The finding is certain if a job has no gate.
_undecided(id, pipeline) := ["job.gates"] if {
	data.lib.ci.is_github(pipeline)
	count([job | some job in _production_jobs(id); job.gates == []]) == 0
} else := []

_undecided_start(id, start) := ["job.runs_request_code"] if {
	start.cause == "pull_request"
	jobs := [job | some job in _production_jobs(id); not data.lib.gates.reviewed(job)]
	every job in jobs { job.runs_request_code == null }
} else := []

_production_jobs(id) := data.lib.pipelines.production_jobs(id)

# The fix and its example.
_how(id, pipeline, start) := {"fix": texts[0], "example": ""} if {
	texts := sort([text |
		some job_id, job in _production_jobs(id)
		text := data.lib.fixes.by_credential(job_id, job)
		text != ""
	])
	count(texts) > 0
} else := {"fix": text, "example": ""} if {
	not data.lib.ci.is_github(pipeline)
	data.lib.fixes.mixed(id)
	acting := {data.lib.fixes.name(job_id) | some job_id, _ in _production_jobs(id)}
	text := sprintf(
		"Move %v to a separate production pipeline, which starts only manually. %v",
		[data.lib.words.code(acting), "This pipeline also validates or builds."],
	)
} else := data.lib.github_actions.approval_gate(first, input.job[first]) if {
	data.lib.ci.is_github(pipeline)
	first := _first_unapproved(id)
} else := data.lib.gocdnext.manual_start(start) if {
	data.lib.ci.is_gocdnext(pipeline)
} else := {"fix": "", "example": ""}

_first_unapproved(id) := min({[job.gates != [], job_id] |
	some job_id, job in _production_jobs(id)
	not data.lib.gates.reviewed(job)
})[1]

# The job can be in a called workflow. GitHub rejects `environment` in the calling job.
_fix_location(id, how, start) := input.job[_first_unapproved(id)].at if {
	data.lib.ci.needs(how) == "reviewers"
} else := start.at
