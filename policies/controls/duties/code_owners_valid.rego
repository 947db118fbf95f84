# METADATA
# title: GitHub accepts the CODEOWNERS file and every line in it
# description: |
#   - A file in another folder, or with another spelling of the name, has no effect.
#   - If GitHub skips a line, an earlier matching line applies. If there is none, the files have no code
#     owner.
#   - GitHub reads UTF-8. A UTF-16 file has no effect, and a carriage return alone does not end a line.
#   - A line with a typo can be valid but match no file. An example is `*@my-org/team`, which lacks a space.
#     The control fails for such a line too.
#   - GitHub also skips a line if its owner does not exist or has no write access. A team of another
#     organization never has access. The result is unknown unless a team or the README names the remote's
#     owner, because a fork keeps the teams of its original.
#   - GitLab and other hosts have different rules. For repositories on those hosts, the result is unknown.
# related_resources:
#   - ref: https://docs.github.com/repositories/managing-your-repositorys-settings-and-features/customizing-your-repository/about-code-owners
#     description: About code owners
# custom:
#   risk: CODEOWNERS is missing, or all or part of it has no effect
#   summary: >-
#     The repository needs a CODEOWNERS file in `.github/`, the root or `docs/`. GitHub reads only the first
#     file it finds, silently skips invalid lines and does not load files of 3 MB or more.
#   severity: high
#   aspects: [design, implementation]
#   subjects: [repository.named, hosted_repository.named]
#   subjects_description: repositories in scope
#   looks_up: [code_owners, hosted_code_owners]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     cis-sscs-1.0: [1.1.6]
#     cis-github-1.2.0: [1.1.6]
#     nist-800-53-r5: [AC-5, CM-5]
#     iso27001-2022: [A.8.4]
#   remediation: |
#     Keep one file, `.github/CODEOWNERS`. Each line needs a pattern and owners with write access.
#   remediation_examples:
#     CODEOWNERS: |
#       *         @my-org/platform-maintainers
#       /charts/  @my-org/sre-team
#   examples:
#     passes: |
#       # .github/CODEOWNERS
#       /.gocdnext/  @my-org/release-engineering
#     fails: |
#       # .github/CODEOWNERS
#       !/.gocdnext/docs  @my-org/docs    # GitHub skips lines that begin with !
#   added_in: "0.1.0"
package controls.duties.code_owners_valid

import future.keywords.not

subjects contains id if some id, _ in data.lib.repositories.production

subjects contains id if some id, _ in data.lib.hosting.repositories

failures contains {
	"subject": id, "message": message, "at": repository.at, "absent": ["code_owners"],
	"risk": _missing, "fix": _create, "example": _first_line(id), "items": ["CODEOWNERS"], "missing": true,
} if {
	some id, repository in data.lib.repositories.production
	not _in_force(id)
	message := sprintf("%v has no CODEOWNERS file in `.github/`, the root or `docs/`.", [id])
}

failures contains {
	"subject": id, "message": message, "at": file.at, "absent": ["code_owners"],
	"risk": _missing, "fix": fix, "items": ["CODEOWNERS: misplaced"],
} if {
	some [id, file] in _files
	file.standing == "misplaced"
	not _in_force(id)
	message := "GitHub does not read this CODEOWNERS file, because of its folder or the spelling of its name."
	fix := "Move the file to `.github/CODEOWNERS`, in this spelling, with `git mv`."
}

failures contains {
	"subject": id, "message": message, "at": file.at, "risk": _unread, "fix": fix,
	"items": ["CODEOWNERS: second-file"],
} if {
	some [id, file] in _files
	file.standing == "shadowed"
	message := "GitHub does not read this CODEOWNERS file, because it reads another one first."
	fix := sprintf("Move its lines to the file that GitHub reads, and delete this one. %v", [
		"GitHub looks in `.github/`, then in the root, then in `docs/`.",
	])
}

failures contains {
	"subject": id, "message": message, "at": file.at, "risk": _unread, "fix": fix,
	"items": ["CODEOWNERS: too-large"],
} if {
	some [id, file] in _files
	file.standing == "in force"
	file.loaded == false
	message := "GitHub does not load this CODEOWNERS file, because it is not smaller than 3 MB."
	fix := "Reduce the size of the file, for example with patterns for folders instead of single files."
}

