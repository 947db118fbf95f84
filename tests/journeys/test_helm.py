"""A team on GitHub Enterprise deploys a Helm chart to staging, and after an approval to production."""

import pytest

from tests import real
from tests.journeys import adoption, answers, fixes, journey, nights, plans, pull_requests
from tests.journeys.team import ACTIONS, Change, Team
from tests.servers.github import deployments
from tests.servers.github.environments import Environment
from tests.servers.github.world import Protection

DEPLOY = ".github/workflows/deploy.yml"
HOTFIX = """\
on: workflow_dispatch
jobs:
  hotfix:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: mkdir -p ~/.kube && echo "$CONFIG" > ~/.kube/config
        env:
          CONFIG: ${{ secrets.STAGING_KUBECONFIG }}
      - run: helm upgrade billing chart --namespace production --reuse-values
"""
LINT = """\
on: pull_request
permissions: {contents: read}
jobs:
  lint:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: golangci/golangci-lint-action@v8
"""
CHANGES = (
    Change("feat: run five replicas", {"chart/values-production.yaml": ("3", "5")}),
    Change("ci: run a linter", {".github/workflows/lint.yml": LINT}),
    Change("ci: update the build action", {DEPLOY: ("build-push-action@v6", "build-push-action@v7")}),
    Change(
        "ci: deploy faster",
        {DEPLOY: ("    environment: production\n", "")},
        "Production can be changed without an approval",
    ),
    Change("ci: add hotfixes", {".github/workflows/hotfix.yml": HOTFIX}, "hotfix.yml/hotfix"),
    Change(
        "ci: allow a command before the deployment",
        {DEPLOY: ("      - run: >-\n", "      - run: ${{ vars.PRE_DEPLOY }}\n      - run: >-\n")},
        "uses `vars.PRE_DEPLOY` as a command",
    ),
)


def prepare(world, repository):
    """Administrators can skip the review, people can approve their own deployment, and every branch gets the keys."""
    repository.protections = [Protection("main", approvals=1, checks=[("test", ACTIONS)])]
    repository.environments = [Environment("staging", 70), Environment("production", 71, ["developers"], True)]
    repository.stored["secrets", "repository"] = {"PROD_KUBECONFIG": "", "STAGING_KUBECONFIG": ""}


def deploy(repository, time, author, reviewer):
    deployments.deploy(repository, author, reviewer, time)


TEAM = Team("helm", "acme/billing", "enterprise", prepare=prepare, deploy=deploy, jobs=("deploy.yml/production",))


@pytest.mark.slow
@pytest.mark.helm
def test_helm_with_an_approval_gate(tmp_path):
    real.needs_helm()
    with journey.start(TEAM, tmp_path) as team:
        adoption.work_for_months(team)
        team.run("auditor init", 0)
        adoption.uncomment(team, "To report these findings without failing, uncomment the next two lines.")
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 1)
        assert audit.people == {"billing": "✕"}
        assert "Then a change needs 2 people." in plans.follow_plan(team, audit)

        report = team.run("auditor audit -v", 1)
        assert report.people == {"billing": "✓"}
        production = team.remote.environments[1]
        assert 'Turn on "Prevent self-review" under Settings > Environments > production of acme/billing.' in report
        production.self_review = False
        assert 'turn off "Allow administrators to bypass configured protection rules"' in report
        production.administrators_bypass = False
        fixes.add_code_owners(team, report)

        adoption.automate(team)
        answers.confirm_bypass_lists(team)
        pull_requests.check_changes(team, CHANGES)
        assert nights.see_off_leaver(team).people == {"billing": "✓"}
        nights.export_and_verify(team)
