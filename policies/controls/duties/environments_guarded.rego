# METADATA
# title: GitHub production environments have complete protection rules
# description: |
#   - GitHub applies these rules before it starts a workflow job that uses the environment.
#   - One required reviewer is enough. Unless "Prevent self-review" is on, this can be the person who started
#     the job.
#   - The control fails if a required reviewer is listed in `scope.machine_accounts`, because a program could
#     then give the approval.
#   - Without a list of branches or tags, anyone with write access can deploy unreviewed code. "Protected
#     branches only" allows all branches if no branch has classic branch protection.
#   - By default, administrators can bypass the rules.
#   - If no workflow uses an environment, its missing rules are reported as one finding.
#   - The rules cannot hold back the system in `deployed_by`, or an App that creates deployment records. The
#     environment of such a system is therefore evaluated only if a workflow uses it too.
#   - With `process: reviewed`, an environment needs only the list of branches or tags.
# related_resources:
#   - ref: https://docs.github.com/actions/reference/workflows-and-actions/deployments-and-environments
#     description: Deployments and environments
# custom:
#   risk: A GitHub production environment is not fully protected
#   summary: >-
#     GitHub environments for production need required reviewers, no self-review, a list of allowed branches
#     or tags, and no bypass for administrators.
#   severity: high
#   aspects: [implementation]
#   subjects: [environment.name, environment.production, environment.other_system, hosted_repository.named]
#   subjects_description: environments with a production name in the repositories in scope
#   reads: [environment.reviews, environment.unrestricted, environment.administrators_bypass]
#   looks_up: [absent job.environment, absent actions_setting.apps]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     cis-sscs-1.0: [5.1.4, 5.2.3]
#     pci-4.0.1: [6.5.4]
#     nist-800-53-r5: [AC-5, CM-5]
#     iso27001-2022: [A.5.3, A.8.31]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1, 11.2.2(a)]
#   remediation: |
#     Under Settings > Environments, add required reviewers and turn on "Prevent self-review". Turn off "Allow
#     administrators to bypass configured protection rules", and allow only selected branches and tags. Delete
#     environments that are no longer used. In private repositories, required reviewers need GitHub
#     Enterprise. With `process: reviewed`, only the selection of branches and tags is necessary.
#   remediation_examples:
#     GitHub CLI: |
#       # To find TEAM_ID: gh api orgs/OWNER/teams/TEAM --jq .id
#       gh api -X PUT repos/OWNER/NAME/environments/ENVIRONMENT --input - <<'END'
#       {"reviewers": [{"type": "Team", "id": TEAM_ID}], "prevent_self_review": true,
#        "can_admins_bypass": false,
#        "deployment_branch_policy": {"protected_branches": false, "custom_branch_policies": true}}
#       END
#       gh api -X POST repos/OWNER/NAME/environments/ENVIRONMENT/deployment-branch-policies -f name=main
#   examples:
#     passes: |
#       {"type": "required_reviewers", "prevent_self_review": true, "reviewers": [{"type": "Team", ...}]}
#     fails: |
#       {"type": "required_reviewers", "prevent_self_review": false, ...}  # people can approve their own jobs
#   added_in: "0.1.0"
package controls.duties.environments_guarded

import future.keywords.not

subjects contains id if some id, _ in _environments

failures contains {
	"subject": id, "message": message, "at": environment.at, "risk": risk, "fix": fix,
	"needs": "reviewers",
	"items": ["approval"],
} if {
	some id, environment in _gates
	is_array(environment.reviews)
	count(environment.reviews) == 0
	message := _unapproved(id, environment.name)
	risk := "Workflows can deploy to production without an approval"
	fix := _fix(id, "turn on \"Required reviewers\" and \"Prevent self-review\", and add a team")
}

failures contains {
	"subject": id, "message": message, "at": review.at, "risk": risk, "fix": fix,
	"items": ["approval: self-review"], "settings": _settings(id, environment, "self_review"),
} if {
	some id, environment in _gates
	is_array(environment.reviews)
	some review in environment.reviews
	review.self_review == true
	is_array(review.reviewers)
	message := sprintf("Reviewers of environment `%v` can approve deployments that they started: %v.", [
		environment.name, concat(", ", review.reviewers),
	])
	risk := "People can approve their own deployments to production"
	fix := _fix(id, "turn on \"Prevent self-review\"")
}

failures contains {
	"subject": id, "message": message, "at": review.at, "risk": risk, "fix": fix,
	"items": items,
} if {
	some id, environment in _environments
	not data.lib.services.reviewed(id)
	is_array(environment.reviews)
	some review in environment.reviews
	count(object.get(review, "machine_accounts", [])) > 0
	message := sprintf("Programs can approve deployments to environment `%v`: %v.", [
		environment.name, concat(", ", review.machine_accounts),
	])
	risk := "Programs can approve deployments to production"
	fix := _fix(id, "remove the machine accounts from the required reviewers, and add people")
	items := [sprintf("approval: by %v", [name]) | some name in review.machine_accounts]
}

