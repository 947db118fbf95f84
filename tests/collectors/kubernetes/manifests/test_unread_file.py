"""What a manifest hides that is too large, or broken."""

import json

import pytest

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.collectors.kubernetes.manifests.unread_file import facts_hidden_by_text
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope

DEFINITION = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: clusterpolicies.kyverno.io}
spec:
  names:
    kind: ClusterPolicy
"""
SETTINGS = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {a: b}\n"
DEPLOYMENT = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\n"
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\n"
ROLLOUTS, ADMISSION = {"workload", "fetched", *ROLLOUT_KINDS}, set(ADMISSION_KINDS)


@pytest.mark.parametrize(
    ("text", "hidden"),
    [
        (DEFINITION, set()),
        (SETTINGS % "dashboard", set()),
        (SETTINGS % "kyverno", ADMISSION),
        (DEPLOYMENT % "shop", ROLLOUTS),
        (DEPLOYMENT % "kyverno-admission-controller", ROLLOUTS | ADMISSION),
        (f"{DEFINITION}---\n{SETTINGS % 'a'}--- # next\n{DEPLOYMENT % 'shop'}", ROLLOUTS),
        ("apiVersion: v1\nkind: Namespace\n", {"namespace"} | ADMISSION),
        (POLICY, None),
        ("apiVersion: nvidia.com/v1\nkind: ClusterPolicy\n", set()),
        (f"apiVersion: nvidia.com/v1\n{POLICY}", None),
        ("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop, namespace: prod}\n", ROLLOUTS | {"namespace"}),
        (f"{DEFINITION}---\n{POLICY}", None),
        ("kind: List\nitems:\n- kind: ConfigMap\n- kind: ClusterPolicy\n", None),
        ("kind: List\nitems:\n- kind: Service\n- kind: ConfigMap\n", set()),
        ("kind: ClusterPolicyList\nitems:\n- spec: {}\n", None),
        (json.dumps({"kind": "List", "items": [{"kind": "Pod"}]}), {"workload", "fetched"}),
        (" apiVersion: v1\n kind: clusterpolicy\n", None),
        ("kind: {{ .kind }}\n", None),
        ("a: 1\n", None),
        (POLICY.encode("utf-16").decode("latin-1"), None),
    ],
)
def test_what_a_text_can_hide_depends_on_its_kinds(text, hidden):
    """A definition of a kind is no object of that kind; a policy can change everything."""
    assert facts_hidden_by_text(text.encode("latin-1")) == hidden


@pytest.mark.parametrize(
    ("text", "hidden"), [(SETTINGS % "dashboard", set()), (DEPLOYMENT % "a", ROLLOUTS), (POLICY, None)]
)
def test_a_manifest_of_20_mb_hides_what_it_could_contain(tmp_path, text, hidden):
    """The policies beside it are still known."""
    (tmp_path / "large.yaml").write_text(text + "# " + "x" * 20_000_000)
    (tmp_path / "policy.yaml").write_text(POLICY + "metadata: {name: one}\nspec: {}\n")
    found = read_manifests(["."], CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org")))
    assert [obj.name for obj in found.objects] == ["one"]
    [manifest_gap] = found.unread
    assert (manifest_gap.reason, manifest_gap.hides) == ("large.yaml could not be read: larger than 8192 KiB", hidden)
