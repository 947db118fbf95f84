# METADATA
# title: Migration jobs run after approval and before the deployment
# description: |
#   - The approval gate must be in the same pipeline as the migration job. With `process: reviewed`, the job
#     needs no gate. The gate is a safeguard.
#   - The deployment job must list the migration job in `needs`. In gocdnext, it can be in a later stage
#     instead. Otherwise, both jobs start at the same time. The control also fails if the migration job runs
#     after the deployment.
#   - If another pipeline deploys to production, it must start after the migration pipeline has finished.
#     If it has a migration of its own, it need not wait for one that only a person starts.
#   - The control fails if a script deploys before it migrates, or continues after a failed migration.
#   - Some migration jobs name no environment, namespace or cluster. Such a job counts as a production job if
#     its pipeline deploys to production. A migration in `heroku run` has the target of this command.
#   - A script or cloud task counts as a migration if it is named like one, such as `npm run migrate`.
#   - A migration tool in the arguments of an unknown program also counts. It is unknown whether its failure
#     fails the job.
#   - A Kubernetes Job must finish before the workloads with its image are updated: as the hook `PreSync` or
#     `pre-upgrade`, in an earlier sync wave, or in a Flux Kustomization that theirs waits for.
#     An init container runs early enough. Each container must fail if its migration fails.
#   - Each release must create the Job again, because a Job cannot be changed. A hook, Flux's `force`,
#     Argo CD's `Force=true,Replace=true`, `ttlSecondsAfterFinished` and a name with the image's version
#     achieve this. The result is unknown if the name has another number.
#   - A hook of Helm does not run with `upgrade.disableHooks` in a HelmRelease, or with `--no-hooks`.
#   - The order is unknown if another Argo CD Application has the Job, or an init container may wait for it.
#   - The control does not check scheduled SQL in a pipeline without deployments.
#   - The result is unknown if no job is known to run the migrations, and an unread script or another
#     repository deploys.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/recipes/trunk-based-release-flow/
#     description: Migrations in the trunk-based release flow
# custom:
#   risk: Migrations can run too early or too late, or fail unnoticed
#   summary: >-
#     A job that migrates a production database must wait for an approval and must not start on pull requests.
#     The deployment must wait until the job, hook or init container succeeds.
#   severity: high
#   aspects: [design]
#   subjects: [job.pipeline, workload_migration]
#   subjects_description: jobs and workloads that migrate a production database
#   reads: [absent job.gates, job.touches.namespace, job.touches.fails]
#   looks_up:
#     - job.touches
#     - job.after
#     - job.pipeline
#     - pipeline.starts
#     - absent migration
#     - absent deployed_branch
#     - absent delivery
#     - absent job.releases
#   in_pipeline: true
#   production_jobs: true
#   per: either
#   prerequisite: 3
#   safeguard: false
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(c)(ii)]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Make the migration job wait for the approval gate, and make the deployment wait for the migration job.
#   remediation_examples:
#     gocdnext: |
#       migrate-prod:
#         stage: deploy
#         needs: [approve-prod]
#         environment: production
#         secrets: [GOOSE_DBSTRING]
#         uses: ghcr.io/klinux/gocdnext-plugin-goose@v1
#         with: {command: up, dir: ./migrations}
#       deploy-prod:
#         needs: [preflight, migrate-prod]
#     GitHub Actions: |
#       # for a complete example, run: auditor explain release-workflow migrate
#       jobs:
#         migrate:
#           environment: production-database # also list it in scope.production.environments
#         deploy:
#           needs: [migrate]
#           environment: production
#   examples:
#     passes: |
#       stages: [gate, migrate, deploy]
#       migrate-prod: {stage: migrate, uses: ghcr.io/klinux/gocdnext-plugin-goose@v1}
#       deploy-prod: {stage: deploy, uses: ghcr.io/klinux/gocdnext-plugin-helm@v1}
#     fails: |
#       stages: [gate, deploy]
#       migrate-prod: {stage: deploy, uses: ghcr.io/klinux/gocdnext-plugin-goose@v1}
#       # starts at the same time as the migration
#       deploy-prod: {stage: deploy, uses: ghcr.io/klinux/gocdnext-plugin-helm@v1}
#   added_in: "0.1.0"
package controls.migrations.before_deploy

import future.keywords.not

subjects contains id if some id, _ in data.lib.migrations.production

subjects contains id if some id in data.lib.jobs.undecided.migrate

subjects contains doubt.subject if some doubt in data.lib.migrations.hidden

failures contains doubt if some doubt in data.lib.migrations.hidden

subjects contains id if some id in data.lib.migrations.inheriting

