"""Reports for people have one finding for each cause."""

from __future__ import annotations

from pathlib import Path

import msgspec

from auditor.cli import run
from auditor.model.report import Report
from auditor.reports.common.shared_causes import merge_causes
from tests import auditing
from tests.test_discover import tree

CONFIGURATION = """organization: my-org
scope: {production: {namespaces: [a, b, c], images: ["ghcr.io/my-org/*"]}}
sources: {kubernetes: {manifests: [k]}, repository: {path: .}}
"""
MANIFESTS = "".join(
    f"apiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}}}\n---\n"
    f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web, namespace: {name}}}\n"
    f"spec: {{template: {{spec: {{containers: [{{name: web, image: 'ghcr.io/my-org/{name}:v1'}}]}}}}}}\n---\n"
    for name in "abc"
)
GIT = {
    ".git/config": '[remote "origin"]\n\turl = https://github.com/my-org/a.git\n',
    ".git/HEAD": "ref: refs/heads/main\n",
}


def failed(report: Report, control: str) -> list[str]:
    return [result.subject for result in report.results if result.control == control and result.status == "fail"]


def test_a_cluster_without_policies(tmp_path: Path) -> None:
    """Its namespaces are one finding for each control, and workloads remain separate findings."""
    report = auditing.audit(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, "k/a.yaml": MANIFESTS, **GIT}))
    merged = merge_causes(report)
    for control in ("signatures.admission_policy", "attestations.admission_requires"):
        assert (len(failed(report, control)), len(failed(merged, control))) == (3, 1)
    assert len(failed(merged, "digests.workloads_by_digest")) == 3
    assert merged.summary["fail"] == sum(result.status == "fail" for result in merged.results)
    assert merged.prerequisites["1"].counts["fail"] == 1
    assert merged.exit_code == report.exit_code
    about = next(result.about for result in merged.results if result.control == "signatures.admission_policy")
    assert "2 other resources: " in about


def test_a_missing_code_owners_file(tmp_path: Path) -> None:
    """It fails one control, not the controls for each path."""
    report = auditing.audit(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, "k/a.yaml": MANIFESTS, **GIT}))
    findings = [result.control for result in report.results if result.status == "fail" and "own" in result.control]
    assert findings == ["duties.code_owners_valid"]


def test_json_contains_each_result(tmp_path: Path, monkeypatch, capfd) -> None:
    monkeypatch.chdir(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, "k/a.yaml": MANIFESTS, **GIT}))
    run(["audit", "--offline", "-q", "--format", "json=r.json", "--format", "markdown=r.md"])
    report = msgspec.json.decode((tmp_path / "r.json").read_bytes(), type=Report)
    assert len(failed(report, "signatures.admission_policy")) == 3
    assert (tmp_path / "r.md").read_text().count("without a valid signature") == 1


def test_a_single_code_owner(tmp_path: Path) -> None:
    """Each line of CODEOWNERS is one finding, however many critical paths it matches."""
    files = {"CODEOWNERS": "* @ana\n/charts/ @ben\n", "charts/a.txt": "", "src/auth/a.py": "", "k/a.yaml": MANIFESTS}
    report = auditing.audit(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, **files, **GIT}))
    control = "duties.code_owners_cover_risk"
    assert (len(failed(report, control)), len(failed(merge_causes(report), control))) == (4, 2)
