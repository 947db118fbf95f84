"""Rules in SARIF. There is one for every control, also for those that were not evaluated, for the status page of code
scanning."""

import re

import sarif_om

from auditor.model.report import AskedControl, Report
from auditor.reports.common.shared import LEVELS, control_headline
from auditor.reports.common.words import one_line
from auditor.words import shorten

PROBLEM = {"error": "error", "warning": "warning", "note": "recommendation"}
"""Level -> `problem.severity`."""
SECURITY_SEVERITY = {"critical": "9.5", "high": "8.0", "medium": "5.5", "low": "2.0"}
"""Severity -> `security-severity`: the middle of the range that code scanning uses for it. 9.0 belongs to no range."""

MOST_TAGS = 10
LONGEST_TEXT = 1024
LONGEST_NAME = 255


def rules(report: Report, *, unlimited: bool = False) -> list[sarif_om.ReportingDescriptor]:
    """Return a rule for each control, sorted by ID. `unlimited`: the reader has no length limits."""
    return [_rule(report, name, control, unlimited=unlimited) for name, control in sorted(report.controls.items())]


def rule_indices(report: Report) -> dict[str, int]:
    """Return the index of the rule of each control."""
    return {name: index for index, name in enumerate(sorted(report.controls))}


def _rule(report: Report, name: str, control: AskedControl, *, unlimited: bool) -> sarif_om.ReportingDescriptor:
    """Return the rule of a control. Without `unlimited`, it has the risk as its short description, because code
    scanning only shows findings."""
    level = LEVELS[control.severity]
    plain, markdown = _help(report, control)
    risk = control_headline(control, "fail")  # code scanning shows findings only
    return sarif_om.ReportingDescriptor(
        id=name,
        name=shorten("".join(part.capitalize() for part in re.split(r"[._-]", name)), LONGEST_NAME),
        short_description=_text(control.summary or control.title if unlimited else risk, unlimited=unlimited),
        full_description=_text(control.summary or control.description or control.title, unlimited=unlimited),
        help=sarif_om.MultiformatMessageString(text=plain, markdown=markdown),
        help_uri=next((link.ref for link in control.links if re.match(r"https?://[^\s\"<>{}|\\^`]+$", link.ref)), None),
        default_configuration=sarif_om.ReportingConfiguration(level=level),
        properties={
            "tags": tags(control) if unlimited else tags(control)[:MOST_TAGS],
            "precision": "high",
            "problem.severity": PROBLEM[level],
            "security-severity": SECURITY_SEVERITY[control.severity],
        },
    )


def _text(text: str, *, unlimited: bool = False) -> sarif_om.MultiformatMessageString:
    line = one_line(text)
    return sarif_om.MultiformatMessageString(text=line if unlimited else shorten(line, LONGEST_TEXT))


def tags(control: AskedControl) -> list[str]:
    """Return `security`, the control family, the prerequisite and the clauses."""
    names = ["security", control.family]
    if control.prerequisite:
        names.append(f"prerequisite-{control.prerequisite}")
    names += [f"external/{key}/{clause.lower()}" for key, clauses in control.frameworks.items() for clause in clauses]
    return list(dict.fromkeys(names))


def _help(report: Report, control: AskedControl) -> tuple[str, str]:
    """Return the requirement, how it is evaluated and how to fix it, as plain text and as Markdown."""
    details, fix = control.description.strip(), control.fix.strip()
    summary = control.summary or details or control.title
    cited = [
        f"{report.frameworks[key].short if key in report.frameworks else key}: {', '.join(clauses)}"
        for key, clauses in control.frameworks.items()
    ]
    plain, marked = [summary], [summary]
    if control.summary and details:
        plain.append(f"How it is evaluated:\n{details}")
        marked.append(f"### How it is evaluated\n\n{details}")
    plain.append(f"How to fix it: {fix}")
    marked.append(f"### How to fix it\n\n{fix}")
    if cited:
        plain.append("Compliance mapping: " + "; ".join(cited))
        marked.append("### Compliance mapping\n\n" + "\n".join(f"- {framework}" for framework in cited))
    if control.links:
        marked.append(
            "### References\n\n"
            + "\n".join(f"- [{link.description or link.ref}]({link.ref})" for link in control.links)
        )
    return "\n\n".join(plain), "\n\n".join(marked)
