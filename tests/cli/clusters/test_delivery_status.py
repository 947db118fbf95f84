"""The status of Argo CD and Flux in the forms that do not simply name the applied commit."""

import copy
import json
from datetime import datetime, timedelta

import pytest

from tests.cli.clusters.delivered_company import (
    ACCOUNTED,
    CONTEXT,
    IN_SYNC,
    MATCHES,
    MERGED,
    OTHER_DIGEST,
    PAY,
    REMOTE,
    Company,
    save,
)
from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    namespace,
    report_of,
    revision,
)
from tests.helpers.repositories import git

# ruff: noqa: F811

KUSTOMIZATION, RELEASE = "default/deliveries/Kustomization/mail", "default/deliveries/HelmRelease/mail"
MAIL = "default/prod/Deployment/mail"
GROUPS = {"Kustomization": "kustomize", "HelmRelease": "helm"}


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def unmerged(company):
    git(company.folder, "checkout", "-qb", "hotfix")
    (company.folder / "hotfix").touch()
    git(company.folder, "add", "hotfix")
    git(company.folder, "commit", "-qm", "hotfix")
    git(company.folder, "checkout", "-q", "main")
    return git(company.folder, "rev-parse", "hotfix").strip()


@pytest.fixture
def audit(auditor, clusters, company):
    """Return a function that audits the cluster, and returns (control, resource) -> result."""

    def run():
        clusters("prod-us", company.list_objects())
        report = report_of(auditor, *CONTEXT)
        return {(each["control"], each["subject"]): each for each in report["results"]}

    return run


def status_of(results, control, resource):
    return results.get((control, resource), {"status": ""})["status"]


def flux(kind, spec, failure="", **status):
    """Return the object `mail` of Flux. `failure`: the reason why it is not ready."""
    ready = {"type": "Ready", "status": str(not failure), "reason": failure or "ReconciliationSucceeded"}
    return {
        "apiVersion": f"{GROUPS.get(kind, 'source')}.toolkit.fluxcd.io/v{2 if kind == 'HelmRelease' else 1}",
        "kind": kind,
        "metadata": {"name": "mail", "namespace": "prod", "generation": 1},
        "spec": spec,
        "status": {"observedGeneration": 1, "conditions": [ready], **status},
    }


def deliver(company, delivery, *sources):
    """Let a delivery of Flux run the Deployment `mail`."""
    workload = company.workloads["mail"] = deployment("prod/mail", f"ghcr.io/my-org/mail{DIGEST}")
    group = delivery["apiVersion"].partition("/")[0]
    workload["metadata"]["labels"] = {f"{group}/name": "mail", f"{group}/namespace": "prod"}
    delivery["status"].setdefault("inventory", {"entries": [{"id": "prod_mail_apps_Deployment"}]})
    company.others += [delivery, *(sources or [flux("GitRepository", {"url": REMOTE})])]


def kustomization(source="GitRepository", failure="", **status):
    return flux("Kustomization", {"path": "mail", "sourceRef": {"kind": source, "name": "mail"}}, failure, **status)


# Flux


@pytest.mark.parametrize(
    ("reason", "status"),
    [("HealthCheckFailed", "fail"), ("ReconciliationFailed", "fail"), ("Progressing", "fail"), ("BuildFailed", "pass")],
)
def test_an_attempted_commit_counts_unless_its_build_failed(audit, company, unmerged, reason, status):
    revisions = {"lastAppliedRevision": f"live@sha1:{company.first}", "lastAttemptedRevision": f"live@sha1:{unmerged}"}
    deliver(company, kustomization(failure=reason, **revisions))
    assert status_of(audit(), MERGED, KUSTOMIZATION) == status


@pytest.mark.parametrize(("reason", "status"), [("PruneFailed", "pass"), ("ReconciliationFailed", "fail")])
def test_only_a_complete_attempt_replaces_an_unmerged_commit(audit, company, unmerged, reason, status):
    revisions = {"lastAppliedRevision": f"live@sha1:{unmerged}", "lastAttemptedRevision": f"live@sha1:{company.first}"}
    deliver(company, kustomization(failure=reason, **revisions))
    assert status_of(audit(), MERGED, KUSTOMIZATION) == status


def test_a_failed_build_hides_no_commit_that_failed_its_health_check(audit, company, unmerged):
    history = [{"lastReconciledStatus": "HealthCheckFailed", "metadata": {"revision": f"live@sha1:{unmerged}"}}]
    revisions = dict.fromkeys(("lastAppliedRevision", "lastAttemptedRevision"), f"live@sha1:{company.first}")
    deliver(company, kustomization(failure="BuildFailed", history=history, **revisions))
    assert status_of(audit(), MERGED, KUSTOMIZATION) == "fail"


