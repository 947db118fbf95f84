"""Runs of earlier releases stay proven, and a forger gains nothing by naming such a release."""

import functools
import gzip
import json
import typing

import pytest
from msgspec.structs import replace

from auditor import evidence, releases
from auditor.model.gap import Gap
from auditor.model.report import KnownLine, Reason, WaiverLine
from auditor.policy import evaluation, library
from auditor.policy.engine.linking import find_overriding
from auditor.runs.bundle import earlier_releases, verifying
from auditor.runs.store import Store
from tests import auditing
from tests.runs.bundle import making, manipulations, upgrades
from tests.runs.bundle.upgrades import STORED, stored_run

RELEASE = "670273b7"
POLICY = manipulations.POLICY
CUSTOM = "own/more.rego"
CASES = {
    name: case
    for file in sorted(STORED.glob("*/steps.json.gz"))
    for name, case in json.loads(gzip.decompress(file.read_bytes())).items()
}


def verify(data, folder):
    """Return the checks of a bundle by their names."""
    (folder / "evidence.zip").write_bytes(data)
    return {check.what: check for check in verifying.verify(folder / "evidence.zip", verifying.TrustAnchors()).checks}


def verify_run(folder, run):
    """Return the check of the results for a bundle with this run."""
    store = Store(str(folder / "store"))
    store.add(run)
    return verify(making.pack_store(store), folder)["judgement"]


@functools.cache
def stored_library(release):
    return library.load_stored(stored_run(release).policies)


@pytest.mark.slow
def test_a_run_with_a_gap_for_a_known_value_is_proven(tmp_path):
    checks = verify((STORED / "1.2.0/surplus-gap.zip").read_bytes(), tmp_path)
    assert checks["judgement"].state == "proven"
    assert [name for name, check in checks.items() if check.state == "wrong"] == []


@pytest.mark.slow
def test_a_bundle_with_runs_of_three_releases_proves_the_results(tmp_path):
    checks = verify(upgrades.mixed_bundle(), tmp_path)
    results, messages = checks["judgement"], checks["messages"]
    assert (results.state, messages.state, checks["pages"].state) == ("proven", "not proven", "proven")
    assert "3 runs of the earlier releases 670273b7 and 52c0a9c7, this proves the status of each" in results.said
    assert results.details == ["runs 1 to 2: release 670273b7", "run 3: release 52c0a9c7"]
    assert "Only releases 670273b7 and 52c0a9c7 can prove them" in messages.said
    assert "auditor verify --help" in messages.hint


@pytest.mark.slow
def test_an_old_bundle_names_the_release_that_proves_the_rest(tmp_path):
    checks = verify((STORED / RELEASE / "evidence.zip").read_bytes(), tmp_path)
    assert [checks[name].state for name in ("judgement", "messages", "pages")] == ["proven", *["not proven"] * 2]
    assert "verify the bundle with that release" in checks["messages"].hint
    assert f"verify it with release {RELEASE}" in checks["pages"].hint


@pytest.mark.slow
def test_a_run_without_a_commit_is_recognized_by_its_policies(tmp_path):
    check = verify_run(tmp_path, stored_run("3d92a126"))
    assert (check.state, check.details) == ("proven", ["run 1: release 3d92a126"])


def test_each_step_has_a_case():
    """tests/runs/register/test_imports.py covers `later_rules`, tests/policy/test_organization_case.py covers
    `letter_case`, tests/cli/accept/test_named_objects.py covers `renamed_workflows`, tests/runs/register/test_identities.py
    covers `ordinary_events`, the bundle of 1.1.0 covers `image_services`, `cluster.zip` of 1.2.0 covers
    `cluster_services`, tests/evidence/test_empty_fields.py covers `empty_fields`, tests/policy/test_other_services.py
    covers `stable_ids`, tests/analysis/readiness/test_siblings.py covers `separate_images`, and
    tests/analysis/readiness/test_weakened.py covers `weakening_settings`."""
    elsewhere = {"later_rules", "letter_case", "ordinary_events", "renamed_workflows"}
    elsewhere |= {"image_services", "cluster_services", "weakening_settings"}
    elsewhere |= {"empty_fields", "separate_images", "stable_ids"}
    steps = set(typing.get_args(releases.Step)) - elsewhere
    assert {case.get("step", name) for name, case in CASES.items()} == steps


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_a_run_is_evaluated_without_the_steps_that_its_release_lacked(name):
    case = CASES[name]
    document, policies = evidence.decode(json.dumps(case["evidence"]).encode()), stored_library(case["release"])

    def evaluate(release):
        report = evaluation.evaluate(document, replace(policies, ours=frozenset(policies.modules), release=release))
        return sorted([*result.key, result.status] for result in report.results), report.exit_code

    stored = case["statuses"], case["exit_code"]
    others = [step for step in policies.lacks if step != case.get("step", name)]
    assert evaluate(policies.release) == stored
    assert evaluate(replace(policies.release, lacks=others)) != stored


def with_result(report, **fields):
    """Return the report with changes to its first result, which fails."""
    assert report.results[0].status == "fail"
    return replace(report, results=[replace(report.results[0], **fields), *report.results[1:]])


def with_control(report, **fields):
    name = report.results[0].control
    return replace(report, controls={**report.controls, name: replace(report.controls[name], **fields)})


