"""The commands open what earlier releases stored (fixtures/formats), and an upgrade is not reported as a change."""

import json
import shutil
from pathlib import Path

import pytest

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.releases.documents import STORED, list_values, unpack

# ruff: noqa: F811

LATEST = "52c0a9c7"
RELEASES = {"3d92a126": (9, 14), "670273b7": (9, 14), LATEST: (10, 37)}
"""Release -> controls that fail and pass in its project."""
WITH_DOCUMENTS = ["670273b7", LATEST]
NEXT_AUDIT = ("audit", "--replay", "answers", "--as-of", "2026-11-25T14:30:00Z", "--format", "json")
FORMATS = ["csv", "github", "html", "json", "junit", "markdown", "ocsf", "oscal", "sarif", "text", "xlsx"]
CORRECTED = {
    (control, "design", "my-org/shop#main"): "fail"
    for control in ("attestations.provenance_attested", "attestations.sbom_attested", "signatures.release_signs_digest")
}
"""Results that 670273b7 lacked: the pipeline deploys an image to production without a signature or attestation."""
UNGATED = ("migrations.destructive_gate", "design", "my-org/shop#main")
"""A result that 670273b7 passed, although the pipeline has no approval gate."""
UNCONFIGURED = {(control, "design", "*"): "not_applicable" for control in ("access.leavers_removed", "access.reviewed")}
"""Results of later controls that apply only if they are configured."""
WITHOUT_CHECK = {
    ("audit.check_blocks", "design", "*"): "not_applicable",
    ("audit.check_required", "implementation", "*"): "not_applicable",
}
"""Results of later controls that apply only if a pipeline runs `auditor check`."""
NOT_REQUIRED = {("readiness.required", "design", "*"): "not_applicable"}
"""The result of a later control that applies to no service by default."""
WITHOUT_FACTS = {
    ("credentials.least_privilege", "design", "*"): "not_applicable",
    ("rollouts.error_limit", "design", "*"): "not_applicable",
    ("rollouts.error_limit", "implementation", "*"): "not_applicable",
}
"""Results whose resources these releases did not record."""


def statuses(report):
    return {
        (result["control"], result["aspect"], result["subject"]): result["status"]
        for result in (*report["results"], *report.get("joined", ()))
    }


@pytest.mark.parametrize("release", WITH_DOCUMENTS)
def test_stored_evidence_gives_the_statuses_of_its_report(auditor, release):
    unpack(release, "evidence.json")
    stored = unpack(release, "report.json")
    outcome = auditor("evaluate", "evidence.json", "--format", "json")
    assert outcome.code == stored["exit_code"], outcome.err
    expected = statuses(stored) | WITHOUT_CHECK | WITHOUT_FACTS | NOT_REQUIRED
    if release == "670273b7":
        expected |= CORRECTED | UNCONFIGURED
        del expected[UNGATED]
    assert statuses(json.loads(outcome.out)) == expected


@pytest.mark.parametrize("release", WITH_DOCUMENTS)
def test_a_stored_report_is_rendered(auditor, release):
    stored = unpack(release, "report.json")
    outcome = auditor("report", "report.json", *(f"--format={name}=out.{name}" for name in FORMATS))
    assert [name for name in FORMATS if not Path(f"out.{name}").stat().st_size] == [], outcome.err
    assert statuses(json.loads(Path("out.json").read_bytes())) == statuses(stored)


def test_the_verification_of_a_store_keeps_its_keys(auditor):
    shutil.unpack_archive(STORED / "3d92a126" / "project.zip")
    printed = json.loads(auditor("store", "verify", "--format", "json").out)
    assert {"organization", "runs", "contents", "sound_from", "last", "troubles", "readings"} <= printed.keys()


@pytest.mark.parametrize("release", RELEASES)
def test_a_stored_run_store_accepts_a_new_run(auditor, monkeypatch, release):
    """The store is complete before and after the new run, and no resource has another status."""
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    shutil.unpack_archive(STORED / release / "project.zip")
    assert auditor("store", "verify").code == 0
    report = json.loads(auditor(*NEXT_AUDIT).out)
    assert (report["summary"]["fail"], report["summary"]["pass"]) == RELEASES[release]
    differences = report["comparison"]["differences"]
    assert [entry for entry in differences if entry["before"] not in {None, entry["after"]}] == []
    assert auditor("store", "verify").code == 0
    assert "3 runs" in auditor("history").out


@pytest.mark.parametrize("release", WITH_DOCUMENTS)
def test_the_first_audit_after_an_upgrade_reports_no_change(auditor, release):
    """The recorded responses are complete, and the baseline still covers all findings."""
    shutil.unpack_archive(STORED / release / "project.zip")
    auditor("upgrade", *NEXT_AUDIT[1:-2])
    report = json.loads(auditor(*NEXT_AUDIT).out)
    assert (report["comparison"]["differences"], report["summary"]["unknown"], report["exit_code"]) == ([], 0, 0)
    assert [entry["state"] for entry in report["known"]] == ["known"] * RELEASES[release][0]


@pytest.mark.parametrize(("release", "exit_code"), [("670273b7", 1), (LATEST, 3)])
def test_a_stored_register_gives_the_same_rows(auditor, release, exit_code):
    shutil.unpack_archive(STORED / release / "project.zip")
    outcome = auditor("changes", "--offline", "--period", "2026-10-27..2026-11-22", "--format", "json")
    assert (outcome.code, json.loads(outcome.out)["rows"]) == (exit_code, unpack(release, "register.json")["rows"])


def test_a_stored_run_store_gives_the_same_access_list(auditor):
    shutil.unpack_archive(STORED / LATEST / "project.zip")
    outcome = auditor("access", *NEXT_AUDIT[1:], "--since", "2026-11-22")
    stored = {entry for entry in list_values(unpack(LATEST, "access.json")) if entry[0] != "/tool/version"}
    assert (outcome.code, stored - list_values(json.loads(outcome.out))) == (3, set())


def test_a_stored_access_review_still_matches_its_run(auditor):
    """The review has the hash of the access list of run 1, and removes a leaver who has no access in run 2."""
    shutil.unpack_archive(STORED / LATEST / "project.zip")
    results = json.loads(auditor(*NEXT_AUDIT, "--control", "access.*", "--no-store").out)["results"]
    found = [(result["control"], result["status"]) for result in results if result["control"] != "access.two_factor"]
    assert found == [("access.leavers_removed", "pass"), ("access.reviewed", "pass"), ("access.reviewed", "pass")]


@pytest.mark.parametrize("release", WITH_DOCUMENTS)
def test_a_stored_bundle_with_a_register_is_verified(auditor, release):
    """It has no timestamp, and its runs were written after their dates."""
    folder = STORED / release
    outcome = auditor("verify", folder / "evidence.zip", "--key", folder / "evidence.pub", "--format", "json")
    checks = {check["what"]: check for check in json.loads(outcome.out)["checks"]}
    assert outcome.code == 0
    assert [checks[name]["state"] for name in ("signature", "runs", "judgement", "answers", "register")] == [
        "proven"
    ] * 5
    assert checks["judgement"]["said"].startswith("2 of 2 runs were evaluated again")
