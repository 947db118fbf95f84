"""Exports and reports relate a control only to the clauses that it names, also for runs with an earlier mapping."""

import json
import shutil

import pytest
from msgspec.structs import replace

from auditor.policy import catalogue, library
from auditor.policy.frameworks import edition, normalize
from auditor.reports import oscal, sarif
from auditor.reports.html import tables
from auditor.runs.assessment import assessing
from auditor.runs.assessment.details import with_current_mapping
from auditor.runs.store import Store
from tests import auditing
from tests.reports import minimal

DORA = "dora-2024-1774"
QUORUM, OVERRIDES = "duties.gate_quorum", "duties.quorum_overrides"
"""Two controls of one family that name different clauses of DORA."""
NAMED = {QUORUM: ["17(1)(b)"], OVERRIDES: ["17(1)(f)"]}


def stored_report(files):
    """Return a report whose controls have these files, and name only a clause that no longer exists."""
    report = minimal.make([minimal.result(name, "pass") for name in files])
    former = {"osps-baseline": ["OSPS-BR-06"], "dora": ["17(1)(e)"]}
    controls = {name: minimal.control(name, file=file, frameworks=former) for name, file in files.items()}
    return replace(report, controls=controls)


@pytest.fixture(scope="module")
def report():
    return with_current_mapping(stored_report({name: auditing.library().controls[name].path for name in NAMED}))


@pytest.fixture(scope="module")
def earlier_store(tmp_path_factory):
    """Return the store in a bundle that was written before the four frameworks were mapped."""
    folder = tmp_path_factory.mktemp("earlier")
    shutil.unpack_archive(auditing.FIXTURES / "formats/1/evidence.zip", folder)
    return Store(str(folder / "store"))


def test_built_in_controls_get_their_current_clauses(report):
    assert {name: control.frameworks[DORA] for name, control in report.controls.items()} == NAMED
    assert "osps-baseline" not in report.frameworks


def test_controls_of_users_keep_their_clauses():
    files = {"house.rule": "ours/house/rule.rego", QUORUM: "ours/duties/gate_quorum.rego"}
    for control in with_current_mapping(stored_report(files)).controls.values():
        assert control.frameworks == {"osps-baseline": ["OSPS-BR-06"], DORA: ["17(1)(e)"]}


def test_a_stored_policy_can_name_a_clause_that_no_longer_exists():
    path = auditing.library().controls[QUORUM].path
    source = auditing.library().modules[path].replace("pci-4.0.1: [6.5.4]", "osps-baseline: [OSPS-BR-06]")
    assert "OSPS-BR-06" in catalogue.explain(library.load_stored({path: source}).controls[QUORUM])


def test_sarif_relates_a_control_only_to_its_own_clauses(report):
    rules = json.loads(sarif.render(report))["runs"][0]["tool"]["driver"]["rules"]
    targets = {rule["id"]: [relationship["target"] for relationship in rule["relationships"]] for rule in rules}
    assert {
        name: [target["id"] for target in of_rule if target["toolComponent"]["name"] == DORA]
        for name, of_rule in targets.items()
    } == NAMED


def test_html_relates_a_control_only_to_its_own_clauses(report):
    [clauses] = [rows for title, _, _, rows in tables.criteria(report) if title.startswith("DORA")]
    assert [(name, [clause.id]) for clause in clauses for name, _, _ in clause.controls] == list(NAMED.items())


def test_oscal_explain_and_controls_show_only_the_clauses_of_the_control(report):
    control = auditing.library().controls[QUORUM]
    alone = replace(report, controls={QUORUM: report.controls[QUORUM]}, results=[minimal.result(QUORUM, "pass")])
    for text in (oscal.render(alone), catalogue.explain(control), catalogue.text([control], "dora")):
        assert ("17(1)(b)" in text, "17(1)(f)" in text) == (True, False)


@pytest.mark.parametrize("name", ["iso27001", "dora", "nis2", "cra"])
def test_runs_from_before_the_mapping_are_exported(earlier_store, name):
    key, [*_, run] = edition(name), earlier_store.runs()
    stored = earlier_store.report(run)
    assert key not in stored.frameworks
    assessment = assessing.assess(earlier_store, [run], assessing.Options(framework=key))
    expected = {
        (clause, control.id)
        for control in auditing.library().controls.values()
        if control.id in stored.controls
        for clause in normalize(control.frameworks).get(key, [])
    }
    assert expected
    assert {(clause, control) for clause, row in assessment.criteria.items() for control in row.controls} == expected
