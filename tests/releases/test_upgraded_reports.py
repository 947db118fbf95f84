"""Stored documents get the fields that only their texts contained, and the questions that they lack."""

import gzip
import json

import pytest
from msgspec.structs import replace

from auditor.api.documents import decode_report
from auditor.compare import Sides, compare
from auditor.evidence import decode
from auditor.evidence.upgrade.runs import mark_standard_changes, upgrade_causes
from tests import auditing


def read(release, name="report"):
    return gzip.decompress((auditing.FIXTURES / "formats" / release / f"{name}.json.gz").read_bytes())


def test_each_unknown_result_gets_a_question_that_cannot_be_confirmed():
    report = decode_report(read("52c0a9c7"))
    unknown = {index for index, result in enumerate(report.results) if result.status == "unknown"}
    assert {index for each in report.questions for index in each.results} == unknown
    assert not any(each.fingerprint for each in report.questions)


def test_questions_with_other_ids_are_not_new_after_an_upgrade():
    old = decode_report(read("52c0a9c7"))
    new = decode_report(read("1.3.0"))
    assert not compare(Sides(old, new, "old")).questions
    renamed = [replace(each, id=f"{each.id}/other") for each in new.questions]
    assert not compare(Sides(replace(new, questions=renamed, tool=old.tool), new, "old")).questions


def test_a_question_offers_the_entries_of_its_text_to_paste():
    questions = [each for each in decode_report(read("1.3.0")).questions if each.offered]
    assert questions
    assert all(each.offered[0].fingerprint in "".join(it.example for it in each.answers) for each in questions)


def test_an_unsafe_migration_in_a_chart_prevents_a_pass():
    evidence = json.loads(read("1.1.0", "evidence"))
    before = auditing.judge(decode(json.dumps(evidence).encode()))
    for chart in evidence["chart"].values():
        for container in chart["containers"]:
            container["unsafe_migration"] = "goose down"
    after = auditing.judge(decode(json.dumps(evidence).encode()))
    parts = [[row.prerequisites["migrations"].parts for row in each.readiness.shown] for each in (before, after)]
    assert parts[0] != parts[1]
    assert any("`goose down`" in question.text for question in after.questions)


@pytest.mark.parametrize(
    ("kind", "text", "fields"),
    [
        ("scope", "`scope.releasers` was added to `scope.people`", {"setting": "scope.people", "edit": "addition"}),
        ("selection", "`fail_on` changed from high to critical", {"setting": "fail_on"}),
        ("waiver", "The waiver of `duties.gate_quorum` was removed", {"edit": "removal"}),
        ("file", "`scope.people` was removed", {}),
    ],
)
def test_a_cause_gets_the_setting_that_its_text_names(kind, text, fields):
    assert upgrade_causes([{"kind": kind, "text": text}]) == [{"kind": kind, "text": text, **fields}]


def test_a_standard_change_gets_its_cause():
    details = ["A standard change by bot needs no ticket.", "The title refers to PAY-1."]
    tests = [{"status": "pass", "detail": detail} for detail in details]
    mark_standard_changes({"rows": [{"tests": {"requested": test}} for test in tests]})
    assert [test.get("cause") for test in tests] == ["standard", None]
