"""Build the report of an audit from its evidence and the evaluation of all controls.

The *evidence* contains the facts that were collected, and a *gap* for everything that could not be read. A *control*
is a requirement, such as `duties.gate_quorum`. The *evaluation* contains the status of each control for each resource
(`subject`) and each *aspect*: configuration, live system or activity. The report adds what a reader needs. For
example, "`duties.gate_quorum` fails for job `deploy-prod`" gets a location in the pipeline and a fix.

`report` runs these steps:

1. Describe each control: its texts with the values of its parameters, and why it was not evaluated.
2. Convert each status to a `Result` with findings and reasons (module `results`).
3. Add details to the results of particular controls (module `details`), and sort the results.
4. Add the totals, the exit code and the hashes of the inputs.
5. Derive the *questions*: one for each cause of an unknown result, and one for each assumption.

Waivers are already part of the evaluation. `policy/build_report.py` applies confirmations and the baseline afterwards.
"""

import hashlib
from collections.abc import Collection, Mapping
from operator import attrgetter
from typing import Any

import msgspec
from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor import evidence as documents
from auditor.analysis.questions import build_questions
from auditor.evidence.compressed import encode
from auditor.model.access import AccessRecord
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, STATUSES, Aspect, Control, Key, Status
from auditor.model.evidence import Evidence
from auditor.model.facts.services import Service
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import AskedControl, MissingProduction, Population, Report, Result, WaiverLine
from auditor.policy import drift, frameworks, selection, verdict
from auditor.policy.assemble.details import add_details, with_original_files
from auditor.policy.assemble.results import build_results
from auditor.policy.overview import Overview, overview_of
from auditor.policy.parameters import insert
from auditor.policy.run_controls import ControlResults, Evaluation
from auditor.policy.same_defects import share_waivers
from auditor.policy.texts import ci_examples, plan_text
from auditor.policy.texts.retiring_policies import announce_retirement
from auditor.version import full_version

_FIELDS_IN_STORED_ORDER = frozenset({"access", "gaps", "results", "services", "sources"})
"""Fields of a report whose keys already have the order of the stored file."""


def report(
    evidence: Evidence,
    evaluation: Evaluation,
    controls: Mapping[str, Control],
    parameters: Mapping[str, Mapping[str, Any]],
    *,
    engine: dict[str, str],
    policies_sha256: str,
    no_production: MissingProduction | None = None,
    overview: Overview | None = None,
) -> Report:
    """Return the report of an evaluation.

    `parameters` maps the ID of a control to the values of its parameters. `engine` describes the Rego engine.
    `no_production` is set if `scope.production` matches no deployment. `overview` contains the sources and hashes of
    the evidence, and is computed if the caller does not have it.
    """
    configuration = evidence.configuration
    overview = overview or overview_of(evidence)
    reported_controls = _describe_controls(controls, parameters, evidence, evaluation, overview)

    gaps = [*evidence.gaps, *evaluation.gaps]  # results refer to a gap by its index in this list
    results = build_results(evidence, evaluation, reported_controls, gaps)
    results = with_original_files(results, evidence, reported_controls)
    if evidence.observed:  # a running cluster was read, which can differ from its manifests
        results = drift.with_drift(share_waivers(results, evidence), evidence, controls)
    services = _select_evaluated_services(evidence, results)
    results = add_details(results, evidence, reported_controls, services)
    results = sort_results(results, reported_controls)

    without_questions = Report(
        tool={"name": "auditor", "version": full_version()},
        engine=engine,
        as_of=evidence.as_of,
        period=evidence.period,
        checkout=evidence.checkout,
        world=evidence.world,
        baseline_version=evidence.baseline_version,
        evidence_sha256=documents.sha256(evidence, overview.hashes),
        policies_sha256=policies_sha256,
        configuration_sha256=_hash_configuration(evidence),
        organization=evidence.scope.organization,
        scope=evidence.scope,
        other_namespaces=overview.other_namespaces,
        namespaces_by_secret=overview.namespaces_by_secret,
        no_production=no_production,
        unsupported=evidence.unsupported,
        assumed=evidence.assumed,
        notices=announce_retirement(evidence),
        fail_on=configuration.fail_on,
        fail_for=configuration.fail_for or None,
        allow_unknown=configuration.allow_unknown,
        only=configuration.only,
        exit_code=verdict.exit_code(
            results, reported_controls, configuration.fail_on, configuration.allow_unknown, no_production, gaps
        ),
        containers={**dict(sorted(evidence.containers.items())), ORGANIZATION: ORGANIZATION},
        controls=reported_controls,
        sources=overview.sources,
        gaps=gaps,
        results=results,
        services=services,
        access=_build_access_record(evidence),
        waivers=[
            WaiverLine(**asdict(waiver), state=state, matched=matched) for waiver, state, matched in evaluation.waivers
        ],
        prerequisites=verdict.prerequisites(results, reported_controls, no_production),
        frameworks=frameworks.cited_frameworks(control.frameworks for control in reported_controls.values()),
        summary=_count_totals(results, reported_controls),
    )
    return _with_questions(_in_stored_order(without_questions), evidence)


