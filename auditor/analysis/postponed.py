"""What a team has postponed: the prerequisites whose controls only give advice. Lists for people leave out their
findings and questions. Formats for programs keep them."""

from msgspec.structs import replace

from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import Report


def list_postponed_prerequisites(report: Report) -> list[str]:
    """Return the families of the postponed prerequisites, such as `signatures`."""
    members = group_by(report.controls.values(), lambda control: control.prerequisite)
    return [
        family
        for number, family in PREREQUISITE_FAMILIES.items()
        if number in members and not any(control.enforced for control in members[number])
    ]


def find_postponed_controls(report: Report) -> frozenset[str]:
    """Return the IDs of the controls of the postponed prerequisites."""
    families = list_postponed_prerequisites(report)
    return frozenset(
        name
        for name, control in report.controls.items()
        if PREREQUISITE_FAMILIES.get(control.prerequisite or 0) in families
    )


def find_omitted_controls(report: Report) -> frozenset[str]:
    """Return the controls that lists for people leave out: the postponed ones, unless `--control` selects controls."""
    return frozenset() if report.only else find_postponed_controls(report)


def omit_results(report: Report, question: Question, controls: frozenset[str]) -> Question | None:
    """Return a question without the results of these controls. None if it is not confirmed, and affects nothing else."""
    if not controls:
        return question
    results = [index for index in question.results if report.results[index].control not in controls]
    is_omitted = question.results and not (results or question.services) and question.state != "confirmed"
    return None if is_omitted else replace(question, results=results)


def omit_differences(report: Report) -> Report:
    """Return the report of a check without the differences and marks of postponed prerequisites."""
    comparison = report.comparison
    if comparison is None or not comparison.of_change or not (controls := find_omitted_controls(report)):
        return report
    families = list_postponed_prerequisites(report)
    shown = replace(
        comparison,
        differences=[each for each in comparison.differences if each.control not in controls],
        marks=comparison.marks and [each for each in comparison.marks if each.prerequisite not in families],
        lost_evidence=comparison.lost_evidence
        and [each for each in comparison.lost_evidence if each.regression or each.prerequisite not in families],
    )
    return replace(report, comparison=shown)
