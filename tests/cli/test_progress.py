"""The progress on stderr, with a clock that advances whenever it is read."""

import itertools
import shutil
import sys
from contextlib import redirect_stderr, redirect_stdout

import pytest

from auditor.cli import progress, run
from tests import auditing


@pytest.fixture
def audit(tmp_path, monkeypatch, capsys):
    """Return a function that audits a folder without auditor.yaml, and returns stderr."""
    folder = auditing.lay(auditing.FIXTURES / "base/flow", None, tmp_path / "tree")
    (folder / "auditor.yaml").unlink()
    shutil.rmtree(folder / "charts")  # without Helm, a hint would follow the progress
    monkeypatch.chdir(folder)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("AUDITOR_NO_PROGRESS")

    def run_audit(*options, seconds):
        monkeypatch.setattr(progress, "monotonic", itertools.count(0, seconds).__next__)
        run(["audit", "--offline", "--format", "json", *options])
        output = capsys.readouterr()
        assert output.out.startswith("{")
        return output.err

    return run_audit


def test_terminal_shows_the_files_of_the_discovery(audit, monkeypatch):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    lines = audit(seconds=1).split("\r\x1b[2K")
    assert lines[1] == "Looking for sources …"
    assert "Looking for sources: .gocdnext/prod.yaml …" in lines
    assert lines.index("Reading gocdnext …") < lines.index("Reading the paths to production …")
    assert lines[-1] == ""


def test_terminal_shows_each_workflow_again_during_its_analysis(audit, monkeypatch, tmp_path):
    folder = tmp_path / "tree/.github/workflows"
    folder.mkdir(parents=True, exist_ok=True)
    for name in "ab":
        (folder / f"{name}.yml").write_text(f"on: push\njobs: {{test: {{runs-on: x, steps: [run: sh {name}.sh]}}}}\n")
        (tmp_path / f"tree/{name}.sh").write_text("pytest\n")
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    names = [line.split()[-2].rpartition("/")[2] for line in audit(seconds=1).split("\r\x1b[2K") if line]
    assert "a.yml a.sh b.yml b.sh" in " ".join(name for name, _ in itertools.groupby(names))


@pytest.mark.parametrize("ci", ["true", ""])
def test_log_of_a_slow_audit_has_plain_lines(audit, monkeypatch, ci):
    monkeypatch.setenv("CI", ci)
    lines = audit(seconds=1.5).splitlines()
    assert lines[0].startswith("Looking for sources: ")
    assert all(line.isprintable() and line.endswith(" ...") for line in lines)


@pytest.mark.parametrize(
    ("ci", "seconds", "options"), [("true", 0, []), ("", 0, []), ("true", 60, ["-q"]), ("true", 60, ["--no-progress"])]
)
def test_log_has_no_progress(audit, monkeypatch, ci, seconds, options):
    monkeypatch.setenv("CI", ci)
    assert audit(*options, seconds=seconds) == ""


@pytest.mark.parametrize(
    ("ci", "name", "is_shown"), [("", "json", False), ("", "text", True), ("", "json=a", True), ("true", "json", True)]
)
@pytest.mark.usefixtures("audit")
def test_progress_does_not_mix_with_data_outside_of_ci(monkeypatch, tmp_path, ci, name, is_shown):
    monkeypatch.setenv("CI", ci)
    monkeypatch.setattr(progress, "monotonic", itertools.count(0, 60).__next__)
    with (tmp_path / "log").open("w") as log, redirect_stdout(log), redirect_stderr(log):
        run(["audit", "--offline", "--format", name])
    assert ("Looking for sources" in (tmp_path / "log").read_text()) == is_shown
