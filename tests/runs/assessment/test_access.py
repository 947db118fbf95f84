"""From the bundle alone, an assessor learns who could change production, and whether reviews and removals took place."""

import io
from datetime import datetime

import jsonschema
import openpyxl
import pytest
from msgspec.structs import replace

from auditor.browser.tables import create_tables
from auditor.model.access import AccessRecord
from auditor.model.facts.reviews import AccessRemoval, AccessReview, Decision, HeldAccount, Leaver
from auditor.model.gap import Gap
from auditor.model.record import Remark
from auditor.runs.assessment import assessing, columns
from tests.reports import minimal
from tests.reports.access_lists import AT, account, grant, group, service
from tests.runs.assessment.stories import SOC2, Story, moment, rows, text_of
from tests.runs.assessment.workbooks import select

APP = minimal.REPOSITORY
STILL = [Remark(message="`ben` can still write.", at=AT)]
BEN = [HeldAccount(account="github:ben", services=[APP])]
REMOVE = Decision(name="ben", decision="remove", by="ada", at=AT)
REVIEW = AccessReview(at=AT, file="r.yaml", state="complete", run=2, reviewed_on="2026-11-04", decisions=[REMOVE])
REMOVAL = AccessRemoval(at=AT, review="r", name="ben", ordered_on="2026-11-04", age_days=0, accounts=BEN)
LEAVER = Leaver(at=AT, name="ben", left_on="2026-11-03", accounts=BEN, last_seen=moment(4))


def access(writers, admins="", unread="", **fields):
    """Return a record in which the people in two texts can write to one service, and administer it."""
    ids = [[f"github:{name}" for name in names.split()] for names in (writers, admins)]
    return AccessRecord(
        accounts=dict(map(account, [*ids[0], *ids[1]])),
        groups={"writers": group(*ids[0], incomplete=unread), "admins": group(*ids[1])},
        services={APP: service(grant("write", "writers"), grant("change the rules", "admins"))},
        **fields,
    )


def reviewed(**state):
    removal, leaver = replace(REMOVAL, **state), replace(LEAVER, **state)
    return {"reviews": {"r": REVIEW}, "removals": {"r/ben": removal}, "leavers": {"ben": leaver}}


def tell(folder, records):
    story = Story(folder)
    for day, record in records.items():
        story.run(day, "pass", access=record)
    return story


@pytest.fixture(scope="module")
def story(tmp_path_factory):
    """Ben leaves, `=sam` administers the service for a day, two runs are missing, and then a list cannot be read."""
    gone = reviewed(gone_at=moment(5))
    records = {
        1: None,
        2: access("ada ben cleo"),
        3: access("ada ben cleo", "=sam"),
        4: access("ada ben cleo", **reviewed(remaining=STILL)),
        5: access("ada cleo", **gone),
        8: access("ada cleo", **gone),
        9: access("ada", unread="The writers were not read.", **gone),
    }
    return tell(tmp_path_factory.mktemp("store"), records)


@pytest.fixture(scope="module")
def contents(story):
    return story.files("2026-11-01..2026-11-10")


def test_each_period_of_access_has_a_row(contents):
    """Cleo is missing from an unread list, so her access may last until the end of the period."""
    found = select(contents, "access", "Name", "Status", "First seen", "Last seen", "Possibly until", "Afterwards")
    assert [(name, status, *(day[8:] for day in days), end) for name, status, *days, end in found] == [
        ("(unknown)", "no run", "06", "07", "07", ""),
        ("(unknown)", "no run", "10", "10", "10", ""),
        ("(unknown)", "not recorded", "01", "01", "02", ""),
        ("(unknown)", "incomplete", "09", "09", "10", ""),
        ("'=sam", "active", "03", "03", "04", "removed"),
        ("ada", "active", "02", "09", "10", "continues"),
        ("ben", "active", "02", "04", "05", "removed"),
        ("cleo", "active", "02", "08", "10", "unknown"),
    ]


def test_a_run_without_the_record_is_no_change(contents):
    assert select(contents, "access-changes", "Name", "Change", "Proven in run") == [
        ("'=sam", "gained and lost", "4"),
        ("ben", "lost", "5"),
        ("cleo", "may still have", ""),
    ]


def test_review_and_leaver_name_the_run_that_proves_the_removal(contents):
    assert select(contents, "access-reviews", "Reviewed on", "Result", "Reviewers", "Seen complete on") == [
        ("2026-11-04", "complete", "ada", "2026-11-04")
    ]
    for table in ("review-decisions", "leavers"):
        assert select(contents, table, "Name", "Removal", "Proven on", "Proven in run") == [
            ("ben", "proven", "2026-11-05", "5")
        ]
    assert "1 review: 2026-11-04 (complete). Ordered removals: proven (1)." in text_of(contents["index.html"])


