# METADATA
# title: The repository documents its migration policy
# description: |
#   - The document can be in `docs`, in a README or CONTRIBUTING file, or in a file whose name refers to
#     migrations.
#   - The document must mention migrations, schemas, tables or columns.
#   - Headings, code blocks, comments and open to-do items do not count. A statement such as "expand/contract
#     is optional" does not count either.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/recipes/trunk-based-release-flow/
#     description: The migration policy of the trunk-based release flow
# custom:
#   risk: No document describes the complete database migration policy
#   summary: >-
#     One document in the repository must state that migrations are forward-only and that destructive changes
#     follow the expand/contract pattern.
#   severity: low
#   step: 3
#   aspects: [design]
#   subjects: [migration_folder, repository.path]
#   subjects_description: repositories with a folder or changelog of a migration tool
#   looks_up: [absent migration_contract]
#   per: repository
#   prerequisite: 3
#   safeguard: true
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.5.37]
#     dora-2024-1774: [17(1)(e)]
#   remediation: |
#     Describe the migration policy in one document, for example in `docs/db-migrations.md`.
#   remediation_examples:
#     docs/db-migrations.md: |
#       # Database migrations
#       - Migrations are forward-only. Correct a mistake with a new migration.
#       - Every migration works with the code of the previous release.
#       - Drops and renames follow the expand/contract pattern: expand in one release, contract later.
#       - Destructive migrations require more approvals.
#   examples:
#     passes: |
#       # docs/db-migrations.md
#       Migrations are forward-only: a mistake is corrected by another migration.
#       Dropping or renaming a column goes through expand and contract, one release apart.
#     fails: |
#       # docs/db-migrations.md
#       Migrations are forward-only. Expand and contract is optional.    <- withdraws the second rule
#   added_in: "0.1.0"
package controls.migrations.contract_documented

subjects contains id if some id, _ in _repositories

failures contains {
	"subject": id, "message": message, "at": repository.at, "absent": absent, "missing": true,
} if {
	absent := ["migration_contract"]
	some id, repository in _repositories
	whole := [path |
		some path, contract in input.migration_contract
		startswith(path, concat("", [id, "/"]))
		_whole(contract)
	]
	count(whole) == 0
	message := sprintf(
		"No document in %v states that migrations are forward-only and follow the expand/contract pattern.",
		[id],
	)
}

_repositories[id] := repository if {
	some id, repository in input.repository
	data.lib.scope.production_repository(id)
	data.lib.migrations.has_migrations(id)
}

_whole(contract) if {
	is_array(contract.says)
	"forward-only" in contract.says
	"expand/contract" in contract.says
}
