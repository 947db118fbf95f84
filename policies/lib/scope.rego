package lib.scope

# What the configuration declares as production and stage.  Names are matched as globs in which * also matches
# separators.  An empty name never matches.

named(patterns, name) if {
	is_string(name)
	name != ""
	some pattern in patterns
	_matches(pattern, name)
}

# An assumed name can contain a variable, such as `prod-${{ inputs.region }}`.  It is not a glob.
_matches(pattern, name) := pattern == name if {
	contains(pattern, "$")
} else := glob.match(pattern, null, name)

production_namespace(name) if named(input.scope.production.namespaces, name)

production_environment(name) if named(input.scope.production.environments, name)

production_cluster(name) if named(input.scope.production.environments, name)

production_cluster(name) if named(input.scope.production.clusters, name)

production_secret(name) if named(input.scope.production.secrets, name)

stage_namespace(name) if named(input.scope.stage.namespaces, name)

stage_environment(name) if named(input.scope.stage.environments, name)

# A repository in scope; `id` belongs to it or to something in it.
production_repository(id) if {
	count(input.scope.production.repositories) == 0
	is_string(id)
	id != ""
} else if named(input.scope.production.repositories, repository_of(id))

# The repository of a pipeline, job or gate.
repository_of(id) := split(id, "#")[0]

# A file of such a repository, by its id.
production_file(id) if {
	count(input.scope.production.repositories) == 0
	id != ""
}

production_file(id) if {
	some pattern in input.scope.production.repositories
	glob.match(concat("", [pattern, "/*"]), null, id)
}
