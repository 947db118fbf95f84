"""What users stored opens whole in every later release: samples of each format version, written by the release that had it."""

import gzip
import importlib

import pytest
from msgspec.structs import replace

from auditor import collect, config, evidence
from auditor.api.files import write_file
from auditor.collect.runner import EvidenceBuilder
from auditor.errors import NothingToUpload
from auditor.policy import verdict
from auditor.readers.http.response_store import ResponseStore
from auditor.reports import formats
from auditor.reports import json as report_json
from auditor.runs.bundle import replay_differences
from tests import auditing

STORED = auditing.FIXTURES / "formats"
VERSIONS = ["1"]


def read(version, name):
    return gzip.decompress((STORED / version / f"{name}.json.gz").read_bytes())


@pytest.mark.parametrize("version", VERSIONS)
def test_stored_evidence_is_judged(version):
    """Evidence keeps its facts, sources and gaps, and today's policies answer for it without an error."""
    stored = evidence.decode(read(version, "evidence"))
    assert (len(stored.job), len(stored.change), len(stored.sources), len(stored.gaps)) == (68, 4, 89, 2)
    report = auditing.judge(stored)
    assert report.summary["error"] == 0
    assert report.summary["fail"] > 50


@pytest.mark.parametrize("version", VERSIONS)
def test_a_stored_report_is_rendered_in_every_format(version):
    """A report keeps its results, and each format of today shows it."""
    report = report_json.decode(read(version, "report"))
    assert {status: report.summary[status] for status in ("fail", "unknown", "waived", "pass")} == {
        "fail": 19,
        "unknown": 5,
        "waived": 1,
        "pass": 95,
    }
    for name in formats():
        try:
            module = importlib.import_module(f"auditor.reports.{name.replace('-', '_')}")
            assert module.binary(report) if hasattr(module, "binary") else module.render(report)
        except NothingToUpload:
            assert name == "sarif-github"


@pytest.mark.parametrize("mode", [0o600, 0o640, 0o755])
def test_a_file_of_the_repository_that_is_written_again_keeps_its_mode(tmp_path, mode):
    """A report, however, becomes private, because an earlier release can have left it readable for everyone."""
    path = tmp_path / "report.csv"
    write_file(path, [b"old"])
    path.chmod(mode)
    write_file(path, [b"new"], is_shared=True)
    assert (path.read_bytes(), path.stat().st_mode & 0o777) == (b"new", mode)
    write_file(path, [b"report"])
    assert path.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("version", VERSIONS)
def test_stored_answers_are_replayed(version):
    """Recorded answers of a server answer every question of today's collector that they answered when they were recorded."""
    folder = STORED / version
    configuration = config.load(folder / "auditor.yaml")
    found = collect.collect(
        configuration, auditing.library(), as_of=auditing.AS_OF, answers=ResponseStore(folder / "answers", replay=True)
    )
    later = {"change.keys", "deployment", "repository_access", "team"}  # requests that were added since
    later |= {"environment_refs.refs", "ref_rules.complete"}
    assert {gap.kind for gap in found.gaps} <= {"scope.builders", "scope.images", "scope.signers"} | later
    assert (len(found.branch), len(found.change)) == (3, 4)


@pytest.mark.parametrize("version", VERSIONS)
def test_missing_deployments_do_not_change_the_exit_code(version):
    """Stored responses have no deployments, so their controls are unknown. For stored evidence, they are not evaluated."""
    folder, controls = STORED / version, {"duties.deployments_approved", "duties.no_gate_bypass"}
    answers = ResponseStore(folder / "answers", replay=True)
    found = collect.collect(
        config.load(folder / "auditor.yaml"), auditing.library(), as_of=auditing.AS_OF, answers=answers
    )
    report = auditing.judge(found)
    results = [result for result in report.results if result.control in controls]
    others = [result for result in report.results if result.status == "pass"]
    assert {result.status for result in results} == {"unknown"}
    assert verdict.exit_code(results + others, report.controls, "low", [], gaps=report.gaps) == 0
    stored = auditing.judge(evidence.decode(read(version, "evidence")))
    assert not any(stored.controls[control].assessed for control in controls)


@pytest.mark.parametrize(("stored", "differences"), [("", 0), ("https://ci.example/runs/6", 1)])
def test_stored_signatures_can_lack_their_run(stored, differences):
    """Earlier versions did not read the run from a certificate. Another run in the evidence is still a difference."""
    demo, replayed = auditing.demo(), EvidenceBuilder()
    identity, signature = next(iter(demo.image_signature.items()))
    replayed.facts["image_signature"].add(identity, replace(signature, run="https://ci.example/runs/7"))
    facts = {kind: {} for kind in replay_differences.SERVER_KINDS} | {
        "image_signature": {identity: replace(signature, run=stored)}
    }
    assert (
        replay_differences.ReplayComparison(replace(demo, gaps=[], **facts), replayed, []).result().differing
        == differences
    )
