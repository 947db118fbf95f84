# METADATA
# title: Critical files have a team or several people as code owners
# description: |
#   - The parameter `paths` defines the critical files. By default, they also include cloud trust policies,
#     admission policies, and code for authentication and secrets. CODEOWNERS and the configuration and
#     policies of `auditor` are critical too.
#   - Only the last line of CODEOWNERS that matches a file counts. It replaces the owners of earlier lines. If
#     that line names no owners, the file has none.
#   - GitHub uses the first CODEOWNERS in `.github/`, the root and `docs/`. The paths before the current file
#     also need code owners, because a new file there replaces it.
#   - A team counts as several people.
#   - Repositories without CODEOWNERS are reported by `duties.code_owners_valid`.
# related_resources:
#   - ref: https://docs.github.com/repositories/managing-your-repositorys-settings-and-features/customizing-your-repository/about-code-owners
#     description: About code owners
# custom:
#   risk: Critical files have no code owner, or only one person
#   summary: >-
#     Files that affect production, such as pipelines, charts, migrations and policies, need a team or at
#     least two people as code owners. One person is not enough, because people cannot review their own
#     changes.
#   severity: high
#   aspects: [design]
#   subjects: [repository.named, risk_path.patterns, risk_path.ownerships]
#   subjects_description: existing paths that match the parameter `paths`, in repositories with CODEOWNERS
#   reads: [risk_path.ownerships]
#   per: repository
#   parameters:
#     paths:
#       default:
#         - .gocdnext/
#         - .github/CODEOWNERS
#         - CODEOWNERS
#         - docs/CODEOWNERS
#         - .github/workflows/
#         - .github/actions/
#         - charts/
#         - "**/Chart.yaml/.."
#         - "**/migrations/"
#         - "**/db/migrate/"
#         - "**/db/migration/"
#         - "**/auth/"
#         - "**/secrets/"
#         - "<cloud trusts>"
#         - "<admission policies>"
#         - auditor.yaml
#         - policies/
#         - "!**/example/"
#         - "!**/examples/"
#         - "!**/test/"
#         - "!**/tests/"
#         - "!**/*testdata/"
#         - "!**/.*-test/"
#         - "!**/__tests__/"
#         - "!**/spec/"
#         - "!**/docs/*/"
#         - "!**/documentation/"
#         - "!**/i18n/"
#         - "!**/locale/"
#         - "!**/locales/"
#         - "!**/translations/"
#         - "!**/components/**/*.tsx/.."
#         - "!**/components/**/*.jsx/.."
#         - "!**/components/**/*.vue/.."
#         - "!**/*.md"
#         - "!**/LICENSE*"
#         - "!**/*.test.?s"
#         - "!**/*.spec.?s"
#         - "!**/*.svg"
#         - "!**/*.png"
#         - "!**/*.tsx"
#         - "!**/*.jsx"
#         - "!**/*.vue"
#         - "!**/*.svelte"
#         - "!**/*.*css"
#         - "!**/*.html"
#         - "!**/*.*eex"
#         - "!**/*.wsdl"
#         - "!**/*.rbs"
#       schema: {type: array, items: {type: string, minLength: 1, maxLength: 4096}, minItems: 1}
#       description: >-
#         Patterns of the paths that need code owners, relative to the root of the repository. `**/` matches
#         any folder, and `FILE/..` matches the folder that contains such a file. `<cloud trusts>` and
#         `<admission policies>` match files by their content, with one result for each top-level folder. A
#         pattern that begins with `!` excludes matching files and folders. A folder is not excluded if one of
#         its parent folders needs code owners. `!FILE/..` excludes the whole folder that contains such a
#         file.
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     cis-sscs-1.0: [1.1.6, 2.3.4]
#     cis-github-1.2.0: [1.1.6, 2.3.4]
#     pci-4.0.1: [6.5.4]
#     nist-800-53-r5: [AC-5, CM-5]
#     iso27001-2022: [A.5.3, A.8.4]
#   remediation: |
#     At the end of CODEOWNERS, assign the files to a team. If several lines match a file, only the last line
#     counts.
#   remediation_examples:
#     CODEOWNERS: |
#       *            @my-org/platform-maintainers
#       /charts/     @my-org/sre-team
#   examples:
#     passes: |
#       *            @my-org/platform-maintainers
#       /.gocdnext/  @my-org/release-engineering
#     fails: |
#       /.gocdnext/  @my-org/release-engineering
#       *            @ana    # the last matching line counts, so one person owns everything
#   added_in: "0.1.0"
package controls.duties.code_owners_cover_risk

import future.keywords.not

subjects contains id if some id, _ in _paths

failures contains {
	"subject": id, "message": message, "at": ownership.at, "fix": fix, "example": example,
	"items": ["code-owners"], "missing": true,
} if {
	some id, path in _paths
	is_array(path.ownerships)
	some ownership in path.ownerships
	ownership.owners == []
	message := sprintf("`%v` has no code owner.%v", [
		ownership.example, data.lib.code_owners.note(id, ownership.example),
	])
	fix := _fix(id, ownership)
	example := _example(id, ownership)
}

failures contains {
	"subject": id, "message": message, "at": ownership.at, "fix": fix, "example": example,
	"items": ["code-owners: only-one"],
} if {
	some id, path in _paths
	is_array(path.ownerships)
	some ownership in path.ownerships
	ownership.teams == []
	is_array(ownership.owners)
	people := {_person(owner) | some owner in ownership.owners}
	count(people) == 1
	message := sprintf("`%v` has only one code owner, %v, who cannot review their own changes.%v", [
		ownership.example, ownership.owners[0], data.lib.code_owners.note(id, ownership.example),
	])
	fix := _fix(id, ownership)
	example := _example(id, ownership)
}

# `@ana` and `ana@example.com` are the same person.
_person(owner) := split(trim_prefix(lower(owner), "@"), "@")[0]

_paths[id] := path if {
	some id, path in input.risk_path
	data.lib.repositories.holds(id)
	is_array(path.patterns)
	some pattern in path.patterns
	pattern in data.parameters["duties.code_owners_cover_risk"].paths
	not data.lib.repositories.without_code_owners(path.ownerships)
}

_fix(id, ownership) := sprintf("At the end of CODEOWNERS, assign %v to a team that can review it. %v", [
	data.lib.code_owners.target(id, ownership.example),
	"If several lines match a file, only the last line counts.",
])

_example(id, ownership) := data.lib.code_owners.line(id, ownership.example, _rule_teams[0]) if {
	ownership.example in data.lib.code_owners.paths
	count(_rule_teams) > 0
} else := data.lib.code_owners.line(id, ownership.example, _team(id))

# The teams that own CODEOWNERS itself.
_rule_teams := sort({team |
	some path in input.risk_path
	is_array(path.ownerships)
	some ownership in path.ownerships
	ownership.example in data.lib.code_owners.paths
	some team in ownership.teams
})

# A team that already owns other files, if there is one.
_team(_) := _teams[0] if count(_teams) > 0

_team(id) := sprintf("@%v/FILL_IN_TEAM", [split(id, "/")[0]]) if count(_teams) == 0

_teams := sort({team |
	some path in input.risk_path
	is_array(path.ownerships)
	some ownership in path.ownerships
	some team in ownership.teams
})
