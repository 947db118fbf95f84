"""The list of who can change production, in each format."""

import csv
import io
import json
import re

import jsonschema
import openpyxl
import pytest
from msgspec.structs import replace

from auditor import api, schemas
from auditor.errors import UsageError
from auditor.model.access import AccessChange
from auditor.model.gap import Gap
from auditor.model.question import Question
from auditor.reports.access import FORMATS, text
from auditor.reports.access.pseudonyms import replace_names
from auditor.reports.text.lines import lay_out
from tests.reports import access_lists
from tests.reports.access_lists import KEY, small

LEAVER = AccessChange(
    name="zoe", account="github:zoe", change="lost", permissions=["write"], services=["my-org/pay"],
    last_seen="2026-10-30T06:00:00Z", gone_in=7, still_holds=[KEY],
)  # fmt: skip


def entries(access):
    return {entry.name: entry for entry in access.entries}


def cells(access):
    book = openpyxl.load_workbook(io.BytesIO(api.render_access(access, "xlsx")))
    return [cell for sheet in book for row in sheet.iter_rows() for cell in row if cell.value is not None]


def content(access, name):
    if name == "xlsx":
        return "\n".join(str(cell.value) for cell in cells(access))
    return api.render_access(access, name).decode()


def rows(access):
    return {row["Account name"]: row for row in csv.DictReader(io.StringIO(content(access, "csv")))}


def test_a_person_has_one_entry_with_the_access_of_all_accounts():
    dana = entries(api.list_access(small()))["dana"]
    assert dana.accounts == ["github:dana-admin", "github:dana-gh"]
    assert (dana.alone.names, dana.with_others.names) == (["my-org/shop"], ["my-org/pay"])
    assert (dana.changes_rules.names, dana.administers, dana.two_factor) == (["my-org/shop"], ["github"], "off")


def test_the_holder_of_a_deploy_key_has_its_access():
    found = entries(api.list_access(small()))
    assert (found["ben"].accounts, found["ben"].holds, found["ben"].alone.names) == ([], [KEY], ["my-org/pay"])
    assert found[KEY.removeprefix("key:")].holders == ["ben"]


def test_unproven_access_is_not_stated_as_access():
    access = api.list_access(small())
    found = rows(access)
    assert (found["github:ivy"]["Status"], found["github:ivy"]["Role"]) == ("invited", "")
    assert found["github:release[bot]"]["Status"] == "possible"
    assert (found["github:sam"]["Alone"], found["github:sam"]["With others"]) == ("possibly my-org/shop", "my-org/pay")
    assert content(access, "text").startswith("my-org: 4 people and 1 deploy key can change 2 services")


@pytest.mark.parametrize("name", ["dana", "DANA-gh", "@dana-admin", "github:dana-gh"])
def test_any_account_selects_its_person_with_only_their_permissions(name):
    access = api.list_access(small(), name)
    assert list(entries(access)) == ["dana"]
    assert [(grant.service, grant.permission) for grant in access.grants] == [
        ("my-org/pay", "write"), ("my-org/shop", "write"), ("my-org/shop", "change the rules"),
    ]  # fmt: skip
    assert "github:ada" not in content(access, "json")
    assert "an administrator\n    as github:dana-admin\n    .github/CODEOWNERS:3" in content(access, "text")


@pytest.mark.parametrize("name", ["my-org/shop", "Shop"])
def test_a_service_lists_only_its_accounts(name):
    access = api.list_access(small(), name)
    assert set(entries(access)) == {"ada", "dana", "sam", "release[bot]"}
    assert {grant.service for grant in access.grants} == {"my-org/shop"}


def test_a_name_of_a_person_and_a_service_is_ambiguous():
    with pytest.raises(UsageError, match="ambiguous") as error:
        api.list_access(small("pay"), "pay")
    assert error.value.hint == "Use one of `my-org/pay`, `github:pay`."


def test_a_misspelled_name_is_an_error_and_no_proof():
    with pytest.raises(UsageError, match="does not prove") as error:
        api.list_access(small(incomplete="The writers were not read."), "danna")
    assert "`dana`" in error.value.hint
    with pytest.raises(UsageError) as error:
        api.list_access(small(), "danna", pseudonyms=True)
    assert "dana" not in error.value.hint


@pytest.mark.parametrize("name", FORMATS)
def test_each_format_has_the_settings_the_limits_and_the_changes(name):
    access = api.list_access(small(incomplete="The writers were not read."), "pay")
    found = content(replace(access, changes=[LEAVER]), name)
    assert [
        word for word in (".github/CODEOWNERS:3", "writers were not", "zoe", "2026-10-30") if word not in found
    ] == []


