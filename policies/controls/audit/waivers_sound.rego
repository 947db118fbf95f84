# METADATA
# title: Waivers are justified, limited in time and independently approved
# description: |
#   - A waiver accepts findings of one control until its expiry date. An invalid waiver accepts no findings.
#   - `auditor` may be unable to tell whether a waiver is still needed. This happens if the waived control was
#     not evaluated or has unknown results.
# custom:
#   risk: A waiver is invalid, expired or no longer needed
#   summary: >-
#     A waiver needs a reason, an expiry date (at most {maximum_days} days from now), and an approver other
#     than the person who requested it. Waivers that have expired or match nothing must be removed.
#   severity: medium
#   aspects: [design]
#   subjects: [waiver]
#   subjects_description: waivers in auditor.yaml
#   reads: [waiver.state, waiver.matched]
#   per: organization
#   parameters:
#     maximum_days:
#       default: 365
#       schema: {type: integer, minimum: 1, maximum: 3660}
#       description: Maximum number of days until a waiver expires.
#   frameworks:
#     soc2-tsc-2017-2022: [CC4.2, CC5.2, CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [AC-5, CA-7]
#     iso27001-2022: [A.5.36]
#     nis2-2024-2690: [2.2.1]
#   remediation: |
#     Remove the waiver, or complete it in auditor.yaml.
#   remediation_examples:
#     auditor.yaml: |
#       waivers:
#         - control: duties.gate_quorum
#           subject: my-org/my-app#prod/deploy-prod
#           reason: The second approver starts in May.
#           requested_by: ana@example.com
#           approved_by: ben@example.com
#           expires: 2027-05-31
#   examples:
#     passes: |
#       - control: duties.gate_quorum
#         subject: my-org/my-app#prod/deploy-prod
#         reason: The second approver starts in May.
#         requested_by: ana@example.com
#         approved_by: ben@example.com
#         expires: 2027-05-31
#     fails: |
#       - control: duties.gate_quorum
#         subject: my-org/my-app#prod/deploy-prod
#         requested_by: ana@example.com
#         approved_by: ana@example.com
#   added_in: "0.1.0"
package controls.audit.waivers_sound

subjects contains id if some id, _ in input.waiver

failures contains {"subject": id, "message": message, "at": waiver.at, "fix": _fix(waiver)} if {
	some id, waiver in input.waiver
	message := sprintf("The waiver for `%v` %v.", [waiver.control, _faults[waiver.state]])
}

failures contains {"subject": id, "message": message, "at": waiver.at, "fix": fix} if {
	some id, waiver in input.waiver
	waiver.state == "too long"
	message := sprintf("The waiver for `%v` expires in more than %v.", [waiver.control, _maximum])
	fix := sprintf("Set `expires` to a date within the next %v. You can renew the waiver later.", [_maximum])
}

_maximum := data.lib.words.counted(data.parameters["audit.waivers_sound"].maximum_days, "day")

_faults := {
	"incomplete": "is incomplete",
	"approved by its requester": "was approved by the person who requested it",
	"expired": "has expired",
	"matches nothing": "matches no resource",
}

_fix(waiver) := sprintf("Add %v to the waiver.", [data.lib.words.code(missing)]) if {
	waiver.state == "incomplete"
	missing := [field |
		some field in ["reason", "requested_by", "approved_by", "expires"]
		object.get(waiver, field, "") == ""
	]
	count(missing) > 0
} else := "Replace the placeholders in the waiver with a reason and the names of two people." if {
	waiver.state == "incomplete"
} else := "Remove the waiver, and fix the findings that it accepted." if {
	waiver.state == "expired"
} else := sprintf("Remove the waiver, or correct its `authors`: no change is by %v alone. %v.", [
	data.lib.words.joined(waiver.authors),
	"Use the account names on GitHub, which end in `[bot]` for apps",
]) if {
	waiver.state == "matches nothing"
	count(waiver.authors) > 0
} else := "Remove the waiver." if {
	waiver.state == "matches nothing"
} else := "Let another person approve the waiver, and enter their name under `approved_by`."
