"""Runs of earlier releases stay proven, and a forger gains nothing by naming such a release."""

import collections
import functools
import gzip
import json
import random

import pytest
from msgspec.structs import replace

from auditor import evidence, releases
from auditor.analysis.questions import with_results
from auditor.model.control import STATUSES
from auditor.model.regressions import Regressions
from auditor.model.report import KnownLine, Result
from auditor.policy import evaluation, library, verdict
from auditor.policy.engine.linking import find_overriding
from auditor.runs.bundle import reevaluate, verifying
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.bundle.earlier_exit_code import find_exit_code
from auditor.runs.bundle.earlier_runs import EarlierRun, with_stored_facts
from auditor.runs.store import Store, record_path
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


def save_run(folder, run, form="1"):
    """Return a store with this run, whose record states a format."""
    store = Store(str(folder / "store"))
    store.add(run)
    path = folder / "store" / record_path(1)
    path.write_text(json.dumps(json.loads(path.read_bytes()) | {"format": form}))
    return store


def verify_run(folder, run, form="1"):
    """Return the check of the results for a bundle with this run."""
    return verify(making.pack_store(save_run(folder, run, form)), folder)["judgement"]


@functools.cache
def stored_library(release):
    return library.load_stored(stored_run(release).policies)


@pytest.mark.slow
def test_a_bundle_with_runs_of_three_releases_proves_the_results(tmp_path):
    checks = verify(upgrades.mixed_bundle(), tmp_path)
    results, messages = checks["judgement"], checks["messages"]
    assert (results.state, messages.state, checks["pages"].state) == ("proven", "not proven", "proven")
    assert "3 runs of the earlier releases 670273b7 and 52c0a9c7, this proves the severities" in results.said
    assert results.details == ["runs 1 to 2: release 670273b7", "run 3: release 52c0a9c7"]
    assert "Only releases 670273b7 and 52c0a9c7 can prove them" in messages.said
    assert "auditor verify --help" in messages.hint


@pytest.mark.slow
def test_an_old_bundle_names_the_release_that_proves_the_rest(tmp_path):
    checks = verify((STORED / RELEASE / "evidence.zip").read_bytes(), tmp_path)
    assert [checks[name].state for name in ("judgement", "messages", "pages")] == ["proven", "not proven", "proven"]
    assert "verify the bundle with that release" in checks["messages"].hint
    assert f"the words of release {RELEASE}" in checks["pages"].said


@pytest.mark.slow
def test_a_run_without_a_commit_is_recognized_by_its_policies(tmp_path):
    check = verify_run(tmp_path, stored_run("3d92a126"))
    assert (check.state, check.details) == ("proven", ["run 1: release 3d92a126"])


DOUBTFUL = {"acceptances", "missing_production", "placeholders"}
"""Steps whose cases have a waiver that today's rules reject."""


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_other_rules_of_a_release_do_not_make_its_results_wrong(name):
    """The cases have only statuses, so the controls that read other parts of the report are left out."""
    case = CASES[name]
    document, policies = evidence.decode(json.dumps(case["evidence"]).encode()), stored_library(case["release"])
    policies = replace(policies, ours=frozenset(policies.modules))
    today = evaluation.evaluate(document, policies)
    results = [
        Result(control=control, aspect=aspect, subject=subject, container="", status=status)
        for control, aspect, subject, status in case["statuses"]
        if not policies.controls[control].depends_on_results
    ]
    results += [each for each in today.results if policies.controls[each.control].depends_on_results]
    lacked_search = case.get("step", name) == "missing_production"
    stored = replace(
        today, results=results, readiness=None, no_production=None if lacked_search else today.no_production
    )
    with evaluation.LoadedPolicies() as loaded:
        earlier = EarlierRun(
            with_stored_facts(document, case["evidence"]),
            replace(stored, exit_code=2),
            policies,
            loaded,
            stored_format="1",
        )
        faults, unproven = earlier.compare()
    assert faults == []
    assert not any("waived in the report" in text for text in unproven) or case.get("step", name) in DOUBTFUL


def forge(report, choose):
    """Return a report in which one result is better or missing, with the totals and the exit code that follow."""
    index = choose.choice([n for n, each in enumerate(report.results) if each.status != "not_applicable"])
    if choose.random() < 0.7:
        index = choose.choice([n for n, each in enumerate(report.results) if each.status in {"fail", "unknown"}])
    result = report.results[index]
    status = choose.choice([None, *STATUSES[STATUSES.index(result.status) + 1 :]])
    results = [*report.results[:index], *report.results[index + 1 :]]
    report = with_results(report, [*results, replace(result, status=status)] if status else results)
    known = [replace(line, state="mended") if line.key == result.key else line for line in report.known]
    report = replace(report, known=known, summary=report.summary | verdict.counts(report.results))
    return replace(report, exit_code=verdict.decide_run(report))


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(8))
@pytest.mark.parametrize("form", ["1", "2", "3"])
def test_a_better_or_missing_result_is_refused(tmp_path, form, seed):
    if form == "1":
        run = stored_run(["1.3.0", "1.1.0", RELEASE, "1.2.0"][seed % 4])
    else:
        run = stored_run("2.0.0") if form == "2" else manipulations.new_run(1)
    report = forge(run.report, random.Random(seed))
    run = replace(run, report=report, report_sha256=manipulations.report_format.sha256(report))
    store = save_run(tmp_path, run, form)
    with pytest.raises(InvalidBundle, match="a new evaluation gives 1 different result"):
        reevaluate.check(store, store.runs(), collections.defaultdict(int), 0, lambda _: None)