@pytest.mark.parametrize(
    ("is_merged", "failure", "status"), [(True, "", ""), (False, "", "fail"), (False, "HealthCheckFailed", "fail")]
)
def test_the_commit_that_an_artifact_claims_can_fail_but_not_pass(audit, company, unmerged, is_merged, failure, status):
    origin, pushed = f"main@sha1:{company.first if is_merged else unmerged}", f"live{DIGEST}"
    metadata = {"org.opencontainers.image.source": REMOTE, "org.opencontainers.image.revision": origin}
    artifact = {"revision": pushed, "metadata": metadata}
    applied = {} if failure else {"lastAppliedRevision": pushed, "lastAppliedOriginRevision": origin}
    delivery = kustomization("OCIRepository", failure, lastAttemptedRevision=pushed, **applied)
    deliver(company, delivery, flux("OCIRepository", {"url": "oci://ghcr.io/my-org/manifests"}, artifact=artifact))
    results = audit()
    assert (status_of(results, MERGED, KUSTOMIZATION), status_of(results, IN_SYNC, KUSTOMIZATION)) == (status, "")


@pytest.mark.parametrize(
    ("strategy", "installed", "is_merged", "status"),
    [
        ("Revision", "1.0.1", True, "pass"),
        ("Revision", "1.0.0", True, ""),
        ("ChartVersion", "1.0.1", True, ""),
        ("ChartVersion", "1.0.1", False, "fail"),
    ],
)
def test_a_chart_passes_only_if_it_was_built_from_the_commit(
    audit, company, unmerged, strategy, installed, is_merged, status
):
    spec = {"chart": "./mail", "reconcileStrategy": strategy, "sourceRef": {"kind": "GitRepository", "name": "mail"}}
    observed = f"main@sha1:{company.first if is_merged else unmerged}"
    chart = flux("HelmChart", spec, artifact={"revision": "1.0.1"}, observedSourceArtifactRevision=observed)
    deliver(
        company, flux("HelmRelease", {"chart": {"spec": spec}}, helmChart="prod/mail", lastAttemptedRevision=installed)
    )
    company.others.append(chart)
    assert status_of(audit(), MERGED, RELEASE) == status


@pytest.mark.parametrize(
    ("failure", "metadata", "status"),
    [
        ("", {}, "fail"),
        ("Progressing", {}, ""),
        ("", {"ownerReferences": [{"kind": "Mailer", "name": "mail", "controller": True}]}, ""),
        ("", {"annotations": {"helm.sh/hook": "post-install"}}, ""),
    ],
    ids=["left behind", "just applied", "created by an operator", "hook"],
)
def test_a_workload_that_left_the_inventory_is_a_finding(audit, company, failure, metadata, status):
    applied = f"main@sha1:{company.first}"
    deliver(company, kustomization(failure=failure, lastAppliedRevision=applied, inventory={"entries": []}))
    company.workloads["mail"]["metadata"] |= metadata
    company.others += revision(company.workloads["mail"])
    assert (status_of(audit(), ACCOUNTED, MAIL) == "fail") == (status == "fail")


@pytest.mark.parametrize(
    ("ready", "is_edited", "expected"),
    [("Unknown", False, ("pass", "")), ("False", False, ("pass", "unknown")), ("Unknown", True, ("fail", ""))],
    ids=["fetching", "failing", "edited"],
)
def test_a_source_that_is_not_ready_leaves_a_release_pending(audit, company, ready, is_edited, expected):
    delivery, source = kustomization(), flux("GitRepository", {"url": REMOTE})
    source["status"]["conditions"][0]["status"] = ready
    save(company.folder / "flux/mail.yaml", *({**each, "status": {}} for each in (delivery, source)))
    save(company.folder / "mail/app.yaml", deployment("prod/mail", f"ghcr.io/my-org/mail{DIGEST}"))
    delivery["status"]["lastAppliedRevision"] = f"main@sha1:{company.commit()}"
    save(company.folder / "mail/app.yaml", deployment("prod/mail", f"ghcr.io/my-org/mail{OTHER_DIGEST}"))
    company.commit()
    deliver(company, delivery, source)
    if is_edited:
        company.workloads["mail"]["spec"]["template"]["spec"]["containers"][0]["image"] = "ghcr.io/my-org/mail:try"
    company.others += revision(company.workloads["mail"])
    results = audit()
    assert (status_of(results, ACCOUNTED, MAIL), status_of(results, IN_SYNC, KUSTOMIZATION)) == expected


# Argo CD


def remove_history(application, commit, **operation):
    result = {"revision": commit, "source": copy.deepcopy(application["spec"]["source"])}
    del application["status"]["history"]
    application["status"]["operationState"] = {
        "phase": "Succeeded",
        "operation": {"sync": operation},
        "syncResult": result,
    }


