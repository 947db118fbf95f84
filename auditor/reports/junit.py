"""JUnit XML for test reports of CI systems: a suite for each control family, a case for each result and each aspect
that was not evaluated.

failed             failure
unknown, error     error
waived             skipped, with the waiver
existing finding   skipped, with the date
confirmed          skipped, with the IDs of the questions
not applicable     skipped
not evaluated      skipped, with the reason
advice             skipped unless it passed

For a comparison, only regressions are failures or errors. Unchanged findings are skipped, so that each run has the
same cases.
"""

from html import escape

from auditor.analysis.regressions import list_tolerated
from auditor.model.comparison import Difference
from auditor.model.control import family_order
from auditor.model.report import Report, Result
from auditor.reports.common import assumptions, changes, questions, view
from auditor.reports.common.shared import (
    describe_waiver,
    fixes,
    headline,
    list_messages,
    location,
    reasons,
    severity,
    short_reasons,
    summary_line,
    unevaluated_aspects,
    worst_first,
)
from auditor.reports.common.words import (
    CONFIRMED,
    KNOWN,
    STATUS_NAMES,
    escape_controls,
    escape_line,
    escape_workflow_commands,
    one_line,
    sentences,
)

Case = tuple[str, str, str]
"""Class (the control), name, and the element inside: `failure`, `error`, `skipped` or nothing."""


def render(report: Report) -> str:
    """Return the XML document."""
    families: dict[str, list[tuple[str, Case]]] = {}
    old, ids = _unchanged_identities(report), questions.list_ids(report)
    for result in worst_first(report):
        kind, body = _outcome(report, result)
        if kind in {"failure", "error"} and result.identity in old:
            kind, body = "skipped", _skipped_element(f"unchanged: {_message(report, result)}")
        body += _assumed_element(report, result, ids.get(result.key, []))
        case = (result.control, f"{result.subject} ({result.aspect})", body)
        families.setdefault(report.controls[result.control].family, []).append((kind, case))
    for difference in _without_result(report):
        message = one_line(difference.why or changes.NAMES[difference.change])
        body = _element("error", message, difference.change, message)
        label = changes.NEW_QUESTION if difference.is_question else difference.aspect
        case = (difference.control, f"{difference.subject} ({label})", body)
        families.setdefault(report.controls[difference.control].family, []).append(("error", case))
    for control, aspect, reason in unevaluated_aspects(report):
        case = (control, f"* ({aspect})", _skipped_element(f"not evaluated: {reason}"))
        families.setdefault(report.controls[control].family, []).append(("skipped", case))
    suites = [_suite(report, family, families[family]) for family in sorted(families, key=family_order)]
    kinds = [kind for cases in families.values() for kind, _ in cases]
    name = _attribute(f"auditor {report.organization}: {summary_line(report)}")
    numbers = f'tests="{len(kinds)}" failures="{kinds.count("failure")}" errors="{kinds.count("error")}"'
    head = f"<testsuites name={name} {numbers}>"
    return "\n".join(['<?xml version="1.0" encoding="UTF-8"?>', head, *suites, "</testsuites>", ""])


def _unchanged_identities(report: Report) -> set[str]:
    """Return the identities of results that are not regressions, if only regressions were requested. Otherwise, return
    an empty set."""
    if report.comparison is None or report.comparison.whole:
        tolerated = list_tolerated(report) if report.regressions and report.regressions.run == "complete" else set()
        return {result.identity for result in report.results if result.key in tolerated}
    regressions = {
        key
        for key, difference in changes.differences_by_key(report.comparison).items()
        if difference.is_regression and not difference.is_question
    }
    return {result.identity for result in report.results if result.key not in regressions}


def _without_result(report: Report) -> list[Difference]:
    """Return the regressions without a result, such as new questions and resources that are no longer evaluated."""
    if report.comparison is None:
        return []
    current = changes.results_by_key(report)
    differences = changes.differences_by_key(report.comparison).items()
    return [
        difference
        for key, difference in differences
        if difference.is_regression
        and (key not in current or difference.is_question)
        and difference.control in report.controls
    ]


