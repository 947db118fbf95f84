"""Markdown for job summaries and comments on pull requests. At most 40 lines are visible (`audit_summary`, or
`change_summary` for a comparison). The sections with all results are folded.

A summary on GitHub can have 65,535 bytes. At most 65,000 are written. The worst results come first, and every
section shows how many entries are left out.
"""

from collections.abc import Iterator
from textwrap import indent

from auditor.model.record import group_by
from auditor.model.report import NotRead, Report, Result
from auditor.reports.common import assumptions, changes, outline, repeated, unapplied, unread, view
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.problems import Problem, list_problems, select_due
from auditor.reports.common.question_list import TITLES, count_open, count_settled
from auditor.reports.common.services import rows as list_rows
from auditor.reports.common.shared import (
    describe_waiver,
    headline,
    reasons,
    short_reasons,
    worst_first,
)
from auditor.reports.common.words import ASPECT_NAMES, CONFIRMED, KNOWN, STATUS_NAMES, format_count, sentences
from auditor.reports.markdown import audit_summary, differences, questions, readiness, services
from auditor.reports.markdown.escaping import code, code_block, link, table, text
from auditor.reports.markdown.page import (
    LONGEST,
    MOST_NAMES,
    SIGNS,
    Section,
    Shown,
    fit_sections,
    how_to_fix,
    linked_location,
    prose,
)
from auditor.words import more_lines, shorten, shorten_list

presentation = Presentation("marked", previous_run=True)

_DETAILED = 15_000
"""Number of characters for the first problems, which keep their details if the others are shortened."""
_MOST_FINDINGS = 10
"""Maximum number of findings of one resource."""


def render(report: Report) -> str:
    """Return the page, with at most 65,000 bytes."""
    new = changes.since_previous_run(report)
    if report.comparison is not None and new is None:
        sections = _sections(report, list_problems(report), set()) if report.comparison.whole else []
        return differences.page(report, report.comparison, sections)
    news = differences.since_previous_run(report, new) if new is not None else []
    problems = list_problems(report)
    head, shown = audit_summary.head(report, problems)
    return fit_sections(head, [*news, *_sections(report, problems, shown)])


def _sections(report: Report, problems: list[Problem], shown: Shown) -> list[Section]:
    """Return the sections that have entries, without what the visible part shows."""
    asked, problems = questions.sections(report), select_due(report, problems)
    sections = [
        _problem_section(report, "Problems", [problem for problem in problems if problem.enforced], shown),
        Section("Errors", _error_entries(report), count=report.summary.get("error", 0)),
        Section("Not read", [_unread_entry(each) for each in unread.list_unread(report)]),
        *(section for section in asked if section.title == TITLES["open"]),
        *readiness.sections(report),
        _family_section(report),
        Section("Existing findings", _existing_entries(report), count=report.summary.get(KNOWN, 0)),
        Section("Waived", _waived_entries(report), count=report.summary.get("waived", 0)),
        _problem_section(
            report, "Advice: does not affect the exit code", [p for p in problems if not p.enforced], shown
        ),
        Section("Imported findings: do not affect the exit code", _imported_entries(report)),
        Section(unapplied.TITLE, [f"- {prose(each)}" for each in unapplied.describe_unreported(report)]),
        Section("Not evaluated", _not_evaluated_entries(report)),
        *(section for section in asked if section.title != TITLES["open"]),
        Section("Scope and evidence", [*_scope(report), *_evidence(report)]),
    ]
    return [section for section in sections if section.entries]


def _scope(report: Report) -> list[str]:
    """Return what was evaluated, and what counts as production."""
    configuration = view.configuration_path(report)
    settings = f"with {code(configuration)}" if configuration else "without `auditor.yaml`"
    return [
        f"- {view.describe_containers(report)}, evaluated {settings}. {text(view.verdict(report)[1])}",
        f"- Production: {text(view.production(report))}",
        *(f"- {prose(count)}." for count in [count_open(report), count_settled(report, list_rows(report))] if count),
        *([f"- Not evaluated: {prose(systems)}."] if (systems := assumptions.describe_job_controls(report)) else []),
    ]


