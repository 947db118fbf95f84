"""Generate the tables of an assessment: the workbook, and the CSV files of the evidence bundle.

An `Assessment` summarizes the stored runs of an audit period for an assessor. `workbook()` and `csv_files()` turn it into
files. Each function named `*_rows` yields the rows of one table, with the cells in the order that `columns` defines. For
example, `unobserved_rows()` yields `("2026-11-13", "2026-11-14", 2, ...)` for two days without reliable evidence.

- The *population* of a control is the list of all resources or events that it evaluated, each with its result.
- A control is evaluated for up to three *aspects*: `design` (files), `implementation` (live settings) and `operation`
  (past events). `control.tests` has one entry for each aspect.
- A *deviation* is a finding that counts against a control. Findings that do not count are *observations* or *upkeep*.
- A *case* consists of all findings with one cause. They share a number.
- The *register* lists the changes to production. Its deviations (`ChangeDeviation`) are in the same table as the others.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import chain

from msgspec.structs import replace

from auditor.model.assessment import (
    AspectTest,
    Assessment,
    ChangeDeviation,
    ControlEvidence,
    Deviation,
    Item,
    UndeterminedPart,
)
from auditor.model.layout import Layout
from auditor.model.record import group_by
from auditor.reports import csv, xlsx
from auditor.reports.common.services import RULE_CHANGES, list_administrators
from auditor.reports.common.words import format_time, one_line, sentences
from auditor.runs.assessment import (
    case_text,
    columns,
    company,
    cover,
    deviation_text,
    findings,
    observation,
    opening,
    questions,
    readiness,
    rule_text,
    wording,
)
from auditor.runs.assessment.access import tables as access
from auditor.runs.assessment.column import Column
from auditor.runs.assessment.services import describe_number, list_statements
from auditor.words import capitalize

Row = Sequence[str | int]
type _Cells = dict[str, str | int]
"""Name of a column -> its cell."""

_MAX_DEPLOYMENTS = 200
"""Maximum number of deployments that a cell lists."""
_GUIDE = (
    "The sheet Findings lists each deviation, also those of the register of changes. Its duration, cause, correction, "
    "deployments and management's response start in column O. After the populations, the sheets Not observed and Runs "
    "list the times without reliable evidence and the origin of each run. The sheet Services lists how many people it "
    "took to change each service, and the limits of this number."
)
_JOINED_COLUMNS = (
    "Control",
    "Requirement",
    "Resource",
    "Finding",
    "Location",
    "History",
    "Waivers",
    "Cause",
    "Correction",
    "Deployments",
    "Management's response",
)
"""Columns of the workbook that have the lines of all findings with one cause."""
_MAX_SHEET_NAME = 31
"""Excel's limit for the length of a sheet's name."""
_REPLACE_FORBIDDEN_CHARACTERS = str.maketrans("[]:*?/\\'", "--------")
_EARLIEST_DATE = "1980-01-01"
"""Creation date of a workbook without a run and a period. ZIP files cannot store an earlier date."""


# The files


def workbook(assessment: Assessment) -> bytes:
    """Return the workbook with all populations and their summary."""
    evaluated = _list_evaluated_controls(assessment)
    names = sheet_names(evaluated)
    optional = optional_tables(assessment, each_resource=False)
    sheets = [
        _sheet("Overview", (row for row in overview_rows(assessment) if assessment.layout.has_label(str(row[0])))),
        _sheet("Criteria", _criteria_rows(assessment)),
        _sheet("Controls", control_rows(assessment, names)),
        _sheet("Findings", finding_rows(assessment, each_resource=False), frozen_columns=2),
        _sheet("Unknown", unknown_rows(assessment)),
        *(_population_sheet(assessment, control_id, names[control_id]) for control_id in evaluated),
        _sheet("Not observed", unobserved_rows(assessment)),
        _sheet("Runs", _run_rows(assessment), frozen_columns=2),
        _sheet("Services", service_rows(assessment), frozen_columns=1),
        *access.sheets(assessment),
        *(_sheet(name, rows, frozen_columns=1) for name, rows in optional.items()),
    ]
    title = f"{one_line(assessment.organization)}: evidence relevant to {assessment.title}"
    # The date comes from the evidence, so that the same assessment gives the same bytes.
    created = assessment.runs[-1].as_of if assessment.runs else f"{assessment.last or _EARLIEST_DATE}T00:00:00Z"
    return xlsx.workbook(title, created, _arrange_sheets(sheets, names.values(), assessment.layout))


def csv_files(assessment: Assessment) -> dict[str, bytes]:
    """Return the CSV files, path -> content: the population of each evaluated control, deviations, services,
    unobserved times and runs."""
    files = {}
    for control_id in _list_evaluated_controls(assessment):
        population = population_rows(assessment, assessment.controls[control_id])
        lines = _list_lines(columns.POPULATION_PATH, population)
        files[csv_path(control_id)] = _encode_csv(columns.POPULATION_PATH, lines, assessment.layout)

    summaries: dict[str, Iterable[Row]] = {
        "tables/deviations.csv": finding_rows(assessment, each_resource=True),
        "tables/services.csv": service_rows(assessment),
        "tables/not-observed.csv": unobserved_rows(assessment),
        "tables/runs.csv": _run_rows(assessment),
    }
    for sheet_name, optional_rows in optional_tables(assessment, each_resource=True).items():
        summaries[columns.OPTIONAL_PATHS[sheet_name]] = optional_rows
    for path, rows in summaries.items():
        files[path] = _encode_csv(path, _list_lines(path, rows), assessment.layout)
    for path, lines in access.csv_tables(assessment):
        files[path] = _encode_csv(path, lines, assessment.layout)
    return {path: content for path, content in files.items() if content}


def csv_path(control: str) -> str:
    """Return the path of the CSV file of a control in the bundle."""
    return columns.POPULATION_PATH.replace("CONTROL", control)


def optional_tables(assessment: Assessment, *, each_resource: bool) -> dict[str, Sequence[Row]]:
    """Return the rows of the optional tables that have any, by the names of their sheets."""
    tables: dict[str, Sequence[Row]] = {
        **questions.list_tables(assessment),
        columns.COMPANY: list(_company_rows(assessment)),
        columns.OBSERVATIONS: list(finding_rows(assessment, each_resource=each_resource, section="observations")),
        columns.READINESS: list(readiness.sheet_rows(assessment)),
        columns.UPKEEP: list(finding_rows(assessment, each_resource=each_resource, section="upkeep")),
        columns.CONTAINERS: list(readiness.container_rows(assessment)),
    }
    return {name: rows for name, rows in tables.items() if rows}


def sheet_names(controls: Sequence[str]) -> dict[str, str]:
    """Return a name for the sheet of each control. Excel requires short names that are unique regardless of case, so a
    name is cut, and a duplicate ends with `~2`, `~3` and so on."""
    names: dict[str, str] = {}
    taken = {name.lower() for name in columns.SHEETS | columns.OPTIONAL_SHEETS}
    taken.add("history")  # Excel reserves this name
    for control in controls:
        cleaned = control.translate(_REPLACE_FORBIDDEN_CHARACTERS)
        name = cleaned[:_MAX_SHEET_NAME]
        number = 2
        while name.lower() in taken:
            suffix = f"~{number}"
            name = cleaned[: _MAX_SHEET_NAME - len(suffix)] + suffix
            number += 1
        taken.add(name.lower())
        names[control] = name
    return names


def _list_evaluated_controls(assessment: Assessment) -> list[str]:
    """Return the IDs of the controls that have a population."""
    return [
        control_id for control_id, control in assessment.controls.items() if wording.result(control) != "not tested"
    ]


def _list_lines(path: str, rows: Iterable[Row]) -> list[list[str]]:
    """Return the lines of a CSV file. Unlike a sheet, it has the version of its format in a column."""
    header = [column.name for column in columns.FILES[path]]
    version_position = header.index("Format version")
    lines = [header]
    for row in rows:
        line = [str(cell) for cell in row]
        line.insert(version_position, columns.TABLES_VERSION)
        lines.append(line)
    return lines


def _encode_csv(table: str, lines: Sequence[Sequence[str]], layout: Layout) -> bytes:
    """Return a CSV file with the columns that a layout has. Empty if it lacks the table."""
    positions = layout.select_columns(table, lines[0])
    if not positions:
        return b""
    return csv.table([line[position] for position in positions] for line in lines).encode("utf-8", "replace")


def _arrange_sheets(sheets: Iterable[xlsx.Sheet], populations: Container[str], layout: Layout) -> Iterator[xlsx.Sheet]:
    """Yield the sheets that a layout has, each with the columns that it has."""
    for sheet in sheets:
        table = columns.POPULATION_SHEET if sheet.name in populations else sheet.name
        if positions := layout.select_columns(table, [heading for heading, _ in sheet.columns]):
            yield sheet.with_columns(positions)


def _sheet(name: str, rows: Iterable[Row], frozen_columns: int = 0) -> xlsx.Sheet:
    headings = [(column.title, column.width) for column in (columns.SHEETS | columns.OPTIONAL_SHEETS)[name]]
    return xlsx.Sheet(name=name, columns=headings, rows=rows, frozen_columns=frozen_columns)


def _population_sheet(assessment: Assessment, control_id: str, name: str) -> xlsx.Sheet:
    """Return the sheet of a control without its empty columns."""
    rows = list(population_rows(assessment, assessment.controls[control_id]))
    shown_columns = {
        position: column
        for position, column in enumerate(columns.POPULATION)
        if position < columns.REQUIRED_COLUMNS or any(row[position] != "" for row in rows)
    }
    return xlsx.Sheet(
        name=name,
        columns=[(column.title, column.width) for column in shown_columns.values()],
        rows=([row[position] for position in shown_columns] for row in rows),
        notes=_intro_lines(assessment, control_id),
    )


def _intro_lines(assessment: Assessment, control_id: str) -> list[str]:
    """Return the lines above a population."""
    control = assessment.controls[control_id]
    lines = [
        one_line(control.title),
        f"Population: {one_line(control.population)}; {wording.describe_completeness(assessment, control)}.",
    ]
    for test in control.tests:
        if test.asked:
            lines.append(f"{test.aspect.capitalize()} ({wording.ASPECTS[test.aspect]}): {wording.tally(test)}.")
    if control.advised:
        lines.append(f"Only advised {wording.describe_advised(control)}.")
    if control.limits:
        lines.append(control.limits)
    if control.redefined:
        lines.append(f"Changes of this control in the period: {wording.format_changes(control.redefined)}.")
    if any(test.register_sample for test in control.tests):
        lines.append(
            "The sample is that of the register of changes. register/register.html describes how it was drawn."
        )
    elif sample := next((test.sample for test in control.tests if test.sample), None):
        lines.append(
            f"Sample of {sample.size} events with seed {sample.seed}. index.html describes how it was selected."
        )
    return [*lines, ""]


# The summary tables


def overview_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield the label and the text of each row of the first sheet."""
    yield from _overview_of_period(assessment)
    yield from _overview_of_results(assessment)
    yield from _overview_of_limits(assessment)
    yield from _overview_of_sheets(assessment)
    yield from _overview_of_scope_and_runs(assessment)


