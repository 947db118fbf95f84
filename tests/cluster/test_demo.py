"""The demo's cluster, in a real API server: the recorded answers are its own, and an audit by the command that a user
types finds what the demo shows."""

import json

import msgspec
import pytest
import yaml

from auditor import package_data
from tests import auditing
from tests.cluster import demo, server

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def recorded():
    """The cluster, and what it answered."""
    with server.running() as found:
        yield found, demo.record(found)


def test_the_recorded_answers_are_those_of_a_real_cluster(recorded):
    """Where this fails: `make cluster demo`."""
    assert recorded[1] == msgspec.yaml.decode(demo.ANSWERS.read_bytes())


def test_an_audit_finds_in_the_cluster_what_the_demo_shows(recorded, auditor, monkeypatch):
    """By an account that has the printed role alone."""
    cluster, _ = recorded
    [lease] = [manifest for manifest in demo.objects() if manifest["kind"] == "Lease"]
    lease["metadata"]["annotations"]["kyverno.io/last-request-time"] = server.now()
    cluster.apply([lease])
    monkeypatch.setenv("KUBECONFIG", str(cluster.kubeconfig(server.AUDITOR)))
    with package_data.unpacked_demo() as folder:
        file = folder / "auditor.yaml"
        settings = yaml.safe_load(file.read_text(encoding="utf-8"))
        only = {"sources": {"kubernetes": settings["sources"]["kubernetes"]}, "waivers": [], "services": {}}
        file.write_text(yaml.safe_dump(settings | only), encoding="utf-8")
        got = auditor("audit", "--config", file, "--format", "json")
    report = json.loads(got.out)
    assert (got.code, report["gaps"]) == (1, []), got.err
    results = [*report["results"], *report["joined"]]
    found = {(result["control"], result["aspect"], result["subject"]): result["status"] for result in results}
    shown = auditing.statuses(auditing.judge(auditing.demo()))
    assert of_cluster(found) == of_cluster(shown)
    assert "fail" in of_cluster(found).values()


def of_cluster(statuses):
    """What only the cluster itself says."""
    return {
        row: status
        for row, status in statuses.items()
        if row[1] == "implementation" and row[2].startswith("production/")
    }
