"""The report as one HTML file. It loads nothing from other addresses and can be read without JavaScript. With
JavaScript, the page can be searched, and filtered to one service (see `service_views` and `affected`).

Long lists of findings, sources or repositories are loaded on demand (see `lazy_rows`).
"""

from collections import Counter
from collections.abc import Iterator
from importlib.resources import files

import jinja2
import msgspec
from markupsafe import Markup

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import (
    assumptions,
    changes,
    headings,
    imported,
    no_production,
    outline,
    question_list,
    readiness,
    services,
    shared,
    unapplied,
    view,
    who,
)
from auditor.reports.common.answer import answer, totals
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.priorities import Commands, find_next
from auditor.reports.common.problems import list_problems
from auditor.reports.common.question_list import Entry
from auditor.reports.common.questions import ALWAYS_ASSUMED
from auditor.reports.common.readiness import containers
from auditor.reports.common.register import months
from auditor.reports.common.register.wording import ORIGIN_MEANINGS
from auditor.reports.common.unread import list_unread
from auditor.reports.common.words import (
    ALL_STATUSES,
    ASPECT_NAMES,
    CONFIRMED,
    KNOWN,
    ORIGIN_SIGNS,
    SIGNS,
    STATUS_NAMES,
    format_count,
    format_time,
    one_line,
    split_code,
    split_entries,
)
from auditor.reports.html import (
    comparison,
    diagram,
    fixes,
    history_chart,
    pages,
    repeated_rows,
    service_views,
    tables,
    templates,
    trend_chart,
)
from auditor.reports.html.affected import AffectedRows
from auditor.reports.html.lazy_rows import LazyLists
from auditor.reports.html.readiness_table import ReadinessTable
from auditor.words import plural

presentation = Presentation("shortened", previous_run=True)
BATCH = 100
"""Number of template parts that are written at a time."""
SERVICE_ROWS = 5
"""Number of entries about services that a list shows at first."""
TABLE_ROWS = 8
"""Number of rows that the table of services shows at first. They fit on a screen of 1440 by 900 pixels."""


def render(report: Report) -> str:
    """Return the page. The same report gives the same bytes."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the page in pieces."""
    style, script = (
        "".join(files(__package__).joinpath(name).read_text(encoding="utf-8") for name in names)
        for names in (
            ("page.css", "summary.css", "readiness.css", "services.css"),
            ("inflate.js", "lists.js", "filters.js", "copying.js", "page.js"),
        )
    )
    controls = pages.control_sections(report)
    service_rows = services.rows(report)
    entries = question_list.list_entries(report)
    all_problems, unread = list_problems(report), list_unread(report)
    problems = fixes.arrange(report, all_problems)
    table = ReadinessTable(report, service_rows, problems.of_result)
    affected = AffectedRows(report, [line.row for line in table.lines])
    page = _environment(report).get_template("page.html.j2")
    written = page.stream(
        report=report,
        style=Markup(style),  # noqa: S704 - ours
        script=Markup(script),  # noqa: S704 - ours
        policy=templates.content_security_policy(style, script),
        view=view,
        inventory=containers,
        no_production=no_production,
        audited=view.audited_name(report),
        verdict=view.verdict(report),
        verdict_code=shared.verdict_code(report),
        answer=answer(report),
        total=totals(report),
        notices=list_notices(report),
        trends=trend_chart.trends(report),
        compared=comparison.summarize(report, report.comparison) if report.comparison is not None else None,
        changed_outcome=comparison.describe_exit_code(report.comparison) if report.comparison is not None else "",
        news=changes.since_previous_run(report),
        runs=history_chart.describe_runs(report.history) if report.history is not None else "",
        register=[months.cells(month) for month in report.history.register or []] if report.history else [],
        sections=view.sections(report),
        services=service_rows,
        questions=list(_group_questions(entries)),
        unapplied=unapplied.describe_unreported(report),
        question_counts=[question_list.count_open(report), question_list.count_settled(report, service_rows)],
        required=services.minimum(report),
        labels=_list_labels(entries),
        linked_controls={page.control.id for page in controls},
        groups=pages.chapters(report, controls),
        problems=problems,
        problem_heading=headings.describe_problems(report, all_problems),
        unread=unread,
        next_command=find_next(report, all_problems, unread, Commands.of(report)),
        ready=table,
        views=list(service_views.list_views(report, table.lines, service_rows, affected.containers)),
        groups_of=affected.format_groups,
        groups_of_question=affected.format_question,
        index=[(line.label, affected.groups[line.row.name]) for line in table.lines],
        repository_urls=pages.list_repository_urls(report),
        facets=pages.filters(report),
        sources=list(report.sources.items()),
        gaps=repeated_rows.gap_table(report, pages.ROWS),
        criteria=tables.criteria(report),
        covers=shared.waived_resources,
        waives=Counter(result.waiver for result in report.results if result.status == "waived"),
        scope=tables.flatten(msgspec.to_builtins(report.scope)),
        unassessed=view.group_not_evaluated(report),
        assessed=shared.count_evaluated(report),
    )
    written.enable_buffering(BATCH)
    return written


