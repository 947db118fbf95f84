"""The commands open what earlier releases stored (fixtures/formats), and an upgrade is not reported as a change."""

import gzip
import json
import re
import shutil
from pathlib import Path

import pytest

from tests import auditing
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)

# ruff: noqa: F811

STORED = auditing.FIXTURES / "formats"
LATEST = "670273b7"
RELEASES = ["3d92a126", LATEST]
NEXT_AUDIT = ("audit", "--replay", "answers", "--as-of", "2026-11-25T14:30:00Z", "--format", "json")
FORMATS = ["csv", "github", "html", "json", "junit", "markdown", "ocsf", "oscal", "sarif", "text", "xlsx"]
CORRECTED = {
    (control, "design", "my-org/shop#main"): "fail"
    for control in ("attestations.provenance_attested", "attestations.sbom_attested", "signatures.release_signs_digest")
}
"""Results that the release lacked: the pipeline deploys an image to production without a signature or attestation."""
UNGATED = ("migrations.destructive_gate", "design", "my-org/shop#main")
"""A result that the release passed, although the pipeline has no approval gate."""
UNCONFIGURED = {(control, "design", "*"): "not_applicable" for control in ("access.leavers_removed", "access.reviewed")}
"""Results of later controls that apply only if they are configured."""


def unpack(name):
    """Write a document of the latest release to the current folder, and return its content."""
    data = gzip.decompress((STORED / LATEST / f"{name}.gz").read_bytes())
    Path(name).write_bytes(data)
    return json.loads(data)


def statuses(report):
    return {(result["control"], result["aspect"], result["subject"]): result["status"] for result in report["results"]}


def test_custom_controls_can_use_every_rule_of_the_library():
    rules = set()
    for path in (auditing.ROOT / "policies/lib").glob("*.rego"):
        for name, arguments in re.findall(r"(?m)^(?:default )?([a-z]\w*)(\([^)]*\))?", path.read_text("utf-8")):
            count = re.sub(r"[\[{].*?[\]}]", "", arguments).count(",") + 1
            rules.add(f"lib.{path.stem}.{name}" + f"/{count}" * bool(arguments))
    assert set((STORED / LATEST / "library.txt").read_text().split()) - rules == set()


def test_stored_evidence_gives_the_statuses_of_its_report(auditor):
    unpack("evidence.json")
    stored = unpack("report.json")
    outcome = auditor("evaluate", "evidence.json", "--format", "json")
    assert outcome.code == stored["exit_code"], outcome.err
    expected = statuses(stored) | CORRECTED | UNCONFIGURED
    del expected[UNGATED]
    assert statuses(json.loads(outcome.out)) == expected


def test_a_stored_report_is_rendered(auditor):
    stored = unpack("report.json")
    outcome = auditor("report", "report.json", *(f"--format={name}=out.{name}" for name in FORMATS))
    assert [name for name in FORMATS if not Path(f"out.{name}").stat().st_size] == [], outcome.err
    assert statuses(json.loads(Path("out.json").read_bytes())) == statuses(stored)


@pytest.mark.parametrize("release", RELEASES)
def test_a_stored_run_store_accepts_a_new_run(auditor, release):
    """The store is complete before and after the new run, and no resource has another status."""
    shutil.unpack_archive(STORED / release / "project.zip")
    assert auditor("store", "verify").code == 0
    report = json.loads(auditor(*NEXT_AUDIT).out)
    assert (report["summary"]["fail"], report["summary"]["pass"]) == (9, 14)
    differences = report["comparison"]["differences"]
    assert [entry for entry in differences if entry["before"] not in {None, entry["after"]}] == []
    assert auditor("store", "verify").code == 0
    assert "3 runs" in auditor("history").out


def test_the_first_audit_after_an_upgrade_reports_no_change(auditor):
    """The recorded responses are complete, and the baseline still covers all findings."""
    shutil.unpack_archive(STORED / LATEST / "project.zip")
    report = json.loads(auditor(*NEXT_AUDIT).out)
    assert (report["comparison"]["differences"], report["summary"]["unknown"], report["exit_code"]) == ([], 0, 0)
    assert [entry["state"] for entry in report["known"]] == ["known"] * 9


def test_a_stored_register_gives_the_same_rows(auditor):
    shutil.unpack_archive(STORED / LATEST / "project.zip")
    outcome = auditor("changes", "--offline", "--period", "2026-10-27..2026-11-22", "--format", "json")
    assert (outcome.code, json.loads(outcome.out)["rows"]) == (1, unpack("register.json")["rows"])


def test_a_stored_bundle_with_a_register_is_verified(auditor):
    """It has no timestamp, its runs were written after their dates, and its policies are those of another build."""
    folder = STORED / LATEST
    outcome = auditor("verify", folder / "evidence.zip", "--key", folder / "evidence.pub", "--format", "json")
    checks = {check["what"]: check for check in json.loads(outcome.out)["checks"]}
    assert outcome.code == 0
    assert [checks[name]["state"] for name in ("signature", "runs", "answers", "register")] == ["proven"] * 4
    assert checks["judgement"]["said"].startswith("2 of 2 runs were evaluated again")
