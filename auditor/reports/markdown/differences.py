"""The Markdown page of a comparison. Its folded details list all regressions by cause, and the other differences."""

from collections.abc import Iterator, Mapping
from textwrap import indent

from msgspec.structs import replace

from auditor.model.comparison import Comparison, Difference, Edit, SettingChange
from auditor.model.control import Key
from auditor.model.report import Report, Result
from auditor.reports.common import causes, change_answer, change_entries, changes
from auditor.reports.common.change_entries import Entry
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.shared import fixes, short_reasons, web_url
from auditor.reports.common.words import sentences
from auditor.reports.markdown import change_summary, services
from auditor.reports.markdown.escaping import code, code_block, link, text
from auditor.reports.markdown.page import (
    LONGEST,
    MOST_NAMES,
    Section,
    fit_sections,
    how_to_fix,
    linked_location,
    prose,
)
from auditor.words import capitalize, inflect, more_lines, plural, shorten, shorten_list

_MOST_DISABLED = 20
"""Maximum number of disabled checks that are listed for a changed setting."""
_MOST_RESULTS = 20
"""Maximum number of results that are listed for a cause."""
_MOST_FINDINGS = 10
"""Maximum number of findings of a regression."""


def page(report: Report, comparison: Comparison, audit_sections: list[Section]) -> str:
    """Return the page. `audit_sections` are the sections of an audit, which follow if all results were requested."""
    if change_answer.is_harmless(comparison):
        return fit_sections(change_summary.harmless_line(report, comparison), audit_sections)
    current = changes.results_by_key(report)
    entries = change_entries.find(report, comparison)
    details = [
        f"\n{block}" for number, entry in enumerate(entries, 1) for block in _details(report, number, entry, current)
    ]
    in_entries = {id(entry.cause.cause) for entry in entries if entry.cause is not None}
    explained, _ = causes.split(comparison)
    moved = {difference.key for one in explained if one.cause.fix for difference in one.differences}
    by_upgrade = [one for one in comparison.differences if one.upgrade == "only"]
    moved.update(one.key for one in by_upgrade)
    listed = [one for one in comparison.differences if not one.is_regression and one.key not in moved]
    accepted = changes.list_acceptances(comparison)[change_summary.MOST_ACCEPTED :]
    sections = [
        Section(
            "More waivers and confirmations in this change", [f"- {text(shorten(one, LONGEST))}" for one in accepted]
        ),
        Section("All causes with their findings and fixes", details, count=len(entries)),
        Section("Fewer people are needed to change production", services.fewer_people(report, comparison)),
        Section("Changes to the audit configuration", [_setting(setting) for setting in comparison.settings]),
        Section(
            "Changed rules and other causes",
            [f"- {_cause(one)}" for one in explained if id(one.cause) not in in_entries],
        ),
        Section(
            "Only because of the version of auditor", [_line_with_reason(report, one, current) for one in by_upgrade]
        ),
        Section("Fixed", [_line(one) for one in listed if one.shown_as == "fixed"]),
        Section("Other differences", [_line(one) for one in listed if one.shown_as != "fixed"]),
        *audit_sections,
    ]
    head = change_summary.head(report, comparison, entries)
    return fit_sections(head, [section for section in sections if section.entries])


def _details(report: Report, number: int, entry: Entry, current: Mapping[Key, Result]) -> list[str]:
    """Return the paths and regressions of a cause. Each block can be left out if the page is too long."""
    cause = entry.cause if entry.cause is not None and (entry.cause.differences or not entry.differences) else None
    blocks = [_cause(cause)] if cause is not None else []
    if entry.losses:
        title, message, fix, example = change_marks.describe_losses(report, entry.losses)
        blocks.append(f"**{prose(title)}.** {prose(message)}")
        blocks += [f"{prose(fix)}\n\n{code_block(example)}"] * bool(fix)
    for service, opened in entry.paths[:_MOST_RESULTS]:
        path = service.paths[opened.path]
        blocks.append(
            f"**New path** at {linked_location(report, opened.at or path.at)}: {text(shorten(path.summary, LONGEST))}"
        )
    blocks += [] if cause is not None and cause.is_summarized else _regressions(report, entry.differences, current)
    return [f"### Cause {number}\n\n{blocks[0]}", *blocks[1:]] if blocks else []


def since_previous_run(report: Report, comparison: Comparison) -> list[Section]:
    """Return a section with the differences from the previous run by cause, for the page of an audit."""
    current = changes.results_by_key(report)

    def line(difference: Difference) -> str:
        return _line_with_reason(report, difference, current)

    entries, others = causes.split(comparison)
    lines = services.fewer_people(report, comparison)
    for entry in entries:
        listed = [] if entry.is_summarized else entry.differences
        more = more_lines(len(listed) - _MOST_RESULTS, "  - ", commas=False)
        lines.append("\n".join([f"- {_cause(entry)}", *(f"  {line(one)}" for one in listed[:_MOST_RESULTS]), *more]))
    lines += map(line, others.differences)
    return [Section(f"New since {text(changes.previous_run(comparison))}", lines)] if lines else []


