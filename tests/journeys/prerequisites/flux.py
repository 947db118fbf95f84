"""A company with Flux, a HelmRelease and image automation. Its repositories are private, and a tag starts a release.

Its cluster has Flagger, so it pastes the printed Canary and ban instead of step 2 of the starter.
"""

from pathlib import Path

from tests.helpers.repositories import git
from tests.journeys.prerequisites.company import DIGEST, Company, History
from tests.journeys.terminal import Output

TEMPLATES = "fleet/charts/ledger/templates"
PRODUCTION = "fleet/apps/production/ledger-values.yaml"
RENAME = "ledger/migrations/00003_rename_email.sql"
VALUES = {"INGRESS": "ledger", "NUMBER": "{{ .Values.replicaCount }}", "PORT": "80", "TARGET_PORT": "http"}


def follow_advice(folder: Path) -> History:
    """Create both repositories in a folder, and follow the advice until the service has five ✓."""
    company = Company(folder, "flux", "tidewater/ledger", "tidewater/fleet", VALUES)
    _tag_running_release(company)
    with company.hosted_privately():
        company.start("ledger")
        _expand_first(company)
        _deploy_by_digest(company, company.follow_starter("signatures.release_signs_digest", 1, instructions=1))
        _roll_out(company)
        company.follow_starter("signatures.admission_policy", 3)
        with company.fixing("rollouts.deployments_forbidden") as fix:
            company.paste("fleet/cluster/rollouts-only.yaml", fix.block)
            company.commit("Ban other Deployments")
    return company.list_commits()


def _tag_running_release(company: Company) -> None:
    """The last migration is not released yet."""
    git(company.application, "add", ".", f":!{RENAME.partition('/')[2]}")
    git(company.application, "commit", "-q", "-m", "Release 1.8.2")
    git(company.application, "tag", "v1.8.2")


def _expand_first(company: Company) -> None:
    with company.fixing("migrations.expand_contract") as fix:
        assert "add any replacement. Remove the old one in a later release" in fix
        (company.folder / RENAME).unlink()
        migration = "-- +goose Up\nSET lock_timeout = '5s';\nALTER TABLE entries ADD COLUMN contact text;"
        company.paste("ledger/migrations/00003_add_contact.sql", migration)


def _deploy_by_digest(company: Company, step: Output) -> None:
    """Follow the note and the instruction of step 1."""
    assert "as `image.digest` of a chart" in step
    marker = step.find(r"end it with `([^`]+)`").replace("NAMESPACE:POLICY", "flux-system:ledger")
    company.replace(PRODUCTION, r"^(?=    ingress:)", f"      digest: {DIGEST} {marker}\n")
    policy = step.find(r"Set `([^`]+)` in the ImagePolicy")
    company.replace("fleet/clusters/production/image-automation.yaml", r"^(?=  policy:)", f"  {policy}\n")
    company.commit("Deploy the signed image by its digest")
    company.audit()


def _roll_out(company: Company) -> None:
    service = f"{TEMPLATES}/service.yaml"
    with company.fixing("rollouts.production_uses_rollouts") as fix:
        annotation = fix.find(r"First, release only the annotation `([^`]+)` on the Service")
        company.replace(service, r"^metadata:$", f"metadata:\n  annotations:\n    {annotation}")
        _release_chart(company, "0.4.0", "Keep the Service")
        assert "In the next release, add the Canary, and remove the Service from your files" in fix
        company.paste(f"{TEMPLATES}/canary.yaml", fix.block)
        (company.folder / service).unlink()
        _release_chart(company, "0.5.0", "Add the Canary, and remove the Service from the chart")
        key = fix.find(r"In a later release, remove `(\w+)` from the Deployment")
        company.replace(f"{TEMPLATES}/deployment.yaml", rf"^  {key}: .*\n", "")
        _release_chart(company, "0.6.0", "Remove the replicas from the Deployment")


def _release_chart(company: Company, version: str, subject: str) -> None:
    company.replace("fleet/charts/ledger/Chart.yaml", r"^version: .*", f"version: {version}")
    company.commit(subject)
