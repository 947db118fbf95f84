"""Messages are not data: another wording changes no result, and stored documents get the fields that they lack."""

import gzip
import json
import re

import msgspec
import pytest
from msgspec.structs import replace

from auditor import evidence as documents
from auditor.config import baseline
from auditor.evidence.upgrade import upgrade
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import KINDS
from auditor.policy.baseline import with_baseline
from auditor.reports import json as report_json
from tests import auditing
from tests.reports import people

STORED = auditing.FIXTURES / "formats/670273b7"
PIPELINE = """\
name: extra
when: {event: [manual]}
variables: {TAG: ""}
stages: [show]
jobs: {show: {stage: show, image: alpine, script: ["echo ${TAG}"]}}
"""
CASES = {
    '"cause":"exit_code"': "gocdnext/11-47-exit-code",
    '"cause":"system_packages"': "gocdnext/hole-trivy-pkg-types-os",
    '"cause":"skippable"': "github_actions/34-skipped-by-label",
    '"cause":"cancelled"': "github_actions/84-cancelled",
    '"cause":"attestations_only"': "kubernetes/A14",
    '"cause":"blocks_releases"': "kubernetes/G04",
    '"ignore_set_by":"policy"': "kubernetes/A07",
    '"ignore_set_by":"flag"': "kubernetes/A08",
    '"invalid_lines":[': "github/GH-BP-18",
    '"cause":"syntax"': "jobs: [\n",
    '"cause":"fixed_variable"': PIPELINE,
}
"""Field in the evidence -> a misconfiguration, or the text of an additional pipeline file, that has it."""
MESSAGES = {"why", "message", "reasons", "failure_reason"}


def collect(case, folder):
    if "\n" in case:
        auditing.lay(auditing.FIXTURES / "base/gocdnext-0.93", None, folder)
        (folder / ".gocdnext/extra.yaml").write_text(case)
    else:
        trap = auditing.FIXTURES / "traps" / case
        base = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())["base"]
        auditing.lay(auditing.FIXTURES / "base" / base, trap, folder)
    return documents.encode(auditing.collect(folder))


def reword(value, *, is_message=False):
    """Return JSON data in which each message is written backward."""
    if isinstance(value, dict):
        return {key: reword(item, is_message=key in MESSAGES) for key, item in value.items()}
    if isinstance(value, list):
        return [reword(item, is_message=is_message) for item in value]
    return value[::-1] if is_message and isinstance(value, str) else value


def decisions(data):
    """Return everything in the results of the evidence except their messages."""
    results = auditing.judge(documents.decode(data)).results
    return {
        result.key: (result.status, sorted((one.risk, one.fix, one.example) for one in result.findings))
        for result in results
    }


@pytest.mark.parametrize("field", CASES)
def test_another_wording_of_the_evidence_changes_no_result(field, tmp_path):
    """Loading does not change new evidence either, because its hash must stay the same."""
    data = collect(CASES[field], tmp_path / "tree")
    assert field.encode() in data
    assert documents.encode(documents.decode(data)) == data
    assert decisions(json.dumps(reword(json.loads(data))).encode()) == decisions(data)


def test_no_policy_searches_a_message():
    search = re.compile(r"(?:startswith|endswith|contains|regex\.match)\(.*\b(?:why|\w*reason|message)\b")
    modules = auditing.library().modules
    assert [path for path in modules if search.search(modules[path])] == ["policies/lib/reasons.rego"]  # punctuation


@pytest.mark.parametrize("field", CASES)
def test_a_stored_fact_gets_its_field(field):
    kind, stored = json.loads((STORED / "facts.json").read_bytes())[re.findall(r"\w+", field)[-1]]
    upgraded = upgrade({"schema_version": "1", "containers": {}, "sources": {}, kind: {"a": stored}})[kind]["a"]
    assert field.encode() not in msgspec.json.encode(stored)
    assert field.encode() in msgspec.json.encode(msgspec.convert(upgraded, KINDS[kind]))


def test_stored_documents_get_the_fields_of_new_ones():
    """Otherwise, the first audit after an upgrade would report changed facts and controls."""
    evidence, report = (gzip.decompress((STORED / f"{name}.json.gz").read_bytes()) for name in ("evidence", "report"))
    loaded = documents.decode(evidence)
    assert b'"cause":"exit_code"' not in evidence
    assert "exit_code" in {scan.cause for job in loaded.job.values() for scan in job.scans}
    stored, new = report_json.decode(report).controls, auditing.judge(loaded).controls
    assert ["sources.gocdnext.url"] in [control.missing_for("operation") for control in stored.values()]
    assert {name: stored[name].missing for name in stored} == {name: new[name].missing for name in stored}


def test_a_finding_has_the_number_of_people():
    report = auditing.judge(auditing.demo())
    failed = [result for result in report.results if result.control == PEOPLE_CONTROL and result.status == "fail"]
    assert {finding.people for result in failed for finding in result.findings} == {1}


@pytest.mark.parametrize(("number", "state"), [(2, "known"), (1, "worse")])
def test_the_baseline_has_the_number_of_people(number, state, tmp_path):
    report = people.report({"my-org/app": people.service(number, number)}, 3)
    (result,) = report.results
    result = replace(result, findings=[replace(result.findings[0], message="Too few people.", people=number)])
    entry = Known(
        control=result.control,
        aspect=result.aspect,
        subject=result.subject,
        since="2026-11-01",
        findings=["Too few."],
        people=2,
    )
    (tmp_path / baseline.NAME).write_text(baseline.render([entry]))
    assert (
        with_baseline(replace(report, results=[result]), baseline.load(tmp_path / baseline.NAME)).known[0].state
        == state
    )
