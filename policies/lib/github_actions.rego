package lib.github_actions

import future.keywords.not

# Fixes for workflows of GitHub Actions.  `lib.ci` describes them.  Actions are pinned by commit.

# The name of a job in its workflow file.  In facts, it follows that of the calling job, and the values of a
# matrix follow it: `release/build (arm64)`.
job_key(name) := split(parts[count(parts) - 1], " (")[0] if parts := split(name, "/")

# A job that calls a workflow that was not read.  It can have neither `steps` nor `environment`.
is_call(job) if {
	job.unknown_environment == true
	not job.runner
}

# A job whose environment has no required reviewers, or that has no environment.
approval_gate(id, job) := advice if {
	job == data.lib.jobs.production[id]
	advice := _approval_gates[id]
} else := _approval_gate(id, job)

# Several controls have this fix.
_approval_gates := {id: advice |
	some id, job in data.lib.jobs.production
	data.lib.ci.is_github(job)
	advice := _approval_gate(id, job)
}

_approval_gate(id, job) := {
	"fix": concat("", [
		sprintf("Add required reviewers to environment `%v`. ", [job.environment]),
		_protect(id, job, job.environment), _move_secrets(id, job), _restrict_runner(job),
	]),
	"example": "",
	"needs": "reviewers",
} if {
	object.get(job, "environment", "") != ""
	is_string(job.environment)
} else := {
	"fix": concat("", [
		sprintf("%v %v", [split_job.start, _new_gate(job, key, _allowed(id, job).rule)]),
		{true: ". ", false: ", and move its secrets there. "}[_move_secrets(id, job) == ""],
		split_job.fix, _protect(id, job, environment), _change_subject(id, job, environment),
		_move_secrets(id, job), _restrict_runner(job), _declare(environment), skip.fix,
		_explain_selection(job), _name_secrets(id, job),
		" An audit without access to GitHub cannot verify these settings, and reports `unknown`.",
	]),
	"example": sprintf("%vjobs:\n  %v:%v\n    environment: %v%v", [
		_declare_input(job), key, split_job.comment, written_environment(job), skip.example,
	]),
	"needs": "reviewers",
} if {
	key := job_key(data.lib.fixes.name(id))
	environment := _production_name(job)
	skip := _skip_requests(job)
	split_job := _split(job)
}

# If an expression selects the environment, only the example shows it.
_new_gate(job, key, rule) := text if {
	name := new_environment(job)
	written_environment(job) == name
	text := sprintf("environment `%v` with required reviewers and %v to job `%v`", [name, rule, key])
} else := sprintf("one environment per target to job `%v`, with required reviewers and %v for production", [
	key, rule,
])

# The values of a matrix become the names of the environments.
_production_name(job) := "NAME" if {
	job.target_key
} else := new_environment(job)

# The production environment would block the other deployments of a job, or give them its secrets.
_split(job) := {
	"start": "Move the non-production deployment to a new job, then add",
	"fix": "If the production steps have a condition, such as a branch, set it as `if` of this job. ",
	"comment": " # only the production steps, with their condition as `if`",
} if {
	written_environment(job) == new_environment(job)
	_deploys_elsewhere(job)
} else := {"start": "Add", "fix": "Declare input `github-environment` for its name. ", "comment": ""} if {
	_needs_input(job)
} else := {"start": "Add", "fix": "", "comment": ""}

# The same lines of a workflow file also deploy to a target other than production.
_deploys_elsewhere(job) if {
	count(_other_runs(job)) > 0
} else if {
	some touch in data.lib.jobs.deployments(job)
	not data.lib.jobs.on_production(touch)
	_is_other_target(job, touch)
}

# The location and key of a job -> its IDs: one for each caller, event and stage of a matrix.
_runs_at[place] contains id if {
	some id, job in data.lib.jobs.with_touches
	place := [job.at, job_key(job.name)]
}

runs(job) := ids if {
	place := [job.at, job_key(job.name)]
	ids := _runs_at[place]
} else := set()

# The IDs of the runs that change only other targets.  `_skip_requests` handles those for pull requests.
_other_runs(job) := others - union({ids | ids := _for_requests[job.name]}) if {
	_changing_elsewhere != set()
	others := runs(job) & _changing_elsewhere
	others != set()
} else := set()

