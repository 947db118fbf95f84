"""A team on GitHub's Team plan deploys each merge to Amazon ECS. Its private repository cannot have an approval gate."""

import pytest

from tests.journeys import adoption, answers, fixes, journey, nights, plans, pull_requests
from tests.journeys.team import Change, Team
from tests.servers.github import deployments

DEPLOY = ".github/workflows/deploy.yml"
DEPENDABOT = "version: 2\nupdates:\n  - {package-ecosystem: npm, directory: /, schedule: {interval: weekly}}\n"
COMMAND = """\
on: issue_comment
jobs:
  restart:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - run: aws ecs update-service --cluster production --service "${{ github.event.comment.body }}"
        env:
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
"""
CHECKOUT = "      - uses: actions/checkout@v4\n"
CHANGES = (
    Change("feat: give the task more memory", {"deploy/task-definition.json": ('"512"', '"1024"')}),
    Change("ci: update the dependencies weekly", {".github/dependabot.yml": DEPENDABOT}),
    Change("ci: run one deployment at a time", {DEPLOY: ("jobs:\n", "concurrency: production\njobs:\n")}),
    Change(
        "ci: deploy a chosen branch",
        {
            DEPLOY: [
                ("  workflow_dispatch:\n", "  workflow_dispatch:\n    inputs:\n      ref: {type: string}\n"),
                (CHECKOUT, CHECKOUT + "        with:\n          ref: ${{ inputs.ref }}\n"),
            ]
        },
        "uses the code of `inputs.ref`",
    ),
    Change("ci: restart with a comment", {".github/workflows/restart.yml": COMMAND}, "github.event.comment.body"),
    Change(
        "ci: deploy pull requests early",
        {
            DEPLOY: [
                ("  workflow_dispatch:\n", "  pull_request_target:\n"),
                (CHECKOUT, CHECKOUT + "        with:\n          ref: ${{ github.event.pull_request.head.sha }}\n"),
            ]
        },
        "pull_request_target",
    ),
)


def prepare(world, repository):
    """The branch has no rules, and every branch gets the keys."""
    repository.stored["secrets", "repository"] = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}


def deploy(repository, time, author, _):
    """Only a job with an environment leaves a record."""
    if b"environment:" in repository.commits[repository.branches["main"]].files[DEPLOY]:
        deployments.deploy(repository, author, "", time)


TEAM = Team("ecs", "acme/orders", "team", prepare=prepare, deploy=deploy, jobs=("deploy.yml/deploy",))


@pytest.mark.slow
def test_each_merge_to_ecs_on_the_team_plan(tmp_path):
    with journey.start(TEAM, tmp_path) as team:
        adoption.work_for_months(team)
        team.run("auditor init", 0)
        adoption.uncomment(team, "If the review is your approval, uncomment the next line.")
        adoption.uncomment(team, "To report these findings without failing, uncomment the next two lines.")
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 1)
        assert audit.people == {"orders": "✕"}
        assert "Then a change needs 2 people." in plans.follow_plan(team, audit)

        report = team.run("auditor audit -v", 1)
        assert report.people == {"orders": "✓"}
        fixes.turn_on(team, report, "Restrict deletions", "Block force pushes")
        fixes.add_code_owners(team, report)

        adoption.automate(team)
        answers.confirm_bypass_lists(team)
        pull_requests.check_changes(team, CHANGES)
        assert nights.see_off_leaver(team).people == {"orders": "✓"}
        nights.export_and_verify(team)
