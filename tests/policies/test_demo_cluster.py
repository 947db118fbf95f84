"""The demo's cluster differs from its files in three things that people did. Each turns what it should, and nothing
else is turned."""

import copy
import functools

import msgspec
import pytest

from tests import auditing
from tests.cluster import demo, recording
from tests.helpers import losing

SIGNATURE, ROLLOUTS = "require-cosign-signature", "rollouts-only"


def applied(lists):
    """Somebody applies the policy."""
    [policy] = recording.read(demo.DEMO / "prod-cluster/rollouts.yaml")
    lists["clusterpolicies"].append(policy)


def taken_back(lists):
    """The override is again as the repository has it."""
    [policy] = [manifest for manifest in lists["clusterpolicies"] if manifest["metadata"]["name"] == SIGNATURE]
    [override] = policy["spec"]["validationFailureActionOverrides"]
    override["namespaces"].remove("prod")


def deleted(lists):
    """The Deployment made by hand is gone, with all that it made."""
    for kind in ("deployments", "replicasets", "pods"):
        lists[kind][:] = [
            manifest for manifest in lists[kind] if not manifest["metadata"]["name"].startswith("pay-debug")
        ]


PLANTED = {
    applied: {
        ("audit.cluster_matches_files", f"ClusterPolicy/{ROLLOUTS}"): "fail",
        ("rollouts.deployments_forbidden", "prod#Deployment"): "fail",
    },
    taken_back: {
        ("audit.cluster_matches_files", f"ClusterPolicy/{SIGNATURE}"): "fail",
        ("signatures.admission_policy", "prod|ghcr.io/my-org/*"): "fail",
        # no signature is asked for any more, so there is nothing to be exempt from
        ("signatures.no_exceptions", f"ClusterPolicy/{SIGNATURE}#verify-image-signature/skipImageReferences"): None,
    },
    deleted: {
        ("audit.containers_accounted", "prod/Deployment/pay-debug"): "pass",
        ("digests.running_by_digest", "prod/Deployment/pay-debug"): "fail",
        ("rollouts.production_uses_rollouts", "prod/Deployment/pay-debug"): "fail",
    },
}
"""What undoes a difference -> what it turned: control and subject in the cluster -> status, None = not judged."""


@functools.cache
def rows(*undone):
    """The results of the demo once these differences are undone."""
    answers = copy.deepcopy(msgspec.yaml.decode(demo.ANSWERS.read_bytes()))
    lists = {
        key.partition("?")[0].rpartition("/")[2]: response["items"]
        for key, response in answers.items()
        if "items" in response
    }
    for undo in undone:
        undo(lists)
    return losing.rows(auditing.demo(answers if undone else {}))


@pytest.mark.parametrize("undo", PLANTED)
def test_each_difference_is_found_once(undo):
    """By the control whose business it is, beside those that fail in the cluster for it."""
    found, without = rows(), rows(undo)
    turned = {row for row in found.keys() | without.keys() if found.get(row) != without.get(row)}
    assert {(row[0], row[2].removeprefix("production/")): found.get(row) for row in turned} == PLANTED[undo]


def test_the_cluster_has_nothing_else_that_its_files_do_not_show():
    """Without the three it is as its manifests say, and what fails in it does so as written, or is of the service that
    only seems to follow the flow."""
    sound = rows(*PLANTED)
    failed = {row for row, status in sound.items() if status == "fail" and row[2].startswith("production/")}
    written = {(control, subject) for control, aspect, subject in failed if aspect == "design"}
    live = {(control, subject) for control, aspect, subject in failed if aspect == "implementation"}
    assert {identity for identity in live - written if "shop" not in identity[1]} == set()
    assert {status for row, status in sound.items() if row[0] == "audit.cluster_matches_files"} == {"pass"}
