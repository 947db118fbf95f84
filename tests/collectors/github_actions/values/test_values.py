"""Values that steps receive: inputs of the run, lists with several lines, and hosts."""

import pytest

TAGS = """
on: {push: {branches: [main, dev]}}
env: {TAGS: "type=ref,event=branch\\ntype=sha"}
jobs:
  image:
    runs-on: ubuntu-24.04
    steps:
      - {id: meta, uses: docker/metadata-action@v6, with: {images: shop, tags: "${{ env.TAGS }}"}}
      - {uses: docker/build-push-action@v7, with: {push: true, tags: "${{ steps.meta.outputs.tags }}"}}
"""

CHOICE = """
on: {workflow_dispatch: {inputs: {target: {type: choice, options: [qa, production]}, force: {type: boolean}}}}
jobs:
  deploy:
    environment: "${{ github.event.inputs.target }}"
    if: github.event.inputs.force == 'true'
    runs-on: ubuntu-24.04
    steps: [{run: "helm upgrade shop ./chart"}]
"""

DATABASE = """
on: push
jobs:
  test:
    environment: production
    runs-on: ubuntu-24.04
    services: {db: {image: "postgres:18"}}
    steps:
      - {run: "%s", env: {PGHOST: localhost}}
"""


def test_an_input_can_have_several_lines(collect_jobs):
    """A variable or the default of another input contains the complete list."""
    (job,) = collect_jobs(TAGS)
    assert {publish.tag for publish in job.publishes} == {"main", "dev", "sha-{{sha}}"}


def test_an_unknown_scanner_may_be_a_check(collect_jobs):
    """The other checks of the job are known."""
    jobs = collect_jobs("on: push\njobs: {a: {runs-on: x, steps: [{uses: my-org/scan-image@v1}, {run: npm test}]}}")
    assert [check.of for check in jobs[0].checks] == ["tests"]
    assert [(gap.kind, gap.line) for gap in collect_jobs.gaps] == [("job.checks.of", 2)]


def test_the_event_contains_the_inputs(collect_jobs):
    """`github.event.inputs` contains the same values as `inputs`, but booleans are texts."""
    assert {job.environment for job in collect_jobs(CHOICE)} == {"qa", "production"}


@pytest.mark.parametrize(
    ("script", "verbs"), [("psql -f clean.sql", []), ("ssh -L 5432:db:5432 bastion; psql -f clean.sql", ["migrate"])]
)
def test_a_database_beside_the_job_is_not_production(collect_jobs, script, verbs):
    """With a tunnel, the database at `localhost` may be another one."""
    (job,) = collect_jobs(DATABASE % script)
    assert [touch.verb for touch in job.touches if touch.tool == "psql"] == verbs


@pytest.mark.parametrize(
    ("name", "is_known"), [("add-issue-to-project", True), ("label-release", False), ("ci", False)]
)
def test_a_called_workflow_that_manages_issues_deploys_nothing(collect_jobs, name, is_known):
    """A workflow with another name may deploy, because it receives secrets."""
    call = f"uses: my-org/shared/.github/workflows/{name}.yml@main, secrets: inherit"
    (job,) = collect_jobs(f"on: issues\njobs: {{call: {{{call}}}}}")
    assert (job.touches is not None) is is_known
