"""The HTML report in a real browser. Needs headless Chromium."""

import itertools
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from auditor.reports import html
from auditor.reports.common.problems import list_problems
from auditor.reports.html import fixes
from tests.reports import compared, minimal, people, sample
from tests.reports.first_report import FIRST, THIRD, first_report
from tests.reports.html.browsing import Page, browsers
from tests.reports.html.paths import with_paths

pytestmark = pytest.mark.browser
PAGES = ("sample", "many", "hostile", "compared", "news", "hostile-news", "paths", "long-name")

# The contrast of every visible text with its background, by the formula of WCAG 2.
CONTRAST = """() => {
  const canvas = document.createElement("canvas").getContext("2d", {willReadFrequently: true});
  const rgb = (c) => { canvas.clearRect(0, 0, 1, 1); canvas.fillStyle = c; canvas.fillRect(0, 0, 1, 1); return [...canvas.getImageData(0, 0, 1, 1).data]; };
  const light = (c) => { const [r, g, b] = c.slice(0, 3).map((v) => v / 255).map((v) => v <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4); return .2126 * r + .7152 * g + .0722 * b; };
  const under = (e) => { for (; e; e = e.parentElement) { const c = rgb(getComputedStyle(e).backgroundColor); if (c[3]) return c; } return [255, 255, 255, 255]; };
  const bad = {};
  for (const e of document.querySelectorAll("body *")) {
    if (!e.getClientRects().length || e.closest(".vh, svg, script") || ![...e.childNodes].some((n) => n.nodeType === 3 && n.data.trim())) continue;
    const [a, b] = [light(rgb(getComputedStyle(e).color)), light(under(e))].sort((x, y) => y - x);
    const ratio = (a + .05) / (b + .05);
    if (ratio < 4.5) bad[e.tagName + "." + e.className] = ratio;
  }
  return bad; }"""


def arrange(report):
    return fixes.arrange(report, list_problems(report))


@pytest.fixture(scope="module")
def browser() -> Iterator[Any]:
    yield from browsers()


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("pages")
    reports = {
        "sample": sample.report(), "many": sample.many(300), "hostile": sample.hostile(), "compared": compared.report(),
        "news": compared.many(60), "hostile-news": compared.hostile(), "paths": with_paths(),
        "long-name": people.report({f"my-org/{'x' * 200}": people.service(1, 1)}),
    }  # fmt: skip
    for name, report in reports.items():
        (folder / f"{name}.html").write_text(html.render(report), encoding="utf-8")
    return folder


def select_first_service(page: Page) -> None:
    """Open the first view, if the report has a table of services."""
    if page.count("#readiness"):
        page.page.select_option("select[name=service]", index=1)
        page.page.wait_for_selector(".view")


@pytest.mark.parametrize("name", PAGES)
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_no_messages_or_requests(browser: Any, folder: Path, name: str, scheme: str) -> None:
    """No page writes to the console, opens a dialog or loads anything else."""
    page = Page(browser, folder / f"{name}.html", "#details", color_scheme=scheme)
    page.page.locator(".chip").first.click()
    select_first_service(page)
    assert page.messages == []
    page.context.close()


@pytest.mark.parametrize("name", PAGES)
@pytest.mark.parametrize("width", [390, 768, 1280])
def test_page_fits_the_screen(browser: Any, folder: Path, name: str, width: int) -> None:
    """No page is wider than a phone, a tablet or a monitor."""
    page = Page(browser, folder / f"{name}.html", viewport={"width": width, "height": 844})
    page.evaluate("for (const d of document.querySelectorAll('details')) d.open = true")
    assert page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0
    select_first_service(page)
    assert page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0
    page.context.close()


@pytest.mark.parametrize("name", ["sample", "compared", "paths"])
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_contrast(browser: Any, folder: Path, scheme: str, name: str) -> None:
    """In both themes, every text has a contrast of at least 4.5 to 1. The themes differ."""
    page = Page(browser, folder / f"{name}.html", "#details", color_scheme=scheme)
    page.page.locator(".chip").first.click()
    assert page.evaluate(CONTRAST) == {}
    page.page.locator(".chip").first.click()
    page.evaluate("for (const d of document.querySelectorAll('details')) d.open = true")
    assert page.evaluate(CONTRAST) == {}
    select_first_service(page)
    assert page.evaluate(CONTRAST) == {}
    dark = page.evaluate("Number(getComputedStyle(document.body).backgroundColor.match(/[0-9]+/)[0]) < 128")
    assert dark == (scheme == "dark")
    page.context.close()


def test_long_lists_are_loaded_on_demand(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "many.html") as page:
        assert page.evaluate("document.querySelectorAll('*').length") < 12_000  # with the first rows of each list
        before = page.count(".causes > li")
        page.page.locator("#fixes button.more").click()
        assert page.count(".causes > li") == before + 100


