"""The problems of the complete report, each with its fix, its controls and its locations."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import outline, repeated, shared, view
from auditor.reports.common.problems import Problem
from auditor.reports.common.words import ASPECT_NAMES, escape_controls, one_line
from auditor.reports.text import finding, snippet
from auditor.reports.text.first_screen import numbered
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.reports.text.snippet import INDENT


def lines(report: Report, problems: list[Problem], width: int, shown_excerpts: finding.ShownExcerpts) -> Iterator[Line]:
    """Yield all problems in the order of their numbers, each followed by an empty line."""
    listed = outline.outline(report, problems)
    for problem, edits in listed:
        yield from numbered(problem, problem.message, width)
        yield from snippet.locate(report, problem.finding, width, others=len(problem.other_places))
        for step, (edit, controls) in enumerate(edits, 1):
            yield from _fix(edit, f"Fix {step} of {len(edits)}: " if edits[1:] else "Fix: ")
            yield from [Line(Text(one_line(problem.effect), "green"), INDENT)] if problem.effect and step == 1 else []
            for groups in controls.values():
                yield EMPTY
                yield from _control(report, edit, groups, width, shown_excerpts, problem.message)
            yield from [EMPTY] if step < len(edits) else []
        yield from (Line(Text(f"{outline.describe_size(problem)} · {problem.id}", "dim"), 2, 2), EMPTY)
    if omitted := len(problems) - len(listed):
        yield from (Line(Text(outline.describe_omitted(omitted)), 0, 2), EMPTY)


def list_findings(report: Report, problem: Problem, width: int) -> Iterator[Line]:
    """Yield each finding of one problem, by control."""
    shown_excerpts: finding.ShownExcerpts = set()
    for edit in outline.list_edits(problem):
        for results in group_by(edit.results, lambda result: result.control).values():
            yield EMPTY
            yield from _control(
                report, edit, [[each] for each in view.merge_duplicates(results)], width, shown_excerpts
            )


def _fix(edit: Problem, label: str) -> Iterator[Line]:
    yield Line(Text.assemble((label, "bold green"), one_line(edit.fix)), INDENT, keeps_code=True)
    if example := escape_controls(edit.example).strip("\n").expandtabs(4):
        yield from (unbroken(line, INDENT + 4, "green") for line in example.split("\n"))


def _control(
    report: Report,
    edit: Problem,
    groups: list[list[Result]],
    width: int,
    shown_excerpts: finding.ShownExcerpts,
    stated: str = "",
) -> Iterator[Line]:
    """Yield the findings of one control. Resources with equal findings are listed together. `stated`: the message
    above them, which is not repeated."""
    first = groups[0][0]
    yield heading(report, [same[0] for same in groups], 2)
    title = shared.headline(report, first)
    yield Line(Text(title), 2, 2)
    seen: set[str] = set()
    for number, equal in enumerate(group_by(groups, _identify).values()):
        alike = [same[0] for same in equal]
        yield from [EMPTY] if number else []
        if (own := shared.headline(report, alike[0])) != title:
            yield Line(Text(f"{own}:"), 2, 2)
            title = own
        subjects, is_first = [one_line(each.subject) for each in alike], alike[0].key == edit.result.key
        yield from finding.findings(
            report, alike[0], shown_excerpts, width, subjects, stated=stated if is_first else ""
        )
        yield from repeats(report, equal[0])
        for each in alike:
            yield from finding.fix(outline.take_further_fixes(report, edit, each, seen))


def _identify(same: list[Result]) -> object:
    first = same[0]
    findings = tuple((each.message, each.at) for each in first.findings)
    return first.key if same[1:] else (findings, first.about, tuple(first.reasons), tuple(first.assumed_jobs or ()))


def heading(report: Report, results: list[Result], indent: int = 0) -> Line:
    """Return the severity, ID, type of evidence and family of the control of some results."""
    first = results[0]
    notes = [
        *dict.fromkeys(ASPECT_NAMES[aspect] for each in results for aspect in each.aspects),
        finding.section(report, first.control),
    ]
    label = (f"{finding.label(report, first):<11} ", f"bold {COLORS[first.status]}")
    return Line(Text.assemble(label, (first.control, "bold"), (f"   {' · '.join(notes)}", "dim")), indent, 2)


def repeats(report: Report, same: list[Result]) -> Iterator[Line]:
    """Yield the number of the results that repeat the first one, if there are any."""
    if same[1:]:
        yield Line(Text.assemble((repeated.describe(report, same), "bold"), f" {repeated.SEE_ALL}"), 2, 2)
