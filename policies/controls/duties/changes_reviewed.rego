# METADATA
# title: Someone other than the author approved each merged change
# description: |
#   - The approval must be valid at the time of the merge. It stays valid if GitHub merges the base branch
#     into the pull request. It becomes invalid if the pull request gets another base branch.
#   - The reviewer must have had write access at the merge. For a merge in the last 31 days, it is enough that
#     the reviewer has write access today. Older merges need proof, such as an earlier push by the reviewer.
#     Without proof, the result is unknown.
#   - A contributor is anyone who opened the pull request, or who wrote, co-wrote, committed or pushed one of
#     its commits. If you accept a reviewer's suggested change, the reviewer becomes a co-author.
#   - All accounts of a person in `scope.people` count as this person.
#   - The person who directs an agent is a contributor. A `Co-authored-by` trailer identifies them if its
#     address belongs to a known account. If no contributor is a known person, one approval gives unknown, and
#     two approvals pass. If only the person in a line `Requested by: @LOGIN` of the description approved, the
#     change fails.
#   - Each App or machine account that writes a change is an agent, except for update and release bots such as
#     Dependabot, Renovate and release-please. Declare your own bots in `changes.standard`. Release tools that
#     run as `github-actions[bot]` are recognized by the name of their branch.
#   - If someone resolves a conflict on GitHub's website, `auditor` cannot distinguish that edit from an
#     automatic merge.
#   - To find the merged changes, `auditor` compares GitHub's activity log, the Git history and the merged
#     pull requests. If these sources disagree, the result is unknown.
#   - For changes that a bot merges automatically, add one waiver with `authors`, such as `["renovate[bot]"]`.
#     This waiver applies only if no one else contributed to the change.
#   - Approvals from GitHub Apps and from accounts in `scope.machine_accounts` do not count. To accept
#     automatic approvals, add one waiver with `approvers`, such as `["coderabbitai[bot]"]`.
#   - Changes without a pull request are evaluated by `duties.no_direct_pushes`.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/source-requirements
#     description: SLSA, source requirements
# custom:
#   risk: A change was merged without independent approval of its final version
#   summary: >-
#     Each pull request that was merged into a production branch needs an approval of its final version. The
#     approver must not have contributed to the pull request. Approvals from bots do not count.
#   severity: high
#   aspects: [operation]
#   subjects: [change.entered, hosted_repository.named]
#   subjects_description: pull requests that were merged into production branches in the audit period
#   reads: [change.approvals, change.number]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [two-party-review]
#     cis-sscs-1.0: [1.1.3, 1.1.4]
#     pci-4.0.1: [6.2.3.1]
#     osps-baseline: [OSPS-QA-07.01]
#     nist-800-53-r5: [AC-5, CM-3]
#     iso27001-2022: [A.5.3, A.8.32]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Have the change reviewed now, and record the result as a waiver in auditor.yaml. To prevent this in the
#     future, see `branches.approvals_required`, `branches.stale_approvals_dismissed` and
#     `branches.last_push_approved`.
#   remediation_examples:
#     auditor.yaml: |
#       waivers:
#         - control: duties.changes_reviewed
#           subject: my-org/my-app@main/3f2a9c1b7d10
#           reason: REASON
#           requested_by: REQUESTER
#           approved_by: APPROVER
#           expires: 2027-05-31
#   examples:
#     passes: |
#       {"author": "dana", "approved_by": "bo", "approved": "3f2a9c1", "merged": "3f2a9c1"}
#     fails: |
#       {"author": "dana", "approved_by": "bo", "approved": "3f2a9c1", "merged": "b7d1040"}    # changed later
#   added_in: "0.1.0"
package controls.duties.changes_reviewed

import future.keywords.not

subjects contains id if some id, _ in data.lib.hosting.merged

failures contains {
	"subject": id, "message": message, "at": change.at, "fix": fix, "example": example,
	"items": ["no-approval"],
} if {
	some id, change in data.lib.hosting.merged
	is_array(change.approvals)
	count([approval | some approval in change.approvals; _counts(approval)]) == 0
	count([approval | some approval in change.approvals; not _read(approval)]) == 0
	message := sprintf("%v %v.", [
		data.lib.words.capital(data.lib.hosting.called(change)), _violation(change),
	])
	fix := sprintf("Have %v reviewed now. Record the result with `auditor waive`. %v", [
		data.lib.hosting.called(change),
		"To prevent this in the future, see `branches.approvals_required`.",
	])
	example := data.lib.fixes.waiver("duties.changes_reviewed", id)
}

_counts(approval) if {
	approval.independent == true
	approval.current == true
}

_read(approval) if {
	is_string(approval.by)
	is_boolean(approval.independent)
	is_boolean(approval.current)
}

_violation(change) := "was merged without an approval" if count(change.approvals) == 0

_violation(change) := sprintf("was changed after %v approved it", [data.lib.words.joined(others)]) if {
	others := [approval.by | some approval in change.approvals; approval.independent]
	count(others) > 0
}

_violation(change) := sprintf("was approved only by %v", [concat(", and by ", all)]) if {
	count(change.approvals) > 0
	count([approval | some approval in change.approvals; approval.independent]) == 0
	all := [sprintf("%v, who %v", [approval.by, _why(change, approval)]) | some approval in change.approvals]
}

_why(change, approval) := "is a bot" if {
	endswith(approval.by, "[bot]")
} else := "contributed to it with another account" if {
	approval.cause == "other account"
} else := "requested it from an agent" if {
	approval.cause == "requester"
} else := "contributed to it" if {
	some person in change.people
	lower(approval.by) == person
} else := "contributed to it or is a bot"
