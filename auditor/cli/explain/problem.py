"""`auditor explain NUMBER`: print a problem on one screen, or with `-v` completely."""

import shlex
from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.questions.commands import TERMS
from auditor.analysis.saved_commands import format_options
from auditor.cli import common, terminal
from auditor.model.evidence import ProductionFacts
from auditor.model.ids import prefixes
from auditor.model.report import Report, Result
from auditor.reports.common.outline import list_edits
from auditor.reports.common.problems import Problem, count_problems, list_problems
from auditor.reports.common.words import one_line
from auditor.reports.text import finding, lines, problems
from auditor.reports.text.explanation import Explanation
from auditor.reports.text.first_screen import COLUMNS
from auditor.reports.text.lines import EMPTY, Line
lazy from auditor.cli.explain.production_reasons import describe_jobs
lazy from auditor.reports.text.service_plan import describe_steps


def print_problem(report: Report, problem: Problem, production: ProductionFacts | None) -> None:
    """Print a problem, the command that accepts it, and the next step."""
    is_whole = bool(common.setting("verbose"))
    with terminal.console() as console:
        width = lines.width_of(console) if is_whole else min(lines.width_of(console), COLUMNS)
        total = count_problems(list_problems(report))
        content = Explanation(report, problem, width, is_whole=is_whole).lines(total)
        content += _describe_details(report, problem, production, width) if is_whole else ()
        lines.show([*content, EMPTY, *_list_commands(report, problem, width, is_whole=is_whole)], console, width)


def describe_production(production: ProductionFacts | None, results: Sequence[Result]) -> list[Line]:
    """Return why the jobs of some results count as production."""
    if production is None:
        return []
    jobs = (next((name for name in prefixes(each.subject) if name in production.job), "") for each in results)
    if not (identities := list(filter(None, dict.fromkeys(jobs)))):
        return []
    return describe_jobs(production, identities)


def _describe_details(
    report: Report, problem: Problem, production: ProductionFacts | None, width: int
) -> Iterator[Line]:
    """Yield the steps of the plan with their commands, the requirements, and each finding."""
    yield from describe_steps(report, problem.service, problem.steps)
    for control in (report.controls[name] for name in problem.controls):
        requirement = Text.assemble(("Requirement: ", "bold"), one_line(control.summary or control.title))
        yield from (EMPTY, Line(requirement, 0, 2))
    yield from problems.list_findings(report, problem, width)
    yield from finding.assumed_steps(report, problem.results)
    yield from describe_production(production, problem.results)


def _list_commands(report: Report, problem: Problem, width: int, *, is_whole: bool) -> Iterator[Line]:
    """Yield the last two parts. Their commands contain the ID of the problem, because numbers change."""
    target, options = problem.id, terminal.explain_command().removeprefix("auditor explain")
    if options.startswith(" --demo"):  # only a problem of your own audit can be accepted
        target, options = "NUMBER", ""
    # Only the waiver can use a saved audit. The baseline needs a new one.
    waived, options = (f" {format_options(report.saved_as)}", "") if report.saved_as else (options, options)
    yield from lines.command("Accept", f"auditor waive {target}{waived} {TERMS}", width)
    if is_whole:
        yield from lines.command("Or", f"auditor baseline --problem {target}{options}", width)
    yield from lines.command("Next", _choose_next(problem), width)


def _choose_next(problem: Problem) -> str:
    """Return the command for the plan that has steps of a problem, or else for the next audit. Only the plan has the
    order of the steps, and states what prevents them, such as GitHub's subscription."""
    if any(edit.steps for edit in list_edits(problem)):
        return f"{terminal.explain_command()} {shlex.quote(one_line(problem.service))}"
    commands = terminal.build_commands()
    if ("--demo",) in commands.options:
        return "auditor audit --demo"
    return "auditor audit" if commands.is_recorded else commands.format("auditor audit")
