"""Determine whether a failed result is worse than an earlier one: by its fields, or else by its messages."""

import re
from collections import Counter
from typing import Literal

from auditor.analysis.extents import Excess, has_fields, measure
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Result
from auditor.policy.upgrade.extents import find_earlier_excess

_LIST = re.compile(r"(`[^`]*`(?:(?:,|,? and|,? or) `[^`]*`)*)(?: and (\d{1,9}) more)?")
"""Matches a list of names in a message, and the number of names that it omits."""


def find_worsening(previous: Result, current: Result) -> Excess | None:
    """Return what is new in a failed result. None if nothing is, or if only the messages can be compared."""
    is_comparable = has_fields(previous.findings) and has_fields(current.findings)
    return find_earlier_excess(current.control, measure(previous.findings), current.findings) if is_comparable else None


def changed_findings(previous: Result | None, current: Result | None) -> tuple[list[int], list[str]]:
    """Return the indexes of new findings, and the messages of fixed findings."""
    previous_messages = (
        Counter(finding.message for finding in previous.findings) if previous is not None else Counter[str]()
    )
    new = []
    for number, finding in enumerate(current.findings if current is not None else []):
        if previous_messages[finding.message]:
            previous_messages[finding.message] -= 1
        else:
            new.append(number)
    return new, sorted(previous_messages.elements())


def compare_failures(
    previous: Result, current: Result, new: list[int], fixed: list[str]
) -> Literal["worse", "fails otherwise"] | None:
    """Compare two failed results of a resource. Return `worse`, `fails otherwise` if it has different findings, or None
    if nothing got worse. `new` and `fixed` come from `changed_findings`.

    Messages decide what is worse only if a result lacks the fields.
    """
    change = _compare_messages(previous, current, new, fixed)
    if not (has_fields(previous.findings) and has_fields(current.findings)):
        return change
    if find_worsening(previous, current):
        return "worse"
    return None if change is None or current.control == PEOPLE_CONTROL else "fails otherwise"


def _compare_messages(
    previous: Result, current: Result, new: list[int], fixed: list[str]
) -> Literal["worse", "fails otherwise"] | None:
    """Compare two failed results by their messages.

    A finding that replaces another is worse if it contains all words of the other message and more, or if a list
    of names in it has grown. For the number of people, only a lower number or another path for outsiders is worse: many
    paths can prove the same number.
    """
    if current.control == PEOPLE_CONTROL and len(previous.findings) == len(current.findings) == 1:
        now, before = current.findings[0].people, previous.findings[0].people
        is_opened = (current.findings[0].outsider_paths or 0) > (previous.findings[0].outsider_paths or 0)
        if now and before:
            return "worse" if now < before or is_opened else None
        if now and new and not previous.findings[0].outsider_paths:
            return "worse"  # without `people`, an entry accepts only its own message
    if len(new) > len(fixed):
        return "worse"
    new_messages = [_split_words(current.findings[number].message) for number in new]
    fixed_messages = [_split_words(message) for message in fixed]
    if any(any(words > fixed_words for fixed_words in fixed_messages) for words in new_messages):
        return "worse"
    before_sizes = _measure_lists(fixed)
    now_sizes = _measure_lists([current.findings[number].message for number in new])
    if any(size > before_sizes.get(name, size) for name, size in now_sizes.items()):
        return "worse"
    return None if all(any(words < fixed for fixed in fixed_messages) for words in new_messages) else "fails otherwise"


def _split_words(message: str) -> set[str]:
    """Return the words of a message without commas, which come and go with the words next to them."""
    return set(message.replace(",", " ").split())


def _measure_lists(messages: list[str]) -> dict[str, int]:
    """Return each quoted name of the messages -> the length of the longest list that contains it."""
    sizes: dict[str, int] = {}
    for listed, omitted in (match for message in messages for match in _LIST.findall(message)):
        names = listed.split("`")[1::2]
        sizes |= {name: max(sizes.get(name, 0), len(names) + int(omitted or 0)) for name in names}
    return sizes
