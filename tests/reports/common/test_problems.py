"""One problem for each cause."""

from __future__ import annotations

import json
from pathlib import Path

from auditor.model.facts.services import ProvenFix
from auditor.model.place import At
from auditor.model.report import KnownLine
from auditor.reports import json as json_format
from auditor.reports.common.problems import list_problems
from tests.reports import minimal, people, sample
from tests.reports.common.test_priorities import BYPASS, DIGEST, GATED, KEY, audit, failure, report_of, with_service
from tests.reports.minimal import changed, finding


def test_the_edit_decides_and_not_the_text() -> None:
    a, b = failure(KEY, "a", 2, fix="Use OIDC.", edit="key:A"), failure(KEY, "b", 3, fix="Revoke it.", edit="key:A")
    c = failure(KEY, "c", 4, fix="Use OIDC.", edit="key:B")
    first, second = list_problems(report_of(a, b, c))
    assert (first.results, second.results) == ([a, b], [c])
    assert first.fix == "Use OIDC. This problem needs 1 more edit."
    assert [part.fix for part in first.parts] == ["Use OIDC.", "Revoke it."]


def test_the_id_survives_other_texts_lines_and_findings() -> None:
    (before,) = list_problems(report_of(failure(KEY, "b", 2, fix="Use OIDC.")))
    other, after = list_problems(report_of(failure(GATED), failure(KEY, "a", 5), failure(KEY, "b", 9, fix="Log in.")))
    assert before.id == after.id != other.id


def test_advised_findings_are_separate_and_last() -> None:
    report = report_of(changed(failure(DIGEST), enforced=False), failure("digests.preflight_match"))
    first, second = list_problems(report)
    assert (first.enforced, second.enforced, first.id == second.id) == (True, False, False)


def test_the_rules_of_a_branch_are_one_problem_with_all_fixes() -> None:
    rules = [(BYPASS, "main", "Remove it."), ("branches.no_deletion", "main", "Block deletions."), (BYPASS, "v1", "")]
    report = report_of(
        *(
            minimal.result(name, "fail", f"{minimal.REPOSITORY}@{branch}", findings=[finding("", "rules", 3, fix=fix)])
            for name, branch, fix in rules
        )
    )
    reads = {"population": ["branch.production", "hosted_repository.named"]}
    controls = {name: changed(control, reads=reads) for name, control in report.controls.items()}
    main, _ = list_problems(changed(report, controls=controls))
    assert main.fix == "Remove it. Block deletions."


def test_a_step_is_one_problem_even_if_no_finding_requires_all_of_it() -> None:
    bypass = minimal.result(BYPASS, "fail", f"{minimal.REPOSITORY}@main", findings=[finding("admins", "rules", 3)])
    fixes = [
        ProvenFix(control=BYPASS, text="Remove the bypass.", least=1, most=1, at=people.RULE, target="main"),
        ProvenFix(control="", text="Dismiss approvals.", least=2, most=2, at=At(source="owners"), target="main"),
    ]
    (problem,) = list_problems(with_service(bypass, fixes=fixes))
    assert (problem.steps, problem.fix.endswith("Dismiss approvals.")) == ([1], True)


def test_a_prerequisite_is_one_problem(tmp_path: Path) -> None:
    report = audit(tmp_path, "{push: {branches: [main]}}", {"web": "", "worker": ""})
    (problem,) = (each for each in list_problems(report) if each.prerequisite == 4)
    failed = {r.key for r in report.results if r.status == "fail" and report.controls[r.control].prerequisite == 4}
    assert {result.key for result in problem.results} == failed
    assert len(problem.controls) > 1


def test_other_stages_are_last_unless_they_change_production() -> None:
    job = f"{minimal.REPOSITORY}#staging.yml/deploy"
    staging, minor = changed(failure(DIGEST), subject=job), failure("team.other")
    report = report_of(staging, minor, changed(failure(GATED), subject=job, status="pass", findings=[]))
    assert [each.result for each in list_problems(report)] == [staging, minor]
    assert [each.result for each in list_problems(changed(report, results=[staging, minor]))] == [minor, staging]


def test_problems_of_the_baseline_are_numbered_last() -> None:
    old, new = failure(GATED), failure(KEY)
    entry = KnownLine(control=old.control, aspect=old.aspect, subject=old.subject, since="2026-01-01", state="known")
    assert [each.result for each in list_problems(changed(report_of(old, new), known=[entry]))] == [new, old]


def test_json_has_each_finding_once_and_derives_a_missing_list() -> None:
    text = json_format.render(sample.report())
    document = json.loads(text)
    failed = [index for index, result in enumerate(document["results"]) if result["status"] == "fail"]
    assert sorted(index for problem in document.pop("problems") for index in problem["results"]) == failed
    assert json_format.render(json_format.decode(json.dumps(document).encode())) == text
