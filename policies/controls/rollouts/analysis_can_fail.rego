# METADATA
# title: Automated analysis can stop a faulty production rollout
# description: |
#   - The control fails if an analysis template or the value of an argument is missing.
#   - The control fails if the controller rejects an analysis. For example, a metric in a step must not have
#     an `interval` without a `count`, and two templates must not give one argument different values.
#   - The control fails if a metric has no condition, or a condition that is always true. It also fails if a
#     metric tolerates as many failures as there are measurements.
#   - Dry-run metrics and webhooks that only generate load are allowed if another metric can stop the rollout.
#   - Metrics with the Argo provider `web` need no condition, because responses other than 2xx are
#     errors.
#   - A background analysis must be able to stop the rollout before the last step has ended. In an experiment,
#     the analysis must be required for completion.
#   - In a running cluster, the control also checks past analysis runs with the current metrics. It fails if
#     at least three of these runs promoted a release without a valid measurement.
#   - Analysis runs that were deleted from the cluster are not considered.
#   - The control fails if each metric that can stop the rollout queries only namespaces in `scope.stage`, or
#     with names such as `shop-staging` that are not in `scope.production`. Other namespaces are allowed,
#     because the metrics of an ingress controller have its namespace.
#   - The control does not evaluate whether a query measures only the new release. `rollouts.error_limit`
#     evaluates the limits of error rates.
# related_resources:
#   - ref: https://argo-rollouts.readthedocs.io/en/stable/features/analysis/
#     description: Argo Rollouts, analysis
#   - ref: https://docs.flagger.app/usage/metrics
#     description: Flagger, metrics analysis
# custom:
#   risk: An analysis of a production rollout is missing or ineffective
#   summary: >-
#     Every Argo Rollout and Flagger Canary in production needs an analysis, and each analysis must be able to
#     fail. For example, an analysis cannot fail if its conditions are always true.
#   severity: high
#   step: 3
#   prerequisite: 4
#   safeguard: false
#   essential: [rollout_analysis]
#   aspects: [design, implementation]
#   subjects: [rollout.namespace, rollout.chart, rollout.analyses, analysis, chart.production]
#   subjects_description: analyses of production Rollouts and Canaries, and Rollouts and Canaries without one
#   reads:
#     - rollout.analyses
#     - analysis.missing
#     - analysis.metrics
#     - analysis.dry_run
#     - analysis.waits
#     - analysis.harmless
#     - analysis.defects
#     - analysis.undecided
#   looks_up: [analysis_template, rollout.namespace, absent cluster]
#   follows: [analysis.missing]
#   per: either
#   parameters:
#     required:
#       default: true
#       schema: {type: boolean}
#       description: Whether a rollout without an analysis fails, even if its steps pause.
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC7.4]
#     cis-sscs-1.0: [5.2.1]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(e)]
#   remediation: |
#     Give the analysis at least one metric that tolerates fewer failures than it has measurements. A workload
#     without requests needs another metric than the example. In a Helm chart, write each argument such as
#     `{{args.hash}}` as `{{ "{{args.hash}}" }}`.
#   remediation_examples:
#     Argo Rollouts: data.lib.examples.workloads.analysis
#     Flagger: data.lib.examples.flagger.analysis
#   examples:
#     passes: |
#       - {interval: 30s, count: 5, failureLimit: 0, successCondition: "result[0] < 0.01"}
#     fails: |
#       # tolerates 5 failures in 5 measurements
#       - {interval: 30s, count: 5, failureLimit: 5, successCondition: "result[0] < 0.01"}
#   added_in: "0.1.0"
package controls.rollouts.analysis_can_fail

import future.keywords.not

_absent := ["analysis_template", "cluster"]

subjects contains id if some id, _ in _analyses

subjects contains id if some id, _ in _without

failures contains {
	"subject": id, "message": message, "at": rollout.at,
	"fix": advice.fix, "example": advice.example, "items": ["analysis"], "missing": true,
} if {
	some id, rollout in _without
	data.parameters["rollouts.analysis_can_fail"].required == true
	message := sprintf("%v has no analysis.", [data.lib.rollouts.title(rollout)])
	advice := data.lib.rollout_fixes.steps(rollout)
}

failures contains {
	"subject": id, "message": message, "at": analysis.at, "absent": _absent,
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some id, analysis in _analyses
	analysis.missing != []
	some name in _lacking(analysis)
	message := sprintf("`%v` was not found, so the rollout stops with an error at this analysis.", [name])
	advice := _add_template(analysis)
	items := data.lib.items.named("missing-template", [name])
}

failures contains {"subject": id, "message": defect.message, "at": defect.at, "items": items} if {
	some id, analysis in _analyses
	is_array(analysis.defects)
	some defect in analysis.defects
	is_string(defect.message)
	items := data.lib.items.quoted("defect", defect.message)
}

failures contains {
	"subject": id, "message": past.message, "at": past.at, "fix": _describe_runs, "items": ["undecided-run"],
} if {
	some id, analysis in _analyses
	is_array(analysis.undecided)
	some past in analysis.undecided
}

