package lib.rollouts

import future.keywords.not

# Rollouts and Canaries, id -> rollout, in production namespaces and in production charts.
production[id] := rollout if {
	some id, rollout in input.rollout
	rollout.chart == ""
	data.lib.scope.production_namespace(rollout.namespace)
}

production[id] := rollout if {
	some id, rollout in input.rollout
	is_string(rollout.chart)
	input.chart[rollout.chart].production == true
}

# How messages name it: "Rollout `my-app`".
title(rollout) := sprintf("%v `%v`", [{"argo": "Rollout", "flagger": "Canary"}[rollout.engine], rollout.name])

# Deployments of services to production: the ID of the job, the touch and its number in the job.
deployments contains {"job": id, "touch": touch, "number": number} if {
	some id, job in data.lib.jobs.deploys_production
	own := {each | some each in data.lib.jobs.deployments(job); not data.lib.jobs.moves_running_tag(each)}
	some number, touch in job.touches
	touch in own
	data.lib.jobs.on_production(touch)
	not data.lib.jobs.is_commit(touch)
	data.lib.platforms.of(touch) != "task"
}

# All jobs of the pipeline with unknown targets are runs for other environments.  Each of them also has
# a run in the environment of this job, which shows what it does there.
doubts_only_other_runs(job) if {
	job.environment != ""
	every id in _doubted[job.pipeline] { _is_other_run(input.job[id], job) }
}

_doubted[job.pipeline] contains id if {
	some ids in data.lib.jobs.undecided
	some id in ids
	job := input.job[id]
}

_doubted[job.pipeline] contains id if {
	some id, job in input.job
	is_array(job.possible_changes)
}

_is_other_run(other, job) if {
	other.environment != job.environment
	some id in data.lib.github_actions.runs(other)
	input.job[id].pipeline == job.pipeline
	input.job[id].environment == job.environment
}

# Commands that wait for the rollout, in a later job or later in the same job: the id of the job, the touch.
watches(deployment) := {{"job": id, "touch": touch} |
	some id in (waiting_from[deployment.job] & _watching_jobs)
	some touch in later(deployment, id)
	touch.waits in {"rollout", "application"}
}

_watching_jobs contains id if {
	some id in waiting_jobs
	some touch in input.job[id].touches
	touch.waits in {"rollout", "application"}
}

# The IDs of the jobs with a command that waits for a rollout, an application or a Deployment.
waiting_jobs contains id if {
	some id, job in data.lib.jobs.with_touches
	some touch in job.touches
	touch.waits in {"rollout", "application", "deployment"}
}

# Job ID -> those of `waiting_jobs` that are this job or run after it.
waiting_from[earlier] contains id if {
	some id in waiting_jobs
	some earlier in data.lib.jobs.up_to(id)
}

# What a job does after a deployment in the same place.
later(deployment, id) := {touch |
	job := input.job[id]
	is_array(job.touches)
	some number, touch in job.touches
	_runs_after(deployment, id, job, number)
	same_place(touch, deployment.touch)
}

_runs_after(deployment, id, job, number) if {
	id == deployment.job
	number > deployment.number
	data.lib.jobs.same_leg(job.touches[number], deployment.touch)
} else if {
	id != deployment.job
	deployment.job in job.after
}

# Two touches affect the same namespace, environment and cluster, as far as these are known.
same_place(touch, other) if {
	apart := [field |
		some field in ["namespace", "environment", "cluster"]
		touch[field] != other[field]
		_are_known(touch[field], other[field])
	]
	apart == []
}

_are_known(value, other) if {
	value != ""
	other != ""
	is_string(value)
	is_string(other)
}

# Smoke tests after a deployment by this job.
smokes(deployment) := known.certain if {
	known := _tests_of[deployment]
} else := _divide(_tests(deployment)).certain

# Steps after a deployment whose names only suggest a smoke test.
possible_smokes(deployment) := known.possible if {
	known := _tests_of[deployment]
} else := _divide(_tests(deployment)).possible

_tests_of := {deployment: _divide(_tests(deployment)) | some deployment in deployments}

_divide(tests) := {"certain": tests - possible, "possible": possible} if {
	possible := {found | some found in tests; found.smoke.possible}
}

_tests(deployment) := {{"job": id, "smoke": smoke} |
	some id in _smoke_testing_from[deployment.job]
	job := input.job[id]
	some smoke in job.smokes
	_tests_deployment(deployment, id, job, smoke)
}

_smoke_testing_from[earlier] contains id if {
	some id, job in input.job
	job.smokes != []
	is_array(job.smokes)
	some earlier in data.lib.jobs.up_to(id)
}

# The smoke test calls something other than the deployed service.
calls_another(smoke) if {
	is_string(smoke.elsewhere)
	smoke.elsewhere != ""
}

_tests_deployment(deployment, id, job, smoke) if {
	id == deployment.job
	"deploy" in smoke.follows
	data.lib.jobs.same_leg(smoke, object.get(deployment, "touch", {}))
} else if {
	id != deployment.job
	deployment.job in job.after
	not _tests_staging(job, deployment)
}

# The job runs in a staging environment, but the deployment is in production.
_tests_staging(job, deployment) if {
	data.lib.scope.stage_environment(job.environment)
	data.lib.jobs.on_production(deployment.touch)
}

# A release belongs to a touch.  In a matrix or a loop, one command installs several releases.
is_release_of(release, touch) if {
	release.at == touch.at
	count({object.get(release, "name", ""), object.get(touch, "name", ""), ""}) < 3
}

# The IDs of the deployed chart with the values of the release, otherwise with each set of values.
charts(release) := {id | some id in release.rendered_as} if {
	is_array(release.rendered_as)
} else := {id |
	is_string(release.chart)
	some id, _ in input.chart
	_is_chart(id, release.chart)
}

_is_chart(id, chart) if id == chart

_is_chart(id, chart) if startswith(id, concat("", [chart, " ("]))
