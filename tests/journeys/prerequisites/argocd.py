"""A company with Argo CD and Kustomize overlays. Each merge builds an image, and proposes it for production.

The service has an autoscaler, a Redis, and a hook that reverts its migration.
"""

from pathlib import Path

from tests.journeys.prerequisites.company import Company, History
from tests.journeys.starter.teams import METRICS

BASE, PRODUCTION = "gitops/apps/checkout/base", "gitops/apps/checkout/overlays/prod"


def follow_advice(folder: Path) -> History:
    """Create both repositories in a folder, and follow the advice until the service has five ✓."""
    company = Company(folder, "argocd", "larkspur/checkout", "larkspur/gitops", {})
    company.start("checkout-prod")
    _migrate_forward(company)
    company.follow_starter("signatures.release_signs_digest", 1)
    _pin_image(company)
    company.follow_starter("rollouts.production_uses_rollouts", 2, *METRICS)
    company.follow_starter("signatures.admission_policy", 3)
    return company.list_commits()


def _migrate_forward(company: Company) -> None:
    with company.fixing("migrations.forward_only") as fix:
        assert "delete the Job if it does nothing else" in fix
        (company.folder / BASE / "migrate-undo.yaml").unlink()
        company.replace(f"{BASE}/kustomization.yaml", r"^  - migrate-undo.yaml\n", "")
        company.commit("Remove the hook that reverts migrations")


def _pin_image(company: Company) -> None:
    with company.fixing("digests.workloads_by_digest") as fix:
        key = fix.find(r"set the digest instead of `(\w+)`")
        company.paste(f"{PRODUCTION}/kustomization.yaml", fix.block, rf"^ *{key}: .*")
        company.commit("Deploy the signed image by its digest")
