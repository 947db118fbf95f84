"""The regressions of a change as annotations, one for each line. Used in the log of a workflow and in a check run."""

from collections.abc import Iterator, Mapping
from typing import Literal

from msgspec.structs import replace

from auditor.model.comparison import FAILING, Comparison, Difference, Edit, FewerPeople, LostEvidence, SettingChange
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.facts.services import ProductionPath
from auditor.model.place import At
from auditor.model.record import Record
from auditor.model.report import Report, Result
from auditor.reports.common import assumptions, change_entries, changes, services
from auditor.reports.common.fallback_locations import FileLocation, FileLocator
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.shared import fixes, headline, short_reasons
from auditor.reports.common.words import escape_workflow_commands, one_line, sentences, split_code
from auditor.words import and_more, inflect, more_lines, plural, shorten, shorten_list

Level = Literal["error", "warning", "notice"]
ORDER: tuple[Level, ...] = ("error", "warning", "notice")
LONGEST = 1_000
"""Maximum number of characters of a line in an annotation."""
LEVELS: dict[str, Level] = {"critical": "error", "high": "error", "medium": "warning", "low": "notice"}
"""Severity -> level of its annotations."""
_MOST_NAMES = 5
"""Maximum number of resources or disabled checks that an annotation lists."""
_MOST_FIX_LINES = 15
"""Maximum number of lines of a fix."""


class Annotation(Record, frozen=True, kw_only=True):
    """An annotation on one line of a file."""

    level: Level
    path: str
    """Path from the root of the repository. Empty if the annotation belongs to no file."""
    line: int
    column: int = 0
    title: str
    text: str
    """Message, which can have several lines."""


def annotate(report: Report, comparison: Comparison) -> list[Annotation]:
    """Return the annotations in the order of their causes. The first line of each cause and all critical findings come
    before further lines, because GitHub shows only ten annotations of each type."""
    locator = FileLocator(report)
    fewer = {entry.service: entry for entry in comparison.fewer_people}
    results = changes.results_by_key(report, comparison.differences)
    lines: dict[tuple[str, int], list[Annotation]] = {}
    urgent: set[tuple[str, int]] = set()
    for entry in change_entries.find(report, comparison):
        found = [(_annotate_setting(setting), False) for setting in entry.settings]
        found += [(_annotate_losses(report, comparison, locator, entry.losses), False)] if entry.losses else []
        found += _annotate_differences(report, locator, entry, results, fewer)
        annotated = {(annotation.path, annotation.line) for annotation, _ in found}
        for service, opened in entry.paths:
            path = service.paths[opened.path]
            is_cause = path.most or comparison.exit_code == 3  # the new question can be about a permission only
            annotation = _annotate_path(locator, path, opened.at) if is_cause else None
            if annotation is not None and (annotation.path, annotation.line) not in annotated:
                annotated.add((annotation.path, annotation.line))
                found.append((annotation, False))
        for number, (annotation, is_critical) in enumerate(found):
            lines.setdefault((annotation.path, annotation.line), []).append(annotation)
            urgent |= {(annotation.path, annotation.line)} if is_critical or not number else set()
    for lower in fewer.values():
        annotation = _annotate_fewer(report, locator, lower)
        lines.setdefault((annotation.path, annotation.line), []).append(annotation)
    annotations = [_join(lines[line]) for line in sorted(lines, key=lambda line: line not in urgent)]
    return sorted(annotations, key=lambda annotation: ORDER.index(annotation.level))


