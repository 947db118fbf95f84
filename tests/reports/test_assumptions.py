"""Every format states what a result assumes about a job or about another system."""

import io
import re
from functools import cache
from html import unescape

import openpyxl
import pytest
from rich.console import Console

from auditor import reports
from auditor.analysis.questions import with_results
from auditor.api import render
from auditor.api.notify import forms
from auditor.api.notify.summary import summarize
from auditor.compare import Sides, compare
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import OtherSystem
from auditor.reports import text
from auditor.reports.common import services
from auditor.reports.common.answer import answer
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.stages import stages
from tests import auditing
from tests.helpers.workflows import job, step, write
from tests.reports import minimal, people
from tests.reports.text.screens import flat, screen

HOSTILE = "=Evil <script>x</script> [a](https://evil.example) \x1b[31m\n::error::x ##[error]"
ASSUMPTION = "deploys only main, no other branch gets its credentials, and no one deploys there directly"
CONDITION = "If main.yml/ship deploys production, "
FLY = step("flyctl deploy", "FLY_API_TOKEN")


def printed(show, *arguments):
    out = io.StringIO()
    show(*arguments, Console(file=out, width=100))
    return out.getvalue()


def notification(report):
    comparison = compare(Sides(minimal.changed(report, results=[]), report, "the run before"))
    return forms.slack_message(summarize(minimal.changed(report, comparison=comparison)))["text"]


def workbook(report):
    sheet = openpyxl.load_workbook(io.BytesIO(render(report, "xlsx")))["Findings"]
    assert all(cell.data_type != "f" for row in sheet.iter_rows() for cell in row)
    return " ".join(flat(str(cell)) for row in sheet.iter_rows(values_only=True) for cell in row)


OUTPUTS = {name: lambda report, name=name: render(report, name).decode() for name in reports.formats()} | {
    "xlsx": workbook,
    "details": lambda report: screen(report, verbose=True),
    "explain": lambda report: printed(text.show_results, report, report.results),
    "notification": notification,
}
LISTS = {
    "explain services": lambda report: printed(text.show_services, report),
    "explain paths": lambda report: printed(text.show_paths, report, services.rows(report)[0]),
}


def plain(output):
    return flat(re.sub(r"</?code>|[`\\]", "", unescape(output)))


@pytest.fixture(scope="module")
def audit_platform(tmp_path_factory):
    """Return a function that audits a repository that a system deploys, with or without required reviews."""

    @cache
    def audit(name, status):
        base, folder = auditing.FIXTURES / "base/github", tmp_path_factory.mktemp("platform")
        answers = (base / "answers.yaml").read_text()
        answers = answers if status == "pass" else answers.replace("type: pull_request", "type: creation")
        (folder / "answers.yaml").write_text(answers)
        (folder / "my-org/pay").mkdir(parents=True)
        sources = "{repository: {path: my-org/pay}, github: {repositories: [my-org/pay]}}"
        entry = "{my-org/pay: {deployed_by: Netlify}}"
        (folder / "auditor.yaml").write_text(f"organization: my-org\nservices: {entry}\nsources: {sources}\n")
        evidence = auditing.collect(folder)
        service = evidence.service["my-org/pay"]
        renamed = minimal.changed(
            service,
            deployed_by=[minimal.changed(service.deployed_by[0], name=name)],
            paths=[minimal.changed(path, name=name) for path in service.paths],
        )
        report = auditing.judge(minimal.changed(evidence, service={"my-org/pay": renamed}))
        assert services.rows(report)[0].result.status == status
        results = [result for result in report.results if result.control == PEOPLE_CONTROL]
        return minimal.changed(with_results(report, results), assumed=[], exit_code=int(status == "fail"))

    return audit


@pytest.mark.parametrize(("name", "status"), [("Netlify", "pass"), (HOSTILE, "fail")], ids=["pass", "hostile"])
@pytest.mark.parametrize("output", OUTPUTS | LISTS)
def test_every_output_states_the_assumption_about_another_system(audit_platform, output, name, status):
    if status == "pass" and output in ("sarif-github", "notification"):
        name, status = "Netlify", "fail"  # they show only findings
    page = (OUTPUTS | LISTS)[output](audit_platform(name, status))
    assert ASSUMPTION in plain(page)
    assert "\x1b" not in page
    assert not re.search(r"(?m)^\s*::error::x", page)
    if output in ("html", "junit", "notification"):
        assert "<script>x" not in page


