"""One setting that affects many resources is shown once, and counted for each resource."""

from pathlib import Path

import msgspec

from auditor.cli import run
from auditor.model.report import Report
from auditor.reports.common import repeated
from auditor.reports.common.priorities import rank
from tests import auditing
from tests.discovery.trees import tree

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


def shown(report: Report, control: str) -> int:
    return len(repeated.group(report, [r for r in report.results if r.control == control and r.status == "fail"]))


def test_a_cluster_without_policies(tmp_path: Path) -> None:
    """Its namespaces are one entry for each control, and workloads remain separate findings."""
    report = auditing.audit(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, "k/a.yaml": MANIFESTS, **GIT}))
    for control in ("signatures.admission_policy", "attestations.admission_requires"):
        assert (len(failed(report, control)), shown(report, control)) == (3, 1)
        assert [len(entry.results) for entry in rank(report) if entry.result.control == control] == [3]
    assert shown(report, "digests.workloads_by_digest") == 3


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
    assert (tmp_path / "r.md").read_text().partition("<details>")[2].count("without a valid signature") == 1


def test_a_single_code_owner(tmp_path: Path) -> None:
    """Each line of CODEOWNERS is one finding, however many critical paths it matches."""
    files = {"CODEOWNERS": "* @ana\n/charts/ @ben\n", "charts/a.txt": "", "src/auth/a.py": "", "k/a.yaml": MANIFESTS}
    report = auditing.audit(tree(tmp_path, **{"auditor.yaml": CONFIGURATION, **files, **GIT}))
    control = "duties.code_owners_cover_risk"
    assert (len(failed(report, control)), shown(report, control)) == (4, 2)
