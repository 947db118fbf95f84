"""Risk paths by the content of files."""

import time
from pathlib import Path

import pytest

from auditor.collectors.repository.content import find_by_content
from auditor.collectors.repository.patterns import PatternError
from auditor.collectors.repository.risk_paths import find_hits

GLOBS = ["charts/", "<cloud trusts>", "<admission policies>", "!**/test/", "!**/*.json"]
TRUST = 'resource "google_iam_workload_identity_pool" "ci" {}'
POLICY = "apiVersion: {}\nkind: {}\n"
FILES = {
    "infra/a/oidc.tf": TRUST,
    "infra/b/oidc.tofu": TRUST,
    "infra/b/network.tf": 'resource "aws_vpc" "main" {}',
    "infra/b/test/oidc.tf": TRUST,
    "infra/b/oidc.tf.json": TRUST,
    "infra/notes.txt": TRUST,
    "infra/signed.yaml": POLICY.format("policies.kyverno.io/v1", "ImageValidatingPolicy"),
    "cluster/sigstore.yaml": POLICY.format('"policy.sigstore.dev/v1beta1"', "ClusterImagePolicy"),
    "cluster/template.yaml": POLICY.format("kyverno.io/v1", "{{ .kind }}") + "{{- if .Values.on }}",
    "cluster/app.yaml": POLICY.format("apps/v1", "Deployment"),
    "cluster/crd.yaml": POLICY.format("apiextensions.k8s.io/v1", "CustomResourceDefinition")
    + "spec: {group: kyverno.io}",
    "charts/x/policy.yaml": POLICY.format("kyverno.io/v1", "ClusterPolicy"),
    "binding.yml": POLICY.format("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding"),
}


def test_one_hit_for_each_topmost_folder(tmp_path: Path) -> None:
    """The path of the file does not matter. A hit is a topmost folder with only these files."""
    for path, text in FILES.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    found = find_by_content(GLOBS, FILES, find_hits(GLOBS, FILES), tmp_path)
    assert [(hit.name, hit.patterns, hit.files) for hit in found.hits] == [
        ("binding.yml", ["<admission policies>"], ["binding.yml"]),
        ("cluster/", ["<admission policies>"], ["cluster/sigstore.yaml", "cluster/template.yaml"]),
        (
            "infra/",
            ["<admission policies>", "<cloud trusts>"],
            ["infra/a/oidc.tf", "infra/b/oidc.tofu", "infra/signed.yaml"],
        ),
    ]
    assert not found.unreadable


def test_what_cannot_be_read_may_say_anything(tmp_path: Path) -> None:
    """Unreadable files are reported with the reason. Broken links are ignored."""
    (tmp_path / "folder.tf").mkdir()
    (tmp_path / "link.tf").symlink_to("nowhere")
    found = find_by_content(GLOBS, ["folder.tf", "link.tf", "gone.txt"], [], tmp_path)
    assert (found.hits, list(found.unreadable)) == ([], ["folder.tf"])


ROLE = """resource "aws_iam_role" "deploy" {{
  assume_role_policy = jsonencode({{Statement = [{{Action = "sts:AssumeRole", Principal = {{{}}}}}]}})
}}
"""
BUCKET = """data "aws_iam_policy_document" "bucket" {
  statement {
    principals {
      type        = "AWS"
      identifiers = [var.reader]
    }
  }
}
"""


@pytest.mark.parametrize(
    ("name", "text", "decides"),
    [
        ("a.tf", TRUST, True),
        ("a.tf", f"# {TRUST}", False),
        ("a.tf", ROLE.format('Service = "lambda.amazonaws.com"'), False),
        ("a.tf", ROLE.format('AWS = "arn:aws:iam::123456789012:root"'), True),
        ("a.tf", ROLE.format('Service = "lambda.amazonaws.com"') + BUCKET, False),
        ("a.tf", BUCKET.replace("{\n    pr", '{\n    actions = ["sts:AssumeRole"]\n    pr'), True),
        (
            "a.tf",
            'resource "google_service_account_iam_member" "a" {\n  role = "roles/iam.workloadIdentityUser"\n}',
            True,
        ),
        ("a.tf", 'resource "google_project_iam_member" "a" {\n  role = "roles/viewer"\n}', False),
        ("a.yaml", POLICY.format("kyverno.io/v2", "PolicyException"), True),
        ("a.yaml", "# apiVersion: kyverno.io/v1\na: 1", False),
        ("a.yaml", POLICY.format("cli.kyverno.io/v1alpha1", "Test"), False),
        ("a.json", '{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy"}', True),
        ("report.json", '{"excerpt": ["apiVersion: kyverno.io/v1", "kind: ClusterPolicy"]}', False),
        ("a.yaml", "kind: ConfigMap\nmetadata: {name: config-policy-controller}", True),
        ("a.yaml", "connaisseur:\n  application:\n    validators: []\n    policy: []", True),
        ("a.yaml", "image: connaisseur\nnetwork:\n  policy: none", False),
    ],
)
def test_what_a_file_says(tmp_path: Path, name: str, text: str, decides: bool) -> None:
    """Cloud trust policies and admission policies match. Comments and roles for AWS services do not."""
    (tmp_path / name).write_text(text)
    assert bool(find_by_content(GLOBS[:3], [name], [], tmp_path).hits) is decides


def test_blanks_cost_no_more_than_other_text(tmp_path: Path) -> None:
    """A file of two megabytes with repeated beginnings of a match takes less than a few seconds."""
    (tmp_path / "a.tf").write_text(("Principal=" + "\n" * 2000) * 900 + "sts:AssumeRole")
    started = time.monotonic()
    assert not find_by_content(GLOBS, ["a.tf"], [], tmp_path).hits
    assert time.monotonic() - started < 10


def test_what_lies_beside_a_screen() -> None:
    """`!FILE/..` excludes everything beside and below such a file."""
    files = [
        "web/components/auth/a.tsx",
        "web/components/auth/in/b.ts",
        "web/auth/a.ts",
        "web/auth/b.tsx",
        "auth/c.tsx",
    ]
    found = find_hits(["**/auth/", "!**/components/**/*.tsx/..", "!**/*.tsx"], files)
    assert [(hit.name, hit.files) for hit in found] == [("web/auth/", ["web/auth/a.ts"])]


def test_a_content_that_is_not_known(tmp_path: Path) -> None:
    """An unknown name in `<>` is an error."""
    with pytest.raises(PatternError, match="<cloud trust> is not one of <cloud trusts>, <admission policies>"):
        find_by_content(["<cloud trust>"], [], [], tmp_path)


@pytest.mark.parametrize(
    ("listing", "expected"),
    [
        ("resources: [policies]\n", ["policies/"]),
        ("resources:\n  - ../archive/kyverno\n", ["archive/", "policies/"]),
        ("spec:\n  path: ./archive\n", ["archive/", "policies/"]),
        ("resources:\n  - archive-of-logs.yaml\n", ["policies/"]),
    ],
)
def test_policies_in_an_archive_count_only_if_a_manifest_applies_them(tmp_path: Path, listing, expected) -> None:
    texts = {path: POLICY.format("kyverno.io/v1", "ClusterPolicy") for path in ("archive/a.yaml", "policies/b.yaml")}
    texts["cluster/kustomization.yaml"] = listing
    for path, text in texts.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(text)
    assert [hit.name for hit in find_by_content(GLOBS, texts, [], tmp_path).hits] == expected
