"""The first screen names what the files leave open, and the details show how to settle it."""

import re

from tests import auditing
from tests.helpers.workflows import job, step, write
from tests.reports.text.screens import flat, part, screen


def test_the_printed_line_answers_an_open_question(tmp_path):
    write(tmp_path, {"go": {"uses": "other/shared/.github/workflows/java.yml@v1", "secrets": "inherit"}})
    report = auditing.audit(tmp_path)
    assert part(screen(report), "Services") == f"none found in {tmp_path.name}"
    answers = " ".join(each.text for question in report.questions for each in question.answers)
    for key, is_production in (("services", True), ("scope", False)):
        (tmp_path / "auditor.yaml").write_text(re.search(rf"`({key}: .*?)`", answers)[1])
        assert bool(auditing.audit(tmp_path).services) == is_production


def test_an_unread_environment_needs_a_token(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy"), environment="production")})
    assert part(screen(auditing.audit(tmp_path)), "Not read").startswith("GitHub settings (set GITHUB_TOKEN)")


def test_a_file_that_cannot_be_parsed_is_named(tmp_path):
    (tmp_path / "k8s").mkdir()
    (tmp_path / "k8s/prod.yaml").write_text("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: [\n")
    assert part(screen(auditing.audit(tmp_path)), "Not read").startswith("prod.yaml (unreadable)")


def test_an_empty_folder_proposes_a_cluster(tmp_path):
    assert screen(auditing.audit(tmp_path)) == (
        "Services: none found in this folder\n\nProblems: none · exit code 4\n\n"
        "Not read: repositories (run in a checkout), a cluster (--context)\nNext: auditor audit --context NAME\n"
    )


def test_workflows_that_the_sources_omit_are_not_called_unsupported(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy"))})
    (tmp_path / "auditor.yaml").write_text("sources: {repository: {path: .}}")
    assert "GitHub Actions (add `github_actions` to `sources`" in flat(screen(auditing.audit(tmp_path), verbose=True))