def sort_results(results: list[Result], controls: Mapping[str, AskedControl]) -> list[Result]:
    """Sort results by status, severity, control, aspect and resource. The most severe are first."""

    def rank_group(group: tuple[Status, str, Aspect]) -> tuple[int, int, str, Aspect]:
        status, control_id, aspect = group
        most_severe_first = -SEVERITIES.index(controls[control_id].severity)
        return STATUSES.index(status), most_severe_first, control_id, aspect

    groups = group_by(results, lambda result: (result.status, result.control, result.aspect))
    ordered: list[Result] = []
    for group in sorted(groups, key=rank_group):
        ordered += sorted(groups[group], key=attrgetter("subject"))
    return ordered


def list_variant_results(evidence: Evidence, evaluation: Evaluation, combined: Report) -> list[Result]:
    """Return the results for the single variants of Helm charts. The report `combined` has one result for all variants
    of a chart."""
    entries = [replace(entry, rows=entry.variants) for entry in evaluation.results if entry.variants]
    if not entries:
        return []
    return build_results(evidence, Evaluation(entries, skipped={}, waivers=[]), combined.controls, combined.gaps)


def list_otherwise_passed(evaluation: Evaluation) -> set[Key]:
    """Return the keys of the failed results that would pass without their findings. Only essential controls count,
    which are those that a service needs for a ✓ in the table of services."""
    keys: set[Key] = set()
    for entry in evaluation.results:
        if entry.control.essential:
            keys.update((entry.control.id, entry.aspect, row.subject) for row, _ in entry.rows if row.passes_otherwise)
    return keys


def _describe_controls(
    controls: Mapping[str, Control],
    parameters: Mapping[str, Mapping[str, Any]],
    evidence: Evidence,
    evaluation: Evaluation,
    overview: Overview,
) -> dict[str, AskedControl]:
    """Return the description of each control for the report, also if the control was not evaluated."""
    ci_systems = ci_examples.used_ci_systems(overview.sources.values())
    entries_by_control = group_by(evaluation.results, lambda entry: entry.control.id)
    return {
        control_id: _describe_control(
            control,
            entries=entries_by_control.get(control_id, []),
            skipped=evaluation.skipped.get(control_id, {}),
            values=parameters.get(control_id, {}),
            evidence=evidence,
            ci_systems=ci_systems,
        )
        for control_id, control in controls.items()
    }


