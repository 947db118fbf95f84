"""Which jobs start if an earlier job, such as an approval, is rejected or skipped."""

import pytest

from auditor.collectors.github_actions.events.pipelines import divide
from tests.collectors.github_actions.workflows import decode_text

DEPLOY = ".github/workflows/deploy.yml"
CALLED = "on: workflow_call\njobs: {deploy: {runs-on: x, steps: [{run: ./deploy.sh}]}}\n"
STEPS = "runs-on: x, steps: [{run: ./deploy.sh}]"


def graph_of(approve: str, deploy: str):
    """Return the jobs `approve`, `build` (after it) and `deploy`, with the given settings."""
    file = decode_text(
        f"""
        on: {{push: {{branches: [main]}}}}
        jobs:
          approve: {{{approve}, runs-on: x, steps: [{{run: a}}]}}
          build: {{needs: approve, runs-on: x, steps: [{{run: b}}]}}
          deploy: {{{deploy}}}
        """
    )
    assert file.refused == []
    called = {DEPLOY: decode_text(CALLED, DEPLOY).workflow}
    (pipeline,) = divide(file.workflow, {}, called.get, "my-org/shop", "main")
    return pipeline.graph


@pytest.mark.parametrize(
    ("approve", "deploy", "stops", "is_required"),
    [
        ("name: a", f"needs: approve, {STEPS}", True, True),
        ("name: a", f"needs: build, {STEPS}", True, True),  # through another job
        ("name: a", STEPS, False, False),  # both start together
        ("name: a", f"needs: approve, if: always(), {STEPS}", False, False),
        ("name: a", f"needs: approve, if: '!cancelled()', {STEPS}", False, False),
        ("name: a", f"needs: approve, if: failure(), {STEPS}", False, False),
        ("name: a", f"needs: approve, if: github.ref == 'refs/heads/main', {STEPS}", True, True),
        ("name: a", f"needs: approve, if: always() && needs.approve.result == 'success', {STEPS}", True, True),
        ("continue-on-error: true", f"needs: approve, {STEPS}", False, False),
        # A condition can skip the approval. Only some conditions of the next job accept this.
        ("if: vars.ASK == 'yes'", f"needs: approve, {STEPS}", True, True),
        ("if: vars.ASK == 'yes'", f"needs: approve, if: '!failure() && !cancelled()', {STEPS}", True, False),
        ("name: a", f"needs: approve, if: '!failure() && !cancelled()', {STEPS}", True, True),
    ],
)
def test_a_rejected_approval(approve, deploy, stops, is_required):
    """`stops`: a rejection prevents the deployment. `is_required`: a skipped approval prevents it as well."""
    graph = graph_of(approve, deploy)
    assert (graph.stops("approve", "deploy"), graph.is_required("approve", "deploy")) == (stops, is_required)


@pytest.mark.parametrize(("condition", "stops"), [("success()", True), ("always()", False)])
def test_a_rejection_also_stops_the_jobs_of_a_called_workflow(condition, stops):
    """The condition of the calling job is decisive."""
    graph = graph_of("name: a", f"needs: approve, if: {condition}, uses: ./.github/workflows/deploy.yml")
    assert graph.preceding_jobs("deploy/deploy") == {"approve"}
    assert graph.stops("approve", "deploy/deploy") == stops