@pytest.mark.parametrize(("is_merged", "status"), [(True, "pass"), (False, "fail")])
def test_an_unknown_state_leaves_only_a_merged_release_pending(audit, company, unmerged, is_merged, status):
    company.pay["status"] |= {
        "sync": {"status": "Unknown"},
        "history": [{"revision": company.first if is_merged else unmerged}],
    }
    save(company.folder / "pay/app.yaml", deployment("prod/pay", f"ghcr.io/my-org/pay{OTHER_DIGEST}"))
    company.commit()
    company.others += revision(company.workloads["pay"])
    assert status_of(audit(), ACCOUNTED, "default/prod/Deployment/pay") == status


def test_without_a_history_the_last_operation_shows_an_edit(audit, company):
    remove_history(company.pay, company.first)
    company.pay["status"]["sync"]["status"] = company.pay["status"]["resources"][0]["status"] = "OutOfSync"
    results = audit()
    assert (status_of(results, MERGED, PAY), status_of(results, IN_SYNC, PAY)) == ("pass", "fail")


@pytest.mark.parametrize(("started", "finished", "status"), [(-1, 2, ""), (0, 0, ""), (-1, 0, "fail")])
def test_a_comparison_from_before_the_sync_shows_no_edit(audit, company, started, finished, status):
    compared = datetime.fromisoformat(company.pay["status"]["reconciledAt"])
    company.pay["status"]["operationState"] = {"phase": "Succeeded"} | {
        key: f"{compared + timedelta(seconds=seconds):%Y-%m-%dT%H:%M:%SZ}"
        for key, seconds in (("startedAt", started), ("finishedAt", finished))
    }
    company.pay["status"]["sync"]["status"] = company.pay["status"]["resources"][0]["status"] = "OutOfSync"
    assert status_of(audit(), IN_SYNC, PAY) == status


def test_without_a_history_a_changed_source_is_no_edit(audit, company):
    remove_history(company.pay, company.first)
    company.pay["status"]["operationState"]["syncResult"]["source"]["path"] = "earlier"
    company.pay["status"]["sync"]["status"] = "OutOfSync"
    assert status_of(audit(), IN_SYNC, PAY) == ""


def test_without_a_history_a_partial_sync_proves_no_commit(audit, company):
    remove_history(company.pay, company.first, resources=[{"kind": "Service", "name": "pay"}])
    company.pay["status"]["sync"]["status"] = "OutOfSync"
    assert status_of(audit(), MERGED, PAY) == ""


@pytest.mark.parametrize(
    ("comparison", "policy", "status"),
    [
        ("Synced", {}, "fail"),
        ("OutOfSync", {"automated": {}}, "fail"),
        ("OutOfSync", {"automated": {"prune": True}}, ""),
        ("OutOfSync", {}, ""),
    ],
    ids=["ignored as extraneous", "never pruned", "pruned soon", "waits for a sync"],
)
def test_a_workload_that_requires_pruning_is_a_finding_unless_a_sync_is_pending(
    audit, company, comparison, policy, status
):
    company.pay["spec"]["syncPolicy"] = policy
    save(company.folder / "argocd/pay.yaml", {key: value for key, value in company.pay.items() if key != "status"})
    company.workloads["mail"] = deployment("prod/mail", f"ghcr.io/my-org/mail{DIGEST}")
    company.sync(company.pay, company.workloads["pay"], company.workloads["mail"])
    company.pay["status"]["resources"][1] |= {"status": "OutOfSync", "requiresPruning": True}
    company.pay["status"]["sync"] = {"status": comparison, "revision": company.commit()}
    company.others += revision(company.workloads["mail"])
    assert (status_of(audit(), ACCOUNTED, MAIL) == "fail") == (status == "fail")


def test_each_cluster_that_argo_cd_has_renamed_keeps_its_own_workloads(auditor, clusters, company):
    company.pay["spec"]["destination"] = {"name": "production", "namespace": "prod"}
    for context in ("prod-us", "prod-eu"):
        clusters(context, [namespace("prod"), company.pay, company.workloads["pay"]])
    evidence = json.loads(auditor("collect", *CONTEXT, "--context", "prod-eu", "-o", "-").out)
    assert {name: each["workloads"] for name, each in evidence["live"]["delivery_sync"].items()} == {
        f"{name}/deliveries/Application/pay": [f"{name}/prod/Deployment/pay"] for name in ("prod-us", "prod-eu")
    }


def test_a_renamed_cluster_hides_no_missing_workload(audit, company):
    for each in company.applications.values():
        each["spec"]["destination"] = {"name": "production", "namespace": "prod"}
    company.pay["status"]["resources"].append({"kind": "Deployment", "namespace": "prod", "name": "mail"})
    assert status_of(audit(), MATCHES, MAIL) == "fail"