def _describe_control(
    control: Control,
    entries: list[ControlResults],
    skipped: Mapping[Aspect, selection.Skip],
    values: Mapping[str, Any],
    evidence: Evidence,
    ci_systems: Collection[str],
) -> AskedControl:
    """Return the description of a control, with the `values` of its parameters inserted into its texts.

    `entries` contains the results of each aspect that was evaluated, and `skipped` the reason for each other aspect.
    The examples of the fix are selected for the `ci_systems` in use.
    """
    examples = ci_examples.select_examples(control.remediation_examples, ci_systems)
    missing: dict[str, list[str]] = {
        aspect: list(map(str, skip.missing)) for aspect, skip in skipped.items() if skip.missing
    }
    return AskedControl(
        title=insert(control.title, values),
        risk=insert(control.risk, values),
        summary=insert(control.summary, values),
        description=insert(control.description, values),
        severity=control.severity,
        aspects=control.aspects,
        processes=control.processes if control.is_limited else UNSET,
        family=control.family,
        prerequisite=control.prerequisite,
        safeguard=control.safeguard,
        essential=control.essential,
        replaces=control.replaces,
        replaced_by=control.replaced_by,
        fix_after=control.fix_after,
        step=control.step,
        per=control.per,
        production_jobs=control.production_jobs or UNSET,
        frameworks=frameworks.normalize(control.frameworks),
        remediation=insert(control.remediation, values),
        remediation_examples={name: insert(text, values) for name, text in examples.items()},
        examples=control.examples,
        traps=control.traps,
        links=control.links,
        reads={use: names for use, names in control.fact_types().items() if names},
        values=dict(values),
        parameters=control.parameters,
        effective_on=control.effective_on,
        added_in=control.added_in,
        file=control.path,
        assessed=[aspect for aspect in control.aspects if aspect not in skipped],
        reason={aspect: skip.reason for aspect, skip in skipped.items()},
        missing=missing or UNSET,
        excluded_by=next((skip.excluded_by for skip in skipped.values() if skip.excluded_by), UNSET),
        population=_describe_population(control, entries),
        enforced=selection.is_enforced(control, evidence.configuration.controls, evidence.as_of),
    )


def _describe_population(control: Control, entries: list[ControlResults]) -> Population:
    """Return how many resources a control evaluated, and how they were selected."""
    count = max((entry.population for entry in entries), default=0)
    if control.subjects_description:
        return Population(count=count, how=control.subjects_description)
    fact_types = dict.fromkeys(name.partition(".")[0] for name in control.subjects)  # a name is TYPE or TYPE.FIELD
    return Population(count=count, how=f"evidence of type {' and '.join(fact_types)}")


def _select_evaluated_services(evidence: Evidence, results: list[Result]) -> dict[str, Service]:
    """Return the services that have a result for the number of people who can change production, sorted by ID."""
    names = sorted({result.subject for result in results if result.control == PEOPLE_CONTROL})
    return {name: plan_text.limit_service(name, evidence) for name in names if name in evidence.service}


def _hash_configuration(evidence: Evidence) -> str:
    """Return the SHA-256 of the settings that affect the evaluation: those in auditor.yaml, and the baseline."""
    settings: list[object] = [evidence.scope, evidence.configuration]
    if evidence.known:
        settings.append(evidence.known)
    return hashlib.sha256(encode(tuple(settings))).hexdigest()


def _build_access_record(evidence: Evidence) -> AccessRecord | None:
    """Return who can change the services. None if the evidence is from a version that did not record this."""
    if "service_access" not in evidence.readable:
        return None
    return AccessRecord(
        accounts=dict(sorted(evidence.access_account.items())),
        groups=dict(sorted(evidence.account_group.items())),
        services=dict(sorted(evidence.service_access.items())),
        reviews=dict(sorted(evidence.access_review.items())),
        removals=dict(sorted(evidence.access_removal.items())),
        leavers=dict(sorted(evidence.leaver.items())),
    )


def _count_totals(results: list[Result], controls: Mapping[str, AskedControl]) -> dict[str, int]:
    """Count the results with each status, the evaluated controls, and all controls."""
    totals: dict[str, int] = verdict.counts(results)
    totals["assessed"] = sum(1 for control in controls.values() if control.assessed)
    totals["controls"] = len(controls)
    return totals


def _in_stored_order(report: Report) -> Report:
    """Return the report with its keys in the order of the stored file, so that both render in the same way."""
    ordered: dict[str, Any] = {}
    for field in msgspec.structs.fields(report):
        value = getattr(report, field.name)
        if field.name not in _FIELDS_IN_STORED_ORDER and value:
            ordered[field.name] = msgspec.json.decode(encode(value), type=field.type)  # as if it were stored and read
    return replace(report, **ordered)


def _with_questions(report: Report, evidence: Evidence) -> Report:
    """Return the report with its questions. An answer states if the GitHub plan does not offer it."""
    questions = [plan_text.limit_question(question, evidence) for question in build_questions(report)]
    return replace(report, questions=questions)
