# METADATA
# title: Bot updates need a person before they reach production
# description: |
#   - The control looks for workflows that approve or merge the pull requests of Dependabot and Renovate. It
#     also checks `automerge` in Renovate's configuration.
#   - The control fails if such a pull request can be both merged and deployed without a person's approval.
#   - An approval with `GITHUB_TOKEN` counts only if GitHub Actions can approve pull requests.
#   - The control accepts bots that are listed in `changes.standard`. The result still lists their updates.
#   - `auditor` does not read Renovate's shared presets, which could turn on `automerge`. The result is
#     therefore unknown if Renovate can bypass the review, or if a workflow approves its pull requests. If
#     your own Renovate file turns on `automerge`, the presets do not matter.
# related_resources:
#   - ref: https://docs.github.com/code-security/dependabot/working-with-dependabot
#     description: Working with Dependabot
# custom:
#   risk: A dependency update can reach production without any person
#   summary: >-
#     A person must approve or deploy updates from Dependabot and Renovate. Otherwise, the publisher of a
#     dependency can change production. To exempt a bot, list it in `changes.standard`.
#   severity: medium
#   step: 2
#   aspects: [design]
#   sources: [job, deployed_branch]
#   subjects: [bot_updates]
#   subjects_description: services in which programs approve or merge bot updates
#   reads: [bot_updates.unattended, absent bot_updates.unattended.proven]
#   follows: []
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.32]
#   remediation: |
#     Remove the step that approves the updates, such as `gh pr review --approve`, and require an approval.
#     Auto-merge can stay. To accept these updates, add the bot to `changes.standard` in `auditor.yaml`.
#   examples:
#     passes: |
#       # GitHub merges after a person has approved.
#       - run: gh pr merge --auto --squash "$URL"
#     fails: |
#       # The workflow gives the required approval itself.
#       - run: gh pr review --approve "$URL"
#       - run: gh pr merge --auto --squash "$URL"
#   added_in: "0.1.0"
package controls.duties.no_unattended_changes

subjects contains id if {
	some id, _ in input.bot_updates
}

failures contains {"subject": id, "message": update.summary, "at": update.at, "fix": fix} if {
	some id, service in input.bot_updates
	some update in service.unattended
	update.standard == false
	update.proven == true
	fix := sprintf("%v To accept them, add `%v` to `changes.standard`.", [update.fix, update.author])
}

# No source reads a "proven path", so this failure always gives an unknown result.
failures contains {
	"subject": id, "message": update.summary, "at": update.at,
	"absent": ["bot_updates.unattended.proven", "proven path"],
} if {
	some id, service in input.bot_updates
	some update in service.unattended
	update.standard == false
	update.proven == null
}
