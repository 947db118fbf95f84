"""CircleCI builds the images of an application, and Argo CD deploys them from a GitOps repository. That repository has
the auditor.yaml for both, although the token of its check cannot read the application."""

from urllib.parse import urlsplit

import pytest

from auditor.collectors.github import archives
from tests.journeys import adoption, answers, fixes, journey, nights, plans, pull_requests
from tests.journeys.clone import Clone
from tests.journeys.team import Change, Team
from tests.servers.github import history
from tests.servers.github.world import Key, Protection

PRODUCTION, APPLICATION = "apps/api/production/kustomization.yaml", "argocd/api-production.yaml"
TAG = "3f2a9c1d7b6e4f5a8c9d0e1f2a3b4c5d6e7f8a9b"
APPLY = """\
on: workflow_dispatch
jobs:
  apply:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: mkdir -p ~/.kube && echo "$CONFIG" > ~/.kube/config
        env:
          CONFIG: ${{ secrets.PROD_KUBECONFIG }}
      - run: kubectl apply --namespace production -k apps/api/production
"""
CHANGES = (
    Change("feat: release the api", {PRODUCTION: (TAG, TAG[::-1])}),
    Change("feat: run three replicas", {"apps/api/base/deployment.yaml": ("replicas: 2", "replicas: 3")}),
    Change("test: keep manual edits in staging", {"argocd/api-staging.yaml": ("selfHeal: true", "selfHeal: false")}),
    Change("fix: deploy a hotfix", {APPLICATION: ("Revision: main", "Revision: hotfix")}, "The rules for `hotfix`"),
    Change(
        "ci: apply without Argo CD", {".github/workflows/apply.yml": APPLY}, "Unreviewed code from any branch can run"
    ),
    Change("chore: remove the code owners", {".github/CODEOWNERS": "# none\n"}, "has no code owner"),
)


def prepare(world, repository):
    """CircleCI pushes to the unprotected GitOps repository. Administrators can skip the review of the application."""
    repository.keys = [Key("CircleCI", 5, read_only=False, added_by="dan")]
    rule = Protection("main", approvals=1, checks=[("ci/circleci: test", None)])
    history.repository(world, API.repository, teams={"developers": "write"}, protections=[rule])


API = Team("circleci-argocd/api", "tidewater/api", "team")
TEAM = Team("circleci-argocd/gitops", "tidewater/gitops", "team", prepare=prepare, checks={})


@pytest.mark.slow
def test_circleci_with_argo_cd(tmp_path, monkeypatch):
    # The repositories on the simulated server are those of the clones, whose remotes name github.com.
    monkeypatch.setattr(archives, "urlsplit", lambda url: urlsplit(url)._replace(netloc="github.com"))
    with journey.start(TEAM, tmp_path) as team:
        Clone(API, team.world, tmp_path / "api")
        adoption.work_for_months(team)
        assert "1 entry in `services` is a comment." in team.run("auditor init --github 'tidewater/*'", 0)
        team.clone.edit(
            {"auditor.yaml": ("  # tidewater/api:\n  #   deployed_by", "  tidewater/api:\n    deployed_by")}
        )
        adoption.uncomment(team, "If the review is your approval, uncomment the next line.")
        adoption.uncomment(team, "To report these findings without failing, uncomment the next two lines.")
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 1)
        assert audit.people == {"api": "✕"}
        assert "Then a change needs 2 people." in plans.follow_plan(team, audit)
        plan = plans.follow_plan(team, team.run("auditor audit", 1))
        assert "The deploy key `CircleCI` can then not push to `main`." in plan
        assert "Then a change needs 2 people." in plan

        report = team.run("auditor audit -v", 1)
        fixes.add_code_owners(team, report)
        adoption.automate(team)
        answers.confirm_bypass_lists(team)
        pull_requests.check_changes(team, CHANGES)

        nights.list_leaver(team, "dan")
        nights.assert_names_leaver(nights.run_night(team, 1), "dan")
        nights.remove_account(team, "dan")
        assert "tidewater/gitops/settings/keys Fix: Remove this account, invitation or key." in nights.run_night(
            team, 1
        )
        team.remote.keys.clear()
        assert nights.run_night(team).people == {"api": "✓"}
        nights.export_and_verify(team)
