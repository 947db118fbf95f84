package lib.scope

import future.keywords.not

# What the configuration declares as production and stage.  Names are matched as globs in which * also matches
# separators.  An empty name never matches.

named(patterns, name) if _matches(_divide(patterns), name)

_matches(patterns, name) if {
	patterns.names[name]
} else if {
	some pattern in patterns.globs
	name != ""
	is_string(name)
	glob.match(pattern, null, name)
}

# Most patterns are names, which need no slow call of `glob.match`.
_divide(patterns) := {"globs": globs, "names": ({name | some name in patterns} - globs) - {""}} if {
	globs := {pattern | some pattern in patterns; _is_glob(pattern)}
}

# An assumed name can contain a variable, such as `prod-${{ inputs.region }}`.  It is not a glob.
_is_glob(pattern) if {
	not contains(pattern, "$")
	trim(pattern, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_- ") != ""
}

_production := {key: _divide(input.scope.production[key]) |
	some key in ["clusters", "environments", "namespaces", "secrets"]
}

_stage := {key: _divide(input.scope.stage[key]) | some key in ["environments", "namespaces"]}

production_namespace(name) if _matches(_production.namespaces, name)

production_environment(name) if _matches(_production.environments, name)

production_cluster(name) if _matches(_production.environments, name)

production_cluster(name) if _matches(_production.clusters, name)

production_secret(name) if _matches(_production.secrets, name)

stage_namespace(name) if _matches(_stage.namespaces, name)

stage_environment(name) if _matches(_stage.environments, name)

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
