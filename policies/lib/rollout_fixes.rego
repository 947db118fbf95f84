package lib.rollout_fixes

# Fixes that add or correct an Argo Rollout.

# An example of `lib.examples.workloads` for a chart.  Helm must not evaluate the arguments of an analysis.
for_chart(example, _) := regex.replace(text, `\{\{args\.[a-z]+\}\}`, `{{ "${0}" }}`) if {
	text := data.lib.examples.placeholders.fill(example, {
		"if_canary": "\n      {{- if not .Values.skipCanary }}", "end": "\n      {{- end }}", "in_namespace": "",
	})
}

# The same for a rollout or workload, which can also be a manifest.
for_object(example, item) := for_chart(example, item.name) if {
	item.chart != ""
} else := data.lib.examples.placeholders.fill(example, {})

# The fix for an Argo Rollout.  For a Flagger Canary, the remediation of the control applies.
advised(rollout, fix, example) := {"fix": fix, "example": for_object(example, rollout)} if {
	rollout.engine == "argo"
} else := {"fix": "", "example": ""}

# Canary steps with an analysis.
steps(rollout) := advised(
	rollout,
	concat(" ", ["Give the Rollout steps with an analysis, and add the AnalysisTemplate.", query_first]),
	data.lib.examples.workloads.canary,
)

query_first := concat(" ", [
	"First, test the query in Prometheus, because an analysis without a result aborts each release.",
	"A workload without requests needs another metric.",
])

no_wait := concat(" ", [
	"Remove `--wait`, `--atomic` and `--rollback-on-failure` from each Helm command for this chart:",
	"with a Rollout, Helm 4 can wait until it times out.",
])

# The values for an example that waits for the Rollout `name`.
watch_values(job, touch, name) := {
	"name": name, "namespace": touch.namespace, "on_failure": _on_failure(touch),
	"timeout": data.lib.rollout_times.timeout(job, touch, name),
}

# Otherwise, the rollback of the next release would restore the aborted one.
# Without a revision, Helm restores the previous one, also if its migration failed.
_on_failure(touch) := sprintf(` || { helm rollback %v "$(%v)" -n %v; exit 1; }`, [name, last, namespace]) if {
	touch.tool == "helm"
	[name, namespace] := [touch.name, touch.namespace]
	every text in [name, namespace] {
		is_string(text)
		regex.match(`^[a-z0-9][a-z0-9.-]*$`, text)
	}
	query := `map(select(.status == "superseded")) | last.revision`
	last := sprintf("helm history %v -n %v -o json | jq '%v'", [name, namespace, query])
} else := ""
