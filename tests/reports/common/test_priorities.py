"""One problem for each cause, and what to fix first."""

import json
from pathlib import Path
from typing import Any

import pytest

from auditor.model.control import PEOPLE_CONTROL, Severity
from auditor.model.facts.services import ProvenFix
from auditor.model.place import At
from auditor.model.report import KnownLine, Report, Result
from auditor.reports import json as json_format
from auditor.reports.common.priorities import rank
from auditor.reports.common.problems import list_problems
from tests import auditing
from tests.discovery.trees import tree
from tests.reports import minimal, people, sample
from tests.reports.minimal import changed, control, finding

GATED, BYPASS, OUTSIDERS = "duties.production_gated", "branches.no_bypass", "pipelines.pr_never_publishes"
KEY, DIGEST, SIGNED = "credentials.workload_identity", "digests.deploy_by_digest", "signatures.release_signs_digest"
SEVERITIES: dict[str, Severity] = {GATED: "critical", OUTSIDERS: "critical", DIGEST: "critical", KEY: "medium"}
SEVERITIES |= {"team.critical": "critical", "digests.plugins_pinned": "low"}
GIT = {
    ".git/config": '[remote "origin"]\n\turl = https://github.com/my-org/pay.git\n',
    ".git/HEAD": "ref: refs/heads/main\n",
    "auditor.yaml": "organization: my-org\nscope: {production: {namespaces: [prod], environments: [production]}}\n"
    "sources: {github_actions: {}, repository: {path: .}}\n",
}
JOB = """  {name}:
    runs-on: ubuntu-24.04{environment}
    env: {{CONFIG: "${{{{ secrets.KUBECONFIG_DATA }}}}", KUBECONFIG: config}}
    steps:
      - run: printf '%s' "$CONFIG" > config
      - run: kubectl -n prod set image deployment/{name} web=ghcr.io/my-org/pay:latest
"""


def failure(name: str, job: str = "deploy", line: int = 7, **fields: Any) -> Result:
    container = fields.pop("container", minimal.REPOSITORY)
    findings = [finding(f"{job} fails {name}", "prod", line, **fields)]
    return minimal.result(name, "fail", f"{container}#prod/{job}", container=container, findings=findings)


def report_of(*results: Result) -> Report:
    controls = {r.control: control(r.control, SEVERITIES.get(r.control, "high")) for r in results}
    return minimal.make(list(results), controls=controls, waivers=[])


def with_service(*results: Result, fixes: list[ProvenFix]) -> Report:
    base = people.report({minimal.REPOSITORY: minimal.changed(people.service(1, 1), fixes=fixes)})
    controls = base.controls | report_of(*results).controls
    return minimal.changed(base, results=[*base.results, *results], controls=controls)


def audit(folder: Path, trigger: str, environments: dict[str, str]) -> Report:
    jobs = (
        JOB.format(name=name, environment=value and f"\n    environment: {value}")
        for name, value in environments.items()
    )
    workflow = (
        f"on: {trigger}\njobs:\n  test:\n    runs-on: ubuntu-24.04\n    steps: [{{run: npm test}}]\n{''.join(jobs)}"
    )
    return auditing.audit(tree(folder, **GIT, **{".github/workflows/ci.yml": workflow}))


def test_severity_decides_and_then_the_tier() -> None:
    """A critical prerequisite comes before a stored key of medium severity."""
    entries = rank(
        report_of(
            failure("pipelines.pr_validates", line=2),
            failure(DIGEST, line=3),
            failure(KEY, line=4),
            failure(GATED, line=5),
            failure(OUTSIDERS, "comment", 6, risk="Outsiders can use secrets"),
        )
    )
    assert [entry.tier for entry in entries] == ["outsider", "one_person", "prerequisite", "hygiene", "credential"]
    assert [entry.number for entry in entries] == [1, 2, 3, 4, 5]


def test_a_critical_custom_control_comes_before_less_severe_prerequisites() -> None:
    entries = rank(report_of(failure(SIGNED), failure("team.critical", line=9), failure("team.other", line=11)))
    assert [entry.result.control for entry in entries] == ["team.critical", SIGNED, "team.other"]


