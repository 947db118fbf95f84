"""Bring Argo CD and Flux into each situation. Each CANARY stands for a secret.

To record situations: `python -m tests.controllers.deliveries.situations [NAME...]`.
"""

import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml

from tests import real
from tests.controllers.deliveries import manifests
from tests.controllers.deliveries.clusters import Object
from tests.controllers.deliveries.company import PRODUCTION, Company
from tests.controllers.deliveries.manifests import BY_HAND, NEXT, RELEASED, UNMERGED, create_application
from tests.controllers.deliveries.recording import HOST, REMOTE, Recording
from tests.controllers.gitops.cluster import has_condition
from tests.helpers.repositories import git

Situation = Callable[[Company], None]
SITUATIONS: dict[str, Situation] = {}
_SHOP = create_application()
_WITH_PASSWORD = {"spec": {"source": {"repoURL": REMOTE.replace("//", "//deploy:CANARY-address@")}}}


def situation(function: Situation) -> Situation:
    SITUATIONS[function.__name__.replace("_", "-")] = function
    return function


def bring_about(company: Company, name: str) -> Recording:
    company.reset()
    SITUATIONS[name](company)
    return company.record()


def _start(company: Company, delivery: Object = _SHOP, files: dict[str, Any] | None = None, **contexts: Any) -> None:
    company.describe(delivery, files=files)
    company.deploy(delivery, **contexts)
    company.refresh("Synced")


def _start_manual(company: Company) -> None:
    _start(company, create_application(syncPolicy=None))


def _expect(company: Company, image: str, state: str) -> None:
    company.wait_for(image)
    company.refresh(state)


@situation
def unrelated_commit(company: Company) -> None:
    """`sync.revision` advances, but the history of syncs does not."""
    _start(company)
    company.commit({"docs/owners.yaml": {"team": "shop"}})
    _expect(company, RELEASED, "Synced")


@situation
def dry_run(company: Company) -> None:
    """The last operation names the commit of `hotfix`, but applied nothing."""
    _start(company)
    company.sync("--revision=hotfix", "--dry-run")
    _expect(company, RELEASED, "Synced")


@situation
def awaiting_sync(company: Company) -> None:
    _start_manual(company)
    company.commit(manifests.create_kustomize_files(NEXT))
    _expect(company, RELEASED, "OutOfSync")


@situation
def rollback(company: Company) -> None:
    awaiting_sync(company)
    company.sync()
    _expect(company, NEXT, "Synced")
    company.argocd.run_argocd("app", "rollback", "shop", "0")
    _expect(company, RELEASED, "OutOfSync")


@situation
def self_heal(company: Company) -> None:
    _start(company, create_application(syncPolicy={"automated": {"prune": True, "selfHeal": True}}))
    company.set_image(BY_HAND)
    company.wait_for_status(lambda status: status["operationState"]["operation"]["sync"].get("autoHealAttemptsCount"))
    _expect(company, RELEASED, "Synced")


@situation
def from_set(company: Company) -> None:
    _start(company, manifests.create_application_set())


@situation
def not_enabled(company: Company) -> None:
    """An Application that is in no file follows `hotfix`, but Argo CD ignores its namespace."""
    _start(company)
    ignored = create_application("copy", {"targetRevision": "hotfix"})
    ignored["metadata"]["namespace"] = "sandbox"
    company.argocd.apply([ignored])
    _expect(company, RELEASED, "Synced")
    assert "status" not in company.argocd.get(ignored)


def _start_spoke(company: Company, destination: Object, **fields: Any) -> None:
    application = create_application(destination=destination | {"namespace": "prod"}, **fields)
    _start(company, application, hub=company.argocd, production=company.spoke)


@situation
def spoke(company: Company) -> None:
    """The hub has the Application, and production has the workload."""
    _start_spoke(company, {"server": company.spoke.url})


@situation
def spoke_by_name(company: Company) -> None:
    _start_spoke(company, {"name": PRODUCTION})


@situation
def spoke_other_revision(company: Company) -> None:
    _start_spoke(company, {"server": company.spoke.url}, syncPolicy=None)
    company.sync("--revision=hotfix")
    _expect(company, UNMERGED, "OutOfSync")


