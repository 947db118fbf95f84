# METADATA
# title: Pipelines and hooks run only forward migrations
# description: |
#   - In every pipeline, the control fails for commands such as `down`, `undo`, `rollback`, `revert`, `redo`,
#     `reset`, `downgrade`, `repair`, `clean`, `drop` and `force`.
#   - In production, it also fails for other commands that can delete data without a migration, such as
#     `prisma db push --force-reset`, `rails db:schema:load` and `typeorm schema:sync`. The result is unknown
#     for an unlisted setting or command, such as `cleanDisabled=false` or an unknown program in a hook.
#   - The control also finds these commands if they run through `kubectl exec`, `docker run`, `npx`, Maven and
#     Gradle. The control also fails if `psql` runs a down migration.
#   - `helm rollback` is allowed, because it reverts a deployment and not a migration.
#   - Down sections of migration files are allowed if no job runs them. Comments are ignored.
#   - A script or task on a server or in a container is assumed to be that of the repository.
#     An image for migrations is assumed to run the command of the only Dockerfile or stage for migrations.
#     A cloud task is assumed to run its `--command`, or else that of the only task definition for migrations,
#     unless the run replaces this command.
#   - The result is unknown for a migration script in a programming language, unless a script in Python,
#     JavaScript, TypeScript or Elixir calls the forward function of a library and removes nothing.
#     If a production job runs the same line, the jobs outside of production do not repeat this result.
#   - The control evaluates `command` and `args` of the production workloads in manifests and charts: hooks of
#     Argo CD and Helm, other Jobs, and init containers. It skips test hooks and Argo CD's hook `Skip`.
#     The result is unknown for a script in the image, and for a migration Job without a known command.
#   - Migrations in the code of the application are not checked.
#   - The result is unknown if no job is known to run the migrations, and an unread script or another
#     repository deploys.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/recipes/trunk-based-release-flow/
#     description: The migration policy of the trunk-based release flow
# custom:
#   risk: A pipeline or hook can revert migrations, change their history or delete data
#   summary: >-
#     Pipeline jobs, their scripts, hooks and init containers must not revert migrations, reset the
#     database or rewrite the migration history. Correct a mistake with a new migration.
#   severity: high
#   aspects: [design]
#   subjects: [job.pipeline, workload_migration]
#   subjects_description: jobs and workloads that run a migration tool
#   reads: [job.touches.namespace, job.touches.command, job.releases]
#   looks_up: [absent migration, absent deployed_branch, absent delivery]
#   per: either
#   prerequisite: 3
#   safeguard: false
#   essential: [forward_only]
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1, CC7.5]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.32]
#   remediation: |
#     Run only new migrations in the job. Correct a mistake with a new migration.
#   remediation_examples:
#     gocdnext: |
#       migrate-prod:
#         environment: production
#         secrets: [GOOSE_DBSTRING]
#         uses: ghcr.io/klinux/gocdnext-plugin-goose@v1
#         with:
#           command: up
#           dir: ./migrations
#     GitHub Actions: |
#       jobs:
#         migrate:
#           environment: production
#           steps:
#             - env:
#                 GOOSE_DRIVER: postgres
#                 GOOSE_DBSTRING: ${{ secrets.PROD_DB }}
#               run: goose -dir migrations up
#   examples:
#     passes: |
#       with: {command: up, dir: ./migrations}
#     fails: |
#       with: {command: down, dir: ./migrations}    # removes a column and its data
#   added_in: "0.1.0"
package controls.migrations.forward_only

import future.keywords.not

subjects contains id if {
	some id, job in data.lib.migrations.migrating
	not _repeats_production(job)
}

subjects contains id if some id in data.lib.jobs.undecided.migrate

subjects contains doubt.subject if some doubt in data.lib.migrations.hidden

failures contains doubt if some doubt in data.lib.migrations.hidden

subjects contains id if some id in data.lib.migrations.inheriting

failures contains {"subject": id, "message": message, "at": touch.at, "items": items} if {
	some id, job in data.lib.migrations.migrating
	some touch in job.touches
	data.lib.migrations.reverts(touch)
	message := sprintf(
		"Job `%v` runs `%v %v`, which can revert migrations, change their history or delete data.",
		[data.lib.fixes.name(id), touch.tool, touch.command],
	)
	items := data.lib.items.named("command", [touch.tool, touch.command])
}

failures contains {"subject": id, "message": message, "at": touch.at, "fix": fix, "items": items} if {
	some id, job in data.lib.migrations.migrating
	some touch in job.touches
	data.lib.migrations.wipes_production(job, touch)
	not data.lib.migrations.reverts(touch)
	message := sprintf(
		"Job `%v` can delete data in the production database. It runs `%v` with `%v`.",
		[data.lib.fixes.name(id), touch.wipe, touch.tool],
	)
	fix := sprintf("Replace `%v` with a command that only applies new migrations.", [touch.wipe])
	items := data.lib.items.named("command", [touch.tool, touch.wipe])
}

subjects contains id if some id, _ in data.lib.workload_migrations.applied

failures contains {"subject": id, "message": message, "at": command.at, "fix": fix, "items": items} if {
	some id, migration in data.lib.workload_migrations.applied
	some command in migration.commands
	text := _harmful(command)
	message := sprintf(
		"%v runs `%v %v`, which can revert migrations, change their history or delete data.",
		[data.lib.workload_migrations.name(migration), command.tool, text],
	)
	fix := concat(" ", [_remove(text, command, migration.kind), "Correct a mistake with a new migration."])
	items := data.lib.items.named("command", [command.tool, text])
}

failures contains {
	"subject": id, "message": message, "at": command.at, "fix": fix,
	"absent": ["unread commands"], "values": ["container-migration", command.container, command.tool],
	"items": items,
} if {
	some id, migration in data.lib.workload_migrations.applied
	some command in migration.commands
	command.unread
	message := sprintf(
		"%v may revert migrations. The migration command of its container `%v` could not be evaluated.",
		[data.lib.workload_migrations.name_in_question(migration), command.container],
	)
	fix := "Call the migration tool and its subcommand directly in `command`, such as `goose up`."
	items := data.lib.items.named("unknown-command", [command.tool])
}

_harmful(command) := command.command if {
	data.lib.workload_migrations.reverts(command)
} else := command.wipe if command.wipe != ""

# The job migrates only with unread scripts, which already make the result of a production job unknown.
_repeats_production(job) if {
	is_array(job.releases)
	every touch in [each | some each in job.touches; each.verb == "migrate"] {
		touch.command == null
		not data.lib.jobs.on_production(touch)
		touch.at in _unread_in_production
	}
}

_unread_in_production contains touch.at if {
	some job in data.lib.migrations.migrating
	some touch in job.touches
	touch.command == null
	data.lib.jobs.on_production(touch)
}

# A service still needs its new migrations, whereas a Job can exist only to revert them.
_remove(text, command, kind) := fix if {
	kind in {"Job", "CronJob", "Pod"}
	fix := sprintf("Remove `%v` from the command of container `%v`, or delete the %v if it does nothing else.", [
		text, command.container, kind,
	])
} else := sprintf("In container `%v`, replace `%v` with %v.", [command.container, text, _forward(command)])

_forward(command) := "`migrate deploy`" if {
	lower(command.tool) == "prisma"
} else := "a command that only applies new migrations"