@pytest.mark.parametrize("name", FORMATS)
def test_each_format_names_the_questions_of_its_services(name):
    questions = [
        Question(id="my-org/pay#writers", state="open", text="The writers were not read.", services=["my-org/pay"]),
        Question(id="my-org/pay#forks", state="assumed", text="Forks get no secrets.", services=["my-org/pay"]),
        Question(id="my-org/shop#steps", state="assumed", text="Steps are harmless.", services=["my-org/shop"]),
    ]
    report = replace(small(incomplete="The writers were not read."), questions=questions)
    found = content(api.list_access(report, "pay"), name)
    assert [word in found for word in ("pay#writers", "pay#forks", "Forks get", "#steps")] == [True, True, True, False]
    assert "Open question" not in found  # the line "Incomplete" states it
    assert "pay#forks" not in content(api.list_access(report, "pay", pseudonyms=True), name)


def test_a_repository_that_was_not_read_makes_the_list_incomplete():
    assert api.list_access(small()).incomplete == []
    report = replace(small(), gaps=[Gap("service", "my-org/mail", "It cannot be cloned.", "test.unread")])
    assert "my-org/mail" in api.list_access(report).incomplete[0]
    assert api.list_access(report, "dana").incomplete
    assert api.list_access(report, "pay").incomplete == []


def test_an_account_in_an_unread_list_is_not_removed():
    changes = [LEAVER, replace(LEAVER, account="github:kim", change="unknown", gone_in=0)]
    found = rows(replace(api.list_access(small()), changes=changes))
    assert (found["github:zoe"]["Status"], found["github:kim"]["Status"]) == ("removed", "unknown")


def test_the_json_matches_its_schema():
    document = json.loads(content(replace(api.list_access(small()), changes=[LEAVER]), "json"))
    jsonschema.validate(document, json.loads(schemas.generate("access")))


def test_names_stay_text():
    name = "=1+1<script>\x1b[2j\u202e\n::error::"
    access = api.list_access(small(name))
    assert "<script>" not in content(access, "html")
    assert [row["Account owner"][:5] for row in rows(access).values() if "1+1" in row["Account owner"]] == ["'=1+1"]
    assert {cell.data_type for cell in cells(access) if "1+1" in str(cell.value)} == {"s"}
    for form in ("text", "html", "csv", "xlsx"):
        assert not re.search("[\x1b\u202e]", content(access, form))
    assert not re.search(r"(?m)^\s*::", content(access, "text"))


@pytest.mark.parametrize("name", FORMATS)
@pytest.mark.parametrize("only", ["", "dana-gh", "ben", "pay"])
def test_pseudonyms_leave_no_name(name, only):
    report = small(incomplete="Cannot read `joe`, @kim or lee@example.com, whom Sam added.")
    found = content(replace_names(replace(api.list_access(report, only), changes=[LEAVER]), report), name)
    assert re.findall(r"(?i)\b(?:ada|dana|sam|ivy|ben|laptop|zoe|joe|kim|lee)\b", found) == []
    assert "person-" in found


def test_pseudonyms_keep_the_access_of_each_person():
    def reach(access):
        return sorted((one.type, one.alone.names, one.with_others.names, one.two_factor) for one in access.entries)

    access = api.list_access(small(), pseudonyms=True)
    assert reach(access) == reach(api.list_access(small()))
    members = {account for group in access.groups.values() for account in group.accounts}
    assert members == {account for entry in access.entries for account in entry.accounts}


def test_the_table_fits_80_columns_without_cutting_names():
    lines = [line.plain for line in lay_out(text.lines(api.list_access(small("x" * 70)), 80, verbose=False), 80)]
    assert max(map(len, lines)) <= 80
    assert sum(len(part) for line in lines for part in re.findall("^ *(x+)", line)) == 70


@pytest.mark.slow
def test_the_size_does_not_grow_with_the_pairs_of_people_and_services():
    access = api.list_access(access_lists.large())
    assert sum(entry.alone.count + entry.with_others.count for entry in access.entries) > 1_000_000
    assert len(access.grants) == 3000
    assert {name for name in FORMATS if len(api.render_access(access, name)) > 10_000_000} == set()


def test_pseudonyms_hide_the_second_factor_of_an_account_that_keeps_its_name():
    report = small()
    account = report.access.accounts["github:dana-gh"]
    report.access.accounts["github:dana-gh"] = replace(account, type="machine", holders=[], two_factor="off")
    assert entries(api.list_access(report))[account.name].two_factor == "off"
    assert entries(api.list_access(report, pseudonyms=True))[account.name].two_factor == "unknown"
