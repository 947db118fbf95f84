# METADATA
# title: Every job that changes production waits for an approval
# description: |
#   - In gocdnext, the gate must be in an earlier stage, or the job must list it in `needs`. An indirect
#     dependency also counts. An `approval` key without a value is not a gate, and notifications never wait
#     for approvals.
#   - In GitHub Actions, a gate is an environment with required reviewers. The job, or a job in its `needs`,
#     must use that environment.
#   - A gate in an earlier job counts only if it can stop the production job. With `if: always()`, for
#     example, the production job runs even if the gate is rejected or skipped.
#   - An input named `environment` is not an approval gate. In private repositories, required reviewers need
#     GitHub Enterprise.
#   - Some jobs change production only by opening a pull request. For these jobs, the required approvals of
#     the target branch count as the gate. These approvals do not count if the workflow approves the pull
#     request, or merges it as an administrator.
#   - A custom deployment protection rule does not count, because GitHub does not show what its App checks.
#   - A gate in another pipeline does not count, even if that pipeline starts the production pipeline.
#   - With `process: reviewed`, the review of the pull request is the approval. The job must run only content
#     that needs a review, and no other branch or tag may get its credentials. The branch that the job commits
#     to also needs a review. An approval gate that needs a second person can replace a review.
#   - Without the branch rules, the result for `reviewed` is unknown. `duties.two_people_at_least` and the
#     controls for branch protection evaluate whether a required review can be bypassed.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/approvals/
#     description: Approval gates
#   - ref: https://docs.github.com/actions/reference/workflows-and-actions/deployments-and-environments
#     description: Deployments and environments
# custom:
#   risk: Production can be changed without an approval
#   summary: >-
#     Each production job must wait for an approval gate in its own pipeline. With `process: reviewed`, it
#     must instead run only reviewed content, and no other branch or tag may get its credentials.
#   severity: critical
#   step: 1
#   aspects: [design]
#   subjects: [job.touches, job.touches.production]
#   subjects_description: production jobs
#   reads: [job.gates]
#   looks_up: [absent pipeline.starts, absent service.job_reviews.reviewed, absent actions_setting.apps]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     cis-sscs-1.0: [5.2.3]
#     pci-4.0.1: [6.5.1, 6.5.4]
#     nist-800-53-r5: [AC-5, CM-3]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Add an approval gate before the job, in the same pipeline. With `process: reviewed`, require a review
#     for the production branch instead, and let only this branch get the credentials of the job.
#   remediation_examples:
#     gocdnext: |
#       stages: [gate, deploy]
#       jobs:
#         approve-prod:
#           stage: gate
#           approval:
#             approver_groups: [release-approvers, sre]
#             required: 2
#     GitHub Actions: |
#       # for a complete example, run: auditor explain release-workflow approve
#       # then, under Settings > Environments > production: add required reviewers,
#       # limit the deployment branches, and store the secrets only there
#       jobs:
#         deploy:
#           environment: production
#   examples:
#     passes: |
#       stages: [gate, deploy]    # the gate is in an earlier stage than the deployment
#     fails: |
#       stages: [deploy]    # gate and deployment are in one stage without `needs`, so both start at once
#   added_in: "0.1.0"
package controls.duties.production_gated

import future.keywords.not

subjects contains id if some id, _ in data.lib.jobs.production

failures contains {
	"subject": id, "message": message, "at": job.at,
	"fix": concat("", [advice.fix, _other_process(id, job)]), "example": advice.example,
	"needs": data.lib.ci.needs(advice), "edit": _edit(id, job, advice), "items": ["no-second-person"],
} if {
	some id, job in data.lib.jobs.production
	not _reviewed[id]
	is_array(job.gates)
	count(job.gates) == 0
	message := _message(id, job)
	advice := _advice(id, job)
}

failures contains {
	"subject": id, "message": review.summary, "at": review.at, "risk": risk,
	"fix": advice.fix, "needs": data.lib.ci.needs(advice), "edit": _edit(id, input.job[id], {}),
	"items": ["no-second-person"],
} if {
	some id, reviews in _reviewed
	some review in reviews
	review.reviewed == false
	risk := "Production can be changed without a review"
	withhold := {"fix": data.lib.fixes.by_credential(id, input.job[id])}
	advice := [each | some each in [withhold, review]; each.fix != ""][0]
}

