# METADATA
# title: Required services meet the prerequisites for production
# description: |
#   - This control reads the table of services. It applies only to the services that the parameter `services`
#     names, and by default to none.
#   - A ✕ or a ! fails. A waiver for the finding behind a ✕ gives a !, and so does a confirmation for a ?.
#   - A ? gives an unknown result. So does a prerequisite that was not evaluated, for example because Vercel
#     deploys the service. A prerequisite that does not apply has no result.
#   - A service that is only assumed to run in production gives an unknown result instead of a finding.
#     The name of a repository matches such a service only if the repository has no other.
#   - An entry of `services` that matches no service gives an unknown result, because the service may not have
#     been read.
#   - `duties.two_people_at_least` checks the number of people that a change needs.
# custom:
#   risk: A service that must be ready for production lacks a prerequisite
#   summary: >-
#     Each service that `services` names must have a ✓ for each required prerequisite that applies to it.
#   severity: high
#   aspects: [design]
#   subjects: [readiness]
#   subjects_description: prerequisites of the services that must be ready
#   reads: [readiness.mark]
#   per: organization
#   step: 3
#   parameters:
#     services:
#       default: []
#       schema: {type: array, items: {type: string, pattern: "^[A-Za-z0-9*?._/:@ -]+$"}}
#       description: >-
#         Names or globs of the services that must be ready, such as `my-org/pay*`, or `*` for all. You can
#         also name their repositories or images.
#     prerequisites:
#       default: [signatures, digests, migrations, rollouts, attestations]
#       schema:
#         type: array
#         minItems: 1
#         items: {enum: [signatures, digests, migrations, rollouts, attestations, SBOM, sbom]}
#       description: Prerequisites that these services must meet. `SBOM` is the same as `attestations`.
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#   remediation: >-
#     Fix the findings of the service for this prerequisite. To list them, run `auditor explain SERVICE`.
#   examples:
#     passes: |
#       #      2 people  signatures  digests  migrations  rollouts  SBOM
#       # pay  ✓         ✓           ✓        –           ✓         ✓
#       readiness.required: {services: [pay]}
#     fails: |
#       #      2 people  signatures  digests  migrations  rollouts  SBOM
#       # pay  ✓         ✓           ✓        –           !         ✓
#       readiness.required: {services: [pay]}  # rollouts are not fully met
#   added_in: "1.2.0"
package controls.readiness.required

subjects contains id if {
	some names in _matched
	some name in names
	some id in _cells[name]
	input.readiness[id].mark != "not_applicable"
}

subjects contains id if some id, _ in _unmatched

failures contains {
	"subject": id, "message": message, "at": cell.at, "fix": fix,
	"items": cell.causes, "amount": state.amount,
} if {
	some id in subjects
	cell := input.readiness[id]
	state := _states[cell.mark]
	column := object.get({"attestations": "SBOM"}, cell.prerequisite, cell.prerequisite)
	message := sprintf("`%v` %v the prerequisite %v. %v", [cell.service, state.text, column, cell.reason])
	fix := sprintf("Fix the findings about %v. To list them, run `auditor explain %v`.", [
		column, cell.service,
	])
}

failures contains {
	"subject": id, "message": message, "at": {"source": ""}, "fix": _correct_name,
	"items": [], "absent": ["unread service"], "values": ["unmatched"],
} if {
	some id, pattern in _unmatched
	message := sprintf("No service matches `%v`, which `readiness.required` lists in auditor.yaml.", [
		pattern,
	])
}

_correct_name := "Use a name from the table of services, or add the repository of the service to `sources`."

_states := {
	"fail": {"amount": 2, "text": "does not meet"},
	"partial": {"amount": 1, "text": "does not fully meet"},
}

_prerequisites contains replace(lower(name), "sbom", "attestations") if {
	some name in data.parameters["readiness.required"].prerequisites
}

# Name in lower case -> the IDs of its facts for the required prerequisites.
_cells[key] contains id if {
	some id, cell in input.readiness
	cell.prerequisite in _prerequisites
	some name in cell.names
	key := lower(name)
}

# Entry of `services` -> the names that it matches.
_matched[pattern] := _find_names(lower(pattern)) if {
	some pattern in data.parameters["readiness.required"].services
}

_find_names(pattern) := {name | some name, _ in _cells; glob.match(pattern, null, name)} if {
	regex.match(`[*?]`, pattern)
} else := {pattern | _cells[pattern]}

_unmatched[id] := pattern if {
	some pattern, names in _matched
	count(names) == 0
	id := concat("/", ["organization/readiness", pattern])
}