def _overview_of_period(assessment: Assessment) -> Iterator[Row]:
    yield "Organization", one_line(assessment.organization)
    yield "Framework", f"{assessment.title}, {assessment.edition}"
    yield "Period", f"{assessment.first} to {assessment.last}"
    yield "Runs", str(len(assessment.runs))
    if assessment.runs:
        yield from observation.summarize_runs(assessment)


def _overview_of_results(assessment: Assessment) -> Iterator[Row]:
    if "cover_rows" not in assessment.layout.lacks:
        for row in cover.list_rows(assessment):
            yield f"Summary: {row.label.lower()}", row.text
    for statement in opening.answer(assessment):
        yield "Answer", statement
    for statement in assessment.processes:
        yield "Process", one_line(statement)
    for statement in opening.other_systems(assessment):
        yield "Other systems", one_line(statement)
    if assessment.confirmations:
        yield "Confirmations", opening.describe_confirmations(assessment)
    if assessment.controls or assessment.register:
        yield "Deviations", deviation_text.summarize(assessment)
        for statement in rule_text.describe_rule(assessment):
            yield "What counts", statement
    if observations := rule_text.describe_observations(assessment):
        yield columns.OBSERVATIONS, f"{observations}. {rule_text.OBSERVATIONS}"
    if upkeep := rule_text.describe_upkeep(assessment):
        yield columns.UPKEEP, f"{upkeep}. {rule_text.UPKEEP}"
    if assessment.company_controls:
        yield columns.COMPANY, company.MEANING


