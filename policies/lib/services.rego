package lib.services

# What `services` and `process` in auditor.yaml declare.  `id` is that of a repository or of something in it.

# The process of a service: "gated" or "reviewed".
process(id) := declared_process(id) if {
	declared_process(id)
} else := "gated"

reviewed(id) if declared_process(id) == "reviewed"

# Undefined if auditor.yaml declares no process for the service.
declared_process(id) := entry(id).process if {
	_has_own_processes
	entry(id).process
} else := input.scope.process

# Names and patterns of the configured production branches of a service, with the `branch` of its entry.
branches(id) := array.concat(input.scope.production.branches, [entry(id).branch]) if {
	entry(id).branch != ""
} else := input.scope.production.branches

# The repository has no production branch.  Evidence against this is a gap of its service.
non_production(id) if entry(id).production == false

# The entry of `services`, undefined if there is none.  An exact name outranks a glob, and a longer glob
# outranks a shorter one.  Case does not matter.
entry(id) := _find(_paths(lower(split(split(id, "#")[0], "@")[0]))) if _entries != {}

_find(paths) := _entries[max(names)] if {
	names := {path | some path in paths; _entries[path]}
	count(names) > 0
} else := _entries[max(globs)[1]] if {
	globs := {[count(name), name] | some name in _globs; some path in paths; glob.match(name, null, path)}
	count(globs) > 0
}

# The path of a repository or folder, and those of the repositories that can contain it.
_paths(path) := {concat("/", array.slice(parts, 0, end)) | some end in numbers.range(2, count(parts))} if {
	contains(path, "/")
	parts := split(path, "/")
} else := {path}

_entries[lower(name)] := declared if some name, declared in input.scope.services

_globs := {name | some name, _ in _entries; regex.match(`[*?\[]`, name)}

_has_own_processes if {
	some declared in _entries
	declared.process
}
