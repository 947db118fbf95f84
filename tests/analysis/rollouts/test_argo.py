"""Facts of Rollouts and their analyses."""

import pytest

from tests.analysis.rollouts.reading import analysis, read, rollout

HEAD = """apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: app, namespace: prod}
spec:
  replicas: 10
  selector: {matchLabels: {app: app}}
  template: {metadata: {labels: {app: app}}}
  strategy:
"""
STEPS = HEAD + "    canary: {steps: "
ANALYSIS = "    canary: {steps: [{setWeight: 10}, {analysis: {templates: [{templateName: errors}]%s}}]}\n"
TEMPLATE = """---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: errors, namespace: prod}
spec:
"""
METRIC = "{name: errors, successCondition: 'result[0] < 1', provider: {prometheus: {query: q}}%s}"


def messages(found):
    return [defect.message for defect in found.defects]


@pytest.mark.parametrize(
    ("steps", "said"),
    [
        ("[{setWeight: 10}, {pause: {duration: 1d}}]", "The pause of step 1 has the invalid duration `1d`."),
        ("[{setWeight: 10}, {pause: {duration: -5s}}]", "The pause of step 1 has the invalid duration `-5s`."),
        ("[{setWeight: 10}, {pause: {duration: 1.5}}]", "The pause of step 1 has the invalid duration `1.5`."),
        (
            "[{setCanaryScale: {weight: 5}}, {setWeight: 10}]",
            "`setCanaryScale` in step 0 requires `trafficRouting`.",
        ),
        (
            "[{setMirrorRoute: {name: m}}]",
            "`setMirrorRoute` in step 0 requires `trafficRouting` with istio or plugins.",
        ),
        (
            "[{experiment: {templates: [{name: a, specRef: canary, weight: 5}]}}]",
            "The experiment weights in step 0 require `trafficRouting` with istio, alb, smi or plugins.",
        ),
        ("[{setWeight: 120}]", "The weight of step 0 is 120, which is not between 0 and 100."),
        ('[{setWeight: "10"}]', "The weight of step 0 is the string `10`, not an integer."),
        ("[{setWeight: {a: 1}}]", "The weight of step 0 is `a mapping`, not an integer."),
        ("[{setWeight: 10, pause: {}}]", "Step 0 contains setWeight, pause. It must have exactly one type."),
        ("[{}]", "Step 0 is empty. It must have exactly one type."),
        ("[x]", "Step 0 is empty. It must have exactly one type."),
        ("{setWeight: 10}", "`steps` is not a list."),
        ("[{setWeight: 10}], pingPong: {pingService: a}", "`strategy.canary.pingPong` has no `pongService`."),
        (
            "[{experiment: {templates: [{name: a}]}}]",
            "`strategy.canary.steps[0].experiment.templates` has no `specRef`.",
        ),
    ],
)
def test_what_the_controller_refuses_of_steps(steps, said):
    """Invalid steps are reported with their number."""
    assert said in messages(rollout(STEPS + steps + "}"))


@pytest.mark.parametrize(
    ("duration", "held"),
    [("30", True), ('"30"', True), ("30s", True), ("1h30m", True), ("0", False), ('"0s"', False), ("500ms", True)],
)
def test_durations_as_the_controller_reads_them(duration, held):
    """A duration is a number of seconds, digits or a text with units. An invalid one does not pause the rollout."""
    found = rollout(STEPS + f"[{{setWeight: 10}}, {{pause: {{duration: {duration}}}}}]}}")
    assert (found.steps[1].holds, messages(found)) == (held, [])


@pytest.mark.parametrize(
    ("experiment", "held"),
    [
        ("", True),
        (", duration: 5m", True),
        (", duration: 0s", False),
        (", analyses: [{name: a, templateName: a}]", True),
    ],
)
def test_an_experiment_holds_until_it_ends(experiment, held):
    """An experiment ends after its duration, or manually without one."""
    found = rollout(
        STEPS + f"[{{setWeight: 10}}, {{experiment: {{templates: [{{name: a, specRef: canary}}]{experiment}}}}}]}}"
    )
    assert (found.steps[1].holds, messages(found)) == (held, [])


def test_what_scales_or_routes_may_stand_beside_a_weight():
    """Only one weight, pause, analysis or experiment is allowed per step, but other types can be combined with it."""
    routing = ", canaryService: a, stableService: b, trafficRouting: {managedRoutes: [{name: r}], apisix: {route: {name: app}}}"
    found = rollout(
        STEPS
        + "[{setCanaryScale: {matchTrafficWeight: true}, setWeight: 10}, {setHeaderRoute: {name: r}, pause: {}}]"
        + routing
        + "}"
    )
    assert ([(step.kind, step.weight) for step in found.steps], messages(found)) == (
        [("setWeight", 10), ("pause", 10)],
        [],
    )


def test_a_pause_without_a_duration_waits_for_a_person():
    """This applies to `pause: {}` and `pause:`."""
    found = rollout(STEPS + "[{setWeight: 10}, {pause: {}}, {pause: }]}")
    assert [(step.holds, step.manual) for step in found.steps[1:]] == [(True, True), (True, True)]


def test_the_first_weight_is_the_first_above_zero():
    """A weight of 0 exposes no users. Without weights, all users receive the release at once."""
    assert rollout(STEPS + "[{setWeight: 0}, {setWeight: 20}]}").first_weight == 20
    assert rollout(STEPS + "[{pause: {}}]}").first_weight == 100
    assert rollout(HEAD + "    canary: {}").exposure == 100


