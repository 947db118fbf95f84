"""Check a regular expression from a user, and search it in texts that other people wrote.

`re` backtracks, so some patterns need hours for a short text, and it has no time limit. The best-known of these patterns
are rejected by their structure. For all others, the search runs in a process that ends after `MAX_SECONDS`.
"""

import json
import math
import re
import sys
import warnings
from collections.abc import Iterable

from auditor import programs

MAX_LENGTH = 500
MAX_REPETITIONS = 1_000_000
"""Limit for the product of the counts in `{N}`. Each repetition of a group needs memory, even if it matches nothing."""
MAX_SECONDS = 20
_ESCAPE_OR_SET = re.compile(r"\\.|\[\^?\]?(?:\\.|[^\]\\])*\]", re.DOTALL)
_INNERMOST_GROUP = re.compile(r"\(\??([^()]*)\)([*+]|\{\d*,\d*\})?")
_VARIABLE = re.compile(r"[*+?|]|\{\d*,")
_SEARCH = """
import faulthandler, json, re, sys
pattern, texts, seconds = json.load(sys.stdin)
faulthandler.dump_traceback_later(seconds, exit=True)
matches = re.compile(pattern).finditer
print(json.dumps([list(dict.fromkeys(match[0] for match in matches(text))) for text in texts]))
"""
"""The process ends itself, so that it cannot keep running if `auditor` is killed."""


class SearchError(Exception):
    """A pattern could not be searched. The message is a predicate."""


def find_pattern_error(pattern: str) -> str:
    """Return why a pattern cannot be used, as a predicate. Return "" if it can."""
    if len(pattern) > MAX_LENGTH:
        return f"is longer than {MAX_LENGTH} characters"
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("error")  # such as for `[[:digit:]]`, which `re` reads differently
            re.compile(pattern)
    except (re.error, OverflowError, RecursionError, ValueError, Warning) as error:
        return f"is not a valid regular expression: {error}"
    if math.prod(max(int(count), 1) for count in re.findall(r"\{([0-9]+)", pattern)) > MAX_REPETITIONS:
        return "can take too long to search, because its numbers of repetitions are too high"
    if _repeats_variable_group(pattern):
        return "can take too long to search, because it repeats a group that contains a repetition or alternatives"
    try:
        return "also matches an empty text" if _matches_empty_text(pattern) else ""
    except SearchError as error:
        return str(error)


def _repeats_variable_group(pattern: str) -> bool:
    """Return whether a pattern repeats a group that can match in several ways."""
    rest = _ESCAPE_OR_SET.sub("x", pattern)
    while group := _INNERMOST_GROUP.search(rest):
        is_variable = _VARIABLE.search(group[1]) is not None
        if is_variable and group[2]:
            return True
        rest = rest[: group.start()] + ("x+" if is_variable or group[2] else "x") + rest[group.end() :]
    return False


def _matches_empty_text(pattern: str) -> bool:
    """Even this search can backtrack, if the pattern has many optional groups."""
    return bool(_run(pattern, [""])[0])


def search_all(pattern: str, texts: Iterable[str]) -> dict[str, list[str]]:
    """Return the different matches in each text. Raises SearchError."""
    if error := find_pattern_error(pattern):
        raise SearchError(error)
    unique = list(dict.fromkeys(texts))
    return {text: list(filter(None, matches)) for text, matches in zip(unique, _run(pattern, unique), strict=True)}


def _run(pattern: str, texts: list[str]) -> list[list[str]]:
    if sys.platform == "emscripten":  # a browser has no processes; verify.html ends a worker that makes no progress
        return [list(dict.fromkeys(match[0] for match in re.finditer(pattern, text))) for text in texts]
    request = json.dumps([pattern, texts, MAX_SECONDS]).encode()
    try:
        process = programs.run([sys.executable, "-I", "-S", "-c", _SEARCH], programs.Limits(), request)
    except programs.NotStarted as error:
        raise SearchError(f"could not be searched, because Python did not start: {error.__cause__}") from None
    except programs.ProgramError as error:
        raise SearchError(f"could not be searched: {error}") from None
    if process.stderr.startswith(b"Timeout"):
        raise SearchError(f"takes more than {MAX_SECONDS} seconds to search")
    if process.code:
        raise SearchError(f"could not be searched: the search ended with exit code {process.code}")
    matches: list[list[str]] = json.loads(process.stdout)
    return matches
