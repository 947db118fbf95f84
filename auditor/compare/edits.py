"""Find the edited line that causes each difference, to show it in the diff of a pull request."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from difflib import SequenceMatcher

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.fewer_people import cheapest_paths
from auditor.model.comparison import SHOWN_WITH_FINDINGS, Comparison, Difference, FactChange, FewerPeople
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.place import At
from auditor.model.record import is_within
from auditor.model.report import Report

MAX_LINES = 3000
"""Maximum number of changed lines to compare. In a larger change, all lines count as edited."""


class EditedFile(Struct, frozen=True):
    """A file that the change edits."""

    text: list[str]
    """Lines of the file."""
    lines: list[int]
    """Numbers of the lines that are new, or that follow removed lines."""


def find_edits(before: str, after: str) -> EditedFile:
    """Compare two versions of a file. In a new file, all lines are edited."""
    old, new = before.splitlines(), after.splitlines()
    common_start = 0
    while common_start < min(len(old), len(new)) and old[common_start] == new[common_start]:
        common_start += 1
    common_end = 0
    while common_end < min(len(old), len(new)) - common_start and old[-1 - common_end] == new[-1 - common_end]:
        common_end += 1
    was, now = old[common_start : len(old) - common_end], new[common_start : len(new) - common_end]
    if len(was) + len(now) > MAX_LINES:
        return EditedFile(new, [common_start + number for number in range(1, len(now) + 1)] or [max(common_start, 1)])
    numbers: list[int] = []
    for kind, _, _, first, last in SequenceMatcher(None, was, now, autojunk=False).get_opcodes():
        if kind == "delete":
            numbers.append(max(common_start + first, 1))
        elif kind != "equal":
            numbers += range(common_start + first + 1, common_start + last + 1)
    return EditedFile(new, list(dict.fromkeys(numbers)))


def add_locations(comparison: Comparison, report: Report, file: Callable[[str], EditedFile | None]) -> Comparison:
    """Add the edited line to each difference. `file` returns the edits of a source, or None if it did not change."""
    results = {difference.key: difference for difference in report.results}
    located = []
    for difference in comparison.differences:
        if difference.change not in SHOWN_WITH_FINDINGS:
            located.append(difference)
            continue
        result = results.get(difference.key)
        findings = result.findings if result is not None else []
        locations = [findings[number].at for number in difference.found] or [finding.at for finding in findings]
        gaps = (
            [report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
            if result is not None
            else []
        )
        locations += [At(source=gap.source, line=gap.line) for gap in gaps if gap.source]
        located.append(replace(difference, at=_locate(locations, difference.facts, file)))
    fewer = {entry.service: _locate_fewer(entry, report, located, file) for entry in comparison.fewer_people}
    located = [
        replace(entry, at=fewer[entry.subject].at)
        if entry.control == PEOPLE_CONTROL and entry.subject in fewer
        else entry
        for entry in located
    ]
    return replace(comparison, differences=located, fewer_people=list(fewer.values()))


def _locate_fewer(
    entry: FewerPeople, report: Report, differences: list[Difference], file: Callable[[str], EditedFile | None]
) -> FewerPeople:
    """Return a lower number with the edited line on its path, or else that of another regression of the service."""
    steps = [step.at for path in cheapest_paths(report.services[entry.service]) for step in path.steps]
    others = [other.at for other in differences if other.at is not None and is_within(other.subject, entry.service)]
    return replace(entry, at=_locate([entry.at, *steps, *others], [], file) or entry.at)


def _locate(locations: list[At], changes: list[FactChange], file: Callable[[str], EditedFile | None]) -> At | None:
    """Return the edited line of a finding or changed fact. If its lines did not change, return the nearest edited
    line."""
    facts = [fact.at for fact in changes if fact.at is not None]
    edited_files: list[tuple[At, list[int]]] = []
    for at in [*locations, *facts]:
        edits = file(at.source)
        if edits is None:
            continue
        edited_files.append((at, edits.lines))
        block = set(block_lines(edits.text, at.line))
        line = next((line for line in edits.lines if line in block), 0)
        if line:
            return at if line == at.line else At(source=at.source, line=line)
    if not edited_files:
        return None
    at, lines = next((entry for entry in edited_files if entry[0] in facts), edited_files[0])
    nearest = min(lines, key=lambda line: abs(line - at.line), default=at.line)
    return at if nearest == at.line else At(source=at.source, line=nearest)


def block_lines(text: list[str], line: int) -> Iterator[int]:
    """Yield the number of a line and of the lines indented below it. Yield all numbers if the line is unknown."""
    if not 0 < line <= len(text):
        yield from range(1, len(text) + 1)
        return
    yield line
    first = text[line - 1]
    indentation = _indentation(first)
    for number in range(line + 1, len(text) + 1):
        text_below = text[number - 1]
        # the entries of a list can have the same indentation as its key
        is_list_entry = text_below.lstrip().startswith("- ") and not first.lstrip().startswith("- ")
        if text_below.strip() and _indentation(text_below) <= indentation - is_list_entry:
            return
        yield number


def _indentation(line: str) -> int:
    return len(line) - len(line.lstrip())
