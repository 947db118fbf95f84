"""Teams with Argo CD, Flux or Flagger get the fixes and guides for these tools."""

import shutil

import pytest

from auditor.cli import run
from auditor.cli.explain.release_guide import read_guide
from auditor.reports import json
from auditor.reports.text.prerequisite_guides import GUIDES, SYNCED_GUIDES
from tests import auditing, real
from tests.helpers.repositories import git

COMPANIES = {"argocd": ("larkspur", "gitops"), "flux": ("tidewater", "fleet")}
INSTALLATIONS = {
    "argocd": ("argocd/kyverno.yaml", "chart: kyverno"),
    "flux": ("infrastructure/controllers/flagger.yaml", "chart: flagger"),
}


def audit(tmp_path, company, installed=""):
    """Audit the manifests of a company. `installed` takes the place of another chart."""
    owner, name = COMPANIES[company]
    folder = shutil.copytree(auditing.FIXTURES / "journeys/gitops" / company / name, tmp_path / name)
    if installed:
        file, chart = folder / INSTALLATIONS[company][0], INSTALLATIONS[company][1]
        file.write_text(file.read_text().replace(chart, f"chart: {installed}"))
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", f"https://github.com/{owner}/{name}.git")
    (folder / "auditor.yaml").write_text(f"scope: {{production: {{images: ['ghcr.io/{owner}/*']}}}}\n")
    return auditing.audit(folder)


def list_findings(tmp_path, company, installed):
    """Return the findings for the missing rollout and for the missing ban."""
    real.needs_helm()
    findings = {each.control: each.findings[0] for each in audit(tmp_path, company, installed).results if each.findings}
    return findings["rollouts.production_uses_rollouts"], findings["rollouts.deployments_forbidden"]


@pytest.mark.parametrize(("company", "words"), [("argocd", "Prune=false"), ("flux", "helm.sh/resource-policy: keep")])
def test_a_team_with_flagger_gets_a_canary_and_a_ban_that_admits_it(tmp_path, company, words):
    rollout, ban = list_findings(tmp_path, company, "flagger")
    assert "\nkind: Canary\n" in rollout.example
    assert words in rollout.fix
    assert "-primary" in ban.example


@pytest.mark.parametrize("company", COMPANIES)
def test_a_team_without_flagger_gets_the_starter(tmp_path, company):
    for step, finding in zip((2, 3), list_findings(tmp_path, company, "metrics-server"), strict=True):
        assert (f"`auditor init --starter {step}`" in finding.fix, finding.example) == (True, "")


def test_the_guide_of_a_prerequisite_has_no_steps_for_a_pipeline(tmp_path, capsys):
    (tmp_path / "report.json").write_text(json.render(audit(tmp_path, "argocd")))
    for family in GUIDES:
        run(["explain", family, "--report", str(tmp_path / "report.json")])
        page, guide = " ".join(capsys.readouterr().out.split()), SYNCED_GUIDES.get(family, GUIDES[family])
        assert [step for step in (*GUIDES[family].steps, *guide.steps) if (step in page) != (step in guide.steps)] == []
        assert all(map(read_guide, guide.sections))
