"""Findings in a workflow that is generated from a Markdown file."""

from tests import auditing
from tests.collectors.github_actions.digests import CONFIGURATION

WORKFLOW = """\
on: push
jobs:
  deploy: {runs-on: x, steps: [{uses: actions/checkout@v7}, {run: helm upgrade shop ./chart -n prod}]}
"""


def test_fixes_name_the_original_file(tmp_path):
    """The fix keeps its instruction. A file without a Markdown file is not generated."""
    folder = tmp_path / ".github" / "workflows"
    folder.mkdir(parents=True)
    (tmp_path / "auditor.yaml").write_text(CONFIGURATION)
    for name in ("triage.lock.yml", "triage.md", "other.lock.yml"):
        (folder / name).write_text(WORKFLOW)
    report = auditing.audit(tmp_path)
    fixes = {"triage.lock.yml": [], "other.lock.yml": []}
    for finding in (finding for result in report.results for finding in result.findings):
        fixes.get(report.sources[finding.at.source].uri.rpartition("/")[2], []).append(finding.fix)
    note = "Make the change in `triage.md` and run `gh aw compile`, because `triage.lock.yml` is generated. "
    assert len(fixes["triage.lock.yml"]) == len(fixes["other.lock.yml"]) > 1
    assert all(fix.startswith(note) and fix != note for fix in fixes["triage.lock.yml"])
    assert not any("generated" in fix for fix in fixes["other.lock.yml"])
