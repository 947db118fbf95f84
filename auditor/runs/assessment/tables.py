"""Generate the tables of an assessment: the workbook, and a CSV file for each control."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from auditor.model.assessment import AspectTest, Assessment, ControlEvidence, Deviation, Item, UndeterminedPart
from auditor.reports import csv, xlsx
from auditor.reports.words import format_time, one_line
from auditor.runs.assessment import wording

Row = Sequence[str | int]

ITEMS = (
    ("Result", 26), ("Tested", 15), ("Item", 44), ("Formerly", 20), ("What happened", 34), ("When", 20),
    ("Written by", 16), ("Approved by", 16), ("Brought in by", 16), ("What was found, or why it is not known", 50),
    ("Where", 44), ("Page", 44), ("Deviation", 10), ("Waiver", 44), ("Waiver requested by", 16),
    ("Waiver said to be approved by", 18), ("Waiver until", 12), ("First run", 9), ("First seen", 20), ("Last run", 9),
    ("Last seen", 20), ("In the sample", 9),
)  # fmt: skip
"""Columns of a population, with their widths. Programs read the CSV files, so these names do not change."""
_HEADINGS = {
    "Tested": "Aspect", "Item": "Resource", "What happened": "Event", "Brought in by": "Merged or pushed by",
    "What was found, or why it is not known": "Finding, or reason for an unknown result", "Where": "Location",
    "Deviation": "Finding no.", "Waiver said to be approved by": "Waiver approved by", "Waiver until": "Waiver expires",
    "First seen": "First run at", "Last seen": "Last run at",
}  # fmt: skip
"""Column -> heading in the workbook, if it is different."""
_REQUIRED_COLUMNS = 3
"""Number of columns that every sheet contains, even if they are empty."""
_DEVIATIONS = (
    ("Finding no.", 10), ("Control", 34), ("Requirement", 44), ("Aspect", 15), ("Resource", 44), ("Finding", 50),
    ("Location", 44), ("Page", 44), ("History", 60), ("Waivers", 60), ("First run", 9), ("First run at", 20),
    ("Last run", 9), ("Last run at", 20),
)  # fmt: skip
_CONTROLS = (
    ("Control", 34), ("Requirement", 50), ("Criteria", 24), ("Severity", 10), ("Result", 26), ("Details", 44),
    ("Resources", 10), ("Population", 50), ("Runs", 34), ("Days", 50), ("Reason if not evaluated", 44), ("Sheet", 32),
    ("Policy", 50),
)  # fmt: skip
_UNDETERMINED = (
    ("Control", 34), ("Aspect", 15), ("Resource", 44), ("Part of the population", 14), ("Reason", 70), ("First run", 9),
    ("Last run", 9), ("Runs", 8),
)  # fmt: skip
_CRITERIA = (
    ("Criterion", 12),
    ("Summary", 60),
    ("Control", 34),
    ("Requirement", 50),
    ("Relation", 20),
    ("Result", 26),
)
_FORBIDDEN = str.maketrans("[]:*?/\\'", "--------")


def csv_path(control: str) -> str:
    """Return the path of the CSV file of a control in the bundle."""
    return f"csv/{control}.csv"


def csv_files(assessment: Assessment) -> dict[str, bytes]:
    """Return the CSV files: path -> the population of each evaluated control."""
    head = [title for title, _ in ITEMS]
    return {
        csv_path(name): csv.table([head, *([str(cell) for cell in row] for row in _population_rows(control))]).encode(
            "utf-8", "replace"
        )
        for name, control in assessment.controls.items()
        if wording.result(control) != "not tested"
    }


def workbook(assessment: Assessment) -> bytes:
    """Return the workbook with all populations and their summary."""
    evaluated = [name for name, control in assessment.controls.items() if wording.result(control) != "not tested"]
    names = sheet_names(evaluated)
    sheets = [
        xlsx.Sheet(name="Overview", columns=(("What", 24), ("", 120)), rows=_overview_rows(assessment)),
        xlsx.Sheet(name="Criteria", columns=_CRITERIA, rows=_criteria_rows(assessment)),
        xlsx.Sheet(name="Controls", columns=_CONTROLS, rows=_control_rows(assessment, names)),
        xlsx.Sheet(name="Findings", columns=_DEVIATIONS, rows=_finding_rows(assessment)),
        xlsx.Sheet(name="Unknown", columns=_UNDETERMINED, rows=_unknown_rows(assessment)),
        *(_population_sheet(assessment, name, names[name]) for name in evaluated),
    ]
    created = assessment.runs[-1].as_of if assessment.runs else f"{assessment.last or '1980-01-01'}T00:00:00Z"
    return xlsx.workbook(
        f"{one_line(assessment.organization)}: evidence relevant to {assessment.title}", created, sheets
    )


def _population_sheet(assessment: Assessment, control: str, name: str) -> xlsx.Sheet:
    """Return the sheet of a control without its empty columns."""
    rows = list(_population_rows(assessment.controls[control]))
    used_columns = [
        number for number in range(len(ITEMS)) if number < _REQUIRED_COLUMNS or any(row[number] != "" for row in rows)
    ]
    return xlsx.Sheet(
        name=name,
        columns=[(_HEADINGS.get(ITEMS[number][0], ITEMS[number][0]), ITEMS[number][1]) for number in used_columns],
        rows=([row[number] for number in used_columns] for row in rows),
        notes=_intro_lines(assessment, control),
    )


def sheet_names(controls: Sequence[str]) -> dict[str, str]:
    """Return a name for each sheet: unique regardless of case, and at most 31 characters long."""
    names: dict[str, str] = {}
    taken = {"overview", "criteria", "controls", "findings", "unknown", "history"}
    for control in controls:
        cleaned = control.translate(_FORBIDDEN)
        name, number = cleaned[:31], 2
        while name.lower() in taken:
            suffix = f"~{number}"
            name, number = cleaned[: 31 - len(suffix)] + suffix, number + 1
        taken.add(name.lower())
        names[control] = name
    return names


def _intro_lines(assessment: Assessment, name: str) -> list[str]:
    """Return the lines above a population."""
    control = assessment.controls[name]
    lines = [
        one_line(control.title),
        f"Population: {one_line(control.population)}; {wording.describe_completeness(assessment, control)}.",
        *(
            f"{test.aspect.capitalize()} ({wording.ASPECTS[test.aspect]}): {wording.tally(test)}."
            for test in control.tests
            if test.asked
        ),
    ]
    if any(test.register_sample for test in control.tests):
        lines.append(
            "The sample is that of the register of changes. register/register.html describes how it was drawn."
        )
    elif sample := next((test.sample for test in control.tests if test.sample), None):
        lines.append(
            f"Sample of {sample.size} events with seed {sample.seed}. index.html describes how it was selected."
        )
    return [*lines, ""]


def _overview_rows(assessment: Assessment) -> Iterator[Row]:
    yield "Organization", one_line(assessment.organization)
    yield "Framework", f"{assessment.title}, {assessment.edition}"
    yield "Period", f"{assessment.first} to {assessment.last}"
    yield "Runs", str(len(assessment.runs))
    for note in wording.limits(assessment):
        yield "Limit", note
    if assessment.register:
        yield "Register of changes", "register/register.xlsx"
        yield from ((f"Register: {label.lower()}", one_line(statement)) for label, statement in assessment.register)
    for name, container_type in assessment.containers.items():
        yield f"In scope: {container_type}", name
    for assumption in wording.format_assumptions(assessment):
        yield "Excluded or assumed", assumption
    for change in assessment.redefined:
        yield "Change", wording.format_change(change)
    for run in assessment.runs:
        yield f"Run {run.run}", format_time(run.as_of)


def _criteria_rows(assessment: Assessment) -> Iterator[Row]:
    for name, criterion in assessment.criteria.items():
        for control, relation in criterion.controls.items():
            control_evidence = assessment.controls[control]
            relation_text = relation.replace("_", " ")
            yield (
                name,
                criterion.text,
                control,
                one_line(control_evidence.title),
                relation_text,
                wording.RESULT_NAMES[wording.result(control_evidence)],
            )
        if not criterion.controls:
            yield name, criterion.text, "", "", "", "no control has evidence relevant to this criterion"


def _control_rows(assessment: Assessment, names: Mapping[str, str]) -> Iterator[Row]:
    for name, control in assessment.controls.items():
        result = wording.result(control)
        is_evaluated = result != "not tested"
        yield (
            name,
            one_line(control.title),
            ", ".join(control.clauses),
            control.severity,
            wording.RESULT_NAMES[result],
            wording.describe_result(control) if is_evaluated else "",
            sum(len(test.items) for test in control.tests),
            one_line(control.population),
            wording.describe_completeness(assessment, control) if is_evaluated else "",
            wording.describe_days(control) if is_evaluated and not wording.evaluates_events(control) else "",
            "; ".join(
                f"{test.aspect}: {wording.explain_not_evaluated(test)}" for test in control.tests if test.why_not
            ),
            names.get(name, ""),
            control.file,
        )


def _finding_rows(assessment: Assessment) -> Iterator[Row]:
    for name, control, test in _all_aspects(assessment):
        for finding in test.deviations:
            yield (
                finding.number,
                name,
                one_line(control.title),
                test.aspect,
                "\n".join(where.subject for where in finding.subjects),
                "\n".join(map(one_line, finding.found)),
                "\n".join(dict.fromkeys(where.place for where in finding.subjects)),
                "\n".join(dict.fromkeys(where.page for where in finding.subjects)),
                wording.describe_history(finding),
                "\n".join(
                    [*map(wording.describe_waiver, finding.waivers), wording.describe_unwaived_runs(finding)]
                ).strip(),
                finding.first.run,
                finding.first.as_of,
                finding.last.run,
                finding.last.as_of,
            )


def _unknown_rows(assessment: Assessment) -> Iterator[Row]:
    for name, _, test in _all_aspects(assessment):
        for part in test.undetermined:
            listed = "yes" if part.listed else "no"
            yield name, test.aspect, part.path, listed, "\n".join(part.why), part.first.run, part.last.run, part.runs


def _all_aspects(assessment: Assessment) -> Iterator[tuple[str, ControlEvidence, AspectTest]]:
    """Yield each aspect of each control."""
    for name, control in assessment.controls.items():
        for test in control.tests:
            yield name, control, test


def _population_rows(control: ControlEvidence) -> Iterator[Row]:
    """Yield the population, and the parts of it that could not be listed."""
    for test in control.tests:
        deviations = {part.number: part for part in test.deviations}
        for item in test.items:
            yield _item_row(test, item, deviations.get(item.deviation))
        for deviation in test.undetermined:
            if not deviation.listed:
                yield _unlisted_row(test, deviation)


def _item_row(test: AspectTest, item: Item, deviation: Deviation | None) -> Row:
    event = item.event
    waiver = deviation.waivers[-1] if deviation is not None and deviation.waivers else None
    return (
        wording.RESULT_NAMES[item.outcome],
        test.aspect,
        item.subject,
        "\n".join(item.formerly),
        one_line(event.what) if event else "",
        event.when if event else "",
        wording.format_names(event.authors) if event else "",
        wording.format_names(event.approvers) if event else "",
        one_line(event.merged_by) if event else "",
        "\n".join(map(one_line, item.found)),
        item.place,
        item.page,
        item.deviation or "",
        *((waiver.reason, waiver.requested_by, waiver.approved_by, waiver.expires) if waiver else ("",) * 4),
        item.first.run,
        item.first.as_of,
        item.last.run,
        item.last.as_of,
        "yes" if item.sampled else "",
    )


def _unlisted_row(test: AspectTest, part: UndeterminedPart) -> Row:
    """Return the row of a part of the population that could not be listed."""
    runs = (part.first.run, part.first.as_of, part.last.run, part.last.as_of)
    result = "could not be listed"
    return (result, test.aspect, part.path, *[""] * 6, "\n".join(part.why), *[""] * 7, *runs, "")
