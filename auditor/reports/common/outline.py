"""The problems as complete reports list them: each with its edits, their controls and their findings."""

from collections.abc import Sequence
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import repeated, shared, view
from auditor.reports.common.platform_limits import find_substitute
from auditor.reports.common.problem_parts import without_count
from auditor.reports.common.problems import Problem
from auditor.reports.common.words import one_line, split_code
from auditor.words import plural

Controls = dict[str, list[list[Result]]]
"""Control -> each result to show, followed by the results that repeat it."""


class Outline(NamedTuple):
    """A problem with the results of each of its edits."""

    problem: Problem
    edits: list[tuple[Problem, Controls]]


def outline(report: Report, problems: Sequence[Problem]) -> list[Outline]:
    """Return the problems to list. A problem is left out if all its findings repeat earlier ones in many repositories.
    The first of these findings then counts the others."""
    outlines = [Outline(problem, [(part, {}) for part in list_edits(problem)]) for problem in problems]
    rows = [
        (each.problem.number, controls, name, view.merge_duplicates(results))
        for each in outlines
        for part, controls in each.edits
        for name, results in group_by(part.results, lambda result: result.control).items()
    ]
    widespread: dict[int, list[Result]] = {}
    for of_control in group_by((result for row in rows for result in row[-1]), lambda result: result.control).values():
        for same in repeated.group(report, of_control):
            widespread.update((id(result), same) for result in (same if repeated.is_widespread(report, same) else ()))

    def find_original(result: Result) -> int:
        return id(widespread.get(id(result), [result])[0])

    listed = set()
    for number, controls, name, results in rows:
        groups = group_by(results, find_original)
        many = [same for original, same in groups.items() if original in widespread]
        others = repeated.group(report, [result for result in results if id(result) not in widespread])
        controls[name] = [widespread[id(same[0])] if id(same[0]) in groups else same for same in many] + others
        if any(id(result) in groups for result in results):
            listed.add(number)
    return [each for each in outlines if each.problem.number in listed]


def list_edits(problem: Problem) -> list[Problem]:
    """Return the parts of a problem. Those that would print the same instruction are one entry."""
    alike = group_by(problem.parts or [problem], lambda part: (part.fix, part.example)).values()
    return [replace(same[0], results=[result for part in same for result in part.results]) for same in alike]


def describe_omitted(count: int) -> str:
    """Return the sentence about the problems that `outline` leaves out."""
    subject = plural(count, "other problem repeats", "other problems repeat")
    return f"{subject} these findings for other resources. To list all problems, use `--format json`."


def describe_size(problem: Problem) -> str:
    """Return `high · 3 findings`, with a note if the problem is only advice."""
    return " · ".join([problem.severity, *["advice"] * (not problem.enforced), plural(len(problem.results), "finding")])


def take_further_fixes(report: Report, edit: Problem, result: Result, seen: set[str]) -> list[str]:
    """Return the fixes of a result that add to the fix of its edit, such as the text to paste for another resource. The
    edit itself resolves the results of other controls. Fixes in `seen` are skipped, and the others are added to it."""
    if result.control != edit.result.control or result.control == PEOPLE_CONTROL or find_substitute(report, result):
        return []
    shown = one_line(f"{without_count(edit.fix)} {edit.example}")
    texts = [fix for fix in shared.fixes(report, result) if fix not in seen]
    seen.update(texts)

    def is_new(fix: str) -> bool:
        return any(one_line(text).rstrip(".:") not in shown for _, text in split_code(fix))

    paragraphs = (fix.partition("\n\n") for fix in texts if is_new(fix))
    return [(first if is_new(first) else "As above:") + gap + rest for first, gap, rest in paragraphs]
