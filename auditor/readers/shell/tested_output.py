"""Determine whose output a script checks, also through variables and filters. The result is `Command.is_output_tested`.

The exit code of such a command does not matter: `CODE=$(curl URL || echo 000); [ "$CODE" = 200 ]` fails without a server.
"""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase
from itertools import pairwise

from auditor.readers.shell.outcome import TESTS, find_variables
from auditor.readers.shell.state import Command, State
from auditor.readers.shell.tree import Word

_MAX_SOURCES = 50
_ERROR_VALUE = re.compile(r"0+|[45]\d\d|null|")
_BAD_STATE = re.compile(r"(?i)degraded|failed|in_?progress|pending|progressing|starting|timedout|unhealthy")
SUCCESS = re.compile(r"(?i)(?:(?:create|update)_)?completed?|deployed|finished|live|succe(?:ed(?:ed)?|ss(?:ful)?)")
"""The states of an operation that has ended without an error."""
_EQUAL = frozenset({"=", "==", "=~", "-eq"})
_UNEQUAL = frozenset({"!=", "-ne"})
_PRINTERS = frozenset({"cat", "column", "cut", "echo", "head", "jq", "printf", "sort", "tail", "tr", "uniq", "wc"})


def list_sources(words: Iterable[Word], first: int, state: State) -> list[Command]:
    """Return the commands whose output is in expanded words. `first`: the position of their first substitution."""
    if not state.sources:
        return state.commands[first:]
    names = sorted(find_variables(word.raw for word in words))
    return [*state.commands[first:], *(source for name in names for source in state.sources.get(name, ()))]


def record_sources(name: str, sources: list[Command], state: State, *, maybe: bool) -> None:
    """Record the commands whose output a variable contains. `maybe`: it can also keep its value."""
    if sources or name in state.sources:
        state.sources[name] = [*sources, *(state.sources.get(name, ()) if maybe else ())][:_MAX_SOURCES]


def mark_tested_outputs(state: State) -> None:
    """Mark the commands whose output must have an expected content for the script to succeed."""
    flagged = {tested for test in state.commands if test.fails or test.stops for tested in test.tested_commands}
    readers = [command for command in state.commands if command.sources]
    preset = {test.at for test in readers if test.words[0] in TESTS and _holds_without_output(test)}
    for test in readers:
        if test.at not in preset and _requires_content(test, has_flag=test in flagged):
            mark_sources(test.sources, is_conditional=test.conditional, test=test)
            _add_output_test(test)
        if test.words[0] in TESTS or test.name == "grep":
            mark_use(test.sources, is_decisive=test.fails or test.stops or test in flagged)
        elif test.writes or (test.fails and not test.nested and test.name not in _PRINTERS):
            mark_use(test.sources, is_decisive=True)


def _add_output_test(test: Command) -> None:
    pending, seen = list(test.sources), set[Command]()
    while pending and len(seen) < _MAX_SOURCES:
        if (command := pending.pop()) not in seen:
            seen.add(command)
            command.output_tests += (test,) if command.is_polled else ()
            pending += command.sources


def mark_use(sources: list[Command], *, is_decisive: bool) -> None:
    """Set `Command.output_use` of commands and their own sources."""
    pending = list(sources)
    while pending:
        command = pending.pop()
        if not command.output_use or (is_decisive and command.output_use != "decisive"):
            command.output_use = "decisive" if is_decisive else "compared"
            pending += command.sources


def ignore_partial_tests(tests: list[Command]) -> bool:
    """Ignore the tests of a compound condition if another of its parts can keep the script from failing. Return
    whether they are ignored."""
    is_partial = any(
        test.words[0] in TESTS
        and (not test.sources or "-z" in test.words or any(map(_BAD_STATE.fullmatch, test.words[3:])))
        for test in tests
    )
    for test in tests if is_partial else ():
        mark_use(test.sources, is_decisive=False)
        test.sources = []
    return is_partial


def accepts_errors(patterns: Iterable[Word]) -> bool:
    """Return whether a pattern of a `case` matches the status code of a failed request."""
    return any(fnmatchcase(code, word.raw.strip("\"'")) for word in patterns for code in ("000", "500"))


def mark_sources(sources: list[Command], *, is_conditional: bool, test: Command | None = None) -> None:
    """Mark commands and their own sources as tested. `is_conditional`: whether the test can be skipped."""
    pending = list(sources)
    while pending:
        command = pending.pop()
        if not command.is_output_tested or (command.is_test_conditional and not is_conditional):
            command.is_output_tested, command.is_test_conditional = True, is_conditional
            if test is not None:
                command.expected_output, command.test_guards = " ".join(test.words[1:]), test.guards
                command.skips_test |= command.aborts and not test.aborts
                command.on_failure.update(test.on_success if test.stops else test.on_failure)
            pending += command.sources


def _holds_without_output(test: Command) -> bool:
    """Return whether a comparison also accepts an error, a preset value or a fallback, as after `|| echo OK`."""
    fallbacks = {"".join(source.words[1:]) for source in test.sources if source.name == "echo" and not source.sources}
    words = test.words
    compared = [words[index - 1 : index + 2] for index in range(1, len(words) - 1) if words[index] in _EQUAL | _UNEQUAL]
    has_alternatives = len(compared) > 1 and any(_ERROR_VALUE.fullmatch(value) for _, _, value in compared)
    rejects_each = test.stops and {"&&", "-a"}.isdisjoint(words)
    has_alternatives |= (
        len(compared) > 1 and not rejects_each and any(_BAD_STATE.fullmatch(each[2]) for each in compared)
    )
    return has_alternatives or any(value == left or value in fallbacks for left, _, value in compared)


def _requires_content(test: Command, *, has_flag: bool) -> bool:
    """Return whether a command fails the script unless its input has an expected content. `has_flag`: its result sets a
    variable that decides whether the script fails."""
    words = test.words[1:]
    if test.words[0] not in TESTS:
        letters = "".join(word for word in words if word[:1] == "-" and word[1:2] != "-")
        return test.fails and ((test.name == "grep" and "v" not in letters) or (test.name == "jq" and "e" in letters))
    pairs = [pair for pair in pairwise(words) if not _ERROR_VALUE.fullmatch(pair[1])]
    is_equal = any(word in _EQUAL or (word, value) == ("-ge", "200") for word, value in pairs)
    is_unequal = any(word in _UNEQUAL or (word, value) == ("-lt", "200") for word, value in pairs)
    if any(_counts_matches(source) for source in test.sources):
        is_equal |= not {("-ge", "1"), ("-gt", "0"), ("-ne", "0")}.isdisjoint(pairwise(words))
    if "!" in words:
        is_equal, is_unequal = is_unequal, is_equal
    return (is_equal and test.fails) or (is_unequal and (test.stops or has_flag))


def _counts_matches(command: Command) -> bool:
    """Return whether a command prints the number of lines with an expected content."""
    searches = command.sources[-1:] if command.name == "wc" else [command] if "-c" in command.words else []
    return any(each.name == "grep" and "-v" not in each.words for each in searches)
