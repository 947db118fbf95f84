"""The number of people that a change to production needs, in Markdown."""

from auditor.model.comparison import Comparison
from auditor.model.report import Report, Result
from auditor.reports.common import services
from auditor.reports.markdown.escaping import code, text
from auditor.reports.markdown.page import LONGEST, linked_location
from auditor.words import shorten


def steps(report: Report, result: Result) -> list[str]:
    """Return the steps that prove a finding as entries of a nested list. Empty for other controls."""
    path = services.proof(report, result)
    if path is None:
        return []
    lines = [
        f"  {number}. {text(shorten(step.text, LONGEST))} {linked_location(report, step.at)}"
        for number, step in enumerate(path.steps, 1)
    ]
    advice, controls = services.describe_closing(path)
    return [*lines, f"  - {advice}{', '.join(map(code, controls))}"] if path.closed_by else lines


def fewer_people(report: Report, comparison: Comparison) -> list[str]:
    """Return an entry for each service that needs fewer people than before."""
    return [
        f"- {code(shorten(entry.service, LONGEST))}: {text(shorten(entry.text, LONGEST))} "
        f"({linked_location(report, entry.at)}){'' if entry.regression else '. This is no regression.'}"
        for entry in comparison.fewer_people
    ]