def _suite(report: Report, family: str, cases: list[tuple[str, Case]]) -> str:
    """Return the test suite of a control family."""
    kinds = [kind for kind, _ in cases]
    numbers = f'failures="{kinds.count("failure")}" errors="{kinds.count("error")}" skipped="{kinds.count("skipped")}"'
    name, stamp = _attribute(view.family_title(family)), _attribute(report.as_of.removesuffix("Z"))
    lines = [f'  <testsuite name={name} tests="{len(cases)}" {numbers} timestamp={stamp}>']
    for _, (control, case, body) in cases:
        start = f"    <testcase classname={_attribute(control)} name={_attribute(case)}"
        lines.append(f"{start}>{body}</testcase>" if body else f"{start}/>")
    return "\n".join([*lines, "  </testsuite>"])


def _outcome(report: Report, result: Result) -> tuple[str, str]:
    """Return the type of the element for a result, and the element itself. Both are empty for a passed result."""
    explanation = " ".join(reasons(report, result))
    if result.status == "pass":
        return "", ""
    if result.status == "not_applicable":
        return "skipped", _skipped_element("not applicable")
    if result.status == "waived":
        return "skipped", _skipped_element(f"waived: {describe_waiver(report, result)}")
    message = _message(report, result)
    if result.status == CONFIRMED:
        return "skipped", _skipped_element(message)
    if result.status == KNOWN:
        return "skipped", _skipped_element(f"{STATUS_NAMES[KNOWN]}: {sentences([explanation])} {message}")
    if not result.enforced:
        return "skipped", _skipped_element(f"advice: {message}")
    tag, kind = ("failure", severity(report, result)) if result.status == "fail" else ("error", result.status)
    return tag, _element(tag, message, kind, _details(report, result, explanation))


def _assumed_element(report: Report, result: Result, ids: list[str]) -> str:
    """Return the output of a case with what its result assumes, and the IDs of its questions."""
    condition = headline(report, result) if result.assumed_jobs and result.status == "pass" else ""
    text = sentences(
        [condition, assumptions.describe_result(report, result), f"Questions: {', '.join(ids)}" * bool(ids)]
    )
    return f"<system-out>{escape(escape_workflow_commands(text), quote=False)}</system-out>" if text else ""


def _message(report: Report, result: Result) -> str:
    """Return the risk and the findings, or why the result is unknown."""
    if result.status not in {"fail", KNOWN}:
        return f"{STATUS_NAMES[result.status]}: {' '.join(short_reasons(report, result))}"
    return sentences([headline(report, result), *list_messages(result)])


def _element(tag: str, message: str, kind: str, text: str) -> str:
    """Return an element with the message as an attribute, and with a text for readers that show only that, such as
    GitLab."""
    return f"<{tag} message={_attribute(message)} type={_attribute(kind)}>{escape(escape_workflow_commands(text), quote=False)}</{tag}>"


def _skipped_element(reason: str) -> str:
    return f"<skipped message={_attribute(reason)}>{escape(escape_workflow_commands(reason), quote=False)}</skipped>"


def _details(report: Report, result: Result, explanation: str) -> str:
    """Return the risk, each finding with its location, the reasons, and how to fix them."""
    lines = [headline(report, result)]
    lines += dict.fromkeys(f"{location(report, each)}: {one_line(each.message)}" for each in result.findings)
    lines += [explanation] if explanation else []
    if result.status == "fail":
        lines += [
            line
            for fix in fixes(report, result)
            for line in f"How to fix it: {escape_controls(fix).strip()}".split("\n")
        ]
    return "\n".join(lines)


def _attribute(text: str) -> str:
    """Return the text as an XML attribute value in quotes."""
    return '"' + escape(escape_workflow_commands(escape_line(text)), quote=True) + '"'