def _overview_of_limits(assessment: Assessment) -> Iterator[Row]:
    yield "Not observed", opening.describe_unobserved(assessment)
    yield from assessment.access
    for note in wording.limits(assessment):
        yield "Limit", note
    yield "Mapping", wording.describe_mapping(assessment)
    yield "Terms", wording.explain_aspects(assessment)


def _overview_of_sheets(assessment: Assessment) -> Iterator[Row]:
    yield "Where to look", _GUIDE
    if assessment.access_tables:
        yield "Where to look", access.GUIDE
    if assessment.readiness:
        yield "Where to look", "The sheet Readiness lists which services were ready for production in the last run."
    yield "Format version", columns.TABLES_VERSION
    if assessment.register:
        yield "Register of changes", "register/register.xlsx"
        for label, statement in assessment.register:
            yield f"Register: {label.lower()}", one_line(statement)


def _overview_of_scope_and_runs(assessment: Assessment) -> Iterator[Row]:
    for name, container_type in assessment.containers.items():
        yield f"In scope: {container_type}", name
    for assumption in assessment.assumed:
        yield "Excluded or assumed", assumption
    for change in assessment.redefined:
        yield "Change", wording.format_change(change)
    for rule_change in assessment.rule_changes:
        yield "Changed rule", wording.format_rule_change(rule_change)
    for origin in assessment.origins.values():
        warning = f" ({origin.warning})" if origin.warning else ""
        yield f"Run {origin.number}", format_time(origin.as_of) + warning