def _family_section(report: Report) -> Section:
    """Return a table with a row for each control family that is no prerequisite."""
    rows = [_family_row(section) for section in view.other_families(report)]
    head = ["Control family", "Status", "Failed", "Unknown", "Waived", "Passed", "Evaluated"]
    if not any(row[-2] for row in rows):  # the word must not suggest that something passed
        head, *rows = ([*row[:-2], row[-1]] for row in (head, *rows))
    return Section("Other control families", table(head, rows).split("\n") if rows else [], count=len(rows))


def _family_row(section: view.Section) -> list[str]:
    """Return the row of a control family."""
    if section.status:
        status = f"{SIGNS[section.status]} {STATUS_NAMES[section.status]}"
    else:
        status = "advice" if any(section.counts.values()) and not section.without_production else "not evaluated"
    share = f"{section.assessed} of {section.controls}"
    counts = section.counts
    unknown = counts.get("unknown", 0) + counts.get("error", 0)
    existing = format_count(counts[KNOWN], KNOWN) if counts.get(KNOWN) else ""
    confirmed = format_count(counts[CONFIRMED], CONFIRMED) if counts.get(CONFIRMED) else ""
    numbers = (
        ", ".join(filter(None, [str(counts.get("fail") or ""), existing])),
        unknown,
        counts.get("waived"),
        ", ".join(filter(None, [str(counts.get("pass") or ""), confirmed])),
    )
    return [text(section.title), status, *(str(count or "") for count in numbers), share]


def _problem_section(report: Report, title: str, problems: list[Problem], shown: Shown) -> Section:
    listed = outline.outline(report, problems)
    omitted = [outline.describe_omitted(count)] if (count := len(problems) - len(listed)) else []
    whole, brief, room = [*omitted], [*omitted], _DETAILED
    for each in listed:
        whole += (entries := list(_problem(report, each, shown, is_brief=False)))
        room -= sum(map(len, entries))
        brief += entries if room > 0 else _problem(report, each, shown, is_brief=True)
    note = "Shortened because of the size limit. For all messages and the text to paste, run `auditor explain NUMBER`."
    return Section(title, whole, count=len(problems), shorter=[note, *brief])


def _problem(report: Report, listed: outline.Outline, shown: Shown, *, is_brief: bool) -> Iterator[str]:
    """Yield an entry for each finding of a problem. It starts with the title, fix and control that are above it."""
    problem = listed.problem
    is_above = (problem.number, problem.fix) in shown
    above = [
        f"### {problem.number}. {prose(problem.message)}",
        f"{outline.describe_size(problem)} · {code(problem.id)}",
    ]
    above += [text(problem.effect)] if problem.effect and not is_above else []
    for edit, controls in listed.edits:
        if not (is_above and edit.fix in problem.fix):
            above.append(f"**Fix:** {text(shorten(edit.fix, 2 * LONGEST))}")
        if edit.example and not is_brief and (problem.number, edit.example) not in shown:
            above.append(code_block(shorten(edit.example.strip("\n"), 2 * LONGEST)))
        seen: set[str] = set()
        for name, groups in controls.items():
            risk = view.headline(report, [same[0] for same in groups])
            control = f"{code(name)} ({report.controls[name].severity})"
            above.append(f"{control}: {text(risk)}")
            for same in groups:
                further = [] if is_brief else outline.take_further_fixes(report, edit, same[0], seen)
                stated = problem.message if same[0].key == problem.result.key else ""
                failure = _brief_failure(report, same[0]) if is_brief else _failure(report, same[0], risk, stated)
                blocks = [*above, failure + _others(report, same), *(indent(how_to_fix(fix), "  ") for fix in further)]
                yield "\n" * bool(above) + "\n\n".join(blocks)
                above = []


def _brief_failure(report: Report, result: Result) -> str:
    """Return a resource with its first location."""
    places = [linked_location(report, finding.at, finding.object_id) for finding in result.findings[:1]]
    return " ".join([f"- {code(result.subject)}", *places])


