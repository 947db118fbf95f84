"""The differences from an older report, with the changes that caused them."""

from collections import Counter
from collections.abc import Iterator

import msgspec
from rich.text import Text

from auditor.model.comparison import FAILING, SHOWN_WITH_FINDINGS, Comparison, Difference
from auditor.model.report import Report, Result
from auditor.reports.common import causes, change_entries, changes, repeated, shared
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text import change_summary, finding, services
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.words import and_more, more_lines, plural

MOST_RESULTS = 20
"""Maximum number of results of each type that are shown with all details. Of the others, only the resource is shown."""


def lines(report: Report, comparison: Comparison, width: int, *, verbose: bool = True) -> Iterator[Line]:
    """Yield the comparison. Without `verbose`, a proposed change is summarized, and each improvement has only one line."""
    entries = change_entries.find(report, comparison)
    if comparison.of_change and not verbose:
        yield from change_summary.lines(report, comparison, entries, width)
        return
    yield from change_summary.opening(report, comparison)
    yield Line(Text(changes.basis(report, comparison), "dim"), 0, 2)
    if comparison.fewer_people:
        yield EMPTY
        yield from services.fewer_people(report, comparison, len(comparison.fewer_people) if verbose else MOST_RESULTS)
    for setting in comparison.settings:
        yield EMPTY
        yield Line(Text.assemble((f"{one_line(setting.file)}  ", "bold"), changes.describe_setting(setting)), 0, 2)
        for switched in setting.switches_off[:MOST_RESULTS]:
            yield Line(Text(f"disables  {one_line(switched)}"), 2, 20)
        for line in more_lines(len(setting.switches_off) - MOST_RESULTS, commas=False):
            yield Line(Text(line), 2, 2)
    yield from change_summary.acceptances(comparison)
    for losses in change_marks.group_losses(comparison):
        yield from _loss_lines(change_marks.describe_losses(report, losses))
    shown_excerpts: finding.ShownExcerpts = set()
    counts: Counter[str] = Counter()
    current = changes.results_by_key(report, comparison.differences)
    explained, others = causes.split(comparison)
    places = {id(entry.cause.cause): number for number, entry in enumerate(entries) if entry.cause is not None}
    for entry in sorted(explained, key=lambda one: (one.is_upgrade, places.get(id(one.cause), len(entries)))):
        yield EMPTY
        yield from _cause_lines(entry)
        if entry.is_summarized and not verbose:
            yield _summary(entry)
            continue
        differences = entry.differences
        if entry.is_upgrade and not verbose:
            differences = [member for member in differences if member.change in FAILING]
        if entry.cause.kind != "unknown" and len({fact for member in differences for fact in member.facts}) == 1:
            differences = [msgspec.structs.replace(member, facts=[]) for member in differences]  # the cause states it
        groups = changes.group_repeated(report, differences, current)
        yield from _groups(report, groups, width, shown_excerpts, counts, verbose=verbose)
        if omitted := len(entry.differences) - len(differences):
            yield EMPTY
            yield Line(Text(f"and {plural(omitted, 'other result')}. To list them, add -v.", "dim"), 0, 2)
    remaining = changes.differences_by_key(others)
    for found in entries:
        for service, opened in found.paths:
            path = service.paths[opened.path]
            where = shared.evidence_location(report, opened.at or path.at)
            yield EMPTY
            yield Line(Text.assemble(("New path: ", "bold"), one_line(path.summary), (f"   {where}", "cyan")), 0, 2)
        regressions = [remaining.pop(one.key) for one in found.differences if one.key in remaining]
        groups = changes.group_repeated(report, regressions, current, by_severity=False)
        yield from _groups(report, groups, width, shown_excerpts, counts, verbose=verbose)
    groups = changes.group_repeated(report, remaining.values(), current)
    yield from _groups(report, groups, width, shown_excerpts, counts, verbose=verbose)


def _loss_lines(loss: change_marks.LossText) -> Iterator[Line]:
    """Yield lost evidence with its cause and its fix."""
    yield from (EMPTY, Line(Text.assemble(("? ", "bold yellow"), (loss.title, "bold")), 0, 2))
    yield Line(Text(loss.message), 2)
    if loss.fix:
        yield Line(Text.assemble(("= ", "bold green"), loss.fix), 2, 2, keeps_code=True)
    yield from (unbroken(line, 6, "green") for line in escape_controls(loss.example).splitlines())


def _cause_lines(entry: causes.Explained) -> Iterator[Line]:
    """Yield a cause with its link and its fix."""
    cause = entry.cause
    label = "" if cause.kind == "unknown" else f"{causes.label(cause)}: "
    yield Line(
        Text.assemble(
            (label, "bold red" if cause.weakens and not entry.is_upgrade else "bold"), causes.describe(cause)
        ),
        0,
        2,
    )
    if link := shared.web_url(causes.url(cause)):
        yield unbroken(link, 2)
    if cause.fix:
        yield Line(Text.assemble(("Fix: ", "dim"), one_line(cause.fix)), 2, 2, keeps_code=True)


def _summary(entry: causes.Explained) -> Line:
    counts = ", ".join(changes.count_differences(entry.differences))
    return Line(Text(f"{counts}. To list them, add -v." if counts else "No result changed.", "dim"), 2, 2)