def _criteria_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row for each control that is relevant to a criterion of the framework, or one row if none is."""
    for criterion_id, criterion in assessment.criteria.items():
        for control_id, relation in criterion.controls.items():
            control = assessment.controls[control_id]
            yield (
                criterion_id,
                criterion.text,
                control_id,
                one_line(control.title),
                relation.replace("_", " "),
                wording.RESULT_NAMES[wording.result(control)],
                wording.describe_advised(control),
            )
        if not criterion.controls:
            cells: _Cells = {
                "Criterion": criterion_id,
                "Summary": criterion.text,
                "Result": "no control has evidence relevant to this criterion",
            }
            yield _arrange(cells, columns.SHEETS["Criteria"])


def control_rows(assessment: Assessment, names: Mapping[str, str]) -> Iterator[Row]:
    """Yield a row for each control. `names`: ID of a control -> the name of its sheet."""
    for control_id, control in assessment.controls.items():
        result = wording.result(control)
        reasons = [f"{test.aspect}: {wording.explain_not_evaluated(test)}" for test in control.tests if test.why_not]
        cells: _Cells = {
            "Control": control_id,
            "Requirement": one_line(control.title),
            "Criteria": ", ".join(control.clauses),
            "Severity": control.severity,
            "Result": wording.RESULT_NAMES[result],
            "Resources": sum(len(test.items) for test in control.tests),
            "Population": one_line(control.population),
            "Reason if not evaluated": "; ".join(reasons),
            "Sheet": names.get(control_id, ""),
            "Policy": control.file,
            "Evidence relevant to": wording.describe_relevance(control),
            "Company controls": one_line(findings.company_ids(assessment, [control_id])),
            "Advised": wording.describe_advised(control),
        }
        if result != "not tested":
            cells["Details"] = wording.describe_result(control)
            cells["Runs"] = wording.describe_completeness(assessment, control)
            if not wording.evaluates_events(control):
                cells["Days"] = wording.describe_days(assessment, control)
        yield _arrange(cells, columns.SHEETS["Controls"])


def _company_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row for each of the company's own controls, with the numbers of its findings."""
    for control in company.list_results(assessment):
        tested_by = "\n".join(one_line(f"{name}: {result}") for name, result in control.controls.items())
        deviations = ", ".join(map(str, control.deviations))
        observations = ", ".join(map(str, control.observations))
        yield one_line(control.id), one_line(control.text), control.result, tested_by, deviations, observations


def unknown_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row for each resource, or part of a population, whose result was unknown in some runs."""
    for control_id, control in assessment.controls.items():
        for test in control.tests:
            for part in test.undetermined:
                yield (
                    control_id,
                    test.aspect,
                    part.path,
                    "yes" if part.listed else "no",
                    "\n".join(part.why),
                    part.first.run,
                    part.last.run,
                    part.runs,
                    part.first.as_of,
                    part.last.as_of,
                )


def unobserved_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row for each span of days without reliable evidence."""
    for span in observation.unobserved(assessment):
        yield span.first, span.last, span.days, span.reason, observation.REASONS[span.reason], ", ".join(span.controls)


