"""The rows of the cover, one deviation for each event, and the days of its discovery and acceptance."""

import io
import re

import openpyxl
import pytest
from msgspec.structs import replace

from auditor.model.assessment import Assessment, LeaverState
from auditor.model.configuration import ServiceEntry, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.register import TestResult as Result
from auditor.model.report import WaiverLine
from auditor.reports.common.register import values
from auditor.runs.assessment import cover
from auditor.runs.assessment.access.columns import LEAVERS
from auditor.runs.assessment.assessing import Options, assess
from auditor.runs.register.waivers import describe_waiver
from tests.reports import minimal
from tests.reports.html.browsing import Page, browsers
from tests.runs.assessment.stories import RESPONSE, SOC2, Story, rows, text_of
from tests.runs.history.keeping import QUORUM, gate
from tests.runs.register import samples

REVIEWED = "duties.changes_reviewed"
WAIVER = WaiverSpec(
    control=REVIEWED, subject="*", reason="An outage.", requested_by="ada", approved_by="bo", expires="2027-01-31"
)


@pytest.fixture
def story(tmp_path):
    return Story(tmp_path / "store")


def add_passed_run(story, day, **fields):
    controls = {REVIEWED: minimal.control(REVIEWED, frameworks={SOC2: ["CC8.1"]})}
    story.run(day, None, results=[replace(gate("pass"), control=REVIEWED)], controls=controls, **fields)


def create_hotfix():
    """Return a register with one change that is neither approved nor tested."""
    return samples.build(
        samples.reading(samples.change(approvals=samples.approvals(), checks=[samples.check("failed")]))
    )


def read_cover(files):
    return text_of(files["index.html"].partition(b"<header>")[2].partition(b"</header>")[0])


def test_the_cover_has_six_rows_whose_links_have_targets(story):
    add_passed_run(story, 1)
    files = story.files(register=create_hotfix())
    page = files["index.html"].decode()
    header = page.partition("</header>")[0]
    assert re.findall("<dt>(.*?)</dt>", header) == [
        "Changes",
        "Access",
        "Separation of duties",
        "Deviations",
        "Coverage",
        "Signature",
    ]
    assert [name for name in re.findall('href="#(.*?)"', page) if page.count(f' id="{name}"') != 1] == []
    assert "The register lists 1 change: 1 deployed. 1 has a deviation." in read_cover(files)
    assert "is model-labelled" in read_cover(files)


def test_one_event_is_one_deviation_that_lists_its_tests(story):
    add_passed_run(story, 1)
    response = replace(RESPONSE, control="register", subject="my-org/pay#10", deviation="2026-06-10")
    files = story.files(register=create_hotfix(), responses=[response])
    table = [row for row in rows(files["tables/deviations.csv"]) if row["Finding no."] == "1"]
    assert [(row["Requirement"][0], bool(row["Management's response"])) for row in table] == [("B", True), ("D", True)]
    sheet = list(openpyxl.load_workbook(io.BytesIO(files["evidence.xlsx"]))["Findings"].values)
    assert [row[2] for row in sheet if row[0] == 1] == ["B Approved by another person\nD Tested"]
    assert "1 deviation: 1 event. None is accepted." in read_cover(files)


def test_an_event_is_found_on_the_day_of_its_reading(story):
    add_passed_run(story, 1)
    register = create_hotfix()
    files, day = story.files(register=register), register.last_read_on
    assert day != "2026-06-10"
    assert re.search(
        rf"2026-06-10 pay#10 .* was merged without the required review. Found on {day}\.", read_cover(files)
    )
    assert f'<td data-label="Found on">{day}</td>' in files["index.html"].decode()


def test_no_criterion_has_a_deviation_and_no_failed_control(story):
    add_passed_run(story, 1)
    page = story.files(register=create_hotfix())["index.html"].decode()
    assert re.findall(r">(CC\d\.\d) .*Deviations: .*</td><td[^>]*>(\d+)</td>", page) == [("CC8.1", "1")]


