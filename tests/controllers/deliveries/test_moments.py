"""With the real Argo CD and Flux, ordinary changes give no finding at any moment, and an edit by hand gives one."""

import json
import threading
from collections import Counter
from contextlib import contextmanager

import pytest

from tests.cli.clusters.running_clusters import clusters, report_of  # noqa: F401 (fixture)
from tests.cli.conftest import auditor  # noqa: F401 (fixture)
from tests.controllers.deliveries import manifests
from tests.controllers.deliveries.manifests import BY_HAND, NEXT, RELEASED
from tests.controllers.waiting import wait_until

# ruff: noqa: F811

ONE_EDIT = [("audit.containers_accounted", 1), ("duties.two_people_at_least", 1)]
"""The finding, and its consequence: one person has changed production."""
AUTOSCALER = {
    "apiVersion": "autoscaling/v2",
    "kind": "HorizontalPodAutoscaler",
    "metadata": {"name": "shop", "namespace": "prod"},
    "spec": {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "shop"},
        "minReplicas": 1,
        "maxReplicas": 5,
    },
}


def create_files(image, least_pods=1):
    """Return the files of a service whose autoscaler decides the number of Pods."""
    workload = manifests.create_workload(image)
    del workload["spec"]["replicas"]
    autoscaler = AUTOSCALER | {"spec": AUTOSCALER["spec"] | {"minReplicas": least_pods}}
    return manifests.create_kustomize_files(image) | {"apps/shop/deployment.yaml": [workload, autoscaler]}


@pytest.fixture(params=["argocd", "flux"])
def apply_main(request, company):
    """Start the service, and return a function that lets its controller apply `main` now."""
    company.reset()
    if request.param == "argocd":
        company.describe(application := manifests.create_application(), files=create_files(RELEASED))
        company.deploy(application)
        company.refresh("Synced")
        return company.refresh
    objects = manifests.create_git_repository(), manifests.create_kustomization()
    company.describe(*objects, files=create_files(RELEASED))
    company.deploy(*objects, production=company.flux)
    company.reconcile(objects[1])
    return lambda: [company.reconcile(each) for each in objects]


@pytest.fixture
def count_findings(auditor, clusters, monkeypatch, tmp_path_factory):
    """Return a function that audits a recording, and counts the findings of each control and resource."""

    def count(recording):
        for context, objects in recording.clusters.items():
            clusters(context, objects)
        monkeypatch.chdir(recording.check_out(tmp_path_factory.mktemp("moment")))
        failed = [each for each in report_of(auditor, *recording.options)["results"] if each["status"] == "fail"]
        return Counter((each["control"], each["subject"]) for each in failed for _ in each["findings"])

    return count


@contextmanager
def record_moments(company):
    """Record the cluster as often as possible, and yield its different states. As in an audit, the lists of one
    recording are read one after the other."""
    moments, stop = {}, threading.Event()

    def record():
        while not stop.is_set():
            recording = company.record()
            moments.setdefault(json.dumps(recording.clusters), recording)

    thread = threading.Thread(target=record)
    thread.start()
    try:
        yield moments.values()
    finally:
        stop.set()
        thread.join()


def list_images(company):
    pods = company.production.list_all("api/v1/pods")
    return [pod["spec"]["containers"][0]["image"] for pod in pods if pod["status"]["phase"] == "Running"]


@pytest.mark.parametrize(
    "steps",
    [[(NEXT, 1)], [(NEXT, 1), (RELEASED, 1)], [(RELEASED, 3)]],
    ids=["release", "rollback through Git", "autoscaler"],
)
def test_an_ordinary_change_gives_no_finding_at_any_moment(company, apply_main, count_findings, steps):
    before = count_findings(company.record())
    for image, pods in steps:
        company.commit(create_files(image, pods))
        with record_moments(company) as moments:
            apply_main()
            wait_until(f"{image} runs", lambda expected=[image] * pods: list_images(company) == expected)
        assert len(moments) > 2
        assert [new for moment in moments if (new := count_findings(moment) - before)] == []


def test_an_edited_pod_gives_one_finding(company, apply_main, count_findings):
    before = count_findings(company.record())
    [pod] = company.production.list_all("api/v1/pods")
    company.production.patch(pod, {"spec": {"containers": [pod["spec"]["containers"][0] | {"image": BY_HAND}]}})
    new = count_findings(company.record()) - before
    assert sorted((control, number) for (control, _), number in new.items()) == ONE_EDIT


def test_an_edited_template_gives_one_finding(company, apply_main, count_findings):
    before = count_findings(company.record())
    company.set_image(BY_HAND)
    company.wait_for(BY_HAND)
    new = count_findings(company.record()) - before
    assert sorted((control, number) for (control, _), number in new.items()) == ONE_EDIT