# No source reads a "proven path", so this failure always gives an unknown result.
failures contains {
	"subject": id, "message": message, "at": input.job[id].at, "absent": absent,
	"items": ["no-second-person"],
} if {
	some id, reviews in _reviewed
	{review.reviewed | some review in reviews} - {null} == set()
	absent := ["service.job_reviews.reviewed", "proven path"]
	message := sprintf("Job `%v` may be able to run unreviewed content.", [data.lib.fixes.name(id)])
}

# The production jobs with the process `reviewed`: id -> their entries in `service.job_reviews`.
_reviewed[id] := [review |
	some review in input.service[repository].job_reviews
	concat("#", [repository, review.job]) == id
] if {
	some id, _ in data.lib.jobs.production
	data.lib.services.reviewed(id)
	repository := data.lib.scope.repository_of(id)
}

# A team that deploys each merge may not have chosen its process yet.
_other_process(id, job) := " If pull request reviews are your approval, set `process: reviewed` instead." if {
	data.lib.pipelines.main[job.pipeline]
	not data.lib.services.declared_process(id)
	not job.notification == true
	data.lib.fixes.by_credential(id, job) == ""
} else := ""

_message(id, job) := sprintf("Job `%v` can start without job `%v`, so %v.", [
	data.lib.fixes.name(id), _ineffective(job)[0].job, _effect(job),
]) if {
	count(_ineffective(job)) > 0
} else := data.lib.commits.unreviewed(id, job).message if {
	data.lib.commits.unreviewed(id, job)
} else := sprintf("Production job `%v` waits only for an App, which is not a person: %v.", [
	data.lib.fixes.name(id), concat(", ", apps),
]) if {
	apps := data.lib.hosting.approving_apps(id, job.environment)
} else := sprintf("Job `%v` does not wait for an approval, so %v.", [data.lib.fixes.name(id), _effect(job)])

_effect(job) := sprintf("%v can change production", [trigger]) if {
	trigger := data.lib.triggers.weakest(input.pipeline[job.pipeline])
} else := "each run can change production"

# Gates of GitHub Actions before the job that do not stop it.
_ineffective(job) := [{"job": data.lib.fixes.name(id), "environment": split(gate, "#environments/")[1]} |
	data.lib.ci.is_github(job)
	some id in job.after
	is_array(input.job[id].gates)
	some gate in input.job[id].gates
]

_advice(id, job) := {"fix": _elsewhere(id, job), "example": ""} if {
	_elsewhere(id, job) != ""
} else := {
	"fix": sprintf("Add environment `%v` to job `%v`, so that this job waits for the approval.", [
		_ineffective(job)[0].environment, data.lib.fixes.name(id),
	]),
	"example": data.lib.ci.environment(job, _ineffective(job)[0].environment),
} if {
	count(_ineffective(job)) > 0
} else := {"fix": concat(" ", [gate.fix, alternative]), "example": gate.example, "needs": gate.needs} if {
	# The fix for the number of people moves the secret of such a job to an environment. Both must agree.
	data.lib.ci.is_github(job)
	alternative := data.lib.commits.unreviewed(id, job).alternative
	_has_stored_key(job)
	gate := data.lib.ci.approval_gate(id, job)
} else := {"fix": data.lib.commits.unreviewed(id, job).fix, "example": ""} if {
	data.lib.commits.unreviewed(id, job)
} else := data.lib.ci.approval_gate(id, job)

# What the fix changes, if it is an environment or the credentials of the job.
_edit(id, job, advice) := data.lib.ci.gate_edit(id, job) if {
	not job.notification == true
	true in {
		data.lib.ci.needs(advice) == "reviewers", object.get(advice, "example", "") != "",
		data.lib.fixes.by_credential(id, job) != "",
	}
} else := ""

# A job without an environment pushes to another repository with a secret.
_has_stored_key(job) if {
	job.environment == ""
	count(job.secrets) > 0
	some touch in job.touches
	some commit in touch.commits
	commit.repository != ""
}

# The fix for a job that needs no gate of its own, "" for any other job.
_elsewhere(id, job) := "Move this step to a job that waits for an approval. Notifications never wait." if {
	job.notification == true
} else := text if {
	text := data.lib.fixes.by_credential(id, job)
	text != ""
} else := sprintf("Move `%v` to a production pipeline with an approval gate. %v", [
	data.lib.fixes.name(id), "Its current pipeline also validates or builds.",
]) if {
	not data.lib.ci.is_github(job)
	data.lib.fixes.mixed(job.pipeline)
} else := ""
