"""The first screen of the page, the table of services, and the one list of deviations."""

import io
import json

import openpyxl
import pytest
from msgspec.structs import replace
from oscal_bindings import AssessmentResultsDocument

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import Administrators, ProductionPath, Service
from auditor.model.question import Assumption, Topic
from auditor.runs.assessment import files
from auditor.runs.assessment.assessing import Options
from auditor.runs.history import Names
from auditor.runs.store import Store
from tests.reports import minimal
from tests.reports.html.browsing import Page, browsers
from tests.runs.assessment.stories import APP, AT, RESPONSE, SOC2, Story, rows, text_of
from tests.runs.history.keeping import QUORUM, gate
from tests.runs.register import samples

LIMIT = "permissions in the cluster"


def add_run(story, day, people, status, name=APP, **fields):
    path = ProductionPath(
        type="job", name="prod/a", summary=f"Path of {people}.", least=people, most=people, steps=[], at=AT
    )
    administrators = [Administrators(system="GitHub", people=["ada"]), Administrators(system="gocdnext", people=[])]
    service = Service(
        at=AT, least=people, most=people, paths=[path], not_evaluated=[LIMIT], administrators=administrators, **fields
    )
    story.run(
        day,
        None,
        results=[minimal.result(PEOPLE_CONTROL, status, name)],
        controls={PEOPLE_CONTROL: minimal.control(PEOPLE_CONTROL, frameworks={SOC2: ["CC8.1"]})},
        services={name: service} if people else {},
    )


@pytest.fixture(scope="module")
def week(tmp_path_factory):
    """Return the files for a service that one person could change on the third of four days."""
    story = Story(tmp_path_factory.mktemp("week") / "store")
    for day, people, status in ((1, 2, "pass"), (2, 2, "pass"), (3, 1, "fail"), (4, 2, "pass")):
        add_run(story, day, people, status)
    return story.files()


def first_screen(contents):
    return text_of(contents["index.html"].partition(b"<header>")[2].partition(b"</header>")[0])


def test_a_service_has_a_row_for_each_state(week):
    table = rows(week["tables/services.csv"])
    names = ("People needed", "Result", "First run", "Last run")
    assert [[row[name] for name in names] for row in table] == [
        ["2 people", "passed", "1", "2"],
        ["1 person", "failed", "3", "3"],
        ["2 people", "passed", "4", "4"],
    ]
    assert f"on the evaluated paths: 1 person ({APP})" in text_of(week["index.html"])
    assert "The answer changed during the period, and holds only since run 4 " in text_of(week["index.html"])
    assert "Since 2026-11-04, a change to production needs 2 people" in first_screen(week)
    assert "Before that day, one person was enough." in first_screen(week)


def test_an_unchanged_number_holds_only_for_the_time_of_the_runs(tmp_path):
    story = Story(tmp_path / "store")
    add_run(story, 2, 2, "pass")
    add_run(story, 3, 2, "pass")
    cover = text_of(story.files(period="2020-01-01..")["index.html"])
    assert "A change to production needs 2 people" in cover
    assert "The number was the same in all 2 evaluated runs. No run shows the number before " in cover


def test_all_formats_state_path_limits_and_administrators(week):
    AssessmentResultsDocument.model_validate(json.loads(week["oscal.json"]))
    sheet = str(list(openpyxl.load_workbook(io.BytesIO(week["evidence.xlsx"]))["Services"].values))
    for text in (text_of(week["index.html"]), sheet, week["tables/services.csv"].decode(), week["oscal.json"].decode()):
        for expected in (
            "Path of 2.",
            LIMIT,
            "rule changes by the administrators",
            "GitHub: ada",
            "gocdnext: not read",
        ):
            assert expected in text


def test_the_limits_of_a_service_are_its_assumptions(tmp_path):
    story = Story(tmp_path / "store")
    add_run(story, 1, 2, "pass", assumptions=[Assumption(topic=Topic(id="#forks"), text="Forks get no secrets.")])
    limits = rows(story.files()[f"csv/{PEOPLE_CONTROL}.csv"])[0]["Limits"]
    assert "Assumed: Forks get no secrets. Not modeled:" in limits


def test_a_passed_service_keeps_its_limits(tmp_path):
    story = Story(tmp_path / "store")
    add_run(story, 1, 2, "pass")
    contents = story.files()
    assert f"Not evaluated: {LIMIT}. Not modeled:" in rows(contents[f"csv/{PEOPLE_CONTROL}.csv"])[0]["Limits"]
    assert "passed, with limits" in text_of(contents["index.html"])
    assert "paths to production without a configured source" in text_of(contents["index.html"])
    [result] = json.loads(contents["oscal.json"])["assessment-results"]["results"]
    assert "passed on the evaluated paths. Always assumed:" in result["findings"][0]["description"]
    assert LIMIT in json.dumps(result)