def test_without_javascript(browser: Any, folder: Path) -> None:
    """A large report still contains every finding and unknown result. Controls that need JavaScript are hidden."""
    report = sample.many(300)
    page = Page(browser, folder / "many.html", java_script_enabled=False)
    expected = sum(r.status in ("fail", "unknown", "waived") for r in report.results)
    assert page.page.locator("li.item").count() == expected
    assert page.count("form") == 0
    assert page.count("button") == 0
    page.context.close()


def test_keyboard_navigation(browser: Any, folder: Path) -> None:
    """The skip link comes first, and every focused element is visible. Landmarks and headings are in order."""
    page = Page(browser, folder / "sample.html")
    page.page.keyboard.press("Tab")
    assert page.evaluate("document.activeElement.className") == "skip"
    for _ in range(12):
        page.page.keyboard.press("Tab")
        assert page.evaluate("getComputedStyle(document.activeElement).outlineStyle") != "none"
    levels = page.evaluate("[...document.querySelectorAll('h1,h2,h3,h4,h5')].map(h => Number(h.tagName[1]))")
    assert levels[0] == 1
    assert all(after - before <= 1 for before, after in itertools.pairwise(levels))
    assert page.evaluate(
        "['header', 'nav', 'main', 'footer', '[role=search]'].every(s => document.querySelectorAll(s).length === 1)"
    )
    assert page.evaluate(
        "new Set([...document.querySelectorAll('[id]')].map(e => e.id)).size === document.querySelectorAll('[id]').length"
    )
    page.context.close()


@pytest.mark.parametrize("script", [True, False])
def test_all_paths_open_with_the_keyboard(browser: Any, folder: Path, script: bool) -> None:
    with Page(browser, folder / "paths.html", java_script_enabled=script) as page:
        page.page.locator("#readiness th a").first.press("Enter")
        page.page.wait_for_selector(".view")
        tracks = page.count("ol.track")
        assert (tracks, page.count(".path")) == (1 if script else 4, 0)
        page.page.locator(".all > summary").first.press("Enter")
        assert page.count("ol.track") == tracks + 1


def test_symbol_of_a_step_leads_to_its_source(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "paths.html") as page:
        page.page.locator("#readiness th a").first.click()
        box = page.page.locator("ol.track > li > svg").nth(2).bounding_box()
        page.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)
        page.page.locator("#s-prod").wait_for(state="visible")


def test_text_to_paste_can_be_copied(browser: Any, tmp_path: Path) -> None:
    finding = minimal.changed(minimal.finding(fix="Add this."), example="a:\n  b: c")
    path = tmp_path / "paste.html"
    report = minimal.make([minimal.result("branches.no_bypass", "fail", findings=[finding])])
    path.write_text(html.render(report), encoding="utf-8")
    with Page(browser, path, permissions=["clipboard-read", "clipboard-write"]) as page:
        page.page.locator("#fixes").get_by_role("button", name="Copy").click()
        page.page.get_by_role("button", name="Copied").wait_for()
        assert page.evaluate("navigator.clipboard.readText()") == "a:\n  b: c\n"


def test_name_of_a_family_filters_the_controls(browser: Any, folder: Path) -> None:
    with Page(browser, folder / "sample.html", "#details") as page:
        page.page.locator("a[data-section=duties]").click()
        assert page.evaluate("location.hash") == "#section=duties"
        assert page.count(".sheet") == page.count(".sheet[data-sec=duties]") > 0


def test_less_urgent_controls_are_folded(browser: Any, tmp_path: Path) -> None:
    """In the first report of a repository. A link or a filter shows them."""
    path = tmp_path / "first.html"
    path.write_text(html.render(first_report(FIRST, THIRD)), encoding="utf-8")
    with Page(browser, path) as opened:
        sheet = opened.page.locator("#g-later .sheet")
        assert not sheet.is_visible()
        opened.page.fill("input[name=q]", "watches")
        sheet.wait_for(state="visible")
    with Page(browser, path, "#c-rollouts.watched") as opened:
        assert opened.page.locator("#g-later .sheet").is_visible()


def test_link_opens_a_problem_that_is_loaded_on_demand(browser: Any, tmp_path: Path) -> None:
    report, path = sample.report(), tmp_path / "report.html"
    last = arrange(report).more[-1]
    path.write_text(html.render(report), encoding="utf-8")
    with Page(browser, path, f"#{last.id}") as page:
        assert page.count(f"#{last.id}") == 1
        assert page.page.locator(".causes .number").all_inner_texts() == [str(n + 1) for n in range(last.number)]