KNOWN = KnownLine(control="a.b", aspect="design", subject="c", since="2026-01-01", findings=[], state="known")
FORGERIES = {
    "`exit_code`": lambda report: replace(report, exit_code=4),
    "`summary`": lambda report: replace(report, summary={**report.summary, "fail": 0}),
    "`fail_on`": lambda report: replace(report, fail_on="critical"),
    "`known`": lambda report: replace(report, known=[*report.known, KNOWN]),
    "`waivers`": lambda report: replace(report, waivers=[WaiverLine(control="a.b", state="in force", matched=[])]),
    "`severity` of the control": lambda report: with_control(report, severity="low"),
    "`frameworks` of the control": lambda report: with_control(report, frameworks={}),
    "`enforced` of the result": lambda report: with_result(report, enforced=False),
    "`confirmed_by` of the result": lambda report: with_result(report, confirmed_by=["a"]),
    "`findings` of the result": lambda report: with_result(report, findings=[]),
    "`reasons` of the result": lambda report: with_result(report, reasons=[Reason(gap=0)]),
    "the number of results": lambda report: replace(report, results=[report.results[0], *report.results]),
    "the prerequisite 1": lambda report: replace(report, prerequisites={}),
}


@pytest.mark.parametrize("difference", FORGERIES)
def test_everything_but_the_texts_is_compared(difference):
    report = stored_run(RELEASE).report
    assert next(earlier_releases.find_differences(FORGERIES[difference](report), report)).startswith(difference)


def test_texts_that_a_release_words_itself_can_differ():
    report = stored_run(RELEASE).report
    population = report.controls[report.results[0].control].population
    gap = Gap("waiver.matched", "organization/waiver/a", "It was not assessed.", "test")
    old = with_control(replace(report, gaps=[gap]), population=replace(population, how="facts of the kind job"))
    new = replace(report, gaps=[replace(gap, reason="It was not evaluated.")])
    assert list(earlier_releases.find_differences(old, new)) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("forge", "state", "text"),
    [
        (lambda report: with_result(report, status="pass"), "wrong", "pass in the report, fail in the new evaluation"),
        (FORGERIES["`severity` of the control"], "not proven", "run 1: `severity` of the control"),
        (lambda report: with_result(report, about="Harmless."), "proven", f"release {RELEASE}"),
        (lambda report: replace(report, tool={"name": "auditor", "version": "0.2.0"}), "not proven", "no release"),
    ],
    ids=["status", "severity", "message", "version"],
)
def test_a_forged_report(tmp_path, forge, state, text):
    run = stored_run(RELEASE)
    check = verify_run(tmp_path, replace(run, report=forge(run.report)))
    assert (check.state, text in " ".join(check.details)) == (state, True)


EDITS = {
    "changed": lambda modules: {**modules, POLICY: f"{modules[POLICY]}\n"},
    "removed": lambda modules: {path: text for path, text in modules.items() if path != POLICY},
    "mixed": lambda modules: {**modules, POLICY: stored_run("52c0a9c7").policies[POLICY]},
}


@pytest.mark.parametrize("edit", EDITS)
def test_edited_policies_are_those_of_no_release(edit):
    modules = stored_run(RELEASE).policies
    assert releases.recognize({**modules, CUSTOM: "package own\n"}).name == RELEASE
    assert releases.recognize(EDITS[edit](modules)) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("release", "added", "state", "text"),
    [
        (RELEASE, {POLICY: "\n"}, "not proven", "The policies are those of no release"),
        (RELEASE, {CUSTOM: "package lib.own\n"}, "proven", f"custom policy of the organization: {CUSTOM}"),
        (RELEASE, {CUSTOM: "package lib.scope\n"}, "not proven", f"can change built-in controls: {CUSTOM}"),
        ("", {CUSTOM: "package lib.scope\n"}, "not proven", f"can change built-in controls: {CUSTOM}"),
    ],
    ids=["changed", "custom", "overriding", "overriding in this version"],
)
def test_added_policy_text(tmp_path, release, added, state, text):
    run = stored_run(release) if release else manipulations.new_run(0)
    modules = {**run.policies, **{path: run.policies.get(path, "") + more for path, more in added.items()}}
    report = replace(evaluation.evaluate(run.evidence, library.load_stored(modules)), tool=run.report.tool)
    run = replace(run, policies=modules, report=report, report_sha256=manipulations.report_format.sha256(report))
    check = verify_run(tmp_path, run)
    assert (check.state, text in " ".join(check.details)) == (state, True)


@pytest.mark.parametrize(
    ("source", "overrides"),
    [
        ("# METADATA\npackage controls.acme.owners\n", False),
        ("package lib.scopes # of the organization\n", False),
        ("package controls.duties.gate_quorum\n", True),
        ("package controls.duties.more\n", True),
        ("package controls\n", True),
        ('package lib["scope"]\n', True),
        ("# package own\npackage lib.scope.more\n", True),
        ("#\rpackage lib.scope\rtext := `\npackage own\n`", True),
        ("package parameters\n", True),
    ],
)
def test_which_custom_policies_can_change_built_in_controls(source, overrides):
    modules = auditing.library().modules
    assert find_overriding({**modules, CUSTOM: source}, modules) == [CUSTOM] * overrides
