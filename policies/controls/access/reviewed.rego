# METADATA
# title: Access is reviewed regularly, and ordered removals take place
# description: |
#   - A review is a file in the folder `access-reviews` beside auditor.yaml. Until the first review exists,
#     this control is not applicable. To require a first review, set one of the control's parameters.
#   - A review is complete if it has a date, and a decision for each entry of the list. No one can review
#     their own access. This includes their other accounts in `scope.people`, and the keys that they hold.
#   - Machine accounts cannot be reviewers, and neither can people who left before the date in `reviewed_on`.
#     If a reviewer is in neither the reviewed list nor `scope.people`, the result points this out.
#   - A review must refer to a stored run, and contain the hash of that run's access list. Its date must not
#     be in the future.
#   - A faulty review is a finding until a later review is complete. A review without a date and decisions is
#     a draft. A draft is not a finding while an earlier review is recent enough.
#   - Each decision to remove access gets its own result. It passes when the access is gone, and fails when
#     the removal is overdue. The result is unknown if `auditor` could not check whether the account still has
#     access.
# custom:
#   risk: People can keep access to production that they no longer need
#   summary: >-
#     A complete review of who can change production must be at most {max_days} days old. If the review
#     decides to remove access, you must remove it within {removal_days} days.
#   severity: high
#   step: 3
#   aspects: [design]
#   subjects: [access_review.file, access_removal.name]
#   subjects_description: the reviews in the folder `access-reviews`, and each removal that they order
#   reads: [access_removal.remaining, absent access_removal.complete, absent access_review.state]
#   per: organization
#   parameters:
#     max_days:
#       default: 180
#       schema: {type: integer, minimum: 1, maximum: 3660}
#       description: Maximum age of the latest complete review in days.
#     removal_days:
#       default: 14
#       schema: {type: integer, minimum: 0, maximum: 3660}
#       description: Number of days that you have to remove access after a review.
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.2, CC6.3]
#     pci-4.0.1: [7.2.4]
#     iso27001-2022: [A.5.18]
#   remediation: |
#     Add a review of all access. Run `auditor access --start-review`. Enter the decisions and the date in the
#     new file, and merge it with a pull request. Then remove each access that has the decision `remove`.
#   examples:
#     passes: |
#       decisions:
#         ada: {decision: keep, by: cleo}
#         cleo: {decision: keep, by: ada}
#     fails: |
#       decisions:
#         ada: {decision: keep, by: ada}    # ada reviews her own access
#         cleo: {decision: keep, by: ada}
#   added_in: "0.1.0"
package controls.access.reviewed

import future.keywords.not

subjects contains _all if count(input.access_review) > 0

subjects contains id if {
	some id, removal in input.access_removal
	removal.age_days > _removal_days
}

subjects contains id if {
	some id, removal in input.access_removal
	removal.gone_at != ""
}

failures contains {"subject": _all, "message": message, "at": problem.at, "fix": fix, "items": items} if {
	some review in input.access_review
	_is_reported(review)
	some problem in review.problems
	message := sprintf("The review `%v` is %v: %v", [review.file, review.state, problem.message])
	fix := "Correct this line of the review. To start a new one, run `auditor access --start-review`."
	items := data.lib.items.named("invalid-review", [review.file])
}

failures contains {
	"subject": _all, "message": message, "at": review.at, "absent": ["access_review"],
	"items": ["old-review"],
} if {
	not _is_recent
	some review in _complete
	review.age_days == min({other.age_days | some other in _complete})
	message := sprintf("The latest complete review (%v, of run %v) is %v old, and the limit is %v.", [
		review.reviewed_on, review.run, _days(review.age_days), _days(_max_days),
	])
}

failures contains {
	"subject": _all, "message": message, "at": review.at, "absent": ["access_review"],
	"items": ["no-review"], "missing": true,
} if {
	count(_complete) == 0
	some review in input.access_review
	review.problems == []
	message := "There is no complete review in the folder `access-reviews`."
}

failures contains {
	"subject": id, "message": message, "at": remark.at, "risk": _overdue, "fix": fix, "items": items,
} if {
	some id, removal in input.access_removal
	removal.age_days > _removal_days
	some remark in removal.remaining
	message := sprintf("%v, but %v.", [_order(removal), remark.message])
	fix := "Remove this access. To see the settings that grant it, run `auditor access NAME`."
	items := data.lib.items.quoted("access", remark.message)
}

failures contains {
	"subject": id, "message": sprintf("%v, and this run does not prove it.", [_order(removal)]),
	"at": removal.at, "risk": _overdue, "absent": ["access_removal.complete"],
	"items": ["unproven-removal"],
} if {
	some id, removal in input.access_removal
	removal.age_days > _removal_days
	removal.complete == null
}

_all := "organization/access-review"

_overdue := "Access that a review has removed can still be used"

_max_days := data.parameters["access.reviewed"].max_days

_removal_days := data.parameters["access.reviewed"].removal_days

_complete := [review | some review in input.access_review; review.state == "complete"]

_is_recent if {
	some review in _complete
	review.age_days <= _max_days
}

_is_reported(review) if {
	not _is_replaced(review)
	not _is_early_draft(review)
}

_is_replaced(review) if {
	some later in input.access_review
	later.state in {"complete", null}
	_is_later(later, review)
}

# An invalid file has no run, so the date in its name decides.
_is_later(later, review) if {
	review.run == 0
	_date_in_name(later) > _date_in_name(review)
}

_is_later(later, review) if {
	review.run > 0
	later.reviewed_on >= review.reviewed_on
	later.run >= review.run
}

_date_in_name(review) := regex.find_n(`[0-9]{4}-[0-9]{2}-[0-9]{2}`, review.file, 1)[0]

# A file that lacks only its date is no draft: without a finding, no one would check its removals.
_is_early_draft(review) if {
	review.state == "incomplete"
	review.reviewed_on == ""
	count(review.problems) > 1
	some other in input.access_review
	other.state in {"complete", null}
	other.age_days <= _max_days
}

_order(removal) := sprintf("The review of %v ordered the removal of `%v` within %v", [
	removal.ordered_on, removal.name, _days(_removal_days),
])

_days(number) := data.lib.words.counted(number, "day")
