"""The top of the HTML report: the answer, the diagram of paths, the fixes and the trend."""

from __future__ import annotations

import re

import pytest

from auditor.model.history import Past, RunTotals
from auditor.model.report import Report
from auditor.reports import html
from auditor.reports.html import fixes, trend_chart
from tests.reports import hostile, minimal, people
from tests.reports.test_html import Reader


def with_trend(report: Report, *runs: tuple[str, int, int, int]) -> Report:
    """Return the report with runs: day of November, findings, and the interval of people."""
    trend = [
        RunTotals(as_of=f"2026-11-{day}T02:00:00Z", findings=findings, least=least, most=most)
        for day, findings, least, most in runs
    ]
    return minimal.changed(report, history=Past(first="2026-11-01", runs=len(runs), controls={}, trend=trend))


def with_paths() -> Report:
    """Return a report with a trend, and with a failed, two unknown and a passed service."""
    numbers = {"shop": (1, 1), "mail": (1, 2), "docs": (1, 0), "pay": (2, 2)}
    report = people.report({f"my-org/{name}": people.service(*number) for name, number in numbers.items()})
    return with_trend(report, ("01", 4, 2, 2), ("02", 4, 1, 2), ("11", 1, 1, 1))


def section(report: Report, name: str) -> str:
    return html.render(report).partition(f'<section id="{name}"')[2].partition("</section>")[0]


def diagrams(report: Report) -> list[str]:
    """Return what is visible of each service before its paths are opened."""
    return re.findall(r'<li class="service .*?<details class="all">', section(report, "services"), re.DOTALL)


def test_answer_is_the_headline_and_the_title() -> None:
    page = html.render(with_paths())
    assert "<title>One person can change production in 1 of 4 services: my-org" in page
    assert '<h1 class="answer"><em class="fail">One person</em> can change production in 1 of 4 services</h1>' in page


def test_intervals_and_unproven_paths_differ_without_color() -> None:
    drawn = [(re.findall(r'"count"[^>]*>(.*?)<', row), "unproven" in row) for row in diagrams(with_paths())]
    assert drawn == [(["1"], False), (["1–2"], False), (["1+"], True), (["2"], False)]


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


def test_only_an_unknown_result_states_what_to_grant_below_the_diagram() -> None:
    assert section(with_paths(), "services").count("To get the exact number:</b> Grant Members.") == 1
    assert "To get the exact number" not in section(people.report({"a/b": people.service(2, 3)}), "services")


@pytest.mark.parametrize("name", hostile.NAMES)
def test_names_in_the_diagram_stay_text(name: str) -> None:
    """The page has the same elements and attributes as with a plain name."""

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
def test_fix_has_source_lines_and_text_to_paste(lines: int, is_folded: bool) -> None:
    finding = minimal.finding("Too few.", "prod", 3, fix="Add this.", excerpt=list("abcde"), excerpt_start=1)
    finding = minimal.changed(finding, example="key: <value>\n" * lines)
    top = section(minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[finding])]), "fixes")
    assert re.findall(r"<b>(\d)</b>(\w)", top) == [("2", "b"), ("3", "c"), ("4", "d")]
    for text in ("<mark><b>3</b>", "Add this.", "key: &lt;value&gt;", "Resolves 1 finding<"):
        assert text in top
    assert ("<summary>Text to paste" in top) == is_folded


def test_report_without_findings_has_nothing_to_fix() -> None:
    top = section(people.report({"a/b": people.service(2, 2)}), "fixes")
    assert "There is no finding to fix." in top
    assert "<li" not in top


def test_trend_is_drawn_by_time_and_described_in_words() -> None:
    findings, needed = trend_chart.trends(with_paths())
    assert findings.line == "M40 10H51V10H150V38"
    assert findings.description == "Findings: 4 on 2026-11-01, 1 on 2026-11-11"
    assert needed.description == "Fewest people: 2 on 2026-11-01, 1–2 on 2026-11-02, 1 on 2026-11-11"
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
