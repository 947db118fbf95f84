package lib.gocdnext

import future.keywords.not

# Fixes for pipelines of gocdnext.  `lib.ci` describes them.

approval_gate(id, job) := {
	"fix": sprintf("Add an approval gate before `%v`, with groups that exist on your gocdnext server.", [name]),
	"example": sprintf(
		`jobs:
  approve-%v:
    stage: %v
    approval:
      approver_groups: [release-approvers, sre]
      required: 2
  %v:
    needs: [%v]`,
		[name, object.get(job, "stage", "deploy"), name, concat(", ", needs)],
	),
} if {
	name := data.lib.fixes.name(id)
	earlier := [data.lib.fixes.name(other) | is_array(job.needs); some other in job.needs]
	needs := array.concat(earlier, [sprintf("approve-%v", [name])])
}

more_approvals(job, minimum) := data.lib.commits.more_approvals(gate, minimum) if {
	[gate] := data.lib.jobs.gates(job)
	data.lib.gates.is_pull_request(gate)
} else := {
	"fix": sprintf("Set `required: %v` in `%v`%v. List one approver group for each required approval. %v.", [
		minimum, gate_name, _reason(job), "You can list the same group more than once",
	]),
	"example": sprintf(
		`jobs:
  %v:
    approval:
      approver_groups: [%v]
      required: %v`,
		[gate_name, data.lib.fixes.groups(groups, minimum), minimum],
	),
} if {
	gate_name := sort({data.lib.fixes.name(id) | some id in job.gates; not endswith(id, "#pull-request")})[0]
	groups := {group |
		some gate in data.lib.jobs.gates(job)
		not data.lib.gates.is_pull_request(gate)
		is_array(gate.groups)
		some group in gate.groups
	}
}

_reason(job) := ", because one person can currently approve all gates" if count(job.gates) > 1

_reason(job) := "" if count(job.gates) == 1

approver_groups(gate) := {
	"fix": sprintf("Assign `%v` to groups that are managed on the gocdnext server. %v", [
		name, "Do not list people by their display names.",
	]),
	"example": sprintf(
		`jobs:
  %v:
    approval:
      approver_groups: [%v]
      approvers: []`,
		[name, data.lib.fixes.groups(gate.groups, gate.required)],
	),
} if {
	name := data.lib.gates.name(gate)
}

second_person(gate) := {
	"fix": sprintf("Remove `exclude_pr_author` from `%v`, because gocdnext rejects the file. %v", [
		data.lib.gates.name(gate),
		sprintf("On the gocdnext server, keep authors out of %v.", [approvers(gate)]),
	]),
	"example": "",
} if {
	gate.author_exclusion == "not honoured"
} else := {
	"fix": sprintf("%v. Approvers must not write changes.", [_without_authors(gate)]),
	"example": "",
} if {
	count(data.lib.gates.approving_authors(gate)) > 0
} else := {
	"fix": sprintf("Exclude the author in approval gate `%v`.", [data.lib.gates.name(gate)]),
	"example": sprintf(
		`jobs:
  %v:
    approval:
      exclude_pr_author: true`,
		[data.lib.gates.name(gate)],
	),
}

_without_authors(gate) := sprintf("Restrict `%v` to `approver_groups` that do not contain %v", [
	data.lib.gates.name(gate), _authors(gate),
]) if {
	gate.groups == []
} else := sprintf("On the gocdnext server, remove %v from %v", [_authors(gate), approvers(gate)])

_authors(gate) := data.lib.words.joined(sort({author.message | some author in gate.approving_authors}))

# The groups of a gate, as a part of a sentence.
approvers(gate) := sprintf("the groups %v", [data.lib.words.code(gate.groups)]) if {
	is_array(gate.groups)
	count(gate.groups) > 0
} else := "its approver groups"

# A start that is not written in `when` belongs to an entry of `materials`.
manual_start(start) := {
	"fix": "Allow only manual starts, and remove materials that set `on`.",
	"example": "when:\n  event: [manual]",
} if {
	start.cause in {"push", "tag", "pull_request"}
} else := {"fix": "Remove this entry from `materials`, and keep `when: {event: [manual]}`.", "example": ""}

build_only(id, job) := {
	"fix": sprintf("In job `%v`, set `push` to `false`.", [data.lib.fixes.name(id)]),
	"example": sprintf(
		`jobs:
  %v:
    with:
      push: "false"`,
		[data.lib.fixes.name(id)],
	),
} if {
	_builds_by_plugin(job)
} else := {
	"fix": sprintf("Remove `--push`, or the command that pushes, from job `%v`.", [data.lib.fixes.name(id)]),
	"example": "",
}

