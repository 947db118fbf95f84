"""The Pods of healthy clusters give no finding, but harmful Pods that resemble them do."""

import copy

import pytest

from tests.cli.clusters.delivered_company import ACCOUNTED, CONTEXT, OTHER_DIGEST, Company, save
from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    marks,
    owned,
    report_of,
    revision,
    start,
    subjects,
)

# ruff: noqa: F811

OWN, CACHE = "ghcr.io/my-org", "123456789012.dkr.ecr.us-east-1.amazonaws.com"
PILOT, PROXY, FOREIGN = "docker.io/istio/pilot:1", "docker.io/istio/proxyv2:1", "docker.io/someone/tap:1"
MESH = {"mesh": "true"}


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def audit(auditor, clusters, company):
    def run(*objects, options=("--control", "audit.c*")):
        clusters("prod-us", [*company.list_objects(), *objects])
        return report_of(auditor, *CONTEXT, *options)

    return run


def states(report, container=None):
    rows = (row for row in report["containers_running"] if container in {None, row["container"]})
    return {row["workload"].partition("/")[2]: row["state"] for row in rows}


def webhook(name, image, labels=None, resource="pods"):
    """Return a webhook with its controller. Without an image, it runs outside of the cluster."""
    client = {"service": {"namespace": name}} if image else {"url": "https://localhost:9443/inject"}
    hook = {"name": name, "rules": [{"resources": [resource]}], "clientConfig": client}
    hook |= {"objectSelector": {"matchLabels": labels}} if labels else {}
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
    controllers = [deployment(f"{name}/controller", image)] if image else []
    return [{**kind, "metadata": {"name": name}, "webhooks": [hook]}, *controllers]


def with_sidecar(name, image, labels, has_owner=True, main=f"{OWN}/app{DIGEST}"):
    """Return a Pod with labels and a sidecar that its template lacks, and its owners."""
    workload = deployment(f"prod/{name}", main)
    replica_set, pod = revision(workload, initContainers=[{"name": "sidecar", "image": image}])
    pod["metadata"]["labels"] = {"app": name, **labels}
    if has_owner:
        return [workload, replica_set, pod]
    return [pod | {"metadata": {"name": name, "namespace": "prod", "labels": labels}}]


def with_canary(target, image):
    """Return a Canary, and the copy of its target that runs an image."""
    name = target["metadata"]["name"]
    primary = copy.deepcopy(target) | {"metadata": {"name": f"{name}-primary", "namespace": "prod"}}
    primary["spec"]["template"]["spec"]["containers"][0]["image"] = image
    canary = {"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": {"name": name, "namespace": "prod"}}
    return [canary | {"spec": {"targetRef": {"kind": "Deployment", "name": name}}}, primary, *revision(primary)]


def test_the_primary_of_a_canary_may_have_only_an_image_that_a_merged_commit_had(audit, company):
    pay, ledger = company.workloads.values()
    save(company.folder / "pay/app.yaml", deployment("prod/pay", f"{OWN}/pay{OTHER_DIGEST}"))
    company.run(f"{OWN}/pay{OTHER_DIGEST}")
    company.first = company.commit()
    company.sync(company.pay, pay)
    primaries = [*with_canary(pay, f"{OWN}/pay{DIGEST}"), *with_canary(ledger, f"{OWN}/ledger{OTHER_DIGEST}")]
    report = audit(*revision(pay), *primaries)
    assert states(report) == {"pay": "reviewed", "pay-primary": "reviewed", "ledger-primary": "differs"}


