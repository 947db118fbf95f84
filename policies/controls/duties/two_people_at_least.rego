# METADATA
# title: A change to production needs at least {minimum} people
# description: |
#   - The control counts the person who last edited a change, and everyone who must act after that edit.
#     For a machine account, the control counts the people who hold its key (`scope.people`).
#   - All paths to production count. For example, a person can merge a reviewed change or bypass the branch
#     rules. They can then run a deployment job, or edit its pipeline file. A person can also send a pipeline
#     to the CI server, or change the cluster directly.
#   - The finding shows the path that needs the fewest people. Other controls report the settings that make
#     this path possible.
#   - If a person without write access can change production, the control always fails. The report shows this
#     path first.
#   - If some evidence could not be read, the number is a range, such as "1 or 2 people". With a minimum of 2,
#     the result for this range is unknown.
#   - If another system deploys the repository (`deployed_by` in `services`), the rules of its branch or tags
#     give the number. A pass assumes that this system deploys nothing else, that no other branch gets its
#     credentials, and that no one deploys there directly. Reviewers of its environment are no approval gate.
#   - If only deployment records show such a system, the result is failed or unknown until you declare it.
#   - Administrators of GitHub, the CI server or the identity provider can change the rules themselves. The
#     control does not count this as a path.
# related_resources:
#   - ref: https://docs.github.com/actions/reference/workflows-and-actions/deployments-and-environments
#     description: Deployments and environments
# custom:
#   risk: A change can reach production with fewer people than required
#   summary: >-
#     A change to production must need at least {minimum} different people after its last edit.
#     The path with the fewest people counts.
#   severity: high
#   step: 2
#   aspects: [design]
#   sources: [job, deployed_branch]
#   subjects: [service.least]
#   subjects_description: repositories that change production
#   reads: [service.most, service.paths, service.fixes, absent service.exact]
#   follows: []
#   per: repository
#   parameters:
#     minimum:
#       default: 2
#       schema: {type: integer, minimum: 1, maximum: 6}
#       description: Minimum number of people, including the person who makes the last edit.
#     confirm_assumptions:
#       default: false
#       schema: {type: boolean}
#       description: Whether the assumptions of a service count as open questions until they are confirmed.
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.3, CC8.1]
#     pci-4.0.1: [6.5.4]
#     nist-800-53-r5: [AC-5, CM-3]
#     iso27001-2022: [A.5.3, A.8.32]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1, 11.2.2(a)]
#   remediation: |
#     Require a review for production branches, and move production credentials to an environment that only
#     these branches can use. To list each path that needs fewer than {minimum} people, with the controls to
#     fix, run `auditor explain duties.two_people_at_least SERVICE`.
#   examples:
#     passes: |
#       # Ruleset of main, without a bypass list. Only main can deploy.
#       required_approving_review_count: 1
#       require_last_push_approval: true
#     fails: |
#       # A reviewer can push to the pull request of another person and approve it.
#       required_approving_review_count: 1
#       require_last_push_approval: false
#   added_in: "0.1.0"
package controls.duties.two_people_at_least

import future.keywords.not

subjects contains id if {
	some id, _ in input.service
}

failures contains {
	"subject": id, "message": message, "at": path.at,
	"risk": _risk(service.most), "fix": _fix(service),
} if {
	some id, service in input.service
	_too_few(service)
	not _open(service)
	path := service.paths[0]
	message := sprintf("%v to change production, but %v are required. %v%v", [
		_enough(service.most), _minimum, path.summary, _possibly_open(service),
	])
}

failures contains {
	"subject": id, "message": message, "at": path.at,
	"risk": risk, "fix": _fix(service),
} if {
	some id, service in input.service
	_open(service)
	path := service.paths[0]
	risk := sprintf("%v can change production", [path.outsider])
	message := sprintf("%v. %v", [risk, path.summary])
}

# No source reads a "proven path", so this failure always gives an unknown result.
failures contains {
	"subject": id, "message": message, "at": service.at,
	"absent": ["service.exact", "proven path"],
} if {
	some id, service in input.service
	service.least < _minimum
	not _too_few(service)
	message := sprintf("A change to production needs %v people, and %v are required.%v", [
		_interval(service), _minimum, _possibly_open(service),
	])
}

_open(service) if {
	service.most == 1
	service.paths[0].actor == "outsider"
}

_possibly_open(service) := sprintf(" %v may be enough.", [names[0]]) if {
	names := [path.outsider | some path in service.paths; path.least == 1]
	count(names) > 0
} else := ""

_minimum := data.parameters["duties.two_people_at_least"].minimum

_too_few(number) if {
	number.most > 0
	number.most < _minimum
}

_risk(most) := "One person can bring unreviewed code to production" if most == 1

_risk(most) := "" if most != 1

_enough(most) := "1 person is enough" if most == 1

_enough(most) := sprintf("%v people are enough", [most]) if most != 1

_interval(number) := sprintf("%v or more", [number.least]) if {
	number.most == 0
} else := sprintf("%v or %v", [number.least, number.most]) if {
	number.most == number.least + 1
} else := sprintf("between %v and %v", [number.least, number.most])

_fix(service) := concat(" ", array.concat([_shortened(texts, at) | some at, _ in texts], [outcome])) if {
	fixes := service.fixes
	count(fixes) > 0
	all_texts := array.concat(_closing(service.paths[0], fixes), [fix.text | some fix in fixes])
	texts := [text | some index, text in all_texts; not text in array.slice(all_texts, 0, index)]
	outcome := sprintf("After %v, %v.%v", [
		_these(count(texts)), _outcome(fixes[count(fixes) - 1]), _last_step,
	])
} else := ""

# The text of the fix that closes a path, so that it comes first.  Empty if none is known, or if people must
# be added first.  The best one changes a step of the path, and the next best the file of the job.
_closing(path, fixes) := [text] if {
	not "people" in {fix.order | some fix in fixes}
	steps := {step.at | some step in path.steps}
	candidates := {[count(steps & {fix.at}) == 0, position, fix.at.source != path.at.source, index] |
		some index, fix in fixes
		some position, control in array.concat(path.closed_by, [fix.control | fix.at in steps])
		control == fix.control
	}
	count(candidates) > 0
	text := fixes[min(candidates)[3]].text
} else := []

_last_step := " You must also confirm the assumptions of the service." if {
	data.parameters["duties.two_people_at_least"].confirm_assumptions
} else := ""

# A fix without its first sentence, if the previous fix starts with the same one.
_shortened(texts, index) := trim_prefix(texts[index], first) if {
	index > 0
	first := concat("", [split(texts[index - 1], ". ")[0], ". "])
} else := texts[index]

_these(number) := "this fix" if number == 1

_these(number) := sprintf("these %v fixes", [number]) if number != 1

_outcome(fix) := sprintf("%v, which is still fewer than %v", [_enough(fix.most), _minimum]) if {
	_too_few(fix)
} else := sprintf("a change needs %v people", [fix.least]) if {
	fix.least == fix.most
} else := sprintf("a change needs at least %v people", [fix.least]) if {
	fix.least >= _minimum
} else := sprintf("no confirmed path needs fewer than %v people. %v", [
	_minimum, "The next audit names the evidence that is still missing for a pass",
])
