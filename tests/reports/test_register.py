"""The formats of the register of changes."""

import csv
import io
import json
import re
from datetime import datetime

import jsonschema
import msgspec
import openpyxl
import pytest

from auditor import schemas
from auditor.model.readings import Contributor, Mismatch, Review
from auditor.model.register import Contradiction, Register
from auditor.reports.common.register import FORMATS, months, render, summary
from auditor.reports.common.register.values import values_of
from tests.reports import hostile, registers
from tests.reports.html.browsing import Page, browsers
from tests.reports.registers import Outcome, branch, mixed, register, row

RICH_TEXT = "<r><t>a</t></r></is></c><c><f>1+1</f></c><c><is><r></r>"
"""Older versions of XlsxWriter take a text in these tags for XML."""
MISMATCH = Mismatch(when="2026-08-01T10:00:00Z", commit="c" * 40, message="The activity log lacks this commit.")


def book(source):
    return openpyxl.load_workbook(io.BytesIO(render(source, "xlsx")))


def records(sheet, header=1):
    titles = [cell.value for cell in sheet[header]]
    return [dict(zip(titles, cells, strict=True)) for cells in sheet.iter_rows(min_row=header + 1)]


def words(source, name):
    """Return the text of a format on one line."""
    if name == "xlsx":
        return " ".join(str(cell) for sheet in book(source) for cells in sheet.values for cell in cells)
    return " ".join(render(source, name).decode().split())


@pytest.mark.parametrize("name", FORMATS)
def test_every_format_states_why_a_value_is_unknown(name):
    """The reason with its date is in every format, and the same register gives the same bytes."""
    source = register([registers.deleted_checks(1, "2026-09-30")])
    assert "GitHub deleted the checks on 2026-09-30, after 90 days." in words(source, name)
    assert render(source, name) == render(source, name)


@pytest.mark.parametrize("name", ["html", "xlsx", "csv"])
def test_every_column_and_origin_is_shown(name):
    """A row has all values of a change and how they are known."""
    text = words(register([row(7, origin=registers.OBSERVED)]), name).replace("&#39;", "'")
    for value in (
        "Pay out on day 7", "PAY-7", "dana", "kofi (pusher)", "ben 2026-07-08 10:05", "test: passed", "1 approval",
        "v3.8.0", "sha256:abab", "production 2026-07-08 15:00", "noor", "observed on 2026-12-02",
        "reconstructed on 2026-11-26 from GitHub's check runs",
    ):  # fmt: skip
        assert value in text


def test_no_value_is_empty():
    """Missing values are `unknown` with a reason, and have no origin."""
    names = ("requested", "approved", "tested", "under_rule")
    change = row(
        1,
        {name: Outcome(status="unknown", detail="Deleted.") for name in names},
        **dict.fromkeys(("title", "tickets", "contributors", "reviews", "checks", "rule", "release")),
        digest="",
        deployments=[],
        unknown={"release": "Deleted.", "deployment": "Deleted."},
    )
    values = values_of(change)._asdict()
    assert values.pop("merger").text == "dana"
    assert {(value.text, value.origin) for value in values.values()} == {("unknown: Deleted.", None)}


def test_approvals_that_do_not_count_are_marked():
    """A late approval, or one by a contributor, does not look like a valid one."""
    reviews = [
        Review(by="ben", when="2026-12-01T10:00:00Z"),
        Review(by="kofi", when="2026-07-01T10:00:00Z", contributor=True, current=False, authorized=None),
    ]
    assert values_of(row(1, reviews=reviews)).approvers.lines == [
        "ben 2026-12-01 10:00 (after the merge)",
        "kofi 2026-07-01 10:00 (contributor, earlier version, write access unknown)",
    ]


@pytest.mark.parametrize(
    ("branches", "expected"),
    [
        ([branch(1)], "Three sources agree on 1 change"),
        ([branch(1, in_pull_requests=0, pushes=1)], "Three sources agree on 1 change"),
        ([branch(1, in_pull_requests=0)], "Not confirmed"),
        ([branch(1, in_activity=None)], "Not confirmed"),
        ([branch(1), branch(1, in_commits=2)], "Not confirmed"),
        ([branch(1, unread=["No access."])], "Not confirmed"),
        ([branch(1, mismatches=[MISMATCH])], "The sources do not agree"),
        ([branch(1, not_read=[("2026-07-01", "2026-07-31")])], "Incomplete"),
        ([], "Unknown"),
    ],
)
def test_sources_agree_only_if_they_do(branches, expected):
    """A missing source, another count, a mismatch or an unread month prevents the statement."""
    assert summary.describe_completeness(register([row(1)], completeness=branches)).startswith(expected)


@pytest.mark.parametrize("name", ["text", "html", "xlsx"])
def test_gaps_and_contradictions_are_listed(name):
    """Unread months, mismatches and contradictions are in each format for people."""
    source = register(
        [row(1)],
        completeness=[branch(1, mismatches=[MISMATCH], not_read=[("2026-07-01", "2026-07-31")])],
        contradictions=[Contradiction(row="my-org/pay#1", message="The approver changed.", found_on="2026-12-03")],
        notices=["Read back to 2026-08-01, continues at 14:05."],
    )
    text = words(source, name)
    for statement in ("2026-07-31 is not read yet", MISMATCH.message, "The approver changed.", "continues at 14:05"):
        assert statement in text


