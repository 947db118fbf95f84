# METADATA
# title: Accounts that can change production have a second factor
# description: |
#   - The control evaluates the people and machine users on GitHub that have a permission for a service.
#   - The control passes if the organization requires two-factor authentication. That setting is not enough if
#     people in another organization can change an input of a production job, such as an action.
#   - The finding contains no names, because findings are published. `auditor access` lists the accounts.
#   - The result is unknown for Enterprise Managed Users and for repositories of personal accounts. It is also
#     unknown if the token cannot list the accounts without a second factor. These unknown results do not
#     affect the exit code.
# related_resources:
#   - ref: https://docs.github.com/organizations/keeping-your-organization-secure
#     description: Keeping your organization secure
# custom:
#   risk: A stolen password is enough to use an account that can change production
#   summary: >-
#     Each account on GitHub that can change production must use two-factor authentication. Accounts in other
#     systems are not checked.
#   severity: medium
#   step: 2
#   aspects: [implementation]
#   sources: [second_factors]
#   subjects: [two_factor_coverage]
#   subjects_description: organizations on GitHub that have services
#   reads: [two_factor_coverage.without, absent two_factor_coverage.complete]
#   follows: []
#   per: organization
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1]
#     iso27001-2022: [A.8.5]
#   remediation: |
#     Ask the holders of the accounts to add a second factor. To list them, run `auditor access`. Then turn on
#     "Require two-factor authentication" under "Authentication security" in the settings of the organization.
#   examples:
#     passes: |
#       # GET /orgs/my-org
#       two_factor_requirement_enabled: true
#     fails: |
#       # GET /orgs/my-org; a person with write access has only a password
#       two_factor_requirement_enabled: false
#   added_in: "0.1.0"
package controls.access.two_factor

subjects contains id if some id, _ in input.two_factor_coverage

failures contains {"subject": id, "message": message, "at": coverage.at, "amount": coverage.without} if {
	some id, coverage in input.two_factor_coverage
	is_number(coverage.without)
	coverage.without > 0
	message := _message(coverage)
}

# No source reads "other accounts", so this failure always gives an unknown result.
failures contains {
	"subject": id, "message": "More accounts may have no second factor.", "at": coverage.at,
	"absent": ["two_factor_coverage.complete", "other accounts"],
} if {
	some id, coverage in input.two_factor_coverage
	coverage.without == 0
	coverage.complete == null
}

_message(coverage) := message if {
	coverage.without == 1
	message := sprintf("1 account that can change production in `%v` has no second factor.", [
		coverage.organization,
	])
} else := sprintf("%v accounts that can change production in `%v` have no second factor.", [
	coverage.without,
	coverage.organization,
])
