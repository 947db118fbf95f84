"""Vercel deploys the site of a team on GitHub's Team plan. No workflow changes production."""

from unittest import mock

import pytest

from tests.journeys import adoption, answers, fixes, journey, nights, plans, pull_requests
from tests.journeys.team import Change, Team
from tests.servers.github import platforms
from tests.servers.github.world import App, Protection

TEST = ".github/workflows/test.yml"
PROMOTE = """\
on: workflow_dispatch
jobs:
  promote:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: npx vercel deploy --prod --token "$VERCEL_TOKEN"
        env:
          VERCEL_TOKEN: ${{ secrets.VERCEL_TOKEN }}
"""
APPROVE = """\
on: pull_request_target
permissions: {contents: write, pull-requests: write}
jobs:
  approve:
    runs-on: ubuntu-latest
    steps:
      - run: gh pr review --approve "$NUMBER" && gh pr merge --squash "$NUMBER"
        env:
          GH_TOKEN: ${{ secrets.BOT_TOKEN }}
          NUMBER: ${{ github.event.number }}
"""
CHANGES = (
    Change("feat: greet the visitors", {"app/page.js": ("Welcome", "Hello")}),
    Change("feat: use clean URLs", {"vercel.json": ("}", ', "cleanUrls": true}')}),
    Change(
        "ci: build the site", {TEST: ("      - run: npm test\n", "      - run: npm test\n      - run: npm run build\n")}
    ),
    Change("ci: deploy on request", {".github/workflows/promote.yml": PROMOTE}, "promote.yml/promote"),
    Change("ci: merge automatically", {".github/workflows/approve.yml": APPROVE}, "approve.yml/approve"),
    Change("chore: remove the code owners", {".github/CODEOWNERS": "# none\n"}, "CODEOWNERS"),
)


def prepare(world, repository):
    """Pull requests need no approval. The App of Vercel can write."""
    repository.protections = [Protection("main", approvals=0)]
    writes = ("administration", "checks", "contents", "deployments", "pull_requests", "statuses")
    world.apps["vercel"] = App("vercel", 8329, "acme", dict.fromkeys(writes, "write"))


def deploy(repository, time, *_):
    platforms.vercel(repository, time)


TEAM = Team("vercel", "acme/site", "team", prepare=prepare, deploy=deploy)


@pytest.mark.slow
def test_vercel(tmp_path):
    with journey.start(TEAM, tmp_path) as team:
        adoption.work_for_months(team)
        team.run("auditor init", 0)
        assert "deployed_by: Vercel" in team.clone.read("auditor.yaml")
        adoption.uncomment(team, "If the review is your approval, uncomment the next line.")
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 1)
        assert audit.people == {"site": "✕"}
        assert "Then a change needs 2 people." in plans.follow_plan(team, audit)

        report = team.run("auditor audit -v", 1)
        assert report.people == {"site": "✓"}
        fixes.add_code_owners(team, report)

        with mock.patch.dict(team.terminal.variables, GITHUB_TOKEN=""):
            refusal = team.run("auditor baseline", 2)
        assert "auditor-baseline.yaml was not written, because `sources.github` could not be read" in refusal
        assert not team.clone.has_changes

        adoption.automate(team)
        answers.confirm_bypass_lists(team)
        pull_requests.check_changes(team, CHANGES)
        assert nights.see_off_leaver(team).people == {"site": "✓"}
        nights.export_and_verify(team)
