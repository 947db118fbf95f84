"""Annotations of `auditor check` on the edited line."""

import re

import pytest

from auditor.cli import run
from auditor.compare.edits import find_edits
from tests import auditing
from tests.helpers.repositories import git

CASES = {
    "a weaker quorum": ("gocdnext-0.93", ".gocdnext/prod.yaml", "required: 2", "required: 1"),
    "a scan that no longer blocks": ("gocdnext-0.93", ".gocdnext/release.yaml", 'exit-code: "1"', 'exit-code: "0"'),
    "another start, far from what is found": ("gocdnext-0.93", ".gocdnext/prod.yaml", "event: [manual]", "event: [push]"),
    "a policy in audit mode": ("kyverno", "cluster/signed.yaml", "failureAction: Enforce", "failureAction: Audit"),
    "a column that is dropped": ("migrations", "migrations/007_tidy.sql", "", "-- +goose Up\nALTER TABLE users DROP COLUMN email;\n"),
}  # fmt: skip


@pytest.mark.parametrize("case", CASES)
def test_annotation_is_on_the_edited_line(case, tmp_path, monkeypatch, capfd):
    base, name, old, new = CASES[case]
    folder = auditing.lay(auditing.FIXTURES / "base" / base, None, tmp_path / "work")
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    if not (folder / ".git").exists():
        git(folder, "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "-m", "as it is")
    file = folder / name
    text = file.read_text() if file.exists() else ""
    assert text.count(old) == 1 or not old
    file.write_text(text.replace(old, new) if old else new)
    wanted = next(
        number for number, line in enumerate(file.read_text().splitlines(), 1) if new.splitlines()[-1] in line
    )
    monkeypatch.chdir(folder)
    assert run(["check", "--offline", "--format", "github"]) == 1
    output = capfd.readouterr().out.splitlines()
    assert [re.match(r"::\w+ file=([^,]+),line=(\d+),", line).groups() for line in output] == [(name, str(wanted))]


@pytest.mark.parametrize(
    ("before", "after", "lines"),
    [
        ("a\nb\nc\n", "a\nx\nc\n", [2]),
        ("a\nb\nc\n", "a\nc\n", [1]),
        ("b\nc\n", "c\n", [1]),
        ("", "a\nb\n", [1, 2]),
        ("a\n", "a\n", []),
        ("a\n" * 4000, "b\n" * 4000, [*range(1, 4001)]),
    ],
)
def test_edited_lines(before, after, lines):
    """For removed lines, the previous line counts."""
    assert find_edits(before, after).lines == lines
