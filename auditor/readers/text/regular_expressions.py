"""Check a regular expression from a user before it is searched in texts that other people wrote.

`re` backtracks, so some patterns need hours for a short text. They are rejected by their structure.
"""

from __future__ import annotations

import importlib
import re
import warnings
from collections.abc import Iterable
from typing import Any, NamedTuple

MAX_LENGTH = 500
MAX_ALTERNATIVES = 256
_CHARACTERS = "".join(map(chr, range(0x250)))
"""The characters by which two parts of a pattern are compared."""
_parser: Any = importlib.import_module("re._parser")
_compiler: Any = importlib.import_module("re._compiler")


class _TooSlow(Exception):
    """The pattern can backtrack. The message names the cause."""


class _Step(NamedTuple):
    """A part of a pattern that matches one character, or repeats."""

    characters: frozenset[str] = frozenset()
    repeats: bool = False
    optional: bool = False


def find_pattern_error(pattern: str) -> str:
    """Return why a pattern cannot be used, as a predicate. Return "" if it can."""
    if len(pattern) > MAX_LENGTH:
        return f"is longer than {MAX_LENGTH} characters"
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("error")  # such as for `[[:digit:]]`, which `re` reads differently
            compiled, parsed = re.compile(pattern), _parser.parse(pattern)
        for steps in _alternatives(parsed, parsed.state):
            _check_overlap(steps)
    except (re.error, OverflowError, RecursionError, Warning) as error:
        return f"is not a valid regular expression: {error}"
    except _TooSlow as error:
        return f"can take too long to search, because it {error}"
    return "also matches an empty text" if compiled.search("") else ""


def _alternatives(items: Iterable[tuple[Any, Any]], state: Any) -> list[list[_Step]]:
    """Return each sequence of steps that a parsed pattern allows. Raises _TooSlow."""
    sequences: list[list[_Step]] = [[]]
    for item in items:
        endings = _item_alternatives(item, state)
        if len(sequences) * len(endings) > MAX_ALTERNATIVES:
            raise _TooSlow(f"has more than {MAX_ALTERNATIVES} alternatives")
        sequences = [start + ending for start in sequences for ending in endings]
    return sequences


def _item_alternatives(item: tuple[Any, Any], state: Any) -> list[list[_Step]]:
    operation, value = str(item[0]), item[1]
    if operation == "BRANCH":
        return [steps for branch in value[1] for steps in _alternatives(branch, state)]
    if operation in {"SUBPATTERN", "ATOMIC_GROUP"}:
        return _alternatives(value[-1] if operation == "SUBPATTERN" else value, state)
    if operation.startswith("ASSERT"):
        return [[_Step(optional=True)], *([*steps, _Step()] for steps in _alternatives(value[1], state))]
    if operation.startswith("GROUPREF"):
        raise _TooSlow("refers to a group")
    if operation.endswith("REPEAT"):
        least, most, body = value
        inner = _alternatives(body, state)
        if most <= 1:
            return inner if least else [*inner, []]
        if len(inner) > 1 or any(step.repeats for step in inner[0]):
            raise _TooSlow("repeats a group that contains a repetition or alternatives")
        characters = frozenset[str]().union(*(step.characters for step in inner[0]))
        return [[_Step(characters, repeats=least != most, optional=not least)]]
    if operation in {"AT", "FAILURE"}:
        return [[_Step(optional=True)]]
    single = _compiler.compile(_parser.SubPattern(state, [item]))
    return [[_Step(frozenset(single.findall(_CHARACTERS)) or frozenset("\uffff"))]]


def _check_overlap(steps: list[_Step]) -> None:
    """Raise _TooSlow if a text can be divided between two repetitions in many ways. A repetition at the end is
    harmless, because nothing fails after it."""
    for index, first in enumerate(steps):
        for step in steps[index + 1 : -1] if first.repeats else ():
            overlaps = not first.characters.isdisjoint(step.characters)
            if overlaps and step.repeats:
                raise _TooSlow("has two repetitions that match the same characters")
            if not overlaps and not step.optional:
                break