@situation
def app_of_apps(company: Company) -> None:
    """The root is in no file."""
    company.describe(_SHOP)
    destination = {"server": manifests.IN_CLUSTER, "namespace": "argocd"}
    company.deploy(create_application("root", {"path": "deliveries"}, destination=destination))
    company.refresh("Synced")
    company.refresh("Synced", "root")


@situation
def app_of_apps_edited(company: Company) -> None:
    app_of_apps(company)
    company.argocd.patch(_SHOP, {"spec": {"source": {"targetRevision": "hotfix"}}})
    _expect(company, UNMERGED, "Synced")
    company.refresh("OutOfSync", "root")


@situation
def label_tracking(company: Company) -> None:
    """Argo CD 2 marks objects with a label."""
    _start(company, production=company.argocd_with_labels)
    workload = company.production.get(manifests.create_workload(RELEASED))
    assert workload["metadata"]["labels"] == {"app.kubernetes.io/instance": "shop"}


@situation
def multi_source(company: Company) -> None:
    """`revisions` has the version of a chart, and the commit of its values."""
    charts = company.served / "charts"
    for name, content in manifests.create_chart_files("shop").items():
        (charts / name).parent.mkdir(parents=True, exist_ok=True)
        (charts / name).write_text(yaml.safe_dump(content))
    for arguments in (("package", "shop"), ("repo", "index", ".")):
        subprocess.run([real.tool("helm"), *arguments], cwd=charts, check=True, capture_output=True)
    helm = {"valueFiles": ["$values/values/prod.yaml"]}
    sources = [
        {"repoURL": f"{HOST}/charts", "chart": "shop", "targetRevision": "1.0.0", "helm": helm},
        {"repoURL": REMOTE, "targetRevision": "main", "ref": "values"},
    ]
    application = create_application(sources=sources)
    del application["spec"]["source"]
    _start(company, application, {"values/prod.yaml": {"image": RELEASED}})


@situation
def password_in_address(company: Company) -> None:
    """The address in the cluster has a password, but names the same repository."""
    _start(company)
    company.argocd.patch(_SHOP, _WITH_PASSWORD)
    company.refresh("Synced")
    company.sync()  # which copies the address into the history
    _expect(company, RELEASED, "Synced")


@situation
def local_sync(company: Company) -> None:
    """The status contains the synced manifests, with their Secret."""
    _start_manual(company)
    with tempfile.TemporaryDirectory() as folder:
        objects = manifests.create_workload(BY_HAND), manifests.create_secret("CANARY-local")
        Path(folder, "shop.yaml").write_text(yaml.safe_dump_all(objects))
        company.argocd.run_argocd("app", "sync", "shop", f"--local={folder}", "--async")
    _expect(company, BY_HAND, "")


@situation
def tag_moved(company: Company) -> None:
    """The Application and its file stay the same."""
    application = create_application(source={"targetRevision": "v1.0.0"})
    company.describe(application)
    git(company.repository, "tag", "-m", "Release", "v1.0.0", "main")
    company.deploy(application)
    git(company.repository, "tag", "-f", "-m", "Release", "v1.0.0", "hotfix")
    company.refresh()
    _expect(company, UNMERGED, "Synced")


@situation
def other_revision(company: Company) -> None:
    """`sync.revision` is still the commit of `main`."""
    _start_manual(company)
    company.sync("--revision=hotfix")
    _expect(company, UNMERGED, "OutOfSync")


@situation
def partial_sync(company: Company) -> None:
    """A sync of one object adds no entry to the history."""
    _start_manual(company)
    company.sync("--revision=hotfix", "--resource=apps:Deployment:shop")
    _expect(company, UNMERGED, "OutOfSync")


@situation
def target_revision(company: Company) -> None:
    _start(company)
    company.argocd.run_argocd("app", "set", "shop", "--revision=hotfix")
    _expect(company, UNMERGED, "Synced")


@situation
def image_override(company: Company) -> None:
    _start(company)
    company.argocd.run_argocd("app", "set", "shop", f"--kustomize-image={BY_HAND}")
    _expect(company, BY_HAND, "Synced")


