"""A new CODEOWNERS of higher precedence replaces all owners, so its path needs an owner."""

import pytest

from tests import auditing

COVERED, INDEPENDENT = "duties.code_owners_cover_risk", "audit.rules_owned"


def find_failures(folder):
    results = auditing.audit(folder).results
    return {each.control for each in results if each.status == "fail" and each.subject.endswith("CODEOWNERS")}


@pytest.mark.parametrize(
    ("path", "lines", "failing"),
    [
        ("CODEOWNERS", "", {COVERED, INDEPENDENT}),
        ("CODEOWNERS", "/.github/CODEOWNERS @ana", {COVERED}),
        ("CODEOWNERS", "/.github/ @o/platform", {INDEPENDENT}),
        ("CODEOWNERS", "/.github/CODEOWNERS @o/security", set()),
        ("docs/CODEOWNERS", "", {COVERED, INDEPENDENT}),
        ("docs/CODEOWNERS", "/.github/CODEOWNERS @o/security", {COVERED, INDEPENDENT}),
        (".github/CODEOWNERS", "", set()),
    ],
)
def test_paths_of_higher_precedence_need_owners_and_one_line_assigns_them(tmp_path, path, lines, failing):
    files = {
        path: f"/{path} @o/security\n/.github/workflows/ @o/platform\n{lines}\n",
        ".github/workflows/test.yml": "on: push\njobs: {test: {runs-on: ubuntu-24.04, steps: [{run: pytest}]}}",
        "auditor.yaml": "organization: o\nsources: {repository: {path: .}, github_actions: {path: .github/workflows}}",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert find_failures(tmp_path) == failing
    (tmp_path / path).write_text(files[path] + "CODEOWNERS  @o/security\n")
    assert not find_failures(tmp_path)
