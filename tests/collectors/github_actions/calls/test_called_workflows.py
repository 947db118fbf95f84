"""Jobs of called workflows."""

from auditor.analysis.production.mentions import Mentions

DEPLOY = """
on: {workflow_call: {inputs: {environment: {type: string}}}}
jobs:
  apply:
    runs-on: ubuntu-24.04
    permissions: {id-token: write}
    steps:
      - {uses: aws-actions/configure-aws-credentials@v6, with: {role-to-assume: "arn:aws:iam::123456789012:role/x"}}
      - run: terraform apply
"""
RELEASE = """
on:
  push: {branches: [main]}
  workflow_dispatch: {inputs: {environment: {type: choice, options: [dev, prod]}}}
jobs:
  deploy:
    uses: ./.github/workflows/deploy.yml
    with: {environment: "${{ inputs.environment || 'dev' }}"}
"""


def test_events_with_other_targets_are_separate(collect_jobs):
    """Only a manual run changes production. The fix needs the input that contains the target."""
    jobs = collect_jobs(RELEASE, deploy=DEPLOY)
    assert [(job.pipeline.partition("#")[2], job.touches[0].environment, job.target_input) for job in jobs] == [
        ("release.yml (push)", "dev", "environment"),
        ("release.yml (workflow_dispatch)", "prod", "environment"),
    ]


def test_a_caller_without_permissions_limits_nothing(collect_jobs):
    """The called workflow can request OIDC tokens."""
    assert {job.authentication for job in collect_jobs(RELEASE, deploy=DEPLOY)} == {"identity"}


def test_checks_of_an_unread_workflow(collect_jobs):
    """The called workflow may test and build the code."""
    (job,) = collect_jobs("on: pull_request\njobs: {test: {uses: my-org/ci/.github/workflows/test.yml@main}}")
    assert job.checks is None


def test_an_input_names_the_target_in_a_shared_cluster(collect_jobs):
    """The name of the cluster does not show whether the job changes staging or production."""
    deploy = DEPLOY.replace("terraform apply", "kubectl --context services apply -f app.yaml")
    jobs = collect_jobs(RELEASE, deploy=deploy)
    assert [(job.touches[0].environment, job.touches[0].cluster) for job in jobs] == [
        ("dev", "services"),
        ("prod", "services"),
    ]
    mentions = Mentions()
    mentions.add_jobs(jobs)
    assert mentions.assume_production([], whole=True).environments == ["prod"]


def test_the_default_of_an_input_can_be_an_expression(collect_jobs):
    deploy = DEPLOY.replace("{type: string}", "{type: string, default: '${{ github.event_name }}'}").replace(
        "terraform apply", "helm upgrade web ./chart -n ${{ inputs.environment }}"
    )
    release = "on: {push: {branches: [main]}}\njobs: {deploy: {uses: ./.github/workflows/deploy.yml}}"
    assert [job.touches[0].namespace for job in collect_jobs(release, deploy=deploy)] == ["push"]
