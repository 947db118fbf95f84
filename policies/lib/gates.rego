package lib.gates

import future.keywords.not

# The gates that count for a job: of all gates before it, those with the most required approvals.  Undefined
# if a gate could not be read.
deciding(job) := [input.gate[id] | some id in deciding_ids(job)]

deciding_ids(job) := [id | some id in job.gates; input.gate[id].required == quorum] if {
	quorum := data.lib.jobs.quorum(job)
}

# The name of a gate in messages and examples.
name(gate) := object.get(gate, "name", "approve-prod")

# People who write changes and can approve on the gocdnext server: their names, and the locations of their
# memberships.
approving_authors(gate) := object.get(gate, "approving_authors", [])

# GitHub Actions requires one approval for each environment.  This is the number of different people who are
# needed to start a job and to approve it, if no one is in two teams.
people(job) := max([_distinct_reviews(gates) + count(all_exclude), certain_people(job)]) if {
	gates := _environments(job)
	all_exclude := [1 | count(_excluding(job)) == count(gates)]
}

# The same if someone is in all teams: the reviewer, and the person who starts the job if they cannot approve
# it.  A pull request needs as many people as approvals.
certain_people(job) := max([1 + count([1 | count(_excluding(job)) > 0]), _pull_request_approvals(job)])

_pull_request_approvals(job) := sum([gate.required |
	some gate in data.lib.jobs.gates(job)
	is_pull_request(gate)
	is_number(gate.required)
])

# The review of a pull request that the job opens in a deployment repository.
is_pull_request(gate) if object.get(gate, "pull_request", false) == true

_environments(job) := [gate | some gate in data.lib.jobs.gates(job); not is_pull_request(gate)]

_excluding(job) := [gate |
	some gate in data.lib.jobs.gates(job)
	gate.author_excluded == true
	people_start(job)
]

# The members of teams are not read, so it is unknown whether someone can approve for several environments.
shares_members(job) if {
	gates := _environments(job)
	_distinct_reviews(gates) > 1
	some gate in gates
	count(gate.groups) > 0
}

_distinct_reviews(gates) := count(gates) if {
	shared := [reviewer |
		some number, gate in gates
		some other_number, other in gates
		number < other_number
		some reviewer in _reviewers(gate)
		reviewer in _reviewers(other)
	]
	count(shared) == 0
} else := 1

_reviewers(gate) := array.concat(
	[sprintf("user %v", [lower(login)]) | some login in gate.approvers],
	[sprintf("team %v", [lower(team)]) | some team in gate.groups],
)

# People start every run of the job: manually, by a push, or with a release.
people_start(job) if {
	starts := input.pipeline[job.pipeline].starts
	is_array(starts)
	by_people := [start | some start in starts; _by_person(start)]
	count(by_people) == count(starts)
}

# The jobs that start the pipeline of a job with a dispatch.
senders(job) := {start.sender |
	starts := input.pipeline[job.pipeline].starts
	is_array(starts)
	some start in starts
	object.get(start, "sender", "") != ""
}

# After a dispatch, GitHub regards the account of the sender as the person who started the run.
_by_person(start) if {
	start.cause in {"manual", "push", "tag"}
	object.get(start, "sender", "") == ""
}

_by_person(start) if object.get(start, "event", "") == "release"

# Someone approves each run of the job.
approved(job) if {
	is_array(job.gates)
	some id in job.gates
	not endswith(id, "#pull-request")
}

# Someone approves each change of production: the run of the job, or the pull request that it opens.
reviewed(job) if {
	is_array(job.gates)
	count(job.gates) > 0
}

# What could show that the job waits for an approval.
undecided(job) := ["job.gates"] if not is_array(job.gates)

undecided(job) := ["job.approved" | object.get(job, "approved", false) == null] if is_array(job.gates)
