"""One result with all details: its findings, their locations, the reasons why it is unknown, and how to fix it."""

import shlex
from collections.abc import Iterable, Iterator

from rich.cells import cell_len
from rich.text import Text

from auditor.model.control import Status
from auditor.model.evidence import ASSUMED_DEPLOYMENT
from auditor.model.report import Finding, Report, Result
from auditor.reports.common import shared, view
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.services import proof
from auditor.reports.common.words import (
    AFTER_NUMBER,
    ASPECT_NAMES,
    KNOWN,
    SIGNS,
    escape_controls,
    join_similar,
    one_line,
    split_code,
)
from auditor.reports.text import services
from auditor.reports.text.lines import COLORS, EMPTY, Line, cut, unbroken
from auditor.reports.text.quoting import read_excerpt
from auditor.words import plural

ROWS = 3
"""Maximum number of rows for the line that a finding points to. Lines around it have one row."""

type ShownExcerpts = set[tuple[str, int, int]]
"""Excerpts that were already shown: source, first line, number of lines."""


def label(report: Report, result: Result) -> str:
    """Return the sign and the severity: `✕ CRITICAL`."""
    return f"{SIGNS[result.status]} {shared.severity(report, result).upper() if result.enforced else 'ADVICE'}"


def status_label(status: Status) -> str:
    """Return the sign and the status: `✓ passed`, `– n/a`."""
    return f"{SIGNS[status]} {'n/a' if status == 'not_applicable' else AFTER_NUMBER[status].removeprefix('in ')}"


def section(report: Report, control: str) -> str:
    """Return the name of the section that contains a control: `prerequisite 2`, `separation of duties`."""
    key = view.section_of(report, report.controls[control])
    return f"prerequisite {key}" if key.isdigit() else view.family_title(key).lower()


def findings(
    report: Report,
    result: Result,
    shown_excerpts: ShownExcerpts,
    width: int,
    subjects: list[str],
    fields: bool = True,
    stated: str = "",
) -> Iterator[Line]:
    """Yield the findings of a result. `subjects` are all resources that have them. A message is shown once for all
    locations that follow it. `fields`: whether the reasons of an unknown result name the missing fields.
    `stated`: a message that the reader has just read."""
    for subject in subjects:
        yield unbroken(subject, 2, "bold")
    yield from description(result)
    previous_messages = [stated]
    for group in view.findings_by_location(result):
        messages = join_similar([one_line(finding.message) for finding in group])
        for message in messages if messages != previous_messages else []:
            yield Line(Text(message), 2, 2)
        previous_messages = messages
        yield from location(report, group[0])
        yield from excerpt(report, group[0], width, shown_excerpts)
    if (path := proof(report, result)) is not None:
        yield from services.steps(report, path)
    yield from causes(shared.unknown_reasons(report, result) if fields else shared.plain_reasons(report, result))


def condition(report: Report, alike: list[Result], title: str) -> Iterator[Line]:
    """Yield the headline of similar results with their assumed jobs, unless the title above them is the same."""
    jobs = [job for result in alike for job in result.assumed_jobs or ()]
    if jobs and (headline := add_condition(shared.plain_headline(report, alike[0]), jobs)) != title:
        yield Line(Text(f"{headline}:", "yellow"), 2, 2)


def description(result: Result) -> Iterator[Line]:
    """Yield the description of the resource, and its page."""
    if result.about:
        yield Line(Text(one_line(result.about)), 2, 2)
    if result.page:
        yield unbroken(one_line(result.page), 2, "cyan")


def location(report: Report, finding: Finding) -> Iterator[Line]:
    """Yield the location of a finding. For a file, also yield its page. For a live setting, also yield the recorded
    response."""
    where, recorded = shared.location(report, finding), shared.recorded_location(report, finding.at)
    yield unbroken(where, 2, "cyan")
    if recorded not in (where, "."):
        yield unbroken(f"recorded as {recorded}", 2, "dim")
    elif address := shared.page_url(report, finding.at):
        yield unbroken(address, 2, "cyan")


def causes(found: list[shared.Cause]) -> Iterator[Line]:
    """Yield each cause with its location, and what to do."""
    for cause in found:
        yield Line(Text.assemble(cause.text, (f"   {cause.location}" if cause.location else "", "cyan")), 2, 2)
        if cause.hint:
            yield Line(Text.assemble(("Fix: ", "dim"), cause.hint), 2, 2, keeps_code=True)


