"""The table of services in HTML, Markdown, the evidence bundle and the Python API."""

import io
import re

import openpyxl
import pytest
from msgspec.structs import replace

from auditor import api
from auditor.model.readiness import MARKS
from auditor.reports import html, markdown, text
from auditor.reports.common.readiness import COLUMNS, MEANINGS, SIGNS
from auditor.reports.markdown.readiness import MARK_SIGNS
from auditor.runs.history import Names
from tests import regenerate
from tests.reports import people
from tests.reports.html.browsing import Page, browsers
from tests.runs.assessment.stories import APP, Story, rows


@pytest.fixture(scope="module")
def demo():
    return regenerate.demo()


@pytest.fixture(scope="module")
def browser():
    yield from browsers()


def html_table(report):
    return html.render(report).partition('<section id="readiness"')[2].partition("</section>")[0]


def with_marks(marks, name=APP):
    report = people.report({name: people.service(2, 2)})
    table = api.readiness_of(report)
    [row] = table.rows
    cells = {key: replace(row.prerequisites[key], mark=mark) for key, mark in zip(COLUMNS, marks, strict=True)}
    row = replace(row, prerequisites=dict(sorted(cells.items())))
    overall = {key: cell.mark for key, cell in row.prerequisites.items()}
    return replace(report, readiness=replace(table, rows=[row], services=[row], overall=overall))


@pytest.mark.parametrize("marks", [MARKS[:5], MARKS[1:]])
def test_all_documents_show_the_same_marks(marks, tmp_path):
    report, signs = with_marks(marks), [SIGNS[mark] for mark in marks]
    assert re.findall(r'"mark"><b[^>]*>(.)', html_table(report)) == ["✓", *signs]
    assert f"| app | not ready | ✅ 2 people | {' | '.join(map(MARK_SIGNS.get, marks))} |" in markdown.render(report)
    in_terminal = ["?" if mark == "not_evaluated" else SIGNS[mark] for mark in marks]
    assert f"app ✓ {' '.join(in_terminal)} " in " ".join(text.render(report).split())

    story = Story(tmp_path / "store")
    story.run(1, None, **{key: getattr(report, key) for key in ("results", "controls", "services", "readiness")})
    files = story.files(names=Names({APP: "my-org/new"}))
    assert re.findall(r'<b role="img"[^>]*>(.)', files["index.html"].decode().partition("</header>")[0]) == signs
    expected = ["my-org/new", "not ready", "2 people", "met", *map(MEANINGS.get, marks)]
    assert list(rows(files["tables/readiness.csv"])[0].values())[:9] == expected
    sheet = openpyxl.load_workbook(io.BytesIO(files["evidence.xlsx"]))["Readiness"]
    assert [cell.value for cell in sheet[2][:9]] == expected


def test_a_run_without_a_table_adds_nothing_to_a_bundle(tmp_path):
    """Otherwise, the pages of an earlier bundle cannot be derived again."""
    story, report = Story(tmp_path / "store"), people.report({APP: people.service(2, 2)})
    story.run(1, None, results=report.results, controls=report.controls, services=report.services)
    files = story.files()
    assert "tables/readiness.csv" not in files
    assert b"readiness" not in files["index.html"].lower()


def test_a_name_cannot_add_a_cell():
    page = markdown.render(with_marks(MARKS[:5], "my-org/`a|✅`|<b>"))
    line = next(line for line in page.splitlines() if "| not ready |" in line)
    assert (line.count("|"), "<b>" in line) == (9, False)


def test_the_demo_states_what_is_ready_and_what_is_missing(demo):
    table = html_table(demo)
    assert "Services: 1 of 5 ready in my-org" in table
    pay = table.partition(">pay</bdi>")[2].partition("</tr>")[0]
    assert "Lacks signatures, digests and rollouts." in pay
    assert "Admission policies reject unsigned images" not in pay, "it passes only in the manifests"


def test_no_other_summary_marks_a_prerequisite(demo):
    assert 'data-section="1"' not in html.render(demo)
    assert f"| {demo.prerequisites['1'].title} |" not in markdown.render(demo)


@pytest.mark.browser
def test_a_mark_leads_to_its_problem(demo, browser, tmp_path):
    (tmp_path / "demo.html").write_bytes(api.render(demo, "html"))
    with Page(browser, tmp_path / "demo.html") as page:
        assert page.evaluate("document.querySelector('#readiness').getBoundingClientRect().bottom") < 700
        page.page.click("#readiness a[href='#service=pay']")
        link = page.page.locator(".marks a").first
        target = link.get_attribute("href")
        link.click()
        page.page.locator(target).wait_for(state="visible")

        page.page.click("#filtered button")
        page.page.click(".toc a[href='#details']")
        page.page.click(".chip[data-status=pass]")
        titles = page.page.locator(".sheet:not([hidden]) h4").all_text_contents()
        assert titles
        assert not [title for title in titles if demo.controls[title.split()[-1]].risk in title]


@pytest.mark.browser
def test_the_table_of_1000_services_is_small(browser, tmp_path):
    report = people.report({f"my-org/app-{number}": people.service(2, 2) for number in range(1000)})
    text = html.render(report)
    assert len(text.partition('<section id="readiness"')[2].partition("</section>")[0]) < 200_000
    assert len(markdown.render(report).encode()) < 25_000
    (tmp_path / "many.html").write_text(text, encoding="utf-8")
    with Page(browser, tmp_path / "many.html") as page:
        page.page.click("#readiness button.more")
        assert page.count("#readiness tbody tr") == html.TABLE_ROWS + 100


@pytest.mark.parametrize("count", [4, 5])
def test_the_cover_has_no_marks_if_all_prerequisites_are_postponed(count, tmp_path):
    report, story = with_marks(MARKS[:5]), Story(tmp_path / "store")
    table = replace(report.readiness, postponed=list(COLUMNS)[:count])
    story.run(1, None, readiness=table, **{key: getattr(report, key) for key in ("results", "controls", "services")})
    page = story.files()["index.html"].decode()
    assert ['<b role="img"' in page, "ready for production" in page] == [count < 5] * 2
    assert "Postponed in auditor.yaml" in page
