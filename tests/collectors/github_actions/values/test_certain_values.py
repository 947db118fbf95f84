"""Values of the workflow select the branches of a script, and the steps of a matrix."""

import json

import pytest

SELECT = 'ns=stage; if [ "$TO" = production ]; then ns=prod; fi; helm upgrade web ./chart -n "$ns"'
INSERTED = SELECT.replace("$TO", "${{ matrix.to }}")
CASE = 'case "$TO" in production) ns=prod;; *) ns=stage;; esac; helm upgrade web ./chart -n "$ns"'
TO = {"TO": "${{ matrix.to }}"}
EXPORT = {"uses": "actions/github-script@v8", "with": {"script": "core.exportVariable('TO', context.ref)"}}
BOTH = {"prod", "stage"}
UNDECIDED = {None, "stage"}


def namespaces(collect_jobs, matrix, **job):
    """Return the namespaces that a job with a matrix changes."""
    jobs = {"build": {"runs-on": "x"}, "a": {"runs-on": "x", "needs": "build", "strategy": {"matrix": matrix}, **job}}
    return {touch.namespace for job in collect_jobs(f"on: push\njobs: {json.dumps(jobs)}") for touch in job.touches}


@pytest.mark.parametrize(
    ("env", "steps", "expected"),
    [
        ({}, [{"run": SELECT, "env": TO}], {"stage"}),
        (TO, [{"run": CASE}], {"stage"}),
        ({}, [{"run": INSERTED}], {"stage"}),
        ({}, [{"run": "./setup"}, {"run": SELECT, "env": TO}], {"stage"}),
        # Something else can set the variable.
        (TO, [{"run": 'cat settings >> "$GITHUB_ENV"'}, {"run": SELECT}], UNDECIDED),
        (TO, [{"uses": "vendor/load-settings@v1"}, {"run": SELECT}], UNDECIDED),
        (TO, [EXPORT, {"run": SELECT}], UNDECIDED),
        (TO, [{"run": f". ./settings; {SELECT}"}], UNDECIDED),
        ({"TO": "${{ vars.TO }}"}, [{"run": SELECT}], UNDECIDED),
        # The other job can also fail.
        ({"TO": "${{ needs.build.result == 'failure' && 'production' || 'stage' }}"}, [{"run": SELECT}], UNDECIDED),
        ({}, [{"run": SELECT.replace("$TO", "${{ needs.build.result }}").replace("production", "failure")}], BOTH),
    ],
)
def test_only_a_certain_value_selects_a_branch(collect_jobs, env, steps, expected):
    assert namespaces(collect_jobs, {"to": ["stage"]}, env=env, steps=steps) == expected


def test_a_key_that_only_other_jobs_of_the_matrix_have_is_null(collect_jobs):
    matrix = {"include": [{"to": "stage", "skip": True}, {"to": "prod"}]}
    step = {"if": "${{ !matrix.skip }}", "run": "helm upgrade web ./chart -n ${{ matrix.to }}"}
    assert namespaces(collect_jobs, matrix, steps=[step]) == {"prod"}
