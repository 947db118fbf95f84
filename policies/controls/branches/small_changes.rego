# METADATA
# title: Pull requests are small enough to review
# description: |
#   - Each pull request that was merged in the audit period is evaluated.
#   - Added and removed lines are counted together.
# related_resources:
#   - ref: https://google.github.io/eng-practices/review/developer/small-cls.html
#     description: Small changes
# custom:
#   risk: A merged pull request was too large to review carefully
#   summary: >-
#     Merged pull requests must be small enough to review carefully. The maximum number of added and removed
#     lines, including generated files, is {lines}.
#   severity: low
#   step: 3
#   aspects: [operation]
#   subjects: [change.entered, hosted_repository.named]
#   subjects_description: pull requests that were merged into production branches in the audit period
#   reads: [change.size, change.number]
#   per: repository
#   parameters:
#     lines:
#       default: 800
#       schema: {type: integer, minimum: 1, maximum: 100000}
#       description: Maximum number of added and removed lines of a pull request.
#   frameworks:
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Split large changes into several pull requests. For example, move or generate code in one pull request,
#     and change its behavior in another. If a large change was unavoidable, add a waiver to `auditor.yaml`.
#   examples:
#     passes: |
#       {"additions": 210, "deletions": 35}
#     fails: |
#       {"additions": 4800, "deletions": 1200}
#   added_in: "0.1.0"
package controls.branches.small_changes

subjects contains id if some id, _ in data.lib.hosting.merged

failures contains {"subject": id, "message": message, "at": change.at} if {
	some id, change in data.lib.hosting.merged
	is_number(change.size)
	change.size > _lines
	message := sprintf("%v changes %v lines. The maximum is %v.", [
		data.lib.words.capital(data.lib.hosting.called(change)), change.size, _lines,
	])
}

_lines := data.parameters["branches.small_changes"].lines
