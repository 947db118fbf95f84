# METADATA
# title: Audit rules have code owners who do not own the pipelines
# description: |
#   - People who can change both the pipelines and the audit rules can make any pipeline pass.
#   - CODEOWNERS itself counts as an audit rule, because its owners can make themselves the owners of any
#     file. So do the paths at which a new CODEOWNERS would replace it.
#   - Only the last line of CODEOWNERS that matches a file counts. If the file ends with a line for `*`, the
#     same people own both the pipelines and the audit rules.
#   - If the pipelines have no code owner, any code owner of the audit rules is enough.
#   - Without a CODEOWNERS file, this control is not applicable. `duties.code_owners_valid` then fails.
# related_resources:
#   - ref: https://docs.github.com/repositories/managing-your-repositorys-settings-and-features/customizing-your-repository/about-code-owners
#     description: About code owners
# custom:
#   risk: The audit rules can be changed without an independent review
#   summary: >-
#     CODEOWNERS and the audit's configuration, policies, waivers and workflow need a code owner. This owner
#     must not also own the pipelines.
#   severity: medium
#   step: 3
#   aspects: [design]
#   subjects: [rule_file]
#   subjects_description: >-
#     files with the audit configuration, policies, waivers or workflow, and CODEOWNERS beside them
#   reads: [rule_file.ownerships, rule_file.judged]
#   looks_up: [absent repository]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC5.2, CC6.3]
#     cis-sscs-1.0: [1.1.6]
#     cis-github-1.2.0: [1.1.6]
#     nist-800-53-r5: [AC-5, CA-7]
#     iso27001-2022: [A.5.3]
#     nis2-2024-2690: [11.2.2(a)]
#   remediation: |
#     At the end of CODEOWNERS, assign the audit rules to a team that does not own the pipelines.
#   remediation_examples:
#     gocdnext (CODEOWNERS): |
#       /.gocdnext/    @my-org/release-engineering
#       /auditor.yaml  @my-org/security-team
#       /.github/      @my-org/security-team
#     GitHub Actions (CODEOWNERS): |
#       /.github/            @my-org/security-team
#       /.github/workflows/  @my-org/release-engineering
#       /auditor.yaml        @my-org/security-team
#   examples:
#     passes: |
#       # .github/CODEOWNERS
#       /.gocdnext/    @my-org/release-engineering
#       /auditor.yaml  @my-org/security-team
#     fails: |
#       # .github/CODEOWNERS: the owners of the pipelines also own the audit rules
#       /.gocdnext/    @my-org/release-engineering
#       /auditor.yaml  @my-org/release-engineering
#   added_in: "0.1.0"
package controls.audit.rules_owned

import future.keywords.not

subjects contains id if some id, _ in _files

failures contains {
	"subject": id, "message": message, "at": ownership.at,
	"absent": ["repository"], "fix": fix, "example": example, "missing": true,
} if {
	some id, file in _files
	is_array(file.ownerships)
	some ownership in file.ownerships
	fix := _fix(id, ownership)
	example := _example(id, ownership)
	ownership.owners == []
	message := sprintf("`%v` has no code owner.%v", [
		ownership.example, data.lib.code_owners.note(id, ownership.example),
	])
}

failures contains {"subject": id, "message": message, "at": ownership.at, "fix": fix, "example": example} if {
	some id, file in _files
	is_array(file.ownerships)
	is_array(file.judged)
	some ownership in file.ownerships
	fix := _fix(id, ownership)
	example := _example(id, ownership)
	is_array(ownership.owners)
	count(ownership.owners) > 0
	owners := {lower(owner) | some owner in ownership.owners}
	count(owners - {lower(owner) | some owner in file.judged}) == 0
	message := sprintf("All code owners of `%v` also own the pipelines: %v.%v", [
		ownership.example, concat(", ", ownership.owners), data.lib.code_owners.note(id, ownership.example),
	])
}

_files[id] := file if {
	some id, file in input.rule_file
	not data.lib.repositories.without_code_owners(file.ownerships)
}

_fix(id, ownership) := sprintf("At the end of CODEOWNERS, assign %v to %v.", [
	data.lib.code_owners.target(id, ownership.example),
	"a team that does not own the pipelines",
])

_example(id, ownership) := data.lib.code_owners.line(
	id, ownership.example,
	sprintf("@%v/security-team", [split(id, "/")[0]]),
)
