"""Teams follow the starter and the printed advice until they meet the five prerequisites."""

import pytest

from tests import real
from tests.helpers.repositories import git
from tests.journeys.prerequisites import argocd, flux, github_actions, gocdnext


@pytest.mark.slow
@pytest.mark.parametrize("team", [github_actions, gocdnext], ids=["github_actions", "gocdnext"])
def test_the_advice_leads_to_five_marks(team, tmp_path):
    """No fix leads in a circle, and the result avoids the settings with which real controllers stop a release."""
    real.needs_helm()
    repository = team.follow_advice(tmp_path)
    files = [*repository.rglob("*.y*ml"), *repository.rglob("*.sh")]
    lines = [line for file in files for line in file.read_text().splitlines()]
    text = "\n".join(line.partition("# ")[0] for line in lines)
    assert [word for word in ("FILL_IN_", "--wait", "600s", "image: anchore/syft") if word in text] == []
    needed = ("rollbackWindow", "or vector(0)", "--timeout 36m", "background: {enabled: false}", "gitCommit")
    assert [word for word in needed if word not in text] == []


@pytest.mark.slow
@pytest.mark.parametrize("company", [argocd, flux], ids=["argocd", "flux"])
def test_the_advice_leads_a_gitops_company_to_five_marks(company, tmp_path):
    """The commit that adds the Rollout or Canary changes neither the image nor the `replicas` of the Deployment."""
    real.needs_helm()
    history = company.follow_advice(tmp_path)
    texts = [file.read_text() for file in history.manifests.parent.rglob("*.y*ml")]
    assert [word for word in ("FILL_IN_", "my-org", "actions/attest@") if any(word in text for text in texts)] == []
    [commit] = [each for each in history.commits if each.subject.startswith(("Follow step 2", "Add the Canary"))]
    changes = git(history.manifests, "show", "--format=", "--unified=0", commit.sha)
    assert [word for word in ("sha256:", " replicas:") if word in changes] == []
