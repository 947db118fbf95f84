"""Problems are ranked once, and each format shows the same first ones."""

import re

import pytest

from auditor.cli import run
from auditor.model.regressions import Regression, Regressions
from auditor.policy.verdict import prerequisites
from auditor.reports import html, json, markdown, text
from auditor.reports.common.priorities import Commands
from auditor.reports.common.problems import list_problems
from tests import auditing
from tests.helpers.workflows import job, step, write
from tests.reports import minimal, people
from tests.reports.text.screens import flat, part, screen, warnings

FLY = step("flyctl deploy", "FLY_API_TOKEN")


def make(*problems, services=None):
    """Return a report with a problem for each tuple of control, severity and fields. Its message is the control."""
    base = people.report(services or {})
    controls = {name: minimal.control(name, severity) for name, severity, _ in problems}
    results = []
    for position, (name, _, own) in enumerate(problems):
        fields = {"message": f"Wrong {name}.", "line": 10 * position + 2, "fix": f"Set {name}."} | own
        jobs = fields.pop("assumed_jobs", None)
        finding = minimal.finding(fields.pop("message"), "prod", fields.pop("line"), **fields)
        result = minimal.result(name, "fail", f"my-org/app#job{position}", findings=[finding])
        results.append(minimal.changed(result, assumed_jobs=jobs) if jobs else result)
    results, controls = base.results + results, base.controls | controls
    return minimal.make(
        results,
        controls=controls,
        services=base.services,
        containers=base.containers | {"my-org/app": "repository"},
        sources=base.sources,
        waivers=[],
        prerequisites=prerequisites(results, controls),
    )


def list_controls(report):
    return [each.result.control for each in list_problems(report)]


def five_groups():
    return make(
        ("a.guess", "critical", {"assumed_jobs": ["my-org/app#main/ship"]}),
        ("b.minor", "low", {}),
        ("c.missing", "critical", {"missing": True}),
        ("d.specific", "medium", {}),
        services={"my-org/shop": people.service(1, 1)},
    )


def test_the_group_outranks_the_severity():
    report = five_groups()
    assert list_controls(report) == ["duties.two_people_at_least", "d.specific", "c.missing", "b.minor", "a.guess"]
    assert [each.message.startswith("If ") for each in list_problems(report)] == [False] * 4 + [True]


def test_a_repeated_family_is_last_among_equally_severe_problems():
    report = make(("a.one", "high", {}), ("a.two", "high", {}), ("b.one", "high", {}), ("c.one", "medium", {}))
    assert list_controls(report) == ["a.one", "b.one", "a.two", "c.one"]


@pytest.mark.parametrize("same", [{"line": 5}, {"message": "It is wrong."}])
def test_a_repeated_line_or_message_is_last_in_its_group(same):
    report = make(
        ("a.one", "critical", same), ("b.one", "critical", same), ("c.one", "medium", {}), ("d.one", "low", {})
    )
    assert list_controls(report) == ["a.one", "c.one", "b.one", "d.one"]


def test_all_formats_have_the_same_numbers_and_sentences(tmp_path, capfd):
    report = five_groups()
    (file := tmp_path / "r.json").write_text(json.render(report))
    page = re.sub(r"</b><h3>", ". ", html.render(report))
    for problem in list_problems(report)[:3]:
        sentence = f"{problem.number}. {problem.message}"
        assert sentence in flat(screen(report))
        assert sentence in flat(text.render(report))
        assert sentence in markdown.render(report).replace("**", "")
        assert sentence.replace("`", "") in re.sub(r"</?code[^>]*>", "", page)
        assert run(["explain", str(problem.number), "--report", str(file)]) == 0
        assert re.match(
            rf"Problem: {problem.number} of 5 .*\n   {re.escape(problem.message)}\n", capfd.readouterr().out
        )
    for document in (text.render(report), markdown.render(report), page):
        assert "Problems: 5 · exit code 1" in document
        assert "Services: 0 of 1 ready in my-org" in document


def test_a_regression_is_shown_first_and_keeps_its_number():
    report = five_groups()
    minor = next(each for each in report.results if each.control == "b.minor")
    new = Regression(control=minor.control, aspect=minor.aspect, subject=minor.subject, since="2026-11-24")
    report = minimal.changed(report, fail_on="low", regressions=Regressions(start=None, run="complete", results=[new]))
    assert list_controls(report) == list_controls(five_groups())
    assert re.findall(r"(?m)^(\d)\. ", screen(report)) == ["4", "1", "2"]
    assert part(screen(report), "Next") == "auditor explain 4"
    assert "\n1. **Problem 4: Wrong b.minor.**" in markdown.render(report)


def test_the_next_step_is_the_first_problem_that_fails_the_run():
    report = make(("a.specific", "medium", {}), ("b.missing", "high", {"missing": True}))
    assert part(screen(report, commands=Commands(is_recorded=True)), "Next") == "auditor explain 2"


def test_a_guess_begins_with_its_condition_after_the_certain_problems(tmp_path):
    write(tmp_path, {"ship": job(FLY)})
    problems = list_problems(auditing.audit(tmp_path))
    conditions = [each.message.startswith("If `main.yml/ship` deploys production, ") for each in problems]
    assert conditions == sorted(conditions)
    assert set(conditions) == {False, True}


def test_an_error_in_the_configuration_displaces_neither_the_token_nor_the_problems(tmp_path):
    write(tmp_path, {"deploy": job(FLY, environment="production"), "ship": job(FLY)})
    (tmp_path / "auditor.yaml").write_text(f"services: {{{tmp_path.name}: {{jobs: [main.yml/depoy, main.yml/ship]}}}}")
    report = auditing.audit(tmp_path)
    assert re.match(r"auditor\.yaml:1: .*depoy", warnings(report))
    assert "GITHUB_TOKEN" in part(screen(report), "Not read")
    assert screen(report).count("\n   Fix: ") == 3