def _run_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row with the origin of each run."""
    for origin in assessment.origins.values():
        cells: _Cells = {
            "Run": origin.number,
            "Date": origin.as_of,
            "Written at": origin.written_at,
            "Timing": origin.timing,
            "Warning": origin.warning,
            "Independent timestamp": origin.timestamp,
            "Written by": one_line(origin.written_by),
            "Job": one_line(origin.url),
            "Commit": one_line(origin.commit),
            "Uncommitted changes": "yes" if origin.uncommitted else "",
            "Version": one_line(origin.version),
            "Build": origin.build,
            "Policies": origin.policies,
            "Evidence kept": "no" if origin.number in assessment.bare else "yes",
        }
        yield _arrange(cells, columns.SHEETS["Runs"])


def service_rows(assessment: Assessment) -> Iterator[Row]:
    """Yield a row for each state of each service: how many people a change needed in a span of runs."""
    for state in assessment.services:
        not_evaluated = [*(state.assumptions or state.not_evaluated), *state.other_systems]
        cells: _Cells = {
            "Service": state.service,
            "People needed": describe_number(state),
            "Result": wording.STATUS_NAMES[state.status],
            "Cheapest path": state.path,
            "Not evaluated": "\n".join(map(one_line, not_evaluated)),
            "Not modeled": RULE_CHANGES,
            "Administrators": "\n".join(list_administrators(state.administrators)) or "not read",
            "Reason if unknown": "\n".join(map(one_line, state.unread)),
            "At least": state.least or "",
            "Enough": state.most or "",
            "First run": state.first.run,
            "First run at": state.first.as_of,
            "Last run": state.last.run,
            "Last run at": state.last.as_of,
            "By evidence alone": one_line(state.by_evidence),
            "Statements of management": "\n".join(list_statements(state)),
        }
        yield _arrange(cells, columns.SHEETS["Services"])


# The tables of findings


def finding_rows(
    assessment: Assessment, *, each_resource: bool, section: findings.Section = "deviations"
) -> Iterator[Row]:
    """Yield a row for each case of a section. With `each_resource`, yield one for each resource of each finding."""
    for case in findings.list_cases(assessment, section):
        rows: list[Row] = []
        for finding in case.findings:
            if isinstance(finding.entry, ChangeDeviation):
                rows += _register_finding_rows(assessment, finding, finding.entry, each_resource)
            else:
                rows += _control_finding_rows(assessment, finding, finding.entry, each_resource)
        if each_resource:
            yield from rows
        else:
            yield _join_rows(assessment, case, rows)


def _join_rows(assessment: Assessment, case: findings.Case, rows: Sequence[Row]) -> Row:
    """Return one row for the findings with one cause: the first one, with the controls and the texts of all."""
    joined = list(rows[0])
    if len(rows) == 1:
        return joined
    for position, column in enumerate(columns.DEVIATIONS):
        if column.name in _JOINED_COLUMNS:
            lines = "\n".join(str(row[position]) for row in rows).split("\n")
            joined[position] = _join_distinct(line for line in lines if line)
        elif column.name == "Company controls":
            joined[position] = one_line(findings.company_ids(assessment, case.controls))
        elif column.name == "Deployed":
            joined[position] = case_text.find_deployed(case)
    return joined


def _register_finding_rows(
    assessment: Assessment, finding: findings.Finding, deviation: ChangeDeviation, each_resource: bool
) -> Iterator[Row]:
    """Yield the row of a deviation from the register. With `each_resource`, yield one for each of its changes."""
    shared_cells = _classification_cells(assessment, finding)
    groups = [[change] for change in deviation.changes] if each_resource else [deviation.changes]
    for changes in groups:
        responses = [
            response for response in deviation.responses if any(change.id in response.subjects for change in changes)
        ]
        cells = _change_cells(assessment, replace(deviation, changes=changes, responses=responses))
        yield _arrange(cells | shared_cells, columns.DEVIATIONS)


def _control_finding_rows(
    assessment: Assessment, finding: findings.Finding, deviation: Deviation, each_resource: bool
) -> Iterator[Row]:
    """Yield the row of a finding of a control. With `each_resource`, yield one for each of its resources."""
    [control_id] = finding.controls
    shared_cells = _classification_cells(assessment, finding) | {
        "Control": control_id,
        "Aspect": finding.aspect,
        "Advised": wording.describe_advised(assessment.controls[control_id]),
    }
    for part in _split_by_resource(deviation) if each_resource else [deviation]:
        row = _arrange(_deviation_cells(assessment, part) | shared_cells, columns.DEVIATIONS)
        if deviation.standing != "deviation":  # observations and upkeep have a last column for why they do not count
            row = (*row, rule_text.REASONS[deviation.standing])
        yield row


def _classification_cells(assessment: Assessment, finding: findings.Finding) -> _Cells:
    return {"Type": finding.kind, "Company controls": one_line(findings.company_ids(assessment, finding.controls))}


def _change_cells(assessment: Assessment, deviation: ChangeDeviation) -> _Cells:
    """Return the cells of a deviation from the register."""
    changes = deviation.changes
    later_reviews = (assessment.later_reviews.get(change.id, "") for change in changes)
    if deviation.waiver:
        waivers = f"{one_line(deviation.waiver)} {case_text.describe_acceptance(assessment, [deviation])}"
    else:
        waivers = "There is no waiver."
    return {
        "Finding no.": deviation.number,
        "Requirement": deviation.test,
        "Aspect": "operation",
        "Resource": "\n".join(change.id for change in changes),
        "Finding": one_line(sentences([deviation.failure, deviation.found])),
        "Page": "\n".join(change.page for change in changes),
        "History": sentences([capitalize(deviation.origin)]),
        "Waivers": waivers,
        "Dates": _join_distinct(change.date for change in changes),
        "Duration": "one event",
        "Ending": "past event",
        "Deployed": "yes" if any(change.is_deployed for change in changes) else "unknown",
        "Management's response": "\n".join(deviation_text.describe_responses(deviation)),
        "Source": "register",
        "Bypass or emergency": "\n".join(one_line(review) for review in later_reviews if review),
    }


def _deviation_cells(assessment: Assessment, deviation: Deviation) -> _Cells:
    """Return the cells of a finding of a control."""
    is_event = deviation.event is not None
    history = (
        wording.describe_event_history(deviation)
        if is_event
        else deviation_text.describe_duration(assessment, deviation)
    )
    waivers = [*map(wording.describe_waiver, deviation.waivers), wording.describe_unwaived_runs(deviation)]
    deployments = [deviation_text.describe_deployed(entry, _MAX_DEPLOYMENTS) for entry in deviation.deployed]
    shortest, longest = deviation_text.shortest_hours(deviation), deviation_text.longest_hours(deviation)
    correcting_run = deviation.correction.run if deviation.correction.kind == "corrected" else None
    return {
        "Finding no.": deviation.number,
        "Requirement": one_line(deviation.requirement),
        "Resource": "\n".join(resource.subject for resource in deviation.subjects),
        "Finding": "\n".join(map(one_line, deviation.found)),
        "Location": _join_distinct(resource.place for resource in deviation.subjects),
        "Page": _join_distinct(resource.page for resource in deviation.subjects),
        "History": history,
        "Waivers": "\n".join(waivers).strip(),
        "First run": deviation.first.run,
        "First run at": deviation.first.as_of,
        "Last run": deviation.last.run,
        "Last run at": deviation.last.as_of,
        "Dates": deviation_text.format_dates(deviation),
        "Duration": deviation_text.format_duration(deviation),
        "Began after": deviation.earlier.as_of if deviation.earlier is not None and not is_event else "",
        "Ended before": correcting_run.as_of if correcting_run is not None else "",
        "Hours at least": "" if shortest is None else shortest,
        "Hours at most": "" if longest is None else longest,
        "Cause": deviation_text.describe_cause(assessment, deviation),
        "Ending": deviation.correction.kind,
        "Correction": deviation_text.describe_correction(assessment, deviation),
        "Deployed": deviation_text.deployed_state(deviation.deployed),
        "Deployments": "\n".join(deployments),
        "Management's response": "\n".join(deviation_text.describe_responses(deviation)),
        "Source": "control",
        "Bypass or emergency": deviation_text.later_review(assessment, deviation),
    }


def _split_by_resource(deviation: Deviation) -> Iterator[Deviation]:
    """Yield a copy of a deviation for each of its resources, with only the deployments and responses that concern it."""
    for resource in deviation.subjects:
        yield replace(
            deviation,
            subjects=[resource],
            deployed=[entry for entry in deviation.deployed if entry.container == resource.container],
            responses=[response for response in deviation.responses if resource.subject in response.subjects],
        )


# The population of a control


def population_rows(assessment: Assessment, control: ControlEvidence) -> Iterator[Row]:
    """Yield the population, and the parts of it that could not be listed."""
    for test in control.tests:
        parts = chain.from_iterable(map(_split_by_resource, test.deviations))
        deviations_by_resource = group_by(parts, lambda deviation: deviation.subjects[0].subject)
        for item in test.items:
            cells = _item_cells(test, item)
            if deviations := deviations_by_resource.get(item.subject):
                cells |= _latest_deviation_cells(deviations[-1])
                cells |= _deviation_history_cells(assessment, deviations)
            yield _arrange(cells, columns.POPULATION)
        for part in test.undetermined:
            if not part.listed:
                yield _arrange(_unlisted_cells(test, part), columns.POPULATION)


def _item_cells(test: AspectTest, item: Item) -> _Cells:
    """Return the cells about a resource or event, and its result."""
    cells: _Cells = {
        "Result": wording.RESULT_NAMES[item.outcome],
        "Tested": test.aspect,
        "Item": item.subject,
        "Formerly": "\n".join(item.formerly),
        "What was found, or why it is not known": "\n".join(map(one_line, item.found)),
        "Where": item.place,
        "Page": item.page,
        "First run": item.first.run,
        "First seen": item.first.as_of,
        "Last run": item.last.run,
        "Last seen": item.last.as_of,
        "In the sample": "yes" if item.sampled else "",
        "Limits": item.limits,
    }
    if event := item.event:
        cells |= {
            "What happened": one_line(event.what),
            "When": event.when,
            "Written by": wording.format_names(event.authors),
            "Approved by": wording.format_names(event.approvers),
            "Brought in by": one_line(event.merged_by),
        }
    return cells


def _latest_deviation_cells(deviation: Deviation) -> _Cells:
    """Return the number of a resource's last deviation, and its last waiver."""
    cells: _Cells = {"Deviation": deviation.number}
    if deviation.waivers:
        waiver = deviation.waivers[-1]
        cells |= {
            "Waiver": waiver.reason,
            "Waiver requested by": waiver.requested_by,
            "Waiver said to be approved by": waiver.approved_by,
            "Waiver until": waiver.expires,
        }
    return cells


