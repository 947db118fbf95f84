"""The commands open the samples that `make release` has written, and custom code can still use each name."""

import json
import pkgutil
import shutil
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import api, package_data
from auditor.runs.bundle.reevaluate import has_earlier_rules
from auditor.runs.register import load_readings
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.releases import interfaces, samples
from tests.releases.documents import STORED, list_lost, list_values, unpack

# ruff: noqa: F811

PREPARED = sorted(path.name for path in STORED.glob("*.*.*"))
WITH_LISTS = sorted(path.parent.name for path in STORED.glob("*/fields.txt"))
WITH_PYTHON_NAMES = sorted(path.parent.name for path in STORED.glob("*/python.txt"))
BUNDLES = [(each, name) for each in PREPARED for name in samples.BUNDLES if f"{name}.zip" in samples.list_files(each)]
ADOPTED = [release for release, name in BUNDLES if name == "adoption"]
WITH_CLUSTER = [release for release in PREPARED if "cluster.zip" in samples.list_files(release)]
WITH_DEMO = [release for release in PREPARED if samples.DEMO in samples.list_files(release)]
REMOVED_FIELDS = (
    "sources.lines",
    ".topic.earlier",
    "chart.containers.unsafe_migration",
    "running_commit.release_of",
    "gate.overrides",
    "hosted_repository.has_pipelines",
)
"""The changelog names their replacements."""
NEXT_AUDIT = ("audit", "--replay", "answers", "--as-of", "2026-11-25T14:30:00Z", "--format", "json")


def read_list(release, name):
    return set((STORED / release / name).read_text().split())


@pytest.mark.parametrize("release", WITH_LISTS)
def test_custom_controls_can_use_every_field(release):
    missing = read_list(release, "fields.txt") - interfaces.list_fields()
    assert {name for name in missing if not name.endswith(REMOVED_FIELDS)} == set()


@pytest.mark.parametrize("release", WITH_PYTHON_NAMES)
def test_each_documented_python_name_can_be_imported(release):
    names = read_list(release, "python.txt")
    assert [name for name in names if pkgutil.resolve_name(name) is None] == []


def list_imported_readings():
    """Return the readings that the run store has imported, without the time of the import."""
    readings = load_readings(Store("store"))
    return [replace(reading, imported=None) for reading in readings if reading.imported]


def list_lost_values(path):
    """Return the values of a stored report that are missing after it is read and written again."""
    report, again = json.loads(Path(path).read_bytes()), json.loads(api.render(api.read_report(path), "json"))
    for document in (report, again):  # problems are derived whenever JSON is written, in today's order
        problems = document.get("problems", ())  # an effect refers to the numbers of other problems
        document["problems"] = {each["id"]: each | {"number": 0, "effect": bool(each["effect"])} for each in problems}
    return list_lost(report, again)


@pytest.mark.parametrize("release", WITH_LISTS)
def test_stored_documents_keep_every_value(monkeypatch, tmp_path, release):
    monkeypatch.chdir(tmp_path)
    evidence = unpack(release, "evidence.json")
    unpack(release, "report.json")
    api.write_evidence(api.read_evidence("evidence.json"), "again.json")
    assert list_lost(evidence, json.loads(Path("again.json").read_bytes())) == set()
    assert list_lost_values("report.json") == set()


@pytest.mark.parametrize("release", ADOPTED)
def test_a_stored_report_keeps_its_services_and_the_items_of_its_waivers(monkeypatch, tmp_path, release):
    monkeypatch.chdir(tmp_path)
    shutil.unpack_archive(STORED / release / "adoption-project.zip")
    stored = list_values(json.loads(Path("report.json").read_bytes()))
    assert {("/readiness/rows/0/name", "my-org/pay"), ("/waivers/1/items/0", "PROD_KUBECONFIG")} <= stored
    assert list_lost_values("report.json") == set()


@pytest.mark.slow
@pytest.mark.parametrize("release", ADOPTED)
def test_a_stored_waiver_and_baseline_accept_only_their_items(auditor, release):
    def list_accepted():
        report = json.loads(auditor(*NEXT_AUDIT).out)
        waived = {result["control"] for result in report["results"] if result["status"] == "waived"}
        return waived | {entry["control"] for entry in report["known"] if entry["state"] == "known"}

    shutil.unpack_archive(STORED / release / "adoption-project.zip")
    accepted = list_accepted()
    for path, item in ((Path("auditor.yaml"), "PROD_KUBECONFIG"), (Path("auditor-baseline.yaml"), "app release-bot")):
        path.write_text(path.read_text().replace(f'"{item}"', '"another"'))
    assert accepted - list_accepted() == {samples.WAIVED, "branches.tags_restricted"}


@pytest.mark.slow
@pytest.mark.parametrize("release", ADOPTED)
def test_a_new_store_imports_each_stored_reading(auditor, monkeypatch, release):
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    shutil.unpack_archive(STORED / release / "adoption-project.zip")
    earlier = list_imported_readings()
    shutil.rmtree("store")
    assert "Imported " in auditor(*NEXT_AUDIT).err
    assert list_imported_readings() == earlier
    assert len(earlier) == len(Path("auditor-readings.jsonl").read_text().splitlines())