failures contains {
	"subject": id, "message": open.message, "at": open.at, "risk": risk, "fix": fix,
	"needs": "environments",
	"items": [_open_ref(number)], "settings": _settings(id, environment, "environment_branches"),
} if {
	some id, environment in _used
	is_array(environment.unrestricted)
	some number, open in environment.unrestricted
	risk := "Workflows can deploy unreviewed code to production"
	fix := _fix(id, "select \"Selected branches and tags\", and add your production branches or release tags")
}

failures contains {
	"subject": id, "message": message, "at": environment.at, "risk": risk, "fix": fix,
	"needs": "reviewers",
	"items": ["approval: bypass by administrators"],
	"settings": _settings(id, environment, "environment_bypass"),
} if {
	some id, environment in _gates
	environment.administrators_bypass == true
	message := sprintf("Administrators can bypass the rules of environment `%v`.", [environment.name])
	risk := "Administrators can deploy to production without an approval"
	fix := _fix(id, "turn off \"Allow administrators to bypass configured protection rules\"")
}

# An environment that no workflow uses can be deleted.  Its items are parts of those above, so that it
# gets worse if a workflow starts to use it, and not the other way around.
failures contains {"subject": id, "message": message, "at": environment.at, "fix": fix, "items": items} if {
	some id, environment in _environments
	not _used[id]
	items := [sprintf("%v: unused", [defect]) | some defect in _defects[id]]
	count(items) > 0
	message := sprintf("Environment `%v` is not fully protected, and no workflow uses it.", [environment.name])
	fix := sprintf("Under Settings > Environments of %v, delete the environment or add its missing rules.", [
		split(id, "#")[0],
	])
}

# Without branches, `environment_branches` has no command: only a plan knows which jobs they would stop.
_settings(id, environment, type) := [data.lib.settings.change(split(id, "#")[0], environment.name, type, [])]

_unapproved(id, name) := sprintf("Environment `%v` waits only for an App, which is not a person: %v.", [
	name, concat(", ", apps),
]) if {
	apps := data.lib.hosting.approving_apps(id, name)
} else := sprintf("Workflows can deploy to environment `%v` without an approval.", [name])

_defects[id] contains _open_ref(number) if {
	some id, environment in _environments
	is_array(environment.unrestricted)
	some number, _ in environment.unrestricted
}

_defects[id] contains "approval" if {
	some id, environment in _with_approval
	environment.reviews == []
}

_defects[id] contains "approval: self-review" if {
	some id, environment in _with_approval
	some review in environment.reviews
	review.self_review == true
}

_defects[id] contains "approval: bypass by administrators" if {
	some id, environment in _with_approval
	environment.administrators_bypass == true
}

_open_ref(number) := sprintf("unreviewed refs %v", [number + 1])

_with_approval[id] := environment if {
	some id, environment in _environments
	not data.lib.services.reviewed(id)
}

# The environments that must be approval gates.
_gates[id] := environment if {
	some id, environment in _with_approval
	_used[id]
}

_used[id] := environment if {
	some id, environment in _environments
	not _unused(id, environment)
}

# The workflows of the repository were read, and each names its environments.
_unused(id, environment) if {
	repository := data.lib.scope.repository_of(id)
	jobs := [job |
		some job_id, job in input.job
		data.lib.ci.is_github(job)
		data.lib.scope.repository_of(job_id) == repository
	]
	count(jobs) > 0
	others := [job |
		some job in jobs
		is_string(job.environment)
		lower(job.environment) != lower(environment.name)
	]
	count(others) == count(jobs)
}

_environments[id] := environment if {
	some id, environment in input.environment
	environment.production == true
	data.lib.hosting.repositories[split(id, "#")[0]]
	not _only_of_other_system(id, environment)
}

_only_of_other_system(id, environment) if {
	environment.other_system == true
	_unused(id, environment)
}

_only_of_other_system(id, environment) if {
	environment.other_system == true
	count([job_id | some job_id, _ in input.job; startswith(job_id, sprintf("%v#", [split(id, "#")[0]]))]) == 0
}

_fix(id, step) := sprintf("Under Settings > Environments > %v of %v, %v.%v", [
	data.lib.fixes.name(id), split(id, "#")[0], step,
	_alternative(id),
])

_alternative(id) := "" if {
	some job_id, job in input.job
	data.lib.scope.repository_of(job_id) == data.lib.scope.repository_of(id)
	is_string(job.environment)
	lower(job.environment) == lower(input.environment[id].name)
} else := " If the environment is no longer used, delete it."
