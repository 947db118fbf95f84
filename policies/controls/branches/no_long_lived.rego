# METADATA
# title: Branches are merged and deleted within a few days
# description: |
#   - The age of a branch is the time since it was created, even if it has recent commits. GitHub records this
#     date, so no one can falsify it.
#   - The control also fails for merged branches that still exist, because others cannot tell that these
#     branches are obsolete.
#   - To keep a branch on purpose, add a waiver. One waiver can cover several branches with a pattern.
# related_resources:
#   - ref: https://trunkbaseddevelopment.com/short-lived-feature-branches/
#     description: Short-lived feature branches
# custom:
#   risk: Old branches lead to large merges that are hard to test
#   summary: >-
#     Merge and delete each branch early, unless it is a production branch. The maximum age in days is {days}.
#     Changes that are merged late are large and were never tested together.
#   severity: low
#   step: 3
#   aspects: [operation]
#   subjects: [branch.production, branch.created, hosted_repository.named]
#   subjects_description: branches, except production branches, of the repositories in scope
#   reads: [branch.created, branch.name]
#   per: repository
#   parameters:
#     days:
#       default: 2
#       schema: {type: integer, minimum: 1, maximum: 30}
#       description: Maximum age of a branch in days.
#   frameworks:
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Merge finished work in small parts, behind a feature flag if necessary. Then delete the branch, for
#     example with `git push origin --delete BRANCH`. To delete branches automatically after a merge, turn on
#     "Automatically delete head branches" under Settings > General.
#   examples:
#     passes: |
#       # evaluated as of 2026-11-24
#       {"ref": "refs/heads/x", "activity_type": "branch_creation", "timestamp": "2026-11-23T09:00:00Z"}
#     fails: |
#       # evaluated as of 2026-11-24
#       {"ref": "refs/heads/x", "activity_type": "branch_creation", "timestamp": "2026-10-01T09:00:00Z"}
#   added_in: "0.1.0"
package controls.branches.no_long_lived

subjects contains id if some id, _ in _branches

failures contains {"subject": id, "message": message, "at": branch.at} if {
	some id, branch in _branches
	branch.created == ""
	message := sprintf("Branch `%v` was created more than a month ago. The maximum age is %v.", [
		branch.name, data.lib.words.counted(_days, "day"),
	])
}

failures contains {"subject": id, "message": message, "at": branch.at} if {
	some id, branch in _branches
	is_string(branch.created)
	branch.created != ""
	time.parse_rfc3339_ns(branch.created) < _limit
	message := sprintf("Branch `%v` was created on %v. The maximum age is %v.", [
		branch.name, substring(branch.created, 0, 10), data.lib.words.counted(_days, "day"),
	])
}

_branches[id] := branch if {
	some id, branch in input.branch
	branch.production == false
	data.lib.hosting.repositories[split(id, "@")[0]]
}

_limit := time.add_date(time.parse_rfc3339_ns(input.as_of), 0, 0, 0 - _days)

_days := data.parameters["branches.no_long_lived"].days