def _group_questions(entries: list[Entry]) -> Iterator[tuple[str, list[Entry]]]:
    """Yield the title and the entries of each state."""
    for state, same in group_by(entries, lambda entry: entry.state).items():
        yield question_list.TITLES[state], question_list.merge_repeated(same)


def _list_labels(entries: list[Entry]) -> dict[str, list[str]]:
    """Return the labels of the questions of each service."""
    pairs = group_by(((name, each.label) for each in entries for name in each.services), lambda pair: pair[0])
    return {name: [label for _, label in same] for name, same in pairs.items()}


def _environment(report: Report) -> jinja2.Environment:
    """Return the templates of the page, with functions for this report."""
    environment = templates.environment(__package__)
    environment.globals.update(
        waived_accounts=shared.describe_waived_accounts,
        place=lambda at: shared.evidence_location(report, at),
        address=lambda at: shared.page_url(report, at),
        subject_of=pages.subject,
        short_place=lambda at: diagram.short_location(report, at),
        format_waive=lambda problem: fixes.format_waive(report, problem),
        result_anchor=pages.anchor,
        view_anchor=service_views.anchor,
        list_edits=outline.list_edits,
        diagram=diagram,
        hold=LazyLists(),
        days=history_chart.charts(report.history),
        marks=comparison.marks(report.comparison),
        fresh=comparison.regressions_by_control(report.comparison),
        setting=changes.describe_setting,
        changed=changes.NAMES,
        weakens=changes.weakens,
        outcome=view.explain_exit_code(report),
        looked_at=view.describe_containers(report),
        people=services,
        readiness=readiness,
        who=who,
        ALWAYS_ASSUMED=ALWAYS_ASSUMED,
        assumptions=assumptions,
        ROWS=pages.ROWS,
        SERVICE_ROWS=SERVICE_ROWS,
        TABLE_ROWS=TABLE_ROWS,
        STATUSES=[
            status
            for status in ALL_STATUSES
            if {KNOWN: report.known, CONFIRMED: report.confirmations}.get(status, True)
        ],
        VERDICTS=dict(enumerate(shared.VERDICTS)),
        SIGNS=SIGNS,
        ORIGIN_SIGNS=ORIGIN_SIGNS,
        ORIGIN_MEANINGS=ORIGIN_MEANINGS,
        MONTH_COLUMNS=months.COLUMNS,
        NAMES=STATUS_NAMES,
        ASPECTS=ASPECT_NAMES,
        format_count=format_count,
        waiver_subject=shared.waiver_subject,
        describe_import=imported.describe,
    )
    environment.filters.update(
        moment=format_time,
        describe_fix=lambda edit: fixes.describe(report, edit),
        plural=plural,
        one_line=one_line,
        blocks=split_code,
        entries=split_entries,
        bytes=tables.format_size,
        spaced=pages.mark_code,
    )
    return environment