def test_reasons_that_differ_in_dates_are_joined():
    """The summary has one line for all deleted checks, with the range of dates."""
    assert "tested (D), 2 changes: GitHub deleted the checks on dates from 2026-09-30 to 2026-10-01" in words(
        mixed(), "text"
    )


def test_the_workbook_has_dates_links_and_columns_for_the_assessor():
    """Times are dates, changes are links, and the conclusions are empty and highlighted."""
    sheets = book(mixed())
    assert sheets.sheetnames == ["Read first", "Register", "Sample", "Deviations", "Unknown and mismatches"]
    first = records(sheets["Register"])[0]
    assert first["Merged at"].value == datetime.fromisoformat("2026-07-02T11:00")
    assert first["Change"].hyperlink.target == f"{registers.PAGE}/pull/1"
    assert (first["Conclusion"].value, first["Conclusion"].fill.fgColor.rgb) == (None, "FFFFF8D6")
    assert (sheets["Register"].freeze_panes, sheets["Register"].auto_filter.ref[:3]) == ("B2", "A1:")
    assert [entry["Change"].value for entry in records(sheets["Sample"], 2)] == ["my-org/pay#12", "my-org/pay#14"]
    assert [entry["Result"].value for entry in records(sheets["Deviations"])] == ["deviation", "waived deviation"]


def test_json_follows_its_schema():
    """The JSON is valid and decodes to the same register."""
    content = render(mixed(), "json")
    jsonschema.validate(json.loads(content), json.loads(schemas.generate("register")))
    assert msgspec.json.decode(content, type=Register) == mixed()


def with_hostile_names():
    rows = [
        row(
            number,
            {"tested": Outcome(status="fail", detail=name)},
            title=name,
            page="javascript:alert(1)",
            tickets=[name],
            contributors=[Contributor(name=name, roles=["author"])],
            rule=name,
        )
        for number, name in enumerate([*hostile.NAMES.values(), RICH_TEXT], 1)
    ]
    return register(rows, organization="</style><script>alert(1)</script>\x1b[2J")


def test_text_of_users_stays_text():
    """Names become no formula, link, markup or terminal command."""
    source = with_hostile_names()
    cells = [cell for sheet in book(source) for cells in sheet.iter_rows() for cell in cells]
    assert not [cell for cell in cells if cell.data_type == "f"]
    assert RICH_TEXT in [str(cell.value).strip() for cell in cells]
    assert {cell.hyperlink.target[:8] for cell in cells if cell.hyperlink} == {"https://"}
    table = csv.reader(io.StringIO(render(source, "csv").decode()))
    assert not [cell for cells in table for cell in cells if cell.startswith(("=", "+", "-", "@"))]
    page = render(source, "html").decode()
    assert (page.count("<script"), page.count("</style>"), 'href="javascript' in page) == (1, 1, False)
    assert not re.search(r"(?m)[\x00-\x09\x0b-\x1f]|^\s*::", render(source, "text").decode())


@pytest.mark.browser
def test_the_page_can_be_searched_and_filtered(tmp_path):
    """An assessor finds one change, the untested ones, and those whose checks are unknown."""
    path = tmp_path / "register.html"
    path.write_bytes(render(mixed(), "html"))
    for browser in browsers():
        with Page(browser, path) as opened:
            page = opened.page
            shown = page.locator("#changes tbody:visible th a")
            page.fill("#search", "#1")
            assert shown.all_inner_texts() == ["#1"]
            page.fill("#search", "")
            page.select_option("#filter", label="Not tested (D): 1")
            assert shown.all_inner_texts() == ["#12"]
            assert page.inner_text("#shown") == "Showing 1 of 5 changes: Not tested (D)"
            page.click("[data-filter=D-unknown]")
            assert shown.all_inner_texts() == ["#1", "#2"]
            page.click("a[href='#change-4']")
            assert shown.count() == 5


def test_months_distinguish_reconstructed_observed_and_not_read():
    """A month without changes before the first reading is reconstructed, and an unread one has no counts."""
    source = register(
        mixed().rows,
        start="2026-06-01",
        end="2026-08-31",
        completeness=[branch(5, not_read=[("2026-06-01", "2026-07-01")])],
    )
    assert [months.cells(month) for month in months.count_months(source)] == [
        ("2026-06", "?", "?", "?", "?", "not read yet"),
        ("2026-07", "5", "1", "1", "2", "□ 4 reconstructed, ■ 1 observed, partly not read yet"),
        ("2026-08", "0", "0", "0", "0", "□ reconstructed"),
    ]


def test_the_workbook_counts_the_results_of_each_test():
    """The first sheet shows how many changes failed a test, and how many are unknown."""
    source = register(
        [row(1), row(2, {"tested": Outcome(status="fail", detail="No.")}), registers.deleted_checks(3, "2026-09-30")]
    )
    assert dict(book(source)["Read first"].values)["D Tested"].endswith("passed: 1, deviation: 1, unknown: 1")


def test_the_id_of_a_push_fits_its_column():
    """LibreOffice does not wrap a link, so it would cut off the commit."""
    name = "my-org/payouts@main/fbc05acbf2bf"
    sheets = book(register([row(1, id=name)]))
    assert all(sheets[sheet].column_dimensions["A"].width > len(name) for sheet in ("Register", "Sample", "Deviations"))
