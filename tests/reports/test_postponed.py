"""Formats for people leave out the findings and questions of postponed prerequisites."""

import pytest
from msgspec.structs import replace

from auditor.api.rendering import render
from auditor.compare import Sides, compare
from auditor.model.question import Question
from auditor.policy import verdict
from tests import regenerate
from tests.reports import minimal

FINDING, QUESTION = "The image is unsigned.", "The registry was not read."


def make(**fields):
    controls = {f"a.b{n}": minimal.control(f"a.b{n}", prerequisite=n, enforced=n > 1) for n in range(1, 6)}
    results = [
        minimal.result("a.b1", "fail", enforced=False, findings=[replace(minimal.finding(), message=FINDING)]),
        minimal.result("a.b1", "unknown", "my-org/pay#other", enforced=False),
        minimal.result("a.b2", "pass"),
    ]
    questions = [Question(id="a#registry", state="open", text=QUESTION, results=[1])]
    prerequisites = verdict.prerequisites(results, controls)
    return minimal.make(results, controls=controls, prerequisites=prerequisites, questions=questions, **fields)


@pytest.mark.parametrize("name", ["text", "markdown", "github"])
def test_lists_show_them_only_if_controls_are_selected(name):
    for only in ([], ["a.b1"]):
        page = render(make(only=only), name).decode()
        assert (any(start in page for start in ("Problem 1", "\n1. ", "### 1.")), QUESTION in page) == (
            bool(only),
            bool(only),
        ), page


@pytest.mark.parametrize("name", ["json", "sarif"])
def test_formats_for_programs_keep_them(name):
    page = render(make(), name).decode()
    assert (FINDING in page, QUESTION in page) == (True, True)


@pytest.mark.parametrize("name", ["text", "markdown", "github", "json"])
def test_the_comment_of_a_check_omits_them(name):
    new = make()
    old = replace(new, results=[replace(each, status="pass", findings=[]) for each in new.results], questions=[])
    checked = replace(new, comparison=replace(compare(Sides(old, new, "main")), of_change=True))
    assert ("a.b1" in render(checked, name).decode()) == (name == "json")


def test_documents_have_no_marks_if_all_five_are_postponed():
    report = regenerate.demo()
    postponed = replace(report, readiness=replace(report.readiness, postponed=list(report.readiness.overall)))
    for each, has_marks in ((report, True), (postponed, False)):
        assert ("| Signatures |" in render(each, "markdown").decode()) == has_marks
        assert (">Signatures <small>" in render(each, "html").decode()) == has_marks