def with_result(report, **fields):
    """Return the report with changes to its first result, which fails."""
    assert report.results[0].status == "fail"
    return replace(report, results=[replace(report.results[0], **fields), *report.results[1:]])


def with_control(report, **fields):
    name = report.results[0].control
    return replace(report, controls={**report.controls, name: replace(report.controls[name], **fields)})


def with_known(report, status="fail"):
    control, aspect, subject = next(each.key for each in report.results if each.status == status)
    line = KnownLine(control=control, aspect=aspect, subject=subject, since="2026-01-01", findings=[], state="known")
    return replace(report, known=[*report.known, line])


def with_confirmed(report):
    assert any(each.status == "unknown" for each in report.results)
    return replace(report, results=[replace(each, confirmed_by=["a"]) for each in report.results])


FORGERIES = {
    "`exit_code` is 4": lambda report: replace(report, exit_code=4),
    "`summary`": lambda report: replace(report, summary={**report.summary, "fail": 0}),
    "`fail_on`": lambda report: replace(report, fail_on="critical"),
    "`severity` of the control": lambda report: with_control(report, severity="low"),
    "`frameworks` of the control": lambda report: with_control(report, frameworks={}),
    "only advice": lambda report: with_result(report, enforced=False),
    "an existing finding": with_known,
    "confirmed": with_confirmed,
    "`prerequisites`": lambda report: replace(report, prerequisites={}),
    "`gaps`": lambda report: replace(report, gaps=[replace(gap, reason="Harmless.") for gap in report.gaps]),
    "the number of findings": lambda report: with_result(report, findings=[]),
    "no `fail_for`": lambda report: replace(report, regressions=Regressions(start=None, run="complete")),
    "in the report, but not": lambda report: with_known(report, "unknown"),
    "two results": lambda report: replace(report, results=[report.results[0], *report.results]),
}


@pytest.mark.slow
@pytest.mark.parametrize("text", FORGERIES)
@pytest.mark.parametrize("form", ["1", "2"])
def test_each_exception_and_setting_must_be_in_the_evidence(text, form):
    document, report = making.daily_runs()[1]
    with evaluation.LoadedPolicies() as loaded:
        honest, forged = (
            EarlierRun(document, each, auditing.library(), loaded, stored_format=form)
            for each in (report, FORGERIES[text](report))
        )
        assert honest.compare() == ([], [])
        assert any(text in line for lines in forged.compare() for line in lines)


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


@pytest.mark.slow
def test_results_that_rest_on_edited_marks_are_not_proven():
    document, _ = making.daily_runs()[1]
    selection = replace(document.configuration.controls, parameters={"readiness.required": {"services": ["*"]}})
    document = replace(document, configuration=replace(document.configuration, controls=selection))
    report = auditing.judge(document)
    table = report.readiness.with_cells(lambda cell: replace(cell, mark="pass", results=[]))
    results = [
        replace(each, status="pass") if each.control == "readiness.required" else each for each in report.results
    ]
    with evaluation.LoadedPolicies() as loaded:
        assert EarlierRun(document, report, auditing.library(), loaded, stored_format="1").compare() == ([], [])
        forged = EarlierRun(
            document, replace(report, readiness=table, results=results), auditing.library(), loaded, stored_format="1"
        )
        assert any("rest on marks" in text for text in forged.compare().unproven)


@pytest.mark.slow
@pytest.mark.parametrize(("mark", "text"), [("pass", "rests on no result"), ("not_applicable", "no mark shows")])
def test_a_mark_of_an_earlier_release_must_cite_its_results(tmp_path, mark, text):
    run = stored_run("2.0.0")
    table = run.report.readiness.with_cells(lambda cell: replace(cell, mark=mark, results=[]))
    table = replace(table, overall=dict.fromkeys(table.overall, mark))
    check = verify_run(tmp_path, replace(run, report=replace(run.report, readiness=table)), "2")
    assert (check.state, text in " ".join(check.details)) == ("not proven", True)


@pytest.mark.slow
def test_a_run_of_this_build_cannot_state_format_1(tmp_path):
    assert verify_run(tmp_path, manipulations.new_run(0), "1").state == "wrong"


@pytest.mark.slow
def test_a_run_of_a_release_cannot_state_an_earlier_format(tmp_path):
    check = verify_run(tmp_path, stored_run("2.0.0"), "1")
    assert (check.state, "a format that its release does not write" in check.said) == ("wrong", True)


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
    check = verify_run(tmp_path, run, "1" if release else "3")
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


def test_format_1_tolerates_the_problems_of_a_run_without_a_starting_point():
    report = replace(stored_run("1.3.0").report, regressions=Regressions(start=None, run="incomplete"))
    codes = [find_exit_code(report, needs_start=needs_start) for needs_start in (False, True)]
    assert (codes, verdict.decide_run(report)) == ([0, 3], 3)