_changing_elsewhere contains id if {
	some id, job in data.lib.jobs.with_touches
	not data.lib.jobs.production[id]
	{touch.verb | some touch in job.touches} - {"observe"} != set()
}

_for_requests[job.name] contains id if {
	some id in _changing_elsewhere
	job := input.job[id]
	data.lib.pipelines.pr[job.pipeline]
}

# The names of the jobs that call the workflow of a job, the outermost first.
callers(job) := [] if {
	contains(job.name, "/") == false
} else := array.slice(parts, 0, count(parts) - 1) if {
	parts := split(regex.replace(job.name, ` \([^)]*\)`, ""), "/")
}

_is_other_target(job, touch) if {
	data.lib.jobs.on_stage(touch)
} else if {
	is_array(input.pipeline[job.pipeline].starts)
	some start in input.pipeline[job.pipeline].starts
	count(start.branches) > 1
}

_protect(id, job, environment) := sprintf("Set the reviewers %v. %v %v", [
	_settings(id, environment),
	`Turn on "Prevent self-review", turn off the bypass for administrators, and allow only`,
	_allowed(id, job).refs,
])

# The branches and tags that an environment must allow, so that all its production jobs can still run.
_allowed(id, job) := allowed if {
	_with_tags != {}
	allowed := _with_tags[_shared_environment(id, job)]
} else := {"rule": "a branch rule", "refs": "production branches."}

_shared_environment(id, job) := sprintf("%v#%v", [data.lib.scope.repository_of(id), job.environment]) if {
	not object.get(job, "environment", "") in {"", null}
} else := sprintf("%v#%v", [data.lib.scope.repository_of(id), new_environment(job)])

_starts[environment] contains start if {
	some id, job in data.lib.jobs.production
	object.get(job, "product", "") == "GitHub Actions"
	is_array(input.pipeline[job.pipeline].starts)
	environment := _shared_environment(id, job)
	some start in input.pipeline[job.pipeline].starts
}

_with_tags[environment] := {
	"rule": {true: "a tag rule", false: "branch and tag rules"}[tags == starts],
	"refs": concat("", [
		{true: "", false: "production branches and "}[tags == starts], _tag_names(tags),
		". Under Settings > Rules, add a tag ruleset that restricts",
		" who can create, update and delete these tags.",
	]),
} if {
	some environment, starts in _starts
	tags := {start |
		some start in starts
		start.cause == "tag"
		object.get(start, "event", "") != "workflow_run"
	}
	count(tags) > 0
}

# Only simple patterns have the same meaning in a workflow and in an environment.
_tag_names(starts) := sprintf("the tags %v", [data.lib.words.code(patterns)]) if {
	patterns := {pattern | some start in starts; some pattern in object.get(start, "tags", ["**"])}
	count(patterns) > 0
	not regex.match(`[!+?]|\*\*`, concat(" ", patterns))
} else := "your release tags"

# An environment replaces the branch in the subject of OIDC tokens.
_change_subject(id, job, environment) := sprintf(" %v `%v`: update %v, or the login fails.%v", [
	"The OIDC subject of the job changes to", subject(id, environment), _trust_policy(job),
	data.lib.oidc.unread_format(id, job),
]) if {
	_uses_oidc(job)
} else := ""

_uses_oidc(job) if {
	object.get(job, "authentication", "") == "identity"
} else if count(object.get(job, "cloud_logins", [])) > 0

_trust_policy(job) := sprintf("the trust policy in %v", [data.lib.words.code(places)]) if {
	places := {login.trust_policy | some login in job.cloud_logins}
	count(places) > 0
} else := "the trust policy of its cloud role"

# The OIDC subject of the jobs in an environment.
subject(id, environment) := data.lib.oidc.subject(id, input.job[id], environment) if {
	input.job[id]
} else := data.lib.oidc.subject(id, {}, environment)