def test_a_system_replaces_the_job_and_lacks_no_approval(audit_platform):
    report = audit_platform("Netlify", "pass")
    assert "Not read: Netlify (not supported)" in screen(report)
    assert answer(report).headline == "A change to production through Git needs 2 people"
    assert re.search(r"Not evaluated: \d+ controls about jobs for Netlify", flat(screen(report, verbose=True)))


@pytest.fixture(scope="module")
def guessed(tmp_path_factory):
    write(
        folder := tmp_path_factory.mktemp("guess"), {"ship": job(FLY), "lint": job(step("npm test", "FLY_API_TOKEN"))}
    )
    return auditing.audit(folder)


@pytest.mark.parametrize("output", sorted(OUTPUTS.keys() - {"json"}))
def test_every_output_starts_a_guess_with_its_condition(guessed, output):
    assert f"{CONDITION}production can be changed without an approval" in plain(OUTPUTS[output](guessed))


def test_only_results_that_depend_on_the_guess_have_a_condition(guessed):
    failed = {result.control: bool(result.assumed_jobs) for result in guessed.results if result.status == "fail"}
    dependent = [PEOPLE_CONTROL, "duties.production_gated", "pipelines.production_manual_only"]
    dependent += ["pipelines.main_never_releases"]
    assert all(failed[control] for control in dependent)
    assert not failed["duties.code_owners_valid"]
    assert not any("If `" in finding.message for result in guessed.results for finding in result.findings)


def test_a_job_that_names_production_keeps_the_answer_certain(tmp_path):
    write(tmp_path, {"ship": job(FLY), "live": job(step("flyctl deploy --app shop-prod", "FLY_API_TOKEN"))})
    report = auditing.audit(tmp_path)
    assert next(iter(report.services.values())).bases == {"main.yml/live": "named", "main.yml/ship": "assumed"}
    assert answer(report).headline == "One person can change production"
    gated = {
        r.subject.rpartition("/")[2]: bool(r.assumed_jobs) for r in report.results if "production_gated" in r.control
    }
    assert gated == {"live": False, "ship": True}
    page = flat(render(report, "text").decode())
    assert "`main.yml/live` (named), `main.yml/ship` (assumed)" in page
    assert "If `main.yml/ship` deploys production, production can be changed without an approval:" in page


def with_assumed_job(report, name):
    results = [
        minimal.changed(each, assumed_jobs=[f"{name}#main/deploy"]) if each.subject == name else each
        for each in report.results
    ]
    return minimal.changed(report, results=results)


def test_a_pass_does_not_hide_that_it_depends_on_a_guess():
    report = with_assumed_job(people.report({"my-org/a": people.service(2, 2)}), "my-org/a")
    assert answer(report).headline.startswith("If `main/deploy` deploys production, a change")
    both = with_assumed_job(people.report(dict.fromkeys(["my-org/a", "my-org/b"], people.service(2, 2))), "my-org/a")
    assert answer(both).headline.startswith("A change")
    assert "For 1 of these services, this depends on jobs that are assumed" in answer(both).detail


@pytest.mark.parametrize(
    ("jobs", "sentence", "expected"),
    [
        ([], "One person", "One person"),
        (["r#a.yml (push)/x", "r#a.yml (tag)/x"], "GitHub fails", "If `a.yml/x` deploys production, GitHub fails"),
        (["r#a/x", "r#a/y"], "A job", "If `a/x` or `a/y` deploys production, a job"),
        (["r#a/x", "s#a/x", "t#a/x"], "A job", "If 3 assumed jobs deploy production, a job"),
    ],
)
def test_condition_names_the_jobs(jobs, sentence, expected):
    assert add_condition(sentence, jobs) == expected


@pytest.mark.parametrize(("process", "state"), [("gated", "open"), ("reviewed", "automatic")])
def test_a_missing_gate_is_no_defect_of_the_reviewed_process(process, state):
    service = minimal.changed(people.service(2, 2), process=process)
    assert stages(service.paths[0], service)[3].state == state
    assert ("with the process `reviewed`" in answer(people.report({"a": service})).detail) == (process == "reviewed")


def test_the_details_print_the_entry_for_an_observed_system():
    line = "services: {my-org/a: {deployed_by: vercel}}"
    system = OtherSystem(name="vercel[bot]", basis="observed", setting=line, at=people.JOB)
    page = flat(
        screen(people.report({"my-org/a": minimal.changed(people.service(1, 1), deployed_by=[system])}), verbose=True)
    )
    assert "records show that vercel[bot] deploys production" in page
    assert line in page
    assert "no one deploys there directly" not in page