def _others(report: Report, same: list[Result]) -> str:
    """Return a nested entry with the other resources of a repeated result. Returns an empty string if there are none."""
    return f"\n  - {repeated.describe(report, same, code)} {repeated.SEE_ALL}" if len(same) > 1 else ""


def _failure(report: Report, result: Result, risk: str, stated: str) -> str:
    """Return a resource with its first finding, and its other findings below. `risk` is the headline of the control, and
    `stated` the message above it."""
    distinct = list({(finding.message, finding.at): finding for finding in result.findings}.values())
    findings = distinct[:_MOST_FINDINGS]
    own_risk = headline(report, result)
    previous = [stated, *(finding.message for finding in findings)]
    messages = [
        (f"{text(shorten(finding.message, LONGEST))} " if finding.message != before else "")
        + linked_location(report, finding.at, finding.object_id)
        for finding, before in zip(findings, previous, strict=False)
    ]
    remaining = len(distinct) - len(messages)
    resource = link(code(result.subject), result.page)
    messages[:1] = [f"{text(own_risk)}. {message}" if own_risk != risk else message for message in messages[:1]]
    details = [text(result.about)] * bool(result.about) + messages[1:]
    lines = [f"- {resource}" + (f": {messages[0]}" if messages else ""), *(f"  - {detail}" for detail in details)]
    lines += services.steps(report, result)
    return "\n".join([*lines, *more_lines(remaining, "  - ", commas=False)])


def _unread_entry(entry: NotRead) -> str:
    return f"- {prose(unread.describe(entry))}. {prose(entry.instruction)}".rstrip()


def _error_entries(report: Report) -> list[str]:
    """Return the errors, with one entry for each control and reason."""
    groups = group_by(
        worst_first(report, {"error"}), lambda each: (each.control, " ".join(short_reasons(report, each)))
    )
    return [
        f"- {SIGNS['error']} {code(control)} {shorten_list([code(each.subject) for each in same], MOST_NAMES)}: "
        + text(shorten(reason, LONGEST))
        for (control, reason), same in groups.items()
    ]


def _existing_entries(report: Report) -> list[str]:
    entries = []
    for same in repeated.group(report, worst_first(report, {KNOWN})):
        messages = [*reasons(report, same[0]), *(finding.message for finding in same[0].findings)]
        entries.append(_accepted_entry(report, same, sentences(messages)))
    return entries


def _waived_entries(report: Report) -> list[str]:
    groups = repeated.group(report, worst_first(report, {"waived"}))
    return [_accepted_entry(report, same, describe_waiver(report, same[0])) for same in groups]


def _accepted_entry(report: Report, same: list[Result], description: str) -> str:
    """Return the entry of an existing or waived finding."""
    first = same[0]
    return (
        f"- {code(first.control)} {code(first.subject)}: {text(shorten(description, LONGEST))}{_others(report, same)}"
    )


def _imported_entries(report: Report) -> list[str]:
    """Return the findings of other tools."""
    entries = []
    for run in report.imported:
        for finding in run.findings:
            parts = [code(finding.rule), code(finding.location), text(shorten(finding.message, LONGEST))]
            entries.append(" ".join([f"- {text(run.tool)}, {finding.level}:", *filter(None, parts)]))
    return entries


def _not_evaluated_entries(report: Report) -> list[str]:
    """Return the controls that were not evaluated, by reason."""
    return [
        (
            f"- {text(shorten(group.reason, LONGEST))}: "
            f"{', '.join(f'{code(name)} ({ASPECT_NAMES[aspect]})' for name, aspect in group.controls)}"
        )
        for group in view.group_not_evaluated(report)
    ]


def _evidence(report: Report) -> list[str]:
    """Return the versions and hashes that identify the run."""
    tool, engine = report.tool, report.engine
    return [
        (
            f"- {text(tool.get('name', 'auditor'))} {text(tool.get('version', ''))}, engine "
            f"{text(engine.get('name', ''))} {text(engine.get('version', ''))}"
        ),
        f"- Evidence: {code(report.evidence_sha256)}",
        f"- Policies: {code(report.policies_sha256)}",
        f"- Configuration: {code(report.configuration_sha256)}",
    ]
