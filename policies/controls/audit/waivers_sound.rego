# METADATA
# title: Waivers are justified, limited in time and independently approved
# description: |
#   - A waiver accepts findings of one control until its expiry date. An invalid waiver accepts no findings.
#   - The requester and the approver must not be leavers. If the audit has read the members and outside
#     collaborators of the organization, both must be among them.
#   - `auditor` may be unable to tell whether a waiver is still needed. This happens if the waived control was
#     not evaluated or has unknown results.
#   - A waiver for a single change is neither unused nor expired if this run has no result for the change. The
#     register of changes still needs it.
#   - The same rules apply to `confirmations`. A confirmation lasts at most a year, or 90 days if its subject
#     can change unnoticed. It lapses if the fingerprint of its question changes.
#   - A confirmation is not reported as unused if this run may not show its question, for example with
#     `--offline`, `--control` or a token with fewer permissions.
# custom:
#   risk: A waiver or confirmation is invalid, expired or no longer needed
#   summary: >-
#     A waiver needs a reason, an expiry date (at most {maximum_days} days from now), and an approver other
#     than the person who requested it. Waivers that have expired or match nothing must be removed.
#   severity: medium
#   aspects: [design]
#   subjects: [waiver]
#   subjects_description: waivers and confirmations in auditor.yaml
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
#           items: [too-few-approvals]
#           amount: 1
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

import future.keywords.not

subjects contains id if some id, _ in input.waiver

failures contains {"subject": id, "message": message, "at": waiver.at, "fix": _fix(waiver)} if {
	some id, waiver in input.waiver
	not waiver.confirms
	message := sprintf("The waiver for `%v` %v.", [waiver.control, _faults[waiver.state]])
}

failures contains {"subject": id, "message": message, "at": waiver.at, "fix": fix} if {
	some id, waiver in input.waiver
	not waiver.confirms
	waiver.state == "too long"
	message := sprintf("The waiver for `%v` expires in more than %v.", [waiver.control, _maximum])
	fix := sprintf("Set `expires` to a date within the next %v. You can renew the waiver later.", [_maximum])
}

failures contains {"subject": id, "message": message, "at": entry.at, "fix": _confirmation_fix(entry)} if {
	some id, entry in input.waiver
	message := sprintf("The confirmation of `%v` %v.", [entry.confirms.question, _confirmation_fault(entry)])
}

_confirmation_fault(entry) := sprintf("expires in more than %v", [_days(entry)]) if {
	entry.state == "too long"
} else := "has no effect, because a merge without a second person contradicts it" if {
	_contradicted_by_merge(entry)
} else := object.union(_faults, {
	"matches nothing": "matches no question",
	"lapsed": "has lapsed, because its question has changed",
	"contradicted": "has no effect: the question no longer exists, and the evidence shows a path to production",
	"duplicate": "has no effect, because a later entry names the same question",
	"not confirmable": "has no effect, because this question cannot be confirmed",
})[entry.state]

# The question still exists.
_contradicted_by_merge(entry) if {
	entry.state == "contradicted"
	entry.confirms.current_fingerprint != ""
}

_days(entry) := data.lib.words.counted(entry.confirms.max_days, "day")

_confirmation_fix(entry) := sprintf("Set `expires` to a date within the next %v.", [_days(entry)]) if {
	entry.state == "too long"
} else := concat(" ", [
	"Replace the confirmation. Let an administrator run `auditor confirm`.",
	"A bypass needs its actors in `scope.bypass_actors`, and a waiver for `duties.two_people_at_least`.",
]) if {
	entry.state in {"lapsed", "contradicted", "expired"}
	entry.confirms.needs_administrator
	not _contradicted_by_merge(entry)
} else := concat(" ", [
	_upgrade,
	"Otherwise, let two people check the question again. Then run `auditor confirm`, or update `reason` and set",
	sprintf("`%v: %v`.", ["fingerprint", entry.confirms.current_fingerprint]),
]) if {
	entry.state == "lapsed"
	entry.confirms.current_fingerprint != ""
} else := concat(" ", [_upgrade, "Otherwise, remove the confirmation."]) if {
	entry.state == "lapsed"
} else := sprintf("Remove the confirmation, or correct `question`. Did you mean `%v`?", [similar]) if {
	similar := entry.confirms.similar
	similar != ""
} else := "Add `fingerprint` to the confirmation. `auditor explain` prints it with the question." if {
	entry.state == "incomplete"
	entry.confirms.fingerprint == ""
} else := "Answer the open question about the merge, or remove the confirmation." if {
	_contradicted_by_merge(entry)
} else := concat(" ", [_people[entry.state], "let two current people run `auditor confirm`."]) if {
	entry.state in object.keys(_people)
} else := {
	"expired": "Let two people check the question again. Then run `auditor confirm`, or remove the entry.",
	"contradicted": "Remove the confirmation, and close the path that `duties.two_people_at_least` reports.",
	"duplicate": "Keep only one of the two confirmations.",
	"not confirmable": "Remove the confirmation. Use an answer that `auditor explain` prints.",
}[entry.state] if {
	entry.state in {"expired", "contradicted", "duplicate", "not confirmable"}
} else := replace(_fix(entry), "waiver", "confirmation")

_upgrade := "If you have upgraded `auditor`, run `auditor upgrade`."

_maximum := data.lib.words.counted(data.parameters["audit.waivers_sound"].maximum_days, "day")

_faults := {
	"incomplete": "is incomplete",
	"approved by its requester": "was approved by the person who requested it",
	"names a leaver": "names a requester or approver who has left",
	"names an unknown person": "names a requester or approver who is not in the organization",
	"expired": "has expired",
	"matches nothing": "matches no resource",
}

_people := {
	"names a leaver": "Remove the entry, or",
	"names an unknown person": "Use the logins on GitHub, add the names to `scope.people`, or",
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
} else := concat(" ", [_people[waiver.state], "let two current people run `auditor waive --renew`."]) if {
	waiver.state in object.keys(_people)
} else := "Remove the waiver." if {
	waiver.state == "matches nothing"
} else := "Let another person approve the waiver, and enter their name under `approved_by`."
