"""Waivers and the baseline follow `store.renamed`."""

import shutil

import pytest

from auditor import collect, config
from auditor import evidence as documents
from auditor.policy import evaluation
from auditor.policy.baseline import record_findings
from tests import auditing

QUORUM = "duties.gate_quorum"
SETTINGS = f"""\
organization: my-org
sources:
  repository: {{path: my-org/*}}
  gocdnext: {{path: my-org/*/.gocdnext, version: "0.93"}}
controls: {{select: [{QUORUM}]}}
"""
RENAMED = "store: {place: runs, renamed: {my-org/shop: my-org/market, my-org/market: my-org/store}}\n"
WAIVER = f"waivers: [{{control: {QUORUM}, %s, items: [too-few-approvals], amount: 1, reason: r, requested_by: a, approved_by: b, expires: 2027-01-01}}]\n"
JOB = "my-org/store#prod/deploy-prod"


@pytest.fixture(scope="module")
def loaded():
    with evaluation.LoadedPolicies() as policies:
        yield policies


def add_repository(folder, name):
    shutil.copytree(auditing.FIXTURES / "base/gocdnext-0.93/.gocdnext", folder / name / ".gocdnext")
    pipeline = folder / name / ".gocdnext/prod.yaml"
    pipeline.write_text(pipeline.read_text().replace("required: 2", "required: 1"))


def audit(folder, settings, loaded):
    """Evaluate evidence that was written and read again, as `auditor verify` does."""
    (folder / config.NAME).write_text(SETTINGS + settings)
    evidence = collect.collect(config.load(folder / config.NAME), auditing.library(), as_of="2026-11-02T02:00:00Z")
    stored = documents.decode(documents.encode(evidence))
    return evaluation.evaluate(stored, auditing.library(), loaded=loaded)


def status(report):
    return next(result.status for result in report.results if result.subject == JOB)


@pytest.mark.parametrize("covers", ['subject: "my-org/shop#prod/deploy-prod"', 'subjects: ["*/shop#*"]'])
def test_waiver_follows_a_rename(tmp_path, loaded, covers):
    add_repository(tmp_path, "my-org/store")
    assert status(audit(tmp_path, WAIVER % covers, loaded)) == "fail"
    report = audit(tmp_path, WAIVER % covers + RENAMED, loaded)
    assert (status(report), report.waivers[0].state) == ("waived", "in force")


def test_waiver_stays_with_a_resource_that_still_exists(tmp_path, loaded):
    add_repository(tmp_path, "my-org/store")
    add_repository(tmp_path, "my-org/shop")
    assert status(audit(tmp_path, WAIVER % 'subjects: ["my-org/shop#*"]' + RENAMED, loaded)) == "fail"


def test_baseline_follows_a_rename(tmp_path, loaded):
    add_repository(tmp_path, "my-org/shop")
    entries = record_findings(audit(tmp_path, "", loaded)).values()
    (tmp_path / config.baseline.NAME).write_text(config.baseline.render(entries))
    (tmp_path / "my-org/shop").rename(tmp_path / "my-org/store")
    assert {entry.state for entry in audit(tmp_path, RENAMED, loaded).known} == {"known"}
