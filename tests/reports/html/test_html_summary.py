"""The top of the HTML report: the answer, the diagram of paths, the fixes and the trend."""

import re

import pytest

from auditor.model.comparison import OpenedPath, ServiceChange
from auditor.model.report import Report
from auditor.reports import html
from auditor.reports.common import shared
from auditor.reports.common.problems import list_problems
from auditor.reports.html import diagram, fixes, lazy_rows, trend_chart
from tests import regenerate
from tests.reports import compared, hostile, minimal, people
from tests.reports.html.paths import with_paths, with_trend
from tests.reports.html.reading import Reader


def arrange(report):
    return fixes.arrange(report, list_problems(report))


def section(report: Report, name: str) -> str:
    return html.render(report).partition(f'<section id="{name}"')[2].partition("</section>")[0]


def diagrams(report: Report) -> list[str]:
    """Return what is visible of each service before its paths are opened."""
    return re.findall(r'<div class="service .*?<details class="all">', section(report, "services"), re.DOTALL)


def test_answer_is_the_headline_and_the_title() -> None:
    page = html.render(with_paths())
    assert "<title>One person can change production in 1 of 4 services: my-org" in page
    assert '<h1 class="answer"><em class="fail">One person</em> can change production in 1 of 4 services</h1>' in page


def test_intervals_and_unproven_paths_differ_without_color() -> None:
    drawn = [(re.findall(r'"count"[^>]*>(.*?)<', row), "unproven" in row) for row in diagrams(with_paths())]
    assert drawn == [(["1"], False), (["1+"], True), (["1–2"], False), (["2"], False)]


def test_a_path_passes_only_if_it_needs_enough_people() -> None:
    numbers = [(1, 1), (1, 2), (1, 0), (2, 0)]
    statuses = [diagram.path_status(people.path(*number), 2) for number in numbers]
    assert statuses == ["fail", "unknown", "unknown", "pass"]


def test_line_leads_around_missing_protections() -> None:
    lines = re.findall(r'class="way" href="#d-(\w+)"', diagrams(with_paths())[0])
    assert lines == ["start", "around", "line", "around", "end"]


def test_each_step_links_to_its_line_or_setting() -> None:
    links = re.findall(r'<a class="at" href="(.*?)".*?>(.*?)</a>', diagrams(with_paths())[0])
    assert (len(links), links[0], links[2]) == (4, (people.SETTINGS, "rules/42"), ("#s-prod", "prod.yaml:41"))


def test_links_and_symbols_have_targets() -> None:
    elements = [attributes for _, attributes in Reader(html.render(with_paths())).found]
    targets = {f"#{attributes.get('id')}" for attributes in elements}
    assert {link for attributes in elements if (link := attributes.get("href") or "").startswith("#")} <= targets


def test_only_the_questions_state_what_to_grant() -> None:
    assert "Grant Members." in section(with_paths(), "questions")
    assert "Grant Members." not in section(with_paths(), "services")


