"""Search, filters and links of the HTML report in a real browser. What is visible must match the report. Needs headless
Chromium."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock
from urllib.parse import urlencode

import pytest

from auditor.model.control import SEVERITIES, STATUSES
from auditor.model.report import Report, Result
from auditor.reports import html
from auditor.reports.common import repeated, shared, view
from auditor.reports.html import lazy_rows
from tests import regenerate
from tests.reports import sample
from tests.reports.html.browsing import Page, browsers

pytestmark = pytest.mark.browser
REPORTS = {"demo": regenerate.demo, "packed": lambda: sample.many(100), "services": sample.many}

# Of the controls that are shown, everything opened and every "show more" pressed: how many results, and how many controls.
SHOWN = """() => {
  const sheets = [...document.querySelectorAll(".sheet")].filter((sheet) => sheet.checkVisibility());
  let results = 0;
  for (const sheet of sheets) {
    for (let more; (more = sheet.querySelector("button.more")) && !more.hidden;) more.click();
    results += sheet.querySelectorAll("[data-list]:not([hidden]) li.item").length;
    for (const list of sheet.querySelectorAll(".names:not([hidden]) pre")) {
      const lines = list.textContent.split("\\n");
      const rest = /^and ([0-9,]+) more$/.exec(lines.at(-1));
      results += lines.length + (rest ? Number(rest[1].replace(",", "")) - 1 : 0);
    }
  }
  return [results, sheets.length];
}"""


@pytest.fixture(scope="module")
def browser() -> Iterator[Any]:
    yield from browsers()


@pytest.fixture(scope="module", params=["demo", "packed", pytest.param("services", marks=pytest.mark.slow)])
def rendered(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> tuple[Report, Path]:
    """Return a report and its page: the example organization, one whose long lists are all compressed, or a thousand
    repositories."""
    report = REPORTS[request.param]()
    path = tmp_path_factory.mktemp("pages") / f"{request.param}.html"
    plain = dict.fromkeys(lazy_rows.MOST_CHARACTERS, 0) if request.param == "packed" else lazy_rows.MOST_CHARACTERS
    with mock.patch.object(lazy_rows, "MOST_CHARACTERS", plain):
        path.write_text(html.render(report), encoding="utf-8")
    return report, path


def headlines(report: Report) -> dict[str, str]:
    """Return the risk or title of each control."""
    controls = view.evaluated_controls(report)
    return {
        control.id: view.headline(report, [result for result in control.results if result.status == control.status])
        for control in controls
    }


def searched_text(report: Report, result: Result, title: str) -> str:
    """Return the text that the search uses: control and resource, and for findings and unknown results also messages,
    reasons, locations and fixes."""
    words = [result.control, title, "All resources" if result.subject == "*" else result.subject]
    if result.status not in ("pass", "not_applicable"):
        words += [
            part
            for finding in result.findings
            for part in (finding.message, shared.headline(report, result), shared.location(report, finding))
        ]
        words += shared.specific_fixes(result)
        words += [part for cause in shared.unknown_reasons(report, result) for part in (cause.text, cause.location)]
    return " ".join(words).replace("`", "").lower()


def expected(report: Report, want: dict[str, str]) -> tuple[int, int]:
    """Return the number of results and controls that match the filters."""
    framework, _, clause = want.get("framework", "").partition("/")
    matching, titles = [], headlines(report)
    for result in report.results:
        control = report.controls[result.control]
        if (
            result.status in want.get("status", ",".join(STATUSES)).split(",")
            and SEVERITIES.index(control.severity) >= SEVERITIES.index(want.get("severity", "low"))  # type: ignore[arg-type]
            and want.get("section", view.section_of(report, control)) == view.section_of(report, control)
            and (not framework or (framework in control.frameworks and (not clause or clause in control.frameworks[framework])))
            and all(word in searched_text(report, result, titles[result.control]) for word in want.get("q", "").lower().split())
        ):  # fmt: skip
            matching.append(result.control)
    return len(matching), len(set(matching))


def summary(numbers: tuple[int, int]) -> str:
    return " in ".join(
        f"{number:,} {noun}{'' if number == 1 else 's'}"
        for number, noun in zip(numbers, ("result", "control"), strict=True)
    )


def write(page: Page, text: str) -> None:
    """Enter a search text and wait until the page has applied it. The page waits until typing ends."""
    page.page.locator("input[name=q]").fill(text)
    page.page.wait_for_function(
        "text => (new URLSearchParams(location.hash.slice(1)).get('q') || '') === text", arg=text.strip()
    )


def choose(page: Page, want: dict[str, str]) -> None:
    """Set filters like a person: type text, press buttons and select entries."""
    for status in want.get("status", "").split(",") if "status" in want else []:
        page.page.locator(f".chip[data-status={status}]").click()
    for field in ("severity", "section", "framework"):
        if field in want:
            page.page.locator(f"select[name={field}]").select_option(want[field])
    if "q" in want:
        write(page, want["q"])


def check(page: Page, report: Report, want: dict[str, str]) -> None:
    from playwright.sync_api import expect

    expected_counts = expected(report, want)
    expect(page.page.locator(".hits")).to_have_text(summary(expected_counts), timeout=60_000)
    assert tuple(page.evaluate(SHOWN)) == expected_counts, want
    assert page.count("#none") == (expected_counts == (0, 0)), want


def wants(report: Report, field: str) -> list[dict[str, str]]:
    """Return every value of a filter."""
    failed = next(r for r in shared.worst_first(report) if r.findings)
    place = shared.location(report, failed.findings[0])
    texts = [
        failed.subject,
        place,
        failed.control,
        failed.findings[0].message.split("`")[0],
        "PROD deploy",
        f"{failed.control} {failed.container}",
        "nothing like this",
    ]
    frameworks = {key: clauses for control in report.controls.values() for key, clauses in control.frameworks.items()}
    choices = {
        "q": texts,
        "status": [*(s for s in STATUSES if report.summary[s]), "fail,unknown"],
        "severity": list(SEVERITIES[1:]),
        "section": [section.key for section in view.sections(report) if section.controls],
        "framework": [value for key, clauses in frameworks.items() for value in (f"{key}/", f"{key}/{clauses[0]}")],
    }
    return [{field: value} for value in choices[field]]


@pytest.mark.parametrize("field", ["q", "status", "severity", "section", "framework"])
def test_each_filter_matches_the_report(browser: Any, rendered: tuple[Report, Path], field: str) -> None:
    """The visible results and their number match the report, including results that are not loaded yet. One button
    resets the filter."""
    report, path = rendered
    with Page(browser, path, "#details") as page:
        for want in wants(report, field):
            choose(page, want)
            check(page, report, want)
            page.page.locator("button[type=reset]").click()
            assert page.evaluate("location.hash + document.querySelector('.hits').textContent") == ""
        assert page.evaluate(SHOWN) == [len(report.results), len({result.control for result in report.results})]


def test_filters_can_be_combined_and_shared(browser: Any, rendered: tuple[Report, Path]) -> None:
    """All filters must match. The URL restores them for other people."""
    report, path = rendered
    failed = [result for result in shared.worst_first(report) if result.status == "fail"][-1]
    control = report.controls[failed.control]
    want = {
        "q": "prod",
        "status": "fail,pass",
        "severity": control.severity,
        "section": view.section_of(report, control),
    }
    with Page(browser, path, "#details") as page:
        choose(page, want)
        check(page, report, want)
        fragment = page.evaluate("location.hash")
        assert fragment == "#" + urlencode({"status": want["status"]} | want)
    with Page(browser, path, fragment) as page:
        check(page, report, want)
        assert page.page.locator("#filtered").inner_text().startswith('Status fail,pass, Search "prod", Severity ')


def test_back_button_undoes_a_filter(browser: Any, rendered: tuple[Report, Path]) -> None:
    """Each filter and each complete search text is one step. So is a link to a hidden result."""
    report, path = rendered
    steps = [{"status": "pass"}, {"status": "pass", "q": "prod"}]
    with Page(browser, path, "#details") as page:
        choose(page, steps[0])
        check(page, report, steps[0])
        for text in ("p", "pro", "prod"):
            write(page, text)
            check(page, report, steps[0] | {"q": text})
        page.page.locator(".resolved summary").first.click()
        worst = page.page.locator(".resolved li a").first
        worst.click()
        assert page.count(worst.get_attribute("href")) == 1
        for want in reversed(steps):
            page.page.go_back()
            check(page, report, want)
        page.page.go_back()
        assert page.evaluate(SHOWN)[0] == len(report.results)


@pytest.mark.parametrize("script", [True, False])
def test_link_opens_its_result(browser: Any, rendered: tuple[Report, Path], script: bool) -> None:
    """This works for results that are loaded on demand, and without JavaScript."""
    report, path = rendered
    for status in ("fail", "unknown"):
        result = [r for r in shared.worst_first(report) if r.status == status][-1]
        anchor = f"#{html.pages.anchor(result)}"
        with Page(browser, path, anchor, java_script_enabled=script) as page:
            assert page.count(anchor) == 1
            resource = page.page.locator(f".item:has({anchor}) .subject, li{anchor}").first
            assert result.subject in resource.inner_text()
            assert resource.is_visible()
            assert (
                page.page.locator(f".item:has({anchor}) summary").evaluate("row => row.getBoundingClientRect().top")
                < 900
                if script
                else True
            )
    with Page(browser, path, f"#c-{result.control}", java_script_enabled=script) as page:
        assert page.count(f'[id="c-{result.control}"]') == 1


def test_long_lists_are_shown_in_steps(browser: Any, rendered: tuple[Report, Path]) -> None:
    """The button shows the number of remaining entries, also with a filter."""
    report, path = rendered
    counts = {
        name: sum(r.control == name and r.status not in html.pages.LISTED_BY_NAME for r in report.results)
        for name in report.controls
    }
    name, number = max(counts.items(), key=lambda entry: entry[1])
    body = f'[id="c-{name}"]'
    with Page(browser, path, f"#c-{name}") as page:
        first = page.count(f"{body} .item")
        listed = [r for r in report.results if r.control == name and r.status not in html.pages.LISTED_BY_NAME]
        groups = len(repeated.group(report, listed))
        assert first == (groups if groups <= html.pages.MOST_ROWS else html.pages.FIRST_ROWS)
        if number > first:
            button = page.page.locator(f"{body} button.more")
            left = number - first
            assert button.inner_text() == (f"Show 100 more of {left}" if left > 100 else f"Show {left} more")
            button.click()
            assert page.count(f"{body} .item") == min(number, first + 100)


def test_print_version(browser: Any, rendered: tuple[Report, Path]) -> None:
    """It contains every finding and unknown result with its location, and each fix once. Filters, keys and passed
    results are left out."""
    report, path = rendered
    with Page(browser, path) as page:
        height = page.evaluate("document.documentElement.scrollHeight")
        page.evaluate("dispatchEvent(new Event('beforeprint'))")
        page.page.emulate_media(media="print")
        for status in ("fail", "unknown"):
            assert page.count(f".item.{status} .subject") == sum(each.status == status for each in report.results)
        assert (
            page.evaluate(
                "[...document.querySelectorAll('form, .sheet .key, .about, .names, #g-pass, .item.waived')].filter((part) "
                "=> part.checkVisibility()).length"
            )
            == 0
        )
        fixes = page.evaluate(
            "[...document.querySelectorAll('.sheet')].flatMap((s) => [...s.querySelectorAll('.fix')].filter((f) "
            "=> f.checkVisibility()).map((f) => s.dataset.sec + f.textContent))"
        )
        assert len(fixes) >= len({r.control for r in report.results if r.status == "fail"})
        page.evaluate("dispatchEvent(new Event('afterprint'))")
        page.page.emulate_media(media="screen")
        assert page.evaluate("document.documentElement.scrollHeight") <= height
