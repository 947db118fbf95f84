"""The complete text report: the problems, the questions, and all other results. Results that repeat in many
repositories are shown once."""

from collections.abc import Iterator

from rich.text import Text

from auditor.analysis.postponed import find_omitted_controls
from auditor.model.control import SEVERITIES, Aspect, Key, Status
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import assumptions, changes, headings, imported, repeated, shared, view
from auditor.reports.common.priorities import Commands
from auditor.reports.common.problems import list_problems, select_due
from auditor.reports.common.questions import group_by_result
from auditor.reports.common.readiness import readiness_of
from auditor.reports.common.words import ASPECT_NAMES, CONFIRMED, KNOWN, one_line
from auditor.reports.text import (
    differences,
    finding,
    first_screen,
    heading,
    problems,
    questions,
    service_table,
    services,
)
from auditor.reports.text.lines import COLORS, EMPTY, Line, labeled, unbroken
from auditor.words import inflect, plural, shorten_list

_MOST_LABELS = 10
type _Labels = dict[Key, list[str]]
"""Result -> labels of its open questions."""


def lines(report: Report, width: int, commands: Commands) -> Iterator[Line]:
    """Yield the complete report. It begins with the four parts of the first screen."""
    table, ranked = readiness_of(report), list_problems(report)
    due = select_due(report, ranked)
    shown_excerpts: finding.ShownExcerpts = set()
    yield labeled("Services", headings.describe_services(report))
    yield from service_table.lines(report, width, is_whole=True)
    yield from (EMPTY, labeled("Problems", headings.describe_problems(report, ranked)))
    yield from problems.lines(report, due, width, shown_excerpts) if due else [EMPTY]
    yield from first_screen.closing(report, ranked, width, commands)
    if (comparison := changes.since_previous_run(report)) is not None:
        yield from (EMPTY, *differences.since_previous_run(report, comparison))
    yield EMPTY
    yield from heading.lines(report, table, width)
    yield from services.overview(report, width, commands.explain)
    yield from services.bases(report)
    yield from questions.complete(report)
    labels = {
        key: [each.label for each in own if each.question.state == "open"]
        for key, own in group_by_result(report).items()
    }
    omitted = find_omitted_controls(report)
    controls = [each for each in view.evaluated_controls(report) if each.id not in omitted]
    for status in ("error", "unknown"):
        for control in sorted(
            controls, key=lambda control: (not control.enforced, -SEVERITIES.index(control.definition.severity))
        ):
            selected = [result for result in control.results if result.status == status]
            if selected:
                yield EMPTY
                yield from _undecided(report, selected, width, shown_excerpts, labels)
    yield from _existing_lines(report)
    yield from _waived_lines(report)
    yield from _confirmed_lines(report)
    yield from _passed_lines(report, controls)
    yield from [EMPTY, *_imported_lines(report)] if report.imported else []
    yield from _not_evaluated_lines(report)
    yield from _identification(report)
    yield EMPTY
    yield from heading.outcome(report, due)


def _undecided(
    report: Report, results: list[Result], width: int, shown_excerpts: finding.ShownExcerpts, labels: _Labels
) -> Iterator[Line]:
    """Yield the errors or the unknown results of a control. Those with the same reasons or questions are grouped."""
    is_same = all(result.assumed_jobs == results[0].assumed_jobs for result in results)
    title = (shared.headline if is_same else shared.plain_headline)(report, results[0])
    yield from (problems.heading(report, results), Line(Text(title), 2, 2))

    def identify(same: list[Result]) -> object:
        first = same[0]
        if same[1:] or first.findings:
            return first.key
        reasons = labels.get(first.key, ()) if first.status == "unknown" else (first.about, *first.reasons)
        return tuple(reasons), bool(first.assumed_jobs)

    for number, groups in enumerate(
        group_by(repeated.group(report, view.merge_duplicates(results)), identify).values()
    ):
        alike = [same[0] for same in groups]
        subjects = [one_line(result.subject) for result in alike]
        yield from [EMPTY] if number else []
        yield from finding.condition(report, alike, title)
        if alike[0].status == "unknown" and not alike[0].findings:
            yield from (unbroken(subject, 2, "bold") for subject in subjects)
            yield from finding.description(alike[0]) if len(alike) == 1 else ()
            yield Line(Text(f"See {shorten_list(labels.get(alike[0].key, []), _MOST_LABELS)}."), 4, 2)
        else:
            yield from finding.findings(report, alike[0], shown_excerpts, width, subjects)
        yield from problems.repeats(report, groups[0])


def _list_resources(report: Report, results: list[Result]) -> str:
    """Return the resources of the results. If they are in many repositories, return examples."""
    names = [result.subject for result in results]
    return repeated.examples(names) if repeated.is_widespread(report, results) else ", ".join(map(one_line, names))


def _entry(label: str, style: str, control: str, resources: str, note: str) -> Line:
    """Return the line of an existing finding or a waiver."""
    return Line(Text.assemble((f"{label:<12}", style), (control, "bold"), f"  {resources}   ", (note, "dim")), 0, 12)


def _existing_lines(report: Report) -> Iterator[Line]:
    """Yield the existing findings, one line for each control and date, and the number of fixed findings in the
    baseline."""
    existing = [result for result in report.results if result.status == KNOWN]
    groups = group_by(existing, lambda result: (result.control, "; ".join(shared.reasons(report, result)).lower()))
    if groups:
        yield EMPTY
    for (control, since), results in groups.items():
        yield _entry("○ existing", "magenta", control, _list_resources(report, results), since)
    if mended := sum(entry.state == "mended" for entry in report.known):
        yield EMPTY
        subject = plural(mended, "finding of the baseline is fixed", "findings of the baseline are fixed")
        yield Line(Text(f"{subject}. To remove {inflect(mended, 'it', 'them')}, run auditor baseline --update."), 0, 2)


