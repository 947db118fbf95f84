"""The results that each situation must give, in the real cluster and from its recording."""

from typing import Any, NamedTuple

FILES, MERGED, IN_SYNC = "audit.cluster_matches_files", "duties.synced_commit_merged", "audit.deliveries_in_sync"
CONTAINERS = "audit.containers_accounted"
PASS, FAIL, UNKNOWN = "pass", "fail", "unknown"
NO_RESULT = ""
"""A release is pending, the commit is only a claim, or another control reports the cause. `Synced` and `Ready` alone never pass."""
_APPLICATION = "deliveries/Application/shop"


class Expected(NamedTuple):
    """The statuses of MERGED and IN_SYNC for the delivery `shop` of this `kind`."""

    merged: str
    in_sync: str
    differs: str = ""
    """The resource that fails FILES, without its cluster. Empty if none fails."""
    kind: str = "Application"
    is_path: bool = False
    """Whether it proves that one person can change production."""
    runs_other: bool = False
    """Whether the container of the workload differs from Git, which is one finding of CONTAINERS."""


_CLEAN, _PENDING = Expected(PASS, PASS), Expected(PASS, NO_RESULT)
_UNMERGED = Expected(FAIL, NO_RESULT, is_path=True, runs_other=True)
EXPECTED = {
    "unrelated-commit": _CLEAN,
    "dry-run": _CLEAN,
    "awaiting-sync": _PENDING,
    "rollback": _PENDING,
    "self-heal": _CLEAN,
    "from-set": _CLEAN,
    "not-enabled": _CLEAN,
    "spoke": _CLEAN,
    "spoke-by-name": _CLEAN,
    "app-of-apps": _CLEAN,
    "label-tracking": _CLEAN,
    "multi-source": _CLEAN,
    "password-in-address": _CLEAN,
    "local-sync": _UNMERGED,
    "tag-moved": _UNMERGED,
    "other-revision": _UNMERGED,
    "partial-sync": _UNMERGED,
    "spoke-other-revision": _UNMERGED,
    "target-revision": Expected(FAIL, NO_RESULT, _APPLICATION, is_path=True, runs_other=True),
    "app-of-apps-edited": Expected(FAIL, NO_RESULT, _APPLICATION, is_path=True, runs_other=True),
    "image-override": Expected(PASS, PASS, _APPLICATION, is_path=True, runs_other=True),
    "helm-inline": Expected(PASS, PASS, _APPLICATION, is_path=True),
    "in-no-file": Expected(PASS, PASS, _APPLICATION),
    "edited-image": Expected(PASS, NO_RESULT, is_path=True, runs_other=True),
    "edited-replicas": Expected(PASS, FAIL),
    "not-reconciled": Expected(PASS, FAIL, is_path=True, runs_other=True),
    "unreadable": Expected(UNKNOWN, UNKNOWN),
    "flux-kustomization": Expected(PASS, PASS, kind="Kustomization"),
    "flux-kustomization-branch": Expected(
        FAIL, NO_RESULT, "deliveries/GitRepository/shop", "Kustomization", is_path=True, runs_other=True
    ),
    "flux-suspended": Expected(PASS, FAIL, kind="Kustomization", is_path=True, runs_other=True),
    "flux-unreadable": Expected(UNKNOWN, UNKNOWN, kind="Kustomization"),
    "flux-release": Expected(NO_RESULT, NO_RESULT, kind="HelmRelease"),
    "flux-release-inline": Expected(NO_RESULT, NO_RESULT, "deliveries/HelmRelease/shop", "HelmRelease", is_path=True),
    "flux-release-drift": Expected(NO_RESULT, NO_RESULT, kind="HelmRelease", is_path=True, runs_other=True),
}


def check_results(report: dict[str, Any], expected: Expected) -> None:
    """Assert the results of the four controls, and the mark for people."""
    found: dict[str, dict[str, str]] = {FILES: {}, MERGED: {}, IN_SYNC: {}}
    for each in report["results"]:
        if each["control"] in found and each["status"] != "not_applicable":
            found[each["control"]][each["subject"].partition("/")[2]] = each["status"]
    delivery = f"deliveries/{expected.kind}/shop"
    for control, status in ((MERGED, expected.merged), (IN_SYNC, expected.in_sync)):
        assert found[control].get(delivery, NO_RESULT) == status, found
        assert all(other == PASS for name, other in found[control].items() if name != delivery), found
    if expected.differs:
        assert [name for name, status in found[FILES].items() if status == FAIL] == [expected.differs], found
    else:
        assert set(found[FILES].values()) == {PASS}, found
    containers = [it for each in report["results"] if each["control"] == CONTAINERS for it in each["findings"]]
    assert len(containers) == expected.runs_other, containers
    marks = {row["people"] for row in report["readiness"]["services"]}
    assert (FAIL in marks) == expected.is_path, marks
