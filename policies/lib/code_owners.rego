# Texts about the code owners of a path.  `id`: its ID.  `file`: the `example` of one of its ownerships.
package lib.code_owners

import future.keywords.not

paths := {".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS"}

# A sentence to append if the file does not exist, and GitHub would read it before the current CODEOWNERS.
note(id, file) := " If a pull request adds this file, it replaces the current CODEOWNERS." if {
	_replaces(id, file)
} else := ""

# The files to assign to a team.
target(id, file) := "all files named `CODEOWNERS`" if {
	_is_replaceable(id, file)
} else := sprintf("`%v`", [data.lib.fixes.path(id, file)])

# The line that assigns them.  Without a slash, a pattern matches in every folder.
line(id, file, team) := sprintf("CODEOWNERS  %v", [team]) if {
	_is_replaceable(id, file)
} else := data.lib.fixes.owned(data.lib.fixes.path(id, file), team)

_is_replaceable(id, file) if {
	file in paths
	endswith(id, "/CODEOWNERS")
	not _is_in(id, ".github")
}

_replaces(id, file) if {
	file == ".github/CODEOWNERS"
	_is_replaceable(id, file)
}

_replaces(id, file) if {
	file == "CODEOWNERS"
	_is_in(id, "docs")
}

# A repository can also have the name `docs` or `.github`.
_is_in(id, folder) if {
	endswith(id, sprintf("/%v/CODEOWNERS", [folder]))
	not input.repository[trim_suffix(id, "/CODEOWNERS")]
}