def test_an_unread_service_is_unknown_under_its_current_name(tmp_path):
    story = Story(tmp_path / "store")
    add_run(story, 1, 2, "pass")
    add_run(story, 2, 0, "unknown")
    contents = story.files(names=Names({APP: "my-org/new"}))
    table = rows(contents["tables/services.csv"])
    assert [(row["Service"], row["People needed"]) for row in table] == [
        ("my-org/new", "2 people"),
        ("my-org/new", "unknown"),
    ]
    assert "unknown (my-org/new)" in text_of(contents["index.html"])


def test_runs_without_services_state_no_number(tmp_path):
    story = Story(tmp_path / "store")
    story.lapse()
    assert "No run recorded how many people" in first_screen(story.files())


def test_the_list_contains_the_deviations_of_the_register(tmp_path):
    """It needs no run. Two changes in one deployment without an approval are one deviation."""
    story = Story(tmp_path / "store")
    story.run(1, "pass")
    changes = samples.change(9), samples.change(checks=[samples.check("failed")])
    register = samples.build(samples.reading(*changes, deployments=[samples.deployment(by=())]))
    response = replace(RESPONSE, control="register", subject="my-org/pay#10", deviation="2026-06-10")
    other_day, unmatched = replace(response, deviation="2026-06-09", line=9), []
    options = {"register": register, "responses": [response, other_day]}
    contents = files(
        Store(str(tmp_path / "store")),
        [],
        Options(framework=SOC2, period="2026-06-01..2026-06-19", **options),
        unmatched.append,
    )
    table = rows(contents["tables/deviations.csv"])
    assert [
        (row["Finding no."], row["Requirement"][0], row["Resource"], bool(row["Management's response"]))
        for row in table
    ] == [
        ("1", "F", "my-org/pay#9", False),
        ("1", "F", "my-org/pay#10", True),
        ("2", "D", "my-org/pay#10", True),
    ]
    assert "No later approval" in table[2]["Bypass or emergency"]
    assert unmatched == [other_day]
    assert "2 found: 2 from the register of changes" in text_of(contents["index.html"])
    assert "A change was not tested" in first_screen(contents)


def test_criteria_have_their_names(week):
    assert "CC8.1 Change management: changes are authorized" in text_of(week["index.html"])


@pytest.fixture
def browser():
    yield from browsers()


@pytest.mark.browser
def test_the_page_fits_a_phone_and_prints_whole(week, browser, tmp_path):
    """A link opens the folded sections around its target."""
    (tmp_path / "index.html").write_bytes(week["index.html"])
    hidden = "[...document.querySelectorAll('table, p:not(.old-browser)')].filter(e => !e.checkVisibility()).length"
    with Page(browser, tmp_path / "index.html", viewport={"width": 390, "height": 844}) as page:
        assert page.evaluate("document.querySelector('header').getBoundingClientRect().bottom") < 844
        assert page.evaluate("document.documentElement.scrollHeight") < 2 * 844
        assert page.evaluate(hidden) > 0
        page.page.emulate_media(media="print")
        assert page.evaluate(hidden) == 0
        page.page.emulate_media(media="screen")
        page.page.click("header li a")
        assert page.count("#deviation-1") == 1
        page.evaluate("document.querySelectorAll('details').forEach(section => section.open = true)")
        assert page.evaluate("document.documentElement.scrollWidth") == 390


def test_unreviewed_changes_leave_a_line_for_other_deviations(tmp_path):
    story = Story(tmp_path / "store")
    story.run(1, "fail")
    unreviewed = [samples.change(day, approvals=samples.approvals()) for day in range(2, 7)]
    outdated = samples.change(7, approvals=samples.approvals(samples.review(when=samples.at(6), current=False)))
    results = [replace(gate("fail"), control="duties.no_direct_pushes"), gate("fail")]
    story.run(2, None, results=results, controls={one.control: minimal.control(one.control) for one in results})
    page = story.files(register=samples.build(samples.reading(*unreviewed, outdated)))["index.html"]
    cover = text_of(page.partition(b"</header>")[0])
    assert "By type: 7 unreviewed changes" in text_of(page)
    assert f"What {QUORUM} prevents can happen" in cover
