package lib.ci

import future.keywords.not

# The parts of fixes that depend on the CI system.  Each has one implementation in `lib.gocdnext` and one in
# `lib.github_actions`.  Most return an instruction and the text to paste: {"fix": text, "example": text}.
# For other CI systems, these are empty, so that reports show the remediation of the control.

# A job, pipeline, pipeline file or gate of GitHub Actions.
is_github(fact) if fact.product == "GitHub Actions"

# The same of gocdnext.  Use it for everything that is specific to gocdnext, and `not is_github` only for
# rules that also apply to any other CI system.
is_gocdnext(fact) if system(fact) == "gocdnext"

# The name of the CI system.
system(fact) := object.get(fact, "product", "gocdnext")

_no_advice := {"fix": "", "example": ""}

# The feature of GitHub's plan that an advice needs, "" if there is none.
needs(advice) := object.get(advice, "needs", "")

# The same for a fix that adds an approval gate, unless the job only has to give up a credential.
gate_needs(id, job) := "reviewers" if {
	is_github(job)
	data.lib.fixes.by_credential(id, job) == ""
} else := ""

# What such a fix changes, for the key `edit` of a failure.
gate_edit(id, job) := concat(":", ["credentials", id]) if {
	data.lib.fixes.by_credential(id, job) != ""
} else := "" if {
	not is_github(job)
} else := concat(":", ["environment", job.environment]) if {
	is_string(job.environment)
	job.environment != ""
} else := concat(":", ["environment", name]) if {
	name := data.lib.github_actions.written_environment(job)
} else := ""

# An approval gate before a job.
approval_gate(id, job) := data.lib.github_actions.approval_gate(id, job) if {
	is_github(job)
} else := data.lib.gocdnext.approval_gate(id, job) if {
	is_gocdnext(job)
} else := _no_advice

# Approvals by this number of people.  `minimum` is more than the approvals that the job waits for.
more_approvals(id, job, minimum) := data.lib.github_actions.more_approvals(id, job, minimum) if {
	is_github(job)
} else := data.lib.gocdnext.more_approvals(job, minimum) if {
	is_gocdnext(job)
} else := _no_advice

# Groups instead of people as approvers.  `id` is that of a job that waits for the gate.
approver_groups(id, gate) := data.lib.github_actions.approver_groups(id, gate) if {
	is_github(gate)
} else := data.lib.gocdnext.approver_groups(gate) if {
	is_gocdnext(gate)
} else := _no_advice

# A gate that the author of the change, or the person who starts the run, cannot approve.
second_person(id, gate) := data.lib.github_actions.second_person(id, gate) if {
	is_github(gate)
} else := data.lib.gocdnext.second_person(gate) if {
	is_gocdnext(gate)
} else := _no_advice

# Jobs that wait for other jobs of their pipeline.  Both arguments are sets of IDs.
dependencies(waiting, first) := advice if {
	system(input.job[min(waiting)]) in {"GitHub Actions", "gocdnext"}
	advice := data.lib.job_order.advice(waiting, first)
} else := _no_advice

# The setting for only manual starts, as a part of a sentence.
manual_setting(fact) := "`on: workflow_dispatch`" if {
	is_github(fact)
} else := "`when: {event: [manual]}`" if {
	is_gocdnext(fact)
} else := "without automatic triggers"

# The deployment environment of a job.
environment(job, name) := text if {
	is_github(job)
	key := data.lib.github_actions.job_key(job.name)
	text := sprintf("jobs:\n  %v:\n    environment: %v", [key, name])
} else := sprintf("%v:\n  environment: %v", [job.name, name]) if {
	is_gocdnext(job)
} else := ""

# A secret that a job does not need.
withhold_secret(id, job, secret) := concat(" ", [
	sprintf("Remove `%v` from job `%v` and from `env` of the workflow.", [secret, data.lib.fixes.name(id)]),
	"Set it only in `env` of the step that needs it.",
]) if {
	is_github(job)
} else := sprintf("Remove `%v` from `secrets` of job `%v`.", [secret, data.lib.fixes.name(id)]) if {
	is_gocdnext(job)
} else := sprintf("Remove `%v` from job `%v`.", [secret, data.lib.fixes.name(id)])

# A notification about failed runs.
notification(job) := data.lib.github_actions.notification(job) if {
	is_github(job)
} else := _no_advice

# An image build that does not push.
build_only(id, job) := data.lib.github_actions.skip_push(id, job) if {
	is_github(job)
} else := data.lib.gocdnext.build_only(id, job) if {
	is_gocdnext(job)
} else := _no_advice

# An image tag with the commit.  The example is empty if the job does not use a plugin of gocdnext.
commit_tag(id, job, _) := data.lib.gocdnext.commit_tag(id, job) if {
	is_gocdnext(job)
} else := ""

# An input of the plugin or action that scans.
scan_input(id, job, scan, name, value) := data.lib.github_actions.scan_input(id, scan, name, value) if {
	is_github(job)
} else := data.lib.gocdnext.scan_input(id, job, name, value) if {
	is_gocdnext(job)
} else := _no_advice

# A check that the pipeline for the main branch passed for the released commit, before the jobs `waiting`.
run_check(waiting, main) := data.lib.github_actions.run_check(waiting, main) if {
	is_github(waiting[0])
} else := data.lib.gocdnext.run_check(waiting, main) if {
	is_gocdnext(waiting[0])
} else := ""

# A smoke test with a rollback.  For gocdnext, `touch` is a Helm release.
smoke_job(job, touch) := data.lib.workflow_rollbacks.smoke_steps(job, touch) if {
	is_github(job)
} else := data.lib.gocdnext.smoke_job(job, touch) if {
	is_gocdnext(job)
} else := ""

# A command that waits for a rollout.
watch_job(job, touch, rollout) := data.lib.workflow_rollbacks.watch_step(job, touch, rollout) if {
	is_github(job)
} else := data.lib.gocdnext.watch_job(job, touch, rollout) if {
	is_gocdnext(job)
} else := ""

# Where a command can be added.
unit(job) := "step" if is_github(job)

unit(job) := "job" if not is_github(job)