def test_a_webhook_can_move_an_image_to_a_mirror_but_cannot_replace_it(audit, company):
    images = [f"{OWN}/*", f"{CACHE}/ghcr/*", f"{CACHE}/quay/*"]
    save(company.folder / "auditor.yaml", {"scope": {"production": {"namespaces": ["prod"], "images": images}}})
    cases = {
        "latest": ("nginx", "harbor.example.com/hub/library/nginx:latest", "third_party"),
        "short": ("redis:7", "harbor.example.com/proxy/redis:7", "third_party"),
        "resolved": ("redis:7", f"mirror.gcr.io/library/redis{DIGEST}", "third_party"),
        "vendor": ("quay.io/acme/agent:1", f"{CACHE}/quay/acme/agent:1", "third_party"),
        "cached": (f"{OWN}/cached:1", f"{CACHE}/ghcr/my-org/cached:1", "not_traced"),
        "undeclared": (f"{OWN}/shop:1", "registry.example/my-org/shop:1", "differs"),
        "version": ("redis:7", "harbor.example.com/proxy/redis:6", "differs"),
        "account": ("redis:7", "ghcr.io/someone/redis:7", "differs"),
        "hub": ("redis:7", "docker.io/proxy/redis:7", "differs"),
    }
    objects = webhook("mirrors", "reg.kyverno.io/kyverno/kyverno:v1")
    for name, (written, running, _) in cases.items():
        workload = deployment(f"prod/{name}", written)
        objects += [workload, *revision(workload, containers=[{"name": name, "image": running}])]
    report = audit(*objects, options=())
    assert states(report) == {name: state for name, (_, _, state) in cases.items()}
    assert not [name for name in marks(report) if "agent" in name or "vendor" in name]


def test_a_webhook_explains_a_sidecar_of_its_publisher_by_the_labels_of_the_pod(audit):
    mirrored, managed = MESH | {"mirror": "true"}, {"managed": "true"}
    cases = {
        "old": (with_sidecar("old", PROXY, MESH), "third_party"),
        "unselected": (with_sidecar("unselected", PROXY, {}), "unexplained"),
        "task": (with_sidecar("task", PROXY, MESH, has_owner=False), "third_party"),
        "tapped": (with_sidecar("tapped", FOREIGN, MESH, has_owner=False), "unexplained"),
        "shell": (with_sidecar("shell", PROXY, MESH, has_owner=False, main=PROXY), "unexplained"),
        "cached": (with_sidecar("cached", f"{CACHE}/docker-hub/istio/proxyv2:1", mirrored), "third_party"),
        "other": (with_sidecar("other", f"{CACHE}/docker-hub/bitnami/kubectl:1", mirrored), "unexplained"),
        "copied": (with_sidecar("copied", "ghcr.io/someone/istio/proxyv2:1", mirrored), "unexplained"),
        "cloud": (with_sidecar("cloud", "gke.gcr.io/mounter:1", managed), "not_traced"),
        "busybox": (with_sidecar("busybox", "busybox:1", managed), "unexplained"),
    }
    report = audit(
        *(each for objects, _ in cases.values() for each in objects),
        *webhook("istio", PILOT, MESH),
        *webhook("mirrors", "reg.kyverno.io/kyverno/kyverno:v1", {"mirror": "true"}),
        *webhook("cloud", None, managed),
    )
    assert states(report, "sidecar") == {name: state for name, (_, state) in cases.items()}
    assert [name for control, name in subjects(report, "unknown") if control == ACCOUNTED] == [
        "default/prod/Deployment/cloud"
    ]
    [question] = [each for each in report["questions"] if "gke.gcr.io/mounter" in each["text"]]
    assert "confirmation" in [each["type"] for each in question["answers"]]


def test_a_webhook_for_deployments_explains_only_its_publisher_in_a_template(audit, company):
    agent, objects = "quay.io/jaegertracing/jaeger-agent:1", []
    for workload, image in zip(company.workloads.values(), (agent, FOREIGN), strict=True):
        workload["spec"]["template"]["spec"]["containers"].append({"name": "sidecar", "image": image})
        objects += revision(workload)
    operator = webhook("jaeger", "quay.io/jaegertracing/jaeger-operator:1", resource="deployments")
    report = audit(*objects, *operator, *with_sidecar("shop", agent, {}))
    assert states(report, "sidecar") == {"pay": "third_party", "ledger": "differs", "shop": "unexplained"}


def test_a_pod_that_has_ended_runs_nothing_although_its_statuses_are_stale(audit):
    objects = []
    for phase in ("Failed", "Succeeded", "Running"):
        workload = deployment(f"prod/{phase.lower()}", "redis:7") | {"kind": "StatefulSet"}
        pod = start(owned("Pod", f"{phase.lower()}-0", workload), containers=[{"name": "tap", "image": FOREIGN}])
        pod["status"]["phase"] = phase
        objects += [workload, pod]
    assert states(audit(*objects)) == {"running": "unexplained"}
