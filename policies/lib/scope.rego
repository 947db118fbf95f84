package lib.scope

import future.keywords.not

# What the configuration declares as production and stage.  Names are matched as globs in which * also matches
# separators.  An empty name never matches.

named(patterns, name) if {
	name != ""
	is_string(name)
	some pattern in patterns
	not contains(pattern, "$")
	glob.match(pattern, null, name)
} else if {
	# An assumed name can contain a variable, such as `prod-${{ inputs.region }}`.  It is not a glob.
	name in patterns
	contains(name, "$")
}

production_namespace(name) if named(input.scope.production.namespaces, name)

production_environment(name) if named(input.scope.production.environments, name)

production_cluster(name) if named(input.scope.production.environments, name)

production_cluster(name) if named(input.scope.production.clusters, name)

production_secret(name) if named(input.scope.production.secrets, name)

stage_namespace(name) if named(input.scope.stage.namespaces, name)

stage_environment(name) if named(input.scope.stage.environments, name)

# A repository in scope; `id` belongs to it or to something in it.
production_repository(id) if {
	input.scope.production.repositories == []
	is_string(id)
	id != ""
} else if named(input.scope.production.repositories, repository_of(id))

# The repository of a pipeline, job or gate.
repository_of(id) := parts[0] if parts := split(id, "#")

# A file of such a repository, by its id.
production_file(id) if {
	count(input.scope.production.repositories) == 0
	id != ""
}

production_file(id) if {
	some pattern in input.scope.production.repositories
	glob.match(concat("", [pattern, "/*"]), null, id)
}
