# METADATA
# title: All changes to production branches came from pull requests
# description: |
#   - The dates in commits do not count, because the people who push can choose them.
#   - If you push the commits of a pull request directly, GitHub marks the pull request as merged. The push is
#     still a finding.
#   - A force push can remove reviewed commits. Deleting and recreating a branch counts as a force push.
#   - Commits that were pushed together have one result, which is named after the last commit.
#   - GitHub attributes a push with a deploy key to the person who added the key. Findings therefore name such
#     keys too.
#   - If the activity log, the Git history and the merged pull requests disagree, the result is unknown.
#   - If a release bot pushes directly, add a waiver that lists the bot under `authors`. It is better to let
#     the bot open pull requests.
#   - Approvals are evaluated by `duties.changes_reviewed`.
# related_resources:
#   - ref: https://docs.github.com/repositories/viewing-activity-and-data-for-your-repository/using-the-activity-view-to-see-changes-to-a-repository
#     description: The activity view of a repository
# custom:
#   risk: A change was pushed directly to a production branch
#   summary: >-
#     Every change to a production branch in the audit period must come from a pull request, according to
#     GitHub's activity log. Direct pushes and force pushes fail.
#   severity: high
#   aspects: [operation]
#   subjects: [change.entered, hosted_repository.named]
#   subjects_description: pull requests and pushes that changed production branches in the audit period
#   reads: [change.commit, change.entered, change.when, change.merged_by, change.keys, change.number]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [1.1.15, 1.1.16]
#     osps-baseline: [OSPS-AC-03.01]
#     nist-800-53-r5: [CM-3, CM-5]
#     iso27001-2022: [A.8.4, A.8.32]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Have the change reviewed now, and record the result as a waiver in auditor.yaml. To prevent this in the
#     future, see `branches.pull_request_required`, `branches.no_force_push` and `branches.no_bypass`.
#   remediation_examples:
#     auditor.yaml: |
#       waivers:
#         - control: duties.no_direct_pushes
#           subject: my-org/my-app@main/3f2a9c1b7d10
#           reason: REASON
#           requested_by: REQUESTER
#           approved_by: APPROVER
#           expires: 2027-05-31
#   examples:
#     passes: |
#       {"activity_type": "pr_merge", "ref": "refs/heads/main"}
#     fails: |
#       {"activity_type": "push", "ref": "refs/heads/main"}    # no review was possible
#   added_in: "0.1.0"
package controls.duties.no_direct_pushes

subjects contains id if some id, _ in data.lib.hosting.ending

failures contains {
	"subject": id, "message": message, "at": change.at,
	"risk": push.risk, "fix": fix, "example": example, "items": ["no-pull-request"],
} if {
	some id, change in data.lib.hosting.ending
	push := _pushes[change.entered]
	is_string(change.merged_by)
	is_string(change.when)
	called := data.lib.hosting.called(change)
	message := sprintf("%v%v was %v a production branch on %v by %v.", [
		data.lib.words.capital(called), _more(id), push.verb,
		substring(change.when, 0, 10), data.lib.hosting.pusher(change),
	])
	fix := sprintf("Have %v reviewed now. Record the result with `auditor waive`. %v", [
		called,
		"To prevent this in the future, see `branches.pull_request_required`.",
	])
	example := data.lib.fixes.waiver("duties.no_direct_pushes", id)
}

_more(id) := sprintf(" (with %v)", [data.lib.words.counted(before, "earlier commit")]) if {
	before := count([1 | some other in input.change; other.entered_with == id])
	before > 0
} else := ""

_pushes := {
	"push": {"verb": "pushed directly to", "risk": ""},
	"force push": {
		"verb": "force-pushed to",
		"risk": "A force push changed the history of a production branch",
	},
}