# Without this part of the fix, a workflow on another branch gets the same secrets without an approval.
_move_secrets(id, job) := sprintf(" Store %v only in this environment.%v", [
	data.lib.words.code(names), _other_users(id, job, names),
]) if {
	names := {name |
		some touch in job.touches
		own := _secrets(job, touch)
		own != set()
		data.lib.jobs.on_production(touch)
		some name in (own | _registry_secrets(job, touch))
	}
	count(names) > 0
} else := "" if {
	_uses_oidc(job)
} else := "" if {
	job.secrets == []
	not job.all_secrets
} else := " Store the credentials of the deployment only in this environment."

# An environment does not protect the access that a self-hosted runner has.
_restrict_runner(job) := concat(" ", [
	" Restrict the runner to this workflow and branch with a runner group (\"Selected workflows\").",
	"Otherwise, other workflows can use the runner without an approval.",
]) if {
	_has_own_runner(job)
} else := ""

# Other labels can also select a hosted runner, but such a runner needs credentials.
_has_own_runner(job) if {
	"self-hosted" in job.runner
} else if {
	job.authentication == null
	"runner" in {used.origin | some used in job.inputs}
}

_secrets(job, touch) := {touch.credential | touch.credential != ""} | {key.name |
	some key in object.get(touch, "access", [])
	key.kind == "key"
	not key.name in {login.role | some login in object.get(job, "cloud_logins", [])}
}

# The stored secrets with which the step of a deployment also pushes its image.
_registry_secrets(job, touch) := {publish.credential |
	is_array(job.publishes)
	some publish in job.publishes
	[publish.at.source, publish.at.pointer] == [touch.at.source, touch.at.pointer]
	publish.credential in ({secret.name | some secret in job.secrets} - {"GITHUB_TOKEN"})
}

_other_users(id, job, names) := sprintf(" %v %v.", [_other_jobs, data.lib.words.code(shown)]) if {
	others := union({(_users[secret] - own) |
		some name in names
		secret := [data.lib.scope.repository_of(id), name]
		own := union({users | users := _users_only_at[{"secret": secret, "at": job.at}]})
	})
	count(others) > 0
	shown := array.slice(sort(others), 0, 5)
} else := ""

# A secret, as repository and name, and a job that uses it -> the locations of the jobs with this name.
_uses[use] contains job.at if {
	some id, job in data.lib.jobs.with_secrets
	user := regex.replace(data.lib.pipelines.name(id), ` \([^/]*\)`, "")
	some secret in job.secrets
	use := {"secret": [data.lib.scope.repository_of(id), secret.name], "user": user}
}

_users[use.secret] contains use.user if some use, _ in _uses

_users_only_at[place] contains use.user if {
	some use, places in _uses
	count(places) == 1
	place := {"secret": use.secret, "at": min(places)}
}

_other_jobs := "Other production jobs then need this environment, and the rest need separate secrets. Check"

# An environment for production branches rejects the runs of the same job for pull requests.
_skip_requests(job) := {
	"fix": " Pull requests then skip the job. Copy the steps that they need to a job without production access.",
	"example": concat("", ["\n    ", _not_for_requests]),
} if {
	[job.name, job.at] in _run_for_requests
	not data.lib.pipelines.starts_only_by(input.pipeline[job.pipeline], "pull_request")
} else := {"fix": "", "example": ""}

_run_for_requests contains [job.name, job.at] if {
	some job in input.job
	some start in data.lib.pipelines.pr[job.pipeline].starts
	start.event == "pull_request"
}

_not_for_requests := "if: github.event_name != 'pull_request' # combine with an existing `if`"

# The value of `environment` for a job that has none.  A fixed name would also apply to its other targets.
written_environment(job) := sprintf("${{ matrix.%v }}", [job.target_key]) if {
	job.target_key
} else := sprintf("${{ inputs.%v%v }}", [_target_input(job), _fallback(job)]) if {
	_target_input(job)
	_fallback(job)
} else := "${{ inputs.github-environment }}" if {
	_needs_input(job)
} else := new_environment(job)

# Without a caller, only the run for a manual start has it.
_target_input(job) := min(names) if {
	callers(job) == []
	names := {input.job[id].target_input | some id in runs(job)} - {""}
	count(names) == 1
} else := job.target_input if {
	job.target_input != ""
	_distinguishes(job.target_input, _other_runs(job))
}