failures contains {
	"subject": id, "message": message, "at": job.at, "fix": fix, "absent": ["job.gates"], "safeguard": true,
	"needs": {true: "reviewers", false: ""}[data.lib.ci.system(job) == "GitHub Actions"],
	"items": ["no-approval"],
} if {
	some id, job in data.lib.migrations.production
	not data.lib.services.reviewed(id)
	is_array(job.gates)
	count(job.gates) == 0
	fix := concat(" ", [_gate(id, job), "It also resolves the finding of `duties.production_gated`."])
	message := sprintf("Job `%v` migrates the production database without waiting for an approval.", [
		job.name,
	])
}

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": ["job.gates"],
	"safeguard": true, "items": ["no-approval"],
} if {
	some id, job in data.lib.migrations.production
	not data.lib.services.reviewed(id)
	job.gates == null
	message := sprintf("Job `%v` may migrate the production database without an approval.", [job.name])
}

failures contains {
	"subject": id, "message": message, "at": job.at,
	"fix": advice.fix, "example": advice.example, "items": ["deployment-does-not-wait"],
} if {
	some pairs in _unordered
	deployments := {each.deployment | some each in pairs}
	advice := data.lib.ci.dependencies(deployments, {each.migration | some each in pairs})
	some pair in pairs
	id := pair.migration
	job := input.job[id]
	message := sprintf("Job `%v` deploys without waiting for the migration job `%v`.", [
		input.job[pair.deployment].name, job.name,
	])
}

# Pipeline -> its deployments, each with a migration that it does not wait for.
_unordered[job.pipeline] contains {"deployment": other, "migration": id} if {
	some id, job in data.lib.migrations.production
	_advances(job)
	some other, earlier in _before_deployments[job.pipeline]
	not id in earlier
}

failures contains {
	"subject": id, "message": message, "at": touch.at, "absent": _doubts(job, after),
	"fix": "Run the migration before the deployment.",
	"values": ["order"], "items": ["deployment-runs-first"],
} if {
	some id, job in data.lib.migrations.production
	some before, deploy in job.touches
	deploy.verb == "deploy"
	data.lib.jobs.on_production(deploy)
	some after, touch in job.touches
	touch.verb == "migrate"
	not data.lib.migrations.reverts(touch)
	before < after
	data.lib.jobs.same_leg(deploy, touch)
	not data.lib.jobs.is_marker(deploy)
	not _prepares(deploy)
	message := sprintf("Job `%v` deploys before it migrates the database.", [job.name])
}

failures contains {
	"subject": id, "message": message, "at": job.at, "fix": fix, "items": ["pull-request"],
} if {
	fix := "Remove `pull_request` from the events that start the pipeline."
	some id, job in data.lib.migrations.production
	data.lib.pipelines.starts_by(input.pipeline[job.pipeline], "pull_request")
	message := sprintf("A pull request starts job `%v`, which migrates the production database.", [job.name])
}

failures contains {"subject": id, "message": message, "at": touch.at, "fix": fix, "items": items} if {
	fix := "Make a failed migration fail the job: wait for its result, and remove whatever hides the error."
	some id, job in data.lib.migrations.production
	some touch in job.touches
	touch.verb == "migrate"
	touch.fails == false
	not touch.command in _only_history
	message := data.lib.reasons.added(
		sprintf("Job `%v` can succeed although the migration has failed", [job.name]),
		touch.why,
	)
	items := data.lib.items.named("ignored-failure", [touch.tool])
}

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": absent, "fix": fix,
	"items": ["other-pipeline-deploys"],
} if {
	absent := ["job.touches", "job.pipeline", "pipeline.starts"]
	some id, job in data.lib.migrations.production
	is_string(job.pipeline)
	not job.pipeline in _deploying
	some deploy in data.lib.jobs.deploys_production
	pipeline := input.pipeline[deploy.pipeline]
	is_array(pipeline.starts)
	not data.lib.pipelines.starts_by(pipeline, "upstream")
	not _repeats(job, deploy)
	message := sprintf(
		"Pipeline `%v` deploys to production without waiting for the migration job `%v`.",
		[pipeline.name, job.name],
	)
	position := _position[data.lib.services.process(id)]
	fix := sprintf("Move job `%v` to pipeline `%v`, %v its deployment.", [job.name, pipeline.name, position])
}

_position := {"gated": "between its approval gate and", "reviewed": "before"}

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": ["unread deployments"],
	"values": ["unread-deployment"], "items": ["other-pipeline-deploys"],
} if {
	some id, job in data.lib.migrations.production
	is_string(job.pipeline)
	not job.pipeline in _deploying
	some other_id, other in data.lib.jobs.with_unread_touches
	message := sprintf(
		"Job `%v` may deploy to production without waiting for the migration job `%v`.",
		[data.lib.fixes.name(other_id), job.name],
	)
}

subjects contains id if some id, _ in data.lib.workload_migrations.advancing

failures contains {"subject": id, "message": message, "at": timing.at, "fix": fix, "items": items} if {
	some id, migration in data.lib.workload_migrations.advancing
	timings := data.lib.workload_migrations.timings(migration)
	every each in timings { each.order in {"after", "together", "never"} }
	timing := timings[count(timings) - 1]
	name := data.lib.workload_migrations.name(migration)
	message := sprintf("%v %v.%v", [name, _too_late(timing), _cause(timing)])
	fix := data.lib.workload_migrations.advice(timing)
	items := data.lib.items.named("order", [timing.order])
}

