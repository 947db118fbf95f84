"""Data for the templates of the HTML report: findings with all details, other results by name, and the filters."""

import re
from collections.abc import Iterator
from itertools import chain, groupby, islice
from typing import Any

import msgspec
from markupsafe import Markup, escape

from auditor.model.control import SEVERITIES
from auditor.model.place import At
from auditor.model.record import Record
from auditor.model.report import Finding, Report, Result, WaiverLine
from auditor.reports.common import first_steps, repeated, shared, view
from auditor.reports.common.words import CONFIRMED, KNOWN, escape_controls, one_line

MOST_ROWS = 10
"""Maximum number of results of a control that are all shown. If there are more, only the first `FIRST_ROWS` are shown;
the others are loaded on demand or, without JavaScript, folded."""
FIRST_ROWS = 5
ROWS = 25
"""Maximum number of visible rows in a table."""
LISTED_BY_NAME = ("pass", "not_applicable")
"""Statuses whose results are only listed by name."""
LATER = "later"
"""Chapter with less urgent controls."""
LATER_STATUSES = ("fail", "error", "unknown")
_ITEM_OF_LIST = re.compile(r"^items\[\d+\]\.?")
_REPOSITORY_PAGE = re.compile(r"https?://[^/]+/([^/?#]+/[^/?#]+)")


class FindingGroup(Record, frozen=True, kw_only=True):
    """The findings at one location."""

    at: At
    place: str
    """Where people can see the location."""
    page: str
    """URL of the line or the setting. Empty if there is none."""
    key: str
    """Key in the file or the Kubernetes object. Empty if there is none."""
    object_name: str
    """The Kubernetes object in a running cluster. Empty if there is none, or if it is not known."""
    live: bool
    """Whether the evidence is a recorded response of a server."""
    messages: list[str] = []
    """Messages that the row of the result does not show."""
    fixes: list[tuple[str, bool]] = []
    """Each fix, and whether an earlier result of the control has the same one."""


class ResultRow(Record, frozen=True, kw_only=True):
    """A result with its own row."""

    id: str
    result: Result
    risk: str
    """Risk, if it differs from the headline of the control."""
    message: str
    """Message in the row."""
    place: str
    """Location in the row."""
    more: int
    """Number of further findings."""
    parts: list[FindingGroup]
    causes: list[shared.Cause]
    waiver: WaiverLine | None
    same_cause_as: tuple[str, str] | None = None
    """Anchor and resource of an earlier result with the same causes."""
    others: str = ""
    """Sentence about the other resources, if the result repeats in many repositories."""


class NameList(Record, frozen=True, kw_only=True):
    """Results of one status that are only listed by name."""

    status: str
    aspect: str
    count: int
    text: str
    """One resource on each line."""


class ControlSection(Record, frozen=True, kw_only=True):
    """A control with its results."""

    control: view.EvaluatedControl
    title: str
    """Risk or title."""
    items: list[ResultRow]
    more_count: int
    """Number of results in `more`."""
    more: Iterator[ResultRow]
    """Further results. They can be read only once."""
    show_fix: bool
    """Whether to show the fix of the control, because a finding has none of its own."""
    names: list[NameList]
    frameworks: list[tuple[str, list[str]]]
    keys: str
    """Framework and clause on each line, for the filters."""


def anchor(result: Result) -> str:
    """Return the anchor of a result, which is the same in every report."""
    return f"r-{result.identity[:12]}"


def subject(result: Result) -> str:
    """Return the resource of a result on one line."""
    return "All resources" if result.subject == shared.WHOLE_CONTROL else one_line(result.subject)


def control_sections(report: Report) -> list[ControlSection]:
    """Return the sections of all evaluated controls, worst first."""
    sections = []
    for control in view.evaluated_controls(report):
        detailed = [result for result in control.results if result.status not in LISTED_BY_NAME]
        worst = [each for each in (*control.results, *control.shown_elsewhere) if each.status == control.status]
        title = view.headline(report, worst)
        groups = repeated.group(report, detailed)
        items = _result_rows(report, groups, title)
        show_fix = any(
            control.definition.fix in shared.fixes(report, result)
            for result in detailed
            if result.status in ("fail", "waived", KNOWN)
        )
        listed_results = sorted(
            (r for r in control.results if r.status in LISTED_BY_NAME),
            key=lambda r: (r.status != "pass", r.aspect, r.container, r.subject),
        )
        names = [_name_list(list(group)) for _, group in groupby(listed_results, key=lambda r: (r.status, r.aspect))]
        titles = [
            (view.framework_title(report, key).partition(" (")[0], clauses)
            for key, clauses in control.definition.frameworks.items()
        ]
        keys = "\n".join(
            f"{one_line(key)}/{one_line(clause)}"
            for key, clauses in control.definition.frameworks.items()
            for clause in clauses
        )
        visible = len(groups) if len(groups) <= MOST_ROWS else FIRST_ROWS
        sections.append(
            ControlSection(
                control=control,
                title=title,
                items=list(islice(items, visible)),
                more_count=len(detailed) - visible,
                more=items,
                show_fix=show_fix,
                names=names,
                frameworks=titles,
                keys=keys,
            )
        )
    return sections