def excerpt(report: Report, finding: Finding, width: int, shown_excerpts: ShownExcerpts) -> Iterator[Line]:
    """Yield the line of a finding and the lines around it, or only this line if they were already shown. If the lines
    cannot be read, yield the key of the finding."""
    found = read_excerpt(report, finding.at)
    if not found.lines:
        if key_path := shared.key_path(finding.at):
            yield unbroken(f"key {key_path}", 2, "dim")
        return
    key = (finding.at.source, found.start, len(found.lines))
    quoted = [
        (number, escape_controls(source.rstrip("\r\n")).replace("\n", "\\n").expandtabs(4))
        for number, source in enumerate(found.lines, found.start)
        if number == finding.at.line or key not in shown_excerpts
    ]
    shown_excerpts.add(key)
    while quoted and not quoted[-1][1].strip() and quoted[-1][0] > finding.at.line:
        quoted.pop()
    size = len(str(found.end))
    room = width - size - 9
    if any(cell_len(source) > room for _, source in quoted):  # remove the common indentation first
        margin = min((len(source) - len(source.lstrip()) for _, source in quoted if source.strip()), default=0)
        quoted = [(number, source[margin:]) for number, source in quoted]
    for number, source in quoted:
        hit = number == finding.at.line
        text = cut(Text(source, "" if hit else "dim"), room * ROWS if hit else room)
        yield Line(Text.assemble(("▸ " if hit else "  ", "red"), (f"{number:>{size}} │ ", "dim"), text), 4, size + 5)


def fix(texts: list[str]) -> Iterator[Line]:
    """Yield how to fix a finding. Text to paste is never wrapped."""
    for text in texts:
        for number, (kind, part) in enumerate(split_code(text)):
            if kind == "prose":
                yield Line(Text.assemble(("Fix: " if not number else "", "dim"), part), 2, 2, keeps_code=True)
            else:
                yield from (unbroken(source.expandtabs(4), 6) for source in part.split("\n"))


def details(report: Report, alike: list[Result], width: int) -> Iterator[Line]:
    """Yield everything that the report contains about results that differ only in the resource."""
    result = alike[0]
    control = report.controls[result.control]
    yield Line(
        Text.assemble(
            (f"{label(report, result)}  ", f"bold {COLORS[result.status]}"),
            (result.control, "bold"),
            (
                f"   {AFTER_NUMBER[result.status]} · {ASPECT_NAMES[result.aspect]} · {section(report, result.control)}",
                "dim",
            ),
        ),
        0,
        2,
    )
    jobs = [job for member in alike for job in member.assumed_jobs or ()]
    yield Line(Text(add_condition(shared.plain_headline(report, result), jobs)), 2, 2)
    yield EMPTY
    yield from findings(report, result, set(), width, [one_line(member.subject) for member in alike])
    if result.status in ("fail", "waived", KNOWN):
        yield EMPTY
        yield from fix(shared.fixes(report, result))
    yield EMPTY
    if waiver := shared.describe_waiver(report, result):
        yield Line(Text.assemble(("Waiver: ", "dim"), waiver), 2, 2)
    if not result.enforced:
        yield Line(Text.assemble(("Advice: ", "dim"), "This control does not affect the exit code."), 2, 2)
    counted = f"{plural(control.population.count, 'resource')} ({one_line(control.population.how)})"
    counts = ", ".join(
        f"{number:,} {AFTER_NUMBER[status]}"
        for status, number in view.count_statuses(r for r in report.results if r.control == result.control).items()
    )
    yield Line(Text.assemble(("Evaluated: ", "dim"), f"{counted}: {counts}"), 2, 2)
    for member in alike:
        yield Line(Text.assemble(("Result ID: ", "dim"), member.identity), 2, 2)


def assumed_steps(report: Report, results: Iterable[Result]) -> list[Line]:
    """Return how to describe the unknown steps that are assumed to deploy in the jobs of these results."""
    jobs = {result.subject for result in results}
    texts = [
        one_line(each.describe()) for each in report.assumed if each.code == ASSUMED_DEPLOYMENT and each.subject in jobs
    ]
    assumed = [Line(Text.assemble(("Assumed: ", "yellow"), f"{text}."), 2, 2) for text in dict.fromkeys(texts)]
    return [EMPTY, *assumed] if assumed else []


def command_for(result: Result, explain: str) -> str:
    """Return the shell command that shows this result. `explain` is its beginning."""
    subject = one_line(result.subject)
    return f"{explain} {result.control} {'-- ' if subject.startswith('-') else ''}{shlex.quote(subject)}"