def test_the_same_fix_in_several_jobs_names_them() -> None:
    jobs = [failure(KEY, job, line, fix=f"Use OIDC in `{job}`. Revoke the key.") for line, job in enumerate("abc", 2)]
    first, other = rank(report_of(*jobs, failure(KEY, "d", 9, fix="Use a token that expires.")))[0].parts
    assert first.fix == "Use OIDC in `a` (here and in 2 more places). Revoke the key. Do the same for `b` and `c`."
    assert (first.results, len(other.results)) == (jobs, 1)


def test_a_shared_first_step_resolves_no_other_control() -> None:
    fix = "First, add the digest to the outputs of `build`."
    assert len(rank(report_of(failure(SIGNED, fix=fix), failure("attestations.sbom_attested", fix=fix)))) == 2


def test_a_proven_fix_resolves_the_finding_of_its_service() -> None:
    bypass = minimal.result(BYPASS, "fail", f"{minimal.REPOSITORY}@main", findings=[finding("admins", "rules", 3)])
    fix = ProvenFix(control=BYPASS, text="Remove the bypass.", least=2, most=2, at=people.RULE)
    first, second = rank(with_service(failure(GATED), bypass, fixes=[fix]))
    assert [result.control for result in first.results] == [BYPASS, PEOPLE_CONTROL]
    assert (first.effect, second.effect) == ("Then a change needs 2 people.", "")


def test_one_of_two_proven_fixes_does_not_resolve_it() -> None:
    bypass = minimal.result(BYPASS, "fail", f"{minimal.REPOSITORY}@main", findings=[finding("admins", "rules", 3)])
    fixes = [
        ProvenFix(control="", text="Remove the key.", least=1, most=1, at=At(source="owners", line=2)),
        ProvenFix(control=BYPASS, text="Remove the bypass.", least=2, most=2, at=people.RULE),
    ]
    first, second = rank(with_service(bypass, fixes=fixes))
    assert (second.results, second.effect) == ([bypass], "With the fix of problem 1, a change needs 2 people.")
    assert (first.fix, first.finding.at) == ("Remove the key.", fixes[0].at)


def test_a_path_of_outsiders_and_the_finding_on_its_line_are_one_entry() -> None:
    """The entry shows the message about outsiders, and keeps the fixes of the other messages."""
    role = finding("It has a role.", "prod", 6, fix="Use another role.")
    injection = finding("It runs a comment.", "prod", 7, risk="Outsiders can use secrets", fix="Quote the text.")
    job = minimal.changed(failure(OUTSIDERS), findings=[role, injection])
    assert rank(report_of(job))[0].finding == injection
    fix = ProvenFix(control="", text="Quote `body`.", least=2, most=2, at=injection.at)
    service = minimal.changed(people.service(1, 1, actor="outsider", outsider="Anyone on GitHub"), fixes=[fix])
    base = people.report({minimal.REPOSITORY: service})
    controls = base.controls | report_of(job).controls
    (entry,) = rank(minimal.changed(base, results=[*base.results, job], controls=controls))
    assert entry.title.startswith("Anyone on GitHub can change production through")
    assert (entry.finding, entry.fix) == (injection, "Quote `body`. Use another role.")


def test_an_environment_resolves_what_its_entry_lists(tmp_path: Path) -> None:
    push = "{push: {branches: [main]}}"
    first = rank(audit(tmp_path / "before", push, {"web": "", "worker": ""}))[0]
    assert {result.control for result in first.results} == {
        GATED,
        PEOPLE_CONTROL,
        "duties.only_production_pipeline_deploys",
        "pipelines.main_never_releases",
        "pipelines.production_manual_only",
    }
    after = audit(tmp_path / "after", push, {"web": "production", "worker": "production"})
    assert not {r.key for r in first.results} & {r.key for r in after.results if r.status == "fail"}


def test_an_environment_does_not_resolve_a_start_by_pull_requests(tmp_path: Path) -> None:
    entry = next(e for e in rank(audit(tmp_path, "pull_request", {"web": ""})) if e.result.control == GATED)
    assert "duties.only_production_pipeline_deploys" not in {result.control for result in entry.results}


def test_an_unverified_job_keeps_the_finding_of_its_workflow(tmp_path: Path) -> None:
    report = audit(tmp_path, "{push: {branches: [main]}}", {"web": "", "worker": "production"})
    entry = next(entry for entry in rank(report) if entry.result.control == GATED)
    assert "pipelines.production_manual_only" not in {result.control for result in entry.results}


