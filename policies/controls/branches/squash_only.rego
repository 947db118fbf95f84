# METADATA
# title: Pull requests can only be squash-merged, under their own title
# description: |
#   - The repository settings and all branch rules together determine which merge methods are allowed.
#   - With other merge methods, each commit keeps its own title, which was not reviewed.
#   - The default title of squashed commits must be `PR_TITLE`. Otherwise, a pull request with a single commit
#     is merged under the title of that commit.
# related_resources:
#   - ref: https://docs.github.com/repositories/configuring-branches-and-merges-in-your-repository/configuring-pull-request-merges/configuring-commit-squashing-for-pull-requests
#     description: Configuring commit squashing
# custom:
#   risk: Commits can enter a production branch with unreviewed titles
#   summary: >-
#     The repository or its branch rules must allow only squash merging, with the pull request title as the
#     commit title. A merge queue must also squash.
#   severity: medium
#   step: 3
#   aspects: [implementation]
#   subjects: [branch.production, hosted_repository.named]
#   subjects_description: production branches of the repositories in scope
#   reads: [branch_rule]
#   looks_up: [hosted_repository.merge_methods]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Under Settings > General, allow only squash merging, and select "Default to pull request title".
#   remediation_examples:
#     GitHub CLI: |
#       gh api -X PATCH repos/OWNER/NAME -F allow_squash_merge=true -F allow_merge_commit=false \
#         -F allow_rebase_merge=false -f squash_merge_commit_title=PR_TITLE
#   examples:
#     passes: |
#       {"allow_squash_merge": true, "allow_rebase_merge": false, "squash_merge_commit_title": "PR_TITLE"}
#     fails: |
#       {"allow_squash_merge": true, "allow_rebase_merge": true}  # rebased commits keep their titles
#   added_in: "0.1.0"
package controls.branches.squash_only

import future.keywords.not

subjects contains id if some id, _ in data.lib.hosting.branches

failures contains {
	"subject": id, "message": message, "at": method.at, "absent": ["branch_rule"],
	"fix": fix, "settings": settings,
} if {
	some id, branch in data.lib.hosting.branches
	some method in _methods(id)
	method.name in {"merge", "rebase"}
	not data.lib.hosting.forbids(id, method.name)
	message := sprintf("Branch `%v` allows %v, not only squash merging.", [branch.name, _names[method.name]])
	fix := _fix(id)
	settings := _settings(id)
}

failures contains {"subject": id, "message": message, "at": method.at, "fix": fix, "settings": settings} if {
	some id, _ in data.lib.hosting.branches
	some method in _methods(id)
	method.name == "squash"
	is_string(method.title)
	method.title != "PR_TITLE"
	message := sprintf("The default title of squashed commits is `%v`, not `PR_TITLE`.", [method.title])
	fix := _fix(id)
	settings := _settings(id)
}

failures contains {"subject": id, "message": message, "at": rule.at, "fix": fix} if {
	some id, branch in data.lib.hosting.branches
	some rule in data.lib.hosting.rules(id)
	rule.merge_queue in {"merge", "rebase"}
	message := sprintf("The merge queue of branch `%v` uses %v, not squash merging.", [
		branch.name, _names[rule.merge_queue],
	])
	fix := sprintf("Set the merge method of the merge queue to \"%v\" under %v of %v, in %v.", [
		"Squash and merge", "Settings > Rules > Rulesets", split(id, "@")[0], rule.name,
	])
}

_names := {"merge": "merge commits", "rebase": "rebase merging"}

_methods(id) := {method |
	repository := data.lib.hosting.repositories[split(id, "@")[0]]
	is_array(repository.merge_methods)
	some method in repository.merge_methods
}

_fix(id) := sprintf(
	"Under Settings > General of %v, allow only squash merging, and select \"Default to pull request title\".",
	[split(id, "@")[0]],
)

_settings(id) := [data.lib.settings.change(id, "", "squash", [])]