@pytest.mark.parametrize(
    ("state", "expected"),
    [({"remaining": STILL}, ("still has access", "")), ({"complete": None}, ("unknown", ""))],
)
def test_a_later_run_can_undo_the_proof(tmp_path, state, expected):
    records = {
        5: access("ada", **reviewed(gone_at=moment(5))),
        6: access("ada", **reviewed(gone_at=moment(5), **state)),
    }
    files = tell(tmp_path, records).files()
    for table in ("review-decisions", "leavers"):
        assert select(files, table, "Removal", "Proven on") == [expected]


@pytest.mark.parametrize(
    ("people", "expected"),
    [("ada", "The known access was removed by 2026-11-06"), ("ada ben", "No run shows its removal")],
)
def test_the_cover_agrees_with_the_access_list_about_a_removal(tmp_path, people, expected):
    state = reviewed(complete=None)
    state["leavers"]["ben"] = replace(state["leavers"]["ben"], left_on="2026-11-01", last_seen=moment(5))
    files = tell(tmp_path, {5: access("ada ben"), 6: access(people, **state)}).files()
    assert expected in text_of(files["index.html"])


def test_editing_a_review_does_not_hide_an_ordered_removal(tmp_path):
    edited = replace(REVIEW, decisions=[replace(REMOVE, decision="keep")])
    records = {4: access("ada ben", **reviewed(remaining=STILL)), 5: access("ada ben", reviews={"r": edited})}
    first, second = select(tell(tmp_path, records).files(), "review-decisions", "Decision", "Removal", "Details")
    assert (first[:2], second) == (("remove", "still has access"), ("keep", "", ""))
    assert "no longer orders this removal" in first[2]


def test_a_gap_that_can_hide_a_service_is_shown(tmp_path):
    """Nothing else differs between the two runs."""
    story = tell(tmp_path, {2: access("ada")})
    story.run(
        3,
        "pass",
        access=access("ada"),
        gaps=[Gap("service", "my-org/new", "It is unread.", "test.unread")],
    )
    assert ("incomplete", "2026-11-03") in select(story.files(), "access", "Status", "First seen")


def test_a_further_service_adds_no_row_for_a_writer_of_many(tmp_path):
    def writer_of(count):
        services = {f"my-org/app-{number:02}": service(grant("write", "writers")) for number in range(count)}
        return replace(access("ada"), services=services)

    [(services,)] = select(tell(tmp_path, {2: writer_of(21), 3: writer_of(22)}).files(), "access", "With others")
    assert services.endswith("my-org/app-19 and others")


def test_runs_of_earlier_releases_are_not_recorded(tmp_path):
    files = tell(tmp_path, {1: None, 2: None}).files()
    assert "Who can change productionNot recorded." in text_of(files["index.html"])
    assert "tables/access.csv" not in files


def test_a_search_for_a_day_finds_who_could_change_production(story):
    options = assessing.Options(framework=SOC2, period="2026-11-01..2026-11-10")
    tables = create_tables(assessing.assess(story.store, story.store.runs(), options), None)
    table = next(table for table in tables if table.title == "Access")
    found = {query: [table.rows[row][0] for row in table.search(query)] for query in ("2026-11-06", "ben 2026-11-03")}
    assert found == {"2026-11-06": ["(unknown)", "ada", "cleo"], "ben 2026-11-03": ["ben"]}


def test_files_and_sheets_match_their_schemas(contents):
    """The days in the workbook are dates, which a spreadsheet can filter."""
    for path, schema in columns.tables_schema()["properties"].items():
        if path not in columns.FILES:
            assert list(rows(contents[path])[0]) == schema["items"]["required"]
            jsonschema.validate(rows(contents[path]), schema)
    workbook = openpyxl.load_workbook(io.BytesIO(contents["evidence.xlsx"]))
    sheets = workbook.worksheets[workbook.sheetnames.index("Services") + 1 :]
    for sheet in sheets:
        head, *lines = [
            [f"{cell:%Y-%m-%d}" if isinstance(cell, datetime) else "" if cell is None else cell for cell in row]
            for row in sheet.values
        ]
        schema = columns.workbook_schema()["properties"][sheet.title]
        jsonschema.validate([dict(zip(head, line, strict=True)) for line in lines], schema)
    assert (sheets[0].title, sheets[0]["D2"].is_date) == ("Access", True)