@pytest.mark.slow
@pytest.mark.parametrize("release", PREPARED)
def test_a_stored_project_keeps_its_baseline_waiver_review_and_runs(auditor, monkeypatch, release):
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    shutil.unpack_archive(STORED / release / "project.zip")
    assert auditor("upgrade", *NEXT_AUDIT[1:5]).code == 0
    report = json.loads(auditor(*NEXT_AUDIT).out)
    assert {entry["state"] for entry in report["known"]} == {"known"}
    statuses = {(result["control"], result["status"]) for result in report["results"]}
    assert {("digests.deploy_by_digest", "waived"), ("access.reviewed", "pass")} <= statuses
    assert auditor("store", "verify").code == 0
    assert "3 runs" in auditor("history").out


@pytest.mark.slow
@pytest.mark.parametrize("release", PREPARED)
def test_a_stored_project_gives_the_same_register_and_access_list(auditor, release):
    shutil.unpack_archive(STORED / release / "project.zip")
    register = json.loads(auditor("changes", "--offline", "--period", samples.PERIOD, "--format", "json").out)
    assert register["rows"] == unpack(release, "register.json")["rows"] != []
    access = list_values(json.loads(auditor("access", "--report", "2", "--format", "json").out))
    assert {path for path, _ in list_values(unpack(release, "access.json")) - access} <= {"/tool/version"}


@pytest.mark.slow
@pytest.mark.parametrize(("release", "bundle"), BUNDLES)
def test_the_results_of_a_stored_bundle_are_proven(auditor, release, bundle):
    folder = STORED / release
    outcome = auditor("verify", folder / f"{bundle}.zip", "--key", folder / f"{bundle}.pub", "--format", "json")
    states = {check["what"]: check["state"] for check in json.loads(outcome.out)["checks"]}
    names_release = f"verify it with release {release}" in json.loads(outcome.out)["next_step"]
    assert (outcome.code, names_release) == ((0, False) if states["pages"] == "proven" else (3, True)), outcome.out
    assert [states[name] for name in ("signature", "runs", "answers", "register", "judgement")] == ["proven"] * 5
    is_earlier = has_earlier_rules({"version": release}, "another")
    assert ("declares a version before 1.1" in outcome.out) == is_earlier
    assert ("did not check who directed an agent" in outcome.out) == ((release, bundle) == ("1.0.0", "approvals"))


def list_statuses(report):
    results = [*report["results"], *report.get("joined", ())]
    return {(each["control"], each["aspect"], each["subject"]): each["status"] for each in results}


@pytest.mark.parametrize("release", WITH_CLUSTER)
def test_the_stored_documents_of_a_cluster_keep_every_value(monkeypatch, tmp_path, release):
    monkeypatch.chdir(tmp_path)
    shutil.unpack_archive(STORED / release / "cluster-project.zip")
    api.write_evidence(api.read_evidence("evidence.json"), "again.json")
    stored, again = (json.loads(Path(name).read_bytes()) for name in ("evidence.json", "again.json"))
    assert list_lost(stored, again) == set()
    assert list_lost_values("report.json") == set()


@pytest.mark.slow
@pytest.mark.parametrize("release", WITH_CLUSTER)
def test_a_recorded_cluster_keeps_its_results_shared_entries_and_starting_point(auditor, release, monkeypatch):
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    shutil.unpack_archive(STORED / release / "cluster-project.zip")
    assert auditor("upgrade", *NEXT_AUDIT[1:-2]).code == 0
    outcome = auditor(*NEXT_AUDIT)
    report = json.loads(outcome.out)
    changed = list_statuses(json.loads(Path("report.json").read_bytes())).items() - list_statuses(report).items()
    assert all(subject.startswith("organization/confirmation/") for (_, _, subject), _ in changed)  # they have new IDs
    assert list(list_statuses(report).values()).count("waived") == 2
    assert [entry["state"] for entry in report["confirmations"]] == ["in force"] * 2
    assert report["regressions"]["start"] == {"as_of": samples.FIRST_RUN, "run": 1}
    assert samples.TOLERATED in {result["control"] for result in report["regressions"]["existing"]}
    assert outcome.code == 0


@pytest.mark.slow
@pytest.mark.parametrize("release", WITH_DEMO)
def test_a_recorded_registry_gives_the_same_signatures_and_attestations(auditor, release):
    shutil.unpack_archive(STORED / release / samples.DEMO, filter="data")
    stored = unpack(release, "evidence.json")
    again = json.loads(auditor("collect", "--replay", "answers", "--as-of", stored["as_of"]).out)
    for kind in ("image_signature", "image_attestation"):
        assert stored[kind]
        assert list_values(stored[kind]) - list_values(again[kind]) == set()


def test_only_earlier_releases_are_verified_with_the_earlier_rules_for_approvals():
    assert has_earlier_rules({"version": "1.0.0"}, "another")
    assert not has_earlier_rules({"version": "1.1.0.dev0"}, "another")
    assert not has_earlier_rules({"version": "1.0.0"}, package_data.build_hash())


@pytest.mark.parametrize("archive", sorted(STORED.glob(f"*/{samples.OUTPUTS}")), ids=lambda path: path.parent.name)
def test_the_configuration_of_init_and_the_report_of_a_check_still_open(auditor, archive):
    shutil.unpack_archive(archive, filter="data")
    assert auditor("audit", "--offline", "--no-store", "--control", "digests.deploy_by_digest").code == 1
    assert list_lost_values("check.json") == set()
