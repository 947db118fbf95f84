"""An application builds and signs its image, and proposes the digest to the repository that Argo CD deploys. A hook
migrates the database. No job deploys, so the pull request is the only gate."""

import json
import shutil
from dataclasses import replace

import pytest

from tests.helpers import screen
from tests.journeys import journey
from tests.journeys.clone import Clone
from tests.journeys.team import ACTIONS, Team
from tests.servers.github import compliant, history
from tests.servers.github.environments import Environment

PROMOTION = "boxoffice/tickets#ship.yml/propose"
REMAINING = {"attestations.isolated_builder", "pipelines.failure_notified"}
"""The findings that remain for a ready service. Their fixes need no job that deploys."""


def prepare(world, tickets):
    clusters = history.repository(world, CLUSTERS.repository, teams={"developers": "write"})
    for repository in (tickets, clusters):
        repository.rulesets = [compliant.ruleset(("test", ACTIONS)), replace(compliant.tags(), bypass_actors=[])]
        repository.settings = {"squash_merge_commit_title": "PR_TITLE"}
    tickets.private = False  # so that `actions/attest` uses the public Sigstore, which the policy trusts
    tickets.environments = [Environment("promotion", 71, refs=["main"], administrators_bypass=False)]
    tickets.stored["secrets", "promotion"] = {"PROMOTER_KEY": ""}


CLUSTERS = Team("argocd/clusters", "boxoffice/clusters", "enterprise")
TICKETS = Team("argocd/tickets", "boxoffice/tickets", "enterprise", prepare=prepare)


@pytest.fixture
def company(tmp_path):
    """The company after a reviewed change in each repository. Its terminal is in the folder of both clones."""
    with journey.start(TICKETS, tmp_path) as team:
        clones = (team.clone, Clone(CLUSTERS, team.world, tmp_path / "clusters"))
        for days in (100, 50):
            team.clone.wait(days=days)
            for clone in clones:
                clone.append("README.md", "A note.\n")
                clone.merge(clone.propose("docs: add a note", "ada"), "bo")
        shutil.copy(TICKETS.folder.parent / "auditor.yaml", tmp_path)
        team.terminal.folder = tmp_path
        yield team


def audit(company):
    """Return the text of an audit, and the status and resource of each control that fails or is unknown."""
    output = company.run("auditor audit --format text --format json=report.json")
    results = json.loads((company.folder / "report.json").read_bytes())["results"]
    unmet = (each for each in results if each["status"] not in {"pass", "not_applicable"})
    return output, {each["control"]: (each["status"], each["subject"]) for each in unmet}


def explain(company, name):
    return company.run(f"auditor explain --report report.json {name}", 0)


def assert_ready(company, output):
    assert screen.read_marks(output.text) == {"tickets": "✓✓✓✓✓✓"}
    assert "Services: 1 of 1 ready" in output
    assert "clusters changes production, but runs no service. ✓ 2 people" in explain(company, "clusters")


def review_rule(company):
    ruleset, _ = company.world.repositories[CLUSTERS.repository].rulesets
    return next(rule["parameters"] for rule in ruleset.rules if rule["type"] == "pull_request")


@pytest.mark.slow
def test_a_company_with_argo_cd_is_ready(company):
    output, unmet = audit(company)
    assert_ready(company, output)
    assert set(unmet) == REMAINING


@pytest.mark.slow
def test_two_approvals_of_the_pull_request_are_the_gate_of_the_default_process(company):
    path = company.folder / "auditor.yaml"
    path.write_text(path.read_text().replace("process: reviewed\n", ""))
    output, unmet = audit(company)
    assert unmet["duties.gate_quorum"] == ("fail", PROMOTION)
    assert "Require 2 approvals for `boxoffice/clusters@main`" in output

    review_rule(company)["required_approving_review_count"] = 2
    output, unmet = audit(company)
    assert_ready(company, output)
    assert set(unmet) == REMAINING


@pytest.mark.slow
def test_a_deployed_branch_without_a_required_review_fails(company):
    review_rule(company).update(
        required_approving_review_count=0, require_code_owner_review=False, require_last_push_approval=False
    )
    output, unmet = audit(company)
    assert unmet["branches.approvals_required"] == ("fail", "boxoffice/clusters@main")
    assert "Services: 0 of 1 ready" in output
    assert "✕ 2 people" in explain(company, "clusters")


@pytest.mark.slow
def test_the_key_of_the_app_needs_an_environment(company):
    company.clone.edit({".github/workflows/ship.yml": ("    environment: promotion\n", "")})
    company.merge("ci: propose without an environment")
    company.remote.stored = {("secrets", "repository"): {"PROMOTER_KEY": ""}}
    output, unmet = audit(company)
    assert unmet["duties.production_gated"] == ("fail", PROMOTION)
    assert output.people == {"tickets": "✕"}
    assert "Move `PROMOTER_KEY` to environment" in explain(company, "tickets")
