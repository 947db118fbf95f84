"""A page above the size limit is requested again in smaller pages."""

import pytest

from auditor.readers.http import transport
from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    report_of,
    subjects,
)

# ruff: noqa: F811

OPTIONS = ("--context", "prod-us", "--control", "digests.*")
IMAGE = "shop.azurecr.io/web"
LIMIT = 100_000


@pytest.fixture(autouse=True)
def small_limit(monkeypatch):
    monkeypatch.setattr(transport, "MAX_BYTES", LIMIT)


def large(name, size, version=DIGEST):
    found = deployment(f"prod/{name}", IMAGE + version)
    found["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": "x" * size}
    return found


def test_each_object_of_a_large_list_is_evaluated_and_replayed(auditor, clusters, tmp_path):
    sizes = [0] * 3 + [LIMIT // 5] * 9 + [LIMIT // 2] * 2  # a later page is too large again
    clusters("prod-us", [*(large(f"web{n}", size) for n, size in enumerate(sizes)), large("last", 0, ":latest")])
    recording = tmp_path.parent / f"{tmp_path.name}-recording"
    report = report_of(auditor, *OPTIONS, "--record", recording)
    assert subjects(report, "fail") == {("digests.running_by_digest", "prod-us/prod/Deployment/last")}
    assert (len(subjects(report, "pass")), subjects(report, "unknown")) == (len(sizes), set())
    assert report_of(auditor, *OPTIONS, "--replay", recording)["results"] == report["results"]


def test_an_object_above_the_limit_is_a_gap(auditor, clusters):
    job = large("report", 0) | {"apiVersion": "batch/v1", "kind": "Job"}
    clusters("prod-us", [job, large("web", LIMIT)])
    outcome = auditor("audit", *OPTIONS, "--format", "json")
    assert outcome.code == 3
    assert "the response is larger than" in outcome.out
