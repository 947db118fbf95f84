"""The pipelines of a workflow: events that run the same steps belong together."""

import pytest

from auditor.collectors.github_actions.events.pipelines import divide
from tests.collectors.github_actions.workflows import decode_text

IMAGE = ".github/workflows/image.yml"
CALLED = """
on: {workflow_call: {inputs: {publish: {type: boolean}}}}
jobs:
  make: {runs-on: x, steps: [{run: make}]}
  push: {if: inputs.publish, needs: make, runs-on: x, steps: [{run: make push}]}
"""


def pipelines_of(on: str, jobs: str) -> dict[str, list[str]]:
    """Return the label of each pipeline, with the IDs of its jobs. The jobs can call `image.yml`."""
    file = decode_text(f"on: {on}\njobs: {jobs}")
    assert file.refused == []
    called = {IMAGE: decode_text(CALLED, IMAGE).workflow}
    pipelines = divide(file.workflow, {}, called.get, "my-org/shop", "main")
    return {pipeline.label: list(pipeline.graph.nodes) for pipeline in pipelines}


@pytest.mark.parametrize(
    ("on", "jobs", "expected"),
    [
        ("[push, pull_request]", "{test: {runs-on: x, steps: [{run: make}]}}", {"": ["test"]}),
        (
            "{push: {branches: [main]}, pull_request: }",
            "{test: {runs-on: x, steps: [{run: make}]}, ship: {if: github.event_name == 'push', runs-on: x, steps: [{run: a}]}}",
            {"push": ["test", "ship"], "pull_request": ["test"]},
        ),
        # The condition of a step and a switch such as `push` also differ by event.
        (
            "{push: {branches: [main]}, pull_request: }",
            "{a: {runs-on: x, steps: [{if: \"github.ref == 'refs/heads/main'\", run: make}]}}",
            {"push": ["a"], "pull_request": ["a"]},
        ),
        (
            "{push: {branches: [main]}, pull_request: }",
            "{a: {runs-on: x, steps: [{uses: a/b@v1, with: {push: \"${{ github.event_name == 'push' }}\"}}]}}",
            {"push": ["a"], "pull_request": ["a"]},
        ),
        # These have the secrets of the repository.
        (
            "[pull_request, pull_request_target]",
            "{a: {runs-on: x, steps: [{run: make}]}}",
            {"pull_request": ["a"], "pull_request_target": ["a"]},
        ),
        # A job that needs a skipped one is skipped, unless its condition says otherwise.
        (
            "{push: {branches: [main]}}",
            (
                "{a: {if: github.ref == 'x', runs-on: x, steps: [{run: a}]}, b: {needs: a, runs-on: x, steps: [{run: b}]},"
                " c: {needs: a, if: always(), runs-on: x, steps: [{run: c}]}}"
            ),
            {"": ["c"]},
        ),
        # The jobs of a called workflow, with the inputs of the call.
        (
            "{push: {branches: [main]}, pull_request: }",
            "{image: {uses: ./.github/workflows/image.yml, with: {publish: \"${{ github.event_name == 'push' }}\"}}}",
            {"push": ["image", "image/make", "image/push"], "pull_request": ["image", "image/make"]},
        ),
    ],
)
def test_division_by_event(on, jobs, expected):
    """A label is necessary only if the events differ."""
    assert pipelines_of(on, jobs) == expected


@pytest.mark.parametrize(
    ("on", "condition", "runs"),
    [
        ("create", "github.ref_type == 'tag'", True),
        ("create", "github.event.ref_type == 'branch'", True),
        ("deployment", "github.ref_type == 'tag'", True),
        ("deployment", "github.ref == ''", True),
        ("deployment_status", "github.event.workflow_run.head_branch == 'main'", True),
        ("registry_package", "github.ref_type == 'tag'", True),
        ("package_scanned", "github.event.release.draft && github.ref_type == 'tag'", True),
        ("workflow_call", "github.event_name == 'release' && github.event.release.name", True),
        ("workflow_call", "github.head_ref == 'next'", True),
        ("{workflow_run: {workflows: ['Build *']}}", "github.event.workflow_run.name == 'Build web'", True),
        ("{repository_dispatch: {types: ['site.*']}}", "github.event.action == 'site.ready'", True),
        # Filters that are empty, or that the event ignores
        ("{push: {branches: }}", "github.ref == 'refs/heads/main'", True),
        ("{push: {branches: , tags: [v1]}}", "github.ref == 'refs/heads/main'", True),
        ("{release: {types: }}", "github.event.action == 'published'", True),
        ("{deployment: {types: [production]}}", "github.event.action == 'created'", True),
        # Unusual runs: a label after the merge, a call from another repository, another default branch
        ("{pull_request: {types: [labeled]}}", "github.event.pull_request.merged", True),
        ("{push: , workflow_call: {inputs: {ship: {type: boolean}}}}", "inputs.ship", True),
        ("{schedule: [{cron: 0 0 * * *}]}", "github.ref == 'refs/heads/develop'", True),
        ("{schedule: [{cron: 0 0 * * *}]}", "startsWith(github.ref, 'refs/tags/')", False),
        ("issue_comment", "github.ref_type == 'tag'", False),
        ("merge_group", "github.ref == 'refs/heads/main'", False),
        ("pull_request", "github.event.pull_request.merged", False),
        ("push", "github.event.deployment.environment == 'production'", False),
    ],
)
def test_a_job_is_omitted_only_if_no_run_can_start_it(on, condition, runs):
    pipelines = pipelines_of(on, f'{{ship: {{if: "{condition}", runs-on: x, steps: [{{run: make}}]}}}}')
    assert (["ship"] in pipelines.values()) == runs


def test_an_unusual_run_is_no_pipeline_if_usual_runs_reach_all_steps():
    """A schedule uses the default branch, so only a person can start the job for another branch."""
    jobs = "{a: {runs-on: x, steps: [{run: a}]}, b: {if: github.ref_name == 'next', runs-on: x, steps: [{run: b}]}}"
    on = "{workflow_dispatch: , workflow_call: , schedule: [{cron: 0 0 * * *}]}"
    assert pipelines_of(on, jobs) == {"workflow_dispatch": ["a", "b"], "schedule": ["a"]}
