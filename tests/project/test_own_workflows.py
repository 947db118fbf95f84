"""The workflows of this repository comply with its own controls."""

import shutil
from pathlib import Path

from tests import auditing


def test_own_workflows_have_no_critical_or_high_finding(tmp_path: Path) -> None:
    """The scripts that the workflows run are also evaluated. Settings on GitHub are not."""
    for name in (".github", ".ci"):
        shutil.copytree(auditing.ROOT / name, tmp_path / name)
    for name in ("Containerfile", "Makefile", "pyproject.toml"):
        shutil.copy(auditing.ROOT / name, tmp_path)
    controls = auditing.library().controls
    report = auditing.judge(auditing.collect(tmp_path))
    severe = [
        result
        for result in report.results
        if controls[result.control].severity in {"critical", "high"}
        and "github_actions" in controls[result.control].sources
    ]
    failed = {result.control for result in severe if result.status not in {"pass", "not_applicable"}}
    assert failed == {"duties.two_people_at_least"}, auditing.describe(report, failed)
    assert {result.status for result in severe if result.control in failed} == {"unknown"}  # it needs the branch rules
    passed = {(result.control, result.subject.partition("#")[2]) for result in severe}
    assert {
        ("pipelines.pr_never_publishes", "ci.yml/group"),
        ("pipelines.scan_before_publish", "release.yml"),
    } <= passed
