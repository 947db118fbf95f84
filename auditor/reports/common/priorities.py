"""The problems that short formats show, and the commands that they propose."""

import shlex
from collections import Counter
from collections.abc import Iterable

from auditor.analysis import saved_commands
from auditor.analysis.regressions import select_severe
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import regressions
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.questions import list_due
from auditor.reports.common.words import one_line

FIRST = 3
"""Number of entries that a first screen shows with their fixes."""


def rank(report: Report, results: Iterable[Result] | None = None) -> list[Problem]:
    """Return the enforced problems, the most important first. `results` replaces those of the report."""
    return list_problems(report, (each for each in (report.results if results is None else results) if each.enforced))


def select_first(problems: list[Problem]) -> list[Problem]:
    """Return the problems for the first screen. Two kinds are shown only if there are too few others: those that rest on
    an assumed job, and those with the same risk, location and fix as an earlier problem."""
    alike = group_by(problems, _identify_appearance)
    repeated = {each.number for same in alike.values() for each in same[1:]}
    return sorted(problems, key=lambda each: (each.is_guess, each.number in repeated))[:FIRST]


def _identify_appearance(problem: Problem) -> tuple[object, ...]:
    """Return what tells problems apart on the first screen. Only a step of a plan is shown under its service."""
    service = problem.service if problem.steps else ""
    return problem.is_guess, service, problem.risk, problem.finding.at, problem.fix


def also_critical(entries: list[Problem]) -> list[Problem]:
    """Return the entries after the first three that are critical or let outsiders in. Those of a control that is not
    shown yet come first."""
    seen = Counter(entry.result.control for entry in entries[:FIRST])
    later = []
    for entry in entries[FIRST:]:
        if entry.severity == "critical" or entry.tier == "outsider":
            later.append((0 if entry.tier == "outsider" else seen[entry.result.control], entry))
            seen[entry.result.control] += 1
    return [entry for _, entry in sorted(later, key=lambda pair: pair[0])]


def find_next(report: Report, problems: list[Problem]) -> str:
    """Return the number of the problem, or the ID of the question, to look at first. "" if there is neither."""
    has_problem, due = any(each.enforced for each in problems), list_due(report)
    if not (has_problem or due):
        return ""
    first = due[0].short_id if due and (not has_problem or report.exit_code == 3) else "1"
    return find_regression(report, problems) or first


def find_regression(report: Report, problems: list[Problem]) -> str:
    """Return the number of the first problem, or else the ID of the first question, with a regression. "" if none has."""
    keys = {result.key for result in regressions.list_failing(report)}
    if not keys:
        return ""
    numbers = (str(each.number) for each in problems if any(result.key in keys for result in each.results))
    new = {name for entry in select_severe(report).values() for name in entry.questions}
    asked = [each.id for each in report.questions if any(report.results[index].key in keys for index in each.results)]
    return next(numbers, "") or next(iter(sorted(asked, key=lambda name: name not in new)), "")


def list_saved_commands(report: Report, problems: list[Problem]) -> tuple[str, list[str]]:
    """Return an instruction, and the commands that explain a saved audit. If it fails, further commands accept its
    results. There are none without `saved_as`, or if nothing needs attention."""
    saved = report.saved_as
    if not saved or not (target := find_next(report, problems)):
        return "", []
    accepting = []
    if report.exit_code == 1 and target.isdecimal():
        accepting.append(saved_commands.format_waive(saved, target))
    answers = (answer for _, each in list_due(report) if each.state == "open" for answer in each.answers)
    if report.exit_code in (1, 3) and any(answer.type == "confirmation" for answer in answers):
        accepting.append(saved_commands.format_confirm(saved))
    verb = "see or accept" if accepting else "see"
    explain = f"{saved_commands.format_explain(saved)} {shlex.quote(target)}"
    commands = [one_line(each) for each in (saved_commands.format_download(saved), explain, *accepting) if each]
    return f"To {verb} these results, run in the folder of auditor.yaml:", commands
