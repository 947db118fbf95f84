"""One cluster, told by its manifests and by itself: both stand side by side, and neither takes the other's place."""

import shutil

import msgspec
import pytest

from auditor import evidence
from auditor.errors import EvidenceError
from auditor.evidence.views import evidence_for_origin
from tests import auditing
from tests.collect.clusters import tree  # noqa: F401 (fixtures)

# ruff: noqa: F811

BOTH = [
    "attestations.admission_requires",
    "attestations.builder_pinned",
    "rollouts.deployments_forbidden",
    "rollouts.production_uses_rollouts",
    "signatures.admission_policy",
    "signatures.fail_closed",
    "signatures.no_exceptions",
    "signatures.required_and_pinned",
    "signatures.trust_anchor",
]


def statuses(report, control):
    return {(row.aspect, row.subject): row.status for row in report.results if row.control == control}


def test_controls_with_both_aspects_answer_both(tree):
    """What is promised and what is in force are told apart, also where the same policy differs."""
    policy = tree / "live/signed.yaml"
    policy.write_text(policy.read_text().replace("Enforce", "Audit"))
    report = auditing.audit(tree)
    for control in BOTH:
        assert {aspect for aspect, _ in statuses(report, control)} == {"design", "implementation"}, control
    found = statuses(report, "signatures.admission_policy")
    assert {status for (aspect, _), status in found.items() if aspect == "design"} == {"pass"}
    assert {status for (aspect, _), status in found.items() if aspect == "implementation"} == {"fail"}


def test_a_deployment_made_by_hand_is_found_in_the_cluster_alone(tree):
    """No manifest has it; one that a manifest promises and nobody applied is wrong in the manifest alone."""
    trap = auditing.FIXTURES / "traps/kubernetes/R01/cluster/web.yaml"
    shutil.copy(trap, tree / "live")
    control = "rollouts.production_uses_rollouts"
    both = {(aspect, "default/prod/Rollout/app"): "pass" for aspect in ("design", "implementation")}
    web = "default/prod/Deployment/web"
    assert statuses(auditing.audit(tree), control) == both | {("implementation", web): "fail"}
    (tree / "live/web.yaml").rename(tree / "cluster/web.yaml")
    assert statuses(auditing.audit(tree), control) == both | {("design", web): "fail"}


def test_a_control_with_one_aspect_sees_what_is_live(tree):
    """And no file in its place, unless it stands apart, as another control asks about the other half."""
    trap = auditing.FIXTURES / "traps/kubernetes/digest-tag"
    (tree / "live/app.yaml").write_text(auditing.changed_file(trap, "cluster/app.yaml"))
    found = auditing.collect(tree)
    [container] = evidence_for_origin(found, "").workload["default/prod/Rollout/app"].containers
    assert container.tag
    report = auditing.judge(found)
    app = "default/prod/Rollout/app"
    assert statuses(report, "digests.workloads_by_digest") == {("design", app): "pass"}
    assert statuses(report, "digests.running_by_digest") == {("implementation", app): "fail"}
    shutil.rmtree(tree / "live")
    assert "default/prod/Rollout/app" not in evidence_for_origin(auditing.collect(tree), "").workload


def test_no_file_takes_the_place_of_a_cluster_that_does_not_answer(tree):
    """What the files promise is judged as before; what is in force is unknown, and so is all that asks for either."""
    shutil.rmtree(tree / "live")
    report, before = auditing.audit(tree), auditing.audit(auditing.FIXTURES / "base/rollouts")
    for control in BOTH:
        found = statuses(report, control)
        design = {row: status for row, status in found.items() if row[0] == "design"}
        assert design == statuses(before, control), control
        assert {status for (aspect, _), status in found.items() if aspect == "implementation"} == {"unknown"}, control


def test_evidence_of_both_is_stored_whole(tree):
    """It comes back as it was, and is refused where it contradicts itself."""
    found = auditing.collect(tree)
    data = evidence.encode(found)
    again = evidence.decode(data)
    assert evidence.encode(again) == data
    assert set(again.live.workload) == set(again.workload)
    assert "workload" in again.observed["default"]
    with pytest.raises(EvidenceError, match="observed does not contain"):
        evidence.decode(evidence.encode(msgspec.structs.replace(found, observed={"default": ["cluster"]})))


def test_a_difference_is_said_in_one_line(tree):
    """Of both halves, and of those alone whose subject is judged otherwise in the cluster."""
    policy = tree / "live/signed.yaml"
    policy.write_text(policy.read_text().replace("Enforce", "Audit"))
    report = auditing.audit(tree)
    told = {(row.control, row.aspect) for row in report.results if row.about}
    assert ("signatures.admission_policy", "design") in told
    assert ("signatures.admission_policy", "implementation") in told
    assert ("rollouts.canary_steps", "design") not in told
    said = {row.about for row in report.results if row.control == "signatures.admission_policy"}
    assert said == {"Manifests: passed. Cluster: failed."}


def test_an_object_that_is_not_there_is_the_reason(tmp_path):
    """What rests on it as it is written says so, and that its file is to be applied."""
    fixtures = auditing.FIXTURES
    folder = auditing.lay(fixtures / "base/cluster-live", fixtures / "traps/kubernetes/G08", tmp_path / "tree")
    [live] = [
        row
        for row in auditing.audit(folder).results
        if row.control == "signatures.admission_policy" and row.aspect == "implementation"
    ]
    assert live.about == "Manifests: passed. Cluster: failed (ClusterPolicy require-signed-images is missing)."
    assert {finding.fix for finding in live.findings} == {
        "Apply cluster/signed.yaml. It defines ClusterPolicy require-signed-images, which is missing in the cluster."
    }


def test_an_object_that_was_changed_is_named_with_its_file(tmp_path):
    """The fix is to apply the manifest again."""
    fixtures = auditing.FIXTURES
    folder = auditing.lay(fixtures / "base/cluster-live", fixtures / "traps/kubernetes/A01-live", tmp_path / "tree")
    [live] = [
        row
        for row in auditing.audit(folder).results
        if row.control == "signatures.admission_policy" and row.aspect == "implementation"
    ]
    assert live.about == "Manifests: passed. Cluster: failed (ClusterPolicy require-signed-images differs)."
    [fix] = {finding.fix for finding in live.findings}
    assert fix.startswith("Apply cluster/")
    assert fix.endswith("again. The cluster has a different version of ClusterPolicy require-signed-images.")