failures contains {
	"subject": id, "message": message, "at": timing.at, "fix": data.lib.workload_migrations.advice(timing),
	"absent": ["unread deployments"], "values": ["container-order", timing.tool, timing.order, timing.value],
	"items": items,
} if {
	some id, migration in data.lib.workload_migrations.advancing
	timings := data.lib.workload_migrations.timings(migration)
	count([each | some each in timings; each.order in {"before", "once", "skipped", "unknown"}]) > 0
	late := [each | some each in timings; not each.order in {"before", "once", "skipped"}]
	timing := late[count(late) - 1]
	message := sprintf("%v%v.", [
		_possibly_late(data.lib.workload_migrations.name_in_question(migration), timing),
		{true: "", false: sprintf(", if %v installs it", [timing.tool])}[timing.order == "unknown"],
	])
	items := data.lib.items.named("order", [timing.order])
}

failures contains {
	"subject": id, "message": message, "at": command.at, "fix": fix, "absent": absent, "items": items,
} if {
	some id, migration in data.lib.workload_migrations.advancing
	some command in migration.commands
	not command.command in _only_history
	[name, verb, absent] := {
		"succeeds": [data.lib.workload_migrations.name(migration), "can", []],
		"unknown": [data.lib.workload_migrations.name_in_question(migration), "may", ["unread commands"]],
	}[command.on_failure]
	message := data.lib.reasons.added(
		sprintf("%v %v succeed although the migration has failed", [name, verb]),
		command.why,
	)
	fix := sprintf(
		"Make container `%v` fail if the migration fails: join its commands with `&&`, and remove `|| true`.",
		[command.container],
	)
	items := data.lib.items.named("ignored-failure", [command.tool])
}

failures contains {"subject": id, "message": message, "at": switch.at, "fix": fix, "items": items} if {
	some id, migration in data.lib.workload_migrations.advancing
	some timing in migration.timings
	[timing.tool, timing.annotation] == ["Helm", "helm.sh/hook"]
	not timing.order in {"never", "once"}
	some switch in data.lib.workload_migrations.hook_switches(migration.chart)
	message := sprintf(
		"%v does not run when a new version is deployed, because `%v` turns off the hooks of the chart.",
		[data.lib.workload_migrations.name(migration), switch.name],
	)
	fix := sprintf("Remove `%v`.", [switch.name])
	items := data.lib.items.named("order", ["never"])
}

_only_history := {"baseline", "migration repair", "repair"}

_too_late(timing) := "does not run when a new version is deployed" if {
	timing.order == "never"
} else := sprintf("migrates the database %v %v is updated", [
	{"after": "after", "together": "while"}[timing.order],
	data.lib.workloads.title(split(timing.workload, "/")[0], split(timing.workload, "/")[1]),
])

_possibly_late(name, timing) := sprintf("%v runs again only if each release changes its name", [name]) if {
	data.lib.workload_migrations.is_kept(timing)
} else := sprintf("The new Pods may start before %v has migrated the database", [name])

_cause(timing) := sprintf(" %v keeps the finished Job, which cannot be changed.", [timing.tool]) if {
	data.lib.workload_migrations.is_kept(timing)
} else := "" if {
	timing.annotation == ""
} else := sprintf(" It has the annotation `%v: %v`.", [timing.annotation, timing.value])

# If another deployment follows, the first one may only update the task in which the migration runs.
_doubts(job, position) := ["unread deployments"] if {
	job.touches[position].fails == null
	some later, touch in job.touches
	later > position
	touch.verb == "deploy"
} else := []

# The deployment sets the image of the task that migrates.
_prepares(touch) if {
	touch.platform == "task"
	is_string(touch.name)
	regex.match(`(^|[-_])migrat(e|ions?)($|[-_])`, touch.name)
}

_only_prepares(job) if {
	every touch in data.lib.jobs.deployments(job) { _prepares(touch) }
	count(data.lib.jobs.deployments(job)) > 0
}

# A person starts the migration job, and the pipeline of the deployment has a migration of its own.
# The result for that migration shows whether the deployment waits.
_repeats(job, deploy) if {
	deploy.pipeline in _migrating_pipelines
	data.lib.pipelines.starts_only_by(input.pipeline[job.pipeline], "manual")
}

_migrating_pipelines contains job.pipeline if {
	some job in data.lib.migrations.production
	_advances(job)
}

_gate(id, job) := data.lib.ci.approval_gate(id, job).fix if {
	data.lib.ci.is_github(job)
} else := "Add an approval gate in an earlier stage of the pipeline."

# A job that only reverts migrations runs after the deployment, if at all.
_advances(job) if {
	some touch in job.touches
	touch.verb == "migrate"
	not data.lib.migrations.reverts(touch)
}

# Pipeline -> job that deploys -> the IDs of this job and of those that it waits for.
_before_deployments[job.pipeline][id] := data.lib.jobs.up_to(id) if {
	some id, job in data.lib.jobs.deploys_production
	not _only_prepares(job)
	is_array(job.after)
}

_deploying := {job.pipeline | some job in data.lib.jobs.deploys_production}