# An input such as `mode` can be `production` for every caller.
_distinguishes(name, others) if {
	others != set()
	regex.match("(?i)^(deploy_env|env|environment([_-]name)?|stage)$", name)
} else if {
	every id in others { input.job[id].target_input != name }
}

# The environment for events without inputs.  Undefined if they deploy to production and to other targets.
_fallback(job) := "" if {
	callers(job) != []
} else := concat("", [sprintf(" || '%v'", [name]) | some name in names]) if {
	production := {new_environment(job) | some id in runs(job); _lacks_inputs(data.lib.jobs.production[id])}
	names := production | {"staging" | some id in _other_runs(job); _lacks_inputs(input.job[id])}
	count(names) < 2
}

_lacks_inputs(job) if {
	is_array(input.pipeline[job.pipeline].starts)
	some start in input.pipeline[job.pipeline].starts
	not start.event in {"workflow_call", "workflow_dispatch"}
}

_needs_input(job) if {
	callers(job) != []
	not job.target_key
	not _target_input(job)
	count(_other_runs(job)) > 0
}

_declare_input(job) := `on:
  workflow_call:
    inputs:
      github-environment: {type: string, required: true}
` if {
	_needs_input(job)
} else := ""

_explain_selection(job) := " NAME stands for each production value of the matrix." if {
	job.target_key
} else := sprintf(" Pass `github-environment` in `with` of each caller: `%v` for production, %v %v", [
	new_environment(job), "otherwise a name such as `staging`.", _own_credentials,
]) if {
	_needs_input(job)
} else := sprintf(" If the value for production is not `%v`, protect the environment with that name. %v", [
	new_environment(job), _own_credentials,
]) if {
	written_environment(job) != new_environment(job)
} else := ""

_own_credentials := "Each other environment needs its own secrets or OIDC trust."

# A caller has no environment, so it cannot pass a secret of the environment under another name.
_name_secrets(id, job) := " In the environment, name each secret as the called workflow does." if {
	callers(job) != []
	_move_secrets(id, job) != ""
} else := ""

# The production environment that the job changes, otherwise the first one in auditor.yaml, or the usual name.
new_environment(job) := targets[0] if {
	targets := [touch.environment |
		some touch in job.touches
		data.lib.scope.production_environment(touch.environment)
		_suits_environment(touch.environment)
	]
	count(targets) > 0
} else := _environments[0] if {
	count(_environments) > 0
	not "production" in _environments
} else := "production"

_environments := [name |
	some name in input.scope.production.environments
	_suits_environment(name)
]

_suits_environment(name) if {
	regex.match(`^[A-Za-z0-9_.-]+$`, name)
	not name in _hosts
}

# Servers that commands name. They count as environments, but are no names for an environment of GitHub.
_hosts contains name if {
	some job in data.lib.jobs.with_touches
	some touch in job.touches
	some key in ["environment", "cluster"]
	name := touch[key]
	contains(name, ".")
	name != job.environment
}

# The same applies to the resource groups of Azure.
_hosts contains touch.cluster if {
	some job in data.lib.jobs.with_touches
	some touch in job.touches
	touch.tool == "az"
	not touch.cluster in {"", job.environment}
}

_declare(environment) := sprintf(" If auditor.yaml sets `scope.production.environments`, add `%v`.", [
	environment,
]) if {
	count(_hosts) > 0
	not data.lib.scope.production_environment(environment)
} else := ""

_settings(id, environment) := sprintf("under Settings > Environments > %v of %v", [
	environment, data.lib.scope.repository_of(id),
])

more_approvals(id, job, minimum) := data.lib.commits.more_approvals(reviews[0], minimum) if {
	reviews := [gate | some gate in data.lib.jobs.gates(job); data.lib.gates.is_pull_request(gate)]
	count(reviews) > 0
} else := {"fix": fix, "example": ""} if {
	open := sort({gate.name | some gate in data.lib.jobs.gates(job); gate.author_excluded != true})
	count(open) > 0
	minimum <= count(job.gates) + 1
	fix := sprintf("Turn on \"Prevent self-review\" %v. %v", [
		_settings(id, open[0]), "Then, the person who starts a run cannot approve it.",
	])
} else := {"fix": approve_without_dispatch, "example": ""} if {
	count(data.lib.gates.senders(job)) > 0
	minimum <= count(job.gates) + 1
} else := {
	"fix": concat(" ", [
		"Add an earlier job with another environment, whose required reviewers review no other environment.",
		"GitHub requires only one approval for each environment.",
	]),
	"example": "",
	"needs": "reviewers",
}

