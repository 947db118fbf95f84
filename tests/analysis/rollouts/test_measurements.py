"""What the query of a metric measures, and the arguments that several templates share."""

import json

import pytest
from msgspec import UNSET

from auditor.analysis.rollouts.measurements import find_namespaces, find_other_environments
from tests.analysis.rollouts.reading import analysis

ALL = 'sum(rate(requests_total{app="a"}[1m]))'
ERRORS = 'sum(rate(requests_total{app="a",status=~"5.."}[1m]))'
GOOD = ERRORS.replace("=~", "!~")


def document(kind: str, name: str, spec: dict) -> str:
    version = "flagger.app/v1beta1" if kind == "Canary" else "argoproj.io/v1alpha1"
    return json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec})


def argo(*templates: dict):
    """Return the analysis of a Rollout that uses these templates."""
    step = {"analysis": {"templates": [{"templateName": f"t{index}"} for index in range(len(templates))]}}
    documents = [document("AnalysisTemplate", f"t{index}", spec) for index, spec in enumerate(templates)]
    return analysis("\n---\n".join([document("Rollout", "a", {"strategy": {"canary": {"steps": [step]}}}), *documents]))


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ('sum by (pod) (rate(a{namespace="stage"}[1m])) or vector(0)', ["stage"]),
        ('a{namespace=~"stage|prod"} / b{namespace="qa",pod="{{args.pod}}"}', ["prod", "qa", "stage"]),
        ('a{namespace="stage",exported_namespace="prod"}', ["prod"]),
        ('a{namespace="stage"} / b', UNSET),
        ('a{namespace="stage"} / b{app="a"}', UNSET),
        ('a{namespace!="stage"}', UNSET),
        ('a{namespace=~"stage.*"}', UNSET),
        ('a{namespace="{{args.namespace}}"}', UNSET),
        ('a{source_workload_namespace="stage"}', UNSET),
    ],
)
def test_a_query_has_namespaces_only_if_each_selector_names_them(query, expected):
    """Any other selector may measure production."""
    assert find_namespaces(query) == expected


@pytest.mark.parametrize(
    ("query", "conditions", "expected"),
    [
        (f"({ERRORS} or vector(0)) / {ALL}", {"successCondition": "len(result) > 0 && result[0] < 0.01"}, 1),
        (f"{ERRORS} / {ALL}", {"failureCondition": "result[0] > 0.1"}, 10),
        (f"100 * {ERRORS} / {ALL}", {"successCondition": "result[0] < 0.5"}, 1),
        (f"({ERRORS} / {ALL}) * 100", {"successCondition": "result[0] < 20"}, 20),
        (f"{GOOD} / {ALL}", {"successCondition": "result[0] >= 0.95"}, 5),
        (f"1 - ({ERRORS} / {ALL})", {"successCondition": "result[0] >= 0.99"}, 1),
        (f"{ERRORS} / {ALL}", {"successCondition": "result[0] < {{args.limit}}"}, UNSET),
        (f"{ERRORS.replace('5..', '404')} / {ALL}", {"successCondition": "result[0] < 0.5"}, UNSET),
        (ERRORS, {"successCondition": "result[0] < 0.5"}, UNSET),
    ],
)
def test_the_error_limit_follows_from_query_and_conditions(query, conditions, expected):
    """Ratios, percentages and success rates have a limit, and other queries have none."""
    metric = {"name": "m", "provider": {"prometheus": {"query": query}}, **conditions}
    assert argo({"metrics": [metric]}).metrics[0].error_limit == expected


@pytest.mark.parametrize(("limits", "expected"), [({"thresholdRange": {"min": 99}}, 1), ({"threshold": 50}, 50)])
def test_the_success_rate_of_flagger_has_an_error_limit(limits, expected):
    """The minimum is a percentage of successful requests."""
    canary = document("Canary", "a", {"analysis": {"metrics": [{"name": "request-success-rate", **limits}]}})
    assert analysis(canary).metrics[0].error_limit == expected


@pytest.mark.parametrize(("second", "defects"), [({"value": "2"}, 1), ({"value": "1"}, 0), ({}, 0)])
def test_templates_share_their_arguments(second, defects):
    """Two values for one argument are a defect, and the value of one template also applies to the other."""
    found = argo({"args": [{"name": "limit", "value": "1"}]}, {"args": [{"name": "limit", **second}]})
    assert len(found.defects) == defects


@pytest.mark.parametrize(
    ("names", "expected"),
    [("cart-staging", ["cart-staging"]), ("cart|cart-dev", ["cart-dev"]), ("test-runner", UNSET), ("ingress", UNSET)],
)
def test_the_end_of_a_name_indicates_another_environment(names, expected):
    assert find_other_environments(f'sum(rate(requests_total{{namespace=~"{names}"}}[1m]))') == expected
