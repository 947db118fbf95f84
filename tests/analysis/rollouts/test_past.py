"""Results of past analysis runs."""

import copy

import pytest

from auditor.analysis.rollouts import Item
from auditor.analysis.rollouts.analysis_runs import find_undecided, fingerprint
from auditor.analysis.rollouts.past_runs import Run
from auditor.analysis.rollouts.templates import Templates
from auditor.model.place import At
from auditor.readers.text.json_locations import ResponseDocument

METRIC = {"name": "errors", "failureLimit": 0, "provider": {"prometheus": {"query": "q"}}}
ADDED = {"name": "errors", "provider": {"prometheus": {"query": "q", "authentication": {"sigv4": {}}}}}
ANALYSIS = {"templates": [{"templateName": "errors"}], "args": [{"name": "service", "value": "app"}]}
ROLLOUT = {
    "spec": {"strategy": {"canary": {"steps": [{"setWeight": 5}, {"analysis": ANALYSIS}], "analysis": ANALYSIS}}},
    "status": {"stableRS": "c"},
}


def item(kind, name, value):
    return Item("argoproj.io", kind, "prod", name, ResponseDocument("s", value).tree(), lambda _: At(source="s"), name)


def runs(**changes):
    """Three runs, the last one of the current release."""
    said = {"rollout": "prod/app", "part": "step 1", "phase": "Error", "measured": 0, "metrics": fingerprint([ADDED])}
    said |= {"arguments": {"service": "app", "hash": "x"}, "at": At(source="s")} | changes
    return [Run(revision=revision, **said) for revision in "abc"]


def found(past, part="step 1", rollout=ROLLOUT, metric=METRIC):
    nested = {"spec": {"templates": [{"templateName": "inner"}]}}
    template = item("AnalysisTemplate", "inner", {"spec": {"metrics": [metric]}})
    templates = Templates([item("AnalysisTemplate", "errors", nested), template])
    return [analysis.message for analysis in find_undecided(item("Rollout", "app", rollout), part, templates, past)]


def test_runs_that_measured_nothing():
    """Fields that the controller adds or omits do not make it a different metric."""
    said = ["None of the last 3 runs has a valid measurement, and the current release was still promoted."]
    assert found(runs()) == said
    assert found(runs(part="background"), "background") == said


@pytest.mark.parametrize(
    "past",
    [
        runs()[1:],
        runs()[:2] * 2,
        runs(metrics=fingerprint([ADDED | {"interval": "1m"}])),
        runs(arguments={"service": "another"}),
        [*runs(), *runs(measured=1)],
        runs(part="step 0"),
        runs(rollout="stage/app"),
    ],
    ids=["two", "not what runs now", "another metric", "other arguments", "one decided", "another step", "another"],
)
def test_runs_that_show_nothing(past):
    """Only runs of the current analysis count."""
    assert found(past) == []


def test_where_runs_were_cleaned_up_only_successful_ones_count():
    """A run with measurements may be deleted while older failed ones still exist."""
    others = runs(part="step 3", phase="Successful", measured=1)
    assert found([*runs(), *others]) != []
    assert found([*runs(), *others, *others]) == []
    [said] = found([*runs(phase="Successful"), *others])
    assert said.startswith("None of the last 3 successful runs has")
    rollout = copy.deepcopy(ROLLOUT)
    rollout["spec"]["analysis"] = {"successfulRunHistoryLimit": 0}
    assert found(runs(), rollout=rollout) == []