_add_template(analysis) := data.lib.rollout_fixes.advised(
	input.rollout[analysis.rollout],
	concat(" ", ["Add this template under the name that the Rollout uses.", data.lib.rollout_fixes.query_first]),
	data.lib.examples.workloads.analysis,
)

_describe_runs := concat(" ", [
	"Run `kubectl describe analysisrun` to see why the metric has no value. Either its query returns no result,",
	"its server does not respond, or the release was promoted before the first measurement.",
])

failures contains {"subject": id, "message": reason, "at": analysis.at, "items": items} if {
	some id, analysis in _analyses
	is_array(analysis.harmless)
	some reason in analysis.harmless
	items := data.lib.items.quoted("cannot-fail", reason)
}

failures contains {"subject": id, "message": message, "at": metric.at, "items": items} if {
	some id, analysis in _analyses
	some metric in _metrics(analysis)
	metric.harmless != []
	not _dry(metric, analysis)
	is_array(metric.harmless)
	some reason in metric.harmless
	message := data.lib.reasons.added(sprintf("Metric `%v` can never fail", [metric.name]), reason)
	items := data.lib.items.named("metric-cannot-fail", [metric.name])
}

failures contains {"subject": id, "message": message, "at": metric.at, "items": items} if {
	some id, analysis in _analyses
	analysis.waits == true
	some metric in _metrics(analysis)
	metric.endless == true
	message := sprintf(
		"Metric `%v` has an `interval`, but no `count`. The step would never end, so the rollout is rejected.",
		[metric.name],
	)
	items := data.lib.items.named("endless-metric", [metric.name])
}

failures contains {"subject": id, "message": message, "at": analysis.at, "items": ["no-deciding-metric"]} if {
	some id, analysis in _analyses
	analysis.missing == []
	is_array(analysis.metrics)
	is_array(analysis.dry_run)
	deciding := [metric | some metric in analysis.metrics; not _dry(metric, analysis)]
	count(deciding) == 0
	message := _empty(analysis)
}

failures contains {
	"subject": id, "message": message, "at": metric.at, "fix": _measure_production, "items": items,
} if {
	some id, analysis in _analyses
	metrics := data.lib.analyses.stopping_metrics[analysis.rollout]
	every each in metrics { _measures_staging(each, input.rollout[analysis.rollout]) }
	some metric in analysis.metrics
	metric in metrics
	message := sprintf("Metric `%v` measures only another environment (%v), so it misses production errors.", [
		metric.name, data.lib.words.code(metric.namespaces),
	])
	items := data.lib.items.named("metric-of-another-environment", [metric.name])
}

_measure_production := "In the query, select the namespace in which the production rollout runs."

_measures_staging(metric, rollout) if {
	is_array(metric.namespaces)
	every namespace in metric.namespaces {
		namespace != rollout.namespace
		_is_other_environment(namespace, metric)
		not data.lib.scope.production_namespace(namespace)
	}
}

_is_other_environment(namespace, metric) if {
	data.lib.scope.stage_namespace(namespace)
} else if namespace in metric.other_environments

_empty(analysis) := "The analysis has no metrics." if analysis.metrics == []

_empty(analysis) := "All metrics of the analysis are dry runs, so it cannot fail." if {
	count(analysis.metrics) > 0
	settled := [metric | some metric in analysis.metrics; is_boolean(metric.dry_run)]
	count(settled) == count(analysis.metrics)
}

_analyses[id] := analysis if {
	some id, analysis in input.analysis
	data.lib.rollouts.production[analysis.rollout]
}

_without[id] := rollout if {
	some id, rollout in data.lib.rollouts.production
	rollout.analyses == []
}

# The metrics of the analysis, and those of templates from other sources.
_metrics(analysis) := analysis.metrics if {
	is_array(analysis.metrics)
	analysis.missing == []
} else := array.concat(analysis.metrics, others) if {
	is_array(analysis.metrics)
	is_array(analysis.missing)
	count(analysis.missing) > 0
	others := [metric |
		some name in analysis.missing
		some template in _elsewhere(name, analysis)
		is_array(template.metrics)
		some metric in template.metrics
	]
}

_dry(metric, analysis) if {
	metric.dry_run == true
} else if {
	analysis.dry_run != []
	is_array(analysis.dry_run)
	some name in analysis.dry_run
	name in {metric.name, "*"}
}

# The missing templates of the analysis, and those of its templates from other sources.
_lacking(analysis) := {name |
	is_array(analysis.missing)
	some name in analysis.missing
	count(_elsewhere(name, analysis)) == 0
} | {name |
	is_array(analysis.missing)
	some wanted in analysis.missing
	some template in _elsewhere(wanted, analysis)
	is_array(template.missing)
	some name in template.missing
}

_elsewhere(name, analysis) := [template |
	some template in input.analysis_template
	name == sprintf("%v/%v", [template.kind, template.name])
	_within(template, input.rollout[analysis.rollout])
]

_within(template, _) if template.namespace == ""

_within(_, rollout) if rollout.namespace == ""

_within(template, rollout) if template.namespace == rollout.namespace

_within(template, _) if template.kind == "MetricTemplate"
