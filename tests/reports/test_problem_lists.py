"""All formats for people list the same problems, and mark the prerequisites alike."""

import re

import pytest
from msgspec.structs import replace

from auditor.compare import Sides, compare
from auditor.policy import verdict
from auditor.reports import github, html, markdown, text
from auditor.reports.common import outline
from auditor.reports.common.annotations import annotate
from auditor.reports.common.problems import list_problems
from tests import regenerate
from tests.reports import minimal


def make(results, controls):
    return minimal.make(results, controls=controls, prerequisites=verdict.prerequisites(results, controls))


def test_each_problem_once_with_the_same_number() -> None:
    report = regenerate.demo()
    problems = list_problems(report)
    expected = [(str(problem.number), problem.id) for problem in problems]
    for module, start in ((text, r"\n(\d+)\. "), (html, r'"number">(\d+)<'), (markdown, r"\n### (\d+)\.")):
        found = re.findall(start + r".*?\b(P-[0-9a-f]+)", module.render(report), re.DOTALL)
        assert sorted(found) == sorted(expected), module.__name__
    annotated = re.findall(r"title=([\w.]+)::Problem (\d+):", github.render(report))
    assert len(set(annotated)) == len(annotated) >= 10
    assert all(problems[int(number) - 1].result.control == control for control, number in annotated)


def test_no_finding_is_lost() -> None:
    report = regenerate.demo()
    edits = [controls for each in outline.outline(report, list_problems(report)) for _, controls in each.edits]
    listed = [result for controls in edits for groups in controls.values() for same in groups for result in same]
    assert {(r.control, r.subject, f.message, f.at) for r in listed for f in r.findings} == {
        (owner.control, owner.subject, f.message, f.at)
        for r in report.results
        if r.status == "fail"
        for f in r.findings
        for owner in [f.same_as[0] if f.is_repeated else r]
    }


def test_regressions_with_one_fix_are_one_annotation() -> None:
    report = regenerate.demo()
    edit = max((p for p in list_problems(report) if not p.parts and not p.steps), key=lambda p: len(p.controls))
    keys = {result.key for result in edit.results}
    old = replace(
        report, results=[replace(r, status="pass", findings=[]) if r.key in keys else r for r in report.results]
    )
    [annotation] = annotate(report, compare(Sides(old, report, "old.json")))
    assert len(edit.controls) > 1
    assert annotation.text.count("How to fix it") == 1
    assert all(control in annotation.title + annotation.text for control in edit.controls)


@pytest.mark.parametrize("count", [1, 5])
def test_postponed_prerequisites(count: int) -> None:
    controls = {f"a.b{n}": minimal.control(f"a.b{n}", prerequisite=n, enforced=n > count) for n in range(1, 6)}
    failed = minimal.result("a.b1", "fail", enforced=False, findings=[minimal.finding()])
    report = make([failed], controls=controls)
    assert all("Postponed in auditor.yaml: " in module.render(report) for module in (text, markdown, html))


def test_a_problem_begins_with_the_finding_that_a_waiver_does_not_cover():
    findings = [minimal.finding("Waived.", line=11), minimal.finding("New.", line=14, unaccepted="Not covered.")]
    control = next(iter(minimal.CONTROLS))
    [problem] = list_problems(minimal.make([minimal.result(control, "fail", findings=findings)]))
    assert problem.finding.at.line == 14