def _result_rows(report: Report, groups: list[list[Result]], title: str) -> Iterator[ResultRow]:
    """Yield the rows below the headline `title`: the first result of each group, then the results that repeat them.
    Repeated causes are replaced by a reference to the first result with them."""
    first_items: dict[tuple[shared.Cause, ...], tuple[str, str]] = {}
    fixes: set[str] = set()
    for same in chain(groups, ([result] for group in groups for result in group[1:])):
        result = same[0]
        item = _result_row(report, result, title, fixes)
        if len(same) > 1:
            item = msgspec.structs.replace(item, others=repeated.describe(report, same))
        same_cause_as = (
            first_items.setdefault(tuple(item.causes), (item.id, result.subject)) if item.causes else (item.id, "")
        )
        yield msgspec.structs.replace(item, same_cause_as=same_cause_as) if same_cause_as[0] != item.id else item


def _result_row(report: Report, result: Result, title: str, fixes: set[str]) -> ResultRow:
    """Return the row of a result. `fixes` contains the fixes of earlier results."""
    causes = shared.unknown_reasons(report, result)
    message, location = (causes[0].reason, causes[0].location) if causes else ("", "")
    risk = shared.headline(report, result) if result.status in shared.FAILED else ""
    if result.findings:
        message, location = result.findings[0].message, shared.location(report, result.findings[0])
    return ResultRow(
        id=anchor(result),
        result=result,
        risk="" if risk == title else risk,
        message=message,
        place=location,
        more=sum(not each.is_repeated for each in result.findings[1:]),
        parts=_finding_groups(report, result, fixes),
        causes=causes,
        waiver=shared.waiver_of(report, result),
    )


def _finding_groups(report: Report, result: Result, earlier_fixes: set[str]) -> list[FindingGroup]:
    """Return the findings by location. A message is shown once for all locations that follow it. A fix is shown once,
    after its last finding."""
    parts = []
    groups = view.findings_by_location(result)
    last_groups = {finding.whole_fix: number for number, group in enumerate(groups) for finding in group if finding.fix}
    previous_messages: list[str] = []
    for number, group in enumerate(groups):
        messages = list(dict.fromkeys(finding.message for finding in group))
        fixes = [(fix, fix in earlier_fixes) for fix, last in last_groups.items() if last == number]
        new_messages = [] if messages == previous_messages else messages if number else messages[1:]
        parts.append(msgspec.structs.replace(locate(report, result, group[0]), messages=new_messages, fixes=fixes))
        previous_messages = messages
    earlier_fixes.update(last_groups)
    return parts


def locate(report: Report, result: Result, finding: Finding) -> FindingGroup:
    """Return the location of a finding of a result."""
    at, live = finding.at, shared.is_live(report, finding.at)
    key = shared.key_path(at)
    if live:  # the reader sees the object or the page, not the recorded response
        key = _ITEM_OF_LIST.sub("", key) if finding.object_id else ""
    return FindingGroup(
        at=at,
        place=shared.location(report, finding),
        page=shared.page_url(report, at) or shared.checkout_url(report, at, result.container),
        key=key,
        object_name=shared.name_object(report, finding),
        live=live,
    )


def list_repository_urls(report: Report) -> dict[str, str]:
    """Return the URL of each repository that a source or the checkout names, by its ID in lowercase."""
    urls = [source.page for source in report.sources.values() if source.collector == "github"]
    urls += [report.checkout.uri] if report.checkout else []
    return {found[1].lower(): shared.web_url(found[0]) for found in filter(None, map(_REPOSITORY_PAGE.match, urls))}


def _name_list(results: list[Result]) -> NameList:
    """Return the results of one status and aspect as a list of names."""
    lines = [shared.resource_label(r, subject(r)) for r in results]
    return NameList(status=results[0].status, aspect=results[0].aspect, count=len(results), text="\n".join(lines))


def chapters(report: Report, sections: list[ControlSection]) -> list[tuple[str, str, list[ControlSection]]]:
    """Return the chapters of the page: anchor, title, and the controls with this status. Advice has its own chapter, and
    so do less urgent controls in the first report of a repository."""
    titles = {
        "fail": "Failed",
        "error": "Errors",
        "unknown": "Unknown",
        LATER: "Later",
        KNOWN: "Existing findings",
        "waived": "Waived",
        CONFIRMED: "Confirmed",
        "advice": "Advice",
        "pass": "Passed",
        "not_applicable": "Not applicable",
    }
    by_status: dict[str, list[ControlSection]] = {name: [] for name in titles}
    for section in sections:
        status = section.control.status
        name = status if section.control.enforced or status in LISTED_BY_NAME else "advice"
        is_later = name in LATER_STATUSES and first_steps.is_later(report, section.control.definition)
        by_status[LATER if is_later else name].append(section)
    return [(name, titles[name], members) for name, members in by_status.items() if members]


def filters(report: Report) -> dict[str, Any]:
    """Return the values of the filters: statuses with their numbers, severities, and frameworks with their clauses."""
    clauses: dict[str, set[str]] = {}
    for control in report.controls.values():
        for key, control_clauses in control.frameworks.items():
            clauses.setdefault(one_line(key), set()).update(one_line(clause) for clause in control_clauses)
    return {
        "statuses": list(view.count_statuses(report.results).items()),
        "severities": [s for s in reversed(SEVERITIES) if any(c.severity == s for c in report.controls.values())],
        "frameworks": [
            (key, view.framework_title(report, key), sorted(names)) for key, names in sorted(clauses.items())
        ],
    }


def mark_code(text: str) -> Markup:
    """Return text as HTML, with text between backticks as code."""
    parts = escape_controls(text).split("`")
    balanced = len(parts) % 2 == 1
    return Markup().join(
        Markup("<code>{}</code>").format(part) if balanced and number % 2 else escape(part)
        for number, part in enumerate(parts)
    )