commit_tag(id, job) := sprintf(
	`jobs:
  %v:
    with:
      tags: main-${CI_COMMIT_SHORT_SHA}`,
	[data.lib.fixes.name(id)],
) if {
	_builds_by_plugin(job)
} else := ""

_builds_by_plugin(job) if object.get(job, "plugin", "") in {"buildx", "docker", "kaniko"}

check_job(kind, pipeline) := sprintf(
	`jobs:
  %v:
    stage: %v
%v`,
	[_check_names[kind], _last_stage(pipeline), _checks[kind]],
)

_last_stage(pipeline) := pipeline.stages[count(pipeline.stages) - 1] if count(pipeline.stages) > 0

_last_stage(pipeline) := "test" if not count(pipeline.stages) > 0

_check_names := {
	"lint": "lint", "secrets": "gitleaks", "vulnerabilities": "trivy",
	"tests": "unit-tests", "build": "build-image",
}

_checks := {
	"lint": `    image: golangci/golangci-lint:v2
    script: [golangci-lint run]`,
	"secrets": `    uses: ghcr.io/klinux/gocdnext-plugin-gitleaks@v1
    with: {exit-code: "1"}`,
	"vulnerabilities": `    uses: ghcr.io/klinux/gocdnext-plugin-trivy@v1
    with: {exit-code: "1"}`,
	"tests": `    image: golang:1.25
    script: [go test ./...]`,
	"build": `    docker: true
    uses: ghcr.io/klinux/gocdnext-plugin-buildx@v1
    with: {image: ghcr.io/my-org/my-app, push: "false"}`,
}

# For scripts, the remediation of the control applies.
scan_input(id, job, input_name, value) := {
	"fix": sprintf("In job `%v`, set `%v` to `%v`.", [name, input_name, value]),
	"example": sprintf(
		`jobs:
  %v:
    with:
      %v: "%v"`,
		[name, input_name, value],
	),
} if {
	object.get(job, "plugin", "") in {"trivy", "gitleaks"}
	name := data.lib.fixes.name(id)
} else := {"fix": "", "example": ""}

# `waiting` are the first jobs that create the release.
run_check(waiting, main) := sprintf(
	`jobs:
  verify-main-green:
    stage: %v
    secrets: [GOCDNEXT_API_TOKEN]
    uses: ghcr.io/klinux/gocdnext-plugin-check-pipeline-run@v1
    with:
      api-url: https://gocdnext.example.com
      api-token: ${{ GOCDNEXT_API_TOKEN }}
      project: my-app
      pipeline: %v
      revision: ${CI_COMMIT_SHA}
      expected-status: success
%v`,
	[stage, main, concat("\n", [_after_check(job) | some job in waiting])],
) if {
	# gocdnext rejects `needs` that name a later stage.
	stages := [object.get(job, "stage", "tag") | some job in waiting]
	ordered := [name | some name in input.pipeline[waiting[0].pipeline].stages; name in stages]
	stage := array.concat(ordered, stages)[0]
}

# The job with the check among its `needs`.
_after_check(job) := sprintf("  %v:\n    needs: [%v]", [job.name, concat(", ", sort(needs))]) if {
	needs := {"verify-main-green"} | {data.lib.fixes.name(id) | is_array(job.needs); some id in job.needs}
}

# These jobs need the names, stages and credentials of other jobs, so they are general examples.

smoke_job(_, _) := data.lib.examples.placeholders.fill(data.lib.examples.gocdnext.smoke, {})

watch_job(_, _, _) := data.lib.examples.placeholders.fill(data.lib.examples.gocdnext.watch, {})

# The name of a pipeline's status check depends on a setting of the project. A required check that never
# reports blocks every merge, so a name that has reported on the branch comes first.
status_check(pipeline, branch) := max(_reported(pipeline, branch)) if {
	count(_reported(pipeline, branch)) > 0
} else := sprintf("gocdnext / %v", [pipeline])

# The status check to require, as a part of a fix.
check_to_require(pipeline, branch) := sprintf("`%v`", [status_check(pipeline, branch)]) if {
	count(_reported(pipeline, branch)) > 0
} else := sprintf("`gocdnext / %v` or `ci/gocdnext/PROJECT/%v` (the name that a pull request shows)", [
	pipeline, pipeline,
])

_reported(pipeline, branch) := {name |
	is_array(branch.reports)
	some name in branch.reports
	reports_as(pipeline, name)
}

# The pipeline with this name reports this status check.
reports_as(pipeline, check) if lower(check) == lower(sprintf("gocdnext / %v", [pipeline]))

reports_as(pipeline, check) if {
	startswith(lower(check), "ci/gocdnext/")
	endswith(lower(check), lower(sprintf("/%v", [pipeline])))
}