def _deviation_history_cells(assessment: Assessment, deviations: Sequence[Deviation]) -> _Cells:
    """Return the cells about all deviations of one resource. Each deviation has its own line, such as `3: TEXT`."""
    lines: dict[str, list[str]] = {}
    for deviation in deviations:
        texts = {
            "Deviated on": f"{deviation_text.format_dates(deviation)} ({deviation_text.format_duration(deviation)})",
            "Cause": deviation_text.describe_cause(assessment, deviation),
            "Correction": deviation_text.describe_correction(assessment, deviation),
            "Deployments": " ".join(map(deviation_text.describe_deployed, deviation.deployed)),
            "Management's response": " ".join(deviation_text.describe_responses(deviation)),
        }
        for column_name, text in texts.items():
            if text:
                lines.setdefault(column_name, []).append(f"{deviation.number}: {text}")
    return {column_name: "\n".join(cell_lines) for column_name, cell_lines in lines.items()}


def _unlisted_cells(test: AspectTest, part: UndeterminedPart) -> _Cells:
    """Return the cells about a part of the population that could not be listed."""
    return {
        "Result": "could not be listed",
        "Tested": test.aspect,
        "Item": part.path,
        "What was found, or why it is not known": "\n".join(part.why),
        "First run": part.first.run,
        "First seen": part.first.as_of,
        "Last run": part.last.run,
        "Last seen": part.last.as_of,
    }


def _arrange(cells: _Cells, table: Iterable[Column]) -> Row:
    """Return the cells in the order of a table's columns. A column without a cell is empty."""
    return tuple(cells.get(column.name, "") for column in table)


def _join_distinct(lines: Iterable[str]) -> str:
    """Return a cell with each distinct line once, in the original order."""
    return "\n".join(dict.fromkeys(lines))