def _waived_lines(report: Report) -> Iterator[Line]:
    """Yield the waived findings, one line for each control and waiver, and the waivers without effect."""
    waived = [result for result in report.results if result.status == "waived"]
    groups: dict[tuple[str, int], list[Result]] = {}
    for result in waived:
        if result.waiver is not None:
            groups.setdefault((result.control, result.waiver), []).append(result)
    if groups or report.waivers:
        yield EMPTY
    for (control, index), results in groups.items():
        waiver = report.waivers[index]
        terms = (
            f"expires {one_line(waiver.expires)}, approved by {one_line(waiver.approved_by)} according to auditor.yaml"
        )
        yield _entry("◇ waived", "magenta", control, _list_resources(report, results), terms)
    used = {result.waiver for result in waived}
    unread = {(each.control, each.subject) for each in report.results if each.status in ("unknown", CONFIRMED)}
    for index, waiver in enumerate(report.waivers):
        if index not in used:
            is_needed = any((waiver.control, subject) in unread for subject in waiver.matched)
            note = f"{one_line(waiver.state)}, {'for runs that can read more' if is_needed else 'covers no finding'}"
            yield _entry("  waiver", "dim", one_line(waiver.control), shared.waived_resources(waiver), note)


def _confirmed_lines(report: Report) -> Iterator[Line]:
    """Yield the results that rest on confirmations, one line for each control."""
    groups = group_by(
        (result for result in report.results if result.status == CONFIRMED), lambda result: result.control
    )
    yield from [EMPTY] if groups else []
    for control, results in groups.items():
        yield _entry("✓ confirmed", "green", control, _list_resources(report, results), "not tested")


def _passed_lines(report: Report, controls: list[view.EvaluatedControl]) -> Iterator[Line]:
    """Yield a line for each passed or not applicable resource, or one for all if they are in many repositories."""
    yield EMPTY
    is_shortened = False
    for control in controls:
        listed = [result for result in control.results if result.status in ("pass", "not_applicable")]
        aspects_by_resource: dict[tuple[Status, str], list[Aspect]] = {}
        for same in repeated.group_by(
            report, listed, lambda r: (r.status, r.process, shared.is_unobserved(r), bool(r.assumed_jobs))
        ):
            label = shared.resource_label(same[0])
            if len(same) > 1:
                label += f" and {len({result.subject for result in same}) - 1:,} more"
                is_shortened = True
            aspects_by_resource.setdefault((same[0].status, label), []).extend(dict.fromkeys(r.aspect for r in same))
        for (status, subject), aspects in aspects_by_resource.items():
            both = f"   {' · '.join(ASPECT_NAMES[aspect] for aspect in aspects)}" if len(aspects) > 1 else ""
            yield Line(
                Text.assemble(
                    (f"{finding.status_label(status):<11} ", COLORS[status]), f"{control.id}  {subject}", (both, "dim")
                ),
                0,
                12,
            )
    if is_shortened:
        yield Line(Text(repeated.SEE_ALL, "dim"), 0, 2)


def _imported_lines(report: Report) -> Iterator[Line]:
    """Yield the findings of other tools."""
    for run in report.imported:
        yield Line(
            Text.assemble(("Imported: ", "bold"), f"{imported.describe(run)}, without effect on the exit code"), 0, 2
        )
        for each in run.findings:
            location = (f"{one_line(each.location)}  " if each.file else "", "cyan")
            rule = (one_line(each.rule), "bold")
            yield Line(Text.assemble(f"{each.level:<7}  ", location, rule, f"  {one_line(each.message)}"), 2, 9)


def _not_evaluated_lines(report: Report) -> Iterator[Line]:
    """Yield the number of controls that were not evaluated, by reason."""
    if systems := assumptions.describe_job_controls(report):
        yield EMPTY
        names = ", ".join(assumptions.list_job_controls(report))
        yield Line(Text.assemble((f"Not evaluated: {systems}", "bold"), f": {names}."), 0, 2)
    groups = view.group_not_evaluated(report)
    if not groups:
        return
    evaluated, total = shared.count_evaluated(report)
    yield EMPTY
    has_parts = any(report.controls[name].assessed for group in groups for name, _ in group.controls)
    title = (
        f"Not evaluated: {plural(total - evaluated, 'control')}{', and parts of other controls' if has_parts else ''}"
        if total > evaluated
        else "Not evaluated: parts of controls"
    )
    yield Line(Text.assemble((title, "bold"), ". Run auditor doctor to see what is missing."), 0, 2)
    for group in groups:
        yield Line(Text(f"{group.count:>3}  {group.reason}"), 2, 5)


def _identification(report: Report) -> Iterator[Line]:
    """Yield the hashes of evidence, policies and configuration, and the engine, so that people can tell two reports
    apart."""
    hashes = [
        ("evidence", report.evidence_sha256),
        ("policies", report.policies_sha256),
        ("configuration", report.configuration_sha256),
    ]
    engine = [
        f"{key} {value[:12]}" if key.endswith("sha256") else value
        for key, value in report.engine.items()
        if key not in ("name", "wheel")
    ]
    digests = [f"{name} {one_line(value)[:12]}" for name, value in hashes if value]
    yield EMPTY
    yield Line(
        Text("   ".join([*digests, one_line(f"engine {report.engine.get('name', '')} {' '.join(engine)}")]), "dim")
    )