def _cause(entry: causes.Explained) -> str:
    """Return a cause with its link, its effect and its fix, on one line."""
    cause = entry.cause
    label = "" if cause.kind == "unknown" else f"**{causes.label(cause)}:** "
    url = web_url(causes.url(cause))
    page = f" ({link('commit' if cause.commit else 'details', url)})" if url else ""
    counts = ", ".join(changes.count_differences(entry.differences)) or "No result changed"
    fix = f" Fix: {text(shorten(cause.fix, LONGEST))}" if cause.fix else ""
    return f"{label}{text(shorten(causes.describe(cause), LONGEST))}{page}. {counts}.{fix}"


def _regressions(report: Report, differences: list[Difference], current: Mapping[Key, Result]) -> list[str]:
    """Return regressions with all details."""
    wrong = changes.group_repeated(report, differences, current, by_severity=False)
    return [
        _regression(report, merged[0]) if len(merged) == 1 else _format_unknown_results(report, merged)
        for merged in changes.merge_unknown(report, wrong)
    ]


def _regression(report: Report, group: list[tuple[Difference, Result | None]]) -> str:
    """Return a regression with all affected resources."""
    difference, result = group[0]
    control = report.controls.get(difference.control)
    title = (
        f"**{control.severity.capitalize()}: {text(changes.title(report, difference, result))}** "
        if control is not None
        else ""
    )
    advice = ", advice" if control is not None and not control.enforced else ""
    subjects = shorten_list([code(shorten(member.subject, LONGEST)) for member, _ in group], MOST_NAMES)
    lines = [
        f"{title}{code(difference.control)} ({changes.describe_type(difference)}{advice})\n",
        *_finding_lines(report, difference, result),
        *(services.steps(report, result) if result is not None else []),
        f"  - {inflect(len(group), 'Resource')}: {subjects}",
        *(f"  - Cause: {change}" for change in _changed_evidence(difference)),
    ]
    if result is not None and result.status == "fail":
        lines += ["\n" + indent(how_to_fix(fix), "  ") for fix in fixes(report, result)]
    return "\n".join(lines)


def _format_unknown_results(report: Report, groups: list[changes.Group]) -> str:
    """Return new unknown results of several controls that have the same reason."""
    difference, result = groups[0][0]
    controls = changes.count_by_control(groups)
    severity = report.controls[difference.control].severity.capitalize()
    summary = f"{plural(sum(controls.values()), 'new unknown result')} of {plural(len(controls), 'control')}"
    gaps = changes.causes(report, result) if result is not None else []
    explanation = sentences(text for cause in gaps for text in (cause.reason, cause.hint))
    location = f"{linked_location(report, difference.at)}: " if difference.at is not None else ""
    names = [f"{code(name)} ({number})" if number > 1 else code(name) for name, number in controls.items()]
    return f"**{severity}: {summary}**\n\n- {location}{text(shorten(explanation, LONGEST))}\n  - Controls: {', '.join(names)}"


def _changed_evidence(difference: Difference) -> list[str]:
    """Return what changed in the evidence. Empty if the edited line is known, because that line is the cause."""
    facts = () if isinstance(difference.edit, Edit) else difference.facts
    return list(dict.fromkeys(fact.describe(lambda value: code(shorten(value, LONGEST))) for fact in facts))


def _finding_lines(report: Report, difference: Difference, result: Result | None) -> Iterator[str]:
    """Yield each finding with its location. The location of the first finding is the line that the change edits."""
    if result is None:
        yield f"- {text(difference.why or changes.describe_type(difference))}"
        return
    if result.status != "fail":
        location = f"{linked_location(report, difference.at)}: " if difference.at is not None else ""
        yield f"- {location}{text(shorten(' '.join(short_reasons(report, result)), LONGEST))}"
        return
    findings = changes.with_new_findings(result, difference).findings
    for finding in findings[:_MOST_FINDINGS]:
        changed = difference.at if finding is findings[0] else None
        where = linked_location(report, changed or finding.at, "" if changed else finding.object_id)
        yield f"- {where}: {text(shorten(finding.message, LONGEST))}"
    yield from more_lines(len(findings) - _MOST_FINDINGS, "- ", commas=False)


def _setting(setting_change: SettingChange) -> str:
    """Return a change to the audit configuration with the checks that it disables."""
    sign = "❌ " if changes.weakens(setting_change) else ""
    lines = [f"- {sign}{code(setting_change.file)} {text(shorten(changes.describe_setting(setting_change), LONGEST))}"]
    lines += [
        f"  - Disables: {text(shorten(switched, LONGEST))}" for switched in setting_change.switches_off[:_MOST_DISABLED]
    ]
    return "\n".join([*lines, *more_lines(len(setting_change.switches_off) - _MOST_DISABLED, "  - ", commas=False)])


def _line_with_reason(report: Report, difference: Difference, current: Mapping[Key, Result]) -> str:
    reason = changes.describe_change(report, difference, current.get(difference.key))
    return _line(replace(difference, why=shorten(reason, LONGEST)))


def _line(difference: Difference) -> str:
    reason = f": {text(difference.why)}" if difference.why else ""
    name = changes.describe_type(difference)
    return f"- {capitalize(name)}: {code(difference.control)} {code(shorten(difference.subject, LONGEST))}{reason}"