failures contains {
	"subject": id, "message": message, "at": remark.at, "risk": _skipped, "fix": fix,
	"items": ["CODEOWNERS: encoding"],
} if {
	some [id, file] in _files
	file.standing == "in force"
	some remark in file.garbled
	message := data.lib.reasons.added("GitHub cannot read this CODEOWNERS file as intended", remark.message)
	fix := "Save the file as UTF-8, with line endings for Unix (LF) or Windows (CRLF)."
}

failures contains {
	"subject": id, "message": message, "at": line.at, "risk": _skipped, "fix": fix, "items": items,
} if {
	some [id, file] in _files
	file.standing == "in force"
	is_array(file.invalid)
	some line in file.invalid
	message := data.lib.reasons.added("GitHub skips this line of CODEOWNERS", line.message)
	fix := "Write the line as a pattern and its owners, such as `/charts/  @my-org/sre-team`, or delete it."
	items := data.lib.items.quoted("CODEOWNERS: invalid-line", line.message)
}

failures contains {
	"subject": id, "message": message, "at": line.at, "risk": _skipped, "fix": fix, "items": items,
} if {
	some [id, file] in _files
	file.standing == "in force"
	is_array(file.idle)
	some line in file.idle
	message := data.lib.reasons.added("This line of CODEOWNERS matches no file", line.message)
	fix := "Write the line as a path, a space and its owners, such as `/charts/  @my-org/sre-team`."
	items := data.lib.items.quoted("CODEOWNERS: unused-line", line.message)
}

failures contains {
	"subject": id, "message": message, "at": team.at, "risk": _skipped, "fix": fix, "items": items,
} if {
	some [id, file] in _files
	is_array(file.foreign_teams)
	some team in file.foreign_teams
	message := sprintf("%v, which owns the remote of this checkout, so it cannot have write access.", [
		team.message,
	])
	fix := concat(" ", [
		"Use a team of the organization that owns the repository. To check, open CODEOWNERS on GitHub,",
		"which marks unknown owners. For a fork or a moved repository, correct the remote `origin`.",
	])
	items := data.lib.items.quoted("CODEOWNERS: other-organization", team.message)
}

# GitHub's own check also reports owners without write access.
failures contains {
	"subject": id, "message": message, "at": host.at, "absent": ["hosted_code_owners"],
	"risk": _missing, "fix": _create, "example": _first_line(id), "items": ["CODEOWNERS"], "missing": true,
} if {
	some id, host in data.lib.hosting.repositories
	not input.hosted_code_owners[concat("/", [id, "CODEOWNERS"])]
	message := sprintf("GitHub finds no CODEOWNERS file in %v.", [id])
}

failures contains {
	"subject": id, "message": message, "at": error.at, "risk": _skipped, "fix": fix, "items": items,
} if {
	some id, _ in data.lib.hosting.repositories
	file := input.hosted_code_owners[concat("/", [id, "CODEOWNERS"])]
	is_array(file.errors)
	some error in file.errors
	message := data.lib.reasons.added("GitHub reports an error in CODEOWNERS", error.message)
	fix := sprintf("Correct the line, or give its owner write access under %v of %v.", [
		"Settings > Collaborators and teams", id,
	])
	items := data.lib.items.quoted("CODEOWNERS: error", error.message)
}

_create := concat(" ", [
	"Create `.github/CODEOWNERS` with a team that has write access.",
	"It needs 2 members, because no one can approve their own change. Without teams, list 2 people.",
])

_first_line(id) := sprintf("* @%v/FILL_IN_TEAM", [split(id, "/")[0]])

_missing := "Changes need no code owner review, because GitHub finds no CODEOWNERS"

_unread := "A CODEOWNERS file has no effect, because GitHub does not read it"

_skipped := "Files can lack a code owner, because lines of CODEOWNERS have no effect"

_in_force(id) if {
	some [owner, file] in _files
	owner == id
	file.standing == "in force"
}

# Each CODEOWNERS file, also with a wrong name or folder, with its repository.
_files contains [id, file] if {
	some id, _ in data.lib.repositories.production
	some path, file in input.code_owners
	startswith(path, concat("", [id, "/"]))
}