@pytest.mark.parametrize("name", hostile.NAMES)
def test_names_in_the_diagram_stay_text(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The page has the same elements and attributes as with a plain name."""
    monkeypatch.setattr(lazy_rows.LazyLists, "fits", lambda *_: True)

    def render(text: str) -> str:
        steps = [minimal.changed(step, text=text) for step in people.path(1, 1).steps]
        service = people.service(1, 1, name=text, summary=text, steps=steps, actor="outsider", outsider=text)
        report = people.report({text: service})
        sources = {key: minimal.changed(source, uri=text) for key, source in report.sources.items()}
        return html.render(minimal.changed(report, sources=sources))

    def structure(page: str) -> list[tuple[str, list[str]]]:
        return [(tag, list(attributes)) for tag, attributes in Reader(page).found if tag != "code"]

    page = render(hostile.NAMES[name])
    assert structure(page) == structure(render("plain"))
    assert not set(page) & set("\x1b\x07\x00\u202e\u2066\ud83d")


@pytest.mark.parametrize(("lines", "is_folded"), [(1, False), (fixes.MOST_LINES + 1, True)])
def test_fix_has_line_key_and_text_to_paste(lines: int, is_folded: bool) -> None:
    finding = minimal.finding("Too few.", "prod", 3, fix="Add this.")
    finding = minimal.changed(finding, example="key: <value>\n" * lines)
    top = section(minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[finding])]), "fixes")
    for text in (
        "prod.yaml:3",
        "key <code>spec.rules[3].match</code>",
        "Add this.",
        "key: &lt;value&gt;",
        " 1 finding, ",
    ):
        assert text in top
    assert ("<summary>Text to paste" in top) == is_folded


def test_first_problem_is_open_and_has_its_message_and_the_command_to_waive_it() -> None:
    finding = minimal.finding("Too few.", "prod", 3, fix="Set `required: 2`.")
    report = minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[finding])])
    [problem] = arrange(report).shown
    first = section(report, "fixes").partition("<details open>")[2]
    for text in (">Too few.<", "Set <code>required: 2</code>.", f"<code>auditor waive {problem.id} --reason"):
        assert text in first


def test_problem_of_a_guessed_job_follows_the_certain_ones() -> None:
    guessed = minimal.result("duties.gate_quorum", "fail", findings=[minimal.finding()], assumed_jobs=("a/b#main/x",))
    certain = [minimal.result(f"team.rule_{n}", "fail", findings=[minimal.finding(line=n)]) for n in range(1, 5)]
    controls = {result.control: minimal.control(result.control, severity="medium") for result in certain}
    controls[guessed.control] = minimal.control(guessed.control, severity="critical")
    problems = arrange(minimal.make([guessed, *certain], controls=controls))
    assert ([problem.number for problem in problems.shown], problems.first) == ([1, 2, 3, 4, 5], {1, 2, 3})
    assert problems.shown[-1].is_guess


def test_readiness_is_not_called_not_applicable_below_the_table() -> None:
    report = regenerate.demo()
    assert [result.status for result in report.results if result.control.startswith("readiness.")] == ["not_applicable"]
    assert "Readiness" not in section(report, "verdicts")

    failed = minimal.result("readiness.required", "fail", findings=[minimal.finding()])
    required = minimal.make([failed], controls={failed.control: minimal.control(failed.control)})
    assert "Readiness" in section(required, "verdicts")


def test_fixes_that_complete_an_effect_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fixes, "MOST_FIXES", 2)
    listed = {problem.number: problem.effect for problem in arrange(regenerate.demo()).shown}
    named = {int(number) for effect in listed.values() for number in re.findall(r"problem (\d+)", effect)}
    assert named - {1, 2}
    assert named <= set(listed)


@pytest.mark.parametrize("code", range(5))
def test_verdict_follows_from_the_exit_code(code: int) -> None:
    """The word is that of `auditor store list`. If a run passes with an unknown answer, the page states why."""
    page = html.render(minimal.changed(people.report({"a/b": people.service(1, 0)}), exit_code=code))
    assert re.findall(r'class="verdict.*?>(.*?)<', page) == [shared.VERDICTS[code].capitalize()]
    assert ('<p class="rests">Exit code 0: no finding' in page) == (code == 0)


def test_comparison_has_only_its_own_verdict() -> None:
    report = compared.report()
    report = minimal.changed(report, exit_code=1, comparison=minimal.changed(report.comparison, exit_code=0))
    top = html.render(report).partition("<main")[2].partition('<section id="findings"')[0]
    assert re.findall(r">(Passed|Failed)<", top) == ["Passed"]


def test_opened_path_is_the_headline_of_a_comparison() -> None:
    change = ServiceChange(service="a/b", before=people.service(2, 2), opened=[OpenedPath(path=0)])
    comparison = minimal.changed(compared.report().comparison, services=[change], differences=[], causes=[])
    page = html.render(minimal.changed(people.report({"a/b": people.service(1, 1)}), comparison=comparison))
    assert '<h1 class="answer">One person can now change production</h1>' in page


def test_report_without_findings_has_nothing_to_fix() -> None:
    top = section(people.report({"a/b": people.service(2, 2)}), "fixes")
    assert "There is no finding to fix." in top
    assert "<li" not in top


def test_trend_is_drawn_by_time_and_described_in_words() -> None:
    findings, needed = trend_chart.trends(with_paths())
    assert findings.line == "M40 10H51V10H150V38"
    assert findings.description == "Findings: 4 on 2026-11-01, 1 on 2026-11-11"
    assert needed.description == "People needed: 2 on 2026-11-01, 1–2 on 2026-11-02, 1 on 2026-11-11"
    assert f"<title>{needed.description}</title>" in html.render(with_paths())


@pytest.mark.parametrize(
    ("runs", "charts"),
    [
        ([("01", 1, 1, 1)], 0),
        ([("01", 0, 0, 0), ("02", 0, 1, 1)], 1),
        ([("01", 1, 2, 2), ("02", 1, 2, 2), ("03", 1, 0, 0)], 1),
        ([("01", 1, 1, 1), ("01", 2, 1, 1)], 2),
        ([("xx", 1, 1, 1), ("01", 2, 1, 1)], 2),
    ],
    ids=["one run", "new service", "removed service", "same time", "invalid time"],
)
def test_trend_shows_only_numbers_that_the_runs_have(runs: list[tuple[str, int, int, int]], charts: int) -> None:
    assert len(trend_chart.trends(with_trend(minimal.full(), *runs))) == charts
