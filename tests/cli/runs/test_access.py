"""`auditor access`: its sources and exit codes."""

import json

from msgspec.structs import replace

from auditor import api
from tests.reports import access_lists


def write(tmp_path, report):
    (tmp_path / "report.json").write_bytes(api.render(report, "json"))
    return "--report", "report.json"


def test_the_example_names_who_can_act_alone_and_what_was_not_read(auditor, tmp_path):
    outcome = auditor("access", "shop", "--demo", "--format", "text", "--format", "json=access.json")
    assert outcome.code == 3
    assert "Incomplete: The users and groups on the gocdnext server were not read." in outcome.out
    entries = json.loads((tmp_path / "access.json").read_bytes())["entries"]
    assert {entry["name"] for entry in entries if entry["alone"]["count"]} == {"example-ada", "example-sam"}


def test_a_complete_list_has_the_exit_code_0_and_the_bytes_of_the_api(auditor, tmp_path):
    report = access_lists.small()
    outcome = auditor("access", *write(tmp_path, report), "--format", "csv")
    assert (outcome.code, outcome.out.encode()) == (0, api.render_access(api.list_access(report), "csv"))


def test_a_report_without_access_is_not_an_empty_list(auditor, tmp_path):
    outcome = auditor("access", "ada", *write(tmp_path, access_lists.counted()))
    assert outcome.code == 3
    assert "Access is not recorded" in outcome.out
    outcome = auditor("access", *write(tmp_path, replace(access_lists.counted(), services={})))
    assert outcome.code == 3
    assert "No repository was found" in outcome.out


def test_wrong_arguments_have_the_exit_code_2(auditor, tmp_path):
    source = write(tmp_path, access_lists.small())
    assert [auditor("access", *source, *more).code for more in (["nobody"], ["--demo"], ["--format", "sarif"])] == [
        2
    ] * 3
