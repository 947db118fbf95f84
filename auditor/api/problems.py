"""Find the problem or question that a command names, and describe what the command did with it."""

import difflib
import re
from collections.abc import Iterable, Sequence

from auditor.analysis.questions.identities import shorten_id
from auditor.analysis.questions.parts import find_joined
from auditor.analysis.saved_commands import format_report
from auditor.errors import UsageError
from auditor.model.control import Key
from auditor.model.report import Report, Result
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.words import one_line
from auditor.words import more_lines

_PROBLEM = re.compile(r"[0-9]+|[Pp]-[0-9A-Fa-f]+")
_LABEL = re.compile(r"[Qq]([0-9]{1,9})")
_SHORT_ID = re.compile(r"[Qq]-[0-9A-Fa-f]+")
_EVENT = re.compile(r"[^\s#@]+(#(\S+/)?[0-9]+|@\S+/[0-9a-f]{7,40}(/\S+)?)")
_MOST_LISTED = 20
RENUMBERED = "Other problems can now have other numbers. Run the audit again before you use a number."


def find_problem(report: Report, name: str) -> Problem:
    """Return the problem with this number or ID. Raises UsageError."""
    problems = list_problems(mark_existing(report))
    with_existing = list_problems(report) if report.known else []
    by_name = {key: each for each in (*with_existing, *problems) for key in (each.id.lower(), str(each.number))}
    if problem := by_name.get(name.lower().lstrip("0")):
        return problem
    missing = f"There is no problem {one_line(name)}"
    if not problems and report.exit_code == 4:
        raise UsageError(
            f"{missing}, because the audit found nothing to evaluate, or no production environment.",
            "Use the folder and the options of your audit. For the example, run `auditor explain --demo 1`.",
        )
    if not problems:
        raise UsageError(
            f"{missing}, because no new finding affects the audit.",
            f"To list all results, {_describe_listing(report)}.",
        )
    allowed = "Use the number 1" if len(problems) == 1 else f"Use a number from 1 to {len(problems)}"
    reason = "" if name.isdigit() else " It may be fixed, waived or in the baseline."
    raise UsageError(f"{missing}.{reason}", f"{allowed}. To list the problems, {_describe_listing(report)}.")


def _describe_listing(report: Report) -> str:
    """Return how to see all details of a report, as a clause."""
    return f"run `{format_report(report.saved_as)} -v`" if report.saved_as else "run the audit with -v"


def may_name_problem(name: str) -> bool:
    """Return whether an argument has the form of a problem's number or ID."""
    return bool(_PROBLEM.fullmatch(name))


def may_name_event(name: str) -> bool:
    """Return whether an argument has the form of a row's ID in the register of changes."""
    return bool(_EVENT.fullmatch(name))


def may_name_question(name: str) -> bool:
    """Return whether an argument has the form of a question's number or ID."""
    return bool(_LABEL.fullmatch(name) or _SHORT_ID.fullmatch(name)) or "#" in name


def find_question(report: Report, name: str) -> int:
    """Return the number of the question with this label or ID. Raises UsageError with the closest one."""
    identities = [one_line(question.id) for question in report.questions]
    label = _LABEL.fullmatch(name)
    if label and 1 <= int(label[1]) <= len(identities):
        return int(label[1])
    joined = find_joined(report)
    by_short_id = {shorten_id(each).lower(): each for each in (*joined, *identities)}
    wanted = by_short_id.get(name.lower(), name)
    for identity in (wanted, joined.get(wanted)):
        if identity in identities:
            return identities.index(identity) + 1
    listing = f"To list the questions, {_describe_listing(report)}."
    if _SHORT_ID.fullmatch(name):
        hint = "It may be answered, or arise only with another token. Use the token and the options of the run that "
        hint += "printed it, or add --report with its JSON report."
    elif not identities:
        hint = "The audit has no questions. Use the folder and the options of your audit."
    elif label:
        hint = f"{'Use Q1' if len(identities) == 1 else f'Use Q1 to Q{len(identities)}'}. {listing}"
    else:
        closest = difflib.get_close_matches(name, identities, n=1, cutoff=0)[0]
        hint = f"Did you mean `{closest}` ({shorten_id(closest)})? {listing}"
    raise UsageError(f"There is no question `{one_line(name)}`.", hint)


def describe_label(report: Report, name: str) -> str:
    """Return which question a label such as `Q1` selects in this run. Empty for an ID. Raises UsageError."""
    if not _LABEL.fullmatch(name):
        return ""
    identity = one_line(report.questions[find_question(report, name) - 1].id)
    return (
        f"In this run, {name.upper()} is `{identity}`. Another run or token can have another {name.upper()}, "
        f"but {shorten_id(identity)} always names this question."
    )


def describe_accepted(problems: Sequence[tuple[Problem, Sequence[Result]]], outcome: str) -> list[str]:
    """Return the lines that name each problem and its accepted findings."""
    lines: list[str] = []
    for problem, results in problems:
        findings = list(dict.fromkeys(f"  {result.control}  {one_line(result.subject)}" for result in results))
        lines += [f"Problem {problem.id}: {problem.title}", *findings[:_MOST_LISTED]]
        lines += more_lines(len(findings) - _MOST_LISTED)
    return [*lines, outcome]


def describe_remaining(problems: Iterable[Problem], after: Report | None = None) -> list[str]:
    """Return a line for each finding that these problems show, but that has other causes too. `after`: the report
    with the new waivers, in which such a finding can have a problem of its own."""
    remaining = {result.key: result for problem in problems for result in problem.with_other_causes}
    owners: dict[Key, str] = {}
    if remaining and after is not None:
        failed = {result.key for result in after.results if result.status == "fail"}
        remaining = {key: result for key, result in remaining.items() if key in failed}
        owners = {it.key: problem.id for problem in list_problems(mark_existing(after)) for it in problem.own_results}
    lines = []
    for key, result in remaining.items():
        line = f"Not accepted: {result.control} for {one_line(result.subject)}, because it also depends on other paths."
        lines.append(f"{line} Its problem is now {owners[key]}." if key in owners else line)
    return lines


def describe_caused(before: Report, after: Report) -> list[str]:
    """Return a line for each problem that new waivers or confirmations cause, such as a required prerequisite that was
    unknown, and is now not fully met. A saved report does not show it."""
    failed = {result.key for result in before.results if result.status == "fail"}
    caused = {it.key for it in after.results if it.status == "fail" and it.enforced and it.key not in failed}
    problems = list_problems(mark_existing(after)) if caused else []
    return [
        f"The next run will have the new problem {problem.id}: {problem.title}. `auditor waive` accepts this ID."
        for problem in problems
        if any(result.key in caused for result in problem.results)
    ]
