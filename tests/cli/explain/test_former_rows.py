"""Stored evidence and reports can name a row that the production table no longer has."""

import pytest

from auditor import evidence as documents
from auditor.analysis.production.rules import RULES
from auditor.collect.proposals import list_proposals
from auditor.model.evidence import ProductionFacts
from tests import auditing
from tests.analysis.production.cases import fly
from tests.helpers.workflows import job, write

REASON = "another version of `auditor` has decided this"


def replace_row(text: bytes, row: str, former: str) -> bytes:
    assert row.encode() in text
    assert former not in RULES
    return text.replace(row.encode(), former.encode())


@pytest.fixture
def stored(tmp_path):
    """Return the evidence of an assumed production job, and of a job that is assumed not to be one."""
    write(tmp_path, {"web": job(fly(), environment="production"), "api": job(fly())}, {"push": {"tags": ["v*"]}})
    write(tmp_path, {"first": job(fly("", "OTHER_TOKEN"), environment="mars")}, file="extra")
    text = replace_row(documents.encode(auditing.collect(tmp_path)), "shared-credential", "other-component")
    return replace_row(text, "each-push", "side-job")


def test_explain_names_the_former_rows(auditor, stored, monkeypatch):
    facts = ProductionFacts.of(documents.decode(stored))
    monkeypatch.setattr("auditor.cli.explain.find_production", lambda *_: facts)
    output = " ".join(auditor("explain", "production").out.split())
    assert f"api Production job: {REASON} (row `other-component`" in output
    assert f"first Not a production job: {REASON} (row `side-job`" in output


def test_init_proposes_the_job_without_another_reason(stored):
    (proposal,) = list_proposals(documents.decode(stored), {})
    (api,) = (each for each in proposal.candidates if each.name == "main.yml/api")
    assert (api.basis, api.reason) == ("assumed", REASON)


def test_the_evidence_and_its_report_keep_the_finding(auditor, stored, tmp_path):
    (tmp_path / "evidence.json").write_bytes(stored)
    auditor("evaluate", "evidence.json", "--control", "duties.production_gated", "--format", "json=report.json")
    assert "other-component" in (tmp_path / "report.json").read_text()
    got = auditor("explain", "duties.production_gated", "main.yml/api", "--report", "report.json")
    assert got.code == 0, got.err
    assert "does not wait for an approval" in " ".join(got.out.split())
