package lib.hosting

import future.keywords.not

# The repositories in scope that have a production branch, with their settings on GitHub: id -> repository.
repositories[id] := repository if {
	some id, repository in input.hosted_repository
	data.lib.scope.production_repository(id)
	not data.lib.services.non_production(id)
}

# Their production branches: id -> branch.
branches[id] := branch if {
	some id, branch in input.branch
	branch.production == true
	repositories[split(id, "@")[0]]
}

# The active rules of a branch, by its id.
rules(branch) := {rule |
	some rule in input.branch_rule
	rule.branch == branch
}

# Their requirements for pull requests.
reviews(branch) := {required |
	some rule in rules(branch)
	is_array(rule.reviews)
	some required in rule.reviews
}

# An active rule blocks this merge method.
forbids(branch, method) if {
	some required in reviews(branch)
	is_array(required.merge_methods)
	count(required.merge_methods) > 0
	not method in required.merge_methods
}

forbids(branch, "merge") if {
	some rule in rules(branch)
	rule.linear_history == true
}

# A merge queue uses only its own merge method.
forbids(branch, method) if {
	some rule in rules(branch)
	rule.merge_queue in ({"merge", "squash", "rebase"} - {method})
}

# The location of a finding about reviews: the first rule for pull requests, or the branch.
place(branch) := sort({required.at | some required in reviews(branch)})[0] if count(reviews(branch)) > 0

place(branch) := branches[branch].at if count(reviews(branch)) == 0

# The actor of a bypass is not authorized, neither by name nor as reports show it.  If its name is unknown,
# this is certain only if no one is authorized.
undeclared(bypass, declared) if {
	count(declared) == 0
	bypass.actor != ""
}

undeclared(bypass, declared) if {
	is_string(bypass.name)
	not data.lib.scope.named(declared, bypass.name)
	not data.lib.scope.named(declared, bypass.actor)
}

# The actor of a bypass, in messages.
actor(bypass) := sprintf("everyone with role `%v`", [trim_prefix(bypass.actor, "role ")]) if {
	startswith(bypass.actor, "role ")
} else := bypass.actor

# Commits that were added to production branches in the audit period: id -> change.
changes[id] := change if {
	some id, change in input.change
	repositories[split(id, "@")[0]]
}

# The last commit of each pull request or push, which represents all of its commits.
ending[id] := change if {
	some id, change in changes
	not _is_followed(change)
}

_is_followed(change) if change.entered_with != ""

# Who pushed, at the end of a message.  For a push with a deploy key, GitHub names the person who added it.
pusher(change) := change.merged_by if {
	is_array(change.keys)
	count(change.keys) == 0
} else := sprintf("%v, or with a deploy key that this person added: %v", [
	change.merged_by, concat(", ", change.keys),
]) if {
	is_array(change.keys)
} else := sprintf("%v, or with a deploy key that this person added", [change.merged_by])

# Merged pull requests, each represented by its last commit.
merged[id] := change if {
	some id, change in ending
	change.entered == "pull request"
}

# The name of a change in messages: its pull request, or its commit.
called(change) := sprintf("pull request %v", [change.number]) if change.number > 0

called(change) := sprintf("commit %v", [substring(change.commit, 0, 7)]) if change.number == 0

# The Apps of the custom deployment protection rules of an environment in the repository of `id`.
# Undefined without any.
approving_apps(id, environment) := apps if {
	is_string(environment)
	apps := input.actions_setting[sprintf("%v#actions/gates/%v", [split(id, "#")[0], lower(environment)])].apps
	count(apps) > 0
}
