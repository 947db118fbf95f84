"""`auditor check` has one entry for each edit, the most dangerous first, and reports removed dangers as fixed."""

import re

import pytest

from auditor.cli import run
from tests.compare.check.clones import HARMLESS, commit, edit
from tests.compare.check.files import WORKFLOW
from tests.helpers.repositories import git

TRIAGE = """\
on: issues
jobs:
  triage:
    runs-on: ubuntu-24.04
    steps:
      - run: ./label.sh "${{ github.event.issue.title }}"
      - run: kubectl apply -f app.yaml --namespace prod
        env: {KUBECONFIG_DATA: "${{ secrets.PROD_KUBECONFIG }}"}
"""


@pytest.fixture
def workflows(tmp_path, monkeypatch):
    """Create a repository with a deployment, and return the folder of its workflows."""
    folder = tmp_path / "app/.github/workflows"
    folder.mkdir(parents=True)
    (folder / "main.yml").write_text(WORKFLOW)
    monkeypatch.chdir(tmp_path / "app")
    git(folder.parents[1], "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/app.git")
    return folder


def check(capfd, tmp_path):
    """Return the exit code, the terminal output, the visible part of the comment, and the annotations."""
    comment, commands = tmp_path / "comment.md", tmp_path / "commands.txt"
    formats = ["--format", "text", "--format", f"markdown={comment}", "--format", f"github={commands}"]
    code = run(["check", "--offline", "--base", "HEAD", *formats])
    return code, capfd.readouterr().out, comment.read_text().partition("<details>")[0], commands.read_text()


def test_all_formats_start_with_the_path_of_outsiders(workflows, capfd, tmp_path):
    commit(workflows, "Begin")
    edit(workflows / "main.yml", "    environment: production\n", "")
    (workflows / "triage.yml").write_text(TRIAGE)
    code, screen, comment, commands = check(capfd, tmp_path)
    assert code == 1
    for output in (screen, comment, commands):
        lines = re.findall(r"workflows/(\w+\.yml)(?::|,line=)(\d+)", output)
        assert lines[0] == ("triage.yml", "6")
        assert ("main.yml", "6") in lines
        assert "job.gates" not in output
    assert "- environment: production" in screen
    assert "the change removes 1 line" in comment
    assert len(comment.splitlines()) < 40


def test_a_removed_danger_is_fixed(workflows, capfd, tmp_path):
    (workflows / "triage.yml").write_text(TRIAGE)
    commit(workflows, "Begin")
    (workflows / "triage.yml").unlink()
    code, screen, comment, commands = check(capfd, tmp_path)
    assert (code, commands) == (0, "")
    assert screen.startswith("Fixed: ")
    assert comment.startswith("## auditor: ✅ Fixed: ")
    assert 'such as "Production can be changed without an approval"' in comment


@pytest.mark.parametrize("is_new", [True, False])
def test_a_deployment_in_an_unsupported_file_is_not_fixed(workflows, capfd, tmp_path, is_new):
    (workflows / "triage.yml").write_text(TRIAGE)
    if not is_new:
        (tmp_path / "app/.gitlab-ci.yml").write_text("test:\n  script: [make]\n")
    commit(workflows, "Begin")
    (workflows / "triage.yml").unlink()
    (tmp_path / "app/.gitlab-ci.yml").write_text("deploy:\n  script: [kubectl apply -f app.yaml --namespace prod]\n")
    comment = check(capfd, tmp_path)[2]
    assert ".gitlab-ci.yml" in comment
    assert "fixed" not in comment.lower()


@pytest.mark.parametrize(("file", "job"), [("triage.yml", "label"), ("label.yml", "triage")])
def test_findings_follow_a_new_name_in_their_messages(workflows, capfd, tmp_path, file, job):
    (workflows / "triage.yml").write_text(TRIAGE)
    commit(workflows, "Begin")
    (workflows / "triage.yml").unlink()
    (workflows / file).write_text(TRIAGE.replace("  triage:", f"  {job}:"))
    code, screen, _, _ = check(capfd, tmp_path)
    assert (code, screen.startswith(HARMLESS)) == (0, True)