def _groups(
    report: Report,
    groups: list[changes.Group],
    width: int,
    shown_excerpts: finding.ShownExcerpts,
    counts: Counter[str],
    *,
    verbose: bool,
) -> Iterator[Line]:
    """Yield differences. `counts` contains how many of each type were shown before."""
    seen: set[str] = set()
    for merged in [[group] for group in groups] if verbose else changes.merge_unknown(report, groups):
        group = merged[0]
        difference, result = group[0]
        if len(merged) > 1 and result is not None:
            yield EMPTY
            yield from _unknown_lines(report, result, merged)
            continue
        is_first = difference.change not in seen
        seen.add(difference.change)
        counts[difference.change] += 1
        shown = group[:1] if changes.is_widespread(report, group) else group
        others = _other_resources(group[len(shown) :])
        if (
            difference.change in SHOWN_WITH_FINDINGS
            and result is not None
            and (verbose or counts[difference.change] <= MOST_RESULTS)
        ):
            yield EMPTY
            yield from _details(report, result, [member for member, _ in shown], width, shown_excerpts)
            yield from others
            continue
        if is_first:
            yield EMPTY
        yield from (_line(member) for member, _ in shown)
        yield from others


def _other_resources(group: changes.Group) -> Iterator[Line]:
    """Yield examples of the resources that repeat a difference, if there are any."""
    if names := [difference.subject for difference, _ in group]:
        sentence = f"The same applies to {plural(len(names), 'other resource')}: {repeated.examples(names)}."
        yield Line(Text.assemble((sentence, "bold"), " To list all differences, use `--format json`."), 2, 2)


def since_previous_run(report: Report, comparison: Comparison) -> Iterator[Line]:
    """Yield the differences from the previous run by cause, one line each."""
    since = changes.previous_run(comparison)
    if not (comparison.differences or comparison.causes or comparison.fewer_people):
        yield Line(Text(f"Nothing is new since {since}.", "dim"), 0, 2)
        return
    yield Line(Text.assemble((f"New since {since}: ", "bold"), f"{changes.headlines(comparison)[0]}."), 0, 2)
    yield from services.fewer_people(report, comparison, len(comparison.fewer_people))
    current = changes.results_by_key(report, comparison.differences)
    entries, others = causes.split(comparison)
    entries.sort(key=lambda entry: entry.is_upgrade)
    for entry in entries:
        yield from _cause_lines(entry)
        groups = changes.group_repeated(report, entry.differences, current)
        yield from _short_lines(report, groups, 2, causes.describe(entry.cause))
    yield from _short_lines(report, changes.group_repeated(report, others.differences, current), 0)


def _short_lines(report: Report, groups: list[changes.Group], indent: int, cause: str = "") -> Iterator[Line]:
    """Yield one line for each group. An unknown result does not repeat the `cause` above it."""
    for group in groups:
        difference, result = group[0]
        others = and_more(len(group) - 1)
        reason = one_line(changes.describe_change(report, difference, result))
        if cause and difference.after == "unknown" and reason.startswith(cause):
            reason = ""
        yield _line(msgspec.structs.replace(difference, subject=difference.subject + others, why=reason), indent)


def _unknown_lines(report: Report, result: Result, groups: list[changes.Group]) -> Iterator[Line]:
    """Yield new unknown results of several controls that have the same reason."""
    controls = changes.count_by_control(groups)
    summary = f"{plural(sum(controls.values()), 'new unknown result')} of {plural(len(controls), 'control')}"
    yield Line(Text(f"{finding.label(report, result)}  {summary}", f"bold {COLORS[result.status]}"), 0, 2)
    yield from finding.causes([msgspec.structs.replace(cause, missing="") for cause in changes.causes(report, result)])
    names = ", ".join(f"{name} ({number})" if number > 1 else name for name, number in controls.items())
    yield Line(Text.assemble(("Controls: ", "dim"), names), 2, 2)
    yield Line(Text("To list the resources, add -v.", "dim"), 2, 2)


def _details(
    report: Report, result: Result, alike: list[Difference], width: int, shown_excerpts: finding.ShownExcerpts
) -> Iterator[Line]:
    """Yield a finding with all its details. `alike` contains the differences that have it and differ only in the
    resource."""
    difference = alike[0]
    label = finding.label(report, result)
    yield Line(
        Text.assemble(
            (f"{label}  ", f"bold {COLORS[result.status]}"),
            (difference.control, "bold"),
            (f"   {changes.describe_type(difference)}", "dim"),
        ),
        0,
        2,
    )
    yield Line(Text(changes.title(report, difference, result), "dim"), 2, 2)
    yield from finding.findings(
        report,
        changes.with_new_findings(result, difference),
        shown_excerpts,
        width,
        [one_line(member.subject) for member in alike],
        fields=False,
    )
    yield from _facts(report, difference)
    if result.status == "fail":
        yield from finding.fix(shared.fixes(report, result))


def _facts(report: Report, difference: Difference) -> Iterator[Line]:
    """Yield the changed facts and the changed line."""
    for fact in difference.facts:
        yield Line(Text.assemble(("Cause: ", "dim"), fact.describe(one_line)), 2, 2)
    if difference.at is not None:
        yield Line(Text.assemble(("Changed line: ", "dim"), shared.evidence_location(report, difference.at)), 2, 2)


def _line(difference: Difference, indent: int = 0) -> Line:
    """Return one line with the type of change, the control and the resource."""
    color = "red" if difference.is_regression else "green" if difference.shown_as == "fixed" else "dim"
    reason = f"   {one_line(difference.why)}" if difference.why else ""
    return Line(
        Text.assemble(
            (f"{changes.describe_type(difference):<19} ", color),
            (difference.control, "bold"),
            f"  {one_line(difference.subject)}",
            (reason, "dim"),
        ),
        indent,
        20,
        keeps_code=difference.is_question,
    )