def test_an_accepted_deviation_has_its_date_and_counts_as_failed(story):
    for day, status in ((1, "fail"), (2, "fail"), (3, "waived")):
        story.run(day, status)
    files = story.files()
    assert "1 is accepted." in read_cover(files)
    assert "Accepted on 2026-11-03." in read_cover(files)
    assert set(re.findall(r"Deviations: .*</td><td[^>]*>(\d+)</td>", files["index.html"].decode())) == {"1"}


@pytest.mark.parametrize(
    ("first", "expected"),
    [(1, "on 2026-11-01 or earlier."), (2, "on 2026-11-02."), (4, "after the last run, of 2026-11-03.")],
)
def test_a_change_is_accepted_on_the_day_of_the_first_run_with_its_waiver(story, first, expected):
    line = WaiverLine(
        **{name: getattr(WAIVER, name) for name in WAIVER.__struct_fields__}, state="in force", matched=[]
    )
    for day in (1, 2, 3):
        add_passed_run(story, day, waivers=[line] * (day >= first))
    register = create_hotfix()
    waived = Result(status="waived", detail="No approval.", waiver=describe_waiver(WAIVER))
    register = replace(register, rows=[replace(row, tests=row.tests | {"approved": waived}) for row in register.rows])
    text = read_cover(story.files(register=register))
    assert f"Partly accepted {expected}" in text
    assert "None is accepted." in text


@pytest.mark.parametrize(
    ("days", "removal", "removed_by", "expected"),
    [
        (10, "still has access", "", "leo left on 2026-11-20, and kept access for at least 10 days. No run"),
        (10, "proven", "2026-12-01", "at least 10 days. It was removed by 2026-12-01."),
        (10, "secrets not changed", "2026-12-01", "removed by 2026-12-01, but secrets that the person"),
        (10, "unknown", "2026-12-01", "The known access was removed by 2026-12-01, but no run rules out other access."),
        (0, "secrets not changed", "2026-11-21", "1 leaver could read secrets that were not changed."),
        (0, "proven", "2026-11-21", "The access of 1 leaver is removed."),
        (0, "unknown", "", "For 1 leaver, no run shows that all access is removed."),
    ],
)
def test_the_cover_names_a_leaver_who_kept_access(story, days, removal, removed_by, expected):
    add_passed_run(story, 1)
    leaver = LeaverState(name="leo", left_on="2026-11-20", days_kept=days, removal=removal, removed_by=removed_by)
    found: Assessment = assess(story.store, story.store.runs(), Options(framework=SOC2))
    found = replace(found, access_count="3 people", leavers=[leaver], access_tables={LEAVERS: []})
    text = cover.list_rows(found)[1].text
    assert text.startswith("3 people can take part in changing production. ")
    assert expected in text


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"ticket": ""}, r"None was tested for a ticket[^.]*\.$"),
        ({"ticket": "SHOP"}, "Each was tested for a ticket, approval by another person, "),
        ({"ticket": "SHOP", "standard": ["*"]}, r"None was tested for a ticket.* 1 standard change needs no"),
    ],
    ids=["no pattern", "pattern", "standard change"],
)
def test_the_cover_says_which_tests_the_changes_got(story, settings, expected):
    add_passed_run(story, 1)
    register = samples.build(samples.reading(samples.change()), **settings)
    found = assess(story.store, story.store.runs(), Options(framework=SOC2, register=register))
    assert re.search(expected, cover.list_rows(found)[0].text)


def describe_changes(story, register):
    found = assess(story.store, story.store.runs(), Options(framework=SOC2, register=register))
    return cover.list_rows(found)[0].text


def test_the_cover_separates_changes_as_the_column_of_deployments_does(story):
    add_passed_run(story, 1)
    unrecorded = samples.reading(samples.change(5), samples.change(6), repository="my-org/shop", deployments=[])
    register = samples.build(samples.reading(samples.change(10), samples.change(12)), unrecorded)
    cells = [values.values_of(row).deployment.text.split()[0] for row in register.rows]
    assert cells == ["unknown:", "unknown:", "prod", "not"]
    text = describe_changes(story, register)
    assert text.startswith("The register lists 4 changes: 1 deployed, 1 not deployed and 2 with an unknown deployment.")
    assert "2 passed the tests that apply to them and 2 lack evidence." in text
    assert "Only some were tested for a valid deployment." in text