def _annotate_differences(
    report: Report,
    locator: FileLocator,
    cause: change_entries.Entry,
    results: Mapping[Key, Result],
    fewer: dict[str, FewerPeople],
) -> Iterator[tuple[Annotation, bool]]:
    """Yield the annotation of each group, and whether it is critical. Lower numbers that they state are removed from
    `fewer`. A finding that the fix of another one resolves is on the line of that finding, without a second fix."""
    for group in changes.group_alike(report, cause.differences, results, by_severity=False):
        difference, result = group[0]
        entry = fewer.pop(difference.subject, None) if difference.control == PEOPLE_CONTROL else None
        location = _locate(locator, difference, result)
        elsewhere = location.real_location if location else ""
        is_resolved = all(member.key in cause.resolved_by for member, _ in group)
        if is_resolved:
            own, first = location, cause.resolved_by[difference.key]
            location = _locate(locator, first, results.get(first.key))
            elsewhere = elsewhere or (f"{own.path}:{own.at.line}" if own and own != location else "")
        path, at = (location.path, location.at) if location else ("", At(source=""))
        annotation = Annotation(
            level=_level(report, difference),
            path=path,
            line=max(at.line, 1),
            column=max(at.column, 0),
            title=difference.control,
            text=_describe(
                report,
                difference,
                result,
                [member.subject for member, _ in group],
                elsewhere,
                _describe_fewer(report, entry) if entry is not None else "",
                has_fix=not is_resolved,
            ),
        )
        control = report.controls.get(difference.control)
        yield annotation, difference.change in FAILING and control is not None and control.severity == "critical"


def _annotate_path(locator: FileLocator, path: ProductionPath, at: At | None) -> Annotation | None:
    """Return the annotation of the line that opened a path. None if the line is unknown."""
    location = locator.in_repository(at) if at is not None else None
    if location is None:
        return None
    verb = "opens" if path.most else "may open"
    text = f"This line {verb} a path to production.\n{shorten(one_line(path.summary), LONGEST)}"
    return Annotation(
        level="warning",
        path=location.path,
        line=max(location.at.line, 1),
        title=PEOPLE_CONTROL,
        text=escape_workflow_commands(text),
    )


def _join(group: list[Annotation]) -> Annotation:
    """Join the annotations of one line, the worst first. A finding that several controls have is written once."""
    group = sorted(group, key=lambda annotation: ORDER.index(annotation.level))
    worst = group[0]
    if len(group) == 1:
        return worst
    title = worst.title + and_more(len(group) - 1, commas=False)
    texts, messages = [worst.text], set(worst.text.split("\n")[1:2])
    for annotation in group[1:]:
        risk, _, details = annotation.text.partition("\n")
        message, *rest = details.split("\n")
        texts.append("\n".join([f"{annotation.title}: {risk}", *([] if message in messages else [message]), *rest]))
        messages.add(message)
    return replace(worst, title=title, text="\n\n".join(texts))


def _locate(locator: FileLocator, difference: Difference, result: Result | None) -> FileLocation | None:
    """Return the line that the change edits; else that of the finding or of a changed fact; else a file that can have
    the annotation."""
    reduced = changes.with_new_findings(result, difference) if result is not None else None
    locations = [finding.at for finding in reduced.findings[:1]] if reduced is not None else []
    for at in (difference.at, *locations, *(fact.at for fact in difference.facts)):
        if at is not None and (inside := locator.in_repository(at)):
            return inside
    return locator.locate(reduced) if reduced is not None else locator.fallback()


def _level(report: Report, difference: Difference) -> Level:
    """Return `notice` for advice, the level of the severity for a new finding, and `warning` for any other
    regression."""
    control = report.controls.get(difference.control)
    if control is None or not control.enforced:
        return "notice"
    return LEVELS[control.severity] if difference.change in FAILING else "warning"


