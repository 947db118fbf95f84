"""Build the report from the results of the controls."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from auditor.analysis.questions.accepted_bypasses import mark_results
from auditor.analysis.readiness import TableOfServices
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy import assemble
from auditor.policy.confirmations import Confirmations
from auditor.policy.discarded import missing_production
from auditor.policy.former_subjects import FormerSubjects
from auditor.policy.library import Library
from auditor.policy.overview import Overview
from auditor.policy.run_controls import ControlRun
from auditor.policy.same_defects import share_baseline


def build_report(
    evidence: Evidence,
    library: Library,
    run: ControlRun,
    parameters: Mapping[str, Mapping[str, Any]],
    engine: dict[str, str],
    overview: Overview,
) -> tuple[Report, Confirmations, TableOfServices]:
    """Return the report of the results so far, with the waivers, confirmations, baseline and table of services."""
    evaluation = run.conclude()
    missing = missing_production.find(evidence)
    if missing is not None:
        evaluation, missing = missing_production.without_guesses(evaluation, missing, library.rules)
    assemble_report = partial(
        assemble.report,
        evidence,
        controls=library.controls,
        parameters=parameters,
        engine=engine,
        policies_sha256=library.sha256,
        no_production=missing,
        overview=overview,
    )
    report, declared = assemble_report(evaluation), evidence.configuration.confirmations or []
    table = TableOfServices(report, evidence)
    report = table.add_questions(report)
    spell = FormerSubjects(evidence).spell_question if declared else list
    confirmations = Confirmations(declared, report, spell, evidence, run.people)
    if declared:
        evaluation = run.evaluate_confirmations(evaluation, confirmations.list_facts())
        report = table.add_questions(assemble_report(evaluation))
    report = mark_results(confirmations.apply(report), evidence)
    if evidence.known:
        from auditor.policy.baseline import with_baseline, with_current_ids

        known = with_current_ids(evidence.known, evidence, library, run.former_marks)
        report = share_baseline(with_baseline(report, known), evidence)
    variants = assemble.list_variant_results(evidence, evaluation, report)
    # Without production, some passes are discarded.
    otherwise_passed = assemble.list_otherwise_passed(evaluation) if missing is None else set()
    return table.add_table(report, variants, otherwise_passed), confirmations, table