@pytest.mark.parametrize("entry", [ServiceEntry(deployed_by="Render"), ServiceEntry(process="reviewed")])
def test_a_change_without_records_of_deployments_is_unknown(story, entry):
    add_passed_run(story, 1)
    register = samples.build(samples.reading(samples.change(), deployments=[]), services={samples.REPOSITORY: entry})
    assert describe_changes(story, register).startswith("The register lists 1 change: 1 with an unknown deployment.")


def test_a_deployment_of_another_commit_is_no_change(story):
    add_passed_run(story, 1)
    deployments = [samples.deployment(), samples.deployment(12, of=99, ancestry="none", creator="ann")]
    register = samples.build(samples.reading(samples.change(), deployments=deployments))
    assert describe_changes(story, register).startswith(
        "The register lists 1 change and 1 deployment of another commit:"
    )


@pytest.mark.parametrize(("reach", "is_missing"), [(28, True), (365, False)])
def test_the_cover_counts_the_changes_that_the_controls_lack(story, reach, is_missing):
    add_passed_run(story, 1, facts={}, reach=reach)
    text = read_cover(story.files(register=create_hotfix()))
    assert ("The tables of the controls lack 1 of the register's changes" in text.replace("&#39;", "'")) == is_missing


def add_results(story, day, statuses):
    results = [minimal.result(control, status, f"my-org/{name}") for (control, name), status in statuses.items()]
    controls = {control: minimal.control(control, frameworks={SOC2: ["CC8.1"]}) for control, _ in statuses}
    story.run(day, None, results=results, controls=controls)


def test_each_deviation_in_the_separation_of_duties_has_its_own_end(story):
    for day in range(1, 8):
        lapses = {(PEOPLE_CONTROL, f"app{end}"): "fail" if day < end else "pass" for end in range(2, 7)}
        add_results(story, day, lapses | {(QUORUM, "open"): "fail", ("digests.no_moving_tags", "tag"): "fail"})
    files = story.files()
    duties, _, others = read_cover(files).partition("All deviations")
    assert "6 deviations concern the separation of duties." in duties
    stated = dict(re.findall(r"\((\w+)\)\. Found on this day, and ([^.]+)\.", duties))
    assert stated == {f"app{end}": f"corrected by 2026-11-0{end}" for end in range(2, 7)} | {"open": "not corrected"}
    table = [row["Resource"] for row in rows(files["tables/deviations.csv"]) if row["Control"].startswith("duties.")]
    assert sorted(table) == [f"my-org/{name}" for name in sorted(stated)]
    assert re.findall(r"\((\w+)\)\. Found", others) == ["tag"]


def test_services_with_the_same_deviation_share_a_line_that_names_them(story):
    add_results(story, 1, {(PEOPLE_CONTROL, "mail"): "fail", (PEOPLE_CONTROL, "shop"): "fail"})
    assert "(mail, shop). Found on this day, and not corrected." in read_cover(story.files())


@pytest.fixture
def browser():
    yield from browsers()


@pytest.mark.browser
def test_a_reader_sees_the_population_and_can_unfold_each_deviation(story, browser, tmp_path):
    add_results(story, 1, {(f"duties.rule{number}", f"app{number}"): "fail" for number in range(5)})
    (tmp_path / "index.html").write_bytes(story.files(register=create_hotfix())["index.html"])
    visible = "[...document.querySelectorAll('header li')].filter(line => line.checkVisibility()).length"
    with Page(browser, tmp_path / "index.html") as page:
        text = page.page.inner_text("header")
        assert ("The register lists 1 change: 1 deployed." in text, "is not signed" in text) == (True, True)
        assert ("6 deviations concern" in text, page.evaluate(visible)) == (True, 4)
        page.page.press("header summary", "Enter")
        assert page.evaluate(visible) == 6
