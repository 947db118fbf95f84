"""The first screen of the HTML report, and what opens from it. Needs headless Chromium."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from auditor.model.report import Report
from auditor.reports import html
from auditor.reports.common.readiness import COLUMNS, readiness_of
from tests import regenerate
from tests.reports import minimal, people
from tests.reports.html.browsing import LAPTOP, Page, browsers

pytestmark = pytest.mark.browser


def with_services(count: int) -> Report:
    """Return a report with further problems, whose services have the same steps through different jobs."""
    report = people.report({f"my-org/app-{n:03}": people.service(1, 1, name=f"main/deploy-{n}") for n in range(count)})
    controls = {name: minimal.control(name) for name in ("team.owners", "team.labels", "team.backups")}
    results = [minimal.result(name, "fail", findings=[minimal.finding()]) for name in controls]
    return replace(report, results=[*report.results, *results], controls=report.controls | controls)


@pytest.fixture(scope="module")
def browser() -> Iterator[Any]:
    yield from browsers()


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder, few = tmp_path_factory.mktemp("pages"), with_services(3)
    reports = {
        "demo": regenerate.demo(),
        "one": with_services(1),
        "many": with_services(200),
        "one-column": replace(few, readiness=replace(readiness_of(few), postponed=list(COLUMNS))),
    }
    for name, report in reports.items():
        (folder / f"{name}.html").write_text(html.render(report), encoding="utf-8")
    return folder


@pytest.mark.parametrize("script", [True, False])
@pytest.mark.parametrize("name", ["demo", "one", "many", "one-column"])
def test_table_and_three_problems_need_no_scrolling(browser: Any, folder: Path, name: str, script: bool) -> None:
    with Page(browser, folder / f"{name}.html", viewport=LAPTOP, java_script_enabled=script) as page:
        assert page.count(".remedy") == 3
        for part in (page.page.locator("#readiness"), page.page.locator(".remedy > .todo >> visible=true").last):
            box = part.bounding_box()
            assert box["y"] + box["height"] <= LAPTOP["height"]
        assert page.page.locator("body").bounding_box()["height"] < 4 * LAPTOP["height"]


def test_whole_row_leads_to_the_path_with_its_own_job(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "many.html") as page:
        assert page.count(".track") == 0
        page.page.click("#readiness button.more")
        page.page.locator("#readiness tr", has_text="app-042").click()
        page.page.wait_for_selector(".view")
        assert page.page.locator(".job b >> visible=true").all_inner_texts() == ["deploy-42"]


def test_row_leads_to_its_view_without_javascript(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "one-column.html", java_script_enabled=False) as page:
        page.page.locator("#readiness a", has_text="app-002").click()
        page.page.locator(":target .track", has_text="deploy-2").wait_for(state="visible")


def test_printed_view_states_its_filter(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "demo.html", "#service=pay") as page:
        page.evaluate("dispatchEvent(new Event('beforeprint'))")
        page.page.emulate_media(media="print")
        assert page.page.locator("#filtered").inner_text().startswith(f"pay: {page.count('.remedy')} of ")
        assert (page.count(".view"), page.count("#readiness"), page.count("#g-pass")) == (1, 0, 0)


def test_each_command_has_a_button_to_copy_it(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "demo.html") as page:
        page.evaluate("dispatchEvent(new Event('beforeprint'))")
        has_button = page.evaluate("""() => [...document.querySelectorAll(":is(.remedy, .found, #questions) :is(code, pre, .at)")]
          .filter((each) => /^(auditor|kubectl|gh|cosign) /.test(each.textContent) && !each.closest("summary"))
          .map((each) => each.nextElementSibling?.className === "copy-button" || each.outerHTML)""")
        assert set(has_button) == {True}


def test_lists_are_closed_until_a_link_or_search_opens_them(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "demo.html") as page:
        assert page.count(":is(.sheet, .plain, .service)") == 0
        page.evaluate("location.hash = 'waivers'")
        page.page.locator("table.waivers").wait_for(state="visible")
        page.page.fill("input[name=q]", "duties.gate_quorum")
        page.page.locator(".item").first.wait_for(state="visible")


@pytest.mark.parametrize("script", [True, False])
def test_closed_lists_are_printed(browser: Any, folder: Path, script: bool) -> None:
    with Page(browser, folder / "demo.html", java_script_enabled=script) as page:
        if script:
            page.evaluate("dispatchEvent(new Event('beforeprint'))")
        page.page.emulate_media(media="print")
        assert (page.count(".service"), page.count(".remedy"), page.count("table.waivers")) == (5, 3, 1)
        assert page.count("#g-fail .sheet") == page.page.locator("#g-fail .sheet").count() > 0


@pytest.mark.parametrize("width", [1000, 1440])
def test_table_with_one_column_is_not_stretched(browser: Any, folder: Path, width: int) -> None:
    with Page(browser, folder / "one-column.html", viewport={"width": width, "height": 900}) as page:
        assert page.page.locator("#readiness td").first.bounding_box()["width"] < 200


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_no_badge_of_a_problem_is_green(browser: Any, folder: Path, scheme: str) -> None:
    with Page(browser, folder / "demo.html", color_scheme=scheme) as page:
        colors = page.evaluate("""() => [...document.querySelectorAll(".tags > *")].map((tag) => getComputedStyle(tag))
          .flatMap((style) => [style.color, style.backgroundColor]).map((color) => color.match(/[0-9]+/g).map(Number))""")
        assert colors
        assert [(red, green, blue) for red, green, blue, *_ in colors if green > max(red, blue)] == []
