# METADATA
# title: Only authorized people and apps can bypass branch protection
# description: |
#   - All active rules are evaluated together. A bypass of one rule does not count if another rule enforces
#     the same requirement.
#   - By default, administrators can bypass classic branch protection. The setting "Do not allow bypassing the
#     above settings" prevents this. Classic branch protection can also allow selected people, teams and apps
#     to push without a pull request.
#   - Everyone on the bypass list of a ruleset counts. For actors with the mode `exempt`, GitHub does not
#     record when they bypass the rules.
#   - If workflows can approve pull requests, their approvals count like those of a person.
# related_resources:
#   - ref: https://docs.github.com/repositories/configuring-branches-and-merges-in-your-repository/managing-rulesets/creating-rulesets-for-a-repository#granting-bypass-permissions-for-your-branch-or-tag-ruleset
#     description: Granting bypass permissions
# custom:
#   risk: Unauthorized people, apps or workflows can bypass branch protection
#   summary: >-
#     Only people and apps in `scope.bypass_actors` may bypass the rules of a production branch. The control
#     checks classic branch protection and rulesets, and whether workflows can approve pull requests.
#   severity: high
#   aspects: [implementation]
#   subjects: [branch.production, hosted_repository.named]
#   subjects_description: production branches of the repositories in scope
#   reads: [bypass]
#   looks_up: [absent branch_rule]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     cis-sscs-1.0: [1.1.14]
#     cis-github-1.2.0: [1.1.14]
#     slsa-1.2: [technical-controls]
#     osps-baseline: [OSPS-AC-03.01]
#     nist-800-53-r5: [AC-3, CM-5]
#     iso27001-2022: [A.8.4]
#     dora-2024-1774: [17(1)(b), 17(1)(f)]
#     nis2-2024-2690: [6.4.1, 11.2.2(a)]
#   remediation: |
#     For classic branch protection, turn on "Do not allow bypassing the above settings" under Settings >
#     Branches. For rulesets, clear the bypass list under Settings > Rules > Rulesets. If a bypass is
#     intended, authorize the person or app in auditor.yaml.
#   remediation_examples:
#     GitHub CLI: |
#       gh api -X POST repos/OWNER/NAME/branches/main/protection/enforce_admins
#     auditor.yaml: |
#       scope:
#         bypass_actors: [release-bot]
#   examples:
#     passes: |
#       {"bypass_actors": []}
#     fails: |
#       {"bypass_actors": [{"actor_type": "RepositoryRole", "actor_id": 5}]}  # administrators
#   added_in: "0.1.0"
package controls.branches.no_bypass

import future.keywords.not

subjects contains id if some id, _ in data.lib.hosting.branches

failures contains {
	"subject": id, "message": message, "at": bypass.at, "absent": ["branch_rule"],
	"fix": fix, "example": example,
	"items": items, "settings": [_setting(id, branch, bypass)],
} if {
	some id, branch in data.lib.hosting.branches
	some bypass in input.bypass
	bypass.target == id
	data.lib.hosting.undeclared(bypass, input.scope.bypass_actors)
	is_array(bypass.lets_off)
	message := _message(branch, bypass)
	fix := _fix(id, branch, bypass)
	example := _example(id, branch, bypass)
	parts := array.concat(_modes[bypass.way], bypass.lets_off)
	items := [concat(": ", [bypass.actor, part]) | some part in parts]
}

_message(branch, bypass) := sprintf("Workflows can approve pull requests for branch `%v`.", [
	branch.name,
]) if {
	bypass.actor == "workflows"
} else := sprintf("For branch `%v`, %v can bypass these rules%v: %v.", [
	branch.name, data.lib.hosting.actor(bypass), _way[bypass.way],
	data.lib.words.joined([object.get(_rules, rule, rule) | some rule in bypass.lets_off]),
])

_way := {"always": "", "pull requests": " in pull requests", "unseen": " without a record on GitHub"}

# Each mode includes the weaker ones, so that a change to a weaker mode adds no item.
_modes := {"pull requests": [], "always": ["always"], "unseen": ["always", "without a record"]}

_rules := {
	"pull request": "pull requests",
	"approvals": "approvals",
	"further approvals": "additional approvals",
	"code owner review": "code owner reviews",
	"fresh approvals": "dismissal of stale approvals",
	"last push approved": "approval of the last push",
	"checks": "status checks",
	"linear history": "linear history",
	"no force push": "blocked force pushes",
	"no deletion": "blocked deletion",
}

_fix(id, branch, bypass) := sprintf("Turn off \"%v\" under Settings > Actions > General of %v.", [
	"Allow GitHub Actions to create and approve pull requests", split(id, "@")[0],
]) if {
	bypass.actor == "workflows"
} else := sprintf("Turn off \"%v\" for branch `%v` under Settings > Branches of %v.", [
	"Allow specified actors to bypass required pull requests", branch.name, split(id, "@")[0],
]) if {
	_allowance(id, bypass)
} else := sprintf("Turn on \"%v\" for branch `%v` under Settings > Branches of %v.", [
	"Do not allow bypassing the above settings", branch.name, split(id, "@")[0],
]) if {
	_classic(id, bypass)
} else := sprintf("Remove %v from the bypass lists under Settings > Rules > Rulesets of %v: %v. %v", [
	bypass.actor, split(id, "@")[0], concat(", ", sort(_rulesets(id))),
	sprintf("If the bypass is intended, add `%v` to `scope.bypass_actors` in auditor.yaml.", [bypass.actor]),
])

_example(id, branch, bypass) := sprintf(
	"gh api -X PUT repos/%v/actions/permissions/workflow -F can_approve_pull_request_reviews=false",
	[split(id, "@")[0]],
) if {
	bypass.actor == "workflows"
} else := sprintf(
	`gh api -X PATCH repos/%v/branches/%v/protection/required_pull_request_reviews --input - <<'END'
{"bypass_pull_request_allowances": {}}
END`,
	[split(id, "@")[0], urlquery.encode(branch.name)],
) if {
	_allowance(id, bypass)
} else := sprintf("gh api -X POST repos/%v/branches/%v/protection/enforce_admins", [
	split(id, "@")[0], urlquery.encode(branch.name),
]) if {
	_classic(id, bypass)
} else := ""

# For a ruleset, only a plan has a command.
_setting(id, branch, bypass) := data.lib.settings.change(id, "", "workflow_approvals", []) if {
	bypass.actor == "workflows"
} else := object.union(
	data.lib.settings.change(id, branch.name, "bypass", [bypass.actor]),
	{"rule": "classic" | _classic(id, bypass)},
)

# Classic branch protection exempts people, teams or apps from pull requests.
_allowance(id, bypass) if {
	not startswith(bypass.actor, "role ")
	_classic(id, bypass)
}

_classic(id, bypass) if {
	some rule in data.lib.hosting.rules(id)
	rule.name == "classic protection"
	rule.at.source == bypass.at.source
}

_rulesets(id) := {rule.name |
	some rule in data.lib.hosting.rules(id)
	is_string(rule.name)
	startswith(rule.name, "ruleset ")
}