@situation
def helm_inline(company: Company) -> None:
    """The status repeats the values in several places."""
    source = {"helm": {"valuesObject": {"password": "from-git"}}}
    _start(company, create_application(source=source), manifests.create_chart_files())
    helm = {
        "valuesObject": {"password": "CANARY-object"},
        "values": "token: CANARY-text",
        "parameters": [{"name": "key", "value": "CANARY-parameter"}],
    }
    company.argocd.patch(_SHOP, {"spec": {"source": {"helm": helm}}})
    company.wait_for_status(lambda status: "CANARY" in str(status["history"]))
    _expect(company, RELEASED, "Synced")


@situation
def in_no_file(company: Company) -> None:
    """The files describe only another Application of this cluster."""
    company.describe(create_application("store"))
    company.deploy(_SHOP)
    company.refresh("Synced")


@situation
def edited_image(company: Company) -> None:
    _start(company)
    company.set_image(BY_HAND)
    _expect(company, BY_HAND, "OutOfSync")


@situation
def edited_replicas(company: Company) -> None:
    """Only Argo CD reports this edit, because `auditor` does not compare numbers of Pods."""
    _start(company)
    time.sleep(1)  # a comparison in the second in which the sync started can be from before the sync
    company.production.patch(manifests.create_workload(RELEASED), {"spec": {"replicas": 2}})
    company.refresh("OutOfSync")


@situation
def not_reconciled(company: Company) -> None:
    """With `skip-reconcile`, the status does not show an edit."""
    _start(company)
    company.argocd.patch(_SHOP, {"metadata": {"annotations": {"argocd.argoproj.io/skip-reconcile": "true"}}})
    company.set_image(BY_HAND)
    company.wait_for(BY_HAND)


@situation
def unreadable(company: Company) -> None:
    """The service keeps running. The address has a password."""
    _start(company)
    company.stop_serving()
    company.argocd.patch(_SHOP, _WITH_PASSWORD)
    _expect(company, RELEASED, "Unknown")


def _start_flux(company: Company, delivery: Object, files: dict[str, Any] | None = None) -> None:
    objects = manifests.create_git_repository(), delivery
    company.describe(*objects, files=files)
    company.deploy(*objects, production=company.flux)
    company.reconcile(delivery)


@situation
def flux_kustomization(company: Company) -> None:
    _start_flux(company, manifests.create_kustomization())


@situation
def flux_kustomization_branch(company: Company) -> None:
    """Only the GitRepository is edited."""
    flux_kustomization(company)
    company.flux.patch(manifests.create_git_repository(), {"spec": {"ref": {"branch": "hotfix"}}})
    company.wait_for(UNMERGED)
    company.reconcile(manifests.create_kustomization())


@situation
def flux_suspended(company: Company) -> None:
    """The Kustomization stays ready after an edit."""
    flux_kustomization(company)
    company.flux.patch(manifests.create_kustomization(), {"spec": {"suspend": True}})
    company.set_image(BY_HAND)
    company.wait_for(BY_HAND)


@situation
def flux_unreadable(company: Company) -> None:
    """Only the GitRepository is not ready."""
    flux_kustomization(company)
    company.stop_serving()
    company.reconcile(manifests.create_git_repository(), is_ready=False)


@situation
def flux_release(company: Company) -> None:
    """Only the HelmChart names the commit."""
    _start_flux(company, manifests.create_helm_release(), manifests.create_chart_files())


@situation
def flux_release_inline(company: Company) -> None:
    flux_release(company)
    company.flux.patch(manifests.create_helm_release(), {"spec": {"values": {"password": "CANARY-values"}}})
    company.reconcile(manifests.create_helm_release())


@situation
def flux_release_drift(company: Company) -> None:
    release = manifests.create_helm_release(driftDetection={"mode": "warn"})
    _start_flux(company, release, manifests.create_chart_files())
    company.set_image(BY_HAND)
    company.wait_for(BY_HAND)
    company.reconcile(release)
    assert has_condition(company.flux.get(release), "Drifted")


def main(names: list[str]) -> None:
    with tempfile.TemporaryDirectory() as folder, Company(Path(folder)) as company:
        for name in names or SITUATIONS:
            bring_about(company, name).save(name)
            print(name, flush=True)


if __name__ == "__main__":
    main(sys.argv[1:])
