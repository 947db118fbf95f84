"""The commands open what earlier releases stored (fixtures/formats), and an upgrade is not reported as a change."""

import gzip
import json
import pkgutil
import re
import shutil
from pathlib import Path

import pytest

from auditor import api, schemas
from tests import auditing
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)

# ruff: noqa: F811

STORED = auditing.FIXTURES / "formats"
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


def unpack(release, name):
    """Write a document of a release to the current folder, and return its content."""
    data = gzip.decompress((STORED / release / f"{name}.gz").read_bytes())
    Path(name).write_bytes(data)
    return json.loads(data)


def statuses(report):
    return {(result["control"], result["aspect"], result["subject"]): result["status"] for result in report["results"]}


def list_values(value, path=""):
    """Return each value of a JSON document with its path."""
    if not isinstance(value, dict | list):
        return {(path, value)}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {entry for name, item in items for entry in list_values(item, f"{path}/{name}")}


def list_fields(schema, node, path="input", parents=()):
    """Return the paths of all fields below a node of a JSON Schema. They do not depend on the names of records."""
    if not isinstance(node, dict) or node.get("$ref") in parents:
        return set()
    if "$ref" in node:
        name = node["$ref"].rpartition("/")[2]
        return set() if name == "At" else list_fields(schema, schema["$defs"][name], path, (*parents, node["$ref"]))
    fields = {f"{path}.{name}": child for name, child in node.get("properties", {}).items()}
    nested = [(path, child) for child in (node.get("items"), node.get("additionalProperties"), *node.get("anyOf", []))]
    return set(fields).union(*(list_fields(schema, child, at, parents) for at, child in [*fields.items(), *nested]))


def test_custom_controls_can_use_every_field_of_the_evidence():
    schema = json.loads(schemas.text("evidence"))
    assert set((STORED / LATEST / "fields.txt").read_text().split()) - list_fields(schema, schema) == set()


@pytest.mark.parametrize("name", (STORED / LATEST / "python.txt").read_text().split())
def test_a_documented_python_name_can_be_imported(name):
    assert pkgutil.resolve_name(name) is not None


def test_custom_controls_can_use_every_rule_of_the_library():
    rules = set()
    for path in (auditing.ROOT / "policies/lib").glob("*.rego"):
        for name, arguments in re.findall(r"(?m)^(?:default )?([a-z]\w*)(\([^)]*\))?", path.read_text("utf-8")):
            count = re.sub(r"[\[{].*?[\]}]", "", arguments).count(",") + 1
            rules.add(f"lib.{path.stem}.{name}" + f"/{count}" * bool(arguments))
    assert set((STORED / LATEST / "library.txt").read_text().split()) - rules == set()


def test_stored_documents_keep_every_value(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    evidence, report = unpack(LATEST, "evidence.json"), unpack(LATEST, "report.json")
    api.write_evidence(api.read_evidence("evidence.json"), "again.json")
    assert list_values(evidence) - list_values(json.loads(Path("again.json").read_bytes())) == set()
    assert list_values(report) - list_values(json.loads(api.render(api.read_report("report.json"), "json"))) == set()


@pytest.mark.parametrize("release", WITH_DOCUMENTS)
def test_stored_evidence_gives_the_statuses_of_its_report(auditor, release):
    unpack(release, "evidence.json")
    stored = unpack(release, "report.json")
    outcome = auditor("evaluate", "evidence.json", "--format", "json")
    assert outcome.code == stored["exit_code"], outcome.err
    expected = statuses(stored)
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


@pytest.mark.parametrize("release", RELEASES)
def test_a_stored_run_store_accepts_a_new_run(auditor, release):
    """The store is complete before and after the new run, and no resource has another status."""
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