@pytest.mark.parametrize(
    ("spec", "said"),
    [
        (
            "  selector: {matchLabels: {app: x}}\n  template: {metadata: {labels: {app: y}}}\n",
            "The `selector` requires label `app: x`, which the Pod template does not have.",
        ),
        (
            "  selector: {matchLabels: {app: x}}\n  template: {spec: {}}\n",
            "The Pod template has no labels, so the `selector` matches none of the Pods.",
        ),
        ("  template: {metadata: {labels: {app: y}}}\n", "The Rollout has no `selector`."),
        ("  selector: {matchLabels: {app: x}}\n", "The Rollout has neither `template` nor `workloadRef`."),
    ],
)
def test_templates_that_select_nothing(spec, said):
    """The selector must match the labels of the Pod template."""
    assert messages(
        rollout("apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: a}\nspec:\n" + spec)
    ) == [said]


@pytest.mark.parametrize(
    "spec",
    [
        "spec: []",
        "spec: x",
        "spec:",
        "spec: {strategy: [], replicas: x}",
        "spec: {strategy: {canary: []}}",
        "spec: {strategy: {canary: {analysis: x, steps: [[], 1]}}}",
    ],
)
def test_nonsense_is_said_and_never_raises(spec):
    """Any content results in a fact."""
    assert rollout(f"apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {{name: a}}\n{spec}\n").defects


def test_arguments_decide_limits():
    """Arguments of the Rollout override defaults of the template. An argument from a secret results in a gap."""
    body = (
        TEMPLATE
        + "  args: [{name: limit, value: '9'}]\n  metrics: ["
        + METRIC % ", count: 3, failureLimit: '{{args.limit}}'"
        + "]\n"
    )
    assert analysis(HEAD + ANALYSIS % "" + body).metrics[0].harmless == ["it tolerates 9 failures in 3 measurements"]
    assert analysis(HEAD + ANALYSIS % ", args: [{name: limit, value: '1'}]" + body).metrics[0].harmless == []
    _, gaps = read(HEAD + ANALYSIS % ", args: [{name: limit, valueFrom: {podTemplateHashValue: Latest}}]" + body)
    assert ("analysis.metrics.harmless", "c/prod/Rollout/app#step 1") in [(gap.kind, gap.path) for gap in gaps]


def test_templates_that_name_one_another_are_taken_once():
    """Cycles end, and duplicate names of metrics are reported."""
    text = HEAD + ANALYSIS % "" + TEMPLATE + "  templates: [{templateName: more}]\n  metrics: [" + METRIC % "" + "]\n"
    text += (
        TEMPLATE.replace("name: errors", "name: more")
        + "  templates: [{templateName: errors}]\n  metrics: ["
        + METRIC % ""
        + "]\n"
    )
    found = analysis(text)
    assert len(found.metrics) == 2
    assert messages(found) == ["Two metrics have the name `errors`."]


@pytest.mark.slow
def test_a_thousand_templates_are_bounded():
    """The number of nested templates is limited."""
    text = HEAD + ANALYSIS % ""
    for number in range(300):
        name = "errors" if number == 0 else f"t{number}"
        text += TEMPLATE.replace("name: errors", f"name: {name}") + f"  templates: [{{templateName: t{number + 1}}}]\n"
    assert analysis(text).missing == []


@pytest.mark.parametrize(
    ("provider", "settings", "fails"),
    [
        ("web: {url: 'http://app/'}", "successCondition: 'true'", True),
        ("web: {url: 'http://app/'}", "count: 2, interval: 10s, failureLimit: 2", True),
        ("web: {url: 'http://app/'}", "failureLimit: '{{args.unknown}}'", True),
        ("prometheus: {query: q}", "successCondition: 'true'", False),
    ],
)
def test_an_address_that_must_answer_can_always_fail(provider, settings, fails):
    """Every response other than 2xx is an error, independently of conditions and limits."""
    found = analysis(
        HEAD + ANALYSIS % "" + TEMPLATE + f"  metrics: [{{name: up, {settings}, provider: {{{provider}}}}}]\n"
    )
    assert (found.metrics[0].harmless == []) is fails


@pytest.mark.parametrize(("provider", "late"), [("web: {url: 'http://app/'}", False), ("prometheus: {query: q}", True)])
def test_errors_end_an_analysis_before_its_limit_of_failures(provider, late):
    """A background analysis must be able to fail before the steps end. After an error, the next measurement follows in
    10 seconds."""
    ramp = "    canary: {analysis: {templates: [{templateName: errors}]}, steps: [{setWeight: 10}, {pause: {duration: 10m}}]}\n"
    metric = f"{{name: up, successCondition: 'result == 1', interval: 5m, failureLimit: 100, provider: {{{provider}}}}}"
    assert bool(analysis(HEAD + ramp + TEMPLATE + f"  metrics: [{metric}]\n").harmless) is late


@pytest.mark.parametrize(
    ("query", "fails"),
    [
        ('sum(rate(errors_total{job="a-b"}[5m])) / sum(rate(requests_total[5m]))', False),
        ("sum(rate(requests_total[5m])) - sum(rate(errors_total[5m]))", True),
        ("temperature", True),
    ],
)
def test_a_limit_of_zero_for_a_rate(query, fails):
    """`result[0] >= 0` is true for every rate, but a difference or a gauge can be negative."""
    found = analysis(
        HEAD
        + ANALYSIS % ""
        + TEMPLATE
        + f"  metrics: [{{name: e, successCondition: 'result[0] >= 0', provider: {{prometheus: {{query: '{query}'}}}}}}]\n"
    )
    assert (found.metrics[0].harmless == []) is fails