@pytest.mark.parametrize("report", [minimal.full(), sample.report()], ids=["minimal", "sample"])
def test_each_enforced_finding_is_in_one_entry(report: Report) -> None:
    expected = sorted(result.key for result in report.results if result.status == "fail" and result.enforced)
    assert sorted(result.key for entry in rank(report) for result in entry.results) == expected


def test_only_the_given_results_are_ranked() -> None:
    results = [failure(GATED), failure(KEY, line=9)]
    assert [entry.results for entry in rank(report_of(*results), results[1:])] == [results[1:]]


def test_text_to_paste_in_the_fix_of_an_older_report() -> None:
    (entry,) = rank(report_of(failure(GATED, fix="Add this line:\n\n    environment: production")))
    assert (entry.fix, entry.example) == ("Add this line.", "environment: production")


def test_many_services() -> None:
    report = people.report({f"my-org/{number}": people.service(1, 1) for number in range(3000)})
    assert len(rank(report)) == 3000


def test_the_edit_decides_and_not_the_text() -> None:
    a, b = failure(KEY, "a", 2, fix="Use OIDC.", edit="key:A"), failure(KEY, "b", 3, fix="Revoke it.", edit="key:A")
    c = failure(KEY, "c", 4, fix="Use OIDC.", edit="key:B")
    first, second = list_problems(report_of(a, b, c))
    assert (first.results, second.results) == ([a, b], [c])
    assert first.fix == "Use OIDC. This problem needs 1 more edit."
    assert [part.fix for part in first.parts] == ["Use OIDC.", "Revoke it."]


@pytest.mark.parametrize("edit", ["prerequisite:backup", "prerequisite:1", "process"])
def test_any_edit_of_a_custom_policy_keeps_all_fixes(edit: str) -> None:
    results = [failure("team.other", job, fix=fix, edit=edit) for job, fix in (("a", "Add it."), ("b", "Test it."))]
    (problem,) = list_problems(report_of(*results))
    assert [part.fix for part in problem.parts] == ["Add it.", "Test it."]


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


@pytest.mark.parametrize("least", [1, 2])
def test_the_number_of_people_is_accepted_only_with_its_only_cause(least: int) -> None:
    bypass = minimal.result(BYPASS, "fail", f"{minimal.REPOSITORY}@main", findings=[finding("admins", "rules", 3)])
    fix = ProvenFix(control=BYPASS, text="Remove the bypass.", least=least, most=2, at=people.RULE, target="main")
    (problem,) = list_problems(with_service(bypass, fixes=[fix]))
    assert [each.control for each in problem.own_results] == [BYPASS, PEOPLE_CONTROL][:least]


def test_a_prerequisite_is_one_problem(tmp_path: Path) -> None:
    report = audit(tmp_path, "{push: {branches: [main]}}", {"web": "", "worker": ""})
    (problem,) = (each for each in list_problems(report) if report.controls[each.result.control].prerequisite == 4)
    failed = {r.key for r in report.results if r.status == "fail" and report.controls[r.control].prerequisite == 4}
    assert {result.key for result in problem.results} == failed
    assert len(problem.controls) > 1


def test_other_stages_are_last_of_their_severity_unless_they_change_production() -> None:
    job = f"{minimal.REPOSITORY}#staging.yml/deploy"
    staging, minor = changed(failure("digests.preflight_match"), subject=job), failure("team.other")
    report = report_of(staging, minor, changed(failure(GATED), subject=job, status="pass", findings=[]))
    assert [each.result for each in list_problems(report)] == [staging, minor]
    assert [each.result for each in list_problems(changed(report, results=[staging, minor]))] == [minor, staging]


def test_problems_of_the_baseline_are_numbered_last() -> None:
    old, new = failure(GATED), failure(KEY)
    entry = KnownLine(
        control=old.control, aspect=old.aspect, subject=old.subject, since="2026-01-01", state="known", findings=[]
    )
    assert [each.result for each in list_problems(changed(report_of(old, new), known=[entry]))] == [new, old]


def test_json_has_each_finding_once_and_derives_a_missing_list() -> None:
    text = json_format.render(sample.report())
    document = json.loads(text)
    failed = [index for index, result in enumerate(document["results"]) if result["status"] == "fail"]
    assert sorted(index for problem in document.pop("problems") for index in problem["results"]) == failed
    assert json_format.render(json_format.decode(json.dumps(document).encode())) == text