def _describe(
    report: Report,
    difference: Difference,
    result: Result | None,
    subjects: list[str],
    real_location: str,
    own_message: str,
    *,
    has_fix: bool,
) -> str:
    """Return one line each for the risk, the first finding, its resources, its location and the changed fact, followed
    by the fix. `real_location` is the location of the evidence if the annotation is at another one.
    `own_message` replaces the finding, unless it is empty."""
    name = changes.describe_type(difference).capitalize()
    risk, message = name, difference.why
    if result is not None:
        failed = difference.change in FAILING
        risk = headline(report, result) if failed else f"{name}: {headline(report, result)}"
        new = changes.with_new_findings(result, difference).findings
        message = new[0].message if new else " ".join(short_reasons(report, result))
        message = sentences([message, f"And {plural(len(new) - 1, 'more finding')}."]) if len(new) > 1 else message
    label = inflect(len(subjects), "Resource")
    lines = [sentences([risk]), own_message or message, f"{label}: {shorten_list(subjects, _MOST_NAMES)}"]
    lines += filter(None, [assumptions.describe_result(report, result) if result is not None else ""])
    lines += [f"Location: {real_location}"] if real_location else []
    facts = [] if isinstance(difference.edit, Edit) else difference.facts[:1]  # the edited line is the cause
    lines += [f"Cause: {fact.describe(one_line)}" for fact in facts]
    lines = [shorten(one_line(line), LONGEST) for line in lines]
    if has_fix and result is not None and result.status == "fail":
        lines += _fix_lines(fixes(report, result)[0])
    return escape_workflow_commands("\n".join(lines))


def _fix_lines(fix: str) -> list[str]:
    """Return the lines of a fix, with text to paste."""
    lines = [shorten(line, LONGEST) for _, text in split_code(f"How to fix it: {fix}") for line in text.split("\n")]
    return [*lines[:_MOST_FIX_LINES], "…"] if len(lines) > _MOST_FIX_LINES else lines


def _describe_fewer(report: Report, entry: FewerPeople) -> str:
    return f"{one_line(entry.service)}: {services.describe_fewer(report, entry)}"


def _annotate_fewer(report: Report, locator: FileLocator, entry: FewerPeople) -> Annotation:
    """Return a notice for a service that needs fewer people, but has no new finding."""
    location = locator.in_repository(entry.at) or locator.fallback()
    lines = ["Fewer people are needed to change production. This is no regression.", _describe_fewer(report, entry)]
    lines += filter(None, [assumptions.describe_systems([report.services[entry.service]])])
    return Annotation(
        level="notice",
        path=location.path if location else "",
        line=max(location.at.line, 1) if location else 1,
        title=PEOPLE_CONTROL,
        text=escape_workflow_commands("\n".join(shorten(line, LONGEST) for line in lines)),
    )


def _annotate_losses(
    report: Report, comparison: Comparison, locator: FileLocator, losses: list[LostEvidence]
) -> Annotation:
    """Return the annotation of lost evidence. It is in the fallback file, because a deleted file cannot have one."""
    title, message, fix, example = change_marks.describe_losses(report, losses)
    cells = {(loss.service, loss.prerequisite) for loss in losses}
    marks = [mark for mark in comparison.marks or () if (mark.service, mark.prerequisite) in cells]
    lines = [f"{title}.", message, *change_marks.describe_marks(replace(comparison, marks=marks))]
    lines += [f"How to fix it: {fix}", *example.splitlines()] * bool(fix)
    location = locator.fallback()
    return Annotation(
        level="warning" if losses[0].regression else "notice",
        path=location.path if location else "",
        line=1,
        title=losses[0].control,
        text=escape_workflow_commands("\n".join(shorten(line, LONGEST) for line in lines)),
    )


def _annotate_setting(setting: SettingChange) -> Annotation:
    """Return an annotation with the checks that a change to the audit configuration disables."""
    lines = [changes.describe_setting(setting)]
    lines += [f"Disables: {one_line(switched)}" for switched in setting.switches_off[:_MOST_NAMES]]
    lines += more_lines(len(setting.switches_off) - _MOST_NAMES, commas=False)
    lines += [f"How to fix it: {changes.describe_setting_fix(setting)}"] * changes.weakens(setting)
    return Annotation(
        level="error" if changes.weakens(setting) else "warning",
        path=setting.file,
        line=max(setting.line, 1),
        title="Audit configuration changed",
        text=escape_workflow_commands("\n".join(shorten(line, LONGEST) for line in lines)),
    )
