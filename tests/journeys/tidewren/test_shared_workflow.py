"""A job in a workflow of another repository gets its environment before the old secret is deleted."""

import pytest

from tests.journeys import journey
from tests.journeys.tidewren import company

CONFIGURATION = """\
organization: tidewren
process: reviewed
sources:
  github: {repositories: [tidewren/ledger, tidewren/workflows], files: true}
controls: {select: [duties.two_people_at_least]}
"""
WORKFLOW = ".github/workflows/deploy.yml"


@pytest.fixture
def tidewren(tmp_path):
    with journey.start(company.PORTAL, tmp_path) as team:
        team.clone.edit({"auditor.yaml": CONFIGURATION})
        yield team, company.clone_all(team)


def test_the_plan_of_a_service_pins_the_workflow_after_its_edit(tidewren):
    team, _ = tidewren
    words = team.run("auditor explain ledger", 0).words
    assert words.index("environment: production") < words.index("Pin `tidewren/workflows/")
    assert "to a commit that contains" not in words


def test_a_pinned_call_gets_the_commit_with_the_edit(tidewren):
    team, clones = tidewren
    clones["ledger"].edit({WORKFLOW: ("@main", f"@{clones['workflows'].remote.branches['main']}")})
    clones["ledger"].push("Pin the workflow", company.OWNER)
    for command, deletion in (("--edits", "Part 4:"), ("ledger", "delete the old secret")):
        words = team.run(f"auditor explain {command}", 0).words
        assert words.index("environment: production") < words.index("to a commit that contains") < words.index(deletion)


def test_a_renamed_secret_gets_its_own_name(tidewren):
    team, clones = tidewren
    clones["workflows"].edit({".github/workflows/helm.yml": ("secrets.KUBE_CONFIG", "secrets.cluster")})
    clones["ledger"].edit({WORKFLOW: ("secrets: inherit", 'secrets: {cluster: "${{ secrets.KUBE_CONFIG }}"}')})
    for name in ("workflows", "ledger"):
        clones[name].push("Pass the secret", company.OWNER)
    assert "passes `KUBE_CONFIG` under another name" in team.run("auditor explain --edits", 0)
