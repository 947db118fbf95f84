# METADATA
# title: Only authorized releasers can create, move or delete release tags
# description: |
#   - If a release tag can be moved, it can point to a different commit than the one that was released.
#   - The ruleset must include every form of release tag. For example, the pattern `v*` does not include
#     `release/1.2`.
#   - Everyone who can bypass the ruleset must be listed in `scope.releasers`.
# related_resources:
#   - ref: https://docs.github.com/repositories/configuring-branches-and-merges-in-your-repository/managing-rulesets/creating-rulesets-for-a-repository
#     description: Creating rulesets for a repository
# custom:
#   risk: Unauthorized users or apps can create, move or delete release tags
#   summary: >-
#     A tag ruleset must block creating, moving and deleting release tags for everyone except the releasers in
#     `scope.releasers`. Branch rules do not protect tags.
#   severity: high
#   aspects: [implementation]
#   processes: [gated]
#   subjects: [hosted_repository.named]
#   subjects_description: repositories in scope
#   reads: [hosted_repository.release_tags, tag_bypass]
#   looks_up: [absent tag_rule]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [access-and-history, protected-refs]
#     nist-800-53-r5: [CM-5]
#     iso27001-2022: [A.8.4]
#     nis2-2024-2690: [11.2.2(a)]
#   remediation: |
#     Add a tag ruleset, and allow only your release app to bypass it. List that app under `scope.releasers`
#     in auditor.yaml.
#   remediation_examples:
#     GitHub CLI: |
#       # To find APP_ID: gh api apps/NAME-OF-THE-APP --jq .id
#       gh api -X POST repos/OWNER/NAME/rulesets --input - <<'END'
#       {"name": "release tags", "target": "tag", "enforcement": "active",
#        "conditions": {"ref_name": {"include": ["refs/tags/v*"], "exclude": []}},
#        "rules": [{"type": "creation"}, {"type": "update"}, {"type": "deletion"}],
#        "bypass_actors": [{"actor_type": "Integration", "actor_id": APP_ID, "bypass_mode": "always"}]}
#       END
#   examples:
#     passes: |
#       "rules": [{"type": "creation"}, {"type": "update"}, {"type": "deletion"}]
#     fails: |
#       "rules": [{"type": "creation"}]  # existing tags can be moved to another commit
#   added_in: "0.1.0"
package controls.branches.tags_restricted

import future.keywords.not

subjects contains id if some id, _ in data.lib.hosting.repositories

failures contains {
	"subject": id, "message": message, "at": repository.at, "absent": _absent,
	"fix": _fix(id, tag), "example": _example(id, tag), "needs": "rules",
	"items": items,
} if {
	some id, repository in data.lib.hosting.repositories
	is_array(repository.release_tags)
	some tag in repository.release_tags
	free := [verb | some [blocks, verb] in _blocks; not _blocked(id, tag, blocks)]
	count(free) > 0
	message := sprintf("Anyone with write access to %v can %v release tags such as `%v`.", [
		id, data.lib.words.joined(free), tag,
	])
	items := [sprintf("%v tags: %v", [verb, tag]) | some verb in free]
}

# Without a tag ruleset, the names of the release tags do not matter.
failures contains {
	"subject": id, "message": message, "at": repository.at, "absent": _absent,
	"fix": _fix(id, "v1.0.0"), "example": _example(id, "v1.0.0"), "needs": "rules",
	"items": ["create tags", "move tags", "delete tags"],
} if {
	some id, repository in data.lib.hosting.repositories
	not is_array(repository.release_tags)
	count([rule | some rule in input.tag_rule; rule.repository == id]) == 0
	message := sprintf("Anyone with write access to %v can create, move and delete release tags.", [id])
}

failures contains {
	"subject": id, "message": message, "at": bypass.at, "absent": _absent, "fix": fix,
	"items": array.concat([bypass.actor], hidden),
} if {
	some id, _ in data.lib.hosting.repositories
	some bypass in input.tag_bypass
	bypass.target == id
	data.lib.hosting.undeclared(bypass, input.scope.releasers)
	hidden := [concat(": ", [bypass.actor, "without a record"]) | bypass.way == "unseen"]
	message := sprintf("In %v, %v can bypass the rules for release tags, but is not in `scope.releasers`.", [
		id, data.lib.hosting.actor(bypass),
	])
	fix := sprintf("Remove %v from the bypass list of the tag ruleset, under %v of %v. %v", [
		bypass.actor, "Settings > Rules > Rulesets", id,
		sprintf("If the bypass is intended, add `%v` to `scope.releasers` in auditor.yaml.", [bypass.actor]),
	])
}

_blocks := [["blocks_creation", "create"], ["blocks_update", "move"], ["blocks_deletion", "delete"]]

_blocked(id, tag, blocks) if {
	some rule in input.tag_rule
	rule.repository == id
	rule[blocks] == true
	is_array(rule.tags)
	tag in rule.tags
}

_absent := ["tag_rule"]

_fix(id, tag) := sprintf("Add a ruleset for tags such as `%v` that only your release app can bypass. %v", [
	tag, concat("", [_release_app, _other_process(id)]),
])

# A team whose other system deploys a branch may not have chosen its process yet.
_other_process(id) := " If you deploy each merge and no tags, set `process: reviewed` instead." if {
	entry := data.lib.services.entry(id)
	object.get(entry, "deployed_by", "") != ""
	count(object.get(entry, "tags", [])) == 0
	not data.lib.services.declared_process(id)
} else := ""

_release_app := concat(" ", [
	"List the app in `scope.releasers` in auditor.yaml.",
	"People and the `GITHUB_TOKEN` can then not create these tags.",
])

# The pattern has the form of the tag: `v*` for `v1.4.0`.
_example(id, tag) := sprintf(
	`# To find APP_ID: gh api apps/NAME-OF-THE-APP --jq .id
gh api -X POST repos/%v/rulesets --input - <<'END'
{"name": "release tags %v", "target": "tag", "enforcement": "active",
 "conditions": {"ref_name": {"include": ["refs/tags/%v"], "exclude": []}},
 "rules": [{"type": "creation"}, {"type": "update"}, {"type": "deletion"}],
 "bypass_actors": [{"actor_type": "Integration", "actor_id": APP_ID, "bypass_mode": "always"}]}
END`,
	[id, form, form],
) if {
	form := replace(regex.replace(tag, "[0-9].*$", "*"), `"`, `\"`)
}
