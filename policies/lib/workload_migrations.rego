package lib.workload_migrations

import future.keywords.not

# The name of a workload for messages.
name(migration) := data.lib.words.capital(data.lib.workloads.title(migration.kind, migration.name))

# The same for a question.  Its fingerprint covers the quoted name, so confirmations depend on this spelling.
name_in_question(migration) := sprintf("%v `%v`", [
	migration.kind, replace(migration.name, "release-name", "RELEASE"),
])

# The command reverts migrations, changes their history or deletes data.
reverts(command) if data.lib.migrations.reverts({"verb": "migrate", "command": command.command})

# Workloads that migrate, unless their tool skips them: id -> fact.
applied[id] := migration if {
	some id, migration in input.workload_migration
	{timing.order | some timing in timings(migration)} != {"skipped"}
}

# Workloads that apply new migrations, with a known tool or an ignored failure: id -> fact.
advancing[id] := migration if {
	some id, migration in applied
	some command in migration.commands
	not reverts(command)
	_has_order_or_doubt(migration, command)
}

_has_order_or_doubt(migration, command) if {
	count(migration.timings) > 0
} else if command.on_failure != "fails"

# When a migration runs. If a chart has a timing for several tools, those of its deliveries count. Without a
# known delivery, such as for a generator of unknown folders, the tools that sync its repository count.
timings(migration) := delivered if {
	count(migration.timings) > 1
	tools := {tool |
		some delivery in input.delivery
		delivery.result != "other"
		_delivers(delivery, migration.chart)
		tool := {"Application": "Argo CD", "ApplicationSet": "Argo CD", "HelmRelease": "Helm"}[delivery.kind]
	}
	delivered := [timing | some timing in migration.timings; timing.tool in tools]
	count(delivered) > 0
} else := synced if {
	count(migration.timings) > 1
	synced := [timing |
		some timing in migration.timings
		some branch in input.deployed_branch
		startswith(concat("", [migration.chart, "/"]), concat("", [branch.repository, "/"]))
		timing.tool == {"Argo CD": "Argo CD", "Flux": "Helm"}[branch.tool]
	]
	count(synced) > 0
} else := migration.timings

_delivers(delivery, chart) if {
	folder := object.get(delivery, "chart", "")
	folder != ""
	split(chart, " (")[0] == folder
}

# The settings with which production upgrades a chart without its hooks.
hook_switches(chart) := {switch |
	some delivery in input.delivery
	delivery.result != "other"
	_delivers(delivery, chart)
	switch := {"name": "upgrade.disableHooks", "at": delivery.disabled_hooks}
} | {switch |
	some job in data.lib.jobs.deploys_production
	is_array(job.releases)
	some release in job.releases
	release.disables_hooks
	_delivers(release, chart)
	some touch in job.touches
	touch.at == release.at
	data.lib.jobs.on_production(touch)
	switch := {"name": "--no-hooks", "at": release.at}
}

# The tool keeps the finished Job, so the next release cannot create it.
is_kept(timing) if timing.is_kept

# How to make a Job run before the deployment.
advice(timing) := _recreation(timing) if {
	is_kept(timing)
} else := concat(" ", [
	"Move the Job to a Flux Kustomization of its own with `wait: true` and `force: true`.",
	"Add this Kustomization to `dependsOn` of the one with the workload.",
	"Flux ignores the hooks of Argo CD and Helm in plain manifests.",
]) if {
	timing.tool == "Flux"
} else := "Run the migration in an init container, or in a Job with the hook `PreSync` or `pre-upgrade`." if {
	timing.tool == ""
} else := "Set the annotation `helm.sh/hook: pre-install,pre-upgrade`." if {
	_uses_helm_hook(timing)
} else := concat(" ", [
	"Set the annotation `argocd.argoproj.io/hook: PreSync`, in the Application that has the workload.",
	"If the Job needs other objects of the sync, use the hook `Sync` and an earlier",
	"`argocd.argoproj.io/sync-wave` than the workload.",
])

_recreation(timing) := "Set `force: true` in the Flux Kustomization that applies the Job." if {
	timing.tool == "Flux"
} else := "Add `before-hook-creation` to the annotation `helm.sh/hook-delete-policy`." if {
	_uses_helm_hook(timing)
} else := "Add `BeforeHookCreation` to the annotation `argocd.argoproj.io/hook-delete-policy`." if {
	timing.annotation == "argocd.argoproj.io/hook"
} else := "Add the annotation `argocd.argoproj.io/hook: Sync`, so that each sync creates the Job again."

_uses_helm_hook(timing) if {
	timing.tool == "Helm"
} else if timing.annotation == "helm.sh/hook"
