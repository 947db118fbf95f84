"""The values of contexts at a position in a workflow, and the variants of a job by environment."""

import pytest

from auditor.collectors.github_actions.jobs.legs import divide_by_environment, is_free_text
from auditor.model.place import At
from auditor.readers.github_expressions import ANY_TEXT
from auditor.readers.text.located import Text
from tests.collectors.github_actions.values.contexts import DEPLOY, lookup_of

DISPATCH = """
on:
  workflow_dispatch:
    inputs:
      target: {type: choice, options: [stage, production]}
      name: {type: string}
      force: {type: boolean}
jobs:
  deploy: {runs-on: x, steps: [{run: "%s"}], environment: "%s"}
"""


@pytest.mark.parametrize(
    ("text", "filled"),
    [
        ("${{ inputs.target }} ${{ inputs.Region }}", "production eu"),
        ("${{ inputs.force }}", "true"),
        ("${{ inputs.other }}", ""),
        # A variable can contain the outer variable of the same name.
        ("${{ env.NAME }}", "my-shop-production"),
        ("${{ github.ref_name }}", "main"),
        # What is unknown gets a name that is valid in the whole run.
        ("${{ needs.build.outputs.digest }}", "${{ jobs.ship/build.outputs.digest }}"),
        ("${{ needs.other.outputs.digest }}", "${{ needs.other.outputs.digest }}"),
        ("${{ secrets.key }}", "${{ secrets.PROD_KEY }}"),
        ("${{ matrix.zone }}", "${{ matrix.zone }}"),
    ],
)
def test_texts_of_a_called_workflow(text, filled):
    """Inputs and secrets are those of the call."""
    call = "with: {target: production, force: true}, secrets: {key: '${{ secrets.PROD_KEY }}'}"
    caller = f"on: {{push: {{branches: [main]}}}}\njobs: {{ship: {{uses: ./{DEPLOY}, {call}}}}}\n"
    assert lookup_of(caller, "ship/deploy").fill(text) == filled


@pytest.mark.parametrize(
    ("text", "options"),
    [
        ("${{ inputs.target }}", ("stage", "production")),
        ("${{ inputs.force }}", (True, False)),
        ("${{ inputs.name }}", ANY_TEXT.options),
        ("${{ inputs.target == 'stage' && 'qa' || 'live' }}", ("qa", "live")),
        ("eu-${{ inputs.target }}", ("eu-stage", "eu-production")),
    ],
)
def test_inputs_of_a_manual_run(text, options):
    """All values that a person can choose are possible."""
    lookup = lookup_of(DISPATCH % ("make", "qa"), "deploy")
    assert lookup.value_of(Text(text, At(source=""))).options == options


@pytest.mark.parametrize(
    ("environment", "names"),
    [
        ("production", ["production"]),
        ("${{ inputs.target }}", ["stage", "production"]),
        # No environment is an environment of its own: no approval is necessary.
        ("${{ inputs.target == 'production' && 'production' || '' }}", ["", "production"]),
        ("${{ inputs.target == 'production' && 'production' }}", ["", "production"]),
        ("${{ inputs.name }}", [None]),
        ("${{ vars.ENVIRONMENT }}", [None]),
    ],
)
def test_environments_of_a_job(environment, names):
    """The job has one variant for each environment."""
    groups = divide_by_environment(lookup_of(DISPATCH % ("make", environment), "deploy"))
    assert sorted((group.environment for group in groups), key=str) == sorted(names, key=str)


@pytest.mark.parametrize(
    ("script", "environment", "expected"),
    [
        ("make", "${{ inputs.name }}", True),
        ("make", "${{ github.event.inputs.name }}", True),
        ("make", "${{ inputs.target }}", False),
        # Another environment has another value, so its name is no way around the approval.
        ("make ${{ vars.CLUSTER }}", "${{ inputs.name }}", False),
    ],
)
def test_an_environment_as_free_text(script, environment, expected):
    """Whoever starts the run can then enter an environment without reviewers."""
    assert is_free_text(lookup_of(DISPATCH % (script, environment), "deploy")) == expected