approver_groups(id, gate) := data.lib.commits.code_owners(gate) if {
	data.lib.gates.is_pull_request(gate)
} else := {
	"fix": sprintf("Add a team to the required reviewers, and remove individual people, %v.", [
		_settings(id, gate.name),
	]),
	"example": "",
}

approve_without_dispatch := concat(" ", [
	"Start the workflow manually, or call it with `uses` instead of a dispatch.",
	"After a dispatch, \"Prevent self-review\" excludes only the account of the token.",
])

second_person(id, gate) := data.lib.commits.more_approvals(gate, 2) if {
	data.lib.gates.is_pull_request(gate)
} else := {
	"fix": sprintf("Turn on \"Prevent self-review\" %v.", [_settings(id, gate.name)]),
	"example": "",
}

# If a called workflow contains the other job, this is the calling job.
needed_name(id, other) := _siblings(id, other)[1]

_siblings(id, other) := [job_key(parts[level]), job_key(others[level])] if {
	parts := split(id, "/")
	others := split(other, "/")
	level := min([number | some number, part in parts; others[number] != part])
}

# A job that calls a workflow cannot have steps.
notification(job) := {
	"fix": sprintf("Add a job that notifies your team if job `%v` fails.", [job.name]),
	"example": sprintf(
		`jobs:
  notify-failure:
    needs: [%v]
    if: failure()
    runs-on: ubuntu-latest
    permissions: {}
    steps:
      - env:
          WEBHOOK: ${{ secrets.SLACK_WEBHOOK }}
        run: |
          curl -fsS --json '{"text": "The deployment failed."}' "$WEBHOOK"`,
		[job_key(job.name)],
	),
} if {
	job.unknown_environment == true
} else := {
	"fix": sprintf("Add a last step to job `%v` that notifies your team if the job fails.", [job.name]),
	"example": sprintf(
		`jobs:
  %v:
    steps:
      - if: failure()%v
        env:
          WEBHOOK: ${{ secrets.SLACK_WEBHOOK }}
        run: |
          curl -fsS --json '{"text": "The deployment failed."}' "$WEBHOOK"`,
		[job_key(job.name), _shell(job)],
	),
}

# The line that a step with a Bash script needs on Windows, where the default is PowerShell.
_shell(job) := "\n        shell: bash" if {
	contains(lower(concat(" ", job.runner)), "windows")
} else := ""

skip_push(id, job) := {
	"fix": sprintf("Do not push images in job `%v` if a pull request starts it.", [data.lib.fixes.name(id)]),
	"example": _without_push(job),
}

# Only actions have the input `push`.
_without_push(job) := "with:\n  push: ${{ github.event_name != 'pull_request' }}" if {
	is_array(job.builds)
	some build in job.builds
	is_string(build.step)
} else := "if: github.event_name != 'pull_request' # in the step that pushes"

scan_input(id, scan, input_name, value) := {
	"fix": sprintf("Set `%v` of the step with trivy in job `%v` to `%v`.", [
		input_name, data.lib.fixes.name(id), value,
	]),
	"example": sprintf("with:\n  %v: \"%v\"", [input_name, value]),
} if {
	scan.tool == "trivy"
} else := {"fix": "", "example": ""}

run_check(waiting, main) := sprintf(
	`jobs:
  verify-main-green:
    runs-on: ubuntu-latest
    permissions:
      actions: read
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - run: |
          gh run list --workflow %v --commit "$GITHUB_SHA" --status success > runs.txt
          test -s runs.txt
%v`,
	[split(main, " ")[0], concat("\n", [_after_check(job) | some job in waiting])],
)

_after_check(job) := sprintf("  %v:\n    needs: [%v]", [job_key(job.name), concat(", ", sort(needs))]) if {
	needs := {"verify-main-green"} | {data.lib.fixes.name(id) | is_array(job.needs); some id in job.needs}
}
