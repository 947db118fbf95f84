"""Workflow commands for GitHub Actions. They create annotations in the run and, if the line is part of the change, in
the pull request.

There is one annotation for each problem, error and open question, at its first location in a file of the repository
(see `fallback_locations`). GitHub keeps 10 annotations of each type for a step and 50 for a job. The problems are
therefore in the order of their numbers, and the last notice counts the others. Advice, findings of low severity and the totals are
notices. Open questions are warnings. Passed, waived and not applicable results are only counted.

For a comparison, only regressions are shown, at the line that the change edits. The tenth annotation of a type lists
the locations of the others. Without regressions, there is no output.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial

from msgspec.structs import replace

from auditor.analysis.questions import with_results
from auditor.analysis.regressions import list_tolerated
from auditor.model.comparison import Comparison
from auditor.model.question import Question
from auditor.model.report import Report, Result
from auditor.reports.common import assumptions, no_production, questions, unapplied
from auditor.reports.common.annotations import LEVELS, LONGEST, ORDER, Annotation, annotate
from auditor.reports.common.fallback_locations import FileLocation, FileLocator
from auditor.reports.common.problems import Problem, list_problems, select_due
from auditor.reports.common.readiness import describe_custom_controls
from auditor.reports.common.shared import (
    evidence_location,
    headline,
    short_reasons,
    summary_line,
    worst_first,
)
from auditor.reports.common.words import (
    escape_line,
    escape_workflow_commands,
    format_time,
    one_line,
    sentences,
)
from auditor.words import plural, shorten, shorten_list

MOST_OF_TYPE = 10
"""Maximum number of annotations of each type that GitHub keeps for a step."""
MOST = 50
"""Maximum number of annotations that GitHub keeps for a job."""
_MOST_PLACES = 5


def render(report: Report) -> str:
    """Return one workflow command on each line."""
    if report.comparison is None:
        return _audit_commands(report, Counter())
    counts: Counter[str] = Counter()
    regressions = "".join(
        f"{command}\n" for command in _regression_commands(annotate(report, report.comparison), counts)
    )
    return regressions + (_audit_commands(report, counts) if report.comparison.whole else "")


def _regression_commands(annotations: list[Annotation], counts: Counter[str]) -> Iterator[str]:
    """Yield at most ten commands of each type. The tenth lists the locations of the others. `counts` receives the
    number of commands by type."""
    for level in ORDER:
        of_level = [annotation for annotation in annotations if annotation.level == level]
        shown = of_level if len(of_level) <= MOST_OF_TYPE else of_level[: MOST_OF_TYPE - 1]
        counts[level] = min(len(of_level), MOST_OF_TYPE)
        yield from (_annotation_command(annotation) for annotation in shown)
        if remaining := of_level[len(shown) :]:
            locations = ", ".join(dict.fromkeys(f"{annotation.path}:{annotation.line}" for annotation in remaining))
            text = f"{plural(len(remaining), 'more line')} with regressions. For details, see the job summary. Lines: {locations}"
            yield _command(level, "auditor", text, None)


def _annotation_command(annotation: Annotation) -> str:
    properties = [f"file={escape_property(annotation.path)}", f"line={annotation.line}"] if annotation.path else []
    properties += [f"col={annotation.column}"] if annotation.path and annotation.column else []
    properties.append(f"title={escape_property(annotation.title)}")
    return f"::{annotation.level} {','.join(properties)}::{escape_data(annotation.text)}"


def _without_regressions(report: Report, comparison: Comparison) -> Report:
    """Return the report without the regressions, which have annotations already."""
    annotated = {difference.key for difference in comparison.differences if difference.is_regression}
    return with_results(report, [result for result in report.results if result.key not in annotated])


def _audit_commands(report: Report, shown: Counter[str]) -> str:
    """Return the commands for findings and open questions. `shown` is the number of annotations of each type that
    exist already."""
    commands, left_out, problems = [], 0, select_due(report, list_problems(report))
    if report.comparison is not None:
        report = _without_regressions(report, report.comparison)
        remaining = {result.key for result in report.results}
        problems = [problem for problem in problems if any(result.key in remaining for result in problem.results)]
    shown["warning"] += report.no_production is not None
    for kind, command in _list_commands(report, problems):
        room = MOST_OF_TYPE - (kind == "notice")  # the last line is a notice, too
        if shown[kind] >= room or shown.total() >= MOST - 1:
            left_out += 1
            continue
        shown[kind] += 1
        commands.append(command())
    hint = (
        f" {plural(left_out, 'more annotation')} not shown here: see the job summary or the report." if left_out else ""
    )
    text = f"{summary_line(report)} Evaluated as of {format_time(report.as_of)}.{hint}"
    text = sentences([text, assumptions.describe_systems(report.services.values()), describe_custom_controls(report)])
    commands.append(_command("notice", "auditor", text, None))
    return "\n".join([*_no_production(report), *commands, ""])


def _list_commands(report: Report, problems: list[Problem]) -> Iterator[tuple[str, Callable[[], str]]]:
    """Yield the type of each annotation, and a function that returns its command. Only a few of them are called."""
    locator = FileLocator(report)
    tolerated = list_tolerated(report)
    for problem in problems:
        kind = LEVELS[problem.severity] if problem.enforced else "notice"
        if kind == "error" and tolerated.issuperset(result.key for result in problem.results):
            kind = "warning"
        yield kind, partial(_problem_command, report, locator, kind, problem)
    for result in {
        (each.control, each.subject, *each.reasons): each for each in worst_first(report, {"error"})
    }.values():
        kind = "error" if result.enforced else "notice"
        yield kind, partial(_error_command, report, locator, kind, result)
    for label, question in questions.list_due(report):
        if question.state == "open" and (question.results or question.services):
            is_advice = question.results and not any(report.results[index].enforced for index in question.results)
            kind = "notice" if is_advice else "warning"
            yield kind, partial(_question_command, report, locator, kind, label, question)
    for line in unapplied.list_unreported(report):
        location = locator.in_repository(line.at) if line.at else None
        yield "warning", partial(_command, "warning", unapplied.TITLE, unapplied.describe(line), location)


def _problem_command(report: Report, locator: FileLocator, kind: str, problem: Problem) -> str:
    """Return the command with a problem, its first finding, its fix, and its other controls and locations."""
    result, finding = problem.result, problem.finding
    location = locator.locate(replace(result, findings=[finding, *result.findings]))
    own = location.at if location and not location.real_location else finding.at
    places = dict.fromkeys(evidence_location(report, at) for at in (own, *problem.places))
    lines = [
        sentences([f"{'' if problem.enforced else 'Advice: '}Problem {problem.number}: {problem.title}"]),
        f"Resource {result.subject}: {finding.message}",
        f"How to fix it: {problem.fix}",
        f"Controls: {', '.join(problem.controls)}" * (len(problem.controls) > 1),
        f"Location: {location.real_location}" if location and location.real_location else "",
        f"Also at: {shorten_list(list(places)[1:], _MOST_PLACES)}" if len(places) > 1 else "",
        assumptions.describe_result(report, result),
    ]
    return _command(kind, result.control, lines, location)


def _error_command(report: Report, locator: FileLocator, kind: str, result: Result) -> str:
    title = f"{'' if result.enforced else 'Advice: '}Error: {headline(report, result)}"
    text = sentences([title, f"{result.subject}: {' '.join(short_reasons(report, result))}"])
    return _command(kind, result.control, text, locator.locate(result))


def _question_command(report: Report, locator: FileLocator, kind: str, label: str, question: Question) -> str:
    """Return the command with a question, its best answer and the controls that it affects."""
    results = [report.results[index] for index in question.results]
    location = locator.in_repository(question.at) if question.at else None
    location = location or (locator.locate(results[0]) if results else locator.fallback())
    controls = shorten_list(list(dict.fromkeys(result.control for result in results)), 3)
    answers = [f"{each.text} {each.example}".strip() for each in question.answers[:1]]
    texts = [question.text, f"{plural(len(results), 'unknown result')}: {controls}" * bool(results)]
    texts += [f"Location: {location.real_location}"] if location and location.real_location else []
    return _command(kind, f"{label} {question.id}", " ".join([sentences(texts), *answers]), location)


def _no_production(report: Report) -> list[str]:
    """Return a warning if no production environment was found."""
    missing = report.no_production
    if missing is None:
        return []
    names = shorten_list([one_line(name) for name in [*missing.namespaces, *missing.environments]], 12)
    existing = f" These namespaces and environments exist: {names}." if names else ""
    return [_command("warning", "auditor", no_production.sentence(report) + existing, None)]


def _command(kind: str, title: str, text: str | list[str], location: FileLocation | None) -> str:
    """Return `::error file=F,line=N,col=C,title=T::message`. GitHub shows annotations in changed files only if they
    have a line."""
    properties = []
    if location:
        properties += [f"file={escape_property(location.path)}", f"line={max(location.at.line, 1)}"]
        properties += [f"col={location.at.column}"] if location.at.line > 0 and location.at.column > 0 else []
    properties.append(f"title={escape_property(title)}")
    lines = [text] if isinstance(text, str) else filter(None, text)
    message = "\n".join(shorten(one_line(line), LONGEST) for line in lines)
    return f"::{kind} {','.join(properties)}::{escape_data(escape_workflow_commands(message))}"


def escape_data(text: str) -> str:
    """Return a message with the characters escaped that the runner interprets."""
    return text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")


def escape_property(text: str) -> str:
    """Return the value of a property. Colons and commas are also escaped."""
    return escape_data(escape_line(text)).replace(":", "%3A").replace(",", "%2C")
