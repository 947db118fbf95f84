"""Determine whether a scanner, linter or test runner checks anything, and whether it exits with 0 despite findings.
`exit_codes.yaml` lists the options of each program."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import takewhile

from auditor.analysis.steps.context import JobContext, UnknownValue
from auditor.analysis.tools.hooks.scanners.scan_exclusions import settings_file
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "exit_codes.yaml")
_IGNORING_OPTIONS = _LISTS.mapping("ignoring_options")
_OVERRIDING_OPTIONS = _LISTS.mapping("overriding_options")
_IGNORING_VARIABLES = _LISTS.mapping("ignoring_variables")
_IGNORING_SETTINGS = _LISTS.mapping("ignoring_settings")
_REQUIRED_OPTIONS = _LISTS.mapping("required_options")
_FORMATTERS = _LISTS.mapping("formatters")
_REWRITING_OPTIONS = _LISTS.mapping("rewriting_options")
_IDLE_ARGUMENTS = _LISTS.mapping("idle_arguments")
_IDLE_SINGLE_ARGUMENTS = _LISTS.mapping("idle_single_arguments")
_TRUE = frozenset({"1", "on", "true", "y", "yes"})


def idle_argument(command: Command) -> str:
    """Return the option or command with which a program checks nothing, such as `--help`, otherwise ""."""
    words = list(takewhile("--".__ne__, command.words[1:]))
    if len(words) == 1 and words[0] in _entries(_IDLE_SINGLE_ARGUMENTS, command):
        return words[0]
    names = {word.partition("=")[0] for word in words if not word.endswith("=false")}
    for entry in _entries(_IDLE_ARGUMENTS, command):
        if entry in (names if entry.startswith("-") else words[:1]):
            return entry
    return ""


def ignoring_reason(command: Command, context: JobContext) -> str:
    """Return why a program exits with 0 despite findings, "" if it does not. Raises Unreadable."""
    words = command.words[1:]
    required = _own_entries(_REQUIRED_OPTIONS, command)
    if required and not any(_is_set(option, words) for option in required):
        is_only_in_fork = command.name == "detect-secrets"  # only the version of IBM has these options
        return "only `detect-secrets-hook` fails for new secrets" if is_only_in_fork else f"`{required[0]}` is missing"
    if any(_is_set(option, words) for option in _entries(_OVERRIDING_OPTIONS, command)):
        return "`--exit-zero` ignores findings" if _is_set("--exit-zero", words) else ""
    return _reason_in_options(command) or _reason_in_variables(command) or _reason_in_settings(command, context)


def formatter_reason(command: Command) -> str:
    """Return why a formatter succeeds for unformatted files, "" if it fails or the program is no formatter."""
    for option in _entries(_REWRITING_OPTIONS, command):
        if _is_set(option, command.words[1:]):
            return f"with `{option}`, the formatter also succeeds for unformatted files"
    required = _own_entries(_FORMATTERS, command)
    if required is None or any(_is_set(option, command.words[1:]) for option in required):
        return ""
    return (f"without `{required[0]}`, " if required else "") + "the formatter also succeeds for unformatted files"


def _reason_in_options(command: Command) -> str:
    words = command.words[1:]
    for entry in _entries(_IGNORING_OPTIONS, command):
        option, _, ignoring = entry.partition("=")
        if not ignoring and _is_set(option, words):
            return f"`{option}` ignores findings"
        value = _last_value(option, words) if ignoring else ""
        if "$" in value:
            raise UnknownValue(f"`{option}` of {command.name}")
        if ignoring and value.lower() == ignoring:
            return f"with `{option} {value}`, the exit code for findings is 0"
    return ""


def _reason_in_variables(command: Command) -> str:
    for entry in _entries(_IGNORING_VARIABLES, command):
        name, _, ignoring = entry.partition("=")
        value = command.variable(name).lower()
        if "$" in value:
            raise UnknownValue(f"`{name}`")
        if value in ({ignoring} if ignoring else _TRUE):
            return f"the variable `{name}` ignores findings"
    return ""


def _reason_in_settings(command: Command, context: JobContext) -> str:
    for entry in _entries(_IGNORING_SETTINGS, command):
        name, _, key = entry.partition(":")
        settings = settings_file(context, [name], command.files)
        value = settings.get(key) if settings is not None else None
        if settings is not None and value is not None and value.text.lower() in _TRUE:
            is_overridden = any(settings.get(option.lstrip("-")) for option in _entries(_OVERRIDING_OPTIONS, command))
            return "" if is_overridden else f"`{key}` in {name} ignores findings"
    return ""


def _own_entries(table: Mapping[str, str], command: Command) -> list[str] | None:
    """Return the entries for a program with its command, otherwise for the program. Return None if it is not listed."""
    verb = next((word for word in command.words[1:] if not word.startswith(("-", "+"))), "")
    text = table.get(f"{command.name} {verb}", table.get(command.name))
    return None if text is None else text.split()


def _entries(table: Mapping[str, str], command: Command) -> list[str]:
    """Return the entries for all programs and for this program."""
    return table.get("*", "").split() + (_own_entries(table, command) or [])


def _is_option(word: str, option: str) -> bool:
    name = word.partition("=")[0]
    return name == option or (len(option) > 2 and name.startswith("-") and name.lstrip("-") == option.lstrip("-"))


def _is_set(option: str, words: list[str]) -> bool:
    """Return whether an option is present, and not set to false."""
    name = option.lstrip("-")
    values = [word.partition("=")[2].lower() for word in words if name in word and _is_option(word, option)]
    return bool(values) and values[-1] != "false"


def _last_value(option: str, words: list[str]) -> str:
    """Return the last value of an option, "" if it is not set."""
    values = [
        word.partition("=")[2] if "=" in word else following
        for word, following in zip(words, [*words[1:], ""], strict=False)
        if _is_option(word, option)
    ]
    return str(values[-1]) if values else ""
