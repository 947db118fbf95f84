"""The summary of a check does not suggest that an unevaluated or riskier change is harmless."""

from types import SimpleNamespace

import pytest

from auditor.collectors.github_actions.calls import expand
from auditor.model.facts.services import UNREAD_FILES
from auditor.reports.common.change_answer import _may_hide_paths
from tests.compare.check import shared_work
from tests.compare.check.clones import check, edit
from tests.compare.check.shared_work import FOLDER, JOB, create_clone

WORKFLOW = f"{FOLDER}a.yml"


@pytest.fixture
def app(tmp_path, monkeypatch):
    monkeypatch.setattr(shared_work, "FILES", {})
    texts = {
        WORKFLOW: "on: {push: {branches: [main]}}\n" + JOB.format("fly deploy"),
        ".gitlab-ci.yml": "a: {script: x}",
    }
    return create_clone(tmp_path / "app", monkeypatch, texts)


def summarize(capfd, *options):
    return " ".join(check(capfd, "--base", "HEAD", *options)[1].out.split())


def test_a_newly_refused_workflow_is_no_improvement(app, capfd, monkeypatch):
    monkeypatch.setattr(expand, "MAX_RUN_JOBS", 1)
    edit(app / WORKFLOW, "jobs:\n", "jobs:\n  test: {runs-on: x, steps: [{run: pytest}]}\n")
    assert "before, cannot be evaluated now" in summarize(capfd)


@pytest.mark.parametrize(
    ("name", "most", "expected"), [(UNREAD_FILES, 3, True), (UNREAD_FILES, 1, False), ("a", 3, False)]
)
def test_a_higher_number_beside_unread_files_is_no_improvement(name, most, expected):
    now = SimpleNamespace(most=most, paths=[SimpleNamespace(name=name)], open_paths=[])
    change = SimpleNamespace(service="a", before=SimpleNamespace(most=2, open_paths=[]), opened=[], closed=[])
    assert _may_hide_paths(SimpleNamespace(services={"a": now}), change) is expected


def test_the_page_does_not_pass_an_unevaluated_file(app, capfd):
    assert 'class="verdict pass"' in summarize(capfd, "--format", "html")
    edit(app / ".gitlab-ci.yml", "x", "y")
    page = summarize(capfd, "--format", "html")
    assert ('class="verdict pass"' in page, "a code owner must review it" in page) == (False, True)


def test_the_fix_for_an_injected_value_closes_the_path(app, capfd):
    edit(app / WORKFLOW, "fly deploy", "fly deploy\n      - run: echo ${{ vars.NOTE }}")
    assert "= Use `vars.NOTE` only as data" in summarize(capfd)
    edit(app / WORKFLOW, "echo ", 'echo "$VALUE"\n        env:\n          VALUE: ')
    assert "new path" not in summarize(capfd)
