"""Facts of Canaries and their analysis."""

import pytest

from tests.analysis.rollouts.reading import analysis, rollout

HEAD = (
    "apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: app, namespace: prod}\nspec:\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: app}\n  %s\n"
)


@pytest.mark.parametrize(
    ("spec", "strategy", "weights"),
    [
        ("analysis: {stepWeight: 20, maxWeight: 50}", "canary", [20, 40]),
        ("analysis: {stepWeights: [5, 30, 60]}", "canary", [5, 30, 60]),
        ("analysis: {stepWeight: 60, maxWeight: 50}", "canary", [60]),
        ("analysis: {iterations: 5}", "blue-green", []),
        ("analysis: {iterations: 5, match: [{headers: {}}]}", "a/b", []),
        ("provider: 'kubernetes:deployment'\n  analysis: {stepWeight: 10}", "blue-green", []),
        ("canaryAnalysis: {stepWeight: 50}", "none", []),
        ("skipAnalysis: false", "none", []),
    ],
)
def test_how_the_traffic_goes_over(spec, strategy, weights):
    """The strategy depends on weights, iterations and match conditions."""
    found = rollout(HEAD % spec)
    assert (found.strategy, [step.weight for step in found.steps if step.kind == "setWeight"]) == (strategy, weights)


@pytest.mark.parametrize(
    ("metric", "harmless"),
    [
        ("{name: request-success-rate, thresholdRange: {min: 99}}", False),
        ("{name: request-success-rate, thresholdRange: {min: 0}}", True),
        ("{name: request-success-rate, thresholdRange: {max: 100}}", True),
        ("{name: request-success-rate, thresholdRange: {}}", True),
        ("{name: request-success-rate}", True),
        ("{name: request-success-rate, threshold: 99}", False),
        ("{name: request-duration}", False),
        ("{name: request-duration, thresholdRange: {min: 0}}", True),
        ("{name: request-duration, thresholdRange: {max: 500}}", False),
        ("{name: request-success-rate, templateRef: {name: own}}", False),
        ("{name: own, query: q, thresholdRange: {min: 0}}", False),
        ("{name: own, query: q, threshold: 99}", False),
    ],
)
def test_metrics_without_a_limit_that_counts(metric, harmless):
    """A range that contains every possible value never fails."""
    assert bool(analysis(HEAD % f"analysis: {{stepWeight: 10, metrics: [{metric}]}}").metrics[0].harmless) is harmless


@pytest.mark.parametrize(
    ("metric", "known"),
    [
        ("name: request-succes-rate", False),
        ("name: latency", False),
        ("name: latency, query: q", True),
        ("name: latency, templateRef: {name: l}", True),
        ("name: request-duration", True),
    ],
)
def test_a_metric_that_nobody_defined_is_a_defect(metric, known):
    """Flagger has two built-in metrics. All others require a query."""
    assert (analysis(HEAD % f"analysis: {{stepWeight: 10, metrics: [{{{metric}}}]}}").defects == []) is known


@pytest.mark.parametrize(
    ("others", "named"),
    [
        ("metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]", ["request-success-rate"]),
        ("metrics: []", ["load"]),
        ("metrics: [{name: request-success-rate}]", ["request-success-rate"]),
    ],
)
def test_a_hook_that_only_starts_load_counts_for_nothing(others, named):
    """Such a hook is listed only without other metrics."""
    hook = "webhooks: [{name: load, url: 'http://l/', metadata: {cmd: 'hey http://app/'}}]"
    assert [
        metric.name for metric in analysis(HEAD % f"analysis: {{stepWeight: 10, {others}, {hook}}}").metrics
    ] == named


@pytest.mark.parametrize(
    ("analysis", "said"),
    [
        ("interval: 1m, threshold: 5, stepWeight: 10", []),
        ("interval: 1m30s, threshold: 5, stepWeights: [10, 50]", []),
        ("threshold: 5, stepWeight: 10", ["`analysis` has no `interval`."]),
        ("interval: 1m, stepWeight: 10", ["`analysis` has no `threshold`."]),
        ("interval: 1h, threshold: 5, stepWeight: 10", ["`1h` is not an interval in minutes or seconds."]),
        (
            "interval: 1m, threshold: 5, stepWeight: 10, stepWeights: [10]",
            ["`analysis` must have exactly one of stepWeight, stepWeights and iterations."],
        ),
        (
            "interval: 1m, threshold: 5, stepWeight: 10, iterations: 10",
            ["`analysis` must have exactly one of stepWeight, stepWeights and iterations."],
        ),
        (
            "interval: 1m, threshold: 5, stepWeight: 10, webhooks: [{name: load}]",
            ["`analysis.webhooks[0]` has no `url`."],
        ),
    ],
)
def test_what_the_api_server_refuses(analysis, said):
    """The API server rejects the Canary, so that its analysis has no effect."""
    assert [defect.message for defect in rollout(HEAD % f"analysis: {{{analysis}}}").defects] == said


@pytest.mark.parametrize(
    "spec",
    [
        "analysis: []",
        "analysis: x",
        "analysis: {stepWeights: {a: 1}}",
        "analysis: {stepWeight: x, metrics: [1], interval: soon}",
        "targetRef: 1",
    ],
)
def test_nonsense_is_said_and_never_raises(spec):
    """Any content results in a fact."""
    assert rollout("apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: a}\nspec: {" + spec + "}\n").defects


def test_a_small_step_weight_is_bounded():
    """There are at most 100 steps."""
    assert len(rollout(HEAD % "analysis: {stepWeight: 1}").steps) <= 200
