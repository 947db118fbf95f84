package lib.settings

# Fixes for the settings of GitHub: {"fix": text, "settings": changes}.  `auditor` builds the command
# from `settings`, so that all fixes of a branch use one ruleset.

# Add a rule without parameters, such as `deletion`.  `setting` is its name on GitHub's pages, in quotes.
add_rule(id, branch, setting, type) := _all_rules(id, branch) if {
	count(data.lib.hosting.rules(id)) == 0
} else := {"fix": _turn_on(id, branch, setting), "settings": [change(id, branch, type, [])]}

# Add a requirement for pull requests, such as `last_push`, with at least this number of approvals.
add_review(id, branch, setting, type, approvals) := _all_rules(id, branch) if {
	count(data.lib.hosting.rules(id)) == 0
} else := {
	"fix": concat("", [_turn_on(id, branch, setting), _blocked(id, approvals)]),
	"settings": ({_approvals(id, branch, approvals)} | {change(id, branch, type, []) | type != "approvals"}),
}

# One entry of `settings`.  `id` is that of a branch.
change(id, branch, type, values) := {
	"type": type, "repository": split(id, "@")[0], "name": branch, "values": values,
}

_approvals(id, branch, number) := change(id, branch, "approvals", [sprintf("%v", [number])])

_turn_on(id, branch, setting) := sprintf("Turn on %v for branch `%v` under %v of %v.", [
	setting, branch, "Settings > Rules > Rulesets", split(id, "@")[0],
])

# One fix for a branch without rules, in place of one for each control.
_all_rules(id, branch) := {"fix": fix, "settings": settings} if {
	minimum := data.parameters["branches.approvals_required"].minimum
	fix := sprintf("Add this ruleset to %v, because branch `%v` has no active rules.%v %v", [
		split(id, "@")[0], branch, _blocked(id, minimum),
		"It also fixes the other findings about missing rules, except `branches.required_checks`.",
	])
	settings := {_approvals(id, branch, minimum)} | {change(id, branch, type, []) |
		some type in [
			"deletion", "non_fast_forward", "required_linear_history",
			"dismisses_stale", "code_owners", "last_push", "dismissals",
		]
	}
}

# For custom policies: any rule, whose JSON is `text`, in a ruleset of its own.  The result is
# {"fix": text, "example": command}, and `purpose` is part of the ruleset's name.
rule(id, branch, setting, purpose, text) := {
	"fix": sprintf("%v Or add this ruleset, which changes no other rule.", [_turn_on(id, branch, setting)]),
	"example": _ruleset(id, branch, purpose, text),
}

# For custom policies: the command that requires these status checks. 15368 is the ID of GitHub Actions
# on github.com.  For another server, `auditor` replaces it in the `example` of a failure.
checks(id, branch, names) := _ruleset(id, branch, "checks", text) if {
	entries := [sprintf(`{"context": "%v", "integration_id": 15368}`, [_json(name)]) | some name in names]
	text := sprintf(
		`{"type": "required_status_checks", "parameters": {
   "strict_required_status_checks_policy": false, "required_status_checks": [
     %v]}}`,
		[concat(",\n     ", entries)],
	)
}

# For custom policies: a rule for pull requests.  `required` contains what differs from the defaults.
reviews(id, branch, setting, purpose, required) := object.union(advice, {"fix": fix}) if {
	parameters := object.union(
		{"approvals": 0, "stale": false, "owners": false, "last": false, "more": ""},
		required,
	)
	text := sprintf(
		`{"type": "pull_request", "parameters": {
   "required_approving_review_count": %v, "dismiss_stale_reviews_on_push": %v,
   "require_code_owner_review": %v, "require_last_push_approval": %v,%v
   "required_review_thread_resolution": false}}`,
		[parameters.approvals, parameters.stale, parameters.owners, parameters.last, parameters.more],
	)
	advice := rule(id, branch, setting, purpose, text)
	fix := concat("", [advice.fix, _blocked(id, max({parameters.approvals} | {1 | parameters.last == true}))])
}

_ruleset(id, branch, purpose, text) := sprintf(
	`gh api -X POST repos/%v/rulesets --input - <<'END'
{"name": "%v: %v", "target": "branch", "enforcement": "active",
 "conditions": {"ref_name": {"include": ["refs/heads/%v"], "exclude": []}},
 "rules": [%v]}
END`,
	[split(id, "@")[0], _json(branch), purpose, _json(branch), text],
)

# Sentences about the jobs and people that a rule for pull requests would block.
_blocked(id, approvals) := concat("", [_pushing_jobs(id), _few_writers(id, approvals)])

_pushing_jobs(id) := sprintf(" %v must then open a pull request instead of pushing.", [jobs]) if {
	count(data.lib.hosting.reviews(id)) == 0
	is_array(input.branch[id].pushing_jobs)
	jobs := data.lib.words.code(input.branch[id].pushing_jobs)
} else := ""

_few_writers(id, approvals) := sprintf(" A merge then needs %v people with write access, not %v.", [
	approvals + 1, input.branch[id].writers,
]) if {
	approvals > 0
	input.branch[id].writers <= approvals
} else := ""

# For a fix that mentions required reviewers only as a second choice.  Other fixes have `needs`.
reviewers_plan := "In private repositories, required reviewers need GitHub Enterprise."

_json(text) := replace(text, `"`, `\"`)
