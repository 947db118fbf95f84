"""Look up the contexts of a job."""

from auditor.collectors.github_actions.events.pipelines import divide
from auditor.collectors.github_actions.values.lookup import Lookup
from tests.collectors.github_actions.workflows import decode_text

DEPLOY = ".github/workflows/deploy.yml"
CALLED = """
on:
  workflow_call:
    inputs: {target: {type: string}, force: {type: boolean}, region: {type: string, default: eu}}
    secrets: {key: {required: true}}
env: {NAME: "shop-${{ inputs.target }}"}
jobs:
  build: {runs-on: x, steps: [{run: make}]}
  deploy:
    needs: build
    runs-on: x
    strategy: {matrix: {zone: [a, b]}}
    steps: [{run: ./deploy.sh, env: {NAME: "my-${{ env.NAME }}"}}]
"""


def lookup_of(text: str, job: str) -> Lookup:
    """Return the contexts of the first step of a job."""
    file = decode_text(text)
    assert file.refused == []
    (pipeline,) = divide(file.workflow, {}, {DEPLOY: decode_text(CALLED, DEPLOY).workflow}.get, "my-org/shop", "main")
    node = pipeline.graph.nodes[job]
    return Lookup(run=pipeline.graph.run, node=node, env=(node.job.steps[0].env, node.job.env, node.workflow.env))
